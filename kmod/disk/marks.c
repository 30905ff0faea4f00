// SPDX-License-Identifier: GPL-2.0
/*
 * Marks are the positions in the ring where replay could begin.  This file maintains them,
 * and advances the start of the journal.
 *
 * After a trim through slot T, replay needs the journal from the first batch that holds a record of
 * a slot above T.  Records that a renewal has rewritten (core/snapshot/renew.c) do not count.
 * Marks locate the first needed batch without reading the ring.  The ring is divided into
 * intervals, and the first batch of each interval is marked with the highest slot recorded before
 * it.  Only a prefix of the journal is ever dropped, so replay from a marked batch sees either all
 * records of a slot or none that matters.
 *
 * The other state that a startup needs survives the trim.  Every batch holds the promise and the
 * highest ballot used.  The TABLE batch, which is kept, holds the membership and deduplication
 * state through T.  The confirmed disks are written to the superblock along with the new start.
 *
 * Replay and the write completion handler, which runs in any context, set marks under the marks'
 * spinlock.  One work item at a time writes the superblocks: first the one that starts the group,
 * then the superblock work item (engine/diskwork.c).  The engine thread also reads the marks.
 */
#define pr_fmt(fmt) "paxos: " fmt

#include <linux/math64.h>
#include <linux/mm.h>
#include <linux/printk.h>
#include <linux/spinlock.h>

#include "private.h"

/* The maximum number of mark intervals in a ring, and the minimum size of an interval. */
#define INTERVALS_MAX	16384u
#define INTERVAL_MIN	(64u << 10)	/* bytes */

int paxos_marks_open(struct paxos_journal *journal)
{
	struct paxos_marks *marks = &journal->marks;
	u64 size = journal->ring.size;

	spin_lock_init(&marks->lock);
	/* The ring is smaller than 16 TiB, so the interval fits in 32 bits. */
	marks->interval = max_t(u64, INTERVAL_MIN, div_u64(size, INTERVALS_MAX) + 1);
	marks->count = div_u64(size - 1, marks->interval) + 1;
	marks->last = marks->count;
	marks->mark = kvcalloc(marks->count, sizeof(*marks->mark), GFP_KERNEL);
	marks->confirmed = journal->supers.now;
	marks->super_table = le64_to_cpu(journal->supers.now.table_offset);
	return marks->mark ? 0 : -ENOMEM;
}

void paxos_marks_close(struct paxos_journal *journal)
{
	kvfree(journal->marks.mark);
}

/*
 * Record that batch @sequence at @address is durable.  Replay needs no slot above @before from
 * the earlier batches.  Calls must be in journal order.  Any context.
 */
void paxos_marks_batch(struct paxos_journal *journal, u64 sequence, u64 address, u64 before)
{
	struct paxos_marks *marks = &journal->marks;
	u32 at = div_u64(address - journal->ring.offset, marks->interval);
	unsigned long flags;

	/* One mark per interval is enough, unless replay needs no batch before this one. */
	if (at == marks->last && !(journal->flight.holds_table && before <= journal->flight.table))
		return;
	marks->last = at;
	spin_lock_irqsave(&marks->lock, flags);
	marks->mark[at] = (struct paxos_mark) {
		.sequence = sequence, .address = address, .before = before,
		.value_bytes = journal->values_taken,
	};
	spin_unlock_irqrestore(&marks->lock, flags);
}

/* Record that batch @sequence at @address holds the table at @slot.  Any context. */
void paxos_marks_table(struct paxos_journal *journal, u64 sequence, u64 address, u64 slot)
{
	struct paxos_marks *marks = &journal->marks;
	unsigned long flags;

	spin_lock_irqsave(&marks->lock, flags);
	marks->table = (struct paxos_mark) {
		.sequence = sequence, .address = address, .before = slot,
	};
	spin_unlock_irqrestore(&marks->lock, flags);
}

/* Save the disk confirmations in @record for the next commit_start(). */
void paxos_marks_note(struct paxos_journal *journal, const struct paxos_record *record)
{
	unsigned long flags;

	spin_lock_irqsave(&journal->marks.lock, flags);
	paxos_super_note(&journal->marks.confirmed, record);
	spin_unlock_irqrestore(&journal->marks.lock, flags);
}

