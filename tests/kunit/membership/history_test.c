// SPDX-License-Identifier: GPL-2.0
/* Nodes with different histories (rule 16).  A leads. */
#include "../fixture.h"

static struct paxos_replica *replica(struct lab *lab, u8 node)
{
	return lab->node[node].replica;
}

/* @node learns @count slots that nobody else has chosen.  The first holds @text. */
static void learn_alone(struct lab *lab, u8 node, const char *text, u32 count)
{
	struct paxos_replica *r = replica(lab, node);
	struct paxos_message learnt = { .type = PAXOS_LEARNT };
	static struct paxos_item items[64];
	u32 i;

	for (; count; count -= i) {
		for (i = 0; i < ARRAY_SIZE(items) && i < count; i++, text = "")
			items[i] = item_of(r->commit + 1 + i, ballot_of(1, A), text);
		lab_say(lab, A, node, &learnt, items, i);
		lab_write(lab, node);
	}
}

/* C has the value "c" and @own slots in all, where A and B have "a" and @others slots. */
static struct lab *fork_c(struct kunit *test, u32 own, u32 others)
{
	struct lab *lab = lab_start_led(test);

	lab->serving = true;
	learn_alone(lab, C, "c", own);
	lab_power_cut(lab, C);
	lab_power_cut(lab, A);
	learn_alone(lab, B, "a", others);
	lab_restart(lab, A);
	lab_live(lab, 6000);
	KUNIT_ASSERT_EQ(test, log_find(lab, A, "a"), 1);
	lab_restart(lab, C);
	return lab;
}

static void expect_stopped(struct lab *lab, u8 node)
{
	const struct paxos_view *view = lab_view(lab, node);

	KUNIT_EXPECT_EQ(lab->test, view->state, PAXOS_STATE_SUSPENDED);
	KUNIT_EXPECT_EQ(lab->test, view->reason_code, PAXOS_REASON_HISTORY_DIFFERS);
	KUNIT_EXPECT_FALSE(lab->test, paxos_may_vote(replica(lab, node)));
}

static void only_c_stops(struct kunit *test, u32 own, u32 others)
{
	struct lab *lab = fork_c(test, own, others);
	u64 commit = replica(lab, A)->commit;

	lab_live(lab, 3000);
	expect_stopped(lab, C);
	/* Neither side has taken slots from the other. */
	KUNIT_EXPECT_EQ(test, replica(lab, C)->delivered, 1ull + own);
	KUNIT_EXPECT_EQ(test, replica(lab, B)->commit, commit);
	lab_propose(lab, B, "b", 1);
	lab_propose(lab, C, "x", 2);
	lab_event(lab, C, (struct paxos_event) { .type = PAXOS_EVENT_BARRIER, .cookie = 3 });
	lab_settle(lab);
	KUNIT_EXPECT_EQ(test, lab_answer(lab, B, 1)->outcome, PAXOS_OUTCOME_CHOSEN);
	KUNIT_EXPECT_EQ(test, lab_answer(lab, C, 2)->outcome, PAXOS_OUTCOME_WITHDRAWN);
	KUNIT_EXPECT_EQ(test, lab_answer(lab, C, 3)->outcome, PAXOS_OUTCOME_WITHDRAWN);
	KUNIT_EXPECT_EQ(test, lab_view(lab, B)->tolerance, 0);
	KUNIT_EXPECT_EQ(test, lab_view(lab, B)->peer[C].durable, 0ull);
	KUNIT_EXPECT_EQ(test, paxos_replica_reporters(replica(lab, B)), paxos_bit(A));
	KUNIT_EXPECT_EQ(test, lab->node[A].notice[PAXOS_NOTICE_OUTVOTED] +
			      lab->node[B].notice[PAXOS_NOTICE_OUTVOTED], 0);
}

static void a_node_that_is_behind_stops(struct kunit *test)
{
	only_c_stops(test, 1, 700);
}

static void a_node_that_is_ahead_stops(struct kunit *test)
{
	only_c_stops(test, 700, 1);
}

static void the_verdict_survives_restarts_and_trims(struct kunit *test)
{
	struct lab *lab = fork_c(test, 3, 1);

	lab_live(lab, 3000);
	lab_power_cut(lab, A);
	lab_power_cut(lab, B);
	lab_restart(lab, C);
	expect_stopped(lab, C);
	lab_trim(lab, C, replica(lab, C)->delivered, 1);
	lab_settle(lab);
	KUNIT_ASSERT_EQ(test, lab_answer(lab, C, 1)->outcome, PAXOS_OUTCOME_CHOSEN);
	KUNIT_ASSERT_EQ(test, lab->node[C].start.sequence, lab->node[C].table_place.sequence);
	lab_restart(lab, C);
	expect_stopped(lab, C);
}

