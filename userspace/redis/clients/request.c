// SPDX-License-Identifier: GPL-2.0
/*
 * What clients of this host ask for: judged here, then on its way into the log, or to a barrier.
 */
#include "access.h"
#include "../server/call.h"
#include "../server/caller.h"
#include "command.h"
#include "consumers.h"
#include "denial.h"
#include "../log/entry.h"
#include "../log/log.h"
#include "memory.h"
#include "pipelines.h"
#include "../log/write.h"
#include "../log/read.h"
#include "rejected.h"
#include "request.h"
#include "../commands/debug.h"
#include "../commands/review.h"
#include "../commands/script.h"
#include "session.h"
#include "../snapshot/guard.h"
#include "tracking.h"
#include "transaction.h"
#include "../log/turn.h"
#include "waiting.h"

/* Redis shows what they run, as it is: that is enough. */
#define WRAPPER_FLAGS "deny-script no-monitor no-slowlog"

static int refuse(struct redis_ctx *ctx, const struct command *command)
{
	return answer_errorf(ctx, "ERR paxos: %s is not allowed: %s", command->name,
			     command->why ?: "send it without the \"paxos\" prefix");
}

static int forbid(struct redis_ctx *ctx, const struct command *command, struct redis_string **argv,
		  int argc)
{
	const char *error = denial_log(ctx, command, argv, argc);

	if (is_word(argv[0], "exec"))
		return transaction_abort(ctx, session_find(ctx), error);
	return redis.answer_error(ctx, error);
}

/* With what this host has; a script with the rights of who asks. */
static int read_here(struct redis_ctx *ctx, const struct command *command,
		     struct redis_string **argv, int argc)
{
	enum call_mode before;
	const char *format;

	denial_set_client(redis.client_id(ctx));
	if (command->runs_others)
		access_limit_to(ctx);
	before = call_enter(CALL_READ);
	format = access_set_lua_user(ctx, argv[0]) ? "CE0v" : "E0v";
	call_answer(ctx, redis.call(ctx, redis.text(argv[0], NULL), format, argv + 1,
				    (size_t)argc - 1));
	call_leave(before);
	access_unlimit();
	return REDIS_OK;
}

void request_send(struct redis_ctx *ctx, struct bytes *operation)
{
	struct client *client = client_block(ctx);

	if (!client) {
		bytes_free(operation);
		return;
	}
	write_add(client, operation);
	turn_has_work();
}

int request_write(struct redis_ctx *ctx, struct redis_string **argv, int argc)
{
	const struct command *command = command_find(argv[0]);
	struct bytes operation = { 0 };
	struct client *client = NULL;
	bool full = command->runs_others && memory_is_short() &&
		    script_when_full(argv, argc) != SCRIPT_MAY_ADD;

	bytes_put_u32(&operation, OPERATION_COMMAND | (full ? OPERATION_FULL : 0));
	if (command->runs_others)
		access_put(&operation, ctx);
	else
		bytes_put_u32(&operation, 0);
	if ((command->pack ?: entry_pack)(ctx, argv, argc, &operation))
		client = client_block(ctx);
	if (!client) {
		bytes_free(&operation);
		return REDIS_OK;
	}
	client->tracked = (command->runs_others || command->readonly) && tracking_is_deferred(ctx);
	if (command->waits_for && argc > 2)
		waiting_begin(client, command, argv, argc, &operation);
	consumers_submit(client, &operation, command_consumes(command));
	turn_has_work();
	return REDIS_OK;
}

bool request_may_join(struct redis_ctx *ctx, struct redis_string **argv, int argc,
		      uint64_t *growth)
{
	const struct session *session = session_find(ctx);
	const struct command *command = command_find(argv[0]);

	return command_joins(command) && (!session || !session->open) &&
	       !review_request(ctx, command, argv, argc, true) &&
	       access_may_run(ctx, argv, argc) && memory_admits(command, argv, argc, growth);
}

/* Is there too little memory for it? */
static bool is_too_much(const struct command *command, struct redis_string **argv, int argc)
{
	if (!memory_is_short())
		return false;
	if (command->runs_others && command->class == COMMAND_WRITE)
		return script_when_full(argv, argc) == SCRIPT_REFUSED;
	return command_may_grow(command, argc > 1 ? argv[1] : NULL);
}

