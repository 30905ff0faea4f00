/* SPDX-License-Identifier: GPL-2.0 */
#ifndef PAXOSCTL_STALENESS_H
#define PAXOSCTL_STALENESS_H

#include "../health/queued.h"
#include "../../lib/health.h"

/* A follower's record of an outage of its node.  It starts as zeroes. */
struct staleness {
	uint64_t since_us;	/* the outage's start, or its last new slot; 0: there is none */
	uint64_t delivered;	/* at that time */
	uint32_t election_ms;
	bool warned;
};

/*
 * Waits until the node has every value that was acknowledged before the call, unless the node knows
 * that it cannot get them.  Writes to @doubt only if that fails.  @status must be the node's, and
 * is updated.  Returns 0 or an error of ipc_status().
 */
int staleness_confirm(struct ipc *ipc, const char *group, struct ipc_status *status,
		      char doubt[QUEUED_PROBLEM_MAX]);
/* Reports that @doubt, and returns an exit status. */
int staleness_fail(const char *group, const char *doubt);
/* Reports at once if the node's log may be out of date.  Returns an exit status. */
int staleness_check(const struct ipc_status *status);
/* Warns once per outage, unless that is brief.  @status is NULL if @group is not running. */
void staleness_watch(struct staleness *staleness, const char *group, struct ipc_status *status);

#endif
