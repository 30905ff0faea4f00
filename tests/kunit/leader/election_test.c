// SPDX-License-Identifier: GPL-2.0
/* Election: who leads, and who does not.  A is real; the others are puppets. */
#include "../script.h"

static struct lab *voter(struct kunit *test)
{
	return lab_start(test, 3, paxos_bit(A));
}

static void say_prevote(struct lab *lab, u64 ballot, u64 commit)
{
	struct paxos_message m = { .type = PAXOS_PREVOTE, .ballot = ballot, .commit = commit };

	lab_say(lab, B, A, &m, NULL, 0);
}

static void say_ack(struct lab *lab, u8 from, u64 echo)
{
	struct paxos_message m = {
		.type = PAXOS_HEARTBEAT_ACK,
		.ballot = lab->node[A].replica->ballot,
		.number = lab->node[A].replica->heartbeat.number,
		.echo = echo,
	};

	if (m.ballot)
		lab_say(lab, from, A, &m, NULL, 0);
}

/* One to two election timeouts, and not always the same. */
static void patience_is_one_to_two_timeouts(struct kunit *test)
{
	struct lab *lab = voter(test);
	struct paxos_replica *r = lab->node[A].replica;
	u64 least = ~0ull, most = 0;
	u32 i;

	for (i = 0; i < 1000; i++) {
		paxos_election_reset_timer(r);
		least = port_min(least, r->deadline_us - r->now_us);
		most = port_max(most, r->deadline_us - r->now_us);
	}
	KUNIT_EXPECT_GE(test, least, 1000000ull);
	KUNIT_EXPECT_LT(test, least, 1050000ull);
	KUNIT_EXPECT_LT(test, most, 2000000ull);
	KUNIT_EXPECT_GT(test, most, 1950000ull);
}

static void a_follower_that_hears_no_leader_asks_for_prevotes(struct kunit *test)
{
	struct lab *lab = voter(test);

	lab_tick(lab, A, 999);
	KUNIT_EXPECT_EQ(test, lab_count(lab, A, B, PAXOS_PREVOTE), 0);
	lab_tick(lab, A, 1001);
	KUNIT_EXPECT_EQ(test, lab_count(lab, A, B, PAXOS_PREVOTE), 1);
	KUNIT_EXPECT_EQ(test, lab_count(lab, A, C, PAXOS_PREVOTE), 1);
	KUNIT_EXPECT_EQ(test, lab_count(lab, A, B, PAXOS_PREPARE), 0);
}

static void a_follower_that_hears_a_leader_does_not(struct kunit *test)
{
	struct lab *lab = voter(test);
	u32 i;

	for (i = 0; i < 50; i++) {
		say_heartbeat(lab, B, A, ballot_of(1, B), 0);
		lab_tick(lab, A, 100);
	}
	KUNIT_EXPECT_EQ(test, lab_count(lab, A, C, PAXOS_PREVOTE), 0);
}

/* A pre-vote changes nothing, at who asks nor at who answers. */
static void a_prevote_changes_no_promise(struct kunit *test)
{
	struct lab *lab = voter(test);

	say_prevote(lab, ballot_of(7, B), 0);
	KUNIT_EXPECT_EQ(test, lab_count(lab, A, B, PAXOS_PREVOTE_YES), 1);
	lab_tick(lab, A, 3000);
	KUNIT_EXPECT_EQ(test, lab->node[A].replica->acceptor.promised.value, 0ull);
	KUNIT_EXPECT_FALSE(test, lab->node[A].batch->urgent);
}

static void who_hears_a_leader_gives_no_prevote(struct kunit *test)
{
	struct lab *lab = voter(test);

	say_heartbeat(lab, C, A, ballot_of(1, C), 0);
	say_prevote(lab, ballot_of(2, B), 0);
	KUNIT_EXPECT_EQ(test, lab_count(lab, A, B, PAXOS_PREVOTE_YES), 0);
	lab->now_us += 1100000;
	say_prevote(lab, ballot_of(2, B), 0);
	KUNIT_EXPECT_EQ(test, lab_count(lab, A, B, PAXOS_PREVOTE_YES), 1);
}

