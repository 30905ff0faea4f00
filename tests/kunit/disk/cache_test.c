// SPDX-License-Identifier: GPL-2.0
/* A disk behind a cache in which a failed write stays readable, like a loop device. */
#include "disk.h"

static struct lab *start(struct kunit *test)
{
	struct lab *lab = bulk_start(test, PAXOS_FORMAT_LARGE, PAXOS_VALUE_MAX);

	disks[A].medium = memcpy(malloc(DISK_SIZE), disks[A].memory, DISK_SIZE);
	bulk_write(lab, 2, true);
	return lab;
}

static void drop_cache(struct lab *lab)
{
	memcpy(disks[A].memory, disks[A].medium, DISK_SIZE);
}

static bool all_is_durable(void)
{
	return !memcmp(disks[A].memory, disks[A].medium, DISK_SIZE);
}

static void fail_batch(struct lab *lab, u32 torn)
{
	disks[A].batches = 1;
	disks[A].torn = torn;
	bulk_write(lab, BULK_FULL, true);
}

static void fail_start(struct lab *lab)
{
	disks[A].may_fail = true;
	lab_restart(lab, A);
	disks[A].may_fail = false;
	KUNIT_ASSERT_EQ(lab->test, disks[A].start_error, -EIO);
}

/* Restart, acknowledge all that was replayed and one more value, and lose the cache. */
static void expect_recovery(struct lab *lab)
{
	bulk_restart(lab);
	KUNIT_ASSERT_TRUE(lab->test, all_is_durable());
	bulk.sent = max(bulk.sent, disks[A].journal->archive.highest);
	bulk_write(lab, 1, true);
	drop_cache(lab);
	bulk_restart(lab);
}

static void a_failed_batch_becomes_durable(struct kunit *test)
{
	struct lab *lab = start(test);

	fail_batch(lab, 0);
	expect_recovery(lab);
	bulk_grow(lab);
	fail_batch(lab, 0xff);
	KUNIT_ASSERT_LT(test, PAXOS_BATCH_MAX, bulk.bytes);
	expect_recovery(lab);
}

static void a_low_journal_is_rewritten_too(struct kunit *test)
{
	struct lab *lab = start(test);

	while (!paxos_journal_low(disks[A].journal)) {
		lab_write_begin(lab, A);
		lab->node[A].written = lab->node[A].writing;
	}
	disks[A].batches = 1;
	lab_write_begin(lab, A);
	KUNIT_ASSERT_TRUE(test, !all_is_durable());
	bulk_restart(lab);
	KUNIT_EXPECT_TRUE(test, all_is_durable());
}

/* Each of the three writes to the ring, after a good or failed batch, with or without a reboot. */
static void a_torn_start_loses_nothing(struct kunit *test)
{
	struct lab *lab = start(test);
	u32 i;

	for (i = 0; i < 12; i++) {
		bulk_write(lab, BULK_FULL, true);
		if (i & 1)
			fail_batch(lab, 0x0f0f);
		disks[A].batches = 1 + i / 4;
		disks[A].torn = 0x33333333;
		fail_start(lab);
		if (i & 2)
			drop_cache(lab);
		expect_recovery(lab);
		bulk_trim(lab);
	}
}

static void a_failed_erasure_is_repeated(struct kunit *test)
{
	struct lab *lab = start(test);

	fail_batch(lab, 0xff);
	drop_cache(lab);
	disks[A].batches = 1;
	disks[A].torn = 0;
	fail_start(lab);
	expect_recovery(lab);
}

static void a_batch_that_vanishes_during_the_start_is_no_loss(struct kunit *test)
{
	struct lab *lab = start(test);

	fail_batch(lab, 0xff);
	disks[A].meanwhile = drop_cache;
	fail_start(lab);
	expect_recovery(lab);
}

static void a_misread_block_is_not_written_back(struct kunit *test)
{
	struct lab *lab = start(test);
	u64 at = bulk.address + 2 * PAXOS_BLOCK_SIZE;
	u8 intact = disks[A].memory[at]++;

	lab_restart(lab, A);
	KUNIT_EXPECT_EQ(test, disks[A].medium[at], intact);
}

static void the_rewritten_batch_gets_parity(struct kunit *test)
{
	struct lab *lab = start(test);

	fail_batch(lab, 0);
	bulk.acknowledged = bulk.sent;
	bulk_restart(lab);
	memset(disks[A].medium + bulk.address + PAXOS_BLOCK_SIZE, 0, PAXOS_BLOCK_SIZE);
	drop_cache(lab);
	bulk_restart(lab);
}

/* Change the claims, and tear the write of superblock copy @copy after its first sector. */
static void fail_update(struct lab *lab, u32 copy)
{
	static struct paxos_super_claim claims[PAXOS_DISK_CLAIMS] = { { "app" } };

	claims[0].slot = cpu_to_le64(le64_to_cpu(claims[0].slot) + 1);
	disks[A].supers = copy + 1;
	disks[A].torn = 1;
	KUNIT_ASSERT_EQ(lab->test, paxos_journal_set_claims(disks[A].journal, claims), -EIO);
	KUNIT_ASSERT_TRUE(lab->test, !all_is_durable());
}

static void superblocks_are_durable_before_the_ring_is_written(struct kunit *test)
{
	struct lab *lab = start(test);

	fail_update(lab, 0);
	disks[A].batches = 1;
	disks[A].torn = ~0u;
	fail_start(lab);
	KUNIT_EXPECT_TRUE(test, all_is_durable());
}

static void two_copies_are_never_torn(struct kunit *test)
{
	struct lab *lab = start(test);
	u32 i;

	for (i = 0; i < PAXOS_SUPER_COPIES * 2 * PAXOS_SUPER_COPIES; i++) {
		fail_update(lab, i % PAXOS_SUPER_COPIES);
		disks[A].supers = 1 + i / PAXOS_SUPER_COPIES;
		fail_start(lab);
		drop_cache(lab);
		bulk_restart(lab);
	}
}

/* A power cut may destroy the copy that is being written, and two invalid copies are refused. */
static void an_invalid_copy_is_repaired_first(struct kunit *test)
{
	struct lab *lab = start(test);
	u64 at;
	u32 i;

	for (i = 0; i < PAXOS_SUPER_COPIES; i++) {
		at = paxos_super_offset(i, DISK_SIZE);
		memset(disks[A].medium + at, 0, PAXOS_SECTOR_SIZE);
		drop_cache(lab);
		disks[A].supers = 1;
		disks[A].torn = ~0u;
		fail_start(lab);
		KUNIT_EXPECT_TRUE(test, paxos_super_valid((void *)(disks[A].medium + at), at));
		bulk_restart(lab);
	}
}

static struct kunit_case cases[] = {
	KUNIT_CASE(a_failed_batch_becomes_durable),
	KUNIT_CASE(a_low_journal_is_rewritten_too),
	KUNIT_CASE(a_torn_start_loses_nothing),
	KUNIT_CASE(a_failed_erasure_is_repeated),
	KUNIT_CASE(a_batch_that_vanishes_during_the_start_is_no_loss),
	KUNIT_CASE(a_misread_block_is_not_written_back),
	KUNIT_CASE(the_rewritten_batch_gets_parity),
	KUNIT_CASE(superblocks_are_durable_before_the_ring_is_written),
	KUNIT_CASE(two_copies_are_never_torn),
	KUNIT_CASE(an_invalid_copy_is_repaired_first),
	{}
};

DISK_SUITE(cache, cases);
