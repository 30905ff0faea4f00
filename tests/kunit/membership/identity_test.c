// SPDX-License-Identifier: GPL-2.0
/* Log identity, founders on blank disks, and nodes that missed a membership change (rule 10). */
#include "../fixture.h"

static void change(struct lab *lab, u8 op, u8 which, u8 other)
{
	lab->node[A].answers = 0;
	lab_member(lab, A, op, which, other, false, 1);
	lab_live(lab, 1500);
	KUNIT_ASSERT_EQ(lab->test, lab_answer(lab, A, 1)->outcome, PAXOS_OUTCOME_CHOSEN);
}

static bool commits(struct lab *lab, u8 node, const char *text)
{
	lab_propose(lab, node, text, 2);
	lab_live(lab, 5000);
	return log_find(lab, node, text);
}

/* Cut the links between two sets of nodes. */
static void split(struct lab *lab, u32 one, u32 other)
{
	u8 i;

	for (i = 0; i < NODES_MAX; i++)
		lab->cut[i] |= (one & paxos_bit(i) ? other : 0) | (other & paxos_bit(i) ? one : 0);
}

static void heal(struct lab *lab)
{
	memset(lab->cut, 0, sizeof(lab->cut));
}

static struct lab *founded(struct kunit *test, u8 nodes)
{
	struct lab *lab = lab_start_fresh(test, nodes, paxos_bit(nodes) - 1);

	KUNIT_EXPECT_FALSE(test, lab_view(lab, A)->lineage.known);
	KUNIT_ASSERT_TRUE(test, commits(lab, A, "old"));
	return lab;
}

static void each_bootstrap_has_its_own_identity(struct kunit *test)
{
	struct lab *lab = founded(test, 1);
	struct paxos_lineage first = lab_view(lab, A)->lineage;

	KUNIT_EXPECT_TRUE(test, first.known);
	lab_format(lab, A, 1);
	KUNIT_EXPECT_TRUE(test, commits(lab, A, "new"));
	KUNIT_EXPECT_TRUE(test, memcmp(first.id, lab_view(lab, A)->lineage.id, 16));
}

static void the_identity_survives_a_trim_and_reaches_a_joiner(struct kunit *test)
{
	struct lab *lab = founded(test, 1);
	struct paxos_lineage first = lab_view(lab, A)->lineage;

	lab_trim(lab, A, 2, 3);
	lab_settle(lab);
	lab_restart(lab, A);
	lab_join(lab);
	lab_live(lab, 2500);
	KUNIT_EXPECT_EQ(test, lab_view(lab, B)->state, PAXOS_STATE_SNAPSHOT_NEEDED);
	KUNIT_EXPECT_FALSE(test, memcmp(first.id, lab_view(lab, B)->lineage.id, 16));
}

static void an_ancestor_has_the_identity_from_before_the_salvage(struct kunit *test)
{
	struct lab *lab = founded(test, 1);
	struct paxos_settings *settings = &lab->node[A].replica->settings;
	struct paxos_lineage first = lab_view(lab, A)->lineage;
	const struct paxos_lineage *now;

	memcpy(settings->ancestor[0].cluster, settings->cluster, 16);
	settings->ancestor[0].through = cpu_to_le64(2);
	settings->cluster[0]++;
	now = &lab_view(lab, A)->lineage;
	KUNIT_EXPECT_TRUE(test, memcmp(first.id, now->id, 16));
	KUNIT_EXPECT_EQ(test, now->ancestors, 1);
	KUNIT_EXPECT_FALSE(test, memcmp(first.id, now->ancestor[0].id, 16));
	KUNIT_EXPECT_EQ(test, now->ancestor[0].through, 2ull);
}

/* A founded the group alone and added B; now it has a blank disk and its original file. */
static struct lab *founded_again(struct kunit *test)
{
	struct lab *lab = founded(test, 1);

	change(lab, PAXOS_MEMBER_ADD, lab_join(lab), A);
	lab->node[A].no_address = ~0u;
	lab_format(lab, A, 1);
	return lab;
}

