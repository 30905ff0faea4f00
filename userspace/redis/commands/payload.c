// SPDX-License-Identifier: GPL-2.0
/*
 * Payloads are restored for a moment, and then it is as it was: nobody sees anything of it.
 *
 * A hash from a plain Redis may bring deadlines of fields, which each host would act on by its own
 * clock.  They are shifted in that moment, and the log gets a payload of what has come of it.
 */
#include <stdlib.h>
#include <string.h>

#include "../server/host.h"
#include "../server/call.h"
#include "../clients/command.h"
#include "../log/entry.h"
#include "fields.h"
#include "hash.h"
#include "../clients/keys.h"
#include "payload.h"

#define TRIAL "\0paxos trial"	/* a key that nobody has */
/* A payload's first byte is its type.  These are of hashes with deadlines of fields. */
#define TYPE_FIELDS_FIRST 22
#define TYPE_FIELDS_LAST 25

static bool has_field_deadlines(const struct redis_string *payload)
{
	size_t size;
	const char *text = redis.text(payload, &size);

	return size && text[0] >= TYPE_FIELDS_FIRST && text[0] <= TYPE_FIELDS_LAST;
}

static struct redis_string *dump(struct redis_ctx *ctx, struct redis_string *key)
{
	struct redis_reply *reply = call_plain(ctx, "DUMP", "Es", key);
	struct redis_string *payload = NULL;
	size_t size;
	const char *text = redis.reply_text(reply, &size);

	if (redis.reply_type(reply) == REDIS_REPLY_STRING)
		payload = redis.string(NULL, text, size);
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

static bool is_error(struct redis_reply *reply)
{
	return redis.reply_type(reply) == REDIS_REPLY_ERROR;
}

/* Takes @shifted. */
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
	entry_put_command(operation, redis.selected_db(ctx), words, argc);
	redis.free_string(NULL, shifted);
	free(words);
	return true;
}

/* RESTORE key ttl payload [...] */
static bool pack_restore(struct redis_ctx *ctx, struct redis_string **argv, int argc,
			 struct bytes *operation)
{
	struct redis_string *shifted = NULL;
	struct redis_reply *reply = argc > 3 ? try_value(ctx, argv[3], &shifted) : NULL;
	bool broken = reply && is_error(reply);

	if (reply)
		redis.free_reply(reply);
	if (!broken && argc > 3 && has_field_deadlines(argv[3]))
		return pack_shifted(ctx, argv, argc, shifted, operation);
	if (!broken) {
		entry_put_command(operation, redis.selected_db(ctx), argv, argc);
		return true;
	}
	/* So it comes to nothing, but Redis may have more to say of it. */
	reply = call_plain(ctx, "RESTORE", "Ev", argv + 1, (size_t)argc - 1);
	redis.answer_reply(ctx, reply);
	redis.free_reply(reply);
	return false;
}

/* FUNCTION RESTORE payload [policy], and what else it does */
static bool pack_function(struct redis_ctx *ctx, struct redis_string **argv, int argc,
			  struct bytes *operation)
{
	bool restores = (argc == 3 || argc == 4) && is_word(argv[1], "restore");
	struct redis_reply *reply = restores ? try_functions(ctx, argv[2]) : NULL;
	bool broken = reply && is_error(reply);

	if (broken)
		redis.answer_reply(ctx, reply);
	else
		entry_put_command(operation, redis.selected_db(ctx), argv, argc);
	if (reply)
		redis.free_reply(reply);
	return !broken;
}

void payload_open(void)
{
	command_named("restore")->pack = pack_restore;
	command_named("restore")->only_clients = true;
	command_named("function")->pack = pack_function;
}
