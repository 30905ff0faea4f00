// SPDX-License-Identifier: GPL-2.0
/*
 * Netlink commands that create, configure and delete groups, and that set their peers' addresses.
 * Each sends a reply message.
 *
 * Two replies and their acknowledgments are deferred to the paxos_groups workqueue.  GROUP_ADD
 * sends them once the superblocks have been read and the node id is known, and GROUP_DEL once the
 * group's teardown has released the device.
 */
#include <linux/cred.h>
#include <linux/slab.h>
#include <net/netlink.h>

#include "../compat.h"
#include "../extack.h"
#include "../group.h"
#include "family.h"
#include "requester.h"
#include "results.h"

/* A GROUP_ADD request that is waiting for its reply. */
struct group_add {
	struct paxos_group_request request;
	char name[PAXOS_NAME_MAX + 1];
	char device[PAXOS_DEVICE_PATH_MAX + 1];
	u8 key[PAXOS_KEYS_MAX][PAXOS_KEY_SIZE];
	/* Holds a reference. */
	struct paxos_requester *requester;
	struct sk_buff *skb;		/* clone of the request; keeps its attributes valid */
	struct sk_buff *reply;
	void *hdr;			/* generic netlink header of @reply */
};

/* Parse the device's file descriptor, and copy its path, which is only for display, to @device. */
static int parse_device(struct paxos_group_request *request, char *device, struct genl_info *info)
{
	const struct nlattr *fd = info->attrs[PAXOS_A_DEVICE_FD];
	const struct nlattr *backing = info->attrs[PAXOS_A_BACKING_FD];
	struct netlink_ext_ack *extack = info->extack;
	const struct nlattr *attr = request->device_attr;

	if (!attr || !fd) {
		NL_SET_ERR_MSG(extack, "missing device path or file descriptor");
		return -EINVAL;
	}
	if (nla_strscpy(device, attr, PAXOS_DEVICE_PATH_MAX + 1) <= 0) {
		paxos_extack(extack, attr, "device path must be 1 to %u bytes long",
			     PAXOS_DEVICE_PATH_MAX);
		return -EINVAL;
	}
	request->device = device;
	request->device_fd = nla_get_s32(fd);
	request->backing_fd = backing ? nla_get_s32(backing) : -1;
	return 0;
}

static int parse_timeouts(struct paxos_group_request *request, struct genl_info *info)
{
	const struct nlattr *heartbeat = info->attrs[PAXOS_A_HEARTBEAT_MS];
	const struct nlattr *election = info->attrs[PAXOS_A_ELECTION_MS];

	request->heartbeat_ms = heartbeat ? nla_get_u32(heartbeat) : PAXOS_HEARTBEAT_DEFAULT_MS;
	if (request->heartbeat_ms < PAXOS_HEARTBEAT_MIN_MS ||
	    request->heartbeat_ms > PAXOS_HEARTBEAT_MAX_MS) {
		paxos_extack(info->extack, heartbeat, "heartbeat is %u ms: %u to %u are allowed",
			     request->heartbeat_ms, PAXOS_HEARTBEAT_MIN_MS,
			     PAXOS_HEARTBEAT_MAX_MS);
		return -EINVAL;
	}
	/* By default the election timeout is at least 10 heartbeats. */
	request->election_ms = election ? nla_get_u32(election) :
			       max_t(u32, PAXOS_ELECTION_DEFAULT_MS, 10 * request->heartbeat_ms);
	if (request->election_ms < 3 * request->heartbeat_ms ||
	    request->election_ms > PAXOS_ELECTION_MAX_MS) {
		paxos_extack(info->extack, election,
			     "election timeout is %u ms: %u (3 heartbeats) to %u are allowed",
			     request->election_ms, 3 * request->heartbeat_ms,
			     PAXOS_ELECTION_MAX_MS);
		return -EINVAL;
	}
	return 0;
}

/* Parse an enum attribute, such as enum paxos_mode, with values 1 to @last.  The default is 1. */
static int parse_enum(u8 *choice, const struct nlattr *attr, u8 last, const char *what,
		      struct netlink_ext_ack *extack)
{
	*choice = attr ? nla_get_u8(attr) : 1;
	if (*choice && *choice <= last)
		return 0;
	paxos_extack(extack, attr, "unknown %s %u", what, *choice);
	return -EINVAL;
}