static void a_blank_founder_does_not_begin(struct kunit *test)
{
	struct lab *lab = founded_again(test);

	KUNIT_EXPECT_FALSE(test, commits(lab, A, "new"));
	lab_power_cut(lab, B);
	lab_restart(lab, A);
	KUNIT_EXPECT_FALSE(test, commits(lab, A, "new"));
	KUNIT_EXPECT_EQ(test, lab_view(lab, A)->state, PAXOS_STATE_UNCONFIRMED);
	KUNIT_EXPECT_EQ(test, lab_view(lab, A)->reason_code, PAXOS_REASON_ID_IN_USE);
}

static void a_blank_founder_stops_when_the_partition_heals(struct kunit *test)
{
	struct lab *lab = founded_again(test);

	lab->cut[B] = ~0u;
	KUNIT_EXPECT_TRUE(test, commits(lab, A, "fork"));
	/* HELLOs alone could be replays. */
	lab->cut[B] = 0;
	lab->cut[A] = ~0u;
	lab_live(lab, 500);
	KUNIT_EXPECT_TRUE(test, commits(lab, A, "more"));
	lab->cut[A] = 0;
	lab_live(lab, 500);
	KUNIT_EXPECT_FALSE(test, commits(lab, A, "late"));
	KUNIT_EXPECT_EQ(test, lab_view(lab, A)->state, PAXOS_STATE_SUSPENDED);
	lab_restart(lab, A);
	KUNIT_EXPECT_FALSE(test, commits(lab, A, "again"));
	KUNIT_EXPECT_EQ(test, lab_view(lab, A)->reason_code, PAXOS_REASON_ID_IN_USE);
}

static void a_newcomer_without_join_is_refused(struct kunit *test)
{
	struct lab *lab = founded(test, 1);

	lab_format(lab, lab_join(lab), 2);
	lab_member(lab, A, PAXOS_MEMBER_ADD, B, A, false, 1);
	lab_live(lab, 1000);
	KUNIT_EXPECT_EQ(test, lab_answer(lab, A, 1)->why, PAXOS_WHY_NOT_JOINING);
	KUNIT_EXPECT_TRUE(test, commits(lab, A, "meanwhile"));
	KUNIT_EXPECT_EQ(test, lab_view(lab, A)->reason_code, 0);
	KUNIT_EXPECT_EQ(test, lab_view(lab, B)->reason_code, PAXOS_REASON_JOIN_REQUIRED);
	lab_format(lab, B, 0);
	change(lab, PAXOS_MEMBER_ADD, B, A);
}

static void a_founder_with_a_wrong_voter_list_can_be_reformatted(struct kunit *test)
{
	struct lab *lab = lab_start_fresh(test, 3, 7);

	lab_power_cut(lab, C);
	lab_format(lab, A, 2);
	lab_drop(lab, A, B, 0);
	lab_live(lab, 1000);
	KUNIT_EXPECT_EQ(test, lab_view(lab, A)->reason_code, PAXOS_REASON_BOOTSTRAP_MISMATCH);
	lab_format(lab, B, 2);
	KUNIT_EXPECT_TRUE(test, commits(lab, A, "x"));
}

static void a_voter_that_missed_a_change_learns_from_the_new_voter(struct kunit *test)
{
	struct lab *lab = founded(test, 3);

	lab_power_cut(lab, B);
	lab->node[B].no_address = paxos_bit(D);
	KUNIT_ASSERT_TRUE(test, commits(lab, A, "before"));
	change(lab, PAXOS_MEMBER_ADD, lab_join(lab), A);
	change(lab, PAXOS_MEMBER_REPLACE, C, D);
	lab_power_cut(lab, A);
	lab_power_cut(lab, C);
	lab_restart(lab, B);
	KUNIT_EXPECT_TRUE(test, commits(lab, B, "after"));
}

