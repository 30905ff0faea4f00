// SPDX-License-Identifier: GPL-2.0
/* Renew: the journal begins anew where no trim helps, and nothing that was said is lost. */
#include "../fixture.h"

#define ALL(nodes)	(paxos_bit(nodes) - 1)

/* A of three, which has trimmed all that was chosen, accepted slot 3 since. */
static struct lab *nothing_to_trim(struct kunit *test)
{
	struct lab *lab = lab_start(test, 3, ALL(3));

	lab_elect(lab, B);
	lab_propose(lab, B, "x", 1);
	lab_live(lab, 3000);
	KUNIT_ASSERT_EQ(test, lab->node[A].replica->journal.commit.durable, 2ull);
	lab_trim(lab, A, 2, 1);
	lab_settle(lab);
	KUNIT_ASSERT_EQ(test, lab->node[A].trimmed, 2ull);
	lab->cut[A] = ALL(3);
	lab->cut[B] = ALL(3);
	lab->cut[C] = ALL(3);
	say_accept(lab, B, A, lab->node[B].replica->ballot, 3, "open", 2);
	lab_settle(lab);
	lab->node[A].trimmed = 0;
	return lab;
}

static void the_journal_begins_with_all_that_was_said(struct kunit *test)
{
	struct lab *lab = nothing_to_trim(test);
	struct node *node = &lab->node[A];
	u64 promised = node->replica->acceptor.promised.value, began = node->start.sequence;

	lab_tick(lab, A, 100);
	lab_settle(lab);
	KUNIT_EXPECT_EQ(test, node->trimmed, 0ull);
	node->fx->journal_renew_due = true;
	lab_tick(lab, A, 100);
	lab_settle(lab);
	KUNIT_EXPECT_EQ(test, node->trimmed, 2ull);
	KUNIT_EXPECT_GT(test, node->start.sequence, began + 1);
	node->fx->journal_renew_due = false;

	lab_power_cut(lab, A);
	lab_boot(lab, A);
	KUNIT_EXPECT_EQ(test, node->replica->commit, 2ull);
	KUNIT_EXPECT_GE(test, node->replica->acceptor.promised.value, promised);
	KUNIT_EXPECT_STREQ(test, accepted_text(lab, A, 3), "open");
}

/* Who can trim is told to. */
static void what_can_be_trimmed_is_not_written_again(struct kunit *test)
{
	struct lab *lab = lab_start(test, 3, ALL(3));
	struct node *node = &lab->node[A];
	u64 written;

	lab_elect(lab, A);
	lab_propose(lab, A, "x", 1);
	lab_live(lab, 3000);
	lab_trim(lab, A, 1, 1);
	lab_live(lab, 3000);
	node->fx->journal_renew_due = true;
	written = node->written;
	lab_live(lab, 3000);
	KUNIT_EXPECT_EQ(test, node->written, written);
}

static void scarce_space_moves_the_chosen_slots_too(struct kunit *test)
{
	struct lab *lab = lab_start(test, 3, ALL(3));
	struct node *node = &lab->node[A];
	u64 written;

	lab_elect(lab, B);
	lab_propose(lab, B, "x", 1);
	lab_propose(lab, B, "y", 2);
	lab_live(lab, 3000);
	lab_trim(lab, A, 1, 1);
	lab_live(lab, 3000);
	written = node->written;
	node->fx->journal_renew_due = true;
	node->fx->journal_scarce = true;
	/* Replay could not begin with this record. */
	paxos_batch_add(node->fx->batch, PAXOS_RECORD_CHOSEN, 3, 0, &(struct paxos_entry) {});
	lab_tick(lab, A, 100);
	lab_settle(lab);
	if (node->start.sequence <= written) {
		lab_tick(lab, A, 100);
		lab_settle(lab);
	}
	KUNIT_EXPECT_GT(test, node->start.sequence, written);
	node->fx->journal_renew_due = false;

	lab_power_cut(lab, A);
	lab_boot(lab, A);
	KUNIT_EXPECT_EQ(test, node->replica->trim, 1ull);
	KUNIT_EXPECT_EQ(test, node->replica->journal.commit.durable, 3ull);
	KUNIT_EXPECT_STREQ(test, accepted_text(lab, A, 2), "x");
	KUNIT_EXPECT_STREQ(test, accepted_text(lab, A, 3), "y");
}

