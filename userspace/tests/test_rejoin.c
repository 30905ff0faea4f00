// SPDX-License-Identifier: GPL-2.0
/* How long a procedure waits for a node that it has restarted. */
#include <errno.h>
#include <string.h>

#include "captured.h"
#include "cli/output.h"
#include "enroll/node.h"
#include "fake_clock.h"
#include "fake_node.h"
#include "tap.h"

#define ELECTION_MS 1000
#define CHANGE_MS 500
#define LIMIT_MS (3 * ELECTION_MS)

/* The node has no quorum until CHANGE_MS, and is then as described here. */
static const struct outcome {
	const char *name;
	unsigned int waited_ms;
	uint8_t state, mode;
	uint16_t leader;
	int error, code;
} outcomes[] = {
	{ "the wait ends when the leader is known", CHANGE_MS, PAXOS_STATE_OK, .leader = 2 },
	{ "without a leader it ends after three election timeouts", LIMIT_MS,
	  .state = PAXOS_STATE_OK },
	{ "basic mode needs no leader", CHANGE_MS, PAXOS_STATE_OK, .mode = PAXOS_MODE_BASIC },
	{ "a leader is not enough without a quorum", LIMIT_MS, PAXOS_STATE_NO_QUORUM, .leader = 2 },
	{ "a suspended node is not waited for", CHANGE_MS, .state = PAXOS_STATE_SUSPENDED },
	{ "nor is one that has stopped", CHANGE_MS, .error = -ENOENT },
	{ "an error ends the wait and is returned", CHANGE_MS, .error = -EIO,
	  .code = EXIT_REFUSED },
}, *outcome;

static void change(void)
{
	fake.status.state = outcome->state ?: fake.status.state;
	fake.status.mode = outcome->mode ?: fake.status.mode;
	fake.status.leader = outcome->leader;
	fake.status_error = outcome->error;
}

int main(void)
{
	static struct conf conf = { .device = "/dev/null" };

	for (size_t i = 0; i < sizeof(outcomes) / sizeof(outcomes[0]); i++) {
		struct ipc_status status = {
			.state = PAXOS_STATE_NO_QUORUM, .mode = PAXOS_MODE_MULTI,
			.election_ms = ELECTION_MS, .device = "/dev/null",
		};
		int code;

		outcome = &outcomes[i];
		fake = (struct fake_node) { .status = status };
		fake_clock = (struct fake_clock) { .alarm = change, .alarm_us = CHANGE_MS * 1000 };
		capture();
		code = node_rejoin(&conf, &status);
		release();
		tap_ok(code == outcome->code && fake_clock.us == outcome->waited_ms * 1000 &&
		       (!code || strstr(printed, strerror(-outcome->error))), outcome->name);
	}
	tap_ok(strstr(printed, "rejoin: waiting until"), "the wait is announced");
	return tap_done();
}
