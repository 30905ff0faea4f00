// SPDX-License-Identifier: GPL-2.0
/*
 * Own proposals: clients' (rule 8), changes of the configuration, those of a node
 * that may not propose, and the way to a leader that is not heard (rows 16, 19).
 * C is the replica; A and B are puppets, if not said otherwise.
 */
#include "../fixture.h"

static struct lab *proposer(struct kunit *test)
{
	struct lab *lab = lab_start(test, 3, paxos_bit(C));

	say_heartbeat(lab, A, C, ballot_of(1, A), 0);
	return lab;
}

static void propose_client(struct lab *lab, u8 node, u64 client, u64 sequence, u64 cookie)
{
	struct paxos_buf *buf = test_buf("v", 1);

	lab_event(lab, node, (struct paxos_event) {
		.type = PAXOS_EVENT_PROPOSE,
		.value = { .buf = buf, .data = test_buf_data(buf), .length = 1 },
		.client = client,
		.sequence = sequence,
		.cookie = cookie,
	});
	paxos_buf_put(buf);
}

static struct paxos_item client_item(u64 slot, u64 client, u64 sequence, u16 through)
{
	struct paxos_item item = item_of(slot, ballot_of(1, A), "v");

	item.entry.id = (struct paxos_proposal_id) {
		.client = true, .origin = through, .incarnation = client, .sequence = sequence,
	};
	return item;
}

/* The log has it in @slot, as proposed through node @through. */
static void client_chosen(struct lab *lab, u64 slot, u64 client, u64 sequence, u16 through)
{
	struct paxos_message m = { .type = PAXOS_LEARNT };
	struct paxos_item item = client_item(slot, client, sequence, through);

	lab_say(lab, A, C, &m, &item, 1);
}

static void expect_answer(struct lab *lab, u32 number, u64 cookie, enum paxos_outcome outcome,
			  u8 why, u64 slot)
{
	const struct node *node = &lab->node[C];
	const struct paxos_answer *answer = &node->answer[number];

	KUNIT_ASSERT_EQ(lab->test, node->answers, number + 1);
	KUNIT_EXPECT_EQ(lab->test, answer->cookie, cookie);
	KUNIT_EXPECT_EQ(lab->test, answer->outcome, outcome);
	KUNIT_EXPECT_EQ(lab->test, answer->why, why);
	KUNIT_EXPECT_EQ(lab->test, answer->slot, slot);
}

/* The next entry that C forwards to @leader; type 0: none. */
static struct paxos_entry forwarded(struct lab *lab, u8 leader)
{
	struct letter *letter = lab_take(lab, C, leader, PAXOS_FORWARD);
	struct paxos_cursor cursor = {};
	struct paxos_item item = {};

	if (letter)
		paxos_message_next(&letter->message, &cursor, &item);
	return item.entry;
}

/* ---- clients ---- */

static void a_clients_proposal_bears_its_own_id(struct kunit *test)
{
	struct lab *lab = proposer(test);
	struct paxos_entry entry;

	propose_client(lab, C, 77, 5, 1);
	entry = forwarded(lab, A);
	KUNIT_EXPECT_TRUE(test, entry.id.client);
	KUNIT_EXPECT_EQ(test, entry.id.origin, 3);
	KUNIT_EXPECT_EQ(test, entry.id.incarnation, 77ull);
	KUNIT_EXPECT_EQ(test, entry.id.nonce, 0ull);
	KUNIT_EXPECT_EQ(test, entry.id.sequence, 5ull);
	/* No sequence of this node's own is spent for it. */
	KUNIT_EXPECT_EQ(test, lab->node[C].replica->pending.sequence, 1ull);
	client_chosen(lab, 1, 77, 5, 3);
	expect_answer(lab, 0, 1, PAXOS_OUTCOME_CHOSEN, 0, 1);
	KUNIT_EXPECT_EQ(test, lab->node[C].answer[0].ballot, ballot_of(1, A));
}