static void a_salvage_ends_the_verdict(struct kunit *test)
{
	struct lab *lab = fork_c(test, 1, 1);

	lab_live(lab, 3000);
	lab_power_cut(lab, A);
	lab_power_cut(lab, B);
	lab->node[C].alone = replica(lab, C)->delivered + 1;
	lab_restart(lab, C);
	KUNIT_EXPECT_TRUE(test, paxos_may_vote(replica(lab, C)));
}

static void two_nodes_wait_for_the_third(struct kunit *test)
{
	struct lab *lab = fork_c(test, 1, 1);

	lab_power_cut(lab, B);
	lab_restart(lab, A);
	lab_live(lab, 3000);
	expect_stopped(lab, A);
	expect_stopped(lab, C);
	lab_restart(lab, B);
	lab_live(lab, 6000);
	KUNIT_EXPECT_EQ(test, lab_view(lab, A)->state, PAXOS_STATE_OK);
	expect_stopped(lab, C);
}

/* A follower has given a value its sequence number when C returns. */
static void a_node_that_resumes_leaves_no_gap_in_its_numbers(struct kunit *test)
{
	struct lab *lab = fork_c(test, 1, 1);
	u8 node = paxos_leads(replica(lab, A)) ? B : A, leader = A + B - node;

	lab_power_cut(lab, C);
	lab_power_cut(lab, leader);
	lab_propose(lab, node, "x", 1);
	lab_settle(lab);
	KUNIT_ASSERT_EQ(test, replica(lab, node)->pending.unanswered, 1);
	/* The leader has not confirmed the disputed slot, as happens briefly under load. */
	replica(lab, node)->peer[leader].commit = 0;
	lab_restart(lab, C);
	lab_live(lab, 3000);
	expect_stopped(lab, node);
	KUNIT_EXPECT_EQ(test, lab_answer(lab, node, 1)->outcome, PAXOS_OUTCOME_UNKNOWN);
	lab_restart(lab, leader);
	lab_live(lab, 6000);
	KUNIT_EXPECT_EQ(test, log_find(lab, node, "x"), 1);
}

/* C returns far behind A and B, which have lost their checksums of its slots. */
static struct lab *fork_far(struct kunit *test, u32 own)
{
	struct lab *lab;
	u8 node;

	lab_skip_in_guest(test);
	lab = fork_c(test, own, own + PAXOS_HISTORY_RECENT / 2 + 100);
	for (node = A; node <= B; node++) {
		memset(replica(lab, node)->history.recent, 0, sizeof(u32) * PAXOS_HISTORY_RECENT);
		memset(replica(lab, node)->history.early, 0, sizeof(u32) * PAXOS_HISTORY_RECENT);
		replica(lab, node)->history.milestone[1] = 0;
		replica(lab, node)->peer[C].history = (struct paxos_peer_history) {};
	}
	return lab;
}

static void trim(struct lab *lab, u8 node, u64 slot)
{
	lab_trim(lab, node, slot, 1);
	lab_write(lab, node);
}

static void expect_log_kept(struct lab *lab)
{
	u64 delivered = replica(lab, C)->delivered;

	lab_live(lab, 3000);
	KUNIT_EXPECT_EQ(lab->test, lab_view(lab, C)->snapshot, 0ull);
	lab_install(lab, C, delivered + 1000, 2);
	lab_live(lab, 3000);
	KUNIT_EXPECT_EQ(lab->test, replica(lab, C)->delivered, delivered);
}

/* So many no-ops follow that value that it has left the memory. */
static void a_node_far_behind_compares_its_last_value(struct kunit *test)
{
	struct lab *lab = fork_far(test, 1100);

	expect_log_kept(lab);
	KUNIT_EXPECT_TRUE(test, lab_view(lab, C)->diverged);
	KUNIT_EXPECT_EQ(test, lab_view(lab, C)->tolerance, 0);
}