static void a_leader_gives_no_prevote(struct kunit *test)
{
	struct lab *lab = voter(test);

	lab_elect(lab, A);
	say_prevote(lab, ballot_of(9, B), 0);
	KUNIT_EXPECT_EQ(test, lab_count(lab, A, B, PAXOS_PREVOTE_YES), 0);
}

/* Rule 6: a PREPARE from there would be refused; nor does such a one try. */
static void below_the_trim_point_nobody_leads(struct kunit *test)
{
	struct lab *lab = voter(test);
	struct paxos_replica *r = lab->node[A].replica;

	r->trim = 3;
	say_prevote(lab, ballot_of(7, B), 2);
	KUNIT_EXPECT_EQ(test, lab_count(lab, A, B, PAXOS_PREVOTE_YES), 0);
	say_prevote(lab, ballot_of(7, B), 3);
	KUNIT_EXPECT_EQ(test, lab_count(lab, A, B, PAXOS_PREVOTE_YES), 1);
	r->trim = 0;
	r->peer[B].commit = 20;
	r->peer[B].trim = 8;
	r->peer[C].trim = 8;
	lab_tick(lab, A, 1);
	r->deadline_us = 0;
	lab_tick(lab, A, 1);
	KUNIT_EXPECT_EQ(test, lab_count(lab, A, B, PAXOS_PREVOTE), 0);
}

static void a_late_prevote_is_refused(struct kunit *test)
{
	struct lab *lab = voter(test);

	say_prepare(lab, C, A, ballot_of(5, C), 1);
	lab_write(lab, A);
	say_prevote(lab, ballot_of(5, B), 0);
	KUNIT_EXPECT_EQ(test, lab_count(lab, A, B, PAXOS_PREVOTE_YES), 0);
	KUNIT_EXPECT_EQ(test, lab_count(lab, A, B, PAXOS_NACK), 1);
}

static void a_candidate_needs_a_majority_of_prevotes(struct kunit *test)
{
	struct lab *lab = lab_start(test, 5, paxos_bit(A));
	struct paxos_message yes = { .type = PAXOS_PREVOTE_YES };

	lab_tick(lab, A, 3000);
	yes.ballot = lab->node[A].replica->election.prevote_ballot;
	lab_say(lab, B, A, &yes, NULL, 0);
	lab_say(lab, B, A, &yes, NULL, 0);
	KUNIT_EXPECT_EQ(test, lab->node[A].replica->ballot, 0ull);
	yes.ballot += 1 << 16;
	lab_say(lab, C, A, &yes, NULL, 0);
	KUNIT_EXPECT_EQ(test, lab->node[A].replica->ballot, 0ull);
	yes.ballot -= 1 << 16;
	lab_say(lab, C, A, &yes, NULL, 0);
	KUNIT_EXPECT_NE(test, lab->node[A].replica->ballot, 0ull);
}

/* Its own answer and one more are a majority of three. */
static void a_leader_that_is_heard_stays(struct kunit *test)
{
	struct lab *lab = voter(test);
	u32 i;

	lab_elect(lab, A);
	lab_write(lab, A);
	for (i = 0; i < 30; i++) {
		lab_tick(lab, A, 100);
		say_ack(lab, B, lab->now_us);
	}
	KUNIT_EXPECT_EQ(test, lab->node[A].replica->role, PAXOS_ROLE_LEADER);
}

static void a_leader_that_no_majority_hears_steps_down(struct kunit *test)
{
	struct lab *lab = lab_start(test, 5, paxos_bit(A));
	u32 i;

	lab_elect(lab, A);
	for (i = 0; i < 12; i++) {
		lab_tick(lab, A, 100);
		say_ack(lab, B, lab->now_us);
	}
	KUNIT_EXPECT_NE(test, lab->node[A].replica->role, PAXOS_ROLE_LEADER);
	KUNIT_EXPECT_EQ(test, lab->node[A].replica->ballot, 0ull);
}

