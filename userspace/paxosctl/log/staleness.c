// SPDX-License-Identifier: GPL-2.0
/* Tells a reader that its node has stopped learning, which otherwise looks like an idle log. */
#include <inttypes.h>
#include <sys/param.h>

#include "../cli/output.h"
#include "staleness.h"

/* A node that has just started has no quorum until it has heard from its peers. */
#define BRIEF_ELECTIONS 2
#define BRIEF_MIN_MS 3000

#define NEEDS_SNAPSHOT "the log on this node is out of date: it needs a snapshot through slot %" \
	PRIu64 " or later; see paxosctl status %s"
#define NOT_LEARNING "this node may have stopped learning: %s; see paxosctl status %s"

static bool needs_snapshot(const struct ipc_status *status)
{
	return status->state == PAXOS_STATE_SNAPSHOT_NEEDED && status->snapshot > status->delivered;
}

int staleness_check(const struct ipc_status *status)
{
	const struct health health = health_of(status);

	if (needs_snapshot(status))
		return fail(EXIT_UNHEALTHY, NEEDS_SNAPSHOT, status->snapshot, status->group);
	if (health.scope == SCOPE_HOST)
		warning(NOT_LEARNING, health.text, status->group);
	return EXIT_DONE;
}

void staleness_watch(struct staleness *staleness, const char *group, struct ipc_status *status)
{
	uint64_t now = now_us(), delivered = status ? status->delivered : staleness->delivered;
	struct health health = { .scope = SCOPE_HOST };
	uint64_t brief_ms;

	if (status) {
		health_watch(&staleness->watch, status, now);
		health = health_of(status);
		staleness->election_ms = status->election_ms;
	}
	if (health.scope != SCOPE_HOST) {
		staleness->since_us = 0;
		staleness->warned = false;
		return;
	}
	if (!staleness->since_us || delivered != staleness->delivered)
		staleness->since_us = now;
	staleness->delivered = delivered;
	if (staleness->warned)
		return;
	brief_ms = MAX(BRIEF_ELECTIONS * staleness->election_ms, BRIEF_MIN_MS);
	if (status && needs_snapshot(status))
		warning(NEEDS_SNAPSHOT, status->snapshot, group);
	else if (now - staleness->since_us < brief_ms * 1000)
		return;
	else if (status)
		warning(NOT_LEARNING, health.text, group);
	else
		warning("this node has stopped learning: group %s is not running here; waiting for it to start",
			group);
	staleness->warned = true;
}
