// SPDX-License-Identifier: GPL-2.0
/*
 * What peers tell of slots that hold a node up: that its own proposal was chosen there
 * (rule 5), or that they have lost the value, too (rule 9).
 */
#include "../script.h"

static void propose_of_client(struct lab *lab, u8 which, const char *text)
{
	struct paxos_buf *buf = test_buf(text, strlen(text));

	lab_event(lab, which, (struct paxos_event) {
		.type = PAXOS_EVENT_PROPOSE, .client = 7, .sequence = 1, .cookie = 1,
		.value = { .buf = buf, .data = test_buf_data(buf),
			   .length = strlen(text) },
	});
	paxos_buf_put(buf);
}

/* E says that @entry is chosen in @slot, at @ballot. */
static void say_chosen(struct lab *lab, u8 to, u64 slot, u64 ballot,
		       const struct paxos_entry *entry)
{
	struct paxos_message m = { .type = PAXOS_LEARNT };
	struct paxos_item item = { .slot = slot, .ballot = ballot, .entry = *entry };

	lab_say(lab, E, to, &m, &item, 1);
}

/*
 * What a node says of a chosen slot bears a ballot that is not below the one that chose it.
 * A leads at b, and hears that its value was chosen at 9.E.
 */
static void a_leader_vouches_for_no_higher_ballot(struct kunit *test)
{
	struct lab *lab = lab_start(test, 5, paxos_bit(A));
	struct paxos_message learn = { .type = PAXOS_LEARN, .slot = 1, .number = 1 };
	struct paxos_replica *r = lab->node[A].replica;
	struct paxos_cursor cursor = {};
	struct paxos_item item = {};
	struct letter *letter;

	lab_elect(lab, A);
	lab_write(lab, A);
	say_chosen(lab, A, 1, ballot_of(9, E), &r->slot[1].entry);
	lab_write(lab, A);
	lab_say(lab, D, A, &learn, NULL, 0);
	letter = lab_take(lab, A, D, PAXOS_LEARNT);
	if (letter && paxos_message_next(&letter->message, &cursor, &item))
		KUNIT_EXPECT_GE(test, item.ballot, ballot_of(9, E));
}

/*
 * The same to its end: two values in slot 2.  Client 7 has proposed x1 and x2 as one.
 *   1.B  B accepts x2 alone.
 *   6.A  promises of A, C, E; A and C accept x1.
 *   7.B  promises of B, D, E: x2 again; D accepts it, B loses power before it is written.
 *   8.E  promises of E, C (x1 at 6.A), B (x2 at 1.B): x1, which B, C, E accept: it is chosen.
 * A has heard of neither 7.B nor 8.E, asks E for what it lacks, and restarts; x1 rotted.
 */
static void a_clients_two_values_stay_apart(struct kunit *test)
{
	struct lab *lab = lab_start(test, 5, paxos_bit(A) | paxos_bit(D));
	struct paxos_replica *r = lab->node[A].replica;
	struct paxos_message m = { .type = PAXOS_ACCEPT };
	struct paxos_item other = { .slot = 2 };
	struct paxos_entry noop;
	u64 ballot;

	say_heartbeat(lab, C, A, ballot_of(5, C), 0);
	ballot = lab_elect(lab, A);
	KUNIT_EXPECT_EQ(test, ballot, ballot_of(6, A));
	lab_write(lab, A);
	propose_of_client(lab, A, "x1");
	lab_write(lab, A);
	lab_drop(lab, A, D, 0);
	noop = r->slot[1].entry;
	say_chosen(lab, D, 1, ballot, &noop);
	m.ballot = ballot_of(7, B);
	other.ballot = m.ballot;
	other.entry = r->slot[2].entry;
	other.entry.value.data = (const u8 *)"x2";
	lab_say(lab, B, D, &m, &other, 1);
	lab_write(lab, D);
	KUNIT_EXPECT_STREQ(test, accepted_text(lab, D, 2), "x2");

	say_chosen(lab, A, 1, ballot, &noop);
	say_chosen(lab, A, 2, ballot_of(8, E), &r->slot[2].entry);
	KUNIT_EXPECT_STREQ(test, log_text(lab, D, 2), "-");
	lab_propose(lab, A, "y", 2);
	lab_write(lab, A);
	/* If it does not believe that, it follows E, and does then. */
	if (!strcmp(log_text(lab, A, 2), "-")) {
		say_heartbeat(lab, E, A, ballot_of(8, E), 0);
		say_chosen(lab, A, 2, ballot_of(8, E), &r->slot[2].entry);
		lab_write(lab, A);
	}
	KUNIT_EXPECT_STREQ(test, log_text(lab, A, 2), "x1");
	lab_power_cut(lab, A);
	KUNIT_EXPECT_TRUE(test, lab_rot(lab, A, 2));
	lab_boot(lab, A);
	lab_tick(lab, A, 300);
	lab_settle(lab);
	lab_tick(lab, D, 100);
	lab_settle(lab);
	lab_tick(lab, D, 100);
	lab_settle(lab);
	KUNIT_EXPECT_TRUE(test, strcmp(log_text(lab, D, 2), "x2"));
}

static u32 alarms(struct kunit *test, u8 node)
{
	return ((struct lab *)test->priv)->node[node].notice[PAXOS_NOTICE_SNAPSHOT_NEEDED];
}

/*
 * A leads and has x, and all votes for it got lost on their way to A.  B, who counted them, too,
 * started again, and lost x; C is gone.
 */
