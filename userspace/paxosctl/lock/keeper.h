/* SPDX-License-Identifier: GPL-2.0 */
#ifndef PAXOSCTL_LOCK_KEEPER_H
#define PAXOSCTL_LOCK_KEEPER_H

#include "attempt.h"

/*
 * Messages on lock_attempt.keeper, each an int.  The keeper sends KEEPER_UNFIT any number of times
 * and then KEEPER_FIT.  The waiter sends KEEPER_GRANTED, and the keeper answers with 0 or an errno.
 * Either side ends the attempt by closing the socket.
 */
enum {
	KEEPER_UNFIT = -1,
	KEEPER_FIT = -2,
	KEEPER_GRANTED = -3,
};

/* These return an exit status; the error has been printed. */

/* Moves the caller to the command's cgroup, and starts the keeper and the guard if needed. */
int keeper_start(struct lock_attempt *attempt);
/* Call once the lock is held.  Returns when the addresses are assigned. */
int keeper_activate(const struct lock_attempt *attempt);
/* Call when the keeper has closed the socket.  Prints nothing if it asks for another attempt. */
int keeper_ended(const struct lock_attempt *attempt);

#endif
