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
#include "../server/clock.h"
#include "../clients/command.h"
#include "../expiry/tracker.h"
#include "deadline.h"
#include "fields.h"
#include "rewrite.h"
#include "../log/run.h"

#define SECONDS_MAX (INT64_MAX / 4000)	/* nothing overflows below */

static struct redis_string *text(const char *from)
{
	return redis.string(NULL, from, strlen(from));
}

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

const struct unit *alike_option(const struct redis_string *word)
{
	static const struct unit units[] = {
		{ "ex", true, true },
		{ "px", true, false },
		{ "exat", false, true },
		{ "pxat", false, false },
	};

	for (size_t i = 0; i < sizeof(units) / sizeof(units[0]); i++) {
		if (is_word(word, units[i].name))
			return &units[i];
	}
	return NULL;
}

int64_t alike_left(int64_t at)
{
	/* What the log runs must not look at this host's clock. */
	at -= call_mode == CALL_ENTRY || call_mode == CALL_SCRIPT ? run.clock_ms : clock_wall_ms();
	return at < 0 ? 0 : at;
}

int64_t alike_moment(const struct unit *unit, int64_t value)
{
	return value * (unit->seconds ? 1000 : 1) + (unit->from_now ? run.clock_ms : 0);
}

/* EXPIRE key time [condition], and its kind: all become PEXPIREAT. */
static void expire(struct redis_filter *filter)
{
	static const struct unit units[] = {
		{ "expire", true, true },
		{ "pexpire", true, false },
		{ "expireat", false, true },
		{ "pexpireat", false, false },
	};
	const struct unit *unit = units;
	int64_t value, at;

	if (redis.filter_count(filter) < 3)
		return;
	while (!is_word(redis.filter_get(filter, 0), unit->name))
		unit++;
	if (!arg_number(filter, 2, &value)) {
		if (replace_distant(filter, 2, unit))
			redis.filter_replace(filter, 0, text("PEXPIREAT"));
		return;
	}
	at = alike_moment(unit, value);
	/* What is over Redis deletes at once, whatever its clock says. */
	at = at <= run.clock_ms ? 1 : deadline_stored(at);
	if (!at)
		return;
	redis.filter_replace(filter, 0, text("PEXPIREAT"));
	redis.filter_replace(filter, 2, number(at));
}

/* SETEX key time value: becomes SET key value PXAT time. */
static void setex(struct redis_filter *filter)
{
	const struct unit unit = {
		.from_now = true,
		.seconds = is_word(redis.filter_get(filter, 0), "setex"),
	};
	int64_t value, at;

	if (redis.filter_count(filter) != 4)
		return;
	if (arg_number(filter, 2, &value))
		at = value > 0 ? deadline_stored(alike_moment(&unit, value)) : 0;
	else
		at = distant(filter, 2, &unit);
	if (at == INT64_MAX)
		redis.filter_replace(filter, 2, number(at));
	if (!at || at == INT64_MAX)
		return;
	redis.filter_replace(filter, 0, text("SET"));
	redis.filter_delete(filter, 2);
	redis.filter_insert(filter, 3, text("PXAT"));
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
			redis.filter_replace(filter, i, text("PXAT"));
			return false;
		}
		if (!arg_number(filter, i + 1, &value) || value <= 0)
			return false;
		at = alike_moment(unit, value);
		at = at <= run.clock_ms ? past : deadline_stored(at);
		if (!at)
			return false;
		redis.filter_replace(filter, i, text("PXAT"));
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
		redis.filter_insert(filter, count, text("ABSTTL"));
}

/*
 * If GETSET or GETDEL finds the wrong type, Valkey 8.1.1 withholds the error from a module, and
 * prepends it to the reply to the module's next call.  GET reports the same error.
 */
static void get_and_change(struct redis_filter *filter)
{
	int count = redis.filter_count(filter);
	struct redis_key *key;

	if (rewrite_for_script() || !command_fits(command_find(redis.filter_get(filter, 0)), count))
		return;
	key = redis.open_key(call_ctx, redis.filter_get(filter, 1), REDIS_READ | REDIS_NO_TOUCH);
	if (!key)
		return;
	if (redis.key_type(key) != REDIS_KEY_STRING) {
		redis.filter_replace(filter, 0, text("GET"));
		if (count > 2)
			redis.filter_delete(filter, 2);
	}
	redis.close_key(key);
}

static void copy(struct redis_filter *filter)
{
	if (redis.filter_count(filter) > 1)
		tracker_copying(redis.filter_get(filter, 1));
}

/* TTL key and its kind are answered by paxos.ttl. */
static void ttl(struct redis_filter *filter)
{
	if (redis.filter_count(filter) == 2)
		redis.filter_insert(filter, 0, text("paxos.ttl"));
}

static int answer_ttl(struct redis_ctx *ctx, struct redis_string **argv, int argc)
{
	bool seconds, from_now;
	struct redis_key *key;
	int64_t at;

	if (argc != 3)
		return redis.wrong_arity(ctx);
	seconds = is_word(argv[1], "ttl") || is_word(argv[1], "expiretime");
	from_now = is_word(argv[1], "ttl") || is_word(argv[1], "pttl");
	key = redis.open_key(ctx, argv[2], REDIS_READ | REDIS_NO_TOUCH);
	if (!key)
		return redis.answer_integer(ctx, -2);
	at = redis.key_deadline(key);
	redis.close_key(key);
	if (at == REDIS_NO_EXPIRE)
		return redis.answer_integer(ctx, -1);
	/* The most distant times are stored unshifted. */
	if (at < INT64_MAX / 2 + DEADLINE_SHIFT || (run.rules < 2 && call_mode != CALL_READ))
		at -= DEADLINE_SHIFT;
	if (from_now)
		at = alike_left(at);
	return redis.answer_integer(ctx, seconds ? at / 1000 + (at % 1000 >= 500) : at);
}

static void now(struct redis_filter *filter)
{
	redis.filter_insert(filter, 0, text("paxos.time"));
}

static int answer_time(struct redis_ctx *ctx, struct redis_string **argv, int argc)
{
	char part[32];

	if (argc != 2)
		return redis.wrong_arity(ctx);
	redis.answer_array(ctx, 2);
	redis.answer_text(ctx, part, snprintf(part, sizeof(part), "%lld",
					      (long long)run.clock_ms / 1000));
	return redis.answer_text(ctx, part, snprintf(part, sizeof(part), "%lld",
						     (long long)run.clock_ms % 1000 * 1000));
}

int alike_open(struct redis_ctx *ctx)
{
	static const struct {
		const char *name;
		void (*alike)(struct redis_filter *filter);
	} changed[] = {
		{ "msetex", msetex }, { "increx", increx },
		{ "expire", expire }, { "pexpire", expire }, { "expireat", expire },
		{ "pexpireat", expire }, { "setex", setex }, { "psetex", setex }, { "set", set },
		{ "getex", getex }, { "restore", restore }, { "ttl", ttl }, { "pttl", ttl },
		{ "expiretime", ttl }, { "pexpiretime", ttl }, { "getset", get_and_change },
		{ "getdel", get_and_change }, { "copy", copy },
	};

	for (size_t i = 0; i < sizeof(changed) / sizeof(changed[0]); i++)
		command_named(changed[i].name)->alike = changed[i].alike;
	command_named("time")->alike = now;
	command_named("time")->in_scripts = true;
	return command_create(ctx, "paxos.ttl", answer_ttl, "readonly", 2) ||
	       command_create(ctx, "paxos.time", answer_time, "", 0) || fields_open(ctx);
}
