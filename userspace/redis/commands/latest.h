/* SPDX-License-Identifier: GPL-2.0 */
#ifndef PAXOS_REDIS_LATEST_H
#define PAXOS_REDIS_LATEST_H

#include <stdint.h>

#include "../server/api.h"

/* Shared by all countdowns of one key name and stored expiry time. */
struct latest {
	int64_t at;		/* when the last of them ends, by the steady clock */
	uint64_t id;
	unsigned int countdowns;
};

/* Registers a countdown that ends at @at.  Pass the result to latest_put() when it is dropped. */
struct latest *latest_get(const struct redis_string *key, int64_t stored, int64_t at);
void latest_put(struct latest *latest);
/* NULL if there is no such countdown. */
const struct latest *latest_find(const struct redis_string *key, int64_t stored);

#endif
