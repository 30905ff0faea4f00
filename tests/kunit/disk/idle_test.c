// SPDX-License-Identifier: GPL-2.0
/* The test of an idle disk never endangers the superblocks. */
#include "disk.h"

static struct paxos_super *copy_at(u32 i)
{
	return (void *)(disks[A].memory + paxos_super_offset(i, DISK_SIZE));
}

/* The mask of the copy, or an error. */
static int choice(struct kunit *test)
{
	u32 copy;

	return paxos_journal_test_read(disks[A].journal, &copy) ?: (int)copy;
}

static void a_test_leaves_three_copies_intact(struct kunit *test)
{
	u32 crc;

	lab_start(test, 3, paxos_bit(A));
	crc = port_crc(disks[A].memory, DISK_SIZE);
	KUNIT_EXPECT_EQ(test, choice(test), 1);
	copy_at(2)->disk[0] ^= 1;
	KUNIT_EXPECT_EQ(test, choice(test), 4);
	KUNIT_EXPECT_EQ(test, paxos_journal_test_write(disks[A].journal, 4), 0);
	KUNIT_EXPECT_EQ(test, port_crc(disks[A].memory, DISK_SIZE), crc);
	copy_at(1)->disk[0] ^= 1;
	copy_at(3)->disk[0] ^= 1;
	KUNIT_EXPECT_EQ(test, choice(test), -EMEDIUMTYPE);
}

static void a_failed_write_is_repeated_although_a_cache_hides_it(struct kunit *test)
{
	struct paxos_super_claim claims[PAXOS_DISK_CLAIMS] = { { "app" } };
	struct disk *disk = &disks[A];

	lab_start(test, 3, paxos_bit(A));
	disk->medium = malloc(DISK_SIZE);
	disk->supers = 1;
	KUNIT_EXPECT_EQ(test, paxos_journal_test_write(disk->journal, 4), -EIO);
	free(disk->medium);
	disk->medium = NULL;
	disk->off = false;
	KUNIT_EXPECT_EQ(test, paxos_journal_error(disk->journal), 0);
	KUNIT_EXPECT_EQ(test, choice(test), 4);
	KUNIT_EXPECT_EQ(test, paxos_journal_set_claims(disk->journal, claims), 0);
	KUNIT_EXPECT_EQ(test, choice(test), 1);
}

static void a_test_spares_another_start(struct kunit *test)
{
	lab_start(test, 3, paxos_bit(A));
	paxos_super_new_incarnation(copy_at(0), 0x5eed5eed);
	paxos_super_seal(copy_at(0), 0, DISK_SIZE);
	KUNIT_EXPECT_EQ(test, choice(test), -EMEDIUMTYPE);
}

static void a_test_spares_a_partition_table(struct kunit *test)
{
	lab_start(test, 3, paxos_bit(A));
	memcpy(disks[A].memory + 510, "\x55\xaa", 2);
	KUNIT_EXPECT_EQ(test, choice(test), -EMEDIUMTYPE);
}

static struct kunit_case cases[] = {
	KUNIT_CASE(a_test_leaves_three_copies_intact),
	KUNIT_CASE(a_failed_write_is_repeated_although_a_cache_hides_it),
	KUNIT_CASE(a_test_spares_another_start),
	KUNIT_CASE(a_test_spares_a_partition_table),
	{}
};

DISK_SUITE(idle, cases);
