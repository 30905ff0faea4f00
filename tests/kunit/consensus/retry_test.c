// SPDX-License-Identifier: GPL-2.0
/* Retries: a request is repeated if it had no effect, but not while it is in progress. */
#include "../fixture.h"

static void the_wait_doubles_up_to_the_election_timeout(struct kunit *test)
{
	struct lab *lab = lab_start(test, 3, paxos_bit(A));
	struct paxos_replica *r = lab->node[A].replica;
	struct paxos_rtt *rtt = &lab->node[A].replica->paths.path[B]->control.rtt;
	u64 first_us;

	paxos_rtt_sample(rtt, 10000);
	first_us = 2 * paxos_heartbeat_us(r) + paxos_rtt_timeout_us(rtt);
	KUNIT_EXPECT_EQ(test, paxos_retry_us(r, B, 0), first_us);
	KUNIT_EXPECT_EQ(test, paxos_retry_us(r, B, 2), 4 * first_us);
	KUNIT_EXPECT_EQ(test, paxos_retry_us(r, B, PAXOS_DOUBLINGS_MAX), paxos_election_us(r));
}

/* A leads, and its no-op has no vote from B.  C is down. */
static struct lab *leader(struct kunit *test)
{
	struct lab *lab = lab_start(test, 3, paxos_bit(A));
	u32 ms;

	for (ms = 0; ms < 1200; ms += 50)
		lab_tick(lab, A, 50);
	lab->cut[C] = ~0u;
	lab_elect(lab, A);
	lab_write(lab, A);
	lab_drop(lab, A, B, 0);
	return lab;
}

/* B answers heartbeats with @flags for @ms.  Returns how many ACCEPTs it was sent. */
static u32 accepts_within(struct lab *lab, u32 ms, u16 flags)
{
	for (; ms; ms -= 10) {
		lab_tick(lab, A, 10);
		say_heartbeat_acks(lab, B, A, flags);
	}
	return lab_drop(lab, A, B, PAXOS_ACCEPT);
}

/* The peer consumed the ACCEPT and is idle, so it had no room for the slot. */
static void an_accept_without_effect_is_repeated(struct kunit *test)
{
	struct lab *lab = leader(test);

	KUNIT_EXPECT_EQ(test, accepts_within(lab, 200, 0), 0);
	KUNIT_EXPECT_EQ(test, accepts_within(lab, 800, 0), 2);
}

static void an_accept_is_not_repeated_to_a_peer_that_writes(struct kunit *test)
{
	struct lab *lab = leader(test);

	KUNIT_EXPECT_EQ(test, accepts_within(lab, 2000, PAXOS_FLAG_WRITING), 0);
	KUNIT_EXPECT_GT(test, accepts_within(lab, 2000, 0), 0);
}

static void an_accept_is_not_repeated_while_it_is_on_the_path(struct kunit *test)
{
	struct lab *lab = leader(test);

	lab_backlog(lab, A, B, 100);
	KUNIT_EXPECT_EQ(test, accepts_within(lab, 2000, 0), 0);
	lab_backlog(lab, A, B, 0);
	KUNIT_EXPECT_GT(test, accepts_within(lab, 2000, 0), 0);
}

/* C follows A. */
static struct lab *follower(struct kunit *test)
{
	struct lab *lab = lab_start(test, 3, paxos_bit(C));

	say_heartbeat(lab, A, C, ballot_of(1, A), 0);
	return lab;
}

/* A sends heartbeats with @commit for @ms.  Returns how many messages of @type C has sent it. */
static u32 requests_within(struct lab *lab, u32 ms, u64 commit, u8 type)
{
	for (; ms; ms -= 10) {
		lab_tick(lab, C, 10);
		say_heartbeat(lab, A, C, ballot_of(1, A), commit);
	}
	return lab_drop(lab, C, A, type);
}

