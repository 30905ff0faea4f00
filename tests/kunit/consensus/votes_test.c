// SPDX-License-Identifier: GPL-2.0
/* One round trip from a follower: direct votes, and barriers whose request confirms the leader. */
#include "../fixture.h"

#define ALL(nodes)	((1u << (nodes)) - 1)

static void drop_all(struct lab *lab)
{
	u8 from, to;

	for (from = 0; from < lab->nodes; from++)
		for (to = 0; to < lab->nodes; to++)
			lab_drop(lab, from, to, 0);
}

/* A leads, all nodes have exchanged HELLOs and delivered slot 1, and no message is in flight. */
static struct lab *group(struct kunit *test, u8 nodes)
{
	struct lab *lab = lab_start(test, nodes, ALL(nodes));

	lab_elect(lab, A);
	lab_live(lab, 1000);
	KUNIT_ASSERT_EQ(test, lab->node[B].replica->commit, 1ull);
	drop_all(lab);
	return lab;
}

static struct paxos_peer *peer_of(struct lab *lab, u8 node, u8 peer)
{
	struct paxos_replica *r = lab->node[node].replica;

	return &r->peer[paxos_replica_member(r, lab->node[peer].id)];
}

static void give(struct lab *lab, u8 from, u8 to, u8 type)
{
	KUNIT_ASSERT_TRUE(lab->test, lab_deliver(lab, from, to, type));
}

/* B's value "v" reaches the leader, and the leader's ACCEPT reaches B. */
static void forward(struct lab *lab)
{
	lab_propose(lab, B, "v", 1);
	give(lab, B, A, PAXOS_FORWARD);
	give(lab, A, B, PAXOS_ACCEPT);
}

static void begin_barrier(struct lab *lab, u8 node, u64 cookie)
{
	struct paxos_event event = { .type = PAXOS_EVENT_BARRIER, .cookie = cookie };

	lab_event(lab, node, event);
}

/* B's barrier reaches the leader. */
static void request_barrier(struct lab *lab)
{
	begin_barrier(lab, B, 9);
	give(lab, B, A, PAXOS_BARRIER);
}

static void expect_answer(struct lab *lab, u64 cookie, u64 slot)
{
	const struct paxos_answer *answer = &lab->node[B].answer[0];

	KUNIT_ASSERT_EQ(lab->test, lab->node[B].answers, 1);
	KUNIT_EXPECT_EQ(lab->test, answer->cookie, cookie);
	KUNIT_EXPECT_EQ(lab->test, answer->outcome, PAXOS_OUTCOME_CHOSEN);
	KUNIT_EXPECT_EQ(lab->test, answer->slot, slot);
}

static void the_leaders_vote_replaces_the_commit_notice(struct kunit *test)
{
	struct lab *lab = group(test, 3);

	forward(lab);
	lab_write(lab, B);
	KUNIT_EXPECT_EQ(test, lab_count(lab, A, B, PAXOS_ACCEPTED), 0);
	lab_write(lab, A);
	KUNIT_EXPECT_EQ(test, lab_count(lab, A, C, PAXOS_ACCEPTED), 0);
	give(lab, A, B, PAXOS_ACCEPTED);
	expect_answer(lab, 1, 2);
	give(lab, B, A, PAXOS_ACCEPTED);
	KUNIT_EXPECT_STREQ(test, log_text(lab, A, 2), "v");
	KUNIT_EXPECT_EQ(test, lab_count(lab, A, B, 0), 0);
}

static void the_own_vote_counts_when_it_is_durable(struct kunit *test)
{
	struct lab *lab = group(test, 3);

	forward(lab);
	lab_write(lab, A);
	give(lab, A, B, PAXOS_ACCEPTED);
	KUNIT_EXPECT_EQ(test, lab->node[B].answers, 0);
	lab_write(lab, B);
	expect_answer(lab, 1, 2);
}

