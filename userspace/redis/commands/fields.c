// SPDX-License-Identifier: GPL-2.0
/*
 * Commands about deadlines of the fields of hashes, which are stored as those of keys are.
 *
 * Redis tells that a hash has changed, but not which of its fields.  So a command that sets
 * deadlines is run by paxos.hexpire, which then looks at the fields that it names; one that asks
 * for them by paxos.httl.  What these do not understand Redis refuses, with its own words.
 */
#include <stdlib.h>
#include <string.h>

#include "../server/host.h"
#include "alike.h"
#include "../server/call.h"
#include "../clients/command.h"
#include "../expiry/tracker.h"
#include "deadline.h"
#include "fields.h"
#include "hash.h"
#include "../clients/keys.h"
#include "../log/run.h"

#define OVER (DEADLINE_SHIFT + 1)	/* the earliest that can be stored */
#define TOO_LATE INT64_MAX		/* Redis refuses it, in any unit and by any clock */
#define WAS_SET 1			/* as HEXPIRE answers of a field */
#define WAS_DELETED 2
#define WAS_MISSING (-2)

/* HEXPIRE key time [...] FIELDS count name..., HGETEX or HSETEX key [...] [EX time] FIELDS ... */
struct words {
	struct redis_string **argv;
	int argc;
	const struct unit *unit;	/* NULL: there is no time */
	int unit_at;			/* 0: the command's name says it */
	int time_at;
	int names_at;
	int names;
	bool values;			/* one follows each name */
};

static struct words parse(struct redis_string **argv, int argc)
{
	struct words words = { .argv = argv, .argc = argc, .unit = alike_unit(argv[0]),
			       .time_at = 2, .values = is_word(argv[0], "hsetex") };
	int step = 1 + words.values;
	long long count;

	for (int i = 2; i < argc - 1; i++) {
		if (is_word(argv[i], "fields") && !redis.to_integer(argv[i + 1], &count) &&
		    count > 0 && count <= (argc - i - 2) / step) {
			words.names_at = i + 2;
			words.names = count;
			i += 1 + count * step;
		} else if (!words.unit) {
			words.unit = alike_option(argv[i]);
			words.unit_at = i;
			words.time_at = i + 1;
		}
	}
	return words;
}

/* 0: they have no time, or what is none. */
static int64_t to_store(const struct words *words)
{
	long long value;
	int64_t at;

	if (!words->unit || redis.to_integer(words->argv[words->time_at], &value) || value < 0)
		return 0;
	at = value < DEADLINE_SHIFT ? alike_moment(words->unit, value) : value;
	if (at >= DEADLINE_SHIFT)
		return TOO_LATE;
	return at <= run.clock_ms ? OVER : deadline_stored(at);
}

static struct hash_fields *named(const struct words *words, int64_t stored)
{
	struct hash_fields *fields = hash_make(words->argv[1], stored, words->names);
	struct redis_string **name = words->argv + words->names_at;

	for (int i = 0; i < words->names; i++, name += 1 + words->values)
		fields->names[fields->count++] = redis.string_copy(NULL, *name);
	return fields;
}

static struct redis_reply *call_with(struct redis_ctx *ctx, const struct words *words,
				     int64_t stored)
{
	struct redis_string **argv = must(malloc(words->argc * sizeof(*argv)));
	struct redis_string *unit = string_from(words->unit_at ? "PXAT" : "HPEXPIREAT");
	struct redis_reply *reply;

	memcpy(argv, words->argv, words->argc * sizeof(*argv));
	/* The error is to name the client's command. */
	if (stored != TOO_LATE)
		argv[words->unit_at] = unit;
	argv[words->time_at] = redis.string_integer(NULL, stored);
	reply = call_argv(ctx, argv, words->argc);
	redis.free_string(NULL, argv[words->time_at]);
	redis.free_string(NULL, unit);
	free(argv);
	return reply;
}

static int end_later(struct redis_ctx *ctx, const struct words *words, int64_t stored,
		     bool only_extend)
{
	struct hash_fields *same = named(words, stored), *others = named(words, stored);
	struct redis_reply *reply;

	/* The command may or may not set this time again for fields that already have it. */
	hash_keep(ctx, same, HASH_WITH_DEADLINE);
	hash_keep(ctx, others, HASH_OTHERS);
	reply = call_with(ctx, words, stored);
	hash_keep(ctx, others, HASH_WITH_DEADLINE);
	tracker_set_fields(redis.selected_db(ctx), same, true);
	tracker_set_fields(redis.selected_db(ctx), others, only_extend);
	hash_free(same);
	hash_free(others);
	return call_answer(ctx, reply);
}

/* Redis deletes each field at once, so it does not find one that is named a second time. */
static void answer_deleted(struct redis_ctx *ctx, const struct words *words,
			   struct redis_reply *reply)
{
	struct redis_dict *deleted = redis.create_dict(NULL);
	bool getting = words->unit_at;

	redis.answer_array(ctx, redis.reply_length(reply));
	for (size_t i = 0; i < redis.reply_length(reply); i++) {
		struct redis_reply *each = redis.reply_element(reply, i);
		bool deletes = getting || redis.reply_integer(each) == WAS_SET;
		size_t size;
		void *name = (void *)redis.text(words->argv[words->names_at + i], &size);
		int is_first;

		redis.dict_get(deleted, name, size, &is_first);
		if (deletes && run.rules >= 3)
			redis.dict_set(deleted, name, size, NULL);
		if (!is_first && getting)
			redis.answer_null(ctx);
		else if (!is_first || (deletes && !getting))
			redis.answer_integer(ctx, is_first ? WAS_DELETED : WAS_MISSING);
		else
			redis.answer_reply(ctx, each);
	}
	redis.free_dict(NULL, deleted);
}

