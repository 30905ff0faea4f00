/* SPDX-License-Identifier: GPL-2.0 */
/* The bounds on the netlink requests that wait in one group. */
#ifndef _PAXOS_BUDGET_H
#define _PAXOS_BUDGET_H

#include <linux/atomic.h>

#include "../request.h"

struct netlink_ext_ack;

/* The least that a request costs, in bytes.  This bounds the number of requests too. */
#define PAXOS_REQUEST_COST_MIN	2048u

/* The total cost of the requests without a result, by origin.  Kernel callers have no budget. */
struct paxos_budgets {
	atomic_t load[PAXOS_ORIGINS];		/* proposals and barriers */
	atomic_t commands[PAXOS_ORIGINS];	/* all other kinds */
};

int paxos_budget_take(struct paxos_budgets *budgets, const struct paxos_request *request, u32 cost,
		      struct netlink_ext_ack *extack);
void paxos_budget_return(struct paxos_budgets *budgets, const struct paxos_request *request,
			 u32 cost);
bool paxos_budget_backlog(const struct paxos_budgets *budgets, enum paxos_origin origin);

#endif /* _PAXOS_BUDGET_H */