static void a_commit_notice_follows_a_lost_vote(struct kunit *test)
{
	struct lab *lab = group(test, 3);

	forward(lab);
	lab_write(lab, A);
	KUNIT_EXPECT_EQ(test, lab_drop(lab, A, B, PAXOS_ACCEPTED), 1);
	lab_write(lab, B);
	give(lab, B, A, PAXOS_ACCEPTED);
	lab_tick(lab, A, PAXOS_COMMIT_NOTICE_US / 1000);
	give(lab, A, B, PAXOS_HEARTBEAT);
	expect_answer(lab, 1, 2);
}

static void a_slow_disk_gets_the_commit_notice_at_once(struct kunit *test)
{
	struct lab *lab = group(test, 3);

	peer_of(lab, A, B)->summary.write_us = 5000;
	forward(lab);
	lab_write(lab, A);
	give(lab, A, C, PAXOS_ACCEPT);
	lab_write(lab, C);
	give(lab, C, A, PAXOS_ACCEPTED);
	give(lab, A, B, PAXOS_HEARTBEAT);
	expect_answer(lab, 1, 2);
}

/* Slot 2 is chosen after B was last sent the commit index, and slot 3 is undecided. */
static void the_slots_of_others_cause_no_delay(struct kunit *test)
{
	struct lab *lab = group(test, 3);

	lab_propose(lab, A, "a", 1);
	lab_write(lab, A);
	give(lab, A, C, PAXOS_ACCEPT);
	lab_write(lab, C);
	lab_propose(lab, A, "b", 2);
	forward(lab);
	give(lab, A, B, PAXOS_ACCEPT);
	give(lab, A, B, PAXOS_ACCEPT);
	give(lab, C, A, PAXOS_ACCEPTED);
	lab_write(lab, A);
	lab_write(lab, B);
	give(lab, A, B, PAXOS_ACCEPTED);
	expect_answer(lab, 1, 4);
}

static void five_voters_need_a_third_vote(struct kunit *test)
{
	struct lab *lab = group(test, 5);

	lab_propose(lab, A, "a", 1);
	give(lab, A, B, PAXOS_ACCEPT);
	give(lab, A, C, PAXOS_ACCEPT);
	lab_write(lab, C);
	forward(lab);
	lab_write(lab, A);
	lab_write(lab, B);
	give(lab, A, B, PAXOS_ACCEPTED);
	give(lab, A, C, PAXOS_ACCEPT);
	KUNIT_EXPECT_EQ(test, lab->node[B].replica->commit, 1ull);
	KUNIT_EXPECT_EQ(test, lab_count(lab, C, B, PAXOS_ACCEPTED), 0);
	lab_write(lab, C);
	KUNIT_EXPECT_EQ(test, lab_count(lab, C, D, PAXOS_ACCEPTED), 0);
	give(lab, C, B, PAXOS_ACCEPTED);
	expect_answer(lab, 1, 3);
}

/* The window has one free slot, and B forwards two values. */
static void a_leader_with_a_backlog_asks_for_no_direct_votes(struct kunit *test)
{
	struct paxos_event value = {
		.type = PAXOS_EVENT_PROPOSE, .value = { .data = (const u8 *)"v", .length = 1 },
	};
	struct lab *lab = group(test, 5);
	struct paxos_replica *r = lab->node[A].replica;

	while (r->proposer.next_slot < r->delivered + PAXOS_WINDOW) {
		lab_widen_share(lab, A);
		lab_propose(lab, A, "a", 0);
		drop_all(lab);
	}
	value.now_us = lab->now_us;
	paxos_replica_step(lab->node[B].replica, &value, lab->node[B].fx);
	lab_propose(lab, B, "w", 0);
	give(lab, B, A, PAXOS_FORWARD);
	KUNIT_ASSERT_EQ(test, r->turns.count, 1);
	give(lab, A, C, PAXOS_ACCEPT);
	lab_write(lab, C);
	KUNIT_EXPECT_EQ(test, lab_count(lab, C, A, PAXOS_ACCEPTED), 1);
	KUNIT_EXPECT_EQ(test, lab_count(lab, C, B, PAXOS_ACCEPTED), 0);
}

