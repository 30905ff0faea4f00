// SPDX-License-Identifier: LGPL-2.1-only
/*
 * Linearizable reads.  A read waits for a barrier that is requested after it began, and then for
 * that barrier's slot to be applied.  All reads that are waiting share one barrier.
 */
#include <errno.h>

#include "machine.h"

#define BARRIER_MS 2000

void reads_step(struct paxos *paxos)
{
	struct reads *reads = &paxos->reads;

	if (!machine_serves(paxos))
		return;
	if (reads->granted.first)
		waiters_complete(paxos, &reads->granted, paxos->replica.applied, 0, NULL);
	if (reads->fresh.first && paxos->now_us >= reads->retry_us &&
	    !session_request(paxos->session, LINK_BARRIER, 0, BARRIER_MS))
		waiters_move(&reads->fresh, &reads->asked);
}

/* Keeps the queue in the order of arrival. */
static void ask_again(struct reads *reads, struct waiters *older)
{
	waiters_move(&reads->fresh, older);
	waiters_move(older, &reads->fresh);
}

void reads_answered(struct paxos *paxos, int error, uint64_t slot)
{
	struct reads *reads = &paxos->reads;

	if (error) {
		ask_again(reads, &reads->asked);
		reads->retry_us = paxos->tick_us;
		return;
	}
	for (struct waiter *waiter = reads->asked.first; waiter; waiter = waiter->next)
		waiter->slot = slot;
	waiters_move(&reads->asked, &reads->granted);
}

void reads_restart(struct reads *reads)
{
	ask_again(reads, &reads->asked);
	ask_again(reads, &reads->granted);
}

void reads_expire(struct paxos *paxos, const char *why)
{
	struct reads *reads = &paxos->reads;
	uint64_t progress_us = paxos->progress_us;

	if (reads->advanced != paxos->replica.applied) {
		reads->advanced = paxos->replica.applied;
		reads->advanced_us = paxos->now_us;
	}
	waiters_expire(paxos, &reads->granted,
		       reads->advanced_us > progress_us ? reads->advanced_us : progress_us,
		       -EHOSTUNREACH, why);
	waiters_expire(paxos, &reads->asked, progress_us, -EHOSTUNREACH, why);
	waiters_expire(paxos, &reads->fresh, progress_us, -EHOSTUNREACH, why);
}