/* The group is idle, so no ACCEPT shows C that it lacks slots.  C may learn one while it asks. */
static void expect_prompt_fetch(struct kunit *test, bool overtaken)
{
	struct paxos_message learn = { .type = PAXOS_LEARN, .slot = 2, .number = 1 };
	struct paxos_message learnt = { .type = PAXOS_LEARNT };
	struct paxos_item later = item_of(3, ballot_of(1, A), "b");
	struct lab *lab = lab_start_led(test);
	u32 ms;

	lab_skip_in_guest(test);
	lab->serving = true;
	lab_propose(lab, A, "a", 1);
	lab_live(lab, 1000);
	lab_power_cut(lab, C);
	lab_propose(lab, A, "b", 2);
	lab_live(lab, 100);
	later.entry.id = replica(lab, A)->history.value_id;
	lab_power_cut(lab, A);
	learn_alone(lab, B, "", PAXOS_HISTORY_RECENT / 2 + 100);
	lab_restart(lab, A);
	lab_live(lab, 6000);
	lab_restart(lab, C);
	lab->serving = false;
	for (ms = 0; !replica(lab, C)->fetch.through; ms += 10) {
		KUNIT_ASSERT_LT(test, ms, 3000u);
		lab_live(lab, 10);
	}
	if (overtaken)
		lab_say(lab, B, C, &learnt, &later, 1);
	lab->serving = true;
	lab_say(lab, C, lab_node_at(lab, C, replica(lab, C)->fetch.peer), &learn, NULL, 0);
	lab_settle(lab);
	KUNIT_EXPECT_GT(test, replica(lab, C)->commit, 3ull);
}

static void a_node_that_has_compared_fetches_at_once(struct kunit *test)
{
	expect_prompt_fetch(test, false);
}

static void so_does_one_whose_comparison_is_outdated(struct kunit *test)
{
	expect_prompt_fetch(test, true);
}

static void one_difference_prevents_a_snapshot_from_another_peer(struct kunit *test)
{
	struct lab *lab = fork_far(test, 1);

	trim(lab, A, 1000);
	expect_log_kept(lab);
}

static void one_difference_prevents_appending_uncompared_slots(struct kunit *test)
{
	struct lab *lab = fork_far(test, 1);

	trim(lab, A, 2);
	replica(lab, A)->snapshot.trimmed_us = 0;
	lab_tick(lab, A, 25);
	lab->cut[A] = paxos_bit(C);
	lab_live(lab, 3000);
	lab->cut[A] = 0;
	expect_log_kept(lab);
}

static void peers_that_were_rolled_back_supply_no_snapshot(struct kunit *test)
{
	struct lab *lab = fork_far(test, 1);
	u8 node;

	for (node = A; node <= B; node++) {
		trim(lab, node, 1000);
		paxos_mark_forgotten(replica(lab, node), C + 1);
	}
	expect_log_kept(lab);
}

static struct lab *start_five(struct kunit *test)
{
	struct lab *lab = lab_start(test, 5, 31);

	lab_skip_in_guest(test);
	lab_live(lab, 500);
	lab_elect(lab, A);
	lab_live(lab, 1000);
	return lab;
}

/* The followers know each other's commit index only from HELLOs. */
static void a_difference_in_the_newest_slot_stops_no_other_node(struct kunit *test)
{
	struct lab *lab = start_five(test);
	u8 node;

	learn_alone(lab, E, "c", 1);
	lab_power_cut(lab, E);
	lab_propose(lab, A, "a", 1);
	lab_settle(lab);
	lab_restart(lab, E);
	lab_live(lab, 6000);
	expect_stopped(lab, E);
	for (node = A; node < E; node++)
		KUNIT_EXPECT_EQ(test, lab->node[node].notice[PAXOS_NOTICE_OUTVOTED], 0);
}

static void a_node_that_has_diverged_stops_nobody(struct kunit *test)
{
	struct lab *lab = fork_c(test, 1, 1);

	lab_live(lab, 3000);
	lab_power_cut(lab, B);
	lab_restart(lab, A);
	lab_live(lab, 3000);
	KUNIT_EXPECT_EQ(test, lab_view(lab, A)->state, PAXOS_STATE_NO_QUORUM);
}

static void a_salvage_ends_a_verdict_that_names_a_later_slot(struct kunit *test)
{
	struct lab *lab = lab_start_led(test);
	struct paxos_replica *r = replica(lab, C);

	r->peer[A].history.reported = 300;
	r->peer[B].history.reported = 300;
	lab_tick(lab, C, 600);
	lab_write(lab, C);
	expect_stopped(lab, C);
	lab->node[C].alone = r->delivered + 1;
	lab_restart(lab, C);
	KUNIT_EXPECT_TRUE(test, paxos_may_vote(r));
}