static int parse_modes(struct paxos_group_request *request, struct genl_info *info)
{
	const struct nlattr *role = info->attrs[PAXOS_A_ROLE];
	int err;

	err = parse_enum(&request->mode, info->attrs[PAXOS_A_MODE], PAXOS_MODE_BASIC, "mode",
			 info->extack) ?:
	      parse_enum(&request->learn, info->attrs[PAXOS_A_LEARN], PAXOS_LEARN_BROADCAST,
			 "learning mode", info->extack);
	if (!err && info->attrs[PAXOS_A_KERNEL])
		err = parse_enum(&request->kernel, info->attrs[PAXOS_A_KERNEL],
				 PAXOS_KERNEL_EXCLUSIVE, "kernel use", info->extack);
	if (err || !role)
		return err;
	request->role_attr = role;
	request->role = nla_get_u8(role);
	if (request->role == PAXOS_ROLE_FOLLOWER || request->role == PAXOS_ROLE_LEARNER)
		return 0;
	NL_SET_ERR_MSG_ATTR(info->extack, role, "role must be voter or learner");
	return -EINVAL;
}

/* Parse the optional node id that the device must have been formatted with. */
static int parse_expected_node(struct paxos_group_request *request, struct genl_info *info)
{
	request->node_attr = info->attrs[PAXOS_A_NODE];
	return request->node_attr ? paxos_nl_node(info, PAXOS_A_NODE, &request->node) : 0;
}

/* Parse the gid that may use the group without CAP_NET_ADMIN, in the caller's user namespace. */
static int parse_gid(struct paxos_group_request *request, struct genl_info *info)
{
	const struct nlattr *attr = info->attrs[PAXOS_A_GID];
	const struct nlattr *name = info->attrs[PAXOS_A_GID_NAME];

	request->gid = INVALID_GID;
	if (!attr)
		return 0;
	/* A longer name stays unknown. */
	if (name && strnlen(nla_data(name), nla_len(name)) <= PAXOS_NAME_MAX)
		nla_memcpy(request->gid_name, name, PAXOS_NAME_MAX);
	request->gid = make_kgid(current_user_ns(), nla_get_u32(attr));
	if (gid_valid(request->gid))
		return 0;
	paxos_extack(info->extack, attr, "there is no group id %u in your user namespace",
		     nla_get_u32(attr));
	return -EINVAL;
}

/* Runs before the other parsers, so that both keys are erased from the request on any error. */
static int parse_keys(struct group_add *add, struct genl_info *info)
{
	struct nlattr *key = info->attrs[PAXOS_A_KEY], *next = info->attrs[PAXOS_A_NEXT_KEY];
	struct paxos_group_request *request = &add->request;
	int err = 0;

	if (key) {
		err = paxos_nl_key(add->key[0], key, info->extack);
		request->key = add->key[0];
	}
	if (next) {
		err = paxos_nl_key(add->key[1], next, info->extack) ?: err;
		request->next_key = add->key[1];
	}
	return err;
}

/* Check the initial keys: one for sending, and optionally a second one that is also accepted. */
static int check_keys(struct paxos_group_request *request, struct genl_info *info)
{
	request->insecure = nla_get_flag(info->attrs[PAXOS_A_INSECURE]);
	if (request->next_key && (!request->key || request->insecure)) {
		NL_SET_ERR_MSG_ATTR(info->extack, info->attrs[PAXOS_A_NEXT_KEY],
				    "a next key requires a key and cannot be used with --insecure");
		return -EINVAL;
	}
	if (request->key || request->insecure)
		return 0;
	/* Loopback traffic stays on this host, so only an exclusive group needs a key there. */
	request->insecure = paxos_address_is_loopback(&request->listen) && !request->exclusive;
	if (request->insecure)
		return 0;
	NL_SET_ERR_MSG(info->extack,
		       "no key: pass --key-file FILE, or --insecure to disable encryption");
	return -EINVAL;
}

static int check_retain(bool exclusive, struct genl_info *info)
{
	const struct nlattr *retain = info->attrs[PAXOS_A_RETAIN];

	if (!exclusive || !retain || !nla_get_u64(retain))
		return 0;
	NL_SET_ERR_MSG_ATTR(info->extack, retain,
			    "retain is not permitted: a kernel module trims this group's log");
	return -EPERM;
}

