// SPDX-License-Identifier: GPL-2.0
/*
 * Script commands in the log.  Each one is run as EVAL with a text from texts.h, so its result does
 * not depend on the server's own cache, which may have evicted the script or learned others.
 */
#include <stdlib.h>
#include <string.h>

#include "../server/host.h"
#include "../server/call.h"
#include "../clients/command.h"
#include "../clients/session.h"
#include "../log/entry.h"
#include "../log/rules.h"
#include "../log/run.h"
#include "review.h"
#include "script.h"
#include "steps.h"
#include "stuck.h"
#include "texts.h"

#define NOSCRIPT "NOSCRIPT No matching script. Please use EVAL."

static struct redis_string *string_of_bytes(const struct bytes *bytes)
{
	return redis.string(NULL, bytes->size ? (char *)bytes->at : "", bytes->size);
}

/* The script that EVALSHA finds by @name, or NULL. */
static struct script *loaded(const struct redis_string *name)
{
	size_t size;
	const char *text = redis.text(name, &size);
	struct script *script = texts_find(text, size);

	return script && !script->flushed ? script : NULL;
}

/* A server has one math.random(), which no snapshot holds, and scripts that read draw from. */
static void seed(void)
{
	static uint64_t seeded;
	uint64_t mixed = run.slot * 0x9e3779b97f4a7c15ull + run.clock_ms;

	if (seeded == run.entries)
		return;
	seeded = run.entries;
	mixed = (mixed ^ mixed >> 32) * 0x9e3779b97f4a7c15ull;
	redis.free_reply(call_plain(call_ctx, "EVAL", "Eccl", "math.randomseed(ARGV[1])", "0",
				    (long long)(mixed >> 33)));
}

/* A script may have changed the settings of cjson, which outlive it, and are in no snapshot. */
static bool cjson_changed;

static void reset_cjson(void)
{
	static const char reset[] =
		"cjson.encode_sparse_array(false, 2, 10) cjson.encode_max_depth(1000) "
		"cjson.decode_max_depth(1000) cjson.encode_number_precision(14) "
		"cjson.encode_keep_buffer(true) cjson.encode_invalid_numbers(false) "
		"cjson.decode_invalid_numbers(true) "
		"if cjson.decode_array_with_array_mt then "
		"cjson.decode_array_with_array_mt(false) end";

	if (!cjson_changed || run.rules < 4)
		return;
	cjson_changed = false;
	redis.free_reply(call_plain(call_ctx, "EVAL", "Ecc", reset, "0"));
}

/* False for a read that runs on this host alone. */
static bool is_from_log(void)
{
	return call_mode != CALL_READ;
}

static void on_function(struct redis_filter *filter)
{
	seed();
	stuck_note(filter);
}

/* A script that has reached Lua's limits on variables has no room for the step counter. */
static const struct bytes *text_to_run(struct script *script)
{
	if (run.rules < 2)
		return &script->text;
	if (!script->prepared) {
		steps_limit(&script->text, &script->limited);
		if (script->limited.size && !texts_compile(&script->limited))
			bytes_free(&script->limited);
		script->prepared = true;
	}
	return script->limited.size ? &script->limited : &script->text;
}

static void replace(struct redis_filter *filter, const char *command, const struct bytes *text)
{
	if (command)
		filter_rename(filter, command);
	redis.filter_replace(filter, 1, string_of_bytes(text));
}

/* Has the server run @script, by @command unless that is NULL. */
static void start(struct redis_filter *filter, const char *command, struct script *script)
{
	texts_use(script);
	replace(filter, command, text_to_run(script));
	/* Seeding costs as much as a short script. */
	if (script->draws)
		seed();
	reset_cjson();
	cjson_changed |= script->configures;
	stuck_note(filter);
}

/* EVAL text ... */
static void on_eval(struct redis_filter *filter)
{
	size_t size;
	const char *text;

	if (redis.filter_count(filter) < 3)
		return;
	text = redis.text(redis.filter_get(filter, 1), &size);
	start(filter, NULL, texts_learn(text, size));
}

/* paxos.eval name ...: an EVAL whose text the client's host found in the table. */
static void on_known_eval(struct redis_filter *filter)
{
	struct script *script;
	const char *name;
	size_t size;

	if (redis.filter_count(filter) < 3)
		return;
	name = redis.text(redis.filter_get(filter, 1), &size);
	script = texts_find(name, size);
	if (script)
		start(filter, "EVAL", script);
}

static int known_eval_missed(struct redis_ctx *ctx, struct redis_string **argv, int argc)
{
	return redis.answer_error(ctx,
				  "TRYAGAIN nothing was changed: the script was evicted meanwhile");
}

static void start_by_name(struct redis_filter *filter, const char *command)
{
	struct script *script;

	if (redis.filter_count(filter) < 3 || run.rules < 2)
		return;
	script = loaded(redis.filter_get(filter, 1));
	if (script)
		start(filter, command, script);
	else	/* the server replies NOSCRIPT */
		redis.filter_replace(filter, 1, string_from(""));
}

