/* SPDX-License-Identifier: GPL-2.0 */
#ifndef PAXOS_REDIS_CLIENT_H
#define PAXOS_REDIS_CLIENT_H

#include "../server/api.h"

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
	bool gone;		/* its connection has ended during a blocking command */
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
/* Nobody knows what became of its command: better no answer than a wrong one. */
void client_close(struct client *client);

/* Records whether @client has an operation that may take effect.  Its reply ends that. */
void client_set_writing(const struct client *client, bool writing);
/* True if the connection @id is writing.  It is then closed only if the write has no result. */
bool client_postpone_close(uint64_t id);
bool client_is_closing(const struct client *client);

#endif
