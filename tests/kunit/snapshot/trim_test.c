// SPDX-License-Identifier: GPL-2.0
/*
 * The trim point, tables in the journal, beginning from a snapshot (rules 6, 8,
 * row 12).  C is the replica; A and B are puppets, if not said otherwise.
 */
#include "../script.h"

static struct lab *trimmer(struct kunit *test)
{
	return lab_start(test, 3, paxos_bit(C));
}

/* C learns slots through @last, from the last it has on: "a", "b", ... */
static void learn(struct lab *lab, u64 last)
{
	char text[2] = "a";
	u64 slot;

	for (slot = lab->node[C].replica->delivered + 1; slot <= last; slot++) {
		text[0] = 'a' + (slot - 1) % 26;
		say_learnt(lab, A, C, ballot_of(1, A), slot, text);
		lab_write(lab, C);
	}
	/* The commit index itself is durable with the next record. */
	lab_tick(lab, C, 600);
	lab_write(lab, C);
}

static const struct paxos_answer *last_answer(struct lab *lab, u8 node)
{
	const struct node *of = &lab->node[node];

	return &of->answer[(of->answers - 1) % ANSWERS_MAX];
}

static void expect_answer(struct lab *lab, u8 node, u64 cookie, enum paxos_outcome outcome,
			  u8 why, u64 slot)
{
	const struct paxos_answer *answer = last_answer(lab, node);

	KUNIT_ASSERT_NE(lab->test, lab->node[node].answers, 0);
	KUNIT_EXPECT_EQ(lab->test, answer->cookie, cookie);
	KUNIT_EXPECT_EQ(lab->test, answer->outcome, outcome);
	KUNIT_EXPECT_EQ(lab->test, answer->why, why);
	KUNIT_EXPECT_EQ(lab->test, answer->slot, slot);
}

/* Rule 6: what is not durably known to be chosen stays. */
static void no_more_is_trimmed_than_is_durably_chosen(struct kunit *test)
{
	struct lab *lab = trimmer(test);

	learn(lab, 5);
	say_learnt(lab, A, C, ballot_of(1, A), 6, "f");
	lab_trim(lab, C, 6, 1);
	expect_answer(lab, C, 1, PAXOS_OUTCOME_REFUSED, PAXOS_WHY_NOT_CHOSEN, 5);
	lab_trim(lab, C, 400, 2);
	expect_answer(lab, C, 2, PAXOS_OUTCOME_REFUSED, PAXOS_WHY_NOT_CHOSEN, 5);
	KUNIT_EXPECT_EQ(test, lab->node[C].replica->trim, 0ull);
}

/* While each write gathers the next, what the one before last held is durable. */
static void what_is_durable_moves_on_under_load(struct kunit *test)
{
	struct lab *lab = trimmer(test);
	u64 slot;

	say_learnt(lab, A, C, ballot_of(1, A), 1, "a");
	lab_write_begin(lab, C);
	for (slot = 2; slot <= 10; slot++) {
		say_learnt(lab, A, C, ballot_of(1, A), slot, "a");
		lab_write_end(lab, C);
		lab_write_begin(lab, C);
	}
	/* Batch k holds slot k, and that all below it are chosen; 9 are durable. */
	KUNIT_EXPECT_EQ(test, lab->node[C].replica->journal.commit.durable, 8ull);
	lab_trim(lab, C, 9, 1);
	expect_answer(lab, C, 1, PAXOS_OUTCOME_REFUSED, PAXOS_WHY_NOT_CHOSEN, 8);
	lab_trim(lab, C, 8, 2);
	KUNIT_EXPECT_EQ(test, lab->node[C].replica->trim, 8ull);
}

static void a_trim_is_answered_when_its_table_is_durable(struct kunit *test)
{
	struct lab *lab = trimmer(test);

	learn(lab, 5);
	lab_trim(lab, C, 3, 1);
	KUNIT_EXPECT_EQ(test, lab->node[C].answers, 0);
	KUNIT_EXPECT_EQ(test, lab->node[C].trimmed, 0ull);
	lab_write(lab, C);
	expect_answer(lab, C, 1, PAXOS_OUTCOME_CHOSEN, 0, 3);
	KUNIT_EXPECT_EQ(test, lab->node[C].trimmed, 3ull);
	/* It never goes back. */
	lab_trim(lab, C, 2, 2);
	expect_answer(lab, C, 2, PAXOS_OUTCOME_CHOSEN, 0, 3);
	KUNIT_EXPECT_EQ(test, lab->node[C].replica->trim, 3ull);
}

/* Room for it is kept, so that there is more afterwards. */
static void a_low_journal_can_be_trimmed(struct kunit *test)
{
	struct lab *lab = trimmer(test);

	learn(lab, 5);
	lab->node[C].fx->journal_full = true;
	lab->node[C].fx->journal_low = true;
	lab_trim(lab, C, 4, 1);
	lab_write(lab, C);
	expect_answer(lab, C, 1, PAXOS_OUTCOME_CHOSEN, PAXOS_WHY_NONE, 4);
	KUNIT_EXPECT_EQ(test, lab->node[C].trimmed, 4ull);
}

/* One table at a time is on its way to the disk; who gives up is told so. */
static void a_second_trim_waits_for_the_first(struct kunit *test)
{
	struct lab *lab = trimmer(test);

	learn(lab, 5);
	lab_trim(lab, C, 3, 1);
	lab_trim(lab, C, 4, 2);
	KUNIT_EXPECT_EQ(test, lab->node[C].answers, 1);
	expect_answer(lab, C, 1, PAXOS_OUTCOME_CHOSEN, 0, 3);
	lab_event(lab, C, (struct paxos_event) { .type = PAXOS_EVENT_CANCEL, .cookie = 2 });
	expect_answer(lab, C, 2, PAXOS_OUTCOME_UNKNOWN, 0, 0);
	lab_write(lab, C);
	KUNIT_EXPECT_EQ(test, lab->node[C].answers, 2);
	KUNIT_EXPECT_EQ(test, lab->node[C].trimmed, 4ull);
}

/* C trims through slot 3 of 5.  The end of that write is stepped, but no flush follows. */
static struct lab *trim_without_flush(struct kunit *test)
{
	struct paxos_event written = { .type = PAXOS_EVENT_WRITTEN };
	struct lab *lab = trimmer(test);
	struct node *node = &lab->node[C];

	learn(lab, 5);
	lab_trim(lab, C, 3, 1);
	lab_write_begin(lab, C);
	node->written = node->writing;
	written.lsn = node->written;
	written.now_us = lab->now_us;
	paxos_replica_step(node->replica, &written, node->fx);
	return lab;
}

/* The engine can step the end of one trim's write and the next trim without a flush between. */
static void consecutive_trims_each_free_space(struct kunit *test)
{
	struct lab *lab = trim_without_flush(test);
	struct node *node = &lab->node[C];

	lab_trim(lab, C, 4, 2);
	KUNIT_EXPECT_EQ(test, node->trimmed, 3ull);
	expect_answer(lab, C, 1, PAXOS_OUTCOME_CHOSEN, 0, 3);
	lab_write(lab, C);
	KUNIT_EXPECT_EQ(test, node->trimmed, 4ull);
}

