// SPDX-License-Identifier: GPL-2.0
/* Retries with other values (rule 14), and conditional values (rule 15).  A leads. */
#include "../fixture.h"

#define CLIENT	7u

/* Submit @text on @node with the options in @event, and return the cookie. */
static u64 submit(struct lab *lab, u8 node, const char *text, struct paxos_event event)
{
	static u64 cookie = 1000;
	struct paxos_buf *buf = test_buf(text, strlen(text));

	event.type = PAXOS_EVENT_PROPOSE;
	event.value = (struct paxos_value) {
		.buf = buf, .data = test_buf_data(buf), .length = strlen(text),
	};
	event.cookie = ++cookie;
	lab_event(lab, node, event);
	paxos_buf_put(buf);
	return cookie;
}

static struct paxos_event numbered(u64 client, u64 sequence)
{
	return (struct paxos_event) { .client = client, .sequence = sequence };
}

static struct paxos_event in_order(u64 sequence)
{
	return (struct paxos_event) { .client = CLIENT, .sequence = sequence, .ordered = true };
}

static struct paxos_event after(u64 slot, u64 client)
{
	return (struct paxos_event) {
		.client = client, .sequence = !!client, .condition = slot + 1,
	};
}

static struct paxos_answer answer_to(struct lab *lab, u8 node, u64 cookie)
{
	lab_settle(lab);
	KUNIT_ASSERT_NOT_NULL(lab->test, lab_answer(lab, node, cookie));
	return *lab_answer(lab, node, cookie);
}

static struct paxos_answer ask(struct lab *lab, u8 node, const char *text, struct paxos_event event)
{
	return answer_to(lab, node, submit(lab, node, text, event));
}

static u64 append(struct lab *lab, u8 node, const char *text, struct paxos_event event)
{
	struct paxos_answer answer = ask(lab, node, text, event);

	KUNIT_EXPECT_EQ_MSG(lab->test, answer.outcome, PAXOS_OUTCOME_CHOSEN, "%s", text);
	return answer.slot;
}

static void expect_failure(struct lab *lab, struct paxos_answer answer, u8 why, u64 slot)
{
	KUNIT_EXPECT_EQ(lab->test, answer.why, why);
	KUNIT_EXPECT_EQ(lab->test, answer.slot, slot);
}

/* @node continues from the encoded table, without the slots through its commit index. */
static void trim_and_restart(struct lab *lab, u8 node)
{
	lab_live(lab, 2000);
	lab_trim(lab, node, lab->node[node].replica->commit, 0);
	lab_settle(lab);
	lab_restart(lab, node);
	lab_live(lab, 3000);
}

/* ---- rule 14 ---- */

static void a_retry_must_have_the_same_value(struct kunit *test)
{
	struct lab *lab = lab_start_led(test);
	u64 slot = append(lab, B, "value 0", numbered(CLIENT, 5));

	trim_and_restart(lab, C);
	KUNIT_EXPECT_EQ(test, append(lab, C, "value 0", numbered(CLIENT, 5)), slot);
	expect_failure(lab, ask(lab, C, "value 1", numbered(CLIENT, 5)), PAXOS_WHY_DIFFERENT, slot);
	expect_failure(lab, ask(lab, C, "walue 0", numbered(CLIENT, 5)), PAXOS_WHY_DIFFERENT, slot);
	expect_failure(lab, ask(lab, C, "value ", numbered(CLIENT, 5)), PAXOS_WHY_DIFFERENT, slot);
	KUNIT_EXPECT_EQ(test, ask(lab, A, "x", numbered(CLIENT, 5)).outcome, PAXOS_OUTCOME_REFUSED);
}

static void only_one_of_the_rivals_with_one_id_wins(struct kunit *test)
{
	struct lab *lab = lab_start_led(test);
	u64 a = submit(lab, A, "a", numbered(CLIENT, 1));
	u64 d = submit(lab, A, "d", numbered(CLIENT, 1));
	u64 b = submit(lab, B, "b", numbered(CLIENT, 1));
	u64 c = submit(lab, C, "a", numbered(CLIENT, 1));
	struct paxos_answer won = answer_to(lab, A, a);

	KUNIT_EXPECT_STREQ(test, log_text(lab, A, won.slot), "a");
	expect_failure(lab, answer_to(lab, A, d), PAXOS_WHY_DIFFERENT, won.slot);
	expect_failure(lab, answer_to(lab, B, b), PAXOS_WHY_DIFFERENT, won.slot);
	KUNIT_EXPECT_EQ(test, answer_to(lab, C, c).outcome, PAXOS_OUTCOME_CHOSEN);
}