/* Row 16: it was tried through another node before; the slot is the one it got then. */
static void a_retry_gets_the_first_slot(struct kunit *test)
{
	struct lab *lab = proposer(test);

	propose_client(lab, C, 77, 5, 1);
	client_chosen(lab, 1, 77, 5, 2);
	expect_answer(lab, 0, 1, PAXOS_OUTCOME_CHOSEN, 0, 1);
	client_chosen(lab, 2, 77, 5, 3);
	KUNIT_EXPECT_STREQ(test, log_text(lab, C, 2), "");
	/* At once, if it is known; it does not leave again. */
	lab_drop(lab, C, A, 0);
	propose_client(lab, C, 77, 5, 2);
	expect_answer(lab, 1, 2, PAXOS_OUTCOME_CHOSEN, 0, 1);
	KUNIT_EXPECT_EQ(test, lab_count(lab, C, A, PAXOS_FORWARD), 0);
}

static void all_callers_of_one_proposal_are_answered(struct kunit *test)
{
	struct lab *lab = proposer(test);

	propose_client(lab, C, 77, 5, 1);
	propose_client(lab, C, 77, 5, 2);
	client_chosen(lab, 1, 77, 5, 3);
	KUNIT_ASSERT_EQ(test, lab->node[C].answers, 2);
	KUNIT_EXPECT_EQ(test, lab->node[C].answer[0].slot, 1ull);
	KUNIT_EXPECT_EQ(test, lab->node[C].answer[1].slot, 1ull);
}

static void an_outlived_sequence_is_stale(struct kunit *test)
{
	struct lab *lab = proposer(test);

	propose_client(lab, C, 77, 5, 1);
	client_chosen(lab, 1, 77, 100, 2);
	KUNIT_EXPECT_EQ(test, lab->node[C].answers, 0);
	client_chosen(lab, 2, 77, 5, 3);
	expect_answer(lab, 0, 1, PAXOS_OUTCOME_STALE, PAXOS_WHY_SUPERSEDED, 0);
	propose_client(lab, C, 77, 92, 2);
	expect_answer(lab, 1, 2, PAXOS_OUTCOME_STALE, PAXOS_WHY_SUPERSEDED, 0);
	propose_client(lab, C, 77, 0, 3);
	expect_answer(lab, 2, 3, PAXOS_OUTCOME_STALE, PAXOS_WHY_SUPERSEDED, 0);
	propose_client(lab, C, 77, ~0ull, 4);
	expect_answer(lab, 3, 4, PAXOS_OUTCOME_STALE, PAXOS_WHY_SUPERSEDED, 0);
}

/* It was delivered while it waited here for a leader: it need not be chosen again. */
static void what_is_delivered_before_it_is_forwarded_again_is_answered(struct kunit *test)
{
	struct lab *lab = lab_start(test, 3, paxos_bit(C));

	propose_client(lab, C, 77, 5, 1);
	client_chosen(lab, 1, 77, 5, 2);
	say_heartbeat(lab, A, C, ballot_of(1, A), 1);
	KUNIT_EXPECT_EQ(test, lab_count(lab, C, A, PAXOS_FORWARD), 1);
	lab_tick(lab, C, 300);
	expect_answer(lab, 0, 1, PAXOS_OUTCOME_CHOSEN, 0, 1);
}

/* Rule 11 holds for them too; and they take no more room than there is. */
static void clients_wait_for_room(struct kunit *test)
{
	struct lab *lab = proposer(test);
	struct letter *letter;
	u32 i, items = 0;

	lab_widen_share(lab, C);
	for (i = 0; i < PAXOS_CLIENTS_OUTSTANDING + 2; i++)
		propose_client(lab, C, 1000 + i, 1, 1 + i);
	while ((letter = lab_take(lab, C, A, PAXOS_FORWARD)))
		items += letter_items(letter);
	KUNIT_EXPECT_EQ(test, items, PAXOS_CLIENTS_OUTSTANDING);
	lab_event(lab, C, (struct paxos_event) { .type = PAXOS_EVENT_CANCEL, .cookie = 1 });
	expect_answer(lab, 0, 1, PAXOS_OUTCOME_UNKNOWN, 0, 0);
	i = PAXOS_CLIENTS_OUTSTANDING + 2;
	lab_event(lab, C, (struct paxos_event) { .type = PAXOS_EVENT_CANCEL, .cookie = i });
	/* It was never sent, but another attempt of that client may have been. */
	expect_answer(lab, 1, i, PAXOS_OUTCOME_UNKNOWN, 0, 0);
	client_chosen(lab, 1, 1000, 1, 3);
	KUNIT_EXPECT_EQ(test, lab_count(lab, C, A, PAXOS_FORWARD), 1);
}

