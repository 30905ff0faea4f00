// SPDX-License-Identifier: GPL-2.0
/* Retain: what kmod/engine/retain.c asks for makes room. */
#include "disk.h"
#include "retain_group.h"

#define paxos_others_commit(view)		((view)->peer[B].commit)

/* A test can pretend that this many eighths of the space for values are used. */
static u32 eighths_used;

static bool journal_uses(const struct paxos_journal *journal, u32 eighths)
{
	return eighths_used >= eighths || paxos_journal_uses(journal, eighths);
}

#define paxos_journal_uses journal_uses
#define paxos_journal_fullness(journal) (eighths_used * 1000 / 8)

/* Most tests give their group no log. */
static u64 kept_table(const struct paxos_log *log, u64 slot)
{
	return log ? paxos_log_kept_table(log, slot) : 0;
}

#define paxos_log_kept_table kept_table

#include "../../../kmod/engine/retain.c"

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

static void a_log_that_trims_itself_makes_room_in_a_low_journal(struct kunit *test)
{
	struct lab *lab = fill(test);
	struct paxos_group group = {
		.lock.held = true, .journal = disks[A].journal, .phase = PAXOS_PHASE_RUNNING,
		.viewed = true, .retain.slots = 1000,
	};
	const struct paxos_view *view = &group.published.view;
	u64 through;

	paxos_replica_view(lab->node[A].replica, &group.published.view);
	paxos_retain_poll(&group);
	through = group.retain.request.through;
	KUNIT_ASSERT_TRUE(test, through);
	KUNIT_ASSERT_TRUE(test, paxos_journal_trim_worthwhile(group.journal, through,
							      through == view->durable));
	disk_trim(lab, A, through);
	voter_write(lab);
	KUNIT_EXPECT_TRUE(test, voter_barrier(lab));
}

static void a_trim_for_space_ends_at_a_kept_table_near_the_middle(struct kunit *test)
{
	struct lab *lab = bulk_start(test, 1, PAXOS_VALUE_MAX);
	struct paxos_group group = {
		.lock.held = true, .journal = disks[A].journal, .log = disks[A].log,
		.phase = PAXOS_PHASE_RUNNING, .viewed = true, .retain.slots = 1000000,
	};
	u64 kept;

	while (!paxos_log_kept_table(group.log, U64_MAX))
		bulk_write(lab, 1, true);
	kept = paxos_log_kept_table(group.log, U64_MAX);
	while (bulk.sent < 2 * kept + 10)
		bulk_write(lab, 1, true);
	paxos_replica_view(lab->node[A].replica, &group.published.view);
	paxos_retain_poll(&group);
	KUNIT_EXPECT_EQ(test, group.retain.request.through, kept);
}

static void a_tie_breaker_with_a_low_journal_asks_for_everything(struct kunit *test)
{
	struct lab *lab = fill(test);
	struct paxos_group group = {
		.journal = disks[A].journal, .retain.saved = { .servers = 1, .slot = { 4 } },
	};

	paxos_replica_view(lab->node[A].replica, &group.published.view);
	KUNIT_ASSERT_FALSE(test, paxos_journal_trim_worthwhile(group.journal, 4, false));
	KUNIT_EXPECT_EQ(test, paxos_retain_wanted(&group), 8);
	group.retain.saved.slot[0] = 8;
	KUNIT_EXPECT_EQ(test, paxos_retain_wanted(&group), 0);
}

/* Retain 1000, an empty journal, and a view in which 5000 slots are delivered. */
static struct paxos_group *new_group(struct kunit *test)
{
	static struct paxos_group group;

	lab_start(test, 3, paxos_bit(A));
	eighths_used = 0;
	group = (struct paxos_group) {
		.lock.held = true, .journal = disks[A].journal, .phase = PAXOS_PHASE_RUNNING,
		.viewed = true, .retain.slots = 1000, .election_ms = 1000,
		.published.view = { .commit = 5000, .durable = 5000, .delivered = 5000 },
	};
	return &group;
}

/* Complete the last request, and return the slot of the next; 0: there is none. */
static u64 next_request(struct paxos_group *group)
{
	retain_done(&group->retain.request);
	paxos_retain_poll(group);
	return group->retain.in_flight ? group->retain.request.through : 0;
}