/* Append the values @from to @to of CLIENT.  Each is one letter. */
static void append_stream(struct lab *lab, u64 from, u64 to)
{
	for (; from <= to; from++)
		append(lab, B, (char[]) { 'a' + from, 0 }, in_order(from));
}

static void an_old_value_gets_the_stream_checksum(struct kunit *test)
{
	struct lab *lab = lab_start_led(test);
	u64 expected = PAXOS_STREAM_EMPTY;
	struct paxos_answer answer;
	char letter;

	append_stream(lab, 1, 12);
	trim_and_restart(lab, C);
	for (letter = 'a' + 1; letter <= 'a' + 12 - PAXOS_CLIENT_WINDOW; letter++)
		expected = paxos_mix(expected ^ port_crc(&letter, 1));
	answer = ask(lab, C, "b", in_order(1));
	expect_failure(lab, answer, PAXOS_WHY_DELIVERED, 12);
	KUNIT_EXPECT_EQ(test, answer.checksum, expected);
	expect_failure(lab, ask(lab, C, "x", in_order(1)), PAXOS_WHY_DIFFERENT, 0);
	expect_failure(lab, ask(lab, C, "x", numbered(CLIENT, 1)), PAXOS_WHY_DIFFERENT, 0);
	/* Value 4 is not compared with value 12, which has its place in the window. */
	expect_failure(lab, ask(lab, C, "e", in_order(4)), PAXOS_WHY_DELIVERED, 12);
	KUNIT_EXPECT_EQ(test, ask(lab, C, "x", in_order(5)).why, PAXOS_WHY_DIFFERENT);
}

static void a_stream_with_a_gap_has_no_checksum(struct kunit *test)
{
	struct paxos_client gap = { .stream = PAXOS_STREAM_EMPTY }, jump = gap;
	u64 sequence;

	for (sequence = 1; sequence <= 2 + PAXOS_CLIENT_WINDOW; sequence++) {
		KUNIT_EXPECT_NE(test, gap.stream, 0ull);
		if (sequence != 2)
			paxos_client_record(&gap, sequence, sequence, 9);
		if (sequence <= PAXOS_CLIENT_WINDOW)
			paxos_client_record(&jump, sequence, sequence, 9);
	}
	KUNIT_EXPECT_EQ(test, gap.stream, 0ull);
	paxos_client_record(&jump, 1 + 2 * PAXOS_CLIENT_WINDOW, 99, 9);
	KUNIT_EXPECT_EQ(test, jump.stream, 0ull);
}

static void finalize(struct lab *lab)
{
	lab_event(lab, B, (struct paxos_event) { .type = PAXOS_EVENT_FINALIZE, .cookie = 1 });
	lab_live(lab, 3000);
	KUNIT_ASSERT_EQ(lab->test, lab_view(lab, C)->log_format, PAXOS_LOG_FORMAT);
}

static void values_of_an_older_format_have_no_checksum(struct kunit *test)
{
	struct lab *lab = lab_start_format(test, PAXOS_LOG_FORMAT_CHECKED - 1);
	struct paxos_answer answer;

	append_stream(lab, 1, 2);
	append(lab, C, "x", in_order(2));
	finalize(lab);
	KUNIT_EXPECT_EQ(test, ask(lab, C, "x", in_order(2)).why, PAXOS_WHY_DIFFERENT);
	trim_and_restart(lab, C);
	append(lab, C, "x", in_order(2));
	append_stream(lab, 3, 12);
	answer = ask(lab, C, "x", in_order(1));
	KUNIT_EXPECT_EQ(test, answer.why, PAXOS_WHY_DELIVERED);
	KUNIT_EXPECT_EQ(test, answer.checksum, 0ull);
	KUNIT_EXPECT_EQ(test, ask(lab, C, "x", in_order(12)).why, PAXOS_WHY_DIFFERENT);
}

