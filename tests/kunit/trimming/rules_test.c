// SPDX-License-Identifier: GPL-2.0
/* The rules of automatic trimming, at their exact bounds.  disk/retain_test.c runs whole nodes. */
#include "even.h"

#define ELECTION_MS	500u
#define MANY		1000000u	/* a value of retain that no log here reaches */

/* If nothing is trimmed yet, half of this log is 800 slots, and a useful trim takes 200. */
#define LOG		.commit = 1600, .durable = 1600, .delivered = 1600
/* A node that has 100 slots, while its peers have trimmed 400. */
#define BEHIND		.state = PAXOS_STATE_SNAPSHOT_NEEDED, .commit = 100, .snapshot = 400

#define SERVER(slot)	{ .member = true, .voter = true, .heard = true, .durable = (slot) }
#define PEERS(a, b)	.peers = 3, .peer = { SERVER(a), SERVER(b) }
/* The third voter, with two servers whose logs end at @a and @b. */
#define TIE_BREAKER(a, b) .never_leads = true, .voter = true, .voters = 3, PEERS(a, b)
/* The applications of those servers have saved these slots. */
#define SAVED(a, b)	.saved = { .serving = 3, .servers = 2, .slot = { a, b } }

struct row {
	const char *what;
	u64 expected;
	struct paxos_trimming_input in;		/* @in.claim is 0 if there is no claim */
};

static struct paxos_trimming trimming;

static void start(const struct paxos_trimming_input *in)
{
	memset(&trimming, 0, sizeof(trimming));
	trimming.in = *in;
	trimming.in.claim = in->claim ?: PAXOS_UNBOUNDED;
	trimming.in.last_value = in->last_value ?: in->delivered;
	describe_even_log(&trimming.in);
	trimming.in.heartbeat_ms = 50;
	trimming.in.election_ms = ELECTION_MS;
}

/* Expect that @rule gives the expected result for each of the @count @rows. */
static void check(struct kunit *test, u64 (*rule)(const struct paxos_trimming_input *in),
		  const struct row *rows, u32 count)
{
	u32 i;

	for (i = 0; i < count; i++) {
		start(&rows[i].in);
		KUNIT_EXPECT_EQ_MSG(test, rule(&trimming.in), rows[i].expected, "%s", rows[i].what);
	}
}

static u64 step_at(u64 now_us, bool skip)
{
	return paxos_trimming_next(&trimming, now_us) && trimming.step.skip == skip ?
	       trimming.step.through : 0;
}

static u64 trim(const struct paxos_trimming_input *in)
{
	return step_at(1, false);
}

static u64 skip(const struct paxos_trimming_input *in)
{
	return step_at(1, true);
}

static void a_requested_trim_stays_within_the_log_and_the_claims(struct kunit *test)
{
	static const struct row rows[] = {
		{ "all slots", 1600, { LOG, .trim_requested = 1600 } },
		{ "an undelivered slot", 0, { LOG, .trim_requested = 1601 } },
		{ "one more slot", 101, { LOG, .trim = 100, .trim_requested = 101 } },
		{ "done already", 0, { LOG, .trim = 100, .trim_requested = 100 } },
		{ "a claim", 101, { LOG, .trim = 100, .trim_requested = 900, .claim = 101 } },
		{ "a claim at the trim point", 0,
		  { LOG, .trim = 100, .trim_requested = 900, .claim = 100 } },
		{ "an exclusive group", 0, { LOG, .trim_requested = 900, .exclusive = true } },
		{ "a low journal makes no further slot durable", 1599,
		  { .durable = 1599, .delivered = 1600, .trim_requested = 1600, .low = true } },
		{ "and needs a trim that frees enough", 800,
		  { LOG, SAVED(1600, 1600), .trim_requested = 1, .low = true, .trim_due = true } },
	};

	check(test, trim, rows, ARRAY_SIZE(rows));
}

static void retain_waits_for_a_surplus_that_is_worth_a_table(struct kunit *test)
{
	static const struct row rows[] = {
		{ "1023 slots", 0, { LOG, .retain = 577 } },
		{ "1024 slots", 1024, { LOG, .retain = 576 } },
		{ "less than an eighth", 0, { .delivered = 17999, .retain = 16000 } },
		{ "an eighth", 2000, { .delivered = 18000, .retain = 16000 } },
		{ "no-ops do not count", 1090, { LOG, .retain = 10, .last_value = 1100 } },
		{ "a member lacks slots", 1030, { LOG, .retain = 10, PEERS(1030, 1600) } },
		{ "it lacks nearly all", 0, { LOG, .retain = 10, PEERS(1023, 1600) } },
	};

	check(test, trim, rows, ARRAY_SIZE(rows));
}

