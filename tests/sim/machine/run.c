// SPDX-License-Identifier: GPL-2.0
/*
 * A run of sim-machine.  Users submit updates while faults are injected.  Then the faults end, and
 * every machine must work again, the log must come to rest, and blank machines must get the state.
 */
#include "application.h"

#define MIB		(1u << 20)
#define POLL_US		20000u

static struct plan {
	u32 bare;			/* mask of the nodes that get no machine */
	u32 power_cut_ppm;		/* a machine ends with its node */
	u32 no_memory_ppm;		/* between the strikes */
	u32 strikes;			/* so many writers of checkpoints are still to fail */
	struct driver *victim;		/* the next one of those */
	u64 bytes;			/* of the updates that are still to be submitted */
	u64 trim;			/* that was requested after the faults */
} plan;

static void configure(struct sim *sim)
{
	struct config *config = &sim->config;

	config->voters = port_min(config->voters, 5u);
	config->members = config->voters;
	config->election_ms = sim_between(sim, 200, 1000);
	config->heartbeat_ms = config->election_ms / 5;
	config->end_us = 30 * SECOND_US;
	config->deliveries = 20000;
	config->fault_us = sim_between(sim, SECOND_US / 2, 4 * SECOND_US);
	config->harm_us *= 10;
	config->change_us *= 4;
	config->changes = port_min(config->changes, 4u);
	config->transfer_us *= 10;
	config->restart_us *= 4;
	config->give_up_us = SECOND_US;
	config->tie_breakers = !sim_below(sim, 3);
	config->distance = !sim_below(sim, 5);
	config->ring_size = PAXOS_RING_MIN + 2 * MIB * !sim_below(sim, 4);
	config->exclusive = true;
	/* These only cost time, or are the machines' own job. */
	config->datagram = PAXOS_DATAGRAM_MAX;
	config->drop_ppm = port_min(config->drop_ppm, 50000u);
	config->healed_drop_ppm = 0;
	config->key = false;
	config->twin = 0;
	config->echo_us = 0;
	config->barrier_us = 0;
	config->trim_us = 0;
}

static u32 state_limit(u64 ring_size)
{
	return (ring_size - 3 * MIB) / 8;
}

static void resize_journal(struct node *node, u64 size)
{
	trace(node->sim, "n%u has a journal of %llu MiB", node->id, size / MIB);
	node->disk.ring_size = size;
	disk_format(node->sim, &node->disk, node->id, node->file);
	users.small |= (state_limit(size) < users.state_max) << node->index;
}

static void draw_plan(struct sim *sim)
{
	u32 limit = state_limit(sim->config.ring_size), i;

	users.state_max = sim_below(sim, 2) ? limit : sim_scaled(sim, 20000, limit);
	users.full_states = sim_below(sim, 2);
	users.unstable_save = !sim_below(sim, 4);
	users.failure_ppm = sim_below(sim, 3) ? 0 : 3000;
	drivers.stall_ppm = sim_below(sim, 3) ? 0 : 2000;
	plan = (struct plan) { .bytes = sim_between(sim, 4, 24) * MIB };
	plan.no_memory_ppm = sim_below(sim, 3) ? 0 : 10000;
	drivers.no_memory_ppm = plan.no_memory_ppm;
	plan.bare = sim_below(sim, 4) ? 0 : sim_random(sim) & ~1u;
	plan.power_cut_ppm = sim_below(sim, 1000000);
	/* Without equal bytes, each attempt takes new space, and the reserve holds only three. */
	plan.strikes = sim_below(sim, 2) ? 0 : sim_below(sim, users.unstable_save ? 3 : 12);
	trace(sim, "machine: state_max %u, full %u, unstable %u, %u strikes", users.state_max,
	      users.full_states, users.unstable_save, plan.strikes);
	for (i = 0; i < sim->nodes; i++)
		if (!sim_below(sim, 3))
			resize_journal(sim->node[i], PAXOS_RING_MIN << sim_below(sim, 2));
}

/* ---- updates under faults ---- */

static void started(struct driver *driver)
{
	if (!driver->sm && !driver->node->never_leads && !(plan.bare & id_bit(driver->node->id)))
		user_open(driver);
}

static void stopped(struct driver *driver)
{
	if (sim_chance(users.sim, plan.power_cut_ppm))
		driver_close(driver);
}

static void proposes(struct driver *driver, const struct sm_request *request)
{
	if (request->lane != SM_LANE_PARTS || !plan.strikes)
		return;
	/* Losing only the last part wastes the most space. */
	if (request->length < PAXOS_VALUE_MAX || !sim_below(users.sim, 100)) {
		plan.victim = driver;
		drivers.no_memory_ppm = 1000000;
	}
}

