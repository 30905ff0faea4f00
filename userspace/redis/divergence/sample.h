/* SPDX-License-Identifier: GPL-2.0 */
/* The keys that one check compares. */
#ifndef PAXOS_REDIS_SAMPLE_H
#define PAXOS_REDIS_SAMPLE_H

#include "../server/api.h"
#include "../server/bytes.h"

/* A pass over all keys, on the host that proposes the checks. */
struct sweep {
	int database;
	struct redis_cursor *cursor;	/* NULL: at the start of @database */
};

/* Appends the next keys of @sweep to @sample.  Returns true if they complete it. */
bool sample_choose(struct sweep *sweep, struct bytes *sample);
void sweep_reset(struct sweep *sweep);
/* NULL, or a command that the digest needs and that was renamed on this host. */
const char *sample_obstacle(void);
/* Digests the keys of @sample and all databases' sizes.  @seed selects parts of large keys. */
uint64_t sample_digest(struct reader *sample, uint64_t seed);

#endif
