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
	bool values = argc > 1 && is_word(argv[1], "hvals");
	bool map = argc > 1 && is_word(argv[1], "hgetall");
	struct redis_reply *reply;
	struct item *items;
	size_t count;

	if (argc < 2)
		return redis.wrong_arity(ctx);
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

/* Distinct members of a set, or keys, in random order. */
struct sample {
	struct item *items;
	size_t count;
	struct redis_reply *reply;	/* holds their texts, or else @texts does */
	struct bytes texts;
};

static void sample_index(struct redis_ctx *ctx, struct index *index, size_t want,
			 struct sample *sample)
{
	struct member **members = must(calloc(want + 1, sizeof(*members)));
	size_t at = 0;

	for (size_t i = 0; i < want; i++) {
		members[i] = draw(ctx, index);
		members[i]->chosen = true;
		bytes_put(&sample->texts, members[i]->text, members[i]->size);
	}
	bytes_put(&sample->texts, "", 1);
	sample->items = must(calloc(want + 1, sizeof(*sample->items)));
	sample->count = want;
	for (size_t i = 0; i < want; i++) {
		sample->items[i].text = (char *)sample->texts.at + at;
		sample->items[i].size = members[i]->size;
		at += members[i]->size;
		members[i]->chosen = false;
	}
	free(members);
}

/* At least @want members of @key (keys if it is NULL), if there are so many.  False: see reply. */
static bool sample_take(struct redis_ctx *ctx, struct redis_string *key, size_t want,
			struct sample *sample)
{
	enum redis_key_type type = key ? REDIS_KEY_SET : REDIS_KEY_EMPTY;
	size_t size = run.rules >= 2 ? index_size(ctx, key, type) : 0;

	if (size > INDEX_SMALL && want <= size / SKIP_MAX) {
		struct index *index = index_get(ctx, key, type, size);

		sample_index(ctx, index, want, sample);
		index_put(index);
		return true;
	}
	sample->reply = key ? call_plain(ctx, "SMEMBERS", "Es", key) :
			      call_plain(ctx, "KEYS", "Ec", "*");
	if (redis.reply_type(sample->reply) != REDIS_REPLY_ARRAY)
		return false;
	sample->items = items_of(sample->reply, false, &sample->count);
	shuffle(sample->items, sample->count);
	return true;
}

static void sample_free(struct sample *sample)
{
	call_free(sample->reply);
	bytes_free(&sample->texts);
	free(sample->items);
}

static void take_out(struct redis_ctx *ctx, struct redis_string *key, const struct item *items,
		     size_t count)
{
	struct args names = { 0 };

	for (size_t i = 0; i < count; i++)
		args_add(&names, redis.string(NULL, items[i].text, items[i].size));
	if (count)
		redis.free_reply(call_plain(ctx, "SREM", "Esv", key, names.at, count));
	args_free(&names);
}

static void answer_some(struct redis_ctx *ctx, const struct item *items, size_t count,
			long long want, bool pop)
{
	size_t some = want < 0 ? -want : want;

	if (!count || (want > 0 && some > count))
		some = count;
	if (pop)
		redis.answer_set(ctx, some);
	else
		redis.answer_array(ctx, some);
	/* Fewer than none: the same may come twice. */
	for (size_t i = 0; i < some; i++)
		redis.answer_text(ctx, items[i % count].text, items[i % count].size);
}

