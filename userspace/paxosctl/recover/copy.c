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
 *
 * A later round continues the copy if the source still has the last batch that was copied, whose
 * checksum vouches for all earlier ones.  The copy never wraps, and keeps the batches that were
 * trimmed meanwhile; its superblock skips them.  If it cannot be continued, it begins again.
 */
#include <errno.h>
#include <string.h>
#include <unistd.h>

#include "../inspect/reader.h"
#include "../cli/file.h"
#include "copy.h"
#include "../disk/layout.h"

#define WRITE_BYTES	(1u << 20)
/* The old ring's gap, a batch across its end, and one for each of the last superblock copies. */
#define BUFFER_BYTES	(PAXOS_BATCH_MAX + 3 * PAXOS_LARGE_BATCH_MAX)

static_assert(WRITE_BYTES + PAXOS_LARGE_BATCH_MAX <= BUFFER_BYTES, "a write and a batch fit");

/* Encoded batches that are not written yet. */
struct pending {
	uint64_t offset;
	u32 bytes;
	u8 *data;			/* BUFFER_BYTES */
};

/* From here on, the batches of the source and of the copy have a constant distance. */
struct run {
	uint64_t from, to, bytes;
};

struct position {
	uint64_t offset, sequence;
};

struct copier {
	struct copy *copy;
	struct paxos_ring ring;		/* the new one */
	struct ring_reader reader;	/* of the source, during a round */
	struct paxos_replay replay;	/* of the source */
	enum paxos_replay_result tail;	/* why that has ended */
	bool source_runs;
	uint64_t bytes;			/* that this round has taken from the source */

	uint64_t first, next;		/* the copy has the sequence numbers [first, next) */
	uint64_t first_written;		/* earlier batches have stayed in place; 0: all have */
	uint64_t offset;		/* of the next batch in the new ring */
	u32 crc;			/* of the previous batch */
	struct paxos_parity parity;	/* of the previous batch */
	uint64_t source_offset;		/* of the previous batch */
	u32 source_crc;			/* of the previous batch */
	struct run *run;
	size_t runs;