#define SCARCE		.retain = MANY, .trim_due = true

static void a_journal_that_needs_space_trims_about_half(struct kunit *test)
{
	static const struct row rows[] = {
		{ "no kept table", 800, { LOG, SCARCE } },
		{ "a table near the middle", 700, { LOG, SCARCE, .kept_table = 700 } },
		{ "a table too far from it", 800, { LOG, SCARCE, .kept_table = 699 } },
		{ "a claim that frees an eighth", 200, { LOG, SCARCE, .claim = 200 } },
		{ "a claim that frees less", 0, { LOG, SCARCE, .claim = 199 } },
		{ "a late corrupt record", 900, { LOG, SCARCE, .checkpoint = 900 } },
		{ "a request that can succeed", 300,
		  { LOG, SCARCE, .checkpoint = 300, .trim_requested = 300 } },
		{ "a request that would fail", 800,
		  { LOG, SCARCE, .checkpoint = 300, .trim_requested = 299 } },
		{ "an empty log", 0, { LOG, SCARCE, .trim = 1600, .checkpoint = 1700 } },
		{ "the last slot that a member lacks", 200, { LOG, SCARCE, PEERS(200, 1600) } },
		{ "a member that lacks more", 300, { LOG, SCARCE, PEERS(199, 300) } },
		{ "the surplus of retain", 200, { LOG, .retain = 1400, .trim_due = true } },
		{ "too small a surplus", 800, { LOG, .retain = 1401, .trim_due = true } },
		{ "the previous trim frees space", 0, { LOG, SCARCE, .freeing = true } },
		{ "low, with one durable slot", 101,
		  { SCARCE, .low = true, .trim = 100, .durable = 101, .delivered = 900 } },
		{ "low, with none", 0,
		  { SCARCE, .low = true, .trim = 100, .durable = 100, .delivered = 900 } },
	};

	check(test, trim, rows, ARRAY_SIZE(rows));
}

#define FULL		SCARCE, .fullness = 1000

static void the_last_value_goes_only_if_a_newer_one_cannot_be_stored(struct kunit *test)
{
	static const struct row rows[] = {
		{ "older ones go", 299, { LOG, FULL, .last_value = 300 } },
		{ "they would free too little", 0, { LOG, FULL, .last_value = 200 } },
		{ "the new one fits", 0, { LOG, FULL, .last_value = 200, .value_waits = true } },
		{ "low", 0, { LOG, FULL, .last_value = 200, .low = true } },
		{ "low, and a value waits", 800,
		  { LOG, FULL, .last_value = 200, .low = true, .value_waits = true } },
		{ "a corrupt record", 0, { LOG, FULL, .last_value = 200, .checkpoint = 200 } },
		{ "a corrupt record, and a value waits", 800,
		  { LOG, FULL, .last_value = 200, .checkpoint = 200, .value_waits = true } },
	};

	check(test, trim, rows, ARRAY_SIZE(rows));
}

static u64 lacks_space(const struct paxos_trimming_input *in)
{
	paxos_trimming_look(&trimming);
	return trimming.lacks_space;
}

/* 1,500 values take 3,000 of 10,000 bytes, after a trim of earlier ones. */
#define RESTARTED	LOG, .trim = 100, .capacity = 10000, .used = 3000, .value_bytes = 3000

static void a_restarted_node_estimates_whether_retain_fits(struct kunit *test)
{
	static const struct row rows[] = {
		{ "it fits", false,
		  { RESTARTED, .trimmed_value = 100, .fullness = 300, .retain = 2800 } },
		{ "it does not", true,
		  { RESTARTED, .trimmed_value = 100, .fullness = 300, .retain = 3000 } },
		{ "the largest setting", true,
		  { RESTARTED, .trimmed_value = 100, .fullness = 300, .retain = ~0ull } },
		{ "no value was trimmed", false, { RESTARTED, .fullness = 300, .retain = MANY } },
		{ "too empty after a trim for space", false,
		  { RESTARTED, .trimmed_value = 100, .fullness = 249, .retain = MANY } },
	};

	check(test, lacks_space, rows, ARRAY_SIZE(rows));
}

