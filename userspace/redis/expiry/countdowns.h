/* SPDX-License-Identifier: GPL-2.0 */
/* A set of named countdowns, indexed by name and by end.  Its memory counts towards maxmemory. */
#ifndef PAXOS_REDIS_COUNTDOWNS_H
#define PAXOS_REDIS_COUNTDOWNS_H

#include <stddef.h>
#include <stdint.h>

/* What wall clocks may do to a countdown: see clocks.c. */
enum trust {
	TRUST_NONE,		/* its stored time is not confirmed */
	TRUST_CONFIRMED,
	TRUST_LATE,		/* confirmed, and it may have to be shortened */
};

struct countdown {
	int64_t at;		/* when it ends, by this host's steady clock */
	uint32_t position;	/* in the heap */
	uint32_t size : 30;
	uint32_t trust : 2;
	char name[];
};

/* All zeros is an empty set. */
struct countdowns {
	struct countdown **heap;	/* the first ends earliest */
	struct countdown_shard *shards;
	size_t count, room;
	size_t late;			/* how many have TRUST_LATE */
	size_t longest;			/* no name is longer */
};

/* NULL if there is none. */
struct countdown *countdown_find(const struct countdowns *set, const void *name, size_t size);
/* Adds a countdown, or changes the end of the existing one. */
void countdown_set(struct countdowns *set, const void *name, size_t size, int64_t at,
		   enum trust trust);
/* Frees @countdown, which may be NULL. */
void countdown_remove(struct countdowns *set, struct countdown *countdown);

/* INT64_MAX if the set is empty. */
int64_t countdowns_earliest(const struct countdowns *set);
/* Lists up to @room countdowns that end at @by or earlier, sorted by end and then by name. */
size_t countdowns_due(const struct countdowns *set, int64_t by, struct countdown **due,
		      size_t room);
/* With @async, a large set is freed by another thread. */
void countdowns_clear(struct countdowns *set, bool async);

#endif
