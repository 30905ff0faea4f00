// SPDX-License-Identifier: GPL-2.0
/* When a different history stops a node, and how the node reports that (rule 16).  A leads. */
#include "../fixture.h"

static void a_stopped_node_names_the_slot_and_the_other_nodes(struct kunit *test)
{
	struct lab *lab = lab_start_led(test);
	const struct paxos_notice *notice = &lab->node[C].fx->notice[0];
	const char *reason;

	say_learnt(lab, A, C, ballot_of(1, A), 2, "c");
	lab_write(lab, C);
	lab_power_cut(lab, C);
	lab_propose(lab, A, "a", 1);
	lab_settle(lab);
	lab_restart(lab, C);
	lab_live(lab, 1500);
	reason = lab_view(lab, C)->reason;
	KUNIT_EXPECT_NOT_NULL(test, strstr(reason, "differs from others by slot 2; save it first"));
	KUNIT_EXPECT_NOT_NULL(test, strstr(reason, "; differing nodes: 1, 2"));
	KUNIT_EXPECT_EQ(test, notice->type, PAXOS_NOTICE_OUTVOTED);
	KUNIT_EXPECT_EQ(test, notice->slot, 2ull);
	KUNIT_EXPECT_NE(test, notice->why, 0);
}

/* B disputes a slot that C has not reported yet. */
static void a_supporter_has_one_election_timeout_to_report_the_slot(struct kunit *test)
{
	struct paxos_replica *r = lab_start_led(test)->node[A].replica;

	r->peer[B].history.reported = r->peer[C].commit + 1;
	paxos_crosscheck_update(r);
	r->now_us += paxos_election_us(r) - 1;
	paxos_crosscheck_update(r);
	KUNIT_EXPECT_TRUE(test, paxos_may_vote(r));
	r->now_us++;
	paxos_crosscheck_update(r);
	KUNIT_EXPECT_FALSE(test, paxos_may_vote(r));
}

/* C no longer knows a checksum for the last slot of A and B, as if they had been rolled back. */
static void a_node_that_restarts_far_ahead_of_a_working_majority_stops(struct kunit *test)
{
	struct paxos_message learnt = { .type = PAXOS_LEARNT };
	struct lab *lab = lab_start_led(test);
	struct paxos_replica *r = lab->node[C].replica;
	static struct paxos_item items[128];
	u32 i;

	lab_skip_in_guest(test);
	while (r->commit <= PAXOS_HISTORY_RECENT + ARRAY_SIZE(items)) {
		for (i = 0; i < ARRAY_SIZE(items); i++)
			items[i] = item_of(r->commit + 1 + i, ballot_of(1, A), "");
		lab_say(lab, A, C, &learnt, items, i);
		lab_write(lab, C);
	}
	lab_restart(lab, C);
	lab_live(lab, 1500);
	KUNIT_EXPECT_EQ(test, lab_view(lab, C)->reason_code, PAXOS_REASON_HISTORY_DIFFERS);
	KUNIT_EXPECT_EQ(test, lab_view(lab, A)->commit, 1ull);
}

static struct kunit_case cases[] = {
	KUNIT_CASE(a_stopped_node_names_the_slot_and_the_other_nodes),
	KUNIT_CASE(a_supporter_has_one_election_timeout_to_report_the_slot),
	KUNIT_CASE(a_node_that_restarts_far_ahead_of_a_working_majority_stops),
	{}
};

LAB_SUITE(verdict, cases);