/* The same holds if the table of a snapshot through @slot follows the trim. */
static void snapshot_follows_trim(struct kunit *test, u64 slot)
{
	struct lab *lab = trim_without_flush(test);
	struct node *node = &lab->node[C];

	*node->table = node->replica->table;
	node->table->slot = slot;
	if (slot > node->replica->delivered)
		paxos_trim_jump(node->replica, node->table, 2, node->fx);
	else
		paxos_trim_to_snapshot(node->replica, node->table, 2, node->fx);
	lab_tick(lab, C, 0);
	KUNIT_EXPECT_EQ(test, node->trimmed, 3ull);
	expect_answer(lab, C, 1, PAXOS_OUTCOME_CHOSEN, 0, 3);
	lab_write(lab, C);
	expect_answer(lab, C, 2, PAXOS_OUTCOME_CHOSEN, 0, slot);
}

static void a_jump_completes_the_previous_trim(struct kunit *test)
{
	snapshot_follows_trim(test, 20);
}

static void a_snapshot_of_delivered_slots_completes_the_previous_trim(struct kunit *test)
{
	snapshot_follows_trim(test, 5);
}

/* From the table that the superblock names, and from where what is above it begins. */
static void a_trimmed_node_starts_again(struct kunit *test)
{
	struct lab *lab = trimmer(test);
	struct paxos_replica *r = lab->node[C].replica;

	learn(lab, 5);
	lab_trim(lab, C, 3, 1);
	lab_write(lab, C);
	learn(lab, 7);
	lab_trim(lab, C, 6, 1);
	lab_write(lab, C);
	say_accept(lab, A, C, ballot_of(1, A), 9, "z", 0);
	lab_write(lab, C);
	lab_boot(lab, C);
	KUNIT_EXPECT_EQ(test, r->trim, 6ull);
	KUNIT_EXPECT_EQ(test, r->commit, 7ull);
	KUNIT_EXPECT_EQ(test, r->journal.commit.durable, 7ull);
	KUNIT_EXPECT_STREQ(test, log_text(lab, C, 6), "-");
	KUNIT_EXPECT_STREQ(test, log_text(lab, C, 7), "g");
	KUNIT_EXPECT_STREQ(test, accepted_text(lab, C, 9), "z");
	/* Rule 8: what was delivered before is known still. */
	say_learnt(lab, A, C, ballot_of(1, A), 8, "b");
	KUNIT_EXPECT_STREQ(test, log_text(lab, C, 8), "");
	learn(lab, 12);
	KUNIT_EXPECT_STREQ(test, log_text(lab, C, 12), "l");
}

/* The table is in the journal, but power went before the superblock named it. */
static void a_table_is_found_without_the_superblock(struct kunit *test)
{
	struct lab *lab = trimmer(test);
	struct node *node = &lab->node[C];

	learn(lab, 5);
	lab_trim(lab, C, 3, 1);
	lab_write(lab, C);
	learn(lab, 6);
	node->super_trim = 0;
	node->start.sequence = 0;
	node->trimmed = 0;
	lab_boot(lab, C);
	KUNIT_EXPECT_EQ(test, node->replica->trim, 3ull);
	KUNIT_EXPECT_EQ(test, node->replica->snapshot.base.slot, 3ull);
	KUNIT_EXPECT_EQ(test, node->replica->commit, 6ull);
	/* And the superblock is to name it now. */
	KUNIT_EXPECT_EQ(test, node->trimmed, 3ull);
}

/* A header says that there is a table; it is nowhere: something was lost (rule 7). */
static void a_lost_table_is_damage(struct kunit *test)
{
	struct lab *lab = trimmer(test);
	struct paxos_replica *r = lab->node[C].replica;
	const struct paxos_hard_state lower = { .trim = 2 }, higher = { .trim = 3 };

	r->restoring = true;
	KUNIT_EXPECT_TRUE(test, paxos_replica_restore(r, &higher));
	KUNIT_EXPECT_FALSE(test, paxos_replica_restore(r, &lower));
	KUNIT_EXPECT_FALSE(test, paxos_replica_start(r, lab->now_us));
	r->trim = 3;
	KUNIT_EXPECT_TRUE(test, paxos_replica_start(r, lab->now_us));
}

/* Row 12; rule 6: a refusal, not a promise. */
static void a_prepare_below_the_trim_point_is_refused(struct kunit *test)
{
	struct lab *lab = trimmer(test);
	struct paxos_replica *r = lab->node[C].replica;
	struct letter *letter;

	learn(lab, 5);
	lab_trim(lab, C, 3, 1);
	lab_write(lab, C);
	say_prepare(lab, B, C, ballot_of(7, B), 3);
	letter = lab_take(lab, C, B, PAXOS_TRIMMED);
	KUNIT_ASSERT_NOT_NULL(test, letter);
	KUNIT_EXPECT_EQ(test, letter->message.ballot, ballot_of(7, B));
	KUNIT_EXPECT_EQ(test, letter->message.slot, 3ull);
	KUNIT_EXPECT_EQ(test, r->acceptor.promised.value, 0ull);
	lab_write(lab, C);
	KUNIT_EXPECT_EQ(test, lab_count(lab, C, B, PAXOS_PROMISE), 0);
	say_prepare(lab, B, C, ballot_of(7, B), 4);
	lab_write(lab, C);
	KUNIT_EXPECT_EQ(test, lab_count(lab, C, B, PAXOS_PROMISE), 1);
}

/* Row 31: the answer that was frozen before the trim stays whole, and is the last. */
static void a_frozen_promise_does_not_change_by_a_trim(struct kunit *test)
{
	struct lab *lab = trimmer(test);
	struct letter *letter;

	learn(lab, 3);
	say_accept(lab, A, C, ballot_of(1, A), 4, "d", 3);
	say_prepare(lab, B, C, ballot_of(7, B), 1);
	lab_write(lab, C);
	letter = lab_take(lab, C, B, PAXOS_PROMISE);
	KUNIT_EXPECT_TRUE(test, letter_has(letter, 4, ballot_of(1, A), "d"));
	lab_tick(lab, C, 600);
	lab_write(lab, C);
	lab_trim(lab, C, 2, 1);
	lab_write(lab, C);
	say_prepare(lab, B, C, ballot_of(7, B), 1);
	lab_write(lab, C);
	KUNIT_EXPECT_EQ(test, lab_count(lab, C, B, PAXOS_PROMISE), 0);
	KUNIT_EXPECT_EQ(test, lab_count(lab, C, B, PAXOS_TRIMMED), 1);
}

