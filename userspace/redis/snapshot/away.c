// SPDX-License-Identifier: GPL-2.0
/*
 * A host that was away for longer than the log reaches back, or that has lost its data, goes on
 * from another host's snapshot.
 *
 * The servers of the other hosts are where the group's nodes are, at the port of this one, with the
 * password that replicas would use (masteruser, masterauth).  A thread waits for the network; all
 * else is done in the main thread.
 */
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "away.h"
#include "../server/call.h"
#include "fetch.h"
#include "guard.h"
#include "header.h"
#include "../log/log.h"
#include "../log/write.h"
#include "../log/read.h"
#include "../log/run.h"
#include "../commands/script.h"
#include "snapshot.h"
#include "verify.h"

#define FILE_NAME "temp-paxos.rdb"
#define AGAIN_MS 1000
#define WAIT_MS 50		/* between attempts to install a fetched snapshot */

static const char not_yet[] = "";

static bool busy;
static struct fetch fetch;
static char problem[256];
static unsigned int turn;	/* so that another peer is asked next time */

bool away(void)
{
	return busy;
}

static void start(struct redis_ctx *ctx, void *user);

static void start_later(const char *why)
{
	redis.log(call_ctx, "warning",
		  "paxos: cannot install a peer's snapshot, retrying: %s",
		  why);
	redis.create_timer(call_ctx, AGAIN_MS, start, NULL);
}

static const char *current_status(struct log_status *status)
{
	return log_check() ?: log_status(status);
}

static bool log_continues(const struct log_status *status, uint64_t slot)
{
	return slot + 1 >= status->first && slot >= status->snapshot;
}

/* Follows the log again if the data, saved through slot @durable, allows it.  NULL, or why not. */
static const char *resume(uint64_t durable)
{
	struct log_status status;
	const char *why = current_status(&status);

	if (why)
		return why;
	if (!guard_verified() || !source_of_data()->has_id)
		return "the data has not been verified";
	if (!log_continues(&status, run.slot))
		return "the log was trimmed past the snapshot";
	if (status.needs_snapshot) {
		if (durable < status.snapshot)
			return "the saved snapshot is too old";
		why = log_snapshot_installed(durable);
		if (why)
			return why;
	}
	busy = false;
	log_follow(run.slot);
	/* Their slots were executed by another host. */
	read_all();
	return NULL;
}

/* NULL if the fetched file may replace the local data, not_yet, or why it may not. */
static const char *check_fetched(struct source *source)
{
	struct log_status status;
	const char *why = current_status(&status);
	enum verdict verdict = VERDICT_FOREIGN;

	if (why)
		return why;
	if (!header_read(FILE_NAME, source))
		return "the peer does not run a compatible paxos module";
	if (!memcmp(source->cluster, status.cluster, sizeof(status.cluster)))
		verdict = verify(source, &status);
	if (verdict == VERDICT_FOREIGN || verdict == VERDICT_AHEAD)
		return "the peer's snapshot belongs to a different log";
	if (!log_continues(&status, source->slot) || (guard_verified() && source->slot < run.slot))
		return "the peer's snapshot is too old";
	/*
	 * Peers of version 0.1.0 do not announce the log's identity, so a blank node learns it only
	 * by skipping ahead.  It has no entries to lose, and the snapshot is verified before use.
	 */
	if (!status.lineage.known && status.needs_snapshot)
		return log_snapshot_installed(source->slot) ?: not_yet;
	return verdict == VERDICT_PENDING ? not_yet : NULL;
}

/* Unverified data may be the only copy of another log's, unless @fetched supersedes it. */
static const char *replace_file(const struct source *fetched)
{
	const struct source *own = source_of_data();
	bool superseded = guard_verified() ||
			  (!memcmp(own->id, fetched->id, sizeof(own->id)) &&
			   memcmp(own->id, own->cluster, sizeof(own->id)));

	if ((!superseded && (!snapshot_rescue() || !snapshot_keep())) ||
	    rename(FILE_NAME, snapshot_file()) || !snapshot_sync()) {
		snprintf(problem, sizeof(problem), "cannot replace the local snapshot: %m");
		return problem;
	}
	return NULL;
}

/* By a timer, which waits for the end of a script. */
static void install(struct redis_ctx *ctx, void *user)
{
	struct source fetched;
	const char *why = not_yet;

	/* A child would put its older file in the place of this one. */
	if (!(redis.ctx_flags(ctx) & REDIS_CTX_ACTIVE_CHILD))
		why = check_fetched(&fetched);
	if (why == not_yet) {
		redis.create_timer(ctx, WAIT_MS, install, user);
		return;
	}
	if (!why) {
		/* The log's identity may have just become known: foreign data ends the server. */
		guard_check();
		why = replace_file(&fetched);
	}
	if (why) {
		unlink(FILE_NAME);
		start_later(why);
		return;
	}
	/* What clients wait for may be in there, or come later: nobody can tell them. */
	write_abandon();
	snapshot_load();
	script_begin();
	redis.log(call_ctx, "notice", "paxos: loaded a peer's snapshot at slot %llu",
		  (unsigned long long)run.slot);
	/* The peer is serving this log, which settles what the entries cannot. */
	guard_trust(run.slot);
	guard_check();
	why = resume(run.slot);
	if (why)
		start_later(why);
}

static void arrived(void *failed)
{
	if (failed)
		start_later(problem);
	else
		redis.create_timer(call_ctx, 0, install, NULL);
}

static void *work(void *user)
{
	char why[200], host[ADDRESS_TEXT_MAX];

	(void)user;
	if (fetch_snapshot(&fetch, FILE_NAME, why, sizeof(why))) {
		redis.event_loop_one_shot(arrived, NULL);
		return NULL;
	}
	unlink(FILE_NAME);
	snprintf(problem, sizeof(problem), "%s: %s", address_print(&fetch.from, host), why);
	redis.event_loop_one_shot(arrived, problem);
	return NULL;
}

static void start(struct redis_ctx *ctx, void *user)
{
	struct log_status status;
	const char *why;
	char port[16];
	pthread_t thread;

	(void)ctx;
	(void)user;
	if (!resume(snapshot_slot()))
		return;
	why = log_status(&status);
	if (!why && !status.kernel.peers)
		why = "this group has no other node";
	if (why) {
		start_later(why);
		return;
	}
	fetch.from = status.kernel.peer[turn++ % status.kernel.peers].address;
	call_setting("port", port, sizeof(port));
	/* At the same place in both kinds of address. */
	fetch.from.v4.sin_port = htons(atoi(port));
	call_setting("masteruser", fetch.user, sizeof(fetch.user));
	call_setting("masterauth", fetch.password, sizeof(fetch.password));
	if (pthread_create(&thread, NULL, work, NULL))
		start_later("cannot create a thread");
	else
		pthread_detach(thread);
}

void away_too_long(void)
{
	if (busy)
		return;
	busy = true;
	log_pause();
	redis.log(call_ctx, "notice", "paxos: cannot continue from slot %llu: fetching a snapshot",
		  (unsigned long long)run.slot + 1);
	redis.create_timer(call_ctx, 0, start, NULL);
}
