// SPDX-License-Identifier: GPL-2.0
/*
 * An index is a hash table whose buckets and chains are both in hash order.  It holds a superset of
 * the members, and each one is looked up in the data before it is returned, so removals need no
 * tracking.  New keys and the members of SADD are added.  Any other change that could add a member
 * discards the index, and the next use rebuilds it.
 */
#include <stdlib.h>
#include <string.h>

#define XXH_INLINE_ALL
#include <xxhash.h>

#include "../clients/command.h"
#include "../server/call.h"
#include "../server/host.h"
#include "../server/timer.h"
#include "index.h"
#include "review.h"

#define INDEXES_MAX 64
#define BYTES_MAX (128 << 20)	/* of all cached indexes but the largest */
#define ALLOCATION_BYTES 16	/* the allocator's overhead */
#define IDLE_MS 60000		/* unused indexes last for one to two such periods */

struct index {
	int database;
	struct redis_string *key;	/* NULL: the index of the database's keys */
	enum redis_key_type type;
	struct member **bucket;
	unsigned int bits;		/* of a bucket's number */
	size_t count, bytes;
	bool idle;
	bool announced;			/* it has the members of the running SADD or SMOVE */
	struct index *next;
};

static const struct {
	const char *list, *find;
} commands[] = {
	[REDIS_KEY_EMPTY] = { "keys", "exists" },
	[REDIS_KEY_SET] = { "smembers", "sismember" },
	[REDIS_KEY_HASH] = { "hkeys", "hexists" },
	[REDIS_KEY_ZSET] = { "zrange", "zscore" },
};

static struct index *cached;		/* the most recently used is first */

static void index_free(struct index *index)
{
	for (size_t i = 0; i < (size_t)1 << index->bits; i++) {
		struct member *member;

		while ((member = index->bucket[i])) {
			index->bucket[i] = member->next;
			free(member);
		}
	}
	if (index->key)
		redis.free_string(NULL, index->key);
	free(index->bucket);
	free(index);
}

static void discard(struct index **link)
{
	struct index *index = *link;

	*link = index->next;
	index_free(index);
}

/* Discards the indexes that exceed the limits, but never the one that takes longest to rebuild. */
static void enforce_limits(void)
{
	struct index **link = &cached, *largest = cached;
	size_t count = 1, bytes = 0;

	for (struct index *index = cached; index; index = index->next)
		if (index->bytes > largest->bytes)
			largest = index;
	while (*link) {
		if (*link != largest) {
			if (count == INDEXES_MAX || bytes + (*link)->bytes > BYTES_MAX) {
				discard(link);
				continue;
			}
			count++;
			bytes += (*link)->bytes;
		}
		link = &(*link)->next;
	}
}

static int compare(const struct member *member, uint64_t hash, const char *text, size_t size)
{
	if (member->hash != hash)
		return member->hash < hash ? -1 : 1;
	if (member->size != size)
		return member->size < size ? -1 : 1;
	return memcmp(member->text, text, size);
}

static size_t bucket_of(const struct index *index, uint64_t hash)
{
	return hash >> (INDEX_HASH_BITS - index->bits);
}

/* Doubles the number of buckets.  A chain is in hash order, so it splits at one point. */
static void grow(struct index *index)
{
	size_t buckets = (size_t)1 << index->bits++;

	index->bucket = must(realloc(index->bucket, 2 * buckets * sizeof(*index->bucket)));
	index->bytes += buckets * sizeof(*index->bucket);
	for (size_t i = buckets; i--;) {
		struct member **link = &index->bucket[2 * i];

		*link = index->bucket[i];
		while (*link && bucket_of(index, (*link)->hash) == 2 * i)
			link = &(*link)->next;
		index->bucket[2 * i + 1] = *link;
		*link = NULL;
	}
}

static void add(struct index *index, const char *text, size_t size)
{
	uint64_t hash = XXH64(text, size, 0) >> (64 - INDEX_HASH_BITS);
	struct member **link = &index->bucket[bucket_of(index, hash)], *member;

	while (*link && compare(*link, hash, text, size) < 0)
		link = &(*link)->next;
	if (*link && !compare(*link, hash, text, size))
		return;
	member = must(malloc(sizeof(*member) + size));
	*member = (struct member){ .next = *link, .hash = hash, .size = size };
	memcpy(member->text, text, size);
	*link = member;
	index->count++;
	index->bytes += sizeof(*member) + size + ALLOCATION_BYTES;
	if (index->count > (size_t)2 << index->bits)
		grow(index);
}

static void add_string(struct index *index, const struct redis_string *string)
{
	size_t size;
	const char *text = redis.text(string, &size);

	add(index, text, size);
}

static struct redis_reply *read_all(struct redis_ctx *ctx, const struct index *index)
{
	const char *command = commands[index->type].list;

	if (!index->key)
		return call_plain(ctx, command, "Ec", "*");
	if (index->type == REDIS_KEY_ZSET)
		return call_plain(ctx, command, "Escc", index->key, "0", "-1");
	return call_plain(ctx, command, "Es", index->key);
}

/* @all is an array of strings.  The server's parser would take longer than all the rest. */
static void add_all(struct index *index, struct redis_reply *all)
{
	size_t size;
	const char *at = redis.reply_protocol(all, &size), *end = at + size;

	for (at = (char *)memchr(at, '\n', size) + 1; at < end; at += size + 2) {
		char *digits_end;

		size = strtoul(at + 1, &digits_end, 10);
		at = digits_end + 2;
		add(index, at, size);
	}
}

static struct index *build(struct redis_ctx *ctx, struct redis_string *key,
			   enum redis_key_type type, size_t count)
{
	struct index *index = must(calloc(1, sizeof(*index)));
	struct redis_reply *all;

