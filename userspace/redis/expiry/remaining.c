// SPDX-License-Identifier: GPL-2.0
/*
 * A remaining TTL is the stored expiry time minus the wall clock, or in the log, minus the entry's
 * timestamp.
 *
 * The rest of this file executes the operations of module 0.4.0, which carry their proposer's
 * countdown for each key and hash field that they name.  A TTL that was set after the last slot
 * which that host had applied counts as whole.  The table of recent TTLs decides results, so its
 * size and hash are part of rules 4.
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
	if (run.rules == 4)
		*recent_of(stored) = (struct recent){
			stored, stored - DEADLINE_SHIFT - run.clock_ms, run.slot,
		};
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

int64_t remaining_ms(int64_t stored)
{
	bool logged = call_mode == CALL_ENTRY || call_mode == CALL_SCRIPT;
	int64_t measured = logged ? measured_ms(stored) : -1;
	int64_t now = logged ? run.clock_ms : clock_wall_ms();

	return measured >= 0 ? measured : MAX(stored - DEADLINE_SHIFT - now, 0);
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
