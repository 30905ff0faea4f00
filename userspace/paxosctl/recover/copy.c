// SPDX-License-Identifier: GPL-2.0
/*
 * Copies a journal batch by batch.  Each batch keeps its sequence number, hard state and records,
 * so the copy has every promise and vote.  Only the addresses change, and the checksums with them.
 *
 * A ring that grows in place keeps its batches up to the point where it wraps.  The later ones are
 * appended there, in space that the old superblock does not refer to.
 *
 * The source may be in use.  Each batch names the checksum of its predecessor, so whatever is
 * copied is a prefix of the journal, even if the node reuses the space of later batches meanwhile.
 */
#include <errno.h>
#include <string.h>
#include <unistd.h>

#include "../inspect/reader.h"
#include "../cli/file.h"
#include "copy.h"
#include "../disk/layout.h"

struct copier {
	struct copy *copy;
	struct paxos_ring ring;		/* the new one */
	uint64_t offset;		/* of the next batch in it */
	u32 crc;			/* of the previous batch */
	struct paxos_parity parity;	/* of the previous batch */
	bool has_table, has_slot;	/* what an early end requires has been copied */
	struct paxos_batch batch;
	u8 *encoded;			/* PAXOS_LARGE_BATCH_MAX */
};

int copy_prepare(int fd, const struct paxos_super *super, uint64_t ring_size)
{
	struct layout layout = { .ring_size = ring_size };
	struct progress progress;
	int error;

	memcpy(layout.disk, super->disk, sizeof(layout.disk));
	progress_start(&progress, "formatting", ring_size);
	error = stamp_ring(fd, &layout, &progress);
	progress_end(&progress);
	return error;
}

static int write_batch(struct copier *copier, const struct paxos_batch_view *view)
{
	u32 span = paxos_ring_span(&copier->ring, copier->offset), length;
	struct paxos_batch *batch = &copier->batch;
	struct paxos_record record;
	int error;

	/* A wrap would overwrite the beginning of the journal. */
	if (paxos_ring_place(&copier->ring, copier->offset) != copier->offset ||
	    view->sectors * PAXOS_SECTOR_SIZE > span)
		return -EFBIG;
	paxos_batch_start(batch, view->sequence);
	batch->parity = &copier->parity;
	batch->extra_sectors = (span - PAXOS_BATCH_MAX) / PAXOS_SECTOR_SIZE;
	for (u32 i = 0; i < view->records; i++) {
		if (paxos_batch_record(view, i, NULL, &record) != PAXOS_READ_INTACT)
			return -EBADMSG;
		paxos_batch_append(batch, &record);
		copier->has_slot |= record.type == PAXOS_RECORD_CHOSEN && copier->copy->through &&
				    record.slot >= copier->copy->through;
	}
	if (paxos_batch_size(batch) > span)
		return -EBADMSG;
	length = paxos_batch_encode(batch, &copier->ring, &view->hard_state, copier->offset,
				    copier->crc, copier->encoded, &copier->crc);
	error = write_at(copier->copy->to.fd, copier->encoded, length, copier->offset);
	copier->offset += length;
	return error;
}

static int copy_batch(struct copier *copier, const struct paxos_batch_view *view, const u8 *sectors)
{
	struct copy *copy = copier->copy;

	if (view->address == le64_to_cpu(copy->from->super->table_offset)) {
		copy->super.table_offset = cpu_to_le64(copier->offset);
		copier->has_table = true;
	}
	if (!copy->in_place || view->address != copier->offset)
		return write_batch(copier, view);
	copier->offset += view->sectors * PAXOS_SECTOR_SIZE;
	copier->crc = view->crc;
	paxos_parity_compute(&copier->parity, sectors, view->contents);
	return 0;
}

static int copy_batches(struct copier *copier)
{
	const struct inspection *from = copier->copy->from;
	struct paxos_batch_view view;
	struct paxos_replay replay;
	struct ring_reader reader;
	const u8 *at;
	int error;

	reader_open(&reader, &from->image, &from->ring, from->super);
	paxos_replay_start(&replay, &from->ring, le64_to_cpu(from->super->start_offset),
			   le64_to_cpu(from->super->start_sequence));
	replay.rebuild = &reader.rebuild;
	replay.trim = le64_to_cpu(from->super->trim);
	do {
		error = reader_window(&reader, replay.offset, &at);
		if (error ||
		    paxos_replay_next(&replay, at, reader.scratch, &view) != PAXOS_REPLAY_BATCH)
			break;
		error = copy_batch(copier, &view, view.rebuilt ? reader.rebuild.sectors : at);
	} while (!error && !(copier->has_slot && copier->has_table));
	reader_close(&reader);
	return error;
}

int copy_journal(struct copy *copy)
{
	struct copier *copier = must(calloc(1, sizeof(*copier)));
	struct paxos_super *super = &copy->super;
	struct inspection *seen = &copy->seen;
	int error;

	*super = *copy->from->super;
	super->device_size = cpu_to_le64(copy->to.size);
	super->ring_size = cpu_to_le64(copy->ring_size);
	if (!copy->in_place)
		super->start_offset = super->ring_offset;
	paxos_super_ring(super, &copier->ring);
	copier->copy = copy;
	copier->offset = le64_to_cpu(super->start_offset);
	copier->has_table = !super->trim;
	copier->encoded = image_buffer(PAXOS_LARGE_BATCH_MAX);
	error = copy_batches(copier);
	if (!error && fsync(copy->to.fd))
		error = -errno;
	*seen = (struct inspection) {
		.image = copy->to, .super = super, .now = *super, .ring = copier->ring,
	};
	if (!error)
		inspect_journal(seen, NULL);
	free(seen->live);
	seen->live = NULL;
	free(copier->encoded);
	free(copier);
	return error;
}
