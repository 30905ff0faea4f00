// SPDX-License-Identifier: GPL-2.0
/* The module API reports only that a command is denied.  ACL DRYRUN also gives the reason. */
#include <stdlib.h>
#include <string.h>

#include "../server/args.h"
#include "../server/call.h"
#include "access.h"
#include "denial.h"

static uint64_t script_client;

/* @text ends like "to run the 'set' command" or "to access the 'name' key". */
static enum redis_denial add_entry(struct redis_ctx *ctx, struct redis_user *user, const char *text,
				   size_t size)
{
	const char *from = memmem(text, size, " the '", 6), *to = memrchr(text, '\'', size);
	enum redis_denial reason = REDIS_DENIED_COMMAND;
	struct redis_string *object;

	if (!from || to < from + 6)
		return reason;
	if (memmem(to, text + size - to, " key", 4))
		reason = REDIS_DENIED_KEY;
	else if (memmem(to, text + size - to, " channel", 8))
		reason = REDIS_DENIED_CHANNEL;
	object = redis.string(NULL, from + 6, to - from - 6);
	redis.log_denial(ctx, user, object, reason);
	redis.free_string(NULL, object);
	return reason;
}

static enum redis_denial log_for(struct redis_ctx *ctx, uint64_t client, struct redis_string **argv,
				 int argc)
{
	enum redis_denial reason = REDIS_DENIED_COMMAND;
	struct redis_string *name = redis.client_user(ctx, client);
	struct redis_reply *reply;
	struct redis_user *user;
	const char *text;
	size_t size;

	if (!name)
		return reason;
	user = redis.user_by_name(name);
	reply = call_plain(call_ctx, "ACL", "csv", "DRYRUN", name, argv, (size_t)argc);
	text = reply ? redis.reply_text(reply, &size) : NULL;
	if (user && text)
		reason = add_entry(ctx, user, text, size);
	call_free(reply);
	if (user)
		redis.free_user(user);
	redis.free_string(ctx, name);
	return reason;
}

static const char *error_for(enum redis_denial reason, const struct command *command)
{
	if (access_denial())
		return access_denial();
	if (reason != REDIS_DENIED_COMMAND)
		return formatted("NOPERM this user has no permissions to access one of the %s used as arguments",
				 reason == REDIS_DENIED_KEY ? "keys" : "channels");
	return formatted("NOPERM this user has no permissions to run the '%s' command or to access its keys",
			 command->name);
}

const char *denial_log(struct redis_ctx *ctx, const struct command *command,
		       struct redis_string **argv, int argc)
{
	return error_for(log_for(ctx, redis.client_id(ctx), argv, argc), command);
}

const char *denial_log_blocked(uint64_t id, struct redis_string **argv, int argc)
{
	return error_for(log_for(call_ctx, id, argv, argc), command_find(argv[0]));
}

void denial_set_client(uint64_t id)
{
	script_client = id;
}

void denial_log_script(struct redis_filter *filter)
{
	struct redis_string **argv;

	if (!script_client)
		return;
	argv = filter_argv(filter);
	log_for(call_ctx, script_client, argv, redis.filter_count(filter));
	free(argv);
}