#define VOTES_LOST \
	"broadcast; lead A; settle; propose A w; write A; tick A 400; settle\n" \
	"log A 2 w; propose A x; write A; give A>B accept; give A>C accept\n" \
	"write B; write C; give C>B accepted; give B>C accepted\n" \
	"log B 3 x; log C 3 x; log A 3 -; drop B; drop C; power-cut C\n" \
	"propose A z; write A; give A>B accept; write B; drop B; power-cut B; rot B 3\n" \
	"boot B; log B 3 ?; drop A\n"

/* A has no more to do than to send x again, for which it gives others the time they took lately. */
static void a_leader_that_has_the_value_needs_no_snapshot(struct kunit *test)
{
	script_run(test, VOTES_LOST
		   "live 40; leader A; state A ok; live 40; state A ok; live 40; state A ok\n"
		   "live 40; state A ok; live 40; state A ok; live 3000; log A 3 x; log B 3 x");
	KUNIT_EXPECT_EQ(test, alarms(test, A), 0);
}

/* As LAST_COPY in faulty_test.c: B has x, and does not know yet that it is chosen. */
static void who_has_it_does_not_know(struct kunit *test)
{
	script_run(test, "away C; lead A; settle; propose A x; write A; give A>B accept; write B\n"
		   "give B>A accepted; log A 2 x; propose A y; write A; power-cut A; power-cut B\n"
		   "rot A 2; boot A; boot B; log A 2 ?; log B 2 -; holds B 2 x\n"
		   "heal; log A 2 x; log B 2 x; log C 2 x; agree");
	KUNIT_EXPECT_EQ(test, alarms(test, A), 0);
	KUNIT_EXPECT_EQ(test, alarms(test, B), 0);
	KUNIT_EXPECT_EQ(test, alarms(test, C), 0);
}

/* C reaches B alone, who is fetching from A what it lost. */
static void who_is_being_repaired_is_waited_for(struct kunit *test)
{
	script_run(test, "lead A; settle; propose A s; propose A t; propose A u; propose A v\n"
		   "settle; propose A w; settle; live 1500; log C 6 w; power-cut B; power-cut C\n"
		   "rot B 2; rot B 3; rot B 4; rot B 5; rot C 5; cut A>C; cut C>A; boot C; boot B\n"
		   "live 3000; log B 5 v; log C 5 v; state C ok");
	KUNIT_EXPECT_EQ(test, alarms(test, C), 0);
}

/* Three of five are only restarting; they have it. */
static void a_majority_that_is_away_is_waited_for(struct kunit *test)
{
	script_run(test, "nodes 5; lead A; settle; propose A x; settle; propose A y; settle\n"
		   "live 1500; power-cut A; power-cut B; power-cut C; power-cut D; power-cut E\n"
		   "rot B 2; rot C 2; boot B; boot C; live 3000; state C no-quorum");
}

/* ... and whoever does as it says takes the last copy in reach away. */
static void the_last_copy_does_not_go(struct kunit *test)
{
	script_run(test, VOTES_LOST "live 260\n"
		   "installed A 3; live 3000; log B 3 x");
}

/*
 * B said once that it lost slot 1, and A had it.  B has it again since, as anybody would who is in
 * contact with A; A is gone when C's own copy is found to have rotted.  B is asked, and reads.
 */
static void who_lost_it_long_ago_is_asked(struct kunit *test)
{
	struct lab *lab = lab_start(test, 3, paxos_bit(C));
	struct paxos_message m = { .type = PAXOS_LEARNT };
	struct paxos_item lost = {
		.slot = 1, .ballot = ballot_of(1, A), .flags = PAXOS_ITEM_FAULTY,
	};
	struct paxos_replica *r = lab->node[C].replica;
	u64 slot;
	u32 i;

	lab_say(lab, B, C, &m, &lost, 1);
	for (slot = 1; slot <= PAXOS_SLOTS + 1; slot++) {
		say_learnt(lab, A, C, ballot_of(1, A), slot, "x");
		lab_write(lab, C);
	}
	for (i = 0; i < 20; i++) {
		say_heartbeat(lab, B, C, ballot_of(2, B), slot - 1);
		lab_tick(lab, C, 100);
	}
	lab_event(lab, C, (struct paxos_event) { .type = PAXOS_EVENT_REPAIR, .slot = 1 });
	KUNIT_EXPECT_EQ(test, r->repair.count, 1);
	KUNIT_EXPECT_EQ(test, lab_count(lab, C, B, PAXOS_LEARN), 1);
	lab_tick(lab, C, 25);
	KUNIT_EXPECT_EQ(test, alarms(test, C), 0);
}

/* Hardening: B contradicts A as to who votes (crosscheck.c), and so may have counted wrongly. */
static void who_contradicts_tells_a_leader_nothing(struct kunit *test)
{
	struct lab *lab = lab_start(test, 5, paxos_bit(A));
	struct paxos_replica *r = lab->node[A].replica;
	u64 ballot = lab_elect(lab, A);

	lab_write(lab, A);
	r->crosscheck.dissenters = paxos_bit(E);
	say_chosen(lab, A, 1, ballot, &r->slot[1].entry);
	KUNIT_EXPECT_EQ(test, r->commit, 0ull);
}

static struct kunit_case cases[] = {
	KUNIT_CASE(the_last_copy_does_not_go),
	KUNIT_CASE(who_lost_it_long_ago_is_asked),
	KUNIT_CASE(who_contradicts_tells_a_leader_nothing),
	KUNIT_CASE(a_leader_vouches_for_no_higher_ballot),
	KUNIT_CASE(a_clients_two_values_stay_apart),
	KUNIT_CASE(a_leader_that_has_the_value_needs_no_snapshot),
	KUNIT_CASE(who_has_it_does_not_know),
	KUNIT_CASE(who_is_being_repaired_is_waited_for),
	KUNIT_CASE(a_majority_that_is_away_is_waited_for),
	{}
};

LAB_SUITE(told, cases);