static void a_leader_waits_as_long_as_a_lossy_path(struct kunit *test)
{
	struct lab *lab = voter(test);
	struct paxos_replica *r = lab->node[A].replica;
	int member = paxos_replica_member(r, lab->node[B].id);

	lab_elect(lab, A);
	lab_write(lab, A);
	lab->node[A].replica->paths.path[member]->patience_us = 2 * paxos_election_us(r);
	lab_tick(lab, A, 2 * r->settings.election_ms - 100);
	KUNIT_EXPECT_EQ(test, r->role, PAXOS_ROLE_LEADER);
	lab_tick(lab, A, 100);
	KUNIT_EXPECT_EQ(test, r->role, PAXOS_ROLE_FOLLOWER);
}

/* What is acknowledged is when the heartbeat left, not when the answer came. */
static void an_old_answer_counts_as_old(struct kunit *test)
{
	struct lab *lab = voter(test);
	u64 began;
	u32 i;

	lab_elect(lab, A);
	began = lab->now_us;
	for (i = 0; i < 12; i++) {
		lab_tick(lab, A, 100);
		say_ack(lab, B, began);
		say_ack(lab, B, lab->now_us + 5000000);
	}
	KUNIT_EXPECT_NE(test, lab->node[A].replica->role, PAXOS_ROLE_LEADER);
}

static void a_leader_gives_way_to_a_higher_ballot(struct kunit *test)
{
	struct lab *lab = voter(test);

	lab_elect(lab, A);
	say_heartbeat(lab, B, A, paxos_ballot(99, 2), 0);
	KUNIT_EXPECT_EQ(test, lab->node[A].replica->role, PAXOS_ROLE_FOLLOWER);
	KUNIT_EXPECT_EQ(test, lab->node[A].replica->leader_ballot, paxos_ballot(99, 2));
}

static void a_late_leader_is_told_so(struct kunit *test)
{
	struct lab *lab = voter(test);
	struct letter *nack;

	say_prepare(lab, C, A, ballot_of(2, C), 1);
	lab_write(lab, A);
	say_heartbeat(lab, B, A, ballot_of(1, B), 0);
	nack = lab_take(lab, A, B, PAXOS_NACK);
	KUNIT_ASSERT_NOT_NULL(test, nack);
	KUNIT_EXPECT_EQ(test, nack->message.ballot, ballot_of(2, C));
	KUNIT_EXPECT_EQ(test, lab->node[A].replica->leader_ballot, 0ull);
}

/* One node alone is a majority of one; and the next ballot is above all it heard of. */
static void a_single_voter_leads_alone(struct kunit *test)
{
	struct lab *lab = lab_start(test, 1, paxos_bit(A));

	lab_tick(lab, A, 3000);
	KUNIT_EXPECT_EQ(test, lab->node[A].replica->role, PAXOS_ROLE_CANDIDATE);
	lab_propose(lab, A, "v", 1);
	lab_settle(lab);
	KUNIT_EXPECT_STREQ(test, log_text(lab, A, 2), "v");
	KUNIT_EXPECT_EQ(test, lab->node[A].answers, 1);
}

static void a_ballot_is_above_all_that_was_heard_of(struct kunit *test)
{
	struct lab *lab = voter(test);

	say_heartbeat(lab, B, A, ballot_of(41, B), 0);
	KUNIT_EXPECT_EQ(test, paxos_ballot_round(lab_campaign(lab, A)), 42ull);
}

/* Nor does one whose journal has no room for a ballot, or for what others propose. */
static void a_leader_whose_journal_is_low_steps_down(struct kunit *test)
{
	struct lab *lab = voter(test);

	lab_elect(lab, A);
	lab_write(lab, A);
	lab->node[A].fx->journal_low = true;
	lab_tick(lab, A, 100);
	KUNIT_EXPECT_EQ(test, lab->node[A].replica->role, PAXOS_ROLE_FOLLOWER);
	say_prevote(lab, ballot_of(9, B), 0);
	KUNIT_EXPECT_EQ(test, lab_count(lab, A, B, PAXOS_PREVOTE_YES), 0);
	lab_drop(lab, A, B, 0);
	lab_tick(lab, A, 5000);
	KUNIT_EXPECT_EQ(test, lab_count(lab, A, B, PAXOS_PREVOTE), 0);
	lab->node[A].fx->journal_low = false;
	lab_tick(lab, A, 5000);
	KUNIT_EXPECT_EQ(test, lab_count(lab, A, B, PAXOS_PREVOTE), 1);
}