static void a_lost_value_keeps_its_checksum(struct kunit *test)
{
	struct lab *lab = lab_start_led(test);
	u64 slot = append(lab, B, "value", numbered(CLIENT, 1));

	lab_live(lab, 2000);
	lab_power_cut(lab, C);
	KUNIT_ASSERT_TRUE(test, lab_rot(lab, C, slot));
	lab_restart(lab, C);
	KUNIT_EXPECT_STREQ(test, log_text(lab, C, slot), "?");
	KUNIT_EXPECT_EQ(test, lab->node[C].replica->table.history,
			lab->node[A].replica->table.history);
	KUNIT_EXPECT_EQ(test, append(lab, C, "value", numbered(CLIENT, 1)), slot);
}

/* C accepts two values with one id in the same slot, and loses the one that is chosen. */
static void a_lost_value_is_not_replaced_by_its_rival(struct kunit *test)
{
	struct lab *lab = lab_start_led(test);
	struct paxos_replica *r = lab->node[C].replica;
	u64 slot = r->commit + 1;
	struct paxos_item x = item_of(slot, r->leader_ballot, "x");
	struct paxos_item y = item_of(slot, ballot_of(9, B), "y");
	struct paxos_message accept = { .type = PAXOS_ACCEPT, .ballot = x.ballot };

	x.entry.id = (struct paxos_proposal_id) {
		.client = true, .incarnation = CLIENT, .sequence = 1, .origin = 1,
	};
	y.entry.id = x.entry.id;
	lab_say(lab, A, C, &accept, &x, 1);
	lab_write(lab, C);
	accept.ballot = y.ballot;
	accept.commit = slot;
	lab_say(lab, B, C, &accept, &y, 1);
	lab_tick(lab, C, 600);
	lab_write(lab, C);
	lab_power_cut(lab, C);
	KUNIT_ASSERT_TRUE(test, lab_rot(lab, C, slot));
	lab_restart(lab, C);
	KUNIT_EXPECT_STREQ(test, log_text(lab, C, slot), "?");
}

/* ---- rule 15 ---- */

static void race(struct lab *lab, u64 client)
{
	u64 a = submit(lab, A, "a", after(0, client));
	u64 b = submit(lab, B, "b", after(0, 2 * client));
	u64 c = submit(lab, C, "c", after(0, 3 * client)), slot = answer_to(lab, A, a).slot;

	KUNIT_EXPECT_STREQ(lab->test, log_text(lab, C, slot), "a");
	expect_failure(lab, answer_to(lab, B, b), PAXOS_WHY_LOST, slot);
	expect_failure(lab, answer_to(lab, C, c), PAXOS_WHY_LOST, slot);
	KUNIT_EXPECT_EQ(lab->test, answer_to(lab, C, c).outcome, PAXOS_OUTCOME_REFUSED);
	/* The losers' no-ops do not count, and a loser may use its id again. */
	append(lab, C, "d", after(slot, 3 * client));
	lab_live(lab, 2000);
	lab_restart(lab, B);
	KUNIT_EXPECT_EQ(lab->test, log_find(lab, B, "b") + log_find(lab, B, "c"), 0);
	KUNIT_EXPECT_EQ(lab->test, log_find(lab, B, "d"), 1);
}

static void one_rival_wins(struct kunit *test)
{
	race(lab_start_led(test), 0);
}

static void one_rival_with_a_client_id_wins(struct kunit *test)
{
	race(lab_start_led(test), CLIENT);
}

static void a_known_client_loses_too(struct kunit *test)
{
	struct lab *lab = lab_start_led(test);
	u64 slot = append(lab, B, "a", numbered(CLIENT, 1));
	struct paxos_event next = after(0, CLIENT);

	next.sequence = 2;
	expect_failure(lab, ask(lab, B, "b", next), PAXOS_WHY_LOST, slot);
	KUNIT_EXPECT_EQ(test, log_find(lab, A, "b"), 0);
}

static void a_membership_change_does_not_count(struct kunit *test)
{
	struct lab *lab = lab_start_led(test);
	u64 slot = append(lab, B, "a", after(0, 0));

	lab_member(lab, A, PAXOS_MEMBER_ADD, lab_join(lab), A, false, 1);
	lab_live(lab, 5000);
	KUNIT_ASSERT_NE(test, lab_view(lab, B)->config, 0ull);
	trim_and_restart(lab, C);
	append(lab, C, "b", after(slot, 0));
}

