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

	expect(space_wanted(&status, 1000, 100), 600);
	/* It has saved enough, or cannot yet. */
	expect(space_wanted(&status, 1000, 600), 0);
	expect(space_wanted(&status, 599, 100), 0);
	status.peer[0].health = PAXOS_HEALTH_UNREACHABLE;
	expect(space_wanted(&status, 1000, 100), 0);
}

CASE(another_claim_on_the_servers_does_not_prevent_that_save)
{
	start(a);
	start(b);
	expect(node_claim(node_of(a), "backup", 0), 0);
	expect(node_claim(node_of(b), "backup", 0), 0);
	write_bytes_through(a, CAPACITY * 8 / 10);
	await(group.node[2].trim);
	require(!node_of(a)->trim && !node_of(b)->trim);
}
