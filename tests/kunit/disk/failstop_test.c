// SPDX-License-Identifier: GPL-2.0
/* After a failed update of the superblocks, or with stale state, the journal writes nothing. */
#include "disk.h"

static const struct paxos_super_claim claims[PAXOS_DISK_CLAIMS] = { { "app" } };

static struct lab *start_with_values(struct kunit *test, u32 format)
{
	struct lab *lab = bulk_start(test, format, PAXOS_VALUE_MAX);

	disks[A].late = true;
	bulk_write(lab, BULK_FULL, true);
	return lab;
}

/* The write of the second copy is torn, and fails. */
static void fail_next_update(void)
{
	disks[A].medium = memcpy(malloc(DISK_SIZE), disks[A].memory, DISK_SIZE);
	disks[A].supers = 2;
	disks[A].torn = 1;
}

/* The disk works again, but only a restart may use it.  No acknowledged value is lost. */
static void expect_stopped(struct lab *lab, int err)
{
	u32 crc = port_crc(disks[A].memory, DISK_SIZE);
	struct paxos_journal *journal = disks[A].journal;
	struct paxos_hard_state state = {};

	disks[A].off = false;
	KUNIT_EXPECT_EQ(lab->test, paxos_journal_error(journal), err);
	bulk_accept(lab, 1, false);
	KUNIT_ASSERT_TRUE(lab->test, !paxos_journal_prepare(journal, lab->node[A].batch, &state));
	disk_logged(NULL);
	KUNIT_EXPECT_EQ(lab->test, paxos_journal_set_claims(journal, claims), err);
	KUNIT_EXPECT_TRUE(lab->test, disk_logged(NULL));
	KUNIT_EXPECT_EQ(lab->test, port_crc(disks[A].memory, DISK_SIZE), crc);
	if (disks[A].medium)
		memcpy(disks[A].memory, disks[A].medium, DISK_SIZE);
	bulk_restart(lab);
}

static void a_failed_trim_frees_nothing(struct kunit *test)
{
	struct lab *lab = start_with_values(test, PAXOS_DISK_VERSION);
	u64 left;

	voter_chosen(lab, bulk.ballot, bulk.sent);
	disk_trim(lab, A, bulk.sent - 1);
	voter_write(lab);
	left = disk_left(A);
	fail_next_update();
	KUNIT_EXPECT_EQ(test, paxos_journal_trim(disks[A].journal, bulk.sent - 1), -EIO);
	KUNIT_EXPECT_EQ(test, disk_left(A), left);
	bulk_expect(lab, 1, bulk.sent);
	expect_stopped(lab, -EIO);
}

static void a_failed_upgrade_keeps_the_format(struct kunit *test)
{
	struct lab *lab = start_with_values(test, PAXOS_DISK_VERSION);

	fail_next_update();
	KUNIT_EXPECT_EQ(test, paxos_journal_set_format(disks[A].journal, PAXOS_FORMAT_LARGE), -EIO);
	KUNIT_EXPECT_FALSE(test, paxos_journal_has_format(disks[A].journal, PAXOS_FORMAT_LARGE));
	expect_stopped(lab, -EIO);
}

static void a_failed_update_allows_no_large_batch(struct kunit *test)
{
	struct lab *lab = start_with_values(test, PAXOS_FORMAT_LARGE);

	fail_next_update();
	KUNIT_EXPECT_EQ(test, paxos_journal_allow_large(disks[A].journal), -EIO);
	KUNIT_EXPECT_FALSE(test, disks[A].journal->ring.large);
	expect_stopped(lab, -EIO);
}

static void unrecorded_applications_stop_the_node(struct kunit *test)
{
	struct lab *lab = start_with_values(test, PAXOS_DISK_VERSION);

	fail_next_update();
	KUNIT_EXPECT_EQ(test, paxos_journal_set_applications(disks[A].journal, 1), -EIO);
	expect_stopped(lab, -EIO);
}

static void an_unrecorded_loss_of_state_stops_the_node(struct kunit *test)
{
	start_with_values(test, PAXOS_DISK_VERSION);
	fail_next_update();
	KUNIT_EXPECT_EQ(test, paxos_journal_forget(disks[A].journal), -EIO);
	KUNIT_EXPECT_EQ(test, paxos_journal_error(disks[A].journal), -EIO);
}

static void a_restored_snapshot_stops_the_node(struct kunit *test)
{
	struct lab *lab = start_with_values(test, PAXOS_DISK_VERSION);

	paxos_journal_disown(disks[A].journal);
	expect_stopped(lab, -ESTALE);
}

