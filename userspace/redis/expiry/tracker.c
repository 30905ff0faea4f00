// SPDX-License-Identifier: GPL-2.0
/*
 * A countdown starts when this host applies the entry that sets the TTL, and runs on the steady
 * clock, so a wall clock that is wrong or jumps ends nothing early.  A countdown that began late,
 * as in a replay, is shortened once, as far as clocks.c allows.
 *
 * Every command that sets a TTL replaces the countdown, so it is correct whenever its key or field
 * has a TTL.  Otherwise it is stale and harmless.  Keyspace events remove the stale countdowns of
 * keys.  They do not name fields, so those are found by sweeping.
 */
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "../clients/changes.h"
#include "../commands/deadline.h"
#include "../log/read.h"
#include "../log/run.h"
#include "../server/call.h"
#include "../server/clock.h"
#include "../server/timer.h"
#include "clocks.h"
#include "expiry.h"
#include "remaining.h"
#include "saved.h"
#include "timeline.h"
#include "tracker.h"

#define SWEPT_PER_FIELD 2	/* checked for each new one, which bounds the share of stale ones */
#define SWEPT_PER_CALL 1024
#define CORRECTED_PER_STEP 2048

struct database {
	struct countdowns set[TRACKED_KINDS];
	size_t swept;		/* the position of the sweep in the heap of fields */
	size_t corrected[TRACKED_KINDS];	/* the same for the correction, in each heap */
};

struct end {
	int64_t at;		/* by the steady clock */
	bool confirmed;		/* the stored time is: see clocks.c */
};

/* The key that is being renamed, moved or copied. */
struct source {
	struct redis_string *key;
	int database;		/* -1 for COPY: the filter cannot see a script's database */
};

static struct {
	struct database *database;
	int databases;
	struct source source;
	struct redis_ctx *ctx;	/* separate, because call_ctx is in use during events */
	struct bytes name;	/* a buffer for name_of() */
	bool only_extend;
	uint64_t correction;	/* its timer */
	int64_t first_late;	/* the lowest stored time of a late countdown, or 0 */
	bool started;		/* the first correction has ended, or has proved impossible */
} tracker;

int tracker_databases(void)
{
	return tracker.databases;
}

struct countdowns *tracker_set(int database, enum tracked kind)
{
	if (database >= tracker.databases) {
		tracker.database = redis.realloc(tracker.database,
						 (database + 1) * sizeof(*tracker.database));
		while (tracker.databases <= database)
			tracker.database[tracker.databases++] = (struct database){ 0 };
	}
	return &tracker.database[database].set[kind];
}

static struct countdowns *set_for(int database, const struct redis_string *field)
{
	return tracker_set(database, field ? TRACKED_FIELDS : TRACKED_KEYS);
}

/* A field's countdown is named by the length of the key, the key and the field. */
static const void *name_of(const struct redis_string *key, const struct redis_string *field,
			   size_t *size)
{
	const char *text = redis.text(key, size);

	if (!field)
		return text;
	tracker.name.size = 0;
	bytes_put_block(&tracker.name, text, *size);
	text = redis.text(field, size);
	bytes_put(&tracker.name, text, *size);
	*size = tracker.name.size;
	return tracker.name.at;
}

struct countdown *tracker_find(int database, const struct redis_string *key,
			       const struct redis_string *field)
{
	size_t size;
	const void *name = name_of(key, field, &size);

	return countdown_find(set_for(database, field), name, size);
}

static struct redis_ctx *ctx_for(int database)
{
	tracker.ctx = tracker.ctx ?: redis.detached_ctx(call_ctx);
	redis.select_db(tracker.ctx, database);
	return tracker.ctx;
}

static int64_t stored_for(int database, struct redis_string *key, struct redis_string *field)
{
	return deadline_of(ctx_for(database), key, field);
}

struct target tracker_resolve(int database, enum tracked kind, const struct countdown *countdown)
{
	struct target target = { .key = countdown->name, .key_size = countdown->size };
	struct reader name = { .at = (const unsigned char *)target.key, .left = target.key_size };
	struct redis_string *key, *field = NULL;

	if (kind == TRACKED_FIELDS) {
		target.key = read_block(&name, &target.key_size);
		target.field = (const char *)name.at;
		target.field_size = name.left;
		field = redis.string(NULL, target.field, target.field_size);
	}
	key = redis.string(NULL, target.key, target.key_size);
	target.stored = stored_for(database, key, field);
	redis.free_string(NULL, key);
	if (field)
		redis.free_string(NULL, field);
	return target;
}

