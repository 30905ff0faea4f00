// SPDX-License-Identifier: GPL-2.0
/*
 * What has no order, given one.
 *
 * In scripts, paxos.sorted NAME ... answers as command NAME, sorted; paxos.pick does so for those
 * that choose by chance.  To look at a whole set takes long if it is large, so a plain SPOP comes
 * as paxos.pop: its host has chosen some, and those that are still there are taken.
 */
#include <stdlib.h>
#include <string.h>

#include "../server/host.h"
#include "../server/call.h"
#include "../clients/command.h"
#include "../log/entry.h"
#include "../log/run.h"
#include "index.h"
#include "scan.h"
#include "unordered.h"

#define CHOSEN_MAX 1000		/* by an SPOP's host; who wants more has all looked at */
#define CHOSEN_SPARE 7		/* since others may take the same */

#define SKIP_MAX 16		/* see draw() */

struct item {
	const char *text;
	size_t size;
	uint64_t hash;
	struct redis_reply *value;	/* of a field; NULL: there is none */
};

static int by_text(const void *left, const void *right)
{
	const struct item *a = left, *b = right;
	size_t size = a->size < b->size ? a->size : b->size;
	int order = memcmp(a->text, b->text, size);

	return order ? order : (a->size > b->size) - (a->size < b->size);
}

static int by_hash(const void *left, const void *right)
{
	const struct item *a = left, *b = right;

	return a->hash != b->hash ? (a->hash > b->hash) - (a->hash < b->hash) : by_text(a, b);
}

/* The elements of @reply; with @pairs, each second one is the value of that before. */
static struct item *items_of(struct redis_reply *reply, bool pairs, size_t *count)
{
	size_t step = pairs ? 2 : 1;
	struct item *items;

	*count = redis.reply_length(reply) / step;
	items = must(calloc(*count + 1, sizeof(*items)));
	for (size_t i = 0; i < *count; i++) {
		items[i].text = redis.reply_text(redis.reply_element(reply, i * step),
						 &items[i].size);
		if (pairs)
			items[i].value = redis.reply_element(reply, i * step + 1);
	}
	return items;
}

/* paxos.sorted NAME ...: HVALS in the order of the fields. */
static int sorted(struct redis_ctx *ctx, struct redis_string **argv, int argc)
{
	bool values = is_word(argv[1], "hvals");
	bool map = is_word(argv[1], "hgetall");
	struct redis_reply *reply;
	struct item *items;
	size_t count;

	reply = call_plain(ctx, values ? "HGETALL" : redis.text(argv[1], NULL), "Ev", argv + 2,
			   (size_t)argc - 2);
	if (redis.reply_type(reply) != REDIS_REPLY_ARRAY)
		return call_answer(ctx, reply);
	items = items_of(reply, map || values, &count);
	qsort(items, count, sizeof(*items), by_text);
	if (map)
		redis.answer_map(ctx, count);
	else if (redis.text(argv[1], NULL)[0] == 's' || redis.text(argv[1], NULL)[0] == 'S')
		redis.answer_set(ctx, count);
	else
		redis.answer_array(ctx, count);
	for (size_t i = 0; i < count; i++) {
		if (!values)
			redis.answer_text(ctx, items[i].text, items[i].size);
		if (map || values)
			redis.answer_reply(ctx, items[i].value);
	}
	free(items);
	redis.free_reply(reply);
	return REDIS_OK;
}

/* Random, but the same on every host. */
static uint64_t next_seed(void)
{
	static uint64_t entry, times;

	if (entry != run.entries)
		times = 0;
	entry = run.entries;
	return (run.slot * 1000003 + ++times) * 0x9e3779b97f4a7c15;
}

static void shuffle(struct item *items, size_t count)
{
	uint64_t seed = next_seed();

	for (size_t i = 0; i < count; i++) {
		uint64_t hash = seed;

		for (size_t at = 0; at < items[i].size; at++)
			hash = (hash ^ (unsigned char)items[i].text[at]) * 0x100000001b3;
		hash = (hash ^ hash >> 29) * 0xbf58476d1ce4e5b9;
		items[i].hash = hash ^ hash >> 32;
	}
	qsort(items, count, sizeof(*items), by_hash);
}

