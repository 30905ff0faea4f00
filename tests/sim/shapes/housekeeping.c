// SPDX-License-Identifier: GPL-2.0
/*
 * sim-shapes --with housekeeping: a raw log with retain goes through a random series of episodes.
 * Some add values.  The others only use slots or space: rivals, reads, joins and elections.
 * Meanwhile members are absent, and others restart.  kept.c checks each trim and skip.
 */
#include "trims.h"

#define EPISODES	10u
#define LARGE_VALUE	14000u
#define BASIC_ROUND_US	5000u

static struct node *absent;

static struct node *any_node(struct sim *sim)
{
	return sim->node[sim_one_of(sim, recover_members(sim))];
}

static bool all_have_the_log(struct sim *sim)
{
	u32 i;

	for_each_node(i, recover_members(sim))
		if (sim->node[i]->delivered < sim->model.top)
			return false;
	return true;
}

/* Long enough for the commit index to be durable everywhere, and for the trims that follow. */
static void settle(struct sim *sim)
{
	recover_run(sim, sim->now_us + 5 * SECOND_US, all_have_the_log);
	recover_run(sim, sim->now_us + 3 * SECOND_US / 2, NULL);
}

static bool all_answered(struct sim *sim)
{
	return !sim->model.pending;
}

static void await_answers(struct sim *sim)
{
	if (!recover_run(sim, sim->now_us + recover_patience_us(sim), all_answered))
		sim_fail(sim, "liveness: %llu calls are unanswered",
			 (unsigned long long)sim->model.pending);
}

static u64 batches_written(struct sim *sim)
{
	u64 sum = 0;
	u32 i;

	for_each_node(i, recover_members(sim))
		sum += sim->node[i]->disk.next_sequence;
	return sum;
}

/* ---- episodes that add values ---- */

static void one_value(struct sim *sim)
{
	struct node *node = any_node(sim);
	u64 number = model_call(node, CALL_VALUE, model_new_value(sim, 64));

	kept_no_new_values = false;
	if (incident_call(node, number)->state != CALL_CHOSEN)
		sim_fail(sim, "full: n%u refuses a value, although all have retain", node->id);
}

static void single_values(struct sim *sim)
{
	for (u32 left = sim_scaled(sim, 1, 600); left; left--)
		one_value(sim);
}

static void burst(struct sim *sim)
{
	struct node *node = any_node(sim);
	bool large = !sim_below(sim, 3);
	u64 until = sim->model.calls + sim_scaled(sim, 100, large ? 2000 : 4000);

	one_value(sim);
	sim->config.value_max = large ? LARGE_VALUE : 64;
	while (sim->model.calls < until) {
		/* A tie-breaker refuses values at once until it hears what its server has. */
		while (sim->model.pending < WAITING_MAX / 2 &&
		       sim->model.calls < until + WAITING_MAX)
			workload_one(sim, node->index, 0);
		await_answers(sim);
	}
}

static void attempt(struct sim *sim, u64 after)
{
	struct node *node = any_node(sim);
	u64 number = model_new_value(sim, 64);
	struct value *value = &sim->model.value[number - 1];

	value->condition = after + 1;
	if (sim_below(sim, 2)) {
		value->client = history_client_id(history_new_client(sim));
		value->sequence = 1;
	}
	node_take_call(node, model_call(node, CALL_VALUE, number));
}

/* Rivals on all nodes name the last value.  Each node gives at most one of them a slot. */
static void race(struct sim *sim)
{
	u64 after, first, slot, count;
	u32 i, slots = 0;

	one_value(sim);
	settle(sim);
	first = sim->model.top + 1;
	after = model_slot(sim, first - 1)->last_value;
	count = model_slot(sim, first - 1)->count;
	for (i = 0; i < WAITING_MAX; i++)
		attempt(sim, after);
	await_answers(sim);
	for (slot = first; slot <= sim->model.top; slot++)
		slots += !!model_slot(sim, slot)->entry.condition;
	if (model_slot(sim, sim->model.top)->count != count + 1 ||
	    slots > port_popcount(recover_members(sim)))
		sim_fail(sim, "waste: the rivals take %u slots, or none wins", slots);
}