static void sweep(int database, size_t budget)
{
	struct countdowns *set = tracker_set(database, TRACKED_FIELDS);
	size_t *swept = &tracker.database[database].swept;

	for (size_t left = budget < set->count ? budget : set->count; left; left--) {
		struct countdown *countdown = set->heap[*swept %= set->count];

		if (tracker_resolve(database, TRACKED_FIELDS, countdown).stored)
			++*swept;
		else
			countdown_remove(set, countdown);
	}
}

void tracker_sweep(void)
{
	for (int database = 0; database < tracker.databases; database++)
		sweep(database, SWEPT_PER_CALL);
}

/* True if the set has more late countdowns. */
static bool correct_some(int database, enum tracked kind)
{
	struct countdowns *set = tracker_set(database, kind);
	size_t *next = &tracker.database[database].corrected[kind];

	for (size_t left = CORRECTED_PER_STEP; left && set->late; left--) {
		struct countdown *countdown = set->heap[++*next % set->count];
		int64_t stored, at;

		if (countdown->trust != TRUST_LATE)
			continue;
		stored = tracker_resolve(database, kind, countdown).stored;
		at = stored ? MIN(countdown->at, clocks_end(stored)) : countdown->at;
		countdown_set(set, countdown->name, countdown->size, at, TRUST_CONFIRMED);
		expiry_expect(at);
	}
	return set->late;
}

static void continue_correction(struct redis_ctx *ctx, void *user)
{
	tracker_correct();
}

void tracker_correct(void)
{
	for (int i = 0; clocks_agree() && i < tracker.databases * TRACKED_KINDS; i++) {
		if (correct_some(i / TRACKED_KINDS, i % TRACKED_KINDS)) {
			timer_restart(&tracker.correction, 1, continue_correction);
			return;
		}
	}
	if (!tracker.started && !clocks_undecided()) {
		tracker.started = true;
		read_all();
	}
}

bool tracker_in_doubt(void)
{
	return !tracker.started && tracker.first_late &&
	       tracker.first_late - DEADLINE_SHIFT <= clock_wall_ms();
}

static void start(int database, const struct redis_string *key, const struct redis_string *field,
		  int64_t stored, struct end end)
{
	enum trust trust = end.confirmed ? TRUST_CONFIRMED : TRUST_NONE;
	size_t size;
	const void *name = name_of(key, field, &size);

	if (end.confirmed && clocks_agree()) {
		end.at = MIN(end.at, clocks_end(stored));
	} else if (end.confirmed) {
		trust = TRUST_LATE;
		tracker.first_late = MIN(tracker.first_late ?: stored, stored);
	}
	countdown_set(set_for(database, field), name, size, end.at, trust);
	expiry_expect(end.at);
}

/* By the current entry.  The steady clock rounds down, so add a millisecond. */
static struct end when_set(int64_t stored)
{
	return (struct end){
		stored - DEADLINE_SHIFT - run.clock_ms + timeline_applied() + 1, run.confirmed,
	};
}

/* @other may be NULL. */
static struct end not_before(struct end end, const struct countdown *other)
{
	if (!other)
		return end;
	return (struct end){ MAX(end.at, other->at), end.confirmed && other->trust != TRUST_NONE };
}

/*
 * The source's countdown continues, because another host's clock may have set the time.  The
 * destination has already dropped its own, so it cannot be mistaken for a source of the same name.
 */
static struct end when_moved(struct redis_string *field, int64_t stored)
{
	const struct source *source = &tracker.source;
	struct end end = { INT64_MIN, true };
	struct countdown *from;

	if (source->key && source->database >= 0) {
		from = tracker_find(source->database, source->key, field);
		end = not_before(end, from);
		countdown_remove(set_for(source->database, field), from);
	}
	for (int i = 0; source->key && source->database < 0 && i < tracker.databases; i++) {
		from = tracker_find(i, source->key, field);
		if (from && stored_for(i, source->key, field) == stored)
			end = not_before(end, from);
	}
	return end.at > INT64_MIN ? end : when_set(stored);
}

enum origin { ORIGIN_SET, ORIGIN_MOVED, ORIGIN_LOADED };

