// SPDX-License-Identifier: GPL-2.0
/*
 * Clients that come and go (rule 8), by version 2 of the log's rules; table_test.c has
 * what version 1 does, and what both do.
 */
#include "../fixture.h"
#include "../../../kmod/core/format/chains.h"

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

/* ---- the index, compared with a scan ---- */

/* The evicted clients by their whole ids.  No two ids of these tests have the same mark. */
struct evicted_ids {
	u64 id[PAXOS_EVICTED_MAX];
	u64 count;
};

static u32 draw(u64 *random, u32 below)
{
	*random = *random * 6364136223846793005ull + 1442695040888963407ull;
	return (*random >> 33) % below;
}

static const struct paxos_client *scan_clients(const struct paxos_table *t, u64 client)
{
	u32 i;

	for (i = 0; i < t->clients; i++)
		if (t->client[i].client == client)
			return &t->client[i];
	return NULL;
}

static bool scan_evicted(const struct evicted_ids *evicted, u64 client)
{
	u32 i, count = port_min(evicted->count, PAXOS_EVICTED_MAX);

	for (i = 0; i < count; i++)
		if (evicted->id[i] == client)
			return true;
	return false;
}

static u64 least_recent(const struct paxos_table *t)
{
	u32 i, oldest = 0;

	for (i = 1; i < t->clients; i++)
		if (t->client[i].used < t->client[oldest].used)
			oldest = i;
	return t->client[oldest].client;
}

/* Propose the next value of @client.  Returns false if the table disagrees with the scans. */
static bool agrees_with_scan(struct world *w, struct evicted_ids *evicted, u64 client)
{
	const struct paxos_client *c = scan_clients(&w->table, client);
	bool refused = !c && scan_evicted(evicted, client);
	u64 newest = c ? c->newest : 0;

	if (!c && !refused && w->table.clients == PAXOS_CLIENTS_MAX)
		evicted->id[evicted->count++ % PAXOS_EVICTED_MAX] = least_recent(&w->table);
	return paxos_client_newest(&w->table, client) == newest &&
	       delivers(w, client, newest + 1) == !refused && !delivers(w, client, newest + 1);
}

/* Decoding builds the index at once, and must arrive at the same links. */
static void expect_index_is_rebuilt(struct kunit *test, struct world *w)
{
	u32 length = paxos_table_encode(&w->table, w->bytes);

	KUNIT_ASSERT_TRUE(test, paxos_table_decode(&w->other, w->bytes, length));
	KUNIT_ASSERT_EQ(test, memcmp(&w->table.index, &w->other.index, sizeof(w->other.index)), 0);
}

static void the_index_agrees_with_a_scan(struct kunit *test)
{
	static struct evicted_ids evicted;
	struct world *w = test->priv;
	u64 random = 1, client;
	u32 step;

	lab_skip_in_guest(test);
	evicted.count = 0;
	raise_rules(w, 2);
	for (step = 0; evicted.count < 2 * PAXOS_EVICTED_MAX + 100; step++) {
		/* Some clients stay, and the others return before or after they are forgotten. */
		client = 1 + draw(&random, draw(&random, 4) ? 3 * PAXOS_EVICTED_MAX : 100);
		if (client % 2)
			client <<= client % 47;
		KUNIT_ASSERT_TRUE(test, agrees_with_scan(w, &evicted, client));
		if (step % 500 == 0)
			expect_index_is_rebuilt(test, w);
	}
	KUNIT_EXPECT_EQ(test, w->table.evictions, evicted.count);
}

static void the_index_follows_the_evictions_of_format_1(struct kunit *test)
{
	struct world *w = test->priv;

	clients_come_and_go(test, w, 1, PAXOS_CLIENTS_MAX + 70);
	expect_index_is_rebuilt(test, w);
	KUNIT_EXPECT_EQ(test, paxos_client_newest(&w->table, 70), 0);
	KUNIT_EXPECT_EQ(test, paxos_client_newest(&w->table, 71), 1);
}

static void removing_an_absent_element_keeps_the_chain(struct kunit *test)
{
	u16 head = 0, next[2] = {};

	paxos_chain_add(&head, next, 1);
	paxos_chain_remove(&head, next, 0);
	KUNIT_EXPECT_EQ(test, head, 2);
}

