// SPDX-License-Identifier: GPL-2.0
/*
 * An import is a series of RESTORE commands between PAXOS.IMPORT BEGIN and PAXOS.IMPORT END.  In
 * between, every host refuses all other reads and writes, so nobody can take a part of the data for
 * the whole.  The mark is replicated state, and survives restarts.
 *
 * Each command names the importer's random token, which makes it safe to repeat.
 */
#include <stdio.h>

#include "../clients/request.h"
#include "../log/rules.h"
#include "../server/call.h"
#include "../snapshot/extra.h"
#include "import.h"

#define TOKEN_BYTES 32
#define UNFINISHED "an import is running or was interrupted"
#define USAGE "ERR usage: PAXOS.IMPORT BEGIN|RESTART|END|ABORT TOKEN"

static struct {
	bool open;
	char token[TOKEN_BYTES];	/* of the last import */
} import;

const char *import_reason(void)
{
	return import.open ? UNFINISHED : NULL;
}

bool import_excludes(struct redis_filter *filter, const struct command *command)
{
	static const char name[] = "paxos.importing";

	if (!import.open || !command || command->class == COMMAND_OWN ||
	    !strcmp(command->name, "restore") || !strcmp(command->name, "function"))
		return false;
	redis.filter_replace(filter, 0, redis.string(NULL, name, strlen(name)));
	return true;
}

static int refuse(struct redis_ctx *ctx, struct redis_string **argv, int argc)
{
	(void)argv;
	(void)argc;
	return redis.answer_error(ctx, "TRYAGAIN paxos: " UNFINISHED ": see paxos-redis(1)");
}

static bool has_keys(void)
{
	for (int database = 0; redis.select_db(call_ctx, database) == REDIS_OK; database++)
		if (redis.db_size(call_ctx))
			return true;
	return false;
}

/* FLUSHALL could save a snapshot in the middle of the slot. */
static void discard_data(void)
{
	for (int database = 0; redis.select_db(call_ctx, database) == REDIS_OK; database++)
		if (redis.db_size(call_ctx))
			redis.free_reply(call_plain(call_ctx, "FLUSHDB", "Ec", "ASYNC"));
	redis.free_reply(call_plain(call_ctx, "FUNCTION", "Ec", "FLUSH"));
}

/* NULL, or the error. */
static const char *execute(struct redis_string *verb, const char *token)
{
	bool repeated = !memcmp(token, import.token, TOKEN_BYTES);

	if (is_word(verb, "end")) {
		import.open &= !repeated;
		return repeated ? NULL : "ERR paxos: this import was aborted or restarted";
	}
	if (repeated)
		return NULL;
	if (import.open && is_word(verb, "begin"))
		return "ERR paxos: " UNFINISHED ": if none is running, add --restart";
	if (!import.open && is_word(verb, "abort"))
		return "ERR paxos: there is no unfinished import";
	if (!import.open && has_keys())
		return "ERR paxos: the group already has keys: import into an empty one";
	if (import.open)
		discard_data();
	import.open = !is_word(verb, "abort");
	/* After an abort the token is the aborter's, so the importer's END fails. */
	memcpy(import.token, token, TOKEN_BYTES);
	return NULL;
}

static bool is_valid(struct redis_string **argv, int argc)
{
	size_t size = 0;

	if (argc == 3)
		redis.text(argv[2], &size);
	return size == TOKEN_BYTES && (is_word(argv[1], "begin") || is_word(argv[1], "restart") ||
				       is_word(argv[1], "end") || is_word(argv[1], "abort"));
}

static int run_import(struct redis_ctx *ctx, struct redis_string **argv, int argc)
{
	const char *error = is_valid(argv, argc) ? execute(argv[1], redis.text(argv[2], NULL)) :
						   USAGE;

	return error ? redis.answer_error(ctx, error) : redis.answer_status(ctx, "OK");
}

static int request_import(struct redis_ctx *ctx, struct redis_string **argv, int argc)
{
	if (!is_valid(argv, argc))
		return redis.answer_error(ctx, USAGE);
	if (!rules_finalized())
		return redis.answer_error(ctx, "ERR paxos: to import data, " RULES_ADVICE);
	return request_write(ctx, argv, argc);
}

static void save(struct bytes *bytes)
{
	bytes_put_u32(bytes, import.open);
	bytes_put(bytes, import.token, TOKEN_BYTES);
}

static void load(struct reader *reader)
{
	const char *token;

	memset(&import, 0, sizeof(import));
	import.open = read_u32(reader);
	token = read_bytes(reader, TOKEN_BYTES);
	if (token)
		memcpy(import.token, token, TOKEN_BYTES);
}

int import_open(struct redis_ctx *ctx)
{
	static struct extra extra = { .name = "paxos-import", .save = save, .load = load };
	int error = command_create(ctx, "paxos.import", run_import, "admin deny-script", 0) ||
		    command_create(ctx, "paxos.importing", refuse, "", 0);
	struct command *command = command_named("paxos.import");

	command->class = COMMAND_OWN;
	command->admin = true;
	command->handle = request_import;
	extra_register(&extra);
	return error;
}