/* Nobody leads who lacks slots that are gone where it asks. */
static void a_candidate_below_a_trim_point_gives_up(struct kunit *test)
{
	struct lab *lab = trimmer(test);
	struct paxos_message m = { .type = PAXOS_TRIMMED, .slot = 9, .commit = 9 };
	struct paxos_replica *r = lab->node[C].replica;

	learn(lab, 5);
	m.ballot = lab_campaign(lab, C);
	/* Of an earlier round. */
	m.ballot -= 1ull << 16;
	lab_say(lab, B, C, &m, NULL, 0);
	KUNIT_EXPECT_EQ(test, r->role, PAXOS_ROLE_CANDIDATE);
	m.ballot += 1ull << 16;
	lab_say(lab, B, C, &m, NULL, 0);
	/* With A it may have a majority yet. */
	KUNIT_EXPECT_EQ(test, r->role, PAXOS_ROLE_CANDIDATE);
	lab_say(lab, A, C, &m, NULL, 0);
	KUNIT_EXPECT_EQ(test, r->role, PAXOS_ROLE_FOLLOWER);
}

/* A late ACCEPT of what a leader chose long ago takes nobody down. */
static void a_leader_that_is_ahead_does_not_mind(struct kunit *test)
{
	struct lab *lab = trimmer(test);
	struct paxos_message m = { .type = PAXOS_TRIMMED, .slot = 2, .commit = 5 };

	learn(lab, 5);
	m.ballot = lab_elect(lab, C);
	lab_say(lab, B, C, &m, NULL, 0);
	KUNIT_EXPECT_EQ(test, lab->node[C].replica->role, PAXOS_ROLE_LEADER);
}

static void learn_below_the_trim_point_is_refused(struct kunit *test)
{
	struct lab *lab = trimmer(test);
	struct paxos_message m = { .type = PAXOS_LEARN, .slot = 1, .number = 5 };
	struct letter *letter;

	learn(lab, 500);
	lab_trim(lab, C, 400, 1);
	lab_write(lab, C);
	learn(lab, PAXOS_SLOTS + 10);
	lab_say(lab, B, C, &m, NULL, 0);
	letter = lab_take(lab, C, B, PAXOS_TRIMMED);
	KUNIT_ASSERT_NOT_NULL(test, letter);
	KUNIT_EXPECT_EQ(test, letter->message.slot, 400ull);
	KUNIT_EXPECT_EQ(test, letter->message.commit, PAXOS_SLOTS + 10ull);
	/* What is in memory still is served all the same. */
	m.slot = 399;
	lab_say(lab, B, C, &m, NULL, 0);
	KUNIT_EXPECT_EQ(test, lab_count(lab, C, B, PAXOS_LEARNT), 1);
	/* But for a value that is lost here: who asked would ask for it for ever. */
	paxos_slot_at(lab->node[C].replica, 398)->faulty = true;
	m.slot = 398;
	lab_say(lab, B, C, &m, NULL, 0);
	KUNIT_EXPECT_NOT_NULL(test, lab_take(lab, C, B, PAXOS_TRIMMED));
}

/* A user's trim speaks for all: they hear of it by what nobody asked for. */
static void a_trim_for_all_is_told(struct kunit *test)
{
	struct lab *lab = trimmer(test);
	struct letter *letter;

	learn(lab, 500);
	lab_trim(lab, C, 400, 1);
	lab_write(lab, C);
	lab_tick(lab, C, 100);
	KUNIT_EXPECT_EQ(test, lab_count(lab, C, B, PAXOS_TRIMMED), 0);
	paxos_replica_trim_all(lab->node[C].replica, 400, lab->now_us);
	lab_tick(lab, C, 100);
	letter = lab_take(lab, C, B, PAXOS_TRIMMED);
	KUNIT_ASSERT_NOT_NULL(test, letter);
	KUNIT_EXPECT_EQ(test, letter->message.ballot, 0ull);
	KUNIT_EXPECT_EQ(test, letter->message.slot, 400ull);
	KUNIT_EXPECT_EQ(test, letter->message.number, 400ull);
	/* Not for ever. */
	lab_tick(lab, C, 5000);
	lab_tick(lab, C, 100);
	while (lab_take(lab, C, B, PAXOS_TRIMMED))
		;
	lab_tick(lab, C, 5000);
	KUNIT_EXPECT_EQ(test, lab_count(lab, C, B, PAXOS_TRIMMED), 0);
}

static void a_trim_for_all_is_heard(struct kunit *test)
{
	struct lab *lab = trimmer(test);
	struct paxos_message m = {
		.type = PAXOS_TRIMMED, .slot = 400, .commit = 500, .number = 300,
	};
	static struct paxos_view view;

	learn(lab, 200);
	lab_say(lab, A, C, &m, NULL, 0);
	/* Nobody knows so much to be chosen. */
	m.number = 501;
	lab_say(lab, A, C, &m, NULL, 0);
	paxos_replica_view(lab->node[C].replica, &view);
	KUNIT_EXPECT_EQ(test, view.trim_requested, 300ull);
	KUNIT_EXPECT_EQ(test, view.trim, 0ull);
}

static void trimmed(struct lab *lab, u8 from, u64 point, u64 commit)
{
	struct paxos_message m = { .type = PAXOS_TRIMMED, .slot = point, .commit = commit };

	lab_say(lab, from, C, &m, NULL, 0);
}

/* Who lags asks those that have not trimmed what it needs. */
static void a_peer_that_trimmed_is_not_asked_again(struct kunit *test)
{
	struct lab *lab = trimmer(test);
	struct letter *letter;
	u32 i;

	learn(lab, 2);
	trimmed(lab, A, 0, 20);
	trimmed(lab, B, 10, 20);
	for (i = 0; i < 4; i++) {
		lab_tick(lab, C, 210);
		letter = lab_take(lab, C, A, PAXOS_LEARN);
		KUNIT_ASSERT_NOT_NULL(test, letter);
		KUNIT_EXPECT_EQ(test, letter->message.slot, 3ull);
		KUNIT_EXPECT_NULL(test, lab_take(lab, C, B, PAXOS_LEARN));
	}
	KUNIT_EXPECT_EQ(test, lab->node[C].replica->snapshot.needed, 0ull);
}

static struct paxos_view *view_of(struct lab *lab, u8 node)
{
	static struct paxos_view view;

	paxos_replica_view(lab->node[node].replica, &view);
	return &view;
}

