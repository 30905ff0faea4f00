/* SPDX-License-Identifier: GPL-2.0 */
/* The reason in a group's status: why this node makes no progress, or may soon stop. */
#ifndef _PAXOS_DIAGNOSE_H
#define _PAXOS_DIAGNOSE_H

#include <linux/types.h>

#include "../../include/uapi/linux/paxos.h"
#include "../core/replica.h"

struct paxos_group;

/* State for detecting a lack of progress.  Protected by the engine lock. */
struct paxos_stall {
	u64 slot;			/* oldest undecided slot of this leader; 0: none */
	u64 since_us;			/* when @slot last changed */
	u64 commit;			/* this node's commit index in the last view */
	u64 behind_us;			/* since when peers are ahead and @commit is unchanged */
	/* How often the engine was recently late for a tick, when it last was, and by how much. */
	u32 late;
	u64 late_us, late_by_us;
};

void paxos_diagnose_view(struct paxos_group *group, struct paxos_view *view);
void paxos_diagnose_cannot_vote(struct paxos_view *view, bool not_receiving);
bool paxos_diagnose_too_long(const struct paxos_group *group, u64 took_us);
bool paxos_diagnose_silent(const struct paxos_group *group, u64 silent_us,
			   char reason[PAXOS_REASON_MAX + 1]);
void paxos_diagnose_late(struct paxos_group *group, u64 late_us);
bool paxos_diagnose_disk_idle(const struct paxos_group *group);
u8 paxos_diagnose_room(const struct paxos_group *group);
const char *paxos_diagnose_blocking_claim(const struct paxos_group *group);

#endif /* _PAXOS_DIAGNOSE_H */