/*
 * Find the newest marked batch at which replay could begin, given the TABLE batch @table.  Return
 * false if there is none after the current start.
 */
static bool find_start(struct paxos_journal *journal, const struct paxos_mark *table,
		       struct paxos_mark *start)
{
	struct paxos_marks *marks = &journal->marks;
	struct paxos_mark mark;
	u32 i;

	*start = (struct paxos_mark) {
		.sequence = le64_to_cpu(READ_ONCE(journal->supers.now.start_sequence)),
		.value_bytes = READ_ONCE(journal->values_freed),
	};
	for (i = 0; i < marks->count; i++) {
		spin_lock_irq(&marks->lock);
		mark = marks->mark[i];
		spin_unlock_irq(&marks->lock);
		/* Replay must not begin after the TABLE batch. */
		if (mark.sequence > start->sequence && mark.sequence <= table->sequence &&
		    mark.before <= table->before)
			*start = mark;
	}
	return start->address;
}

bool paxos_journal_trim_worthwhile(struct paxos_journal *journal, u64 slot, bool all)
{
	struct paxos_mark table = { .sequence = U64_MAX, .before = slot }, start;
	u64 used = paxos_journal_used(journal);

	return !paxos_ring_low(&journal->ring, used) ||
	       /*
		* Undecided slots may keep a complete trim from freeing space.  Allow it anyway,
		* because a renewal (core/snapshot/renew.c) then follows.
		*/
	       (all && journal->ring.size - used >= 3 * PAXOS_BATCH_MAX) ||
	       (find_start(journal, &table, &start) &&
		paxos_ring_distance(&journal->ring,
				    le64_to_cpu(READ_ONCE(journal->supers.now.start_offset)),
				    start.address) >= PAXOS_RING_WORTH);
}

/* The lowest trim point that is known to free @bytes, or else the highest slot in the ring. */
u64 paxos_journal_trim_point(struct paxos_journal *journal, u64 bytes)
{
	u64 start = le64_to_cpu(READ_ONCE(journal->supers.now.start_offset));
	u64 sequence = le64_to_cpu(READ_ONCE(journal->supers.now.start_sequence));
	u64 used = paxos_journal_used(journal), distance, offset;
	const struct paxos_ring *ring = &journal->ring;
	struct paxos_marks *marks = &journal->marks;
	struct paxos_mark mark;
	unsigned long flags;

	for (distance = bytes; distance < used; distance += marks->interval) {
		offset = start - ring->offset + distance;
		spin_lock_irqsave(&marks->lock, flags);
		mark = marks->mark[div_u64(offset < ring->size ? offset : offset - ring->size,
					   marks->interval)];
		spin_unlock_irqrestore(&marks->lock, flags);
		if (mark.sequence > sequence &&
		    paxos_ring_distance(ring, start, mark.address) >= bytes)
			return mark.before;
	}
	return READ_ONCE(journal->archive.highest);
}

/* The newest trim point whose space is free.  Later reads of the used space include that. */
u64 paxos_journal_freed_through(const struct paxos_journal *journal)
{
	/* Pairs with commit_start(). */
	return smp_load_acquire(&journal->marks.freed_through);
}

/* The newest TABLE batch that is durable. */
static struct paxos_mark newest_table(struct paxos_journal *journal)
{
	struct paxos_mark table;

	spin_lock_irq(&journal->marks.lock);
	table = journal->marks.table;
	spin_unlock_irq(&journal->marks.lock);
	return table;
}

/**
 * paxos_journal_renew_due() - check whether renewing the journal would be worthwhile
 * @journal: replayed journal
 *
 * The core also requires that no slot could be trimmed, or that space is scarce.
 *
 * Return: true if at least PAXOS_RING_RENEW bytes are used, the superblock already refers to the
 * newest table, and another table would fit.
 */
bool paxos_journal_renew_due(struct paxos_journal *journal)
{
	/* Pairs with commit_start(). */
	u64 super_table = smp_load_acquire(&journal->marks.super_table);
	struct paxos_mark table = newest_table(journal);
	u64 used = paxos_journal_used(journal);

	return table.sequence && table.address == super_table && used >= PAXOS_RING_RENEW &&
	       journal->ring.size - used >= 2 * PAXOS_BATCH_MAX;
}