static void a_node_behind_every_trim_point_says_so(struct kunit *test)
{
	struct lab *lab = trimmer(test);

	learn(lab, 2);
	trimmed(lab, A, 9, 20);
	trimmed(lab, B, 12, 20);
	lab_tick(lab, C, 100);
	KUNIT_EXPECT_EQ(test, lab->node[C].replica->snapshot.needed, 10ull);
	KUNIT_EXPECT_EQ(test, view_of(lab, C)->state, PAXOS_STATE_SNAPSHOT_NEEDED);
	KUNIT_EXPECT_EQ(test, view_of(lab, C)->snapshot, 9ull);
	KUNIT_EXPECT_NOT_NULL(test, strstr(view_of(lab, C)->reason, "through 9"));
	KUNIT_EXPECT_EQ(test, lab->node[C].notice[PAXOS_NOTICE_SNAPSHOT_NEEDED], 1);
	lab_tick(lab, C, 100);
	KUNIT_EXPECT_EQ(test, lab->node[C].notice[PAXOS_NOTICE_SNAPSHOT_NEEDED], 1);
	/* It got that far, and by then they have trimmed the rest: who waits for news hears it. */
	trimmed(lab, A, 15, 20);
	trimmed(lab, B, 16, 20);
	learn(lab, 9);
	KUNIT_EXPECT_EQ(test, lab->node[C].replica->snapshot.needed, 16ull);
	KUNIT_EXPECT_EQ(test, lab->node[C].notice[PAXOS_NOTICE_SNAPSHOT_NEEDED], 2);
}

/* For three seconds, A reports that it has all slots through @commit. */
static void hear_of_commit(struct lab *lab, u64 commit)
{
	u32 i;

	for (i = 0; i < 30; i++) {
		trimmed(lab, A, 0, commit);
		lab_tick(lab, C, 100);
		lab_write(lab, C);
	}
}

/* The entry of slot 9 keeps the later batches in the journal, so slot 3 never fits. */
static void a_full_journal_with_a_gap_needs_a_snapshot(struct kunit *test)
{
	struct lab *lab = trimmer(test);

	say_accept(lab, A, C, ballot_of(1, A), 9, "i", 0);
	learn(lab, 2);
	lab->node[C].fx->journal_full = true;
	/* A trim may still free space. */
	hear_of_commit(lab, 20);
	KUNIT_EXPECT_EQ(test, view_of(lab, C)->snapshot, 0ull);
	lab_trim(lab, C, 2, 1);
	lab_write(lab, C);
	lab_tick(lab, C, 100);
	KUNIT_EXPECT_EQ(test, view_of(lab, C)->snapshot, 0ull);
	hear_of_commit(lab, 20);
	KUNIT_EXPECT_EQ(test, view_of(lab, C)->state, PAXOS_STATE_SNAPSHOT_NEEDED);
	KUNIT_EXPECT_EQ(test, view_of(lab, C)->snapshot, 9ull);
	KUNIT_EXPECT_NOT_NULL(test, strstr(view_of(lab, C)->reason, "no space for slot 3"));
	KUNIT_EXPECT_EQ(test, lab->node[C].notice[PAXOS_NOTICE_SNAPSHOT_NEEDED], 1);
	lab->node[C].fx->journal_full = false;
	lab_tick(lab, C, 100);
	KUNIT_EXPECT_EQ(test, view_of(lab, C)->snapshot, 0ull);
}

static void a_full_journal_without_a_gap_needs_no_snapshot(struct kunit *test)
{
	struct lab *lab = trimmer(test);

	learn(lab, 2);
	lab_trim(lab, C, 2, 1);
	lab->node[C].fx->journal_full = true;
	hear_of_commit(lab, 20);
	KUNIT_EXPECT_EQ(test, view_of(lab, C)->snapshot, 0ull);
}

/* A's disk hangs for good: it talks, and gives nothing; B has trimmed what C lacks. */
static void who_talks_but_does_not_answer_has_no_old_slots(struct kunit *test)
{
	struct paxos_message talk = { .type = PAXOS_LEARN, .slot = 21, .commit = 20 };
	struct lab *lab = trimmer(test);
	u32 i;

	learn(lab, 2);
	trimmed(lab, A, 0, 20);
	trimmed(lab, B, 10, 20);
	for (i = 0; i < 30 && !lab->node[C].replica->snapshot.needed; i++) {
		lab_say(lab, A, C, &talk, NULL, 0);
		lab_say(lab, B, C, &talk, NULL, 0);
		lab_tick(lab, C, 100);
	}
	KUNIT_EXPECT_EQ(test, lab->node[C].replica->snapshot.needed, 11ull);
	/* It was only slow. */
	trimmed(lab, A, 0, 20);
	lab_tick(lab, C, 100);
	KUNIT_EXPECT_EQ(test, lab->node[C].replica->snapshot.needed, 0ull);
}

/* ---- beginning from a snapshot ---- */

/* A has chosen @last slots and trimmed through @trim; C heard nothing of it. */
static struct lab *ahead(struct kunit *test, u64 last, u64 trim)
{
	struct lab *lab = lab_start(test, 3, paxos_bit(A) | paxos_bit(C));
	u64 ballot = lab_elect(lab, A), slot;
	char text[2] = "a";

	lab->serving = true;
	for (slot = 2; slot <= last; slot++) {
		text[0] = 'a' + slot % 26;
		lab_propose(lab, A, text, slot);
		lab_write(lab, A);
		say_accepted(lab, B, A, ballot, slot - 1, 2);
	}
	lab_write(lab, A);
	say_accepted(lab, B, A, ballot, 1, last);
	KUNIT_EXPECT_EQ(test, lab->node[A].replica->commit, last);
	lab_tick(lab, A, 600);
	lab_write(lab, A);
	if (trim) {
		lab_trim(lab, A, trim, 1);
		lab_write(lab, A);
		KUNIT_EXPECT_EQ(test, lab->node[A].trimmed, trim);
	}
	lab_drop(lab, A, C, 0);
	lab_drop(lab, C, A, 0);
	lab_meet(lab);
	return lab;
}

/* C hears of A's commit index. */
static void meet_again(struct lab *lab, u64 commit)
{
	trimmed(lab, A, 0, commit);
}

static void pass(struct lab *lab, u8 from, u8 to, u8 type)
{
	while (lab_deliver(lab, from, to, type))
		;
}

static void a_snapshot_begins_with_the_table(struct kunit *test)
{
	struct lab *lab = ahead(test, 40, 30);
	struct paxos_replica *r = lab->node[C].replica;

	meet_again(lab, 40);
	lab_install(lab, C, 35, 9);
	KUNIT_EXPECT_EQ(test, lab_count(lab, C, A, PAXOS_TABLE_WANTED), 1);
	pass(lab, C, A, PAXOS_TABLE_WANTED);
	pass(lab, A, C, PAXOS_TABLE);
	KUNIT_EXPECT_EQ(test, r->delivered, 35ull);
	KUNIT_EXPECT_EQ(test, lab->node[C].skipped, 35ull);
	KUNIT_EXPECT_EQ(test, lab->node[C].answers, 0);
	lab_write(lab, C);
	expect_answer(lab, C, 9, PAXOS_OUTCOME_CHOSEN, 0, 35);
	KUNIT_EXPECT_EQ(test, lab->node[C].trimmed, 35ull);
	KUNIT_EXPECT_EQ(test, r->journal.commit.durable, 35ull);
	/* The very table that A has there. */
	KUNIT_EXPECT_TRUE(test, lab_table(lab, A, 35));
	KUNIT_EXPECT_EQ(test, paxos_table_encode(lab->node[A].table, lab->node[A].table_bytes),
			paxos_table_encode(&r->snapshot.base, lab->node[C].table_bytes));
	KUNIT_EXPECT_EQ(test, memcmp(lab->node[A].table_bytes, lab->node[C].table_bytes, 4096), 0);
	/* And the log goes on behind it. */
	meet_again(lab, 40);
	lab_tick(lab, C, 210);
	pass(lab, C, A, PAXOS_LEARN);
	pass(lab, A, C, PAXOS_LEARNT);
	KUNIT_EXPECT_EQ(test, r->commit, 40ull);
	KUNIT_EXPECT_STREQ(test, log_text(lab, C, 36), log_text(lab, A, 36));
	lab_write(lab, C);
	lab_boot(lab, C);
	KUNIT_EXPECT_EQ(test, r->trim, 35ull);
	KUNIT_EXPECT_GE(test, r->commit, 35ull);
}

