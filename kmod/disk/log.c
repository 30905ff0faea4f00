// SPDX-License-Identifier: GPL-2.0
/*
 * Log: the slots that were delivered, for readers (learn, catch-up).
 *
 * The engine delivers, in slot order; readers come from anywhere and never touch
 * the replica.  The newest slots are kept in memory, with a reference to each
 * value's buffer; older ones are read back from the journal.
 *
 * A slot may be delivered before its own record is durable on this node: then
 * the journal has nothing for it yet, or, worse, an older acceptance of another
 * value.  So a slot leaves memory only when the records that were being gathered
 * at its delivery are durable.  Room for that is bounded by what two batches can
 * hold and by the slots that may wait behind one of them.
 *
 * Readers copy a slot under a spinlock, held for a few instructions, and the engine moves
 * past the oldest slots under it.  Then it alone has their places: buffers are put, and new
 * slots put there, without the lock, and the highest delivered slot says what can be read.
 *
 * What was trimmed is gone from the journal (archive.c), and so from here.  A value
 * that was lost (rule 9) is delivered as one of which only the length is known; it
 * is found in the journal once it was repaired.
 */
#include <linux/bitmap.h>
#include <linux/mm.h>
#include <linux/sched.h>
#include <linux/spinlock.h>
#include <linux/vmalloc.h>

#include "../buf.h"
#include "log.h"
#include "private.h"

/*
 * Slots that can be in memory while the journal lags; a power of two, at least
 * PAXOS_LOG_MEMORY + 2 * PAXOS_BATCH_RECORDS_MAX + the slots that may be
 * accepted ahead of what is delivered + PAXOS_CHOSEN_MAX that come at once.
 */
#define RING_SLOTS	(4 * PAXOS_LOG_MEMORY)

struct kept {
	struct paxos_entry entry;
	u64 ballot;
	u64 lsn;			/* its record has this one at the latest */
};

struct paxos_log {
	struct paxos_journal *journal;
	u64 first;			/* at least: see paxos_log_first() */
	u64 slots;			/* bits of @noop, a power of two */
	/*
	 * Bit per slot, modulo @slots: delivered as a no-op, whatever its entry
	 * (rule 8).  Written by the engine before the slot is published.
	 */
	unsigned long *noop;

	u64 delivered;			/* the engine's; read by anybody */
	spinlock_t lock;		/* of what follows */
	u64 oldest;			/* slot in memory; above @delivered: none */
	struct kept ring[RING_SLOTS];	/* from @oldest to @delivered; else the engine's */
};

static struct kept *kept_of(struct paxos_log *log, u64 slot)
{
	return &log->ring[slot & (RING_SLOTS - 1)];
}

/**
 * paxos_log_new() - an empty log
 * @journal: whose slots it will hold; outlives it
 *
 * Process context.
 *
 * Return: the log, or NULL without memory.
 */
struct paxos_log *paxos_log_new(struct paxos_journal *journal)
{
	struct paxos_log *log = vzalloc(sizeof(*log));

	BUILD_BUG_ON(RING_SLOTS & (RING_SLOTS - 1));
	BUILD_BUG_ON(PAXOS_LOG_MEMORY + 2 * PAXOS_BATCH_RECORDS_MAX + PAXOS_CHOSEN_MAX >=
		     RING_SLOTS);
	if (!log)
		return NULL;
	log->slots = paxos_journal_slots(journal);
	log->noop = kvcalloc(BITS_TO_LONGS(log->slots), sizeof(long), GFP_KERNEL);
	if (!log->noop) {
		vfree(log);
		return NULL;
	}
	log->journal = journal;
	log->first = le64_to_cpu(paxos_journal_super(journal)->trim) + 1;
	log->oldest = log->first;
	log->delivered = log->first - 1;
	spin_lock_init(&log->lock);
	return log;
}

/**
 * paxos_log_free() - end of a log
 * @log: that nobody uses any more
 *
 * Process context.
 */
void paxos_log_free(struct paxos_log *log)
{
	for (; log->oldest <= log->delivered; log->oldest++)
		paxos_entry_clear(&kept_of(log, log->oldest)->entry);
	kvfree(log->noop);
	vfree(log);
}

/*
 * Let slots go that are too many and can be read back, before @count more come.  Two for one:
 * what has piled up while the journal lagged goes again.
 */
