/* SPDX-License-Identifier: GPL-2.0 */
/* Automatic trimming. */
#ifndef _PAXOS_RETAIN_H
#define _PAXOS_RETAIN_H

#include "../core/trimming/trimming.h"
#include "../request.h"

/* Protected by the engine lock, except that retain_done() ends a request without it. */
struct paxos_retain {
	/* The number of values to keep; 0: retain is disabled.  Also read without the lock. */
	u64 values;
	bool keep_copy;			/* single-copy = refuse; accessed without the lock */
	bool in_flight;			/* @request is queued and has not completed */
	struct paxos_request request;
	struct paxos_trimming rules;
};

void paxos_retain_set(struct paxos_group *group, u64 values);

/* Under the engine lock. */
void paxos_retain_look(struct paxos_group *group);
void paxos_retain_collect(struct paxos_group *group);
void paxos_retain_poll(struct paxos_group *group);
bool paxos_retain_cancel(struct paxos_group *group, u64 slot);

#endif /* _PAXOS_RETAIN_H */
