// SPDX-License-Identifier: GPL-2.0
/*
 * Operational incidents that need a sequence of steps, which random faults rarely produce.  Each
 * starts from a recovered group, with whatever history and settings the seed has given it.
 */
#include "sim.h"

#define NEW_NODES_MAX	3u	/* that one incident creates */

void incident_wait(struct sim *sim, u32 timeouts)
{
	recover_run(sim, sim->now_us + timeouts * recover_election_us(sim), NULL);
}

void incident_expect_reason(struct node *node, u16 code)
{
	struct paxos_view view;

	incident_wait(node->sim, 2);
	paxos_replica_view(node->replica, &view);
	if (view.reason_code != code || view.can_vote)
		sim_fail(node->sim, "status: n%u should report reason %u, not %u (%s)", node->id,
			 code, view.reason_code, view.reason);
}

/* Stop @node, and do not expect it to recover. */
void incident_stop(struct node *node)
{
	node_crash(node, "and stays down");
	node->dead = true;
}

void incident_start(struct node *node)
{
	node->dead = false;
	node_start(node);
}

static u64 awaited;

static bool is_answered(struct sim *sim)
{
	return model_call_at(sim, awaited)->state != CALL_PENDING;
}

/* Submit the call @number to @node, and wait for its answer. */
struct call *incident_call(struct node *node, u64 number)
{
	struct sim *sim = node->sim;

	awaited = number;
	node_take_call(node, number);
	if (!recover_run(sim, sim->now_us + recover_patience_us(sim), is_answered))
		sim_fail(sim, "liveness: n%u does not answer call %llu", node->id,
			 (unsigned long long)number);
	return model_call_at(sim, number);
}

/* Trim all that @node knows durably.  Returns false if that is refused. */
bool incident_trim(struct node *node)
{
	u64 trim = model_call(node, CALL_TRIM, 0);
	struct paxos_view view;

	paxos_replica_view(node->replica, &view);
	model_call_at(node->sim, trim)->slot = view.durable;
	return incident_call(node, trim)->state == CALL_CHOSEN;
}

static struct node *new_node(struct sim *sim)
{
	node_init(sim, sim->nodes, true);
	return sim->node[sim->nodes++];
}

static struct node *any_member(struct sim *sim)
{
	return sim->node[sim_one_of(sim, recover_members(sim))];
}

static void join(struct node *node)
{
	incident_start(node);
	recover_change(node->sim, PAXOS_MEMBER_ADD, node->id, 0);
}

void incident_add_learner(struct sim *sim)
{
	join(new_node(sim));
}

/* Leave the group with @size voters and no learners.  The oldest members stay. */
void incident_resize(struct sim *sim, u32 size)
{
	u32 kept = 0, voters, i;

	while (port_popcount(history_newest(sim)->members) < size)
		incident_add_learner(sim);
	for_each_node(i, history_newest(sim)->members) {
		voters = history_newest(sim)->voters;
		if (kept < size && !(voters >> i & 1) && port_popcount(voters) == PAXOS_VOTERS_MAX)
			recover_change(sim, PAXOS_MEMBER_REMOVE, 32 - __builtin_clz(voters), 0);
		recover_change(sim, kept++ < size ? PAXOS_MEMBER_PROMOTE : PAXOS_MEMBER_REMOVE,
			       i + 1, 0);
	}
	recover_expect(sim, "after resizing the group");
}

/* A voter misses a replacement, and then needs the new voter for a majority. */
static void missed_change(struct sim *sim)
{
	struct node *absent, *replaced, *added;

	incident_resize(sim, 3);
	absent = any_member(sim);
	incident_stop(absent);
	replaced = any_member(sim);
	added = new_node(sim);
	join(added);
	recover_change(sim, PAXOS_MEMBER_REPLACE, replaced->id, added->id);
	admin_retire(sim, replaced);
	incident_stop(sim->node[sim_one_of(sim, recover_members(sim) & ~id_bit(added->id))]);
	incident_start(absent);
	recover_expect(sim, "after a missed membership change");
}

