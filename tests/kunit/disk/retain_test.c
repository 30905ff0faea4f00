// SPDX-License-Identifier: GPL-2.0
/* The rules of automatic trimming, in kmod/core/trimming/rules.c. */
#include "../trimming/even.h"
#include "disk.h"

static struct paxos_trimming rules;
static struct paxos_trimming_input *const in = &rules.in;
static u64 now_us;

/* End the last step, and return the slot of the next; 0: there is none. */
static u64 next_step(void)
{
	if (!in->capacity)
		describe_even_log(in);
	paxos_trimming_end(&rules, PAXOS_TRIMMING_DONE, now_us);
	return paxos_trimming_next(&rules, now_us) ? rules.step.through : 0;
}

static void use_eighths(u32 eighths)
{
	in->fullness = eighths * 1000 / 8;
}

/* Retain 1000, an empty journal, and 5000 delivered slots. */
static void new_group(void)
{
	rules = (struct paxos_trimming) {};
	*in = (struct paxos_trimming_input) {
		.retain = 1000, .heartbeat_ms = 100, .election_ms = 1000, .claim = PAXOS_UNBOUNDED,
		.commit = 5000, .durable = 5000, .delivered = 5000,
	};
}

/* Take the view and the journal of node A. */
static void look(struct lab *lab, u64 retain)
{
	static struct paxos_view view;

	new_group();
	paxos_replica_view(lab->node[A].replica, &view);
	paxos_trimming_view(in, &view);
	in->retain = retain;
	paxos_log_describe(disks[A].log, in);
}

/* Eight slots are chosen, and elections have filled the rest. */
static struct lab *fill(struct kunit *test)
{
	struct lab *lab = lab_start(test, 3, paxos_bit(A));
	u64 ballot = voter_ballot(lab), slot;

	for (slot = 1; slot <= 8; slot++)
		voter_accept(lab, ballot, slot, "x");
	voter_chosen(lab, ballot, 8);
	while (voter_barrier(lab))
		;
	KUNIT_ASSERT_TRUE(test, paxos_journal_low(disks[A].journal));
	return lab;
}

static void a_low_journal_is_trimmed_only_for_a_new_value(struct kunit *test)
{
	struct lab *lab = fill(test);
	u64 through;

	look(lab, 1000);
	KUNIT_EXPECT_EQ(test, in->values, 1);
	KUNIT_EXPECT_EQ(test, next_step(), 0);
	in->value_waits = true;
	through = next_step();
	KUNIT_ASSERT_TRUE(test, through);
	KUNIT_ASSERT_TRUE(test, paxos_journal_trim_worthwhile(disks[A].journal, through,
							      through == in->durable));
	disk_trim(lab, A, through);
	voter_write(lab);
	KUNIT_EXPECT_TRUE(test, voter_barrier(lab));
}

static void a_trim_for_space_ends_at_a_kept_table_near_the_middle(struct kunit *test)
{
	struct lab *lab = bulk_start(test, 1, PAXOS_VALUE_MAX);
	u64 kept;

	while (!paxos_log_kept_table(disks[A].log, U64_MAX))
		bulk_write(lab, 1, true);
	kept = paxos_log_kept_table(disks[A].log, U64_MAX);
	while (bulk.sent < 2 * kept + 10)
		bulk_write(lab, 1, true);
	look(lab, 1000000);
	/* These entries are duplicates, so pretend that the log ends with a value. */
	in->last_value = in->delivered;
	KUNIT_EXPECT_EQ(test, next_step(), kept);
}

static void a_tie_breaker_with_a_low_journal_asks_for_everything(struct kunit *test)
{
	look(fill(test), 0);
	in->saved = (struct paxos_saved) { .servers = 1, .slot = { 4 } };
	KUNIT_ASSERT_FALSE(test, paxos_journal_trim_worthwhile(disks[A].journal, 4, false));
	KUNIT_EXPECT_EQ(test, paxos_trimming_wanted(in), 8);
	in->saved.slot[0] = 8;
	KUNIT_EXPECT_EQ(test, paxos_trimming_wanted(in), 0);
}

