/* SPDX-License-Identifier: GPL-2.0 */
#ifndef PAXOSCTL_PROMETHEUS_H
#define PAXOSCTL_PROMETHEUS_H

#include "../../lib/ipc.h"
#include "../application/queue.h"
#include "../application/table.h"
#include "../health/verdict.h"

/* One group of this node, as both commands tell of it. */
struct observed {
	struct ipc_stats stats;
	struct ipc_status status;
	struct verdict verdict;
	bool attached;			/* it is a lock group, and @locks is valid */
	struct lock_table locks;
	struct lock_queue queue;	/* with notes; empty if it cannot be read */
};

void prometheus_print(const struct observed *groups, unsigned int count);
/* Prints paxos_up for @groups and for the groups configured in @directory, and the time. */
void prometheus_print_host(const struct observed *groups, unsigned int count,
			   const char *directory);

#endif
