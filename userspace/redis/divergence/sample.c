// SPDX-License-Identifier: GPL-2.0
/*
 * Hosts cannot walk their keys in the same order, so one of them chooses the keys and names them in
 * the log.  A key that only another host has shows in the size of its database.
 *
 * A check must not block the server for long.  Of a large key it therefore covers the type, the
 * length, the expiry time and a part that changes with each check.
 *
 * A sample is a database number, followed by keys.  Each has its name, the number of elements to
 * compare, and a list of members.
 */
#include <xxhash.h>

#include "../log/run.h"
#include "../server/call.h"
#include "results.h"
#include "sample.h"

#define KEYS_MAX 256
#define BYTES_MAX 16384		/* of a sample, unless a single bucket of keys exceeds it */
#define WEIGHT_MAX (256 << 10)	/* estimated bytes that a sample makes each host hash */
#define KEY_WEIGHT_MAX (32 << 10)	/* a key with more is large */
#define ELEMENT_MAX (1 << 20)	/* bytes; a key with larger elements is not read */
#define ELEMENT_WEIGHT 64	/* the least that an element counts */
#define BYTES_PER_ELEMENT 64	/* for the weight of a string */
#define MEMBERS 16		/* of a large hash or set */
#define BUCKETS_MAX 4096	/* visited for one sample, since most may be empty */
#define INSPECT (REDIS_READ | REDIS_NO_TOUCH | REDIS_NO_EFFECTS)

struct choice {
	struct bytes *sample;
	unsigned int keys;
	size_t weight;
};

static size_t elements_of(struct redis_key *key)
{
	size_t length = redis.key_length(key);

	return redis.key_type(key) == REDIS_KEY_STRING ? length / BYTES_PER_ELEMENT : length;
}

struct estimate {
	size_t bytes, elements;
};

static void count_element(struct redis_key *key, struct redis_string *field,
			  struct redis_string *value, void *context)
{
	struct estimate *estimate = context;
	size_t size = 0;

	redis.text(field, &size);
	estimate->bytes += size;
	if (value) {
		redis.text(value, &size);
		estimate->bytes += size;
	}
	estimate->elements++;
}

/* Judged by the first elements.  Commands are avoided, because MONITOR would show them. */
static size_t element_weight(struct redis_string *name, struct redis_key *key)
{
	struct estimate estimate = { 0 };
	int type = redis.key_type(key);

	if (type == REDIS_KEY_LIST) {
		struct redis_string *first = redis.list_get(key, 0);

		if (first) {
			count_element(key, first, NULL, &estimate);
			redis.free_string(NULL, first);
		}
	} else if (type == REDIS_KEY_HASH || type == REDIS_KEY_SET || type == REDIS_KEY_ZSET) {
		struct redis_cursor *cursor = redis.create_cursor();

		while (redis.scan_key(key, cursor, count_element, &estimate) && !estimate.elements)
			;
		redis.free_cursor(cursor);
	} else if (type != REDIS_KEY_STRING) {
		struct redis_reply *reply = call_plain(call_ctx, "MEMORY", "Ecs", "USAGE", name);

		if (redis.reply_type(reply) == REDIS_REPLY_INTEGER)
			estimate = (struct estimate){ redis.reply_integer(reply),
						      elements_of(key) };
		redis.free_reply(reply);
	}
	return ELEMENT_WEIGHT + estimate.bytes / (estimate.elements ?: 1);
}

static void put_members(struct bytes *sample, struct redis_string *name, bool is_hash, size_t most)
{
	struct redis_reply *reply = call_plain(call_ctx, is_hash ? "HRANDFIELD" : "SRANDMEMBER",
					       "Esl", name,
					       (long long)(most < MEMBERS ? most : MEMBERS));
	size_t count = redis.reply_type(reply) == REDIS_REPLY_ARRAY ? redis.reply_length(reply) : 0;

	bytes_put_u32(sample, count);
	for (size_t i = 0; i < count; i++) {
		size_t size;
		const char *member = redis.reply_text(redis.reply_element(reply, i), &size);

		/* A truncated member is absent on every host. */
		bytes_put_block(sample, member, size < BYTES_MAX / MEMBERS ? size : 0);
	}
	redis.free_reply(reply);
}

static void choose_key(struct redis_ctx *ctx, struct redis_string *name, struct redis_key *key,
		       void *context)
{
	struct choice *choice = context;
	size_t size, weight, span, elements;
	const char *text = redis.text(name, &size);
	int type = redis.key_type(key);

	if (!key || size > BYTES_MAX)
		return;
	elements = elements_of(key);
	weight = element_weight(name, key);
	span = weight > ELEMENT_MAX ? 0 : KEY_WEIGHT_MAX / weight ?: 1;
	bytes_put_block(choice->sample, text, size);
	bytes_put_u32(choice->sample, span);
	if (elements > span && span && (type == REDIS_KEY_HASH || type == REDIS_KEY_SET))
		put_members(choice->sample, name, type == REDIS_KEY_HASH, span);
	else
		bytes_put_u32(choice->sample, 0);
	choice->keys++;
	choice->weight += weight * (elements < span ? elements : span);
}