static void fall_behind(void)
{
	in->state = PAXOS_STATE_SNAPSHOT_NEEDED;
	in->trim = 4000;
	in->snapshot = 9000;
	in->others_commit = 10000;
}

static void a_claim_that_barely_moves_causes_no_trim(struct kunit *test)
{
	new_group();
	in->claim = 10;
	KUNIT_EXPECT_EQ(test, next_step(), 0);
	KUNIT_EXPECT_EQ(test, paxos_trimming_obstacle(in), PAXOS_OBSTACLE_CLAIM);
	in->claim = 2000;
	KUNIT_EXPECT_EQ(test, next_step(), 2000);
	KUNIT_EXPECT_EQ(test, paxos_trimming_obstacle(in), PAXOS_OBSTACLE_NONE);
}

static void a_huge_retain_does_not_overflow(struct kunit *test)
{
	new_group();
	in->retain = U64_MAX / 9 * 8 + 8;
	KUNIT_EXPECT_EQ(test, next_step(), 0);
}

static void an_exclusive_group_ignores_a_trim_that_a_peer_requests(struct kunit *test)
{
	new_group();
	in->retain = 0;
	in->trim_requested = 4000;
	KUNIT_EXPECT_EQ(test, next_step(), 4000);
	in->exclusive = true;
	KUNIT_EXPECT_EQ(test, next_step(), 0);
}

static void an_exclusive_group_follows_its_checkpoints(struct kunit *test)
{
	new_group();
	in->exclusive = true;
	in->machine_trim = 300;
	KUNIT_EXPECT_EQ(test, next_step(), 300);
	KUNIT_EXPECT_FALSE(test, rules.step.skip);
	in->trim = 300;
	KUNIT_EXPECT_EQ(test, next_step(), 0);
	in->machine_skip = 9000;
	KUNIT_EXPECT_EQ(test, next_step(), 9000);
	KUNIT_EXPECT_TRUE(test, rules.step.skip);
}

static void repeated_skips_approach_the_end_but_pass_no_claim(struct kunit *test)
{
	new_group();
	fall_behind();
	in->claim = 9800;
	KUNIT_EXPECT_EQ(test, next_step(), 9000);
	KUNIT_EXPECT_TRUE(test, rules.step.skip);
	KUNIT_EXPECT_EQ(test, next_step(), 9500);
	KUNIT_EXPECT_EQ(test, next_step(), 9750);
	KUNIT_EXPECT_EQ(test, next_step(), 9800);
	now_us += 60 * USEC_PER_SEC;
	KUNIT_EXPECT_EQ(test, next_step(), 9000);
	in->claim = 8999;
	KUNIT_EXPECT_EQ(test, next_step(), 0);
}

static void after_catching_up_the_next_skip_is_minimal(struct kunit *test)
{
	new_group();
	fall_behind();
	KUNIT_ASSERT_EQ(test, next_step(), 9000);
	in->state = PAXOS_STATE_OK;
	in->others_commit = in->commit;
	KUNIT_ASSERT_EQ(test, next_step(), 0);
	fall_behind();
	KUNIT_EXPECT_EQ(test, next_step(), 9000);
}

static void a_failed_step_delays_the_next(struct kunit *test)
{
	new_group();
	KUNIT_ASSERT_EQ(test, next_step(), 4000);
	KUNIT_EXPECT_FALSE(test, paxos_trimming_ready(&rules, 5));
	KUNIT_EXPECT_TRUE(test, paxos_trimming_frees_space(&rules, 5));
	paxos_trimming_end(&rules, PAXOS_TRIMMING_DONE, 5);
	KUNIT_EXPECT_TRUE(test, paxos_trimming_frees_space(&rules, 1000004));
	KUNIT_EXPECT_FALSE(test, paxos_trimming_frees_space(&rules, 1000005));
	paxos_trimming_end(&rules, PAXOS_TRIMMING_FAILED, 5);
	KUNIT_EXPECT_FALSE(test, paxos_trimming_frees_space(&rules, 5));
	KUNIT_EXPECT_FALSE(test, paxos_trimming_ready(&rules, 1000004));
	paxos_trimming_end(&rules, PAXOS_TRIMMING_AGAIN, 5);
	KUNIT_EXPECT_FALSE(test, paxos_trimming_ready(&rules, 100004));
	KUNIT_EXPECT_TRUE(test, paxos_trimming_ready(&rules, 100005));
}