/* A founder is bootstrapped again on a blank disk, with its original configuration file. */
static void blank_founder(struct sim *sim)
{
	struct node *founder = sim->node[__builtin_ctz(recover_members(sim))];

	if (founder->joins)
		return;
	incident_resize(sim, 3);
	incident_stop(founder);
	incident_wait(sim, sim_below(sim, 3));
	founder->harm = HARM_BLANK;
	/* It must listen for long enough to hear the slowest of its peers. */
	founder->election_ms = recover_election_us(sim) / 1000;
	incident_start(founder);
	incident_expect_reason(founder, PAXOS_REASON_ID_IN_USE);
}

static bool is_not_joining(struct sim *sim, const struct call *call)
{
	return call->why == PAXOS_WHY_NOT_JOINING;
}

/* A new host is formatted without --join, is refused, and is then formatted correctly. */
static void forgot_join(struct sim *sim)
{
	struct call add = { .kind = CALL_MEMBER };
	struct node *node;

	incident_resize(sim, sim_between(sim, 1, 3));
	node = new_node(sim);
	disk_format(sim, &node->disk, node->id, node->file | id_bit(node->id));
	incident_start(node);
	add.change = admin_change_of(PAXOS_MEMBER_ADD, node->id, 0);
	recover_command(sim, &add, is_not_joining, "a missing --join is not reported");
	incident_expect_reason(node, PAXOS_REASON_JOIN_REQUIRED);
	recover_expect(sim, "next to a node formatted without --join");
	incident_stop(node);
	disk_format(sim, &node->disk, node->id, 0);
	join(node);
}

/* Run @node from @copy until it is refused.  The model then disregards that incarnation. */
static void run_stale(struct node *node, struct disk_copy *copy)
{
	u64 promised = node->promised, ballot_used = node->ballot_used, recorded = node->recorded;
	static struct disk_copy true_disk;

	disk_save(&node->disk, &true_disk);
	disk_restore(&node->disk, copy);
	node->mute = true;
	node->harmed = HARMED_FORGETS;
	incident_start(node);
	incident_expect_reason(node, PAXOS_REASON_STALE_DISK);
	incident_stop(node);
	disk_restore(&node->disk, &true_disk);
	node->mute = false;
	node->forgotten = false;
	node->harmed = HARMED_NOT;
	node->promised = promised;
	node->ballot_used = ballot_used;
	node->recorded = recorded;
}

/* A node is started once from a stale copy of its disk, and then from the true disk. */
static void stale_copy(struct sim *sim)
{
	static struct disk_copy copy;
	struct node *node;
	u32 i;

	incident_resize(sim, 3);
	node = any_member(sim);
	disk_save(&node->disk, &copy);
	/* The copy falls behind in writes, and sometimes also in incarnations. */
	for (i = 0; i < 4; i++) {
		if (!sim_below(sim, 8)) {
			incident_stop(node);
			incident_start(node);
		}
		recover_expect(sim, "after copying a disk");
	}
	incident_wait(sim, 2);
	incident_stop(node);
	run_stale(node, &copy);
	incident_start(node);
	recover_expect(sim, "with the true disk after a stale copy");
}

/* Run for @eighths of an election timeout, with one proposal at a member in each. */
static void keep_proposing(struct sim *sim, u32 eighths)
{
	while (eighths--) {
		workload_one(sim, any_member(sim)->index, 0);
		recover_run(sim, sim->now_us + sim->config.election_ms * 1000 / 8, NULL);
	}
}

static void limit_sizes_to(struct node *node, bool limited)
{
	u32 i;

	for (i = 0; i < node->sim->nodes; i++)
		node->sim->network.narrow[i][node->index] = limited;
}

/*
 * A node restarts while the answer to its barrier is delayed, and values are committed meanwhile.
 * Each incarnation numbers its barriers from 1, so only the session shows that the old answer does
 * not apply to the new barrier.  Random faults delay the values together with the answer.
 */
