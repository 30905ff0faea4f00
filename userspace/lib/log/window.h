/* SPDX-License-Identifier: LGPL-2.1-only */
/* How many proposals a session keeps in flight.  ../README.md describes the algorithm. */
#ifndef PAXOS_LIB_WINDOW_H
#define PAXOS_LIB_WINDOW_H

#include <stdint.h>

#include <linux/paxos.h>

/*
 * The window is counted in lanes.  Each is a client id with PAXOS_CLIENT_WINDOW proposals.  The
 * rest of the socket's limit is left to the session's other requests.
 */
#define WINDOW_LANES_MAX (PAXOS_INFLIGHT_MAX / PAXOS_CLIENT_WINDOW - 1)

struct window {
	unsigned int lanes;
	bool probing;		/* only one proposal may be in flight */
	unsigned int rounds;	/* since a lone proposal was delivered */
	uint64_t lone_at_us;	/* when that happened; 0: never */
	uint64_t lone_us;	/* its latency */
	uint64_t base_us;	/* the estimated latency without queueing */
};

/* Returns to one lane. */
void window_reset(struct window *window);
/* A proposal was delivered, and no other was in flight at any time during its latency. */
void window_lone(struct window *window, uint64_t now, uint64_t latency_us);
/* The last of @count proposals that were in flight together was delivered. */
void window_round(struct window *window, uint64_t now, uint64_t latency_us, unsigned int count);

#endif