/* Only @node has a FORMAT entry in the next slot.  The others have a no-op there. */
static void fork_at_format(struct lab *lab, u8 node, u64 nonce)
{
	struct paxos_item item = item_of(replica(lab, C)->commit + 1, ballot_of(1, A), "");
	struct paxos_message learnt = { .type = PAXOS_LEARNT };

	item.entry.type = PAXOS_ENTRY_FORMAT;
	item.entry.id.sequence = PAXOS_LOG_FORMAT_CHECKED;
	item.entry.id.nonce = nonce;
	lab_power_cut(lab, A);
	lab_say(lab, A, node, &learnt, &item, 1);
	lab_write(lab, node);
	learn_alone(lab, node == B ? C : B, "", 1);
	lab_power_cut(lab, C);
	lab_restart(lab, A);
	lab_live(lab, 6000);
	lab_restart(lab, C);
	lab_live(lab, 6000);
	expect_stopped(lab, C);
	KUNIT_EXPECT_EQ(lab->test, paxos_replica_log_format(replica(lab, C)),
			PAXOS_LOG_FORMAT_CHECKED);
}

static void the_widening_is_part_of_the_history(struct kunit *test)
{
	fork_at_format(lab_start_led(test), C, 1);
}

static void so_is_an_upgrade_that_the_majority_has_lost(struct kunit *test)
{
	fork_at_format(lab_start_format(test, PAXOS_LOG_FORMAT_CHECKED - 1), C, 0);
}

static void and_one_that_only_the_majority_has(struct kunit *test)
{
	fork_at_format(lab_start_format(test, PAXOS_LOG_FORMAT_CHECKED - 1), B, 0);
}

/* ---- no disk is restored, so no node may stop ---- */

static void propose_many(struct lab *lab, u32 count)
{
	struct paxos_event event = {
		.type = PAXOS_EVENT_PROPOSE,
		.now_us = lab->now_us,
		.value = { .data = (const u8 *)"v", .length = 1 },
	};
	u32 i;

	for (i = 1; i <= count; i++) {
		lab_widen_share(lab, A);
		if (i % 250 == 0 || !paxos_replica_step(replica(lab, A), &event, lab->node[A].fx)) {
			lab_event(lab, A, event);
			lab_settle(lab);
		}
	}
}

/* Deliver all messages, except the HELLOs that would tell A of the progress of C and D. */
static bool deliver_without_hellos(struct lab *lab)
{
	bool busy = false;
	u8 from, to;

	for (from = A; from <= D; from++) {
		if (lab->node[from].batch->urgent)
			lab_write(lab, from);
		if (from >= C && replica(lab, from)->commit > 1000)
			lab_drop(lab, from, A, PAXOS_HELLO);
		for (to = A; to <= D; to++)
			busy |= lab_deliver(lab, from, to, 0);
	}
	return busy;
}

/* D replaces B.  C and D fall far behind, so that the log waits at the old voters' last slot. */
static struct lab *replace_with_lagging_voters(struct kunit *test)
{
	struct lab *lab = lab_start_led(test);

	lab_skip_in_guest(test);
	lab_join(lab);
	lab_member(lab, A, PAXOS_MEMBER_ADD, D, 0, false, 1);
	lab_live(lab, 3000);
	lab->cut[C] = paxos_bit(A) | paxos_bit(B);
	lab->cut[D] = lab->cut[C];
	lab_member(lab, A, PAXOS_MEMBER_REPLACE, B, D, false, 2);
	lab_live(lab, 160);
	lab->cut[A] = paxos_bit(C) | paxos_bit(D);
	lab->cut[B] = lab->cut[A];
	lab->serving = false;
	propose_many(lab, 3500);
	lab->cut[C] = 0;
	lab->cut[D] = 0;
	lab_live(lab, 400);
	KUNIT_ASSERT_EQ(test, replica(lab, A)->commit + 1, paxos_newest_governs(replica(lab, A)));
	return lab;
}

static void a_restart_among_lagging_new_voters_is_no_difference(struct kunit *test)
{
	struct lab *lab = replace_with_lagging_voters(test);
	struct paxos_replica *r;
	u32 round;
	u8 node;

	lab_restart(lab, A);
	r = replica(lab, A);
	memset(lab->cut, 0, sizeof(lab->cut));
	lab_live(lab, 4000);
	lab->serving = true;
	for (round = 0; round < 100 && r->complete < r->table.newest.slot; round++) {
		for (node = A; node <= D; node++)
			lab_tick(lab, node, 2);
		while (deliver_without_hellos(lab))
			;
	}
	KUNIT_ASSERT_EQ(test, r->complete, r->table.newest.slot);
	lab_tick(lab, A, 25);
	lab_live(lab, 5000);
	KUNIT_EXPECT_TRUE(test, paxos_may_vote(r));
}

