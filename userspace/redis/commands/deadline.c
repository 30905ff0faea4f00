// SPDX-License-Identifier: GPL-2.0
/*
 * Keys, and fields of hashes, whose time is up.
 *
 * Every host has a heap of all deadlines, counted from the entry that set them by its own steady
 * clock: a wall clock that is wrong, or jumps, ends nothing early.  The leader's host proposes that
 * a key is due, if its deadline is still the same; another does if nobody has for a while.  Until
 * that is executed, the key is there, for everybody.  A restarted server takes the time that has
 * passed from timeline.c.  Its keys may end later, but never earlier.
 *
 * What is stored is by the wall clock of the host that set it.  If that is far from this host's, a
 * deadline that is met again, with a key that was moved or loaded, does not say how long is left.
 * So it is looked for among those that are known, and snapshots have what is left of such ones.
 */
#include <stdlib.h>
#include <string.h>

#include "../server/host.h"
#include "../server/call.h"
#include "../server/clock.h"
#include "../stats.h"
#include "deadline.h"
#include "../log/entry.h"
#include "../log/log.h"
#include "../log/write.h"
#include "../log/run.h"
#include "latest.h"
#include "timeline.h"

#define OTHERS_MS 3000		/* that who does not lead leaves to the leader */
#define LOOK_MS 1000		/* between looks at who leads */
#define DUE_MAX 1000		/* proposed at once */
#define TIDY_MIN 4096		/* entries of the heap, before old ones are looked for */
#define CLOCKS_MS 1000		/* that wall clocks may differ by, as a rule */

struct due {
	int64_t at;		/* by this host's steady clock */
	int64_t stored;		/* the deadline as Redis has it */
	struct latest *latest;
	int database;
	bool of_fields;
	union {
		struct redis_string *key;
		struct hash_fields *fields;
	};
};

static struct due *heap;
static unsigned int count, room, tidy = TIDY_MIN;
static unsigned int strange;	/* of them: by another clock than this host's */
static int64_t lead;		/* the largest skew() among the others */
static struct redis_string *over;
static bool leads;		/* this host, when it was last looked at */
static uint64_t timer;
static int64_t timer_at;	/* 0: there is none */

int64_t deadline_stored(int64_t at)
{
	return at > 0 && at < INT64_MAX / 2 ? at + DEADLINE_SHIFT : 0;
}

/* What a snapshot says is left of strange ones; in the order of @stored. */
struct left {
	int64_t stored;
	int64_t ms;
};

static struct left *loaded;
static size_t loaded_count;
static int64_t loaded_ms;	/* the wall clock of who saved, when it did */

/* From this host's wall clock, as it was at first, to its steady one. */
static int64_t apart(void)
{
	static int64_t ms;

	if (!ms)
		ms = clock_steady_ms() - clock_wall_ms();
	return ms;
}

/* By how much it is later than this host's wall clock suggests. */
static int64_t skew(const struct due *due)
{
	return due->at - (due->stored - DEADLINE_SHIFT) - apart();
}

static bool is_strange(const struct due *due)
{
	return llabs(skew(due)) > CLOCKS_MS;
}

static void sink(unsigned int at)
{
	struct due due = heap[at];

	for (unsigned int child; (child = 2 * at + 1) < count; at = child) {
		if (child + 1 < count && heap[child + 1].at < heap[child].at)
			child++;
		if (heap[child].at >= due.at)
			break;
		heap[at] = heap[child];
	}
	heap[at] = due;
}

static uint64_t id_of(const struct due *due)
{
	return latest_id(due->database, due->of_fields ? due->fields->key : due->key,
			 due->of_fields, due->stored);
}

