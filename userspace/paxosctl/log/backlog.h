/* SPDX-License-Identifier: GPL-2.0 */
#ifndef PAXOSCTL_BACKLOG_H
#define PAXOSCTL_BACKLOG_H

#include <stdint.h>

/* The values of a stream that are in flight.  It starts zeroed. */
struct backlog {
	uint64_t bytes;
	uint64_t limit;		/* of @bytes, unless it is below the minimum */
	uint64_t share;		/* a further limit, since the group's queue was full; 0: none */
};

bool backlog_is_full(const struct backlog *backlog);
/* A value of @length bytes was answered after @latency_us.  @ahead bytes had preceded it. */
void backlog_remove(struct backlog *backlog, uint64_t length, uint64_t ahead, uint64_t latency_us);
/* The group's queue is full. */
void backlog_halve(struct backlog *backlog);
/* The module's timeout for a value behind @ahead bytes.  It is at least @timeout_ms. */
uint32_t backlog_timeout_ms(uint32_t timeout_ms, uint64_t ahead);

#endif
