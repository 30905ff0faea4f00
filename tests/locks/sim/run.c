// SPDX-License-Identifier: GPL-2.0
/*
 * A run has three phases.  Users compete for a few locks while faults are injected.  Then the
 * faults end, and every host must get a lock.  Finally the leader fails, which must kill no other
 * holder.  Some runs insert phases of outage.c before the last one.
 */
#include "locks.h"

#define EXTRA_LEASE_MS	3000u	/* above the shortest lease */
#define MARGIN_MAX_MS	2000u
#define FAST_SEEDS	8	/* one in so many has leases of about half a second */
#define HOLD_MAX_US	(12 * SECOND_US)
#define OUTAGE_MAX_US	(12 * SECOND_US)

struct cluster cluster;
u64 lock_counts[COUNT_KINDS];

static u64 scale(struct sim *sim, u64 us)
{
	return us * sim_between(sim, 1, 8);
}

/* Leases last for seconds, so faults and timeouts are slower than in the other runs. */
static void configure(struct sim *sim)
{
	struct config *config = &sim->config;

	config->drift_permille = DRIFT_PERMILLE;
	/* In mode basic, frequent barriers preempt each other. */
	if (sim->seed % FAST_SEEDS == 1 && config->mode != PAXOS_MODE_BASIC)
		config->election_ms = sim_between(sim, 100, 120);
	else
		config->election_ms = sim_between(sim, 300, 1000);
	config->heartbeat_ms = config->election_ms / sim_between(sim, 4, 6);
	config->end_us = sim_between(sim, 25, 45) * SECOND_US;
	config->deliveries = 20000;
	config->fault_us = scale(sim, SECOND_US);
	config->harm_us *= 20;
	config->planned_stops &= !sim_below(sim, 4);
	config->healed_drop_ppm *= sim_below(sim, 2);
	config->uneven = sim_below(sim, 2) ? 1 : config->uneven;
	config->change_us *= 10;
	config->changes = port_min(config->changes, 4u);
	config->transfer_us *= 10;
	config->restart_us *= 10;
	config->give_up_us = SECOND_US;
	config->barrier_us = 0;
	config->trim_us = 0;
	config->echo_us = 0;
	config->twin = 0;
	config->tie_breakers = sim->seed % 5 == 2;
	config->distance = sim->seed % 7 == 3;
	config->lemmas = true;
	config->exclusive = true;
	config->outage = sim->seed % 32 == 0;
	if (config->outage || !sim_below(sim, 4))
		config->ring_size = TINY_RING;
	if (!config->outage)
		return;
	config->uneven = 1;
	config->healed_drop_ppm = 0;
	config->loses = false;
	/* The outage then meets a log that was never trimmed. */
	config->end_us *= sim_below(sim, 2);
}

/* ---- the event loop ---- */

static void watch(struct sim *sim)
{
	u32 i;

	drivers_watch(sim);
	for (i = 0; i < sim->nodes; i++)
		host_watch(sim, i);
	check_log(sim);
}

/* Returns the host whose work item is due first, if that is before *@at_us. */
static struct host *next_work(struct sim *sim, u64 *at_us, enum work *work)
{
	struct host *host, *next = NULL;
	u32 i;

	for (host = cluster.host; host < cluster.host + sim->nodes; host++) {
		for (i = 0; host->life && !host->node->paused && i < WORK_KINDS; i++) {
			if (host->due_us[i] >= *at_us)
				continue;
			*at_us = host->due_us[i];
			*work = i;
			next = host;
		}
	}
	return next;
}

void run_for(struct sim *sim, u64 us)
{
	u64 until_us = sim->now_us + us, at_us;
	struct host *host;
	enum work work;

	for (;;) {
		watch(sim);
		at_us = until_us;
		host = next_work(sim, &at_us, &work);
		if (drivers_step(sim, at_us))
			continue;
		if (!host)
			return;
		host_work(host, work);
	}
}

/* ---- contention under faults ---- */

struct wish run_wish(const struct host *host, char name, u64 hold_us)
{
	return (struct wish) {
		.name = name,
		.lease_ms = lock_lease_min_ms(host->node->election_ms),
		.margin_ms = PAXOS_LOCK_MARGIN_MIN_MS,
		.patience_us = FOREVER_US,
		.hold_us = hold_us,
	};
}

