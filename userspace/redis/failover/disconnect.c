// SPDX-License-Identifier: GPL-2.0
/*
 * Client libraries look for another host only when a connection fails, and not after an error
 * reply.  Connections that use only local commands, such as an administrator's, are never closed.
 *
 * Many libraries also send an unanswered command again, and a proposal cannot be withdrawn.  So a
 * connection is closed only while nothing that its client would repeat can take effect.
 */
#include <string.h>

#include "../clients/input.h"
#include "../clients/session.h"
#include "../clients/waiting.h"
#include "../log/read.h"
#include "../log/write.h"
#include "../migrate/export.h"
#include "../server/connections.h"
#include "disconnect.h"

static struct {
	bool offered;		/* the host has been healthy since the last outage */
	bool spared;		/* stale connections are served for now */
	uint64_t last_stale;	/* client ids only grow */
} outage;

static void disconnect(uint64_t id)
{
	if (!client_postpone_close(id))
		input_disconnect(id);
}

/* A client that waits for the log is also blocked, but in one of the module's own commands. */
static bool is_listener(const struct connection *connection)
{
	if (strpbrk(connection->flags, "Pt"))
		return true;
	return strchr(connection->flags, 'b') &&
	       (waiting_has(connection->id) || strncmp(connection->command, "paxos", 5));
}

static void close_listener(const struct connection *connection, void *writes)
{
	const struct session *session = session_of(connection->id);

	if (*(bool *)writes && session && (session->follows_master || session->watches_sentinel))
		return;
	if (is_listener(connection))
		disconnect(connection->id);
}

static void find_stale_write(const struct connection *connection, void *writes)
{
	const struct session *session = session_of(connection->id);

	*(bool *)writes |= connection->id <= outage.last_stale && session && session->writing;
}

/*
 * A client that loses its Sentinel finds another master, and closes its connections to this host
 * itself.  It therefore keeps this Sentinel until none of those can have a write.
 */
void disconnect_listeners(void)
{
	bool writes = !outage.last_stale || outage.spared;

	connections_visit(0, find_stale_write, &writes);
	connections_visit(0, close_listener, &writes);
}

static void mark_stale(const struct connection *connection, void *user)
{
	if (connection->id > outage.last_stale)
		outage.last_stale = connection->id;
	if (strchr(connection->flags, 'b') && !export_has(connection->id))
		disconnect(connection->id);
}

void disconnect_requesters(void)
{
	if (outage.offered) {
		connections_visit(0, mark_stale, NULL);
		/* They would begin their timeout only when the writes before them have ended. */
		write_refuse_unsent("this host is down");
		read_refuse_waiting("this host is down");
	}
	outage.offered = false;
	outage.spared = false;
}

void disconnect_spare_stale(void)
{
	outage.spared = true;
}

void disconnect_end(void)
{
	outage.offered = true;
	outage.last_stale = 0;
}

bool disconnect_if_stale(struct redis_ctx *ctx, bool may_close)
{
	if (!outage.last_stale || outage.spared || redis.client_id(ctx) > outage.last_stale)
		return false;
	redis.answer_error(ctx,
			   "TRYAGAIN nothing was changed: this host is down; connect to another");
	/* Redis sends the current client its reply first. */
	if (may_close)
		redis.close_client(NULL, redis.client_id(ctx));
	return true;
}
