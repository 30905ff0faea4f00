/* SPDX-License-Identifier: GPL-2.0 */
#ifndef PAXOSCTL_LOCK_ACQUIRE_H
#define PAXOSCTL_LOCK_ACQUIRE_H

#include "attempt.h"

/*
 * Queues the request when the keeper allows it, and waits for the lock.  On success *@token is
 * not 0, and @attempt->hold keeps the lock, also across exec.  Otherwise the request is
 * withdrawn, and the result is the exit status, which --conflict-exit-code can make 0.
 */
int lock_acquire(struct lock_attempt *attempt, uint64_t *token);

/* Waits briefly until the request with @token has left this node's table. */
void lock_await_release(int device, const char *name, uint64_t token);

#endif
