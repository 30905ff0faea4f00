// SPDX-License-Identifier: GPL-2.0
/* Ordered proposals (rule 8).  A leads, and C proposes. */
#include "../fixture.h"

#define CLIENT	7u

/* The sequence number is also the cookie, and the value is its last digit. */
static void propose(struct lab *lab, struct paxos_producer *producer, u64 sequence)
{
	char digit = '0' + sequence % 10;
	struct paxos_buf *buf = test_buf(&digit, 1);

	lab_event(lab, C, (struct paxos_event) {
		.type = PAXOS_EVENT_PROPOSE,
		.value = { .buf = buf, .data = test_buf_data(buf), .length = 1 },
		.client = producer ? 0 : CLIENT,
		.producer = producer,
		.sequence = sequence,
		.cookie = sequence,
		.ordered = true,
	});
	paxos_buf_put(buf);
}

static void expect_values(struct lab *lab, const char *expected)
{
	char text[32] = "";
	u64 slot;

	for (slot = 1; slot <= lab->node[B].replica->delivered; slot++)
		strcat(text, log_text(lab, B, slot));
	KUNIT_EXPECT_STREQ(lab->test, text, expected);
}

/* No time passes, so the retries cannot be those of the timer. */
static void lose_first(struct lab *lab, struct paxos_producer *producer)
{
	propose(lab, producer, 1);
	lab_drop(lab, C, A, PAXOS_FORWARD);
	propose(lab, producer, 2);
	propose(lab, producer, 3);
	lab_settle(lab);
	expect_values(lab, "123");
	KUNIT_EXPECT_EQ(lab->test, lab_answer(lab, C, 3)->outcome, PAXOS_OUTCOME_CHOSEN);
}

static void early_values_are_retried_at_once(struct kunit *test)
{
	struct paxos_producer producer = {};

	lose_first(lab_start_led(test), &producer);
}

static void early_values_of_a_client_are_retried_at_once(struct kunit *test)
{
	lose_first(lab_start_led(test), NULL);
}

static void an_ordered_value_waits_for_a_plain_one_of_its_node(struct kunit *test)
{
	struct paxos_producer producer = {};
	struct lab *lab = lab_start_led(test);

	lab_propose(lab, C, "a", 100);
	lab_drop(lab, C, A, PAXOS_FORWARD);
	lab_propose(lab, C, "b", 101);
	propose(lab, &producer, 1);
	lab_settle(lab);
	expect_values(lab, "ba1");
}

/* The retry was queued between the votes for the first copy and its delivery. */
static void a_queued_retry_of_a_delivered_value_gets_no_slot(struct kunit *test)
{
	struct lab *lab = lab_start_led(test);
	struct paxos_replica *r = lab->node[A].replica;
	u64 slot = r->proposer.next_slot;

	propose(lab, NULL, 1);
	lab_settle(lab);
	KUNIT_ASSERT_EQ(test, r->delivered, slot);
	KUNIT_ASSERT_TRUE(test, paxos_turns_add(r, &paxos_slot_at(r, slot)->entry, 0));
	lab_tick(lab, A, 0);
	KUNIT_EXPECT_EQ(test, r->turns.count, 0);
	KUNIT_EXPECT_EQ(test, r->proposer.next_slot, slot + 1);
}

static void a_value_after_an_unsent_one_is_refused(struct kunit *test)
{
	struct paxos_producer producer = {};
	struct lab *lab = lab_start_led(test);

	propose(lab, &producer, 1);
	propose(lab, &producer, 3);
	lab_settle(lab);
	expect_values(lab, "1");
	KUNIT_EXPECT_EQ(test, lab_answer(lab, C, 3)->why, PAXOS_WHY_GAP);
}

static void a_client_without_its_predecessor_is_not_retried(struct kunit *test)
{
	struct lab *lab = lab_start_led(test);

	propose(lab, NULL, 2);
	lab_live(lab, 1000);
	expect_values(lab, "");
	KUNIT_EXPECT_EQ(test, lab_answer(lab, C, 2)->why, PAXOS_WHY_EARLY);
}

static void an_old_value_is_known_to_be_delivered(struct kunit *test)
{
	struct lab *lab = lab_start_led(test);
	u64 sequence;

	for (sequence = 1; sequence <= PAXOS_CLIENT_WINDOW + 1; sequence++)
		propose(lab, NULL, sequence);
	lab_settle(lab);
	propose(lab, NULL, 1);
	KUNIT_EXPECT_EQ(test, lab_answer(lab, C, 1)->why, PAXOS_WHY_DELIVERED);
	KUNIT_EXPECT_EQ(test, lab_answer(lab, C, 1)->slot, PAXOS_CLIENT_WINDOW + 1ull);
}

static void an_older_log_format_refuses_order(struct kunit *test)
{
	struct lab *lab = lab_start_led(test);

	lab->node[C].replica->table.log_format = PAXOS_LOG_FORMAT_ORDER - 1;
	propose(lab, NULL, 1);
	KUNIT_EXPECT_EQ(test, lab_answer(lab, C, 1)->why, PAXOS_WHY_NOT_FINALIZED);
	KUNIT_EXPECT_EQ(test, lab_count(lab, C, A, PAXOS_FORWARD), 0u);
}

/* Otherwise an older module would take the record for corruption. */
static void a_lagging_acceptor_marks_its_disk(struct kunit *test)
{
	struct lab *lab = lab_start(test, 3, paxos_bit(C));
	struct paxos_message m = { .type = PAXOS_ACCEPT, .ballot = ballot_of(1, A) };
	struct paxos_item item = item_of(2, m.ballot, "v");

	item.entry.ordered = true;
	lab_say(lab, A, C, &m, &item, 1);
	KUNIT_EXPECT_EQ(test, paxos_replica_log_format(lab->node[C].replica),
			PAXOS_LOG_FORMAT_ORDER);
}

static void a_new_value_waits_for_the_retry_of_an_early_one(struct kunit *test)
{
	struct lab *lab = lab_start_led(test);

	propose(lab, NULL, 1);
	lab_drop(lab, C, A, PAXOS_FORWARD);
	propose(lab, NULL, 2);
	KUNIT_ASSERT_TRUE(test, lab_deliver(lab, C, A, PAXOS_FORWARD));
	/* Value 2 is early, and the retries are lost. */
	lab->cut[C] = paxos_bit(A);
	lab_settle(lab);
	propose(lab, NULL, 3);
	KUNIT_EXPECT_EQ(test, lab_count(lab, C, A, PAXOS_FORWARD), 0u);
	lab->cut[C] = 0;
	lab_live(lab, 600);
	expect_values(lab, "123");
}

static struct kunit_case cases[] = {
	KUNIT_CASE(early_values_are_retried_at_once),
	KUNIT_CASE(early_values_of_a_client_are_retried_at_once),
	KUNIT_CASE(an_ordered_value_waits_for_a_plain_one_of_its_node),
	KUNIT_CASE(a_queued_retry_of_a_delivered_value_gets_no_slot),
	KUNIT_CASE(a_value_after_an_unsent_one_is_refused),
	KUNIT_CASE(a_client_without_its_predecessor_is_not_retried),
	KUNIT_CASE(an_old_value_is_known_to_be_delivered),
	KUNIT_CASE(an_older_log_format_refuses_order),
	KUNIT_CASE(a_lagging_acceptor_marks_its_disk),
	KUNIT_CASE(a_new_value_waits_for_the_retry_of_an_early_one),
	{}
};

LAB_SUITE(order, cases);