static void let_go(struct paxos_log *log, u32 count)
{
	u64 durable = paxos_journal_durable(log->journal);
	u64 from = log->oldest, to = from;

	while (to < from + 2 * count && log->delivered + 1 > to + PAXOS_LOG_MEMORY &&
	       kept_of(log, to)->lsn <= durable)
		to++;
	if (to == from)
		return;
	spin_lock(&log->lock);
	log->oldest = to;
	spin_unlock(&log->lock);
	for (; from < to; from++)
		paxos_buf_put(kept_of(log, from)->entry.value.buf);
}

/* The value of a slot that was delivered without it is here. */
static void repair(struct paxos_log *log, const struct paxos_chosen *chosen)
{
	struct kept *kept = kept_of(log, chosen->slot);
	struct paxos_entry old = { };

	/* On the device it is when its record is durable. */
	if (chosen->slot < log->oldest)
		return;
	if (chosen->entry.value.buf)
		paxos_buf_get(chosen->entry.value.buf);
	spin_lock(&log->lock);
	old = kept->entry;
	kept->entry = chosen->entry;
	kept->lsn = paxos_journal_gathering(log->journal);
	spin_unlock(&log->lock);
	paxos_entry_clear(&old);
}

/* The slot after the last one, whose record is that of batch @lsn at the latest. */
static void keep(struct paxos_log *log, const struct paxos_chosen *chosen, u64 lsn)
{
	struct kept *kept = kept_of(log, chosen->slot);

	assign_bit(chosen->slot & (log->slots - 1), log->noop, chosen->type == PAXOS_ENTRY_NOOP);
	paxos_buf_get(chosen->entry.value.buf);
	kept->entry = chosen->entry;
	kept->ballot = chosen->ballot;
	kept->lsn = lsn;
	/* Pairs with paxos_log_delivered(): what it says is there can be read. */
	smp_store_release(&log->delivered, chosen->slot);
}

/**
 * paxos_log_deliver() - slots were delivered
 * @log: of the group
 * @chosen: each the slot after the last one, or one that was repaired; borrowed
 * @count: of them
 *
 * If there is no place for one, none comes behind it: readers keep what there is.  The
 * engine's (or replay's), process context.
 */
void paxos_log_deliver(struct paxos_log *log, const struct paxos_chosen *chosen, u32 count)
{
	u64 lsn = paxos_journal_gathering(log->journal), end;

	let_go(log, count);
	end = min(log->oldest + RING_SLOTS, paxos_log_first(log) + log->slots);
	for (; count; count--, chosen++) {
		if (chosen->slot <= log->delivered)
			repair(log, chosen);
		else if (chosen->slot == log->delivered + 1 && chosen->slot < end)
			keep(log, chosen, lsn);
		else	/* A journal that failed never catches up; any other has to. */
			WARN_ON_ONCE(!paxos_journal_error(log->journal));
	}
}

/**
 * paxos_log_skip() - a snapshot takes the place of what comes next
 * @log: of the group
 * @through: the slot after it is the next to be delivered
 *
 * The engine's (or replay's), process context.
 */
void paxos_log_skip(struct paxos_log *log, u64 through)
{
	u64 from = log->oldest, last = log->delivered;

	if (through <= last)
		return;
	spin_lock(&log->lock);
	log->oldest = through + 1;
	WRITE_ONCE(log->first, through + 1);
	/* Pairs with paxos_log_delivered(). */
	smp_store_release(&log->delivered, through);
	spin_unlock(&log->lock);
	for (; from <= last; from++)
		paxos_entry_clear(&kept_of(log, from)->entry);
}

/**
 * paxos_log_first() - the first retained slot; any context
 * @log: of the group
 *
 * Return: the slot: the one after the trim point, or after a snapshot.
 */
u64 paxos_log_first(const struct paxos_log *log)
{
	return max(READ_ONCE(log->first), paxos_journal_trimmed(log->journal) + 1);
}

/**
 * paxos_log_delivered() - the highest delivered slot; any context
 * @log: of the group
 *
 * Return: the slot; less than paxos_log_first() if there is none.
 */
u64 paxos_log_delivered(const struct paxos_log *log)
{
	/* Pairs with paxos_log_deliver(). */
	return smp_load_acquire(&log->delivered);
}

static void describe(const struct paxos_log *log, u64 slot, u64 ballot,
		     const struct paxos_entry *entry, struct paxos_chosen *chosen)
{
	bool noop = test_bit(slot & (log->slots - 1), log->noop);

	*chosen = (struct paxos_chosen) {
		.slot = slot,
		.ballot = ballot,
		.type = noop ? PAXOS_ENTRY_NOOP : entry->type,
		.entry = *entry,
	};
}

