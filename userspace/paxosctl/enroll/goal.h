/* SPDX-License-Identifier: GPL-2.0 */
#ifndef PAXOSCTL_GOAL_H
#define PAXOSCTL_GOAL_H

#include "../health/queued.h"

/*
 * Sets *@holds if the group's membership already is what @change asks for, and *@slot to
 * the slot of that configuration.  Returns an exit status: without a quorum there is no answer.
 */
int goal_check(const struct queued *queued, const struct ipc_member_change *change, bool *holds,
	       uint64_t *slot);

#endif
