// SPDX-License-Identifier: GPL-2.0
/*
 * When snapshots are made, where Redis would choose wrongly.
 *
 * Its points to save at count changes and seconds, and know nothing of the log's room, which
 * messages and attempts that change nothing take as well.  So a host makes room when the
 * library's rules in space.h ask for it, and retries until a save succeeds.
 *
 * And FLUSHALL saves on the spot if there are such points.  That file would name a slot of which
 * it lacks the rest.
 */
#include <errno.h>
#include <sys/stat.h>

#include "../../lib/log/reporter.h"
#include "away.h"
#include "../server/call.h"
#include "../server/clock.h"
#include "../clients/command.h"
#include "../log/log.h"
#include "../log/run.h"
#include "../server/timer.h"
#include "claim.h"
#include "guard.h"
#include "saving.h"
#include "snapshot.h"

#define LOOK_MS 200
#define AGAIN_MS 5000		/* until what has come to nothing is tried again */

static int64_t again;
static struct space space;
static bool trim_forbidden;

/* The saves that make room. */
static struct {
	int64_t begun_ms;	/* 0: none is running */
	int64_t ended_ms;
	bool failed;
	uint64_t saved;		/* the snapshot's slot at the last failure */
} attempt;

const struct space *saving_space(void)
{
	struct stat status;

	space.size = stat(snapshot_file(), &status) ? 0 : status.st_size;
	return &space;
}

const char *saving_problem(void)
{
	if (!attempt.failed || attempt.saved != snapshot_slot())
		return "";
	return REPORTER_CANNOT_SAVE " in Redis's directory: see the server's log";
}

const char *saving_trim_problem(void)
{
	struct log_status status;

	if (!trim_forbidden || log_status(&status) || status.retain || status.kernel.gid_snapshots)
		return NULL;
	return "the server may not trim the log, so the journal will fill up: "
	       "set gid-snapshots = yes, and restart the group";
}

bool saving_failed(void)
{
	return call_info_has("persistence", "rdb_last_bgsave_status:err");
}

static void note_outcome(struct redis_ctx *ctx)
{
	int64_t now = clock_steady_ms();

	if (!attempt.begun_ms || redis.ctx_flags(ctx) & REDIS_CTX_ACTIVE_CHILD)
		return;
	attempt.failed = saving_failed();
	if (attempt.failed) {
		int64_t next = now + space_pause_us(0, (now - attempt.begun_ms) * 1000) / 1000;

		again = next > again ? next : again;
		attempt.saved = snapshot_slot();
	}
	space_saved(&space, (now - attempt.begun_ms) * 1000, now * 1000);
	attempt.begun_ms = 0;
	attempt.ended_ms = now;
}

/*
 * A lagging node may hold entries of later slots, and no trim frees the space after those.  Another
 * save can therefore wait if the unsaved slots are too few to explain the journal's usage.
 */
static bool is_premature(const struct log_status *status, uint64_t goal)
{
	return goal > snapshot_slot() && clock_steady_ms() < attempt.ended_ms + AGAIN_MS &&
	       (run.slot - snapshot_slot()) * PAXOS_VALUE_MAX < status->kernel.disk_used / 4;
}

/* Not while the last try may still be under way. */
static bool may_try(const struct log_status *status)
{
	static uint64_t first, saved;
	int64_t now = clock_steady_ms();

	if (now < again && first == status->first && saved == snapshot_slot())
		return false;
	first = status->first;
	saved = snapshot_slot();
	again = now + AGAIN_MS;
	return true;
}

void saving_trim_ended(int error, const char *why)
{
	space_trimmed(&space, error, run.slot);
	trim_forbidden = error == -EPERM;
	if (error)
		redis.log(NULL, "notice", "paxos: the log was not trimmed: %s", why);
}