/* ---- which slots are compared ---- */

/* Advance the table of @r through @slot, with a checksum that depends on the slot and @salt. */
static void advance(struct paxos_replica *r, u64 slot, u64 salt)
{
	while (r->table.slot < slot) {
		r->table.history = paxos_mix(++r->table.slot + salt);
		paxos_history_note(r);
	}
}

/* Does A differ from C once it has the current sample of C? */
static bool differs(struct lab *lab)
{
	struct paxos_history_sample sample = paxos_history_own(replica(lab, C));

	paxos_history_on_hello(replica(lab, A), C, &sample, 0);
	paxos_history_update(replica(lab, A));
	return replica(lab, A)->history.differing;
}

static void distant_nodes_compare_a_milestone(struct kunit *test)
{
	struct lab *lab = lab_start_led(test);

	advance(replica(lab, A), 3 * PAXOS_HISTORY_RECENT, 0);
	advance(replica(lab, C), PAXOS_HISTORY_STEP + 5, 0);
	KUNIT_EXPECT_FALSE(test, differs(lab));
	advance(replica(lab, C), 2 * PAXOS_HISTORY_STEP + 5, 1);
	KUNIT_EXPECT_TRUE(test, differs(lab));
}

static void forgotten_checksums_prove_nothing(struct kunit *test)
{
	struct lab *lab = lab_start_led(test);
	struct paxos_replica *r = replica(lab, A);

	lab_skip_in_guest(test);
	advance(replica(lab, C), PAXOS_HISTORY_STEP + 5, 0);
	advance(r, PAXOS_HISTORY_STEP + 5 + PAXOS_HISTORY_RECENT, 0);
	KUNIT_EXPECT_FALSE(test, differs(lab));
	advance(r, PAXOS_HISTORY_STEP * (1 + PAXOS_HISTORY_MILESTONES), 0);
	KUNIT_EXPECT_FALSE(test, differs(lab));
	r->table.slot += 2 * PAXOS_HISTORY_STEP;
	paxos_history_jump(r);
	advance(replica(lab, C), r->table.slot - 5, 0);
	KUNIT_EXPECT_FALSE(test, differs(lab));
}

static void a_node_that_always_lags_compares_an_earlier_sample(struct kunit *test)
{
	struct lab *lab = lab_start_led(test);

	advance(replica(lab, C), 100, 1);
	KUNIT_EXPECT_FALSE(test, differs(lab));
	advance(replica(lab, C), 200, 1);
	KUNIT_EXPECT_FALSE(test, differs(lab));
	advance(replica(lab, C), 300, 1);
	advance(replica(lab, A), 150, 0);
	KUNIT_EXPECT_TRUE(test, differs(lab));
}

static void only_a_later_agreement_ends_a_difference(struct kunit *test)
{
	struct lab *lab = lab_start_led(test);

	advance(replica(lab, A), PAXOS_HISTORY_STEP + 5, 0);
	advance(replica(lab, C), PAXOS_HISTORY_STEP, 0);
	advance(replica(lab, C), PAXOS_HISTORY_STEP + 5, 1);
	KUNIT_EXPECT_TRUE(test, differs(lab));
	advance(replica(lab, C), PAXOS_HISTORY_STEP + 9, 0);
	KUNIT_EXPECT_TRUE(test, differs(lab));
	advance(replica(lab, A), PAXOS_HISTORY_STEP + 9, 0);
	KUNIT_EXPECT_FALSE(test, differs(lab));
}

/* Three replicas that have exchanged their HELLOs, for the cases that need no leader. */
static struct lab *start_idle(struct kunit *test)
{
	return lab_start(test, 3, 7);
}

/* @r installs a snapshot of @slot, whose checksum is the one that advance() gives for @salt. */
static void jump(struct paxos_replica *r, u64 slot, u64 salt)
{
	r->table.log_format = PAXOS_LOG_FORMAT_CHECKED;
	r->table.slot = slot;
	r->table.history = paxos_mix(slot + salt);
	paxos_history_jump(r);
}

