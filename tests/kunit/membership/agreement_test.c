// SPDX-License-Identifier: GPL-2.0
/* Agreement on who votes: a node whose table is wrong is told so by its peers (rule 13). */
#include "../fixture.h"

static struct paxos_config_digest says(u64 through, u64 newest, u64 older)
{
	return (struct paxos_config_digest) {
		.known = true, .voter = true, .through = through,
		.newest = newest, .older = older,
		.newest_csum = newest + 7, .older_csum = older + 7,
	};
}

static bool differ(struct paxos_config_digest a, struct paxos_config_digest b)
{
	u64 slot, same;
	bool result = paxos_config_digest_conflicts(&a, &b, &slot);

	/* Whoever asks. */
	return paxos_config_digest_conflicts(&b, &a, &same) == result &&
	       (!result || slot == same) &&
	       result;
}

static void who_knows_less_of_the_log_does_not_differ(struct kunit *test)
{
	KUNIT_EXPECT_FALSE(test, differ(says(10, 0, 0), says(10, 0, 0)));
	KUNIT_EXPECT_FALSE(test, differ(says(499, 0, 0), says(900, 500, 0)));
	KUNIT_EXPECT_FALSE(test, differ(says(500, 500, 0), says(2000, 1000, 500)));
	/* Two changes ago: who knows the newest cannot tell any more. */
	KUNIT_EXPECT_FALSE(test, differ(says(400, 0, 0), says(2000, 1000, 500)));
	KUNIT_EXPECT_FALSE(test, differ((struct paxos_config_digest) {}, says(2000, 1000, 500)));
}

static void who_lacks_a_configuration_differs(struct kunit *test)
{
	struct paxos_config_digest other = says(900, 500, 0);
	u64 slot;

	KUNIT_EXPECT_TRUE(test, differ(says(500, 0, 0), says(900, 500, 0)));
	KUNIT_EXPECT_TRUE(test, differ(says(2000, 0, 0), says(900, 500, 0)));
	KUNIT_EXPECT_TRUE(test, differ(says(600, 0, 0), says(2000, 1000, 500)));
	/* The same slot, and another configuration in it. */
	other.newest_csum++;
	KUNIT_EXPECT_TRUE(test, differ(says(600, 500, 0), other));
	KUNIT_EXPECT_TRUE(test,
			  paxos_config_digest_conflicts(&other, &(struct paxos_config_digest) {
		.known = true, .through = 600,
	}, &slot));
	KUNIT_EXPECT_EQ(test, slot, 500ull);
}

/* The change is asked for, and time passes. */
static void change(struct lab *lab, u8 op, u8 which, u8 other)
{
	const struct node *a = &lab->node[A];

	lab_member(lab, A, op, which, other, false, 7);
	lab_live(lab, 3000);
	KUNIT_ASSERT_NE(lab->test, a->answers, 0u);
	KUNIT_ASSERT_EQ(lab->test, a->answer[a->answers - 1].outcome, PAXOS_OUTCOME_CHOSEN);
}

/* The last CONFIG never reached the table of @which, as if it had not been there. */
static void lose_configuration(struct lab *lab, u8 which)
{
	struct paxos_replica *r = lab->node[which].replica;

	r->table.newest = r->table.older;
	r->complete = r->table.newest.slot;
	paxos_members_refresh(r);
}

static u8 state_of(struct lab *lab, u8 which)
{
	struct paxos_view *view = kvzalloc(sizeof(*view), GFP_KERNEL);
	u8 state;

	KUNIT_ASSERT_NOT_NULL(lab->test, view);
	paxos_replica_view(lab->node[which].replica, view);
	state = view->state;
	kvfree(view);
	return state;
}

static bool chooses(struct lab *lab, u8 node, const char *text)
{
	lab_propose(lab, node, text, 9);
	lab_live(lab, 3000);
	return log_find(lab, node, text) == 1;
}

/* A, B and D vote, in place of C: D took its place. */
static struct lab *replaced(struct kunit *test)
{
	struct lab *lab = lab_start(test, 3, 7);

	lab_elect(lab, A);
	lab_live(lab, 500);
	lab_join(lab);
	change(lab, PAXOS_MEMBER_ADD, D, A);
	change(lab, PAXOS_MEMBER_REPLACE, C, D);
	return lab;
}

/*
 * When it starts again, it would deliver by the same table all that its journal knows to be
 * chosen: so that is to be no more, whether it is fetched or was accepted before.
 */
