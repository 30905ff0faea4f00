// SPDX-License-Identifier: GPL-2.0
/*
 * Transactions.
 *
 * Redis would queue commands itself, but run them where the client is and at once.  So the queue is
 * here.
 *
 * WATCH takes effect after a barrier, like a read.  The client's host then follows the keys exactly
 * until EXEC.  The log decides only about the few slots between the proposal and its execution, and
 * may report a false conflict.  The client's host recognizes that, and proposes the EXEC again.
 */
#include <stdlib.h>

#include "../server/host.h"
#include "access.h"
#include "../server/call.h"
#include "../log/entry.h"
#include "memory.h"
#include "../log/read.h"
#include "../log/run.h"
#include "../server/clock.h"
#include "../log/turn.h"
#include "state.h"
#include "../snapshot/guard.h"
#include "consumers.h"
#include "denial.h"
#include "tracking.h"
#include "transaction.h"
#include "watch.h"

#define ATTEMPTS_MAX 16

struct exec {
	struct bytes head;	/* of its operation, before the watched keys */
	struct queued queued;
	struct watches *watches;
	unsigned int attempts;
	bool tracked;
};

static void unwatch(struct session *session)
{
	watches_free(session->watches);
	session->watches = NULL;
}

void transaction_end(struct session *session)
{
	unwatch(session);
	bytes_free(&session->asked);
	queued_free(&session->queued);
	args_free(&session->read_keys);
	session->read_keys = (struct args){ 0 };
	session->appended = 0;
	session->open = false;
	session->broken = false;
	session->writes = false;
	session->grows = false;
}

void transaction_break(struct session *session)
{
	if (session && session->open)
		session->broken = true;
}

static int multi(struct redis_ctx *ctx, struct redis_string **argv, int argc)
{
	struct session *session = session_make(ctx);

	if (session->open)
		return redis.answer_error(ctx, "ERR MULTI calls can not be nested");
	session->open = true;
	session->database = redis.selected_db(ctx);
	return redis.answer_status(ctx, "OK");
}

static int discard(struct redis_ctx *ctx, struct redis_string **argv, int argc)
{
	struct session *session = session_find(ctx);

	if (!session || !session->open)
		return redis.answer_error(ctx, "ERR DISCARD without MULTI");
	redis.select_db(ctx, session->database);
	transaction_end(session);
	return redis.answer_status(ctx, "OK");
}

static int watch(struct redis_ctx *ctx, struct redis_string **argv, int argc)
{
	struct session *session = session_make(ctx);
	bool at_once = session_reads_locally(session) || state_now() != STATE_NORMAL;

	if (session->open)
		return redis.answer_error(ctx, "ERR WATCH inside MULTI is not allowed");
	/* If the barrier fails, the keys stay unarmed, and so EXEC fails too. */
	watches_add(&session->watches, redis.selected_db(ctx), argv + 1, argc - 1, at_once);
	return at_once ? redis.answer_status(ctx, "OK") : read_add(ctx, argv, argc);
}

void transaction_watch(struct client *client, struct redis_string **argv, int argc)
{
	struct session *session = session_of(client->id);

	if (session)
		watches_add(&session->watches, client->database, argv + 1, argc - 1, true);
	client_answer_ok(client);
}

static int forget(struct redis_ctx *ctx, struct redis_string **argv, int argc)
{
	struct session *session = session_find(ctx);

	/* Then it would be too late to do anything. */
	if (session && session->open)
		return transaction_add(ctx, session, command_named("unwatch"), argv, argc);
	if (session)
		unwatch(session);
	return redis.answer_status(ctx, "OK");
}