static bool read_memory(struct paxos_log *log, u64 slot, struct paxos_chosen *chosen)
{
	const struct kept *kept = kept_of(log, slot);
	bool here;

	spin_lock(&log->lock);
	here = slot >= log->oldest;
	if (here) {
		describe(log, slot, kept->ballot, &kept->entry, chosen);
		if (chosen->entry.value.buf)
			paxos_buf_get(chosen->entry.value.buf);
	}
	spin_unlock(&log->lock);
	return here;
}

static bool is_lost(const struct paxos_chosen *chosen)
{
	return chosen->entry.value.length && !chosen->entry.value.data;
}

static bool retained(const struct paxos_log *log, u64 slot)
{
	return slot >= paxos_log_first(log) && slot <= paxos_log_delivered(log);
}

/**
 * paxos_log_read() - read a delivered slot
 * @log: of the group
 * @slot: which one
 * @may_sleep: may it be read from the device?
 * @chosen: set; its entry holds a reference to its buffer, if any, that the
 *	caller puts.  The ballot of a slot from the device is that of the newest
 *	acceptance, which may be above the one it was delivered with.
 *
 * Process context.
 *
 * Return: 0; -ENOENT outside of what is retained and delivered; -EAGAIN if it
 * would have to sleep; -EBADMSG if its value is lost, and all else is in @chosen; or an
 * error of paxos_journal_read(), and nothing is.
 */
int paxos_log_read(struct paxos_log *log, u64 slot, bool may_sleep, struct paxos_chosen *chosen)
{
	struct paxos_record record;
	int err;

	*chosen = (struct paxos_chosen) { };
	if (!retained(log, slot))
		return -ENOENT;
	/* Of a value that was lost when it was delivered, the journal may know more. */
	if (read_memory(log, slot, chosen) && !is_lost(chosen))
		return 0;
	if (!may_sleep)
		return -EAGAIN;
	*chosen = (struct paxos_chosen) { };
	err = paxos_journal_read(log->journal, slot, &record);
	if (err && !retained(log, slot))
		return -ENOENT;
	if (err && err != -EBADMSG)
		return err;
	describe(log, slot, record.ballot, &record.entry, chosen);
	return err;
}

/* Apply the slot after @table's, or leave it as it was. */
static int apply_next(struct paxos_log *log, struct paxos_table *table)
{
	u64 slot = table->slot + 1;
	struct paxos_chosen chosen;
	struct paxos_record record;
	int err;

	if (!retained(log, slot))
		return -ENOENT;
	if (read_memory(log, slot, &chosen)) {
		record.entry = chosen.entry;
		err = 0;
	} else {
		err = paxos_journal_peek(log->journal, slot, &record);
		/* Rule 9: all but the value is there. */
		if (err == -EBADMSG)
			err = 0;
	}
	if (err)
		return retained(log, slot) ? err : -ENOENT;
	if (!paxos_restore_slot(table, &record.entry))
		err = -EUCLEAN;
	paxos_buf_put(record.entry.value.buf);
	return err;
}

/* A block that is lost takes several slots along: have all of them fetched at once. */
static void find_losses(struct paxos_log *log, u64 slot, u64 to)
{
	u64 last = min(to, slot + PAXOS_LOST_MAX - 1);
	struct paxos_record record;

	for (; slot <= last; slot++) {
		paxos_journal_peek(log->journal, slot, &record);
		paxos_buf_put(record.entry.value.buf);
	}
}

/**
 * paxos_log_table() - bring a table to a later slot
 * @log: of the group
 * @table: at some slot, the trim point or one above
 * @to: the slot that it shall be at; delivered
 * @stop: once true, ends it early
 *
 * Process context; sleeps, as long as reading all slots between takes.
 *
 * Return: 0; -EINTR; -ENOENT if a slot was trimmed meanwhile, or @to is not
 * delivered; -EUCLEAN if what the table needs of the slot after it is lost: it is being
 * fetched from peers, and this may go on from there; or an error of paxos_journal_read().
 * The table is that of its slot in any case.
 */
int paxos_log_table(struct paxos_log *log, struct paxos_table *table, u64 to, const bool *stop)
{
	int err = table->slot > to ? -ENOENT : 0;

	while (!err && table->slot < to) {
		err = READ_ONCE(*stop) ? -EINTR : apply_next(log, table);
		cond_resched();
	}
	if (err == -EUCLEAN)
		find_losses(log, table->slot + 1, to);
	return err;
}