/* C holds slot 2 from an earlier ballot, so its vote at the new one covers only slot 3. */
static void a_vote_covers_only_its_ballot(struct kunit *test)
{
	struct lab *lab = group(test, 5);
	u64 old = lab->node[A].replica->ballot;
	struct paxos_message accept = {
		.type = PAXOS_ACCEPT, .ballot = ballot_of(9, D), .flags = PAXOS_FLAG_DIRECT,
	};
	struct paxos_item item = item_of(3, accept.ballot, "y");
	struct paxos_cursor cursor = {};
	struct letter *letter;

	say_accept(lab, A, C, old, 2, "x", 1);
	item.entry.id.origin = lab->node[B].id;
	lab_say(lab, D, C, &accept, &item, 1);
	lab_write(lab, C);
	letter = lab_take(lab, C, B, PAXOS_ACCEPTED);
	KUNIT_ASSERT_TRUE(test, letter && paxos_message_next(&letter->message, &cursor, &item));
	KUNIT_EXPECT_EQ(test, item.slot, 3ull);
	KUNIT_EXPECT_EQ(test, item.ballot, 1ull);
}

/* The origin records the ballot as C's durable promise, even if no slot is listed (rule 10). */
static void an_empty_vote_waits_for_the_promise(struct kunit *test)
{
	struct lab *lab = group(test, 5);
	struct paxos_message accept = {
		.type = PAXOS_ACCEPT,
		.ballot = ballot_of(9, D),
		.commit = 2,
		.flags = PAXOS_FLAG_DIRECT,
	};
	struct paxos_item item = item_of(2, accept.ballot, "y");

	item.entry.id.origin = lab->node[B].id;
	lab_say(lab, D, C, &accept, &item, 1);
	lab_deliver(lab, C, B, PAXOS_ACCEPTED);
	lab_power_cut(lab, C);
	lab_boot(lab, C);
	lab_live(lab, 3000);
	KUNIT_EXPECT_FALSE(test, lab->node[C].replica->forgotten);
}

/* The removal of @which is chosen in slot 2.  B delivers it, and accepts the no-ops after it. */
static void begin_removal(struct lab *lab, u8 which)
{
	u8 node;

	lab_member(lab, A, PAXOS_MEMBER_REMOVE, which, A, true, 1);
	lab_tick(lab, A, 1);
	for (node = B; node < lab->nodes; node++) {
		give(lab, A, node, PAXOS_ACCEPT);
		lab_write(lab, node);
		give(lab, node, A, PAXOS_ACCEPTED);
	}
	give(lab, A, B, PAXOS_ACCEPT);
	KUNIT_ASSERT_EQ(lab->test, lab->node[B].replica->delivered, 2ull);
}

/* @from sends B its vote for @slot at A's ballot.  Does B then take the slot as chosen? */
static bool vote_decides(struct lab *lab, u8 from, u64 slot)
{
	struct paxos_message vote = {
		.type = PAXOS_ACCEPTED,
		.ballot = lab->node[A].replica->ballot,
		.flags = PAXOS_FLAG_DIRECT,
	};
	struct paxos_item range = { .slot = slot, .ballot = 1 };

	KUNIT_ASSERT_EQ(lab->test, accepted_ballot(lab, B, slot), vote.ballot);
	lab_say(lab, from, B, &vote, &range, 1);
	return paxos_slot_at(lab->node[B].replica, slot)->chosen;
}

static void a_vote_counts_by_the_voters_of_its_slot(struct kunit *test)
{
	struct lab *lab = group(test, 3);
	u64 first = 2 + PAXOS_WINDOW;

	begin_removal(lab, C);
	say_accept(lab, A, B, lab->node[A].replica->ballot, first, "x", 2);
	lab_write(lab, B);
	KUNIT_EXPECT_TRUE(test, vote_decides(lab, C, 4));
	KUNIT_EXPECT_FALSE(test, vote_decides(lab, C, first));
	KUNIT_EXPECT_TRUE(test, vote_decides(lab, A, first));
}

