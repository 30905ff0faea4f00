/* SPDX-License-Identifier: GPL-2.0 */
#ifndef PAXOS_REDIS_HOST_H
#define PAXOS_REDIS_HOST_H

#include "../../lib/clock.h"

/* Returns @memory, or aborts the server if the allocation failed. */
void *must(void *memory);
/* For the main thread.  The result is valid until the next call, whose argument it may be. */
const char *formatted(const char *format, ...) __attribute__((format(printf, 1, 2)));

#endif