static void a_start_during_sleep_stops_the_node(struct kunit *test)
{
	struct lab *lab = start_with_values(test, PAXOS_DISK_VERSION);
	struct paxos_journal *journal = disks[A].journal;
	struct paxos_supers other = {};

	paxos_journal_check_resume(journal);
	KUNIT_ASSERT_EQ(test, paxos_journal_error(journal), 0);
	KUNIT_ASSERT_EQ(test, paxos_supers_open(&other, &journal->device, NULL), 0);
	paxos_super_new_incarnation(paxos_supers_draft(&other), 99);
	KUNIT_EXPECT_EQ(test, paxos_supers_commit(&other), 0);
	paxos_supers_close(&other);
	paxos_journal_check_resume(journal);
	KUNIT_EXPECT_TRUE(test, disk_logged("started from this device while this host slept"));
	expect_stopped(lab, -ESTALE);
}

static void count_wakeup(void *count)
{
	++*(u32 *)count;
}

static void a_prepared_batch_is_not_written_after_a_restore(struct kunit *test)
{
	struct lab *lab = bulk_start(test, 1, 100);
	struct paxos_journal *journal = disks[A].journal;
	u64 durable = paxos_journal_durable(journal);
	struct paxos_hard_state state = {};

	KUNIT_ASSERT_TRUE(test, paxos_journal_prepare(journal, lab->node[A].batch, &state));
	KUNIT_EXPECT_EQ(test, paxos_journal_write_age_us(journal, disk_now_us + 7), 7);
	paxos_journal_disown(journal);
	paxos_journal_submit(journal);
	KUNIT_EXPECT_FALSE(test, paxos_journal_busy(journal));
	KUNIT_EXPECT_EQ(test, paxos_journal_write_age_us(journal, disk_now_us + 7), 0);
	KUNIT_EXPECT_EQ(test, paxos_journal_durable(journal), durable);
}

/* Each write and each change of the format or the error wakes the engine. */
static void the_last_free_batch_is_used_and_then_the_journal_fails(struct kunit *test)
{
	struct lab *lab = bulk_start(test, 1, 100);
	struct paxos_journal *journal = disks[A].journal;
	struct paxos_hard_state state = {};
	u32 wakeups = 0;

	paxos_journal_on_complete(journal, count_wakeup, &wakeups);
	KUNIT_EXPECT_EQ(test, paxos_journal_set_format(journal, PAXOS_FORMAT_LARGE), 0);
	journal->taken = journal->freed + journal->ring.size - PAXOS_BATCH_MAX;
	KUNIT_ASSERT_TRUE(test, paxos_journal_prepare(journal, lab->node[A].batch, &state));
	paxos_journal_submit(journal);
	KUNIT_EXPECT_FALSE(test, paxos_journal_prepare(journal, lab->node[A].batch, &state));
	KUNIT_EXPECT_EQ(test, paxos_journal_error(journal), -ENOSPC);
	KUNIT_EXPECT_TRUE(test, disk_logged("disk: the journal is full: error -28"));
	KUNIT_EXPECT_EQ(test, wakeups, 3);

	journal->error = 0;
	journal->taken = journal->freed + journal->ring.size - PAXOS_BATCH_MAX;
	paxos_journal_fail(journal, -ENOSPC);
	KUNIT_EXPECT_TRUE(test, disk_logged("the storage is out of space"));
	KUNIT_EXPECT_EQ(test, wakeups, 4);
}

static void messages_hold_no_control_character_of_the_path(struct kunit *test)
{
	static const char path[] = "a\n\x1f ~\x7f\xc2\x80\xc2\x9f\xc2\xa0\xc3\x80";
	struct paxos_journal *journal = paxos_journal_take(A, path, NULL);

	paxos_journal_fail(journal, -EIO);
	KUNIT_EXPECT_TRUE(test, disk_logged("a?? ~?????\xc2\xa0\xc3\x80: journal write failed"));
	KUNIT_EXPECT_EQ(test, strcmp(paxos_journal_path(journal), path), 0);
	paxos_journal_close(journal);
}

static struct kunit_case cases[] = {
	KUNIT_CASE(a_failed_trim_frees_nothing),
	KUNIT_CASE(a_failed_upgrade_keeps_the_format),
	KUNIT_CASE(a_failed_update_allows_no_large_batch),
	KUNIT_CASE(unrecorded_applications_stop_the_node),
	KUNIT_CASE(an_unrecorded_loss_of_state_stops_the_node),
	KUNIT_CASE(a_restored_snapshot_stops_the_node),
	KUNIT_CASE(a_start_during_sleep_stops_the_node),
	KUNIT_CASE(a_prepared_batch_is_not_written_after_a_restore),
	KUNIT_CASE(the_last_free_batch_is_used_and_then_the_journal_fails),
	KUNIT_CASE(messages_hold_no_control_character_of_the_path),
	{}
};

DISK_SUITE(failstop, cases);
