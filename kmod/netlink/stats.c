// SPDX-License-Identifier: GPL-2.0
/*
 * The STATS command and dump.  The handlers read the counters without the engine lock; see
 * status/stats.c.  A reset is undone if its reply cannot be sent.
 */
#include <linux/slab.h>
#include <net/netlink.h>

#include "../compat.h"
#include "../extack.h"
#include "../group.h"
#include "../status/stats.h"
#include "family.h"

static bool put_histogram(struct sk_buff *skb, int type, const struct paxos_histogram *histogram)
{
	struct nlattr *nest = nla_nest_start(skb, type);
	u32 i;

	if (!nest || nla_put_u64_64bit(skb, PAXOS_HISTOGRAM_A_SUM_US, histogram->sum_us,
				       PAXOS_HISTOGRAM_A_PAD))
		return true;
	for (i = 0; i < PAXOS_HISTOGRAM_BUCKETS; i++)
		if (nla_put_u64_64bit(skb, PAXOS_HISTOGRAM_A_BUCKET, histogram->bucket[i],
				      PAXOS_HISTOGRAM_A_PAD))
			return true;
	nla_nest_end(skb, nest);
	return false;
}

static int put_metrics(struct sk_buff *skb, const struct paxos_group *group,
		       const struct paxos_metrics *metrics)
{
	/* Counters that are numbered after PAXOS_STATS_A_PAD. */
	static const int after_pad[] = {
		PAXOS_STATS_A_BROKEN, PAXOS_STATS_A_NO_KEY, PAXOS_STATS_A_REPLAYED,
	};
	struct nlattr *nest;
	int i;

	if (nla_put_string(skb, PAXOS_A_GROUP, group->name) ||
	    nla_put_u16(skb, PAXOS_A_NODE, group->node))
		return -EMSGSIZE;
	nest = nla_nest_start(skb, PAXOS_A_STATS);
	if (!nest)
		return -EMSGSIZE;
	for (i = PAXOS_STATS_A_UNSPEC + 1; i < PAXOS_STATS_A_PAD; i++)
		if (nla_put_u64_64bit(skb, i, metrics->count[i], PAXOS_STATS_A_PAD))
			return -EMSGSIZE;
	for (i = 0; i < ARRAY_SIZE(after_pad); i++)
		if (nla_put_u64_64bit(skb, after_pad[i], metrics->count[after_pad[i]],
				      PAXOS_STATS_A_PAD))
			return -EMSGSIZE;
	if (put_histogram(skb, PAXOS_STATS_A_COMMIT, &metrics->commit) ||
	    put_histogram(skb, PAXOS_STATS_A_WRITE, &metrics->write))
		return -EMSGSIZE;
	nla_nest_end(skb, nest);
	return 0;
}

int paxos_nl_stats_start(struct netlink_callback *cb, struct netlink_ext_ack *extack)
{
	const struct nlattr *reset = genl_info_dump(cb)->attrs[PAXOS_A_RESET];

	if (!reset)
		return 0;
	NL_SET_ERR_MSG_ATTR(extack, reset, "a dump cannot reset statistics; name a group");
	return -EINVAL;
}

static int put_stats_message(struct sk_buff *skb, struct paxos_group *group, void *metrics)
{
	paxos_stats_read(&group->stats, metrics, false);
	return put_metrics(skb, group, metrics);
}

static int put_stats_reset(struct sk_buff *skb, struct paxos_group *group, void *metrics)
{
	paxos_stats_read(&group->stats, metrics, true);
	return put_metrics(skb, group, metrics);
}

static void undo_reset(struct paxos_group *group, const void *metrics)
{
	paxos_stats_undo_reset(&group->stats, metrics);
}

int paxos_nl_stats(struct sk_buff *skb, struct genl_info *info)
{
	bool reset = nla_get_flag(info->attrs[PAXOS_A_RESET]);
	struct paxos_group *group = paxos_nl_group(genl_info_net(info),
						   info->attrs[PAXOS_A_GROUP], info->extack);

	return paxos_nl_reply_group(group, info, PAXOS_CMD_STATS,
				    reset ? put_stats_reset : put_stats_message,
				    sizeof(struct paxos_metrics), reset ? undo_reset : NULL);
}

int paxos_nl_stats_dump(struct sk_buff *skb, struct netlink_callback *cb)
{
	return paxos_nl_dump_groups(skb, cb, PAXOS_CMD_STATS, put_stats_message,
				    sizeof(struct paxos_metrics));
}