void sweep_reset(struct sweep *sweep)
{
	if (sweep->cursor)
		redis.free_cursor(sweep->cursor);
	*sweep = (struct sweep){ 0 };
}

/* Selects the first database from *@database on that has keys. */
static bool select_used(int *database)
{
	for (; redis.select_db(call_ctx, *database) == REDIS_OK; ++*database)
		if (redis.db_size(call_ctx))
			return true;
	return false;
}

bool sample_choose(struct sweep *sweep, struct bytes *sample)
{
	struct choice choice = { .sample = sample };
	bool more = sweep->cursor ? redis.select_db(call_ctx, sweep->database) == REDIS_OK :
				    select_used(&sweep->database);
	int next = sweep->database + 1;

	bytes_put_u32(sample, more ? sweep->database : 0);
	if (more && !sweep->cursor)
		sweep->cursor = redis.create_cursor();
	for (int buckets = 0; more; buckets++) {
		if (buckets == BUCKETS_MAX || choice.keys >= KEYS_MAX ||
		    sample->size >= BYTES_MAX || choice.weight >= WEIGHT_MAX)
			return false;
		more = redis.scan(call_ctx, sweep->cursor, choose_key, &choice);
	}
	sweep_reset(sweep);
	if (!select_used(&next))
		return true;
	sweep->database = next;
	return false;
}

static uint64_t digest_and_free(struct redis_reply *reply)
{
	size_t size;
	const char *bytes = redis.reply_protocol(reply, &size);
	uint64_t digest = XXH64(bytes, size, 0);

	redis.free_reply(reply);
	return digest;
}

static uint64_t digest_range(struct redis_string *name, int type, size_t length, size_t elements,
			     uint64_t seed)
{
	long long span = elements * (type == REDIS_KEY_STRING ? BYTES_PER_ELEMENT : 1);
	long long from = seed % (length / span + 1) * span, to = from + span - 1;

	switch (type) {
	case REDIS_KEY_STRING:
		return digest_and_free(call_plain(call_ctx, "GETRANGE", "Esll", name, from, to));
	case REDIS_KEY_LIST:
		return digest_and_free(call_plain(call_ctx, "LRANGE", "Esll", name, from, to));
	case REDIS_KEY_ZSET:
		return digest_and_free(call_plain(call_ctx, "ZRANGE", "Esllc", name, from, to,
						  "WITHSCORES"));
	case REDIS_KEY_STREAM:
		return digest_and_free(call_plain(call_ctx, "XREVRANGE", "Escccl", name, "+", "-",
						  "COUNT", span));
	}
	return 0;
}

static uint64_t digest_members(struct reader *sample, struct redis_string *name, int type)
{
	const char *command = type == REDIS_KEY_HASH ? "HGET" : "SISMEMBER";
	uint64_t digest = 0;

	for (uint32_t left = read_u32(sample); left && !sample->bad; left--) {
		size_t size;
		const char *member = read_block(sample, &size);

		if (member)
			digest = results_chain(digest, digest_and_free(call_plain(call_ctx, command,
										  "Esb", name,
										  member, size)));
	}
	return digest;
}

/* Small keys are collected in @small, so that one command digests them all. */
static uint64_t digest_key(struct reader *sample, uint64_t seed, struct args *small)
{
	size_t size, length = 0;
	const char *text = read_block(sample, &size);
	struct redis_string *name = redis.string(NULL, text ?: "", text ? size : 0);
	struct redis_key *key = redis.open_key(call_ctx, name, INSPECT);
	size_t span = read_u32(sample);
	int type = redis.key_type(key);
	bool large = !span || (key && elements_of(key) > span);
	uint64_t digest = results_chain(type, key ? redis.key_deadline(key) : 0);

	/* DEBUG DIGEST-VALUE visits every index of an array, even the unused ones. */
	large |= run.rules >= 3 && type > REDIS_KEY_STREAM;
	if (key) {
		length = redis.key_length(key);
		redis.close_key(key);
	}
	digest = results_chain(digest, length);
	digest = results_chain(digest, digest_members(sample, name, type));
	if (large) {
		if (span)
			digest = results_chain(digest,
					       digest_range(name, type, length, span, seed));
		redis.free_string(NULL, name);
	} else {
		args_add(small, name);
	}
	return digest;
}

const char *sample_obstacle(void)
{
	static const char needed[] = "debug getrange hget lrange sismember xrevrange zrange";

	for (struct names each = names_in(needed); names_next(&each);)
		if (command_named(each.name)->absent)
			return command_named(each.name)->name;
	return NULL;
}

uint64_t sample_digest(struct reader *sample, uint64_t seed)
{
	struct args small = { 0 };
	uint64_t digest = 0;

	for (int database = 0; select_used(&database); database++)
		digest = results_chain(results_chain(digest, database), redis.db_size(call_ctx));
	if (redis.select_db(call_ctx, read_u32(sample)) != REDIS_OK)
		return digest;
	while (sample->left && !sample->bad)
		digest = results_chain(digest, digest_key(sample, seed, &small));
	if (small.count)
		digest = results_chain(digest, digest_and_free(call_plain(call_ctx, "DEBUG", "Ecv",
									  "DIGEST-VALUE", small.at,
									  small.count)));
	args_free(&small);
	return digest;
}
