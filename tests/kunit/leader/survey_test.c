// SPDX-License-Identifier: GPL-2.0
/* The link survey: what counts as loss.  A surveys its link to C. */
#include "../fixture.h"

#define TRAIN	8u

static struct paxos_link_survey *link_to_c(struct lab *lab)
{
	return &lab->node[A].replica->peer[C].link;
}

static struct lab *surveying(struct kunit *test)
{
	struct lab *lab = lab_start(test, 3, 7);

	lab_elect(lab, A);
	lab_live(lab, 1000);
	lab->node[A].replica->survey.wanted_until_us = ~0ull;
	return lab;
}

/* Run A alone for a moment.  Its peers stay in contact. */
static void tick(struct lab *lab)
{
	u8 i;

	for (i = B; i <= C; i++) {
		lab->node[A].replica->peer[i].heard_us = lab->now_us;
		lab_drop(lab, A, i, 0);
	}
	lab_tick(lab, A, 50);
}

static void reply(struct lab *lab, u64 number, u32 index, u32 end)
{
	struct paxos_message ack = { .type = PAXOS_SURVEY_ACK, .number = number };

	for (ack.index = index; ack.index < end; ack.index++)
		lab_say(lab, C, A, &ack, NULL, 0);
}

/* Complete a round with @timely replies and then @late ones.  Returns the link's fault. */
static int run_round(struct lab *lab, u32 timely, u32 late)
{
	struct paxos_link_survey *link = link_to_c(lab);
	u32 rounds = link->rounds, i;
	u64 number;

	for (i = 0; i < 100 && !link->round.number; i++)
		tick(lab);
	number = link->round.number;
	reply(lab, number, 0, timely);
	for (i = 0; i < 100 && link->rounds == rounds; i++)
		tick(lab);
	KUNIT_ASSERT_EQ(lab->test, link->rounds, rounds + 1);
	reply(lab, number, timely, timely + late);
	return link->result.fault;
}

static void steady_loss_is_a_fault(struct kunit *test)
{
	struct lab *lab = surveying(test);
	int i;

	for (i = 0; i < 3; i++)
		run_round(lab, TRAIN - 2, 0);
	KUNIT_EXPECT_EQ(test, run_round(lab, TRAIN - 2, 0), PAXOS_LINK_LOSS);
}

/* A fast restart loses one train, and a pause of the peer then delays most of another. */
static void a_restart_and_a_pause_are_not_a_fault(struct kunit *test)
{
	struct lab *lab = surveying(test);
	int i;

	KUNIT_EXPECT_EQ(test, run_round(lab, 0, 0), 0);
	KUNIT_EXPECT_EQ(test, run_round(lab, 1, TRAIN - 1), 0);
	for (i = 0; i < PAXOS_SURVEY_ROUNDS; i++)
		KUNIT_EXPECT_EQ(test, run_round(lab, TRAIN, 0), 0);
}

/*
 * Complete a round whose datagrams arrive @gap_us apart, with a pause of @pause_us in the middle.
 * Returns the time that it took.
 */
static u64 run_spread_round(struct lab *lab, u32 gap_us, u32 pause_us)
{
	struct paxos_message ack = { .type = PAXOS_SURVEY_ACK };
	struct paxos_link_survey *link = link_to_c(lab);
	u64 began_us = lab->now_us;
	u32 i;

	for (i = 0; i < 200 && !link->round.number; i++)
		tick(lab);
	ack.number = link->round.number;
	for (ack.index = 0; ack.index < TRAIN; ack.index++) {
		ack.echo = lab->now_us + ack.index * gap_us + (ack.index > 3) * pause_us;
		lab_say(lab, C, A, &ack, NULL, 0);
	}
	tick(lab);
	return lab->now_us - began_us;
}