static void the_retry_of_a_winner_wins(struct kunit *test)
{
	struct lab *lab = lab_start_led(test);
	u64 b = submit(lab, B, "a", after(0, CLIENT)), c = submit(lab, C, "a", after(0, CLIENT));
	u64 slot = answer_to(lab, B, b).slot;

	KUNIT_EXPECT_EQ(test, answer_to(lab, C, c).outcome, PAXOS_OUTCOME_CHOSEN);
	append(lab, A, "b", after(slot, 0));
	KUNIT_EXPECT_EQ(test, append(lab, C, "a", after(0, CLIENT)), slot);
}

static void a_loss_answers_only_the_same_condition(struct kunit *test)
{
	struct lab *lab = lab_start_led(test);
	u64 slot = append(lab, A, "a", after(0, 0));
	u64 old = submit(lab, C, "b", after(0, CLIENT));
	u64 new = submit(lab, C, "b", after(slot, CLIENT));

	expect_failure(lab, answer_to(lab, C, old), PAXOS_WHY_LOST, slot);
	KUNIT_EXPECT_EQ(test, answer_to(lab, C, new).outcome, PAXOS_OUTCOME_CHOSEN);
}

static void a_client_that_names_a_later_slot_may_still_win(struct kunit *test)
{
	struct lab *lab = lab_start_led(test);
	u64 slot = append(lab, A, "a", after(0, 0));

	expect_failure(lab, ask(lab, C, "b", after(slot - 1, CLIENT)), PAXOS_WHY_LOST, slot);
	expect_failure(lab, ask(lab, C, "b", after(slot + 1, CLIENT)), PAXOS_WHY_UNCERTAIN, slot);
	/* The high bits count. */
	expect_failure(lab, ask(lab, C, "b", after(slot + (1ull << 32), 0)), PAXOS_WHY_LOST, slot);
	expect_failure(lab, ask(lab, C, "b", after(PAXOS_AFTER_MAX, 0)), PAXOS_WHY_LOST, slot);
	KUNIT_EXPECT_EQ(test, lab->node[A].replica->commit, slot);
}

static void cut_off(struct lab *lab, u8 node, bool cut)
{
	lab->cut[node] = cut ? ~0u : 0;
	lab->cut[A] = cut ? paxos_bit(node) : 0;
	lab->cut[B] = lab->cut[A];
}

static void a_lagging_node_reports_the_current_last_value(struct kunit *test)
{
	struct lab *lab = lab_start_led(test);
	u64 slot = append(lab, C, "a", after(0, 0)), outdated, ahead;

	cut_off(lab, C, true);
	slot = append(lab, A, "b", after(slot, 0));
	outdated = submit(lab, C, "c", after(0, 0));
	ahead = submit(lab, C, "d", after(slot, 0));
	lab_live(lab, 3000);
	KUNIT_EXPECT_EQ(test, lab->node[C].answers, 1);
	cut_off(lab, C, false);
	lab_live(lab, 3000);
	KUNIT_EXPECT_EQ(test, answer_to(lab, C, outdated).why, PAXOS_WHY_LOST);
	KUNIT_EXPECT_GE(test, answer_to(lab, C, outdated).slot, slot);
	KUNIT_EXPECT_EQ(test, answer_to(lab, C, ahead).outcome, PAXOS_OUTCOME_CHOSEN);
}

static void a_retry_is_not_answered_from_the_slot_of_an_earlier_attempt(struct kunit *test)
{
	struct lab *lab = lab_start_led(test);
	u64 last, retry;

	cut_off(lab, C, true);
	submit(lab, A, "a", after(0, 0));
	KUNIT_EXPECT_EQ(test, ask(lab, B, "b", after(0, CLIENT)).why, PAXOS_WHY_LOST);
	last = append(lab, A, "c", numbered(0, 0));
	retry = submit(lab, C, "b", after(0, CLIENT));
	cut_off(lab, C, false);
	lab_live(lab, 3000);
	expect_failure(lab, answer_to(lab, C, retry), PAXOS_WHY_LOST, last);
}

