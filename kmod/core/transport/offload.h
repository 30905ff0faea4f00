/* SPDX-License-Identifier: GPL-2.0 */
/* Decides whether a path may use segmentation offload. */
#ifndef _PAXOS_CORE_OFFLOAD_H
#define _PAXOS_CORE_OFFLOAD_H

#include "../port.h"

/* Recent sends whose fate is known, and how many of them were lost. */
struct paxos_send_tally {
	u16 sends, lost;
};

/* All zero for a new path. */
struct paxos_offload {
	struct paxos_send_tally segmented, single;
	u64 lost_us;			/* when a segmented send was last counted as lost */
	u64 trial_us;			/* time of the next trial; 0: offload is not suspended */
	u8 doublings;			/* of the next pause */
	bool works;			/* a segmented send arrived since the last trial began */
};

static inline bool paxos_offload_allowed(const struct paxos_offload *offload, u64 now_us)
{
	return now_us >= offload->trial_us;
}

void paxos_offload_sent(struct paxos_offload *offload, u64 now_us);
void paxos_offload_arrived(struct paxos_offload *offload, u64 sent_us);
void paxos_offload_lost(struct paxos_offload *offload, u64 sent_us, u64 now_us);
void paxos_offload_count_singles(struct paxos_offload *offload, u32 datagrams, bool lost);

#endif /* _PAXOS_CORE_OFFLOAD_H */
