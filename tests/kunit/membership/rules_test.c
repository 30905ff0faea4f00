// SPDX-License-Identifier: GPL-2.0
/* Versions of the log's rules: when they rise, and who stays out. */
#include "../../../include/paxos/version.h"
#include "../fixture.h"

/* ---- who raises them, and when ---- */

static u8 rules_of(struct lab *lab, u8 node)
{
	return lab->node[node].replica->table.log_format;
}

static void expect_rules(struct lab *lab, u8 rules)
{
	u8 node;

	for (node = 0; node < lab->nodes; node++)
		if (lab->node[node].real)
			KUNIT_EXPECT_EQ_MSG(lab->test, rules_of(lab, node), rules, "of node %u",
					    node + 1);
}

/* The others elect another leader than the one that there is. */
static void change_leaders(struct lab *lab)
{
	u8 node;

	for (node = 0; node < lab->nodes; node++)
		if (paxos_leads(lab->node[node].replica))
			lab->cut[node] = ~0u;
	lab_live(lab, 3000);
	memset(lab->cut, 0, sizeof(lab->cut));
	lab_live(lab, 3000);
}

static void a_ballot_begins_with_the_newest_rules(struct kunit *test)
{
	struct lab *lab = lab_start(test, 3, 7);

	lab_live(lab, 3000);
	expect_rules(lab, PAXOS_LOG_FORMAT);
	/* That took no slot more, and readers see the no-op that it is. */
	KUNIT_EXPECT_EQ(test, lab->node[A].replica->delivered, 1ull);
	KUNIT_EXPECT_EQ(test, lab->node[A].log[1].type, PAXOS_ENTRY_NOOP);
	/* They survive a restart, and are raised once only. */
	lab_power_cut(lab, A);
	lab_boot(lab, A);
	lab_live(lab, 3000);
	change_leaders(lab);
	expect_rules(lab, PAXOS_LOG_FORMAT);
	KUNIT_EXPECT_GT(test, lab->node[B].replica->delivered, 1ull);
	KUNIT_EXPECT_EQ(test, paxos_slot_at(lab->node[B].replica, 2)->entry.type,
			PAXOS_ENTRY_NOOP);
}

static void an_older_member_keeps_the_old_rules(struct kunit *test)
{
	struct lab *lab = test->priv;

	lab->log_format = PAXOS_LOG_FORMAT - 1;
	lab_start(test, 3, 3);
	lab_live(lab, 500);
	lab_elect(lab, A);
	lab_live(lab, 500);
	lab_propose(lab, A, "a", 1);
	lab_live(lab, 500);
	KUNIT_EXPECT_NE(test, log_find(lab, A, "a"), 0);
	expect_rules(lab, PAXOS_LOG_FORMAT - 1);
}

/* ---- what an older module cannot read ---- */

/*
 * To an older module the no-op that raises them is damage, and it would have forgotten all
 * that its disk promised.  So the disk bears the version as soon as the journal names it.
 */
static void the_disk_is_marked_before_the_rules_rise(struct kunit *test)
{
	struct lab *lab = lab_start(test, 3, paxos_bit(C));
	struct paxos_message m = { .type = PAXOS_ACCEPT, .ballot = ballot_of(1, A) };
	struct paxos_item item = {
		.slot = 1,
		.ballot = m.ballot,
		.entry = { .type = PAXOS_ENTRY_FORMAT, .id = { .origin = 1, .sequence = 2 } },
	};

	KUNIT_EXPECT_EQ(test, paxos_replica_log_format(lab->node[C].replica), 1);
	lab_say(lab, A, C, &m, &item, 1);
	KUNIT_EXPECT_EQ(test, paxos_replica_log_format(lab->node[C].replica), 2);
	lab_write(lab, C);
	lab_power_cut(lab, C);
	lab_boot(lab, C);
	KUNIT_EXPECT_EQ(test, rules_of(lab, C), 1);
	KUNIT_EXPECT_EQ(test, paxos_replica_log_format(lab->node[C].replica), 2);
}

static void rules_that_are_not_known_cannot_be_read(struct kunit *test)
{
	struct paxos_entry entry = { .type = PAXOS_ENTRY_FORMAT, .id.origin = 1 };
	struct paxos_entry_hdr head;
	u64 rules;

	for (rules = 0; rules < PAXOS_LOG_FORMAT + 3; rules++) {
		entry.id.sequence = rules;
		paxos_entry_encode((u8 *)&head, &entry);
		KUNIT_EXPECT_EQ_MSG(test, paxos_entry_decode(&entry, (u8 *)&head, sizeof(head),
							     NULL),
				    rules > 1 && rules <= PAXOS_LOG_FORMAT, "version %llu", rules);
	}
}

