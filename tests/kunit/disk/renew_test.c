// SPDX-License-Identifier: GPL-2.0
/*
 * Renew: elections and barriers fill a journal, and what makes room in it again.  A is the
 * replica; B and C are puppets.
 */
#include "disk.h"

#define FULL_LEFT	(2u << 20)	/* bytes: far from low, but a trim is due */

/* Slots 1 and 2 are chosen; 3 is accepted here, and its proposer has died. */
static struct lab *start(struct kunit *test)
{
	struct lab *lab = lab_start(test, 3, paxos_bit(A));
	u64 ballot = voter_ballot(lab);

	voter_accept(lab, ballot, 1, "x");
	voter_accept(lab, ballot, 2, "y");
	voter_accept(lab, ballot, 3, "old");
	voter_chosen(lab, ballot, 2);
	KUNIT_ASSERT_EQ(test, lab->node[A].replica->journal.commit.durable, 2ull);
	return lab;
}

static void trim(struct lab *lab)
{
	KUNIT_EXPECT_TRUE(lab->test, paxos_journal_trim_worthwhile(disks[A].journal, 2, true));
	disk_trim(lab, A, 2);
	voter_write(lab);
	KUNIT_ASSERT_EQ(lab->test, paxos_journal_trimmed(disks[A].journal), 2ull);
	voter_tick(lab, 10);
}

static void fill_up(struct lab *lab)
{
	while (disk_left(A) > FULL_LEFT)
		voter_barrier(lab);
	KUNIT_ASSERT_FALSE(lab->test, paxos_journal_low(disks[A].journal));
}

/* More barriers than the ring has room for. */
static void promises_for_ever(struct lab *lab)
{
	u32 left = PAXOS_RING_MIN / PAXOS_BLOCK_SIZE + 100;

	while (left && voter_barrier(lab))
		left--;
	KUNIT_EXPECT_EQ(lab->test, left, 0u);
	KUNIT_EXPECT_STREQ(lab->test, accepted_text(lab, A, 3), "old");
}

static void barriers_do_not_fill_a_journal(struct kunit *test)
{
	struct lab *lab = start(test);

	trim(lab);
	promises_for_ever(lab);
	lab_boot(lab, A);
	promises_for_ever(lab);
}

static void a_trim_of_a_full_journal_is_not_too_late(struct kunit *test)
{
	struct lab *lab = start(test);

	fill_up(lab);
	trim(lab);
	promises_for_ever(lab);
}

static void a_trim_brings_a_low_journal_back(struct kunit *test)
{
	struct lab *lab = start(test);

	while (voter_barrier(lab))
		;
	KUNIT_EXPECT_TRUE(test, paxos_journal_low(disks[A].journal));
	trim(lab);
	promises_for_ever(lab);
}

/* There a mark stands for more than what a journal is begun anew for. */
static void in_a_large_ring_barriers_do_not_fill_it_either(struct kunit *test)
{
	struct lab *lab = start(test);

	disks[A].journal->marks.interval = PAXOS_RING_MIN;
	trim(lab);
	promises_for_ever(lab);
}

/* Until the superblock is written nothing is free: another table would only take room. */
static void a_late_superblock_is_waited_for(struct kunit *test)
{
	struct lab *lab = start(test);
	u64 left;
	u32 i;

	trim(lab);
	disks[A].late = true;
	while (!disks[A].trimmed)
		KUNIT_ASSERT_TRUE(test, voter_barrier(lab));
	/* This batch is larger than the others, because it carries the parity of the table. */
	voter_barrier(lab);
	left = disk_left(A);
	for (i = 0; i < 100; i++)
		voter_barrier(lab);
	KUNIT_EXPECT_EQ(test, left - disk_left(A), 100ull * PAXOS_BLOCK_SIZE);
	disk_write_late(lab, A);
	promises_for_ever(lab);
}

/* Nor is a table written that would take the last room. */
static void what_would_not_fit_is_not_written(struct kunit *test)
{
	struct lab *lab = start(test);
	u64 left = 2 * PAXOS_BATCH_MAX - PAXOS_BLOCK_SIZE;

	trim(lab);
	disks[A].journal->taken += disk_left(A) - left;
	voter_tick(lab, 10);
	KUNIT_EXPECT_EQ(test, disk_left(A), left);
}

/* The batch that the journal is to begin with is durable, the superblock is not. */
static void a_power_cut_before_the_superblock_costs_nothing(struct kunit *test)
{
	struct lab *lab = start(test);

	trim(lab);
	disks[A].late = true;
	while (!disks[A].trimmed)
		KUNIT_ASSERT_TRUE(test, voter_barrier(lab));
	lab_boot(lab, A);
	promises_for_ever(lab);
}