static void fall_behind(struct paxos_view *view)
{
	view->state = PAXOS_STATE_SNAPSHOT_NEEDED;
	view->trim = 4000;
	view->snapshot = 9000;
	view->peer[B].commit = 10000;
}

static void a_claim_that_barely_moves_causes_no_trim(struct kunit *test)
{
	struct paxos_super_claim claim = { "app", cpu_to_le64(10) };
	struct paxos_group *group = new_group(test);

	group->claims.lowest = &claim;
	KUNIT_EXPECT_EQ(test, next_request(group), 0);
	KUNIT_EXPECT_TRUE(test, paxos_retain_blocker(group) == &claim);
	claim.slot = cpu_to_le64(2000);
	KUNIT_EXPECT_EQ(test, next_request(group), 2000);
	KUNIT_EXPECT_FALSE(test, paxos_retain_blocker(group));
}

static void a_huge_retain_does_not_overflow(struct kunit *test)
{
	struct paxos_group *group = new_group(test);

	group->retain.slots = U64_MAX / 9 * 8 + 8;
	KUNIT_EXPECT_EQ(test, next_request(group), 0);
}

static void an_exclusive_group_ignores_a_trim_that_a_peer_requests(struct kunit *test)
{
	struct paxos_group *group = new_group(test);

	group->retain.slots = 0;
	group->published.view.trim_requested = 4000;
	KUNIT_EXPECT_EQ(test, next_request(group), 4000);
	group->exclusive = true;
	KUNIT_EXPECT_EQ(test, next_request(group), 0);
}

static void an_exclusive_group_follows_its_checkpoints(struct kunit *test)
{
	struct paxos_group *group = new_group(test);

	group->exclusive = true;
	group->link.trim = 300;
	KUNIT_EXPECT_EQ(test, next_request(group), 300);
	KUNIT_EXPECT_EQ(test, group->retain.request.kind, PAXOS_KIND_TRIM);
	group->published.view.trim = 300;
	KUNIT_EXPECT_EQ(test, next_request(group), 0);
	group->link.skip = 9000;
	KUNIT_EXPECT_EQ(test, next_request(group), 9000);
	KUNIT_EXPECT_EQ(test, group->retain.request.kind, PAXOS_KIND_INSTALLED);
}

static void repeated_skips_approach_the_end_but_pass_no_claim(struct kunit *test)
{
	struct paxos_super_claim claim = { "app", cpu_to_le64(9800) };
	struct paxos_group *group = new_group(test);

	fall_behind(&group->published.view);
	group->claims.lowest = &claim;
	KUNIT_EXPECT_EQ(test, next_request(group), 9000);
	KUNIT_EXPECT_EQ(test, group->retain.request.kind, PAXOS_KIND_INSTALLED);
	KUNIT_EXPECT_EQ(test, next_request(group), 9500);
	KUNIT_EXPECT_EQ(test, next_request(group), 9750);
	KUNIT_EXPECT_EQ(test, next_request(group), 9800);
	group->now_us += 60 * USEC_PER_SEC;
	KUNIT_EXPECT_EQ(test, next_request(group), 9000);
	claim.slot = cpu_to_le64(8999);
	KUNIT_EXPECT_EQ(test, next_request(group), 0);
}

static void after_catching_up_the_next_skip_is_minimal(struct kunit *test)
{
	struct paxos_group *group = new_group(test);
	struct paxos_view *view = &group->published.view;

	fall_behind(view);
	KUNIT_ASSERT_EQ(test, next_request(group), 9000);
	view->state = PAXOS_STATE_OK;
	view->peer[B].commit = view->commit;
	KUNIT_ASSERT_EQ(test, next_request(group), 0);
	fall_behind(view);
	KUNIT_EXPECT_EQ(test, next_request(group), 9000);
}

static void only_a_request_past_the_slot_is_cancelled(struct kunit *test)
{
	struct paxos_group *group = new_group(test);

	fall_behind(&group->published.view);
	KUNIT_ASSERT_EQ(test, next_request(group), 9000);
	KUNIT_EXPECT_FALSE(test, paxos_retain_cancel(group, 9000));
	KUNIT_EXPECT_FALSE(test, group->retain.request.abandoned);
	KUNIT_EXPECT_TRUE(test, paxos_retain_cancel(group, 8999));
	KUNIT_EXPECT_TRUE(test, group->retain.request.abandoned);
}