/* A disk that hangs: what is awaited does not become durable. */
static void a_leader_whose_disk_hangs_steps_down(struct kunit *test)
{
	struct lab *lab = voter(test);
	u32 i;

	lab_elect(lab, A);
	lab_write_begin(lab, A);
	for (i = 0; i < 12; i++) {
		lab_tick(lab, A, 100);
		say_ack(lab, B, lab->now_us);
	}
	KUNIT_EXPECT_EQ(test, lab->node[A].replica->role, PAXOS_ROLE_FOLLOWER);
	/* Nor does it help another, nor try again, as long as it does. */
	say_prevote(lab, ballot_of(9, B), 0);
	KUNIT_EXPECT_EQ(test, lab_count(lab, A, B, PAXOS_PREVOTE_YES), 0);
	lab_tick(lab, A, 5000);
	KUNIT_EXPECT_EQ(test, lab_count(lab, A, B, PAXOS_PREVOTE), 0);
	lab_write_end(lab, A);
	say_prevote(lab, ballot_of(9, B), 0);
	KUNIT_EXPECT_EQ(test, lab_count(lab, A, B, PAXOS_PREVOTE_YES), 1);
}

/* A slow one does not: something was completed every now and then. */
static void a_slow_disk_does_not_hang(struct kunit *test)
{
	struct lab *lab = voter(test);
	u32 i;

	lab_elect(lab, A);
	for (i = 0; i < 30; i++) {
		if (i % 8 == 0)
			lab_write_begin(lab, A);
		lab_propose(lab, A, "v", i + 1);
		lab_tick(lab, A, 100);
		say_ack(lab, B, lab->now_us);
		if (i % 8 == 7)
			lab_write_end(lab, A);
	}
	KUNIT_EXPECT_EQ(test, lab->node[A].replica->role, PAXOS_ROLE_LEADER);
}

/* While two configurations are in force, it takes a majority of each. */
static void a_leader_is_heard_by_each_configuration(struct kunit *test)
{
	struct lab *lab = voter(test);
	struct paxos_replica *r = lab->node[A].replica;
	u32 i;

	lab_elect(lab, A);
	lab_write(lab, A);
	r->table.newest.slot = r->delivered + 1;
	r->newest.voters = paxos_bit(A) | paxos_bit(C);
	r->newest.majority = 2;
	for (i = 0; i < 12; i++) {
		lab_tick(lab, A, 100);
		say_ack(lab, B, lab->now_us);
	}
	KUNIT_EXPECT_NE(test, r->role, PAXOS_ROLE_LEADER);
}

/* The number of the last round that it acknowledged: no more than there were. */
static void an_acknowledgement_names_its_round(struct kunit *test)
{
	struct lab *lab = voter(test);
	struct paxos_replica *r = lab->node[A].replica;
	struct paxos_message ack = { .type = PAXOS_HEARTBEAT_ACK, .number = 1000 };

	ack.ballot = lab_elect(lab, A);
	lab_tick(lab, A, 200);
	lab_say(lab, B, A, &ack, NULL, 0);
	KUNIT_EXPECT_EQ(test, r->peer[B].acked, 0ull);
	ack.number = r->heartbeat.number;
	lab_say(lab, B, A, &ack, NULL, 0);
	KUNIT_EXPECT_EQ(test, r->peer[B].acked, r->heartbeat.number);
}

/*
 * C alone knew how far the log is chosen, and has trimmed it, but it votes no more.  The
 * others are a majority, and what was chosen is on their disks.
 */