static void a_rival_that_waits_for_an_attempt_can_be_withdrawn(struct kunit *test)
{
	struct lab *lab = lab_start_led(test);
	u64 first = submit(lab, B, "a", after(0, CLIENT));
	u64 second = submit(lab, B, "b", after(0, 0));
	u64 third = submit(lab, B, "c", after(0, 0));

	KUNIT_EXPECT_EQ(test, lab_drop(lab, B, A, PAXOS_FORWARD), 1);
	lab_event(lab, B, (struct paxos_event) { .type = PAXOS_EVENT_CANCEL, .cookie = second });
	lab_event(lab, B, (struct paxos_event) { .type = PAXOS_EVENT_CANCEL, .cookie = first });
	KUNIT_EXPECT_EQ(test, answer_to(lab, B, second).outcome, PAXOS_OUTCOME_WITHDRAWN);
	KUNIT_EXPECT_STREQ(test, log_text(lab, B, answer_to(lab, B, third).slot), "c");
}

static void a_forgotten_winner_is_not_told_that_it_lost(struct kunit *test)
{
	struct paxos_entry winner = item_of(0, 0, "w").entry, other = winner;
	struct lab *lab = lab_start_led(test);
	struct paxos_replica *r = lab->node[A].replica;
	struct paxos_effects *fx = lab->node[A].fx;
	u64 first, slot;
	u32 length;

	winner.id = (struct paxos_proposal_id) {
		.client = true, .incarnation = CLIENT, .sequence = 1, .origin = 1,
	};
	other.id = winner.id;
	winner.condition = 1;
	paxos_table_apply(&r->table, &winner, &slot);
	for (other.id.incarnation = 100; paxos_table_delivered(&r->table, &winner.id, &first);
	     other.id.incarnation++)
		paxos_table_apply(&r->table, &other, &first);
	length = paxos_table_encode(&r->table, lab->node[A].table_bytes);
	KUNIT_ASSERT_TRUE(test, paxos_table_decode(&r->table, lab->node[A].table_bytes, length));
	paxos_answer_lost(r, fx, 1, true, winner.condition);
	KUNIT_EXPECT_EQ(test, fx->answer[0].why, PAXOS_WHY_UNCERTAIN);
	KUNIT_EXPECT_EQ(test, fx->answer[0].outcome, PAXOS_OUTCOME_STALE);
	winner.condition = r->table.slot - PAXOS_CLIENTS_MAX;
	paxos_answer_lost(r, fx, 2, true, winner.condition);
	KUNIT_EXPECT_EQ(test, fx->answer[1].why, PAXOS_WHY_LOST);
}

static void the_upgrade_keeps_the_last_value(struct kunit *test)
{
	struct lab *lab = lab_start_format(test, PAXOS_LOG_FORMAT_CHECKED - 1);
	u64 slot = append(lab, A, "b", numbered(0, 0));

	expect_failure(lab, ask(lab, C, "x", after(slot, 0)), PAXOS_WHY_NOT_FINALIZED, 0);
	lab_member(lab, A, PAXOS_MEMBER_ADD, lab_join(lab), A, false, 2);
	lab_live(lab, 5000);
	/* C now knows only an upper bound. */
	trim_and_restart(lab, C);
	finalize(lab);
	expect_failure(lab, ask(lab, C, "x", after(0, 0)), PAXOS_WHY_LOST, slot);
	append(lab, C, "c", after(slot, 0));
}

static void the_upgrade_waits_for_undecided_values(struct kunit *test)
{
	struct lab *lab = lab_start_format(test, PAXOS_LOG_FORMAT_CHECKED - 1);
	struct paxos_replica *r = lab->node[A].replica;
	u64 cookie = submit(lab, A, "b", numbered(0, 0)), next = r->proposer.next_slot;

	r->upgrade.announced = true;
	lab_tick(lab, A, 0);
	KUNIT_EXPECT_EQ(test, r->proposer.next_slot, next);
	append(lab, A, "c", after(answer_to(lab, A, cookie).slot, 0));
}

static void a_trimmed_log_is_not_empty_after_the_upgrade(struct kunit *test)
{
	struct lab *lab = lab_start_format(test, PAXOS_LOG_FORMAT_CHECKED - 1);
	u64 slot = append(lab, A, "b", numbered(0, 0));
	u8 node;

	for (node = A; node <= C; node++)
		trim_and_restart(lab, node);
	finalize(lab);
	KUNIT_EXPECT_GE(test, ask(lab, C, "x", after(0, 0)).slot, slot);
	KUNIT_EXPECT_EQ(test, log_find(lab, C, "x"), 0);
}