static void who_cannot_read_the_log_is_not_added(struct kunit *test)
{
	struct lab *lab = lab_start(test, 3, 7);
	u8 joiner;

	lab_live(lab, 3000);
	joiner = lab_join(lab);
	/* As if there were a version that it does not know. */
	lab->node[A].replica->table.log_format = PAXOS_LOG_FORMAT + 1;
	lab_member(lab, A, PAXOS_MEMBER_ADD, joiner, A, false, 7);
	lab_live(lab, 4000);
	KUNIT_ASSERT_EQ(test, lab->node[A].answers, 1);
	KUNIT_EXPECT_EQ(test, lab->node[A].answer[0].why, PAXOS_WHY_OLDER);
	lab->node[A].replica->table.log_format = PAXOS_LOG_FORMAT;
	lab_member(lab, A, PAXOS_MEMBER_ADD, joiner, A, false, 8);
	lab_live(lab, 4000);
	KUNIT_ASSERT_EQ(test, lab->node[A].answers, 2);
	KUNIT_EXPECT_EQ(test, lab->node[A].answer[1].outcome, PAXOS_OUTCOME_CHOSEN);
}

/* ---- finalizing ---- */

static const struct paxos_answer *finalize(struct lab *lab, u8 node)
{
	lab->node[node].answers = 0;
	lab_event(lab, node, (struct paxos_event) { .type = PAXOS_EVENT_FINALIZE, .cookie = 9 });
	lab_live(lab, 1500);
	return lab_answer(lab, node, 9);
}

static void an_existing_log_waits_for_finalization(struct kunit *test)
{
	struct lab *lab = lab_start_format(test, 1);
	u8 follower;

	change_leaders(lab);
	expect_rules(lab, 1);
	follower = paxos_leads(lab->node[A].replica) ? B : A;
	KUNIT_EXPECT_EQ(test, finalize(lab, follower)->outcome, PAXOS_OUTCOME_CHOSEN);
	expect_rules(lab, PAXOS_LOG_FORMAT);
	KUNIT_EXPECT_EQ(test, finalize(lab, C)->outcome, PAXOS_OUTCOME_CHOSEN);
	/* Its identity remains the cluster UUID, which existing snapshots carry. */
	KUNIT_EXPECT_FALSE(test, memcmp(lab_view(lab, A)->lineage.id,
					lab->node[A].ring.cluster, 16));
}

static void finalization_works_without_a_leader(struct kunit *test)
{
	struct lab *lab = test->priv;

	lab->mode = PAXOS_MODE_BASIC;
	KUNIT_EXPECT_EQ(test, finalize(lab_start_format(test, 1), B)->outcome,
			PAXOS_OUTCOME_CHOSEN);
	expect_rules(lab, PAXOS_LOG_FORMAT);
}

static void finalization_notices_a_member_that_just_stopped(struct kunit *test)
{
	struct lab *lab = lab_start_format(test, 1);

	lab_power_cut(lab, C);
	KUNIT_EXPECT_EQ(test, finalize(lab, A)->why, PAXOS_WHY_NO_ANSWER);
	KUNIT_EXPECT_EQ(test, lab_answer(lab, A, 9)->slot, C + 1ull);
	lab_restart(lab, C);
	lab_live(lab, 2000);
	expect_rules(lab, 1);
}

static void finalization_names_an_older_member(struct kunit *test)
{
	struct lab *lab = lab_start(test, 2, paxos_bit(A));

	lab_event(lab, A, (struct paxos_event) { .type = PAXOS_EVENT_FINALIZE, .cookie = 9 });
	lab_tick(lab, A, 10);
	lab->log_format = PAXOS_LOG_FORMAT - 1;
	lab_meet(lab);
	KUNIT_EXPECT_EQ(test, lab_answer(lab, A, 9)->why, PAXOS_WHY_OLDER);
	KUNIT_EXPECT_EQ(test, lab_answer(lab, A, 9)->slot, B + 1ull);
}

static void finalization_names_a_refused_member(struct kunit *test)
{
	struct lab *lab = lab_start(test, 2, paxos_bit(A));

	lab_event(lab, A, (struct paxos_event) { .type = PAXOS_EVENT_FINALIZE, .cookie = 9 });
	lab_tick(lab, A, 750);
	lab->version = PAXOS_VERSION_MIN_CODE - 1;
	lab_meet(lab);
	lab_tick(lab, A, 750);
	KUNIT_EXPECT_EQ(test, lab_answer(lab, A, 9)->why, PAXOS_WHY_OLDER);
	KUNIT_EXPECT_EQ(test, lab_view(lab, A)->peer[B].version, lab->version);
}

