// SPDX-License-Identifier: GPL-2.0
/*
 * A stream reads and parses old batches for one reader (archive.c).
 *
 * It caches the last batch parsed and the ring's data after it.  Once the reader proceeds into that
 * data, the stream keeps one asynchronous read ahead of it.  Streams have their own bios, so their
 * reads run in parallel.  Only a read that has failed is repeated through the device's shared bio.
 *
 * Freeing ring space invalidates the cache, because a new batch may then be written to a cached
 * address.  The cache may also hold space that was already free, and a block on the device may be
 * stale, so a batch from before the start of the journal is never accepted.
 *
 * A damaged batch is rebuilt in the cache (core/format/parity.c).  Only replay writes it back,
 * because here its space could be freed and reused during the write.
 *
 * All functions run in process context.  The pending bytes belong to the device.
 */
#define pr_fmt(fmt) "paxos: " fmt

#include <linux/blkdev.h>
#include <linux/printk.h>
#include <linux/sched/mm.h>

#include "private.h"

/* The shortest read after a miss, and the space for data beyond the largest batch, in bytes. */
#define READ_MIN	PAXOS_BATCH_MAX

/* The part of a stream's buffers that follows the ring's data and the parser's scratch space. */
struct stream_state {
	struct paxos_batch_view view;
	struct paxos_rebuilder rebuilder;
	struct completion ended;
	struct bio bio;
	struct bio_vec vecs[PAXOS_LARGE_BATCH_MAX / PAXOS_BLOCK_SIZE];
};

static u32 capacity(const struct paxos_stream *stream)
{
	return stream->batch_max + READ_MIN;
}

static u8 *scratch_of(const struct paxos_stream *stream)
{
	return stream->raw + capacity(stream);
}

static struct stream_state *state_of(const struct paxos_stream *stream)
{
	return (struct stream_state *)(scratch_of(stream) + stream->batch_max);
}

static void read_end_io(struct bio *bio)
{
	bio_uninit(bio);
	complete(bio->bi_private);
}

/* Limit a read of @bytes after the valid data to the end of the ring, and to one bio. */
static u32 read_size(const struct paxos_stream *stream, u32 bytes)
{
	const struct paxos_ring *ring = &stream->journal->ring;

	return min_t(u64, min(bytes, PAXOS_LARGE_BATCH_MAX),
		     ring->offset + ring->size - stream->address - stream->filled);
}

/* Start reading @bytes after the valid data.  No read may be in flight. */
static void submit_read(struct paxos_stream *stream, u32 bytes)
{
	struct stream_state *state = state_of(stream);
	unsigned int flags;

	if (!bytes)
		return;
	bio_init(&state->bio, stream->journal->device.bdev, state->vecs, ARRAY_SIZE(state->vecs),
		 REQ_OP_READ | REQ_SYNC);
	state->bio.bi_iter.bi_sector = (stream->address + stream->filled) >> SECTOR_SHIFT;
	state->bio.bi_end_io = read_end_io;
	state->bio.bi_private = &state->ended;
	init_completion(&state->ended);
	stream->pending = paxos_device_map(&state->bio, stream->raw + stream->filled, bytes);
	flags = memalloc_noio_save();
	submit_bio(&state->bio);
	memalloc_noio_restore(flags);
}

/* Wait for the read in flight, if any.  A failed read adds no data. */
static void finish_read(struct paxos_stream *stream)
{
	if (!stream->pending)
		return;
	wait_for_completion_io(&state_of(stream)->ended);
	if (!state_of(stream)->bio.bi_status)
		stream->filled += stream->pending;
	stream->pending = 0;
}

static void drop_cache(struct paxos_stream *stream)
{
	finish_read(stream);
	stream->view->sectors = 0;
	stream->address = 0;
	stream->filled = 0;
}

/* Make the buffers large enough for a batch of @bytes.  That may drop the cache. */
static int get_buffers(struct paxos_stream *stream, u32 bytes)
{
	u32 batch_max = bytes > PAXOS_BATCH_MAX ? PAXOS_LARGE_BATCH_MAX : PAXOS_BATCH_MAX;
	unsigned int flags;
	u8 *raw;

	stream->buffers.used = true;
	if (batch_max <= stream->batch_max)
		return 0;
	if (!stream->essential && !paxos_has_free_memory())
		return -ENOMEM;
	finish_read(stream);
	/* Older kernels allocate vmalloc's page tables with GFP_KERNEL, whatever the flags. */
	flags = memalloc_noio_save();
	raw = paxos_lazy_alloc(&stream->buffers,
			       2 * batch_max + READ_MIN + sizeof(struct stream_state), 0);
	memalloc_noio_restore(flags);
	if (!raw)
		return -ENOMEM;
	stream->raw = raw;
	WRITE_ONCE(stream->batch_max, batch_max);
	stream->view = &state_of(stream)->view;
	drop_cache(stream);
	return 0;
}

void paxos_stream_init(struct paxos_stream *stream, struct paxos_journal *journal, bool essential)
{
	stream->journal = journal;
	stream->essential = essential;
	mutex_init(&stream->lock);
}

/* Wait for the read in flight and free the buffers.  @stream is initialized or zeroed. */
void paxos_stream_exit(struct paxos_stream *stream)
{
	finish_read(stream);
	paxos_lazy_free(&stream->buffers);
}

/*
 * The stream's part of paxos_journal_free_idle(); returns true if it has no buffers afterwards.
 * Skips a stream whose reader or read-ahead may be waiting for the disk.
 */