static void a_joiner_does_not_combine_two_logs(struct kunit *test)
{
	struct lab *lab = founded_again(test);

	lab->cut[B] = paxos_bit(A);
	KUNIT_ASSERT_TRUE(test, commits(lab, A, "fork"));
	lab->node[A].no_address = paxos_bit(B);
	lab_join(lab);
	lab_live(lab, 3000);
	KUNIT_EXPECT_EQ(test, lab_view(lab, C)->delivered, 0ull);
	lab_power_cut(lab, A);
	lab_live(lab, 4000);
	KUNIT_EXPECT_EQ(test, log_find(lab, C, "old"), 1);
}

static void a_removal_from_another_log_has_no_effect(struct kunit *test)
{
	struct lab *lab = founded(test, 3);

	change(lab, PAXOS_MEMBER_REMOVE, B, A);
	lab->cut[C] = ~0u;
	lab_power_cut(lab, B);
	lab_format(lab, A, 2);
	lab_format(lab, B, 2);
	KUNIT_ASSERT_TRUE(test, commits(lab, A, "new"));
	lab->cut[C] = 0;
	lab_live(lab, 1000);
	KUNIT_EXPECT_EQ(test, lab_view(lab, B)->state, PAXOS_STATE_OK);
}

/* B had met an earlier disk of D, which was reformatted before it was added. */
static void a_missed_change_overrides_an_applicants_earlier_disk(struct kunit *test)
{
	struct lab *lab = founded(test, 3);

	lab_join(lab);
	lab_live(lab, 500);
	split(lab, paxos_bit(B), ~0u);
	lab_format(lab, D, 0);
	KUNIT_ASSERT_TRUE(test, commits(lab, A, "before"));
	change(lab, PAXOS_MEMBER_ADD, D, A);
	change(lab, PAXOS_MEMBER_REPLACE, C, D);
	lab_power_cut(lab, A);
	lab_power_cut(lab, C);
	heal(lab);
	KUNIT_EXPECT_TRUE(test, commits(lab, B, "after"));
}

/* A lost its disk and was bootstrapped with a file that already lists its replacement, D. */
static void a_blank_founder_does_not_mislead_a_joiner(struct kunit *test)
{
	struct lab *lab = founded(test, 3);

	lab->node[B].no_address = paxos_bit(D);
	lab->node[C].no_address = paxos_bit(D);
	lab_power_cut(lab, A);
	lab_join(lab);
	lab_format(lab, A, 4);
	KUNIT_ASSERT_TRUE(test, commits(lab, B, "before"));
	lab->node[B].no_address = 0;
	lab_member(lab, B, PAXOS_MEMBER_ADD, D, B, false, 1);
	lab_live(lab, 4000);
	KUNIT_EXPECT_EQ(test, lab_answer(lab, B, 1)->outcome, PAXOS_OUTCOME_CHOSEN);
	KUNIT_EXPECT_EQ(test, log_find(lab, D, "before"), 1);
}

static void another_log_does_not_outvote_a_joiner(struct kunit *test)
{
	struct lab *lab = founded(test, 2);

	split(lab, paxos_bit(A), paxos_bit(B));
	lab_format(lab, A, 1);
	KUNIT_ASSERT_TRUE(test, commits(lab, A, "fork"));
	lab_join(lab);
	lab_member(lab, A, PAXOS_MEMBER_ADD, C, A, false, 1);
	lab_live(lab, 1500);
	KUNIT_ASSERT_EQ(test, lab_view(lab, C)->delivered, 0ull);
	lab_power_cut(lab, A);
	lab_live(lab, 4000);
	KUNIT_EXPECT_EQ(test, log_find(lab, C, "old"), 1);
}

/* B and C run the first log, and D runs a second log.  Both add E, which has no slot yet. */
static struct lab *added_to_two_logs(struct kunit *test)
{
	u32 first = paxos_bit(B) | paxos_bit(C);
	struct lab *lab = founded(test, 3);

