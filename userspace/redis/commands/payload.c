// SPDX-License-Identifier: GPL-2.0
/*
 * Payloads are restored for a moment, and then it is as it was: nobody sees anything of it.
 *
 * A hash from a plain Redis may bring deadlines of fields, which each host would act on by its own
 * clock.  They are shifted in that moment, and the log gets a payload of what has come of it.
 */
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "../server/host.h"
#include "../server/call.h"
#include "../server/clock.h"
#include "../server/version.h"
#include "../clients/command.h"
#include "../log/entry.h"
#include "../log/profile.h"
#include "../snapshot/parser.h"
#include "fields.h"
#include "hash.h"
#include "../clients/keys.h"
#include "payload.h"

#define LOAD_ERROR "ERR Error registering functions: "
#define TRIAL "\0paxos trial"	/* a key that nobody has */
/* A payload's first byte is its type.  These are of hashes with deadlines of fields. */
#define TYPE_FIELDS_FIRST 22
#define TYPE_FIELDS_LAST 25
#define TRIAL_LIBRARY "paxos_trial_library"
#define LIBRARY_MS 100		/* of CPU time; Redis aborts a load after 500 ms on the clock */

/* True if a peer cannot read @payload; then @ctx has the error. */
static bool is_too_new(struct redis_ctx *ctx, const struct redis_string *payload)
{
	size_t size;
	const char *text = redis.text(payload, &size);
	unsigned int version = version_of_payload(text, size);
	unsigned int node = profile_node_rejecting(version);

	if (node)
		answer_errorf(ctx,
			      "ERR paxos: RESTORE refused: the server on node %u cannot read RDB version %u",
			      node, version);
	return node;
}

static bool has_field_deadlines(const struct redis_string *payload)
{
	size_t size;
	const char *text = redis.text(payload, &size);

	return size && text[0] >= TYPE_FIELDS_FIRST &&
	       text[0] <= (redis.valkey ? TYPE_FIELDS_FIRST : TYPE_FIELDS_LAST);
}

/* A snapshot with such a value could not be verified.  If true, @ctx has the error. */
static bool has_refused_type(struct redis_ctx *ctx, const struct redis_string *payload)
{
	uint8_t type = *redis.text(payload, NULL);

	if (has_field_deadlines(payload) || parser_knows(type, redis.valkey))
		return false;
	answer_errorf(ctx,
		      "ERR paxos: RESTORE refused: RDB type %u cannot be replicated, like sets whose members expire, and hashes with a template",
		      type);
	return true;
}

static struct redis_string *dump(struct redis_ctx *ctx, struct redis_string *key)
{
	struct redis_reply *reply = call_plain(ctx, "DUMP", "Es", key);
	struct redis_string *payload = NULL;

	if (redis.reply_type(reply) == REDIS_REPLY_STRING)
		payload = string_from_reply(reply);
	redis.free_reply(reply);
	return payload;
}

/* Sets @shifted if it has deadlines of fields, and the log can have them. */
static struct redis_reply *try_value(struct redis_ctx *ctx, struct redis_string *payload,
				     struct redis_string **shifted)
{
	struct redis_string *key = redis.string(NULL, TRIAL, sizeof(TRIAL) - 1);
	struct redis_reply *reply;

	keys_quiet = true;
	redis.free_reply(call_plain(ctx, "UNLINK", "Es", key));
	reply = call_plain(ctx, "RESTORE", "Escs", key, "0", payload);
	if (hash_has_deadlines() && has_field_deadlines(payload) && fields_shift(ctx, key))
		*shifted = dump(ctx, key);
	redis.free_reply(call_plain(ctx, "UNLINK", "Es", key));
	keys_quiet = false;
	redis.free_string(NULL, key);
	return reply;
}

static struct redis_reply *try_functions(struct redis_ctx *ctx, struct redis_string *payload)
{
	struct redis_reply *now = call_plain(ctx, "FUNCTION", "Ec", "DUMP");
	struct redis_reply *reply = call_plain(ctx, "FUNCTION", "Ecsc", "RESTORE", payload,
					       "FLUSH");
	size_t size;
	const char *text = redis.reply_text(now, &size);

	redis.free_reply(call_plain(ctx, "FUNCTION", "Ecbc", "RESTORE", text, size, "FLUSH"));
	redis.free_reply(now);
	return reply;
}