/* Four voters govern slot 3, but B forgets them when it hears that its removal is complete. */
static void a_removed_node_counts_no_votes(struct kunit *test)
{
	struct lab *lab = group(test, 4);
	struct paxos_message refusal = {
		.type = PAXOS_REFUSED,
		.slot = 2,
		.number = PAXOS_REFUSED_REMOVED,
		.flags = PAXOS_FLAG_COMPLETE,
	};

	begin_removal(lab, B);
	lab_say(lab, A, B, &refusal, NULL, 0);
	KUNIT_ASSERT_EQ(test, lab->node[B].replica->complete, 2ull);
	KUNIT_EXPECT_FALSE(test, vote_decides(lab, A, 3));
	KUNIT_EXPECT_FALSE(test, vote_decides(lab, C, 3));
}

/* C may have learned another entry for slot 2, which a higher ballot chose. */
static void only_the_leaders_commit_index_applies(struct kunit *test)
{
	struct lab *lab = group(test, 5);
	struct paxos_message vote = {
		.type = PAXOS_ACCEPTED,
		.ballot = lab->node[A].replica->ballot,
		.commit = 2,
		.flags = PAXOS_FLAG_DIRECT,
	};

	forward(lab);
	lab_say(lab, C, B, &vote, NULL, 0);
	KUNIT_EXPECT_EQ(test, lab->node[B].answers, 0);
	lab_say(lab, A, B, &vote, NULL, 0);
	expect_answer(lab, 1, 2);
}

static void the_request_confirms_a_barrier(struct kunit *test)
{
	struct lab *lab = group(test, 3);

	request_barrier(lab);
	give(lab, A, B, PAXOS_BARRIER_ANSWER);
	expect_answer(lab, 9, 1);
	KUNIT_EXPECT_EQ(test, lab_count(lab, A, B, 0) + lab_count(lab, A, C, 0), 0);
}

static void a_higher_promise_confirms_nothing(struct kunit *test)
{
	struct lab *lab = group(test, 3);

	say_prepare(lab, C, B, ballot_of(9, C), 2);
	request_barrier(lab);
	KUNIT_EXPECT_EQ(test, lab_count(lab, A, B, PAXOS_BARRIER_ANSWER), 0);
}

static void a_node_that_may_not_vote_confirms_nothing(struct kunit *test)
{
	struct lab *lab = group(test, 3);

	lab->node[B].replica->crosscheck.outvoted = true;
	request_barrier(lab);
	KUNIT_EXPECT_EQ(test, lab_count(lab, A, B, PAXOS_BARRIER_ANSWER), 0);
}

static void five_voters_need_a_third_confirmation(struct kunit *test)
{
	struct lab *lab = group(test, 5);

	request_barrier(lab);
	KUNIT_EXPECT_EQ(test, lab_count(lab, A, B, PAXOS_BARRIER_ANSWER), 0);
	give(lab, A, C, PAXOS_HEARTBEAT);
	give(lab, C, A, PAXOS_HEARTBEAT_ACK);
	give(lab, A, B, PAXOS_BARRIER_ANSWER);
	expect_answer(lab, 9, 1);
}

/* C could now deliver its value, and the slots before it, without a further message from A. */
static void disclose(struct lab *lab)
{
	lab_propose(lab, C, "c", 1);
	give(lab, C, A, PAXOS_FORWARD);
	lab_write(lab, A);
}

static void a_reader_does_not_wait_for_the_writes_of_others(struct kunit *test)
{
	struct lab *lab = group(test, 3);

	lab_propose(lab, A, "a", 1);
	lab_propose(lab, C, "c", 1);
	give(lab, C, A, PAXOS_FORWARD);
	request_barrier(lab);
	give(lab, A, B, PAXOS_BARRIER_ANSWER);
	expect_answer(lab, 9, 1);
}

