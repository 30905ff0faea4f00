// SPDX-License-Identifier: GPL-2.0
/* Fullness: it reaches 1000 where the journal stops taking values, in bytes and in slots. */
#include "disk.h"

static void it_follows_the_bytes(struct kunit *test)
{
	struct lab *lab = bulk_start(test, 1, PAXOS_VALUE_MAX);
	const struct paxos_journal *journal = disks[A].journal;

	KUNIT_EXPECT_LT(test, paxos_journal_fullness(journal), 10);
	while (!paxos_journal_filling(journal)) {
		KUNIT_EXPECT_LT(test, paxos_journal_fullness(journal), 1001);
		bulk_write(lab, 1, true);
	}
	KUNIT_EXPECT_EQ(test, paxos_journal_fullness(journal) / 10, 100);
	bulk_trim(lab);
	KUNIT_EXPECT_LT(test, paxos_journal_fullness(journal), 10);
}

/* Only a journal of more than 512 MiB runs out of slots first, so move the end of the index. */
static void it_follows_the_slots(struct kunit *test)
{
	struct paxos_journal *journal;

	lab_start(test, 3, paxos_bit(A));
	journal = disks[A].journal;
	while (!paxos_journal_filling(journal))
		journal->archive.highest++;
	KUNIT_EXPECT_EQ(test, paxos_journal_fullness(journal), 1000);
	journal->archive.highest = journal->archive.highest * 3 / 4 + 1;
	KUNIT_EXPECT_EQ(test, paxos_journal_fullness(journal), 750);
	journal->archive.highest = 0;
}

/* The number of free slots at which @reached first holds. */
static u64 slots_left_at(bool (*reached)(const struct paxos_journal *journal))
{
	struct paxos_archive *archive = &disks[A].journal->archive;
	u64 left = archive->slots;

	while (left && !reached(disks[A].journal))
		archive->highest = archive->slots - --left;
	archive->highest = 0;
	return left;
}

static void the_slot_index_has_its_own_reserve(struct kunit *test)
{
	u64 reserve;

	lab_start(test, 3, paxos_bit(A));
	reserve = min_t(u64, PAXOS_SLOTS_RESERVE, paxos_journal_slots(disks[A].journal) / 4);
	KUNIT_EXPECT_EQ(test, slots_left_at(paxos_journal_trim_due),
			2 * reserve + PAXOS_BATCH_RECORDS_MAX - 1);
	KUNIT_EXPECT_EQ(test, slots_left_at(paxos_journal_full), reserve - 1);
	KUNIT_EXPECT_EQ(test, slots_left_at(paxos_journal_low), PAXOS_SLOTS_LOW - 1);
}

static void the_usage_tells_filling_full_and_low_apart(struct kunit *test)
{
	struct paxos_journal *journal;
	struct paxos_usage usage;

	lab_start(test, 3, paxos_bit(A));
	journal = disks[A].journal;
	while (!paxos_journal_filling(journal))
		journal->archive.highest++;
	paxos_journal_usage(journal, &usage);
	KUNIT_EXPECT_TRUE(test, usage.filling && !usage.full && !usage.low);
	while (!paxos_journal_full(journal))
		journal->archive.highest++;
	paxos_journal_usage(journal, &usage);
	KUNIT_EXPECT_TRUE(test, usage.filling && usage.full && !usage.low);
	journal->archive.highest = journal->archive.slots;
	paxos_journal_usage(journal, &usage);
	KUNIT_EXPECT_TRUE(test, usage.filling && usage.full && usage.low);
	journal->archive.highest = 0;
}

static void a_low_journal_trims_only_if_that_frees_enough(struct kunit *test)
{
	struct lab *lab = bulk_start(test, 1, PAXOS_VALUE_MAX);
	struct paxos_journal *journal = disks[A].journal;

	while (paxos_journal_used(journal) < 2 * PAXOS_RING_WORTH)
		bulk_write(lab, BULK_FULL, true);
	KUNIT_EXPECT_TRUE(test, paxos_journal_trim_worthwhile(journal, 1, false));
	journal->taken = journal->ring.size - 3 * PAXOS_BATCH_MAX;
	KUNIT_EXPECT_FALSE(test, paxos_journal_trim_worthwhile(journal, bulk.sent / 4, false));
	KUNIT_EXPECT_TRUE(test, paxos_journal_trim_worthwhile(journal, bulk.sent, false));
	KUNIT_EXPECT_TRUE(test, paxos_journal_trim_worthwhile(journal, 1, true));
	journal->taken += PAXOS_BLOCK_SIZE;
	KUNIT_EXPECT_FALSE(test, paxos_journal_trim_worthwhile(journal, 1, true));
}

static struct kunit_case cases[] = {
	KUNIT_CASE(it_follows_the_bytes),
	KUNIT_CASE(it_follows_the_slots),
	KUNIT_CASE(the_slot_index_has_its_own_reserve),
	KUNIT_CASE(the_usage_tells_filling_full_and_low_apart),
	KUNIT_CASE(a_low_journal_trims_only_if_that_frees_enough),
	{}
};

DISK_SUITE(fullness, cases);
