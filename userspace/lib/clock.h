/* SPDX-License-Identifier: LGPL-2.1-only */
#ifndef PAXOS_LIB_CLOCK_H
#define PAXOS_LIB_CLOCK_H

#include <stdint.h>

/* CLOCK_MONOTONIC.  It is alone in its file so that tests can replace it. */
uint64_t now_us(void);

/* The time @us after @time, but at most @limit. */
static inline uint64_t postponed(uint64_t time, uint64_t us, uint64_t limit)
{
	return time + us < limit ? time + us : limit;
}

#endif