/* The database of what follows, also within a transaction: so it is chosen at once. */
static int choose(struct redis_ctx *ctx, struct redis_string **argv, int argc)
{
	struct redis_reply *reply = call_plain(ctx, "SELECT", "Ev", argv + 1, (size_t)argc - 1);
	struct session *session = session_find(ctx);
	bool open = session && session->open;
	bool failed = redis.reply_type(reply) == REDIS_REPLY_ERROR;
	long long database;

	if (failed)
		transaction_break(session);
	else if (redis.to_integer(argv[1], &database) == REDIS_OK)
		redis.select_db(ctx, database);
	if (!open || failed)
		redis.answer_reply(ctx, reply);
	else
		transaction_add(ctx, session, command_named("select"), argv, argc);
	redis.free_reply(reply);
	return REDIS_OK;
}

int transaction_abort(struct redis_ctx *ctx, struct session *session, const char *reason)
{
	if (session && session->open)
		redis.select_db(ctx, session->database);
	if (session)
		transaction_end(session);
	return answer_errorf(ctx, "EXECABORT Transaction discarded because of%s%s",
			     reason ? ": " : " previous errors.", reason ?: "");
}

static bool accepts_queued(enum state state, const struct session *session)
{
	struct entry_command command;
	struct reader reader;
	bool accepts = true;

	if (!session || state == STATE_NORMAL)
		return true;
	reader = (struct reader){ .at = session->asked.at, .left = session->asked.size };
	while (accepts && entry_read_command(&reader, &command)) {
		accepts = state_accepts(state, command.argv[0],
					command.argc > 1 ? command.argv[1] : NULL);
		entry_free_command(&command);
	}
	return accepts;
}

/* The user's permissions may have changed since the commands were queued.  NULL, or the error. */
static const char *check_permissions(struct redis_ctx *ctx, const struct session *session)
{
	struct reader reader = { .at = session->asked.at, .left = session->asked.size };
	struct entry_command command;
	const char *error = NULL;

	while (!error && !access_is_unlimited() && entry_read_command(&reader, &command)) {
		if (!access_may_run(ctx, command.argv, command.argc))
			error = denial_log(ctx, command_find(command.argv[0]), command.argv,
					   command.argc);
		entry_free_command(&command);
	}
	return error;
}

void transaction_free(struct exec *exec)
{
	if (!exec)
		return;
	bytes_free(&exec->head);
	queued_free(&exec->queued);
	watches_free(exec->watches);
	free(exec);
}

void transaction_expire(struct client *client)
{
	if (client->exec)
		queued_expire(&client->exec->queued, clock_steady_ms());
}

/* Proposes the client's transaction, unless a watched key is known to have changed. */
static void attempt(struct client *client)
{
	struct exec *exec = client ? client->exec : NULL;
	struct bytes operation = { 0 };

	if (!exec || client->gone || watches_changed(exec->watches) ||
	    exec->attempts++ == ATTEMPTS_MAX) {
		client_answer_null_array(client);
		return;
	}
	bytes_put(&operation, exec->head.at, exec->head.size);
	watches_put(&operation, exec->watches);
	bytes_put_u32(&operation, exec->queued.logged_count);
	bytes_put(&operation, exec->queued.logged.at, exec->queued.logged.size);
	if (!exec->watches)
		bytes_free(&exec->queued.logged);
	transaction_expire(client);
	consumers_submit(client, &operation, exec->queued.consumes);
	turn_has_work();
}

/* Takes @exec.  @database is selected again if it does not run. */
static int submit(struct redis_ctx *ctx, struct exec *exec, int database)
{
	struct client *client = client_block(ctx);

	if (!client) {
		transaction_free(exec);
		return REDIS_OK;
	}
	client->database = database;
	client->exec = exec;
	client->tracked = exec->tracked;
	if (exec->queued.logged_count || exec->watches)
		attempt(client);
	else
		read_add_transaction(client);
	return REDIS_OK;
}

int transaction_batch(struct redis_ctx *ctx, struct queued *queued)
{
	struct exec *exec = must(calloc(1, sizeof(*exec)));

	bytes_put_u32(&exec->head, OPERATION_EXEC);
	bytes_put_u32(&exec->head, 0);		/* no ACL rules, because it has no scripts */
	exec->queued = *queued;
	return submit(ctx, exec, redis.selected_db(ctx));
}

