/* SPDX-License-Identifier: GPL-2.0 */
/* Retain: a log that trims itself. */
#ifndef _PAXOS_RETAIN_H
#define _PAXOS_RETAIN_H

#include "../request.h"

struct paxos_retain {
	u64 slots;			/* to keep; 0: users trim.  Also read without the lock */
	bool in_flight;			/* @request is under way */
	u64 retry_us;			/* not before: the last one was in vain */
	u32 skips;			/* attempts to skip ahead in quick succession */
	u64 skip_us;			/* when the last of them began */
	struct paxos_request request;
};

void paxos_retain_set(struct paxos_group *group, u64 slots);

/* Under the engine lock. */
void paxos_retain_poll(struct paxos_group *group);
bool paxos_retain_cancel(struct paxos_group *group, u64 slot);
const struct paxos_super_claim *paxos_retain_blocker(const struct paxos_group *group);

#endif /* _PAXOS_RETAIN_H */
