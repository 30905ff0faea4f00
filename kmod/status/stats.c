// SPDX-License-Identifier: GPL-2.0
/*
 * Statistics: owns struct paxos_stats.  Counting takes one store and no lock.
 *
 * Each counter has one writer at a time: the holder of the engine lock or, for the journal's
 * counters, the completion of a write, of which only one is in flight.  Counters only grow.  A
 * reset records their values as a baseline, and readers get the difference.
 */
#include <linux/bitops.h>
#include <linux/build_bug.h>
#include <linux/ktime.h>
#include <linux/minmax.h>

#include "stats.h"

#define METRICS		(sizeof(struct paxos_metrics) / sizeof(u64))

static u64 clock_us(void)
{
	return ktime_to_us(ktime_get());
}

void paxos_stats_init(struct paxos_stats *stats)
{
	spin_lock_init(&stats->lock);
	stats->since_us = clock_us();
}

/* Add a duration to @histogram.  Only its writer may call this, from any context. */
void paxos_histogram_add(struct paxos_histogram *histogram, u64 took_us)
{
	u32 at = took_us > 1 ? fls64(took_us - 1) : 0;
	u64 *bucket = &histogram->bucket[min_t(u32, at, PAXOS_HISTOGRAM_BUCKETS - 1)];

	WRITE_ONCE(*bucket, *bucket + 1);
	WRITE_ONCE(histogram->sum_us, histogram->sum_us + took_us);
}

/* Read the counts since the last reset and, with @reset, reset them.  Process context. */
void paxos_stats_read(struct paxos_stats *stats, struct paxos_metrics *metrics, bool reset)
{
	const u64 *now = (const u64 *)&stats->now;
	u64 *base = (u64 *)&stats->base;
	u64 *out = (u64 *)metrics;
	u64 value, since_us;
	size_t i;

	BUILD_BUG_ON(sizeof(*metrics) % sizeof(u64));
	spin_lock(&stats->lock);
	for (i = 0; i < METRICS; i++) {
		value = READ_ONCE(now[i]);
		out[i] = value - base[i];
		if (reset)
			base[i] = value;
	}
	since_us = stats->since_us;
	if (reset)
		stats->since_us = clock_us();
	spin_unlock(&stats->lock);
	metrics->count[PAXOS_STATS_A_SINCE_MS] = div_u64(clock_us() - since_us, USEC_PER_MSEC);
}

/* Undo the reset that returned @metrics, because they could not be delivered.  Process context. */
void paxos_stats_undo_reset(struct paxos_stats *stats, const struct paxos_metrics *metrics)
{
	u64 since_us = clock_us() - metrics->count[PAXOS_STATS_A_SINCE_MS] * USEC_PER_MSEC;
	const u64 *given = (const u64 *)metrics;
	u64 *base = (u64 *)&stats->base;
	size_t i;

	spin_lock(&stats->lock);
	for (i = 0; i < METRICS; i++)
		if (i != PAXOS_STATS_A_SINCE_MS)
			base[i] -= given[i];
	stats->since_us = min(stats->since_us, since_us);
	spin_unlock(&stats->lock);
}