static bool pack_shifted(struct redis_ctx *ctx, struct redis_string **argv, int argc,
			 struct redis_string *shifted, struct bytes *operation)
{
	struct redis_string **words;

	if (!shifted) {
		redis.answer_error(ctx,
				   "ERR paxos: payload refused: its hash fields would expire at different times on different hosts");
		return false;
	}
	words = must(malloc(argc * sizeof(*words)));
	memcpy(words, argv, argc * sizeof(*words));
	words[3] = shifted;
	entry_pack(ctx, words, argc, operation);
	free(words);
	return true;
}

/* RESTORE key ttl payload [...] */
static bool pack_restore(struct redis_ctx *ctx, struct redis_string **argv, int argc,
			 struct bytes *operation)
{
	struct redis_string *shifted = NULL;
	struct redis_reply *reply;
	bool packed = false;

	if (argc < 4)
		return entry_pack(ctx, argv, argc, operation);
	reply = try_value(ctx, argv[3], &shifted);
	/* So it comes to nothing, but Redis may have more to say of it. */
	if (reply_is_error(reply))
		call_answer(ctx, call_plain(ctx, "RESTORE", "Ev", argv + 1, (size_t)argc - 1));
	else if (!is_too_new(ctx, shifted ?: argv[3]) && !has_refused_type(ctx, argv[3]))
		packed = has_field_deadlines(argv[3]) ?
			 pack_shifted(ctx, argv, argc, shifted, operation) :
			 entry_pack(ctx, argv, argc, operation);
	redis.free_reply(reply);
	if (shifted)
		redis.free_string(NULL, shifted);
	return packed;
}

/* Runs a library's code under another name.  True if some hosts might reach the time limit. */
static bool is_too_slow(struct redis_ctx *ctx, const struct redis_string *library)
{
	static const char head[] = "#!lua name=" TRIAL_LIBRARY;
	size_t size;
	const char *text = redis.text(library, &size), *body = memchr(text, '\n', size);
	struct bytes trial = { 0 };
	struct redis_reply *reply;
	int64_t began = clock_ms(CLOCK_THREAD_CPUTIME_ID);
	bool slow;

	if (!body || strncasecmp(text, head, strlen("#!lua")))
		return false;
	bytes_put(&trial, head, strlen(head));
	bytes_put(&trial, body, text + size - body);
	reply = call_plain(ctx, "FUNCTION", "Ecb", "LOAD", trial.at, trial.size);
	slow = clock_ms(CLOCK_THREAD_CPUTIME_ID) - began > LIBRARY_MS || payload_timed_out(reply);
	if (!reply_is_error(reply))
		redis.free_reply(call_plain(ctx, "FUNCTION", "Ecc", "DELETE", TRIAL_LIBRARY));
	redis.free_reply(reply);
	bytes_free(&trial);
	if (slow)
		redis.answer_error(ctx,
				   "ERR FUNCTION LOAD timeout: a replicated library must load within 100 ms");
	return slow;
}

bool payload_timed_out(struct redis_reply *reply)
{
	size_t size;
	const char *text = reply_is_error(reply) ? redis.reply_text(reply, &size) : NULL;

	/* Other errors echo arguments.  This one comes from a library, which was tried first. */
	return text && size > strlen(LOAD_ERROR) && !memcmp(text, LOAD_ERROR, strlen(LOAD_ERROR)) &&
	       memmem(text, size, "FUNCTION LOAD timeout", 21);
}

/* FUNCTION RESTORE payload [policy], and what else it does */
static bool pack_function(struct redis_ctx *ctx, struct redis_string **argv, int argc,
			  struct bytes *operation)
{
	bool restores = (argc == 3 || argc == 4) && is_word(argv[1], "restore");
	struct redis_reply *reply = restores ? try_functions(ctx, argv[2]) : NULL;
	bool broken = reply && reply_is_error(reply);

	if (broken)
		redis.answer_reply(ctx, reply);
	else if (restores)
		broken = is_too_new(ctx, argv[2]);
	else if (argc > 2 && is_word(argv[1], "load"))
		broken = is_too_slow(ctx, argv[argc - 1]);
	call_free(reply);
	return !broken && entry_pack(ctx, argv, argc, operation);
}

void payload_open(void)
{
	command_named("restore")->pack = pack_restore;
	command_named("restore")->only_clients = true;
	command_named("function")->pack = pack_function;
}