static void a_tie_breaker_gives_up_a_slow_server_only_if_it_must(struct kunit *test)
{
	static const struct row rows[] = {
		{ "its snapshot frees enough", 200,
		  { LOG, TIE_BREAKER(1600, 1600), SAVED(200, 900), .trim_due = true } },
		{ "it frees too little", 800,
		  { LOG, TIE_BREAKER(1600, 1600), SAVED(199, 900), .trim_due = true } },
		{ "its log is the second copy", 0, { LOG, TIE_BREAKER(100, 1600), SCARCE } },
		{ "a low journal gives that up", 800,
		  { LOG, TIE_BREAKER(100, 1600), SCARCE, .low = true } },
		{ "but not with single-copy = refuse", 0,
		  { LOG, TIE_BREAKER(100, 1600), SCARCE, .low = true, .keep_copy = true } },
		{ "a node with an application is no tie-breaker", 800,
		  { LOG, TIE_BREAKER(100, 1600), SCARCE, .saved.own = true } },
	};

	check(test, trim, rows, ARRAY_SIZE(rows));
}

static void a_skip_passes_only_missing_slots_and_no_claim(struct kunit *test)
{
	static const struct row rows[] = {
		{ "without retain", 0, { BEHIND } },
		{ "with retain", 400, { BEHIND, .retain = MANY } },
		{ "a claim at the target", 400, { BEHIND, .retain = MANY, .claim = 400 } },
		{ "a claim before it", 0, { BEHIND, .retain = MANY, .claim = 399 } },
		{ "no slot is missing", 0,
		  { LOG, .state = PAXOS_STATE_SNAPSHOT_NEEDED, .snapshot = 1600, .retain = MANY } },
	};

	check(test, skip, rows, ARRAY_SIZE(rows));
}

/* It has 100 values, and its peers have 1,900 more slots. */
#define HAS_VALUES	BEHIND, .delivered = 100, .others_commit = 2000

static void a_skip_discards_no_value_that_retain_still_keeps(struct kunit *test)
{
	static const struct row rows[] = {
		{ "enough newer slots", 400, { HAS_VALUES, .retain = 1900 } },
		{ "too few", 0, { HAS_VALUES, .retain = 1901 } },
		{ "they need the space", 400, { HAS_VALUES, .retain = 1901, .others_filled = 1 } },
		{ "or the slot index", 400,
		  { BEHIND, .delivered = 100, .others_commit = 1000000, .retain = 4000000 } },
		{ "its values are trimmed", 400, { HAS_VALUES, .retain = MANY, .trim = 100 } },
		{ "trim --all", 400, { HAS_VALUES, .retain = MANY, .trim_requested = 100 } },
		{ "a tie-breaker", 400, { HAS_VALUES, .retain = MANY, .never_leads = true } },
	};

	check(test, skip, rows, ARRAY_SIZE(rows));
}

static const struct paxos_trimming_input far_behind = {
	BEHIND, .retain = MANY, .others_commit = 2000,
};

static void each_skip_halves_the_rest_until_there_is_a_pause(struct kunit *test)
{
	const u64 pause_us = 4 * 1000ull * ELECTION_MS;

	start(&far_behind);
	KUNIT_EXPECT_EQ(test, step_at(1, true), 400);
	KUNIT_EXPECT_EQ(test, step_at(2, true), 1200);
	KUNIT_EXPECT_EQ(test, step_at(1 + pause_us, true), 1600);
	KUNIT_EXPECT_EQ(test, step_at(1 + 2 * pause_us, true), 400);
}

/* The target of a second skip, if the node had @state and @commit after the first. */
static u64 second_skip(u8 state, u64 commit)
{
	start(&far_behind);
	step_at(1, true);
	trimming.in.state = state;
	trimming.in.commit = commit;
	step_at(2, true);
	trimming.in.state = far_behind.state;
	trimming.in.commit = far_behind.commit;
	return step_at(3, true);
}

static void only_catching_up_ends_a_series_of_skips(struct kunit *test)
{
	KUNIT_EXPECT_EQ(test, second_skip(PAXOS_STATE_OK, 2000), 400);
	KUNIT_EXPECT_EQ(test, second_skip(PAXOS_STATE_OK, 1999), 1200);
	KUNIT_EXPECT_EQ(test, second_skip(PAXOS_STATE_NO_QUORUM, 2000), 1200);
}

