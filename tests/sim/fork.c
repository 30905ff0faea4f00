// SPDX-License-Identifier: GPL-2.0
/*
 * An incident for rule 16: a majority of the disks returns to an earlier state while the other
 * nodes are down, and the majority chooses new values for old slots.  The *odd* nodes then return.
 * They must stop for good, and the majority must keep working.
 *
 * The model has one log, which is the majority's.  It ignores all nodes while they choose the
 * values that are rolled back, and the odd nodes from then on.
 */
#include "../../kmod/core/state/history.h"
#include "sim.h"

#define VOTERS_MAX	5u
#define RETAIN		100u
#define BUSY_ROUNDS	64u

static u32 branch_values(struct sim *sim)
{
	if (sim_below(sim, 3))
		return sim_between(sim, 1, 20);
	return sim_between(sim, PAXOS_HISTORY_STEP, PAXOS_HISTORY_RECENT + 2 * PAXOS_HISTORY_STEP);
}

static struct node *any_of(struct sim *sim, u32 nodes)
{
	return sim->node[sim_one_of(sim, nodes)];
}

static u64 value_call(struct node *node)
{
	return model_call(node, CALL_VALUE, model_new_value(node->sim, 16));
}

static bool is_drained(struct sim *sim)
{
	u32 i;

	for_each_node(i, recover_members(sim))
		if (sim->node[i]->state != NODE_UP || sim->node[i]->flood ||
		    inside_busy(sim->node[i]))
			return false;
	return true;
}

/* Choose @values, and wait until all nodes know that durably. */
static void extend_log(struct node *node, u32 values)
{
	struct sim *sim = node->sim;

	node->flood = values;
	node_run(node);
	if (!recover_run(sim, sim->now_us + (1 + values / PAXOS_WINDOW) * recover_patience_us(sim),
			 is_drained))
		sim_fail(sim, "liveness: a flood of values is not chosen");
	recover_run(sim, sim->now_us + SECOND_US + 2 * recover_election_us(sim), NULL);
}

/* Restart nodes of @nodes at random, while HELLOs and the types in @lost are sometimes dropped. */
static void restart_some(struct sim *sim, u32 nodes, u32 lost)
{
	struct node *node;
	u32 round;

	for (round = sim_between(sim, 1, 4); round; round--) {
		node = any_of(sim, nodes);
		sim->network.lost_types = lost;
		incident_stop(node);
		incident_start(node);
		incident_wait(sim, sim_between(sim, 1, 4));
		sim->network.lost_types = sim_below(sim, 2) << PAXOS_HELLO;
		recover_run(sim, sim->now_us + sim_below(sim, recover_election_us(sim)), NULL);
	}
	sim->network.lost_types = 0;
}

/* A control: nodes restart while one voter is as far behind as a rolled-back one could be. */
static void lag_far(struct sim *sim, u32 majority, u32 odd)
{
	struct node *lagging = any_of(sim, odd);

	incident_stop(lagging);
	extend_log(any_of(sim, majority), PAXOS_HISTORY_RECENT);
	sim->network.lost_types = 1u << PAXOS_LEARN;
	incident_start(lagging);
	restart_some(sim, majority, 1u << PAXOS_LEARN);
	recover_expect(sim, "after a voter has lagged far");
}

static void cut_between(struct sim *sim, u32 from, u32 to, bool cut)
{
	u32 i, k;

	for_each_node(i, from)
		for_each_node(k, to)
			sim->network.cut[i][k] = cut;
}

/*
 * A control: a learner replaces one of three voters.  It and another voter fall far behind before
 * their replies let the change go on, so the lagging nodes are a majority of the new voters.
 */
static void replace_while_lagging(struct sim *sim)
{
	u32 voters = recover_members(sim), ahead, behind;
	struct node *node = any_of(sim, voters), *old, *learner;
	u64 call;

	incident_add_learner(sim);
	recover_expect(sim, "after a learner has joined");
	learner = any_of(sim, recover_members(sim) & ~voters);
	old = any_of(sim, voters & ~id_bit(node->id));
	ahead = id_bit(node->id) | id_bit(old->id);
	behind = recover_members(sim) & ~ahead;
	cut_between(sim, behind, ahead, true);
	call = model_call(node, CALL_MEMBER, 0);
	model_call_at(sim, call)->change = admin_change_of(PAXOS_MEMBER_REPLACE, old->id,
							   learner->id);
	node_take_call(node, call);
	recover_run(sim, sim->now_us + 1500ull * sim->config.heartbeat_ms, NULL);
	cut_between(sim, ahead, behind, true);
	node->flood = PAXOS_HISTORY_RECENT;
	node_run(node);
	recover_run(sim, sim->now_us + sim_below(sim, 4 * recover_election_us(sim)), NULL);
	sim->network.lost_types = 1u << PAXOS_LEARN;
	faults_split(sim, 0);
	incident_wait(sim, 1);
	restart_some(sim, ahead, 1u << PAXOS_LEARN);
	recover_change(sim, PAXOS_MEMBER_REPLACE, old->id, learner->id);
	extend_log(node, 1);
}