/* A node without retain and without an application, whose two servers have saved these slots. */
static void new_tie_breaker(u64 slow, u64 fast)
{
	new_group();
	in->retain = 0;
	in->saved = (struct paxos_saved) { .servers = 2, .slot = { fast, slow } };
}

static void a_tie_breaker_trims_for_space_and_spares_the_slower_server(struct kunit *test)
{
	u64 *slot = in->saved.slot;

	new_tie_breaker(1000, 2000);
	KUNIT_EXPECT_EQ(test, next_step(), 0);
	use_eighths(6);
	KUNIT_EXPECT_EQ(test, next_step(), 1000);
	slot[1] = 10;
	KUNIT_EXPECT_EQ(test, next_step(), 2000);
	KUNIT_EXPECT_EQ(test, paxos_trimming_obstacle(in), PAXOS_OBSTACLE_NONE);
	slot[0] = 5000;
	KUNIT_EXPECT_EQ(test, next_step(), 2500);
	slot[0] = 20;
	KUNIT_EXPECT_EQ(test, next_step(), 0);
	KUNIT_EXPECT_EQ(test, paxos_trimming_obstacle(in), PAXOS_OBSTACLE_UNSAVED);
	KUNIT_EXPECT_EQ(test, paxos_trimming_saved(in), 20);
	in->saved.servers = 0;
	KUNIT_EXPECT_EQ(test, next_step(), 0);
	KUNIT_EXPECT_EQ(test, paxos_trimming_obstacle(in), PAXOS_OBSTACLE_NONE);
}

static void a_tie_breaker_respects_its_own_claims(struct kunit *test)
{
	new_tie_breaker(1000, 2000);
	use_eighths(6);
	in->claim = 700;
	KUNIT_EXPECT_EQ(test, next_step(), 700);
}

static void retain_and_a_requested_trim_keep_what_is_not_saved(struct kunit *test)
{
	new_tie_breaker(1500, 3000);
	in->trim_requested = 4500;
	KUNIT_EXPECT_EQ(test, next_step(), 1500);
	in->trim_requested = 0;
	in->retain = 1000;
	KUNIT_EXPECT_EQ(test, next_step(), 1500);
	/* A peer's trim point gives up the slower server only if it is beyond this node's log. */
	in->snapshot = in->commit;
	KUNIT_EXPECT_EQ(test, next_step(), 1500);
	in->snapshot++;
	KUNIT_EXPECT_EQ(test, next_step(), 3000);
	in->saved = (struct paxos_saved) { .unknown = true };
	KUNIT_EXPECT_EQ(test, next_step(), 0);
	in->saved.unknown = false;
	KUNIT_EXPECT_EQ(test, next_step(), 4000);
}

static void only_a_node_that_never_leads_skips_to_a_saved_slot(struct kunit *test)
{
	new_tie_breaker(0, 9200);
	fall_behind();
	KUNIT_EXPECT_EQ(test, next_step(), 0);
	in->never_leads = true;
	KUNIT_EXPECT_EQ(test, next_step(), 9000);
	KUNIT_EXPECT_EQ(test, next_step(), 9200);
	in->saved.slot[0] = 8999;
	KUNIT_EXPECT_EQ(test, next_step(), 0);
	in->saved.servers = 0;
	KUNIT_EXPECT_EQ(test, next_step(), 0);
}

/* Server B has saved everything.  Server C is down, and its log ends at @slot. */
static void with_absent_server(u64 slot)
{
	new_tie_breaker(0, 5000);
	in->saved.serving = paxos_bit(B) | paxos_bit(C);
	in->peers = 3;
	in->voter = true;
	in->peer[B] = (struct paxos_trimming_peer) { true, true, .durable = 5000 };
	in->peer[C] = (struct paxos_trimming_peer) { true, true, .durable = slot };
}

