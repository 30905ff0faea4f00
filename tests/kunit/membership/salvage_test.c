// SPDX-License-Identifier: GPL-2.0
/* Salvage: a node whose majority is gone goes on alone, with the log as it has it. */
#include "../fixture.h"

static struct lab *led(struct kunit *test)
{
	struct lab *lab = lab_start(test, 3, paxos_bit(A) | paxos_bit(B) | paxos_bit(C));

	lab_elect(lab, A);
	lab_live(lab, 500);
	return lab;
}

static bool chooses(struct lab *lab, u8 node, const char *text)
{
	lab_propose(lab, node, text, 9);
	lab_live(lab, 2000);
	return log_find(lab, node, text) == 1;
}

static bool change(struct lab *lab, u8 asked, u8 op, u8 which)
{
	u32 before = lab->node[asked].answers;

	lab_member(lab, asked, op, which, asked, false, 7);
	lab_live(lab, 3000);
	return lab->node[asked].answers == before + 1 &&
	       lab->node[asked].answer[before].outcome == PAXOS_OUTCOME_CHOSEN;
}

/* Cut off from the others: what @node proposes from now on, it alone accepts. */
static void cut_off(struct lab *lab, u8 node)
{
	u8 i;

	for (i = 0; i < lab->nodes; i++)
		lab->cut[i] |= i == node ? ~paxos_bit(node) : paxos_bit(node);
}

/* As the tool and a start do it, when the others are gone. */
static void salvage(struct lab *lab, u8 node)
{
	u64 last = lab->node[node].replica->proposer.next_slot;
	u8 i;

	for (i = 0; i < lab->nodes; i++)
		lab_power_cut(lab, i);
	lab->node[node].alone = last;
	lab_boot(lab, node);
	lab_live(lab, 3000);
}

static void who_goes_on_alone_keeps_the_log(struct kunit *test)
{
	struct lab *lab = led(test);
	static struct paxos_view view;

	KUNIT_EXPECT_TRUE(test, chooses(lab, A, "before"));
	cut_off(lab, A);
	KUNIT_EXPECT_FALSE(test, chooses(lab, A, "perhaps"));
	salvage(lab, A);
	KUNIT_EXPECT_EQ(test, log_find(lab, A, "before"), 1);
	KUNIT_EXPECT_EQ(test, log_find(lab, A, "perhaps"), 1);
	KUNIT_EXPECT_TRUE(test, chooses(lab, A, "alone"));
	paxos_replica_view(lab->node[A].replica, &view);
	KUNIT_EXPECT_EQ(test, view.voters, 1);
	KUNIT_EXPECT_EQ(test, view.state, PAXOS_STATE_OK);
}

/* Nobody waits for it any more. */
static void a_change_under_way_is_left_behind(struct kunit *test)
{
	struct lab *lab = led(test);

	cut_off(lab, A);
	lab_member(lab, A, PAXOS_MEMBER_REMOVE, C, A, true, 7);
	lab_live(lab, 500);
	salvage(lab, A);
	KUNIT_EXPECT_TRUE(test, chooses(lab, A, "alone"));
	KUNIT_EXPECT_EQ(test, lab->node[A].replica->table.newest.slot, 0ull);
}

/* The log says who is gone: others, who know nothing else, come to the same. */
static void others_join_anew(struct kunit *test)
{
	struct lab *lab = led(test);
	const struct paxos_config *config;

	KUNIT_EXPECT_TRUE(test, chooses(lab, A, "before"));
	salvage(lab, A);
	KUNIT_ASSERT_EQ(test, lab_join(lab), D);
	KUNIT_EXPECT_TRUE(test, change(lab, A, PAXOS_MEMBER_ADD, D));
	config = paxos_replica_config(lab->node[D].replica);
	KUNIT_EXPECT_EQ(test, config->members, 2);
	KUNIT_EXPECT_TRUE(test, paxos_table_removed(&lab->node[D].replica->table, B + 1));
	KUNIT_EXPECT_TRUE(test, paxos_table_removed(&lab->node[D].replica->table, C + 1));
	KUNIT_EXPECT_TRUE(test, change(lab, A, PAXOS_MEMBER_PROMOTE, D));
	KUNIT_EXPECT_EQ(test, log_find(lab, D, "before"), 1);
	KUNIT_EXPECT_TRUE(test, chooses(lab, D, "together"));
	/* Now it takes both, also after a start: what it was before counts no more. */
	lab_power_cut(lab, D);
	lab_boot(lab, A);
	KUNIT_EXPECT_FALSE(test, chooses(lab, A, "alone"));
}

