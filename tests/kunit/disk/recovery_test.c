// SPDX-License-Identifier: GPL-2.0
/* Recovery: what it reports, and the estimate of the journal's length behind its progress. */
#include "disk.h"

/* device.c fakes the read-ahead for the other suites.  These cases read no window. */
#define paxos_ahead_open		real_open
#define paxos_ahead_close		real_close
#define paxos_ahead_window		real_window
#define paxos_ahead_measure		real_measure
#define PAGE_SIZE			4096
#define kmalloc(size, gfp)		malloc(size)
#define kvmalloc_array(n, size, gfp)	calloc(n, size)
#define vmap(...)			malloc(1)
#define vunmap(memory)			free(memory)
#define div_u64_rem(a, b, rest)		(*(rest) = (a) % (b))
#include "../../../kmod/disk/ahead.c"

static void the_estimate_is_at_most_one_batch_too_high(struct kunit *test)
{
	struct lab *lab = bulk_start(test, 1, PAXOS_VALUE_MAX);
	struct paxos_journal *journal = disks[A].journal;
	struct paxos_ahead ahead;
	u64 excess;

	/* After a trim, the journal has older batches before it, and wraps around. */
	while (paxos_journal_position(journal) < journal->ring.size + SZ_1M) {
		bulk_write(lab, BULK_FULL, true);
		excess = real_measure(&journal->device, &journal->ring, &journal->supers.now,
				      journal->small) - paxos_journal_used(journal);
		KUNIT_ASSERT_LT(test, excess, PAXOS_BATCH_MAX + 1);
		if (paxos_journal_filling(journal))
			bulk_trim(lab);
	}
	/* The sanitizer reports what this leaks. */
	KUNIT_EXPECT_EQ(test, real_open(&ahead, &journal->device, &journal->ring, 0), 0);
	real_close(&ahead);
}

static void a_start_reports_only_the_damage_that_it_finds(struct kunit *test)
{
	struct lab *lab = bulk_start(test, 1, 5000);

	bulk_write(lab, 3, true);
	disks[A].batches = 1;
	disks[A].torn = 1;
	bulk_write(lab, 1, true);
	bulk_restart(lab);
	KUNIT_EXPECT_TRUE(test, disk_logged("torn batch"));
	bulk_restart(lab);
	KUNIT_EXPECT_FALSE(test, disk_logged("torn batch"));
	bulk_restart(lab);
	KUNIT_EXPECT_TRUE(test, disk_logged(" records, 3 slots, "));
	bulk_restart(lab);
	KUNIT_EXPECT_FALSE(test, disk_logged("repair"));
	disks[A].memory[paxos_super_offset(1, DISK_SIZE) + 700] ^= 1;
	bulk_restart(lab);
	KUNIT_EXPECT_TRUE(test, disk_logged("repairing superblock copies (mask 0x2)"));
}

static struct kunit_case cases[] = {
	KUNIT_CASE(the_estimate_is_at_most_one_batch_too_high),
	KUNIT_CASE(a_start_reports_only_the_damage_that_it_finds),
	{}
};

DISK_SUITE(recovery, cases);
