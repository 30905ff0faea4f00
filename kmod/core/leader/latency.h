/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_CORE_LATENCY_H
#define _PAXOS_CORE_LATENCY_H

#include "../replica.h"

/* A write may take this long, however short the election timeout is. */
#define PAXOS_HUNG_MIN_US	1000000u

/* Phase 1 waits for two disks in a row, and each may have to finish another write first. */
#define PAXOS_PHASE_1_WRITES	4u

/* The latency of this node's journal writes, and whether that makes its disk a slow one. */
struct paxos_latency {
	u64 writes, total_us;		/* in the present period */
	u64 period_us;			/* when that began */
	u32 write_us;			/* mean of the last period; 0: not measured yet */
	u64 peak_us, peak_until_us;	/* the longest recent wait for a write, and its expiry */
	u8 slow_periods;		/* consecutive ones, as far as they are counted */
	u64 slow_since_us;		/* the end of the first of them */
	bool slow;			/* for long enough to count */
	u8 strikes;			/* times that it was slow while this node led */
	u64 hold_until_us;		/* reported as slow until then, even if it recovers */
};

void paxos_latency_tick(struct paxos_replica *r);
u32 paxos_latency_of(const struct paxos_replica *r, unsigned int member);
bool paxos_latency_much_faster(const struct paxos_replica *r, unsigned int member,
			       unsigned int than);
bool paxos_latency_outpaced(const struct paxos_replica *r, unsigned int member);
bool paxos_latency_slow(const struct paxos_replica *r, unsigned int member);
u64 paxos_latency_of_quorum(const struct paxos_replica *r);

#endif /* _PAXOS_CORE_LATENCY_H */
