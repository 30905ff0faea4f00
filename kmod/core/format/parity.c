// SPDX-License-Identifier: GPL-2.0
/*
 * Parity: each batch carries enough of the previous batch to rebuild any one block of it.
 *
 * The contents of a batch are its first header copy and its records' payloads.  Their sectors are
 * dealt into eight rows, and each row is combined by XOR.  A block has one sector in each row.
 * include/paxos/disk.h describes where the result is stored.
 *
 * Parity is never trusted.  A rebuilt batch is used only if its header has the checksum that the
 * next batch recorded, and every payload has the checksum in its tag.  It is then the batch that
 * was written, and it was durable, because the next write began only after it had completed.
 * Otherwise the batch is judged as it was found (rules 7, 9).
 *
 * This file has no state.  It reads the device only through the caller's struct paxos_rebuild, and
 * runs in the caller's context.
 */
#include "record.h"

#define ROW_WORDS	(PAXOS_SECTOR_DATA / sizeof(u64))
#define BLOCK_WORDS	(PAXOS_BLOCK_SIZE / sizeof(u64))

/* XOR the first @bytes of data in @sector into @row. */
static void add_sector(u64 *row, const struct paxos_sector *sector, u32 bytes)
{
	const u64 *word = (const u64 *)sector->data;
	u32 i;

	if (bytes == PAXOS_SECTOR_DATA) {
#pragma GCC unroll 61
		for (i = 0; i < ROW_WORDS; i++)
			row[i] ^= word[i];
		return;
	}
	for (i = 0; i < bytes / sizeof(u64); i++)
		row[i] ^= word[i];
	for (i *= sizeof(u64); i < bytes; i++)
		((u8 *)row)[i] ^= sector->data[i];
}

/* XOR four full blocks into @parity.  That writes each row once instead of four times. */
static void add_four_blocks(struct paxos_parity *parity, const struct paxos_sector *sector)
{
	const u64 *word;
	u32 row, i;

	for (row = 0; row < PAXOS_BLOCK_SECTORS; row++) {
		word = (const u64 *)&sector[row];
#pragma GCC unroll 61
		for (i = 0; i < ROW_WORDS; i++)
			parity->row[row][i] ^= word[i] ^ word[i + BLOCK_WORDS] ^
					       word[i + 2 * BLOCK_WORDS] ^
					       word[i + 3 * BLOCK_WORDS];
	}
}

/* Set @parity to that of the encoded batch at @sectors, whose contents are @contents bytes long. */
void paxos_parity_compute(struct paxos_parity *parity, const u8 *sectors, u32 contents)
{
	const struct paxos_sector *sector = (const struct paxos_sector *)sectors;
	u32 i, part;

	parity->covers = contents;
	for (i = 0; contents && i < PAXOS_BLOCK_SECTORS; i++, sector++, contents -= part) {
		part = port_min(contents, PAXOS_SECTOR_DATA);
		memcpy(parity->row[i], sector->data, part);
	}
	for (; contents >= 4 * PAXOS_PARITY_MAX; contents -= 4 * PAXOS_PARITY_MAX) {
		add_four_blocks(parity, sector);
		sector += 4 * PAXOS_BLOCK_SECTORS;
	}
	for (i = 0; contents; i++, sector++, contents -= part) {
		part = port_min(contents, PAXOS_SECTOR_DATA);
		add_sector(parity->row[i % PAXOS_BLOCK_SECTORS], sector, part);
	}
}

static bool read_batch(struct paxos_rebuild *rebuild, u64 address)
{
	bool good = rebuild->read(rebuild->source, address, rebuild->sectors);

	rebuild->unreadable |= !good;
	return good;
}

static bool parse_batch(struct paxos_rebuild *rebuild, u64 address, u8 *scratch,
			struct paxos_batch_view *view)
{
	return paxos_batch_parse(rebuild->ring, rebuild->sectors,
				 paxos_ring_span(rebuild->ring, address), address, scratch, view);
}

