/* SPDX-License-Identifier: GPL-2.0 */
/* Timers on the monotonic clock.  They do not fire during a script, or while data is loaded. */
#ifndef PAXOS_REDIS_TIMER_H
#define PAXOS_REDIS_TIMER_H

#include "api.h"

typedef void (*timer_callback)(struct redis_ctx *ctx, void *user);

/* NULL, or what failed. */
const char *timer_open(void);
/* For a failed MODULE LOAD, before any timer has been started. */
void timer_close(void);

/* The result is never 0, and is never used for another timer. */
uint64_t timer_start(long long ms, timer_callback callback, void *user);
/* Does nothing if @timer has fired. */
void timer_stop(uint64_t timer);
/* Stops *@timer unless it is 0, and starts it again. */
void timer_restart(uint64_t *timer, int ms, timer_callback callback);

#endif
