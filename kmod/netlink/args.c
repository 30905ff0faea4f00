// SPDX-License-Identifier: GPL-2.0
/*
 * The genl_family structure and the helpers that the command handlers share: acknowledgments, reply
 * allocation, and parsers for groups, nodes, keys, addresses and timeouts.  The helpers keep no
 * state and run in process context.  A parser that fails sets an extack message.
 */
#include <linux/module.h>
#include <net/netlink.h>

#include "../compat.h"
#include "../extack.h"
#include "../group.h"
#include "family.h"

/* paxos_nl_register() fills in the operations. */
struct genl_family paxos_family = {
	.name = PAXOS_GENL_NAME,
	.version = PAXOS_GENL_VERSION,
	.maxattr = PAXOS_A_MAX,
	.netnsok = true,
	.parallel_ops = true,
	.module = THIS_MODULE,
	.mcgrps = paxos_multicasts,
	.n_mcgrps = ARRAY_SIZE(paxos_multicasts),
	PAXOS_GENL_STRICT
};

/*
 * Send the error for @request, or its acknowledgment if it asks for one.  The doit must return
 * -EINTR, so that netlink does not send another one.
 */
void paxos_nl_end(struct sk_buff *skb, const struct nlmsghdr *request, int err,
		  struct netlink_ext_ack *extack)
{
	if (err == -ENOMEM && !extack->_msg)
		NL_SET_ERR_MSG(extack, "out of memory; nothing was changed, try again");
	if (err || request->nlmsg_flags & NLM_F_ACK)
		netlink_ack(skb, (struct nlmsghdr *)request, err, err ? extack : NULL);
}

/* Erase a key from the request, whose buffer outlives the handler.  @attr may be NULL. */
void paxos_nl_wipe_key(struct nlattr *attr)
{
	if (attr)
		memzero_explicit(nla_data(attr), nla_len(attr));
}

/* Copy the key in @attr to @key, which has PAXOS_KEY_SIZE bytes, and erase it from the request. */
int paxos_nl_key(u8 *key, struct nlattr *attr, struct netlink_ext_ack *extack)
{
	u32 length = nla_len(attr);

	memcpy(key, nla_data(attr), min_t(u32, length, PAXOS_KEY_SIZE));
	paxos_nl_wipe_key(attr);
	if (length == PAXOS_KEY_SIZE)
		return 0;
	paxos_extack(extack, attr, "a key must be %u bytes long, not %u", PAXOS_KEY_SIZE, length);
	return -EINVAL;
}

/*
 * Validate the name in @attr and copy it to @name, which has PAXOS_NAME_MAX + 1 bytes.  @what is
 * "group", "claim" or "channel", for error messages.
 */
int paxos_nl_name(char *name, const char *what, const struct nlattr *attr,
		  struct netlink_ext_ack *extack)
{
	if (!attr)
		paxos_extack(extack, NULL, "missing %s name", what);
	else if (nla_strscpy(name, attr, PAXOS_NAME_MAX + 1) < 0)
		paxos_extack(extack, attr, "%s name is longer than %u bytes", what, PAXOS_NAME_MAX);
	else if (!paxos_name_valid(name))
		paxos_extack(extack, attr, "%s name must consist of letters, digits, _ . or -",
			     what);
	else
		return 0;
	return -EINVAL;
}

/* Report that group @name does not exist or is still being created.  Returns -ENOENT. */
int paxos_nl_no_group(struct net *net, const char *name, const struct nlattr *attr,
		      struct netlink_ext_ack *extack)
{
	paxos_extack(extack, attr, paxos_group_is_being_added(net, name) ? PAXOS_GROUP_BEING_ADDED :
		     "no group %s here: see paxosctl status", name);
	return -ENOENT;
}

/* Look up the group named in @attr.  Returns it with a reference, or an ERR_PTR(). */
struct paxos_group *paxos_nl_group(struct net *net, const struct nlattr *attr,
				   struct netlink_ext_ack *extack)
{
	char name[PAXOS_NAME_MAX + 1];
	struct paxos_group *group;
	int err;

	err = paxos_nl_name(name, "group", attr, extack);
	if (err)
		return ERR_PTR(err);
	group = paxos_group_find(net, name);
	return group ?: ERR_PTR(paxos_nl_no_group(net, name, attr, extack));
}

/* Refuse a request that is meant for an earlier group of this name, whose log may differ. */
int paxos_nl_generation(const struct paxos_group *group, struct genl_info *info)
{
	const struct nlattr *attr = info->attrs[PAXOS_A_GENERATION];

	if (!attr || nla_get_u64(attr) == group->generation)
		return 0;
	paxos_extack(info->extack, attr, "the group was restarted; read its log again first");
	return -EIDRM;
}

/* Parse the mandatory node id in attribute @type. */
int paxos_nl_node(struct genl_info *info, int type, u16 *node)
{
	const struct nlattr *attr = info->attrs[type];

	if (!attr) {
		NL_SET_ERR_MSG(info->extack, "missing node id");
		return -EINVAL;
	}
	*node = nla_get_u16(attr);
	if (*node)
		return 0;
	paxos_extack(info->extack, attr, "node id must be between 1 and %u", PAXOS_NODE_ID_MAX);
	return -EINVAL;
}

/* Parse PAXOS_A_ADDRESS, which must have the same family as the group's listen address. */
int paxos_nl_peer_address(const struct paxos_group *group, struct genl_info *info, int type,
			  struct paxos_address *address)
{
	const struct nlattr *attr = info->attrs[type];
	int err;

	if (!attr) {
		NL_SET_ERR_MSG(info->extack, "missing peer address");
		return -EINVAL;
	}
	err = paxos_address_parse(address, attr, false, info->extack);
	if (err || address->sa.sa_family == group->listen.sa.sa_family)
		return err;
	paxos_extack(info->extack, attr, "%s listens on %s; peers must use the same family",
		     group->name, group->listen.sa.sa_family == AF_INET6 ? "IPv6" : "IPv4");
	return -EAFNOSUPPORT;
}

/* Parse the timeout in @attr, or use the default if @attr is NULL. */
int paxos_nl_timeout(const struct nlattr *attr, u32 *timeout_ms, struct netlink_ext_ack *extack)
{
	*timeout_ms = attr ? nla_get_u32(attr) : PAXOS_TIMEOUT_DEFAULT_MS;
	if (*timeout_ms && *timeout_ms <= PAXOS_TIMEOUT_MAX_MS)
		return 0;
	paxos_extack(extack, attr, "timeout is %u ms: 1 to %u are allowed", *timeout_ms,
		     PAXOS_TIMEOUT_MAX_MS);
	return -EINVAL;
}

int paxos_nl_put_address(struct sk_buff *skb, int type, const struct paxos_address *address)
{
	return nla_put(skb, type, paxos_address_length(address), address);
}

/*
 * Allocate a reply of GENLMSG_DEFAULT_SIZE and add the group name.  *@hdr is set for genlmsg_end().
 * Returns NULL if out of memory.
 */
struct sk_buff *paxos_nl_reply_new(struct genl_info *info, u8 cmd, const char *name, void **hdr)
{
	struct sk_buff *skb = genlmsg_new(GENLMSG_DEFAULT_SIZE, GFP_KERNEL_ACCOUNT);

	if (!skb)
		return NULL;
	*hdr = genlmsg_put_reply(skb, info, &paxos_family, 0, cmd);
	if (!*hdr || nla_put_string(skb, PAXOS_A_GROUP, name)) {
		nlmsg_free(skb);
		return NULL;
	}
	return skb;
}