/* The leader needs no further message from any node. */
static void a_disclosed_slot_costs_a_reader_no_round_trip(struct kunit *test)
{
	struct lab *lab = group(test, 3);

	disclose(lab);
	request_barrier(lab);
	give(lab, A, B, PAXOS_BARRIER_ANSWER);
	give(lab, A, B, PAXOS_ACCEPT);
	lab_write(lab, B);
	KUNIT_EXPECT_EQ(test, lab->node[B].answers, 0);
	give(lab, A, B, PAXOS_ACCEPTED);
	expect_answer(lab, 9, 2);
}

/* Slots 2 to 4 are lost with the leader, and its successor does not fill them all. */
static void an_early_answer_does_not_outlast_its_slot(struct kunit *test)
{
	struct lab *lab = group(test, 3);

	lab_propose(lab, A, "a", 1);
	lab_propose(lab, A, "b", 2);
	disclose(lab);
	request_barrier(lab);
	give(lab, A, B, PAXOS_BARRIER_ANSWER);
	drop_all(lab);
	lab_power_cut(lab, A);
	lab_elect(lab, C);
	lab_settle(lab);
	KUNIT_ASSERT_NOT_NULL(test, lab_answer(lab, B, 9));
	KUNIT_EXPECT_LE(test, lab_answer(lab, B, 9)->slot, lab->node[B].replica->delivered);
}

/* The voters of the slot after a full window depend on an undecided slot (rule 13). */
static void a_full_window_delays_the_answer(struct kunit *test)
{
	struct lab *lab = group(test, 3);
	u32 i;

	for (i = 1; i < PAXOS_WINDOW; i++) {
		lab_propose(lab, A, "a", i);
		drop_all(lab);
	}
	disclose(lab);
	KUNIT_ASSERT_EQ(test, lab->node[A].replica->proposer.next_slot, PAXOS_WINDOW + 2ull);
	request_barrier(lab);
	KUNIT_EXPECT_EQ(test, lab_count(lab, A, B, PAXOS_BARRIER_ANSWER), 0);
	say_accepted(lab, C, A, lab->node[A].replica->ballot, 2, 1);
	KUNIT_EXPECT_EQ(test, lab_count(lab, A, B, PAXOS_BARRIER_ANSWER), 1);
}

/* C's vote at a new ballot arrives while B's durable vote is still for the old one. */
static void the_own_vote_counts_only_for_its_ballot(struct kunit *test)
{
	struct lab *lab = group(test, 3);
	struct paxos_message vote = {
		.type = PAXOS_ACCEPTED, .ballot = ballot_of(9, C), .flags = PAXOS_FLAG_DIRECT,
	};
	struct paxos_item range = { .slot = 2, .ballot = 1 };

	say_accept(lab, A, B, lab->node[A].replica->ballot, 2, "old", 1);
	lab_write(lab, B);
	lab_say(lab, C, B, &vote, &range, 1);
	say_accept(lab, C, B, vote.ballot, 2, "new", 1);
	lab_say(lab, C, B, &vote, &range, 1);
	KUNIT_EXPECT_EQ(test, lab->node[B].replica->commit, 1ull);
	lab_write(lab, B);
	KUNIT_EXPECT_EQ(test, lab->node[B].replica->commit, 2ull);
}

/* C accepts slot 2 after slot 3 is durable.  A repeated vote for slot 3 covers both. */
static void a_vote_waits_for_all_of_its_slots(struct kunit *test)
{
	struct lab *lab = group(test, 5);
	u64 ballot = lab->node[A].replica->ballot;
	struct paxos_message accept = {
		.type = PAXOS_ACCEPT, .ballot = ballot, .commit = 1, .flags = PAXOS_FLAG_DIRECT,
	};
	struct paxos_item item = item_of(3, ballot, "v");

	item.entry.id.origin = lab->node[B].id;
	lab_say(lab, A, C, &accept, &item, 1);
	lab_write(lab, C);
	KUNIT_ASSERT_EQ(test, lab_drop(lab, C, B, PAXOS_ACCEPTED), 1);
	say_accept(lab, A, C, ballot, 2, "late", 1);
	lab_say(lab, A, C, &accept, &item, 1);
	KUNIT_EXPECT_EQ(test, lab_count(lab, C, B, PAXOS_ACCEPTED), 0);
}

