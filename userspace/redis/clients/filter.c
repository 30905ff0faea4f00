// SPDX-License-Identifier: GPL-2.0
/*
 * Redis shows every command to this filter before it looks at it itself.
 *
 * What a client sends and what is not this host's business alone gets "paxos" or "paxos.read"
 * put before it, and so comes to request.c.  What the module has Redis run passes here once more,
 * and is changed if it would come to something else on each host.
 */
#include <string.h>

#include "../server/call.h"
#include "command.h"
#include "filter.h"
#include "../log/read.h"
#include "../log/replay.h"
#include "../commands/review.h"
#include "../commands/rewrite.h"
#include "../snapshot/guard.h"
#include "tracking.h"
#include "transaction.h"

static bool is_plain(struct redis_filter *filter, const struct command *command)
{
	if (command && command->class == COMMAND_READ && (!guard_verified() || replay_pending()))
		return false;
	if (!command && command_may_be_alias(redis.filter_get(filter, 0)))
		return false;
	if (command && command->is_plain && command->is_plain(filter))
		return true;
	if (command && command->class == COMMAND_CONNECTION)
		return true;
	/* It may be one for the queue of a transaction. */
	if (transaction_any())
		return false;
	if (!command || command->class == COMMAND_LOCAL)
		return true;
	return command->class == COMMAND_READ && read_local && !command->runs_others &&
	       (!command->alike || command->in_scripts);
}

/* Then CLIENT PAUSE holds it back. */
static bool may_write(struct redis_filter *filter, const struct command *command)
{
	if (command && !strcmp(command->name, "exec"))
		return transaction_any_writes();
	return command && redis.filter_count(filter) > 1 &&
	       command_fits(command, redis.filter_count(filter)) &&
	       command_may_write(command, redis.filter_get(filter, 0), redis.filter_get(filter, 1));
}

/* What is put before commands; Redis gets a reference each time. */
static struct redis_string *writes, *reads;

static void from_client(struct redis_filter *filter, const struct command *command)
{
	struct redis_string *wrapper = may_write(filter, command) ? writes : reads;

	tracking_forget();
	if (command && command->seen)
		command->seen(filter);
	if (replay_refuses(filter) || is_plain(filter, command))
		return;
	redis.retain_string(NULL, wrapper);
	redis.filter_insert(filter, 0, wrapper);
}

static void see(struct redis_filter *filter)
{
	enum call_mode mode = call_mode;
	const struct command *command;

	if (mode != CALL_NONE)
		call_begun();
	if (mode == CALL_PLAIN) {
		review_nested(filter);
		return;
	}
	command = command_find(redis.filter_get(filter, 0));
	/* While a script takes long Redis hears clients, too. */
	if (mode == CALL_SCRIPT && command && command->not_in_scripts)
		mode = CALL_NONE;
	if (mode == CALL_READ && command && command->not_in_scripts &&
	    command->class != COMMAND_READ)
		mode = CALL_NONE;
	/* What a command of the log calls in turn is a script's. */
	if (mode == CALL_ENTRY)
		call_mode = CALL_SCRIPT;
	if (mode == CALL_NONE)
		from_client(filter, command);
	else
		rewrite(filter, command, mode);
}

int filter_open(struct redis_ctx *ctx)
{
	writes = redis.string(NULL, "paxos", 5);
	reads = redis.string(NULL, "paxos.read", 10);
	return rewrite_open(ctx) || !redis.register_filter(ctx, see, 0);
}