/* A node without retain and without an application, whose two servers have saved these slots. */
static struct paxos_group *new_tie_breaker(struct kunit *test, u64 slow, u64 fast)
{
	struct paxos_group *group = new_group(test);

	group->retain.slots = 0;
	group->retain.saved = (struct paxos_saved) { .servers = 2, .slot = { fast, slow } };
	return group;
}

static void a_tie_breaker_trims_for_space_and_spares_the_slower_server(struct kunit *test)
{
	struct paxos_group *group = new_tie_breaker(test, 1000, 2000);
	u64 *slot = group->retain.saved.slot, saved;

	KUNIT_EXPECT_EQ(test, next_request(group), 0);
	eighths_used = 6;
	KUNIT_EXPECT_EQ(test, next_request(group), 1000);
	slot[1] = 10;
	KUNIT_EXPECT_EQ(test, next_request(group), 2000);
	KUNIT_EXPECT_FALSE(test, paxos_retain_unsaved(group, &saved));
	slot[0] = 5000;
	KUNIT_EXPECT_EQ(test, next_request(group), 2500);
	slot[0] = 20;
	KUNIT_EXPECT_EQ(test, next_request(group), 0);
	KUNIT_EXPECT_TRUE(test, paxos_retain_unsaved(group, &saved));
	KUNIT_EXPECT_EQ(test, saved, 20);
	group->retain.saved.servers = 0;
	KUNIT_EXPECT_EQ(test, next_request(group), 0);
	KUNIT_EXPECT_FALSE(test, paxos_retain_unsaved(group, &saved));
}

static void a_tie_breaker_respects_its_own_claims(struct kunit *test)
{
	struct paxos_super_claim claim = { "app", cpu_to_le64(700) };
	struct paxos_group *group = new_tie_breaker(test, 1000, 2000);

	eighths_used = 6;
	group->claims.lowest = &claim;
	KUNIT_EXPECT_EQ(test, next_request(group), 700);
}

static void retain_and_a_requested_trim_keep_what_is_not_saved(struct kunit *test)
{
	struct paxos_group *group = new_tie_breaker(test, 1500, 3000);

	group->published.view.trim_requested = 4500;
	KUNIT_EXPECT_EQ(test, next_request(group), 1500);
	group->published.view.trim_requested = 0;
	group->retain.slots = 1000;
	KUNIT_EXPECT_EQ(test, next_request(group), 1500);
	group->retain.saved = (struct paxos_saved) { .unknown = true };
	KUNIT_EXPECT_EQ(test, next_request(group), 0);
	group->retain.saved.unknown = false;
	KUNIT_EXPECT_EQ(test, next_request(group), 4000);
}

static void only_a_node_that_never_leads_skips_to_a_saved_slot(struct kunit *test)
{
	struct paxos_group *group = new_tie_breaker(test, 0, 9200);

	fall_behind(&group->published.view);
	KUNIT_EXPECT_EQ(test, next_request(group), 0);
	group->leadership.never = true;
	KUNIT_EXPECT_EQ(test, next_request(group), 9000);
	KUNIT_EXPECT_EQ(test, next_request(group), 9200);
	group->retain.saved.slot[0] = 8999;
	KUNIT_EXPECT_EQ(test, next_request(group), 0);
	group->retain.saved.servers = 0;
	KUNIT_EXPECT_EQ(test, next_request(group), 0);
}

/* Server B has saved everything.  Server C is down, and its log ends at @slot. */
static struct paxos_group *with_absent_server(struct kunit *test, u64 slot)
{
	struct paxos_group *group = new_tie_breaker(test, 0, 5000);
	struct paxos_view *view = &group->published.view;

	group->retain.saved.serving = paxos_bit(B) | paxos_bit(C);
	view->peers = 3;
	view->voter = true;
	view->peer[B] = (struct paxos_peer_view) { .member = true, .voter = true, .durable = 5000 };
	view->peer[C] = (struct paxos_peer_view) { .member = true, .voter = true, .durable = slot };
	return group;
}

