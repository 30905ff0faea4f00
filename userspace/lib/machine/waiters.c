// SPDX-License-Identifier: LGPL-2.1-only
/* Queues of requests that wait for a slot. */
#include <errno.h>
#include <stdlib.h>

#include "../clock.h"
#include "machine.h"

int waiters_add(struct waiters *waiters, void *request, uint64_t slot)
{
	struct waiter *waiter = malloc(sizeof(*waiter));

	if (!waiter)
		return -ENOMEM;
	*waiter = (struct waiter){ .request = request, .since_us = now_us(), .slot = slot };
	waiters_move(&(struct waiters){ waiter, waiter }, waiters);
	return 0;
}

void waiters_move(struct waiters *from, struct waiters *to)
{
	if (!from->first)
		return;
	*(to->last ? &to->last->next : &to->first) = from->first;
	to->last = from->last;
	*from = (struct waiters){ 0 };
}

static void *remove_first(struct waiters *waiters)
{
	struct waiter *waiter = waiters->first;
	void *request = waiter->request;

	waiters->first = waiter->next;
	if (!waiters->first)
		waiters->last = NULL;
	free(waiter);
	return request;
}

/* Waiters that the callbacks add have to wait for the next call. */
void waiters_complete(struct paxos *paxos, struct waiters *waiters, uint64_t slot, int error,
		      const char *why)
{
	const struct waiter *last = waiters->last;

	for (bool more = last; more && waiters->first->slot <= slot;) {
		more = waiters->first != last;
		machine_done(paxos, remove_first(waiters), error, why);
	}
}

void waiters_expire(struct paxos *paxos, struct waiters *waiters, uint64_t progress_us,
		    int error, const char *why)
{
	uint64_t timeout_us = paxos->outbox.timeout_us;

	if (paxos->now_us < progress_us + timeout_us)
		return;
	while (waiters->first && paxos->now_us >= waiters->first->since_us + timeout_us)
		machine_done(paxos, remove_first(waiters), error, why);
}

void waiters_postpone(struct waiters *waiters, uint64_t us, uint64_t now)
{
	for (struct waiter *waiter = waiters->first; waiter; waiter = waiter->next)
		waiter->since_us = postponed(waiter->since_us, us, now);
}

void waiters_clear(struct waiters *waiters)
{
	while (waiters->first)
		remove_first(waiters);
}
