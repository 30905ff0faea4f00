// SPDX-License-Identifier: GPL-2.0
/*
 * Commands that would come to something else on each host, or at each moment, are changed before
 * Redis runs them: times are those of the entry, and deadlines are stored as deadline.h says.
 *
 * Who sees an argument that it does not understand leaves the command as it is: then Redis
 * refuses it, with its own words.
 */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "alike.h"
#include "../server/call.h"
#include "../clients/command.h"
#include "../expiry/tracker.h"
#include "deadline.h"
#include "fields.h"
#include "rewrite.h"
#include "../log/run.h"
#include "../snapshot/extra.h"

#define SECONDS_MAX (INT64_MAX / 4000)	/* nothing overflows below */
#define UNITS 4
#define TIME_HOLD_MS 10000	/* part of rules 5; a longer step back comes from a wrong clock */

static int64_t told_ms;		/* the last TIME in a script of the log */

static const struct unit units[UNITS] = {
	{ "ex", "expire ttl setex hexpire httl", true, true },
	{ "px", "pexpire pttl psetex hpexpire hpttl", true, false },
	{ "exat", "expireat expiretime hexpireat hexpiretime", false, true },
	{ "pxat", "pexpireat pexpiretime hpexpireat hpexpiretime", false, false },
};

static struct redis_string *number(int64_t value)
{
	return redis.string_integer(NULL, value);
}

static bool arg_number(struct redis_filter *filter, int at, int64_t *value)
{
	long long number;

	if (redis.to_integer(redis.filter_get(filter, at), &number) != REDIS_OK ||
	    number > SECONDS_MAX || number < -SECONDS_MAX)
		return false;
	*value = number;
	return true;
}

/*
 * Redis would add its own clock to a relative time that is too large for arg_number().  Returns
 * the absolute time to store instead, INT64_MAX if that overflows, or 0 for any other argument.
 */
static int64_t distant(struct redis_filter *filter, int at, const struct unit *unit)
{
	long long value;
	int64_t ms;

	if (run.rules < 2 || redis.to_integer(redis.filter_get(filter, at), &value) ||
	    value <= SECONDS_MAX)
		return 0;
	if (__builtin_mul_overflow(value, unit->seconds ? 1000 : 1, &ms) ||
	    __builtin_add_overflow(ms, unit->from_now ? run.clock_ms : 0, &ms))
		return INT64_MAX;
	return deadline_stored(ms) ?: ms;
}

/* Returns true if the caller has to change the unit to absolute milliseconds. */
static bool replace_distant(struct redis_filter *filter, int at, const struct unit *unit)
{
	int64_t stored = distant(filter, at, unit);

	if (stored)
		redis.filter_replace(filter, at, number(stored));
	/* In its original unit, Redis rejects the maximum by any clock. */
	return stored && stored != INT64_MAX;
}

const struct unit *alike_unit(const struct redis_string *command)
{
	for (int i = 0; i < UNITS; i++)
		if (names_has(units[i].commands, redis.text(command, NULL)))
			return &units[i];
	return NULL;
}

const struct unit *alike_option(const struct redis_string *word)
{
	for (int i = 0; i < UNITS; i++)
		if (is_word(word, units[i].option))
			return &units[i];
	return NULL;
}

enum comparison alike_comparison(struct redis_string **options, int count)
{
	for (int i = 0; i < count; i++) {
		if (is_word(options[i], "gt"))
			return COMPARISON_GREATER;
		if (is_word(options[i], "lt"))
			return COMPARISON_LESS;
	}
	return COMPARISON_NONE;
}

/* True if the command may compare a relative time with the present TTL. */
static bool may_compare(struct redis_string **argv, int argc)
{
	bool has_option = argc > 3 && alike_comparison(argv + 3, argc - 3);
	const struct unit *unit = has_option ? alike_unit(argv[0]) : NULL;

	return unit && unit->from_now;
}

int64_t alike_moment(const struct unit *unit, int64_t value)
{
	return value * (unit->seconds ? 1000 : 1) + (unit->from_now ? run.clock_ms : 0);
}

/* EXPIRE key time [condition], and its kind: all become PEXPIREAT. */
static void expire(struct redis_filter *filter)
{
	const struct unit *unit = alike_unit(redis.filter_get(filter, 0));
	struct redis_string **argv;
	int64_t value, at;
	bool compares;

	if (redis.filter_count(filter) < 3)
		return;
	if (!arg_number(filter, 2, &value)) {
		if (replace_distant(filter, 2, unit))
			filter_rename(filter, "PEXPIREAT");
		return;
	}
	at = alike_moment(unit, value);
	/* What is over Redis deletes at once, whatever its clock says. */
	at = at <= run.clock_ms ? 1 : deadline_stored(at);
	if (!at)
		return;
	argv = filter_argv(filter);
	compares = run.rules >= 4 && may_compare(argv, redis.filter_count(filter));
	free(argv);
	filter_rename(filter, "PEXPIREAT");
	redis.filter_replace(filter, 2, number(at));
	if (compares)
		filter_prefix(filter, "paxos.compare");
}