static void the_second_copy_is_given_up_late_and_in_small_steps(struct kunit *test)
{
	struct paxos_group *group = with_absent_server(test, 1000);
	struct paxos_view *view = &group->published.view;

	eighths_used = 6;
	KUNIT_EXPECT_EQ(test, next_request(group), 1000);
	view->trim = 1000;
	KUNIT_EXPECT_EQ(test, next_request(group), 0);
	KUNIT_EXPECT_EQ(test, paxos_retain_single_copy(group), 0);
	eighths_used = 7;
	KUNIT_EXPECT_EQ(test, next_request(group), 1501);
	view->trim = 1501;
	KUNIT_EXPECT_EQ(test, paxos_retain_single_copy(group), 501);
	view->peer[C].can_vote = true;
	KUNIT_EXPECT_EQ(test, paxos_retain_single_copy(group), 0);
	view->peer[C].member = false;
	KUNIT_EXPECT_EQ(test, paxos_retain_single_copy(group), 1501);
}

static void a_setting_keeps_the_second_copy_in_a_full_journal(struct kunit *test)
{
	struct paxos_group *group = with_absent_server(test, 0);

	group->retain.keep_copy = true;
	eighths_used = 8;
	KUNIT_EXPECT_EQ(test, next_request(group), 0);
	KUNIT_EXPECT_TRUE(test, paxos_retain_keeps_copy(group));
	group->published.view.peer[C].member = false;
	KUNIT_EXPECT_EQ(test, next_request(group), 0);
	group->published.view.peer[C] = group->published.view.peer[B];
	KUNIT_EXPECT_EQ(test, next_request(group), 2500);
	KUNIT_EXPECT_FALSE(test, paxos_retain_keeps_copy(group));
}

static void kept_copies_are_reported_from_a_quarter_of_the_space(struct kunit *test)
{
	struct paxos_group *group = with_absent_server(test, 2501);
	struct paxos_view *view = &group->published.view;

	group->retain.keep_copy = true;
	eighths_used = 4;
	KUNIT_EXPECT_FALSE(test, paxos_retain_copies_pile_up(group));
	view->peer[C].durable = 2500;
	KUNIT_EXPECT_TRUE(test, paxos_retain_copies_pile_up(group));
	view->trim = 4000;
	eighths_used = 1;
	KUNIT_EXPECT_FALSE(test, paxos_retain_copies_pile_up(group));
	eighths_used = 2;
	KUNIT_EXPECT_TRUE(test, paxos_retain_copies_pile_up(group));
	view->peer[C].can_vote = true;
	KUNIT_EXPECT_FALSE(test, paxos_retain_copies_pile_up(group));
	view->peer[C].can_vote = false;
	group->retain.keep_copy = false;
	KUNIT_EXPECT_FALSE(test, paxos_retain_copies_pile_up(group));
}

static void a_learner_gives_up_the_second_copy(struct kunit *test)
{
	struct paxos_group *group = with_absent_server(test, 0);

	group->retain.keep_copy = true;
	group->published.view.voter = false;
	eighths_used = 7;
	KUNIT_EXPECT_EQ(test, next_request(group), 626);
	KUNIT_EXPECT_FALSE(test, paxos_retain_keeps_copy(group));
}

static void a_fixed_leader_of_a_raw_log_stops_no_trim(struct kunit *test)
{
	struct paxos_group *group = with_absent_server(test, 5000);
	struct paxos_view *view = &group->published.view;

	group->retain = (struct paxos_retain) { .slots = 1000, .keep_copy = true };
	group->leadership.never = true;
	view->peer[C].never_leads = true;
	view->voters = 3;
	eighths_used = 4;
	KUNIT_EXPECT_EQ(test, next_request(group), 4000);
	KUNIT_EXPECT_FALSE(test, paxos_retain_copies_pile_up(group));
	view->voters = 2;
	KUNIT_EXPECT_EQ(test, next_request(group), 0);
}

