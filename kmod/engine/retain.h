/* SPDX-License-Identifier: GPL-2.0 */
/* Automatic trimming. */
#ifndef _PAXOS_RETAIN_H
#define _PAXOS_RETAIN_H

#include "../request.h"

/* What the peers' applications have saved.  Empty if this node has an application itself. */
struct paxos_saved {
	bool unknown;			/* a server may not have reported since the start */
	bool own;			/* this node has an application */
	u32 serving, blank;		/* masks of the peers that report one, and none */
	u32 servers;			/* peers that have an application */
	u64 slot[PAXOS_MEMBERS_MAX];	/* that each of them has saved; 0: none */
};

/* Protected by the engine lock, except that retain_done() ends a request without it. */
struct paxos_retain {
	/* The number of slots to keep; 0: retain is disabled.  Also read without the lock. */
	u64 slots;
	bool keep_copy;			/* single-copy = refuse; accessed without the lock */
	bool in_flight;			/* @request is queued and has not completed */
	u64 retry_us;			/* after a failure, earliest time for the next request */
	u64 trimming_us;		/* when a trim was last seen in flight; 0: never */
	u32 skips;			/* recent consecutive attempts to skip ahead */
	u64 skip_us;			/* when the last of those attempts began */
	struct paxos_request request;
	struct paxos_saved saved;	/* kept up to date by reports.c */
};

void paxos_retain_set(struct paxos_group *group, u64 slots);

/* Under the engine lock. */
void paxos_retain_poll(struct paxos_group *group);
bool paxos_retain_trimming(struct paxos_group *group);
bool paxos_retain_cancel(struct paxos_group *group, u64 slot);
const struct paxos_super_claim *paxos_retain_blocker(const struct paxos_group *group);
bool paxos_retain_unsaved(const struct paxos_group *group, u64 *saved);
bool paxos_retain_keeps_copy(const struct paxos_group *group);
bool paxos_retain_copies_pile_up(const struct paxos_group *group);
u64 paxos_retain_single_copy(const struct paxos_group *group);
u64 paxos_retain_wanted(const struct paxos_group *group);

/* Does this node trim when its journal needs space? */
static inline bool paxos_retain_makes_room(const struct paxos_retain *retain)
{
	return retain->slots || retain->saved.servers;
}

#endif /* _PAXOS_RETAIN_H */