	struct pending out;
	struct pending held[2];		/* for the places that is_taken() describes */
	struct position unverified;	/* the first batch that was not read back; offset 0: none */
	bool has_slot;			/* @copy->through is chosen */
	struct paxos_batch batch;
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

static int write_pending(const struct copy *copy, const struct pending *pending)
{
	return write_at(copy->to.fd, pending->data, pending->bytes, pending->offset);
}

static int write_out(struct copier *copier)
{
	int error = write_pending(copier->copy, &copier->out);

	copier->out.bytes = 0;
	return error;
}

static int flush(struct copier *copier)
{
	return write_out(copier) ?: fsync(copier->copy->to.fd) ? -errno : 0;
}

/* Flushes the new batches and reads them back.  If @complete, the journal must end after them. */
static int verify(struct copier *copier, bool complete)
{
	struct position from = copier->unverified;
	enum paxos_replay_result result = PAXOS_REPLAY_BATCH;
	bool has_new = from.offset, intact = true;
	struct paxos_batch_view view;
	struct paxos_replay replay;
	struct ring_reader reader;
	const u8 *at;
	int error;

	if (!has_new && !complete)
		return 0;
	error = flush(copier);
	if (error)
		return error;
	if (!has_new)
		from = (struct position) { copier->offset, copier->next };
	reader_open(&reader, &copier->copy->to, &copier->ring, &copier->copy->super);
	paxos_replay_start(&replay, &copier->ring, from.offset, from.sequence);
	while (intact && result == PAXOS_REPLAY_BATCH &&
	       (complete || replay.sequence < copier->next)) {
		reader_window(&reader, replay.offset, &at);
		result = paxos_replay_next(&replay, at, reader.scratch, &view);
		intact = result == PAXOS_REPLAY_BATCH ? !view.bad_sectors && !view.faulty :
							result != PAXOS_REPLAY_DAMAGED;
	}
	reader_close(&reader);
	copier->unverified.offset = 0;
	return intact && replay.sequence == copier->next &&
	       (!has_new || replay.previous_crc == copier->crc) ? 0 : -EILSEQ;
}

/* A running node may use the gap at the end of its ring, and uses its last superblock copies. */
static bool is_taken(const struct copier *copier, u32 bytes)
{
	const struct inspection *from = copier->copy->from;
	uint64_t copies = paxos_super_offset(2, le64_to_cpu(from->super->device_size));

	return copier->copy->in_place && copier->source_runs &&
	       (copier->offset < from->ring.offset + from->ring.size ||
		(copier->offset < copies + PAXOS_RING_TAIL && copier->offset + bytes > copies));
}

static int write_held(struct copier *copier, const struct pending *held)
{
	const struct copy *copy = copier->copy;
	int error;

	if (!held->bytes)
		return 0;
	error = write_pending(copy, held) ?: flush(copier);
	if (!error && (image_read(&copy->to, held->offset, copier->out.data, held->bytes) ||
		       memcmp(copier->out.data, held->data, held->bytes)))
		return -EILSEQ;
	return error;
}

/* Sets *@to to the buffer for the next batch, which has @bytes. */
static int choose_buffer(struct copier *copier, u32 bytes, struct pending **to)
{
	struct pending *held = copier->held;

	if (is_taken(copier, bytes)) {
		bool is_apart = held->bytes && held->offset + held->bytes != copier->offset;

		*to = &held[is_apart];
		return verify(copier, false);
	}
	*to = &copier->out;
	if (!copier->unverified.offset)
		copier->unverified = (struct position) { copier->offset, copier->next };
	return copier->out.bytes < WRITE_BYTES ? 0 : write_out(copier);
}

static int write_batch(struct copier *copier, const struct paxos_batch_view *view)
{
	u32 span = paxos_ring_span(&copier->ring, copier->offset), length;
	struct paxos_batch *batch = &copier->batch;
	struct paxos_record record;
	struct pending *to;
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
	length = paxos_batch_size(batch);
	error = length > span ? -EBADMSG : choose_buffer(copier, length, &to);
	if (error)
		return error;
	if (!to->bytes)
		to->offset = copier->offset;
	to->bytes += paxos_batch_encode(batch, &copier->ring, &view->hard_state, copier->offset,
					copier->crc, to->data + to->bytes, &copier->crc);
	copier->offset += length;
	copier->first_written = copier->first_written ?: view->sequence;
	return 0;
}

static void note_run(struct copier *copier, uint64_t from, uint64_t to, uint64_t bytes)
{
	struct run *last = copier->runs ? &copier->run[copier->runs - 1] : NULL;

	if (last && last->from + last->bytes == from && last->to + last->bytes == to) {
		last->bytes += bytes;
		return;
	}
	copier->run = must(reallocarray(copier->run, copier->runs + 1, sizeof(*copier->run)));
	copier->run[copier->runs++] = (struct run) { from, to, bytes };
}

/* The copy's address of the newest batch that the source had at @address; 0: there was none. */
static uint64_t locate(const struct copier *copier, uint64_t address)
{
	for (size_t i = copier->runs; i--;)
		if (address - copier->run[i].from < copier->run[i].bytes)
			return copier->run[i].to + (address - copier->run[i].from);
	return 0;
}

static int copy_batch(struct copier *copier, const struct paxos_batch_view *view, const u8 *sectors)
{
	uint64_t to = copier->offset, bytes = view->sectors * PAXOS_SECTOR_SIZE;

	if (view->faulty)
		return -EBADMSG;
	if (copier->copy->in_place && view->address == to) {
		copier->offset += bytes;
		copier->crc = view->crc;
		paxos_parity_compute(&copier->parity, sectors, view->contents);
	} else {
		int error = write_batch(copier, view);

		if (error)
			return error;
	}
	note_run(copier, view->address, to, bytes);
	copier->source_offset = view->address;
	copier->source_crc = view->crc;
	copier->bytes += bytes;
	copier->next++;
	return 0;
}

/* Sets @copier->tail. */
static int read_batch(struct copier *copier, struct paxos_batch_view *view, const u8 **at)
{
	struct ring_reader *reader = &copier->reader;
	int error = reader_window(reader, copier->replay.offset, at);

	copier->tail = error ? PAXOS_REPLAY_DAMAGED :
			       paxos_replay_next(&copier->replay, *at, reader->scratch, view);
	if (copier->tail == PAXOS_REPLAY_BATCH && view->rebuilt)
		*at = reader->rebuild.sectors;
	return error;
}

static bool has_table(const struct copier *copier)
{
	const struct paxos_super *super = copier->copy->from->super;

	return !super->trim || locate(copier, le64_to_cpu(super->table_offset));
}

static int copy_batches(struct copier *copier)
{
	struct paxos_batch_view view;
	const u8 *at;
	int error;

	do {
		error = read_batch(copier, &view, &at);
		if (copier->tail != PAXOS_REPLAY_BATCH)
			break;
		error = copy_batch(copier, &view, at);
	} while (!error && !(copier->has_slot && has_table(copier)));
	return error;
}

static uint64_t source_start(const struct inspection *from)
{
	return paxos_ring_place(&from->ring, le64_to_cpu(from->super->start_offset));
}

static void seek_source(struct copier *copier, uint64_t offset, uint64_t sequence)
{
	const struct inspection *from = copier->copy->from;
	uint64_t misdirected = copier->replay.misdirected;

	paxos_replay_start(&copier->replay, &from->ring, offset, sequence);
	copier->replay.start = source_start(from);
	copier->replay.rebuild = &copier->reader.rebuild;
	copier->replay.trim = le64_to_cpu(from->super->trim);
	copier->replay.misdirected = misdirected;
}

/* Positions the source after the last batch of the copy; false if that cannot be continued. */
static bool resume(struct copier *copier)
{
	uint64_t start = le64_to_cpu(copier->copy->from->super->start_sequence);
	struct paxos_batch_view view;
	const u8 *at;

	if (start < copier->first || start >= copier->next)
		return false;
	/* Once the start has wrapped too, the node may write to the gap, where the copy begins. */
	if (copier->copy->in_place && copier->first_written && start >= copier->first_written)
		return false;
	seek_source(copier, copier->source_offset, copier->next - 1);
	read_batch(copier, &view, &at);
	return copier->tail == PAXOS_REPLAY_BATCH && view.crc == copier->source_crc;
}

/* Free space must not hold intact batches that look like a part of the journal. */
static int erase(const struct copier *copier)
{
	const struct copy *copy = copier->copy;
	uint64_t bytes = copier->offset - copier->ring.offset;

	if (!copier->first_written)
		return 0;
	return copy->in_place ? stamp_added(copy->to.fd, copy->from->super, bytes, NULL) :
				copy_prepare(copy->to.fd, copy->from->super, bytes);
}

static int begin_at_start(struct copier *copier)
{
	const struct inspection *from = copier->copy->from;
	int error = erase(copier);

	copier->first = le64_to_cpu(from->super->start_sequence);
	copier->next = copier->first;
	copier->first_written = 0;
	copier->offset = copier->copy->in_place ? source_start(from) : copier->ring.offset;
	copier->crc = 0;
	copier->parity.covers = 0;
	copier->runs = 0;
	copier->out.bytes = 0;
	copier->held[0].bytes = 0;
	copier->held[1].bytes = 0;
	copier->unverified.offset = 0;
	seek_source(copier, source_start(from), copier->first);
	return error;
}

static struct copier *copier_of(struct copy *copy)
{
	if (!copy->copier) {
		copy->copier = must(calloc(1, sizeof(*copy->copier)));
		copy->copier->copy = copy;
		copy->copier->out.data = image_buffer(BUFFER_BYTES);
		copy->copier->held[0].data = image_buffer(BUFFER_BYTES);
		copy->copier->held[1].data = image_buffer(BUFFER_BYTES);
	}
	return copy->copier;
}

void copy_close(struct copy *copy)
{
	struct copier *copier = copy->copier;

	if (!copier)
		return;
	free(copier->held[1].data);
	free(copier->held[0].data);
	free(copier->out.data);
	free(copier->run);
	free(copier);
	copy->copier = NULL;
}

/* Copies the batches that the copy lacks, and describes the result in @copy->super. */
static int copy_round(struct copier *copier, bool source_runs)
{
	struct copy *copy = copier->copy;
	const struct inspection *from = copy->from;
	struct paxos_super *super = &copy->super;
	uint64_t start = le64_to_cpu(from->super->start_sequence);
	int error;

	*super = *from->super;
	super->device_size = cpu_to_le64(copy->to.size);
	super->ring_size = cpu_to_le64(copy->ring_size);
	paxos_super_ring(super, &copier->ring);
	copier->source_runs = source_runs;
	copier->bytes = 0;
	reader_open(&copier->reader, &from->image, &from->ring, from->super);
	error = resume(copier) ? 0 : begin_at_start(copier);
	if (!error && !source_runs)
		error = write_held(copier, &copier->held[0]) ?:
			write_held(copier, &copier->held[1]);
	error = error ?: copy_batches(copier);
	/* The trimmed batches take space in the copy. */
	if (error == -EFBIG && !copy->in_place && start > copier->first)
		error = begin_at_start(copier) ?: copy_batches(copier);
	reader_close(&copier->reader);
	super->start_offset = cpu_to_le64(locate(copier, source_start(from)) ?: copier->offset);
	if (super->trim)
		super->table_offset = cpu_to_le64(locate(copier, le64_to_cpu(super->table_offset)));
	return error;
}

int copy_advance(struct copy *copy, uint64_t *bytes)
{
	struct copier *copier = copier_of(copy);
	int error = copy_round(copier, true);

	*bytes = copier->bytes;
	copy->intact = error != -EBADMSG && copier->tail != PAXOS_REPLAY_DAMAGED;
	return error && error != -EFBIG && error != -EBADMSG ? error : verify(copier, false);
}

int copy_finish(struct copy *copy)
{
	struct copier *copier = copier_of(copy);
	int error = copy_round(copier, false);

	if (!error && (copier->tail == PAXOS_REPLAY_DAMAGED || !has_table(copier)))
		return -EBADMSG;
	return error ?: verify(copier, true);
}

int copy_journal(struct copy *copy)
{
	struct copier *copier = copier_of(copy);
	struct inspection *seen = &copy->seen;
	int error = copy_round(copier, true) ?: flush(copier);

	*seen = (struct inspection) {
		.image = copy->to, .super = &copy->super, .now = copy->super, .ring = copier->ring,
	};
	copy_close(copy);
	if (!error)
		inspect_journal(seen, NULL);
	free(seen->live);
	seen->live = NULL;
	return error;
}