/* B, C and D choose slot 2 before the leader's own vote is durable. */
static void a_barrier_covers_slots_chosen_without_the_leader(struct kunit *test)
{
	struct lab *lab = group(test, 5);
	u8 i;

	lab_propose(lab, B, "v", 1);
	give(lab, B, A, PAXOS_FORWARD);
	for (i = B; i <= D; i++) {
		give(lab, A, i, PAXOS_ACCEPT);
		lab_write(lab, i);
		if (i != B)
			give(lab, i, B, PAXOS_ACCEPTED);
	}
	KUNIT_ASSERT_EQ(test, lab_answer(lab, B, 1)->slot, 2ull);
	begin_barrier(lab, A, 9);
	for (i = B; i <= D; i++) {
		give(lab, A, i, PAXOS_HEARTBEAT);
		give(lab, i, A, PAXOS_HEARTBEAT_ACK);
	}
	KUNIT_EXPECT_EQ(test, lab->node[A].answers, 0);
	lab_live(lab, 100);
	KUNIT_EXPECT_GE(test, lab_answer(lab, A, 9)->slot, 2ull);
}

/* B gets the leader's setting while that writes its vote, as in a rolling change of learn. */
static void a_barrier_covers_the_leaders_broadcast(struct kunit *test)
{
	struct lab *lab = group(test, 3);

	lab->node[A].replica->settings.learn = PAXOS_LEARN_BROADCAST;
	lab_propose(lab, A, "a", 1);
	give(lab, A, B, PAXOS_ACCEPT);
	lab_write(lab, B);
	drop_all(lab);
	lab->node[B].replica->settings.learn = PAXOS_LEARN_BROADCAST;
	lab_write(lab, A);
	give(lab, A, B, PAXOS_ACCEPTED);
	KUNIT_EXPECT_STREQ(test, log_text(lab, B, 2), "a");
	begin_barrier(lab, A, 9);
	give(lab, A, C, PAXOS_HEARTBEAT);
	give(lab, C, A, PAXOS_HEARTBEAT_ACK);
	KUNIT_EXPECT_EQ(test, lab->node[A].answers, 0);
}

/* A has removed itself, and finds no successor.  A late vote makes B count its own. */
static void a_barrier_covers_the_slots_of_a_sole_voter(struct kunit *test)
{
	struct lab *lab = group(test, 2);
	struct paxos_message late = {
		.type = PAXOS_ACCEPTED,
		.ballot = lab->node[A].replica->ballot,
		.flags = PAXOS_FLAG_DIRECT,
	};
	struct paxos_message request = { .type = PAXOS_BARRIER, .number = 1 };
	struct paxos_item range = { .ballot = 1 };
	const struct letter *answer;

	lab_elect(lab, B);
	lab_elect(lab, A);
	lab_settle(lab);
	lab_member(lab, A, PAXOS_MEMBER_REMOVE, A, A, true, 2);
	lab_tick(lab, A, 1);
	peer_of(lab, A, B)->summary.quorum = false;
	while (lab_deliver(lab, A, B, PAXOS_ACCEPT) || lab_deliver(lab, B, A, PAXOS_ACCEPTED)) {
		lab_write(lab, A);
		lab_write(lab, B);
	}
	KUNIT_ASSERT_TRUE(test, paxos_leads(lab->node[A].replica));
	KUNIT_ASSERT_LT(test, PAXOS_WINDOW, lab->node[A].replica->commit);
	range.slot = lab->node[A].replica->proposer.next_slot;
	lab_say(lab, A, B, &late, &range, 1);
	forward(lab);
	lab_write(lab, B);
	KUNIT_EXPECT_STREQ(test, log_text(lab, B, range.slot), "v");
	drop_all(lab);
	request.ballot = lab->node[A].replica->ballot;
	lab_say(lab, B, A, &request, NULL, 0);
	answer = lab_take(lab, A, B, PAXOS_BARRIER_ANSWER);
	KUNIT_EXPECT_EQ(test, answer ? answer->message.slot : range.slot, range.slot);
}

