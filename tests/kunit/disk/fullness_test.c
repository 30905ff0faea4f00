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

static struct kunit_case cases[] = {
	KUNIT_CASE(it_follows_the_bytes),
	KUNIT_CASE(it_follows_the_slots),
	{}
};

DISK_SUITE(fullness, cases);