static void a_forward_is_not_repeated_while_it_is_on_the_path(struct kunit *test)
{
	struct lab *lab = follower(test);

	lab_propose(lab, C, "x", 1);
	lab_backlog(lab, C, A, 100);
	KUNIT_EXPECT_EQ(test, requests_within(lab, 200, 0, PAXOS_FORWARD), 1);
	KUNIT_EXPECT_EQ(test, requests_within(lab, 2000, 0, PAXOS_FORWARD), 0);
	lab_backlog(lab, C, A, 0);
	KUNIT_EXPECT_EQ(test, requests_within(lab, 1000, 0, PAXOS_FORWARD), 1);
}

/* A new leader may not know the proposal, and gets it at once. */
static void a_forward_is_not_repeated_once_it_is_proposed(struct kunit *test)
{
	struct paxos_message accept = { .type = PAXOS_ACCEPT, .ballot = ballot_of(1, A) };
	struct lab *lab = follower(test);
	struct paxos_cursor cursor = {};
	struct paxos_item item;
	struct letter *letter;

	lab_propose(lab, C, "x", 1);
	letter = lab_take(lab, C, A, PAXOS_FORWARD);
	KUNIT_ASSERT_TRUE(test, letter && paxos_message_next(&letter->message, &cursor, &item));
	item.slot = 1;
	item.ballot = accept.ballot;
	lab_say(lab, A, C, &accept, &item, 1);
	lab_write(lab, C);
	KUNIT_EXPECT_EQ(test, requests_within(lab, 2000, 0, PAXOS_FORWARD), 0);
	say_heartbeat(lab, B, C, ballot_of(2, B), 0);
	KUNIT_EXPECT_EQ(test, lab_count(lab, C, B, PAXOS_FORWARD), 1);
}

static void a_forward_waits_for_room_on_the_path(struct kunit *test)
{
	struct lab *lab = follower(test);

	lab_backlog(lab, C, A, PAXOS_BACKLOG_BYTES);
	lab_propose(lab, C, "x", 1);
	KUNIT_EXPECT_EQ(test, requests_within(lab, 500, 0, PAXOS_FORWARD), 0);
	lab_backlog(lab, C, A, 0);
	KUNIT_EXPECT_EQ(test, requests_within(lab, 10, 0, PAXOS_FORWARD), 1);
}

/* The leader is asked first.  B has the slots too. */
static void a_learn_without_effect_goes_to_another_peer(struct kunit *test)
{
	struct paxos_message hello = { .commit = 5 };
	struct lab *lab = follower(test);

	hello.number = lab->node[B].session % 1000;
	lab_claims(lab, B, C, lab->node[B].session, &hello, A, NULL);
	KUNIT_EXPECT_EQ(test, requests_within(lab, 200, 5, PAXOS_LEARN), 1);
	KUNIT_EXPECT_EQ(test, lab_count(lab, C, B, PAXOS_LEARN), 0);
	KUNIT_EXPECT_EQ(test, requests_within(lab, 100, 5, PAXOS_LEARN), 0);
	KUNIT_EXPECT_EQ(test, lab_count(lab, C, B, PAXOS_LEARN), 1);
}

/* Half of a large message has come, over a slow link. */
static void a_learn_is_not_repeated_while_slots_arrive(struct kunit *test)
{
	struct paxos_datagram half = {
		.hdr = { .type = PAXOS_LEARNT, .message = 1, .frags = 2, .size = 100 },
		.length = 100,
	};
	struct lab *lab = follower(test);

	KUNIT_EXPECT_EQ(test, requests_within(lab, 200, 5, PAXOS_LEARN), 1);
	half.frag = lab->scratch;
	paxos_paths_receive(&lab->node[C].replica->paths, A, &half, lab->now_us);
	KUNIT_EXPECT_EQ(test, requests_within(lab, 800, 5, PAXOS_LEARN), 0);
	paxos_paths_connect(&lab->node[C].replica->paths, A);
	KUNIT_EXPECT_EQ(test, requests_within(lab, 10, 5, PAXOS_LEARN), 1);
}

