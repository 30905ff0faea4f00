// SPDX-License-Identifier: GPL-2.0
/* Once the faults are over, every member's status must converge on the truth. */
#include "sim.h"

/* A repaired link needs three rounds of the survey, however short the election timeout is. */
#define SURVEY_US	(2 * SECOND_US)

/* The voters that could accept a new value now. */
static u32 able_voters(struct sim *sim)
{
	u32 able = recover_members(sim) & history_newest(sim)->voters, i;

	for_each_node(i, able)
		if (paxos_ring_filling(&sim->node[i]->disk.ring, sim->node[i]->disk.used))
			able &= ~(1u << i);
	return able;
}

/* The cluster UUID, combined with the seed in slot 1 if there is one. */
static void log_identity(struct sim *sim, u8 *id)
{
	const struct paxos_proposal_id *first = &model_slot(sim, 1)->entry.id;
	__le64 seed[2] = { cpu_to_le64(first->incarnation), cpu_to_le64(first->nonce) };
	bool seeded = model_slot(sim, 1)->entry.type == PAXOS_ENTRY_FORMAT &&
		      first->sequence >= PAXOS_LOG_FORMAT_SEED;
	u32 i;

	for (i = 0; i < sizeof(sim->uuid); i++)
		id[i] = sim->uuid[i] ^ (seeded ? ((u8 *)seed)[i] : 0);
	if (seeded && !memcmp(id, sim->uuid, sizeof(sim->uuid)))
		sim_fail(sim, "identity: a new log has no identity of its own");
}

/* Returns the name of a field that @node reports wrongly, or NULL. */
static const char *wrong_field(const struct node *node)
{
	struct sim *sim = node->sim;
	u32 able = able_voters(sim), self = id_bit(node->id), reported = 0, i;
	int majority = port_popcount(history_newest(sim)->voters) / 2 + 1;
	u32 servers = able & shape_servers(sim);
	struct paxos_view view;
	u8 id[16];

	paxos_replica_view(node->replica, &view);
	log_identity(sim, id);
	if (!view.lineage.known || memcmp(view.lineage.id, id, sizeof(id)))
		return "log identity";
	if (view.log_format != sim->model.rules)
		return "log format";
	for (i = 0; i < view.peers; i++) {
		if (!view.peer[i].can_vote)
			continue;
		reported |= id_bit(view.peer[i].node);
		if (view.peer[i].never_leads != !(shape_servers(sim) & id_bit(view.peer[i].node)))
			return "never_leads";
	}
	if (reported != able || view.can_vote != !!(able & self))
		return "can_vote";
	if (view.tolerance != port_min((int)port_popcount(able) - majority,
				       (int)port_popcount(servers) - 1))
		return "tolerance";
	if (view.safe_to_stop != (sim_quorum(sim, able & ~self) && servers & ~self))
		return "safe_to_stop";
	return NULL;
}

static struct node *wrong_node(struct sim *sim)
{
	u32 i;

	for_each_node(i, recover_members(sim))
		if (sim->node[i]->state == NODE_UP && wrong_field(sim->node[i]))
			return sim->node[i];
	return NULL;
}

void health_check(struct sim *sim)
{
	u64 until_us = sim->now_us + recover_patience_us(sim);
	struct node *node;

	if (sim->config.size_limits)
		until_us += SURVEY_US;
	while ((node = wrong_node(sim)) && recover_possible(sim)) {
		if (sim->now_us > until_us)
			sim_fail(sim, "status: n%u reports a wrong %s; the able voters are 0x%x",
				 node->id, wrong_field(node), able_voters(sim));
		recover_run(sim, sim->now_us + recover_election_us(sim) / 4, NULL);
	}
}