static void a_refused_module_is_not_added(struct kunit *test)
{
	struct lab *lab = lab_start_led(test);
	u8 joiner = lab_join(lab);

	lab_power_cut(lab, joiner);
	lab_member(lab, A, PAXOS_MEMBER_ADD, joiner, A, false, 7);
	lab->version = PAXOS_VERSION_MIN_CODE - 1;
	lab_hello(lab, joiner, A, lab->node[joiner].disk, lab->node[joiner].session,
		  lab->node[A].session, 0);
	lab_live(lab, 100);
	KUNIT_EXPECT_EQ(test, lab_answer(lab, A, 7)->why, PAXOS_WHY_OLDER);
}

static void finalization_waits_one_election_timeout_for_a_member(struct kunit *test)
{
	struct lab *lab = lab_start(test, 2, paxos_bit(A));

	lab_event(lab, A, (struct paxos_event) { .type = PAXOS_EVENT_FINALIZE, .cookie = 9 });
	lab_tick(lab, A, 999);
	KUNIT_EXPECT_EQ(test, lab->node[A].answers, 0);
	lab_tick(lab, A, 1);
	KUNIT_EXPECT_EQ(test, lab_answer(lab, A, 9)->why, PAXOS_WHY_NO_ANSWER);
}

/* Ask B to add C, whose HELLO has the version and format set in @lab.  Returns the reason. */
static u8 refusal_of_c(struct lab *lab, u64 cookie)
{
	lab_member(lab, B, PAXOS_MEMBER_ADD, C, A, false, cookie);
	lab_hello(lab, C, B, lab->node[C].disk, lab->node[C].session, lab->node[B].session, 0);
	lab_live(lab, 100);
	return lab_answer(lab, B, cookie)->why;
}

/* Indices are used in turn, so that of the first founder eventually goes to an applicant. */
static void an_applicant_with_the_first_index_is_checked_too(struct kunit *test)
{
	struct lab *lab = lab_start(test, 2, 3);

	lab_live(lab, 500);
	lab_elect(lab, B);
	lab_member(lab, B, PAXOS_MEMBER_REMOVE, A, A, true, 1);
	lab_live(lab, 1000);
	lab_power_cut(lab, A);
	lab->node[B].replica->next_index = PAXOS_MEMBERS_MAX;
	lab_power_cut(lab, lab_join(lab));
	KUNIT_ASSERT_EQ(test, lab_node_at(lab, B, 0), C);

	lab->version = PAXOS_VERSION_MIN_CODE - 1;
	KUNIT_EXPECT_EQ(test, refusal_of_c(lab, 2), PAXOS_WHY_OLDER);
	lab->version = 0;
	lab_format(lab, C, 3);
	lab_member(lab, B, PAXOS_MEMBER_ADD, C, A, false, 3);
	lab_live(lab, 1000);
	KUNIT_EXPECT_EQ(test, lab_answer(lab, B, 3)->why, PAXOS_WHY_NOT_JOINING);
	lab_format(lab, C, 0);
	lab_power_cut(lab, C);
	lab->log_format = PAXOS_LOG_FORMAT - 1;
	KUNIT_EXPECT_EQ(test, refusal_of_c(lab, 4), PAXOS_WHY_OLDER);
}

static struct kunit_case cases[] = {
	KUNIT_CASE(finalization_names_a_refused_member),
	KUNIT_CASE(a_refused_module_is_not_added),
	KUNIT_CASE(a_ballot_begins_with_the_newest_rules),
	KUNIT_CASE(an_older_member_keeps_the_old_rules),
	KUNIT_CASE(the_disk_is_marked_before_the_rules_rise),
	KUNIT_CASE(rules_that_are_not_known_cannot_be_read),
	KUNIT_CASE(who_cannot_read_the_log_is_not_added),
	KUNIT_CASE(an_existing_log_waits_for_finalization),
	KUNIT_CASE(finalization_works_without_a_leader),
	KUNIT_CASE(finalization_notices_a_member_that_just_stopped),
	KUNIT_CASE(finalization_names_an_older_member),
	KUNIT_CASE(finalization_waits_one_election_timeout_for_a_member),
	KUNIT_CASE(an_applicant_with_the_first_index_is_checked_too),
	{}
};

LAB_SUITE(rules, cases);