/* ---- episodes without a new value ---- */

static void begin_quiet(struct sim *sim)
{
	u32 i;

	settle(sim);
	for_each_node(i, recover_members(sim))
		if (inside_value_bytes(sim->node[i], sim->node[i]->delivered) > PAXOS_MEMORY_BYTES)
			sim_fail(sim, "memory: n%u keeps too many bytes of values", i + 1);
	kept_no_new_values = true;
}

static bool any_is_low(struct sim *sim)
{
	u32 i;

	for_each_node(i, recover_members(sim))
		if (sim->node[i]->low)
			return true;
	return false;
}

/* A group whose journals are exhausted elects no leader and changes no member before a value. */
static void begin_working(struct sim *sim)
{
	struct node *node = any_node(sim);

	if (any_is_low(sim))
		one_value(sim);
	incident_call(node, model_call(node, CALL_BARRIER, 0));
	begin_quiet(sim);
}

static void reads_and_losers(struct sim *sim)
{
	u64 written, last, first;
	u32 i;

	begin_working(sim);
	written = batches_written(sim);
	last = model_slot(sim, sim->model.top)->last_value;
	first = sim->model.calls + 1;
	for (i = 0; i < 100; i++) {
		admin_barrier_at(sim, any_node(sim), 0);
		attempt(sim, sim_below(sim, last));
		if (!sim_below(sim, 4))
			await_answers(sim);
	}
	await_answers(sim);
	for (; first <= sim->model.calls; first++)
		if (model_call_at(sim, first)->state == CALL_NEVER)
			sim_fail(sim, "full: a read or a loser is refused");
	if (batches_written(sim) != written)
		sim_fail(sim, "waste: reads and outdated conditions write to the journals");
}

static void join_and_leave(struct sim *sim)
{
	struct node *node;

	begin_working(sim);
	for (u32 i = 0; i < sim->nodes; i++)
		if (sim->node[i]->disk.used > 13 << 20)
			return;
	node_init(sim, sim->nodes, true);
	node = sim->node[sim->nodes++];
	trims_add(node);
	incident_start(node);
	recover_change(sim, PAXOS_MEMBER_ADD, node->id, 0);
	settle(sim);
	recover_change(sim, PAXOS_MEMBER_REMOVE, node->id, 0);
	admin_retire(sim, node);
}

/* A ballot that chooses no value.  In mode basic, each read on a host of version 0.8.0 is one. */
static void empty_ballot(struct sim *sim, u32 servers)
{
	struct node *node = sim->node[sim_one_of(sim, servers)];
	u64 number;

	if (sim->config.mode == PAXOS_MODE_BASIC) {
		inside_want_round(node);
		recover_run(sim, sim->now_us + BASIC_ROUND_US, NULL);
		return;
	}
	number = model_call(node, CALL_TRANSFER, 0);
	model_call_at(sim, number)->target = node->id;
	sim_push(sim, SECOND_US, HAPPENS_GIVE_UP, node->index, number);
	incident_call(node, number);
}

static bool no_round_is_due(struct sim *sim)
{
	u32 i;

	for_each_node(i, recover_members(sim))
		if (inside_wants_round(sim->node[i]))
			return false;
	return true;
}

/* Only the operator, or a new value, can free a journal that ballots have filled. */
static void expect_warnings(struct sim *sim)
{
	const struct node *node;
	u32 i;

	for_each_node(i, recover_members(sim)) {
		node = sim->node[i];
		if (node->disk.used >= paxos_ring_capacity(&node->disk.ring) &&
		    paxos_trimming_filling(&node->trimmer.rules) == PAXOS_FILLING_NONE)
			sim_fail(sim, "report: ballots have filled n%u, without a warning", i + 1);
	}
}

/* The operator's trim frees almost nothing, and must not be in the way of the next value. */
static void trim_too_little(struct sim *sim)
{
	struct node *node = any_node(sim);

	trims_request(node, port_min(node->trimmed + 1, node->delivered));
	settle(sim);
	one_value(sim);
}

