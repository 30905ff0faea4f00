// SPDX-License-Identifier: GPL-2.0
/* Readers of old slots: each has its own stream, and the streams' memory is bounded. */
#include "disk.h"

#define SLOTS		1600u
#define LENGTH		4096u

static struct lab *with_slots(struct kunit *test, u32 per_batch)
{
	struct lab *lab = bulk_start(test, PAXOS_FORMAT_LARGE, LENGTH);

	while (bulk.sent < SLOTS)
		bulk_write(lab, min_t(u32, per_batch, SLOTS - bulk.sent), true);
	disks[A].read_bytes = 0;
	return lab;
}

/* @readers take turns, slot by slot, each in its own part of the log. */
static void read_in_turn(struct lab *lab, u32 readers)
{
	u32 each = SLOTS / readers, slot, i;

	for (slot = 1; slot <= each; slot++)
		for (i = 0; i < readers; i++)
			bulk_expect(lab, i * each + slot, i * each + slot);
}

static void one_reader_reads_each_byte_once(struct kunit *test)
{
	struct lab *lab = with_slots(test, BULK_FULL);

	KUNIT_ASSERT_LT(test, PAXOS_BATCH_MAX, disks[A].largest);
	read_in_turn(lab, 1);
	KUNIT_EXPECT_EQ(test, disk_streams(A), 1);
	KUNIT_EXPECT_LE(test, disks[A].read_bytes,
			paxos_journal_used(disks[A].journal) + 2 * PAXOS_LARGE_BATCH_MAX);
}

static void eight_readers_do_not_disturb_each_other(struct kunit *test)
{
	struct lab *lab = with_slots(test, 10);

	read_in_turn(lab, 8);
	KUNIT_EXPECT_EQ(test, disk_streams(A), 8);
	KUNIT_EXPECT_LE(test, disks[A].read_bytes,
			paxos_journal_used(disks[A].journal) + 8 * 2 * PAXOS_BATCH_MAX);
}

/* README.md states this limit. */
static void thirty_two_readers_do_not_disturb_each_other(struct kunit *test)
{
	struct lab *lab = with_slots(test, 10);

	read_in_turn(lab, 32);
	KUNIT_EXPECT_LE(test, disks[A].read_bytes,
			paxos_journal_used(disks[A].journal) + 32 * 2 * PAXOS_BATCH_MAX);
}

static void only_one_stream_uses_the_reserves(struct kunit *test)
{
	struct lab *lab = with_slots(test, 10);

	memory_is_low = true;
	read_in_turn(lab, 2);
	memory_is_low = false;
	KUNIT_EXPECT_EQ(test, disk_streams(A), 1);
}

static void a_close_follower_does_not_take_the_stream(struct kunit *test)
{
	struct lab *lab = with_slots(test, 10);
	u64 slot;

	for (slot = 5; slot <= SLOTS; slot++) {
		bulk_expect(lab, slot, slot);
		bulk_expect(lab, slot - 4, slot - 4);
	}
	KUNIT_EXPECT_LE(test, disks[A].read_bytes,
			2 * (paxos_journal_used(disks[A].journal) + 2 * PAXOS_BATCH_MAX));
}

static void further_readers_share_the_streams(struct kunit *test)
{
	struct lab *lab = with_slots(test, 10);
	u64 slot;

	for (slot = 1; slot + 15 <= SLOTS; slot += 30)
		bulk_expect(lab, slot, slot + 15);
	KUNIT_EXPECT_EQ(test, disk_streams(A), PAXOS_STREAMS);
}

static void an_abandoned_stream_is_reused(struct kunit *test)
{
	struct lab *lab = with_slots(test, 10);

	bulk_expect(lab, 1, 30);
	disk_now_us += USEC_PER_SEC;
	bulk_expect(lab, 1000, 1030);
	KUNIT_EXPECT_EQ(test, disk_streams(A), 1);
}

static void buffers_stay_until_the_read_ahead_has_ended(struct kunit *test)
{
	struct lab *lab = with_slots(test, 10);
	struct paxos_journal *journal = disks[A].journal;
	u64 slot;

	bulk_expect(lab, 1, 1);
	KUNIT_EXPECT_EQ(test, reads_in_flight, 0);
	for (slot = 2; !reads_in_flight; slot++)
		bulk_expect(lab, slot, slot);
	paxos_journal_free_idle(journal, false);
	paxos_journal_free_idle(journal, false);
	KUNIT_EXPECT_EQ(test, disk_streams(A), 1);
	disk_finish_reads();
	paxos_journal_free_idle(journal, false);
	paxos_journal_free_idle(journal, false);
	KUNIT_EXPECT_EQ(test, disk_streams(A), 0);
	for (; !reads_in_flight; slot++)
		bulk_expect(lab, slot, slot);
	lab_power_cut(lab, A);
	KUNIT_EXPECT_EQ(test, reads_in_flight, 0);
}

static void data_read_ahead_of_the_writer_is_not_used(struct kunit *test)
{
	struct lab *lab = bulk_start(test, PAXOS_FORMAT_LARGE, LENGTH);

	while (bulk.sent < 300) {
		bulk_write(lab, 10, true);
		bulk_expect(lab, bulk.sent - 9, bulk.sent);
	}
}

static void trim_and_fail_allocations(struct lab *lab)
{
	disk_trim(lab, A, SLOTS - 15);
	voter_write(lab);
	test_bufs_fail(true);
}

/* The reader must not retry, whatever made the read fail. */
static void a_slot_that_is_trimmed_during_a_failed_read_is_absent(struct kunit *test)
{
	struct paxos_record record;

	with_slots(test, 10);
	disks[A].meanwhile = trim_and_fail_allocations;
	KUNIT_EXPECT_EQ(test, paxos_journal_read(disks[A].journal, SLOTS - 15, &record), -ENOENT);
	KUNIT_EXPECT_NULL(test, disks[A].meanwhile);
	test_bufs_fail(false);
}

static struct kunit_case cases[] = {
	KUNIT_CASE(one_reader_reads_each_byte_once),
	KUNIT_CASE(eight_readers_do_not_disturb_each_other),
	KUNIT_CASE(thirty_two_readers_do_not_disturb_each_other),
	KUNIT_CASE(only_one_stream_uses_the_reserves),
	KUNIT_CASE(a_close_follower_does_not_take_the_stream),
	KUNIT_CASE(further_readers_share_the_streams),
	KUNIT_CASE(an_abandoned_stream_is_reused),
	KUNIT_CASE(buffers_stay_until_the_read_ahead_has_ended),
	KUNIT_CASE(data_read_ahead_of_the_writer_is_not_used),
	KUNIT_CASE(a_slot_that_is_trimmed_during_a_failed_read_is_absent),
	{}
};

DISK_SUITE(readers, cases);
