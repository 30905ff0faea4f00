// SPDX-License-Identifier: GPL-2.0
/* The warning about an address in the log at which a peer does not answer. */
#include <string.h>

#include "captured.h"
#include "cli/output.h"
#include "config/candidate.h"
#include "fake_node.h"
#include "tap.h"

/* The election timeout is 0, so nothing is waited for. */
static struct ipc_status status = { .group = "kv", .peers = 1, .peer = { { .node = 2 } } };

static bool warns(uint8_t health, const char *recorded)
{
	status.peer->health = health;
	address_parse("10.0.0.2:7400", &status.peer->address);
	address_parse(recorded, &status.peer->recorded);
	fake.peer[0] = status.peer[0];
	fake.peers = 1;
	capture();
	candidate_check_records(NULL, &status);
	release();
	return printed[0];
}

int main(void)
{
	tap_ok(!warns(PAXOS_HEALTH_OK, "10.0.0.2:7400"), "a recorded address in use works");
	tap_ok(warns(PAXOS_HEALTH_OK, "10.0.0.9:7400") &&
	       strstr(printed, "the address 10.0.0.9:7400 for node 2"),
	       "a peer that only answers elsewhere causes a warning");
	tap_ok(!warns(PAXOS_HEALTH_UNREACHABLE, "10.0.0.9:7400"), "one that is down does not");
	return tap_done();
}