bool paxos_stream_free_idle(struct paxos_stream *stream, bool reserve)
{
	bool freed = false;

	if (!mutex_trylock(&stream->lock))
		return false;
	if (stream->pending && !completion_done(&state_of(stream)->ended))
		goto unlock;
	finish_read(stream);
	if (!reserve || !stream->essential)
		freed = paxos_lazy_expire(&stream->buffers);
	else if (paxos_has_free_memory())
		get_buffers(stream, paxos_ring_batch_max(&stream->journal->ring));
	if (freed)
		stream->batch_max = 0;
unlock:
	mutex_unlock(&stream->lock);
	return freed;
}

/* The number of valid bytes from device offset @address on. */
static u32 cached_from(const struct paxos_stream *stream, u64 address)
{
	u64 skip = address - stream->address;

	return skip < stream->filled ? stream->filled - skip : 0;
}

/* Make @address the start of the buffer, and keep the data after it.  No read may be in flight. */
static void move_to(struct paxos_stream *stream, u64 address)
{
	u32 kept = cached_from(stream, address);

	if (kept < stream->filled)
		memmove(stream->raw, stream->raw + stream->filled - kept, kept);
	stream->address = address;
	stream->filled = kept;
}

/* Get the @bytes at @address into the cache, with unreadable blocks marked. */
static int fill(struct paxos_stream *stream, u64 address, u32 bytes)
{
	u32 missing;
	int err;

	if (cached_from(stream, address) < bytes)
		finish_read(stream);
	if (cached_from(stream, address) >= bytes)
		return 0;
	move_to(stream, address);
	missing = read_size(stream, max(bytes, READ_MIN) - stream->filled);
	submit_read(stream, missing);
	finish_read(stream);
	if (stream->filled >= bytes)
		return 0;
	err = paxos_device_read_tolerant(&stream->journal->device, address + stream->filled,
					 stream->raw + stream->filled, missing);
	if (!err)
		stream->filled += missing;
	return err;
}

/* A batch of @bytes has ended at @end.  Read on, unless enough is cached for the next one. */
static void read_ahead(struct paxos_stream *stream, u64 end, u32 bytes)
{
	if (stream->pending || cached_from(stream, end) >= max(bytes, READ_MIN / 2))
		return;
	move_to(stream, end);
	submit_read(stream, read_size(stream, capacity(stream) - stream->filled));
}

static const u8 *data_at(const struct paxos_stream *stream, u64 address)
{
	return stream->raw + (address - stream->address);
}

/**
 * paxos_stream_load() - parse the batch at @address into @stream->view
 * @stream: stream whose lock is held
 * @address: device offset of a durable batch
 * @reread: read the batch from the device even if it is cached; @stream->raw then begins with it
 *
 * Return: 0, -EUCLEAN if the batch is corrupt or the cache is stale, -ENOMEM, or a device error.
 */
int paxos_stream_load(struct paxos_stream *stream, u64 address, bool reread)
{
	struct paxos_journal *journal = stream->journal;
	/* Pairs with commit_start(). */
	u64 freed = smp_load_acquire(&journal->freed);
	bool sequential;
	u32 bytes;
	int err;

	lockdep_assert_held(&stream->lock);
	err = get_buffers(stream, PAXOS_BATCH_MAX);
	if (err)
		return err;
	if (reread || stream->freed != freed)
		drop_cache(stream);
	stream->freed = freed;
	if (stream->view->sectors && stream->view->address == address)
		return 0;
	stream->view->sectors = 0;
	sequential = address - stream->address <= stream->filled + stream->pending;
	err = fill(stream, address, PAXOS_BLOCK_SIZE);
	if (err)
		return err;
	bytes = paxos_batch_extent(&journal->ring, data_at(stream, address), address);
	err = get_buffers(stream, bytes) ?: fill(stream, address, bytes);
	if (err)
		return err;
	if (!paxos_batch_parse(&journal->ring, data_at(stream, address), bytes, address,
			       scratch_of(stream), stream->view) ||
	    stream->view->sequence < paxos_archive_oldest(&journal->archive)) {
		stream->view->sectors = 0;
		return -EUCLEAN;
	}
	bytes = stream->view->sectors * PAXOS_SECTOR_SIZE;
	if (sequential)
		read_ahead(stream, address + bytes, bytes);
	return 0;
}

/**
 * paxos_stream_rebuild() - rebuild the damaged batch at @address into @stream->view
 * @stream: stream whose lock is held
 * @address: device offset of a durable batch
 *
 * Return: 0, -EUCLEAN if parity cannot restore the batch, or -ENOMEM.
 */
int paxos_stream_rebuild(struct paxos_stream *stream, u64 address)
{
	struct paxos_journal *journal = stream->journal;
	struct paxos_rebuilder *rebuilder;
	int err;

	lockdep_assert_held(&stream->lock);
	err = get_buffers(stream, paxos_ring_batch_max(&journal->ring));
	if (err)
		return err;
	drop_cache(stream);
	rebuilder = &state_of(stream)->rebuilder;
	paxos_archive_init_rebuild(journal, rebuilder, stream->raw, stream->batch_max);
	if (!paxos_rebuild_batch(&rebuilder->rebuild, address, 0, 0, scratch_of(stream),
				 stream->view)) {
		stream->view->sectors = 0;
		return -EUCLEAN;
	}
	pr_warn_ratelimited("%s: batch %llu at byte %llu is corrupt, and was rebuilt from parity; restart the group to rewrite it\n",
			    journal->path, stream->view->sequence, address);
	return 0;
}
