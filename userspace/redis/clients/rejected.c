// SPDX-License-Identifier: GPL-2.0
/*
 * A wrapped command was rejected if it did not reach its wrapper.  Any other was rejected if the
 * server's count of its rejections has changed by the time that the next command arrives.
 */
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "../server/call.h"
#include "rejected.h"
#include "transaction.h"

#define COUNT "rejected_calls="
#define ARITY "ERR wrong number of arguments"

static struct {
	const struct command *command;	/* NULL if none is being watched */
	uint64_t client;
	uint64_t rejections;
} plain;

/* Includes those of its subcommands. */
static uint64_t rejections(const struct command *command)
{
	struct redis_reply *reply = call_plain(call_ctx, "INFO", "c", "commandstats");
	const char *at, *end;
	uint64_t count = 0;
	char prefix[64];
	size_t size;

	if (!reply)
		return 0;
	at = redis.reply_text(reply, &size);
	end = at + size;
	size = snprintf(prefix, sizeof(prefix), "cmdstat_%s", command->name);
	while ((at = memmem(at, end - at, prefix, size)) &&
	       (at = memmem(at, end - at, COUNT, strlen(COUNT))))
		count += strtoull(at + strlen(COUNT), NULL, 10);
	redis.free_reply(reply);
	return count;
}

/* A denied command gives a string, and a malformed one an error. */
static bool fails_dry_run(struct redis_string **argv, int argc)
{
	struct redis_reply *reply = call_plain(call_ctx, "ACL", "ccv", "DRYRUN", "default", argv,
					       (size_t)argc);
	bool fails = reply_contains(reply, ARITY) && redis.reply_type(reply) == REDIS_REPLY_ERROR;

	call_free(reply);
	return fails;
}

bool rejected_as_malformed(struct redis_filter *filter)
{
	int argc = redis.filter_count(filter), count, *keys;
	struct redis_string **argv = filter_argv(filter);
	bool malformed;

	errno = 0;
	keys = redis.command_keys(call_ctx, argv, argc, &count, NULL);
	malformed = !keys && (errno == ENOENT || errno == EINVAL);
	/* That call does not check the arguments of a command without keys. */
	if (!keys && !malformed)
		malformed = fails_dry_run(argv, argc);
	redis.free(keys);
	free(argv);
	return malformed;
}

void rejected_settle(struct session *session)
{
	if (plain.command && rejections(plain.command) != plain.rejections)
		transaction_break(session_of(plain.client));
	plain.command = NULL;
	if (session && session->undelivered)
		transaction_break(session);
	rejected_not(session);
}

void rejected_watch_wrapped(struct session *session)
{
	session->undelivered = true;
}

void rejected_not(struct session *session)
{
	if (session)
		session->undelivered = false;
}

void rejected_watch_plain(struct session *session, const struct command *command)
{
	plain.command = command;
	plain.client = session->id;
	plain.rejections = rejections(command);
}