/* Power goes before the superblock names it: the journal alone says so. */
static void a_jump_is_replayed_from_the_journal(struct kunit *test)
{
	struct lab *lab = ahead(test, 40, 30);
	struct paxos_replica *r = lab->node[C].replica;

	say_learnt(lab, B, C, ballot_of(1, B), 1, "q");
	lab_write(lab, C);
	meet_again(lab, 40);
	lab_install(lab, C, 35, 9);
	pass(lab, C, A, PAXOS_TABLE_WANTED);
	pass(lab, A, C, PAXOS_TABLE);
	say_accept(lab, A, C, ballot_of(90, A), 37, "y", 0);
	lab_write(lab, C);
	lab->node[C].super_trim = 0;
	lab->node[C].start.sequence = 0;
	lab->node[C].skipped = 0;
	lab_boot(lab, C);
	KUNIT_EXPECT_EQ(test, lab->node[C].skipped, 35ull);
	KUNIT_EXPECT_EQ(test, r->delivered, 35ull);
	KUNIT_EXPECT_EQ(test, r->trim, 35ull);
	KUNIT_EXPECT_STREQ(test, accepted_text(lab, C, 37), "y");
	KUNIT_EXPECT_STREQ(test, accepted_text(lab, C, 1), "-");
}

/* Rule 8 and rule 6: the promise stays, and so does what was accepted above. */
static void a_jump_takes_no_vote_back(struct kunit *test)
{
	struct lab *lab = ahead(test, 40, 0);
	struct paxos_replica *r = lab->node[C].replica;
	u64 ballot = ballot_of(90, B);
	struct letter *letter;

	say_accept(lab, B, C, ballot, 20, "u", 0);
	say_accept(lab, B, C, ballot, 41, "w", 0);
	lab_write(lab, C);
	meet_again(lab, 40);
	lab_install(lab, C, 35, 9);
	pass(lab, C, A, PAXOS_TABLE_WANTED);
	pass(lab, A, C, PAXOS_TABLE);
	lab_write(lab, C);
	KUNIT_EXPECT_EQ(test, r->delivered, 35ull);
	KUNIT_EXPECT_EQ(test, r->acceptor.promised.value, ballot);
	KUNIT_EXPECT_STREQ(test, accepted_text(lab, C, 41), "w");
	KUNIT_EXPECT_STREQ(test, accepted_text(lab, C, 20), "-");
	lab_drop(lab, C, B, 0);
	say_prepare(lab, B, C, ballot_of(91, B), 20);
	lab_write(lab, C);
	KUNIT_EXPECT_EQ(test, lab_count(lab, C, B, PAXOS_TRIMMED), 1);
	KUNIT_EXPECT_EQ(test, lab_count(lab, C, B, PAXOS_PROMISE), 0);
	say_prepare(lab, B, C, ballot_of(91, B), 36);
	lab_write(lab, C);
	letter = lab_take(lab, C, B, PAXOS_PROMISE);
	KUNIT_EXPECT_TRUE(test, letter_has(letter, 41, ballot, "w"));
	/* Nothing begins anew below. */
	say_accept(lab, B, C, ballot_of(92, B), 20, "n", 0);
	lab_write(lab, C);
	KUNIT_EXPECT_EQ(test, lab_count(lab, C, B, PAXOS_ACCEPTED), 0);
	KUNIT_EXPECT_STREQ(test, accepted_text(lab, C, 20), "-");
}

/* Rule 8: whole tables, exactly there, from who knows all through it to be chosen. */
static void no_other_table_takes_effect(struct kunit *test)
{
	struct lab *lab = ahead(test, 40, 0);
	struct paxos_replica *r = lab->node[C].replica;
	struct letter *letter;
	struct letter bad;

	meet_again(lab, 40);
	lab_install(lab, C, 35, 9);
	pass(lab, C, A, PAXOS_TABLE_WANTED);
	letter = lab_take(lab, A, C, PAXOS_TABLE);
	KUNIT_ASSERT_NOT_NULL(test, letter);
	bad = *letter;
	bad.message.commit = 34;
	lab_again(lab, &bad);
	bad = *letter;
	bad.message.slot = 34;
	lab_again(lab, &bad);
	bad = *letter;
	bad.message.index = 1;
	lab_again(lab, &bad);
	bad.message.count = 0xffff;
	lab_again(lab, &bad);
	KUNIT_EXPECT_EQ(test, r->delivered, 0ull);
	KUNIT_EXPECT_TRUE(test, r->install.active);
	/* One for a neighbouring slot, under this one's name. */
	KUNIT_EXPECT_TRUE(test, lab_table(lab, A, 34));
	lab_send(lab, A, C, PAXOS_TABLE, lab->scratch,
		 paxos_table_part(lab->node[A].table_bytes,
				  paxos_table_encode(lab->node[A].table,
						     lab->node[A].table_bytes),
				  35, 0, lab->scratch));
	pass(lab, A, C, PAXOS_TABLE);
	KUNIT_EXPECT_EQ(test, r->delivered, 0ull);
	KUNIT_EXPECT_TRUE(test, r->install.active);
}

/* A large table comes in pieces, in any order, some of them twice. */
static void a_table_comes_in_pieces(struct kunit *test)
{
	struct lab *lab = ahead(test, 40, 0);
	struct paxos_replica *r = lab->node[C].replica;
	struct node *node = &lab->node[A];
	u32 length, count, i;

	KUNIT_EXPECT_TRUE(test, lab_table(lab, A, 35));
	node->table->clients = PAXOS_CLIENTS_MAX;
	for (i = 0; i < PAXOS_CLIENTS_MAX; i++)
		node->table->client[i] = (struct paxos_client) {
			.client = 1000 + i, .newest = 8, .used = 1 + i, .slot = { 1 },
		};
	/* So many clients take so many slots. */
	node->table->slot = PAXOS_CLIENTS_MAX;
	length = paxos_table_encode(node->table, node->table_bytes);
	count = paxos_table_parts(length);
	KUNIT_EXPECT_EQ(test, count, 4);
	trimmed(lab, B, 0, 1000);
	lab_install(lab, C, PAXOS_CLIENTS_MAX, 9);
	for (i = 2 * count; i > 2; i--) {
		lab_send(lab, A, C, PAXOS_TABLE, lab->scratch,
			 paxos_table_part(node->table_bytes, length, PAXOS_CLIENTS_MAX,
					  i / 2 % count, lab->scratch));
		KUNIT_EXPECT_EQ(test, r->delivered, 0ull);
		pass(lab, A, C, PAXOS_TABLE);
	}
	KUNIT_EXPECT_EQ(test, r->delivered, (u64)PAXOS_CLIENTS_MAX);
	KUNIT_EXPECT_EQ(test, r->table.clients, PAXOS_CLIENTS_MAX);
}