static void the_second_copy_is_given_up_late_and_in_small_steps(struct kunit *test)
{
	with_absent_server(1000);
	use_eighths(6);
	KUNIT_EXPECT_EQ(test, next_step(), 1000);
	in->trim = 1000;
	KUNIT_EXPECT_EQ(test, next_step(), 0);
	KUNIT_EXPECT_EQ(test, paxos_trimming_single_copy(in), 0);
	use_eighths(7);
	KUNIT_EXPECT_EQ(test, next_step(), 1500);
	in->trim = 1501;
	KUNIT_EXPECT_EQ(test, paxos_trimming_single_copy(in), 501);
	in->peer[C].can_vote = true;
	KUNIT_EXPECT_EQ(test, paxos_trimming_single_copy(in), 0);
	in->peer[C].member = false;
	KUNIT_EXPECT_EQ(test, paxos_trimming_single_copy(in), 1501);
}

static void a_setting_keeps_the_second_copy_in_a_full_journal(struct kunit *test)
{
	with_absent_server(0);
	in->keep_copy = true;
	use_eighths(8);
	KUNIT_EXPECT_EQ(test, next_step(), 0);
	KUNIT_EXPECT_EQ(test, paxos_trimming_obstacle(in), PAXOS_OBSTACLE_SECOND_COPY);
	in->peer[C].member = false;
	KUNIT_EXPECT_EQ(test, next_step(), 0);
	in->peer[C] = in->peer[B];
	KUNIT_EXPECT_EQ(test, next_step(), 2500);
	KUNIT_EXPECT_EQ(test, paxos_trimming_obstacle(in), PAXOS_OBSTACLE_NONE);
}

static void a_skip_keeps_the_second_copy_unless_the_others_are_far_ahead(struct kunit *test)
{
	with_absent_server(4990);
	in->keep_copy = true;
	in->never_leads = true;
	in->state = PAXOS_STATE_SNAPSHOT_NEEDED;
	in->saved.slot[0] = 9000;
	in->peer[B].durable = 9000;
	in->snapshot = 5040;
	in->others_commit = 6024;
	KUNIT_EXPECT_EQ(test, next_step(), 0);
	KUNIT_EXPECT_EQ(test, paxos_trimming_obstacle(in), PAXOS_OBSTACLE_SECOND_COPY);
	in->peer[C].durable = 5100;
	KUNIT_EXPECT_EQ(test, next_step(), 5040);
	KUNIT_EXPECT_EQ(test, next_step(), 5100);
	in->peer[C].durable = 4990;
	in->others_commit++;
	KUNIT_EXPECT_GT(test, next_step(), 5100);
	in->others_commit--;
	in->keep_copy = false;
	KUNIT_EXPECT_GT(test, next_step(), 5100);
}

static void kept_copies_are_reported_from_a_quarter_of_the_space(struct kunit *test)
{
	with_absent_server(2501);
	in->keep_copy = true;
	use_eighths(4);
	KUNIT_EXPECT_FALSE(test, paxos_trimming_copies_pile_up(in));
	in->peer[C].durable = 2500;
	KUNIT_EXPECT_TRUE(test, paxos_trimming_copies_pile_up(in));
	in->trim = 4000;
	use_eighths(1);
	KUNIT_EXPECT_FALSE(test, paxos_trimming_copies_pile_up(in));
	use_eighths(2);
	KUNIT_EXPECT_TRUE(test, paxos_trimming_copies_pile_up(in));
	in->peer[C].can_vote = true;
	KUNIT_EXPECT_FALSE(test, paxos_trimming_copies_pile_up(in));
	in->peer[C].can_vote = false;
	in->keep_copy = false;
	KUNIT_EXPECT_FALSE(test, paxos_trimming_copies_pile_up(in));
}

static void a_learner_gives_up_the_second_copy(struct kunit *test)
{
	with_absent_server(0);
	in->keep_copy = true;
	in->voter = false;
	use_eighths(7);
	KUNIT_EXPECT_EQ(test, next_step(), 625);
	KUNIT_EXPECT_EQ(test, paxos_trimming_obstacle(in), PAXOS_OBSTACLE_NONE);
}