static int parse_group_add(struct group_add *add, struct genl_info *info)
{
	struct paxos_group_request *request = &add->request;
	const struct nlattr *retain = info->attrs[PAXOS_A_RETAIN];
	const struct nlattr *priority = info->attrs[PAXOS_A_PRIORITY];
	const struct nlattr *never_lead = info->attrs[PAXOS_A_NEVER_LEAD];
	const struct nlattr *keep_copy = info->attrs[PAXOS_A_KEEP_COPY];
	int err;

	request->name = add->name;
	request->retain = retain ? nla_get_u64(retain) : 0;
	request->priority = priority ? nla_get_u8(priority) : 0;
	request->never_lead = never_lead && nla_get_u8(never_lead);
	request->keep_copy = !keep_copy || nla_get_u8(keep_copy);
	request->gid_snapshots = nla_get_flag(info->attrs[PAXOS_A_GID_SNAPSHOTS]);
	request->exclusive = info->attrs[PAXOS_A_EXCLUSIVE] || info->attrs[PAXOS_A_KERNEL];
	request->name_attr = info->attrs[PAXOS_A_GROUP];
	request->device_attr = info->attrs[PAXOS_A_DEVICE];
	request->listen_attr = info->attrs[PAXOS_A_LISTEN];
	err = parse_keys(add, info) ?:
	      paxos_nl_name(add->name, "group", request->name_attr, info->extack) ?:
	      parse_device(request, add->device, info) ?:
	      parse_timeouts(request, info) ?:
	      parse_modes(request, info) ?:
	      parse_expected_node(request, info) ?:
	      parse_gid(request, info) ?:
	      check_retain(request->exclusive, info);
	if (err)
		return err;
	if (!request->listen_attr) {
		NL_SET_ERR_MSG(info->extack, "missing listen address");
		return -EINVAL;
	}
	return paxos_address_parse(&request->listen, request->listen_attr, true, info->extack) ?:
	       check_keys(request, info);
}

static void free_group_add(struct group_add *add)
{
	if (add->requester)
		paxos_requester_put(add->requester);
	kfree_skb(add->skb);
	nlmsg_free(add->reply);
	kfree_sensitive(add);
}

/* The done callback of paxos_group_create(): send the reply and the acknowledgment. */
static void group_add_done(struct paxos_group_request *request, const struct paxos_group *group,
			   int err, struct netlink_ext_ack *extack)
{
	struct group_add *add = container_of(request, struct group_add, request);
	struct sk_buff *reply = add->reply;

	if (!err) {
		/* Cannot fail: the skb is much larger than these attributes. */
		WARN_ON_ONCE(nla_put_u16(reply, PAXOS_A_NODE, group->node) ||
			     nla_put(reply, PAXOS_A_CLUSTER, sizeof(group->cluster),
				     group->cluster));
		genlmsg_end(reply, add->hdr);
		add->reply = NULL;
		err = paxos_requester_send(add->requester, reply);
	}
	paxos_requester_acknowledge(add->requester, add->skb, err, extack);
	free_group_add(add);
}

int paxos_nl_group_add(struct sk_buff *skb, struct genl_info *info)
{
	struct group_add *add = kzalloc(sizeof(*add), GFP_KERNEL);
	int err;

	if (!add) {
		paxos_nl_wipe_key(info->attrs[PAXOS_A_KEY]);
		paxos_nl_wipe_key(info->attrs[PAXOS_A_NEXT_KEY]);
		return -ENOMEM;
	}
	err = parse_group_add(add, info);
	if (err)
		goto free;
	add->request.done = group_add_done;
	add->request.confined = !netlink_capable(skb, CAP_NET_ADMIN);
	add->requester = paxos_requester_get(skb, info);
	add->skb = netlink_skb_clone(skb, GFP_KERNEL);
	add->reply = paxos_nl_reply_new(info, PAXOS_CMD_GROUP_ADD, add->name, &add->hdr);
	err = -ENOMEM;
	if (!add->requester || !add->skb || !add->reply)
		goto free;
	err = paxos_group_create(genl_info_net(info), &add->request, info->extack);
	/* -EINTR suppresses the acknowledgment, which group_add_done() sends. */
	if (!err)
		return -EINTR;
free:
	free_group_add(add);
	return err;
}

