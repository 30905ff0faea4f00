// SPDX-License-Identifier: GPL-2.0
/* Memory: the journal allocates on demand, survives failed allocations, and frees idle memory. */
#include "../../../kmod/pins.h"
#include "disk.h"

#define SLOTS	(2 * PAXOS_INDEX_CHUNK + 100)

static struct lab *with_slots(struct kunit *test, bool reserve)
{
	struct lab *lab = lab_start(test, 3, paxos_bit(A));
	u64 ballot = voter_ballot(lab), slot;

	paxos_journal_free_idle(disks[A].journal, reserve);
	for (slot = 1; slot <= SLOTS; slot++) {
		say_accept(lab, B, A, ballot, slot, "value", slot - 1);
		/* These batches are too large for the small buffer. */
		if (slot % 200 && slot < SLOTS)
			continue;
		paxos_journal_free_idle(disks[A].journal, reserve);
		paxos_journal_free_idle(disks[A].journal, reserve);
		voter_write(lab);
	}
	voter_chosen(lab, ballot, SLOTS);
	return lab;
}

static int read_slot(u64 slot, bool memory)
{
	struct paxos_record record;
	int err;

	allocations_fail = !memory;
	err = paxos_journal_read(disks[A].journal, slot, &record);
	allocations_fail = false;
	paxos_buf_put(record.entry.value.buf);
	return err;
}

static u32 index_chunks(const struct paxos_archive *archive)
{
	u32 count = 0, i;

	for (i = 0; i < archive->slots / PAXOS_INDEX_CHUNK; i++)
		count += !!archive->index[i];
	return count;
}

static void failed_allocations_are_retried(struct kunit *test)
{
	u64 slot;

	with_slots(test, false);
	KUNIT_EXPECT_TRUE(test, disks[A].postponed >= SLOTS / 200);
	KUNIT_EXPECT_EQ(test, read_slot(1, false), -ENOMEM);
	for (slot = 1; slot <= SLOTS; slot++)
		KUNIT_ASSERT_EQ(test, read_slot(slot, true), 0);
}

/* The leak checker notices what a failed attempt leaves behind. */
static void a_log_is_created_whole_or_not_at_all(struct kunit *test)
{
	lab_start(test, 3, paxos_bit(A));
	allocations_fail = true;
	KUNIT_EXPECT_NULL(test, paxos_log_new(disks[A].journal));
	allocations_fail = false;
	arrays_fail = true;
	KUNIT_EXPECT_NULL(test, paxos_log_new(disks[A].journal));
	arrays_fail = false;
}

static void idle_memory_is_freed(struct kunit *test)
{
	struct lab *lab = with_slots(test, false);
	struct paxos_journal *journal = disks[A].journal;

	KUNIT_EXPECT_EQ(test, index_chunks(&journal->archive), 3);
	/* The last slot of the second chunk stays. */
	disk_trim(lab, A, 2 * PAXOS_INDEX_CHUNK - 2);
	voter_write(lab);
	KUNIT_EXPECT_EQ(test, read_slot(SLOTS, true), 0);
	disk_finish_reads();
	paxos_journal_free_idle(journal, false);
	KUNIT_EXPECT_TRUE(test, disk_streams(A));
	paxos_journal_free_idle(journal, false);
	KUNIT_EXPECT_FALSE(test, disk_streams(A) || journal->large.memory);
	KUNIT_EXPECT_EQ(test, index_chunks(&journal->archive), 2);
	KUNIT_EXPECT_EQ(test, read_slot(SLOTS, true), 0);
	KUNIT_EXPECT_EQ(test, read_slot(2 * PAXOS_INDEX_CHUNK - 1, true), 0);

	disk_trim(lab, A, SLOTS);
	voter_write(lab);
	paxos_journal_free_idle(journal, false);
	KUNIT_EXPECT_EQ(test, index_chunks(&journal->archive), 0);
}

static void storage_allocates_in_advance(struct kunit *test)
{
	with_slots(test, true);
	KUNIT_EXPECT_EQ(test, disks[A].postponed, 0);
	KUNIT_EXPECT_EQ(test, read_slot(1, false), 0);
}

