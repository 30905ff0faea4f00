/* SPDX-License-Identifier: GPL-2.0 */
#ifndef PAXOS_REDIS_TRANSACTION_H
#define PAXOS_REDIS_TRANSACTION_H

#include "client.h"
#include "command.h"
#include "session.h"

/*
 * MULTI, EXEC, DISCARD, WATCH and UNWATCH.  What is queued in between stays with the client's host;
 * EXEC puts it into the log as one operation, with the slots as of which the client watched keys.
 */
void transaction_open(void);
/* Queues a command of @session, which is between MULTI and EXEC. */
int transaction_add(struct redis_ctx *ctx, struct session *session, const struct command *command,
		    struct redis_string **argv, int argc);
/* A command was refused: if @session is between MULTI and EXEC, that will refuse, too. */
void transaction_break(struct session *session);
void transaction_end(struct session *session);
/* The barrier of this client's WATCH has passed.  Answers it. */
void transaction_watch(struct client *client, struct redis_string **argv, int argc);
/* @exec may be NULL. */
void transaction_free(struct exec *exec);

/* An OPERATION_EXEC. */
void transaction_run(struct client *client, struct reader *reader);

#endif