static void an_ordered_value_must_not_skip_a_sequence(struct kunit *test)
{
	struct paxos_entry entry = {
		.type = PAXOS_ENTRY_VALUE,
		.ordered = true,
		.id = { .client = true, .origin = 1, .incarnation = 7, .sequence = 3 },
	};
	struct world *w = test->priv;
	u64 first;

	KUNIT_ASSERT_TRUE(test, delivers(w, 7, 1));
	KUNIT_EXPECT_EQ(test, paxos_table_apply(&w->table, &entry, &first), PAXOS_ENTRY_NOOP);
	KUNIT_ASSERT_TRUE(test, delivers(w, 7, 2));
	KUNIT_EXPECT_EQ(test, paxos_table_apply(&w->table, &entry, &first), PAXOS_ENTRY_VALUE);
	KUNIT_EXPECT_EQ(test, first, w->table.slot);
}

static void a_jump_of_one_window_keeps_the_stream_checksum(struct kunit *test)
{
	struct paxos_client client = { .stream = PAXOS_STREAM_EMPTY };
	u64 expected = PAXOS_STREAM_EMPTY, sequence;

	for (sequence = 1; sequence <= PAXOS_CLIENT_WINDOW; sequence++) {
		paxos_client_record(&client, sequence, sequence, 100 + sequence);
		expected = paxos_stream_checksum(expected, 100 + sequence);
	}
	/* The gap is inside the new window, so all values below it are known. */
	paxos_client_record(&client, 2 * PAXOS_CLIENT_WINDOW, 99, 9);
	KUNIT_EXPECT_EQ(test, client.stream, expected);
}

static void an_epoch_expires_a_window_before_the_marks_wrap(struct kunit *test)
{
	struct world *w = test->priv;
	u64 epoch;

	raise_rules(w, 2);
	clients_come_and_go(test, w, 1, PAXOS_CLIENTS_MAX);
	epoch = paxos_clients_epoch(&w->table);
	w->table.evictions = PAXOS_EVICTED_MAX - PAXOS_WINDOW - 1;
	KUNIT_EXPECT_FALSE(test, paxos_clients_expired(&w->table, epoch));
	w->table.evictions++;
	KUNIT_EXPECT_TRUE(test, paxos_clients_expired(&w->table, epoch));
}

/* A decoded table of format 2 has an empty filter, and all nodes must have identical tables. */
static void only_leaving_format_1_clears_the_filter(struct kunit *test)
{
	struct world *w = test->priv;
	u32 length;

	clients_come_and_go(test, w, 1, PAXOS_CLIENTS_MAX + 1);
	raise_rules(w, 1);
	KUNIT_EXPECT_FALSE(test, delivers(w, 1, 1));
	raise_rules(w, 2);
	length = paxos_table_encode(&w->table, w->bytes);
	KUNIT_ASSERT_TRUE(test, paxos_table_decode(&w->other, w->bytes, length));
	KUNIT_EXPECT_EQ(test, memcmp(w->table.filter, w->other.filter, sizeof(w->other.filter)), 0);
}

static struct kunit_case cases[] = {
	KUNIT_CASE(new_clients_are_well_though_the_filter_is_full),
	KUNIT_CASE(who_has_gone_is_known_until_so_many_more_have),
	KUNIT_CASE(a_table_of_version_2_survives_being_written_and_read),
	KUNIT_CASE(format_1_admits_no_copy_of_a_delivered_proposal),
	KUNIT_CASE(the_index_agrees_with_a_scan),
	KUNIT_CASE(the_index_follows_the_evictions_of_format_1),
	KUNIT_CASE(removing_an_absent_element_keeps_the_chain),
	KUNIT_CASE(an_ordered_value_must_not_skip_a_sequence),
	KUNIT_CASE(a_jump_of_one_window_keeps_the_stream_checksum),
	KUNIT_CASE(an_epoch_expires_a_window_before_the_marks_wrap),
	KUNIT_CASE(only_leaving_format_1_clears_the_filter),
	{}
};

static struct kunit_suite clients_suite = {
	.name = "paxos_clients",
	.init = clients_init,
	.exit = clients_exit,
	.test_cases = cases,
};

kunit_test_suite(clients_suite);