/* Parse the batch after the one at @address into @next, and copy the parity that it carries. */
static bool load_parity(struct paxos_rebuild *rebuild, u64 address, u64 sequence, u8 *scratch,
			struct paxos_batch_view *next)
{
	u32 bytes, span;

	if (!read_batch(rebuild, address))
		return false;
	bytes = paxos_batch_span(rebuild->ring, rebuild->sectors, address, sequence,
				 rebuild->oldest, scratch);
	address = paxos_ring_place(rebuild->ring, address + bytes);
	span = paxos_ring_span(rebuild->ring, address);
	if (!read_batch(rebuild, address))
		return false;
	rebuild->unreadable |= paxos_sectors_unreadable(rebuild->sectors, span);
	if (!parse_batch(rebuild, address, scratch, next) || !next->parity_covers ||
	    next->parity_covers > bytes / PAXOS_SECTOR_SIZE * PAXOS_SECTOR_DATA)
		return false;
	rebuild->parity.covers = next->parity_covers;
	memcpy(rebuild->parity.row, next->payload + next->payload_bytes,
	       paxos_parity_size(next->parity_covers));
	return true;
}

/* Compute the parity that the lost batch carried, if the batch at @previous is intact. */
static void load_carried(struct paxos_rebuild *rebuild, u64 previous, u8 *scratch)
{
	struct paxos_batch_view view;

	rebuild->carried.covers = 0;
	if (previous && read_batch(rebuild, previous) &&
	    parse_batch(rebuild, previous, scratch, &view) && !view.bad_sectors)
		paxos_parity_compute(&rebuild->carried, rebuild->sectors, view.contents);
}

/* The number of sectors at @address before the first one that a batch after @sequence wrote. */
static u32 sectors_before_later(const struct paxos_rebuild *rebuild, u64 address, u64 sequence)
{
	const struct paxos_sector *sector = (const struct paxos_sector *)rebuild->sectors;
	u32 count = paxos_ring_span(rebuild->ring, address) / PAXOS_SECTOR_SIZE, i;

	for (i = 0; i < count; i++, address += PAXOS_SECTOR_SIZE)
		if (paxos_sector_check(&sector[i], rebuild->ring, sequence, address) ==
		    PAXOS_STAMP_LATER)
			break;
	return i;
}

/* Restore the sectors of the contents that lack their stamp.  Fails if two are in the same row. */
static bool restore_contents(struct paxos_rebuild *rebuild, u64 address, u64 sequence)
{
	struct paxos_sector *sector = (struct paxos_sector *)rebuild->sectors;
	struct paxos_sector *lost[PAXOS_BLOCK_SECTORS] = {};
	u32 length[PAXOS_BLOCK_SECTORS] = {};
	u32 left = rebuild->parity.covers, part, row;

	for (row = 0; left; left -= part, sector++, row = (row + 1) % PAXOS_BLOCK_SECTORS) {
		part = port_min(left, PAXOS_SECTOR_DATA);
		if (paxos_sector_check(sector, rebuild->ring, sequence, address) ==
		    PAXOS_STAMP_OURS) {
			add_sector(rebuild->parity.row[row], sector, part);
		} else {
			if (lost[row])
				return false;
			lost[row] = sector;
			length[row] = part;
		}
		address += PAXOS_SECTOR_SIZE;
	}
	for (row = 0; row < PAXOS_BLOCK_SECTORS; row++)
		if (lost[row])
			memcpy(lost[row]->data, rebuild->parity.row[row], length[row]);
	return true;
}

/* The highest sequence number in a misdirected sector among the first @count; 0: there is none. */
static u64 highest_misdirected(const struct paxos_rebuild *rebuild, const u8 *sectors, u64 address,
			       u32 count)
{
	const struct paxos_sector *sector = (const struct paxos_sector *)sectors;
	u64 highest = 0;

	for (; count; count--, sector++, address += PAXOS_SECTOR_SIZE)
		if (paxos_sector_check(sector, rebuild->ring, 0, address) == PAXOS_STAMP_ELSEWHERE)
			highest = port_max(highest, le64_to_cpu(sector->sequence));
	return highest;
}