static void push(struct due due)
{
	unsigned int at = count++;

	due.latest = latest_get(id_of(&due), due.at);
	strange += is_strange(&due);
	if (!at)
		lead = 0;
	if (!is_strange(&due) && skew(&due) > lead)
		lead = skew(&due);
	if (count > room) {
		room = 2 * count + 64;
		heap = must(realloc(heap, room * sizeof(*heap)));
	}
	for (; at && heap[(at - 1) / 2].at > due.at; at = (at - 1) / 2)
		heap[at] = heap[(at - 1) / 2];
	heap[at] = due;
}

static void forget(const struct due *due)
{
	strange -= is_strange(due);
	latest_put(due->latest);
	if (due->of_fields)
		hash_free(due->fields);
	else
		redis.free_string(NULL, due->key);
}

static void pop(void)
{
	forget(&heap[0]);
	heap[0] = heap[--count];
	if (count)
		sink(0);
}

/* The caller restores the order of the heap. */
static void move(struct due *due, int64_t at)
{
	strange -= is_strange(due);
	due->at = at;
	strange += is_strange(due);
}

static void put_off_first(int64_t at)
{
	move(&heap[0], at);
	sink(0);
}

/* 0: it has none, or is not there. */
static int64_t stored_for(struct redis_ctx *ctx, struct redis_string *name)
{
	struct redis_key *key = redis.open_key(ctx, name, REDIS_READ | REDIS_NO_TOUCH);
	int64_t stored;

	if (!key)
		return 0;
	stored = redis.key_deadline(key);
	redis.close_key(key);
	return stored == REDIS_NO_EXPIRE ? 0 : stored;
}

static bool holds(const struct due *due)
{
	redis.select_db(call_ctx, due->database);
	if (due->of_fields)
		return hash_keep(call_ctx, due->fields, HASH_WITH_DEADLINE);
	return due->at >= due->latest->at && stored_for(call_ctx, due->key) == due->stored;
}

/* Leaves out what @keep says no to. */
static void sift(bool (*keep)(const struct due *due))
{
	unsigned int kept = 0;

	for (unsigned int i = 0; i < count; i++) {
		if (keep(&heap[i]))
			heap[kept++] = heap[i];
		else
			forget(&heap[i]);
	}
	count = kept;
	for (unsigned int i = count / 2; i--;)
		sink(i);
}

/* Removes the names that are in @seen for the same id, and adds the others. */
static void drop_repeated_fields(struct due *due, struct redis_dict *seen)
{
	struct hash_fields *fields = due->fields;
	struct bytes id = { 0 };
	size_t kept = 0;

	for (size_t i = 0; i < fields->count; i++) {
		size_t size;
		const char *name = redis.text(fields->names[i], &size);

		id.size = 0;
		bytes_put_u64(&id, due->latest->id);
		bytes_put(&id, name, size);
		if (redis.dict_set(seen, id.at, id.size, NULL) == REDIS_OK)
			fields->names[kept++] = fields->names[i];
		else
			redis.free_string(NULL, fields->names[i]);
	}
	fields->count = kept;
	bytes_free(&id);
}

/*
 * A field that gets the same time again, or whose hash is copied again, is in several countdowns
 * that all hold.  This leaves it in one, which must then be the latest.  Call sift() afterwards.
 */
static void merge_fields(void)
{
	struct redis_dict *seen = redis.create_dict(NULL);

	for (struct due *due = heap; due < heap + count; due++) {
		if (!due->of_fields || due->latest->countdowns == 1)
			continue;
		drop_repeated_fields(due, seen);
		if (due->at < due->latest->at)
			move(due, due->latest->at);
	}
	redis.free_dict(NULL, seen);
}

/* Who prolongs a deadline again and again leaves the old ones in the heap. */
static void tidy_up(void)
{
	if (count < tidy)
		return;
	merge_fields();
	sift(holds);
	tidy = 2 * count + TIDY_MIN;
	for (unsigned int i = 0; hash_has_deadlines() && i < count; i++)
		tidy += heap[i].of_fields ? heap[i].fields->count - 1 : 0;
}

static int flushed;

static bool not_flushed(const struct due *due)
{
	return flushed >= 0 && due->database != flushed;
}

