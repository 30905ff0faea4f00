// SPDX-License-Identifier: GPL-2.0
/*
 * The attribute policies and the operation table of the generic netlink family.  The handlers are
 * in the other files of this directory, and their shared helpers are in args.c.
 *
 * Handlers run concurrently (parallel_ops) in the sender's process context.  However, generic
 * netlink holds a global rwsem (cb_lock) for reading across each doit and across the first part of
 * each dump.  A handler must therefore not wait for a disk, a peer or a thread, nor for a lock that
 * is held during such a wait: once a writer queued for cb_lock, one slow disk would stall every
 * family on the host.  Commands that have to wait send their reply later, and GROUP_ADD defers its
 * acknowledgment too.
 *
 * The policies list the attributes of each command.  The handlers check the limits that a user can
 * exceed, because a policy failure cannot explain itself.
 *
 * Every doit and every dump start goes through a wrapper that provides an on-stack extack and sends
 * the error before it returns.  On old kernels netlink's own extack has no buffer for formatted
 * text, and a dump has no extack until it has started.
 */
#include <linux/module.h>
#include <net/netlink.h>

#include "../extack.h"
#include "family.h"

static const struct nla_policy group_add_policy[PAXOS_A_NEVER_LEAD + 1] = {
	[PAXOS_A_GROUP]		= { .type = NLA_STRING },
	[PAXOS_A_DEVICE]	= { .type = NLA_STRING },
	[PAXOS_A_DEVICE_FD]	= { .type = NLA_S32 },
	[PAXOS_A_LISTEN]	= { .type = NLA_BINARY },
	[PAXOS_A_INSECURE]	= { .type = NLA_FLAG },
	[PAXOS_A_HEARTBEAT_MS]	= { .type = NLA_U32 },
	[PAXOS_A_ELECTION_MS]	= { .type = NLA_U32 },
	[PAXOS_A_MODE]		= { .type = NLA_U8 },
	[PAXOS_A_LEARN]		= { .type = NLA_U8 },
	[PAXOS_A_ROLE]		= { .type = NLA_U8 },
	[PAXOS_A_NODE]		= { .type = NLA_U16 },
	[PAXOS_A_GID]		= { .type = NLA_U32 },
	[PAXOS_A_RETAIN]	= { .type = NLA_U64 },
	[PAXOS_A_GID_SNAPSHOTS]	= { .type = NLA_FLAG },
	[PAXOS_A_KEY]		= { .type = NLA_BINARY },
	[PAXOS_A_NEXT_KEY]	= { .type = NLA_BINARY },
	[PAXOS_A_PRIORITY]	= { .type = NLA_U8 },
	[PAXOS_A_EXCLUSIVE]	= { .type = NLA_FLAG },
	[PAXOS_A_NEVER_LEAD]	= { .type = NLA_U8 },
};

static const struct nla_policy group_policy[PAXOS_A_GROUP + 1] = {
	[PAXOS_A_GROUP]		= { .type = NLA_STRING },
};

static const struct nla_policy peer_add_policy[PAXOS_A_SECOND_ADDRESS + 1] = {
	[PAXOS_A_GROUP]		= { .type = NLA_STRING },
	[PAXOS_A_NODE]		= { .type = NLA_U16 },
	[PAXOS_A_ADDRESS]	= { .type = NLA_BINARY },
	[PAXOS_A_SECOND_ADDRESS] = { .type = NLA_BINARY },
};

static const struct nla_policy peer_del_policy[PAXOS_A_NODE + 1] = {
	[PAXOS_A_GROUP]		= { .type = NLA_STRING },
	[PAXOS_A_NODE]		= { .type = NLA_U16 },
};

static const struct nla_policy propose_policy[PAXOS_A_GENERATION + 1] = {
	[PAXOS_A_GROUP]		= { .type = NLA_STRING },
	[PAXOS_A_PROPOSAL]	= { .type = NLA_NESTED },
	[PAXOS_A_GENERATION]	= { .type = NLA_U64 },
};

