// SPDX-License-Identifier: GPL-2.0
/*
 * Clients that wait, and their answers.
 *
 * Redis calls back for the answer when it wakes the client, in a context that can write to it.
 */
#include <stdlib.h>
#include <string.h>

#include "../failover/disconnect.h"
#include "../log/run.h"
#include "../server/clock.h"
#include "../server/host.h"
#include "../server/call.h"
#include "client.h"
#include "consumers.h"
#include "input.h"
#include "memory.h"
#include "overdue.h"
#include "session.h"
#include "tracking.h"
#include "transaction.h"
#include "waiting.h"

#define UNKNOWN_TEXT CLIENT_UNKNOWN " this write may or may not take effect"
/* A command that arrives this soon after a reply may have been sent before that reply. */
#define PIPELINED_MS 500

enum kind {
	ANSWER_REPLY,
	ANSWER_ARRAY,
	ANSWER_NULL_ARRAY,
	ANSWER_ERROR,		/* nothing was changed */
	ANSWER_UNKNOWN,
};

struct answer {
	enum kind kind;
	struct redis_reply **replies;
	unsigned int count;
	char *error;
	int database;		/* to select if the command did not run */
	bool tracked;
	uint64_t slot;		/* that was applied when the command began */
};

/* OK, of a command that does nothing: so it need not be made for each. */
static struct redis_reply *reply_ok;

void client_open(void)
{
	reply_ok = call_plain(call_ctx, "SELECT", "c", "0");
	input_open();
	memory_open();
	tracking_open();
}

static bool has_no_result(const struct answer *answer)
{
	return answer && (answer->kind == ANSWER_ERROR || answer->kind == ANSWER_NULL_ARRAY);
}

static int write_answer(struct redis_ctx *ctx, struct redis_string **argv, int argc)
{
	struct answer *answer = redis.blocked_data(ctx);
	struct session *session = session_find(ctx);

	if (session) {
		if (session->follows_write || (session->writing && !has_no_result(answer)))
			session->wrote_ms = clock_steady_ms();
		session->follows_write = false;
		session->writing = false;
		session->closing = false;
	}
	input_resume(redis.client_id(ctx));
	if (!answer)
		return redis.answer_reply(ctx, reply_ok);
	if (has_no_result(answer) || answer->kind == ANSWER_UNKNOWN)
		redis.select_db(ctx, answer->database);
	switch (answer->kind) {
	case ANSWER_ERROR:
	case ANSWER_UNKNOWN:
		return redis.answer_error(ctx, answer->error);
	case ANSWER_NULL_ARRAY:
		return redis.answer_null_array(ctx);
	case ANSWER_ARRAY:
		redis.answer_array(ctx, answer->count);
		break;
	case ANSWER_REPLY:
		break;
	}
	for (unsigned int i = 0; i < answer->count; i++) {
		redis.answer_reply(ctx, answer->replies[i] ?: reply_ok);
		/* The server has its own copy now. */
		call_free(answer->replies[i]);
		answer->replies[i] = NULL;
	}
	if (answer->tracked)
		tracking_answered(ctx, argv + 1, argc - 1, answer->database, answer->slot);
	return REDIS_OK;
}

static void free_answer(struct redis_ctx *ctx, void *data)
{
	struct answer *answer = data;

	for (unsigned int i = 0; i < answer->count; i++)
		call_free(answer->replies[i]);
	free(answer->replies);
	free(answer->error);
	free(answer);
}

struct client *client_block(struct redis_ctx *ctx)
{
	struct session *session = session_make(ctx);
	bool follows_write = clock_steady_ms() - session->wrote_ms < PIPELINED_MS;
	struct redis_blocked *blocked;
	struct client *client;

	if (disconnect_if_stale(ctx, !follows_write))
		return NULL;
	blocked = redis.block_client(ctx, write_answer, NULL, free_answer, 0);
	if (!blocked) {
		redis.answer_error(ctx,
				   "ERR this server cannot run other commands on a subscribed connection: use another connection");
		return NULL;
	}
	session->follows_write = follows_write;
	input_suspend(ctx);
	client = must(calloc(1, sizeof(*client)));
	client->id = redis.client_id(ctx);
	client->database = redis.selected_db(ctx);
	client->resp3 = redis.ctx_flags(ctx) & REDIS_CTX_RESP3;
	client->blocked = blocked;
	return client;
}