/*
 * Set the draft superblock's table to @table and its replay start to the newest usable mark.
 * Then commit the draft, and free the space before that start.
 */
static int commit_start(struct paxos_journal *journal, const struct paxos_mark *table)
{
	u64 from = le64_to_cpu(journal->supers.now.start_offset);
	struct paxos_super *draft = &journal->supers.draft;
	struct paxos_mark start;
	int err;

	if (!find_start(journal, table, &start)) {
		start.address = le64_to_cpu(draft->start_offset);
		start.sequence = le64_to_cpu(draft->start_sequence);
	}
	spin_lock_irq(&journal->marks.lock);
	paxos_super_merge_noted(draft, &journal->marks.confirmed);
	spin_unlock_irq(&journal->marks.lock);
	paxos_super_trim(draft, table->before, table->address, start.address, start.sequence);
	err = paxos_supers_commit(&journal->supers);
	if (err)
		return err;

	/* Free nothing before the commit, because the old superblock still needs that data. */
	paxos_archive_trim(journal, table->before);
	/* Pairs with paxos_archive_oldest(): a reader that rejects a batch also sees the trim. */
	smp_store_release(&journal->archive.start_sequence, start.sequence);
	/* Pairs with paxos_journal_used() and paxos_stream_load(). */
	smp_store_release(&journal->freed,
			  journal->freed + paxos_ring_distance(&journal->ring, from,
							       start.address));
	/* Pairs with paxos_journal_value_bytes(). */
	smp_store_release(&journal->values_freed, start.value_bytes);
	/* Pairs with paxos_journal_freed_through(). */
	smp_store_release(&journal->marks.freed_through, table->before);
	/* Pairs with paxos_journal_renew_due(): free the space before publishing the table. */
	smp_store_release(&journal->marks.super_table, table->address);
	return 0;
}

/**
 * paxos_journal_begin() - begin a new incarnation
 * @journal: journal that was replayed without error
 * @nonce: the session of the new incarnation
 *
 * Also advances the start of the next replay as far as the trim point allows.  Restarts and
 * elections in an idle group use space without adding slots, so no trim would reclaim that space.
 * Sleeps.
 *
 * Return: 0 when the incarnation is durable in all copies, or a negative error, in which case the
 * node must not start.
 */
int paxos_journal_begin(struct paxos_journal *journal, u64 nonce)
{
	struct paxos_super *draft = paxos_supers_draft(&journal->supers);
	struct paxos_mark table = newest_table(journal);
	int err;

	paxos_super_new_incarnation(draft, nonce);
	/*
	 * In two cases the start must not advance, so pass the superblock's table with sequence 0,
	 * for which find_start() finds no mark.  Without a trim point the whole journal is needed,
	 * because the peers' last reported state is rewritten only after a table.  If the newest
	 * table is above the trim point, the core reports it once it runs, and paxos_journal_trim()
	 * then advances the start.
	 */
	if (!draft->trim || table.before != le64_to_cpu(draft->trim))
		table = (struct paxos_mark) {
			.before = le64_to_cpu(draft->trim),
			.address = le64_to_cpu(draft->table_offset),
		};
	err = commit_start(journal, &table);
	if (err)
		pr_err("%s: cannot write the superblocks: error %d\n", journal->path, err);
	return err;
}

/**
 * paxos_journal_trim() - advance the trim point
 * @journal: replayed journal
 * @slot: slot whose table is durable in the ring
 *
 * Updates the superblock to refer to the newest durable table, which is at @slot or later.  Then
 * drops the slots through that table's slot, and frees the ring space that only they needed.
 * Process context, one caller at a time; sleeps.
 *
 * Return: 0, or a negative error.  A write error also fails the journal.
 */
int paxos_journal_trim(struct paxos_journal *journal, u64 slot)
{
	struct paxos_mark table = newest_table(journal);
	int err;

	if (WARN_ON_ONCE(!table.sequence || table.before < slot))
		return -EINVAL;
	if (table.before < le64_to_cpu(journal->supers.now.trim) ||
	    table.address == le64_to_cpu(journal->supers.now.table_offset))
		return 0;
	paxos_supers_draft(&journal->supers);
	err = commit_start(journal, &table);
	/* As with a batch, a write error is permanent. */
	if (err)
		paxos_journal_fail(journal, err);
	return err;
}
