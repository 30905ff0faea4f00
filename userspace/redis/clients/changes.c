// SPDX-License-Identifier: GPL-2.0
/*
 * Both tables decide the results of log entries, so their sizes and hashes are part of the format.
 *
 * Under rules 1 and 2, keys share the places of one table, and a busy key hides its neighbors.
 * Under rules 3, each bucket of a second table remembers its WAYS most recent subjects.  An answer
 * is then wrong only if that many others in the bucket changed after the slot in question.
 */
#include <string.h>

#include "../log/run.h"
#include "../snapshot/extra.h"
#include "changes.h"

#define PLACES 65536
#define BUCKET_BITS 14
#define WAYS 4
#define FNV_BASIS 0xcbf29ce484222325
#define FNV_PRIME 0x100000001b3
#define GOLDEN_RATIO 0x9e3779b97f4a7c15

struct change {
	uint64_t subject;
	uint64_t slot;
};

static uint64_t changed[PLACES], all_changed;

/* Only operations of rules 3 add to it, because a host may have run an older module before. */
static struct {
	struct change bucket[1 << BUCKET_BITS][WAYS];	/* the most recent first */
	uint64_t floor;		/* the last slot in which another operation changed anything */
} __attribute__((aligned(64))) recent;

static uint64_t hash_of(int database, const struct redis_string *key)
{
	uint64_t hash = FNV_BASIS ^ (unsigned int)database;
	size_t size;
	const char *text = redis.text(key, &size);

	for (size_t i = 0; i < size; i++)
		hash = (hash ^ (unsigned char)text[i]) * FNV_PRIME;
	return hash;
}

/* In the hash alone, the database and the first byte of the name can cancel out. */
static uint64_t subject_of(int database, const struct redis_string *key)
{
	return hash_of(database, key) + database;
}

static uint64_t subject_of_ttl(int database, const struct redis_string *key, int64_t stored)
{
	return subject_of(database, key) ^ stored * GOLDEN_RATIO;
}

static uint64_t subject_of_swap(int database)
{
	return ~(uint64_t)database;
}

static uint32_t place_of(uint64_t hash)
{
	return (hash ^ hash >> 32) % PLACES;
}

uint32_t changes_place(int database, const struct redis_string *key)
{
	return place_of(hash_of(database, key));
}

static struct change *bucket_of(uint64_t subject)
{
	return recent.bucket[(subject ^ subject >> 32) * GOLDEN_RATIO >> (64 - BUCKET_BITS)];
}

/* The subject's own way, or else the oldest, whose slot is no earlier than the subject's was. */
static struct change *way_of(uint64_t subject)
{
	struct change *way = bucket_of(subject), *last = way + WAYS - 1;

	while (way < last && way->subject != subject)
		way++;
	return way;
}

static void note(uint64_t subject)
{
	struct change *bucket = bucket_of(subject);

	if (run.rules < 3) {
		recent.floor = run.slot;
		return;
	}
	memmove(bucket + 1, bucket, (way_of(subject) - bucket) * sizeof(*bucket));
	bucket[0] = (struct change){ subject, run.slot };
}

/* A swap of its database may have changed any subject. */
static bool is_noted_since(int database, uint64_t subject, uint64_t slot)
{
	return recent.floor > slot || way_of(subject)->slot > slot ||
	       way_of(subject_of_swap(database))->slot > slot;
}

void changes_key(int database, const struct redis_string *key)
{
	uint64_t subject = subject_of(database, key);

	changed[place_of(subject - database)] = run.slot;
	note(subject);
}

void changes_ttl(int database, const struct redis_string *key, int64_t stored)
{
	if (run.rules >= 3)
		note(subject_of_ttl(database, key, stored));
}

void changes_flushed(void)
{
	all_changed = run.slot;
	if (run.rules < 3)
		recent.floor = run.slot;
}

void changes_swapped(int first, int second)
{
	all_changed = run.slot;
	note(subject_of_swap(first));
	note(subject_of_swap(second));
}

bool changes_maybe_since(int database, const struct redis_string *key, uint64_t slot)
{
	return changed[changes_place(database, key)] > slot || all_changed > slot;
}

bool changes_since(int database, const struct redis_string *key, uint64_t slot, bool existed,
		   bool exists)
{
	if (run.rules < 3)
		return changed[changes_place(database, key)] > slot ||
		       (existed ? all_changed > slot : exists);
	/* A flush is not noted, but whatever brings the key back afterwards is. */
	return existed != exists || is_noted_since(database, subject_of(database, key), slot);
}

bool changes_ttl_since(int database, const struct redis_string *key, int64_t stored, uint64_t slot)
{
	return is_noted_since(database, subject_of_ttl(database, key, stored), slot);
}

void changes_save(struct redis_io *io)
{
	redis.save_unsigned(io, all_changed);
	redis.save_text(io, (const char *)changed, sizeof(changed));
}

void changes_load(struct redis_io *io)
{
	size_t size;
	char *text;

	all_changed = redis.load_unsigned(io);
	text = redis.load_text(io, &size);
	if (size == sizeof(changed))
		memcpy(changed, text, size);
	redis.free(text);
}

static void save_recent(struct bytes *bytes)
{
	bytes_put(bytes, &recent, sizeof(recent));
}

/* An older module has executed no operation of rules 3.  changes_load() has already run. */
static void load_recent(struct reader *reader)
{
	if (reader->left == sizeof(recent)) {
		memcpy(&recent, reader->at, sizeof(recent));
		return;
	}
	memset(&recent, 0, sizeof(recent));
	recent.floor = all_changed;
	for (size_t i = 0; i < PLACES; i++)
		recent.floor = changed[i] > recent.floor ? changed[i] : recent.floor;
}

void changes_open(void)
{
	static struct extra extra = {
		.name = "paxos-changes", .save = save_recent, .load = load_recent,
	};

	extra_register(&extra);
}