/* It stays: there would be nobody. */
static void the_survivor_cannot_be_removed(struct kunit *test)
{
	struct lab *lab = led(test);

	salvage(lab, A);
	KUNIT_EXPECT_FALSE(test, change(lab, A, PAXOS_MEMBER_REMOVE, A));
	KUNIT_EXPECT_TRUE(test, change(lab, A, PAXOS_MEMBER_REMOVE, B));
	KUNIT_EXPECT_EQ(test, paxos_replica_config(lab->node[A].replica)->members, 1);
	KUNIT_EXPECT_TRUE(test, chooses(lab, A, "alone"));
}

/* That it is taken out was accepted, not chosen: who is alone cannot go. */
static void its_own_removal_is_left_behind(struct kunit *test)
{
	struct lab *lab = led(test);

	cut_off(lab, A);
	lab_member(lab, A, PAXOS_MEMBER_REMOVE, A, A, true, 7);
	lab_live(lab, 500);
	salvage(lab, A);
	KUNIT_EXPECT_TRUE(test, chooses(lab, A, "alone"));
	KUNIT_EXPECT_TRUE(test, change(lab, A, PAXOS_MEMBER_REMOVE, B));
}

static void others_join_however_is_learnt(struct kunit *test, u8 mode, u8 learn)
{
	struct lab *lab = test->priv;

	lab->mode = mode;
	lab->learn = learn;
	lab = lab_start(test, 3, paxos_bit(A) | paxos_bit(B) | paxos_bit(C));
	if (mode == PAXOS_MODE_MULTI)
		lab_elect(lab, A);
	lab_live(lab, 500);
	KUNIT_EXPECT_TRUE(test, chooses(lab, A, "before"));
	salvage(lab, A);
	KUNIT_ASSERT_EQ(test, lab_join(lab), D);
	KUNIT_EXPECT_TRUE(test, change(lab, A, PAXOS_MEMBER_ADD, D));
	KUNIT_EXPECT_TRUE(test, change(lab, A, PAXOS_MEMBER_PROMOTE, D));
	KUNIT_EXPECT_EQ(test, log_find(lab, D, "before"), 1);
	KUNIT_EXPECT_TRUE(test, chooses(lab, D, "together"));
	KUNIT_EXPECT_EQ(test, log_find(lab, A, "together"), 1);
}

static void others_join_where_votes_are_broadcast(struct kunit *test)
{
	others_join_however_is_learnt(test, PAXOS_MODE_MULTI, PAXOS_LEARN_BROADCAST);
}

static void others_join_where_nobody_leads(struct kunit *test)
{
	others_join_however_is_learnt(test, PAXOS_MODE_BASIC, PAXOS_LEARN_LEADER);
}

static struct kunit_case cases[] = {
	KUNIT_CASE(who_goes_on_alone_keeps_the_log),
	KUNIT_CASE(a_change_under_way_is_left_behind),
	KUNIT_CASE(others_join_anew),
	KUNIT_CASE(the_survivor_cannot_be_removed),
	KUNIT_CASE(its_own_removal_is_left_behind),
	KUNIT_CASE(others_join_where_votes_are_broadcast),
	KUNIT_CASE(others_join_where_nobody_leads),
	{}
};

LAB_SUITE(salvage, cases);