/* A start has read the batch of slot 3; the journal goes once round, and another stands there. */
static void a_batch_is_not_taken_for_one_that_stood_there(struct kunit *test)
{
	struct lab *lab = start(test);
	struct paxos_chosen chosen;
	u64 place, slot, ballot;

	trim(lab);
	voter_accept(lab, voter_ballot(lab), 3, "old");
	lab_boot(lab, A);
	place = disks[A].journal->archive.stream[0].view->address;
	KUNIT_ASSERT_TRUE(test, disks[A].journal->archive.stream[0].view->sectors);
	do
		KUNIT_ASSERT_TRUE(test, voter_barrier(lab));
	while (disks[A].journal->address != place);
	ballot = voter_ballot(lab);
	for (slot = 3; slot <= 3 + 2 * PAXOS_LOG_MEMORY; slot++) {
		voter_accept(lab, ballot, slot, slot == 3 ? "new" : "z");
		say_heartbeat(lab, B, A, ballot, slot);
	}
	KUNIT_ASSERT_EQ(test, paxos_log_read(disks[A].log, 3, true, &chosen), 0);
	KUNIT_EXPECT_EQ(test, chosen.entry.value.length, 3u);
	KUNIT_EXPECT_EQ(test, memcmp(chosen.entry.value.data, "new", 3), 0);
	paxos_buf_put(chosen.entry.value.buf);
}

/* The journal goes once round while a reader waits for the disk. */
static void a_slot_that_moves_is_found(struct kunit *test)
{
	struct lab *lab = start(test);
	struct paxos_record record;

	trim(lab);
	disks[A].meanwhile = promises_for_ever;
	KUNIT_ASSERT_EQ(test, paxos_journal_read(disks[A].journal, 3, &record), 0);
	KUNIT_EXPECT_EQ(test, memcmp(record.entry.value.data, "old", 3), 0);
	KUNIT_EXPECT_NULL(test, disks[A].meanwhile);
	paxos_buf_put(record.entry.value.buf);
}

/* Trim slot 1 only, and use up space until the renewal that moves slot 2 awaits its superblock. */
static struct lab *move_a_chosen_slot(struct kunit *test)
{
	struct lab *lab = start(test);

	disk_trim(lab, A, 1);
	voter_write(lab);
	disks[A].late = true;
	while (!disks[A].trimmed)
		KUNIT_ASSERT_TRUE(test, voter_barrier(lab));
	return lab;
}

static void expect_the_chosen_slot(struct lab *lab)
{
	struct paxos_record record;

	KUNIT_EXPECT_EQ(lab->test, lab->node[A].replica->journal.commit.durable, 2ull);
	KUNIT_ASSERT_EQ(lab->test, paxos_journal_read(disks[A].journal, 2, &record), 0);
	KUNIT_EXPECT_EQ(lab->test, memcmp(record.entry.value.data, "y", 1), 0);
	paxos_buf_put(record.entry.value.buf);
}

static void a_chosen_slot_survives_renewals(struct kunit *test)
{
	struct lab *lab = move_a_chosen_slot(test);

	disk_write_late(lab, A);
	lab_boot(lab, A);
	expect_the_chosen_slot(lab);
	promises_for_ever(lab);
	expect_the_chosen_slot(lab);
}

static void a_chosen_slot_survives_an_interrupted_renewal(struct kunit *test)
{
	struct lab *lab = move_a_chosen_slot(test);

	lab_boot(lab, A);
	expect_the_chosen_slot(lab);
	promises_for_ever(lab);
	lab_boot(lab, A);
	expect_the_chosen_slot(lab);
}

static struct kunit_case cases[] = {
	KUNIT_CASE(barriers_do_not_fill_a_journal),
	KUNIT_CASE(a_trim_of_a_full_journal_is_not_too_late),
	KUNIT_CASE(a_trim_brings_a_low_journal_back),
	KUNIT_CASE(in_a_large_ring_barriers_do_not_fill_it_either),
	KUNIT_CASE(a_late_superblock_is_waited_for),
	KUNIT_CASE(what_would_not_fit_is_not_written),
	KUNIT_CASE(a_power_cut_before_the_superblock_costs_nothing),
	KUNIT_CASE(a_batch_is_not_taken_for_one_that_stood_there),
	KUNIT_CASE(a_slot_that_moves_is_found),
	KUNIT_CASE(a_chosen_slot_survives_renewals),
	KUNIT_CASE(a_chosen_slot_survives_an_interrupted_renewal),
	{}
};

DISK_SUITE(renew, cases);