/*
 * Not by giving Redis a time that is over: where a timer executes the entry it would tell replicas
 * of the fields, and so a server that has sent a snapshot aborts if its clients are paused.
 */
static int end_now(struct redis_ctx *ctx, const struct words *words)
{
	struct hash_fields *fields = named(words, OVER);
	struct redis_reply *reply;

	keys_mute();
	reply = call_with(ctx, words, OVER);
	keys_unmute();
	if (hash_keep(ctx, fields, HASH_WITH_DEADLINE)) {
		if (words->values)
			redis.notify_key(ctx, REDIS_NOTIFY_HASH, "hset", fields->key);
		hash_delete(ctx, fields);
	}
	hash_free(fields);
	if (redis.reply_type(reply) != REDIS_REPLY_ARRAY)
		return call_answer(ctx, reply);
	answer_deleted(ctx, words, reply);
	redis.free_reply(reply);
	return REDIS_OK;
}

/* GT or LT with a relative time.  The option may precede or follow the names. */
static enum comparison comparison_of(const struct words *words)
{
	int end = words->names_at + words->names;

	if (!words->names || !words->unit || words->unit_at || !words->unit->from_now)
		return COMPARISON_NONE;
	return alike_comparison(words->argv + 2, words->names_at - 2) ?:
	       alike_comparison(words->argv + end, words->argc - end);
}

/* paxos.hexpire NAME key ... */
static int set(struct redis_ctx *ctx, struct redis_string **argv, int argc)
{
	struct words words = parse(argv + 1, argc - 1);
	enum comparison comparison = comparison_of(&words);
	int64_t stored = to_store(&words);

	if (!stored)
		return call_through(ctx, words.argv, words.argc);
	for (int i = 0; comparison && i < words.names; i++)
		remaining_align(ctx, words.argv[1], words.argv[words.names_at + i], comparison,
				stored);
	return stored == OVER ? end_now(ctx, &words) :
	       end_later(ctx, &words, stored, comparison == COMPARISON_GREATER);
}

/* Redis rounds the seconds of fields up, unlike those of keys. */
static int64_t shift_back(const struct words *words, int64_t stored)
{
	int64_t at = words->unit->from_now ? remaining_ms(stored) : stored - DEADLINE_SHIFT;

	return words->unit->seconds ? (at + 999) / 1000 : at;
}

/* paxos.httl NAME key FIELDS count name... */
static int ask(struct redis_ctx *ctx, struct redis_string **argv, int argc)
{
	struct words words = { .argv = argv + 1, .argc = argc - 1, .unit = alike_unit(argv[1]) };
	struct redis_reply *reply;

	if (!words.unit)
		return redis.wrong_arity(ctx);
	reply = call_plain(ctx, "HPEXPIRETIME", "Ev", argv + 2, (size_t)argc - 2);
	if (redis.reply_type(reply) != REDIS_REPLY_ARRAY)
		return call_answer(ctx, reply);
	words.names_at = words.argc - redis.reply_length(reply);
	redis.answer_array(ctx, redis.reply_length(reply));
	for (size_t i = 0; i < redis.reply_length(reply); i++) {
		int64_t stored = redis.reply_integer(redis.reply_element(reply, i));

		redis.answer_integer(ctx, stored < 0 ? stored : shift_back(&words, stored));
	}
	redis.free_reply(reply);
	return REDIS_OK;
}

static bool shift(struct redis_ctx *ctx, struct hash_fields *fields)
{
	if (fields->stored > DEADLINE_SHIFT)
		return true;
	fields->stored = deadline_stored(fields->stored);
	if (!fields->stored || fields->stored >= 2 * DEADLINE_SHIFT)
		return false;
	redis.free_reply(call_plain(ctx, "HPEXPIREAT", "Eslclv", fields->key,
				    (long long)fields->stored, "FIELDS", (long long)fields->count,
				    fields->names, fields->count));
	return !hash_keep(ctx, fields, HASH_OTHERS);
}

bool fields_shift(struct redis_ctx *ctx, struct redis_string *key)
{
	size_t count;
	struct hash_fields **all = hash_all(ctx, key, &count);
	bool shifted = true;

	keys_mute();
	for (size_t i = 0; i < count; i++) {
		shifted &= shift(ctx, all[i]);
		hash_free(all[i]);
	}
	keys_unmute();
	free(all);
	return shifted;
}

static void wrap(struct redis_filter *filter)
{
	const struct command *command = command_find(redis.filter_get(filter, 0));
	const char *name = command->class == COMMAND_WRITE ? "paxos.hexpire" : "paxos.httl";

	if (command_fits(command, redis.filter_count(filter)))
		filter_prefix(filter, name);
}

void fields_open(void)
{
	static const char writes[] = "hexpire hpexpire hexpireat hpexpireat hgetex hsetex";

	if (!hash_has_deadlines())
		return;
	for (struct names each = names_in(writes); names_next(&each);) {
		command_named(each.name)->class = COMMAND_WRITE;
		command_named(each.name)->why = NULL;
	}
	command_adapt(writes, wrap);
	command_adapt("httl hpttl hexpiretime hpexpiretime", wrap);
	command_add("paxos.hexpire", -4, set, "write no-monitor no-slowlog", 2);
	command_add("paxos.httl", -3, ask, "readonly no-monitor no-slowlog", 2);
}
