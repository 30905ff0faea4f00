// SPDX-License-Identifier: GPL-2.0
/* Failure tolerance, and links that work in one direction only (row 19). */
#include "../fixture.h"

/* Three voters; A leads. */
static struct lab *healthy(struct kunit *test)
{
	struct lab *lab = lab_start(test, 3, 7);

	lab_elect(lab, A);
	lab_live(lab, 1000);
	KUNIT_EXPECT_EQ(test, lab_view(lab, B)->tolerance, 1);
	KUNIT_EXPECT_TRUE(test, lab_view(lab, B)->safe_to_stop);
	return lab;
}

static void expect_degraded(struct lab *lab, u16 reason_of_c)
{
	const struct paxos_view *view = lab_view(lab, A);

	KUNIT_EXPECT_EQ(lab->test, view->tolerance, 0);
	KUNIT_EXPECT_FALSE(lab->test, view->safe_to_stop);
	KUNIT_EXPECT_TRUE(lab->test, view->peer[B].can_vote);
	KUNIT_EXPECT_FALSE(lab->test, view->peer[C].can_vote);
	KUNIT_EXPECT_EQ(lab->test, view->peer[C].reason_code, reason_of_c);
}

/* B hears of 1,000 new slots every 100 ms.  C's reports are @late_ms old. */
static bool counts_when_late(struct lab *lab, u32 late_ms)
{
	struct paxos_replica *b = lab->node[B].replica;
	u32 ms;

	for (ms = 0; ms < 4 * b->settings.election_ms; ms += 100) {
		b->peer[A].commit += 1000;
		b->peer[C].commit = port_max(b->peer[A].commit, 10ull * late_ms) - 10 * late_ms;
		lab_live(lab, 100);
	}
	return lab_view(lab, B)->peer[C].can_vote;
}

static void a_lag_is_judged_by_time(struct kunit *test)
{
	struct lab *lab = healthy(test);
	u32 election_ms = lab->node[B].replica->settings.election_ms;

	KUNIT_EXPECT_TRUE(test, counts_when_late(lab, election_ms / 2));
	KUNIT_EXPECT_FALSE(test, counts_when_late(lab, 2 * election_ms));
}

static void a_returning_voter_knows_at_once_that_it_lags(struct kunit *test)
{
	struct lab *lab = healthy(test);

	lab->cut[A] = paxos_bit(C);
	lab->cut[B] = paxos_bit(C);
	lab_live(lab, 2000);
	say_heartbeat(lab, A, C, lab->node[A].replica->ballot, 5000);
	KUNIT_EXPECT_FALSE(test, lab_view(lab, C)->can_vote);
	lab_tick(lab, C, 100);
	KUNIT_EXPECT_FALSE(test, lab_view(lab, C)->can_vote);
}

static void a_leader_with_a_cut_and_a_lossy_link_is_outpaced(struct kunit *test)
{
	struct paxos_link_quality lossy = { .cost_us = 200000, .fault = PAXOS_LINK_LOSS };
	struct lab *lab = healthy(test);
	struct paxos_replica *a = lab->node[A].replica;

	lab->cut[A] = paxos_bit(C);
	lab->cut[C] = paxos_bit(A);
	lab_live(lab, 1500);
	a->survey.reach = lossy;
	a->peer[B].summary.reach = lossy;
	KUNIT_EXPECT_FALSE(test, paxos_latency_outpaced(a, A));
	a->peer[B].summary.reach = (struct paxos_link_quality) { .cost_us = 1000 };
	KUNIT_EXPECT_TRUE(test, paxos_latency_outpaced(a, A));
}

/* C is down, and a change leaves only A.  Until it takes effect, the old voters need B. */
static void both_configurations_limit_the_tolerance(struct kunit *test)
{
	struct lab *lab = healthy(test);
	struct paxos_replica *b = lab->node[B].replica;

	lab_power_cut(lab, C);
	lab_live(lab, 1500);
	b->newest.voters = paxos_bit(A);
	b->newest.majority = 1;
	KUNIT_EXPECT_TRUE(test, lab_view(lab, B)->safe_to_stop);
	b->table.newest.slot = b->delivered + 1;
	KUNIT_EXPECT_FALSE(test, lab_view(lab, B)->safe_to_stop);
}

static void a_forgotten_voter_has_no_durable_slots(struct kunit *test)
{
	struct lab *lab = healthy(test);

	lab_propose(lab, A, "x", 1);
	lab_live(lab, 1500);
	KUNIT_EXPECT_GT(test, lab_view(lab, B)->peer[C].durable, 0);
	lab->node[B].replica->peer[C].forgotten = true;
	KUNIT_EXPECT_EQ(test, lab_view(lab, B)->peer[C].durable, 0);
}