static void a_slot_that_has_left_the_memory_prevents_renewal(struct kunit *test)
{
	struct lab *lab = lab_start(test, 3, ALL(3));
	struct node *node = &lab->node[A];
	struct paxos_slot *at;
	u64 written;

	lab_elect(lab, B);
	lab_propose(lab, B, "x", 1);
	lab_live(lab, 3000);
	lab_trim(lab, A, 1, 1);
	lab_live(lab, 3000);
	at = paxos_slot_at(node->replica, 2);
	at->slot += PAXOS_SLOTS;
	written = node->written;
	node->fx->journal_renew_due = true;
	node->fx->journal_scarce = true;
	lab_tick(lab, A, 100);
	lab_settle(lab);
	KUNIT_EXPECT_EQ(test, node->written, written);
}

/*
 * Mode basic.  What A accepted has rotted, so it does not begin anew; and barriers of others,
 * who are done before A has answered, keep it from filling the gap.  Then it must ask for a
 * round by itself before it is full: nothing else makes room.
 */
static void who_cannot_begin_anew_asks_for_a_round(struct kunit *test)
{
	struct lab *lab = test->priv;
	struct node *node = &lab->node[A];
	u32 i;

	lab->mode = PAXOS_MODE_BASIC;
	lab_start(test, 3, paxos_bit(A));
	say_accept(lab, B, A, ballot_of(10, B), 1, "x", 0);
	say_accept(lab, B, A, ballot_of(10, B), 2, "y", 1);
	say_heartbeat(lab, B, A, ballot_of(10, B), 2);
	lab_tick(lab, A, 1000);
	lab_write(lab, A);
	KUNIT_ASSERT_EQ(test, node->replica->journal.commit.durable, 2ull);
	lab_trim(lab, A, 2, 1);
	lab_write(lab, A);
	say_accept(lab, B, A, ballot_of(10, B), 3, "open", 2);
	lab_write(lab, A);
	lab_power_cut(lab, A);
	KUNIT_ASSERT_TRUE(test, lab_rot(lab, A, 3));
	lab_boot(lab, A);
	lab_drop(lab, A, B, 0);

	node->fx->journal_renew_due = true;
	node->fx->journal_filling = true;
	for (i = 0; i < 200 && !lab_count(lab, A, B, PAXOS_PREPARE); i++) {
		say_prepare(lab, B, A, ballot_of(100 + i, B), 3);
		lab_write(lab, A);
		lab_hello(lab, B, A, lab->node[B].disk, lab->node[B].session,
			  lab->node[A].session, ~0u);
		lab_tick(lab, A, 100);
		lab_write(lab, A);
	}
	KUNIT_EXPECT_GT(test, lab_count(lab, A, B, PAXOS_PREPARE), 0);
}

static void votes_beyond_the_window_are_kept(struct kunit *test)
{
	struct lab *lab = nothing_to_trim(test);
	struct node *node = &lab->node[A];
	u64 slot = 2 + PAXOS_AHEAD, written;

	say_accept(lab, B, A, lab->node[B].replica->ballot, slot, "far", 2);
	lab_settle(lab);
	written = node->written;
	node->fx->journal_renew_due = true;
	lab_tick(lab, A, 100);
	lab_settle(lab);
	KUNIT_ASSERT_LT(test, written, node->start.sequence);
	node->fx->journal_renew_due = false;

	lab_power_cut(lab, A);
	lab_boot(lab, A);
	KUNIT_EXPECT_STREQ(test, accepted_text(lab, A, slot), "far");
}

static void a_corrupt_value_in_the_last_slot_of_the_ring_prevents_renewal(struct kunit *test)
{
	struct lab *lab = nothing_to_trim(test);
	struct node *node = &lab->node[A];
	u64 slot = 2 + PAXOS_AHEAD, began = node->start.sequence;

	say_accept(lab, B, A, lab->node[B].replica->ballot, slot, "far", 2);
	lab_settle(lab);
	lab_power_cut(lab, A);
	KUNIT_ASSERT_TRUE(test, lab_rot(lab, A, slot));
	lab_boot(lab, A);
	node->fx->journal_renew_due = true;
	lab_tick(lab, A, 100);
	lab_settle(lab);
	KUNIT_EXPECT_EQ(test, node->start.sequence, began);
}

static struct kunit_case cases[] = {
	KUNIT_CASE(who_cannot_begin_anew_asks_for_a_round),
	KUNIT_CASE(the_journal_begins_with_all_that_was_said),
	KUNIT_CASE(what_can_be_trimmed_is_not_written_again),
	KUNIT_CASE(scarce_space_moves_the_chosen_slots_too),
	KUNIT_CASE(a_slot_that_has_left_the_memory_prevents_renewal),
	KUNIT_CASE(votes_beyond_the_window_are_kept),
	KUNIT_CASE(a_corrupt_value_in_the_last_slot_of_the_ring_prevents_renewal),
	{}
};

LAB_SUITE(renew, cases);
