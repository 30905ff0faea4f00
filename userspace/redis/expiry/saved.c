// SPDX-License-Identifier: GPL-2.0
/*
 * A snapshot has each key's stored expiry time, by the wall clock of the host that set it.  The
 * module adds the wall time of the save, from which the loader computes what is left.  Times by a
 * clock that is far from this host's are exceptions, which are listed with what is left of them.
 *
 * A second list has the times that are not confirmed.  Without that list, none is confirmed.
 */
#include <stdlib.h>

#include "../commands/deadline.h"
#include "../server/clock.h"
#include "../snapshot/extra.h"
#include "clocks.h"
#include "saved.h"
#include "timeline.h"
#include "tracker.h"

#define CLOCKS_MS 1000		/* by which wall clocks ordinarily differ */

/* Snapshots have an array of these, sorted by @stored, in the host's byte order. */
struct exception {
	int64_t stored;
	int64_t left_ms;
};

struct summary {
	int64_t wall_ms;	/* no ordinary countdown ends later than this clock suggests */
	struct exception *exceptions;
	size_t count;
};

struct saving {
	int64_t steady_ms, wall_ms;
	struct bytes found;	/* the exceptions, unsorted */
	struct summary summary;
};

static struct summary loaded;
static struct bytes unconfirmed;	/* sorted stored times, in the host's byte order */

/* For stored times, and for exceptions, which begin with one. */
static int by_stored(const void *left, const void *right)
{
	const int64_t *a = left, *b = right;

	return (*a > *b) - (*a < *b);
}

static struct exception *exception_for(const struct summary *summary, int64_t stored)
{
	const struct exception wanted = { .stored = stored };

	return summary->count ? bsearch(&wanted, summary->exceptions, summary->count,
					sizeof(wanted), by_stored) : NULL;
}

static void classify(struct saving *saving, struct exception each)
{
	int64_t setter_ms = each.stored - DEADLINE_SHIFT - each.left_ms;

	if (llabs(setter_ms - saving->wall_ms) > CLOCKS_MS)
		bytes_put(&saving->found, &each, sizeof(each));
	else if (setter_ms < saving->summary.wall_ms)
		saving->summary.wall_ms = setter_ms;
}

/* The loader applies an exception to every key with its stored time, so it takes the longest. */
static void lengthen(struct saving *saving, struct exception each)
{
	struct exception *listed = exception_for(&saving->summary, each.stored);

	if (listed && listed->left_ms < each.left_ms)
		*listed = each;
}

static void visit_all(struct saving *saving, void (*visit)(struct saving *, struct exception))
{
	for (int i = 0; i < tracker_databases() * TRACKED_KINDS; i++) {
		int database = i / TRACKED_KINDS, kind = i % TRACKED_KINDS;
		const struct countdowns *set = tracker_set(database, kind);

		for (size_t j = 0; j < set->count; j++) {
			struct exception each = {
				.stored = tracker_resolve(database, kind, set->heap[j]).stored,
				.left_ms = set->heap[j]->at - saving->steady_ms,
			};

			if (each.stored)
				visit(saving, each);
		}
	}
}

void saved_write(struct redis_io *io)
{
	/* The loader counts from this time, so a later one would end the keys early. */
	struct saving saving = { .steady_ms = timeline_saving() };
	struct summary *summary = &saving.summary;
	struct exception *all;
	size_t found;

	saving.wall_ms = clock_wall_ms() - (clock_steady_ms() - saving.steady_ms);
	summary->wall_ms = saving.wall_ms;
	visit_all(&saving, classify);
	all = (struct exception *)saving.found.at;
	found = saving.found.size / sizeof(*all);
	if (found) {
		qsort(all, found, sizeof(*all), by_stored);
		for (size_t i = 0; i < found; i++)
			if (!summary->count || all[i].stored != all[summary->count - 1].stored)
				all[summary->count++] = all[i];
		summary->exceptions = all;
		visit_all(&saving, lengthen);
	}
	redis.save_unsigned(io, summary->wall_ms);
	redis.save_text(io, all ? (const char *)all : "", summary->count * sizeof(*all));
	bytes_free(&saving.found);
}

void saved_read(struct redis_io *io)
{
	size_t size;

	redis.free(loaded.exceptions);
	loaded.wall_ms = redis.load_unsigned(io);
	loaded.exceptions = (struct exception *)redis.load_text(io, &size);
	loaded.count = size / sizeof(*loaded.exceptions);
}

int64_t saved_end(int64_t stored)
{
	const struct exception *listed = exception_for(&loaded, stored);

	return timeline_saved() +
	       (listed ? listed->left_ms : stored - DEADLINE_SHIFT - loaded.wall_ms);
}

void saved_release(void)
{
	redis.free(loaded.exceptions);
	loaded = (struct summary){ 0 };
	bytes_free(&unconfirmed);
}

static void save_unconfirmed(struct bytes *bytes)
{
	bytes_put_u64(bytes, 0);	/* no key has this time; an empty list would mean no list */
	for (int i = 0; i < tracker_databases() * TRACKED_KINDS; i++) {
		int database = i / TRACKED_KINDS, kind = i % TRACKED_KINDS;
		const struct countdowns *set = tracker_set(database, kind);

		for (size_t j = 0; j < set->count; j++) {
			int64_t stored;

			if (set->heap[j]->trust != TRUST_NONE)
				continue;
			stored = tracker_resolve(database, kind, set->heap[j]).stored;
			if (!clocks_confirm(stored, set->heap[j]->at))
				bytes_put(bytes, &stored, sizeof(stored));
		}
	}
	if (bytes->size / sizeof(int64_t) > tracker_count())
		bytes->size = 0;
	qsort(bytes->at, bytes->size / sizeof(int64_t), sizeof(int64_t), by_stored);
}

static void load_unconfirmed(struct reader *reader)
{
	bytes_free(&unconfirmed);
	if (reader->left)
		bytes_put(&unconfirmed, reader->at, reader->left);
}

bool saved_is_confirmed(int64_t stored)
{
	size_t count = unconfirmed.size / sizeof(stored);

	return count && !bsearch(&stored, unconfirmed.at, count, sizeof(stored), by_stored);
}

void saved_open(void)
{
	static struct extra extra = {
		.name = "paxos-unconfirmed", .save = save_unconfirmed, .load = load_unconfirmed,
	};

	extra_register(&extra);
}