static void a_stopped_voter_does_not_count(struct kunit *test)
{
	struct lab *lab = healthy(test);

	lab_power_cut(lab, C);
	lab_live(lab, 1500);
	expect_degraded(lab, 0);
	lab_power_cut(lab, B);
	lab_live(lab, 1500);
	KUNIT_EXPECT_EQ(test, lab_view(lab, A)->tolerance, -1);
	KUNIT_EXPECT_EQ(test, lab_view(lab, A)->reason_code, PAXOS_REASON_NO_QUORUM);
}

static void a_voter_with_a_hung_disk_does_not_count(struct kunit *test)
{
	struct lab *lab = healthy(test);

	lab->hangs = paxos_bit(C);
	lab_propose(lab, A, "x", 1);
	lab_live(lab, 1500);
	expect_degraded(lab, PAXOS_REASON_DISK_HUNG);
	KUNIT_EXPECT_TRUE(test, lab_view(lab, C)->safe_to_stop);
	lab_member(lab, A, PAXOS_MEMBER_REMOVE, B, A, false, 2);
	lab_live(lab, 500);
	KUNIT_EXPECT_EQ(test, lab_answer(lab, A, 2)->why, PAXOS_WHY_MAJORITY);
	lab->hangs = 0;
	lab_live(lab, 100);
	KUNIT_EXPECT_EQ(test, lab_view(lab, A)->tolerance, 1);
}

static void a_voter_whose_disk_test_fails_does_not_count(struct kunit *test)
{
	struct lab *lab = healthy(test);

	paxos_replica_set_disk_fault(lab->node[C].replica, PAXOS_REASON_DISK_FAILED);
	lab_live(lab, 300);
	expect_degraded(lab, PAXOS_REASON_DISK_FAILED);
}

static void a_restart_is_not_loss_on_the_link(struct kunit *test)
{
	struct lab *lab = healthy(test);
	struct paxos_link_survey *link = &lab->node[A].replica->peer[C].link;

	link->history.lost[link->rounds++] = 8;
	lab_restart(lab, C);
	lab_meet(lab);
	KUNIT_EXPECT_EQ(test, link->history.lost[0], 0);
}

static void a_change_does_not_count_a_voter_that_has_just_failed(struct kunit *test)
{
	struct lab *lab = healthy(test);

	lab_power_cut(lab, C);
	lab_member(lab, A, PAXOS_MEMBER_REMOVE, B, A, false, 1);
	lab_live(lab, 1500);
	KUNIT_EXPECT_EQ(test, lab_answer(lab, A, 1)->why, PAXOS_WHY_MAJORITY);
}

/* The removal of B is refused, and the group keeps working. */
static void expect_b_stays(struct lab *lab)
{
	lab_member(lab, A, PAXOS_MEMBER_REMOVE, B, A, false, 1);
	lab_live(lab, 3000);
	KUNIT_EXPECT_EQ(lab->test, lab_answer(lab, A, 1)->why, PAXOS_WHY_MAJORITY);
	lab_propose(lab, B, "v", 2);
	lab_live(lab, 100);
	KUNIT_EXPECT_EQ(lab->test, log_find(lab, B, "v"), 1);
}

static void a_change_does_not_count_a_voter_that_only_sends(struct kunit *test)
{
	struct lab *lab = healthy(test);

	lab->cut[A] = paxos_bit(C);
	lab->cut[B] = paxos_bit(C);
	expect_b_stays(lab);
}

static void a_change_finds_a_hung_disk_in_an_idle_group(struct kunit *test)
{
	struct lab *lab = healthy(test);

	lab->hangs = paxos_bit(C);
	lab_live(lab, 3000);
	KUNIT_ASSERT_EQ(test, lab_view(lab, A)->tolerance, 1);
	expect_b_stays(lab);
}

static void a_change_finds_a_new_cut_between_the_others(struct kunit *test)
{
	struct lab *lab = healthy(test);

	lab->cut[B] = paxos_bit(C);
	lab_member(lab, A, PAXOS_MEMBER_REMOVE, A, A, false, 1);
	lab_live(lab, 3000);
	KUNIT_EXPECT_EQ(test, lab_answer(lab, A, 1)->why, PAXOS_WHY_MAJORITY);
}