static void track(int database, struct redis_string *key, struct redis_string *field,
		  int64_t stored, enum origin origin)
{
	struct end end;

	if (stored <= DEADLINE_SHIFT || origin == ORIGIN_MOVED)
		countdown_remove(set_for(database, field), tracker_find(database, key, field));
	if (stored <= DEADLINE_SHIFT)
		return;
	if (origin == ORIGIN_LOADED) {
		end = (struct end){ saved_end(stored), saved_is_confirmed(stored) };
	} else {
		changes_ttl(database, key, stored);
		if (origin == ORIGIN_SET)
			remaining_note(stored);
		end = origin == ORIGIN_MOVED ? when_moved(field, stored) : when_set(stored);
	}
	if (tracker.only_extend)
		end = not_before(end, tracker_find(database, key, field));
	start(database, key, field, stored, end);
}

void tracker_only_extend(bool on)
{
	tracker.only_extend = on;
}

void tracker_set_key(int database, struct redis_string *key, int64_t stored)
{
	track(database, key, NULL, stored, ORIGIN_SET);
}

void tracker_set_fields(int database, const struct hash_fields *fields, bool only_extend)
{
	struct end end = when_set(fields->stored);

	for (size_t i = 0; i < fields->count; i++) {
		const struct countdown *old = tracker_find(database, fields->key, fields->names[i]);

		start(database, fields->key, fields->names[i], fields->stored,
		      only_extend ? not_before(end, old) : end);
	}
	if (fields->count) {
		changes_ttl(database, fields->key, fields->stored);
		remaining_note(fields->stored);
	}
	sweep(database, SWEPT_PER_FIELD * fields->count);
}

/* A whole value arrives.  The name of a key that is being loaded is on the stack: open a copy. */
static void track_value(struct redis_ctx *ctx, const struct redis_string *name, enum origin origin)
{
	struct redis_string *key = redis.string_copy(NULL, name);
	int database = redis.selected_db(ctx);
	size_t times = 0, fields = 0;
	struct hash_fields **all = hash_has_deadlines() ? hash_all(ctx, key, &times) : NULL;

	track(database, key, NULL, deadline_of(ctx, key, NULL), origin);
	for (size_t i = 0; i < times; i++) {
		for (size_t j = 0; j < all[i]->count; j++, fields++)
			track(database, key, all[i]->names[j], all[i]->stored, origin);
		hash_free(all[i]);
	}
	if (origin != ORIGIN_LOADED)
		sweep(database, SWEPT_PER_FIELD * fields);
	free(all);
	redis.free_string(NULL, key);
}

static void remember_source(int database, const struct redis_string *key)
{
	if (tracker.source.key)
		redis.free_string(NULL, tracker.source.key);
	tracker.source = (struct source){ key ? redis.string_copy(NULL, key) : NULL, database };
}

void tracker_copying(const struct redis_string *source)
{
	remember_source(-1, source);
}

void tracker_event(struct redis_ctx *ctx, int type, const char *event, struct redis_string *key)
{
	int database = redis.selected_db(ctx);
	const char *suffix = type & REDIS_NOTIFY_GENERIC ? strrchr(event, '_') ?: event : "";
	bool deleted = type & REDIS_NOTIFY_EXPIRED || !strcmp(event, "del");
	struct countdown *countdown;

	if (type & REDIS_NOTIFY_LOADED) {
		track_value(ctx, key, ORIGIN_LOADED);
	} else if (!strcmp(suffix, "expire")) {
		tracker_set_key(database, key, deadline_of(ctx, key, NULL));
	} else if (!strcmp(suffix, "restore")) {
		track_value(ctx, key, ORIGIN_SET);
	} else if (!strcmp(suffix, "_from")) {
		remember_source(database, key);
	} else if (!strcmp(suffix, "_to")) {
		track_value(ctx, key, ORIGIN_MOVED);
		remember_source(-1, NULL);
	} else if (deleted || *suffix || !strcmp(event, "set") || strstr(event, "store")) {
		countdown = tracker_find(database, key, NULL);
		if (countdown && (deleted || !deadline_of(ctx, key, NULL)))
			countdown_remove(set_for(database, NULL), countdown);
	}
}

void tracker_flushed(int database, bool async)
{
	for (int i = 0; i < tracker.databases; i++)
		for (int kind = 0; kind < TRACKED_KINDS && (database < 0 || i == database); kind++)
			countdowns_clear(tracker_set(i, kind), async);
}

void tracker_swapped(int first, int second)
{
	struct database other;

	tracker_set(first > second ? first : second, TRACKED_KEYS);
	other = tracker.database[first];
	tracker.database[first] = tracker.database[second];
	tracker.database[second] = other;
}

size_t tracker_count(void)
{
	size_t count = 0;

	for (int i = 0; i < tracker.databases; i++)
		count += tracker_set(i, TRACKED_KEYS)->count +
			 tracker_set(i, TRACKED_FIELDS)->count;
	return count;
}
