// SPDX-License-Identifier: GPL-2.0
/*
 * Reasons for a leader to hand over by itself: priorities, slow disks, planned stops and
 * "leader = never".  They come and go with the other faults.  Afterwards, leadership must settle at
 * the server with the highest priority.
 */
#include "../../kmod/core/leader/leader.h"
#include "sim.h"

#define CHANGE_US	SECOND_US	/* from one change to the next, on average */
#define PRIORITIES	3u		/* few, so that some are equal */
#define STOP_POLL_US	2000u
#define SETTLE_TIMES	8u		/* the limit for a hung disk, for one handover */

static void set_priority(struct node *node, u8 priority)
{
	trace(node->sim, "n%u gets priority %u", node->id, priority);
	fault_did(FAULT_PRIORITY);
	node->priority = priority;
	if (node->state == NODE_UP)
		paxos_replica_set_priority(node->replica, priority);
}

void leadership_clear_priorities(struct sim *sim)
{
	u32 i;

	for (i = 0; i < sim->nodes; i++)
		set_priority(sim->node[i], 0);
}

static void toggle_slow_disk(struct node *node)
{
	node->slow_us = node->slow_us ? 0 : sim_between(node->sim, 10000, 100000);
	trace(node->sim, "n%u: its writes take %llu us longer", node->id,
	      (unsigned long long)node->slow_us);
	if (node->slow_us)
		fault_did(FAULT_SLOW_DISK);
}

void leadership_stop(struct node *node)
{
	struct sim *sim = node->sim;

	if (node->state != NODE_UP || node->paused || node->stopping == node->life || sim->fragile)
		return;
	trace(sim, "n%u.%u prepares to stop", node->id, node->life);
	fault_did(FAULT_PLANNED_STOP);
	node->stopping = node->life;
	paxos_replica_prepare_stop(node->replica, node_clock_us(node));
	node_run_at(node, sim->now_us + 1);
	sim_push(sim, STOP_POLL_US, HAPPENS_STOP, node->index, node->life);
}

/* Unlike the kernel, this has no deadline, so a node that never finishes is noticed. */
void leadership_await_stop(struct node *node)
{
	struct sim *sim = node->sim;
	struct paxos_view view;

	if (node->state != NODE_UP || node->hung)
		return;
	paxos_replica_view(node->replica, &view);
	if (!view.may_stop || sim->fragile) {
		sim_push(sim, STOP_POLL_US, HAPPENS_STOP, node->index, node->life);
		return;
	}
	node_crash(node, "as planned");
	sim_push(sim, sim_scaled(sim, 100, 100000), HAPPENS_START, node->index, node->life);
}

void leadership_next(struct sim *sim)
{
	const struct config *config = &sim->config;
	struct node *node;

	if (!sim->faults)
		return;
	node = sim_below(sim, 2) ? faults_leader(sim) : sim->node[sim_below(sim, sim->nodes)];
	if (config->priorities && !sim_below(sim, 2))
		set_priority(node, sim_below(sim, PRIORITIES));
	if (config->reloads)
		shape_set_never(node, !node->never_leads);
	if (config->slow_disks && !sim_below(sim, 2))
		toggle_slow_disk(node);
	else if (config->planned_stops)
		leadership_stop(node);
	sim_push(sim, sim_below(sim, 2 * CHANGE_US), HAPPENS_LEADERSHIP, 0, 0);
}

void leadership_begin(struct sim *sim)
{
	const struct config *config = &sim->config;
	u32 i;

	for (i = 0; config->priorities && i < sim->nodes; i++)
		set_priority(sim->node[i], sim_below(sim, PRIORITIES));
	if (config->priorities || config->slow_disks || config->planned_stops || config->reloads)
		sim_push(sim, sim_below(sim, CHANGE_US), HAPPENS_LEADERSHIP, 0, 0);
}

/* Is the leader a server, with the highest priority among those that have a healthy disk? */
static bool is_settled(struct sim *sim)
{
	struct node *leader = faults_leader(sim);
	struct paxos_view view;
	u32 i;

	if (leader->state != NODE_UP || leader->never_leads)
		return false;
	paxos_replica_view(leader->replica, &view);
	for (i = 0; i < view.peers; i++)
		if (view.peer[i].can_vote && !view.peer[i].slow && !view.peer[i].never_leads &&
		    sim->node[view.peer[i].node - 1]->priority > leader->priority)
			return false;
	return view.role == PAXOS_ROLE_LEADER;
}

/* May one node's heartbeat interval be as long as another node's election timeout? */
static bool links_flap(const struct config *config)
{
	return config->heartbeat_ms * config->uneven >= config->election_ms;
}

/* With a little jitter, the survey rates 2 MB/s as a bandwidth fault. */
static bool has_faulty_link(const struct config *config)
{
	return config->link_rate && config->link_rate <= 2;
}

/*
 * Before the calm: the disks are healthy again and get a write, and one voter gets the highest
 * priority.  That also ends the effect of any earlier transfer.
 */
void leadership_settle(struct sim *sim)
{
	u64 hung_us = port_max(recover_election_us(sim), (u64)PAXOS_HUNG_MIN_US);
	u32 voters = recover_members(sim) & history_newest(sim)->voters, i;
	u64 until_us;

	if (!sim->config.priorities && !sim->config.slow_disks && !sim->config.reloads &&
	    !sim->config.unequal_disks)
		return;
	/* The first period may still contain slow writes. */
	for (i = 0; i < 2; i++) {
		recover_expect(sim, "before leadership settles");
		recover_run(sim, sim->now_us + hung_us / 2, NULL);
	}
	/* Leadership rightly stays away from a voter with bad links, whatever its priority. */
	if (links_flap(&sim->config) || has_faulty_link(&sim->config))
		leadership_clear_priorities(sim);
	else if (sim->config.priorities)
		set_priority(sim->node[sim_one_of(sim, voters)], PRIORITIES);
	until_us = sim->now_us + SETTLE_TIMES * hung_us;
	do {
		if (sim->now_us > until_us)
			sim_fail(sim, "liveness: leadership does not reach the highest priority");
		recover_run(sim, sim->now_us + hung_us / 2, NULL);
	} while (!is_settled(sim) && recover_possible(sim));
	recover_run(sim, sim->now_us + 2 * recover_election_us(sim), NULL);
}
