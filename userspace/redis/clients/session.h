/* SPDX-License-Identifier: GPL-2.0 */
#ifndef PAXOS_REDIS_SESSION_H
#define PAXOS_REDIS_SESSION_H

#include <stdint.h>

#include "../migrate/sync.h"
#include "../server/api.h"
#include "../server/bytes.h"
#include "input.h"
#include "queued.h"

enum session_reads {
	READS_DEFAULT,		/* as the module argument says */
	READS_LOCAL,		/* after READONLY */
	READS_LINEARIZABLE,	/* after READWRITE */
};

/* What this module remembers of a connection. */
struct session {
	uint64_t id;
	struct input input;
	enum sync_handshake handshake;
	enum session_reads reads;
	bool debugs;		/* it asked for the Lua debugger */
	bool tracks;		/* it has sent CLIENT TRACKING */
	bool caches;		/* its last command was CLIENT CACHING YES */
	bool follows_master;	/* it has subscribed to +switch-master */
	bool watches_sentinel;	/* or to node-redis's pattern for it */
	bool writing, closing;	/* see client_postpone_close() */
	bool follows_write;	/* its command may be in one pipeline with an earlier write */
	int64_t wrote_ms;	/* when that write, or a later command of it, was answered */

	/* Between MULTI and EXEC. */
	bool open;
	bool broken;		/* something was refused: nothing will be done */
	bool undelivered;	/* its last command has not reached the wrapper */
	bool writes, grows;	/* one of its commands may */
	int database;		/* before */
	struct bytes asked;	/* all commands, as the client sent them */
	struct queued queued;
	struct watches *watches;
	struct args read_keys;	/* only if it @tracks */
	int appended;		/* how many of them the filter has added to EXEC */

	struct session *next;
};

void sessions_open(struct redis_ctx *ctx);
/* NULL: there is none. */
struct session *session_find(struct redis_ctx *ctx);
struct session *session_of(uint64_t id);
struct session *session_make(struct redis_ctx *ctx);
struct session *session_make_for(uint64_t id);
/* True if its reads need no barrier.  @session may be NULL. */
bool session_reads_locally(const struct session *session);

#endif