/* Ballots fill the journals until a trim would be due, until they are full, or for good. */
static void elections(struct sim *sim)
{
	static const u32 goals[] = { 7u << 20, 10u << 20, PAXOS_RING_MIN };
	u32 servers = recover_members(sim) & shape_servers(sim), left = 4000;
	const struct disk *disk = &any_node(sim)->disk;
	u32 goal = goals[sim_below(sim, ARRAY_SIZE(goals))];

	begin_quiet(sim);
	while (port_popcount(servers) > 1 && disk->used < goal && !any_is_low(sim) && left--)
		empty_ballot(sim, servers);
	trims_allow_blocked_skip();
	settle(sim);
	if (!any_is_low(sim) && !no_round_is_due(sim)) {
		recover_run(sim, sim->now_us + recover_patience_us(sim), no_round_is_due);
		settle(sim);
	}
	expect_warnings(sim);
	if (!sim_below(sim, 3))
		trim_too_little(sim);
}

/* ---- members come and go ---- */

static void bring_back(struct sim *sim)
{
	if (!absent)
		return;
	/* The values that it has missed are new to it. */
	kept_no_new_values = false;
	incident_start(absent);
	absent = NULL;
	recover_run(sim, sim->now_us + 3 * SECOND_US, NULL);
}

static void leave_or_return(struct sim *sim)
{
	struct node *node = any_node(sim);
	u32 others = recover_members(sim) & ~id_bit(node->id);

	if (absent) {
		bring_back(sim);
	} else if (sim_quorum(sim, others) && others & shape_servers(sim)) {
		absent = node;
		incident_stop(node);
	}
}

static void restart(struct sim *sim)
{
	struct node *node = any_node(sim);

	begin_quiet(sim);
	incident_stop(node);
	incident_start(node);
	settle(sim);
}

/* A member misses many values, and one of the nodes that keep them restarts. */
static void outage(struct sim *sim)
{
	if (!absent)
		leave_or_return(sim);
	burst(sim);
	restart(sim);
}

/* An operator trims all that the running nodes have, with or without "--all". */
static void trim_by_hand(struct sim *sim)
{
	struct node *node = any_node(sim);
	u32 i;

	settle(sim);
	if (sim_below(sim, 2)) {
		trims_request(node, node->delivered);
		trims_everything(node);
	} else {
		for_each_node(i, recover_members(sim))
			trims_everything(sim->node[i]);
	}
	await_answers(sim);
	settle(sim);
	recover_run(sim, sim->now_us + 2 * recover_election_us(sim), NULL);
	if (inside_value_bytes(node, node->trimmed))
		sim_fail(sim, "memory: n%u keeps trimmed values", node->id);
}

static void widen(struct sim *sim)
{
	u32 i;

	for_each_node(i, recover_members(sim))
		inside_set_pipeline(sim->node[i], PAXOS_WIDE_WINDOW, false);
	one_value(sim);
}

void housekeeping_run(struct sim *sim)
{
	static void (*const episodes[])(struct sim *) = {
		one_value, single_values, burst, burst, race, reads_and_losers, join_and_leave,
		elections, leave_or_return, leave_or_return, restart, outage,
	};
	static const u32 retain[] = { 1, 100, 500, 1000, 3000, 1000000 };
	u32 i;

	absent = NULL;
	sim->config.write_us = 500;
	sim->config.tie_breakers = false;
	if (!sim_below(sim, 3))
		sim->config.mode = PAXOS_MODE_BASIC;
	for (i = 0; i < sim->nodes && sim->config.mode == PAXOS_MODE_BASIC; i++)
		shape_set_never(sim->node[i], false);
	trims_begin_raw(sim, retain[sim_below(sim, ARRAY_SIZE(retain))]);
	faults_end(sim);
	recover_run(sim, SECOND_US, NULL);
	recover_expect(sim, "in a new group");
	if (sim_below(sim, 2))
		widen(sim);
	for (i = 0; i < EPISODES; i++) {
		trace(sim, "episode %u begins", i);
		if (sim_below(sim, absent ? 5 : 30))
			episodes[sim_below(sim, ARRAY_SIZE(episodes))](sim);
		else
			trim_by_hand(sim);
	}
	one_value(sim);
	bring_back(sim);
	recover_expect(sim, "after the episodes");
	sim->recovered_us = sim->healed_us;
}
