/* SPDX-License-Identifier: GPL-2.0 */
#ifndef PAXOSCTL_LOCK_KEEPER_H
#define PAXOSCTL_LOCK_KEEPER_H

#include "cgroup.h"
#include "request.h"

/* These return an exit status; the error has been printed. */

/*
 * Starts the keeper in the caller's cgroup if @request needs one; otherwise *@channel is -1.
 * Closing *@channel before keeper_activate() ends the keeper.
 */
int keeper_start(const struct lock_request *request, const struct lock_cgroup *cgroup,
		 int *channel);
/* Call once the lock is held.  Returns when the address is assigned. */
int keeper_activate(const struct lock_request *request, int channel);

#endif