/* The oldest that anybody serves is said. */
static void a_snapshot_below_every_trim_point_is_refused(struct kunit *test)
{
	struct lab *lab = ahead(test, 40, 30);
	struct paxos_message refusal = {
		.type = PAXOS_TABLE, .slot = 25, .commit = 50, .number = 28,
	};

	meet_again(lab, 40);
	trimmed(lab, B, 0, 50);
	lab_install(lab, C, 25, 9);
	if (lab_count(lab, C, A, PAXOS_TABLE_WANTED)) {
		pass(lab, C, A, PAXOS_TABLE_WANTED);
		pass(lab, A, C, PAXOS_TABLE);
		KUNIT_EXPECT_EQ(test, lab->node[C].answers, 0);
		lab_say(lab, B, C, &refusal, NULL, 0);
	} else {
		lab_say(lab, B, C, &refusal, NULL, 0);
		KUNIT_EXPECT_EQ(test, lab->node[C].answers, 0);
		pass(lab, C, A, PAXOS_TABLE_WANTED);
		pass(lab, A, C, PAXOS_TABLE);
	}
	expect_answer(lab, C, 9, PAXOS_OUTCOME_REFUSED, PAXOS_WHY_TRIMMED, 28);
	/* At 28, with the next that is asked. */
	lab_install(lab, C, 28, 10);
	KUNIT_EXPECT_EQ(test, lab_count(lab, C, B, PAXOS_TABLE_WANTED), 2);
	KUNIT_EXPECT_EQ(test, lab_count(lab, C, A, PAXOS_TABLE_WANTED), 0);
}

static void who_does_not_answer_is_not_waited_for(struct kunit *test)
{
	struct lab *lab = trimmer(test);
	u32 asked[2], i;

	for (i = 0; i < 4; i++) {
		trimmed(lab, A, 0, 50);
		trimmed(lab, B, 0, 50);
		if (!i)
			lab_install(lab, C, 25, 9);
		else
			lab_tick(lab, C, 1000);
	}
	asked[0] = lab_drop(lab, C, A, PAXOS_TABLE_WANTED);
	asked[1] = lab_drop(lab, C, B, PAXOS_TABLE_WANTED);
	KUNIT_EXPECT_EQ(test, asked[0], 2);
	KUNIT_EXPECT_EQ(test, asked[1], 2);
	lab_install(lab, C, 26, 10);
	expect_answer(lab, C, 10, PAXOS_OUTCOME_REFUSED, PAXOS_WHY_BUSY, 25);
	lab_event(lab, C, (struct paxos_event) { .type = PAXOS_EVENT_CANCEL, .cookie = 9 });
	expect_answer(lab, C, 9, PAXOS_OUTCOME_REFUSED, PAXOS_WHY_NO_PEER, 0);
	KUNIT_EXPECT_FALSE(test, lab->node[C].replica->install.active);
}

/* For @ms, peer @from reports @commit, and C gets no answer. */
static void expect_waiting(struct lab *lab, u8 from, u64 commit, u32 ms)
{
	for (; ms; ms -= 100) {
		KUNIT_EXPECT_EQ(lab->test, lab->node[C].answers, 0);
		trimmed(lab, from, 0, commit);
		lab_tick(lab, C, 100);
	}
}

static void a_snapshot_beyond_the_log_is_refused(struct kunit *test)
{
	struct lab *lab = trimmer(test);

	lab_tick(lab, C, 5000);
	lab_install(lab, C, 51, 9);
	expect_waiting(lab, A, 50, 1000);
	expect_answer(lab, C, 9, PAXOS_OUTCOME_REFUSED, PAXOS_WHY_NOT_CHOSEN, 0);
	KUNIT_EXPECT_FALSE(test, lab->node[C].replica->install.active);
}

static void a_refusal_of_a_snapshot_waits_for_room_among_the_answers(struct kunit *test)
{
	struct lab *lab = trimmer(test);
	struct node *node = &lab->node[C];

	lab_install(lab, C, 25, 9);
	paxos_peer_on_trim_report(node->replica, A, 30);
	node->fx->answers = PAXOS_ANSWERS_MAX;
	paxos_install_flush(node->replica, node->fx);
	KUNIT_EXPECT_EQ(test, node->fx->answers, PAXOS_ANSWERS_MAX);
	node->fx->answers = 0;
	lab_tick(lab, C, 0);
	expect_answer(lab, C, 9, PAXOS_OUTCOME_REFUSED, PAXOS_WHY_TRIMMED, 30);
}

static void a_snapshot_waits_for_an_absent_peer(struct kunit *test)
{
	struct lab *lab = trimmer(test);
	u32 i;

	lab_tick(lab, C, 5000);
	lab_install(lab, C, 50, 9);
	for (i = 0; i < 30; i++)
		lab_tick(lab, C, 100);
	trimmed(lab, B, 0, 50);
	expect_waiting(lab, A, 49, 3000);
	KUNIT_EXPECT_TRUE(test, lab->node[C].replica->install.active);
}

static void a_sole_member_refuses_a_snapshot_beyond_its_log(struct kunit *test)
{
	struct lab *lab = lab_start(test, 1, paxos_bit(A));

	lab_install(lab, A, 50, 9);
	lab_live(lab, 1100);
	KUNIT_EXPECT_EQ(test, lab_answer(lab, A, 9)->why, PAXOS_WHY_NOT_CHOSEN);
}

/* What the node has itself needs no table; below its own trim point there is none. */
static void a_snapshot_of_what_is_known_is_no_matter(struct kunit *test)
{
	struct lab *lab = trimmer(test);

	learn(lab, 9);
	lab_trim(lab, C, 5, 1);
	lab_write(lab, C);
	lab_install(lab, C, 7, 2);
	expect_answer(lab, C, 2, PAXOS_OUTCOME_CHOSEN, 0, 7);
	lab_install(lab, C, 4, 3);
	expect_answer(lab, C, 3, PAXOS_OUTCOME_REFUSED, PAXOS_WHY_TRIMMED, 5);
	lab_install(lab, C, PAXOS_SLOT_LIMIT + 1, 4);
	expect_answer(lab, C, 4, PAXOS_OUTCOME_REFUSED, PAXOS_WHY_NOT_CHOSEN, 9);
	KUNIT_EXPECT_EQ(test, lab->node[C].replica->delivered, 9ull);
}

