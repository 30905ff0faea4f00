// SPDX-License-Identifier: GPL-2.0
/*
 * Redis tracks the keys among the arguments of a client's command, right after it has run.
 *
 * A script or a transaction is answered later, and the module API cannot track a key then, so two
 * internal functions of the server do.  The filter appends the keys of a transaction to its EXEC.
 */
#include "../server/call.h"
#include "changes.h"
#include "session.h"
#include "tracking.h"

static struct {
	/* The last read, until the next command arrives. */
	struct redis_string **argv;
	int *keys, count;

	/* Redis 7.0 takes only the first argument. */
	void (*remember)(void *tracking_client, void *executing_client);
	void (*invalidate)(void *client, struct redis_string *key, int broadcast);
} tracking;

void tracking_open(void)
{
	tracking.remember = redis_find_internal("trackingRememberKeys");
	tracking.invalidate = redis_find_internal("trackingInvalidateKey");
}

uint64_t tracking_flags(uint64_t id)
{
	struct redis_client_info info = { .version = 1 };

	return redis.client_info(&info, id) == REDIS_OK ? info.flags : 0;
}

bool tracking_client(struct redis_ctx *ctx)
{
	return tracking_flags(redis.client_id(ctx)) & REDIS_CLIENT_TRACKING;
}

void tracking_forget(void)
{
	redis.free(tracking.keys);
	tracking.keys = NULL;
	tracking.count = 0;
}

void tracking_read(struct redis_ctx *ctx, struct redis_string **argv, int argc)
{
	tracking_forget();
	tracking.argv = argv;
	tracking.keys = redis.command_keys(ctx, argv, argc, &tracking.count, NULL);
}

int tracking_tell_keys(struct redis_ctx *ctx, struct redis_string **argv)
{
	/* Inside Redis's own EXEC, no filter runs between two commands. */
	for (int i = 0; argv == tracking.argv && i < tracking.count; i++)
		redis.key_at(ctx, tracking.keys[i] + 1);
	return REDIS_OK;
}

void tracking_collect(struct args *keys, struct redis_string **argv, int argc)
{
	int count, *at = redis.command_keys(call_ctx, argv, argc, &count, NULL);

	for (int i = 0; at && i < count; i++)
		args_add_copies(keys, &argv[at[i]], 1);
	redis.free(at);
}

bool tracking_is_deferred(struct redis_ctx *ctx)
{
	const struct session *session = session_find(ctx);

	return session && session->tracks && tracking.remember && tracking.invalidate &&
	       tracking_client(ctx);
}

void tracking_answered(struct redis_ctx *ctx, struct redis_string **argv, int argc, int database,
		       uint64_t slot)
{
	void *client = redis_client_of(ctx);

	tracking_read(ctx, argv, argc);
	if (is_word(argv[0], "exec")) {
		tracking.keys = redis.realloc(tracking.keys, argc * sizeof(*tracking.keys));
		for (tracking.count = 0; tracking.count + 1 < argc; tracking.count++)
			tracking.keys[tracking.count] = tracking.count + 1;
	}
	tracking.remember(client, client);
	/* The reply may be outdated already, and then an invalidation must follow it. */
	for (int i = 0; i < tracking.count; i++) {
		struct redis_string *key = argv[tracking.keys[i]];

		if (changes_maybe_since(database, key, slot) ||
		    changes_maybe_since(redis.selected_db(ctx), key, slot))
			tracking.invalidate(NULL, key, 0);
	}
	tracking_forget();
}