void deadline_flushed(int database)
{
	flushed = database;
	sift(not_flushed);
}

void deadline_swapped(int first, int second)
{
	for (unsigned int i = 0; i < count; i++) {
		if (heap[i].database != first && heap[i].database != second)
			continue;
		heap[i].database = heap[i].database == first ? second : first;
		latest_put(heap[i].latest);
	}
	/* The ids have changed, and a new one may equal an old one. */
	for (unsigned int i = 0; i < count; i++) {
		if (heap[i].database == first || heap[i].database == second)
			heap[i].latest = latest_get(id_of(&heap[i]), heap[i].at);
	}
}

/* Not by having Redis find it expired: it would not delete it while clients are paused. */
static void expire(int database, struct redis_string *name, int64_t stored)
{
	struct redis_key *key;
	bool due;

	redis.select_db(call_ctx, database);
	key = redis.open_key(call_ctx, name, REDIS_READ | REDIS_WRITE);
	if (!key)
		return;
	due = redis.key_type(key) != REDIS_KEY_EMPTY && redis.key_deadline(key) == stored;
	if (due)
		redis.unlink_key(key);
	redis.close_key(key);
	/* Plain Redis does not count a key that was given a time in the past. */
	stats.expired_keys += due && stored != DEADLINE_SHIFT + 1;
	if (due)
		redis.notify_key(call_ctx, REDIS_NOTIFY_EXPIRED, "expired", name);
}

void deadline_is_over(const struct redis_string *key)
{
	if (!over)
		over = redis.string_copy(NULL, key);
}

/* One that is over is stored as the earliest there is. */
void deadline_settle(int database)
{
	if (!over)
		return;
	expire(database, over, DEADLINE_SHIFT + 1);
	redis.free_string(NULL, over);
	over = NULL;
}

void deadline_expire(struct reader *reader)
{
	int database = read_u32(reader);
	int64_t stored = read_u64(reader);
	size_t size;
	const char *text = read_block(reader, &size);
	struct redis_string *name;

	if (!text)
		return;
	name = redis.string(NULL, text, size);
	expire(database, name, stored);
	redis.free_string(NULL, name);
}

void deadline_expire_fields(struct reader *reader)
{
	int database = read_u32(reader);
	struct hash_fields *fields = hash_read(reader);

	if (!fields)
		return;
	redis.select_db(call_ctx, database);
	if (hash_keep(call_ctx, fields, HASH_WITH_DEADLINE)) {
		stats.expired_fields += fields->count;
		hash_expire(call_ctx, fields);
	}
	hash_free(fields);
}

static void propose_fields(const struct due *due)
{
	struct bytes operation = { 0 };

	bytes_put_u32(&operation, OPERATION_EXPIRE_FIELDS);
	bytes_put_u32(&operation, due->database);
	hash_put(&operation, due->fields);
	write_add(NULL, &operation);
}

static void propose_key(const struct due *due)
{
	struct bytes operation = { 0 };
	size_t size;
	const char *text = redis.text(due->key, &size);

	bytes_put_u32(&operation, OPERATION_EXPIRE);
	bytes_put_u32(&operation, due->database);
	bytes_put_u64(&operation, due->stored);
	bytes_put_block(&operation, text, size);
	write_add(NULL, &operation);
}

static void look_who_leads(void)
{
	static int64_t looked;
	int64_t now = clock_steady_ms();
	struct log_status status;

	if (looked && now - looked < LOOK_MS)
		return;
	looked = now;
	leads = !log_status(&status) && status.leader == status.node;
}

static void propose_due(void)
{
	int64_t now = clock_steady_ms(), by = leads ? now : now - OTHERS_MS;

	for (unsigned int i = 0; i < DUE_MAX && count && heap[0].at <= by; i++) {
		struct due due = heap[0];

		if (!holds(&due)) {
			pop();
			continue;
		}
		/* The later countdown may be for other fields, so this one is kept. */
		if (due.at < due.latest->at) {
			put_off_first(due.latest->at);
			continue;
		}
		if (due.of_fields) {
			propose_fields(&due);
			i += due.fields->count - 1;
		} else {
			propose_key(&due);
		}
		/* Once more, should it come to nothing. */
		put_off_first(now + OTHERS_MS);
	}
}

