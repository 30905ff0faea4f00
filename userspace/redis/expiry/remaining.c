// SPDX-License-Identifier: GPL-2.0
/*
 * A stored expiry time comes from the clock of one host, and an entry's time from that of another,
 * so their difference can be too small.  A script that extends a lock would then shorten it.
 *
 * Instead, a read uses this host's countdown.  For an operation of the log, the client's host reads
 * its countdown for each key and hash field that the operation names.  A TTL that was set after the
 * last slot which that host had applied counts as whole.  All of these can only be too long.  The
 * table of recent TTLs decides results, so its size and hash are part of rules 4.
 */
#include <string.h>
#include <sys/param.h>

#include "../clients/keys.h"
#include "../commands/deadline.h"
#include "../log/entry.h"
#include "../log/run.h"
#include "../server/call.h"
#include "../server/clock.h"
#include "../snapshot/extra.h"
#include "remaining.h"
#include "tracker.h"

#define RECENT_BITS 12
#define GOLDEN_RATIO 0x9e3779b97f4a7c15
#define MEASURED_BYTES 16384	/* each measurement has a stored time and the ms that remain */
#define HASHES_MAX 4		/* in one operation, whose later arguments may name their fields */

static struct recent {
	int64_t stored, ttl_ms;
	uint64_t slot;
} recent[1 << RECENT_BITS];

static struct {
	struct reader measured;
	uint64_t applied;	/* by its proposer; UINT64_MAX if it has no measurements */
} current;

static struct recent *recent_of(int64_t stored)
{
	return &recent[stored * GOLDEN_RATIO >> (64 - RECENT_BITS)];
}

void remaining_note(int64_t stored)
{
	if (run.rules >= 4)
		*recent_of(stored) = (struct recent){
			stored, stored - DEADLINE_SHIFT - run.clock_ms, run.slot,
		};
}

/* A countdown includes a millisecond for rounding. */
static int64_t counted_ms(const struct countdown *countdown)
{
	return MAX(countdown->at - 1 - clock_steady_ms(), 0);
}

struct measuring {
	struct bytes measured;
	struct redis_string *hash[HASHES_MAX];	/* the latest arguments that have expiring fields */
	size_t hashes;
};

static void measure(struct bytes *measured, int database, enum tracked kind,
		    const struct countdown *countdown)
{
	if (!countdown || measured->size == MEASURED_BYTES)
		return;
	bytes_put_u64(measured, tracker_resolve(database, kind, countdown).stored);
	bytes_put_u64(measured, counted_ms(countdown));
}

static void measure_fields(struct measuring *measuring, int database, struct redis_string *name)
{
	struct redis_string **hash = measuring->hash;

	for (size_t i = 0; i < MIN(measuring->hashes, HASHES_MAX); i++)
		measure(&measuring->measured, database, TRACKED_FIELDS,
			tracker_find(database, hash[i], name));
	if (!tracker_has_fields(database, name))
		return;
	hash += measuring->hashes++ % HASHES_MAX;
	if (*hash)
		redis.free_string(NULL, *hash);
	*hash = redis.string_copy(NULL, name);
}

static void measure_argument(int database, const char *text, size_t size, void *user)
{
	struct measuring *measuring = user;
	const struct countdowns *fields;
	struct redis_string *name;

	if (database >= tracker_databases())
		return;
	measure(&measuring->measured, database, TRACKED_KEYS,
		countdown_find(tracker_set(database, TRACKED_KEYS), text, size));
	fields = tracker_set(database, TRACKED_FIELDS);
	if (!fields->count || size > fields->longest)
		return;
	name = redis.string(NULL, text, size);
	measure_fields(measuring, database, name);
	redis.free_string(NULL, name);
}

