// SPDX-License-Identifier: GPL-2.0
/* Kept tables: what a trim reads does not depend on how much it frees. */
#include "disk.h"
#include "../../../kmod/disk/tables.h"

/* The interval between two copies, the batch that ends it, and the read-ahead. */
#define READ_MAX	(PAXOS_TABLES_SPACING + 4 * PAXOS_BATCH_MAX)

/* Fill A's journal with three times as many values as the log keeps in memory. */
static struct lab *fill(struct kunit *test)
{
	struct lab *lab = bulk_start(test, 1, 2600);

	while (!paxos_journal_filling(disks[A].journal))
		bulk_write(lab, BULK_FULL, true);
	voter_chosen(lab, bulk.ballot, bulk.sent);
	KUNIT_ASSERT_LT(test, 3 * PAXOS_LOG_MEMORY, bulk.sent);
	return lab;
}

/* Build the table at @slot from the device, check it, and return the bytes that were read. */
static u64 build(struct lab *lab, u64 slot)
{
	static u8 built[PAXOS_TABLE_SIZE_MAX], expected[PAXOS_TABLE_SIZE_MAX];
	static struct paxos_table table, reference;
	u64 before = disks[A].read_bytes, read, first;
	struct paxos_chosen chosen;
	bool stop = false;
	u32 length;

	table = *paxos_replica_base(lab->node[A].replica);
	reference = table;
	KUNIT_ASSERT_EQ(lab->test, paxos_log_table(disks[A].log, &table, slot, &stop), 0);
	read = disks[A].read_bytes - before;
	while (reference.slot < slot) {
		KUNIT_ASSERT_EQ(lab->test,
				paxos_log_read(disks[A].log, reference.slot + 1, true, &chosen), 0);
		paxos_table_apply(&reference, &chosen.entry, &first);
		paxos_buf_put(chosen.entry.value.buf);
	}
	length = paxos_table_encode(&reference, expected);
	KUNIT_ASSERT_EQ(lab->test, paxos_table_encode(&table, built), length);
	KUNIT_EXPECT_EQ(lab->test, memcmp(built, expected, length), 0);
	return read;
}

static void expect_short_reads(struct lab *lab)
{
	u64 kept = paxos_log_kept_table(disks[A].log, bulk.sent / 2);

	KUNIT_EXPECT_LT(lab->test, build(lab, bulk.sent - PAXOS_LOG_MEMORY), READ_MAX);
	KUNIT_ASSERT_LT(lab->test, 0, kept);
	KUNIT_EXPECT_LT(lab->test, build(lab, kept - 1), READ_MAX);
	KUNIT_EXPECT_EQ(lab->test, build(lab, kept), 0);
	KUNIT_EXPECT_LT(lab->test, build(lab, kept + 1), 2 * PAXOS_BATCH_MAX);
}

static void a_trim_reads_one_interval(struct kunit *test)
{
	expect_short_reads(fill(test));
}

static void a_restart_keeps_tables_again(struct kunit *test)
{
	struct lab *lab = fill(test);

	lab_boot(lab, A);
	expect_short_reads(lab);
}

static void a_trim_frees_its_tables(struct kunit *test)
{
	struct lab *lab = fill(test);

	bulk_trim(lab);
	voter_tick(lab, 1);
	KUNIT_EXPECT_EQ(test, paxos_log_kept_table(disks[A].log, U64_MAX), 0);
}

static void tables_leave_the_memory_reserves_alone(struct kunit *test)
{
	struct lab *lab;

	current->flags = PF_MEMALLOC;
	memory_is_low = true;
	lab = fill(test);
	memory_is_low = false;
	current->flags = 0;
	KUNIT_EXPECT_EQ(test, paxos_log_kept_table(disks[A].log, U64_MAX), 0);
	KUNIT_EXPECT_LT(test, READ_MAX, build(lab, bulk.sent - PAXOS_LOG_MEMORY));
}

/* Offer @count tables with @clients clients.  The intervals must stay within twice the average. */
static void expect_even_intervals(struct kunit *test, u64 ring_size, u32 count, u16 clients)
{
	static struct paxos_table table;
	struct paxos_tables tables;
	u64 before = 0;
	u32 i;

	KUNIT_ASSERT_EQ(test, paxos_tables_init(&tables, ring_size), 0);
	table = (struct paxos_table) { .log_format = PAXOS_LOG_FORMAT, .clients = clients };
	for (table.slot = 1; table.slot <= count; table.slot++)
		paxos_tables_offer(&tables, &table, table.slot * PAXOS_TABLES_SPACING);
	KUNIT_EXPECT_LT(test, tables.count, count / 2);
	KUNIT_EXPECT_TRUE(test, tables.bytes <= PAXOS_TABLES_BYTES);
	KUNIT_EXPECT_EQ(test, paxos_tables_slot(&tables, U64_MAX), count);
	for (i = 0; i < tables.count; before = tables.kept[i++].slot)
		KUNIT_EXPECT_TRUE(test, tables.kept[i].slot - before <= 2 * count / tables.count);
	paxos_tables_exit(&tables);
}

static void too_many_tables_are_thinned_out_evenly(struct kunit *test)
{
	expect_even_intervals(test, 100ull * PAXOS_TABLES_SPACING, 3000, 0);
	expect_even_intervals(test, 1ull << 40, 1000, PAXOS_CLIENTS_MAX);
}

static struct kunit_case cases[] = {
	KUNIT_CASE(a_trim_reads_one_interval),
	KUNIT_CASE(a_restart_keeps_tables_again),
	KUNIT_CASE(a_trim_frees_its_tables),
	KUNIT_CASE(tables_leave_the_memory_reserves_alone),
	KUNIT_CASE(too_many_tables_are_thinned_out_evenly),
	{}
};

DISK_SUITE(tables, cases);
