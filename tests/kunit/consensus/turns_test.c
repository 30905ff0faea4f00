// SPDX-License-Identifier: GPL-2.0
/*
 * The members take turns at the leader, and each keeps to its share.  A is the replica, and the
 * others are puppets.
 */
#include "../fixture.h"

static const u8 zeros[PAXOS_VALUE_MAX];

/* Offer a value to A.  Returns false if A has no room for it. */
static bool offer(struct lab *lab, u32 length)
{
	struct paxos_waiting waiting = {
		.type = PAXOS_ENTRY_VALUE,
		.value = { .data = zeros, .length = length },
	};

	return paxos_pending_add(lab->node[A].replica, &waiting, lab->node[A].fx);
}

/* Offer values until A refuses one, and return how many it took. */
static u32 fill_share(struct lab *lab, u32 length)
{
	u32 count = 0;

	while (count < LOG_MAX && offer(lab, length))
		count++;
	return count;
}

static struct paxos_entry entry_of(u8 origin, u64 sequence, u32 length)
{
	return (struct paxos_entry) {
		.type = PAXOS_ENTRY_VALUE,
		.id = { .origin = origin + 1, .incarnation = 1, .nonce = 7, .sequence = sequence },
		.value = { .data = zeros, .length = length },
	};
}

/* Queue up to @count values of @origin at A, and return how many were taken. */
static u32 enqueue(struct lab *lab, u8 origin, u32 count, u32 length)
{
	struct paxos_entry entry;
	u32 i;

	for (i = 0; i < count; i++) {
		entry = entry_of(origin, i + 1, length);
		if (!paxos_turns_add(lab->node[A].replica, &entry, 0))
			break;
	}
	return i;
}

/* A leads @nodes members, and has proposed its no-op in slot 1. */
static struct lab *leader(struct kunit *test, u8 nodes)
{
	struct lab *lab = lab_start(test, nodes, paxos_bit(A));

	lab_elect(lab, A);
	lab->node[A].replica->proposer.open_limit = PAXOS_OPEN_BYTES;
	return lab;
}

/* Let A propose, and expect the origins of the slots from 2 on, as letters. */
static void expect_origins(struct lab *lab, const char *expected)
{
	struct paxos_replica *r = lab->node[A].replica;
	char origins[64] = "";
	u32 i;

	lab_tick(lab, A, 0);
	for (i = 0; i + 1 < sizeof(origins) && i + 2 < r->proposer.next_slot; i++)
		origins[i] = 'A' + paxos_slot_at(r, i + 2)->entry.id.origin - 1;
	KUNIT_EXPECT_STREQ(lab->test, origins, expected);
}

static void the_leader_and_its_followers_take_turns(struct kunit *test)
{
	struct lab *lab = leader(test, 3);
	u32 i;

	enqueue(lab, C, 18, 1);
	enqueue(lab, B, 1, 1);
	for (i = 0; i < 10; i++)
		offer(lab, 1);
	expect_origins(lab, "AAAAAAAABCCCCCCCCAACCCCCCCCCC");
	KUNIT_EXPECT_EQ(test, lab->node[A].replica->turns.count, 0);
}

static void a_large_value_takes_a_whole_turn(struct kunit *test)
{
	struct lab *lab = leader(test, 3);

	offer(lab, PAXOS_VALUE_MAX);
	offer(lab, PAXOS_VALUE_MAX);
	enqueue(lab, B, 2, PAXOS_VALUE_MAX);
	enqueue(lab, C, 9, 1);
	expect_origins(lab, "ABCCCCCCCCABC");
}

static void a_turn_is_kept_while_the_batch_is_full(struct kunit *test)
{
	struct lab *lab = leader(test, 3);
	struct paxos_replica *r = lab->node[A].replica;
	u32 i;

	/* Seven large values fit in a batch.  The eighth is A's, and C's small ones wait for it. */
	for (i = 0; i < 8; i++)
		offer(lab, PAXOS_VALUE_MAX);
	lab_tick(lab, A, 0);
	KUNIT_ASSERT_EQ(test, r->pending.waiting_tail - r->pending.waiting_head, 1);
	enqueue(lab, C, 2, 1);
	r->turns.weight = 0;
	expect_origins(lab, "AAAAAAA");
	lab_write(lab, A);
	expect_origins(lab, "AAAAAAAACC");
}

static void a_leader_that_cannot_issue_passes_its_turn(struct kunit *test)
{
	struct lab *lab = leader(test, 3);
	struct paxos_waiting ordered = {
		.type = PAXOS_ENTRY_VALUE,
		.value = { .data = zeros, .length = 1 },
		.client = 77,
		.sequence = 1,
		.ordered = true,
	};

	/* An ordered value waits until slot 1 is delivered. */
	paxos_pending_add(lab->node[A].replica, &ordered, lab->node[A].fx);
	enqueue(lab, B, 10, 1);
	expect_origins(lab, "BBBBBBBBBB");
}

