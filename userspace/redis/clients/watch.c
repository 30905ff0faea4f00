// SPDX-License-Identifier: GPL-2.0
/* Watched keys, in a hash table by name, and in a list for each connection. */
#include <stdlib.h>
#include <sys/queue.h>

#include "../log/run.h"
#include "../server/call.h"
#include "../server/host.h"
#include "../snapshot/guard.h"
#include "changes.h"
#include "watch.h"

#define BUCKETS 65536

struct watch {
	struct watches *owner;
	struct redis_string *key;
	int database;
	bool armed, existed;
	struct watch *next;	/* of the same owner */

	LIST_ENTRY(watch) link;
};

struct watches {
	struct watch *first;
	uint32_t count, armed;
	bool changed;

	LIST_ENTRY(watches) link;
};

static LIST_HEAD(bucket, watch) table[BUCKETS];
static LIST_HEAD(, watches) all;

static struct bucket *bucket_of(int database, const struct redis_string *key)
{
	return &table[changes_place(database, key) % BUCKETS];
}

static bool exists(int database, struct redis_string *name)
{
	int selected = redis.selected_db(call_ctx);
	struct redis_key *key;

	redis.select_db(call_ctx, database);
	key = redis.open_key(call_ctx, name, REDIS_LOOK);
	if (key)
		redis.close_key(key);
	redis.select_db(call_ctx, selected);
	return key;
}

static bool is_for(const struct watch *watch, int database, const struct redis_string *key)
{
	return watch->database == database &&
	       !redis.compare(watch->key, (struct redis_string *)key);
}

static struct watch *find_or_add(struct watches **watches, int database,
				 const struct redis_string *key)
{
	struct bucket *bucket = bucket_of(database, key);
	struct watches *owner = *watches;
	struct watch *watch;

	if (!owner) {
		owner = must(calloc(1, sizeof(*owner)));
		LIST_INSERT_HEAD(&all, owner, link);
		*watches = owner;
	}
	for (watch = LIST_FIRST(bucket); watch; watch = LIST_NEXT(watch, link))
		if (watch->owner == owner && is_for(watch, database, key))
			return watch;
	watch = must(malloc(sizeof(*watch)));
	*watch = (struct watch){ .owner = owner, .database = database, .next = owner->first };
	watch->key = redis.string_copy(NULL, key);
	owner->first = watch;
	owner->count++;
	LIST_INSERT_HEAD(bucket, watch, link);
	return watch;
}

void watches_add(struct watches **watches, int database, struct redis_string **keys, int count,
		 bool arm)
{
	for (int i = 0; i < count; i++) {
		struct watch *watch = find_or_add(watches, database, keys[i]);

		if (!arm || watch->armed)
			continue;
		watch->armed = true;
		watch->owner->armed++;
		watch->existed = exists(watch->database, watch->key);
	}
}

bool watches_changed(const struct watches *watches)
{
	return watches && (watches->changed || watches->armed < watches->count);
}

void watches_put(struct bytes *operation, const struct watches *watches)
{
	bytes_put_u32(operation, watches ? watches->count : 0);
	for (struct watch *watch = watches ? watches->first : NULL; watch; watch = watch->next) {
		size_t size;
		const char *name = redis.text(watch->key, &size);

		bytes_put_u32(operation, changes_place(watch->database, watch->key));
		bytes_put_u64(operation, guard_verified() ? run_applied() : 0);
		bytes_put_u32(operation, watch->existed);
		bytes_put_u32(operation, watch->database);
		bytes_put_block(operation, name, size);
	}
}

void watches_free(struct watches *watches)
{
	if (!watches)
		return;
	for (struct watch *watch = watches->first, *next; watch; watch = next) {
		next = watch->next;
		LIST_REMOVE(watch, link);
		redis.free_string(NULL, watch->key);
		free(watch);
	}
	LIST_REMOVE(watches, link);
	free(watches);
}

static bool read_conflict(struct reader *reader)
{
	struct redis_string *key;
	bool existed, conflict;
	const char *name;
	uint64_t slot;
	int database;
	size_t size;

	read_u32(reader);	/* the place, for older modules */
	slot = read_u64(reader);
	existed = read_u32(reader);
	database = read_u32(reader);
	name = read_block(reader, &size);
	if (!name)
		return true;
	key = redis.string(NULL, name, size);
	conflict = changes_since(database, key, slot, existed, exists(database, key));
	redis.free_string(NULL, key);
	return conflict;
}

bool watches_conflict(struct reader *reader)
{
	bool conflict = false;

	for (uint32_t left = read_u32(reader); left && !reader->bad; left--)
		conflict |= read_conflict(reader);
	return conflict;
}

void watch_key_changed(int database, const struct redis_string *key)
{
	struct watch *watch = LIST_EMPTY(&all) ? NULL : LIST_FIRST(bucket_of(database, key));

	for (; watch; watch = LIST_NEXT(watch, link))
		watch->owner->changed |= watch->armed && is_for(watch, database, key);
}

void watch_database_changed(int database)
{
	for (struct watches *owner = LIST_FIRST(&all); owner; owner = LIST_NEXT(owner, link))
		for (struct watch *watch = owner->first; watch; watch = watch->next)
			if (watch->armed && (database < 0 || watch->database == database))
				owner->changed |= watch->existed ||
						  exists(watch->database, watch->key);
}

void watch_all_changed(void)
{
	for (struct watches *owner = LIST_FIRST(&all); owner; owner = LIST_NEXT(owner, link))
		owner->changed |= owner->armed > 0;
}