int paxos_nl_group_del(struct sk_buff *skb, struct genl_info *info)
{
	const struct nlattr *attr = info->attrs[PAXOS_A_GROUP];
	char name[PAXOS_NAME_MAX + 1];
	struct net *net = genl_info_net(info);
	struct sk_buff *reply, *ack = NULL;
	struct paxos_requester *requester;
	struct paxos_group *group;
	void *hdr;
	int err;

	err = paxos_nl_name(name, "group", attr, info->extack);
	if (err)
		return err;
	/* Allocate the reply now: teardown cannot fail, and the caller waits for the reply. */
	requester = paxos_requester_get(skb, info);
	if (!requester)
		return -ENOMEM;
	err = -ENOMEM;
	reply = paxos_nl_reply_new(info, PAXOS_CMD_GROUP_DEL, name, &hdr);
	if (!reply)
		goto put_requester;
	genlmsg_end(reply, hdr);
	if (info->nlhdr->nlmsg_flags & NLM_F_ACK) {
		ack = paxos_ack_message(info->nlhdr, info->snd_portid, 0, NULL, GFP_KERNEL_ACCOUNT);
		if (!ack)
			goto free_reply;
	}
	group = paxos_group_detach(net, name, attr, info->extack);
	err = PTR_ERR_OR_ZERO(group);
	if (!group)
		err = paxos_nl_no_group(net, name, attr, info->extack);
	if (err)
		goto free_reply;
	paxos_group_end(group, net, requester, reply, ack);
	/* -EINTR suppresses netlink's own acknowledgment. */
	return -EINTR;

free_reply:
	nlmsg_free(ack);
	nlmsg_free(reply);
put_requester:
	paxos_requester_put(requester);
	return err;
}

int paxos_nl_group_set(struct sk_buff *skb, struct genl_info *info)
{
	const struct nlattr *never_lead = info->attrs[PAXOS_A_NEVER_LEAD];
	const struct nlattr *keep_copy = info->attrs[PAXOS_A_KEEP_COPY];
	const struct nlattr *priority = info->attrs[PAXOS_A_PRIORITY];
	const struct nlattr *retain = info->attrs[PAXOS_A_RETAIN];
	const struct nlattr *joining = info->attrs[PAXOS_A_JOINING];
	const struct nlattr *node = info->attrs[PAXOS_A_NODE];
	struct paxos_group *group;
	struct sk_buff *reply;
	void *hdr;
	int err;

	group = paxos_nl_group(genl_info_net(info), info->attrs[PAXOS_A_GROUP], info->extack);
	if (IS_ERR(group))
		return PTR_ERR(group);
	err = check_retain(group->exclusive, info);
	if (err)
		goto drop;
	err = -ENOMEM;
	reply = paxos_nl_reply_new(info, PAXOS_CMD_GROUP_SET, group->name, &hdr);
	if (reply) {
		if (retain)
			paxos_retain_set(group, nla_get_u64(retain));
		if (priority)
			paxos_handover_set_priority(group, nla_get_u8(priority));
		if (never_lead)
			paxos_handover_set_never(group, nla_get_u8(never_lead));
		if (keep_copy)
			WRITE_ONCE(group->retain.keep_copy, nla_get_u8(keep_copy));
		if (joining)
			paxos_profiles_set_joining(group, nla_get_u8(joining),
						   node ? nla_get_u16(node) : 0);
		genlmsg_end(reply, hdr);
		err = genlmsg_reply(reply, info);
	}
drop:
	paxos_group_drop(group);
	return err;
}

static bool was_removed(struct paxos_group *group, u16 node)
{
	bool removed;

	mutex_lock(&group->lock);
	removed = group->phase == PAXOS_PHASE_RUNNING &&
		  paxos_replica_removed(group->replica, node);
	mutex_unlock(&group->lock);
	return removed;
}