static void a_fixed_leader_of_a_raw_log_stops_no_trim(struct kunit *test)
{
	with_absent_server(5000);
	in->saved = (struct paxos_saved) {};
	in->retain = 1000;
	in->keep_copy = true;
	in->never_leads = true;
	in->peer[C].never_leads = true;
	in->voters = 3;
	use_eighths(4);
	KUNIT_EXPECT_EQ(test, next_step(), 4000);
	KUNIT_EXPECT_FALSE(test, paxos_trimming_copies_pile_up(in));
	in->voters = 2;
	KUNIT_EXPECT_EQ(test, next_step(), 0);
}

static void the_copies_outnumber_the_tolerated_failures(struct kunit *test)
{
	static const u64 durable[] = { 1500, 1700, 1600, 1400, 1300, 1200 };
	static const struct { u8 voters, servers; u64 bound; } shapes[] = {
		{ 3, 2, 1500 }, { 4, 3, 1600 }, { 5, 4, 1500 }, { 6, 5, 1500 }, { 7, 6, 1400 },
		{ 5, 2, 1500 }, { 7, 3, 1500 }, { 5, 1, 0 },
	};
	u32 i;

	with_absent_server(0);
	in->keep_copy = true;
	use_eighths(8);
	for (i = 0; i < ARRAY_SIZE(durable); i++) {
		in->peer[B + i] = in->peer[B];
		in->peer[B + i].durable = durable[i];
		in->peer[B + i].heard = true;
	}
	for (i = 0; i < ARRAY_SIZE(shapes); i++) {
		in->voters = shapes[i].voters;
		in->peers = 1 + shapes[i].servers;
		in->trim = 0;
		KUNIT_EXPECT_EQ(test, next_step(), shapes[i].bound);
		in->trim = 2000;
		KUNIT_EXPECT_EQ(test, paxos_trimming_single_copy(in), 2000 - shapes[i].bound);
	}
}

static void a_live_server_counts_only_for_what_it_has_written(struct kunit *test)
{
	with_absent_server(1000);
	use_eighths(6);
	in->peer[C].can_vote = true;
	KUNIT_EXPECT_EQ(test, next_step(), 1000);
	in->peer[B].member = false;
	KUNIT_EXPECT_EQ(test, next_step(), 1000);
}

static void a_voter_of_unknown_role_is_not_a_copy(struct kunit *test)
{
	with_absent_server(1500);
	use_eighths(6);
	in->voters = 4;
	in->peer[in->peers++] = in->peer[B];
	KUNIT_EXPECT_EQ(test, next_step(), 1500);
	in->peer[3].heard = true;
	KUNIT_EXPECT_EQ(test, next_step(), 2500);
}

static void a_raw_log_keeps_its_second_copy_too(struct kunit *test)
{
	with_absent_server(1500);
	in->saved = (struct paxos_saved) {};
	in->trim_requested = 4500;
	KUNIT_EXPECT_EQ(test, next_step(), 4500);
	in->never_leads = true;
	KUNIT_EXPECT_EQ(test, next_step(), 1500);
	in->trim_requested = 0;
	in->retain = 1000;
	KUNIT_EXPECT_EQ(test, next_step(), 1500);
	in->retain = 0;
	in->trim_requested = 4000;
	in->peer[in->peers++] = in->peer[B];
	KUNIT_EXPECT_EQ(test, next_step(), 4000);
	in->peer[3].never_leads = true;
	KUNIT_EXPECT_EQ(test, next_step(), 1500);
}

static void a_half_full_tie_breaker_asks_for_a_save(struct kunit *test)
{
	new_tie_breaker(0, 100);
	describe_even_log(in);
	KUNIT_EXPECT_EQ(test, paxos_trimming_wanted(in), 0);
	use_eighths(4);
	KUNIT_EXPECT_EQ(test, paxos_trimming_wanted(in), 2500);
	in->saved.slot[0] = 2500;
	KUNIT_EXPECT_EQ(test, paxos_trimming_wanted(in), 0);
}

