/* SPDX-License-Identifier: GPL-2.0 */
#ifndef PAXOS_REDIS_CLIENT_H
#define PAXOS_REDIS_CLIENT_H

#include <sys/queue.h>

#include "../server/api.h"

/* Begins the error of a write that may or may not take effect. */
#define CLIENT_UNKNOWN "UNKNOWN"

/*
 * A client of this host that waits for an answer.  Exactly one of the calls below ends that, and
 * frees it; NULL, of what nobody waits for, does nothing.  It does no harm if the client has gone.
 */
struct client {
	struct redis_blocked *blocked;
	uint64_t id;
	int database;
	bool resp3;
	bool tracked;		/* see tracking_is_deferred() */
	bool consuming;		/* consumers.c has proposed its operation */
	bool gone;		/* abandoned, or disconnected during a blocking command */
	int64_t arrived_ms;	/* nonzero while it is on the list of overdue.c */

	TAILQ_ENTRY(client) watched;
	struct waiter *waiter;	/* of waiting.c, if its command may wait */
	struct exec *exec;	/* of transaction.c, for EXEC or a batch */
	/* For the module's own operations: is called instead, and nothing is freed. */
	void (*ended)(const char *error);
};

void client_open(void);
/* NULL: it has an error instead, because this host is down or, on Valkey, it has subscribed. */
struct client *client_block(struct redis_ctx *ctx);
/* With @reply, which is freed. */
void client_answer(struct client *client, struct redis_reply *reply);
/* With all @count of them, as one array; they and @replies are freed.  NULL stands for OK. */
void client_answer_array(struct client *client, struct redis_reply **replies, unsigned int count);
/* With OK. */
void client_answer_ok(struct client *client);
void client_answer_null_array(struct client *client);
void client_refuse(struct client *client, const char *text);
/* Only if its client may safely repeat the command. */
void client_close(struct client *client);
/* Its write may or may not take effect. */
void client_refuse_unknown(struct client *client, const char *why);

/* Sends that error now, although the operation goes on.  @client stays valid until that ends. */
void client_abandon(struct client *client, const char *why);

/* Records whether @client has an operation that may take effect.  Its reply ends that. */
void client_set_writing(const struct client *client, bool writing);
/* True if closing the connection @id now could make its client repeat a write. */
bool client_postpone_close(uint64_t id);
bool client_is_closing(const struct client *client);

#endif
