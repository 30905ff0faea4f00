// SPDX-License-Identifier: GPL-2.0
/* What a share counts, and what still works once it is used up.  turns_test.c has its size. */
#include "../fixture.h"

static const u8 zeros[PAXOS_VALUE_MAX];

/* Offer entries to A until it refuses one, and return how many it took. */
static u32 fill(struct lab *lab, u8 type, u32 length)
{
	struct paxos_waiting w = { .type = type, .value = { .data = zeros, .length = length } };
	u32 count = 0;

	while (count < 2 * PAXOS_WAITING_MAX &&
	       paxos_pending_add(lab->node[A].replica, &w, lab->node[A].fx))
		count++;
	return count;
}

static void forwarded_bytes_count_once(struct kunit *test)
{
	struct lab *lab = lab_start(test, 6, paxos_bit(A));
	struct paxos_replica *r = lab->node[A].replica;

	say_heartbeat(lab, B, A, ballot_of(1, B), 0);
	fill(lab, PAXOS_ENTRY_VALUE, PAXOS_VALUE_MAX);
	lab_tick(lab, A, 0);
	KUNIT_ASSERT_EQ(test, r->pending.unanswered, 16);
	KUNIT_EXPECT_EQ(test, fill(lab, PAXOS_ENTRY_VALUE, PAXOS_VALUE_MAX), 0);
	lab_widen_share(lab, A);
	KUNIT_EXPECT_EQ(test, 16 + fill(lab, PAXOS_ENTRY_VALUE, PAXOS_VALUE_MAX),
			2 * PAXOS_OPEN_BYTES / PAXOS_VALUE_MAX);
}

static void learners_get_a_share(struct kunit *test)
{
	struct lab *lab = lab_start(test, 6, paxos_bit(A));
	struct paxos_replica *r = lab->node[A].replica;

	r->voters = paxos_bit(r->self);
	r->newest.voters = r->voters;
	KUNIT_EXPECT_EQ(test, fill(lab, PAXOS_ENTRY_VALUE, 1), PAXOS_SHARED / 6);
}

static void a_source_adds_half_of_the_recent_entries(struct kunit *test)
{
	struct lab *lab = lab_start(test, 6, paxos_bit(A));
	struct paxos_replica *r = lab->node[A].replica;

	say_heartbeat(lab, B, A, ballot_of(1, B), 0);
	r->share = (struct paxos_share) { .own = 40, .own_before = 60 };
	KUNIT_ASSERT_EQ(test, fill(lab, PAXOS_ENTRY_VALUE, 1), PAXOS_SHARED / 6 + 100);
	r->source = (struct paxos_source) { .node = C + 1, .member = C };
	KUNIT_ASSERT_EQ(test, paxos_source(r), C);
	KUNIT_EXPECT_EQ(test, fill(lab, PAXOS_ENTRY_VALUE, 1), 50);
}

static void a_change_must_fit_in_the_waiting_queue(struct kunit *test)
{
	struct lab *lab = lab_start(test, 3, paxos_bit(A));

	lab_widen_share(lab, A);
	KUNIT_ASSERT_EQ(test, fill(lab, PAXOS_ENTRY_VALUE, 1), PAXOS_WAITING_MAX);
	KUNIT_EXPECT_EQ(test, fill(lab, PAXOS_ENTRY_CONFIG, 1), 0);
}

static void a_duplicate_needs_no_share(struct kunit *test)
{
	struct lab *lab = lab_start(test, 3, paxos_bit(A));
	struct paxos_replica *r = lab->node[A].replica;
	struct paxos_effects *fx = lab->node[A].fx;
	struct paxos_entry delivered = {
		.type = PAXOS_ENTRY_VALUE,
		.id = { .client = true, .incarnation = 77, .sequence = 1 },
	};
	struct paxos_waiting retry = {
		.type = PAXOS_ENTRY_VALUE,
		.cookie = 1,
		.client = 77,
		.sequence = 1,
	};
	u64 slot;

	paxos_table_apply(&r->table, &delivered, &slot);
	fill(lab, PAXOS_ENTRY_VALUE, 1);
	KUNIT_ASSERT_TRUE(test, paxos_pending_add(r, &retry, fx));
	KUNIT_ASSERT_EQ(test, fx->answers, 1);
	KUNIT_EXPECT_EQ(test, fx->answer[0].slot, slot);
}

/* The origin's retries would otherwise exceed its share of the leader's queues. */
static void a_queued_value_is_known_until_the_leader_stops(struct kunit *test)
{
	struct lab *lab = lab_start(test, 3, paxos_bit(A));
	struct paxos_replica *r = lab->node[A].replica;
	struct paxos_entry entry = {
		.type = PAXOS_ENTRY_VALUE,
		.id = { .origin = B + 1, .incarnation = 1, .nonce = 7, .sequence = 1 },
		.value = { .data = zeros, .length = 1 },
	};

	lab_elect(lab, A);
	paxos_turns_add(r, &entry, 0);
	KUNIT_EXPECT_TRUE(test, paxos_forward_is_known(r, &entry.id));
	paxos_propose_stop(r);
	KUNIT_EXPECT_FALSE(test, paxos_forward_is_known(r, &entry.id));
}

static void the_first_member_counts_as_a_source(struct kunit *test)
{
	struct lab *lab = lab_start(test, 3, paxos_bit(C));
	struct paxos_replica *r = lab->node[C].replica;

	say_heartbeat(lab, B, C, ballot_of(1, B), 0);
	r->table.widened = 1;
	r->pipeline.leader_slots = PAXOS_WIDE_WINDOW;
	r->share = (struct paxos_share) { .own_before = PAXOS_WINDOW / 4 };
	KUNIT_ASSERT_EQ(test, paxos_replica_pipeline(r), PAXOS_SHARED / 3 + PAXOS_WIDE_WINDOW / 4);
	r->source = (struct paxos_source) { .node = A + 1, .member = A };
	KUNIT_EXPECT_EQ(test, paxos_replica_pipeline(r),
			PAXOS_SHARED / 3 + PAXOS_WIDE_WINDOW * 3 / 8);
}

static struct kunit_case cases[] = {
	KUNIT_CASE(forwarded_bytes_count_once),
	KUNIT_CASE(learners_get_a_share),
	KUNIT_CASE(a_source_adds_half_of_the_recent_entries),
	KUNIT_CASE(a_change_must_fit_in_the_waiting_queue),
	KUNIT_CASE(a_duplicate_needs_no_share),
	KUNIT_CASE(a_queued_value_is_known_until_the_leader_stops),
	KUNIT_CASE(the_first_member_counts_as_a_source),
	{}
};

LAB_SUITE(share, cases);