static void on_evalsha(struct redis_filter *filter)
{
	start_by_name(filter, "EVAL");
}

/* The read-only forms reach the log in transactions. */
static void on_evalsha_ro(struct redis_filter *filter)
{
	struct script *script;

	if (is_from_log()) {
		start_by_name(filter, "EVAL_RO");
		return;
	}
	script = redis.filter_count(filter) < 3 ? NULL : loaded(redis.filter_get(filter, 1));
	if (!script)
		return;
	replace(filter, "EVAL_RO", &script->text);
	cjson_changed |= script->configures;
}

static void on_eval_ro(struct redis_filter *filter)
{
	const char *text;
	size_t size;

	if (is_from_log() && run.rules >= 2) {
		on_eval(filter);
	} else if (redis.filter_count(filter) > 1) {
		text = redis.text(redis.filter_get(filter, 1), &size);
		cjson_changed |= texts_configures(text, size);
	}
}

static void on_function_ro(struct redis_filter *filter)
{
	if (is_from_log() && run.rules >= 2)
		on_function(filter);
}

/* Rules 1 also flush the table for a command that the server rejects. */
static bool is_flush(struct redis_filter *filter)
{
	int words = redis.filter_count(filter);

	if (!filter_has(filter, 1, "flush"))
		return false;
	return run.rules < 2 || words == 2 ||
	       (words == 3 && (filter_has(filter, 2, "sync") || filter_has(filter, 2, "async")));
}

/* SCRIPT LOAD text, SCRIPT FLUSH [how], SCRIPT EXISTS name... */
static void on_script(struct redis_filter *filter)
{
	int words = redis.filter_count(filter);
	size_t size;
	const char *text;

	if (is_flush(filter)) {
		texts_flush();
	} else if (words == 3 && filter_has(filter, 1, "load")) {
		text = redis.text(redis.filter_get(filter, 2), &size);
		texts_learn(text, size);
	} else if (words > 2 && run.rules >= 2 && filter_has(filter, 1, "exists")) {
		filter_rename(filter, "paxos.script");
	}
}

/* paxos.script EXISTS name...  The table also holds texts that failed to compile. */
static int script_exists(struct redis_ctx *ctx, struct redis_string **argv, int argc)
{
	redis.answer_array(ctx, argc - 2);
	for (int i = 2; i < argc; i++) {
		struct script *script = loaded(argv[i]);

		redis.answer_integer(ctx, script && texts_compile(&script->text));
	}
	return REDIS_OK;
}

/* The text that EVAL or EVALSHA names; NULL: nobody knows it. */
static const char *text_of(const struct redis_string *command, const struct redis_string *word,
			   size_t *size)
{
	const char *text = redis.text(word, size);
	struct script *script;

	if (is_word(command, "eval"))
		return text;
	script = loaded(word);
	if (!script)
		return NULL;
	*size = script->text.size;
	return (char *)script->text.at;
}

/* In its first line, "#!lua flags=no-writes,allow-oom". */
static bool says(const char *text, size_t size, const char *flag)
{
	const char *end = size > 2 && !memcmp(text, "#!", 2) ? memchr(text, '\n', size) : NULL;

	return end && memmem(text, end - text, flag, strlen(flag));
}

bool script_reads(const struct redis_string *command, const struct redis_string *script)
{
	const char *text;
	size_t size;

	if (is_word(command, "fcall"))
		return true;
	text = text_of(command, script, &size);
	return text && says(text, size, "no-writes");
}

static bool is_called(struct redis_reply *function, const struct redis_string *name)
{
	struct redis_string *string = string_from_reply(reply_field(function, "name"));
	bool same = !redis.compare(string, (struct redis_string *)name);

	redis.free_string(NULL, string);
	return same;
}

/* Redis tells flags of functions only with all of them. */
static bool function_says(const struct redis_string *name, const char *flag)
{
	struct redis_reply *all = call_plain(call_ctx, "FUNCTION", "c", "LIST");
	bool found = false;

	for (size_t i = 0; i < redis.reply_length(all); i++) {
		struct redis_reply *library = redis.reply_element(all, i);
		struct redis_reply *functions = reply_field(library, "functions");

		for (size_t j = 0; j < redis.reply_length(functions); j++) {
			struct redis_reply *function = redis.reply_element(functions, j);

			found |= is_called(function, name) &&
				 reply_has(reply_field(function, "flags"), flag);
		}
	}
	redis.free_reply(all);
	return found;
}

enum script_when_full script_when_full(struct redis_string **argv, int argc)
{
	bool function = is_word(argv[0], "fcall"), says_nothing, reads, adds;
	const char *text = NULL;
	size_t size = 0;

	if (argc > 1 && !function)
		text = text_of(argv[0], argv[1], &size);
	says_nothing = !function && (!text || size < 2 || memcmp(text, "#!", 2));
	if (argc < 2 || says_nothing)
		return SCRIPT_ADDS_NOTHING;
	adds = function ? function_says(argv[1], "allow-oom") : says(text, size, "allow-oom");
	reads = function ? function_says(argv[1], "no-writes") : says(text, size, "no-writes");
	if (adds)
		return SCRIPT_MAY_ADD;
	return reads ? SCRIPT_ADDS_NOTHING : SCRIPT_REFUSED;
}

