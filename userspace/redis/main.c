// SPDX-License-Identifier: GPL-2.0
/*
 * redis-server --loadmodule paxos.so GROUP: the server's data are what the group's log comes to, on
 * every host that does so.
 *
 * The way of a command: filter.c, request.c, write.c, log.c, and back by run.c; of a read: read.c.
 */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "../lib/log/session.h"
#include "clients/access.h"
#include "commands/alike.h"
#include "snapshot/away.h"
#include "snapshot/claim.h"
#include "snapshot/guard.h"
#include "server/call.h"
#include "server/duplicate.h"
#include "server/renamed.h"
#include "server/version.h"
#include "clients/client.h"
#include "clients/command.h"
#include "commands/deadline.h"
#include "commands/debug.h"
#include "commands/digest.h"
#include "clients/filter.h"
#include "divergence/check.h"
#include "failover/health.h"
#include "failover/sentinel.h"
#include "expiry/clocks.h"
#include "expiry/saved.h"
#include "expiry/timeline.h"
#include "info.h"
#include "migrate/adopt.h"
#include "migrate/import.h"
#include "migrate/sync.h"
#include "stats.h"
#include "clients/keys.h"
#include "log/log.h"
#include "log/write.h"
#include "commands/order.h"
#include "commands/payload.h"
#include "commands/review.h"
#include "clients/listeners.h"
#include "clients/pipelines.h"
#include "log/read.h"
#include "clients/request.h"
#include "log/peers.h"
#include "log/profile.h"
#include "log/reached.h"
#include "log/replay.h"
#include "log/rules.h"
#include "log/run.h"
#include "log/series.h"
#include "log/switch.h"
#include "snapshot/saving.h"
#include "commands/script.h"
#include "clients/session.h"
#include "clients/subscribers.h"
#include "commands/settings.h"
#include "commands/slot.h"
#include "snapshot/snapshot.h"
#include "commands/stream.h"
#include "commands/stuck.h"
#include "clients/transaction.h"
#include "log/turn.h"
#include "commands/unordered.h"
#include "clients/waiting.h"
#include "server/timer.h"

#define USAGE \
	"usage: --loadmodule paxos.so GROUP [NAME VALUE]...: see paxos-redis(7) for the arguments"

struct options {
	const char *group;
	const char *service;
	bool local;
	bool offer_pipelines, no_pipelines;
	uint64_t keep;
	uint64_t trusted;
	uint64_t check_ms;
	int pipelines;
};

static bool parse(struct redis_string **argv, int argc, struct options *options)
{
	*options = (struct options){ .keep = CLAIM_KEEP_BY_SIZE, .check_ms = CHECK_INTERVAL_MS };
	if (argc < 1 || argc % 2 == 0)
		return false;
	options->group = redis.text(argv[0], NULL);
	for (int i = 1; i < argc; i += 2) {
		long long number;

		if (is_word(argv[i], "reads") && is_word(argv[i + 1], "local")) {
			options->local = true;
		} else if (is_word(argv[i], "reads") && is_word(argv[i + 1], "linearizable")) {
			options->local = false;
		} else if (is_word(argv[i], "allow")) {
			if (!profile_allow(redis.text(argv[i + 1], NULL)))
				return false;
		} else if (is_word(argv[i], "sentinel-name")) {
			options->service = redis.text(argv[i + 1], NULL);
		} else if (is_word(argv[i], "sentinel-port")) {
			options->offer_pipelines = is_word(argv[i + 1], "pipelines");
			if (!options->offer_pipelines && !is_word(argv[i + 1], "normal"))
				return false;
		} else if (is_word(argv[i], "skip-script")) {
			if (!stuck_skip(STUCK_SCRIPT, redis.text(argv[i + 1], NULL)))
				return false;
		} else if (is_word(argv[i], "skip-entry")) {
			if (!stuck_skip(STUCK_OPERATION, redis.text(argv[i + 1], NULL)))
				return false;
		} else if (redis.to_integer(argv[i + 1], &number) || number < 0) {
			return false;
		} else if (is_word(argv[i], "keep")) {
			options->keep = number;
		} else if (is_word(argv[i], "check-interval") && number <= INT32_MAX) {
			options->check_ms = number;
		} else if (is_word(argv[i], "trust-snapshot")) {
			options->trusted = number;
		} else if (is_word(argv[i], "pipelines") && number <= UINT16_MAX) {
			options->pipelines = number;
			options->no_pipelines = !number;
		} else {
			return false;
		}
	}
	return true;
}

/* After MODULE LOAD, the server may hold data or commands that are not in the log. */
static bool is_in_use(int flags)
{
	return import_finds_data() || flags & REDIS_CTX_MULTI ||
	       (call_info_has("clients", "\nblocked_clients:") &&
		!call_info_has("clients", "\nblocked_clients:0"));
}

