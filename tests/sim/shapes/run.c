// SPDX-License-Identifier: GPL-2.0
/*
 * sim-shapes: groups of every shape, with the default timeouts and automatic trims.  Without a
 * fault, a group must be healthy and quick under any load.  It then loses as many voters as it
 * tolerates, and afterwards keeps making room in its journals.  trims.c checks each trim.
 */
#include "trims.h"

#define SITE_MAX_US	50000u		/* round trips take up to four times as long */
#define LEARNERS_MAX	5u
#define OUTAGE_VALUES	3500u
#define LARGE_VALUE	7000u
#define LARGE_NODES_MAX	7u		/* limits the cost of a seed */

enum load { LOAD_IDLE, LOAD_PACED, LOAD_SATURATING, LOADS };

static struct shapes_run {
	enum load load;
	u32 tolerance;			/* without a fault */
} run;

static void configure(struct sim *sim)
{
	struct config *config = &sim->config;
	u32 voters = sim_between(sim, 1, PAXOS_VOTERS_MAX);

	run = (struct shapes_run) { .load = sim_below(sim, LOADS) };
	*config = (struct config) {
		.members = voters, .voters = voters, .mode = PAXOS_MODE_MULTI,
		.learn = config->learn, .datagram = config->datagram, .uneven = 1,
		.heartbeat_ms = 100, .election_ms = 1000, .latency_us = 100, .value_max = 64,
		.ring_size = PAXOS_RING_MIN, .give_up_us = SECOND_US, .distance = true,
		/* The disks limit a saturating load, and thereby the cost of a seed. */
		.write_us = run.load == LOAD_SATURATING ? 10000 : 500,
	};
	config->learners = sim_below(sim, LEARNERS_MAX + 1);
	config->tie_breakers = sim_below(sim, 3);
}

static const struct paxos_view *view_of(const struct node *node)
{
	static struct paxos_view view;

	paxos_replica_view(node->replica, &view);
	return &view;
}

static void step(struct sim *sim)
{
	struct happening happening;

	if (queue_pop(&sim->queue, &happening))
		sim_happen(sim, &happening);
}

/* Run for POLL_US, in which @client proposes up to @values values, with two windows in flight. */
static void pass(struct node *client, u32 values)
{
	struct sim *sim = client->sim;
	u64 until_us = sim->now_us + POLL_US;

	for (; sim->now_us < until_us; step(sim))
		for (; values && sim->model.pending < 2 * PAXOS_WINDOW &&
		     node_has_room(client, CALL_VALUE); values--)
			workload_one(sim, client->index, 0);
}

static void expect_healthy(const struct node *node)
{
	const struct paxos_view *view = view_of(node);
	u32 i;

	for (i = 0; i < view->peers; i++)
		if (view->peer[i].health != PAXOS_HEALTH_OK ||
		    view->peer[i].can_vote != view->peer[i].voter)
			sim_fail(node->sim, "health: without a fault, n%u does not count on n%u",
				 node->id, view->peer[i].node);
	if (view->state != PAXOS_STATE_OK || view->tolerance != run.tolerance)
		sim_fail(node->sim, "health: without a fault, n%u has state %u and tolerance %d",
			 node->id, view->state, view->tolerance);
	trims_expect_no_warning(node);
}

static void stay_healthy(struct sim *sim)
{
	static const u32 values[LOADS] = { [LOAD_PACED] = 5, [LOAD_SATURATING] = 1000 };
	struct node *client = sim->node[sim_below(sim, sim->nodes)];
	u64 until_us = sim->now_us + 3 * SECOND_US;
	u32 i;

	while (sim->now_us < until_us) {
		pass(client, values[run.load]);
		for (i = 0; i < sim->nodes; i++)
			expect_healthy(sim->node[i]);
	}
	recover_expect(sim, "after the load");
}

/* The time from @leader to the farthest voter of its nearest majority. */
static u64 majority_distance_us(struct sim *sim, u32 leader)
{
	u32 near, i;
	u64 us;

	for (us = 0;; us += 1000) {
		for (i = 0, near = 0; i < sim->nodes; i++)
			near |= (u32)(shape_distance_us(sim, leader, i) <= us) << i;
		if (sim_quorum(sim, near))
			return us;
	}
}

/* A commit may take a few times as long as on the shortest route. */
static void expect_quick_commit(struct node *node)
{
	struct sim *sim = node->sim;
	u32 leader = faults_leader(sim)->index;
	u64 best_us = 2 * (shape_distance_us(sim, node->index, leader) +
			   majority_distance_us(sim, leader)) + sim->config.write_us;
	u64 until_us = sim->now_us + 6 * best_us + 10000;

	for (workload_one(sim, node->index, 0); sim->model.pending; step(sim))
		if (sim->now_us > until_us)
			sim_fail(sim, "route: a commit on n%u takes many times the %llu us that it needs",
				 node->id, (unsigned long long)best_us);
}