/* Meanwhile the log came by itself. */
/* Said twice, it is not answered before the first one's table is durable (sim seed 57). */
static void a_snapshot_said_twice_is_answered_when_durable(struct kunit *test)
{
	struct lab *lab = trimmer(test);

	learn(lab, 9);
	lab_trim(lab, C, 5, 1);
	lab_install(lab, C, 5, 2);
	KUNIT_EXPECT_EQ(test, lab->node[C].answers, 2);
	KUNIT_EXPECT_EQ(test, lab->node[C].answer[0].cookie, 1ull);
	expect_answer(lab, C, 2, PAXOS_OUTCOME_CHOSEN, 0, 5);
}

static void a_snapshot_that_is_overtaken_is_done(struct kunit *test)
{
	struct lab *lab = trimmer(test);

	lab_install(lab, C, 4, 2);
	learn(lab, 3);
	KUNIT_EXPECT_EQ(test, lab->node[C].answers, 0);
	learn(lab, 4);
	expect_answer(lab, C, 2, PAXOS_OUTCOME_CHOSEN, 0, 4);
}

/* Rule 8: a peer serves no table that it could not make, and none of the future. */
static void a_table_is_served_only_from_what_is_delivered(struct kunit *test)
{
	struct lab *lab = trimmer(test);
	struct paxos_message m = { .type = PAXOS_TABLE_WANTED, .slot = 6 };
	struct letter *letter;

	learn(lab, 5);
	lab_say(lab, B, C, &m, NULL, 0);
	KUNIT_EXPECT_EQ(test, lab->node[C].serves, 0);
	m.slot = 4;
	lab_say(lab, B, C, &m, NULL, 0);
	KUNIT_EXPECT_EQ(test, lab->node[C].serves, 1);
	lab_trim(lab, C, 5, 1);
	lab_write(lab, C);
	lab_say(lab, B, C, &m, NULL, 0);
	KUNIT_EXPECT_EQ(test, lab->node[C].serves, 1);
	letter = lab_take(lab, C, B, PAXOS_TABLE);
	KUNIT_ASSERT_NOT_NULL(test, letter);
	KUNIT_EXPECT_EQ(test, letter->message.count, 0);
	KUNIT_EXPECT_EQ(test, letter->message.number, 5ull);
}

/* Rule 11: a caller whose proposal lies below the snapshot is told what is known. */
static void proposals_below_a_snapshot_are_unknown(struct kunit *test)
{
	struct lab *lab = ahead(test, 40, 0);
	struct paxos_replica *r = lab->node[C].replica;

	say_heartbeat(lab, B, C, ballot_of(90, B), 0);
	lab_propose(lab, C, "mine", 5);
	KUNIT_EXPECT_EQ(test, lab_count(lab, C, B, PAXOS_FORWARD), 1);
	/* As if A's log had it. */
	lab_install(lab, C, 35, 9);
	meet_again(lab, 40);
	KUNIT_EXPECT_TRUE(test, lab_table(lab, A, 35));
	lab->node[A].table->dedup[2] = (struct paxos_dedup) {
		.node = 3, .incarnation = r->settings.incarnation, .nonce = r->settings.nonce,
		.wide = true, .newest = 1, .delivered = { 2 },
	};
	lab_send(lab, A, C, PAXOS_TABLE, lab->scratch,
		 paxos_table_part(lab->node[A].table_bytes,
				  paxos_table_encode(lab->node[A].table,
						     lab->node[A].table_bytes),
				  35, 0, lab->scratch));
	pass(lab, A, C, PAXOS_TABLE);
	lab_write(lab, C);
	KUNIT_ASSERT_EQ(test, lab->node[C].answers, 2);
	KUNIT_EXPECT_EQ(test, lab->node[C].answer[0].cookie, 5ull);
	KUNIT_EXPECT_EQ(test, lab->node[C].answer[0].outcome, PAXOS_OUTCOME_UNKNOWN);
}

/* ---- joining ---- */

/* Stands in for `format --join`. */
static void forget_members(struct paxos_replica *r)
{
	r->settings.join = true;
	memset(&r->table, 0, sizeof(r->table));
	memset(&r->snapshot.base, 0, sizeof(r->snapshot.base));
}

/* C was formatted to join: it knows nobody's names, and learns them from slot 0 on. */
static void a_joiner_begins_with_the_first_table(struct kunit *test)
{
	struct lab *lab = ahead(test, 40, 0);
	struct paxos_replica *r = lab->node[C].replica;

	forget_members(r);
	meet_again(lab, 40);
	KUNIT_EXPECT_EQ(test, lab_count(lab, C, A, PAXOS_TABLE_WANTED), 1);
	KUNIT_EXPECT_EQ(test, lab_count(lab, C, A, PAXOS_LEARN), 0);
	pass(lab, C, A, PAXOS_TABLE_WANTED);
	pass(lab, A, C, PAXOS_TABLE);
	lab_write(lab, C);
	KUNIT_EXPECT_EQ(test, r->table.newest.members, 3);
	KUNIT_EXPECT_EQ(test, lab->node[C].trimmed, 0ull);
	meet_again(lab, 40);
	lab_tick(lab, C, 210);
	pass(lab, C, A, PAXOS_LEARN);
	pass(lab, A, C, PAXOS_LEARNT);
	KUNIT_EXPECT_EQ(test, r->delivered, 40ull);
}

/* Its peers have trimmed the beginning: it needs a snapshot. */
static void a_late_joiner_needs_a_snapshot(struct kunit *test)
{
	struct lab *lab = ahead(test, 40, 30);
	struct paxos_replica *r = lab->node[C].replica;

	forget_members(r);
	meet_again(lab, 40);
	pass(lab, C, A, PAXOS_TABLE_WANTED);
	pass(lab, A, C, PAXOS_TABLE);
	lab_tick(lab, C, 100);
	KUNIT_EXPECT_EQ(test, r->snapshot.needed, 31ull);
	KUNIT_EXPECT_EQ(test, lab_count(lab, C, A, PAXOS_TABLE_WANTED), 0);
	lab_install(lab, C, 30, 9);
	pass(lab, C, A, PAXOS_TABLE_WANTED);
	pass(lab, A, C, PAXOS_TABLE);
	lab_write(lab, C);
	expect_answer(lab, C, 9, PAXOS_OUTCOME_CHOSEN, 0, 30);
	lab_tick(lab, C, 100);
	KUNIT_EXPECT_EQ(test, r->snapshot.needed, 0ull);
}

/* Who refused, and was restarted, is asked again: its trim point is not known any more. */
static void who_refused_is_asked_again_after_its_restart(struct kunit *test)
{
	struct lab *lab = ahead(test, 40, 30);
	struct paxos_replica *r = lab->node[C].replica;

	forget_members(r);
	meet_again(lab, 40);
	pass(lab, C, A, PAXOS_TABLE_WANTED);
	pass(lab, A, C, PAXOS_TABLE);
	KUNIT_EXPECT_EQ(test, r->install.refused, paxos_bit(A));
	lab_boot(lab, A);
	KUNIT_EXPECT_EQ(test, r->install.refused, 0u);
	meet_again(lab, 40);
	lab_tick(lab, C, 1000);
	KUNIT_EXPECT_GE(test, lab_count(lab, C, A, PAXOS_TABLE_WANTED), 1);
}