/**
 * paxos_rebuild_batch() - rebuild a damaged batch from the parity in the next batch
 * @rebuild: access to the device; on success, @rebuild->sectors holds the batch with valid stamps
 * @address: device offset of the batch
 * @sequence: its sequence number, or 0 to accept any from @rebuild->oldest on
 * @previous: device offset of the previous batch, or 0.  It is needed only to restore the parity
 *	that the damaged batch carried, before @rebuild->sectors is written back.
 * @scratch: as for paxos_batch_parse(); overwritten even on failure
 * @view: set on success; overwritten even on failure
 *
 * A sector that a later batch wrote to its correct address is not lost.  It shows that the space
 * was reused, as after the superblocks were reverted, so the batch is not rebuilt (rule 7).
 *
 * Return: true if the header and all records are intact again.
 */
bool paxos_rebuild_batch(struct paxos_rebuild *rebuild, u64 address, u64 sequence, u64 previous,
			 u8 *scratch, struct paxos_batch_view *view)
{
	const struct paxos_ring *ring = rebuild->ring;
	u32 crc, room;

	rebuild->unreadable = false;
	if (!load_parity(rebuild, address, sequence, scratch, view) ||
	    view->sequence <= rebuild->oldest ||
	    (sequence && view->sequence != sequence + 1))
		return false;
	sequence = view->sequence - 1;
	crc = view->previous_crc;
	load_carried(rebuild, previous, scratch);
	if (!read_batch(rebuild, address))
		return false;
	room = sectors_before_later(rebuild, address, sequence);
	if (!restore_contents(rebuild, address, sequence) ||
	    !paxos_batch_reseal(ring, rebuild->sectors, address, sequence, &rebuild->carried,
				scratch) ||
	    !parse_batch(rebuild, address, scratch, view) || view->sectors > room)
		return false;
	view->rebuilt = true;
	return view->crc == crc && !view->faulty && !view->damage;
}

/**
 * paxos_rebuild_parse() - parse a batch, and rebuild it if it is damaged
 * @rebuild: access to the device
 * @sectors: paxos_ring_span() bytes that were read from @address; not @rebuild->sectors
 * @address: device offset of the batch
 * @sequence: as for paxos_rebuild_batch()
 * @previous: as for paxos_rebuild_batch()
 * @scratch: as for paxos_batch_parse()
 * @view: set on success
 *
 * A rebuilt batch reports the misdirected sectors in @sectors, because they may be the only trace
 * of a later batch.
 *
 * Return: true if the batch was rebuilt, and otherwise the result of paxos_batch_parse().
 */
bool paxos_rebuild_parse(struct paxos_rebuild *rebuild, const u8 *sectors, u64 address,
			 u64 sequence, u64 previous, u8 *scratch, struct paxos_batch_view *view)
{
	const struct paxos_ring *ring = rebuild->ring;
	u32 span = paxos_ring_span(ring, address);

	rebuild->unreadable = false;
	if (paxos_batch_parse(ring, sectors, span, address, scratch, view) &&
	    !view->bad_sectors && view->sequence >= rebuild->oldest &&
	    (!sequence || view->sequence == sequence))
		return true;
	if (!paxos_rebuild_batch(rebuild, address, sequence, previous, scratch, view))
		return paxos_batch_parse(ring, sectors, span, address, scratch, view);
	view->misdirected = highest_misdirected(rebuild, sectors, address, view->sectors);
	return true;
}

/*
 * True if the rebuilt batch @view should replace the damaged one on the device.  A misdirected part
 * of a later batch must stay, so that every replay notices if that batch is lost (rule 7).
 */
bool paxos_rebuild_needs_write(const struct paxos_batch_view *view)
{
	return view->rebuilt && view->misdirected <= view->sequence;
}
