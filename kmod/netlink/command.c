// SPDX-License-Identifier: GPL-2.0
/*
 * Netlink commands that wait for consensus, peers or the disk.  Each handler parses its attributes
 * into a request, and queues it for the engine.  requester.c sends the result and the
 * acknowledgment later.
 */
#include <linux/slab.h>
#include <net/netlink.h>

#include "../extack.h"
#include "../group.h"
#include "family.h"
#include "requester.h"

/* Fills in @request from the command's attributes. */
typedef int (*parse_fn)(struct paxos_request *request, struct paxos_group *group,
			struct genl_info *info);

/* Look up the group, with the permission check for a request of @kind. */
static struct paxos_group *find_group(struct sk_buff *skb, struct genl_info *info,
				      enum paxos_kind kind)
{
	const struct nlattr *name = info->attrs[PAXOS_A_GROUP];
	struct paxos_group *group;

	if (kind == PAXOS_KIND_INSTALLED)
		return paxos_nl_group_to_trim(skb, name, info->extack);
	group = paxos_nl_group_to_use(skb, name, info->extack);
	/* With a state machine, a trim only asks for a checkpoint. */
	if (IS_ERR(group) || kind != PAXOS_KIND_TRIM || group->kernel == PAXOS_KERNEL_MACHINE)
		return group;
	paxos_group_drop(group);
	return paxos_nl_group_to_trim(skb, name, info->extack);
}

/* Queue one request with a value buffer of @value_size bytes.  @parse, if not NULL, fills it in. */
static int queue_command(struct sk_buff *skb, struct genl_info *info, enum paxos_kind kind,
			 size_t value_size, parse_fn parse)
{
	struct paxos_group *group;
	struct paxos_nl_request *nlreq;
	LIST_HEAD(list);
	int err;

	group = find_group(skb, info, kind);
	if (IS_ERR(group))
		return PTR_ERR(group);
	err = -ENOMEM;
	nlreq = paxos_nl_request_new(value_size);
	if (!nlreq)
		goto drop;
	nlreq->request.kind = kind;
	nlreq->cost = PAXOS_REQUEST_COST_MIN;
	list_add(&nlreq->node, &list);
	err = paxos_nl_timeout(info->attrs[PAXOS_A_TIMEOUT_MS], &nlreq->request.timeout_ms,
			       info->extack) ?:
	      paxos_nl_generation(group, info);
	if (!err && parse)
		err = parse(&nlreq->request, group, info);
	if (!err)
		err = paxos_nl_submit(skb, info, group, paxos_nl_origin(skb, group), &list, 1);
	if (!list_empty(&list))
		paxos_nl_request_free(nlreq);
drop:
	paxos_group_drop(group);
	return err;
}

int paxos_nl_barrier(struct sk_buff *skb, struct genl_info *info)
{
	return queue_command(skb, info, PAXOS_KIND_BARRIER, 0, NULL);
}

static int parse_transfer(struct paxos_request *request, struct paxos_group *group,
			  struct genl_info *info)
{
	return paxos_nl_node(info, PAXOS_A_NODE, &request->node);
}

int paxos_nl_leader_transfer(struct sk_buff *skb, struct genl_info *info)
{
	return queue_command(skb, info, PAXOS_KIND_TRANSFER, 0, parse_transfer);
}

/*
 * Parse the node's address.  It goes into the configuration, so every member must be able to use
 * it.
 */
static int parse_endpoint(struct paxos_change *change, const struct paxos_group *group,
			  struct genl_info *info)
{
	struct paxos_address address;
	int err;

	if (change->op == PAXOS_MEMBER_ADD && change->node == group->node) {
		paxos_extack(info->extack, info->attrs[PAXOS_A_NODE],
			     "node %u is this node itself", change->node);
		return -EINVAL;
	}
	err = paxos_nl_peer_address(group, info, PAXOS_A_ADDRESS, &address);
	if (err)
		return err;
	if (paxos_address_endpoint(&address, &change->endpoint))
		return 0;
	NL_SET_ERR_MSG_ATTR(info->extack, info->attrs[PAXOS_A_ADDRESS],
			    "address is link-local, so other nodes cannot use it");
	return -EINVAL;
}

static int parse_replaced(struct paxos_change *change, struct genl_info *info)
{
	int err = paxos_nl_node(info, PAXOS_A_OTHER, &change->other);

	if (err || change->other != change->node)
		return err;
	paxos_extack(info->extack, info->attrs[PAXOS_A_OTHER], "node %u cannot replace itself",
		     change->node);
	return -EINVAL;
}