/* paxos.pick SPOP|SRANDMEMBER key [count], paxos.pick RANDOMKEY */
static int pick(struct redis_ctx *ctx, struct redis_string **argv, int argc)
{
	bool key = argc > 1 && is_word(argv[1], "randomkey");
	bool pop = argc > 1 && is_word(argv[1], "spop");
	struct sample sample = { 0 };
	long long want = 1;

	if (argc < 2)
		return redis.wrong_arity(ctx);
	/* What it does not understand Redis refuses. */
	if ((key && argc > 2) || (!key && (argc < 3 || argc > 4)) ||
	    (argc == 4 && (redis.to_integer(argv[3], &want) || want < -INT32_MAX ||
			   (pop && want < 0))))
		return call_answer(ctx, call_plain(ctx, redis.text(argv[1], NULL), "Ev", argv + 2,
						   (size_t)argc - 2));
	if (!sample_take(ctx, key ? NULL : argv[2], llabs(want), &sample))
		return call_answer(ctx, sample.reply);
	if (argc == 4)
		answer_some(ctx, sample.items, sample.count, want, pop);
	else if (sample.count)
		redis.answer_text(ctx, sample.items[0].text, sample.items[0].size);
	else
		redis.answer_null(ctx);
	if (pop)
		take_out(ctx, argv[2], sample.items,
			 (size_t)want < sample.count ? (size_t)want : sample.count);
	sample_free(&sample);
	return REDIS_OK;
}

/* Moves those that are still in the set to the front of @members, @want at most. */
static int take_members(struct redis_ctx *ctx, struct redis_string *key,
			struct redis_string **members, int count, long long want)
{
	int taken = 0;

	for (int i = 0; i < count && taken < want; i++) {
		struct redis_string *member = members[i];
		struct redis_reply *reply = call_plain(ctx, "SREM", "Ess", key, member);

		if (redis.reply_type(reply) == REDIS_REPLY_INTEGER &&
		    redis.reply_integer(reply)) {
			members[i] = members[taken];
			members[taken++] = member;
		}
		redis.free_reply(reply);
	}
	return taken;
}

/* paxos.pop key COUNT|- member...: if too few of these are left, others are taken. */
static int pop_chosen(struct redis_ctx *ctx, struct redis_string **argv, int argc)
{
	struct sample others = { 0 };
	struct redis_string **members;
	long long want = 1;
	size_t left;
	int taken;
	bool one;

	if (argc < 3)
		return redis.wrong_arity(ctx);
	one = is_word(argv[2], "-");
	if (!one && (redis.to_integer(argv[2], &want) != REDIS_OK || want < 0))
		return redis.wrong_arity(ctx);
	members = must(malloc(argc * sizeof(*members)));
	memcpy(members, argv + 3, (argc - 3) * sizeof(*members));
	taken = take_members(ctx, argv[1], members, argc - 3, want);
	if (taken < want && !sample_take(ctx, argv[1], want - taken, &others)) {
		free(members);
		return call_answer(ctx, others.reply);
	}
	left = others.count < (size_t)(want - taken) ? others.count : (size_t)(want - taken);
	if (!one)
		redis.answer_set(ctx, taken + left);
	else if (!taken && !left)
		redis.answer_null(ctx);
	for (int i = 0; i < taken; i++)
		redis.answer_string(ctx, members[i]);
	for (size_t i = 0; i < left; i++)
		redis.answer_text(ctx, others.items[i].text, others.items[i].size);
	take_out(ctx, argv[1], others.items, left);
	sample_free(&others);
	free(members);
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

int unordered_open(struct redis_ctx *ctx)
{
	static const char *const order[] = {
		"smembers", "sunion", "sinter", "sdiff", "hkeys", "hvals", "hgetall", "keys",
	};
	static const char *const chance[] = { "spop", "srandmember", "randomkey" };

	for (size_t i = 0; i < sizeof(order) / sizeof(order[0]); i++) {
		command_named(order[i])->alike = by_sorted;
		command_named(order[i])->in_scripts = true;
	}
	for (size_t i = 0; i < sizeof(chance) / sizeof(chance[0]); i++) {
		command_named(chance[i])->alike = by_pick;
		command_named(chance[i])->in_scripts = true;
	}
	/* In a transaction, too. */
	command_named("spop")->in_scripts = false;
	command_named("spop")->pack = pack_pop;
	return command_create(ctx, "paxos.sorted", sorted, "readonly", 2) ||
	       command_create(ctx, "paxos.pick", pick, "write", 2) ||
	       command_create(ctx, "paxos.sample", pick, "readonly", 2) ||
	       command_create(ctx, "paxos.pop", pop_chosen, "write", 1) ||
	       index_open(ctx) || scan_open(ctx);
}