	index->database = redis.selected_db(ctx);
	index->key = key ? redis.string_copy(NULL, key) : NULL;
	index->type = type;
	while ((size_t)1 << index->bits < count)
		index->bits++;
	index->bytes = sizeof(*index->bucket) << index->bits;
	index->bucket = must(calloc(1, index->bytes));
	all = read_all(ctx, index);
	add_all(index, all);
	redis.free_reply(all);
	return index;
}

static bool has_key(const struct index *index, struct redis_string *key)
{
	return index->key && key ? !redis.compare(index->key, key) : index->key == key;
}

/* The link to the index, or the null link at the end of the list. */
static struct index **find(int database, struct redis_string *key)
{
	struct index **link = &cached;

	while (*link && ((*link)->database != database || !has_key(*link, key)))
		link = &(*link)->next;
	return link;
}

size_t index_size(struct redis_ctx *ctx, struct redis_string *key, enum redis_key_type type)
{
	return key ? call_key_length(ctx, key, type, REDIS_READ) : redis.db_size(ctx);
}

const char *index_refusal(enum redis_key_type type)
{
	return review_presence(command_named(commands[type].list)) ?:
	       review_presence(command_named(commands[type].find));
}

struct index *index_get(struct redis_ctx *ctx, struct redis_string *key, enum redis_key_type type,
			size_t size)
{
	struct index **link = find(redis.selected_db(ctx), key), *index = *link;

	if (index && index->type == type && size <= index->count && index->count <= 2 * size) {
		*link = index->next;
		return index;
	}
	if (index)
		discard(link);
	return build(ctx, key, type, size);
}

void index_put(struct index *index)
{
	if (index->count <= INDEX_SMALL) {
		index_free(index);
		return;
	}
	index->idle = false;
	index->next = cached;
	cached = index;
	enforce_limits();
}

static bool exists(struct redis_ctx *ctx, const struct index *index, const struct member *member)
{
	const char *command = commands[index->type].find;
	size_t size = member->size;
	struct redis_reply *reply;
	bool found;

	reply = index->key ? call_plain(ctx, command, "Esb", index->key, member->text, size) :
			     call_plain(ctx, command, "Eb", member->text, size);
	found = redis.reply_type(reply) == REDIS_REPLY_STRING || redis.reply_integer(reply) == 1;
	redis.free_reply(reply);
	return found;
}

/* The first member that exists, from @link in @bucket on.  Removes those that it passes. */
static struct member *first_from(struct redis_ctx *ctx, struct index *index, size_t bucket,
				 struct member **link)
{
	for (;;) {
		struct member *member = *link;

		if (member && exists(ctx, index, member))
			return member;
		if (member) {
			*link = member->next;
			index->count--;
			index->bytes -= sizeof(*member) + member->size + ALLOCATION_BYTES;
			free(member);
			continue;
		}
		if (++bucket >> index->bits)
			return NULL;
		link = &index->bucket[bucket];
	}
}

struct member *index_seek(struct redis_ctx *ctx, struct index *index, uint64_t hash)
{
	struct member **link;

	if (hash >> INDEX_HASH_BITS)
		return NULL;
	link = &index->bucket[bucket_of(index, hash)];
	while (*link && (*link)->hash < hash)
		link = &(*link)->next;
	return first_from(ctx, index, bucket_of(index, hash), link);
}

struct member *index_next(struct redis_ctx *ctx, struct index *index, struct member *member)
{
	return first_from(ctx, index, bucket_of(index, member->hash), &member->next);
}

/* A filter does not know the database, but surplus members do no harm in the others. */
static void announce(struct redis_filter *filter, int key)
{
	int count = redis.filter_count(filter);

	for (struct index *index = cached; index && key < count; index = index->next) {
		index->announced = has_key(index, redis.filter_get(filter, key));
		if (!index->announced)
			continue;
		for (int i = key + 1; i < count; i++)
			add_string(index, redis.filter_get(filter, i));
	}
	enforce_limits();
}

static void on_sadd(struct redis_filter *filter)
{
	announce(filter, 1);
}

static void on_smove(struct redis_filter *filter)
{
	announce(filter, 2);
}

static bool adds_nothing(const struct index *index, const char *event)
{
	return names_has("srem spop hdel zrem expire persist", event) ||
	       (index->announced && !strcmp(event, "sadd"));
}

static int on_key(struct redis_ctx *ctx, int type, const char *event, struct redis_string *key)
{
	struct index **link;

	if (!cached)
		return REDIS_OK;
	link = find(redis.selected_db(ctx), key);
	if (*link && adds_nothing(*link, event))
		(*link)->announced = false;
	else if (*link)
		discard(link);
	link = find(redis.selected_db(ctx), NULL);
	if (*link && type & (REDIS_NOTIFY_NEW | REDIS_NOTIFY_LOADED)) {
		add_string(*link, key);
		enforce_limits();
	}
	return REDIS_OK;
}

void index_forget(void)
{
	while (cached)
		discard(&cached);
}

static void discard_idle(struct redis_ctx *ctx, void *user)
{
	struct index **link = &cached;

	while (*link) {
		if ((*link)->idle) {
			discard(link);
			continue;
		}
		(*link)->idle = true;
		link = &(*link)->next;
	}
	timer_start(IDLE_MS, discard_idle, user);
}

void index_open(void)
{
	command_adapt("sadd", on_sadd);
	command_adapt("smove", on_smove);
	timer_start(IDLE_MS, discard_idle, NULL);
	redis.subscribe_keys(call_ctx, REDIS_NOTIFY_ALL | REDIS_NOTIFY_NEW | REDIS_NOTIFY_LOADED,
			     on_key);
}