static void the_copies_outnumber_the_tolerated_failures(struct kunit *test)
{
	static const u64 durable[] = { 1500, 1700, 1600, 1400, 1300, 1200 };
	static const struct { u8 voters, servers; u64 bound; } shapes[] = {
		{ 3, 2, 1500 }, { 4, 3, 1600 }, { 5, 4, 1500 }, { 6, 5, 1500 }, { 7, 6, 1400 },
		{ 5, 2, 1500 }, { 7, 3, 1500 }, { 5, 1, 0 },
	};
	struct paxos_group *group = with_absent_server(test, 0);
	struct paxos_view *view = &group->published.view;
	u32 i;

	group->retain.keep_copy = true;
	eighths_used = 8;
	for (i = 0; i < ARRAY_SIZE(durable); i++) {
		view->peer[B + i] = view->peer[B];
		view->peer[B + i].durable = durable[i];
		view->peer[B + i].heard = true;
	}
	for (i = 0; i < ARRAY_SIZE(shapes); i++) {
		view->voters = shapes[i].voters;
		view->peers = 1 + shapes[i].servers;
		view->trim = 0;
		KUNIT_EXPECT_EQ(test, next_request(group), shapes[i].bound);
		view->trim = 2000;
		KUNIT_EXPECT_EQ(test, paxos_retain_single_copy(group), 2000 - shapes[i].bound);
	}
}

static void a_live_server_counts_only_for_what_it_has_written(struct kunit *test)
{
	struct paxos_group *group = with_absent_server(test, 1000);

	eighths_used = 6;
	group->published.view.peer[C].can_vote = true;
	KUNIT_EXPECT_EQ(test, next_request(group), 1000);
	group->published.view.peer[B].member = false;
	KUNIT_EXPECT_EQ(test, next_request(group), 1000);
}

static void a_voter_of_unknown_role_is_not_a_copy(struct kunit *test)
{
	struct paxos_group *group = with_absent_server(test, 1500);
	struct paxos_view *view = &group->published.view;

	eighths_used = 6;
	view->voters = 4;
	view->peer[view->peers++] = view->peer[B];
	KUNIT_EXPECT_EQ(test, next_request(group), 1500);
	view->peer[3].heard = true;
	KUNIT_EXPECT_EQ(test, next_request(group), 2500);
}

static void a_raw_log_keeps_its_second_copy_too(struct kunit *test)
{
	struct paxos_group *group = with_absent_server(test, 1500);
	struct paxos_view *view = &group->published.view;

	group->retain.saved = (struct paxos_saved) {};
	view->trim_requested = 4500;
	KUNIT_EXPECT_EQ(test, next_request(group), 4500);
	group->leadership.never = true;
	KUNIT_EXPECT_EQ(test, next_request(group), 1500);
	view->trim_requested = 0;
	group->retain.slots = 1000;
	KUNIT_EXPECT_EQ(test, next_request(group), 1500);
	view->peer[view->peers++] = view->peer[B];
	KUNIT_EXPECT_EQ(test, next_request(group), 4000);
	view->peer[3].never_leads = true;
	KUNIT_EXPECT_EQ(test, next_request(group), 1500);
}

static void a_half_full_tie_breaker_asks_for_a_save(struct kunit *test)
{
	struct paxos_group *group = new_tie_breaker(test, 0, 100);

	KUNIT_EXPECT_EQ(test, paxos_retain_wanted(group), 0);
	eighths_used = 4;
	KUNIT_EXPECT_EQ(test, paxos_retain_wanted(group), 2500);
	group->retain.saved.slot[0] = 2500;
	KUNIT_EXPECT_EQ(test, paxos_retain_wanted(group), 0);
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
	KUNIT_CASE(only_a_request_past_the_slot_is_cancelled),
	KUNIT_CASE(a_tie_breaker_trims_for_space_and_spares_the_slower_server),
	KUNIT_CASE(a_tie_breaker_respects_its_own_claims),
	KUNIT_CASE(retain_and_a_requested_trim_keep_what_is_not_saved),
	KUNIT_CASE(only_a_node_that_never_leads_skips_to_a_saved_slot),
	KUNIT_CASE(the_second_copy_is_given_up_late_and_in_small_steps),
	KUNIT_CASE(a_setting_keeps_the_second_copy_in_a_full_journal),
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
	KUNIT_CASE(a_log_that_trims_itself_makes_room_in_a_low_journal),
	{}
};

DISK_SUITE(retain, cases);