/* Leave the @odd nodes down, with values that the running @majority has never seen. */
static void roll_back(struct sim *sim, u32 majority, u32 odd)
{
	static struct disk_copy copy[VOTERS_MAX];
	u32 values = branch_values(sim), copies = 0, i;

	for_each_node(i, majority)
		disk_save(&sim->node[i]->disk, &copy[copies++]);
	for_each_node(i, majority | odd)
		sim->node[i]->forked = true;
	trace(sim, "the log forks after slot %llu; 0x%x get %u values",
	      (unsigned long long)sim->model.top, odd, values);
	extend_log(any_of(sim, majority | odd), values);
	for_each_node(i, majority | odd)
		incident_stop(sim->node[i]);
	copies = 0;
	for_each_node(i, majority) {
		disk_restore(&sim->node[i]->disk, &copy[copies++]);
		sim->node[i]->forked = false;
		incident_start(sim->node[i]);
	}
	sim->forked = true;
	fault_did(FAULT_FORK);
}

static bool trim_through(struct node *node, u64 slot)
{
	u64 call = model_call(node, CALL_TRIM, 0);

	model_call_at(node->sim, call)->slot = slot;
	return slot <= node->trimmed || incident_call(node, call)->state == CALL_CHOSEN;
}

/*
 * The majority keeps only one kind of evidence about the odd nodes' @last slot.  A restart loses
 * the checksums of its first slots, and a trim loses the entries.
 */
static void lose_evidence(struct sim *sim, u32 majority, u64 fork, u64 last)
{
	bool trims = sim_below(sim, 2);
	u32 i;

	if (last >= sim->model.top || (trims && last - fork >= PAXOS_HISTORY_RECENT))
		return;
	for_each_node(i, majority) {
		if (trims && !trim_through(sim->node[i], sim_between(sim, last, sim->model.top)))
			sim_fail(sim, "liveness: n%u cannot trim", i + 1);
		if (trims)
			continue;
		incident_stop(sim->node[i]);
		incident_start(sim->node[i]);
	}
	recover_expect(sim, "after the majority has trimmed or restarted");
}

/* Wait, while the @odd nodes have retain.  Without it, they install a snapshot if they need one. */
static void wait_with_retain(struct sim *sim, u32 nodes, u32 odd)
{
	u64 until_us = sim->now_us + 4 * recover_election_us(sim);
	struct paxos_view view;
	struct node *node;
	u32 i;

	while (sim->now_us < until_us) {
		for_each_node(i, nodes) {
			node = sim->node[i];
			if (node->state != NODE_UP)
				continue;
			node->trimmer.kept.retain = odd >> i & 1 ? RETAIN : 0;
			trimmer_look(node, &view);
			if (trimmer_ready(node))
				paxos_trimming_next(&node->trimmer.rules, node_clock_us(node));
			trimmer_submit(node);
		}
		recover_run(sim, sim->now_us + 1000ull * sim->config.heartbeat_ms, NULL);
	}
	for_each_node(i, nodes)
		sim->node[i]->trimmer.kept = (struct trimmer_kept) {};
}

static void start_odd(struct sim *sim, u32 odd)
{
	u32 i;

	for_each_node(i, odd)
		node_start(sim->node[i]);
}

/* The odd node meets one node of the majority first.  Neither prevails, so both stop for now. */
static void stand_off(struct sim *sim, u32 majority, u32 odd)
{
	struct node *node = any_of(sim, majority);
	u32 i;

	for_each_node(i, majority)
		incident_stop(sim->node[i]);
	incident_start(node);
	start_odd(sim, odd);
	incident_wait(sim, 2);
	incident_expect_reason(node, PAXOS_REASON_HISTORY_DIFFERS);
	incident_start(any_of(sim, majority & ~id_bit(node->id)));
}