/* True: @ctx has the answer, which is why not. */
static bool is_refused(struct redis_ctx *ctx, const struct command *command,
		       struct redis_string **argv, int argc)
{
	const struct session *session = session_find(ctx);
	const char *error = review_request(ctx, command, argv, argc, session && session->open);

	if (error)
		redis.answer_error(ctx, error);
	else if (!command)		/* Redis says it best */
		call_through(ctx, argv, argc);
	else if (command->class == COMMAND_CONNECTION && session && session->open)
		redis.answer_error(ctx, "ERR Command not allowed inside a transaction");
	else if (command->class == COMMAND_REFUSED || command->class == COMMAND_CONNECTION)
		refuse(ctx, command);
	else if (command->runs_others && session && session->debugs)
		redis.answer_error(ctx, DEBUG_NO_SCRIPTS);
	else if (!pipelines_is_batch(command) && !access_may_run(ctx, argv, argc))
		forbid(ctx, command, argv, argc);
	else if (command->class != COMMAND_OWN && is_too_much(command, argv, argc))
		redis.answer_error(ctx, MEMORY_SHORT);
	else
		return false;
	return true;
}

static int serve(struct redis_ctx *ctx, struct redis_string **argv, int argc)
{
	const struct command *command = command_find(argv[0]);
	struct session *session = session_find(ctx);
	bool open = session && session->open;

	if (is_refused(ctx, command, argv, argc)) {
		transaction_break(session);
		return REDIS_OK;
	}
	if (open && (command->class != COMMAND_OWN || command->admin))
		return transaction_add(ctx, session, command, argv, argc);
	if (command->class == COMMAND_OWN || (command->class == COMMAND_LOCAL && command->handle))
		return command->handle(ctx, argv, argc);
	if (command->class == COMMAND_WRITE)
		return request_write(ctx, argv, argc);
	if (command->class != COMMAND_READ)
		return call_through(ctx, argv, argc);
	if (tracking_client(ctx))
		tracking_read(ctx, argv, argc);
	else if (!session_reads_locally(session))
		return read_add(ctx, argv, argc);
	if (guard_verified())
		return read_here(ctx, command, argv, argc);
	/* A client cannot wait inside Redis's own EXEC. */
	if (redis.ctx_flags(ctx) & REDIS_CTX_MULTI)
		return redis.answer_error(ctx, "TRYAGAIN paxos: this host's data is not verified");
	return read_add(ctx, argv, argc);
}

static int request(struct redis_ctx *ctx, struct redis_string **argv, int argc)
{
	if (redis.wants_keys(ctx))
		return tracking_tell_keys(ctx, argv + 1);
	if (!caller_check(ctx, argv) && argc > 1 && is_word(argv[1], "multi"))
		return redis.answer_error(ctx,
					  "ERR paxos: MULTI requires Redis 7.2, or a Redis 7.0 linked with -rdynamic");
	if (argc > 1)
		rejected_not(session_find(ctx));
	return argc < 2 ? redis.wrong_arity(ctx) : serve(ctx, argv + 1, argc - 1);
}

/* READONLY: reads of this connection are answered at once, with what this host has. */
static int choose_reads(struct redis_ctx *ctx, struct redis_string **argv, int argc)
{
	session_make(ctx)->reads = is_word(argv[0], "readonly") ? READS_LOCAL : READS_LINEARIZABLE;
	return redis.answer_status(ctx, "OK");
}

/* WAIT: what was answered a majority has, this host among them, or another in its place. */
static int wait_for_others(struct redis_ctx *ctx, struct redis_string **argv, int argc)
{
	struct log_status status;
	long long number;

	if (redis.to_integer(argv[1], &number) || redis.to_integer(argv[2], &number))
		return redis.answer_error(ctx, "ERR value is not an integer or out of range");
	log_status(&status);
	return redis.answer_integer(ctx, status.voters / 2);
}

void request_open(void)
{
	command_take_over("readonly", choose_reads, NULL);
	command_take_over("readwrite", choose_reads, NULL);
	command_take_over("wait", wait_for_others, NULL);
	command_create(call_ctx, "paxos", request, WRAPPER_FLAGS " may-replicate getkeys-api", 0);
	command_create(call_ctx, "paxos.read", request,
		       WRAPPER_FLAGS " readonly getkeys-api allow-loading allow-busy", 0);
	/* Without a command after them, they only report an error. */
	command_named("paxos")->class = COMMAND_CONNECTION;
	command_named("paxos.read")->class = COMMAND_CONNECTION;
}
