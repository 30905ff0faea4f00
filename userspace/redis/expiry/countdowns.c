// SPDX-License-Identifier: GPL-2.0
/*
 * A binary heap and a hash table over the same records.  The table is split into shards with linear
 * probing, which are resized one at a time, so no change has to move all of it.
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
#define SHARDS 256
#define CELLS_MIN 4
#define TAG_BITS 16
#define ASYNC_MIN 4096		/* a smaller set is not worth a thread */

/*
 * A cell is 0, or a countdown's address and the 16 bits of its hash that choose the cell.  So a
 * search reads only the matching countdown, and moving cells reads none.  Linux keeps addresses
 * within 48 bits unless a program asks for more.
 */
struct countdown_shard {
	uint64_t *cells;
	uint32_t used, size;
};

static struct countdown *countdown_in(uint64_t cell)
{
	return (struct countdown *)(uintptr_t)(cell >> TAG_BITS);
}

static uint64_t hash_of(const void *name, size_t size)
{
	static uint64_t seed;

	/* Users choose the names, so the hash must not be predictable. */
	if (!seed && getrandom(&seed, sizeof(seed), 0) != sizeof(seed))
		seed = 1;
	return XXH3_64bits_withSeed(name, size, seed);
}

static struct countdown_shard *shard_of(const struct countdowns *set, uint64_t hash)
{
	return &set->shards[(hash >> TAG_BITS) % SHARDS];
}

static uint32_t home_of(const struct countdown_shard *shard, uint16_t tag)
{
	return (uint64_t)tag * shard->size >> TAG_BITS;
}

static uint32_t after(const struct countdown_shard *shard, uint32_t index)
{
	return index + 1 < shard->size ? index + 1 : 0;
}

static void add_cell(struct countdown_shard *shard, uint64_t cell)
{
	uint32_t index = home_of(shard, cell);

	while (shard->cells[index])
		index = after(shard, index);
	shard->cells[index] = cell;
}

/* Keeps between a quarter and four fifths of the cells in use. */
static void fit_shard(struct countdown_shard *shard)
{
	struct countdown_shard old = *shard;

	if (5ull * old.used < 4ull * old.size && 4ull * old.used + CELLS_MIN >= old.size)
		return;
	shard->size = old.used + old.used * 3 / 4 + CELLS_MIN;
	shard->cells = memset(redis.alloc(shard->size * sizeof(uint64_t)), 0,
			      shard->size * sizeof(uint64_t));
	for (uint32_t i = 0; i < old.size; i++)
		if (old.cells[i])
			add_cell(shard, old.cells[i]);
	redis.free(old.cells);
}

/* The cells after it are added again, because a search ends at an empty cell. */
static void remove_cell(struct countdown_shard *shard, uint64_t *cell)
{
	*cell = 0;
	for (uint32_t i = after(shard, cell - shard->cells); shard->cells[i]; i = after(shard, i)) {
		uint64_t moved = shard->cells[i];

		shard->cells[i] = 0;
		add_cell(shard, moved);
	}
	shard->used--;
	fit_shard(shard);
}

static uint64_t *find_cell(const struct countdowns *set, uint64_t hash, const void *name,
			   size_t size)
{
	struct countdown_shard *shard = set->count ? shard_of(set, hash) : NULL;

	if (!shard || !shard->used)
		return NULL;
	for (uint32_t i = home_of(shard, hash); shard->cells[i]; i = after(shard, i)) {
		const struct countdown *countdown = countdown_in(shard->cells[i]);

		if ((uint16_t)shard->cells[i] == (uint16_t)hash && countdown->size == size &&
		    !memcmp(countdown->name, name, size))
			return &shard->cells[i];
	}
	return NULL;
}

static void resize(struct countdowns *set, size_t count)
{
	if (count > set->room || 4 * count + ROOM_MIN < set->room) {
		set->room = count + count / 8 + ROOM_MIN;
		set->heap = redis.realloc(set->heap, set->room * sizeof(*set->heap));
	}
	if (!set->shards)
		set->shards = memset(redis.alloc(SHARDS * sizeof(*set->shards)), 0,
				     SHARDS * sizeof(*set->shards));
	set->count = count;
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
	const uint64_t *cell;

	if (!set->count || size > set->longest)
		return NULL;
	cell = find_cell(set, hash_of(name, size), name, size);
	return cell ? countdown_in(*cell) : NULL;
}

void countdown_set(struct countdowns *set, const void *name, size_t size, int64_t at,
		   enum trust trust)
{
	uint64_t hash = hash_of(name, size), *cell = find_cell(set, hash, name, size);
	struct countdown *countdown = cell ? countdown_in(*cell) : NULL;
	struct countdown_shard *shard;

	if (!countdown) {
		countdown = redis.alloc(sizeof(*countdown) + size);
		countdown->position = set->count;
		countdown->size = size;
		countdown->trust = TRUST_NONE;
		memcpy(countdown->name, name, size);
		set->longest = size > set->longest ? size : set->longest;
		resize(set, set->count + 1);
		shard = shard_of(set, hash);
		shard->used++;
		fit_shard(shard);
		add_cell(shard, (uint64_t)(uintptr_t)countdown << TAG_BITS | (uint16_t)hash);
	}
	set->late += (trust == TRUST_LATE) - (countdown->trust == TRUST_LATE);
	countdown->trust = trust;
	countdown->at = at;
	sift(set, countdown, countdown->position);
}

void countdown_remove(struct countdowns *set, struct countdown *countdown)
{
	struct countdown *last;
	uint64_t hash;

	if (!countdown)
		return;
	set->late -= countdown->trust == TRUST_LATE;
	hash = hash_of(countdown->name, countdown->size);
	remove_cell(shard_of(set, hash), find_cell(set, hash, countdown->name, countdown->size));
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
	for (size_t i = 0; set->shards && i < SHARDS; i++)
		redis.free(set->shards[i].cells);
	redis.free(set->shards);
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