static void retries_of_the_leader_precede_its_new_values(struct kunit *test)
{
	struct lab *lab = leader(test, 3);
	struct paxos_replica *r = lab->node[A].replica;

	offer(lab, 2);
	enqueue(lab, A, 1, 1);
	expect_origins(lab, "AA");
	KUNIT_EXPECT_EQ(test, paxos_slot_at(r, 2)->entry.value.length, 1);
}

static void an_unknown_origin_gets_a_slot(struct kunit *test)
{
	struct lab *lab = leader(test, 3);

	enqueue(lab, F, 2, 1);
	expect_origins(lab, "FF");
}

/* An older module does not keep to a share. */
static void a_full_pool_refuses_only_the_long_queues(struct kunit *test)
{
	struct lab *lab = leader(test, 5);

	KUNIT_EXPECT_EQ(test, enqueue(lab, B, 768, 1), 768);
	KUNIT_EXPECT_LT(test, enqueue(lab, C, 768, 1), 768);
	KUNIT_EXPECT_LT(test, enqueue(lab, B, 768, 1), 1);
	KUNIT_EXPECT_LT(test, enqueue(lab, D, 768, 1), 768);
	KUNIT_EXPECT_EQ(test, enqueue(lab, E, 1, 1), 1);
	KUNIT_EXPECT_LE(test, lab->node[A].replica->turns.count, PAXOS_QUEUE_MAX);
}

/* Compare the pool with a pair of counters for each member, while it fills and drains. */
static void the_queues_keep_their_order(struct kunit *test)
{
	struct lab *lab = leader(test, 5);
	struct paxos_replica *r = lab->node[A].replica;
	u32 random = 1, added[5] = {}, removed[5] = {}, i, node, member;
	struct paxos_entry entry;

	for (i = 0; i < 40000; i++) {
		random = random * 1664525 + 1013904223;
		node = (random >> 24) % 5;
		member = paxos_replica_member(r, node + 1);
		if ((random >> 16) % 8 < (i / 5000 % 2 ? 2 : 6)) {
			entry = entry_of(node, added[node], 1);
			added[node] += paxos_turns_add(r, &entry, added[node]);
		} else if (removed[node] < added[node]) {
			entry = entry_of(node, removed[node], 1);
			KUNIT_ASSERT_EQ(test, paxos_turns_first(r, member)->epoch, removed[node]++);
			KUNIT_ASSERT_TRUE(test, paxos_turns_has(r, &entry.id));
			paxos_turns_remove(r, member);
			KUNIT_ASSERT_TRUE(test, i % 64 || !paxos_turns_has(r, &entry.id));
		}
		KUNIT_ASSERT_EQ(test, !(r->turns.members & paxos_bit(member)),
				removed[node] == added[node]);
	}
	paxos_turns_clear(r);
	KUNIT_EXPECT_EQ(test, r->turns.count, 0);
}

static void a_change_does_not_wait_for_a_window_of_values(struct kunit *test)
{
	struct lab *lab = leader(test, 3);
	struct paxos_replica *r = lab->node[A].replica;

	r->table.newest.slot = 1;
	enqueue(lab, B, 1, 1);
	lab_tick(lab, A, 0);
	KUNIT_EXPECT_EQ(test, r->proposer.next_slot, PAXOS_WINDOW + 1ull);
	KUNIT_EXPECT_EQ(test, r->turns.count, 1);
}

/* ---- shares ---- */

static void deliver(struct lab *lab, u8 origin, u32 count, u32 length)
{
	struct paxos_chosen chosen = { .entry = entry_of(origin, 1, length) };

	while (count--)
		KUNIT_ASSERT_EQ(lab->test, paxos_share_delivered(lab->node[A].replica, &chosen, 1),
				length);
}

static void the_members_get_equal_shares(struct kunit *test)
{
	struct lab *lab = lab_start(test, 6, paxos_bit(A));

	KUNIT_EXPECT_EQ(test, fill_share(lab, 1), PAXOS_SHARED / 6);
}

static void forwarded_values_count_toward_the_share(struct kunit *test)
{
	struct lab *lab = lab_start(test, 6, paxos_bit(A));

	say_heartbeat(lab, B, A, ballot_of(1, B), 0);
	fill_share(lab, 1);
	lab_tick(lab, A, 0);
	KUNIT_EXPECT_EQ(test, lab->node[A].replica->pending.unanswered, PAXOS_SHARED / 6);
	KUNIT_EXPECT_FALSE(test, offer(lab, 1));
}