/* paxos.compare PEXPIREAT key time option...: for a relative time with GT or LT. */
static int expire_compared(struct redis_ctx *ctx, struct redis_string **argv, int argc)
{
	enum comparison comparison = alike_comparison(argv + 4, argc - 4);
	long long wanted;
	int result;

	if (!redis.to_integer(argv[3], &wanted))
		remaining_align(ctx, argv[2], NULL, comparison, wanted);
	tracker_only_extend(comparison == COMPARISON_GREATER);
	result = call_through(ctx, argv + 1, argc - 1);
	tracker_only_extend(false);
	return result;
}

/* SETEX key time value: becomes SET key value PXAT time. */
static void setex(struct redis_filter *filter)
{
	const struct unit *unit = alike_unit(redis.filter_get(filter, 0));
	int64_t value, at;

	if (redis.filter_count(filter) != 4)
		return;
	if (arg_number(filter, 2, &value))
		at = value > 0 ? deadline_stored(alike_moment(unit, value)) : 0;
	else
		at = distant(filter, 2, unit);
	if (at == INT64_MAX)
		redis.filter_replace(filter, 2, number(at));
	if (!at || at == INT64_MAX)
		return;
	filter_rename(filter, "SET");
	redis.filter_delete(filter, 2);
	redis.filter_insert(filter, 3, string_from("PXAT"));
	redis.filter_insert(filter, 4, number(at));
}

/* Whether the next argument is this option's value, and so cannot be a unit. */
static bool takes_value(struct redis_filter *filter, int at)
{
	const struct redis_string *word = redis.filter_get(filter, at);
	const struct command *command;

	if (run.rules < 3)
		return run.rules == 2 && is_word(word, "ifeq");
	command = command_find(redis.filter_get(filter, 0));
	return command_option(command, redis.text(word, NULL)) == '1';
}

/* Redis accepts a repeated option, and uses only the last. */
static void drop_repeated_units(struct redis_filter *filter, int first)
{
	int before = 0;

	for (int i = first; run.rules >= 2 && i < redis.filter_count(filter) - 1; i++) {
		const struct unit *unit = alike_option(redis.filter_get(filter, i));

		if (unit && before && unit == alike_option(redis.filter_get(filter, before))) {
			redis.filter_delete(filter, before);
			redis.filter_delete(filter, before);
			i -= 2;
		}
		if (unit)
			before = i;
		i += unit || takes_value(filter, i);
	}
}

/*
 * Turns "EX time" and the other units among the options from @first on into "PXAT time".  If the
 * time has passed, it becomes @past, and the result is true.
 */
static bool convert_time(struct redis_filter *filter, int first, int64_t past)
{
	int count = redis.filter_count(filter);

	for (int i = first; i < count - 1; i++) {
		const struct unit *unit = alike_option(redis.filter_get(filter, i));
		int64_t value, at;

		if (!unit) {
			i += takes_value(filter, i);
			continue;
		}
		/* With two different units, rewriting the first could make them the same. */
		for (int j = i + 2; run.rules >= 2 && j < count; j++) {
			if (alike_option(redis.filter_get(filter, j)))
				return false;
			j += takes_value(filter, j);
		}
		if (replace_distant(filter, i + 1, unit)) {
			redis.filter_replace(filter, i, string_from("PXAT"));
			return false;
		}
		if (!arg_number(filter, i + 1, &value) || value <= 0)
			return false;
		at = alike_moment(unit, value);
		at = at <= run.clock_ms ? past : deadline_stored(at);
		if (!at)
			return false;
		redis.filter_replace(filter, i, string_from("PXAT"));
		redis.filter_replace(filter, i + 1, number(at));
		return at == past;
	}
	return false;
}

/* For a command whose keys are every second argument from @key up to its @first option. */
static void options(struct redis_filter *filter, int key, int first)
{
	drop_repeated_units(filter, first);
	if (!convert_time(filter, first, deadline_stored(1)))
		return;
	for (; key < first; key += 2)
		deadline_is_over(redis.filter_get(filter, key));
}

static void set(struct redis_filter *filter)
{
	options(filter, 1, 3);
}

static void getex(struct redis_filter *filter)
{
	options(filter, 1, 2);
}

/* MSETEX count key value ... [option]... */
static void msetex(struct redis_filter *filter)
{
	int count = redis.filter_count(filter);
	int64_t keys;

	if (run.rules >= 3 && count > 1 && arg_number(filter, 1, &keys) && keys > 0 && keys < count)
		options(filter, 2, 2 + 2 * keys);
}

/* INCREX rejects a repeated unit.  Like EXPIRE, it deletes the key if the time has passed. */
static void increx(struct redis_filter *filter)
{
	if (run.rules >= 3)
		convert_time(filter, 2, 1);
}