static void expect_to_learn_nothing(struct lab *lab, u8 which)
{
	struct paxos_replica *r = lab->node[which].replica;
	struct paxos_slot *next = paxos_slot_alloc(r, r->delivered + 1);

	KUNIT_EXPECT_EQ(lab->test, r->commit, r->delivered);
	KUNIT_ASSERT_NOT_NULL(lab->test, next);
	KUNIT_EXPECT_FALSE(lab->test, next->chosen);
	next->ballot = ballot_of(50, B);
	next->entry = item_of(next->slot, next->ballot, "").entry;
	say_heartbeat(lab, B, which, next->ballot, next->slot);
	KUNIT_EXPECT_EQ(lab->test, r->commit, r->delivered);
}

/* It led, even: one of the others does from then on. */
static void who_is_outvoted_does_not_vote(struct kunit *test)
{
	struct lab *lab = replaced(test);
	struct paxos_replica *a = lab->node[A].replica;

	KUNIT_EXPECT_TRUE(test, paxos_leads(a));
	lose_configuration(lab, A);
	lab_live(lab, 5000);
	KUNIT_EXPECT_TRUE(test, a->crosscheck.outvoted);
	KUNIT_EXPECT_FALSE(test, paxos_leads(a));
	KUNIT_EXPECT_EQ(test, state_of(lab, A), PAXOS_STATE_SUSPENDED);
	KUNIT_EXPECT_EQ(test, lab->node[A].notice[PAXOS_NOTICE_OUTVOTED], 1);
	KUNIT_EXPECT_EQ(test, state_of(lab, B), PAXOS_STATE_OK);
	KUNIT_EXPECT_TRUE(test, chooses(lab, B, "x"));
	KUNIT_EXPECT_EQ(test, log_find(lab, D, "x"), 1);
	KUNIT_EXPECT_EQ(test, log_find(lab, A, "x"), 0);
	expect_to_learn_nothing(lab, A);
	/* It is not to lead. */
	lab_event(lab, B, (struct paxos_event) {
		.type = PAXOS_EVENT_TRANSFER, .cookie = 5, .node = A + 1,
	});
	KUNIT_EXPECT_EQ(test, lab->node[B].answer[lab->node[B].answers - 1].why, PAXOS_WHY_BEHIND);
	say_prepare(lab, B, A, ballot_of(99, B), a->commit + 1);
	lab_write(lab, A);
	KUNIT_EXPECT_EQ(test, lab_count(lab, A, B, PAXOS_PROMISE), 0);
}

/* As its status says, the way out is to replace it: the others can. */
static void who_is_outvoted_can_be_replaced(struct kunit *test)
{
	struct lab *lab = replaced(test);
	const struct node *b = &lab->node[B];

	lose_configuration(lab, A);
	lab_live(lab, 5000);
	KUNIT_ASSERT_TRUE(test, lab->node[A].replica->crosscheck.outvoted);
	lab_join(lab);
	lab_member(lab, B, PAXOS_MEMBER_ADD, E, A, false, 8);
	lab_live(lab, 3000);
	KUNIT_ASSERT_EQ(test, b->answers, 1);
	KUNIT_EXPECT_EQ(test, b->answer[0].outcome, PAXOS_OUTCOME_CHOSEN);
	lab_member(lab, B, PAXOS_MEMBER_REPLACE, A, E, false, 9);
	lab_live(lab, 3000);
	KUNIT_ASSERT_EQ(test, b->answers, 2);
	KUNIT_EXPECT_EQ(test, b->answer[1].outcome, PAXOS_OUTCOME_CHOSEN);
	lab_power_cut(lab, A);
	lab_power_cut(lab, D);
	KUNIT_EXPECT_TRUE(test, chooses(lab, E, "x"));
	KUNIT_EXPECT_EQ(test, b->replica->crosscheck.dissenters, 0u);
}

/* By its own table it needs nobody; one peer is enough to tell it. */
static void who_thinks_it_is_alone_does_not_vote(struct kunit *test)
{
	struct lab *lab = lab_start(test, 1, 1);
	struct paxos_replica *a = lab->node[A].replica;

	lab_live(lab, 3000);
	lab_join(lab);
	change(lab, PAXOS_MEMBER_ADD, B, A);
	change(lab, PAXOS_MEMBER_PROMOTE, B, A);
	KUNIT_EXPECT_EQ(test, paxos_count(a->newest.voters), 2);
	lose_configuration(lab, A);
	KUNIT_EXPECT_EQ(test, paxos_count(a->newest.voters), 1);
	lab_live(lab, 1000);
	KUNIT_EXPECT_TRUE(test, a->crosscheck.outvoted);
	KUNIT_EXPECT_FALSE(test, chooses(lab, A, "x"));
}