static void a_snapshot_discards_the_milestones(struct kunit *test)
{
	const u64 same_index = PAXOS_HISTORY_STEP * (1 + PAXOS_HISTORY_MILESTONES);
	struct lab *lab = start_idle(test);

	jump(replica(lab, A), PAXOS_HISTORY_STEP, 0);
	jump(replica(lab, A), same_index + 2 * PAXOS_HISTORY_RECENT, 0);
	jump(replica(lab, C), same_index, 0);
	KUNIT_EXPECT_FALSE(test, differs(lab));
}

static void the_oldest_recent_checksum_is_the_last_to_be_compared(struct kunit *test)
{
	const u64 slot = PAXOS_HISTORY_RECENT + 5;
	struct lab *lab = start_idle(test);

	jump(replica(lab, A), slot, 0);
	advance(replica(lab, A), slot + PAXOS_HISTORY_RECENT, 0);
	jump(replica(lab, C), slot, 1);
	KUNIT_EXPECT_FALSE(test, differs(lab));
	jump(replica(lab, C), slot + 1, 1);
	KUNIT_EXPECT_TRUE(test, differs(lab));
}

static void the_first_slots_after_a_start_are_compared_at_any_distance(struct kunit *test)
{
	struct lab *lab = start_idle(test);

	jump(replica(lab, A), 5, 0);
	paxos_history_start(replica(lab, A));
	advance(replica(lab, A), 3 * PAXOS_HISTORY_RECENT, 0);
	jump(replica(lab, C), 6, 0);
	KUNIT_EXPECT_FALSE(test, differs(lab));
	jump(replica(lab, C), 7, 1);
	KUNIT_EXPECT_TRUE(test, differs(lab));
}

static void an_awaited_sample_is_compared_as_soon_as_its_slot_is_delivered(struct kunit *test)
{
	struct lab *lab = start_idle(test);
	struct paxos_replica *r = replica(lab, A);

	jump(r, 99, 0);
	jump(replica(lab, C), 100, 1);
	KUNIT_EXPECT_FALSE(test, differs(lab));
	advance(r, 100, 0);
	paxos_history_update(r);
	KUNIT_EXPECT_EQ(test, r->history.differing, paxos_bit(C));
}

static void a_repeated_sample_is_no_new_difference(struct kunit *test)
{
	struct lab *lab = start_idle(test);
	struct paxos_replica *r = replica(lab, A);
	u64 found_us = ++r->now_us;

	jump(r, 100, 0);
	jump(replica(lab, C), 100, 1);
	KUNIT_EXPECT_TRUE(test, differs(lab));
	KUNIT_EXPECT_TRUE(test, r->peer[C].hello_due);
	r->peer[C].hello_due = false;
	r->now_us++;
	KUNIT_EXPECT_TRUE(test, differs(lab));
	KUNIT_EXPECT_FALSE(test, r->peer[C].hello_due);
	KUNIT_EXPECT_EQ(test, r->history.disputed_us, found_us);
}

static void a_snapshot_of_the_disputed_slot_ends_the_difference(struct kunit *test)
{
	struct lab *lab = start_idle(test);

	jump(replica(lab, A), 100, 0);
	jump(replica(lab, C), 100, 1);
	KUNIT_EXPECT_TRUE(test, differs(lab));
	jump(replica(lab, C), 100, 0);
	KUNIT_EXPECT_FALSE(test, differs(lab));
}

static void a_difference_is_reported_to_that_peer_only(struct kunit *test)
{
	struct paxos_history_sample sample = { .slot = 100, .checksum = 1 };
	struct paxos_replica *r = replica(start_idle(test), C);

	jump(r, 100, 0);
	paxos_history_on_hello(r, A, &sample, 0);
	KUNIT_EXPECT_EQ(test, paxos_history_report(r, A), 100);
	KUNIT_EXPECT_EQ(test, paxos_history_report(r, B), 0);
	KUNIT_EXPECT_EQ(test, paxos_history_report(r, -1), 0);
}

static void an_index_beyond_the_members_never_differs(struct kunit *test)
{
	struct paxos_replica *r = replica(start_idle(test), A);

	r->peer[D].history.reported = 100;
	paxos_history_update(r);
	KUNIT_EXPECT_EQ(test, r->history.differing, 0);
}

