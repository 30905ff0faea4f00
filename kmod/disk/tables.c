// SPDX-License-Identifier: GPL-2.0
/*
 * Kept tables: encoded copies of the replica's table, from regular intervals of the journal.  This
 * file owns struct paxos_tables.
 *
 * A trim needs the table at its slot, and so does a peer that installs a snapshot.  That table is
 * built by applying the log to an earlier one, which means reading the slots in between from the
 * device.  Starting from the nearest copy, that is one interval instead of all that is trimmed.
 *
 * The copies are only in memory, and replay makes them again.  A missing one costs only time, so a
 * failed allocation is not an error.
 *
 * The log's writer adds and removes copies: first replay, then the engine.  It needs no lock to
 * read them.  Any task may decode one under the mutex.  Process context.
 */
#include <linux/math64.h>
#include <linux/mm.h>
#include <linux/sched.h>

#include "../buf.h"
#include "../lazy.h"
#include "tables.h"

/* Returns 0 or -ENOMEM. */
int paxos_tables_init(struct paxos_tables *tables, u64 ring_size)
{
	*tables = (struct paxos_tables) {
		.capacity = min_t(u64, div_u64(ring_size, PAXOS_TABLES_SPACING) + 1,
				  PAXOS_TABLES_MAX),
	};
	mutex_init(&tables->lock);
	tables->kept = kvcalloc(tables->capacity, sizeof(*tables->kept), GFP_KERNEL_ACCOUNT);
	return tables->kept ? 0 : -ENOMEM;
}

void paxos_tables_exit(struct paxos_tables *tables)
{
	paxos_tables_trim(tables, U64_MAX);
	kvfree(tables->kept);
}

/* The number of copies at @slot or before it. */
static u32 count_through(const struct paxos_tables *tables, u64 slot)
{
	u32 low = 0, high = tables->count, middle;

	while (low < high) {
		middle = low + (high - low) / 2;
		if (tables->kept[middle].slot <= slot)
			low = middle + 1;
		else
			high = middle;
	}
	return low;
}

/* Free the copies with the indexes from @from up to, but not including, @to. */
static void remove_copies(struct paxos_tables *tables, u32 from, u32 to)
{
	struct paxos_kept_table *kept = tables->kept;
	u32 i;

	mutex_lock(&tables->lock);
	for (i = from; i < to; i++) {
		tables->bytes -= kept[i].encoded->length;
		paxos_buf_put(kept[i].encoded);
	}
	memmove(&kept[from], &kept[to], (tables->count - to) * sizeof(*kept));
	tables->count -= to - from;
	mutex_unlock(&tables->lock);
}

/* Free the copies at slot @through and before it. */
void paxos_tables_trim(struct paxos_tables *tables, u64 through)
{
	u32 count;

	if (!tables->count || tables->kept[0].slot > through)
		return;
	count = count_through(tables, through);
	tables->start = tables->kept[count - 1].position;
	remove_copies(tables, 0, count);
}

/* Free the copy whose removal leaves the shortest interval.  The next one will be at @position. */
static void thin_out(struct paxos_tables *tables, u64 position)
{
	u64 before = tables->start, after, shortest = U64_MAX;
	u32 best = 0, i;

	for (i = 0; i < tables->count; before = tables->kept[i++].position) {
		after = i + 1 < tables->count ? tables->kept[i + 1].position : position;
		if (after - before < shortest) {
			shortest = after - before;
			best = i;
		}
	}
	remove_copies(tables, best, best + 1);
}

static void keep_copy(struct paxos_tables *tables, const struct paxos_table *table, u64 position)
{
	u32 size = paxos_table_size(table);
	struct paxos_buf *encoded;

	/* In a group that backs storage, leave the reserves to the writes. */
	if (current->flags & PF_MEMALLOC && !paxos_has_free_memory())
		return;
	encoded = paxos_buf_new(size);
	if (!encoded)
		return;
	paxos_table_encode(table, encoded->data);
	while (tables->count == tables->capacity || tables->bytes + size > PAXOS_TABLES_BYTES)
		thin_out(tables, position);
	mutex_lock(&tables->lock);
	tables->kept[tables->count++] = (struct paxos_kept_table) {
		.slot = table->slot, .position = position, .encoded = encoded,
	};
	tables->bytes += size;
	mutex_unlock(&tables->lock);
}

/* Keep a copy of @table if one is due.  @position is a running total of the journal's bytes. */
void paxos_tables_offer(struct paxos_tables *tables, const struct paxos_table *table, u64 position)
{
	const struct paxos_kept_table *end = tables->kept + tables->count;

	if (position - (tables->count ? end[-1].position : tables->start) >= PAXOS_TABLES_SPACING &&
	    (!tables->count || table->slot > end[-1].slot))
		keep_copy(tables, table, position);
}

/* The highest slot with a copy that is at most @slot; 0: there is none. */
u64 paxos_tables_slot(const struct paxos_tables *tables, u64 slot)
{
	u32 count = count_through(tables, slot);

	return count ? tables->kept[count - 1].slot : 0;
}

/*
 * Replace @table by the last copy that is not past @slot, if that is newer.  Returns 0, or -EINVAL
 * if the copy is invalid, which is a bug; @table is then zeroed.
 */
int paxos_tables_advance(struct paxos_tables *tables, struct paxos_table *table, u64 slot)
{
	const struct paxos_buf *encoded;
	bool valid = true;
	u32 count;

	mutex_lock(&tables->lock);
	count = count_through(tables, slot);
	if (count && tables->kept[count - 1].slot > table->slot) {
		encoded = tables->kept[count - 1].encoded;
		valid = paxos_table_decode(table, encoded->data, encoded->length);
	}
	mutex_unlock(&tables->lock);
	if (!WARN_ON_ONCE(!valid))
		return 0;
	memset(table, 0, sizeof(*table));
	return -EINVAL;
}