void remaining_attach(struct bytes *operation)
{
	struct measuring measuring = { 0 };
	struct bytes *measured = &measuring.measured;

	entry_visit_arguments(operation, measure_argument, &measuring);
	for (size_t i = 0; i < MIN(measuring.hashes, HASHES_MAX); i++)
		redis.free_string(NULL, measuring.hash[i]);
	bytes_put_u64(operation, run_applied());
	bytes_put(operation, measured->at, measured->size);
	bytes_put_u32(operation, sizeof(uint64_t) + measured->size);
	bytes_free(measured);
}

void remaining_begin(uint32_t operation, struct reader *reader)
{
	uint32_t size;

	current.measured = (struct reader){ 0 };
	current.applied = UINT64_MAX;
	if (!(operation & OPERATION_TTLS) || reader->left < sizeof(size))
		return;
	reader->left -= sizeof(size);
	size = read_u32(&(struct reader){ .at = reader->at + reader->left, .left = sizeof(size) });
	if (size > reader->left)
		return;
	reader->left -= size;
	current.measured = (struct reader){ .at = reader->at + reader->left, .left = size };
	current.applied = read_u64(&current.measured);
}

/* Negative if the current operation has no measurement. */
static int64_t measured_ms(int64_t stored)
{
	const struct recent *set = recent_of(stored);
	struct reader reader = current.measured;
	int64_t longest = -1;

	/* A faster clock may have given another key this time, so the measurements still count. */
	if (set->stored == stored && set->slot > current.applied)
		longest = MAX(set->ttl_ms, 0);
	while (reader.left && !reader.bad) {
		int64_t its = read_u64(&reader), ms = read_u64(&reader);

		if (its == stored)
			longest = MAX(longest, MAX(ms, 0));
	}
	return longest;
}

int64_t remaining_ms(struct redis_ctx *ctx, const struct redis_string *key,
		     const struct redis_string *field, int64_t stored)
{
	const struct countdown *countdown;
	int64_t ms;

	if (call_mode == CALL_ENTRY || call_mode == CALL_SCRIPT) {
		ms = measured_ms(stored);
		return ms >= 0 ? ms : MAX(stored - DEADLINE_SHIFT - run.clock_ms, 0);
	}
	countdown = tracker_find(redis.selected_db(ctx), key, field);
	return countdown ? counted_ms(countdown) :
			   MAX(stored - DEADLINE_SHIFT - clock_wall_ms(), 0);
}

static bool accepts(enum comparison comparison, int64_t wanted, int64_t stored)
{
	return comparison == COMPARISON_GREATER ? wanted > stored : wanted < stored;
}

void remaining_align(struct redis_ctx *ctx, struct redis_string *key, struct redis_string *field,
		     enum comparison comparison, int64_t wanted)
{
	int64_t stored = deadline_of(ctx, key, field), ms = stored ? measured_ms(stored) : -1;
	long long aligned = ms >= 0 && ms < DEADLINE_SHIFT ? deadline_stored(run.clock_ms + ms) : 0;
	struct hash_fields *fields;

	if (!aligned || accepts(comparison, wanted, stored) == accepts(comparison, wanted, aligned))
		return;
	keys_mute();
	if (field) {
		call_free(call_plain(ctx, "HPEXPIREAT", "Eslccs", key, aligned, "FIELDS", "1",
				     field));
		fields = hash_make(key, aligned, 1);
		fields->names[fields->count++] = redis.string_copy(NULL, field);
		if (hash_keep(ctx, fields, HASH_WITH_DEADLINE))
			tracker_set_fields(redis.selected_db(ctx), fields, false);
		hash_free(fields);
	} else {
		call_free(call_plain(ctx, "PEXPIREAT", "Esl", key, aligned));
	}
	keys_unmute();
}

static void save(struct bytes *bytes)
{
	bytes_put(bytes, recent, sizeof(recent));
}

static void load(struct reader *reader)
{
	if (reader->left == sizeof(recent))
		memcpy(recent, reader->at, sizeof(recent));
	else
		memset(recent, 0, sizeof(recent));
}

void remaining_open(void)
{
	static struct extra extra = { .name = "paxos-ttls", .save = save, .load = load };

	extra_register(&extra);
}