/* This trims regardless of the "keep" argument. */
static void make_room(struct redis_ctx *ctx, const struct log_status *status)
{
	uint64_t goal = space_goal(&space, LOG_CLAIM_NAME, &status->kernel, run.slot,
				   snapshot_slot());
	uint64_t wanted = space_wanted(&status->kernel, run.slot, snapshot_slot());
	bool outgrown = claim_keeps_by_size() &&
			space_outgrown(saving_space(), &status->kernel, run.slot, snapshot_slot(),
				       clock_steady_ms() * 1000);
	bool missing = snapshot_slot() && snapshot_missing();
	bool retry = missing || saving_problem()[0];
	bool saved = goal && snapshot_slot() >= goal && !missing;
	struct redis_reply *reply;

	/* Redis refuses a save until it has reaped its last child, which must not cost a try. */
	if (!saved && redis.ctx_flags(ctx) & REDIS_CTX_ACTIVE_CHILD)
		return;
	if ((!wanted && !outgrown && !retry && (!goal || is_premature(status, goal))) ||
	    !may_try(status))
		return;
	if (saved) {
		if (!claim_trim(status, goal))
			again = 0;
		return;
	}
	attempt.begun_ms = attempt.begun_ms ?: clock_steady_ms();
	/* An error: Redis has said in its log why not. */
	reply = call_plain(call_ctx, "BGSAVE", "E");
	if (redis.reply_type(reply) != REDIS_REPLY_ERROR && goal)
		redis.log(call_ctx, "notice", "paxos: the log is %u%% full: saving",
			  status->filled);
	else if (redis.reply_type(reply) != REDIS_REPLY_ERROR && wanted)
		redis.log(call_ctx, "notice", "paxos: saving, so that a tie-breaker can trim");
	else if (redis.reply_type(reply) != REDIS_REPLY_ERROR && outgrown)
		redis.log(call_ctx, "notice", "paxos: the log has outgrown the snapshot: saving");
	redis.free_reply(reply);
}

/* The file alone would not do for a restart: it is outdated, or the log is trimmed past it. */
static void refresh(const struct log_status *status)
{
	static int64_t next_ms;
	uint64_t saved = snapshot_slot();
	bool tail = snapshot_has_tail() && saved <= run.slot;
	bool gap = status->retain && saved < run.slot && saved + 1 < status->first;

	if ((!snapshot_outdated() && !gap && !tail) || clock_steady_ms() < next_ms)
		return;
	next_ms = clock_steady_ms() + AGAIN_MS;
	redis.free_reply(call_plain(call_ctx, "BGSAVE", "E"));
}

static void look(struct redis_ctx *ctx, void *user)
{
	struct log_status status;

	note_outcome(ctx);
	if (guard_verified() && !log_status(&status) && !log_check()) {
		refresh(&status);
		if (!away())
			make_room(ctx, &status);
	}
	timer_start(LOOK_MS, look, NULL);
}

static void set_points(const char *points, size_t size)
{
	redis.free_reply(call_plain(call_ctx, "CONFIG", "Eccb", "SET", "save", points, size));
}

/* paxos.flushall [ASYNC]: meanwhile the server has no points to save at. */
static int flush_unsaved(struct redis_ctx *ctx, struct redis_string **argv, int argc)
{
	struct redis_reply *setting = call_plain(ctx, "CONFIG", "cc", "GET", "save"), *reply;
	size_t size;
	const char *points = redis.reply_text(redis.reply_element(setting, 1), &size);

	set_points("", 0);
	reply = call_plain(ctx, "FLUSHALL", "Ev", argv + 1, (size_t)argc - 1);
	set_points(points, size);
	redis.answer_reply(ctx, reply);
	redis.free_reply(reply);
	redis.free_reply(setting);
	return REDIS_OK;
}

static void redirect_flushall(struct redis_filter *filter)
{
	filter_rename(filter, "paxos.flushall");
}

void saving_open(void)
{
	command_adapt("flushall", redirect_flushall);
	command_add("paxos.flushall", -1, flush_unsaved, "write", 0);
	timer_start(LOOK_MS, look, NULL);
}
