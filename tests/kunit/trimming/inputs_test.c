// SPDX-License-Identifier: GPL-2.0
/* What trimming reads from the view, what it tells the replica, and when a node sends a REPORT. */
#include "../../../kmod/core/trimming/trimming.h"
#include "../fixture.h"

#define MIN_US		25000u		/* between two REPORTs */
#define SECOND_US	1000000u
#define PEERS		(paxos_bit(B) | paxos_bit(C))

static struct paxos_trimming_input input;
static struct paxos_exchange exchange;
static struct paxos_view view;
static u64 now_us;

/* This is node A of three.  The view still has the element of D, which was removed. */
static int init(struct kunit *test)
{
	u32 i;

	memset(&input, 0, sizeof(input));
	memset(&exchange, 0, sizeof(exchange));
	memset(&view, 0, sizeof(view));
	view.peers = 3;
	for (i = A; i <= D; i++)
		view.peer[i] = (struct paxos_peer_view) {
			.member = true, .self = i == A, .up = true,
		};
	now_us = SECOND_US;
	return 0;
}

static void only_the_other_members_can_have_copies(struct kunit *test)
{
	view.peer[C].member = false;
	paxos_trimming_view(&input, &view);
	KUNIT_EXPECT_FALSE(test, input.peer[A].member);
	KUNIT_EXPECT_TRUE(test, input.peer[B].member);
	KUNIT_EXPECT_FALSE(test, input.peer[C].member);
	KUNIT_EXPECT_FALSE(test, input.peer[D].member);
}

static void the_others_commit_is_that_of_the_peers_that_are_up(struct kunit *test)
{
	view.peer[A].commit = 900;
	view.peer[B].commit = 100;
	view.peer[C].commit = 200;
	view.peer[D].commit = 800;
	KUNIT_EXPECT_EQ(test, paxos_others_commit(&view), 200);
	view.peer[C].up = false;
	KUNIT_EXPECT_EQ(test, paxos_others_commit(&view), 100);
}

static void only_an_exclusive_group_has_rations_and_uses_the_reserve(struct kunit *test)
{
	struct paxos_usage usage = {
		.size = 64u << 20, .used = 48u << 20, .filling = true, .full = true,
	};
	static struct paxos_effects fx;

	paxos_trimming_effects(&fx, &usage, false, false);
	KUNIT_EXPECT_EQ(test, fx.journal_rations, 0);
	KUNIT_EXPECT_TRUE(test, fx.journal_filling && fx.journal_full);
	paxos_trimming_effects(&fx, &usage, true, false);
	KUNIT_EXPECT_GT(test, fx.journal_rations, 0);
	KUNIT_EXPECT_FALSE(test, fx.journal_filling || fx.journal_full);
	usage.low = true;
	paxos_trimming_effects(&fx, &usage, true, false);
	KUNIT_EXPECT_TRUE(test, fx.journal_filling && fx.journal_full);
}

/* The receivers of the REPORT that is due @us later. */
static u32 due_after(u32 us, u64 trim, u64 wanted, bool fresh)
{
	now_us += us;
	return paxos_exchange_due(&exchange, PEERS | paxos_bit(D), &view, trim, wanted, fresh,
				  now_us);
}

/* Repeat a REPORT until the interval is the longest. */
static void settle(u64 trim, u64 wanted)
{
	u32 i;

	for (i = 0; i < 4; i++)
		due_after(SECOND_US, trim, wanted, false);
}

static void a_report_is_repeated_at_growing_intervals(struct kunit *test)
{
	static const u32 interval_us[] = { MIN_US, 100000, 400000, SECOND_US, SECOND_US };
	u32 i;

	KUNIT_EXPECT_EQ(test, due_after(0, 7, 0, false), PEERS);
	for (i = 0; i < ARRAY_SIZE(interval_us); i++) {
		KUNIT_EXPECT_EQ(test, due_after(interval_us[i] - 1, 7, 0, false), 0);
		KUNIT_EXPECT_EQ(test, due_after(1, 7, 0, false), PEERS);
	}
}

static void a_change_is_reported_after_the_shortest_interval(struct kunit *test)
{
	static const struct {
		const char *what;
		u64 wanted_before, trim, wanted;
		bool fresh, due;
	} rows[] = {
		{ "no change" },
		{ "a trim", .trim = 7, .due = true },
		{ "a new request", .wanted = 7, .due = true },
		{ "a request for a later slot", .wanted_before = 7, .wanted = 8 },
		{ "the end of a request", .wanted_before = 7, .due = true },
		{ "something else", .fresh = true, .due = true },
	};
	u32 i, early, to;

	for (i = 0; i < ARRAY_SIZE(rows); i++) {
		settle(0, rows[i].wanted_before);
		early = due_after(MIN_US - 1, rows[i].trim, rows[i].wanted, rows[i].fresh);
		to = due_after(1, rows[i].trim, rows[i].wanted, rows[i].fresh);
		KUNIT_EXPECT_EQ_MSG(test, early, 0, "%s", rows[i].what);
		KUNIT_EXPECT_EQ_MSG(test, to, rows[i].due ? PEERS : 0, "%s", rows[i].what);
	}
}

static void a_peer_that_comes_up_is_told_soon(struct kunit *test)
{
	view.peer[C].up = false;
	settle(0, 0);
	KUNIT_EXPECT_EQ(test, due_after(SECOND_US, 0, 0, false), paxos_bit(B));
	view.peer[C].up = true;
	KUNIT_EXPECT_EQ(test, due_after(MIN_US, 0, 0, false), PEERS);
}

static void the_first_report_of_a_session_is_answered_soon(struct kunit *test)
{
	static const u64 sessions[] = { 5, 5, 6 };
	static struct paxos_peer_report reports[ARRAY_SIZE(sessions)];
	struct paxos_hdr hdr = { .from = B + 1 };
	u32 i;

	for (i = 0; i < ARRAY_SIZE(sessions); i++) {
		settle(0, 0);
		hdr.from_session = sessions[i];
		paxos_exchange_store(&exchange, B, &hdr, &reports[i], now_us);
		KUNIT_EXPECT_EQ(test, due_after(MIN_US, 0, 0, false), i == 1 ? 0 : PEERS);
	}
}

static struct kunit_case cases[] = {
	KUNIT_CASE(only_the_other_members_can_have_copies),
	KUNIT_CASE(the_others_commit_is_that_of_the_peers_that_are_up),
	KUNIT_CASE(only_an_exclusive_group_has_rations_and_uses_the_reserve),
	KUNIT_CASE(a_report_is_repeated_at_growing_intervals),
	KUNIT_CASE(a_change_is_reported_after_the_shortest_interval),
	KUNIT_CASE(a_peer_that_comes_up_is_told_soon),
	KUNIT_CASE(the_first_report_of_a_session_is_answered_soon),
	{}
};

static struct kunit_suite trimming_inputs_suite = {
	.name = "paxos_trimming_inputs",
	.init = init,
	.test_cases = cases,
};

kunit_test_suite(trimming_inputs_suite);
