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
#include "../server/caller.h"
#include "access.h"
#include "command.h"
#include "filter.h"
#include "pipelines.h"
#include "rejected.h"
#include "state.h"
#include "../log/read.h"
#include "../log/replay.h"
#include "../commands/review.h"
#include "../commands/rewrite.h"
#include "../migrate/import.h"
#include "../snapshot/guard.h"
#include "tracking.h"
#include "transaction.h"

static bool is_plain(struct redis_filter *filter, const struct command *command,
		     const struct session *session)
{
	if (command && command->class == COMMAND_READ &&
	    (!guard_verified() || replay_pending() || import_reason()))
		return false;
	if (!command && command_may_be_alias(redis.filter_get(filter, 0)))
		return false;
	if (command && command->is_plain && command->is_plain(filter))
		return true;
	if (command && command->class == COMMAND_CONNECTION)
		return true;
	if (!command || (command->class == COMMAND_LOCAL && !command->handle))
		return true;
	return command->class == COMMAND_READ && read_local && session_reads_locally(session) &&
	       !command->runs_others && (!command->alike || command->in_scripts);
}

/* Inside MULTI these still take effect at once, because only Redis can run them for a client. */
static bool is_immediate(const struct command *command)
{
	return command && names_has("auth client debug hello module quit reset", command->name);
}

static bool is_exec(const struct command *command)
{
	return command && !strcmp(command->name, "exec");
}

/* Then CLIENT PAUSE holds it back. */
static bool may_write(struct redis_filter *filter, const struct command *command,
		      const struct session *session)
{
	if (is_exec(command))
		return session && session->writes;
	if (pipelines_is_batch(command))
		return pipelines_batch_writes(filter);
	return command && command_fits(command, redis.filter_count(filter)) &&
	       command_may_write(command, redis.filter_get(filter, 0), redis.filter_get(filter, 1));
}

/*
 * The wrappers; Redis gets a reference each time.  It treats "paxos" like a write, which it pauses,
 * and rejects while it is loading or busy.  It accepts "paxos.read" in all of those states.
 */
static struct redis_string *strict, *lenient;

static void wrap(struct redis_filter *filter, struct redis_string *wrapper)
{
	redis.retain_string(NULL, wrapper);
	redis.filter_insert(filter, 0, wrapper);
}

/*
 * Removes a wrapper's name that the sender wrote itself, so that the checks and hooks see the real
 * command.  If the result is true, the caller must apply the strict wrapper.
 */
static bool unwrap(struct redis_filter *filter)
{
	if (redis.filter_count(filter) < 2 ||
	    (!filter_has(filter, 0, "paxos") && !filter_has(filter, 0, "paxos.read")))
		return false;
	redis.filter_delete(filter, 0);
	return true;
}

/* The wrapper that Redis treats as it would treat the command itself. */
static struct redis_string *wrapper_for(struct redis_filter *filter, const struct command *command,
					const struct session *session)
{
	enum state state = state_now();
	static bool granted;

	if (state == STATE_NORMAL)
		return may_write(filter, command, session) ? strict : lenient;
	/* At startup, clients can arrive before main.c has granted the wrappers to all users. */
	if (!granted)
		access_begin();
	granted = true;
	/* A rejected EXEC must end the transaction, so transaction.c rejects it. */
	if (is_exec(command) ||
	    state_accepts(state, redis.filter_get(filter, 0),
			  redis.filter_count(filter) > 1 ? redis.filter_get(filter, 1) : NULL))
		return lenient;
	return strict;
}

/* Then Redis gives its own error.  An ordinary command is spared the second lookup. */
static bool is_malformed(struct redis_filter *filter, const struct command *command, bool open)
{
	if (is_exec(command) || pipelines_is_batch(command))
		return false;
	if (!open && command && command_fits(command, redis.filter_count(filter)))
		return false;
	return rejected_as_malformed(filter);
}

/* FUNCTION STATS cannot wait for the log while the script that it asks about is running. */
static bool asks_about_script(struct redis_filter *filter, const struct command *command)
{
	return command && !strcmp(command->name, "function") && redis.filter_count(filter) == 2 &&
	       filter_has(filter, 1, "stats") && state_now() == STATE_BUSY;
}

/*
 * CLIENT CACHING YES lasts for one command, or for a transaction that Redis itself queues.  Such a
 * transaction is therefore left to Redis, and may only read.  True if this command is part of one.
 */
