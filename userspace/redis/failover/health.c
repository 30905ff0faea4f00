// SPDX-License-Identifier: GPL-2.0
/* Watches this host's health, and reports it through PAXOS.HEALTH, PING and ROLE. */
#include <stdio.h>

#include "../../lib/health.h"
#include "../clients/command.h"
#include "../log/log.h"
#include "../log/run.h"
#include "../log/stall.h"
#include "../migrate/import.h"
#include "../server/call.h"
#include "../server/clock.h"
#include "../server/timer.h"
#include "../snapshot/away.h"
#include "../snapshot/guard.h"
#include "announce.h"
#include "disconnect.h"
#include "health.h"
#include "report.h"

/*
 * The node reports a lost quorum after one election timeout.  Two checks and the grace period add
 * at most one more, which leaves the clients a third to reconnect.
 */
#define CHECKS_PER_ELECTION 4
#define GRACES_PER_ELECTION 2
#define CHECK_MIN_MS 10
#define CHECK_MAX_MS 250

enum problem {
	PROBLEM_NONE,
	PROBLEM_HOST,		/* other hosts may be healthy */
	PROBLEM_HELD,		/* the same, but guard.c still expects to serve the requests */
	PROBLEM_RETURNING,	/* the same, but this host is about to be offered again */
	PROBLEM_GROUP,		/* every host has it */
};

static struct {
	enum problem problem;
	char reason[256];
	int64_t since_ms;	/* when the problem began; 0: there is none */
	int64_t ready_ms;	/* when the node regained its quorum; 0: it has none */
	int64_t election_ms;
	bool down;
	bool read_only;		/* the group is full, which is no reason to move clients */
} health = { .election_ms = PAXOS_ELECTION_DEFAULT_MS };

static enum problem found(enum problem problem, const char *reason)
{
	snprintf(health.reason, sizeof(health.reason), "%s", reason);
	return problem;
}

/* Returns the time for which @condition has been true. */
static int64_t track(int64_t *since_ms, bool condition)
{
	int64_t now = clock_steady_ms();

	*since_ms = condition ? *since_ms ?: now : 0;
	return condition ? now - *since_ms : 0;
}

static enum problem diagnose(void)
{
	struct log_status status;
	const char *why = log_status(&status);
	struct health node = health_of(&status.kernel);
	int64_t ready = track(&health.ready_ms, status.ready);

	health.election_ms = status.kernel.election_ms ?: health.election_ms;
	health.read_only = node.scope == SCOPE_GROUP;
	if (away_reason())
		return found(PROBLEM_HOST, away_reason());
	if (guard_reason())
		return found(guard_overdue() ? PROBLEM_HOST : PROBLEM_HELD, guard_reason());
	if (why)
		return found(PROBLEM_HOST, why);
	if (node.scope == SCOPE_HOST)
		return found(PROBLEM_HOST, node.text);
	/* Over a link that has returned in one direction, the node briefly counts a quorum. */
	if (health.down && ready < health.election_ms / GRACES_PER_ELECTION)
		return found(PROBLEM_RETURNING, "the quorum has only just returned");
	if (run.slot < log_ready_slot())
		return found(PROBLEM_HELD, "the server is replaying the log");
	return import_reason() ? found(PROBLEM_GROUP, import_reason()) : PROBLEM_NONE;
}

static void update(void)
{
	bool was_down = health.down;
	int64_t lasted;

	health.problem = diagnose();
	lasted = track(&health.since_ms, health.problem != PROBLEM_NONE);
	if (health.problem == PROBLEM_NONE) {
		health.down = false;
		disconnect_end();
	} else if (health.problem != PROBLEM_HELD) {
		health.down |= lasted >= health.election_ms / GRACES_PER_ELECTION;
	}
	if (health.down && !was_down)
		redis.log(NULL, "warning", "paxos: this host is down: %s", health.reason);
	if (was_down && !health.down)
		redis.log(NULL, "notice", "paxos: this host is healthy again");
}

const char *health_problem(void)
{
	if (redis.ctx_flags(call_ctx) & REDIS_CTX_LOADING)
		return "the server is loading a snapshot";
	if (call_under_way())
		return "the server is busy running a script";
	update();
	return health.problem == PROBLEM_NONE ? NULL : health.reason;
}

bool health_is_down(void)
{
	return health.down;
}

bool health_prefers_others(void)
{
	return (health.problem != PROBLEM_NONE && health.problem != PROBLEM_GROUP) ||
	       redis.ctx_flags(call_ctx) & REDIS_CTX_LOADING;
}

void health_info(struct redis_info *info)
{
	const char *word = health.problem == PROBLEM_NONE && !health.read_only ? "ok" : "unhealthy";

	redis.info_text(info, "health", health.down ? "down" : word);
}

static void tick(struct redis_ctx *ctx, void *user)
{
	int64_t ms;

	update();
	report_update();
	stall_check();
	if (health.down && health.problem == PROBLEM_HOST)
		disconnect_requesters();
	if (health.down)
		disconnect_listeners();
	ms = health.election_ms / CHECKS_PER_ELECTION;
	ms = ms < CHECK_MAX_MS ? ms : CHECK_MAX_MS;
	ms = ms > CHECK_MIN_MS ? ms : CHECK_MIN_MS;
	/* By then, a partitioned peer has stopped offering itself. */
	announce_check(health.problem == PROBLEM_NONE, health.election_ms / ms + 2);
	timer_start(ms, tick, NULL);
}

/* Redis uses this error code for a replica that has lost its master. */
static int refuse(struct redis_ctx *ctx, const char *why)
{
	return answer_errorf(ctx, "MASTERDOWN paxos: %s", why);
}

static int check(struct redis_ctx *ctx, struct redis_string **argv, int argc)
{
	const char *why = health_problem();

	if (why)
		return refuse(ctx, why);
	/* A proxy that expects +OK must keep its readers connected. */
	return redis.answer_status(ctx, health.read_only ? "OK for reads only: the log is full" :
							   "OK");
}

static bool is_up(struct redis_filter *filter)
{
	return !health.down;
}

/* PING and ROLE. */
static int probe(struct redis_ctx *ctx, struct redis_string **argv, int argc)
{
	return health.down ? refuse(ctx, health.reason) : call_through(ctx, argv, argc);
}

void health_open(void)
{
	struct command *ping = command_named("ping"), *role = command_named("role");

	ping->is_plain = is_up;
	ping->handle = probe;
	role->is_plain = is_up;
	role->handle = probe;
	report_open();
	timer_start(0, tick, NULL);
	command_add_probe("paxos.health", 1, check);
}
