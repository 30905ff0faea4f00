// SPDX-License-Identifier: GPL-2.0
/* Bulk load for the tests of large batches and of readers: A accepts values of a given length. */
#include "disk.h"

struct bulk bulk;

static const char *value_of(u64 slot)
{
	static char text[PAXOS_VALUE_MAX + 1];

	memset(text, 'a' + slot % 26, bulk.length);
	text[snprintf(text, bulk.length, "%llu", (unsigned long long)slot)] = ' ';
	text[bulk.length] = 0;
	return text;
}

/* Start A on a disk of version @format that takes 20 ms for each batch. */
struct lab *bulk_start(struct kunit *test, u32 format, u32 length)
{
	struct lab *lab = lab_start(test, 3, paxos_bit(A));

	bulk = (struct bulk) { .ballot = voter_ballot(lab), .length = length };
	disks[A].latency_us = 20000;
	KUNIT_ASSERT_EQ(test, paxos_journal_set_format(disks[A].journal, format), 0);
	return lab;
}

/* Add at most @count values to the batch, which are chosen if @chosen is set. */
void bulk_accept(struct lab *lab, u32 count, bool chosen)
{
	const struct paxos_batch *batch = lab->node[A].batch;

	for (; count && paxos_batch_has_room(batch, 32, bulk.length + 1024); count--) {
		bulk.sent++;
		say_accept(lab, B, A, bulk.ballot, bulk.sent, value_of(bulk.sent),
			   chosen ? bulk.sent - 1 : 0);
	}
}

/* Like bulk_accept(), and write the batch. */
void bulk_write(struct lab *lab, u32 count, bool chosen)
{
	bulk.address = disks[A].journal->address;
	bulk_accept(lab, count, chosen);
	voter_write(lab);
	bulk.bytes = disks[A].journal->flight.bytes;
	if (!disks[A].off)
		bulk.acknowledged = bulk.sent;
}

/* Write full batches until one of them is about as large as any can be. */
void bulk_grow(struct lab *lab)
{
	u32 i;

	for (i = 0; i < 4; i++)
		bulk_write(lab, BULK_FULL, true);
	KUNIT_ASSERT_LT(lab->test, PAXOS_LARGE_BATCH_MAX - 2 * PAXOS_VALUE_MAX, bulk.bytes);
}

void bulk_expect(struct lab *lab, u64 from, u64 through)
{
	struct paxos_record record;

	for (; from <= through; from++) {
		KUNIT_ASSERT_EQ(lab->test, paxos_journal_read(disks[A].journal, from, &record), 0);
		KUNIT_ASSERT_EQ(lab->test, record.entry.value.length, bulk.length);
		KUNIT_EXPECT_EQ(lab->test,
				memcmp(record.entry.value.data, value_of(from), bulk.length), 0);
		paxos_buf_put(record.entry.value.buf);
	}
}

/* Restart A, and check that it has every value that it acknowledged. */
void bulk_restart(struct lab *lab)
{
	lab_boot(lab, A);
	bulk_expect(lab, paxos_journal_trimmed(disks[A].journal) + 1, bulk.acknowledged);
	bulk.sent = bulk.acknowledged;
}

/* Trim through the last chosen slot. */
void bulk_trim(struct lab *lab)
{
	voter_chosen(lab, bulk.ballot, bulk.sent);
	disk_trim(lab, A, bulk.sent);
	voter_write(lab);
	KUNIT_ASSERT_EQ(lab->test, paxos_journal_trimmed(disks[A].journal), bulk.sent);
}
