// SPDX-License-Identifier: GPL-2.0
/*
 * redis-cli --rdb gets a portable file from export.c.  Replicas are refused.  Every other client
 * gets the module's own snapshot from Redis.
 *
 * redis-cli sends "REPLCONF capa eof" and then "REPLCONF rdb-only 1".  Peers send them in the
 * opposite order, and paxos-redis sends only the second.  Versions of redis-cli before 6.2 do not
 * send "rdb-only", so its absence does not identify a replica.
 *
 * A replica falls back to SYNC if PSYNC fails.  It would replace its data with a snapshot that it
 * cannot load, and the server would send it no later writes.
 */
#include "../clients/command.h"
#include "../clients/output.h"
#include "../clients/session.h"
#include "../log/rules.h"
#include "../server/call.h"
#include "../server/caller.h"
#include "../snapshot/demand.h"
#include "../snapshot/guard.h"
#include "export.h"
#include "import.h"
#include "sync.h"

#define NO_REPLICAS "paxos: this server does not serve replicas: " \
	"add a host to its group instead, or copy the data with paxos-redis export"

static bool can_stream;

static bool sets(struct redis_filter *filter, const char *option, const char *value)
{
	return redis.filter_count(filter) == 3 && filter_has(filter, 1, option) &&
	       filter_has(filter, 2, value);
}

/* redis-cli --replica sends no port, but asks for a snapshot without data. */
static bool is_from_replica(struct redis_filter *filter)
{
	return filter_has(filter, 0, "psync") || sets(filter, "rdb-filter-only", "") ||
	       filter_has(filter, 1, "listening-port");
}

static void on_handshake(struct redis_filter *filter)
{
	uint64_t id = caller_of(filter);
	struct session *session = id ? session_make_for(id) : NULL;

	if (!session || session->handshake == HANDSHAKE_REPLICA)
		return;
	if (is_from_replica(filter))
		session->handshake = HANDSHAKE_REPLICA;
	else if (sets(filter, "capa", "eof"))
		session->handshake = HANDSHAKE_EOF;
	else if (sets(filter, "rdb-only", "1") && session->handshake == HANDSHAKE_EOF)
		session->handshake = HANDSHAKE_EXPORT;
	else
		session->handshake = HANDSHAKE_NONE;
}

static bool is_replica(const struct session *session)
{
	return session && session->handshake == HANDSHAKE_REPLICA;
}

static bool is_peer(const struct session *session)
{
	return session && session->handshake == HANDSHAKE_EOF;
}

/* NULL, or why redis-cli gets the module's snapshot. */
static const char *obstacle(void)
{
	if (!can_stream)
		return "this server version has not been reviewed";
	/* Version 0.1.0 cannot start from a portable file. */
	if (!rules_finalized())
		return "the group is not finalized";
	/* Redis sends its snapshot without a file, which may be the only way to rescue the data. */
	if (command_named("bgsave")->absent)
		return "BGSAVE is renamed";
	if (export_cannot_save())
		return "its save has just failed";
	return NULL;
}

static bool is_left_to_redis(struct redis_filter *filter)
{
	const struct session *session = session_of(caller_of(filter));
	const char *why;

	if (!guard_verified() || (session && session->open) || is_replica(session))
		return false;
	if (is_peer(session))
		return demand_admits_sync();
	if (!session || session->handshake != HANDSHAKE_EXPORT)
		return true;
	if (import_reason())
		return false;
	why = obstacle();
	if (why)
		redis.log(call_ctx, "warning",
			  "paxos: redis-cli --rdb gets a file that plain Redis cannot load, because %s; paxos-redis export --backup converts it",
			  why);
	return why;
}

static int handle(struct redis_ctx *ctx, struct redis_string **argv, int argc)
{
	const struct session *session = session_find(ctx);

	if (is_replica(session))
		return redis.answer_error(ctx, "ERR " NO_REPLICAS);
	if (!guard_verified())
		return redis.answer_error(ctx, "ERR paxos: sync is not allowed: " GUARD_UNVERIFIED);
	if (import_reason())
		return redis.answer_error(ctx, "TRYAGAIN paxos: " IMPORT_UNFINISHED);
	if (is_peer(session))
		return redis.answer_error(ctx, "TRYAGAIN paxos: snapshots were requested too often");
	if (!can_stream || !session || session->handshake != HANDSHAKE_EXPORT)
		return redis.answer_error(ctx,
					  "ERR paxos: sync is not allowed: send it without the \"paxos\" prefix");
	return export_start(ctx);
}

/* With this code a replica retries once a second.  With any other, it reconnects at once. */
static int refuse_psync(struct redis_ctx *ctx, struct redis_string **argv, int argc)
{
	return redis.answer_error(ctx, "NOMASTERLINK " NO_REPLICAS);
}

void sync_open(void)
{
	can_stream = output_open();
	command_named("replconf")->seen = on_handshake;
	command_named("psync")->seen = on_handshake;
	command_take_over("psync", refuse_psync, NULL);
	command_take_over("sync", handle, is_left_to_redis);
}