/* The odd nodes return while values are in flight on all others. */
static void keep_busy(struct sim *sim, u32 majority, u32 odd)
{
	u32 round, i;

	for (round = 0; round < BUSY_ROUNDS; round++) {
		for_each_node(i, majority) {
			sim->node[i]->flood += sim_between(sim, 1, 4);
			node_run(sim->node[i]);
		}
		if (round == BUSY_ROUNDS / 4)
			start_odd(sim, odd);
		recover_run(sim, sim->now_us + sim->config.latency_us, NULL);
	}
}

/* A node that was outvoted for a moment must have left no gap in its sequence numbers. */
static void expect_ordered(struct node *node)
{
	u64 number = value_call(node);

	model_call_at(node->sim, number)->ordered = true;
	if (incident_call(node, number)->state != CALL_CHOSEN)
		sim_fail(node->sim, "rule 16: n%u does not work on with the majority", node->id);
}

static void expect_stopped(struct node *node)
{
	u64 delivered = node->delivered;
	struct sim *sim = node->sim;

	node->stopped = true;
	incident_expect_reason(node, PAXOS_REASON_HISTORY_DIFFERS);
	if (incident_call(node, value_call(node))->state == CALL_CHOSEN ||
	    incident_call(node, model_call(node, CALL_BARRIER, 0))->state == CALL_CHOSEN ||
	    node->delivered != delivered)
		sim_fail(sim, "rule 16: n%u has another history, and keeps serving", node->id);
}

/* Without its peers, only its journal can tell the node. */
static void restart_alone(struct node *node)
{
	faults_split(node->sim, id_bit(node->id));
	incident_stop(node);
	node_start(node);
	expect_stopped(node);
	faults_split(node->sim, 0);
}

static void stay_stopped(struct node *node, u64 last)
{
	struct sim *sim = node->sim;

	expect_stopped(node);
	if (node->delivered > last || node->trimmed > last)
		sim_fail(sim, "rule 16: n%u has extended or discarded its history", node->id);
	restart_alone(node);
	if (!incident_trim(node))
		sim_fail(sim, "rule 16: n%u cannot trim", node->id);
	restart_alone(node);
	recover_expect(sim, "next to a node with another history");
	expect_stopped(node);
}

void fork_run(struct sim *sim)
{
	u32 voters = sim_below(sim, 4) ? 3 : VOTERS_MAX, odd = 0, majority, i;
	u64 fork, last;

	/* A trim for lack of space would record the peers' positions, so that rule 10 applies. */
	if (sim->config.small_ring || sim->config.unequal_disks || !sim->model.checked_from)
		return;
	incident_resize(sim, voters);
	if (voters == 3 && !sim_below(sim, 6)) {
		replace_while_lagging(sim);
		return;
	}
	majority = recover_members(sim);
	for_each_node(i, ((1u << sim->nodes) - 1) & ~majority)
		admin_retire(sim, sim->node[i]);
	for (i = 0; i < voters / 2; i++)
		odd |= 1u << sim_one_of(sim, majority);
	majority &= ~odd;
	shape_keep_server(sim, odd);
	if (!sim_below(sim, 8))
		lag_far(sim, majority, odd);
	extend_log(any_of(sim, majority), 1);
	fork = sim->model.top;
	roll_back(sim, majority, odd);
	last = any_of(sim, odd)->delivered;
	extend_log(any_of(sim, majority), branch_values(sim));
	if (!sim_below(sim, 3))
		extend_log(any_of(sim, majority), PAXOS_HISTORY_RECENT);
	if (sim_below(sim, 3))
		lose_evidence(sim, majority, fork, last);
	trace(sim, "the odd nodes return to a log of %llu slots",
	      (unsigned long long)sim->model.top);
	/*
	 * One node alone that is far behind looks like any node that lags.  The standoff restarts
	 * the majority, which leaves no evidence after a trim.
	 */
	if (voters == 3 && last < sim->model.top + PAXOS_HISTORY_RECENT &&
	    any_of(sim, majority)->trimmed < last && !sim_below(sim, 4))
		stand_off(sim, majority, odd);
	else if (sim_below(sim, 3))
		keep_busy(sim, majority, odd);
	else
		start_odd(sim, odd);
	if (last < sim->model.top && sim_below(sim, 2))
		wait_with_retain(sim, majority | odd, odd);
	else
		incident_wait(sim, 4);
	for_each_node(i, majority)
		expect_ordered(sim->node[i]);
	for_each_node(i, odd)
		stay_stopped(sim->node[i], last);
	health_check(sim);
	for_each_node(i, odd)
		recover_change(sim, PAXOS_MEMBER_REMOVE, i + 1, 0);
}
