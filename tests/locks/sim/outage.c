// SPDX-License-Identifier: GPL-2.0
/*
 * Disturbances that last much longer than the faults of run.c: a waiter that cannot start, an
 * outage that fills the journals, and hours of flapping hosts.  Each begins in a healthy group
 * without requests, and run.c checks that the group recovers afterwards.
 */
#include "locks.h"

#define MINUTE_US	(60ull * SECOND_US)
#define HOUR_US		(60 * MINUTE_US)

static struct host *any_host(struct sim *sim, u32 mask)
{
	return &cluster.host[sim_one_of(sim, mask)];
}

static void request(struct host *host, char name, u64 hold_us)
{
	struct wish wish = run_wish(host, name, hold_us);

	host_request(host, &wish);
}

static bool is_held(struct sim *sim, const char *name, u64 within_us)
{
	u64 until_us = sim->now_us + within_us;

	while (!holder_running(sim, name, NULL) && sim->now_us < until_us)
		run_for(sim, POLL_US);
	return holder_running(sim, name, NULL);
}

/* ---- a waiter that cannot start ---- */

/*
 * The first waiter is stopped, or its barriers take too long for its lease.  The second one must
 * get the lock.  A holder with a long lease must survive the same slow link.
 */
void outage_block_queue(struct sim *sim)
{
	u32 members = recover_members(sim), followers = members & ~id_bit(faults_leader(sim)->id);
	bool slow = sim->config.mode == PAXOS_MODE_MULTI && sim_below(sim, 2);
	struct host *blocker = any_host(sim, followers ?: members);
	u32 others = members & ~id_bit(blocker->node->id);
	struct wish wish = run_wish(blocker, 'l', FOREVER_US);
	u64 lease_us = 1000ull * wish.lease_ms, until_us;
	struct host *next;

	if (!others || !sim_quorum(sim, others))
		return;
	next = any_host(sim, others);
	wish.lease_ms *= 3;
	host_request(blocker, &wish);
	if (!is_held(sim, "l", recover_patience_us(sim)))
		sim_fail(sim, "progress: n%u does not get a free lock", blocker->node->id);
	sim->network.extra_us[blocker->node->index] = slow ? lease_us / 3 : 0;
	run_for(sim, lease_us / 2);
	wish = run_wish(blocker, 'b', 1000);
	wish.stopped_us = slow ? 0 : FOREVER_US;
	host_request(blocker, &wish);
	run_for(sim, lease_us / 2);
	next->grants = 0;
	request(next, 'b', 1000);
	until_us = sim->now_us + 2 * lease_us + recover_patience_us(sim);
	while (!next->grants && sim->now_us < until_us)
		run_for(sim, POLL_US);
	if (!next->grants)
		sim_fail(sim, "blocked: the %s waiter on n%u keeps the lock from n%u",
			 slow ? "slow" : "stopped", blocker->node->id, next->node->id);
	run_for(sim, slow * 2 * lease_us);
	if (!holder_running(sim, "l", NULL))
		sim_fail(sim, "lease: the holder on n%u does not survive", blocker->node->id);
	sim->network.extra_us[blocker->node->index] = 0;
	lock_counts[COUNT_BLOCKERS]++;
}

/* ---- faults that use journal space ---- */

static void restart(struct sim *sim, struct node *node, u64 after_us)
{
	node_crash(node, "to be started again");
	sim_push(sim, after_us, HAPPENS_START, node->index, node->life);
}

static void isolate_for(struct sim *sim, const struct node *node, u64 us)
{
	u32 i;

	for (i = 0; i < NODES_MAX; i++) {
		sim->network.cut[node->index][i] = true;
		sim->network.cut[i][node->index] = true;
	}
	run_for(sim, us);
	memset(sim->network.cut, 0, sizeof(sim->network.cut));
}

/* Each write takes longer than a leader waits for its disk, so elections choose nothing. */
static void slow_disks(struct sim *sim, bool slow)
{
	u32 i;

	for (i = 0; i < sim->nodes; i++)
		sim->node[i]->slow_us = slow ? 3 * SECOND_US / 2 : 0;
}

/* Each host runs a service under the lock, which is started again whenever it has ended. */
static void start_services(struct sim *sim)
{
	u32 i;

	for_each_node(i, recover_members(sim))
		if (cluster.host[i].life && !cluster.host[i].machine.claims)
			request(&cluster.host[i], 's', FOREVER_US);
}

/* ---- an outage that fills the journals ---- */

static u32 nodes_where(struct sim *sim, bool (*test)(const struct paxos_ring *ring, u64 used))
{
	u32 nodes = 0, i;

	for_each_node(i, recover_members(sim))
		nodes |= test(&sim->node[i]->disk.ring, sim->node[i]->disk.used) << i;
	return nodes;
}

/*
 * The disks are slow, or each leader is cut off.  In half of the runs, space is handled as in
 * version 0.2.0 until the outage is over and the hosts are upgraded.
 */
