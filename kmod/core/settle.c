// SPDX-License-Identifier: GPL-2.0
/*
 * Settling: the writes between the replay of a journal and the node's first message.
 *
 * A write that failed can stay readable in a cache, and no flush makes it durable.  Before the node
 * writes or sends anything new, it therefore rewrites every place that the last writes before this
 * start can have touched (disk/README.md, "Starting").  This file decides what is written, and in
 * which order.  The caller does the I/O, and the power may fail during any write.
 *
 * This file has no state, and runs in the context of the replay.
 */
#include "settle.h"

/* Does the block at @address have only valid stamps of batch @sequence and earlier ones? */
static bool block_is_intact(const struct paxos_ring *ring, const u8 *block, u64 address,
			    u64 sequence)
{
	const struct paxos_sector *sector = (const struct paxos_sector *)block;
	enum paxos_stamp stamp;
	u32 i;

	for (i = 0; i < PAXOS_BLOCK_SECTORS; i++, address += PAXOS_SECTOR_SIZE) {
		stamp = paxos_sector_check(&sector[i], ring, sequence, address);
		if (stamp != PAXOS_STAMP_OURS && stamp != PAXOS_STAMP_OLDER)
			return false;
	}
	return true;
}

/*
 * Write @data to @address, except for the blocks that are damaged in @found, which was read from
 * there.  Those are not cached writes, and a later read may find them intact.
 */
static int overwrite_intact(struct paxos_restore *restore, u64 address, const u8 *found, u8 *data,
			    u32 bytes)
{
	u32 from = 0, at;
	int err = 0;

	for (at = 0; at <= bytes && !err; at += PAXOS_BLOCK_SIZE) {
		if (at < bytes && block_is_intact(restore->ring, found + at, address + at,
						  restore->at.sequence))
			continue;
		if (at > from)
			err = restore->ops->write(restore, address + from, data + from, at - from);
		from = at + PAXOS_BLOCK_SIZE;
	}
	return err;
}

/*
 * Erase the place of the next batch.  A torn batch there has the same sequence number.  If the next
 * write were torn too, the remains of both could look like one complete but corrupt batch.  A place
 * that does not look @torn may have been erased only in a cache.  The free space may be shorter
 * than a large batch.
 */
static int erase_next(struct paxos_restore *restore, const struct paxos_settle *settle)
{
	struct paxos_sector *sector = (struct paxos_sector *)settle->buffer;
	u64 address = restore->at.offset;
	u32 bytes = paxos_ring_span(restore->ring, address), i;

	bytes = port_min(bytes, restore->ring->size - restore->bytes);
	memset(sector, 0, bytes);
	for (i = 0; i < bytes / PAXOS_SECTOR_SIZE; i++)
		paxos_sector_seal(&sector[i], restore->ring, 0, address + i * PAXOS_SECTOR_SIZE,
				  PAXOS_SECTOR_EMPTY_CSUM);
	if (!settle->torn && restore->at.unreadable)
		return overwrite_intact(restore, address, restore->tail, settle->buffer, bytes);
	return restore->ops->write(restore, address, settle->buffer, bytes);
}

/*
 * Rewrite the unreadable blocks after the end of the journal.  They are harmless at this point,
 * but a later recovery whose journal ends just before one could not tell whether it held a batch.
 * If the write does not repair a block, the journal fails when it reaches that block.
 */
static void repair_tail(struct paxos_restore *restore, const struct paxos_settle *settle)
{
	struct paxos_sector *sector = (struct paxos_sector *)settle->buffer;
	const struct paxos_replay *at = &restore->at;
	u32 block, i;
	u64 address;
	int err;

	for (block = 0; block < paxos_ring_window(restore->ring) / PAXOS_BLOCK_SIZE; block++) {
		address = paxos_replay_address(at, block * PAXOS_BLOCK_SECTORS);
		if (!at->first && address == at->start)
			break;
		if (!paxos_sectors_unreadable(restore->tail + block * PAXOS_BLOCK_SIZE,
					      PAXOS_BLOCK_SIZE))
			continue;
		memset(sector, 0, PAXOS_BLOCK_SIZE);
		for (i = 0; i < PAXOS_BLOCK_SECTORS; i++)
			paxos_sector_stamp(&sector[i], restore->ring, 0,
					   address + i * PAXOS_SECTOR_SIZE);
		err = restore->ops->write(restore, address, settle->buffer, PAXOS_BLOCK_SIZE);
		if (settle->ops->tail_rewritten)
			settle->ops->tail_rewritten(restore, address, err);
	}
}

/*
 * True if the table should be rewritten at the end of the journal.  Restarts and elections in an
 * idle group use space that no trim reclaims, because there is no slot above the trim point.
 * Replay cannot begin after the table, so only a new copy of the table frees that space.
 */
static bool table_needs_rewrite(const struct paxos_restore *restore,
				const struct paxos_settle *settle)
{
	u64 trim = le64_to_cpu(restore->super->trim);

	return trim && restore->newest_table == trim && restore->highest <= trim &&
	       paxos_ring_distance(restore->ring, restore->newest_table_address,
				   restore->at.offset) >= settle->idle_bytes &&
	       restore->ring->size - restore->bytes >= 2 * PAXOS_BATCH_MAX;
}

/*
 * Write the last batch again in place, and compute its parity for the next one.  The bytes are the
 * same, so a torn write changes nothing in a batch that was durable, and any other was never
 * acknowledged.  Earlier batches are durable, because each write began after the previous one.
 */
static int rewrite_last(struct paxos_restore *restore, const struct paxos_settle *settle)
{
	struct paxos_batch_view view;
	int err = settle->ops->reread_last(restore, settle->buffer, &view);

	if (err)
		return err;
	paxos_parity_compute(settle->parity, settle->buffer, view.contents);
	return overwrite_intact(restore, restore->at.previous, settle->buffer, settle->buffer,
				view.sectors * PAXOS_SECTOR_SIZE);
}

/*
 * Append a batch with the parity of the last one, and with the table if that is due.  A journal
 * that is low goes without the parity, so that a crash loop cannot fill it.
 */
static int append_first(struct paxos_restore *restore, const struct paxos_settle *settle)
{
	if (table_needs_rewrite(restore, settle))
		paxos_replica_rewrite_base(restore->replica, restore->fx);
	else if (settle->low)
		return 0;
	return settle->ops->append(restore);
}

/**
 * paxos_restore_settle() - make everything that was replayed durable
 * @restore: a replay with a write operation, which has returned END or TORN
 * @settle: the caller's operations and memory
 *
 * Also starts the batch of @restore->fx with the next sequence number.
 *
 * Return: 0, or the error of an operation.
 */
int paxos_restore_settle(struct paxos_restore *restore, const struct paxos_settle *settle)
{
	int err;

	paxos_batch_start(restore->fx->batch, restore->at.sequence);
	/* The superblocks come first, because they determine which space is free. */
	err = settle->ops->rewrite_supers(restore) ?: erase_next(restore, settle);
	if (err)
		return err;
	if (restore->at.unreadable)
		repair_tail(restore, settle);
	if (!restore->batches)
		return 0;
	return rewrite_last(restore, settle) ?: append_first(restore, settle);
}