/* The answer to B's first barrier is delayed until its second one has an early answer. */
static void an_older_answer_does_not_lower_an_early_one(struct kunit *test)
{
	struct lab *lab = group(test, 3);
	struct paxos_message late;

	begin_barrier(lab, B, 8);
	give(lab, B, A, PAXOS_BARRIER);
	late = lab_take(lab, A, B, PAXOS_BARRIER_ANSWER)->message;
	lab_propose(lab, A, "acknowledged", 1);
	lab_settle(lab);
	disclose(lab);
	begin_barrier(lab, B, 9);
	give(lab, B, A, PAXOS_BARRIER);
	give(lab, A, B, PAXOS_BARRIER_ANSWER);
	lab_say(lab, A, B, &late, NULL, 0);
	lab_live(lab, 100);
	KUNIT_EXPECT_GE(test, lab_answer(lab, B, 9)->slot, 2ull);
}

static void the_first_member_gets_the_leaders_vote_too(struct kunit *test)
{
	struct paxos_message m = { .type = PAXOS_FORWARD };
	struct lab *lab = lab_start(test, 3, paxos_bit(B));
	struct paxos_item item = item_of(1, 0, "v");

	lab_elect(lab, B);
	lab_say(lab, A, B, &m, &item, 1);
	lab_write(lab, B);
	KUNIT_EXPECT_EQ(test, lab_count(lab, B, A, PAXOS_ACCEPTED), 1);
}

static struct kunit_case cases[] = {
	KUNIT_CASE(the_leaders_vote_replaces_the_commit_notice),
	KUNIT_CASE(the_own_vote_counts_when_it_is_durable),
	KUNIT_CASE(a_commit_notice_follows_a_lost_vote),
	KUNIT_CASE(a_slow_disk_gets_the_commit_notice_at_once),
	KUNIT_CASE(the_slots_of_others_cause_no_delay),
	KUNIT_CASE(five_voters_need_a_third_vote),
	KUNIT_CASE(a_leader_with_a_backlog_asks_for_no_direct_votes),
	KUNIT_CASE(a_vote_covers_only_its_ballot),
	KUNIT_CASE(an_empty_vote_waits_for_the_promise),
	KUNIT_CASE(a_vote_counts_by_the_voters_of_its_slot),
	KUNIT_CASE(a_removed_node_counts_no_votes),
	KUNIT_CASE(only_the_leaders_commit_index_applies),
	KUNIT_CASE(the_request_confirms_a_barrier),
	KUNIT_CASE(a_higher_promise_confirms_nothing),
	KUNIT_CASE(a_node_that_may_not_vote_confirms_nothing),
	KUNIT_CASE(five_voters_need_a_third_confirmation),
	KUNIT_CASE(a_reader_does_not_wait_for_the_writes_of_others),
	KUNIT_CASE(a_disclosed_slot_costs_a_reader_no_round_trip),
	KUNIT_CASE(an_early_answer_does_not_outlast_its_slot),
	KUNIT_CASE(a_full_window_delays_the_answer),
	KUNIT_CASE(the_own_vote_counts_only_for_its_ballot),
	KUNIT_CASE(a_vote_waits_for_all_of_its_slots),
	KUNIT_CASE(a_barrier_covers_slots_chosen_without_the_leader),
	KUNIT_CASE(a_barrier_covers_the_leaders_broadcast),
	KUNIT_CASE(a_barrier_covers_the_slots_of_a_sole_voter),
	KUNIT_CASE(an_older_answer_does_not_lower_an_early_one),
	KUNIT_CASE(the_first_member_gets_the_leaders_vote_too),
	{}
};

LAB_SUITE(votes, cases);