static void the_share_follows_the_recent_slots(struct kunit *test)
{
	struct lab *lab = lab_start(test, 6, paxos_bit(A));
	struct paxos_replica *r = lab->node[A].replica;

	fill_share(lab, 1);
	deliver(lab, B, 100, 1);
	KUNIT_EXPECT_EQ(test, fill_share(lab, 1), 0);
	deliver(lab, A, 10, 1);
	deliver(lab, A, 2, PAXOS_VALUE_MAX);
	KUNIT_EXPECT_EQ(test, fill_share(lab, 1), 10 + 2 * 9);
	paxos_pending_cancel(r, 0, lab->node[A].fx);
	deliver(lab, B, PAXOS_WINDOW, 1);
	KUNIT_EXPECT_FALSE(test, paxos_replica_share_used(r));
	deliver(lab, B, PAXOS_WINDOW, 1);
	KUNIT_EXPECT_TRUE(test, paxos_replica_share_used(r));
}

static void a_delivered_value_widens_the_share(struct kunit *test)
{
	struct lab *lab = lab_start_led(test);

	lab_propose(lab, B, "v", 1);
	lab_live(lab, 100);
	KUNIT_EXPECT_EQ(test, lab->node[B].replica->share.own, 1);
	KUNIT_EXPECT_EQ(test, lab->node[C].replica->share.own, 0);
}

static void the_share_bounds_the_bytes(struct kunit *test)
{
	struct lab *lab = lab_start(test, 6, paxos_bit(A));

	KUNIT_EXPECT_EQ(test, fill_share(lab, PAXOS_VALUE_MAX), 16);
	paxos_pending_cancel(lab->node[A].replica, 0, lab->node[A].fx);
	KUNIT_EXPECT_EQ(test, fill_share(lab, PAXOS_VALUE_MAX), 1);
	lab_widen_share(lab, A);
	KUNIT_EXPECT_EQ(test, 16 + fill_share(lab, PAXOS_VALUE_MAX),
			2 * PAXOS_OPEN_BYTES / PAXOS_VALUE_MAX);
}

static void the_share_fits_in_the_waiting_queue(struct kunit *test)
{
	struct lab *lab = lab_start(test, 3, paxos_bit(A));

	lab_widen_share(lab, A);
	KUNIT_EXPECT_EQ(test, fill_share(lab, 1), PAXOS_WAITING_MAX);
}

static void a_change_may_exceed_the_share(struct kunit *test)
{
	struct lab *lab = lab_start(test, 3, paxos_bit(A));
	struct paxos_waiting config = {
		.type = PAXOS_ENTRY_CONFIG,
		.value = { .data = zeros, .length = 1 },
	};

	fill_share(lab, 1);
	KUNIT_EXPECT_TRUE(test, paxos_pending_add(lab->node[A].replica, &config, lab->node[A].fx));
}

static void a_queue_holds_16_elements_for_each_free_one(struct kunit *test)
{
	struct lab *lab = leader(test, 3);
	u32 spare = 45, others = PAXOS_QUEUE_MAX - 17 * spare;

	KUNIT_ASSERT_EQ(test, enqueue(lab, B, others, 1), others);
	KUNIT_EXPECT_EQ(test, enqueue(lab, C, PAXOS_QUEUE_MAX, 1), 16 * spare);
}

static struct kunit_case cases[] = {
	KUNIT_CASE(the_leader_and_its_followers_take_turns),
	KUNIT_CASE(a_large_value_takes_a_whole_turn),
	KUNIT_CASE(a_turn_is_kept_while_the_batch_is_full),
	KUNIT_CASE(a_leader_that_cannot_issue_passes_its_turn),
	KUNIT_CASE(retries_of_the_leader_precede_its_new_values),
	KUNIT_CASE(an_unknown_origin_gets_a_slot),
	KUNIT_CASE(a_full_pool_refuses_only_the_long_queues),
	KUNIT_CASE(the_queues_keep_their_order),
	KUNIT_CASE(a_change_does_not_wait_for_a_window_of_values),
	KUNIT_CASE(the_members_get_equal_shares),
	KUNIT_CASE(forwarded_values_count_toward_the_share),
	KUNIT_CASE(the_share_follows_the_recent_slots),
	KUNIT_CASE(a_delivered_value_widens_the_share),
	KUNIT_CASE(the_share_bounds_the_bytes),
	KUNIT_CASE(the_share_fits_in_the_waiting_queue),
	KUNIT_CASE(a_change_may_exceed_the_share),
	KUNIT_CASE(a_queue_holds_16_elements_for_each_free_one),
	{}
};

LAB_SUITE(turns, cases);