static void wake_in_time(void);

static void on_timer(struct redis_ctx *ctx, void *user)
{
	(void)ctx;
	(void)user;
	timer_at = 0;
	/* All is loaded. */
	free(loaded);
	loaded = NULL;
	loaded_count = 0;
	timeline_note();
	look_who_leads();
	tidy_up();
	propose_due();
	wake_in_time();
}

static void wake_in_time(void)
{
	int64_t now = clock_steady_ms(), at;

	if (!count)
		return;
	look_who_leads();
	at = heap[0].at + (leads ? 0 : OTHERS_MS);
	if (at <= now)
		at = now + 1;
	if (at > now + LOOK_MS)
		at = now + LOOK_MS;
	if (timer_at && timer_at <= at)
		return;
	if (timer_at)
		redis.stop_timer(call_ctx, timer, NULL);
	timer = redis.create_timer(call_ctx, at - now, on_timer, NULL);
	timer_at = at;
}

static int by_stored(const void *left, const void *right)
{
	const struct left *a = left, *b = right;

	return (a->stored > b->stored) - (a->stored < b->stored);
}

/* By the entry that is executed.  The steady clock rounds down, so add a millisecond. */
static int64_t when_set(int64_t stored)
{
	return timeline_applied() + 1 + stored - DEADLINE_SHIFT - run.clock_ms;
}

/* A time that was set earlier, by a clock that may be slightly behind the entry's. */
static int64_t when_moved(int64_t stored)
{
	int64_t at = when_set(stored), latest = stored - DEADLINE_SHIFT + apart() + lead;

	return at > latest ? at : latest;
}

/* From a snapshot. */
static int64_t when_loaded(int64_t stored)
{
	const struct left wanted = { .stored = stored };
	const struct left *left = loaded_count ?
		bsearch(&wanted, loaded, loaded_count, sizeof(wanted), by_stored) : NULL;

	return timeline_saved() + (left ? left->ms : stored - DEADLINE_SHIFT - loaded_ms);
}

/* With another key, by an entry whose clock says nothing of it if one of the two is wrong. */
static void find_moved(struct due *due)
{
	bool search = strange || is_strange(due), found = false;

	due->at = when_moved(due->stored);
	/* Other keys may have the same stored time by another clock, so take the latest. */
	for (unsigned int i = 0; search && i < count; i++) {
		if (heap[i].stored == due->stored && (!found || heap[i].at > due->at)) {
			due->at = heap[i].at;
			found = true;
		}
	}
}

/* @name of a key that is being loaded lies on the stack: it must be neither kept nor opened. */
void deadline_of_key(struct redis_ctx *ctx, int database, struct redis_string *name,
		     enum deadline_origin origin)
{
	struct due due = { .database = database, .key = redis.string_copy(NULL, name) };

	due.stored = stored_for(ctx, due.key);
	if (due.stored <= DEADLINE_SHIFT) {
		redis.free_string(NULL, due.key);
		return;
	}
	due.at = when_set(due.stored);
	if (origin == DEADLINE_LOADED)
		due.at = when_loaded(due.stored);
	else if (origin == DEADLINE_MOVED)
		find_moved(&due);
	if (latest_covers(id_of(&due), due.at))
		redis.free_string(NULL, due.key);
	else
		push(due);
	wake_in_time();
}

static void push_fields(int database, struct hash_fields *fields, int64_t at)
{
	/* Each field counts as an entry does, towards the next tidy_up(). */
	unsigned int others = fields->count - 1;

	tidy -= others < tidy ? others : tidy;
	push((struct due){ .at = at, .stored = fields->stored, .database = database,
			   .of_fields = true, .fields = fields });
}