static void a_thin_link_is_surveyed_rarely(struct kunit *test)
{
	struct lab *lab = surveying(test);
	int i;

	for (i = 0; i < 4; i++)
		KUNIT_EXPECT_LT(test, run_spread_round(lab, 5000, 0), 2000000ull);
	KUNIT_EXPECT_EQ(test, (int)link_to_c(lab)->result.fault, PAXOS_LINK_BANDWIDTH);
	KUNIT_EXPECT_GT(test, run_spread_round(lab, 5000, 0), 4000000ull);
}

static void a_busy_peer_is_not_a_thin_link(struct kunit *test)
{
	struct lab *lab = surveying(test);
	int i;

	for (i = 0; i < PAXOS_SURVEY_ROUNDS; i++)
		run_spread_round(lab, 10, 50000);
	KUNIT_EXPECT_EQ(test, (int)link_to_c(lab)->result.fault, 0);
}

static void a_started_node_sends_no_train_before_the_peer_has_its_session(struct kunit *test)
{
	struct lab *lab = surveying(test);

	lab->node[C].replica->survey.wanted_until_us = ~0ull;
	lab_power_cut(lab, A);
	lab_live(lab, 3000);
	lab_restart(lab, A);
	lab_tick(lab, A, 10);
	KUNIT_ASSERT_TRUE(test, lab_deliver(lab, A, C, PAXOS_HELLO));
	lab_write(lab, C);
	KUNIT_ASSERT_TRUE(test, lab_deliver(lab, C, A, PAXOS_HELLO));
	lab_tick(lab, A, 10);
	KUNIT_EXPECT_EQ(test, lab_count(lab, A, C, PAXOS_SURVEY), 0u);
	lab_live(lab, 2000);
	KUNIT_EXPECT_GT(test, link_to_c(lab)->rounds, 0u);
}

/* When all links were thin and have recovered, the leader's rating may be the last to change. */
static void a_thin_link_is_a_reason_only_once_the_leader_is_slow(struct kunit *test)
{
	struct lab *lab = surveying(test);
	struct paxos_replica *r = lab->node[B].replica;
	struct paxos_summary *leader = &r->peer[A].summary;

	r->survey.reach.cost_us = 100;
	r->peer[C].summary.reach.cost_us = 100;
	leader->reach.cost_us = 160000;
	leader->reach.fault = PAXOS_LINK_LOSS;
	KUNIT_EXPECT_EQ(test, lab_view(lab, B)->reason_code, PAXOS_REASON_BAD_LINK);
	leader->reach.fault = PAXOS_LINK_BANDWIDTH;
	KUNIT_EXPECT_EQ(test, lab_view(lab, B)->reason_code, 0);
	leader->slow = true;
	KUNIT_EXPECT_EQ(test, lab_view(lab, B)->reason_code, PAXOS_REASON_BAD_LINK);
}

static void repeated_retransmissions_begin_a_survey(struct kunit *test)
{
	struct lab *lab = lab_start_led(test);
	u32 i;

	KUNIT_EXPECT_EQ(test, link_to_c(lab)->rounds, 0u);
	for (i = 0; i < 6; i++) {
		lab->node[A].replica->paths.path[C]->retransmitted++;
		lab_live(lab, 240);
	}
	KUNIT_EXPECT_GT(test, link_to_c(lab)->rounds, 0u);
}

static struct kunit_case cases[] = {
	KUNIT_CASE(steady_loss_is_a_fault),
	KUNIT_CASE(a_restart_and_a_pause_are_not_a_fault),
	KUNIT_CASE(a_thin_link_is_surveyed_rarely),
	KUNIT_CASE(a_busy_peer_is_not_a_thin_link),
	KUNIT_CASE(a_started_node_sends_no_train_before_the_peer_has_its_session),
	KUNIT_CASE(a_thin_link_is_a_reason_only_once_the_leader_is_slow),
	KUNIT_CASE(repeated_retransmissions_begin_a_survey),
	{}
};

LAB_SUITE(survey, cases);
