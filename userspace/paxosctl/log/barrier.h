/* SPDX-License-Identifier: GPL-2.0 */
#ifndef PAXOSCTL_BARRIER_H
#define PAXOSCTL_BARRIER_H

#include "../health/queued.h"

/*
 * Waits until this node has delivered every value that was chosen before the call, for at most
 * --timeout.  Returns an exit status, and has printed the error unless it is 0.  @status is then
 * the node's current status.
 */
int barrier_catch_up(struct ipc *ipc, const char *group, struct ipc_status *status);
/* The same within the limits of @queued.  It writes the error to @problem, and prints nothing. */
int barrier_pass(const struct queued *queued, struct ipc_status *status,
		 char problem[QUEUED_PROBLEM_MAX]);

#endif
