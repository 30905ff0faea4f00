// SPDX-License-Identifier: GPL-2.0
/*
 * Planned changes of the leader.  Each member of an equal group on a reliable network keeps a few
 * values and barriers in flight, while the leader hands over on request or before a stop.  No
 * message is lost, so no request may wait for a retry timer.  Those take at least two heartbeat
 * intervals, and the disks and links are so fast that the change takes a fraction of one.
 */
#include "sim.h"

#define CHANGES		4u
#define DEPTH_MAX	4u
#define VALUE_BYTES	64u

struct caller {
	u64 call;			/* 0: none yet */
	u64 began_us;
};

struct callers {
	u32 members;			/* the mask of nodes that have callers */
	u32 depth;			/* callers on each of them */
	struct caller of[NODES_MAX][DEPTH_MAX];
};

static u64 heartbeat_us(const struct sim *sim)
{
	return sim->config.heartbeat_ms * 1000ull;
}

static void keep_calling(struct node *node, struct caller *caller)
{
	struct sim *sim = node->sim;
	u8 state = caller->call ? model_call_at(sim, caller->call)->state : CALL_CHOSEN;

	if (state == CALL_CHOSEN) {
		caller->began_us = sim->now_us;
		caller->call = sim_below(sim, 4) ?
			       model_call(node, CALL_VALUE, model_new_value(sim, VALUE_BYTES)) :
			       model_call(node, CALL_BARRIER, 0);
		node_take_call(node, caller->call);
	} else if (state != CALL_PENDING) {
		sim_fail(sim, "handover: call %llu fails on n%u", (unsigned long long)caller->call,
			 node->id);
	} else if (sim->now_us - caller->began_us > heartbeat_us(sim)) {
		sim_fail(sim, "handover: call %llu waits for over a heartbeat interval on n%u",
			 (unsigned long long)caller->call, node->id);
	}
}

static void run(struct sim *sim, struct callers *callers, u64 duration_us)
{
	u64 until_us = sim->now_us + duration_us;
	struct happening happening;
	u32 i, k;

	while (sim->now_us < until_us) {
		for_each_node(i, callers->members)
			for (k = 0; k < callers->depth; k++)
				keep_calling(sim->node[i], &callers->of[i][k]);
		if (!queue_pop(&sim->queue, &happening))
			return;
		sim_happen(sim, &happening);
	}
}

static void transfer(struct sim *sim, struct node *node, u32 target)
{
	u64 number = model_call(node, CALL_TRANSFER, 0);

	model_call_at(sim, number)->target = target + 1;
	node_take_call(node, number);
}

static void change_leader(struct sim *sim)
{
	struct callers callers = {
		.members = recover_members(sim), .depth = sim_below(sim, 3) ? 1 : DEPTH_MAX,
	};
	u32 voters = callers.members & history_newest(sim)->voters, heirs;
	struct node *leader;

	run(sim, &callers, sim_between(sim, heartbeat_us(sim) / 4, heartbeat_us(sim)));
	leader = faults_leader(sim);
	heirs = voters & shape_servers(sim) & ~(1u << leader->index);
	if (!heirs)
		return;
	fault_did(FAULT_HANDOVER);
	/* The others must be a majority without a leader that stops. */
	if (voters == history_newest(sim)->voters && port_popcount(voters) > 2 &&
	    sim_below(sim, 2)) {
		callers.members &= ~(1u << leader->index);
		leadership_stop(leader);
	} else {
		transfer(sim, sim->node[sim_one_of(sim, callers.members)], sim_one_of(sim, heirs));
	}
	run(sim, &callers, 2 * heartbeat_us(sim));
}

void handover_check(struct sim *sim)
{
	struct config *config = &sim->config;
	u32 voters = sim_below(sim, 2) ? 3 : 5, i;

	if (config->mode == PAXOS_MODE_BASIC ||
	    !overload_prepare(sim, voters, voters + sim_below(sim, 2)))
		return;
	config->write_us = heartbeat_us(sim) / (sim_below(sim, 2) ? 16 : 50);
	config->latency_us = heartbeat_us(sim) / (sim_below(sim, 2) ? 50 : 200);
	config->jitter_us = sim_below(sim, config->latency_us / 2);
	for (i = 0; i < CHANGES && recover_possible(sim); i++) {
		recover_run(sim, sim->now_us + 2 * recover_election_us(sim), NULL);
		change_leader(sim);
		recover_expect(sim, "after a planned change of the leader");
	}
}