/* ---- changes of the configuration ---- */

static void propose_config(struct lab *lab, const struct paxos_config *config, u64 base)
{
	u8 *bytes = lab->scratch;
	u32 length = paxos_config_encode(config, base, bytes);
	struct paxos_buf *buf = test_buf(bytes, length);
	struct paxos_waiting waiting = {
		.type = PAXOS_ENTRY_CONFIG,
		.cookie = PAXOS_MEMBERSHIP_COOKIE,
		.value = { .buf = buf, .data = test_buf_data(buf), .length = length },
	};

	KUNIT_EXPECT_TRUE(lab->test, paxos_pending_add(lab->node[C].replica, &waiting,
						       lab->node[C].fx));
	paxos_buf_put(buf);
	lab_tick(lab, C, 10);
}

/* Its caller is membership.c, which alone knows when it is complete. */
static void a_change_is_not_answered_here(struct kunit *test)
{
	struct lab *lab = proposer(test);
	struct paxos_replica *r = lab->node[C].replica;
	struct paxos_config config = r->table.newest;
	struct paxos_message m = { .type = PAXOS_LEARNT };
	struct paxos_item item = { .slot = 1, .ballot = ballot_of(1, A) };

	config.member[2].voter = false;
	propose_config(lab, &config, 0);
	item.entry = forwarded(lab, A);
	KUNIT_ASSERT_EQ(test, item.entry.type, PAXOS_ENTRY_CONFIG);
	lab_say(lab, A, C, &m, &item, 1);
	KUNIT_EXPECT_EQ(test, r->table.newest.slot, 1ull);
	KUNIT_EXPECT_FALSE(test, paxos_pending_any(r));
	KUNIT_EXPECT_EQ(test, lab->node[C].answers, 0);
}

/* ---- who may not propose ---- */

static void who_is_no_member_proposes_nothing(struct kunit *test)
{
	struct lab *lab = proposer(test);
	struct paxos_replica *r = lab->node[C].replica;

	lab_propose(lab, C, "x", 1);
	lab_drop(lab, C, A, 0);
	say_heartbeat(lab, A, C, ballot_of(1, A), 0);
	r->pending.sequence = 1 + PAXOS_DEDUP_WINDOW;
	lab_propose(lab, C, "y", 2);
	KUNIT_EXPECT_EQ(test, lab->node[C].answers, 0);
	/* As if a CONFIG had removed it. */
	r->newest.members &= ~paxos_bit(C);
	lab_tick(lab, C, 10);
	KUNIT_ASSERT_EQ(test, lab->node[C].answers, 2);
	KUNIT_EXPECT_EQ(test, lab->node[C].answer[0].outcome, PAXOS_OUTCOME_WITHDRAWN);
	KUNIT_EXPECT_EQ(test, lab->node[C].answer[0].cookie, 2ull);
	KUNIT_EXPECT_EQ(test, lab->node[C].answer[1].outcome, PAXOS_OUTCOME_UNKNOWN);
	KUNIT_EXPECT_EQ(test, lab->node[C].answer[1].cookie, 1ull);
	lab_propose(lab, C, "z", 3);
	expect_answer(lab, 2, 3, PAXOS_OUTCOME_WITHDRAWN, 0, 0);
	KUNIT_EXPECT_FALSE(test, paxos_pending_any(r));
}

/* Rule 7. */
static void who_has_forgotten_proposes_nothing(struct kunit *test)
{
	struct lab *lab = proposer(test);

	lab->node[C].replica->forgotten = true;
	lab_propose(lab, C, "z", 3);
	expect_answer(lab, 0, 3, PAXOS_OUTCOME_WITHDRAWN, 0, 0);
	KUNIT_EXPECT_EQ(test, lab_count(lab, C, A, PAXOS_FORWARD), 0);
}

/* ---- row 19 ---- */

