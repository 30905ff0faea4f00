// SPDX-License-Identifier: GPL-2.0
/* Measuring the rate of slots, which sets the size of the pipeline.  Only A is a replica. */
#include "../fixture.h"

#define RTT_US	10000u

static struct paxos_replica *start_measuring(struct lab *lab)
{
	struct paxos_replica *r = lab->node[A].replica;

	r->paths.path[B]->control.rtt.min_us = RTT_US;
	r->paths.path[C]->control.rtt.min_us = RTT_US;
	r->latency.write_us = 0;
	r->pipeline = (struct paxos_pipeline) {};
	paxos_pipeline_begin(r);
	return r;
}

/* A leads, and has nothing in flight. */
static struct paxos_replica *leader(struct kunit *test)
{
	struct lab *lab = lab_start(test, 3, paxos_bit(A));
	u64 ballot = lab_elect(lab, A);

	lab_write(lab, A);
	say_accepted(lab, B, A, ballot, 1, 1);
	return start_measuring(lab);
}

/* A follows B. */
static struct paxos_replica *follower(struct kunit *test)
{
	struct lab *lab = lab_start(test, 3, paxos_bit(A));

	say_heartbeat(lab, B, A, ballot_of(1, B), 0);
	return start_measuring(lab);
}

static struct paxos_chosen value_of(const struct paxos_replica *r, u8 origin)
{
	return (struct paxos_chosen) {
		.ballot = r->leader_ballot,
		.entry = { .type = PAXOS_ENTRY_VALUE, .id.origin = origin + 1 },
	};
}

/* After @us, deliver a narrow window of values from @origin. */
static void deliver_window(struct paxos_replica *r, u8 origin, u32 us)
{
	struct paxos_chosen chosen = value_of(r, origin);
	u32 i;

	r->now_us += us;
	for (i = 0; i < PAXOS_WINDOW; i++)
		paxos_pipeline_count(r, &chosen, 1, true);
}

static bool counts(struct paxos_replica *r, const struct paxos_chosen *chosen, bool awaited)
{
	u32 before = r->pipeline.counted;

	paxos_pipeline_count(r, chosen, 1, awaited);
	return r->pipeline.counted != before;
}

static void a_leader_counts_the_values_of_its_ballot(struct kunit *test)
{
	struct paxos_replica *r = leader(test);
	struct paxos_chosen value = value_of(r, B), noop = value, older = value;

	noop.entry.type = PAXOS_ENTRY_NOOP;
	older.ballot--;
	KUNIT_EXPECT_TRUE(test, counts(r, &value, false));
	KUNIT_EXPECT_FALSE(test, counts(r, &noop, true));
	KUNIT_EXPECT_FALSE(test, counts(r, &older, true));
	r->settings.mode = PAXOS_MODE_BASIC;
	KUNIT_EXPECT_FALSE(test, counts(r, &value, true));
}

static void a_follower_counts_only_while_it_awaits_a_value(struct kunit *test)
{
	struct paxos_replica *r = follower(test);
	struct paxos_chosen value = value_of(r, C);

	KUNIT_EXPECT_TRUE(test, counts(r, &value, true));
	KUNIT_EXPECT_FALSE(test, counts(r, &value, false));
}

static bool restarts_measurement(struct paxos_replica *r)
{
	r->now_us++;
	paxos_pipeline_begin(r);
	return r->pipeline.began_us == r->now_us;
}

static void a_leader_restarts_the_measurement_only_when_idle(struct kunit *test)
{
	struct paxos_replica *r = leader(test);
	struct paxos_message forward = { .type = PAXOS_FORWARD };
	struct paxos_item item = item_of(1, 0, "v");

	item.entry.id.origin = B + 1;
	lab_say(test->priv, B, A, &forward, &item, 1);
	KUNIT_EXPECT_FALSE(test, restarts_measurement(r));
	lab_write(test->priv, A);
	say_accepted(test->priv, B, A, r->ballot, 2, 1);
	KUNIT_EXPECT_TRUE(test, restarts_measurement(r));
}

static void the_pipeline_holds_four_rounds_at_the_latest_rate(struct kunit *test)
{
	struct paxos_replica *r = leader(test);

	deliver_window(r, A, 2 * RTT_US);
	KUNIT_EXPECT_EQ(test, r->pipeline.slots, 2 * PAXOS_WINDOW);
	deliver_window(r, A, RTT_US);
	KUNIT_EXPECT_EQ(test, r->pipeline.slots, 4 * PAXOS_WINDOW);
}

