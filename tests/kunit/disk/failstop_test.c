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
	KUNIT_EXPECT_EQ(lab->test, paxos_journal_set_claims(journal, claims), err);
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
	expect_stopped(lab, -ESTALE);
}

static struct kunit_case cases[] = {
	KUNIT_CASE(a_failed_trim_frees_nothing),
	KUNIT_CASE(a_failed_upgrade_keeps_the_format),
	KUNIT_CASE(a_failed_update_allows_no_large_batch),
	KUNIT_CASE(unrecorded_applications_stop_the_node),
	KUNIT_CASE(an_unrecorded_loss_of_state_stops_the_node),
	KUNIT_CASE(a_restored_snapshot_stops_the_node),
	KUNIT_CASE(a_start_during_sleep_stops_the_node),
	{}
};

DISK_SUITE(failstop, cases);