static void a_conditional_entry_marks_the_disk(struct kunit *test)
{
	struct lab *lab = lab_start_format(test, PAXOS_LOG_FORMAT_CHECKED - 1);
	struct paxos_replica *r = lab->node[C].replica;
	struct paxos_item item = item_of(r->commit + 2, r->leader_ballot, "x");
	struct paxos_message accept = { .type = PAXOS_ACCEPT, .ballot = item.ballot };

	item.entry.condition = 1;
	lab_say(lab, A, C, &accept, &item, 1);
	KUNIT_EXPECT_EQ(test, paxos_replica_log_format(r), PAXOS_LOG_FORMAT_CHECKED);
	item.entry.ordered = true;
	KUNIT_EXPECT_FALSE(test, paxos_entry_valid(&item.entry));
}

static void a_prefix_of_the_same_buffer_is_another_value(struct kunit *test)
{
	struct paxos_event event = {
		.type = PAXOS_EVENT_PROPOSE,
		.value = { .data = (const u8 *)"value", .length = 5 },
		.client = CLIENT,
		.sequence = 1,
		.cookie = 1,
	};
	struct lab *lab = lab_start(test, 3, paxos_bit(A));
	u64 ballot = lab_elect(lab, A);

	lab_event(lab, A, event);
	event.value.length--;
	event.cookie++;
	lab_event(lab, A, event);
	lab_write(lab, A);
	say_accepted(lab, B, A, ballot, 1, 2);
	KUNIT_EXPECT_EQ(test, lab_answer(lab, A, 1)->outcome, PAXOS_OUTCOME_CHOSEN);
	expect_failure(lab, *lab_answer(lab, A, 2), PAXOS_WHY_DIFFERENT, 2);
}

/* Rule 16: peers compare the checksum through the last delivered slot. */
static void each_delivered_value_changes_the_history_checksum(struct kunit *test)
{
	struct lab *lab = lab_start(test, 3, paxos_bit(A));
	struct paxos_replica *r = lab->node[A].replica;
	u64 ballot = lab_elect(lab, A);
	u32 before;

	lab_propose(lab, A, "a", 1);
	lab_write(lab, A);
	say_accepted(lab, B, A, ballot, 1, 1);
	before = paxos_history_own(r).checksum;
	KUNIT_EXPECT_NE(test, before, 0);
	say_accepted(lab, B, A, ballot, 2, 1);
	KUNIT_EXPECT_NE(test, paxos_history_own(r).checksum, 0);
	KUNIT_EXPECT_NE(test, paxos_history_own(r).checksum, before);
}

static struct kunit_case cases[] = {
	KUNIT_CASE(a_retry_must_have_the_same_value),
	KUNIT_CASE(only_one_of_the_rivals_with_one_id_wins),
	KUNIT_CASE(an_old_value_gets_the_stream_checksum),
	KUNIT_CASE(a_stream_with_a_gap_has_no_checksum),
	KUNIT_CASE(values_of_an_older_format_have_no_checksum),
	KUNIT_CASE(a_lost_value_keeps_its_checksum),
	KUNIT_CASE(a_lost_value_is_not_replaced_by_its_rival),
	KUNIT_CASE(one_rival_wins),
	KUNIT_CASE(one_rival_with_a_client_id_wins),
	KUNIT_CASE(a_known_client_loses_too),
	KUNIT_CASE(a_membership_change_does_not_count),
	KUNIT_CASE(the_retry_of_a_winner_wins),
	KUNIT_CASE(a_loss_answers_only_the_same_condition),
	KUNIT_CASE(a_client_that_names_a_later_slot_may_still_win),
	KUNIT_CASE(a_lagging_node_reports_the_current_last_value),
	KUNIT_CASE(a_retry_is_not_answered_from_the_slot_of_an_earlier_attempt),
	KUNIT_CASE(a_rival_that_waits_for_an_attempt_can_be_withdrawn),
	KUNIT_CASE(a_forgotten_winner_is_not_told_that_it_lost),
	KUNIT_CASE(the_upgrade_keeps_the_last_value),
	KUNIT_CASE(the_upgrade_waits_for_undecided_values),
	KUNIT_CASE(a_trimmed_log_is_not_empty_after_the_upgrade),
	KUNIT_CASE(a_conditional_entry_marks_the_disk),
	KUNIT_CASE(a_prefix_of_the_same_buffer_is_another_value),
	KUNIT_CASE(each_delivered_value_changes_the_history_checksum),
	{}
};

LAB_SUITE(checked, cases);