static const struct paxos_trimming_input scarce = { LOG, SCARCE };

static void a_skip_has_a_short_timeout_and_a_trim_the_longest(struct kunit *test)
{
	start(&far_behind);
	KUNIT_ASSERT_TRUE(test, step_at(1, true));
	KUNIT_EXPECT_EQ(test, trimming.step.timeout_ms, 4 * ELECTION_MS);
	start(&scarce);
	KUNIT_ASSERT_TRUE(test, step_at(1, false));
	KUNIT_EXPECT_EQ(test, trimming.step.timeout_ms, PAXOS_TIMEOUT_MAX_MS);
}

static void the_delay_after_a_step_depends_on_its_outcome(struct kunit *test)
{
	static const u64 delay_us[] = {
		[PAXOS_TRIMMING_DONE] = 0,
		[PAXOS_TRIMMING_AGAIN] = 50000,
		[PAXOS_TRIMMING_FAILED] = 1000000,
	};
	u32 outcome;

	for (outcome = 0; outcome < ARRAY_SIZE(delay_us); outcome++) {
		start(&scarce);
		KUNIT_ASSERT_TRUE(test, step_at(1, false));
		KUNIT_EXPECT_FALSE(test, paxos_trimming_ready(&trimming, 10));
		paxos_trimming_end(&trimming, outcome, 10);
		if (delay_us[outcome])
			KUNIT_EXPECT_FALSE(test,
					   paxos_trimming_ready(&trimming, 9 + delay_us[outcome]));
		KUNIT_EXPECT_TRUE(test, paxos_trimming_ready(&trimming, 10 + delay_us[outcome]));
	}
}

static void only_a_tie_breaker_counts_slots_with_a_single_copy(struct kunit *test)
{
	static const struct row rows[] = {
		{ "a server lags", 200, { LOG, .trim = 500, TIE_BREAKER(300, 1600) } },
		{ "both have the slots", 0, { LOG, .trim = 500, TIE_BREAKER(500, 1600) } },
		{ "it has an application", 0,
		  { LOG, .trim = 500, TIE_BREAKER(300, 1600), .saved.own = true } },
		{ "the group is exclusive", 0,
		  { LOG, .trim = 500, TIE_BREAKER(300, 1600), .exclusive = true } },
		{ "leader = never only fixes the leader", 0,
		  { LOG, .trim = 500, .never_leads = true, .voters = 3, .peers = 3,
		    .peer = { SERVER(300) } } },
	};

	check(test, paxos_trimming_single_copy, rows, ARRAY_SIZE(rows));
}

static u64 pile_up(const struct paxos_trimming_input *in)
{
	return paxos_trimming_copies_pile_up(in);
}

static void second_copies_pile_up_from_a_quarter_of_the_space(struct kunit *test)
{
	static const struct row rows[] = {
		{ "a quarter", true,
		  { LOG, TIE_BREAKER(800, 1600), .keep_copy = true, .fullness = 500 } },
		{ "less", false,
		  { LOG, TIE_BREAKER(801, 1600), .keep_copy = true, .fullness = 500 } },
		{ "an empty log", false,
		  { LOG, TIE_BREAKER(800, 1600), .keep_copy = true, .trim = 1600 } },
		{ "single-copy = allow", false, { LOG, TIE_BREAKER(800, 1600), .fullness = 500 } },
	};

	check(test, pile_up, rows, ARRAY_SIZE(rows));
}

static void a_tie_breaker_asks_for_a_save_before_it_needs_one(struct kunit *test)
{
	static const struct row rows[] = {
		{ "less than half full", 0,
		  { LOG, TIE_BREAKER(1600, 1600), SAVED(0, 199), .fullness = 499 } },
		{ "too little is saved", 800,
		  { LOG, TIE_BREAKER(1600, 1600), SAVED(0, 199), .fullness = 500 } },
		{ "enough is saved for a trim", 0,
		  { LOG, TIE_BREAKER(1600, 1600), SAVED(0, 200), .fullness = 500 } },
		{ "second copies, and enough space", 0,
		  { LOG, TIE_BREAKER(300, 1600), SAVED(0, 300), .fullness = 500 } },
		{ "second copies, and little space", 800,
		  { LOG, TIE_BREAKER(300, 1600), SAVED(0, 300), .fullness = 750 } },
		{ "the saved slots need no second copy", 0,
		  { LOG, TIE_BREAKER(301, 1600), SAVED(0, 300), .fullness = 750 } },
		{ "half of the log is saved", 0,
		  { LOG, TIE_BREAKER(300, 1600), SAVED(0, 800), .fullness = 750 } },
	};

	check(test, paxos_trimming_wanted, rows, ARRAY_SIZE(rows));
}