static void request(struct host *host, u32 names)
{
	struct sim *sim = host->sim;
	struct wish wish = run_wish(host, 'a' + sim_below(sim, names), 0);

	wish.nonblock = !sim_below(sim, 8);
	wish.lease_ms += sim_below(sim, 2) * sim_below(sim, EXTRA_LEASE_MS);
	wish.margin_ms = sim_scaled(sim, wish.margin_ms, MARGIN_MAX_MS);
	wish.patience_us = sim_below(sim, sim_below(sim, 4) ? 2 * HOLD_MAX_US : SECOND_US);
	wish.hold_us = sim_below(sim, 20) ? sim_scaled(sim, 1000, SECOND_US) :
					   sim_below(sim, HOLD_MAX_US);
	wish.stopped_us = sim_below(sim, 16) ? 0 : sim_below(sim, HOLD_MAX_US);
	host_request(host, &wish);
}

static void isolate(struct host *host)
{
	struct sim *sim = host->sim;
	u32 index = host->node->index, directions = sim_between(sim, 1, 5), i;

	trace(sim, "n%u is isolated (directions %u)", host->node->id, directions);
	fault_did(FAULT_SPLIT);
	for (i = 0; i < NODES_MAX; i++) {
		sim->network.cut[index][i] |= directions != 1;
		sim->network.cut[i][index] |= directions != 2;
	}
}

static void slow_down(struct host *host)
{
	struct sim *sim = host->sim;

	trace(sim, "the link of n%u is slow", host->node->id);
	sim->network.extra_us[host->node->index] = sim_between(sim, 100000, 3 * SECOND_US);
}

static void pause_host(struct host *host, u64 us)
{
	struct node *node = host->node;

	node_pause(node);
	sim_push(node->sim, us, HAPPENS_RESUME, node->index, node->life);
}

/* The users of one run. */
struct users {
	u64 interval_us;		/* between their actions, on average */
	u32 names;
	u32 claims;			/* at most, on one host */
	u64 strike_us;			/* the time of the next fault that is aimed at them */
	u64 heal_us;			/* all partitions end then */
};

/* Few of the general faults hit a holder for as long as its lease.  This one may. */
static void strike(struct sim *sim, struct users *users)
{
	char name[2] = { 'a' + sim_below(sim, users->names) };
	struct holder *holder = holder_running(sim, name, NULL);
	u64 outage_us = sim_below(sim, OUTAGE_MAX_US);

	if (!holder || holder->host->node->paused || !sim->config.fault_us || sim->fragile)
		return;
	holder->exit_us = sim->now_us + outage_us + SECOND_US;
	users->heal_us = sim->now_us + outage_us;
	users->strike_us = users->heal_us + sim_below(sim, OUTAGE_MAX_US / 2);
	if (sim->config.frozen_clocks || !sim_below(sim, 5))
		pause_host(holder->host, outage_us);
	else if (sim_below(sim, 4))
		isolate(holder->host);
	else
		slow_down(holder->host);
}

static void heal(struct sim *sim, struct users *users)
{
	trace(sim, "all partitions end");
	memset(sim->network.cut, 0, sizeof(sim->network.cut));
	memset(sim->network.extra_us, 0, sizeof(sim->network.extra_us));
	users->heal_us = sim->now_us + sim_below(sim, OUTAGE_MAX_US);
}

static void act(struct sim *sim, struct users *users)
{
	struct host *host = &cluster.host[sim_below(sim, sim->nodes)];

	if (sim->now_us >= users->heal_us)
		heal(sim, users);
	if (sim->now_us >= users->strike_us)
		strike(sim, users);
	if (!host->life || host->node->paused)
		return;
	if (sim_chance(sim, users->interval_us / 5))
		host_reattach(host);
	else if (host->machine.claim_count < users->claims)
		request(host, users->names);
}

