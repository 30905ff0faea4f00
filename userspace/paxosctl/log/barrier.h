/* SPDX-License-Identifier: GPL-2.0 */
#ifndef PAXOSCTL_BARRIER_H
#define PAXOSCTL_BARRIER_H

#include "../../lib/ipc.h"

/*
 * Waits until this node has delivered every value that was chosen before the call, for at most
 * --timeout.  Returns an exit status, and has printed the error unless it is 0.  @status is then
 * the node's current status.
 */
int barrier_catch_up(struct ipc *ipc, const char *group, struct ipc_status *status);

#endif