static void a_promise_is_not_repeated_while_it_is_on_the_path(struct kunit *test)
{
	struct lab *lab = lab_start(test, 3, paxos_bit(C));

	say_prepare(lab, A, C, ballot_of(1, A), 1);
	lab_write(lab, C);
	KUNIT_EXPECT_EQ(test, lab_drop(lab, C, A, PAXOS_PROMISE), 1);
	lab_backlog(lab, C, A, 100);
	say_prepare(lab, A, C, ballot_of(1, A), 1);
	KUNIT_EXPECT_EQ(test, lab_drop(lab, C, A, PAXOS_PROMISE), 0);
	lab_backlog(lab, C, A, 0);
	say_prepare(lab, A, C, ballot_of(1, A), 1);
	KUNIT_EXPECT_EQ(test, lab_drop(lab, C, A, PAXOS_PROMISE), 1);
}

/* C's promise to A crosses a thin link for @ms, and makes progress if it is @moving. */
static u32 prevotes_within(struct lab *lab, u32 ms, bool moving)
{
	struct paxos_message prevote = { .type = PAXOS_PREVOTE, .ballot = ballot_of(9, B) };
	struct paxos_paths *paths = paxos_replica_paths(lab->node[C].replica);

	for (; ms; ms -= 100) {
		if (moving)
			paths->path[A]->bulk.acked_us = lab->now_us;
		lab_tick(lab, C, 100);
		lab_say(lab, B, C, &prevote, NULL, 0);
	}
	return lab_drop(lab, C, B, PAXOS_PREVOTE) + lab_drop(lab, C, B, PAXOS_PREVOTE_YES);
}

static void no_election_interrupts_a_promise_that_is_moving(struct kunit *test)
{
	struct lab *lab = lab_start(test, 3, paxos_bit(C));

	say_prepare(lab, A, C, ballot_of(1, A), 1);
	lab_write(lab, C);
	lab_backlog(lab, C, A, 100);
	KUNIT_EXPECT_EQ(test, prevotes_within(lab, 3000, true), 0);
	KUNIT_EXPECT_GT(test, prevotes_within(lab, 600, false), 0);
}

static void a_promise_that_is_trimmed_while_it_waits_is_not_sent(struct kunit *test)
{
	struct lab *lab = lab_start(test, 3, paxos_bit(C));

	say_accept(lab, A, C, ballot_of(1, A), 1, "x", 1);
	lab_tick(lab, C, 600);
	lab_write(lab, C);
	lab_backlog(lab, C, B, PAXOS_BACKLOG_BYTES);
	say_prepare(lab, B, C, ballot_of(2, B), 1);
	lab_write(lab, C);
	lab_trim(lab, C, 1, 7);
	KUNIT_ASSERT_EQ(test, lab_view(lab, C)->trim, 1);
	lab_backlog(lab, C, B, 0);
	lab_write(lab, C);
	KUNIT_EXPECT_EQ(test, lab_count(lab, C, B, PAXOS_PROMISE), 0);
}

/* Wait for A's next retry, and return how many slots it repeats to B. */
static u32 next_resend(struct lab *lab)
{
	u32 ms, slots = 0;

	for (ms = 0; ms < 2000 && !lab_count(lab, A, B, PAXOS_ACCEPT); ms += 10) {
		lab_tick(lab, A, 10);
		say_heartbeat_acks(lab, B, A, 0);
	}
	while (lab_count(lab, A, B, PAXOS_ACCEPT))
		slots += letter_items(lab_take(lab, A, B, PAXOS_ACCEPT));
	return slots;
}

static void a_retry_repeats_less_if_the_last_one_chose_nothing(struct kunit *test)
{
	static const u8 zeros[PAXOS_RESEND_BYTES_MIN / 2];
	struct paxos_event event = {
		.type = PAXOS_EVENT_PROPOSE,
		.value = { .data = zeros, .length = sizeof(zeros) },
	};
	struct lab *lab = leader(test);
	u32 i;

	say_accepted(lab, B, A, lab->node[A].replica->ballot, 1, 1);
	for (i = 0; i < 8; i++)
		lab_event(lab, A, event);
	lab_write(lab, A);
	lab_drop(lab, A, B, PAXOS_ACCEPT);
	KUNIT_EXPECT_EQ(test, next_resend(lab), 8);
	KUNIT_EXPECT_EQ(test, next_resend(lab), 2);
}