static void storage_takes_no_reserves_in_advance(struct kunit *test)
{
	struct paxos_journal *journal;

	lab_start(test, 3, paxos_bit(A));
	journal = disks[A].journal;
	paxos_journal_free_idle(journal, false);
	paxos_journal_free_idle(journal, false);
	memory_is_low = true;
	paxos_journal_free_idle(journal, true);
	memory_is_low = false;
	KUNIT_EXPECT_FALSE(test, disk_streams(A) || journal->large.memory);
	KUNIT_EXPECT_EQ(test, index_chunks(&journal->archive), 0);
	paxos_journal_free_idle(journal, true);
	KUNIT_EXPECT_TRUE(test, disk_streams(A) && journal->large.memory);
	KUNIT_EXPECT_TRUE(test, index_chunks(&journal->archive));
}

/* Read @slot as a learner, while *@shortage is set. */
static int learn(u64 slot, bool storage, bool *shortage)
{
	struct paxos_pins pins = { .storage = storage };
	struct paxos_chosen chosen;
	int err;

	*shortage = true;
	err = paxos_log_learn(disks[A].log, &pins, slot, &chosen);
	*shortage = false;
	paxos_buf_put(chosen.entry.value.buf);
	return err;
}

static void low_memory_refuses_only_disk_reads(struct kunit *test)
{
	with_slots(test, true);
	KUNIT_EXPECT_EQ(test, learn(1, true, &memory_is_low), -ENOMEM);
	KUNIT_EXPECT_EQ(test, learn(SLOTS, true, &memory_is_low), 0);
	KUNIT_EXPECT_EQ(test, learn(SLOTS + 1, true, &memory_is_low), -ENOENT);
	KUNIT_EXPECT_EQ(test, learn(1, true, &memory_is_cached), 0);
	KUNIT_EXPECT_EQ(test, learn(1, false, &memory_is_low), 0);
	KUNIT_EXPECT_EQ(test, current->flags, 0);

	/* A learner in the write path is never refused. */
	current->flags = PF_MEMALLOC;
	KUNIT_EXPECT_EQ(test, learn(1, true, &memory_is_low), 0);
	KUNIT_EXPECT_EQ(test, current->flags, PF_MEMALLOC);
	current->flags = 0;
}

/* Deliver no-ops that have no durable record.  The ballot of each is its slot. */
static void deliver_through(struct paxos_log *log, u64 last)
{
	struct paxos_chosen chosen = { .type = PAXOS_ENTRY_NOOP };

	for (chosen.slot = paxos_log_delivered(log) + 1; chosen.slot <= last; chosen.slot++) {
		chosen.ballot = chosen.slot;
		paxos_log_deliver(log, &chosen, 1);
	}
}

static void a_grown_log_keeps_its_slots_and_holds_more(struct kunit *test)
{
	const u64 first = 3 * PAXOS_LOG_MEMORY, last = first + 7 * PAXOS_LOG_MEMORY;
	struct paxos_chosen chosen;
	struct paxos_log *log;
	u64 slot;

	lab_start(test, 3, paxos_bit(A));
	log = disks[A].log;
	/* These slots wrap around in the small ring, but not in the large one. */
	paxos_log_skip(log, first - 1);
	deliver_through(log, first + 2 * PAXOS_LOG_MEMORY);
	allocations_fail = true;
	KUNIT_EXPECT_EQ(test, paxos_log_grow(log), -ENOMEM);
	allocations_fail = false;
	KUNIT_ASSERT_EQ(test, paxos_log_grow(log), 0);
	deliver_through(log, last);
	for (slot = first; slot <= last; slot++) {
		KUNIT_ASSERT_EQ(test, paxos_log_read(log, slot, false, &chosen), 0);
		KUNIT_ASSERT_EQ(test, chosen.ballot, slot);
	}
}

static struct kunit_case cases[] = {
	KUNIT_CASE(failed_allocations_are_retried),
	KUNIT_CASE(a_log_is_created_whole_or_not_at_all),
	KUNIT_CASE(idle_memory_is_freed),
	KUNIT_CASE(storage_allocates_in_advance),
	KUNIT_CASE(storage_takes_no_reserves_in_advance),
	KUNIT_CASE(low_memory_refuses_only_disk_reads),
	KUNIT_CASE(a_grown_log_keeps_its_slots_and_holds_more),
	{}
};

DISK_SUITE(memory, cases);
