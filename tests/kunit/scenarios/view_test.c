// SPDX-License-Identifier: GPL-2.0
/* The view: what a replica reports about itself and its peers.  A is the replica. */
#include "../../../include/paxos/version.h"
#include "../fixture.h"

static void expect_module(struct lab *lab, u8 node, bool up, u32 version, u8 log_format)
{
	const struct paxos_peer_view *peer = &lab_view(lab, A)->peer[node];

	KUNIT_EXPECT_EQ(lab->test, peer->up, up);
	KUNIT_EXPECT_EQ(lab->test, peer->version, version);
	KUNIT_EXPECT_EQ(lab->test, peer->log_format, log_format);
}

static void each_member_shows_the_module_that_it_last_ran(struct kunit *test)
{
	struct lab *lab = test->priv;

	lab->version = PAXOS_VERSION_MIN_CODE;
	lab->log_format = PAXOS_LOG_FORMAT - 1;
	lab_start(test, 3, paxos_bit(A));
	expect_module(lab, A, true, PAXOS_VERSION_CODE, PAXOS_LOG_FORMAT);
	expect_module(lab, B, true, PAXOS_VERSION_MIN_CODE, PAXOS_LOG_FORMAT - 1);

	/* A refused module counts only once the member's own session is silent. */
	lab->version = PAXOS_VERSION_MIN_CODE - 1;
	lab_hello(lab, B, A, lab->node[B].disk, lab->node[B].session + 1, lab->node[A].session, 0);
	expect_module(lab, B, true, PAXOS_VERSION_MIN_CODE, PAXOS_LOG_FORMAT - 1);
	lab_tick(lab, A, 2000);
	expect_module(lab, B, false, PAXOS_VERSION_MIN_CODE - 1, 0);
	expect_module(lab, C, false, PAXOS_VERSION_MIN_CODE, PAXOS_LOG_FORMAT - 1);
}

static void a_voter_that_needs_a_snapshot_counts_while_the_next_slot_fits(struct kunit *test)
{
	struct lab *lab = lab_start(test, 3, paxos_bit(A));
	struct paxos_replica *r = lab->node[A].replica;

	r->peer[B].summary.impairment = PAXOS_REASON_SNAPSHOT_NEEDED;
	r->commit = PAXOS_AHEAD - 1;
	KUNIT_EXPECT_EQ(test, lab_view(lab, A)->voters_up, 3);
	r->commit++;
	KUNIT_EXPECT_EQ(test, lab_view(lab, A)->voters_up, 2);
}

static bool view_advances(struct lab *lab)
{
	return paxos_replica_view_advance(lab->node[A].replica, &lab->view);
}

static void widening_and_a_planned_stop_need_a_new_view(struct kunit *test)
{
	struct lab *lab = lab_start(test, 1, paxos_bit(A));
	struct paxos_replica *r = lab->node[A].replica;

	lab_live(lab, 3000);
	KUNIT_ASSERT_FALSE(test, lab_view(lab, A)->wide);
	KUNIT_EXPECT_TRUE(test, view_advances(lab));
	r->pipeline.asked = true;
	lab_live(lab, 100);
	KUNIT_EXPECT_FALSE(test, view_advances(lab));
	KUNIT_ASSERT_TRUE(test, lab_view(lab, A)->wide);
	KUNIT_EXPECT_TRUE(test, view_advances(lab));
	paxos_replica_prepare_stop(r, lab->now_us);
	KUNIT_EXPECT_FALSE(test, view_advances(lab));
}

static struct kunit_case cases[] = {
	KUNIT_CASE(each_member_shows_the_module_that_it_last_ran),
	KUNIT_CASE(a_voter_that_needs_a_snapshot_counts_while_the_next_slot_fits),
	KUNIT_CASE(widening_and_a_planned_stop_need_a_new_view),
	{}
};

LAB_SUITE(view, cases);