/* With one away nobody can tell who is right; when it is back, the others go on. */
static void in_doubt_nobody_votes(struct kunit *test)
{
	struct lab *lab = replaced(test);

	lab_power_cut(lab, D);
	lab_boot(lab, B);
	lose_configuration(lab, A);
	lab_live(lab, 5000);
	KUNIT_EXPECT_TRUE(test, lab->node[A].replica->crosscheck.outvoted);
	KUNIT_EXPECT_TRUE(test, lab->node[B].replica->crosscheck.outvoted);
	lab_propose(lab, B, "x", 8);
	lab_live(lab, 2000);
	KUNIT_EXPECT_EQ(test, log_find(lab, B, "x"), 0);
	lab_boot(lab, D);
	lab_live(lab, 5000);
	KUNIT_EXPECT_TRUE(test, lab->node[A].replica->crosscheck.outvoted);
	KUNIT_EXPECT_FALSE(test, lab->node[B].replica->crosscheck.outvoted);
	KUNIT_EXPECT_TRUE(test, chooses(lab, D, "y"));
	KUNIT_EXPECT_EQ(test, log_find(lab, B, "x"), 1);
}

/* A node that says nothing of it takes part as ever, and contradicts nobody. */
static void who_says_nothing_does_not_differ(struct kunit *test)
{
	struct lab *lab = lab_start(test, 3, 7);
	struct paxos_replica *r = lab->node[A].replica;
	u8 i;

	for (i = A; i <= C; i++)
		lab_hello(lab, i, A, lab->node[i].disk, lab->node[i].session,
			  lab->node[A].session, 7);
	KUNIT_EXPECT_FALSE(test, r->peer[B].config_digest.known);
	KUNIT_EXPECT_EQ(test, r->crosscheck.dissenters, 0u);
	lab_elect(lab, A);
	lab_live(lab, 1000);
	KUNIT_EXPECT_TRUE(test, r->peer[B].config_digest.known);
	KUNIT_EXPECT_TRUE(test, chooses(lab, A, "x"));
}

/*
 * Modules that do not know it take the first item for the sender's disk, and pass over
 * what else is said of the sender if it is not confirmed.
 */
static void it_is_said_as_older_modules_can_read_it(struct kunit *test)
{
	struct lab *lab = lab_start(test, 3, 7);
	struct paxos_cursor cursor = {};
	struct letter *letter;
	struct paxos_item item;
	u32 more = 0, summaries = 0;

	lab_drop(lab, B, A, 0);
	lab_tick(lab, B, 1000);
	letter = lab_take(lab, B, A, PAXOS_HELLO);
	KUNIT_ASSERT_NOT_NULL(test, letter);
	KUNIT_EXPECT_TRUE(test, paxos_message_next(&letter->message, &cursor, &item));
	KUNIT_EXPECT_EQ(test, item.slot, B + 1ull);
	KUNIT_EXPECT_FALSE(test, memcmp(item.watermark.disk, lab->node[B].disk, 16));
	while (paxos_message_next(&letter->message, &cursor, &item)) {
		more += item.slot == B + 1;
		/* The summary is an unconfirmed disk of the receiver. */
		if (item.slot == A + 1 && !item.watermark.known)
			summaries++;
		else
			KUNIT_EXPECT_EQ(test, item.watermark.known, item.slot != B + 1);
	}
	KUNIT_EXPECT_EQ(test, summaries, 1);
	KUNIT_EXPECT_EQ(test, more, 1);
}

static void a_peer_that_has_lost_its_state_contradicts_nobody(struct kunit *test)
{
	struct paxos_replica *r = lab_start(test, 3, paxos_bit(A))->node[A].replica;

	r->peer[B].config_digest = says(0, 0, 0);
	paxos_crosscheck_update(r);
	KUNIT_EXPECT_EQ(test, r->crosscheck.dissenters, paxos_bit(B));
	r->peer[B].forgotten = true;
	paxos_crosscheck_update(r);
	KUNIT_EXPECT_EQ(test, r->crosscheck.dissenters, 0u);
}

static struct kunit_case cases[] = {
	KUNIT_CASE(who_knows_less_of_the_log_does_not_differ),
	KUNIT_CASE(who_lacks_a_configuration_differs),
	KUNIT_CASE(who_is_outvoted_does_not_vote),
	KUNIT_CASE(who_is_outvoted_can_be_replaced),
	KUNIT_CASE(who_thinks_it_is_alone_does_not_vote),
	KUNIT_CASE(in_doubt_nobody_votes),
	KUNIT_CASE(who_says_nothing_does_not_differ),
	KUNIT_CASE(it_is_said_as_older_modules_can_read_it),
	KUNIT_CASE(a_peer_that_has_lost_its_state_contradicts_nobody),
	{}
};

LAB_SUITE(agreement, cases);
