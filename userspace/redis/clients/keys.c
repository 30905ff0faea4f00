// SPDX-License-Identifier: GPL-2.0
/*
 * Changes of keys, and of whole databases, as Redis tells them.
 */
#include <string.h>

#include "../server/call.h"
#include "changes.h"
#include "../commands/deadline.h"
#include "../commands/hash.h"
#include "../commands/index.h"
#include "keys.h"
#include "waiting.h"

#define EVENTS "notify-keyspace-events"

uint64_t keys_loaded;
bool keys_quiet;

static char muted[64];		/* what EVENTS was */

void keys_mute(void)
{
	int types = redis.notified_types();

	muted[0] = '\0';
	if (!(types & (REDIS_NOTIFY_HASH | REDIS_NOTIFY_GENERIC)))
		return;
	call_setting(EVENTS, muted, sizeof(muted) - 1);
	/* Beside "A" Redis does not tell of it. */
	if (types & REDIS_NOTIFY_NEW)
		strcat(muted, "n");
	redis.free_reply(call_plain(call_ctx, "CONFIG", "Eccc", "SET", EVENTS, ""));
}

void keys_unmute(void)
{
	if (muted[0])
		redis.free_reply(call_plain(call_ctx, "CONFIG", "Eccc", "SET", EVENTS, muted));
}

static enum deadline_origin origin_of(int type, const char *event)
{
	if (type & REDIS_NOTIFY_LOADED)
		return DEADLINE_LOADED;
	/* move_to, copy_to, rename_to */
	return strstr(event, "_to") ? DEADLINE_MOVED : DEADLINE_SET;
}

/* A value that comes whole may be a hash whose fields have their deadlines already. */
static void look_for_fields(struct redis_ctx *ctx, int type, const char *event,
			    struct redis_string *key)
{
	enum deadline_origin origin = strcmp(event, "restore") ? origin_of(type, event) :
								 DEADLINE_MOVED;

	if (origin != DEADLINE_SET)
		deadline_of_hash(ctx, key, origin);
}

static int on_key(struct redis_ctx *ctx, int type, const char *event, struct redis_string *key)
{
	int database = redis.selected_db(ctx);

	if (keys_quiet)
		return REDIS_OK;
	/* Of these some give a key its deadline: expire, rename_to, copy_to, restore ... */
	if (type & (REDIS_NOTIFY_GENERIC | REDIS_NOTIFY_LOADED) && strcmp(event, "del")) {
		deadline_of_key(ctx, database, key, origin_of(type, event));
		if (hash_has_deadlines())
			look_for_fields(ctx, type, event, key);
	}
	if (type & REDIS_NOTIFY_LOADED) {
		keys_loaded++;
		return REDIS_OK;
	}
	changes_key(database, key);
	waiting_key(database, key);
	return REDIS_OK;
}

static void on_flush(struct redis_ctx *ctx, struct redis_event event, uint64_t sub, void *data)
{
	const struct redis_flush_info *info = data;

	(void)ctx;
	(void)event;
	if (sub != REDIS_FLUSH_ENDED)
		return;
	index_forget();
	deadline_flushed(info->database);
	changes_all();
	waiting_all_keys();
}

static void on_swap(struct redis_ctx *ctx, struct redis_event event, uint64_t sub, void *data)
{
	const struct redis_swap_info *info = data;

	(void)ctx;
	(void)event;
	(void)sub;
	index_forget();
	deadline_swapped(info->first, info->second);
	changes_all();
	waiting_all_keys();
}

void keys_open(struct redis_ctx *ctx)
{
	redis.subscribe_keys(ctx, REDIS_NOTIFY_ALL | REDIS_NOTIFY_LOADED, on_key);
	redis.subscribe_event(ctx, (struct redis_event){ REDIS_EVENT_FLUSH, 1 }, on_flush);
	redis.subscribe_event(ctx, (struct redis_event){ REDIS_EVENT_SWAP, 1 }, on_swap);
}