static void a_forward_is_repeated_if_only_other_values_are_proposed(struct kunit *test)
{
	struct lab *lab = follower(test);

	lab_propose(lab, C, "x", 1);
	KUNIT_ASSERT_EQ(test, lab_drop(lab, C, A, PAXOS_FORWARD), 1);
	say_accept(lab, A, C, ballot_of(1, A), 1, "y", 0);
	lab_write(lab, C);
	KUNIT_EXPECT_EQ(test, requests_within(lab, 400, 0, PAXOS_FORWARD), 1);
}

static void a_forward_is_repeated_if_only_an_older_ballot_proposed_it(struct kunit *test)
{
	struct paxos_message accept = { .type = PAXOS_ACCEPT, .ballot = ballot_of(1, A) };
	struct lab *lab = follower(test);
	struct paxos_cursor cursor = {};
	struct paxos_item item;
	struct letter *letter;

	lab_propose(lab, C, "x", 1);
	letter = lab_take(lab, C, A, PAXOS_FORWARD);
	KUNIT_ASSERT_TRUE(test, letter && paxos_message_next(&letter->message, &cursor, &item));
	item.slot = 1;
	item.ballot = accept.ballot;
	lab_say(lab, A, C, &accept, &item, 1);
	lab_write(lab, C);
	say_heartbeat(lab, B, C, ballot_of(2, B), 0);
	KUNIT_ASSERT_EQ(test, lab_drop(lab, C, B, PAXOS_FORWARD), 1);
	lab_tick(lab, C, 400);
	KUNIT_EXPECT_EQ(test, lab_count(lab, C, B, PAXOS_FORWARD), 1);
}

static void a_promise_is_moving_if_it_was_acknowledged_since(struct kunit *test)
{
	struct lab *lab = lab_start(test, 3, paxos_bit(C));
	struct paxos_replica *r = lab->node[C].replica;

	say_prepare(lab, A, C, ballot_of(1, A), 1);
	lab_write(lab, C);
	lab_backlog(lab, C, A, 100);
	r->paths.path[A]->bulk.acked_us = lab->now_us;
	KUNIT_EXPECT_TRUE(test, paxos_acceptor_replying(r, lab->now_us - 1));
	KUNIT_EXPECT_FALSE(test, paxos_acceptor_replying(r, lab->now_us));
}

static struct kunit_case cases[] = {
	KUNIT_CASE(the_wait_doubles_up_to_the_election_timeout),
	KUNIT_CASE(an_accept_without_effect_is_repeated),
	KUNIT_CASE(an_accept_is_not_repeated_to_a_peer_that_writes),
	KUNIT_CASE(an_accept_is_not_repeated_while_it_is_on_the_path),
	KUNIT_CASE(a_forward_is_not_repeated_while_it_is_on_the_path),
	KUNIT_CASE(a_forward_is_not_repeated_once_it_is_proposed),
	KUNIT_CASE(a_forward_waits_for_room_on_the_path),
	KUNIT_CASE(a_learn_without_effect_goes_to_another_peer),
	KUNIT_CASE(a_learn_is_not_repeated_while_slots_arrive),
	KUNIT_CASE(a_promise_is_not_repeated_while_it_is_on_the_path),
	KUNIT_CASE(no_election_interrupts_a_promise_that_is_moving),
	KUNIT_CASE(a_promise_that_is_trimmed_while_it_waits_is_not_sent),
	KUNIT_CASE(a_retry_repeats_less_if_the_last_one_chose_nothing),
	KUNIT_CASE(a_forward_is_repeated_if_only_other_values_are_proposed),
	KUNIT_CASE(a_forward_is_repeated_if_only_an_older_ballot_proposed_it),
	KUNIT_CASE(a_promise_is_moving_if_it_was_acknowledged_since),
	{}
};

LAB_SUITE(retry, cases);
