// SPDX-License-Identifier: GPL-2.0
/*
 * Slowness.  The other liveness checks only require that requests are answered in the end.  This
 * one starts from the recovered group, gives the leader or one of its links a lasting fault, and
 * requires a share of the healthy rate after a fixed time.  The healthy rate is that of the same
 * client while the bad links are cut, or, if the fault is a cut link, while that works.  If the
 * leader is merely far away, or all links are equally bad, it must keep its role instead.
 *
 * The group may have a tie-breaker, distant sites, and a slower disk on the client's node.
 */
#include "sim.h"

#define ALLOWED_TIMEOUTS	10u	/* from the fault to the measurement */
#define RATE_PERCENT		80u	/* of the rate with the bad links cut */
#define RELAY_FACTOR		3u	/* a relayed value may take this many times as long */
#define NOISE_US		100u	/* for each value, from random disk and network delays */
#define VALUE_BYTES		2048u	/* needs full-size datagrams */
#define VALUES			40u	/* in one measurement */
#define PACE_US			100000u	/* between the values before a measurement */
#define STAY_TIMEOUTS		30u
#define STAY_CLIENTS		16u	/* values in flight, enough to fill a thin link's queue */
#define SLOW_WRITE_US		100000u
#define UNEQUAL_WRITE_US	10000u
#define DISTANT_US		40000u	/* in each direction */
#define DISTANT_VALUE_BYTES	16384u	/* a thin link delays it by more than the distance does */

static const char *const names[SLOW_KINDS] = {
	[SLOW_LOSS] = "loss on the leader's link",
	[SLOW_DELAY] = "delay on the leader's link",
	[SLOW_BANDWIDTH] = "a thin link at the leader",
	[SLOW_SIZE_LIMIT] = "a size limit on the leader's link",
	[SLOW_QUEUE] = "a queue for the leader's values",
	[SLOW_DISK] = "a slow disk at the leader",
	[SLOW_CUT_LINK] = "a broken link between the leader and the client's node",
	[SLOW_DISTANCE] = "a distant leader",
	[SLOW_ALL_LOSSY] = "loss on all links",
	[SLOW_ALL_THIN] = "thin links everywhere",
};

/* Propose a value at @node, and wait for the answer at most until @until_us. */
static void propose(struct node *node, u64 until_us)
{
	struct sim *sim = node->sim;
	struct happening happening;
	u32 bytes = sim->config.latency_us == DISTANT_US ? DISTANT_VALUE_BYTES : VALUE_BYTES;
	u64 call;

	if (!node_has_room(node, CALL_VALUE))
		sim_fail(sim, "rate: n%u accepts no proposal", node->id);
	call = model_call(node, CALL_VALUE, model_new_value(sim, bytes));
	node_take_call(node, call);
	while (model_call_at(sim, call)->state == CALL_PENDING && sim->now_us < until_us &&
	       queue_pop(&sim->queue, &happening))
		sim_happen(sim, &happening);
}

/* Keep a light load on @node for @timeouts, and then return the time for VALUES values in a row. */
static u64 measure_us(struct node *node, u32 timeouts)
{
	struct sim *sim = node->sim;
	u64 until_us = sim->now_us + timeouts * recover_election_us(sim), began_us;
	u32 i;

	while (sim->now_us < until_us) {
		propose(node, until_us);
		recover_run(sim, sim->now_us + PACE_US, NULL);
	}
	began_us = sim->now_us;
	until_us = began_us + STAY_TIMEOUTS * recover_election_us(sim);
	for (i = 0; i < VALUES && sim->now_us < until_us; i++)
		propose(node, until_us);
	return sim->now_us - began_us;
}

static void keep_busy(struct node *client, u32 timeouts)
{
	struct sim *sim = client->sim;
	u64 until_us = sim->now_us + timeouts * recover_election_us(sim);
	u32 i;

	while (sim->now_us < until_us) {
		for (i = 1; i < STAY_CLIENTS && node_has_room(client, CALL_VALUE); i++)
			node_take_call(client, model_call(client, CALL_VALUE,
							  model_new_value(sim, VALUE_BYTES)));
		propose(client, until_us);
		recover_run(sim, sim->now_us + PACE_US, NULL);
	}
}

/*
 * The leader must not hand over while @client keeps the group busy, and no node may campaign.  The
 * exception is the first burst on links that have just become thin.  It fills the queues in both
 * directions, so a round trip can take a whole election timeout.
 */
static void expect_same_leader(struct node *leader, struct node *client)
{
	struct sim *sim = leader->sim;
	struct paxos_view view;
	u64 handovers, ballot;

	paxos_replica_view(leader->replica, &view);
	handovers = view.handover.number;
	if (sim->config.slowness == SLOW_ALL_THIN)
		keep_busy(client, ALLOWED_TIMEOUTS);
	paxos_replica_view(leader->replica, &view);
	ballot = view.ballot;
	keep_busy(client, STAY_TIMEOUTS);
	paxos_replica_view(leader->replica, &view);
	if (view.ballot != ballot || view.handover.number != handovers)
		sim_fail(sim, "rate: with %s, leadership moves", names[sim->config.slowness]);
}

static void set_cut(struct sim *sim, u32 node, u32 others, bool cut)
{
	u32 i;

	for_each_node(i, others) {
		sim->network.cut[node][i] = cut;
		sim->network.cut[i][node] = cut;
	}
}

