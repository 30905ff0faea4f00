// SPDX-License-Identifier: GPL-2.0
/* Growth of a replica for a wide log, and what happens without the memory for it. */
#include "../fixture.h"

static void a_repeated_prepare_gets_the_same_promise_after_growth(struct kunit *test)
{
	struct lab *lab = lab_start(test, 3, paxos_bit(A));

	say_accept(lab, B, A, ballot_of(1, B), 1, "x", 0);
	say_prepare(lab, C, A, ballot_of(2, C), 1);
	lab_write(lab, A);
	KUNIT_ASSERT_EQ(test, lab_drop(lab, A, C, PAXOS_PROMISE), 1);
	KUNIT_ASSERT_TRUE(test, paxos_replica_grow(lab->node[A].replica));
	say_prepare(lab, C, A, ballot_of(2, C), 1);
	KUNIT_EXPECT_TRUE(test,
			  letter_has(lab_take(lab, A, C, PAXOS_PROMISE), 1, ballot_of(1, B), "x"));
}

/* A has left elections to the others for ten seconds, and all but 1 ms of that has passed. */
static struct lab *yielding(struct kunit *test)
{
	struct lab *lab = lab_start(test, 3, paxos_bit(A));

	lab->node[A].replica->phase1.yield_until_us = lab->now_us + 10000000;
	lab_tick(lab, A, 9999);
	KUNIT_EXPECT_EQ(test, lab_count(lab, A, B, PAXOS_PREVOTE), 0);
	return lab;
}

static void a_node_that_yields_campaigns_when_that_time_ends(struct kunit *test)
{
	struct lab *lab = yielding(test);

	lab_tick(lab, A, 1);
	KUNIT_EXPECT_EQ(test, lab_count(lab, A, B, PAXOS_PREVOTE), 1);
}

static void a_node_that_yields_campaigns_once_it_has_grown(struct kunit *test)
{
	struct lab *lab = yielding(test);

	KUNIT_ASSERT_TRUE(test, paxos_replica_grow(lab->node[A].replica));
	lab_tick(lab, A, 0);
	KUNIT_EXPECT_EQ(test, lab_count(lab, A, B, PAXOS_PREVOTE), 1);
}

struct replay_of_a {
	struct paxos_restore restore;		/* must be first */
	struct paxos_super super;
	struct paxos_settings settings;
	struct lab *lab;
};

static int read_window(struct paxos_restore *restore, u64 offset, const u8 **at)
{
	struct paxos_replay from = { .ring = restore->ring, .offset = offset };
	struct lab *lab = ((struct replay_of_a *)restore)->lab;

	lab_fill_window(lab, &lab->node[A], &from);
	*at = lab->window;
	return 0;
}

static void own_value(struct paxos_value *value)
{
	if (!value->data)
		return;
	value->buf = test_buf(value->data, value->length);
	value->data = test_buf_data(value->buf);
}

/* Going on would drop records, and a verdict of corruption would discard a good disk. */
static void replay_of_a_wide_log_fails_without_memory(struct kunit *test)
{
	static const struct paxos_restore_ops ops = {
		.window = read_window,
		.own_value = own_value,
	};
	struct lab *lab = lab_start(test, 1, paxos_bit(A));
	struct node *node = &lab->node[A];
	struct replay_of_a *replay;

	lab_live(lab, 3000);
	node->replica->pipeline.asked = true;
	lab_live(lab, 100);
	lab_propose(lab, A, "x", 1);
	lab_settle(lab);
	KUNIT_ASSERT_TRUE(test, lab_view(lab, A)->wide);
	lab_power_cut(lab, A);

	replay = kvzalloc(sizeof(*replay), GFP_KERNEL);
	KUNIT_ASSERT_NOT_NULL(test, replay);
	replay->lab = lab;
	replay->settings = node->replica->settings;
	replay->restore.replica = node->replica;
	replay->restore.fx = node->fx;
	replay->restore.ring = &node->ring;
	replay->restore.scratch = lab->scratch;
	replay->restore.table = node->table;
	archive_super(node, &replay->super);
	memset(node->replica, 0, paxos_replica_size());
	paxos_replica_init(node->replica, &replay->settings);
	test_bufs_fail(true);
	KUNIT_EXPECT_EQ(test, paxos_restore_run(&replay->restore, &replay->super, &ops),
			PAXOS_RESTORE_FAILED);
	KUNIT_EXPECT_EQ(test, replay->restore.error, -ENOMEM);
	paxos_replica_exit(node->replica);
	kvfree(replay);
}

static struct kunit_case cases[] = {
	KUNIT_CASE(a_repeated_prepare_gets_the_same_promise_after_growth),
	KUNIT_CASE(a_node_that_yields_campaigns_when_that_time_ends),
	KUNIT_CASE(a_node_that_yields_campaigns_once_it_has_grown),
	KUNIT_CASE(replay_of_a_wide_log_fails_without_memory),
	{}
};

LAB_SUITE(growth, cases);
