// SPDX-License-Identifier: GPL-2.0
/* The rings of a replica: which slots they take, and when they release the values. */
#include "../fixture.h"

static struct paxos_replica *start(struct kunit *test)
{
	return lab_start(test, 3, paxos_bit(A))->node[A].replica;
}

/* Give slot 1 a chosen value, and another value from a promise. */
static struct paxos_slot *fill_first_slot(struct kunit *test, struct paxos_replica *r)
{
	struct paxos_slot *at = paxos_slot_alloc(r, 1);

	KUNIT_ASSERT_NOT_NULL(test, at);
	at->ballot = ballot_of(2, B);
	at->chosen = true;
	at->entry.value.buf = test_buf("a", 1);
	at->report_ballot = ballot_of(1, C);
	at->report.value.buf = test_buf("b", 1);
	return at;
}

static void a_reused_element_keeps_nothing_of_its_last_slot(struct kunit *test)
{
	struct paxos_replica *r = start(test);
	long bufs = test_bufs();
	struct paxos_slot *at = fill_first_slot(test, r);

	r->delivered = PAXOS_SLOTS;
	KUNIT_ASSERT_TRUE(test, paxos_slot_alloc(r, 1 + PAXOS_SLOTS) == at);
	KUNIT_EXPECT_EQ(test, test_bufs(), bufs);
	KUNIT_EXPECT_EQ(test, at->ballot, 0);
	KUNIT_EXPECT_EQ(test, at->report_ballot, 0);
	KUNIT_EXPECT_FALSE(test, at->chosen);
}

/* Rule 6. */
static void a_trimmed_slot_is_not_created_again(struct kunit *test)
{
	struct paxos_replica *r = start(test);

	r->delivered = 10;
	r->trim = 5;
	KUNIT_EXPECT_NULL(test, paxos_slot_alloc(r, 5));
	KUNIT_EXPECT_NOT_NULL(test, paxos_slot_alloc(r, 6));
}

static void only_a_slot_beyond_the_ring_waits_for_a_delivery(struct kunit *test)
{
	struct paxos_replica *r = start(test);

	r->commit = 1;
	KUNIT_EXPECT_FALSE(test, paxos_slots_blocked(r, PAXOS_AHEAD));
	KUNIT_EXPECT_TRUE(test, paxos_slots_blocked(r, PAXOS_AHEAD + 1));
}

static void a_walk_of_the_outstanding_proposals_meets_each_once(struct kunit *test)
{
	struct paxos_replica *r = start(test);
	u32 i, met = 0;

	for (i = 0; i < paxos_outstanding_end(r); i++)
		met += paxos_outstanding_at(r, i) == paxos_own_at(r, 7);
	KUNIT_EXPECT_EQ(test, met, 1);
}

static struct kunit_case cases[] = {
	KUNIT_CASE(a_reused_element_keeps_nothing_of_its_last_slot),
	KUNIT_CASE(a_trimmed_slot_is_not_created_again),
	KUNIT_CASE(only_a_slot_beyond_the_ring_waits_for_a_delivery),
	KUNIT_CASE(a_walk_of_the_outstanding_proposals_meets_each_once),
	{}
};

LAB_SUITE(state_slots, cases);
