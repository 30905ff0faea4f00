// SPDX-License-Identifier: GPL-2.0
/* Tells a reader whether its node is current.  A node that has stopped learning looks idle. */
#include <inttypes.h>
#include <string.h>
#include <sys/param.h>
#include <unistd.h>

#include "../cli/output.h"
#include "barrier.h"
#include "staleness.h"

/* A node that has just started has no quorum until it has heard from its peers. */
#define BRIEF_ELECTIONS 2
#define BRIEF_MIN_MS 3000
#define POLL_US 5000

#define NEEDS_SNAPSHOT "the log on this node is out of date: it needs a snapshot through slot %" \
	PRIu64 " or later; see paxosctl status %s"
#define NOT_LEARNING "this node may have stopped learning: %s; see paxosctl status %s"

static bool needs_snapshot(const struct ipc_status *status)
{
	return status->state == PAXOS_STATE_SNAPSHOT_NEEDED && status->snapshot > status->delivered;
}

/* A node that has just started does not know yet whether it has a quorum. */
static bool is_contacting_peers(const struct ipc_status *status)
{
	bool unheard = false;

	if (status->state_ms >= status->election_ms)
		return false;
	for (const struct ipc_peer *at = status->peer; at < status->peer + status->peers; at++)
		unheard |= at->voter && !at->heard;
	return status->state == PAXOS_STATE_UNCONFIRMED || status->state == PAXOS_STATE_JOINING ||
	       (status->state == PAXOS_STATE_NO_QUORUM && unheard);
}

/* Only a node in state ok can both confirm a barrier and learn the slots before it. */
static bool cannot_confirm(const struct queued *queued)
{
	struct ipc_status status;

	return ipc_status(queued->ipc, queued->group, &status) || status.state != PAXOS_STATE_OK;
}

int staleness_confirm(struct ipc *ipc, const char *group, struct ipc_status *status,
		      char doubt[QUEUED_PROBLEM_MAX])
{
	struct queued queued;
	int error = 0;

	queued_start(&queued, ipc, group, PAXOS_TIMEOUT_DEFAULT_MS);
	queued.gives_up = cannot_confirm;
	while (!error && is_contacting_peers(status) && !queued_is_over(&queued)) {
		usleep(POLL_US);
		error = ipc_status(ipc, group, status);
	}
	if (!error && status->state == PAXOS_STATE_OK) {
		if (!barrier_pass(&queued, status, doubt))
			return 0;
		error = ipc_status(ipc, group, status);
	}
	if (!error && status->state != PAXOS_STATE_OK)
		strcpy(doubt, health_of(status).text);
	return error;
}

int staleness_fail(const char *group, const char *doubt)
{
	return fail(EXIT_UNHEALTHY, "the output may lack acknowledged values: %s; see paxosctl status %s, read on another node, or accept that with --local",
		    doubt, group);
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
