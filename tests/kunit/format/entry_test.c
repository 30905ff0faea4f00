// SPDX-License-Identifier: GPL-2.0
/* Entries: their equality (rule 3), and the checksums of their values (rule 14). */
#include "../fixture.h"

static const struct paxos_entry sample = {
	.type = PAXOS_ENTRY_VALUE,
	.id = { .client = true, .origin = 1, .incarnation = 7, .sequence = 1 },
	.value = { .data = (const u8 *)"value", .length = 5 },
};

#define EQUAL_WITH(field, to) \
	({ struct paxos_entry e_ = sample; e_.field = to; paxos_entry_equal(&e_, &sample); })

static void entries_that_differ_in_one_field_are_not_equal(struct kunit *test)
{
	KUNIT_EXPECT_TRUE(test, paxos_entry_equal(&sample, &sample));
	KUNIT_EXPECT_FALSE(test, EQUAL_WITH(type, PAXOS_ENTRY_CONFIG));
	KUNIT_EXPECT_FALSE(test, EQUAL_WITH(id.sequence, 2));
	KUNIT_EXPECT_FALSE(test, EQUAL_WITH(id.origin, 2));
	KUNIT_EXPECT_FALSE(test, EQUAL_WITH(ordered, true));
	KUNIT_EXPECT_FALSE(test, EQUAL_WITH(condition, 1));
	KUNIT_EXPECT_FALSE(test, EQUAL_WITH(value.length, 4));
	KUNIT_EXPECT_FALSE(test, EQUAL_WITH(value.data, (const u8 *)"valve"));
}

static void a_lost_value_is_compared_by_its_recorded_checksum(struct kunit *test)
{
	struct paxos_entry lost = sample;

	lost.value.data = NULL;
	lost.value.crc = paxos_value_checksum(&sample.value);
	KUNIT_EXPECT_TRUE(test, paxos_entry_equal(&lost, &sample));
	lost.value.crc++;
	KUNIT_EXPECT_FALSE(test, paxos_entry_equal(&lost, &sample));
	/* A recorded CRC of 0 counts as 1, as it does for an intact value. */
	lost.value.crc = 0;
	KUNIT_EXPECT_EQ(test, paxos_value_checksum(&lost.value), 1);
}

static struct kunit_case cases[] = {
	KUNIT_CASE(entries_that_differ_in_one_field_are_not_equal),
	KUNIT_CASE(a_lost_value_is_compared_by_its_recorded_checksum),
	{}
};

static struct kunit_suite entry_suite = {
	.name = "paxos_entry",
	.test_cases = cases,
};

kunit_test_suite(entry_suite);