static void who_cannot_lead_keeps_nobody_from_leading(struct kunit *test)
{
	struct lab *lab;

	script_run(test,
		   "lead C; settle; away B; propose C x; write C; give C>A accept; drop C; write A\n"
		   "give A>C accepted; once C x; away C; tick C 600; write C; trim C 2; write C\n"
		   "said C chosen 2; drop A; drop B; power-cut A; power-cut B; boot A; boot B; boot C\n"
		   "never A x; holds A 2 x");
	lab = test->priv;
	lab->node[C].replica->forgotten = true;
	memset(lab->cut, 0, sizeof(lab->cut));
	lab_live(lab, 8000);
	KUNIT_EXPECT_EQ(test, log_find(lab, A, "x"), 1);
	KUNIT_EXPECT_EQ(test, log_find(lab, B, "x"), 1);
	lab_propose(lab, A, "y", 99);
	lab_live(lab, 2000);
	KUNIT_EXPECT_EQ(test, log_find(lab, B, "y"), 1);
}

/* Whom we promised has its time, whoever would have had us before. */
static void a_late_prevote_yes_does_not_depose_who_was_promised(struct kunit *test)
{
	struct lab *lab = lab_start(test, 3, paxos_bit(A));
	struct paxos_replica *r = lab->node[A].replica;
	struct paxos_message yes = { .type = PAXOS_PREVOTE_YES };

	lab_tick(lab, A, 3000);
	yes.ballot = r->election.prevote_ballot;
	KUNIT_EXPECT_NE(test, yes.ballot, 0ull);
	say_prepare(lab, B, A, ballot_of(9, B), 1);
	lab_write(lab, A);
	KUNIT_EXPECT_EQ(test, lab_count(lab, A, B, PAXOS_PROMISE), 1);
	lab_say(lab, C, A, &yes, NULL, 0);
	KUNIT_EXPECT_EQ(test, r->ballot, 0ull);
	KUNIT_EXPECT_EQ(test, r->role, PAXOS_ROLE_FOLLOWER);
}

/* Commit a value after @pause_us, and return for how long its notice then waits. */
static u64 notice_delay_us(struct lab *lab, u32 pause_us, bool all_vote)
{
	struct paxos_replica *r = lab->node[A].replica;
	u64 due_us;
	u8 i;

	lab->now_us += pause_us;
	lab_propose(lab, A, "v", r->commit);
	lab->now_us += 100;
	lab_write(lab, A);
	for (i = B; i <= (all_vote ? C : B); i++) {
		lab_deliver(lab, A, i, PAXOS_ACCEPT);
		lab_write(lab, i);
		lab_deliver(lab, i, A, PAXOS_ACCEPTED);
	}
	due_us = r->commit_sent == r->commit ? 0 : paxos_replica_flush_us(r);
	return due_us - port_min(due_us, lab->now_us);
}

static void an_isolated_commit_is_announced_when_all_have_voted(struct kunit *test)
{
	struct lab *lab = lab_start(test, 3, 0x7);

	lab_elect(lab, A);
	lab_live(lab, 100);
	KUNIT_EXPECT_EQ(test, notice_delay_us(lab, 5000, true), 0);
	KUNIT_EXPECT_EQ(test, notice_delay_us(lab, 600, true), PAXOS_COMMIT_NOTICE_US);
	KUNIT_EXPECT_EQ(test, notice_delay_us(lab, 5000, false), PAXOS_COMMIT_NOTICE_US);
}

static struct lab *led_by_b(struct kunit *test)
{
	struct lab *lab = lab_start(test, 3, 0x7);

	lab_elect(lab, B);
	lab_live(lab, 1000);
	return lab;
}

static void restart_nodes(struct lab *lab, u32 nodes, u32 down_ms)
{
	u8 i;

	for (i = A; i <= C; i++)
		if (nodes & paxos_bit(i) && lab->node[i].up)
			lab_power_cut(lab, i);
	lab_live(lab, down_ms);
	for (i = A; i <= C; i++)
		if (nodes & paxos_bit(i))
			lab_restart(lab, i);
}