uint64_t transaction_read(struct client *client, int64_t began_ms)
{
	uint64_t ticket = queued_expire(&client->exec->queued, began_ms);

	if (!ticket)
		queued_run(client, &client->exec->queued, NULL, 0, (struct reader){ 0 });
	return ticket;
}

static struct exec *take_exec(struct redis_ctx *ctx, struct session *session)
{
	struct exec *exec = must(calloc(1, sizeof(*exec)));

	bytes_put_u32(&exec->head, OPERATION_EXEC | (memory_is_short() ? OPERATION_FULL : 0));
	access_put(&exec->head, ctx);
	exec->queued = session->queued;
	session->queued = (struct queued){ 0 };
	exec->tracked = session->appended && tracking_is_deferred(ctx);
	exec->watches = session->watches;
	session->watches = NULL;
	transaction_end(session);
	return exec;
}

static int execute(struct redis_ctx *ctx, struct redis_string **argv, int argc)
{
	struct session *session = session_find(ctx);
	enum state state = state_now();
	const char *denied;

	if (argc != 1 + (session ? session->appended : 0))
		return transaction_abort(ctx, session,
					 "wrong number of arguments for 'exec' command");
	if (state == STATE_BUSY || !accepts_queued(state, session))
		return transaction_abort(ctx, session, state_error(state));
	if (!session || !session->open)
		return redis.answer_error(ctx, "ERR EXEC without MULTI");
	if (session->broken)
		return transaction_abort(ctx, session, NULL);
	denied = check_permissions(ctx, session);
	if (denied)
		return transaction_abort(ctx, session, denied);
	if (session->grows && memory_is_short())
		return transaction_abort(ctx, session, MEMORY_SHORT);
	return submit(ctx, take_exec(ctx, session), session->database);
}

static bool always(struct redis_filter *filter)
{
	return true;
}

int transaction_add(struct redis_ctx *ctx, struct session *session, const struct command *command,
		    struct redis_string **argv, int argc)
{
	struct bytes *into;

	if (command->admin) {
		session->broken = true;
		return answer_errorf(ctx,
				     "ERR Command not allowed inside a transaction: %s applies to one host only",
				     command->name);
	}
	into = queued_add(&session->queued, command);
	if (!(command->pack ?: entry_pack)(ctx, argv, argc, into)) {
		session->broken = true;
		return REDIS_OK;
	}
	entry_pack(ctx, argv, argc, &session->asked);
	if (session->tracks &&
	    (command->class == COMMAND_READ || command->readonly || command->runs_others))
		tracking_collect(&session->read_keys, argv, argc);
	session->grows |= command_may_grow(command, argc > 1 ? argv[1] : NULL);
	session->writes |= command_may_write(command, argv[0], argc > 1 ? argv[1] : NULL);
	return redis.answer_status(ctx, "QUEUED");
}

void transaction_run(struct client *client, struct reader *reader)
{
	size_t size = 0;
	const unsigned char *rules = (const unsigned char *)read_block(reader, &size);
	bool conflict = watches_conflict(reader);
	uint32_t count = read_u32(reader);

	/* Each command has two numbers at least. */
	if (reader->bad || count > reader->left / (2 * sizeof(uint32_t))) {
		client_refuse(client, "ERR paxos: the transaction's log entry is malformed");
		return;
	}
	if (conflict) {
		attempt(client);
		return;
	}
	queued_run(client, client ? &client->exec->queued : NULL, reader, count,
		   (struct reader){ .at = rules, .left = size });
}

void transaction_open(void)
{
	command_take_over("multi", multi, NULL);
	command_take_over("exec", execute, NULL);
	command_take_over("discard", discard, NULL);
	command_take_over("watch", watch, NULL);
	command_take_over("unwatch", forget, NULL);
	command_take_over("select", choose, always);
}
