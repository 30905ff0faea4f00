/* SPDX-License-Identifier: GPL-2.0 */
/* Choosing the size limit of each batch.  Private to the journal. */
#ifndef _PAXOS_SIZING_H
#define _PAXOS_SIZING_H

#include "../core/format/record.h"

struct paxos_journal;

/* Belongs to the write path.  Only @wanted may be read from any context. */
struct paxos_sizing {
	u32 budget_us;			/* the longest that a large write should take */
	u32 affordable;			/* bytes that the disk writes in that time; 0: unknown */
	bool wanted;			/* the size of ordinary batches has been the bottleneck */
	bool lacks_memory;		/* backs storage, and has no buffers for large batches */
};

void paxos_sizing_update(struct paxos_sizing *sizing, u32 bytes, u64 took_us);
u32 paxos_sizing_extra(const struct paxos_journal *journal);

/* Account for a completed write.  A short one may have come out of a device's burst allowance. */
static inline void paxos_sizing_measure(struct paxos_sizing *sizing, u32 bytes, u64 took_us)
{
	sizing->affordable = 0;
	if (bytes >= PAXOS_BATCH_MAX / 2)
		paxos_sizing_update(sizing, bytes, took_us);
}

#endif /* _PAXOS_SIZING_H */