static void start(struct node *node)
{
	sim_push(node->sim, 1000, HAPPENS_START, node->index, node->life);
}

static void idle(struct node *client, u32 seconds)
{
	u32 i;

	for (i = 0; i < seconds * SECOND_US / POLL_US; i++)
		pass(client, 0);
}

/* The @servers trim the last slots, which the tie-breakers have voted for but not learned. */
static void outrun_tie_breakers(struct node *client, u32 servers)
{
	u32 i;

	idle(client, 1);
	for_each_node(i, servers)
		trims_everything(client->sim->node[i]);
	idle(client, 1);
	for_each_node(i, servers) {
		node_crash(client->sim->node[i], "to be restarted");
		start(client->sim->node[i]);
	}
}

/* The tolerated number of voters stop, and the tie-breakers among the others may restart. */
static void survive_outage(struct sim *sim)
{
	u64 until_slot = sim->model.top + OUTAGE_VALUES, until_us = sim->now_us + 10 * SECOND_US;
	u32 voters = history_newest(sim)->voters, up = voters, i;
	struct node *client;

	while (port_popcount(voters & ~up) < run.tolerance) {
		i = sim_one_of(sim, sim_below(sim, 2) ? up : up & shape_servers(sim));
		up &= ~(1u << i);
		node_crash(sim->node[i], "for the outage");
	}
	client = sim->node[sim_one_of(sim, up & shape_servers(sim))];
	sim->config.value_max = up & ~shape_servers(sim) && sim_below(sim, 2) ? LARGE_VALUE : 64;
	while (sim->model.top < until_slot && sim->now_us < until_us)
		pass(client, 40);
	trims_expect_reports(sim);
	pass(client, 40);
	for_each_node(i, up & ~shape_servers(sim))
		node_crash(sim->node[i], "to be restarted");
	if (up & ~shape_servers(sim) && sim_below(sim, 2))
		outrun_tie_breakers(client, up & shape_servers(sim));
	for_each_node(i, up & ~shape_servers(sim))
		start(sim->node[i]);
	idle(client, 3);
	for_each_node(i, voters & ~up)
		start(sim->node[i]);
	recover_expect(sim, "after the outage");
}

/* Large values fill the journals twice over. */
static void keep_making_room(struct sim *sim)
{
	u64 until_slot = sim->model.top + 2 * PAXOS_RING_MIN / LARGE_VALUE;
	u64 since_us = sim->now_us;
	struct node *client = sim->node[sim_below(sim, sim->nodes)];

	sim->config.value_max = 2 * LARGE_VALUE;
	while (sim->model.top < until_slot) {
		if (sim->now_us - since_us > 60 * SECOND_US)
			sim_fail(sim, "full: without a fault, the group keeps refusing values");
		pass(client, 40);
		trims_expect_room(sim, since_us);
		if (!sim_below(sim, 200))
			trims_request(client, client->delivered);
	}
	recover_expect(sim, "after the large values");
}

static void poll(struct sim *sim)
{
	trims_poll(sim);
	sim_push(sim, POLL_US, HAPPENS_POLL, 0, 0);
}

static void set_up(struct sim *sim)
{
	u32 voters = history_newest(sim)->voters, i;

	run.tolerance = port_min((sim->config.voters - 1) / 2,
				 (u32)port_popcount(voters & shape_servers(sim)) - 1);
	trims_begin(sim, run.tolerance);
	poll(sim);
	for (i = 0; i < SITES; i++)
		sim->network.site_us[i] = sim_below(sim, 2) ? sim_below(sim, SITE_MAX_US) : 0;
	faults_end(sim);
	recover_run(sim, SECOND_US, NULL);
	recover_expect(sim, "in a new group");
	sim->config.tie_breakers = false;
	for (i = 0; i < sim->config.learners; i++) {
		node_init(sim, sim->nodes++, true);
		trims_add(sim->node[sim->nodes - 1]);
		start(sim->node[sim->nodes - 1]);
		recover_change(sim, PAXOS_MEMBER_ADD, sim->nodes, 0);
	}
	recover_expect(sim, "with its learners");
	recover_run(sim, sim->now_us + 2 * SECOND_US, NULL);
}

static void run_seed(struct sim *sim)
{
	u32 i;

	if (sim->config.housekeeping) {
		sim_push(sim, 0, HAPPENS_POLL, 0, 0);
		housekeeping_run(sim);
		return;
	}
	set_up(sim);
	for (i = 0; i < sim->nodes; i++)
		expect_quick_commit(sim->node[i]);
	stay_healthy(sim);
	if (run.tolerance)
		survive_outage(sim);
	if (sim->nodes <= LARGE_NODES_MAX && sim_below(sim, 2))
		keep_making_room(sim);
	sim->recovered_us = sim->healed_us;
}

static void end_seed(void)
{
}

static const struct application shapes = { configure, run_seed, end_seed, trims_report, poll };

const struct application *application = &shapes;