void outage_fill_journals(struct sim *sim)
{
	u32 members = recover_members(sim), filled = 0, round, i;
	bool old = sim_below(sim, 2), slow = sim_below(sim, 3);
	u64 until_us = sim->now_us + HOUR_US;
	struct config *config = &sim->config;
	const struct disk *disk = &sim->node[sim_one_of(sim, members)]->disk;
	u64 enough = disk->next_sequence + 3 * config->ring_size / 2 / PAXOS_BLOCK_SIZE;

	trace(sim, "a long outage begins: slow disks %u, old modules %u", slow, old);
	config->no_reclaim = old;
	config->exclusive = !old;
	slow_disks(sim, slow);
	while (sim->now_us < until_us && disk->next_sequence < enough &&
	       nodes_where(sim, paxos_ring_low) != members) {
		start_services(sim);
		if (slow)
			run_for(sim, SECOND_US);
		else
			isolate_for(sim, faults_leader(sim), 2 * recover_election_us(sim));
		filled |= nodes_where(sim, paxos_ring_filling);
		if (!sim_below(sim, 200))
			restart(sim, sim->node[sim_one_of(sim, members)], 1000);
	}
	trace(sim, "the long outage is over");
	slow_disks(sim, false);
	lock_counts[COUNT_OUTAGES]++;
	lock_counts[COUNT_FILLED] += __builtin_popcount(filled);
	lock_counts[COUNT_EXHAUSTED] += old * __builtin_popcount(nodes_where(sim, paxos_ring_low));
	config->no_reclaim = false;
	config->exclusive = true;
	/* The second restart replays what the recovery has written. */
	for (round = 0; round < 2; round++) {
		for_each_node(i, members)
			restart(sim, sim->node[i], 1000);
		run_for(sim, sim_below(sim, 2 * SECOND_US) + 2000);
	}
}

/* ---- an outage in which no space can be reclaimed ---- */

/* Choose more slots than one batch holds, and no checkpoint. */
static void build_backlog(struct sim *sim)
{
	struct lock_entry entry = { .op = LOCK_RELEASE, .count = 1 };
	struct lock_request unknown = { .name = "x" };
	struct host *host = cluster.host;
	u8 value[LOCK_ENTRY_SIZE(1)];

	lock_entry_put(value, &entry);
	lock_request_put(value, 0, &unknown);
	run_progress(sim);
	cluster.no_saves = true;
	while (sim->model.top < PAXOS_BATCH_RECORDS_MAX + 100) {
		host->machine.submitted += !driver_submit(host->driver, value, sizeof(value));
		run_for(sim, 10000);
	}
}

/*
 * Ballots choose nothing for hours.  Six consecutive seeds combine an empty log or a backlog with
 * three causes: slow disks, and proposers that are not heard in mode multi or basic.
 */
void outage_choose_nothing(struct sim *sim)
{
	bool backlog = sim->seed & 1, slow = sim->seed / 2 % 3 == 0;
	u64 length_us = sim->config.flap_hours * HOUR_US, until_us, top;

	if (backlog)
		build_backlog(sim);
	slow_disks(sim, slow);
	sim->network.lost_types = slow ? 0 : 1u << PAXOS_ACCEPT | 1u << PAXOS_HEARTBEAT;
	run_for(sim, MINUTE_US);
	cluster.no_saves = false;
	top = sim->model.top;
	for (until_us = sim->now_us + length_us; sim->now_us < until_us; run_for(sim, SECOND_US)) {
		start_services(sim);
		if (nodes_where(sim, paxos_ring_low))
			sim_fail(sim, "exhausted: a journal is used up at slot %llu",
				 (ull)sim->model.top);
	}
	if (slow && sim->model.top == top)
		sim_fail(sim, "patience: nothing is chosen on slow disks");
	slow_disks(sim, false);
	sim->network.lost_types = 0;
	if (!is_held(sim, "s", length_us / 4))
		sim_fail(sim, "progress: nobody holds the lock after the outage");
	trace(sim, "the lock is held %llu s after the outage",
	      (ull)(sim->now_us - until_us) / SECOND_US);
	run_progress(sim);
	lock_counts[COUNT_OUTAGES]++;
}

/* ---- flapping hosts ---- */

static void flap(struct sim *sim)
{
	struct node *node = sim_below(sim, 2) ? faults_leader(sim) :
						sim->node[sim_below(sim, sim->nodes)];
	u64 us = sim_between(sim, SECOND_US, 20 * SECOND_US);

	if (sim_below(sim, 2)) {
		isolate_for(sim, node, us);
	} else {
		restart(sim, node, us);
		run_for(sim, us);
	}
	start_services(sim);
	run_for(sim, sim_between(sim, 1000, 20 * SECOND_US));
}

/* A host fails every 20 s.  In the second of every twelve hours, all disks are slow as well. */
void outage_flap(struct sim *sim)
{
	u64 until_us;
	u32 hour;

	for (hour = 0; hour < sim->config.flap_hours; hour++) {
		until_us = sim->now_us + HOUR_US;
		slow_disks(sim, hour % 12 == 1);
		while (sim->now_us < until_us)
			flap(sim);
		slow_disks(sim, false);
		run_for(sim, MINUTE_US);
		start_services(sim);
		if (!is_held(sim, "s", recover_patience_us(sim)))
			sim_fail(sim, "progress: nobody holds the lock after %u hours", hour + 1);
	}
}