static void a_leader_discards_a_measurement_under_half_a_round_trip(struct kunit *test)
{
	struct paxos_replica *r = leader(test);

	deliver_window(r, A, RTT_US / 2 - 1);
	KUNIT_EXPECT_EQ(test, r->pipeline.slots, 0);
	KUNIT_EXPECT_EQ(test, r->pipeline.counted, 0);
	deliver_window(r, A, RTT_US / 2);
	KUNIT_EXPECT_EQ(test, r->pipeline.slots, 8 * PAXOS_WINDOW);
}

/* The values of all origins count as the leader's own. */
static void a_leader_that_needs_two_windows_wants_a_wide_log(struct kunit *test)
{
	struct paxos_replica *r = leader(test);

	deliver_window(r, B, 2 * RTT_US + 1);
	KUNIT_EXPECT_FALSE(test, paxos_pipeline_wants_wide(r));
	deliver_window(r, B, 2 * RTT_US);
	KUNIT_EXPECT_TRUE(test, paxos_pipeline_wants_wide(r));
}

/* The pipeline after a window is delivered in one round trip, while C lags by @slots. */
static u32 slots_beside_lag(struct paxos_replica *r, u32 slots)
{
	u64 delivered = r->delivered;

	r->pipeline = (struct paxos_pipeline) {
		.slots = 4 * PAXOS_WINDOW, .goal = PAXOS_WINDOW, .began_us = r->now_us,
	};
	r->delivered = slots;
	r->peer[B].commit = slots;
	r->peer[C].commit = 0;
	deliver_window(r, A, RTT_US);
	r->delivered = delivered;
	return r->pipeline.slots;
}

static void only_a_healthy_member_that_lags_narrows_the_pipeline(struct kunit *test)
{
	struct paxos_replica *r = leader(test);
	struct paxos_peer *peer = &r->peer[C];
	/* One window, that of a round trip, and those since its report. */
	u32 recent = 3 * PAXOS_WINDOW;
	u32 explained = (2 + 3 * paxos_heartbeat_us(r) / 2 / RTT_US) * PAXOS_WINDOW;

	peer->heard_us = r->now_us;
	KUNIT_EXPECT_EQ(test, slots_beside_lag(r, recent), 4 * PAXOS_WINDOW);
	peer->heard_us = r->now_us;
	KUNIT_EXPECT_EQ(test, slots_beside_lag(r, recent + 1), 0);
	/* Silence explains no more than one and a half heartbeats. */
	r->now_us += 2 * paxos_heartbeat_us(r);
	KUNIT_EXPECT_EQ(test, slots_beside_lag(r, explained), 4 * PAXOS_WINDOW);
	KUNIT_EXPECT_EQ(test, slots_beside_lag(r, explained + 1), 0);
	KUNIT_EXPECT_FALSE(test, paxos_pipeline_wants_wide(r));
	peer->summary.impairment = PAXOS_REASON_DISK_HUNG;
	KUNIT_EXPECT_EQ(test, slots_beside_lag(r, 2 * explained), 4 * PAXOS_WINDOW);
	peer->summary.impairment = 0;
	peer->forgotten = true;
	KUNIT_EXPECT_EQ(test, slots_beside_lag(r, 2 * explained), 4 * PAXOS_WINDOW);
	peer->forgotten = false;
	peer->heard_us = 0;
	KUNIT_EXPECT_EQ(test, slots_beside_lag(r, 2 * explained), 4 * PAXOS_WINDOW);
}

static struct kunit_case cases[] = {
	KUNIT_CASE(a_leader_counts_the_values_of_its_ballot),
	KUNIT_CASE(a_follower_counts_only_while_it_awaits_a_value),
	KUNIT_CASE(a_leader_restarts_the_measurement_only_when_idle),
	KUNIT_CASE(the_pipeline_holds_four_rounds_at_the_latest_rate),
	KUNIT_CASE(a_leader_discards_a_measurement_under_half_a_round_trip),
	KUNIT_CASE(a_leader_that_needs_two_windows_wants_a_wide_log),
	KUNIT_CASE(only_a_healthy_member_that_lags_narrows_the_pipeline),
	{}
};

LAB_SUITE(rate, cases);
