/* SPDX-License-Identifier: GPL-2.0 */
#ifndef PAXOSCTL_LOCK_GUARD_H
#define PAXOSCTL_LOCK_GUARD_H

#include "attempt.h"

/*
 * Starts the guard, and sets its socket and the checks' cgroups in @attempt.  The caller must still
 * be outside the lock's cgroup.  Returns an exit status; the error has been printed.
 */
int guard_start(struct lock_attempt *attempt);
/* For the keeper, whose standard error is that socket.  A blocked log can lose the warning. */
void guard_warn(const char *format, ...) __attribute__((format(printf, 1, 2)));

#endif
