/* SPDX-License-Identifier: GPL-2.0 */
#ifndef PAXOSCTL_WAIT_H
#define PAXOSCTL_WAIT_H

#include "../../lib/ipc.h"

/*
 * paxosctl wait GROUP @what, without its output.  @default_ms applies without --timeout; 0 selects
 * the command's.  Returns an exit status, and the last @status.
 */
int wait_for(struct ipc *ipc, const char *group, const char *what, int default_ms,
	     struct ipc_status *status);
/*
 * Like "safe-to-stop", but also ends once @stalled has held for two election timeouts, or holds at
 * the timeout.  A @preliminary wait, which another follows, gives failed links no time to show.
 */
int wait_to_stop(struct ipc *ipc, const char *group, bool preliminary,
		 bool (*stalled)(const struct ipc_status *));

#endif