/* Parse the node id of a PEER_ADD, and check that it can be a peer of this node. */
static int parse_peer(struct paxos_group *group, struct genl_info *info, u16 *node)
{
	const struct nlattr *attr = info->attrs[PAXOS_A_NODE];
	int err = paxos_nl_node(info, PAXOS_A_NODE, node);

	if (err)
		return err;
	if (*node == group->node) {
		paxos_extack(info->extack, attr, "node %u is this node itself", *node);
		return -EINVAL;
	}
	if (was_removed(group, *node)) {
		paxos_extack(info->extack, attr, "node %u was removed from %s permanently", *node,
			     group->name);
		return -EKEYREJECTED;
	}
	if (!paxos_group_may_be_peer(group, *node)) {
		paxos_extack(info->extack, attr, "node %u is not in the configuration of %s",
			     *node, group->name);
		return -EINVAL;
	}
	return 0;
}

/* @second is left unchanged if the request has no SECOND_ADDRESS. */
static int parse_addresses(const struct paxos_group *group, struct genl_info *info,
			   struct paxos_address *first, struct paxos_address *second)
{
	const struct nlattr *attr = info->attrs[PAXOS_A_SECOND_ADDRESS];
	int err = paxos_nl_peer_address(group, info, PAXOS_A_ADDRESS, first);

	if (err || !attr)
		return err;
	err = paxos_nl_peer_address(group, info, PAXOS_A_SECOND_ADDRESS, second);
	if (err || memcmp(first, second, sizeof(*first)))
		return err;
	paxos_extack(info->extack, attr, "the second address equals the first");
	return -EINVAL;
}

/* Build the reply before changing any state, so that -ENOMEM leaves the group unchanged. */
static struct sk_buff *peer_reply_new(struct genl_info *info, u8 cmd,
				      const struct paxos_group *group, u16 node,
				      const struct paxos_address *address)
{
	struct sk_buff *reply;
	void *hdr;

	reply = paxos_nl_reply_new(info, cmd, group->name, &hdr);
	if (!reply)
		return NULL;
	if (nla_put_u16(reply, PAXOS_A_NODE, node) ||
	    (address && paxos_nl_put_address(reply, PAXOS_A_ADDRESS, address))) {
		nlmsg_free(reply);
		return NULL;
	}
	genlmsg_end(reply, hdr);
	return reply;
}

int paxos_nl_peer_add(struct sk_buff *skb, struct genl_info *info)
{
	struct paxos_address address, second = {};
	struct sk_buff *reply = NULL;
	struct paxos_group *group;
	u16 node;
	int err;

	group = paxos_nl_group(genl_info_net(info), info->attrs[PAXOS_A_GROUP], info->extack);
	if (IS_ERR(group))
		return PTR_ERR(group);
	err = parse_peer(group, info, &node);
	if (err)
		goto drop;
	err = parse_addresses(group, info, &address, &second);
	if (err)
		goto drop;
	err = -ENOMEM;
	reply = peer_reply_new(info, PAXOS_CMD_PEER_ADD, group, node, &address);
	if (!reply)
		goto drop;
	err = paxos_peers_set(group, node, &address, &second);
	if (err) {
		paxos_extack(info->extack, info->attrs[PAXOS_A_NODE],
			     "limit of %u peer addresses reached; delete one", PAXOS_PEERS_MAX);
		goto drop;
	}
	err = genlmsg_reply(reply, info);
	reply = NULL;
drop:
	nlmsg_free(reply);
	paxos_group_drop(group);
	return err;
}

int paxos_nl_peer_del(struct sk_buff *skb, struct genl_info *info)
{
	struct sk_buff *reply = NULL;
	struct paxos_group *group;
	u16 node;
	int err;

	group = paxos_nl_group(genl_info_net(info), info->attrs[PAXOS_A_GROUP], info->extack);
	if (IS_ERR(group))
		return PTR_ERR(group);
	err = paxos_nl_node(info, PAXOS_A_NODE, &node);
	if (err)
		goto drop;
	err = -ENOMEM;
	reply = peer_reply_new(info, PAXOS_CMD_PEER_DEL, group, node, NULL);
	if (!reply)
		goto drop;
	err = paxos_peers_unset(group, node);
	if (err) {
		paxos_extack(info->extack, info->attrs[PAXOS_A_NODE],
			     "no address was added for node %u; nothing to delete", node);
		goto drop;
	}
	err = genlmsg_reply(reply, info);
	reply = NULL;
drop:
	nlmsg_free(reply);
	paxos_group_drop(group);
	return err;
}