static void voters_that_all_restart_elect_at_once(struct kunit *test)
{
	struct lab *lab = led_by_b(test);

	restart_nodes(lab, 0x7, 0);
	lab_live(lab, 200);
	KUNIT_EXPECT_TRUE(test, paxos_leads(lab->node[A].replica));
}

static void a_survivor_campaigns_when_the_others_return(struct kunit *test)
{
	struct lab *lab = led_by_b(test);
	u32 i;

	for (i = 0; i < 5; i++) {
		restart_nodes(lab, paxos_bit(B) | paxos_bit(C), 5000);
		lab_live(lab, 200);
		KUNIT_EXPECT_TRUE(test, paxos_leads(lab->node[A].replica));
	}
}

static void missed_elections_do_not_delay_the_first_voter(struct kunit *test)
{
	struct lab *lab = led_by_b(test);

	lab_power_cut(lab, A);
	restart_nodes(lab, paxos_bit(B) | paxos_bit(C), 0);
	lab_live(lab, 5000);
	restart_nodes(lab, 0x7, 0);
	lab_live(lab, 200);
	KUNIT_EXPECT_TRUE(test, paxos_leads(lab->node[A].replica));
}

static void a_restarted_first_voter_leaves_the_leader_alone(struct kunit *test)
{
	struct lab *lab = led_by_b(test);
	u64 ballot = lab->node[B].replica->ballot;

	restart_nodes(lab, paxos_bit(A), 2000);
	lab_live(lab, 3000);
	KUNIT_EXPECT_EQ(test, lab->node[B].replica->ballot, ballot);
	KUNIT_EXPECT_EQ(test, lab->node[A].replica->election.prevote_until_us, 0);
}

/* Rule 10. */
static void a_sole_voter_listens_for_exactly_one_timeout(struct kunit *test)
{
	struct lab *lab = lab_start(test, 1, paxos_bit(A));

	lab_live(lab, 3000);
	restart_nodes(lab, paxos_bit(A), 0);
	lab_live(lab, 950);
	KUNIT_EXPECT_EQ(test, lab->node[A].replica->ballot, 0);
	lab_live(lab, 100);
	KUNIT_EXPECT_TRUE(test, paxos_leads(lab->node[A].replica));
}

/* Rule 10, also if the founders restart before their first election. */
static void new_founders_listen_before_they_elect(struct kunit *test)
{
	struct lab *lab = lab_start_fresh(test, 3, 0x7);

	lab_live(lab, 900);
	KUNIT_ASSERT_TRUE(test, lab->node[A].replica->confirmed);
	restart_nodes(lab, 0x7, 0);
	lab_live(lab, 900);
	KUNIT_EXPECT_EQ(test, paxos_promised(lab->node[A].replica), 0);
}

/* The origin gets the leader's vote at once.  The commit index goes with the next ACCEPT. */
static void a_commit_index_rides_on_the_next_accept(struct kunit *test)
{
	struct lab *lab = lab_start(test, 3, paxos_bit(A) | paxos_bit(B));
	struct paxos_replica *r = lab->node[A].replica;

	lab_elect(lab, A);
	lab_settle(lab);
	lab_drop(lab, A, C, 0);
	lab_propose(lab, B, "v", 1);
	KUNIT_EXPECT_TRUE(test, lab_deliver(lab, B, A, PAXOS_FORWARD));
	lab_write(lab, A);
	KUNIT_EXPECT_TRUE(test, lab_deliver(lab, A, B, PAXOS_ACCEPT));
	lab_write(lab, B);
	KUNIT_EXPECT_TRUE(test, lab_deliver(lab, B, A, PAXOS_ACCEPTED));
	KUNIT_EXPECT_EQ(test, lab_count(lab, A, B, PAXOS_ACCEPTED), 1);
	KUNIT_EXPECT_EQ(test, lab_count(lab, A, C, PAXOS_HEARTBEAT), 0);
	KUNIT_EXPECT_EQ(test, paxos_replica_flush_us(r), lab->now_us + PAXOS_COMMIT_NOTICE_US);
	r->deferred.fastest = ~0u;	/* so that no ACCEPT is deferred */
	lab_propose(lab, A, "w", 2);
	KUNIT_EXPECT_EQ(test, paxos_replica_flush_us(r), ~0ull);
	lab_write(lab, A);
	KUNIT_EXPECT_TRUE(test, lab_deliver(lab, A, B, PAXOS_ACCEPT));
	lab_write(lab, B);
	KUNIT_EXPECT_TRUE(test, lab_deliver(lab, B, A, PAXOS_ACCEPTED));
	KUNIT_EXPECT_EQ(test, lab_count(lab, A, C, PAXOS_HEARTBEAT), 0);
	lab_tick(lab, A, 1);
	KUNIT_EXPECT_EQ(test, lab_count(lab, A, C, PAXOS_HEARTBEAT), 1);
	KUNIT_EXPECT_EQ(test, paxos_replica_flush_us(r), ~0ull);
}

