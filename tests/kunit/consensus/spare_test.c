// SPDX-License-Identifier: GPL-2.0
/* Spare followers: their ACCEPTs are batched, but never delayed for long. */
#include "../fixture.h"

/* A leads, and B's vote has chosen slots 1 and 2.  B and C are puppets with reliable paths. */
static struct lab *leader(struct kunit *test)
{
	struct lab *lab = lab_start(test, 3, paxos_bit(A));
	struct paxos_replica *r = lab->node[A].replica;

	lab_elect(lab, A);
	lab->now_us += 1000;
	lab_propose(lab, A, "first", 1);
	lab_write(lab, A);
	say_accepted(lab, B, A, r->ballot, 1, 2);
	KUNIT_ASSERT_EQ(test, r->commit, 2);
	lab_drop(lab, A, B, 0);
	lab_drop(lab, A, C, 0);
	return lab;
}

static void propose_after(struct lab *lab, u32 us, const char *text)
{
	lab->now_us += us;
	lab_propose(lab, A, text, text[0]);
}

static void quick_values_reach_the_spare_follower_together(struct kunit *test)
{
	struct lab *lab = leader(test);

	propose_after(lab, 200, "a");
	propose_after(lab, 200, "b");
	KUNIT_EXPECT_EQ(test, lab_count(lab, A, C, PAXOS_ACCEPT), 0);
	propose_after(lab, 200, "c");
	KUNIT_EXPECT_EQ(test, lab_count(lab, A, B, PAXOS_ACCEPT), 3);
	KUNIT_ASSERT_EQ(test, lab_count(lab, A, C, PAXOS_ACCEPT), 1);
	KUNIT_EXPECT_EQ(test, letter_items(lab_take(lab, A, C, PAXOS_ACCEPT)), 3);
}

static void an_isolated_value_goes_to_everyone(struct kunit *test)
{
	struct lab *lab = leader(test);

	propose_after(lab, 500, "a");
	propose_after(lab, 500, "b");
	KUNIT_EXPECT_EQ(test, lab_count(lab, A, C, PAXOS_ACCEPT), 2);
}

static void the_spare_follower_replaces_one_that_stalls(struct kunit *test)
{
	struct lab *lab = leader(test);
	struct paxos_replica *r = lab->node[A].replica;

	propose_after(lab, 100, "a");
	lab_write(lab, A);
	KUNIT_EXPECT_LE(test, paxos_replica_flush_us(r), lab->now_us + 900);
	lab_tick(lab, A, 1);
	KUNIT_EXPECT_TRUE(test, letter_has(lab_take(lab, A, C, PAXOS_ACCEPT), 3, r->ballot, "a"));
	say_accepted(lab, C, A, r->ballot, 3, 1);
	KUNIT_EXPECT_EQ(test, r->commit, 3);

	lab_drop(lab, A, B, 0);
	propose_after(lab, 100, "b");
	KUNIT_EXPECT_EQ(test, lab_count(lab, A, B, PAXOS_ACCEPT), 0);
	KUNIT_EXPECT_EQ(test, lab_count(lab, A, C, PAXOS_ACCEPT), 1);
}

static void a_follower_with_callers_is_not_spare(struct kunit *test)
{
	struct paxos_message barrier = { .type = PAXOS_BARRIER, .number = 1 };
	struct lab *lab = leader(test);

	propose_after(lab, 100, "a");
	lab_say(lab, C, A, &barrier, NULL, 0);
	KUNIT_EXPECT_EQ(test, lab_drop(lab, A, C, PAXOS_ACCEPT), 1);
	propose_after(lab, 100, "b");
	KUNIT_EXPECT_EQ(test, lab_drop(lab, A, C, PAXOS_ACCEPT), 1);
}

static void a_follower_is_spare_again_a_heartbeat_after_its_request(struct kunit *test)
{
	struct paxos_message barrier = { .type = PAXOS_BARRIER, .number = 1 };
	struct lab *lab = leader(test);

	lab_say(lab, C, A, &barrier, NULL, 0);
	propose_after(lab, paxos_heartbeat_us(lab->node[A].replica) - 100, "a");
	propose_after(lab, 99, "b");
	KUNIT_EXPECT_EQ(test, lab_drop(lab, A, C, PAXOS_ACCEPT), 2);
	propose_after(lab, 1, "c");
	KUNIT_EXPECT_EQ(test, lab_drop(lab, A, C, PAXOS_ACCEPT), 0);
}

static struct kunit_case cases[] = {
	KUNIT_CASE(quick_values_reach_the_spare_follower_together),
	KUNIT_CASE(an_isolated_value_goes_to_everyone),
	KUNIT_CASE(the_spare_follower_replaces_one_that_stalls),
	KUNIT_CASE(a_follower_with_callers_is_not_spare),
	KUNIT_CASE(a_follower_is_spare_again_a_heartbeat_after_its_request),
	{}
};

LAB_SUITE(spare, cases);