/* A client may repeat its whole pipeline after a close.  Workers rely on one to fail over. */
static bool is_in_pipeline(const struct session *session)
{
	return session->follows_write && !waiting_has(session->id);
}

/* @answer NULL: OK, as most often.  Redis calls for that, and has nothing to free. */
static void wake(struct client *client, struct answer *answer)
{
	if (client->ended) {
		client->ended(answer ? answer->error : NULL);
		if (answer)
			free_answer(NULL, answer);
		return;
	}
	if (client_is_closing(client)) {
		if (!has_no_result(answer))
			disconnect_spare_stale();
		else if (!is_in_pipeline(session_of(client->id)))
			redis.close_client(NULL, client->id);
	}
	overdue_forget(client);
	consumers_done(client);
	waiting_end(client->waiter);
	transaction_free(client->exec);
	if (client->blocked)
		redis.unblock_client(client->blocked, answer);
	else if (answer)
		free_answer(NULL, answer);
	free(client);
}

void client_answer_ok(struct client *client)
{
	if (client)
		wake(client, NULL);
}

static void give(struct client *client, struct answer answer)
{
	struct answer *copy = must(malloc(sizeof(*copy)));

	*copy = answer;
	copy->database = client ? client->database : 0;
	copy->tracked = client && client->tracked;
	copy->slot = run_applied();
	if (client)
		wake(client, copy);
	else
		free_answer(NULL, copy);
}

void client_answer(struct client *client, struct redis_reply *reply)
{
	struct redis_reply **replies = must(malloc(sizeof(*replies)));

	replies[0] = reply;
	give(client, (struct answer){ .kind = ANSWER_REPLY, .replies = replies, .count = 1 });
}

void client_answer_array(struct client *client, struct redis_reply **replies, unsigned int count)
{
	give(client, (struct answer){ .kind = ANSWER_ARRAY, .replies = replies, .count = count });
}

void client_answer_null_array(struct client *client)
{
	give(client, (struct answer){ .kind = ANSWER_NULL_ARRAY });
}

/* Valkey gives a module malloc() and free() of its own, but not libc's strdup(). */
static char *copy_text(const char *text)
{
	size_t size = strlen(text) + 1;

	return memcpy(must(malloc(size)), text, size);
}

void client_refuse(struct client *client, const char *text)
{
	give(client, (struct answer){ .kind = ANSWER_ERROR, .error = copy_text(text) });
}

void client_abandon(struct client *client, const char *why)
{
	struct answer *answer = must(malloc(sizeof(*answer)));

	*answer = (struct answer){
		.kind = ANSWER_UNKNOWN,
		.error = copy_text(formatted(UNKNOWN_TEXT ": %s", why)),
		.database = client->database,
	};
	if (client->consuming)
		consumers_note_hangup();
	overdue_forget(client);
	redis.unblock_client(client->blocked, answer);
	client->blocked = NULL;
	client->id = 0;
	client->gone = true;
}

void client_close(struct client *client)
{
	if (!client)
		return;
	if (client->consuming)
		consumers_note_hangup();
	redis.close_client(NULL, client->id);
	client_refuse(client, UNKNOWN_TEXT);
}

/*
 * Libraries send a command again after a close, but not after this error.  A blocking command is
 * meant to be repeated, and its worker may exit at an error.
 */
void client_refuse_unknown(struct client *client, const char *why)
{
	if (client && client->waiter) {
		client_close(client);
		return;
	}
	if (client && client->blocked)
		client_abandon(client, why);
	client_refuse(client, UNKNOWN_TEXT);
}

void client_set_writing(const struct client *client, bool writing)
{
	struct session *session = client ? session_of(client->id) : NULL;

	if (session)
		session->writing = writing;
}

bool client_postpone_close(uint64_t id)
{
	struct session *session = session_of(id);

	if (!session || !(session->writing || is_in_pipeline(session)) || input_has_ended(id))
		return false;
	session->closing = true;
	return true;
}

bool client_is_closing(const struct client *client)
{
	const struct session *session = session_of(client->id);

	return session && session->closing;
}
