// SPDX-License-Identifier: GPL-2.0
/*
 * A key is deleted by a log entry, which any host may propose.
 *
 * A command that names an overdue key commits its expiry first.  Every argument counts as a name:
 * that is cheaper than finding the keys, and expiring an overdue key is never wrong.  For a write
 * it counts in every database, because MOVE, COPY, SWAPDB and scripts reach into the others.
 *
 * All other keys and all fields expire in rounds of bounded size.  The leader's host starts a round
 * at once, and the others after a grace period, in case its server is stopped.
 */
#include <stdlib.h>
#include <string.h>

#include "../clients/command.h"
#include "../log/entry.h"
#include "../log/log.h"
#include "../log/read.h"
#include "../log/run.h"
#include "../log/turn.h"
#include "../log/write.h"
#include "../server/call.h"
#include "../server/clock.h"
#include "../server/host.h"
#include "../server/timer.h"
#include "../snapshot/guard.h"
#include "expiry.h"
#include "saved.h"
#include "timeline.h"
#include "tracker.h"

#define GRACE_MS 100
#define CHORES_MS 1000		/* also the pause after a failure */
#define ROUND_MAX 4096

static void on_ended(const char *error);

static struct {
	struct client client;	/* of all expiry operations */
	uint64_t queued, ended;	/* how many of them */
	uint64_t round;		/* @queued after the last round */
	int first;		/* the set that the last round began with */
	int64_t earliest;	/* no countdown ends before this */
	int64_t paused_until;	/* no round starts in the background before this */
	int64_t chores_at;
	bool leads;
	uint64_t timer;
	int64_t timer_at;	/* 0 if it is not running */
} expiry = { .client.ended = on_ended, .earliest = INT64_MAX };

bool expiry_has_ended(uint64_t ticket)
{
	return expiry.ended >= ticket;
}

bool expiry_is_due(int64_t by)
{
	return expiry.earliest <= by;
}

static bool is_same_hash(const struct target *a, const struct target *b)
{
	return a->field && a->stored == b->stored && a->key_size == b->key_size &&
	       !memcmp(a->key, b->key, a->key_size);
}

/* One key, or @count fields of one hash with the same time. */
static void propose(int database, const struct target *target, size_t count)
{
	struct bytes operation = { 0 };

	bytes_put_u32(&operation, target->field ? OPERATION_EXPIRE_FIELDS : OPERATION_EXPIRE);
	bytes_put_u32(&operation, database);
	bytes_put_u64(&operation, target->stored);
	bytes_put_block(&operation, target->key, target->key_size);
	if (target->field)
		bytes_put_u32(&operation, count);
	for (size_t i = 0; target->field && i < count; i++)
		bytes_put_block(&operation, target[i].field, target[i].field_size);
	bytes_put_u64(&operation, run_applied());
	expiry.queued++;
	write_add(&expiry.client, &operation);
	turn_has_work();
}

/* Stale countdowns are dropped instead. */
static void propose_all(int database, enum tracked kind, struct countdown **due, size_t count)
{
	struct target *target = must(malloc((count + 1) * sizeof(*target)));
	size_t valid = 0;

	for (size_t i = 0; i < count; i++) {
		target[valid] = tracker_resolve(database, kind, due[i]);
		if (target[valid].stored)
			valid++;
		else
			countdown_remove(tracker_set(database, kind), due[i]);
	}
	for (size_t first = 0, end = 1; first < valid; first = end++) {
		while (end < valid && is_same_hash(&target[first], &target[end]))
			end++;
		propose(database, &target[first], end - first);
	}
	free(target);
}

/* Fields that were given a TTL together expire together, even if they exceed a round. */
static void propose_fields_through(int database, int64_t by)
{
	struct countdowns *set = tracker_set(database, TRACKED_FIELDS);
	struct countdown **due = must(malloc(set->count * sizeof(*due)));

	propose_all(database, TRACKED_FIELDS, due, countdowns_due(set, by, due, set->count));
	free(due);
}

/* Returns true if the round is full. */
static bool start_round(int64_t by)
{
	static struct countdown *due[ROUND_MAX];
	int sets = tracker_databases() * TRACKED_KINDS;
	size_t room = ROUND_MAX;

	/* The sets take turns to be first, so that a backlog in one does not delay the others. */
	expiry.first = sets ? (expiry.first + 1) % sets : 0;
	for (int i = expiry.first; i < expiry.first + sets; i++) {
		int database = i % sets / TRACKED_KINDS, kind = i % TRACKED_KINDS;
		size_t count = countdowns_due(tracker_set(database, kind), by, due, room);

		/* The list need not have the earliest, so only its beginning bounds the work. */
		if (kind == TRACKED_FIELDS && count && count == room)
			propose_fields_through(database, due[count / 8]->at);
		else if (count)
			propose_all(database, kind, due, count);
		room -= count;
	}
	expiry.round = expiry.queued;
	return !room;
}