static void a_peer_passes_a_proposal_on_once(struct kunit *test)
{
	struct lab *lab = proposer(test);
	struct paxos_message m = { .type = PAXOS_FORWARD };
	struct paxos_item item = item_of(0, 0, "x");
	struct letter *letter;

	lab_say(lab, B, C, &m, &item, 1);
	letter = lab_take(lab, C, A, PAXOS_FORWARD);
	KUNIT_ASSERT_NOT_NULL(test, letter);
	KUNIT_EXPECT_EQ(test, letter->message.flags, PAXOS_FLAG_RELAYED);
	KUNIT_EXPECT_TRUE(test, letter_has(letter, 0, 0, "x"));
	m.flags = PAXOS_FLAG_RELAYED;
	lab_say(lab, B, C, &m, &item, 1);
	KUNIT_EXPECT_EQ(test, lab_count(lab, C, A, PAXOS_FORWARD), 0);
}

static void in_mode_basic_nothing_is_forwarded(struct kunit *test)
{
	struct lab *lab = test->priv;

	lab->mode = PAXOS_MODE_BASIC;
	proposer(test);
	lab_propose(lab, C, "x", 1);
	lab_tick(lab, C, 10);
	KUNIT_EXPECT_EQ(test, lab_count(lab, C, A, PAXOS_FORWARD), 0);
	KUNIT_EXPECT_TRUE(test, paxos_pending_any(lab->node[C].replica));
}

/* ---- delayed copies of a client's proposal ---- */

/* Leave @node's table as if enough clients had passed for it to forget any earlier one. */
static void forget_clients(struct lab *lab, u8 node)
{
	struct paxos_table *table = &lab->node[node].replica->table;

	table->clients = PAXOS_CLIENTS_MAX;
	table->evictions += PAXOS_EVICTED_MAX;
}

static void an_abandoned_client_proposal_is_not_resent(struct kunit *test)
{
	struct lab *lab = lab_start_led(test);

	propose_client(lab, C, 7, 1, 1);
	KUNIT_EXPECT_EQ(test, lab_drop(lab, C, A, PAXOS_FORWARD), 1);
	lab_event(lab, C, (struct paxos_event) { .type = PAXOS_EVENT_CANCEL, .cookie = 1 });
	lab_live(lab, 1000);
	KUNIT_EXPECT_EQ(test, log_find(lab, A, "v"), 0);
}

static void a_delayed_forward_expires(struct kunit *test)
{
	struct lab *lab = lab_start_led(test);

	propose_client(lab, C, 7, 1, 1);
	forget_clients(lab, A);
	lab_live(lab, 1000);
	KUNIT_EXPECT_EQ(test, log_find(lab, A, "v"), 0);
	/* Its origin reports that once it has caught up; a new proposal is not affected. */
	forget_clients(lab, C);
	lab_live(lab, 1500);
	KUNIT_EXPECT_EQ(test, lab_answer(lab, C, 1)->outcome, PAXOS_OUTCOME_STALE);
	propose_client(lab, C, 8, 1, 2);
	lab_settle(lab);
	KUNIT_EXPECT_EQ(test, log_find(lab, A, "v"), 1);
}

static void a_proposal_that_waited_for_a_leader_expires(struct kunit *test)
{
	struct lab *lab = lab_start_led(test);

	lab_live(lab, 1000);
	lab_boot(lab, A);
	propose_client(lab, A, 7, 1, 1);
	forget_clients(lab, A);
	lab_elect(lab, A);
	lab_live(lab, 1000);
	KUNIT_EXPECT_EQ(test, log_find(lab, A, "v"), 0);
	KUNIT_EXPECT_EQ(test, lab_answer(lab, A, 1)->outcome, PAXOS_OUTCOME_STALE);
}

static void a_timeout_needs_no_journal_space(struct kunit *test)
{
	struct paxos_event event = { .type = PAXOS_EVENT_CANCEL, .cookie = 1 };
	struct paxos_record record = { .type = PAXOS_RECORD_CHOSEN };
	struct lab *lab = proposer(test);
	struct node *node = &lab->node[C];

	lab_propose(lab, C, "x", 1);
	while (paxos_batch_has_room(node->batch, 1, 0))
		paxos_batch_append(node->batch, &record);
	KUNIT_EXPECT_TRUE(test, paxos_replica_step(node->replica, &event, node->fx));
	KUNIT_EXPECT_EQ(test, node->fx->answers, 1);
}