static const struct nla_policy learn_policy[PAXOS_A_COUNT + 1] = {
	[PAXOS_A_GROUP]		= { .type = NLA_STRING },
	[PAXOS_A_SLOT]		= { .type = NLA_U64 },
	[PAXOS_A_COUNT]		= { .type = NLA_U64 },
};

static const struct nla_policy timeout_policy[PAXOS_A_TIMEOUT_MS + 1] = {
	[PAXOS_A_GROUP]		= { .type = NLA_STRING },
	[PAXOS_A_TIMEOUT_MS]	= { .type = NLA_U32 },
};

static const struct nla_policy barrier_policy[PAXOS_A_TIMEOUT_MS + 1] = {
	[PAXOS_A_GROUP]		= { .type = NLA_STRING },
	[PAXOS_A_TIMEOUT_MS]	= { .type = NLA_U32 },
	[PAXOS_A_GENERATION]	= { .type = NLA_U64 },
};

static const struct nla_policy transfer_policy[PAXOS_A_TIMEOUT_MS + 1] = {
	[PAXOS_A_GROUP]		= { .type = NLA_STRING },
	[PAXOS_A_NODE]		= { .type = NLA_U16 },
	[PAXOS_A_TIMEOUT_MS]	= { .type = NLA_U32 },
};

static const struct nla_policy member_policy[PAXOS_A_FORCE + 1] = {
	[PAXOS_A_GROUP]		= { .type = NLA_STRING },
	[PAXOS_A_NODE]		= { .type = NLA_U16 },
	[PAXOS_A_ADDRESS]	= { .type = NLA_BINARY },
	[PAXOS_A_TIMEOUT_MS]	= { .type = NLA_U32 },
	[PAXOS_A_MEMBER_OP]	= { .type = NLA_U8 },
	[PAXOS_A_OTHER]		= { .type = NLA_U16 },
	[PAXOS_A_FORCE]		= { .type = NLA_FLAG },
};

static const struct nla_policy trim_policy[PAXOS_A_ALL + 1] = {
	[PAXOS_A_GROUP]		= { .type = NLA_STRING },
	[PAXOS_A_SLOT]		= { .type = NLA_U64 },
	[PAXOS_A_TIMEOUT_MS]	= { .type = NLA_U32 },
	[PAXOS_A_ALL]		= { .type = NLA_FLAG },
	[PAXOS_A_GENERATION]	= { .type = NLA_U64 },
};

static const struct nla_policy installed_policy[PAXOS_A_TIMEOUT_MS + 1] = {
	[PAXOS_A_GROUP]		= { .type = NLA_STRING },
	[PAXOS_A_SLOT]		= { .type = NLA_U64 },
	[PAXOS_A_TIMEOUT_MS]	= { .type = NLA_U32 },
	[PAXOS_A_GENERATION]	= { .type = NLA_U64 },
};

static const struct nla_policy stats_policy[PAXOS_A_RESET + 1] = {
	[PAXOS_A_GROUP]		= { .type = NLA_STRING },
	[PAXOS_A_RESET]		= { .type = NLA_FLAG },
};

static const struct nla_policy key_add_policy[PAXOS_A_KEY + 1] = {
	[PAXOS_A_GROUP]		= { .type = NLA_STRING },
	[PAXOS_A_INSECURE]	= { .type = NLA_FLAG },
	[PAXOS_A_KEY]		= { .type = NLA_BINARY },
};

static const struct nla_policy key_policy[PAXOS_A_KEY_ID + 1] = {
	[PAXOS_A_GROUP]		= { .type = NLA_STRING },
	[PAXOS_A_FORCE]		= { .type = NLA_FLAG },
	[PAXOS_A_KEY_ID]	= { .type = NLA_U32 },
};

