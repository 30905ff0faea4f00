/* SPDX-License-Identifier: GPL-2.0 */
/* Requests to the programs that run on libpaxos.  Functions print errors, and return exit codes. */
#ifndef PAXOSCTL_REQUEST_H
#define PAXOSCTL_REQUEST_H

#include "../../lib/machine/marker.h"
#include "../application/application.h"
#include "../health/queued.h"

#define PROGRAM_WAIT_MS 60000	/* by default, for a digest or a snapshot */

/* Describes the program on each member, and returns false if there is none. */
bool program_find(const struct ipc_status *status, struct application *program);
/* Reads the status, and refuses a group without such a program.  @redis is the advice for Redis. */
int program_check(const struct queued *queued, struct ipc_status *status, const char *redis);
/* Proposes a marker for @node, or for all nodes if that is 0, and returns its *@slot. */
int program_ask(const struct queued *queued, enum marker_request request, uint16_t node,
		uint64_t *slot);
/* Waits briefly.  False if the time is over instead. */
bool program_pause(const struct queued *queued);

#endif