static void a_proposal_that_waited_outside_the_core_expires(struct kunit *test)
{
	struct lab *lab = lab_start_led(test);
	struct paxos_event event = {
		.type = PAXOS_EVENT_PROPOSE, .cookie = 1, .client = 7, .sequence = 1,
		.value = { .data = (const u8 *)"v", .length = 1 },
		.epoch = paxos_clients_stamp(&lab->node[A].replica->table, 7, 1),
	};

	forget_clients(lab, A);
	lab_event(lab, A, event);
	lab_live(lab, 500);
	KUNIT_EXPECT_EQ(test, log_find(lab, A, "v"), 0);
	KUNIT_EXPECT_EQ(test, lab_answer(lab, A, 1)->outcome, PAXOS_OUTCOME_STALE);
}

static void a_proposal_survives_while_its_node_catches_up(struct kunit *test)
{
	struct lab *lab = lab_start_led(test);
	struct paxos_table *table = &lab->node[C].replica->table;

	forget_clients(lab, A);
	propose_client(lab, C, 7, 1, 1);
	table->clients = PAXOS_CLIENTS_MAX;
	for (; table->evictions < PAXOS_EVICTED_MAX; table->evictions += PAXOS_CHOSEN_MAX)
		lab_tick(lab, C, 0);
	lab_live(lab, 500);
	KUNIT_EXPECT_EQ(test, lab_answer(lab, C, 1)->outcome, PAXOS_OUTCOME_CHOSEN);
}

static void renewing_a_full_set_changes_only_its_elements(struct kunit *test)
{
	struct lab *lab = proposer(test);
	struct paxos_replica *r = lab->node[C].replica;
	struct paxos_clientset *set = &r->pending.clients;
	static struct paxos_clientset before;
	u32 i;

	lab_widen_share(lab, C);
	for (i = 0; i < PAXOS_CLIENTS_OUTSTANDING; i++)
		propose_client(lab, C, 1000 + i, 1, 1 + i);
	KUNIT_ASSERT_EQ(test, set->end, PAXOS_CLIENTS_OUTSTANDING);
	before = *set;
	r->table.evictions += PAXOS_EVICTED_MAX / 4;
	lab_tick(lab, C, 0);
	KUNIT_ASSERT_EQ(test, r->pending.renewed_evictions, r->table.evictions);
	memcpy(before.element, set->element, sizeof(set->element));
	KUNIT_EXPECT_EQ(test, memcmp(&before, set, sizeof(before)), 0);
}

/* ---- proposals that are in flight while the log leaves format 1 ---- */

/* Apply a proposal of each of @count clients directly to every node's table. */
static void deliver_clients(struct lab *lab, u64 client, u32 count)
{
	struct paxos_proposal_id id = { .client = true, .sequence = 1 };
	u8 node;

	for (id.incarnation = client; count--; id.incarnation++)
		for (node = A; node <= C; node++)
			paxos_client_deliver(&lab->node[node].replica->table, &id, 0);
}

/* A leads a log in format 1 whose client table is full.  C's FORWARD for client 7 is delayed. */
static struct lab *forward_in_format_1(struct kunit *test, struct letter *forward)
{
	struct lab *lab = lab_start_format(test, 1);

	deliver_clients(lab, 1000, PAXOS_CLIENTS_MAX);
	propose_client(lab, C, 7, 1, 1);
	*forward = *lab_take(lab, C, A, PAXOS_FORWARD);
	paxos_buf_get(forward->buf);
	return lab;
}

/* C retries its proposal only afterwards. */
static void finalize(struct lab *lab)
{
	lab->node[C].replica->pending.retry_us = lab->now_us + 500000;
	lab_event(lab, A, (struct paxos_event) { .type = PAXOS_EVENT_FINALIZE, .cookie = 9 });
	lab_live(lab, 100);
	KUNIT_EXPECT_EQ(lab->test, lab_view(lab, C)->log_format, PAXOS_LOG_FORMAT);
}

static void finalizing_keeps_a_forwarded_proposal(struct kunit *test)
{
	struct letter forward;
	struct lab *lab = forward_in_format_1(test, &forward);

	finalize(lab);
	lab_again(lab, &forward);
	paxos_buf_put(forward.buf);
	lab_settle(lab);
	KUNIT_EXPECT_EQ(test, log_find(lab, C, "v"), 1);
}

