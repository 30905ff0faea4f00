// SPDX-License-Identifier: GPL-2.0
/* Answers to a client's proposals: what they claim, and that they fit in the effects. */
#include "../fixture.h"

static struct paxos_entry value_of(u64 sequence)
{
	return (struct paxos_entry) {
		.type = PAXOS_ENTRY_VALUE,
		.id = { .client = true, .origin = C + 1, .incarnation = 7, .sequence = sequence },
		.value = { .data = (const u8 *)"v", .length = 1 },
		.ordered = true,
	};
}

/* C follows A, and has forwarded @entry for two callers.  Its effects have room for one answer. */
static struct node *two_callers(struct kunit *test, const struct paxos_entry *entry)
{
	struct paxos_event event = {
		.type = PAXOS_EVENT_PROPOSE,
		.value = entry->value,
		.client = entry->id.incarnation,
		.sequence = entry->id.sequence,
		.ordered = true,
	};
	struct paxos_message learnt = { .type = PAXOS_LEARNT };
	struct paxos_item format = item_of(1, ballot_of(1, A), "");
	struct lab *lab = lab_start(test, 3, paxos_bit(C));

	format.entry.type = PAXOS_ENTRY_FORMAT;
	format.entry.id.sequence = PAXOS_LOG_FORMAT;
	lab_say(lab, A, C, &learnt, &format, 1);
	say_heartbeat(lab, A, C, ballot_of(1, A), 1);
	for (event.cookie = 1; event.cookie <= 2; event.cookie++)
		lab_event(lab, C, event);
	KUNIT_ASSERT_EQ(test, lab->node[C].replica->pending.unanswered, 2);
	lab->node[C].fx->answers = PAXOS_ANSWERS_MAX - 1;
	return &lab->node[C];
}

static void expect_one_answer(struct kunit *test, const struct node *node, u8 outcome)
{
	KUNIT_EXPECT_EQ(test, node->fx->answers, PAXOS_ANSWERS_MAX);
	KUNIT_EXPECT_EQ(test, node->fx->answer[PAXOS_ANSWERS_MAX - 1].outcome, outcome);
	KUNIT_EXPECT_EQ(test, node->replica->pending.unanswered, 1);
}

static void deliver_to_two_callers(struct kunit *test, u64 sequence, u8 outcome)
{
	struct paxos_chosen chosen = { .slot = 2, .entry = value_of(sequence) };
	struct node *node = two_callers(test, &chosen.entry);
	u64 first;

	chosen.type = paxos_table_apply(&node->replica->table, &chosen.entry, &first);
	paxos_pending_delivered(node->replica, &chosen, first, node->fx);
	expect_one_answer(test, node, outcome);
}

static void a_delivery_answers_only_as_many_callers_as_fit(struct kunit *test)
{
	deliver_to_two_callers(test, 1, PAXOS_OUTCOME_CHOSEN);
}

static void an_early_value_answers_only_as_many_callers_as_fit(struct kunit *test)
{
	deliver_to_two_callers(test, 2, PAXOS_OUTCOME_STALE);
}

static void a_node_that_lost_state_answers_only_as_many_callers_as_fit(struct kunit *test)
{
	struct paxos_entry entry = value_of(1);
	struct node *node = two_callers(test, &entry);

	node->replica->forgotten = true;
	paxos_pending_flush(node->replica, node->fx);
	expect_one_answer(test, node, PAXOS_OUTCOME_UNKNOWN);
}

/* The table has no record of an evicted client's values. */
static void a_value_of_an_evicted_client_is_not_reported_as_delivered(struct kunit *test)
{
	struct node *node = &lab_start(test, 3, paxos_bit(C))->node[C];
	struct paxos_entry entry = value_of(1);

	paxos_answer_delivered(node->replica, node->fx, 1, &entry, 0, NULL);
	KUNIT_EXPECT_EQ(test, node->fx->answer[0].outcome, PAXOS_OUTCOME_STALE);
	KUNIT_EXPECT_EQ(test, node->fx->answer[0].why, PAXOS_WHY_SUPERSEDED);
}

static struct kunit_case cases[] = {
	KUNIT_CASE(a_delivery_answers_only_as_many_callers_as_fit),
	KUNIT_CASE(an_early_value_answers_only_as_many_callers_as_fit),
	KUNIT_CASE(a_node_that_lost_state_answers_only_as_many_callers_as_fit),
	KUNIT_CASE(a_value_of_an_evicted_client_is_not_reported_as_delivered),
	{}
};

LAB_SUITE(answers, cases);