static void strike(struct sim *sim, struct driver *driver)
{
	u64 until_us = sim->now_us + sim_below(sim, 4 * sim->config.latency_us);
	struct node *node = driver->node;

	while (drivers_step(sim, until_us))
		;
	drivers.no_memory_ppm = plan.no_memory_ppm;
	plan.victim = NULL;
	plan.strikes--;
	totals.strikes++;
	if (sim->fragile || sim_below(sim, 2)) {
		user_open(driver);
		return;
	}
	node_crash(node, "while its machine writes a checkpoint");
	sim_push(sim, sim_below(sim, 2 * SECOND_US), HAPPENS_START, node->index, node->life);
	drivers_watch(sim);
}

static void run_for(struct sim *sim, u64 us)
{
	u64 until_us = sim->now_us + us;

	drivers_watch(sim);
	while (drivers_step(sim, until_us))
		if (plan.victim)
			strike(sim, plan.victim);
}

static void submit(struct driver *driver, u32 count, u32 length)
{
	while (driver->sm && count-- && user_submit(driver->sm->ctx, length))
		plan.bytes -= port_min(plan.bytes, length);
}

/* "paxosctl trim", which any member accepts.  The request ends with its node. */
static void request_trim(struct node *node, u64 slot)
{
	trace(node->sim, "n%u is asked to trim through slot %llu", node->id, slot);
	node->trimmer.requested = port_max(node->trimmer.requested, slot);
	totals.requests++;
}

static void act(struct sim *sim)
{
	struct driver *driver = &drivers.of[sim_below(sim, sim->nodes)];
	u32 choice = sim_below(sim, 200), i;

	if (choice == 199 && driver->link.life)
		request_trim(driver->node, sim_below(sim, driver->node->delivered + 1));
	if (!driver->sm) {
		if (choice < 20)
			started(driver);
		return;
	}
	switch (choice) {
	case 0:
		for (i = 0; i < sim->nodes; i++)
			submit(&drivers.of[i], 40, PAXOS_UPDATE_MAX);
		break;
	case 1 ... 10:
		submit(driver, 200, sim_scaled(sim, 500, PAXOS_UPDATE_MAX));
		break;
	case 11:
		driver_close(driver);
		break;
	case 12 ... 13:
		/* The old machine's batches compete with those of the new one. */
		submit(driver, 20, 8000);
		run_for(sim, sim_below(sim, 500));
		user_open(driver);
		submit(driver, 3, 100);
		break;
	case 14 ... 60:
		user_sync(driver->sm->ctx);
		break;
	default:
		submit(driver, sim_between(sim, 1, 4), sim_scaled(sim, 16, PAXOS_UPDATE_MAX));
	}
}

static void suffer(struct sim *sim)
{
	u64 pause_us = sim_scaled(sim, 10000, 150000);
	u32 strikes = 0;
	/* One node's trims are held up, so its journal may fill. */
	struct driver *slow = sim_below(sim, 3) ? NULL : &drivers.of[sim_below(sim, sim->nodes)];

	admin_begin(sim);
	while (plan.bytes && sim->now_us < sim->config.end_us &&
	       sim->network.delivered < sim->config.deliveries) {
		run_for(sim, sim_below(sim, sim_below(sim, 4) ? pause_us : 500));
		act(sim);
		if (slow)
			slow->node->trimmer.rules.retry_us = node_clock_us(slow->node) + SECOND_US;
	}
	while (plan.strikes && plan.strikes != strikes) {
		strikes = plan.strikes;
		run_for(sim, 6 * recover_election_us(sim));
	}
	plan.strikes = 0;
	plan.power_cut_ppm = 0;
	drivers.stall_ppm = 0;
	drivers.no_memory_ppm = 0;
	faults_end(sim);
}

/* ---- after the faults ---- */

static u32 healthy_members(struct sim *sim)
{
	return recover_members(sim) & ~users.small;
}

/* Do what an administrator must, and return the healthy members that have a machine. */
static u32 administer(struct sim *sim)
{
	u32 members = healthy_members(sim), servers = 0, i;

	for (i = 0; i < sim->nodes && sim_change_is_complete(sim); i++)
		if (sim->model.removed[i])
			admin_retire(sim, sim->node[i]);
	shape_keep_server(sim, users.small);
	drivers_watch(sim);
	for_each_node(i, members)
		servers |= !!drivers.of[i].sm << i;
	if (servers || !members)
		return servers;
	i = sim_one_of(sim, members);
	user_open(&drivers.of[i]);
	return 1u << i;
}

/* Each machine submits an update and syncs.  @asked is the mask of those that have begun. */
static struct node *laggard(struct sim *sim, u32 *asked)
{
	struct node *node = NULL;
	u32 i;

