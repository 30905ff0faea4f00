// SPDX-License-Identifier: GPL-2.0
/* A server saves when a peer without an application needs to trim. */
#include "cases.h"
#include "snapshot/space.h"

CASE(a_server_saves_what_a_tie_breaker_wants)
{
	static struct ipc_status status = {
		.node = 1, .first = 1, .durable = 900, .delivered = 1000, .disk_size = 1000 * MIB,
		.peers = 1, .peer = { { .node = 3, .health = PAXOS_HEALTH_OK, .wanted = 600 } },
	};

	expect(space_goal(&status, 1000, 100), 600);
	/* It has saved enough, or cannot yet. */
	expect(space_goal(&status, 1000, 600), 0);
	expect(space_goal(&status, 599, 100), 0);
	/* Its own trim is not delayed by the save. */
	status.disk_used = 500 * MIB;
	expect(space_goal(&status, 1000, 550), 500);
	expect(space_goal(&status, 1000, 100), 500);
	status.disk_used = 0;
	status.peer[0].health = PAXOS_HEALTH_UNREACHABLE;
	expect(space_goal(&status, 1000, 100), 0);
}