static int parse_change(struct paxos_request *request, struct paxos_group *group,
			struct genl_info *info)
{
	const struct nlattr *op = info->attrs[PAXOS_A_MEMBER_OP];
	struct paxos_change *change = &request->change;
	int err;

	if (!op) {
		NL_SET_ERR_MSG(info->extack, "missing membership operation");
		return -EINVAL;
	}
	err = paxos_nl_node(info, PAXOS_A_NODE, &change->node);
	if (err)
		return err;
	change->op = nla_get_u8(op);
	change->force = nla_get_flag(info->attrs[PAXOS_A_FORCE]);
	paxos_peers_attach(group, change, request->value->data);
	switch (change->op) {
	case PAXOS_MEMBER_ADD:
	case PAXOS_MEMBER_MOVE:
		return parse_endpoint(change, group, info);
	case PAXOS_MEMBER_REPLACE:
		return parse_replaced(change, info);
	case PAXOS_MEMBER_PROMOTE:
	case PAXOS_MEMBER_REMOVE:
		return 0;
	}
	paxos_extack(info->extack, op, "unknown membership operation %u", change->op);
	return -EINVAL;
}

int paxos_nl_member_change(struct sk_buff *skb, struct genl_info *info)
{
	return queue_command(skb, info, PAXOS_KIND_MEMBER, PAXOS_CONFIG_SIZE_MAX, parse_change);
}

static int parse_slot(struct paxos_request *request, struct paxos_group *group,
		      struct genl_info *info)
{
	const struct nlattr *slot = info->attrs[PAXOS_A_SLOT];

	if (!slot) {
		NL_SET_ERR_MSG(info->extack, "missing slot");
		return -EINVAL;
	}
	request->through = nla_get_u64(slot);
	return 0;
}

static int parse_trim(struct paxos_request *request, struct paxos_group *group,
		      struct genl_info *info)
{
	request->all = nla_get_flag(info->attrs[PAXOS_A_ALL]);
	return parse_slot(request, group, info);
}

/* Members of the gid may trim only this node, so PAXOS_A_ALL needs CAP_NET_ADMIN. */
int paxos_nl_trim(struct sk_buff *skb, struct genl_info *info)
{
	int err = nla_get_flag(info->attrs[PAXOS_A_ALL]) ?
		  paxos_nl_require_admin(skb, info->extack, "trim on each node") : 0;

	return err ?: queue_command(skb, info, PAXOS_KIND_TRIM, 0, parse_trim);
}

static int parse_installed(struct paxos_request *request, struct paxos_group *group,
			   struct genl_info *info)
{
	int err = parse_slot(request, group, info);

	if (err || (request->through && request->through < PAXOS_SLOT_LIMIT))
		return err;
	NL_SET_ERR_MSG_ATTR(info->extack, info->attrs[PAXOS_A_SLOT],
			    "snapshot slot is out of range");
	return -EINVAL;
}

int paxos_nl_snapshot_installed(struct sk_buff *skb, struct genl_info *info)
{
	return queue_command(skb, info, PAXOS_KIND_INSTALLED, 0, parse_installed);
}

static int parse_claim_name(struct paxos_request *request, struct paxos_group *group,
			    struct genl_info *info)
{
	return paxos_nl_name(request->claim, "claim", info->attrs[PAXOS_A_CLAIM], info->extack);
}

static int parse_claim(struct paxos_request *request, struct paxos_group *group,
		       struct genl_info *info)
{
	int err = parse_claim_name(request, group, info) ?: parse_slot(request, group, info);

	if (err || request->through < PAXOS_SLOT_LIMIT)
		return err;
	NL_SET_ERR_MSG_ATTR(info->extack, info->attrs[PAXOS_A_SLOT], "claim slot is out of range");
	return -EINVAL;
}

int paxos_nl_claim_set(struct sk_buff *skb, struct genl_info *info)
{
	return queue_command(skb, info, PAXOS_KIND_CLAIM_SET, 0, parse_claim);
}

int paxos_nl_claim_del(struct sk_buff *skb, struct genl_info *info)
{
	return queue_command(skb, info, PAXOS_KIND_CLAIM_DEL, 0, parse_claim_name);
}

int paxos_nl_finalize(struct sk_buff *skb, struct genl_info *info)
{
	return queue_command(skb, info, PAXOS_KIND_FINALIZE, 0, NULL);
}