/*
 * A alone knows that x is chosen, and has trimmed it; the others have accepted it.  They
 * are a majority without A, whatever it is able to do.
 */
#define A_IS_AHEAD								\
	"lead A; settle; propose A x; write A; give A>B accept; give A>C accept\n"	\
	"write B; write C; give B>A accepted; log A 2 x; log B 2 -; log C 2 -\n"	\
	"propose A y; write A; trim A 2; write A; drop A; drop B; drop C\n"	\
	"power-cut A; boot A\n"

static void who_is_ahead_is_well(struct kunit *test)
{
	script_run(test, A_IS_AHEAD "live 30000; propose B z; live 8000\n"
		   "state A ok; once A z");
}

static void who_is_ahead_is_gone(struct kunit *test)
{
	script_run(test, A_IS_AHEAD "power-cut A; live 30000; propose B z; live 8000\n"
		   "state B ok; once B z; log C 2 x");
}

static void who_is_ahead_has_a_disk_that_hangs(struct kunit *test)
{
	script_run(test, A_IS_AHEAD "hang A; live 30000; propose B z; live 8000\n"
		   "state B ok; once B z; log C 2 x");
}

/* B leads without A, and then has nobody but A, which refuses it: A leads. */
#define A_IS_NEEDED_AFTER_ALL(how)						\
	A_IS_AHEAD "live 100; campaign B; write B; give B>C prepare; write C\n"	\
	"give C>B promise; leader B; drop B>C; drop C; " how "\n"		\
	"live 20000; leader A; propose A z; live 8000; once A z"

static void who_is_ahead_is_needed_after_all(struct kunit *test)
{
	script_run(test, A_IS_NEEDED_AFTER_ALL("power-cut C"));
}

/* C is there, but does not vote any more. */
static void who_is_ahead_is_needed_as_another_hangs(struct kunit *test)
{
	script_run(test, A_IS_NEEDED_AFTER_ALL("hang C"));
}

/* It speaks, and hears nothing. */
static void who_is_ahead_is_deaf(struct kunit *test)
{
	script_run(test, A_IS_AHEAD "live 100; cut B>A; cut C>A; live 30000; propose B z\n"
		   "live 8000; state B ok; once B z; log C 2 x");
}

static void who_is_ahead_hangs_and_nobody_leads(struct kunit *test)
{
	script_run(test, "basic; propose A x; write A; give A>B prepare; write B\n"
		   "give B>A promise; give A>B accept; drop A; write A; write B\n"
		   "give B>A accepted; log A 2 x; drop A; tick A 600; write A; trim A 2; write A\n"
		   "drop A; drop B; drop C; power-cut A; boot A; hang A\n"
		   "live 30000; propose C z; live 8000\n"
		   "state B ok; state C ok; once B z; log C 2 x");
}

static struct kunit_case cases[] = {
	KUNIT_CASE(who_is_ahead_is_well),
	KUNIT_CASE(who_is_ahead_is_gone),
	KUNIT_CASE(who_is_ahead_has_a_disk_that_hangs),
	KUNIT_CASE(who_is_ahead_is_needed_after_all),
	KUNIT_CASE(who_is_ahead_is_needed_as_another_hangs),
	KUNIT_CASE(who_is_ahead_is_deaf),
	KUNIT_CASE(who_is_ahead_hangs_and_nobody_leads),
	KUNIT_CASE(no_more_is_trimmed_than_is_durably_chosen),
	KUNIT_CASE(what_is_durable_moves_on_under_load),
	KUNIT_CASE(a_trim_is_answered_when_its_table_is_durable),
	KUNIT_CASE(a_low_journal_can_be_trimmed),
	KUNIT_CASE(a_second_trim_waits_for_the_first),
	KUNIT_CASE(consecutive_trims_each_free_space),
	KUNIT_CASE(a_trimmed_node_starts_again),
	KUNIT_CASE(a_table_is_found_without_the_superblock),
	KUNIT_CASE(a_lost_table_is_damage),
	KUNIT_CASE(a_prepare_below_the_trim_point_is_refused),
	KUNIT_CASE(a_frozen_promise_does_not_change_by_a_trim),
	KUNIT_CASE(a_candidate_below_a_trim_point_gives_up),
	KUNIT_CASE(a_leader_that_is_ahead_does_not_mind),
	KUNIT_CASE(learn_below_the_trim_point_is_refused),
	KUNIT_CASE(a_trim_for_all_is_told),
	KUNIT_CASE(a_trim_for_all_is_heard),
	KUNIT_CASE(a_peer_that_trimmed_is_not_asked_again),
	KUNIT_CASE(a_node_behind_every_trim_point_says_so),
	KUNIT_CASE(a_full_journal_with_a_gap_needs_a_snapshot),
	KUNIT_CASE(who_talks_but_does_not_answer_has_no_old_slots),
	KUNIT_CASE(a_snapshot_begins_with_the_table),
	KUNIT_CASE(a_jump_is_replayed_from_the_journal),
	KUNIT_CASE(a_jump_takes_no_vote_back),
	KUNIT_CASE(no_other_table_takes_effect),
	KUNIT_CASE(a_table_comes_in_pieces),
	KUNIT_CASE(a_snapshot_below_every_trim_point_is_refused),
	KUNIT_CASE(who_does_not_answer_is_not_waited_for),
	KUNIT_CASE(a_snapshot_beyond_the_log_is_refused),
	KUNIT_CASE(a_snapshot_waits_for_an_absent_peer),
	KUNIT_CASE(a_sole_member_refuses_a_snapshot_beyond_its_log),
	KUNIT_CASE(a_snapshot_of_what_is_known_is_no_matter),
	KUNIT_CASE(a_snapshot_said_twice_is_answered_when_durable),
	KUNIT_CASE(a_snapshot_that_is_overtaken_is_done),
	KUNIT_CASE(a_table_is_served_only_from_what_is_delivered),
	KUNIT_CASE(proposals_below_a_snapshot_are_unknown),
	KUNIT_CASE(a_joiner_begins_with_the_first_table),
	KUNIT_CASE(a_late_joiner_needs_a_snapshot),
	KUNIT_CASE(who_refused_is_asked_again_after_its_restart),
	KUNIT_CASE(a_jump_completes_the_previous_trim),
	KUNIT_CASE(a_snapshot_of_delivered_slots_completes_the_previous_trim),
	KUNIT_CASE(a_full_journal_without_a_gap_needs_no_snapshot),
	KUNIT_CASE(a_refusal_of_a_snapshot_waits_for_room_among_the_answers),
	{}
};

LAB_SUITE(trim, cases);