static void contend(struct sim *sim)
{
	struct users users = { .interval_us = scale(sim, 40000) };

	users.names = sim_between(sim, 1, 4);
	users.claims = sim_below(sim, 4) ? sim_between(sim, 1, 2) : LOCK_REQUESTS;
	drivers.stall_ppm = sim_below(sim, 2) * scale(sim, 4000);
	drivers.no_memory_ppm = sim_below(sim, 2) * scale(sim, 10000);
	admin_begin(sim);
	while (sim->now_us < sim->config.end_us &&
	       sim->network.delivered < sim->config.deliveries) {
		run_for(sim, sim_below(sim, 2 * users.interval_us));
		act(sim, &users);
		watch(sim);
	}
	drivers.stall_ppm = 0;
	drivers.no_memory_ppm = 0;
	heal(sim, &users);
	faults_end(sim);
	watch(sim);
}

/* ---- progress ---- */

static u32 hung_nodes(const struct sim *sim)
{
	u32 hung = 0, i;

	for (i = 0; i < sim->nodes; i++)
		hung |= (sim->node[i]->hung && sim->node[i]->state == NODE_UP) << i;
	return hung;
}

/* All commands end, and all waiters give up. */
static void end_requests(struct sim *sim)
{
	struct lock_claim *claim;
	u32 i;

	for (i = 0; i < sim->nodes; i++) {
		for (claim = cluster.host[i].machine.claims; claim; claim = claim->next)
			holder_of(claim)->exit_us = port_min(holder_of(claim)->exit_us,
							     sim->now_us);
		cluster.host[i].grants = 0;
	}
}

/* Makes each member request a lock until it gets one.  Returns a member that is not done. */
static struct node *laggard(struct sim *sim)
{
	struct node *node = NULL;
	struct host *host;
	struct wish wish;
	u32 i;

	for (i = 0; i < sim->nodes && sim_change_is_complete(sim); i++)
		if (sim->model.removed[i])
			admin_retire(sim, sim->node[i]);
	shape_keep_server(sim, 0);
	watch(sim);
	for_each_node(i, recover_members(sim)) {
		host = &cluster.host[i];
		if (host->life && !host->grants && !host->machine.claims) {
			wish = run_wish(host, 'a', 1000);
			host_request(host, &wish);
		}
		if (!host->life || !host->grants || host->machine.slot != sim->model.top ||
		    check_nodes_with_rows() & ~hung_nodes(sim))
			node = sim->node[i];
	}
	return node;
}

/*
 * The group recovers, and the requests of lost hosts are evicted all at once.  A host whose disk
 * hangs still answers heartbeats, so only the waiters' audit finds its requests, one at a time.
 */
static u64 patience_us(struct sim *sim)
{
	u64 term_ms = lock_lease_min_ms(recover_election_us(sim) / 1000) + EXTRA_LEASE_MS +
		      MARGIN_MAX_MS;
	u64 ms = 2 * term_ms;

	if (hung_nodes(sim))
		ms = LOCK_REQUESTS * ms + 2 * LOCK_AUDIT_MS;
	return recover_patience_us(sim) + 1000 * ms;
}

/* Returns false if the group has legitimately lost its quorum. */
bool run_progress(struct sim *sim)
{
	u64 until_us = sim->now_us + patience_us(sim);
	struct node *node;

	end_requests(sim);
	while ((node = laggard(sim)) && sim->now_us < until_us && recover_possible(sim))
		run_for(sim, POLL_US);
	sim->recovered_us = sim->now_us;
	if (!recover_is_excused(sim, node) && node)
		sim_fail(sim, "progress: n%u has %u grants and slot %llu of %llu; 0x%x have requests",
			 node->id, cluster.host[node->index].grants,
			 (ull)cluster.host[node->index].machine.slot, (ull)sim->model.top,
			 check_nodes_with_rows());
	lock_counts[COUNT_RECOVERIES] += !sim->excuse;
	return !sim->excuse;
}

/* ---- a leader failure ---- */

/* The shortest lease assumes equal timeouts, and a network and disks that work. */
static bool is_healthy(struct sim *sim)
{
	const struct config *config = &sim->config;

	return config->uneven == 1 && !config->healed_drop_ppm && recover_possible(sim) &&
	       sim_change_is_complete(sim) && !hung_nodes(sim);
}