/* The bounds are stated for a leader, true clocks, the default timeouts, and free journal space. */
void rate_configure(struct config *config)
{
	config->mode = PAXOS_MODE_MULTI;
	config->heartbeat_ms = 100;
	config->election_ms = 1000;
	config->uneven = 1;
	config->drift_permille = 0;
	config->loses = false;
	config->small_ring = false;
	config->ring_size = 48 << 20;
}

/* Are there three or more voters, all of which work and run the current module? */
static bool is_measurable(struct sim *sim, u32 voters)
{
	u32 i;

	for_each_node(i, voters)
		if (votes_no_more(sim->node[i]) || sim->node[i]->format < PAXOS_LOG_FORMAT)
			return false;
	return port_popcount(voters) >= 3;
}

/* Give only @preferred, which may be NULL, a priority, and let any hand-over finish. */
static void prefer(struct sim *sim, u32 voters, const struct node *preferred)
{
	u32 i;

	for_each_node(i, voters) {
		sim->node[i]->priority = sim->node[i] == preferred;
		if (sim->node[i]->state == NODE_UP)
			paxos_replica_set_priority(sim->node[i]->replica, sim->node[i]->priority);
	}
	recover_run(sim, sim->now_us + 2 * recover_election_us(sim), NULL);
}

/* Draw the distance and the disks.  Returns a voter that has become a tie-breaker, or NULL. */
static struct node *draw_shape(struct node *client, u32 others)
{
	struct sim *sim = client->sim;
	struct node *tie_breaker = sim_below(sim, 2) ? sim->node[sim_one_of(sim, others)] : NULL;
	u8 fault = sim->config.slowness;

	/* Further distance would hide these faults, or turn a distant leader into one. */
	if (fault != SLOW_DISK && fault != SLOW_DELAY && fault != SLOW_DISTANCE) {
		sim->config.latency_us = sim_below(sim, 3) ? sim->config.latency_us : DISTANT_US;
		client->slow_us = sim_below(sim, 3) ? 0 : UNEQUAL_WRITE_US;
	}
	if (tie_breaker)
		shape_set_never(tie_breaker, true);
	trace(sim, "rate: tie-breaker n%u, latency %u us, the client's disk takes %llu us longer",
	      tie_breaker ? tie_breaker->id : 0, (u32)sim->config.latency_us,
	      (unsigned long long)client->slow_us);
	measure_us(client, 3);
	return tie_breaker;
}

static void expect_rate(struct node *leader, struct node *client)
{
	struct sim *sim = leader->sim;
	u8 fault = sim->config.slowness;
	bool one_link = fault == SLOW_CUT_LINK || (fault != SLOW_DISK && sim_below(sim, 2));
	u64 faulty_us, healthy_us, allowed_us;

	if (one_link)
		sim->network.slow_peers = 1u << client->index;
	leader->slow_us = fault == SLOW_DISK ? SLOW_WRITE_US : 0;
	set_cut(sim, leader->index, sim->network.slow_peers, fault == SLOW_CUT_LINK);
	faulty_us = measure_us(client, ALLOWED_TIMEOUTS);

	sim->network.slowness = SLOW_NONE;
	leader->slow_us = 0;
	set_cut(sim, leader->index, sim->network.slow_peers, fault != SLOW_CUT_LINK);
	healthy_us = measure_us(client, 3);
	set_cut(sim, leader->index, sim->network.slow_peers, false);
	allowed_us = fault == SLOW_CUT_LINK ? RELAY_FACTOR * healthy_us :
					      100 * healthy_us / RATE_PERCENT;
	if (faulty_us > allowed_us + VALUES * NOISE_US)
		sim_fail(sim, "rate: with %s%s, %u values take at least %llu us instead of %llu us",
			 names[fault], one_link ? " (one link)" : "", VALUES,
			 (unsigned long long)faulty_us, (unsigned long long)healthy_us);
}

void rate_check(struct sim *sim)
{
	u32 voters = history_newest(sim)->voters;
	struct config *config = &sim->config;
	struct node *leader, *client, *tie_breaker;
	u64 latency_us;

	if (!is_measurable(sim, voters))
		return;
	/* Apart from the fault, this is a healthy LAN. */
	config->healed_drop_ppm = 0;
	config->link_rate = 0;
	config->latency_us = port_min(config->latency_us, 200u);
	config->jitter_us = port_min(config->jitter_us, 200u);
	config->write_us = port_min(config->write_us, 500u);
	config->error_ppm = 0;
	prefer(sim, voters, NULL);
	/* A priority must neither keep an unfit leader nor bring it back. */
	prefer(sim, voters, faults_leader(sim));
	leader = faults_leader(sim);
	client = sim->node[sim_one_of(sim, voters & ~(1u << leader->index))];
	trace(sim, "%s: the leader is n%u, the client is on n%u", names[config->slowness],
	      leader->id, client->id);
	latency_us = config->latency_us;
	tie_breaker = draw_shape(client, voters & ~(1u << leader->index | 1u << client->index));
	fault_did(FAULT_SLOWNESS);
	sim->network.slow_node = leader->index;
	sim->network.slow_peers = ((1u << sim->nodes) - 1) & ~(1u << leader->index);
	sim->network.slowness = config->slowness;
	if (config->slowness >= SLOW_DISTANCE)
		expect_same_leader(leader, client);
	else
		expect_rate(leader, client);
	sim->network.slowness = SLOW_NONE;
	config->latency_us = latency_us;
	client->slow_us = 0;
	if (tie_breaker)
		shape_set_never(tie_breaker, false);
	recover_expect(sim, "after a lasting fault");
}