void deadline_of_fields(int database, struct hash_fields *fields)
{
	push_fields(database, fields, when_set(fields->stored));
	wake_in_time();
}

bool deadline_is_extended(int database, const struct hash_fields *fields)
{
	return !latest_covers(latest_id(database, fields->key, true, fields->stored),
			      when_set(fields->stored));
}

static int by_fields(const void *stored, const void *element)
{
	int64_t a = *(const int64_t *)stored, b = (*(struct hash_fields *const *)element)->stored;

	return (a > b) - (a < b);
}

/* As find_moved(), with one pass for @all of a hash.  Of several the latest; 0 stays: none. */
static void find_moved_fields(struct hash_fields **all, size_t size, int64_t *at)
{
	const struct due first = { .at = when_set(all[0]->stored), .stored = all[0]->stored };

	if (!strange && !is_strange(&first))
		return;
	for (unsigned int i = 0; i < count; i++) {
		struct hash_fields **same = bsearch(&heap[i].stored, all, size, sizeof(*all),
						    by_fields);

		if (same && heap[i].of_fields && heap[i].at > at[same - all])
			at[same - all] = heap[i].at;
	}
}

void deadline_of_hash(struct redis_ctx *ctx, struct redis_string *key, enum deadline_origin origin)
{
	size_t size;
	struct hash_fields **all = hash_all(ctx, key, &size);
	int64_t *at;

	if (!all)
		return;
	at = must(calloc(size, sizeof(*at)));
	if (origin == DEADLINE_MOVED)
		find_moved_fields(all, size, at);
	for (size_t i = 0; i < size; i++) {
		if (origin == DEADLINE_LOADED)
			at[i] = when_loaded(all[i]->stored);
		else if (!at[i])
			at[i] = origin == DEADLINE_MOVED ? when_moved(all[i]->stored) :
							   when_set(all[i]->stored);
		if (all[i]->stored > DEADLINE_SHIFT)
			push_fields(redis.selected_db(ctx), all[i], at[i]);
		else
			hash_free(all[i]);
	}
	free(at);
	free(all);
	wake_in_time();
}

/* The loader applies an entry to every key with its stored time, so each must have the longest. */
static size_t list_strange(struct left *all, int64_t now)
{
	size_t found = 0, distinct = 0;

	for (unsigned int i = 0; i < count; i++) {
		if (is_strange(&heap[i]))
			all[found++] = (struct left){ heap[i].stored, INT64_MIN };
	}
	qsort(all, found, sizeof(*all), by_stored);
	for (size_t i = 0; i < found; i++) {
		if (!distinct || all[i].stored != all[distinct - 1].stored)
			all[distinct++] = all[i];
	}
	for (unsigned int i = 0; distinct && i < count; i++) {
		const struct left own = { heap[i].stored, heap[i].at - now };
		struct left *listed = bsearch(&own, all, distinct, sizeof(own), by_stored);

		if (listed && listed->ms < own.ms)
			*listed = own;
	}
	return distinct;
}

void deadline_save(struct redis_io *io)
{
	struct left *all = must(calloc(strange + 1, sizeof(*all)));
	/* The loader counts from this time, so a later one would end the keys early. */
	int64_t now = timeline_saving();
	size_t found = list_strange(all, now);

	/* The keys that are not listed must not expire early either. */
	redis.save_unsigned(io, now - apart() - lead);
	redis.save_text(io, (const char *)all, found * sizeof(*all));
	free(all);
}

void deadline_load(struct redis_io *io)
{
	size_t size;
	char *text;

	loaded_ms = redis.load_unsigned(io);
	text = redis.load_text(io, &size);
	free(loaded);
	loaded = must(malloc(size + 1));
	loaded_count = size / sizeof(*loaded);
	memcpy(loaded, text, size);
	redis.free(text);
}

unsigned int deadline_count(void)
{
	return count;
}