	lab_member(lab, A, PAXOS_MEMBER_REMOVE, A, A, false, 1);
	lab_live(lab, 3500);
	split(lab, first, ~first);
	lab_format(lab, A, 1);
	KUNIT_ASSERT_TRUE(test, commits(lab, A, "fork"));
	change(lab, PAXOS_MEMBER_ADD, lab_join(lab), A);
	change(lab, PAXOS_MEMBER_REPLACE, A, D);
	lab_power_cut(lab, A);
	lab_live(lab, 3000);
	heal(lab);
	split(lab, first, paxos_bit(D));
	lab_join(lab);
	lab_live(lab, 1000);
	lab_member(lab, B, PAXOS_MEMBER_ADD, E, B, false, 1);
	lab_member(lab, D, PAXOS_MEMBER_ADD, E, D, false, 1);
	lab_live(lab, 1500);
	KUNIT_ASSERT_EQ(test, lab_view(lab, E)->delivered, 0ull);
	return lab;
}

static void a_joiner_accepts_nothing_from_another_log(struct kunit *test)
{
	struct lab *lab = added_to_two_logs(test);
	u64 slot;

	/* The first log overtakes the second, and E installs a snapshot of it. */
	split(lab, paxos_bit(D) | paxos_bit(E), ~0u);
	lab_member(lab, B, PAXOS_MEMBER_MOVE, C, B, false, 1);
	lab_live(lab, 1500);
	lab_member(lab, B, PAXOS_MEMBER_MOVE, C, B, false, 1);
	lab_live(lab, 1500);
	slot = lab_view(lab, B)->delivered;
	KUNIT_ASSERT_LT(test, lab_view(lab, D)->delivered, slot);
	lab_trim(lab, B, slot, 3);
	lab_trim(lab, C, slot, 3);
	heal(lab);
	split(lab, paxos_bit(D), ~0u);
	lab_live(lab, 2000);
	lab_install(lab, E, slot, 4);
	lab_settle(lab);
	KUNIT_ASSERT_TRUE(test, paxos_may_vote(lab->node[E].replica));
	/* The second log's ACCEPTs arrive before its next HELLO. */
	while (lab->node[D].replica->commit < slot + 2) {
		lab_propose(lab, D, "foreign", 0);
		lab_write(lab, D);
		lab_tick(lab, D, 10);
		KUNIT_ASSERT_TRUE(test, lab_deliver(lab, D, E, PAXOS_ACCEPT));
	}
	KUNIT_EXPECT_EQ(test, lab_view(lab, E)->delivered, slot);
}

static void a_second_log_with_a_learner_listens_after_a_restart(struct kunit *test)
{
	struct lab *lab = test->priv;

	lab->mode = PAXOS_MODE_BASIC;
	founded_again(test);
	split(lab, paxos_bit(B), ~0u);
	KUNIT_ASSERT_TRUE(test, commits(lab, A, "fork"));
	lab->node[A].no_address = paxos_bit(B);
	change(lab, PAXOS_MEMBER_ADD, lab_join(lab), A);
	heal(lab);
	lab_restart(lab, A);
	KUNIT_EXPECT_FALSE(test, commits(lab, A, "again"));
}

/* A commits @count values, each from another client. */
static void fill(struct lab *lab, const char *text, u32 count)
{
	struct paxos_event event = {
		.type = PAXOS_EVENT_PROPOSE, .sequence = 1,
		.value = { .data = (const u8 *)text, .length = strlen(text) },
	};

	while (count--) {
		event.client = 1000 * text[0] + count;
		lab_event(lab, A, event);
	}
	lab_live(lab, 5000);
}

/* Like lab_settle().  A and C lose each other's HELLOs, and B serves C first. */
static void settle_without_hellos(struct lab *lab)
{
	for (int round = 0; round < 8; round++) {
		lab_write(lab, C);
		lab_drop(lab, C, A, PAXOS_HELLO);
		for (u8 peer = A; peer <= B; peer++) {
			while (lab_deliver(lab, C, peer, 0))
				;
			lab_drop(lab, A, C, lab->node[C].replica->delivered ? PAXOS_HELLO : 0);
			while (lab_deliver(lab, peer, C, 0))
				;
		}
	}
}

