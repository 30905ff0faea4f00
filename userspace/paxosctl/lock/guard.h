/* SPDX-License-Identifier: GPL-2.0 */
#ifndef PAXOSCTL_LOCK_GUARD_H
#define PAXOSCTL_LOCK_GUARD_H

#include "attempt.h"

/*
 * Starts the guard, and sets the lifeline and the checks' cgroups in @attempt.  The caller must
 * still be outside the lock's cgroup.  Returns an exit status; the error has been printed.
 */
int guard_start(struct lock_attempt *attempt);

#endif