static void a_node_that_is_outvoted_on_the_members_has_not_diverged(struct kunit *test)
{
	struct paxos_replica *r = replica(start_idle(test), A);

	r->crosscheck.outvoted = true;
	r->crosscheck.dissenters = paxos_bit(B) | paxos_bit(C);
	KUNIT_EXPECT_EQ(test, paxos_health_impairment(r), PAXOS_REASON_MEMBERSHIP_CONFLICT);
	r->history.disputing = paxos_bit(B);
	KUNIT_EXPECT_EQ(test, paxos_health_impairment(r), PAXOS_REASON_HISTORY_DIFFERS);
}

static void a_verdict_on_the_first_slot_after_a_salvage_stands(struct kunit *test)
{
	struct paxos_replica *r = replica(start_idle(test), A);

	r->settings.salvage_slot = 100;
	paxos_history_restore(r, 99);
	KUNIT_EXPECT_EQ(test, r->history.diverged, 0);
	paxos_history_restore(r, 100);
	KUNIT_EXPECT_EQ(test, r->history.diverged, 100);
}

/* A has restarted at @slot, and then hears that B and C choose slots far behind it. */
static struct paxos_replica *start_far_ahead(struct kunit *test, u64 slot)
{
	struct paxos_replica *r = replica(lab_start_led(test), A);

	advance(r, slot, 0);
	paxos_history_start(r);
	r->peer[B].leader_ballot = ballot_of(2, B);
	r->peer[C].leader_ballot = ballot_of(2, B);
	return r;
}

/* After a change of the voters, the majority that accepted the last slot may be gone. */
static void a_majority_far_behind_differs_until_the_members_change(struct kunit *test)
{
	struct paxos_replica *r = start_far_ahead(test, 2 * PAXOS_WIDE_AHEAD);

	r->table.newest.slot = r->table.slot + 1 - PAXOS_WINDOW;
	paxos_history_update(r);
	KUNIT_EXPECT_EQ(test, r->history.differing, 0);
	r->table.newest.slot--;
	paxos_history_update(r);
	KUNIT_EXPECT_EQ(test, r->history.differing, paxos_bit(B) | paxos_bit(C));
}

static void unheard_members_of_the_largest_group_do_not_differ(struct kunit *test)
{
	struct paxos_replica *r = start_far_ahead(test, 2 * PAXOS_WIDE_AHEAD);

	r->members = PAXOS_MEMBERS_MAX;
	paxos_history_update(r);
	r->members = 3;
	KUNIT_EXPECT_EQ(test, r->history.differing, paxos_bit(B) | paxos_bit(C));
}

#define FAR	(PAXOS_WIDE_AHEAD + 101)	/* just too far for a peer at slot 100 */

/* A has restarted at slot FAR, and B and C work at slot 100. */
static struct paxos_replica *start_just_too_far(struct kunit *test)
{
	struct paxos_replica *r = replica(start_idle(test), A);
	u8 node;

	jump(r, FAR, 0);
	paxos_history_start(r);
	for (node = B; node <= C; node++) {
		r->peer[node].leader_ballot = ballot_of(2, B);
		r->peer[node].config_digest.known = true;
		r->peer[node].config_digest.through = 100;
	}
	return r;
}

static u32 ignored(struct paxos_replica *r)
{
	paxos_history_update(r);
	return r->history.ignored;
}

static void only_a_majority_that_cannot_have_the_last_slot_proves_a_rollback(struct kunit *test)
{
	struct paxos_replica *r = start_just_too_far(test);

	r->peer[C].config_digest.through++;
	KUNIT_EXPECT_EQ(test, ignored(r), 0);
	r->peer[C].config_digest.through--;

	/* A peer that has lost its state is behind for that reason. */
	r->peer[C].forgotten = true;
	KUNIT_EXPECT_EQ(test, ignored(r), 0);
	r->peer[C].forgotten = false;

	r->table.log_format--;
	KUNIT_EXPECT_EQ(test, ignored(r), 0);
	r->table.log_format++;
	KUNIT_EXPECT_EQ(test, ignored(r), paxos_bit(B) | paxos_bit(C));
}

static void a_peer_far_behind_waits_an_election_timeout_for_the_unheard(struct kunit *test)
{
	struct paxos_replica *r = start_just_too_far(test);

	r->peer[C].config_digest.known = false;
	r->now_us += paxos_election_us(r) - 1;
	KUNIT_EXPECT_EQ(test, ignored(r), paxos_bit(B));
	KUNIT_EXPECT_EQ(test, r->history.differing, 0);
	r->now_us++;
	KUNIT_EXPECT_EQ(test, ignored(r), 0);
}