static void fail_leader(struct sim *sim)
{
	u64 lease_us = 1000ull * lock_lease_min_ms(sim->config.election_ms);
	u32 members = recover_members(sim), holders = 0, i;
	struct node *leader;
	struct wish wish;

	run_for(sim, 2 * recover_election_us(sim));
	for_each_node(i, members) {
		wish = run_wish(&cluster.host[i], 'A' + i, FOREVER_US);
		cluster.host[i].grants = 0;
		if (cluster.host[i].life)
			host_request(&cluster.host[i], &wish);
	}
	run_for(sim, sim_between(sim, SECOND_US, 2 * SECOND_US));
	leader = faults_leader(sim);
	members = recover_members(sim) & ~id_bit(leader->id);
	if (!is_healthy(sim) || !sim_quorum(sim, members) ||
	    !(members & history_newest(sim)->voters & shape_servers(sim)))
		return;
	for_each_node(i, members)
		holders |= !!cluster.host[i].grants << i;
	node_crash(leader, "while others hold locks");
	watch(sim);
	run_for(sim, 3 * lease_us / 2);
	for_each_node(i, holders) {
		struct lock_claim *claim = cluster.host[i].machine.claims;

		if (!claim || holder_was_killed(holder_of(claim)))
			sim_fail(sim, "failover: the failure of n%u kills the holder on n%u",
				 leader->id, i + 1);
	}
	lock_counts[COUNT_FAILOVERS] += !!holders;
}

static void run(struct sim *sim)
{
	const struct config *config = &sim->config;
	bool fruitless = config->outage && config->flap_hours, healthy;

	if (fruitless)
		sim->config.mode = sim->seed / 2 % 3 == 2 ? PAXOS_MODE_BASIC : PAXOS_MODE_MULTI;
	drivers.raw = true;
	drivers.hooks.trims = check_trim;
	cluster.short_interval = !config->flap_hours &&
				 sim_below(sim, 4) >= (config->outage ? 3 : 1);
	contend(sim);
	if (fruitless) {
		outage_choose_nothing(sim);
		return;
	}
	healthy = run_progress(sim) && is_healthy(sim);
	if (config->flap_hours)
		outage_flap(sim);
	else if (healthy && config->outage && recover_intact(sim))
		outage_fill_journals(sim);
	else if (healthy && !sim_below(sim, 4))
		outage_block_queue(sim);
	if (healthy && run_progress(sim) && is_healthy(sim))
		fail_leader(sim);
	lock_counts[COUNT_CHANGES] += sim->model.configs - 1;
	lock_counts[COUNT_BASIC] += sim->config.mode == PAXOS_MODE_BASIC;
}

static void end_run(void)
{
	u32 i;

	for (i = 0; i < NODES_MAX; i++)
		host_detach(&cluster.host[i]);
	memset(&cluster, 0, sizeof(cluster));
	lock_counts[COUNT_TRIMS] = trimmer_trims;
	lock_counts[COUNT_INSTALLS] = trimmer_skips;
	drivers_exit();
	check_exit();
}

static void report(void)
{
	static const char * const names[COUNT_KINDS] = {
		[COUNT_GRANTS] = "grants",
		[COUNT_KILLS] = "kills",
		[COUNT_BUSY] = "refused as busy",
		[COUNT_FULL] = "refused by a full table",
		[COUNT_CHALLENGES] = "challenges",
		[COUNT_REFUTATIONS] = "refutations",
		[COUNT_EVICTIONS] = "evictions",
		[COUNT_TRIMS] = "trims",
		[COUNT_INSTALLS] = "snapshots installed",
		[COUNT_RESTORES] = "restores",
		[COUNT_REATTACHES] = "module reloads",
		[COUNT_CHANGES] = "membership changes",
		[COUNT_BASIC] = "runs in mode basic",
		[COUNT_RECOVERIES] = "recoveries",
		[COUNT_FAILOVERS] = "leader failures without a kill",
		[COUNT_ASIDE] = "returns to the queue",
		[COUNT_BLOCKERS] = "blockers passed",
		[COUNT_OUTAGES] = "long outages",
		[COUNT_FILLED] = "journals filled",
		[COUNT_EXHAUSTED] = "journals exhausted before an upgrade",
	};
	u32 i;

	for (i = 0; i < COUNT_KINDS; i++)
		printf("%s%llu %s", i ? ", " : "locks: ", (ull)lock_counts[i], names[i]);
	printf("\n");
}

static const struct application locks = {
	.configure = configure,
	.run = run,
	.exit = end_run,
	.report = report,
};

const struct application *application = &locks;