/*
 * A member that is not chosen yet.  The first one after a random hash would favor those that follow
 * large gaps, so a random number of members is skipped.
 */
static struct member *draw(struct redis_ctx *ctx, struct index *index)
{
	uint64_t random = next_seed();
	struct member *member;

	random = (random ^ random >> 30) * 0xbf58476d1ce4e5b9;
	random = (random ^ random >> 27) * 0x94d049bb133111eb;
	random ^= random >> 31;
	member = index_seek(ctx, index, random >> (64 - INDEX_HASH_BITS));
	for (int skip = random % SKIP_MAX; !member || skip-- > 0 || member->chosen;)
		member = member ? index_next(ctx, index, member) : index_seek(ctx, index, 0);
	return member;
}

static void sample_index(struct redis_ctx *ctx, struct index *index, size_t want,
			 struct args *sample)
{
	struct member **members = must(calloc(want + 1, sizeof(*members)));

	for (size_t i = 0; i < want; i++) {
		members[i] = draw(ctx, index);
		members[i]->chosen = true;
		args_add(sample, redis.string(NULL, members[i]->text, members[i]->size));
	}
	for (size_t i = 0; i < want; i++)
		members[i]->chosen = false;
	free(members);
}

/*
 * Adds up to @want distinct members of @key, or keys if it is NULL, in random order.  False: @ctx
 * has an error.
 */
static bool sample_take(struct redis_ctx *ctx, struct redis_string *key, size_t want,
			struct args *sample)
{
	enum redis_key_type type = key ? REDIS_KEY_SET : REDIS_KEY_EMPTY;
	size_t size = run.rules >= 2 ? index_size(ctx, key, type) : 0;
	struct redis_reply *all;
	struct item *items;

	if (size > INDEX_SMALL && want <= size / SKIP_MAX && !index_refusal(type)) {
		struct index *index = index_get(ctx, key, type, size);

		sample_index(ctx, index, want, sample);
		index_put(index);
		return true;
	}
	all = key ? call_plain(ctx, "SMEMBERS", "Es", key) : call_plain(ctx, "KEYS", "Ec", "*");
	if (!reply_is_array(all)) {
		call_answer(ctx, all);
		return false;
	}
	items = items_of(all, false, &size);
	shuffle(items, size);
	for (size_t i = 0; i < size && i < want; i++)
		args_add(sample, redis.string(NULL, items[i].text, items[i].size));
	free(items);
	redis.free_reply(all);
	return true;
}

/* Replies with @count elements, which repeat those of @sample if necessary. */
static void answer_sample(struct redis_ctx *ctx, const struct args *sample, size_t count,
			  int (*answer_aggregate)(struct redis_ctx *ctx, long length))
{
	if (answer_aggregate)
		answer_aggregate(ctx, count);
	else if (!count)
		redis.answer_null(ctx);
	for (size_t i = 0; i < count; i++)
		redis.answer_string(ctx, sample->at[i % sample->count]);
}

/* Removes the members of @sample from position @first on. */
static void take_out(struct redis_ctx *ctx, struct redis_string *key, const struct args *sample,
		     size_t first)
{
	if (sample->count > first)
		redis.free_reply(call_plain(ctx, "SREM", "Esv", key, sample->at + first,
					    sample->count - first));
}

