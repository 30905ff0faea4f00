/* SPDX-License-Identifier: GPL-2.0 */
/* The counters and histograms of a group, which include/uapi/linux/paxos.h defines. */
#ifndef _PAXOS_STATS_H
#define _PAXOS_STATS_H

#include <linux/compiler.h>
#include <linux/spinlock.h>
#include <linux/types.h>

#include "../../include/uapi/linux/paxos.h"

struct paxos_histogram {
	u64 sum_us;
	u64 bucket[PAXOS_HISTOGRAM_BUCKETS];
};

struct paxos_metrics {
	u64 count[PAXOS_STATS_A_MAX + 1];	/* indexed by the counters' attribute types */
	struct paxos_histogram commit;
	struct paxos_histogram write;
};

struct paxos_stats {
	struct paxos_metrics now;	/* the totals; each has one writer and only grows */
	spinlock_t lock;		/* protects the fields below; process context */
	struct paxos_metrics base;	/* @now at the last reset */
	u64 since_us;			/* time of the last reset */
};

/* Add @by to the counter @which.  Only that counter's writer may call this. */
static inline void paxos_stats_add(struct paxos_stats *stats, enum paxos_stats_attr which, u64 by)
{
	WRITE_ONCE(stats->now.count[which], stats->now.count[which] + by);
}

void paxos_stats_init(struct paxos_stats *stats);
void paxos_histogram_add(struct paxos_histogram *histogram, u64 took_us);
void paxos_stats_undo_reset(struct paxos_stats *stats, const struct paxos_metrics *metrics);
void paxos_stats_read(struct paxos_stats *stats, struct paxos_metrics *metrics, bool reset);

#endif /* _PAXOS_STATS_H */