/* The retry must have a new epoch, because the leader may have lost its filter. */
static void finalizing_keeps_a_lost_proposal(struct kunit *test)
{
	struct letter forward;
	struct lab *lab = forward_in_format_1(test, &forward);

	paxos_buf_put(forward.buf);
	finalize(lab);
	lab->node[A].replica->pending.old_filter.known = false;
	lab_live(lab, 1000);
	KUNIT_EXPECT_EQ(test, lab_answer(lab, C, 1)->outcome, PAXOS_OUTCOME_CHOSEN);
}

/* Rule 8.  Meanwhile another copy is delivered, and its client is evicted into the filter. */
static void finalizing_expires_a_proposal_of_an_evicted_client(struct kunit *test)
{
	struct letter forward;
	struct lab *lab = forward_in_format_1(test, &forward);

	deliver_clients(lab, 7, 1);
	deliver_clients(lab, 2000, 1);
	KUNIT_EXPECT_EQ(test, lab->node[A].replica->table.client[0].client, 2000);
	finalize(lab);
	lab_again(lab, &forward);
	paxos_buf_put(forward.buf);
	lab_live(lab, 1000);
	KUNIT_EXPECT_EQ(test, log_find(lab, A, "v"), 0);
	KUNIT_EXPECT_EQ(test, lab_answer(lab, C, 1)->outcome, PAXOS_OUTCOME_STALE);
}

/* Rule 8.  A node that began from a later table cannot tell which clients were evicted. */
static void without_the_filter_a_proposal_from_format_1_expires(struct kunit *test)
{
	struct letter forward;
	struct lab *lab = forward_in_format_1(test, &forward);

	finalize(lab);
	lab->node[A].replica->pending.old_filter.known = false;
	lab_again(lab, &forward);
	paxos_buf_put(forward.buf);
	lab_settle(lab);
	KUNIT_EXPECT_EQ(test, log_find(lab, A, "v"), 0);
}

/* All three nodes are replicas.  C has a value outstanding when its removal is delivered. */
static void abandoning_a_value_does_not_cancel_the_own_removal(struct kunit *test)
{
	struct lab *lab = lab_start_led(test);

	lab_propose(lab, C, "v", 1);
	lab_drop(lab, C, A, PAXOS_FORWARD);
	lab_member(lab, C, PAXOS_MEMBER_REMOVE, C, A, true, 2);
	lab_live(lab, 1000);
	KUNIT_EXPECT_EQ(test, lab_answer(lab, C, 1)->outcome, PAXOS_OUTCOME_UNKNOWN);
	KUNIT_EXPECT_EQ(test, lab_answer(lab, C, 2)->outcome, PAXOS_OUTCOME_CHOSEN);
}

static struct kunit_case cases[] = {
	KUNIT_CASE(a_clients_proposal_bears_its_own_id),
	KUNIT_CASE(a_retry_gets_the_first_slot),
	KUNIT_CASE(all_callers_of_one_proposal_are_answered),
	KUNIT_CASE(an_outlived_sequence_is_stale),
	KUNIT_CASE(what_is_delivered_before_it_is_forwarded_again_is_answered),
	KUNIT_CASE(clients_wait_for_room),
	KUNIT_CASE(a_change_is_not_answered_here),
	KUNIT_CASE(who_is_no_member_proposes_nothing),
	KUNIT_CASE(who_has_forgotten_proposes_nothing),
	KUNIT_CASE(a_peer_passes_a_proposal_on_once),
	KUNIT_CASE(in_mode_basic_nothing_is_forwarded),
	KUNIT_CASE(an_abandoned_client_proposal_is_not_resent),
	KUNIT_CASE(a_delayed_forward_expires),
	KUNIT_CASE(a_proposal_that_waited_for_a_leader_expires),
	KUNIT_CASE(a_timeout_needs_no_journal_space),
	KUNIT_CASE(a_proposal_that_waited_outside_the_core_expires),
	KUNIT_CASE(a_proposal_survives_while_its_node_catches_up),
	KUNIT_CASE(renewing_a_full_set_changes_only_its_elements),
	KUNIT_CASE(finalizing_keeps_a_forwarded_proposal),
	KUNIT_CASE(finalizing_keeps_a_lost_proposal),
	KUNIT_CASE(finalizing_expires_a_proposal_of_an_evicted_client),
	KUNIT_CASE(without_the_filter_a_proposal_from_format_1_expires),
	KUNIT_CASE(abandoning_a_value_does_not_cancel_the_own_removal),
	{}
};

LAB_SUITE(pending, cases);
