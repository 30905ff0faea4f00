/* SPDX-License-Identifier: GPL-2.0 */
#ifndef PAXOS_REDIS_LATEST_H
#define PAXOS_REDIS_LATEST_H

#include <stdbool.h>
#include <stdint.h>

#include "../server/api.h"

/* Shared by all countdowns with one id. */
struct latest {
	int64_t at;		/* when the last of them ends, by the steady clock */
	uint64_t id;
	unsigned int countdowns;
};

/* Identifies a stored expiry time of a key, or of any of its fields. */
uint64_t latest_id(int database, const struct redis_string *key, bool of_fields, int64_t stored);
/* Registers a countdown that ends at @at.  Pass the result to latest_put() when it is dropped. */
struct latest *latest_get(uint64_t id, int64_t at);
void latest_put(struct latest *latest);
/* True if a countdown with this id ends at @at or later. */
bool latest_covers(uint64_t id, int64_t at);

#endif
