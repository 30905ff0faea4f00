// SPDX-License-Identifier: GPL-2.0
/*
 * A binary heap and a hash table over the same records.  The table uses linear hashing: it gains or
 * loses one bucket at a time, so no change has to rehash all names.
 */
#define XXH_INLINE_ALL
#include <pthread.h>
#include <stdlib.h>
#include <string.h>
#include <sys/random.h>
#include <xxhash.h>

#include "../server/api.h"
#include "countdowns.h"

#define ROOM_MIN 16
#define ASYNC_MIN 4096		/* a smaller set is not worth a thread */

static size_t buckets_for(size_t count)
{
	return count + 1;
}

/* The largest power of two that does not exceed @number. */
static size_t top_bit(size_t number)
{
	return 1ull << (63 - __builtin_clzll(number));
}

static struct countdown **bucket_of(const struct countdowns *set, const void *name, size_t size)
{
	static uint64_t seed;
	size_t buckets = buckets_for(set->count), top = top_bit(buckets), index;

	/* Users choose the names, so the hash must not be predictable. */
	if (!seed && getrandom(&seed, sizeof(seed), 0) != sizeof(seed))
		seed = 1;
	index = XXH3_64bits_withSeed(name, size, seed) & (2 * top - 1);
	return &set->buckets[index < buckets ? index : index - top];
}

static void link_in(struct countdowns *set, struct countdown *countdown)
{
	struct countdown **bucket = bucket_of(set, countdown->name, countdown->size);

	countdown->next = *bucket;
	*bucket = countdown;
}

static void rehash_bucket(struct countdowns *set, size_t index)
{
	struct countdown *countdown = set->buckets[index], *next;

	set->buckets[index] = NULL;
	for (; countdown; countdown = next) {
		next = countdown->next;
		link_in(set, countdown);
	}
}

/* @count differs from the current one by one, so at most one bucket is split or merged. */
static void resize(struct countdowns *set, size_t count)
{
	size_t before = buckets_for(set->count), after = buckets_for(count);
	bool first = !set->room;

	if (count > set->room || 4 * count + ROOM_MIN < set->room) {
		set->room = count + count / 8 + ROOM_MIN;
		set->heap = redis.realloc(set->heap, set->room * sizeof(*set->heap));
		set->buckets = redis.realloc(set->buckets,
					     buckets_for(set->room) * sizeof(*set->buckets));
	}
	if (first)
		set->buckets[0] = NULL;
	set->count = count;
	if (after > before) {
		set->buckets[before] = NULL;
		rehash_bucket(set, before - top_bit(before));
	} else if (after < before) {
		rehash_bucket(set, after);
	}
}

static void put(struct countdowns *set, struct countdown *countdown, size_t position)
{
	set->heap[position] = countdown;
	countdown->position = position;
}

/* Moves @countdown from the vacant position @at to where it belongs. */
static void sift(struct countdowns *set, struct countdown *countdown, size_t at)
{
	struct countdown **heap = set->heap;

	for (; at && heap[(at - 1) / 2]->at > countdown->at; at = (at - 1) / 2)
		put(set, heap[(at - 1) / 2], at);
	for (size_t child; (child = 2 * at + 1) < set->count; at = child) {
		child += child + 1 < set->count && heap[child + 1]->at < heap[child]->at;
		if (heap[child]->at >= countdown->at)
			break;
		put(set, heap[child], at);
	}
	put(set, countdown, at);
}

struct countdown *countdown_find(const struct countdowns *set, const void *name, size_t size)
{
	struct countdown *countdown;

	if (!set->count || size > set->longest)
		return NULL;
	countdown = *bucket_of(set, name, size);
	while (countdown && (countdown->size != size || memcmp(countdown->name, name, size)))
		countdown = countdown->next;
	return countdown;
}

void countdown_set(struct countdowns *set, const void *name, size_t size, int64_t at)
{
	struct countdown *countdown = countdown_find(set, name, size);

	if (!countdown) {
		countdown = redis.alloc(sizeof(*countdown) + size);
		countdown->position = set->count;
		countdown->size = size;
		memcpy(countdown->name, name, size);
		set->longest = size > set->longest ? size : set->longest;
		resize(set, set->count + 1);
		link_in(set, countdown);
	}
	countdown->at = at;
	sift(set, countdown, countdown->position);
}

void countdown_remove(struct countdowns *set, struct countdown *countdown)
{
	struct countdown **link, *last;

	if (!countdown)
		return;
	for (link = bucket_of(set, countdown->name, countdown->size); *link != countdown;)
		link = &(*link)->next;
	*link = countdown->next;
	last = set->heap[set->count - 1];
	resize(set, set->count - 1);
	if (last != countdown)
		sift(set, last, countdown->position);
	redis.free(countdown);
}

int64_t countdowns_earliest(const struct countdowns *set)
{
	return set->count ? set->heap[0]->at : INT64_MAX;
}

static int by_end(const void *left, const void *right)
{
	const struct countdown *a = *(struct countdown *const *)left;
	const struct countdown *b = *(struct countdown *const *)right;

	if (a->at != b->at)
		return a->at < b->at ? -1 : 1;
	return memcmp(a->name, b->name, a->size < b->size ? a->size : b->size) ?:
	       (a->size > b->size) - (a->size < b->size);
}

size_t countdowns_due(const struct countdowns *set, int64_t by, struct countdown **due, size_t room)
{
	size_t found = 0;

	if (room && countdowns_earliest(set) <= by)
		due[found++] = set->heap[0];
	/* A breadth-first search, with @due as its queue. */
	for (size_t i = 0; i < 2 * found && found < room; i++) {
		size_t child = 2 * (size_t)due[i / 2]->position + 1 + i % 2;

		if (child < set->count && set->heap[child]->at <= by)
			due[found++] = set->heap[child];
	}
	qsort(due, found, sizeof(*due), by_end);
	return found;
}

static void *free_set(void *detached)
{
	struct countdowns *set = detached;

	for (size_t i = 0; i < set->count; i++)
		redis.free(set->heap[i]);
	redis.free(set->heap);
	redis.free(set->buckets);
	redis.free(set);
	return NULL;
}

void countdowns_clear(struct countdowns *set, bool async)
{
	struct countdowns *detached = redis.alloc(sizeof(*detached));
	pthread_t thread;

	*detached = *set;
	*set = (struct countdowns){ 0 };
	if (async && detached->count >= ASYNC_MIN &&
	    !pthread_create(&thread, NULL, free_set, detached))
		pthread_detach(thread);
	else
		free_set(detached);
}