/* RESTORE key ttl value [...]: with a time, that is absolute. */
static void restore(struct redis_filter *filter)
{
	int count = redis.filter_count(filter);
	struct unit unit = { .from_now = true };
	int64_t value, at;

	if (count < 4)
		return;
	for (int i = 4; i < count; i++) {
		if (is_word(redis.filter_get(filter, i), "absttl"))
			unit.from_now = false;
	}
	if (!arg_number(filter, 2, &value)) {
		at = distant(filter, 2, &unit);
	} else if (value <= 0) {
		return;
	} else if (alike_moment(&unit, value) <= run.clock_ms) {
		at = deadline_stored(1);
		deadline_is_over(redis.filter_get(filter, 1));
	} else {
		at = deadline_stored(alike_moment(&unit, value));
	}
	if (!at)
		return;
	redis.filter_replace(filter, 2, number(at));
	if (unit.from_now)
		redis.filter_insert(filter, count, string_from("ABSTTL"));
}

/*
 * If GETSET or GETDEL finds the wrong type, Valkey 8.1.1 withholds the error from a module, and
 * prepends it to the reply to the module's next call.  GET reports the same error.
 */
static void get_and_change(struct redis_filter *filter)
{
	int count = redis.filter_count(filter);
	enum redis_key_type type;

	if (rewrite_for_script() || !command_fits(command_find(redis.filter_get(filter, 0)), count))
		return;
	type = call_key_type(call_ctx, redis.filter_get(filter, 1));
	if (type == REDIS_KEY_EMPTY || type == REDIS_KEY_STRING)
		return;
	filter_rename(filter, "GET");
	if (count > 2)
		redis.filter_delete(filter, 2);
}

/*
 * If a module subscribes to keyspace events, some releases of Valkey leave the caller in the
 * database of the last event (valkey#4024).  A nested call has a caller of its own.
 */
static void keep_database(struct redis_filter *filter)
{
	if (redis.valkey && rewrite_for_script() && run.rules >= 6)
		filter_prefix(filter, "paxos.rewritten");
}

static void copy(struct redis_filter *filter)
{
	if (redis.filter_count(filter) > 1)
		tracker_copying(redis.filter_get(filter, 1));
	if (redis.filter_count(filter) > 4)
		keep_database(filter);
}

/* TTL key and its kind are answered by paxos.ttl. */
static void redirect_ttl(struct redis_filter *filter)
{
	if (redis.filter_count(filter) == 2)
		filter_prefix(filter, "paxos.ttl");
}

static int answer_ttl(struct redis_ctx *ctx, struct redis_string **argv, int argc)
{
	const struct unit *unit = alike_unit(argv[1]) ?: &units[UNITS - 1];
	struct redis_key *key;
	bool shifted;
	int64_t at;

	key = redis.open_key(ctx, argv[2], REDIS_READ | REDIS_NO_TOUCH);
	if (!key)
		return redis.answer_integer(ctx, -2);
	at = redis.key_deadline(key);
	redis.close_key(key);
	if (at == REDIS_NO_EXPIRE)
		return redis.answer_integer(ctx, -1);
	/* The most distant times are stored unshifted. */
	shifted = at < INT64_MAX / 2 + DEADLINE_SHIFT || (run.rules < 2 && call_mode != CALL_READ);
	if (unit->from_now)
		at = remaining_ms(at) + (shifted ? 0 : DEADLINE_SHIFT);
	else if (shifted)
		at -= DEADLINE_SHIFT;
	return redis.answer_integer(ctx, unit->seconds ? at / 1000 + (at % 1000 >= 500) : at);
}

static void now(struct redis_filter *filter)
{
	filter_prefix(filter, "paxos.time");
}

/* Entries of different hosts are not in the order of their timestamps. */
static int64_t script_time(void)
{
	if (run.rules < 5)
		return run.clock_ms;
	if (run.clock_ms > told_ms || run.clock_ms < told_ms - TIME_HOLD_MS)
		told_ms = run.clock_ms;
	return told_ms;
}

static int answer_time(struct redis_ctx *ctx, struct redis_string **argv, int argc)
{
	long long ms = script_time();
	char part[32];

	redis.answer_array(ctx, 2);
	redis.answer_text(ctx, part, snprintf(part, sizeof(part), "%lld", ms / 1000));
	return redis.answer_text(ctx, part, snprintf(part, sizeof(part), "%lld", ms % 1000 * 1000));
}

static void save_time(struct bytes *bytes)
{
	bytes_put_u64(bytes, told_ms);
}

static void load_time(struct reader *reader)
{
	told_ms = read_u64(reader);
}

void alike_open(void)
{
	static struct extra extra = { .name = "paxos-time", .save = save_time, .load = load_time };

	extra_register(&extra);
	command_adapt("expire pexpire expireat pexpireat", expire);
	command_adapt("ttl pttl expiretime pexpiretime", redirect_ttl);
	command_adapt("setex psetex", setex);
	command_adapt("set", set);
	command_adapt("getex", getex);
	command_adapt("msetex", msetex);
	command_adapt("increx", increx);
	command_adapt("restore", restore);
	command_adapt("getset getdel", get_and_change);
	command_adapt("copy", copy);
	command_adapt("move", keep_database);
	command_adapt_in_scripts("time", now);
	command_add("paxos.compare", -5, expire_compared, "write no-monitor no-slowlog", 2);
	command_add("paxos.ttl", 3, answer_ttl, "readonly", 2);
	command_add("paxos.time", 2, answer_time, "", 0);
	fields_open();
	remaining_open();
}