static void the_only_path_for_large_values_is_not_safe_to_stop(struct kunit *test)
{
	struct lab *lab = healthy(test);
	struct paxos_replica *a = lab->node[A].replica;

	a->peer[B].summary.bad_link.to = a->member[C].node;
	a->peer[B].summary.bad_link.fault = PAXOS_LINK_SIZE_LIMIT;
	KUNIT_EXPECT_FALSE(test, lab_view(lab, A)->safe_to_stop);
	KUNIT_EXPECT_EQ(test, lab_view(lab, A)->tolerance, 0);
}

/* Losing A would stop the group, and the learner can tell that from the voters' reports. */
static void a_learner_sees_that_one_voter_connects_the_others(struct kunit *test)
{
	struct lab *lab = healthy(test);

	lab_member(lab, A, PAXOS_MEMBER_ADD, lab_join(lab), A, false, 1);
	lab_live(lab, 2000);
	KUNIT_ASSERT_EQ(test, lab_view(lab, D)->tolerance, 1);
	lab->cut[B] = paxos_bit(C);
	lab_live(lab, 3000);
	KUNIT_EXPECT_EQ(test, lab_view(lab, D)->tolerance, 0);
	KUNIT_EXPECT_TRUE(test, lab_view(lab, D)->safe_to_stop);
}

/* The learner keeps up through B, but A and D could not commit without it. */
static void a_new_voter_must_reach_the_remaining_ones(struct kunit *test)
{
	struct lab *lab = healthy(test);

	lab_member(lab, A, PAXOS_MEMBER_ADD, lab_join(lab), A, false, 1);
	lab_live(lab, 2000);
	lab_power_cut(lab, C);
	lab->cut[A] = paxos_bit(D);
	lab->cut[D] = paxos_bit(A);
	lab_live(lab, 3000);
	lab_member(lab, B, PAXOS_MEMBER_REPLACE, B, D, false, 2);
	lab_live(lab, 3000);
	KUNIT_EXPECT_EQ(test, lab_answer(lab, B, 2)->why, PAXOS_WHY_MAJORITY);
}

/* The probe is chosen after its request was cancelled. */
static void a_probe_changes_nothing(struct kunit *test)
{
	struct lab *lab = healthy(test);

	lab_member(lab, A, PAXOS_MEMBER_REMOVE, B, A, false, 1);
	lab_tick(lab, A, 1);
	lab_event(lab, A, (struct paxos_event) { .type = PAXOS_EVENT_CANCEL, .cookie = 1 });
	KUNIT_EXPECT_EQ(test, lab_answer(lab, A, 1)->outcome, PAXOS_OUTCOME_WITHDRAWN);
	lab_live(lab, 1000);
	KUNIT_EXPECT_EQ(test, lab_view(lab, B)->commit, 2ull);
	KUNIT_EXPECT_EQ(test, lab_view(lab, B)->config, 0ull);
}

static void expect_relayed(struct kunit *test, u32 cut_a, u32 cut_c)
{
	struct lab *lab = healthy(test);

	lab->cut[A] = cut_a;
	lab->cut[C] = cut_c;
	lab_propose(lab, C, "x", 1);
	lab_event(lab, C, (struct paxos_event) { .type = PAXOS_EVENT_BARRIER, .cookie = 2 });
	lab_live(lab, 4000);
	KUNIT_EXPECT_EQ(test, lab_answer(lab, C, 1)->outcome, PAXOS_OUTCOME_CHOSEN);
	KUNIT_EXPECT_EQ(test, lab_answer(lab, C, 2)->outcome, PAXOS_OUTCOME_CHOSEN);
	KUNIT_EXPECT_EQ(test, lab_view(lab, C)->reason_code, PAXOS_REASON_LEADER_UNREACHABLE);
	expect_degraded(lab, 0);
	/* A and C could not form a quorum without B. */
	KUNIT_EXPECT_FALSE(test, lab_view(lab, B)->safe_to_stop);
	KUNIT_EXPECT_EQ(test, lab_view(lab, B)->tolerance, 0);
	lab_member(lab, B, PAXOS_MEMBER_REMOVE, B, A, false, 3);
	lab_live(lab, 500);
	KUNIT_EXPECT_EQ(test, lab_answer(lab, B, 3)->why, PAXOS_WHY_MAJORITY);
	memset(lab->cut, 0, sizeof(lab->cut));
	lab_live(lab, 1000);
	KUNIT_EXPECT_EQ(test, lab_view(lab, C)->reason_code, 0);
}

static void the_leader_does_not_hear_a_follower(struct kunit *test)
{
	expect_relayed(test, 0, paxos_bit(A));
}

