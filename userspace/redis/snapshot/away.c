// SPDX-License-Identifier: GPL-2.0
/*
 * A host that was away for longer than the log reaches back, or whose data is lost or invalid,
 * continues from another host's snapshot.
 *
 * Each step derives the next action from the node's status, the data and the files, so the server
 * can die at any point.  Steps run from a timer, which waits for the end of a script.
 */
#include <stdio.h>
#include <string.h>

#include "../commands/script.h"
#include "../info.h"
#include "../log/peers.h"
#include "../log/read.h"
#include "../log/run.h"
#include "../log/series.h"
#include "../log/write.h"
#include "../migrate/export.h"
#include "../server/call.h"
#include "../server/host.h"
#include "../server/timer.h"
#include "away.h"
#include "guard.h"
#include "incoming.h"
#include "invalid.h"
#include "loadable.h"
#include "offer.h"
#include "snapshot.h"
#include "tail.h"
#include "trial.h"
#include "verify.h"

#define STEP_MS 25
#define INSTALL_AGAIN_US 500000

static const char not_yet[] = "";

static struct {
	bool busy;
	bool replaying;
	uint64_t timer;
	uint64_t since_us;
	uint64_t wanted;	/* the kernel refused to continue from an earlier slot */
	uint8_t wanted_log[SOURCE_ID_BYTES];
	uint64_t install_us;	/* do not ask the kernel again before this time */
} state;

bool away(void)
{
	return state.busy;
}

bool away_overdue(void)
{
	return state.busy && now_us() - state.since_us > LOG_TIMEOUT_MS * 1000;
}

const char *away_reason(void)
{
	if (!state.busy)
		return NULL;
	return invalid_obstacle() ?: incoming_problem() ?: invalid_reason() ?:
	       "this host is fetching a snapshot";
}

void away_info(struct redis_info *info)
{
	struct incoming_progress progress = incoming_progress();

	redis.info_integer(info, "transfer_node", progress.node);
	redis.info_integer(info, "transfer_bytes", progress.bytes);
	redis.info_integer(info, "transfer_percent", progress.percent);
	info_message(info, "transfer_error", incoming_problem() ?: "");
	redis.info_integer(info, "transfer_sending", offer_serving());
}

static uint64_t larger(uint64_t a, uint64_t b)
{
	return a > b ? a : b;
}

/* The node's log continues data that reaches this slot. */
static uint64_t needed_slot(const struct log_status *status)
{
	uint64_t trimmed = larger(status->first, 1) - 1;
	bool same_log = !memcmp(state.wanted_log, status->lineage.id, SOURCE_ID_BYTES);

	if (!status->needs_snapshot)
		return trimmed;
	return larger(larger(trimmed, status->snapshot), same_log ? state.wanted : 0);
}

/* A snapshot before this slot would make clients see entries a second time. */
static uint64_t floor_slot(void)
{
	return guard_verified() ? larger(run.slot, series_floor()) : invalid_slot();
}

/* Tells the node that the data through @slot is durable here.  True if it has accepted that. */
static bool tell_node(const struct log_status *status, uint64_t slot)
{
	uint64_t wanted = 0;
	const char *why;

	if (now_us() < state.install_us)
		return false;
	why = log_snapshot_installed(slot, &wanted);
	state.wanted = wanted;
	memcpy(state.wanted_log, status->lineage.id, SOURCE_ID_BYTES);
	if (why && !state.install_us)
		redis.log(call_ctx, "notice", "paxos: the node cannot continue after slot %llu: %s",
			  (unsigned long long)slot, why);
	state.install_us = why ? now_us() + INSTALL_AGAIN_US : 0;
	return !why;
}

static void finish(void)
{
	incoming_close();
	state.busy = false;
	state.wanted = 0;
	state.install_us = 0;
}

static void resume(void)
{
	finish();
	log_follow(run.slot);
	/* Their slots were executed by another host. */
	read_all();
}

/* NULL if the fetched file may replace the local data, not_yet, or why it may not. */
static const char *check_fetched(const struct incoming *fetched, const struct log_status *status)
{
	const struct source *source = &fetched->source;
	uint64_t last = fetched->snap ? fetched->snap->end.last : source->slot;
	enum verdict verdict = VERDICT_FOREIGN;

	if (!memcmp(source->cluster, status->cluster, sizeof(status->cluster)))
		verdict = verify(source, status);
	if (verdict == VERDICT_FOREIGN || verdict == VERDICT_AHEAD ||
	    (fetched->snap &&
	     memcmp(fetched->snap->header.log, status->lineage.id, SOURCE_ID_BYTES)))
		return "it belongs to a different log";
	if (last < needed_slot(status) || source->slot < floor_slot())
		return "it is too old";
	/*
	 * A blank node that does not know the log's identity learns it by skipping ahead.  It has
	 * no entries to lose, and the snapshot is verified before use.
	 */
	if (!status->lineage.known && status->needs_snapshot) {
		tell_node(status, source->slot);
		return not_yet;
	}
	/* A node with a full journal cannot reach the snapshot's slot before the data is here. */
	return verdict == VERDICT_PENDING && !fetched->snap ? not_yet : NULL;
}

