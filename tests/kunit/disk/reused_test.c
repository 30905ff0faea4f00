// SPDX-License-Identifier: GPL-2.0
/* A disk on which something else has written its signature is not written again. */
#include "disk.h"

static const struct paxos_super_claim claims[PAXOS_DISK_CLAIMS] = { { "app" } };

static void add_partition_table(void)
{
	memcpy(disks[A].memory + 510, "\x55\xaa", 2);
}

static int open_supers(void)
{
	struct netlink_ext_ack extack;
	struct paxos_supers supers = {};
	int err = paxos_supers_open(&supers, &disks[A].journal->device, &extack);

	paxos_supers_close(&supers);
	return err;
}

static void a_start_is_refused(struct kunit *test)
{
	lab_start(test, 3, paxos_bit(A));
	disks[A].memory[510] ^= 1;
	KUNIT_EXPECT_EQ(test, open_supers(), 0);
	add_partition_table();
	KUNIT_EXPECT_EQ(test, open_supers(), -EMEDIUMTYPE);
	KUNIT_EXPECT_TRUE(test, disk_logged("something else may use it"));
}

static void expect_refusal(struct kunit *test, struct paxos_super super, int err, const char *text)
{
	u32 i;

	for (i = 0; i < PAXOS_SUPER_COPIES; i++) {
		paxos_super_seal(&super, i, DISK_SIZE);
		memcpy(disks[A].memory + paxos_super_offset(i, DISK_SIZE), &super, sizeof(super));
	}
	KUNIT_EXPECT_EQ(test, open_supers(), err);
	KUNIT_EXPECT_TRUE(test, disk_logged(text));
}

static void other_refusals_name_their_cause(struct kunit *test)
{
	struct paxos_super super;

	lab_start(test, 3, paxos_bit(A));
	super = *paxos_journal_super(disks[A].journal);
	super.ring_size = 0;
	expect_refusal(test, super, -EUCLEAN, "superblock is inconsistent");
	super.version = cpu_to_le32(PAXOS_LOG_FORMAT + 1);
	expect_refusal(test, super, -EPROTONOSUPPORT, "unsupported disk format version");
	super.magic = 0;
	expect_refusal(test, super, -EMEDIUMTYPE, "device is not formatted");
}

static void a_running_node_stops_before_its_next_update(struct kunit *test)
{
	u32 crc;

	lab_start(test, 3, paxos_bit(A));
	disks[A].memory[510] ^= 1;
	KUNIT_ASSERT_EQ(test, paxos_journal_set_claims(disks[A].journal, claims), 0);
	KUNIT_EXPECT_TRUE(test, paxos_super_valid((void *)disks[A].memory, 0));
	add_partition_table();
	crc = port_crc(disks[A].memory, DISK_SIZE);
	KUNIT_EXPECT_EQ(test, paxos_journal_set_claims(disks[A].journal, claims), -EMEDIUMTYPE);
	KUNIT_EXPECT_EQ(test, paxos_journal_error(disks[A].journal), -EMEDIUMTYPE);
	KUNIT_EXPECT_EQ(test, port_crc(disks[A].memory, DISK_SIZE), crc);
}

static void a_running_node_spares_the_superblocks_of_a_new_format(struct kunit *test)
{
	struct paxos_super *copy;
	u32 crc, i;

	lab_start(test, 3, paxos_bit(A));
	for (i = 0; i < PAXOS_SUPER_COPIES; i++) {
		copy = (void *)(disks[A].memory + paxos_super_offset(i, DISK_SIZE));
		copy->disk[15] ^= 1;
		paxos_super_seal(copy, i, DISK_SIZE);
	}
	crc = port_crc(disks[A].memory, DISK_SIZE);
	KUNIT_EXPECT_EQ(test, paxos_journal_set_claims(disks[A].journal, claims), -EMEDIUMTYPE);
	KUNIT_EXPECT_EQ(test, port_crc(disks[A].memory, DISK_SIZE), crc);
}

static void a_resumed_host_stops_at_once(struct kunit *test)
{
	lab_start(test, 3, paxos_bit(A));
	add_partition_table();
	paxos_journal_check_resume(disks[A].journal);
	KUNIT_EXPECT_TRUE(test, disk_logged("something else has written its signature"));
	KUNIT_EXPECT_EQ(test, paxos_journal_error(disks[A].journal), -EMEDIUMTYPE);
}

static void a_valid_copy_holds_no_signature(struct kunit *test)
{
	struct paxos_super *copy;

	lab_start(test, 3, paxos_bit(A));
	copy = (void *)disks[A].memory;
	memcpy((u8 *)copy + 4086, "SWAPSPACE2", 10);
	paxos_super_seal(copy, 0, DISK_SIZE);
	KUNIT_EXPECT_EQ(test, open_supers(), 0);
}

static struct kunit_case cases[] = {
	KUNIT_CASE(a_start_is_refused),
	KUNIT_CASE(other_refusals_name_their_cause),
	KUNIT_CASE(a_running_node_stops_before_its_next_update),
	KUNIT_CASE(a_running_node_spares_the_superblocks_of_a_new_format),
	KUNIT_CASE(a_resumed_host_stops_at_once),
	KUNIT_CASE(a_valid_copy_holds_no_signature),
	{}
};

DISK_SUITE(reused, cases);
