// SPDX-License-Identifier: GPL-2.0
/*
 * Runs consecutive SET commands as one MSET, which has the same effect at half the cost.  If they
 * have TTLs, those are set afterwards through the module API.
 */
#include <strings.h>

#include "../clients/command.h"
#include "../clients/keys.h"
#include "../commands/deadline.h"
#include "../divergence/check.h"
#include "../expiry/tracker.h"
#include "../migrate/import.h"
#include "../server/call.h"
#include "entry.h"
#include "profile.h"
#include "rules.h"
#include "run.h"
#include "series.h"
#include "sets.h"

#define SETS_MAX 128		/* their keys stay in the CPU's cache until the TTLs are set */
#define SETS_MIN 2
#define SETS_MIN_IN_EXEC 16	/* MONITOR shows an ordinary transaction as it is */
#define WORDS_MAX 5
#define TTL_DIGITS_MAX 11

struct word {
	const char *text;
	size_t size;
};

struct set {
	uint32_t operation, database, words;
	struct word key, value;
	int64_t stored;		/* its expiry time, or 0 */
};

static bool is(struct word word, const char *name)
{
	return word.size == strlen(name) && !strncasecmp(word.text, name, word.size);
}

/* 0 unless it is an ordinary positive number. */
static int64_t stored_after(struct word ttl, int64_t unit_ms)
{
	int64_t number = 0;

	if (!ttl.size || ttl.size > TTL_DIGITS_MAX || ttl.text[0] == '0')
		return 0;
	for (size_t i = 0; i < ttl.size; i++) {
		if (ttl.text[i] < '0' || ttl.text[i] > '9')
			return 0;
		number = 10 * number + ttl.text[i] - '0';
	}
	return deadline_stored(run.clock_ms + number * unit_ms);
}

/* SET key value [EX|PX time], or SETEX key time value. */
static bool read_set(struct reader *reader, struct set *set)
{
	struct word word[WORDS_MAX];
	uint32_t words;

	set->database = read_u32(reader);
	words = read_u32(reader);
	if (words < 3 || words > WORDS_MAX)
		return false;
	for (uint32_t i = 0; i < words; i++)
		word[i].text = read_block(reader, &word[i].size);
	if (reader->bad || !is(word[0], words == 4 ? "setex" : "set"))
		return false;
	set->words = words;
	set->key = word[1];
	set->value = word[words == 4 ? 3 : 2];
	set->stored = 0;
	if (words == 4)
		set->stored = stored_after(word[2], 1000);
	else if (words == 5 && (is(word[3], "ex") || is(word[3], "px")))
		set->stored = stored_after(word[4], is(word[3], "ex") ? 1000 : 1);
	return words == 3 || set->stored;
}

uint32_t sets_read_form(struct reader *reader)
{
	struct set set;

	return read_set(reader, &set) ? 1 << set.words : 0;
}

static bool read_operation(struct reader *reader, struct set *set)
{
	struct reader operation = { 0 };

	operation.at = (const unsigned char *)read_block(reader, &operation.left);
	set->operation = operation.at ? read_u32(&operation) : 0;
	return (set->operation & ~(OPERATION_RULES | OPERATION_PROFILE | OPERATION_SERIES)) ==
	       OPERATION_COMMAND && !read_u32(&operation) && read_set(&operation, set);
}

static bool is_alike(const struct set *a, const struct set *b)
{
	return a->operation == b->operation && a->database == b->database &&
	       !a->stored == !b->stored;
}

static void set_ttl(const struct set *set, struct redis_string *name)
{
	struct redis_key *key = redis.open_key(call_ctx, name, REDIS_WRITE);

	redis.set_key_deadline(key, set->stored);
	redis.close_key(key);
	tracker_set_key(set->database, name, set->stored);
	keys_notify_ttl(name);
}

static bool execute(const struct set *sets, uint32_t count)
{
	struct redis_string *argv[1 + 2 * SETS_MAX], *keys[SETS_MAX];
	struct redis_reply *reply;
	bool done;

	argv[0] = redis.string(NULL, "MSET", 4);
	for (uint32_t i = 0; i < count; i++) {
		argv[1 + 2 * i] = redis.string(NULL, sets[i].key.text, sets[i].key.size);
		argv[2 + 2 * i] = redis.string(NULL, sets[i].value.text, sets[i].value.size);
		keys[i] = argv[1 + 2 * i];
		redis.retain_string(NULL, keys[i]);
	}
	keys_get_ttls = sets->stored;
	reply = run_call(CALL_ENTRY, sets->database, argv, 1 + 2 * count, false);
	keys_get_ttls = false;
	done = redis.reply_type(reply) != REDIS_REPLY_ERROR;
	if (done)
		check_note(NULL, reply);
	redis.free_reply(reply);
	for (uint32_t i = 0; i < count; i++) {
		if (done && sets->stored)
			set_ttl(&sets[i], keys[i]);
		redis.free_string(NULL, keys[i]);
	}
	return done;
}

/* The ordinary way reports whatever stands against any of these commands. */
static bool is_usable(void)
{
	static const char *const names[] = { "-mset", "-set", "-setex" };

	for (size_t i = 0; i < sizeof(names) / sizeof(names[0]); i++)
		if (command_named(names[i] + 1)->absent || profile_has(&profile_current, names[i]))
			return false;
	return !import_reason();
}

uint32_t sets_run(struct reader *reader, uint32_t most, bool in_exec)
{
	struct reader next = *reader, end = next;
	struct set sets[SETS_MAX];
	uint32_t count = 0;

	for (; count < most && count < SETS_MAX; count++, end = next) {
		sets[count].operation = 0;
		if (!(in_exec ? read_set : read_operation)(&next, &sets[count]) ||
		    !is_alike(sets, &sets[count]))
			break;
	}
	if (count < (in_exec ? SETS_MIN_IN_EXEC : SETS_MIN) || !is_usable())
		return 0;
	if (!in_exec && !series_begin(sets->operation))
		return 0;
	if (!in_exec)
		rules_note_operation(sets->operation);
	if (!execute(sets, count))
		return 0;
	*reader = end;
	return count;
}