static u64 filling(const struct paxos_trimming_input *in)
{
	struct paxos_trimming t = { .in = *in };

	paxos_trimming_look(&t);
	return paxos_trimming_filling(&t);
}

static void a_filling_journal_names_who_must_free_space(struct kunit *test)
{
	static const struct row rows[] = {
		{ "below three quarters", PAXOS_FILLING_NONE, { LOG, .fullness = 749 } },
		{ "nothing trims", PAXOS_FILLING_UNTRIMMED, { LOG, .fullness = 750 } },
		{ "retain", PAXOS_FILLING_NONE, { LOG, SCARCE, .fullness = 750 } },
		{ "it awaits a value", PAXOS_FILLING_UNTRIMMED, { LOG, SCARCE, .fullness = 1000 } },
		{ "it lags", PAXOS_FILLING_NONE,
		  { LOG, SCARCE, .fullness = 1000, .others_commit = 1700 } },
		{ "an exclusive group", PAXOS_FILLING_MANAGED,
		  { LOG, .fullness = 750, .exclusive = true } },
		{ "an ordinary claim", PAXOS_FILLING_UNTRIMMED,
		  { LOG, SCARCE, .fullness = 750, .claim = 10 } },
		{ "an application's claim", PAXOS_FILLING_MANAGED,
		  { LOG, SCARCE, .fullness = 750, .claim = 10, .claim_is_application = true } },
		{ "the servers have saved too little", PAXOS_FILLING_MANAGED,
		  { LOG, TIE_BREAKER(1600, 1600), SAVED(10, 10), .fullness = 750 } },
		{ "they have saved enough", PAXOS_FILLING_NONE,
		  { LOG, TIE_BREAKER(1600, 1600), SAVED(900, 900), .fullness = 750 } },
		{ "its own application", PAXOS_FILLING_MANAGED,
		  { LOG, .fullness = 750, .saved.own = true } },
		{ "the peers have not reported", PAXOS_FILLING_MANAGED,
		  { LOG, .fullness = 750, .saved.unknown = true } },
	};

	check(test, filling, rows, ARRAY_SIZE(rows));
}

static struct kunit_case cases[] = {
	KUNIT_CASE(a_requested_trim_stays_within_the_log_and_the_claims),
	KUNIT_CASE(retain_waits_for_a_surplus_that_is_worth_a_table),
	KUNIT_CASE(a_journal_that_needs_space_trims_about_half),
	KUNIT_CASE(the_last_value_goes_only_if_a_newer_one_cannot_be_stored),
	KUNIT_CASE(a_restarted_node_estimates_whether_retain_fits),
	KUNIT_CASE(a_tie_breaker_gives_up_a_slow_server_only_if_it_must),
	KUNIT_CASE(a_skip_passes_only_missing_slots_and_no_claim),
	KUNIT_CASE(a_skip_discards_no_value_that_retain_still_keeps),
	KUNIT_CASE(each_skip_halves_the_rest_until_there_is_a_pause),
	KUNIT_CASE(only_catching_up_ends_a_series_of_skips),
	KUNIT_CASE(a_skip_has_a_short_timeout_and_a_trim_the_longest),
	KUNIT_CASE(the_delay_after_a_step_depends_on_its_outcome),
	KUNIT_CASE(only_a_tie_breaker_counts_slots_with_a_single_copy),
	KUNIT_CASE(second_copies_pile_up_from_a_quarter_of_the_space),
	KUNIT_CASE(a_tie_breaker_asks_for_a_save_before_it_needs_one),
	KUNIT_CASE(a_filling_journal_names_who_must_free_space),
	{}
};

static struct kunit_suite trimming_rules_suite = {
	.name = "paxos_trimming_rules",
	.test_cases = cases,
};

kunit_test_suite(trimming_rules_suite);
