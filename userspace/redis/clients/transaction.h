/* SPDX-License-Identifier: GPL-2.0 */
#ifndef PAXOS_REDIS_TRANSACTION_H
#define PAXOS_REDIS_TRANSACTION_H

#include "client.h"
#include "command.h"
#include "session.h"

/*
 * MULTI, EXEC, DISCARD, WATCH and UNWATCH.  What is queued in between stays with the client's host;
 * EXEC puts its writes into the log as one operation, with the slots as of which the client watched
 * keys.  Without writes and watched keys, it only waits for a barrier.
 */
void transaction_open(void);
/* Queues a command of @session, which is between MULTI and EXEC. */
int transaction_add(struct redis_ctx *ctx, struct session *session, const struct command *command,
		    struct redis_string **argv, int argc);
/* A command was refused: if @session is between MULTI and EXEC, that will refuse, too. */
void transaction_break(struct session *session);
/* Ends the transaction, if any, and rejects its EXEC.  @session and @reason may be NULL. */
int transaction_abort(struct redis_ctx *ctx, struct session *session, const char *reason);
void transaction_end(struct session *session);
/* The barrier of this client's WATCH has passed.  Answers it. */
void transaction_watch(struct client *client, struct redis_string **argv, int argc);
/* Runs a pipeline's batch like a transaction, and takes the contents of @queued. */
int transaction_batch(struct redis_ctx *ctx, struct queued *queued);
/* The barrier of a read-only transaction has passed.  0 if it has run, or an expiry's ticket. */
uint64_t transaction_read(struct client *client, int64_t began_ms);
/* Queues the expiry of the overdue keys that @client reads, if it has a transaction. */
void transaction_expire(struct client *client);
/* @exec may be NULL. */
void transaction_free(struct exec *exec);

/* An OPERATION_EXEC. */
void transaction_run(struct client *client, struct reader *reader);

#endif
