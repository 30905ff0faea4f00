// SPDX-License-Identifier: GPL-2.0
/*
 * Faults that do not end.  recover.c checks liveness on a healed network; these checks start
 * from the recovered group and require progress while a fault persists.
 */
#include "sim.h"

#define BURST_MAX	8u
#define BURST_US	500u
#define LIMITED_ROUNDS	8u	/* of requests, so that some values exceed a size limit */

/* Propose until @node's journal batch, or its ring of held messages, is full. */
static void overload(struct node *node)
{
	struct sim *sim = node->sim;
	u32 burst = sim_scaled(sim, 1, BURST_MAX), i;
	u64 timeout_us = recover_election_us(sim);

	fault_did(FAULT_HUNG_LOAD);
	for (i = 1; i <= PAXOS_BATCH_RECORDS_MAX && !node->blocked; i++) {
		workload_one(sim, node->index, timeout_us);
		if (!(i % burst))
			recover_run(sim, sim->now_us + BURST_US, NULL);
	}
	recover_run(sim, sim->now_us + timeout_us, NULL);
}

/* Requests must still time out on a node whose disk hangs; node_give_up() checks that. */
void degraded_disk(struct sim *sim)
{
	u32 i;

	for (i = 0; i < sim->nodes; i++)
		if (sim->node[i]->hung)
			overload(sim->node[i]);
}

/*
 * Row 19: the link between the leader and one follower fails, in one direction or both.  Every
 * member must still get its requests answered, because a third node reaches them both.
 */
void degraded_link(struct sim *sim)
{
	u32 leader = faults_leader(sim)->index, others = recover_members(sim) & ~(1u << leader);
	u32 directions = sim_between(sim, 1, 3), follower, i;
	bool (*failed)[NODES_MAX] = sim->config.size_limits ? sim->network.narrow :
							      sim->network.cut;

	if (sim->config.mode != PAXOS_MODE_MULTI || port_popcount(others) < 2)
		return;
	follower = sim_one_of(sim, others);
	if (!sim_quorum(sim, recover_members(sim) & ~(1u << follower)))
		return;
	/* A node that still hears its leader takes a detour only through a voter. */
	if (sim->config.size_limits && !(others & history_newest(sim)->voters & ~(1u << follower)))
		return;
	fault_did(FAULT_LINK);
	failed[follower][leader] = directions & 1;
	failed[leader][follower] = directions & 2;
	trace(sim, "the link between n%u and n%u fails (directions %u)", follower + 1, leader + 1,
	      directions);
	for (i = 0; i < (sim->config.size_limits ? LIMITED_ROUNDS : 1); i++)
		recover_expect(sim, "with one broken link");
	failed[follower][leader] = false;
	failed[leader][follower] = false;
}
