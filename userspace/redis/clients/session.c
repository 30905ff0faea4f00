// SPDX-License-Identifier: GPL-2.0
/*
 * Connections of which there is something to remember, until they end.
 */
#include <stdlib.h>

#include "../log/read.h"
#include "../server/caller.h"
#include "../server/host.h"
#include "session.h"
#include "transaction.h"

#define BUCKETS 16384

static struct session *table[BUCKETS];
static unsigned int count;

struct session *session_of(uint64_t id)
{
	struct session *session = table[id % BUCKETS];

	while (session && session->id != id)
		session = session->next;
	return session;
}

struct session *session_find(struct redis_ctx *ctx)
{
	return count ? session_of(redis.client_id(ctx)) : NULL;
}

struct session *session_make_for(uint64_t id)
{
	struct session *session = session_of(id), **at;

	if (session)
		return session;
	session = must(calloc(1, sizeof(*session)));
	session->id = id;
	at = &table[session->id % BUCKETS];
	session->next = *at;
	*at = session;
	count++;
	return session;
}

struct session *session_make(struct redis_ctx *ctx)
{
	return session_make_for(redis.client_id(ctx));
}

bool session_reads_locally(const struct session *session)
{
	if (!session || session->reads == READS_DEFAULT)
		return read_local;
	return session->reads == READS_LOCAL;
}

static void on_client(struct redis_ctx *ctx, struct redis_event event, uint64_t sub, void *data)
{
	const struct redis_client_info *info = data;
	struct session **at = &table[info->id % BUCKETS], *session;

	caller_connected(ctx, sub != REDIS_CLIENT_DISCONNECTED);
	if (sub != REDIS_CLIENT_DISCONNECTED)
		return;
	while (*at && (*at)->id != info->id)
		at = &(*at)->next;
	session = *at;
	if (!session)
		return;
	*at = session->next;
	count--;
	transaction_end(session);
	input_close(&session->input);
	free(session);
}

void sessions_open(struct redis_ctx *ctx)
{
	redis.subscribe_event(ctx, (struct redis_event){ REDIS_EVENT_CLIENT, 1 }, on_client);
}
