// SPDX-License-Identifier: GPL-2.0
/*
 * Budgets: bound the memory that the netlink requests of all sockets together hold in one group.
 * This file owns struct paxos_budgets.  It takes no lock, and works in any context.
 *
 * Administrators and other users have separate budgets, and each has a further one for commands.
 * A flood of proposals therefore gets neither a trim nor a membership change refused.  Kernel
 * callers are bounded by PAXOS_CALLERS_MAX instead.
 */
#include <linux/errno.h>
#include <linux/sizes.h>

#include "../extack.h"
#include "budget.h"

/* "paxosctl bench" needs 130 MiB at its greatest depth: 4,096 values of PAXOS_VALUE_MAX bytes. */
#define LOAD_BYTES	(160 * SZ_1M)
#define COMMANDS_MAX	1024u
/* The largest share of a node (core/consensus/share.c), so further values have to wait. */
#define BACKLOG_BYTES	SZ_16M

static bool is_load(const struct paxos_request *request)
{
	return request->kind == PAXOS_KIND_PROPOSE || request->kind == PAXOS_KIND_BARRIER;
}

static atomic_t *budget_of(struct paxos_budgets *budgets, const struct paxos_request *request)
{
	return &(is_load(request) ? budgets->load : budgets->commands)[request->origin];
}

/* Take @cost bytes for requests with the kind and origin of @request.  Returns 0 or -ENOBUFS. */
int paxos_budget_take(struct paxos_budgets *budgets, const struct paxos_request *request, u32 cost,
		      struct netlink_ext_ack *extack)
{
	u32 limit = is_load(request) ? LOAD_BYTES : COMMANDS_MAX * PAXOS_REQUEST_COST_MIN;
	atomic_t *budget = budget_of(budgets, request);
	int used = atomic_read(budget);

	while (used + cost <= limit)
		if (atomic_try_cmpxchg(budget, &used, used + cost))
			return 0;
	if (is_load(request))
		paxos_extack(extack, NULL,
			     "the group has %u MiB of requests queued; see paxosctl status",
			     LOAD_BYTES / SZ_1M);
	else
		paxos_extack(extack, NULL, "the group has %u commands queued; see paxosctl status",
			     COMMANDS_MAX);
	return -ENOBUFS;
}

/* @request, which took @cost bytes, has its result. */
void paxos_budget_return(struct paxos_budgets *budgets, const struct paxos_request *request,
			 u32 cost)
{
	atomic_sub(cost, budget_of(budgets, request));
}

/* Is a new proposal from @origin likely to wait in the queue? */
bool paxos_budget_backlog(const struct paxos_budgets *budgets, enum paxos_origin origin)
{
	return atomic_read(&budgets->load[origin]) >= BACKLOG_BYTES;
}