/* Its first slots may be a billion behind: nobody looks through those. */
static void a_new_leader_answers_for_what_it_chooses(struct kunit *test)
{
	struct lab *lab = lab_start(test, 3, paxos_bit(A) | paxos_bit(B));
	struct paxos_replica *r = lab->node[A].replica;

	lab_elect(lab, B);
	lab_propose(lab, B, "v", 1);
	lab_settle(lab);
	KUNIT_EXPECT_GE(test, r->commit, 2ull);
	paxos_become_leader(r);
	KUNIT_EXPECT_EQ(test, r->heartbeat.origins_notified, r->commit);
	paxos_become_follower(r);
}

static struct kunit_case cases[] = {
	KUNIT_CASE(a_new_leader_answers_for_what_it_chooses),
	KUNIT_CASE(an_isolated_commit_is_announced_when_all_have_voted),
	KUNIT_CASE(voters_that_all_restart_elect_at_once),
	KUNIT_CASE(a_survivor_campaigns_when_the_others_return),
	KUNIT_CASE(missed_elections_do_not_delay_the_first_voter),
	KUNIT_CASE(a_restarted_first_voter_leaves_the_leader_alone),
	KUNIT_CASE(a_sole_voter_listens_for_exactly_one_timeout),
	KUNIT_CASE(new_founders_listen_before_they_elect),
	KUNIT_CASE(a_commit_index_rides_on_the_next_accept),
	KUNIT_CASE(a_late_prevote_yes_does_not_depose_who_was_promised),
	KUNIT_CASE(who_cannot_lead_keeps_nobody_from_leading),
	KUNIT_CASE(a_leader_whose_journal_is_low_steps_down),
	KUNIT_CASE(a_leader_whose_disk_hangs_steps_down),
	KUNIT_CASE(a_slow_disk_does_not_hang),
	KUNIT_CASE(a_leader_is_heard_by_each_configuration),
	KUNIT_CASE(an_acknowledgement_names_its_round),
	KUNIT_CASE(patience_is_one_to_two_timeouts),
	KUNIT_CASE(a_follower_that_hears_no_leader_asks_for_prevotes),
	KUNIT_CASE(a_follower_that_hears_a_leader_does_not),
	KUNIT_CASE(a_prevote_changes_no_promise),
	KUNIT_CASE(who_hears_a_leader_gives_no_prevote),
	KUNIT_CASE(a_leader_gives_no_prevote),
	KUNIT_CASE(below_the_trim_point_nobody_leads),
	KUNIT_CASE(a_late_prevote_is_refused),
	KUNIT_CASE(a_candidate_needs_a_majority_of_prevotes),
	KUNIT_CASE(a_leader_that_is_heard_stays),
	KUNIT_CASE(a_leader_that_no_majority_hears_steps_down),
	KUNIT_CASE(a_leader_waits_as_long_as_a_lossy_path),
	KUNIT_CASE(an_old_answer_counts_as_old),
	KUNIT_CASE(a_leader_gives_way_to_a_higher_ballot),
	KUNIT_CASE(a_late_leader_is_told_so),
	KUNIT_CASE(a_single_voter_leads_alone),
	KUNIT_CASE(a_ballot_is_above_all_that_was_heard_of),
	{}
};

LAB_SUITE(election, cases);