/* The checksum after @entry, which follows @noops no-ops. */
static u32 checksum_of(struct lab *lab, struct paxos_entry entry, u32 noops)
{
	struct paxos_entry noop = item_of(0, 0, "").entry;
	struct paxos_table *table = lab->node[A].table;
	u64 first;

	*table = replica(lab, A)->table;
	while (noops--)
		paxos_table_apply(table, &noop, &first);
	KUNIT_EXPECT_EQ(lab->test, paxos_table_apply(table, &entry, &first), PAXOS_ENTRY_VALUE);
	return table->history >> 32;
}

static void the_checksum_covers_the_slot_the_id_and_the_value(struct kunit *test)
{
	struct paxos_entry entry = item_of(0, 0, "a0").entry, other = entry;
	struct lab *lab = lab_start_led(test);
	u32 checksum = checksum_of(lab, entry, 0);

	KUNIT_EXPECT_NE(test, checksum_of(lab, entry, 1), checksum);
	KUNIT_EXPECT_NE(test, checksum_of(lab, item_of(0, 0, "a1").entry, 0), checksum);
	other.id.nonce++;
	KUNIT_EXPECT_NE(test, checksum_of(lab, other, 0), checksum);
	entry.id.sequence++;
	KUNIT_EXPECT_NE(test, checksum_of(lab, entry, 0), checksum);
}

static struct kunit_case cases[] = {
	KUNIT_CASE(a_node_that_is_behind_stops),
	KUNIT_CASE(a_node_that_is_ahead_stops),
	KUNIT_CASE(the_verdict_survives_restarts_and_trims),
	KUNIT_CASE(a_salvage_ends_the_verdict),
	KUNIT_CASE(two_nodes_wait_for_the_third),
	KUNIT_CASE(a_node_that_resumes_leaves_no_gap_in_its_numbers),
	KUNIT_CASE(a_node_far_behind_compares_its_last_value),
	KUNIT_CASE(a_node_that_has_compared_fetches_at_once),
	KUNIT_CASE(so_does_one_whose_comparison_is_outdated),
	KUNIT_CASE(one_difference_prevents_a_snapshot_from_another_peer),
	KUNIT_CASE(one_difference_prevents_appending_uncompared_slots),
	KUNIT_CASE(peers_that_were_rolled_back_supply_no_snapshot),
	KUNIT_CASE(a_difference_in_the_newest_slot_stops_no_other_node),
	KUNIT_CASE(a_node_that_has_diverged_stops_nobody),
	KUNIT_CASE(a_salvage_ends_a_verdict_that_names_a_later_slot),
	KUNIT_CASE(the_widening_is_part_of_the_history),
	KUNIT_CASE(so_is_an_upgrade_that_the_majority_has_lost),
	KUNIT_CASE(and_one_that_only_the_majority_has),
	KUNIT_CASE(a_restart_among_lagging_new_voters_is_no_difference),
	KUNIT_CASE(distant_nodes_compare_a_milestone),
	KUNIT_CASE(forgotten_checksums_prove_nothing),
	KUNIT_CASE(a_node_that_always_lags_compares_an_earlier_sample),
	KUNIT_CASE(only_a_later_agreement_ends_a_difference),
	KUNIT_CASE(a_snapshot_discards_the_milestones),
	KUNIT_CASE(the_oldest_recent_checksum_is_the_last_to_be_compared),
	KUNIT_CASE(the_first_slots_after_a_start_are_compared_at_any_distance),
	KUNIT_CASE(an_awaited_sample_is_compared_as_soon_as_its_slot_is_delivered),
	KUNIT_CASE(a_repeated_sample_is_no_new_difference),
	KUNIT_CASE(a_snapshot_of_the_disputed_slot_ends_the_difference),
	KUNIT_CASE(a_difference_is_reported_to_that_peer_only),
	KUNIT_CASE(an_index_beyond_the_members_never_differs),
	KUNIT_CASE(a_node_that_is_outvoted_on_the_members_has_not_diverged),
	KUNIT_CASE(a_verdict_on_the_first_slot_after_a_salvage_stands),
	KUNIT_CASE(a_majority_far_behind_differs_until_the_members_change),
	KUNIT_CASE(unheard_members_of_the_largest_group_do_not_differ),
	KUNIT_CASE(only_a_majority_that_cannot_have_the_last_slot_proves_a_rollback),
	KUNIT_CASE(a_peer_far_behind_waits_an_election_timeout_for_the_unheard),
	KUNIT_CASE(the_checksum_covers_the_slot_the_id_and_the_value),
	{}
};

LAB_SUITE(history, cases);
