// SPDX-License-Identifier: GPL-2.0
/*
 * Clients that come and go (rule 8), by version 2 of the log's rules; table_test.c has
 * what version 1 does, and what both do.
 */
#include "../fixture.h"

struct world {
	struct paxos_table table, other;
	u8 bytes[PAXOS_TABLE_SIZE_MAX], again[PAXOS_TABLE_SIZE_MAX];
};

static int clients_init(struct kunit *test)
{
	struct world *w = kvzalloc(sizeof(*w), GFP_KERNEL);
	struct paxos_config first = {
		.members = 1, .member[0] = { .node = 1, .voter = true },
	};

	if (!w)
		return -1;
	paxos_table_first(&w->table, &first);
	test->priv = w;
	return 0;
}

static void clients_exit(struct kunit *test)
{
	kvfree(test->priv);
}

static void raise_rules(struct world *w, u64 rules)
{
	struct paxos_entry entry = {
		.type = PAXOS_ENTRY_FORMAT, .id = { .origin = 1, .sequence = rules },
	};
	u64 first;

	paxos_table_apply(&w->table, &entry, &first);
}

static bool delivers(struct world *w, u64 client, u64 sequence)
{
	struct paxos_entry entry = {
		.type = PAXOS_ENTRY_VALUE,
		.id = { .client = true, .origin = 1, .incarnation = client, .sequence = sequence },
		.value = { .data = (const u8 *)"v", .length = 1 },
	};
	u64 first;

	return paxos_table_apply(&w->table, &entry, &first) == PAXOS_ENTRY_VALUE;
}

/* So many that each was there, and went, but for the last. */
static void clients_come_and_go(struct kunit *test, struct world *w, u64 from, u32 count)
{
	u32 refused = 0, i;

	for (i = 0; i < count; i++)
		refused += !delivers(w, from + i, 1);
	KUNIT_EXPECT_EQ(test, refused, 0);
}

static void new_clients_are_well_though_the_filter_is_full(struct kunit *test)
{
	struct world *w = test->priv;

	clients_come_and_go(test, w, 1, PAXOS_CLIENTS_MAX);
	memset(w->table.filter, 0xff, sizeof(w->table.filter));
	KUNIT_EXPECT_FALSE(test, delivers(w, 1ull << 40, 1));
	raise_rules(w, 2);
	KUNIT_EXPECT_EQ(test, w->table.log_format, 2);
	clients_come_and_go(test, w, 1ull << 40, 4 * PAXOS_CLIENTS_MAX);
	/* Who was there stayed so. */
	KUNIT_EXPECT_EQ(test, w->table.evictions, 4ull * PAXOS_CLIENTS_MAX);
	KUNIT_EXPECT_FALSE(test, delivers(w, 1, 1));
	/* Nothing is said twice. */
	raise_rules(w, 2);
	KUNIT_EXPECT_FALSE(test, delivers(w, 1, 1));
}

static void who_has_gone_is_known_until_so_many_more_have(struct kunit *test)
{
	struct world *w = test->priv;
	u64 others = 1ull << 40;

	raise_rules(w, 2);
	clients_come_and_go(test, w, 1, PAXOS_CLIENTS_MAX + 1);
	KUNIT_EXPECT_FALSE(test, delivers(w, 1, 1));
	KUNIT_EXPECT_FALSE(test, delivers(w, 1, 2));
	/* As if all but a few of the others had gone. */
	w->table.evictions = PAXOS_EVICTED_MAX - 3;
	clients_come_and_go(test, w, others, 3);
	KUNIT_EXPECT_EQ(test, w->table.evictions, (u64)PAXOS_EVICTED_MAX);
	KUNIT_EXPECT_FALSE(test, delivers(w, 1, 1));
	clients_come_and_go(test, w, others + 3, 1);
	KUNIT_EXPECT_TRUE(test, delivers(w, 1, 1));
	KUNIT_EXPECT_FALSE(test, delivers(w, 1, 1));
}

static void a_table_of_version_2_survives_being_written_and_read(struct kunit *test)
{
	struct world *w = test->priv;
	u32 length, cut, i;

	lab_skip_in_guest(test);
	raise_rules(w, 2);
	clients_come_and_go(test, w, 1, PAXOS_CLIENTS_MAX + 70);
	length = paxos_table_encode(&w->table, w->bytes);
	KUNIT_ASSERT_TRUE(test, paxos_table_decode(&w->other, w->bytes, length));
	KUNIT_EXPECT_EQ(test, memcmp(&w->table, &w->other, offsetof(struct paxos_table, draft)), 0);
	KUNIT_EXPECT_EQ(test, paxos_table_encode(&w->other, w->again), length);
	KUNIT_EXPECT_EQ(test, memcmp(w->bytes, w->again, length), 0);
	for (cut = 1; cut < 1000; cut++)
		KUNIT_EXPECT_FALSE(test, paxos_table_decode(&w->other, w->bytes, length - cut));
	for (i = 0; i < 300; i++) {
		w->bytes[length - 1 - i] ^= 1 << i % 8;
		if (paxos_table_decode(&w->other, w->bytes, length))
			KUNIT_EXPECT_EQ(test, paxos_table_encode(&w->other, w->again), length);
		w->bytes[length - 1 - i] ^= 1 << i % 8;
	}
	/* The largest that there can be. */
	w->table.evictions = PAXOS_EVICTED_MAX + 1;
	w->table.slot = w->table.evictions + PAXOS_CLIENTS_MAX;
	length = paxos_table_encode(&w->table, w->bytes);
	KUNIT_EXPECT_TRUE(test, paxos_table_decode(&w->other, w->bytes, length));
	/* Of a version to come: refused. */
	w->table.log_format = PAXOS_LOG_FORMAT + 1;
	length = paxos_table_encode(&w->table, w->bytes);
	KUNIT_EXPECT_FALSE(test, paxos_table_decode(&w->other, w->bytes, length));
}

/* An undecided slot may clear the filter, and the copy in a later slot would be delivered again. */
static void format_1_admits_no_copy_of_a_delivered_proposal(struct kunit *test)
{
	struct paxos_proposal_id id = { .client = true, .incarnation = 1, .sequence = 1 };
	struct world *w = test->priv;
	u64 epoch = paxos_clients_epoch(&w->table);

	KUNIT_EXPECT_TRUE(test, paxos_clients_admit(&w->table, &id, epoch));
	clients_come_and_go(test, w, 1, PAXOS_CLIENTS_MAX);
	KUNIT_EXPECT_FALSE(test, paxos_clients_admit(&w->table, &id, epoch));
	clients_come_and_go(test, w, 1000, 1);
	KUNIT_EXPECT_FALSE(test, paxos_clients_admit(&w->table, &id, epoch));
	raise_rules(w, 2);
	KUNIT_EXPECT_TRUE(test, delivers(w, 1, 1));
}

static struct kunit_case cases[] = {
	KUNIT_CASE(new_clients_are_well_though_the_filter_is_full),
	KUNIT_CASE(who_has_gone_is_known_until_so_many_more_have),
	KUNIT_CASE(a_table_of_version_2_survives_being_written_and_read),
	KUNIT_CASE(format_1_admits_no_copy_of_a_delivered_proposal),
	{}
};

static struct kunit_suite clients_suite = {
	.name = "paxos_clients",
	.init = clients_init,
	.exit = clients_exit,
	.test_cases = cases,
};

kunit_test_suite(clients_suite);