static const struct nla_policy claim_set_policy[PAXOS_A_CLAIM + 1] = {
	[PAXOS_A_GROUP]		= { .type = NLA_STRING },
	[PAXOS_A_SLOT]		= { .type = NLA_U64 },
	[PAXOS_A_TIMEOUT_MS]	= { .type = NLA_U32 },
	[PAXOS_A_CLAIM]		= { .type = NLA_STRING },
	[PAXOS_A_GENERATION]	= { .type = NLA_U64 },
};

static const struct nla_policy claim_del_policy[PAXOS_A_CLAIM + 1] = {
	[PAXOS_A_GROUP]		= { .type = NLA_STRING },
	[PAXOS_A_TIMEOUT_MS]	= { .type = NLA_U32 },
	[PAXOS_A_CLAIM]		= { .type = NLA_STRING },
};

static const struct nla_policy claim_report_policy[PAXOS_A_REPORT + 1] = {
	[PAXOS_A_GROUP]		= { .type = NLA_STRING },
	[PAXOS_A_GENERATION]	= { .type = NLA_U64 },
	[PAXOS_A_CLAIM]		= { .type = NLA_STRING },
	[PAXOS_A_REPORT]	= { .type = NLA_NESTED },
};

static const struct nla_policy group_set_policy[PAXOS_A_NEVER_LEAD + 1] = {
	[PAXOS_A_GROUP]		= { .type = NLA_STRING },
	[PAXOS_A_RETAIN]	= { .type = NLA_U64 },
	[PAXOS_A_PRIORITY]	= { .type = NLA_U8 },
	[PAXOS_A_NEVER_LEAD]	= { .type = NLA_U8 },
};

static const struct nla_policy channel_open_policy[PAXOS_A_CHANNEL + 1] = {
	[PAXOS_A_GROUP]		= { .type = NLA_STRING },
	[PAXOS_A_CHANNEL]	= { .type = NLA_STRING },
};

static const struct nla_policy channel_send_policy[PAXOS_A_DATA + 1] = {
	[PAXOS_A_GROUP]		= { .type = NLA_STRING },
	[PAXOS_A_NODE]		= { .type = NLA_U16 },
	[PAXOS_A_CHANNEL]	= { .type = NLA_STRING },
	[PAXOS_A_DATA]		= { .type = NLA_BINARY },
};

/* An operation that needs CAP_NET_ADMIN: its policy, and the highest attribute in that policy. */
#define TAKES(policy_of, highest)					\
	.policy = (policy_of), .maxattr = (highest), .flags = GENL_UNS_ADMIN_PERM
/* An operation that members of the group's gid may also use.  Its handler checks permissions. */
#define TAKES_FROM_USERS(policy_of, highest)				\
	.policy = (policy_of), .maxattr = (highest)
/*
 * An operation that needs CAP_NET_ADMIN and takes no attributes.  It has no policy, so netlink
 * rejects all attributes (PAXOS_GENL_STRICT).  Do not give it an empty policy: a .maxattr of 0
 * selects the family's maxattr, and netlink would index the policy up to that value.
 */
#define TAKES_NOTHING	.flags = GENL_UNS_ADMIN_PERM

/* Send the error with the message in @buf.  -EINTR stops netlink from sending a second one. */
static int send_error(struct sk_buff *skb, const struct nlmsghdr *request, int err,
		      struct paxos_extack *buf)
{
	paxos_nl_end(skb, request, err, &buf->extack);
	return -EINTR;
}

static int call_doit(struct sk_buff *skb, struct genl_info *info,
		     int (*handler)(struct sk_buff *skb, struct genl_info *info))
{
	struct paxos_extack buf = {};
	int err;

	info->extack = &buf.extack;
	err = handler(skb, info);
	return err && err != -EINTR ? send_error(skb, info->nlhdr, err, &buf) : err;
}

