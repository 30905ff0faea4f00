// SPDX-License-Identifier: GPL-2.0
/*
 * Changes of keys, and of whole databases, as Redis tells them.
 */
#include <string.h>

#include "../server/call.h"
#include "changes.h"
#include "command.h"
#include "../commands/index.h"
#include "../expiry/tracker.h"
#include "../log/run.h"
#include "keys.h"
#include "waiting.h"
#include "watch.h"

#define EVENTS "notify-keyspace-events"

uint64_t keys_loaded;
bool keys_quiet, keys_get_ttls;

static struct {
	unsigned int depth;
	char events[64];	/* what EVENTS was */
} muted;

void keys_mute_if(int enabled)
{
	int types = redis.notified_types();

	if (muted.depth++ || !(types & enabled))
		return;
	call_setting(EVENTS, muted.events, sizeof(muted.events) - 1);
	/* CONFIG GET omits "n" if "A" is set. */
	if (types & REDIS_NOTIFY_NEW)
		strcat(muted.events, "n");
	call_set(EVENTS, "");
}

void keys_mute(void)
{
	keys_mute_if(REDIS_NOTIFY_HASH | REDIS_NOTIFY_GENERIC);
}

void keys_unmute(void)
{
	if (--muted.depth || !muted.events[0])
		return;
	call_set(EVENTS, muted.events);
	muted.events[0] = '\0';
}

static int type_of_rules_6(void)
{
	return redis.valkey ? REDIS_NOTIFY_PATH_HASH : REDIS_NOTIFY_BITMAP;
}

static int on_key(struct redis_ctx *ctx, int type, const char *event, struct redis_string *key)
{
	int database = redis.selected_db(ctx);

	if (keys_quiet || (type == REDIS_NOTIFY_ARRAY && run.rules < 3) ||
	    (type == type_of_rules_6() && run.rules < 6))
		return REDIS_OK;
	if (!keys_get_ttls)
		tracker_event(ctx, type, event, key);
	if (type & REDIS_NOTIFY_LOADED) {
		keys_loaded++;
		return REDIS_OK;
	}
	changes_key(database, key);
	watch_key_changed(database, key);
	waiting_key(database, key);
	return REDIS_OK;
}

/* The module needs no second event, and would look the key up again. */
void keys_notify_ttl(struct redis_string *key)
{
	if (!command_other_modules && !(redis.notified_types() & REDIS_NOTIFY_GENERIC))
		return;
	keys_quiet = true;
	redis.notify_key(call_ctx, REDIS_NOTIFY_GENERIC, "expire", key);
	keys_quiet = false;
}

static void on_flush(struct redis_ctx *ctx, struct redis_event event, uint64_t sub, void *data)
{
	const struct redis_flush_info *info = data;

	if (sub != REDIS_FLUSH_ENDED)
		return;
	index_forget();
	tracker_flushed(info->database, !info->sync);
	changes_flushed();
	watch_database_changed(info->database);
	waiting_all_keys();
}

static void on_swap(struct redis_ctx *ctx, struct redis_event event, uint64_t sub, void *data)
{
	const struct redis_swap_info *info = data;

	index_forget();
	tracker_swapped(info->first, info->second);
	changes_swapped(info->first, info->second);
	watch_database_changed(info->first);
	watch_database_changed(info->second);
	waiting_all_keys();
}

void keys_open(struct redis_ctx *ctx)
{
	changes_open();
	redis.subscribe_keys(ctx, REDIS_NOTIFY_ALL | REDIS_NOTIFY_LOADED | type_of_rules_6(),
			     on_key);
	redis.subscribe_event(ctx, (struct redis_event){ REDIS_EVENT_FLUSH, 1 }, on_flush);
	redis.subscribe_event(ctx, (struct redis_event){ REDIS_EVENT_SWAP, 1 }, on_swap);
}
