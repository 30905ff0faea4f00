// SPDX-License-Identifier: GPL-2.0
/*
 * An entry is old if it was chosen before this process started, or if this process has executed it
 * before.  It changes the data, but publishes no messages and no keyspace notifications.
 *
 * Redis cannot suppress invalidations, so clients cannot turn on tracking during the replay.
 */
#include "../clients/command.h"
#include "../clients/keys.h"
#include "../commands/review.h"
#include "../commands/rewrite.h"
#include "../server/call.h"
#include "../server/timer.h"
#include "log.h"
#include "reached.h"
#include "replay.h"
#include "run.h"

#define LOOK_MS 20
#define RETRY_MS 500		/* after a barrier has failed */

static struct {
	uint64_t through;	/* the last old slot */
	uint64_t executed;	/* the highest slot so far */
	bool known;		/* false: there was no quorum yet, so any entry may be old */
	bool old;		/* the current entry */
} replay;

bool replay_pending(void)
{
	return run.slot < replay.through;
}

bool replay_refuses(struct redis_filter *filter)
{
	if (!replay_pending() || !filter_has(filter, 0, "client") ||
	    !filter_has(filter, 1, "tracking") || !filter_has(filter, 2, "on"))
		return false;
	review_refuse(filter, "LOADING the server is replaying the log");
	return true;
}

void replay_begin(bool own)
{
	if (own && run.slot > replay.executed) {
		if (!replay.known)
			reached_limit(run.slot - 1);
		replay.through = 0;
		replay.known = true;
	}
	replay.old = !replay.known || run.slot <= replay.through || run.slot <= replay.executed;
	if (run.slot > replay.executed)
		replay.executed = run.slot;
	if (replay.old)
		keys_mute_if(REDIS_NOTIFY_CLIENTS);
}

void replay_end(void)
{
	if (replay.old)
		keys_unmute();
	replay.old = false;
}

static void find_end(struct redis_ctx *ctx, void *user)
{
	struct log_status status;
	bool readable = !replay.known && !log_status(&status);

	if (readable)
		replay.through = status.chosen;
	if (readable && status.ready && log_end(&replay.through)) {
		replay.known = true;
		reached_limit(replay.through);
	}
	if (!replay.known)
		timer_start(readable && status.ready ? RETRY_MS : LOOK_MS, find_end, NULL);
}

/* paxos.publish PUBLISH|SPUBLISH channel message */
static int publish_uncounted(struct redis_ctx *ctx, struct redis_string **argv, int argc)
{
	if (!replay.old)
		redis.free_reply(call_plain(ctx, redis.text(argv[1], NULL), "Ess", argv[2],
					    argv[3]));
	return redis.answer_integer(ctx, 0);
}

/* Each host has its own subscribers, so a script must not learn their number. */
static void on_message(struct redis_filter *filter)
{
	if (redis.filter_count(filter) == 3 &&
	    (replay.old || (rewrite_for_script() && run.rules >= 2)))
		filter_prefix(filter, "paxos.publish");
}

void replay_open(void)
{
	command_adapt("publish spublish", on_message);
	command_add("paxos.publish", 4, publish_uncounted,
		    "may-replicate no-monitor no-slowlog", 0);
	find_end(call_ctx, NULL);
}