/* paxos.pick SPOP|SRANDMEMBER key [count], paxos.pick RANDOMKEY */
static int pick(struct redis_ctx *ctx, struct redis_string **argv, int argc)
{
	bool key = is_word(argv[1], "randomkey");
	bool pop = is_word(argv[1], "spop");
	struct args sample = { 0 };
	long long want = 1;

	/* What it does not understand Redis refuses. */
	if ((key && argc > 2) || (!key && (argc < 3 || argc > 4)) ||
	    (argc == 4 && (redis.to_integer(argv[3], &want) || want < -INT32_MAX ||
			   (pop && want < 0))))
		return call_answer(ctx, call_plain(ctx, redis.text(argv[1], NULL), "Ev", argv + 2,
						   (size_t)argc - 2));
	if (!sample_take(ctx, key ? NULL : argv[2], llabs(want), &sample))
		return REDIS_OK;
	/* With a negative count, members may be repeated. */
	answer_sample(ctx, &sample, want < 0 && sample.count ? (size_t)-want : sample.count,
		      argc < 4 ? NULL : pop ? redis.answer_set : redis.answer_array);
	if (pop)
		take_out(ctx, argv[2], &sample, 0);
	args_free(&sample);
	return REDIS_OK;
}

/* paxos.pop key COUNT|- member...: if too few of these are left, others are taken. */
static int pop_chosen(struct redis_ctx *ctx, struct redis_string **argv, int argc)
{
	bool one = is_word(argv[2], "-");
	struct args sample = { 0 };
	long long want = 1, taken;

	if (!one && (redis.to_integer(argv[2], &want) != REDIS_OK || want < 0))
		return redis.wrong_arity(ctx);
	for (int i = 3; i < argc && (long long)sample.count < want; i++) {
		struct redis_reply *reply = call_plain(ctx, "SREM", "Ess", argv[1], argv[i]);

		if (redis.reply_integer(reply) == 1)
			args_add_copies(&sample, argv + i, 1);
		redis.free_reply(reply);
	}
	taken = sample.count;
	if (taken == want || sample_take(ctx, argv[1], want - taken, &sample)) {
		answer_sample(ctx, &sample, sample.count, one ? NULL : redis.answer_set);
		take_out(ctx, argv[1], &sample, taken);
	}
	args_free(&sample);
	return REDIS_OK;
}

/* SPOP key [count], chosen where the client is. */
static bool pack_pop(struct redis_ctx *ctx, struct redis_string **argv, int argc,
		     struct bytes *operation)
{
	struct redis_reply *reply = NULL;
	struct args words = { 0 };
	long long want = 1;
	size_t count = 0;

	if (argc == 2 || (argc == 3 && !redis.to_integer(argv[2], &want) && want > 0 &&
			  want <= CHOSEN_MAX))
		reply = call_plain(ctx, "SRANDMEMBER", "Esl", argv[1], want + CHOSEN_SPARE);
	if (reply && redis.reply_type(reply) == REDIS_REPLY_ARRAY)
		count = redis.reply_length(reply);
	if (!count) {
		call_free(reply);
		return entry_pack(ctx, argv, argc, operation);
	}
	args_add(&words, string_from("paxos.pop"));
	args_add_copies(&words, argv + 1, argc - 1);
	if (argc == 2)
		args_add(&words, string_from("-"));
	for (size_t i = 0; i < count; i++)
		args_add(&words, string_from_reply(redis.reply_element(reply, i)));
	entry_pack(ctx, words.at, words.count, operation);
	args_free(&words);
	redis.free_reply(reply);
	return true;
}

/* paxos.sample is the same command, but scripts that must not write may call it. */
static void by_pick(struct redis_filter *filter)
{
	bool reads = run.rules >= 2 && !filter_has(filter, 0, "spop");

	filter_prefix(filter, reads ? "paxos.sample" : "paxos.pick");
}

static void by_sorted(struct redis_filter *filter)
{
	filter_prefix(filter, "paxos.sorted");
}

void unordered_open(void)
{
	command_adapt_in_scripts("smembers sunion sinter sdiff hkeys hvals hgetall keys",
				 by_sorted);
	command_adapt_in_scripts("srandmember randomkey", by_pick);
	command_adapt("spop", by_pick);		/* in a transaction, too */
	command_named("spop")->pack = pack_pop;
	command_add("paxos.sorted", -2, sorted, "readonly", 2);
	command_add("paxos.pick", -2, pick, "write", 2);
	command_add("paxos.sample", -2, pick, "readonly", 2);
	command_add("paxos.pop", -3, pop_chosen, "write", 1);
	index_open();
	scan_open();
}