/* Appends @argv with other first two words, and frees those. */
static void put_as(struct redis_ctx *ctx, struct redis_string **argv, int argc,
		   struct bytes *operation, const char *command, struct redis_string *script)
{
	/* The array is the client's own. */
	struct redis_string **copy = must(malloc(argc * sizeof(*copy)));

	memcpy(copy, argv, argc * sizeof(*copy));
	copy[0] = string_from(command);
	copy[1] = script;
	entry_pack(ctx, copy, argc, operation);
	redis.free_string(NULL, copy[0]);
	redis.free_string(NULL, copy[1]);
	free(copy);
}

/* The word of @command that holds the script called @name, or NULL. */
static struct redis_string *defined_by(const struct entry_command *command,
				       const struct redis_string *name)
{
	struct redis_string *word = NULL;
	char digest[SHA1_TEXT + 1];
	const char *text;
	size_t size;

	if (command->argc > 2 && is_word(command->argv[0], "eval"))
		word = command->argv[1];
	else if (command->argc == 3 && is_word(command->argv[0], "script") &&
		 is_word(command->argv[1], "load"))
		word = command->argv[2];
	if (!word)
		return NULL;
	text = redis.text(word, &size);
	sha1(text, size, digest);
	return is_word(name, digest) ? word : NULL;
}

/* A copy of the script called @name if the client's open transaction has it, or NULL. */
static struct redis_string *queued(struct redis_ctx *ctx, const struct redis_string *name)
{
	const struct session *session = session_find(ctx);
	struct redis_string *text = NULL;
	struct entry_command command;
	struct reader reader;

	if (!session)
		return NULL;
	reader = (struct reader){ .at = session->asked.at, .left = session->asked.size };
	while (!text && entry_read_command(&reader, &command)) {
		text = defined_by(&command, name);
		if (text)
			text = redis.string_copy(NULL, text);
		entry_free_command(&command);
	}
	return text;
}

/* Rules 1 cannot look up a name, so they need EVAL with the text. */
static bool pack_evalsha(struct redis_ctx *ctx, struct redis_string **argv, int argc,
			 struct bytes *operation)
{
	struct redis_string *text;
	struct script *script;

	if (argc < 3 || rules_finalized())
		return entry_pack(ctx, argv, argc, operation);
	script = loaded(argv[1]);
	text = script ? string_of_bytes(&script->text) : queued(ctx, argv[1]);
	if (!text) {
		redis.answer_error(ctx, NOSCRIPT);
		return false;
	}
	put_as(ctx, argv, argc, operation, "EVAL", text);
	return true;
}

/* The script that will almost certainly still be in the table when this EVAL is applied. */
static struct script *known(struct redis_ctx *ctx, const struct redis_string *word)
{
	const struct session *session = session_find(ctx);
	char name[SHA1_TEXT + 1];
	struct script *script;
	size_t size;
	const char *text = redis.text(word, &size);

	/* A transaction may stay open for long, and must not fail halfway. */
	if (!rules_finalized() || size <= SHA1_TEXT || (session && session->open))
		return NULL;
	sha1(text, size, name);
	script = texts_find(name, SHA1_TEXT);
	return script && script->recent ? script : NULL;
}

static bool pack_eval(struct redis_ctx *ctx, struct redis_string **argv, int argc,
		      struct bytes *operation)
{
	struct script *script = argc < 3 ? NULL : known(ctx, argv[1]);

	if (!script)
		return entry_pack(ctx, argv, argc, operation);
	put_as(ctx, argv, argc, operation, "paxos.eval", string_from(script->name));
	return true;
}

/* Since Valkey 9.1, Lua is a module.  Without it, this host would lose its functions. */
static void keep_lua(struct redis_filter *filter)
{
	if (redis.filter_count(filter) == 3 && filter_has(filter, 1, "unload") &&
	    filter_has(filter, 2, "lua"))
		review_refuse(filter, "ERR paxos: MODULE UNLOAD refused: every host needs Lua");
}

void script_open(void)
{
	static const char runs[] = "eval eval_ro evalsha evalsha_ro fcall fcall_ro paxos.eval";

	for (struct names each = names_in(runs); names_next(&each);)
		command_named(each.name)->runs_others = true;
	command_adapt("eval", on_eval);
	command_adapt("eval_ro", on_eval_ro);
	command_adapt("evalsha", on_evalsha);
	command_adapt("evalsha_ro", on_evalsha_ro);
	command_adapt("fcall", on_function);
	command_adapt("fcall_ro", on_function_ro);
	command_adapt("script", on_script);
	command_named("module")->seen = keep_lua;
	command_named("eval")->pack = pack_eval;
	command_named("evalsha")->pack = pack_evalsha;
	command_add("paxos.eval", -1, known_eval_missed, "", 0)->alike = on_known_eval;
	command_add("paxos.script", -3, script_exists, "", 0);
	texts_open();
	stuck_open();
}