/* Unverified data may be the only copy of another log's, unless @fetched supersedes it. */
static bool replace_files(const struct incoming *fetched)
{
	const struct source *own = source_of_data();
	bool superseded = guard_verified() || invalid_reason() ||
			  (!memcmp(own->id, fetched->source.id, sizeof(own->id)) &&
			   memcmp(own->id, own->cluster, sizeof(own->id)));

	if ((!superseded || series_overruled()) &&
	    (!snapshot_rescue() || !snapshot_keep(snapshot_file())))
		return false;
	return trial_keep_previous() && !rename(fetched->file, snapshot_file()) &&
	       snapshot_sync() && (!fetched->snap || tail_install(fetched->snap, fetched->tail));
}

static void load(const struct incoming *fetched)
{
	bool vouched = fetched->snap;
	uint16_t node = fetched->node;

	/* What clients wait for may be in there, or come later: nobody can tell them. */
	write_abandon();
	trial_load();
	script_begin();
	invalid_clear();
	incoming_close();
	redis.log(call_ctx, "notice", "paxos: loaded a peer's snapshot at slot %llu from node %u%s",
		  (unsigned long long)run.slot, node, vouched ? "" : " by SYNC");
	/* The peer is serving this log, which settles what the entries cannot. */
	if (vouched)
		guard_vouch(run.slot);
	else
		guard_trust(run.slot);
	guard_check();
}

static void install(const struct incoming *fetched, const struct log_status *status)
{
	const char *why;

	/* A child would put its older file in the place of this one. */
	if (redis.ctx_flags(call_ctx) & REDIS_CTX_ACTIVE_CHILD)
		return;
	why = check_fetched(fetched, status);
	if (why == not_yet)
		return;
	if (why) {
		incoming_reject(why);
		return;
	}
	/* The log's identity may have just become known: foreign data ends the server. */
	guard_check();
	if (!replace_files(fetched)) {
		incoming_reject(formatted("cannot replace the local snapshot: %m"));
		return;
	}
	/* The peers continue to trim during a long load. */
	if (fetched->snap && status->needs_snapshot)
		tell_node(status, fetched->snap->end.last);
	load(fetched);
}

/* True if the next step can follow at once. */
static bool advance(void)
{
	const struct incoming *fetched;
	struct log_status status;
	uint64_t needed;

	if (!invalid_preserve() || log_check() || log_status(&status))
		return false;
	needed = needed_slot(&status);
	if (guard_verified() && series_stopped() && !series_floor()) {
		finish();
		read_again();
		return false;
	}
	if (guard_verified() && !series_stopped() && source_of_data()->has_id &&
	    tail_reach(run.slot) >= needed &&
	    (!status.needs_snapshot || snapshot_slot() >= needed)) {
		if (status.needs_snapshot && !tell_node(&status, snapshot_slot()))
			return false;
		state.replaying = tail_reach(run.slot) > run.slot;
		if (state.replaying)
			tail_replay(&state.replaying);
		else
			resume();
		return true;
	}
	fetched = incoming_step(&status, floor_slot(), larger(larger(needed, floor_slot()), 1));
	if (fetched)
		install(fetched, &status);
	return false;
}

static void step(struct redis_ctx *ctx, void *user)
{
	bool more;

	state.timer = 0;
	more = advance();
	if (away_overdue())
		read_again();
	if (state.busy)
		timer_restart(&state.timer, more ? 0 : STEP_MS, step);
}

void away_continue(void)
{
	state.busy = true;
	state.since_us = now_us();
	log_pause();
	timer_restart(&state.timer, 0, step);
}

void away_too_long(void)
{
	if (state.busy || (guard_verified() && series_stopped() && !series_floor()))
		return;
	redis.log(call_ctx, "notice", "paxos: cannot continue from slot %llu: fetching a snapshot",
		  (unsigned long long)run.slot + 1);
	away_continue();
}

static void abandon_writes(struct redis_ctx *ctx, void *user)
{
	write_abandon();
}

void away_hold(void)
{
	state.replaying = false;
	log_pause();
	read_again();
	timer_start(0, abandon_writes, NULL);
	if (series_floor())
		away_too_long();
}

void away_replace(const char *why, uint64_t slot, const char *trusted)
{
	invalid_mark(why, slot, trusted);
	state.replaying = false;
	guard_suspend();
	incoming_close();
	/* These are peers that are receiving the data with SYNC. */
	redis.free_reply(call_plain(call_ctx, "CLIENT", "Eccc", "KILL", "TYPE", "replica"));
	export_abort_all("this host's data is being replaced");
	/* The current entry may still refer to some of them. */
	timer_start(0, abandon_writes, NULL);
	away_too_long();
}

static void on_message(uint16_t node, const void *data, size_t size)
{
	struct transfer_message message;

	if (!transfer_decode(&message, data, size))
		return;
	offer_take(node, &message);
	if (incoming_take(node, &message))
		timer_restart(&state.timer, 0, step);
}

/* The previous snapshot may be among these files, so they stay until Redis has loaded its own. */
static void clean_up(struct redis_ctx *ctx, void *user)
{
	incoming_close();
	trial_started();
}

void away_open(void)
{
	timer_start(0, clean_up, NULL);
	invalid_open();
	loadable_open();
	peers_listen(TRANSFER_MAGIC, on_message);
	trial_open();
}