static void claims_can_be_written_when_the_reserve_is_exhausted(struct kunit *test)
{
	struct paxos_super_claim claims[PAXOS_DISK_CLAIMS] = { { "app", cpu_to_le64(3) } };
	const struct paxos_super *copy;
	u64 left;
	u32 i;

	fill(test);
	left = disk_left(A);
	KUNIT_ASSERT_EQ(test, paxos_journal_set_claims(disks[A].journal, claims), 0);
	KUNIT_EXPECT_EQ(test, disk_left(A), left);
	for (i = 0; i < PAXOS_SUPER_COPIES; i++) {
		copy = (void *)(disks[A].memory + paxos_super_offset(i, DISK_SIZE));
		KUNIT_EXPECT_EQ(test, memcmp(copy->claim, claims, sizeof(claims)), 0);
	}
}

/* An earlier batch may be corrupt, which would cost the node its state at the next start. */
static void after_trimming_everything_replay_begins_at_the_table(struct kunit *test)
{
	struct lab *lab = lab_start(test, 3, paxos_bit(A));
	const struct paxos_super *super = paxos_journal_super(disks[A].journal);
	u64 ballot = voter_ballot(lab);

	voter_accept(lab, ballot, 1, "x");
	voter_chosen(lab, ballot, 1);
	disk_trim(lab, A, 1);
	voter_write(lab);
	KUNIT_EXPECT_EQ(test, le64_to_cpu(super->start_offset), le64_to_cpu(super->table_offset));
}

static struct kunit_case cases[] = {
	KUNIT_CASE(a_claim_that_barely_moves_causes_no_trim),
	KUNIT_CASE(a_huge_retain_does_not_overflow),
	KUNIT_CASE(an_exclusive_group_ignores_a_trim_that_a_peer_requests),
	KUNIT_CASE(an_exclusive_group_follows_its_checkpoints),
	KUNIT_CASE(repeated_skips_approach_the_end_but_pass_no_claim),
	KUNIT_CASE(after_catching_up_the_next_skip_is_minimal),
	KUNIT_CASE(a_failed_step_delays_the_next),
	KUNIT_CASE(a_tie_breaker_trims_for_space_and_spares_the_slower_server),
	KUNIT_CASE(a_tie_breaker_respects_its_own_claims),
	KUNIT_CASE(retain_and_a_requested_trim_keep_what_is_not_saved),
	KUNIT_CASE(only_a_node_that_never_leads_skips_to_a_saved_slot),
	KUNIT_CASE(the_second_copy_is_given_up_late_and_in_small_steps),
	KUNIT_CASE(a_setting_keeps_the_second_copy_in_a_full_journal),
	KUNIT_CASE(a_skip_keeps_the_second_copy_unless_the_others_are_far_ahead),
	KUNIT_CASE(kept_copies_are_reported_from_a_quarter_of_the_space),
	KUNIT_CASE(a_learner_gives_up_the_second_copy),
	KUNIT_CASE(a_fixed_leader_of_a_raw_log_stops_no_trim),
	KUNIT_CASE(the_copies_outnumber_the_tolerated_failures),
	KUNIT_CASE(a_live_server_counts_only_for_what_it_has_written),
	KUNIT_CASE(a_voter_of_unknown_role_is_not_a_copy),
	KUNIT_CASE(a_raw_log_keeps_its_second_copy_too),
	KUNIT_CASE(a_trim_for_space_ends_at_a_kept_table_near_the_middle),
	KUNIT_CASE(a_half_full_tie_breaker_asks_for_a_save),
	KUNIT_CASE(a_tie_breaker_with_a_low_journal_asks_for_everything),
	KUNIT_CASE(claims_can_be_written_when_the_reserve_is_exhausted),
	KUNIT_CASE(after_trimming_everything_replay_begins_at_the_table),
	KUNIT_CASE(a_low_journal_is_trimmed_only_for_a_new_value),
	{}
};

DISK_SUITE(retain, cases);