static int call_start(struct netlink_callback *cb,
		      int (*handler)(struct netlink_callback *cb, struct netlink_ext_ack *extack))
{
	struct paxos_extack buf = {};
	int err = handler(cb, &buf.extack);

	return err ? send_error(cb->skb, cb->nlh, err, &buf) : 0;
}

/*
 * Define NAME_doit(), which calls the handler paxos_nl_NAME() with an extack that can hold
 * formatted text.  The operation table refers to these wrappers, so a missing handler is a build
 * error.
 */
#define DOIT(name)							\
static int name##_doit(struct sk_buff *skb, struct genl_info *info)	\
{									\
	return call_doit(skb, info, paxos_nl_##name);			\
}

/* Likewise, define NAME_start() for the dump start handler paxos_nl_NAME_start(). */
#define START(name)							\
static int name##_start(struct netlink_callback *cb)			\
{									\
	return call_start(cb, paxos_nl_##name##_start);			\
}

DOIT(group_add)
DOIT(group_del)
DOIT(peer_add)
DOIT(peer_del)
START(peer_get)
DOIT(propose)
DOIT(results)
START(learn)
DOIT(status)
START(status)
DOIT(barrier)
DOIT(leader_transfer)
DOIT(member_change)
START(member_get)
DOIT(trim)
DOIT(snapshot_installed)
DOIT(stats)
START(stats)
DOIT(key_add)
DOIT(key_use)
DOIT(key_drop)
DOIT(claim_set)
DOIT(claim_del)
DOIT(finalize)
DOIT(group_set)
DOIT(channel_open)
DOIT(channel_send)
DOIT(claim_report)

static const struct genl_ops operations[] = {
	{
		.cmd = PAXOS_CMD_GROUP_ADD,
		.doit = group_add_doit,
		TAKES(group_add_policy, PAXOS_A_NEVER_LEAD),
	}, {
		.cmd = PAXOS_CMD_GROUP_DEL,
		.doit = group_del_doit,
		TAKES(group_policy, PAXOS_A_GROUP),
	}, {
		.cmd = PAXOS_CMD_GROUP_GET,
		.dumpit = paxos_nl_group_get_dump,
		TAKES_NOTHING,
	}, {
		.cmd = PAXOS_CMD_PEER_ADD,
		.doit = peer_add_doit,
		TAKES(peer_add_policy, PAXOS_A_SECOND_ADDRESS),
	}, {
		.cmd = PAXOS_CMD_PEER_DEL,
		.doit = peer_del_doit,
		TAKES(peer_del_policy, PAXOS_A_NODE),
	}, {
		.cmd = PAXOS_CMD_PEER_GET,
		.start = peer_get_start,
		.dumpit = paxos_nl_peer_get_dump,
		.done = paxos_nl_group_dump_done,
		TAKES(group_policy, PAXOS_A_GROUP),
	}, {
		.cmd = PAXOS_CMD_PROPOSE,
		.doit = propose_doit,
		TAKES_FROM_USERS(propose_policy, PAXOS_A_GENERATION),
	}, {
		/* No policy, and no permission check: the original requests were checked. */
		.cmd = PAXOS_CMD_RESULTS,
		.doit = results_doit,
	}, {
		.cmd = PAXOS_CMD_LEARN,
		.start = learn_start,
		.dumpit = paxos_nl_learn_dump,
		.done = paxos_nl_learn_done,
		TAKES_FROM_USERS(learn_policy, PAXOS_A_COUNT),
	}, {
		.cmd = PAXOS_CMD_STATUS,
		.doit = status_doit,
		.start = status_start,
		.dumpit = paxos_nl_status_dump,
		TAKES_FROM_USERS(group_policy, PAXOS_A_GROUP),
	}, {
		.cmd = PAXOS_CMD_BARRIER,
		.doit = barrier_doit,
		TAKES_FROM_USERS(barrier_policy, PAXOS_A_TIMEOUT_MS),
	}, {
		.cmd = PAXOS_CMD_LEADER_TRANSFER,
		.doit = leader_transfer_doit,
		TAKES(transfer_policy, PAXOS_A_TIMEOUT_MS),
	}, {
		.cmd = PAXOS_CMD_MEMBER_CHANGE,
		.doit = member_change_doit,
		TAKES(member_policy, PAXOS_A_FORCE),
	}, {
		.cmd = PAXOS_CMD_MEMBER_GET,
		.start = member_get_start,
		.dumpit = paxos_nl_member_get_dump,
		.done = paxos_nl_group_dump_done,
		TAKES(group_policy, PAXOS_A_GROUP),
	}, {
		.cmd = PAXOS_CMD_TRIM,
		.doit = trim_doit,
		TAKES_FROM_USERS(trim_policy, PAXOS_A_ALL),
	}, {
		.cmd = PAXOS_CMD_SNAPSHOT_INSTALLED,
		.doit = snapshot_installed_doit,
		TAKES_FROM_USERS(installed_policy, PAXOS_A_TIMEOUT_MS),
	}, {
		.cmd = PAXOS_CMD_STATS,
		.doit = stats_doit,
		.start = stats_start,
		.dumpit = paxos_nl_stats_dump,
		TAKES(stats_policy, PAXOS_A_RESET),
	}, {
		.cmd = PAXOS_CMD_KEY_ADD,
		.doit = key_add_doit,
		TAKES(key_add_policy, PAXOS_A_KEY),
	}, {
		.cmd = PAXOS_CMD_KEY_USE,
		.doit = key_use_doit,
		TAKES(key_policy, PAXOS_A_KEY_ID),
	}, {
		.cmd = PAXOS_CMD_KEY_DROP,
		.doit = key_drop_doit,
		TAKES(key_policy, PAXOS_A_KEY_ID),
	}, {
		.cmd = PAXOS_CMD_CLAIM_SET,
		.doit = claim_set_doit,
		TAKES_FROM_USERS(claim_set_policy, PAXOS_A_CLAIM),
	}, {
		.cmd = PAXOS_CMD_CLAIM_DEL,
		.doit = claim_del_doit,
		TAKES_FROM_USERS(claim_del_policy, PAXOS_A_CLAIM),
	}, {
		.cmd = PAXOS_CMD_FINALIZE,
		.doit = finalize_doit,
		TAKES(timeout_policy, PAXOS_A_TIMEOUT_MS),
	}, {
		.cmd = PAXOS_CMD_GROUP_SET,
		.doit = group_set_doit,
		TAKES(group_set_policy, PAXOS_A_NEVER_LEAD),
	}, {
		.cmd = PAXOS_CMD_CHANNEL_OPEN,
		.doit = channel_open_doit,
		TAKES_FROM_USERS(channel_open_policy, PAXOS_A_CHANNEL),
	}, {
		.cmd = PAXOS_CMD_CHANNEL_SEND,
		.doit = channel_send_doit,
		TAKES_FROM_USERS(channel_send_policy, PAXOS_A_DATA),
	}, {
		.cmd = PAXOS_CMD_CLAIM_REPORT,
		.doit = claim_report_doit,
		TAKES_FROM_USERS(claim_report_policy, PAXOS_A_REPORT),
	},
};

/* LEARNED, EVENT and CHANNEL_MESSAGE are notifications, so they have no operation. */
static_assert(ARRAY_SIZE(operations) == PAXOS_CMD_MAX - 3, "each command has an operation");

int __init paxos_nl_register(void)
{
	int err;

	err = paxos_requesters_init();
	if (err)
		return err;
	paxos_family.ops = operations;
	paxos_family.n_ops = ARRAY_SIZE(operations);
	err = genl_register_family(&paxos_family);
	if (err)
		paxos_requesters_exit();
	return err;
}

void paxos_nl_unregister(void)
{
	genl_unregister_family(&paxos_family);
	paxos_requesters_exit();
}