static void do_chores(int64_t now)
{
	struct log_status status;

	expiry.chores_at = now + CHORES_MS;
	expiry.leads = !log_status(&status) && status.leader == status.node;
	saved_release();
	timeline_note();
	tracker_sweep();
}

static int64_t next_round(void)
{
	int64_t grace = expiry.leads ? 0 : GRACE_MS;

	if (!expiry_has_ended(expiry.round) || expiry.earliest == INT64_MAX)
		return INT64_MAX;
	return expiry.earliest + grace > expiry.paused_until ? expiry.earliest + grace :
							       expiry.paused_until;
}

static void schedule(void);

static void on_timer(struct redis_ctx *ctx, void *user)
{
	int64_t now = clock_steady_ms();

	expiry.timer_at = 0;
	if (now >= expiry.chores_at)
		do_chores(now);
	expiry.earliest = INT64_MAX;
	for (int i = 0; i < tracker_databases() * TRACKED_KINDS; i++) {
		int64_t at = countdowns_earliest(tracker_set(i / TRACKED_KINDS, i % TRACKED_KINDS));

		expiry.earliest = at < expiry.earliest ? at : expiry.earliest;
	}
	if (next_round() <= now) {
		/* During a replay, later entries delete most overdue keys. */
		bool ready = guard_verified() && log_following() && run.slot >= log_ready_slot();

		/* A follower that keeps pace with a backlog would only repeat the leader's work. */
		if (!ready || (start_round(expiry.leads ? now : now - GRACE_MS) && !expiry.leads))
			expiry.paused_until = now + GRACE_MS;
	}
	schedule();
}

static void schedule(void)
{
	int64_t at = next_round() < expiry.chores_at ? next_round() : expiry.chores_at, now;

	if (expiry.earliest == INT64_MAX || (expiry.timer_at && expiry.timer_at <= at))
		return;
	now = clock_steady_ms();
	if (expiry.timer_at)
		timer_stop(expiry.timer);
	expiry.timer = timer_start(at > now ? at - now : 1, on_timer, NULL);
	expiry.timer_at = at > 0 ? at : -1;
}

void expiry_expect(int64_t at)
{
	if (at >= expiry.earliest)
		return;
	expiry.earliest = at;
	schedule();
}

static void on_ended(const char *error)
{
	expiry.ended++;
	if (error) {
		expiry.paused_until = clock_steady_ms() + CHORES_MS;
		read_expiry_failed();
	}
	if (expiry.ended == expiry.round)
		schedule();
}

static void expire_named(int database, const char *name, size_t size, int64_t by)
{
	struct countdown *countdown;

	countdown = name ? countdown_find(tracker_set(database, TRACKED_KEYS), name, size) : NULL;
	if (countdown && countdown->at <= by)
		propose_all(database, TRACKED_KEYS, &countdown, 1);
}

struct overdue {
	int database;
	int64_t by;
};

static void expire_argument(int database, const char *name, size_t size, void *user)
{
	const struct overdue *overdue = user;

	expire_named(overdue->database, name, size, overdue->by);
}

void expiry_before_write(const struct bytes *operation)
{
	int64_t now = clock_steady_ms();

	for (int database = 0; expiry.earliest <= now && database < tracker_databases(); database++)
		if (countdowns_earliest(tracker_set(database, TRACKED_KEYS)) <= now)
			entry_visit_arguments(operation, expire_argument,
					      &(struct overdue){ database, now });
}

/* The earliest end among the fields, and the keys that this read may see without naming them. */
static int64_t earliest_unnamed(int database, struct redis_string **argv, int argc)
{
	static const char scanning[] = "keys scan randomkey sort_ro";
	const struct command *command = command_find(argv[0]);
	int64_t keys = countdowns_earliest(tracker_set(database, TRACKED_KEYS));
	int64_t fields = countdowns_earliest(tracker_set(database, TRACKED_FIELDS));

	if (command->runs_others ||
	    names_find(scanning, strlen(scanning), command->name, strlen(command->name)))
		return keys < fields ? keys : fields;
	redis.select_db(call_ctx, database);
	return fields < INT64_MAX && argc > 1 && hash_expires(call_ctx, argv[1]) ? fields :
										   INT64_MAX;
}

uint64_t expiry_before_read(int database, struct redis_string **argv, int argc, int64_t by)
{
	uint64_t before = expiry.queued;

	if (!expiry_is_due(by))
		return 0;
	for (int i = 1; i < argc; i++) {
		size_t size;
		const char *name = redis.text(argv[i], &size);

		expire_named(database, name, size, by);
	}
	/* A round may find only stale countdowns. */
	while (earliest_unnamed(database, argv, argc) <= by - GRACE_MS) {
		if (!expiry_has_ended(expiry.round))
			return expiry.queued;
		start_round(by);
	}
	return expiry.queued > before ? expiry.queued : 0;
}