static void late_barrier(struct sim *sim)
{
	struct node *node, *other;

	incident_resize(sim, 3);
	node = any_member(sim);
	incident_stop(node);
	incident_start(node);
	incident_wait(sim, 4);
	sim->network.held_type = PAXOS_BARRIER_ANSWER;
	sim->network.held_until_us = sim->now_us + 15ull * sim->config.election_ms * 1000 / 8;
	admin_barrier_at(sim, node, 0);
	keep_proposing(sim, 2);
	incident_stop(node);
	incident_start(node);
	keep_proposing(sim, 6);
	/* Otherwise the node would raise the old answer to the last value that it has delivered. */
	limit_sizes_to(node, true);
	other = sim->node[sim_one_of(sim, recover_members(sim) & ~id_bit(node->id))];
	if (node_has_room(other, CALL_VALUE))
		node_take_call(other, model_call(other, CALL_VALUE, model_new_value(sim, 2048)));
	keep_proposing(sim, 4);
	admin_barrier_at(sim, node, 0);
	keep_proposing(sim, 4);
	limit_sizes_to(node, false);
}

/* Propose @count small values at @node, and allow time for a commit. */
static void propose_small(struct node *node, u32 count)
{
	struct sim *sim = node->sim;

	while (count-- && node_has_room(node, CALL_VALUE))
		node_take_call(node, model_call(node, CALL_VALUE, model_new_value(sim, 16)));
	recover_run(sim, sim->now_us + sim->config.election_ms * 1000 / 32, NULL);
}

/*
 * A voter misses a few slots and cannot fetch them.  It keeps voting until it is more than a window
 * behind.  It then trims all that it has delivered, which makes it renew its journal, and restarts.
 */
static void lagging_voter(struct sim *sim)
{
	struct node *leader, *node;
	u64 trim;
	u32 i;

	incident_resize(sim, 3);
	leader = faults_leader(sim);
	node = sim->node[sim_one_of(sim, recover_members(sim) & ~id_bit(leader->id))];
	incident_stop(node);
	propose_small(leader, 4);
	incident_wait(sim, 1);
	sim->network.held_type = PAXOS_LEARN;
	sim->network.held_until_us = sim->now_us + 5000ull * sim->config.election_ms;
	incident_start(node);
	for (i = 0; i < 100; i++)
		propose_small(leader, 3);
	trim = model_call(node, CALL_TRIM, 0);
	model_call_at(sim, trim)->slot = node->delivered;
	node_take_call(node, trim);
	incident_wait(sim, 1);
	incident_stop(node);
	incident_start(node);
}

void incident_run(struct sim *sim)
{
	static void (* const incidents[INCIDENT_KINDS])(struct sim *sim) = {
		[INCIDENT_MISSED_CHANGE] = missed_change,
		[INCIDENT_BLANK_FOUNDER] = blank_founder,
		[INCIDENT_FORGOT_JOIN] = forgot_join,
		[INCIDENT_STALE_COPY] = stale_copy,
		[INCIDENT_LATE_BARRIER] = late_barrier,
		[INCIDENT_LAGGING_VOTER] = lagging_voter,
		[INCIDENT_FORK] = fork_run,
		[INCIDENT_FORGOTTEN_WINNER] = rivals_forget_winner,
	};

	/* The expected outcomes assume a reliable network and no change in progress. */
	sim->config.healed_drop_ppm = 0;
	recover_expect(sim, "before an incident");
	if (!recover_intact(sim) || !sim_change_is_complete(sim) ||
	    sim->nodes + NEW_NODES_MAX > TWIN)
		return;
	trace(sim, "incident %u begins", sim->config.incident);
	fault_did(FAULT_INCIDENT);
	incidents[sim->config.incident](sim);
	recover_expect(sim, "after an incident");
	health_check(sim);
}