/* NULL, or which of the server's settings cannot be. */
static const char *conflict(struct redis_ctx *ctx)
{
	int flags = redis.ctx_flags(ctx);
	char preload[2];

	call_setting("preload-file", preload, sizeof(preload));
	if (*preload)
		return "preload-file must not be set: use paxos-redis import";
	if (!*snapshot_file())
		return "dbfilename must not be empty: the log is trimmed only for a snapshot";
	if (!snapshot_can_load())
		return "DEBUG must not be renamed in this server version, because it loads the snapshots of other hosts: "
		       "set enable-debug-command no instead";
	if (flags & REDIS_CTX_AOF)
		return "appendonly must be no: the log replaces the append-only file";
	if (flags & REDIS_CTX_SLAVE)
		return "this server must not be a replica: all hosts follow the log";
	if (flags & REDIS_CTX_CLUSTER)
		return "cluster-enabled must be no: every host has all of the data";
	if (is_in_use(flags))
		return "this server has data, blocked clients or a running transaction: "
		       "load the module at startup, and import the data";
	return NULL;
}

/* In the first turn of the event loop: then the snapshot is loaded. */
static void begin(struct redis_ctx *ctx, void *user)
{
	if (!run.slot && keys_loaded) {
		redis.log(ctx, "warning",
			  "paxos: %s was written without this module. Keep the file, start this server in an empty directory, and run paxos-redis import",
			  snapshot_file());
		exit(1);
	}
	/* A host that fetches a snapshot need not wait for others that might. */
	call_set("repl-diskless-sync-delay", "0");
	duplicate_unload(ctx);
	script_begin();
	access_begin();
	guard_check();
}

static int refuse(struct redis_ctx *ctx, const char *why)
{
	redis.log(ctx, "warning", "paxos: %s", why);
	return REDIS_ERR;
}

/* After a failed MODULE LOAD the server continues, and must not call the unloaded code. */
static void close_log(void)
{
	struct session *session = log_session();

	if (!session)
		return;
	if (session_fd(session) >= 0)
		redis.event_loop_del(session_fd(session), REDIS_READABLE);
	session_close(session);
}

/* command_open() learns the server's commands, and the others add what is special about some. */
static void open_commands(void)
{
	command_open();
	access_open();
	payload_open();
	settings_open();
	transaction_open();
	waiting_open();
	stats_open();
	script_open();
	alike_open();
	unordered_open();
	stream_open();
	digest_open();
	slot_open();
	request_open();
	order_open();
	replay_open();
	subscribers_open();
	review_open();
}

/* Redis finds it by this name. */
__attribute__((visibility("default")))
int RedisModule_OnLoad(struct redis_ctx *ctx, struct redis_string **argv, int argc);

int RedisModule_OnLoad(struct redis_ctx *ctx, struct redis_string **argv, int argc)
{
	static const struct log_events events = {
		.entry = run_entry,
		.granted = read_granted,
		.denied = read_denied,
		.interrupted = read_interrupted,
		.failed = write_failed,
		.trimmed = away_too_long,
		.restarted = guard_suspend,
		.claimed = claim_answered,
		.trim_ended = saving_trim_ended,
		.message = peers_receive,
	};
	const char *why = redis_find_api(ctx);
	struct options options;

	if (why) {
		fprintf(stderr, "paxos: this server lacks %s: " VERSION_REQUIRED "\n", why);
		return REDIS_ERR;
	}
	if (!duplicate_register(ctx, argv, argc))
		return duplicate_load(ctx, argv, argc);
	if (!parse(argv, argc, &options))
		return refuse(ctx, USAGE);
	call_open(ctx);
	why = version_refusal(profile_allows) ?: renamed_check() ?: conflict(ctx) ?:
	      adopt_portable_file();
	if (!why)
		why = log_open(options.group, &events) ?: write_open() ?: timer_open() ?:
		      pipelines_open(ctx, options.pipelines,
				     options.offer_pipelines && !options.no_pipelines);
	if (why) {
		close_log();
		timer_close();
		return refuse(ctx, why);
	}
	read_local = options.local;
	claim_open(options.keep, options.trusted);
	guard_trust(options.trusted);
	client_open();
	turn_open(ctx);
	keys_open(ctx);
	sessions_open(ctx);
	reached_open();
	open_commands();
	if (snapshot_open(ctx))
		return refuse(ctx, "cannot register the module's data type");
	info_open();
	saving_open();
	filter_open();
	timer_start(0, begin, NULL);
	guard_open();		/* its timer must fire after begin() */
	timeline_open();
	saved_open();
	clocks_open();
	sync_open();
	debug_open();
	rules_open();
	series_open();
	switch_open();
	import_open();
	check_open(options.check_ms);
	health_open();
	sentinel_open(options.service ?: options.group);
	if (command_failed)
		return refuse(ctx, "cannot register the module's commands");
	/* Now, because a client's command can evict keys before the first timer fires. */
	settings_begin(listeners.count);
	return REDIS_OK;
}