static bool is_cached_transaction(struct redis_filter *filter, const struct command *command,
				  struct session *session)
{
	uint64_t flags = tracking_flags(session->id);
	bool caches = session->caches;

	session->caches = filter_has(filter, 0, "client") && filter_has(filter, 1, "caching") &&
			  filter_has(filter, 2, "yes");
	if (!(flags & REDIS_CLIENT_MULTI))
		return caches && flags & REDIS_CLIENT_TRACKING && filter_has(filter, 0, "multi") &&
		       !session->open && !session->watches;
	if (command && command->class == COMMAND_READ)
		wrap(filter, wrapper_for(filter, command, session));
	else if (!command || !names_has("discard echo exec multi ping quit", command->name))
		filter_rename(filter, "paxos: only reads can follow CLIENT CACHING YES");
	return true;
}

/* Redis can track only a key that is an argument. */
static void append_read_keys(struct redis_filter *filter, struct session *session)
{
	session->appended = redis.filter_count(filter) == 1 ? session->read_keys.count : 0;
	for (int i = 0; i < session->appended; i++)
		redis.filter_insert(filter, 1 + i,
				    redis.string_copy(NULL, session->read_keys.at[i]));
}

static void from_client(struct redis_filter *filter, uint64_t id)
{
	struct session *session = session_of(id);
	bool open = session && session->open, prefixed;
	const struct command *command;

	/* After a pause, Redis 7.0 filters a command again. */
	if (redis.filter_get(filter, 0) == strict || redis.filter_get(filter, 0) == lenient)
		return;
	prefixed = unwrap(filter);
	command = command_find(redis.filter_get(filter, 0));
	rejected_settle(session);
	tracking_forget();
	if (is_malformed(filter, command, open) || replay_refuses(filter)) {
		transaction_break(session);
		return;
	}
	if (command && command->seen)
		command->seen(filter);
	if (!prefixed && session && filter_has(filter, 0, "reset")) {
		transaction_end(session);
		session->reads = READS_DEFAULT;
		return;
	}
	if (command && command->class == COMMAND_OWN && filter_has(filter, 0, "client") &&
	    filter_has(filter, 1, "tracking"))
		session_make_for(id)->tracks = true;
	if (session && session->tracks && is_cached_transaction(filter, command, session))
		return;
	if (open && is_exec(command))
		append_read_keys(filter, session);
	if (!prefixed && (open ? is_immediate(command) && is_plain(filter, command, session) :
			  is_plain(filter, command, session) ||
			  asks_about_script(filter, command))) {
		if (open)
			rejected_watch_plain(session, command);
		return;
	}
	if (open)
		rejected_watch_wrapped(session);
	wrap(filter, prefixed ? strict : wrapper_for(filter, command, session));
}

/* Another module's call, or a command that Redis does not allow in scripts. */
static void from_elsewhere(struct redis_filter *filter)
{
	bool prefixed = unwrap(filter);
	const struct command *command = command_find(redis.filter_get(filter, 0));

	tracking_forget();
	if (command && command->seen)
		command->seen(filter);
	if (prefixed || !is_plain(filter, command, NULL))
		wrap(filter, strict);
}

static void see(struct redis_filter *filter)
{
	enum call_mode mode = call_mode;
	uint64_t client = caller_of(filter);
	const struct command *command;

	/* Clients are also served in the middle of a slow script or of loading. */
	if (client) {
		from_client(filter, client);
		return;
	}
	if (mode != CALL_NONE)
		call_begun();
	if (mode == CALL_PLAIN) {
		review_nested(filter);
		return;
	}
	command = command_find(redis.filter_get(filter, 0));
	if (mode == CALL_SCRIPT && command && command->not_in_scripts)
		mode = CALL_NONE;
	if (mode == CALL_READ && command && command->not_in_scripts &&
	    command->class != COMMAND_READ)
		mode = CALL_NONE;
	/* What a command of the log calls in turn is a script's. */
	if (mode == CALL_ENTRY)
		call_mode = CALL_SCRIPT;
	if (mode == CALL_NONE)
		from_elsewhere(filter);
	else
		rewrite(filter, command, mode);
}

void filter_open(void)
{
	strict = string_from("paxos");
	lenient = string_from("paxos.read");
	redis.register_filter(call_ctx, see, 0);
}
