// SPDX-License-Identifier: GPL-2.0
/*
 * Executes expiry operations, which expiry/expiry.c proposes.
 *
 * An operation names the stored time that its proposer counted down, and the last slot that the
 * proposer had applied.  It has no effect if the key now has another time.  Under rules 3 it also
 * has none if the same time was set again after that slot, because that starts a new countdown.
 */
#include "../clients/changes.h"
#include "../expiry/tracker.h"
#include "../log/run.h"
#include "../server/call.h"
#include "../stats.h"
#include "deadline.h"

static struct bytes over;	/* the names of the keys of deadline_is_over() */

int64_t deadline_stored(int64_t at)
{
	return at > 0 && at < INT64_MAX / 2 ? at + DEADLINE_SHIFT : 0;
}

int64_t deadline_of(struct redis_ctx *ctx, struct redis_string *name, struct redis_string *field)
{
	struct redis_key *key = redis.open_key(ctx, name, REDIS_LOOK);
	int64_t stored;

	if (!key)
		return 0;
	stored = field ? hash_deadline(key, field) : redis.key_deadline(key);
	redis.close_key(key);
	return stored > DEADLINE_SHIFT ? stored : 0;
}

/* Not by having Redis find it expired: it would not delete it while clients are paused. */
static void expire(int database, struct redis_string *name, int64_t stored)
{
	struct redis_key *key;

	redis.select_db(call_ctx, database);
	/* Opening a key for writing invalidates it in the caches of clients. */
	if (!stored || deadline_of(call_ctx, name, NULL) != stored)
		return;
	key = redis.open_key(call_ctx, name, REDIS_READ | REDIS_WRITE);
	redis.unlink_key(key);
	redis.close_key(key);
	/* Plain Redis does not count a key that was given a time in the past. */
	stats.expired_keys += stored != DEADLINE_SHIFT + 1;
	redis.notify_key(call_ctx, REDIS_NOTIFY_EXPIRED, "expired", name);
}

void deadline_is_over(const struct redis_string *key)
{
	size_t size;
	const char *name = redis.text(key, &size);

	/* A read-only script can attempt the command too, and it runs on one host only. */
	if (run.applying && (!over.size || run.rules >= 3))
		bytes_put_block(&over, name, size);
}

/* One that is over is stored as the earliest there is. */
static void settle_in(int database)
{
	struct reader reader = { .at = over.at, .left = over.size };

	while (reader.left) {
		size_t size;
		const char *text = read_block(&reader, &size);
		struct redis_string *name = redis.string(NULL, text, size);

		expire(database, name, DEADLINE_SHIFT + 1);
		redis.free_string(NULL, name);
	}
}

/* A script may have selected any database. */
void deadline_settle(int database)
{
	int selected;

	if (!over.size)
		return;
	selected = redis.selected_db(call_ctx);
	if (run.rules < 4)
		settle_in(database);
	for (int i = 0; run.rules >= 4 && i < tracker_databases(); i++)
		settle_in(i);
	redis.select_db(call_ctx, selected);
	bytes_free(&over);
}

static bool is_outdated(struct reader *reader, int database, const struct redis_string *key,
			int64_t stored)
{
	return run.rules >= 3 && changes_ttl_since(database, key, stored, read_u64(reader));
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
	if (!is_outdated(reader, database, name, stored))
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
	if (!is_outdated(reader, database, fields->key, fields->stored) &&
	    hash_keep(call_ctx, fields, HASH_WITH_DEADLINE)) {
		stats.expired_fields += fields->count;
		hash_expire(call_ctx, fields);
	}
	hash_free(fields);
}