static void a_delayed_hello_does_not_combine_two_logs(struct kunit *test)
{
	struct lab *lab = lab_start_fresh(test, 1, 1);
	struct letter hello;

	fill(lab, "old", 255);
	lab_member(lab, A, PAXOS_MEMBER_ADD, lab_join(lab), A, false, 1);
	lab_live(lab, 4000);
	KUNIT_ASSERT_EQ(test, log_find(lab, B, "old"), 255);

	/* A is bootstrapped again, alone.  Its last HELLO to C before slot 1 is delayed. */
	lab->cut[A] = paxos_bit(B);
	lab->cut[B] = paxos_bit(A) | paxos_bit(C);
	lab->node[A].no_address = paxos_bit(B);
	lab_format(lab, A, 1);
	lab_join(lab);
	lab_live(lab, 500);
	lab->cut[A] = ~0u;
	while (!lab->node[A].replica->confirmed)
		lab_live(lab, 10);
	paxos_schedule_hellos(lab->node[A].replica);
	lab_tick(lab, A, 20);
	hello = *lab_take(lab, A, C, PAXOS_HELLO);
	paxos_buf_get(hello.buf);
	fill(lab, "foreign", 300);

	/* The joiner C meets both logs, and rightly follows neither. */
	lab->cut[A] = paxos_bit(B);
	lab->cut[B] = paxos_bit(A);
	lab_tick(lab, A, 250);
	lab_tick(lab, B, 0);
	lab_live(lab, 1500);
	KUNIT_ASSERT_EQ(test, lab_view(lab, C)->delivered, 0ull);

	/* The old HELLO arrives shortly before C asks B again, and the next ones are lost. */
	while (lab->now_us - lab->node[C].replica->install.sent_us < 900000 ||
	       lab_node_at(lab, C, lab->node[C].replica->install.peer) != A)
		lab_live(lab, 10);
	lab_again(lab, &hello);
	paxos_buf_put(hello.buf);
	for (int i = 0; i < 18; i++) {
		lab_tick(lab, C, 50);
		lab_tick(lab, B, 0);
		settle_without_hellos(lab);
	}
	KUNIT_EXPECT_FALSE_MSG(test, log_find(lab, C, "old") && log_find(lab, C, "foreign"),
			       "C delivered %u values of one log and %u of the other",
			       log_find(lab, C, "old"), log_find(lab, C, "foreign"));
}

static struct kunit_case cases[] = {
	KUNIT_CASE(each_bootstrap_has_its_own_identity),
	KUNIT_CASE(the_identity_survives_a_trim_and_reaches_a_joiner),
	KUNIT_CASE(an_ancestor_has_the_identity_from_before_the_salvage),
	KUNIT_CASE(a_blank_founder_does_not_begin),
	KUNIT_CASE(a_blank_founder_stops_when_the_partition_heals),
	KUNIT_CASE(a_newcomer_without_join_is_refused),
	KUNIT_CASE(a_founder_with_a_wrong_voter_list_can_be_reformatted),
	KUNIT_CASE(a_voter_that_missed_a_change_learns_from_the_new_voter),
	KUNIT_CASE(a_joiner_does_not_combine_two_logs),
	KUNIT_CASE(a_removal_from_another_log_has_no_effect),
	KUNIT_CASE(a_missed_change_overrides_an_applicants_earlier_disk),
	KUNIT_CASE(a_blank_founder_does_not_mislead_a_joiner),
	KUNIT_CASE(another_log_does_not_outvote_a_joiner),
	KUNIT_CASE(a_joiner_accepts_nothing_from_another_log),
	KUNIT_CASE(a_second_log_with_a_learner_listens_after_a_restart),
	KUNIT_CASE(a_delayed_hello_does_not_combine_two_logs),
	{}
};

LAB_SUITE(identity, cases);
