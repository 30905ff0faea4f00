// SPDX-License-Identifier: GPL-2.0
/*
 * The shape of a group: tie-breakers, distant sites and unequal disks.  These are not faults, so
 * they last for the whole run, and all liveness checks apply.
 */
#include "sim.h"

/* Limits, as fractions of the election timeout. */
#define SITE_DIVISOR	40u	/* a round trip between two sites takes four times as long */
#define WRITE_DIVISOR	40u

/* Set or clear "leader = never", as a reload does. */
void shape_set_never(struct node *node, bool never)
{
	struct paxos_hard_state state;

	if (never == node->never_leads)
		return;
	trace(node->sim, "n%u becomes a %s", node->id, never ? "tie-breaker" : "server");
	if (never)
		fault_did(FAULT_TIE_BREAKER);
	node->never_leads = never;
	if (node->state != NODE_UP)
		return;
	paxos_replica_hard_state(node->replica, &state);
	node->server_ballot = state.ballot_used;
	paxos_replica_set_never_leads(node->replica, never);
}

/* The nodes that may lead.  Mode basic ignores the setting. */
u32 shape_servers(const struct sim *sim)
{
	u32 servers = ~0u, i;

	for (i = 0; i < sim->nodes; i++)
		if (sim->node[i]->never_leads && sim->config.mode == PAXOS_MODE_MULTI)
			servers &= ~(1u << i);
	return servers;
}

/* If only tie-breakers would be left without the nodes in @leaving, let one of them lead. */
void shape_keep_server(struct sim *sim, u32 leaving)
{
	u32 voters = recover_members(sim) & history_newest(sim)->voters & ~leaving;

	if (voters && !(voters & shape_servers(sim)))
		shape_set_never(sim->node[sim_one_of(sim, voters)], false);
}

/* Give a new node its site, its disk and its role. */
void shape_node(struct node *node)
{
	struct sim *sim = node->sim;
	const struct config *config = &sim->config;

	node->disk.ring_size = config->ring_size;
	if (config->distance)
		node->site = sim_below(sim, 4) ? node->index % SITES : sim_below(sim, SITES);
	if (config->unequal_disks && sim_below(sim, 2)) {
		fault_did(FAULT_UNEQUAL_DISK);
		node->disk.extra_us = sim_below(sim, 1000 * config->election_ms / WRITE_DIVISOR);
	}
	if (config->unequal_disks && !sim_below(sim, 3))
		node->disk.ring_size = sim_between(sim, 6, 10) << 20;
	if (config->tie_breakers && node->joins)
		shape_set_never(node, !sim_below(sim, 3));
}

/* Place the sites, and make up to all but one of the initial voters tie-breakers. */
void shape_begin(struct sim *sim)
{
	const struct config *config = &sim->config;
	u32 servers = (1u << config->voters) - 1, index, i;

	for (i = 0; config->distance && i < SITES; i++) {
		fault_did(FAULT_SITE);
		sim->network.site_us[i] = sim_below(sim, 1000 * config->election_ms / SITE_DIVISOR);
	}
	if (!config->tie_breakers || config->voters < 2)
		return;
	for (i = sim_between(sim, 1, config->voters - 1); i; i--) {
		index = sim_one_of(sim, servers);
		servers &= ~(1u << index);
		shape_set_never(sim->node[index], true);
	}
}

/* The delay that distance adds to a datagram. */
u64 shape_distance_us(const struct sim *sim, u32 from, u32 to)
{
	u8 a = sim->node[from]->site, b = sim->node[to]->site;

	return a == b ? 0 : sim->network.site_us[a] + sim->network.site_us[b];
}
