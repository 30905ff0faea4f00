/* SPDX-License-Identifier: GPL-2.0 */
#ifndef PAXOS_REDIS_HOST_H
#define PAXOS_REDIS_HOST_H

#include "../../lib/clock.h"

/* Returns @memory, or aborts the server if the allocation failed. */
void *must(void *memory);

#endif
