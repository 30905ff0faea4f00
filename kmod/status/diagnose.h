/* SPDX-License-Identifier: GPL-2.0 */
/* Why nothing is chosen here: the replica's reason, and what the shell knows besides. */
#ifndef _PAXOS_DIAGNOSE_H
#define _PAXOS_DIAGNOSE_H

#include <linux/types.h>

#include "../../include/uapi/linux/paxos.h"
#include "../core/replica.h"

struct paxos_group;

/* A slot that is proposed and not chosen: since when.  The engine's, under its lock. */
struct paxos_stall {
	u64 slot;			/* 0: there is none */
	u64 since_us;
	u64 commit;			/* this node's, and since when others have more */
	u64 behind_us;
	/* How often lately the engine came to its turn much too late, when last, by how much. */
	u32 late;
	u64 late_us, late_by_us;
};

void paxos_diagnose_view(struct paxos_group *group, struct paxos_view *view);
void paxos_diagnose_cannot_vote(struct paxos_view *view, bool not_receiving);
bool paxos_diagnose_silent(const struct paxos_group *group, u64 silent_us,
			   char reason[PAXOS_REASON_MAX + 1]);
void paxos_diagnose_late(struct paxos_group *group, u64 late_us);
u8 paxos_diagnose_room(const struct paxos_group *group);

/* Through which slot others know the log. */
static inline u64 paxos_others_commit(const struct paxos_view *view)
{
	u64 commit = 0;
	u32 i;

	for (i = 0; i < view->peers; i++)
		if (!view->peer[i].self && view->peer[i].up)
			commit = max(commit, view->peer[i].commit);
	return commit;
}

#endif /* _PAXOS_DIAGNOSE_H */
