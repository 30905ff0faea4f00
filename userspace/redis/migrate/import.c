// SPDX-License-Identifier: GPL-2.0
/*
 * An import is a series of RESTORE commands between PAXOS.IMPORT BEGIN and PAXOS.IMPORT END.  In
 * between, every host refuses all other reads and writes, so nobody can take a part of the data for
 * the whole.  The mark is replicated state, and survives restarts.
 *
 * Each command names the importer's random token, which makes it safe to repeat.  So does each
 * transaction of RESTOREs, which has no effect once that import has ended or was replaced.
 */
#include "../clients/request.h"
#include "../commands/review.h"
#include "../log/rules.h"
#include "../log/run.h"
#include "../server/call.h"
#include "../snapshot/extra.h"
#include "../snapshot/rdb.h"
#include "import.h"

#define TOKEN_BYTES 16		/* so short that the snapshot's record stays uncompressed */
#define REPLACED "ERR paxos: this import was aborted or restarted"
#define USAGE "ERR usage: PAXOS.IMPORT BEGIN|RESTART|END|ABORT TOKEN"

static struct {
	bool open;
	char token[TOKEN_BYTES];	/* of the last import */
} import;

/* The transaction that began with PAXOS.IMPORTING. */
static struct {
	uint64_t operation;
	bool admitted;
} batch;

const char *import_reason(void)
{
	return import.open ? IMPORT_UNFINISHED : NULL;
}

bool import_excludes(struct redis_filter *filter, const struct command *command, bool from_log)
{
	bool in_batch = from_log && batch.operation && batch.operation == run.operations;

	if (in_batch ? batch.admitted : !import.open)
		return false;
	if (command->class == COMMAND_OWN || !strcmp(command->name, "paxos.importing"))
		return false;
	/* The tool learns the server's RDB version from it. */
	if (!strcmp(command->name, "function") && redis.filter_count(filter) == 2 &&
	    filter_has(filter, 1, "dump"))
		return false;
	review_refuse(filter, in_batch ? REPLACED : "TRYAGAIN paxos: " IMPORT_UNFINISHED);
	return true;
}

/* PAXOS.IMPORTING TOKEN */
static int begin_batch(struct redis_ctx *ctx, struct redis_string **argv, int argc)
{
	size_t size = 0;
	const char *token = argc == 2 ? redis.text(argv[1], &size) : NULL;

	batch.operation = run.operations;
	batch.admitted = import.open && size == TOKEN_BYTES && !memcmp(token, import.token, size);
	return batch.admitted ? redis.answer_status(ctx, "OK") : redis.answer_error(ctx, REPLACED);
}

bool import_finds_data(void)
{
	struct redis_reply *functions = call_plain(call_ctx, "FUNCTION", "Ec", "LIST");
	bool any = reply_is_array(functions) && redis.reply_length(functions);

	redis.free_reply(functions);
	for (int database = 0; !any && redis.select_db(call_ctx, database) == REDIS_OK; database++)
		any = redis.db_size(call_ctx);
	return any;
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
		return repeated ? NULL : REPLACED;
	}
	if (repeated)
		return NULL;
	if (import.open && is_word(verb, "begin"))
		return "ERR paxos: " IMPORT_UNFINISHED ": if none is running, add --restart";
	if (!import.open && is_word(verb, "abort"))
		return "ERR paxos: there is no unfinished import";
	if (!import.open && import_finds_data())
		return "ERR paxos: the group already has keys or functions: it must be empty";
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

/* rdb.c reads the first byte. */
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

void import_open(void)
{
	static struct extra extra = { .name = RDB_IMPORT_NAME, .save = save, .load = load };

	command_add_admin("paxos.import", -1, request_import, run_import);
	command_add("paxos.importing", -1, begin_batch, "deny-script", 0)->class = COMMAND_WRITE;
	extra_register(&extra);
}
