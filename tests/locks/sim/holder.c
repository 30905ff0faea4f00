// SPDX-License-Identifier: GPL-2.0
/*
 * The processes of a request, and the timer that kills them.  Both are functions of the time, so
 * they go on while their host's work items are stalled.
 */
#include "locks.h"

#define REFUSED_US	300000	/* a refused request is closed within this time */

struct holder *holder_new(struct host *host, const struct wish *wish)
{
	struct holder *holder = calloc(1, sizeof(*holder));
	struct sim *sim = host->sim;

	if (!holder)
		abort();
	holder->host = host;
	holder->wish = *wish;
	holder->exit_us = sim->now_us + wish->patience_us;
	holder->continues_us = sim->now_us + wish->stopped_us;
	holder->dying_ms = sim_below(sim, 4) ? wish->margin_ms : sim_below(sim, wish->margin_ms);
	holder->claim.request.name[0] = wish->name;
	holder->claim.request.term_ms = lock_term_ms(wish->lease_ms, wish->margin_ms);
	holder->claim.lease_ms = wish->lease_ms;
	holder->claim.nonblock = wish->nonblock;
	return holder;
}

static bool has_fired(const struct holder *holder)
{
	return holder->deadline_ms && host_now_ms(holder->host) >= holder->deadline_ms;
}

bool holder_is_over(const struct holder *holder)
{
	return holder->host->sim->now_us >= holder->exit_us ||
	       (holder->deadline_ms &&
		host_now_ms(holder->host) >= holder->deadline_ms + holder->dying_ms);
}

bool holder_runs(const struct holder *holder)
{
	return holder->deadline_ms && !holder->host->frozen && !holder_is_over(holder);
}

/* Returns a running holder of the lock @name other than @except, or NULL. */
struct holder *holder_running(struct sim *sim, const char *name, const struct holder *except)
{
	struct lock_claim *claim;
	u32 i;

	for (i = 0; i < sim->nodes; i++)
		for (claim = cluster.host[i].machine.claims; claim; claim = claim->next)
			if (holder_of(claim) != except && !strcmp(claim->request.name, name) &&
			    holder_runs(holder_of(claim)))
				return holder_of(claim);
	return NULL;
}

bool holder_was_killed(const struct holder *holder)
{
	return has_fired(holder) &&
	       host_clock_ms(holder->host, holder->exit_us) > holder->deadline_ms;
}

static void start(struct holder *holder)
{
	struct host *host = holder->host;

	trace(host->sim, "n%u is granted lock %s with token %llu", host->node->id,
	      holder->claim.request.name, (ull)holder->claim.request.token);
	if (host->sim->now_us < holder->exit_us)
		holder->exit_us = host->sim->now_us + holder->wish.hold_us;
	lock_counts[COUNT_GRANTS]++;
	host->grants++;
	check_exclusion(holder);
	check_grant(holder);
}

/* Follow the claim after any call of the machine.  A kill is never undone. */
void holder_update(struct holder *holder)
{
	u64 before = holder->deadline_ms, deadline = holder->claim.deadline;
	struct sim *sim = holder->host->sim;

	if (!before && !deadline && !lock_claim_waits(&holder->claim))
		holder->exit_us = port_min(holder->exit_us,
					   sim->now_us + sim_below(sim, REFUSED_US));
	if (deadline == before || has_fired(holder))
		return;
	holder->deadline_ms = deadline < before ? host_now_ms(holder->host) : deadline;
	if (!before)
		start(holder);
	if (deadline > before)
		check_lease(holder);
}

/* The machine is about to forget the claim. */
void holder_retire(struct holder *holder)
{
	bool killed = holder_was_killed(holder);

	trace(holder->host->sim, "n%u: request %llu for lock %s ends in state %u%s",
	      holder->host->node->id, (ull)holder->claim.request.serial, holder->claim.request.name,
	      holder->claim.state, killed ? ", killed" : "");
	lock_counts[COUNT_KILLS] += killed;
	lock_counts[COUNT_BUSY] += holder->claim.state == PAXOS_LOCK_BUSY;
	lock_counts[COUNT_FULL] += holder->claim.state == PAXOS_LOCK_FULL;
}
