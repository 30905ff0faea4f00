// SPDX-License-Identifier: GPL-2.0
/* Stops and starts a node within a procedure, through its systemd unit if it has one. */
#include <errno.h>
#include <string.h>
#include <unistd.h>

#include "../cli/output.h"
#include "../group/groups.h"
#include "../group/up.h"
#include "../health/wait.h"
#include "node.h"
#include "../cli/step.h"
#include "../config/unit.h"

#define START_MS 30000		/* for the unit to create the group */
#define POLL_MS 50

int node_wait(const struct conf *conf, const char *condition)
{
	struct ipc_status status;
	int code;
	struct ipc *ipc = ipc_get(&code);

	return ipc ? wait_for(ipc, conf->group, condition, 0, &status) : code;
}

/* "systemctl stop" would also stop the services that require the unit, and nothing starts those. */
int node_stop(const struct conf *conf)
{
	int code;
	struct ipc *ipc = ipc_get(&code);

	if (!ipc)
		return code;
	step("stop", "stopping the node");
	return group_stop(ipc, conf->group);
}

static int launch(const struct conf *conf)
{
	int code = unit_refuse_masked(conf);

	if (code)
		return code;
	step("start", "starting the node");
	return unit_exists(conf) ? unit_restart(conf) : up_node(conf->path);
}

int node_start(const struct conf *conf, struct ipc_status *status)
{
	bool running;
	int code = node_look(conf, status, &running);
	uint64_t end_us;

	if (!code && !running)
		code = launch(conf);
	end_us = now_us() + (settings.timeout_ms ?: START_MS) * 1000ull;
	/* A replay takes as long as the journal requires. */
	while (!code && (!running || status->state == PAXOS_STATE_STARTING)) {
		if (!running && now_us() >= end_us)
			return fail(EXIT_UNKNOWN, "the node has not started: see journalctl -u paxos@%s",
				    conf->group);
		usleep(POLL_MS * 1000);
		code = node_look(conf, status, &running);
	}
	return code;
}

int node_rejoin(const struct conf *conf, struct ipc_status *status)
{
	uint64_t end_us = now_us() + 3000ull * status->election_ms;
	bool running = true;
	int code = EXIT_DONE;

	step_wait("rejoin", "waiting until the node knows the leader");
	while (!code && running && now_us() < end_us && status->state != PAXOS_STATE_SUSPENDED &&
	       (status->state != PAXOS_STATE_OK ||
		(!status->leader && status->mode != PAXOS_MODE_BASIC))) {
		usleep(POLL_MS * 1000);
		code = node_look(conf, status, &running);
	}
	return code;
}
