// SPDX-License-Identifier: GPL-2.0
/*
 * A stored expiry time comes from the clock of one host, and an entry's time from that of another,
 * so their difference can be too small.  A script that extends a lock would then shorten it.
 *
 * Instead, the client's host reads its countdown for each key that the operation names.  A TTL that
 * was set after the last slot which that host had applied counts as whole.  Both can only be too
 * long.  The table of recent TTLs decides results, so its size and hash are part of rules 4.
 */
#include <string.h>
#include <sys/param.h>

#include "../commands/deadline.h"
#include "../log/entry.h"
#include "../log/run.h"
#include "../server/clock.h"
#include "../snapshot/extra.h"
#include "remaining.h"
#include "tracker.h"

#define RECENT_BITS 12
#define GOLDEN_RATIO 0x9e3779b97f4a7c15
#define MEASURED_BYTES 16384	/* each measurement has a stored time and the ms that remain */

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

static void measure(int database, const char *name, size_t size, void *user)
{
	const struct countdown *countdown;
	struct bytes *measured = user;

	if (database >= tracker_databases() || measured->size == MEASURED_BYTES)
		return;
	countdown = countdown_find(tracker_set(database, TRACKED_KEYS), name, size);
	if (!countdown)
		return;
	bytes_put_u64(measured, tracker_resolve(database, TRACKED_KEYS, countdown).stored);
	/* A countdown includes a millisecond for rounding. */
	bytes_put_u64(measured, countdown->at - 1 - clock_steady_ms());
}

void remaining_attach(struct bytes *operation)
{
	struct bytes measured = { 0 };

	entry_visit_arguments(operation, measure, &measured);
	bytes_put_u64(operation, run_applied());
	bytes_put(operation, measured.at, measured.size);
	bytes_put_u32(operation, sizeof(uint64_t) + measured.size);
	bytes_free(&measured);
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

int64_t remaining_ms(int64_t stored)
{
	const struct recent *set = recent_of(stored);
	struct reader reader = current.measured;
	int64_t longest = -1;

	if (set->stored == stored && set->slot > current.applied)
		return MAX(set->ttl_ms, 0);
	while (reader.left && !reader.bad) {
		int64_t its = read_u64(&reader), ms = read_u64(&reader);

		if (its == stored)
			longest = MAX(longest, MAX(ms, 0));
	}
	return longest;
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