static void a_follower_does_not_hear_the_leader(struct kunit *test)
{
	expect_relayed(test, paxos_bit(C), 0);
}

static void a_restarted_node_does_not_blame_its_link_at_once(struct kunit *test)
{
	struct lab *lab = healthy(test);

	lab_live(lab, 3000);
	lab->cut[A] = paxos_bit(C);
	lab_restart(lab, C);
	lab_live(lab, 500);
	KUNIT_EXPECT_EQ(test, lab_view(lab, C)->reason_code, PAXOS_REASON_NO_LEADER);
	lab_live(lab, 1500);
	KUNIT_EXPECT_EQ(test, lab_view(lab, C)->reason_code, PAXOS_REASON_LEADER_UNREACHABLE);
}

static void a_link_is_down_in_both_directions(struct kunit *test)
{
	expect_relayed(test, paxos_bit(C), paxos_bit(A));
}

static void a_forgotten_node_is_not_used_as_a_relay(struct kunit *test)
{
	struct lab *lab = lab_start(test, 5, 31);

	lab_elect(lab, A);
	lab->node[B].replica->forgotten = true;
	lab->cut[E] = paxos_bit(A);
	lab_event(lab, E, (struct paxos_event) { .type = PAXOS_EVENT_BARRIER, .cookie = 1 });
	lab_live(lab, 3000);
	KUNIT_EXPECT_EQ(test, lab_answer(lab, E, 1)->outcome, PAXOS_OUTCOME_CHOSEN);
}

static void a_view_from_during_a_change_is_not_reused(struct kunit *test)
{
	struct lab *lab = healthy(test);

	lab_member(lab, A, PAXOS_MEMBER_REMOVE, C, A, false, 1);
	lab_live(lab, 500);
	lab_view(lab, A);
	KUNIT_EXPECT_TRUE(test, paxos_replica_view_advance(lab->node[A].replica, &lab->view));
	lab->view.delivered = lab->view.config;
	KUNIT_EXPECT_FALSE(test, paxos_replica_view_advance(lab->node[A].replica, &lab->view));
}

/* The link between the two servers is cut. */
static void a_tie_breaker_relays(struct kunit *test)
{
	struct lab *lab = healthy(test);

	paxos_replica_set_never_leads(lab->node[C].replica, true);
	lab->cut[A] = paxos_bit(B);
	lab->cut[B] = paxos_bit(A);
	lab_live(lab, 3000);
	lab_propose(lab, B, "v", 1);
	lab_live(lab, 3000);
	KUNIT_EXPECT_EQ(test, log_find(lab, B, "v"), 1);
}

static struct kunit_case cases[] = {
	KUNIT_CASE(a_lag_is_judged_by_time),
	KUNIT_CASE(a_returning_voter_knows_at_once_that_it_lags),
	KUNIT_CASE(a_leader_with_a_cut_and_a_lossy_link_is_outpaced),
	KUNIT_CASE(both_configurations_limit_the_tolerance),
	KUNIT_CASE(a_forgotten_voter_has_no_durable_slots),
	KUNIT_CASE(a_stopped_voter_does_not_count),
	KUNIT_CASE(a_change_does_not_count_a_voter_that_has_just_failed),
	KUNIT_CASE(a_voter_with_a_hung_disk_does_not_count),
	KUNIT_CASE(a_voter_whose_disk_test_fails_does_not_count),
	KUNIT_CASE(a_restart_is_not_loss_on_the_link),
	KUNIT_CASE(a_change_does_not_count_a_voter_that_only_sends),
	KUNIT_CASE(a_change_finds_a_hung_disk_in_an_idle_group),
	KUNIT_CASE(a_change_finds_a_new_cut_between_the_others),
	KUNIT_CASE(the_only_path_for_large_values_is_not_safe_to_stop),
	KUNIT_CASE(a_learner_sees_that_one_voter_connects_the_others),
	KUNIT_CASE(a_new_voter_must_reach_the_remaining_ones),
	KUNIT_CASE(a_probe_changes_nothing),
	KUNIT_CASE(a_restarted_node_does_not_blame_its_link_at_once),
	KUNIT_CASE(the_leader_does_not_hear_a_follower),
	KUNIT_CASE(a_follower_does_not_hear_the_leader),
	KUNIT_CASE(a_link_is_down_in_both_directions),
	KUNIT_CASE(a_forgotten_node_is_not_used_as_a_relay),
	KUNIT_CASE(a_view_from_during_a_change_is_not_reused),
	KUNIT_CASE(a_tie_breaker_relays),
	{}
};

LAB_SUITE(health, cases);