	for_each_node(i, administer(sim)) {
		const struct paxos_machine_info *info = &drivers.of[i].told;
		struct user *user = drivers.of[i].sm->ctx;

		if (!(*asked >> i & 1) && user_submit(user, 100)) {
			user_sync(user);
			*asked |= 1u << i;
		}
		if (!(*asked >> i & 1) || user->sync.ticket || info->phase != PAXOS_MACHINE_READY ||
		    info->acknowledged != user->submitted || (info->error && info->error != -EFBIG))
			node = sim->node[i];
	}
	for_each_node(i, healthy_members(sim))
		if (sim->node[i]->delivered != sim->model.top || sim->node[i]->lost ||
		    sim->node[i]->trimmed < plan.trim)
			node = sim->node[i];
	return node;
}

static void trace_machines(struct sim *sim)
{
	u32 i;

	for (i = 0; i < sim->nodes; i++) {
		const struct sm *sm = drivers.of[i].sm;

		if (!sm)
			continue;
		trace(sim, "n%u: machine in phase %u, error %d, slot %llu, checkpoint %llu", i + 1,
		      sm->shared.info.phase, sm->shared.info.error, sm->slot,
		      sm->checkpoints.newest.base);
		trace(sim, "n%u: machine sees %llu of %llu KiB used, and awaits %u requests", i + 1,
		      sm->space.used >> 10, sm->space.size >> 10, drivers.of[i].calls);
	}
}

/* Crashes can interrupt more writers than were planned; see the limit in kmod/machine/README.md. */
static bool attempts_filled_journal(const struct node *node)
{
	return users.unstable_save && users.attempts.count > 3 &&
	       drivers.of[node->index].told.error == -ENOSPC;
}

/* With leader changes, three attempts can fill one journal, which a bare majority cannot spare. */
static bool attempts_cost_quorum(struct sim *sim)
{
	u32 with_space = 0, i;

	for_each_node(i, healthy_members(sim))
		with_space |= !sim->node[i]->low << i;
	return users.attempts.count >= 3 && !sim_quorum(sim, with_space) &&
	       port_popcount(healthy_members(sim) & ~with_space) == 1 && with_space;
}

/* Returns false if the group has legitimately lost its quorum, or its space. */
static bool expect_progress(struct sim *sim, const char *check)
{
	u64 until_us = sim->now_us + 2 * recover_patience_us(sim) + 20 * SECOND_US;
	struct node *node;
	u32 asked = 0;

	do {
		run_for(sim, POLL_US);
		node = laggard(sim, &asked);
		if (!sim_quorum(sim, healthy_members(sim)) &&
		    (users.small || !recover_possible(sim)))
			sim->excuse = "too many voters are lost, or have too small a journal";
	} while (node && sim->now_us < until_us && !sim->excuse);
	if (node && !sim->excuse && harm_unbearable(sim))
		sim->excuse = "a value is lost, and too many disks are corrupt";
	if (node && !sim->excuse && (attempts_filled_journal(node) || attempts_cost_quorum(sim)))
		sim->excuse = "interrupted checkpoints have filled a journal";
	trace_machines(sim);
	if (node && !sim->excuse)
		sim_fail(sim, "%s: n%u is stuck in phase %u with error %d", check, node->id,
			 drivers.of[node->index].told.phase, drivers.of[node->index].told.error);
	return !sim->excuse;
}

/* One checkpoint may still be due, and each node may begin it. */
static void expect_rest(struct sim *sim)
{
	u64 limit = totals.saves + sim->nodes + 1, saves;

	do {
		saves = totals.saves;
		run_for(sim, 5 * recover_election_us(sim));
		if (totals.saves > limit)
			sim_fail(sim, "rest: an idle group keeps writing checkpoints");
	} while (totals.saves != saves);
}

static void run(struct sim *sim)
{
	u32 i;

	users_begin(sim);
	drivers.hooks.started = started;
	drivers.hooks.stopped = stopped;
	drivers.hooks.proposes = proposes;
	draw_plan(sim);
	suffer(sim);
	if (!expect_progress(sim, "progress"))
		return;
	sim->recovered_us = sim->now_us;
	expect_rest(sim);
	plan.trim = sim->model.top;
	request_trim(sim->node[sim_one_of(sim, healthy_members(sim))], plan.trim);
	if (!expect_progress(sim, "trim"))
		return;
	expect_rest(sim);
	/* No state is left outside the logs, and those of the tie-breakers must suffice too. */
	for_each_node(i, recover_members(sim))
		user_open(&drivers.of[i]);
	totals.recoveries += expect_progress(sim, "blank");
}

static void report(void)
{
	printf("machines: %llu opens, %llu updates, %llu full queues, %llu syncs, %llu saves, ",
	       totals.opens, totals.updates, totals.overloads, totals.syncs, totals.saves);
	printf("%llu interrupted writers, %llu restores, %llu failed callbacks, ", totals.strikes,
	       totals.restores, totals.failures);
	printf("%llu trims, %llu requests for one, %llu skips, %llu recoveries\n",
	       totals.trims, totals.requests, totals.skips, totals.recoveries);
}

static const struct application machines = { configure, run, users_exit, report, NULL };

const struct application *application = &machines;
