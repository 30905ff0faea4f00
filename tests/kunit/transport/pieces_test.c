// SPDX-License-Identifier: GPL-2.0
/* Pieces: the search for the largest datagram that reaches a peer. */
#include "../fixture.h"

#include "../../../kmod/core/transport/fragment.h"

/* Probes of at most @most bytes are answered for @seconds: what is known then? */
static u16 find_size(struct paxos_pmtu *way, u64 *now_us, u32 most, u32 seconds)
{
	u64 end_us = *now_us + seconds * 1000000ull;
	u16 size;

	for (; *now_us < end_us; *now_us += 10000) {
		size = paxos_pmtu_probe(way, *now_us);
		if (size && size <= most)
			paxos_pmtu_confirm(way, size, *now_us + 5000);
	}
	return way->size;
}

static void the_largest_size_that_gets_there_is_found(struct kunit *test)
{
	static const struct {
		u32 most;
		u16 found;
	} steps[] = {
		{ 9000, 8952 }, { 1500, 1452 }, { 1280, 0 }, { 1500, 1452 }, { 8951, 1452 },
		{ 8952, 8952 }, { 1451, 0 },
	};
	struct paxos_pmtu way = {};
	u64 now_us = 1000000;
	u32 i;

	for (i = 0; i < ARRAY_SIZE(steps); i++)
		KUNIT_EXPECT_EQ_MSG(test, find_size(&way, &now_us, steps[i].most, 4),
				    steps[i].found, "step %u", i);
}

/* A few datagrams get lost on any way. */
static void a_size_is_given_up_after_several_probes(struct kunit *test)
{
	struct paxos_pmtu way = {};
	u32 i;

	for (i = 0; i < PAXOS_PROBES; i++)
		KUNIT_EXPECT_EQ(test, paxos_pmtu_probe(&way, i * PAXOS_PROBE_WAIT_US), 8952);
	KUNIT_EXPECT_EQ(test, paxos_pmtu_probe(&way, i * PAXOS_PROBE_WAIT_US - 1), 0);
	KUNIT_EXPECT_EQ(test, paxos_pmtu_probe(&way, i * PAXOS_PROBE_WAIT_US), 1452);
	/* What comes too late, or was never sent, is nothing. */
	paxos_pmtu_confirm(&way, 8952, 0);
	paxos_pmtu_confirm(&way, 0, 0);
	KUNIT_EXPECT_EQ(test, way.size, 0);
	paxos_pmtu_confirm(&way, 1452, 0);
	KUNIT_EXPECT_EQ(test, way.size, 1452);
}

/* The path may be another one since, and nobody need say so. */
static void a_size_is_known_for_a_while(struct kunit *test)
{
	struct paxos_pmtu way = {};

	paxos_pmtu_confirm(&way, paxos_pmtu_probe(&way, 5), 10);
	KUNIT_EXPECT_EQ(test, paxos_pmtu_size(&way, 10 + PAXOS_PMTU_VALID_US - 1), 8952);
	KUNIT_EXPECT_EQ(test, paxos_pmtu_size(&way, 10 + PAXOS_PMTU_VALID_US), 0);
	/* It is asked for in time. */
	KUNIT_EXPECT_EQ(test, paxos_pmtu_probe(&way, 10 + PAXOS_PROBE_INTERVAL_US), 8952);
}

/* What this host itself cannot send is not tried again and again. */
static void a_size_that_cannot_leave_is_passed_over(struct kunit *test)
{
	struct paxos_pmtu way = {};

	KUNIT_EXPECT_EQ(test, paxos_pmtu_probe(&way, 5), 8952);
	paxos_pmtu_reject(&way, 5);
	KUNIT_EXPECT_EQ(test, paxos_pmtu_probe(&way, 5), 1452);
	paxos_pmtu_reject(&way, 5);
	KUNIT_EXPECT_EQ(test, paxos_pmtu_probe(&way, 5), 0);
	KUNIT_EXPECT_EQ(test, paxos_pmtu_probe(&way, 5 + PAXOS_PROBE_INTERVAL_US), 8952);
}

static struct kunit_case cases[] = {
	KUNIT_CASE(the_largest_size_that_gets_there_is_found),
	KUNIT_CASE(a_size_is_given_up_after_several_probes),
	KUNIT_CASE(a_size_is_known_for_a_while),
	KUNIT_CASE(a_size_that_cannot_leave_is_passed_over),
	{}
};

static struct kunit_suite pieces_suite = {
	.name = "paxos_pieces",
	.test_cases = cases,
};

kunit_test_suite(pieces_suite);
