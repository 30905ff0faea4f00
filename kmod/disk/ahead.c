// SPDX-License-Identifier: GPL-2.0
/*
 * Read-ahead of the ring for replay.
 *
 * Replay parses a window that slides along the ring.  Meanwhile, several reads fill the free part
 * of the buffer with the data after the window.  Each read is waited for, in order, when the
 * window reaches its data.  A read error is ignored until then, because the data may lie beyond
 * the end of the journal.  If the data is needed, it is read again, skipping unreadable blocks.
 *
 * The buffer is circular too.  It is mapped twice in a row, so that neither a window nor a read
 * wraps, and no data has to be moved.
 *
 * All state is in struct paxos_ahead, which replay owns.  The functions run in the work item that
 * starts the group, and sleep.  A read's memory belongs to the device until finish_read() has
 * waited for the read.
 */
#include <linux/blkdev.h>
#include <linux/math64.h>
#include <linux/mm.h>
#include <linux/slab.h>
#include <linux/vmalloc.h>

#include "ahead.h"
#include "private.h"

static void *map_twice(void *memory, size_t bytes)
{
	unsigned int count = bytes / PAGE_SIZE, i;
	struct page **pages = kvmalloc_array(count, 2 * sizeof(*pages), GFP_KERNEL);
	void *mirror;

	if (!pages)
		return NULL;
	for (i = 0; i < count; i++) {
		pages[i] = vmalloc_to_page(memory + i * PAGE_SIZE);
		pages[count + i] = pages[i];
	}
	mirror = vmap(pages, 2 * count, VM_MAP, PAGE_KERNEL);
	kvfree(pages);
	return mirror;
}

/**
 * paxos_ahead_open() - prepare to read a ring sequentially
 * @ahead: read-ahead state to initialize
 * @device: open device
 * @ring: the ring on @device
 * @from: device offset of the first window
 *
 * No read is submitted yet.
 *
 * Return: 0 or -ENOMEM.  Call paxos_ahead_close() in both cases.
 */
int paxos_ahead_open(struct paxos_ahead *ahead, struct paxos_device *device,
		     const struct paxos_ring *ring, u64 from)
{
	u32 i;

	memset(ahead, 0, sizeof(*ahead));
	ahead->device = device;
	ahead->ring = ring;
	ahead->offset = from;
	ahead->next = from;
	ahead->size = 2 * paxos_ring_window(ring);
	ahead->reads = ahead->size / PAXOS_AHEAD_READ;
	ahead->memory = vmalloc(ahead->size);
	if (ahead->memory)
		ahead->mirror = map_twice(ahead->memory, ahead->size);
	if (!ahead->mirror)
		return -ENOMEM;
	for (i = 0; i < ahead->reads; i++) {
		ahead->read[i] = kmalloc(sizeof(*ahead->read[i]), GFP_KERNEL);
		if (!ahead->read[i])
			return -ENOMEM;
	}
	return 0;
}

/* The place in the buffer of the byte at @position. */
static u8 *buffer_at(const struct paxos_ahead *ahead, u64 position)
{
	u32 offset;

	div_u64_rem(position, ahead->size, &offset);
	return ahead->mirror + offset;
}

static void read_end_io(struct bio *bio)
{
	struct paxos_ahead_read *read = bio->bi_private;

	bio_uninit(bio);
	complete(&read->ended);
}

/* Submit the next read.  A read stops at the end of the ring. */
static void submit_read(struct paxos_ahead *ahead)
{
	const struct paxos_ring *ring = ahead->ring;
	struct paxos_ahead_read *read =
		ahead->read[(ahead->oldest + ahead->in_flight) % ahead->reads];
	u64 left = ring->offset + ring->size - ahead->next;

	bio_init(&read->bio, ahead->device->bdev, read->vecs, ARRAY_SIZE(read->vecs),
		 REQ_OP_READ | REQ_SYNC);
	read->offset = ahead->next;
	read->bio.bi_iter.bi_sector = read->offset >> SECTOR_SHIFT;
	read->bio.bi_end_io = read_end_io;
	read->bio.bi_private = read;
	init_completion(&read->ended);
	read->bytes = paxos_device_map(&read->bio, buffer_at(ahead, ahead->submitted),
				       min_t(u64, left, PAXOS_AHEAD_READ));
	ahead->submitted += read->bytes;
	ahead->next += read->bytes;
	if (read->bytes == left)
		ahead->next = ring->offset;
	ahead->in_flight++;
	submit_bio(&read->bio);
}

/* Submit reads until the buffer is full. */
static void submit_reads(struct paxos_ahead *ahead)
{
	while (ahead->in_flight < ahead->reads &&
	       ahead->submitted + PAXOS_AHEAD_READ <= ahead->window + ahead->size)
		submit_read(ahead);
}

/* Wait for the oldest read.  If it failed and its data is @wanted, salvage the readable blocks. */
static void finish_read(struct paxos_ahead *ahead, bool wanted)
{
	struct paxos_ahead_read *read = ahead->read[ahead->oldest];

	wait_for_completion_io(&read->ended);
	if (read->bio.bi_status && wanted && !ahead->err)
		ahead->err =
			paxos_device_read_tolerant(ahead->device, read->offset,
						   buffer_at(ahead, ahead->finished), read->bytes);
	ahead->finished += read->bytes;
	ahead->oldest = (ahead->oldest + 1) % ahead->reads;
	ahead->in_flight--;
}

/**
 * paxos_ahead_close() - wait for the reads in flight, and free the memory
 * @ahead: read-ahead state that was passed to paxos_ahead_open(), or is zeroed
 */
void paxos_ahead_close(struct paxos_ahead *ahead)
{
	u32 i;

	while (ahead->in_flight)
		finish_read(ahead, false);
	for (i = 0; i < ahead->reads; i++)
		kfree(ahead->read[i]);
	vunmap(ahead->mirror);
	vfree(ahead->memory);
}

/**
 * paxos_ahead_window() - get paxos_ring_window() bytes of the ring
 * @ahead: open read-ahead state
 * @offset: device offset of the window; must not precede the previous window in ring order
 * @at: set to the window's data, which is valid until the next call
 *
 * Single unreadable blocks are not an error; paxos_device_read_tolerant() marks them in the data.
 *
 * Return: 0, or a negative error if the device failed to read the window.
 */
int paxos_ahead_window(struct paxos_ahead *ahead, u64 offset, const u8 **at)
{
	ahead->window += paxos_ring_distance(ahead->ring, ahead->offset, offset);
	ahead->offset = offset;
	submit_reads(ahead);
	while (!ahead->err && ahead->finished < ahead->window + paxos_ring_window(ahead->ring)) {
		finish_read(ahead, true);
		submit_reads(ahead);
	}
	*at = buffer_at(ahead, ahead->window);
	return ahead->err;
}

/* Does the sector at device offset @address belong to batch @sequence or a later one? */
static bool sector_is_since(struct paxos_device *device, const struct paxos_ring *ring, u64 address,
			    u64 sequence, u8 *scratch)
{
	const struct paxos_sector *sector = (const struct paxos_sector *)scratch;

	return !paxos_device_read(device, address, scratch, PAXOS_BLOCK_SIZE) &&
	       le64_to_cpu(sector->sequence) >= sequence &&
	       le64_to_cpu(sector->address) == address &&
	       le32_to_cpu(sector->disk_tag) == ring->disk_tag && paxos_sector_intact(sector);
}

/**
 * paxos_ahead_measure() - estimate how many bytes of the ring must be replayed
 * @device: open device
 * @ring: the ring on @device
 * @super: superblock with the position of the first batch
 * @scratch: page-aligned buffer of PAXOS_BLOCK_SIZE bytes
 *
 * Sequence numbers increase from the first batch to the end of the journal, so a binary search
 * finds that end.  Corruption can make the result wrong, but it is only used to report progress.
 *
 * Return: the estimate in bytes, which may be up to PAXOS_BATCH_MAX too high.
 */
u64 paxos_ahead_measure(struct paxos_device *device, const struct paxos_ring *ring,
			const struct paxos_super *super, u8 *scratch)
{
	u64 from = paxos_ring_place(ring, le64_to_cpu(super->start_offset));
	u64 sequence = le64_to_cpu(super->start_sequence);
	u64 last = ring->offset + ring->size - PAXOS_BATCH_MAX;
	u64 low = 0, high = ring->size, middle, address;

	while (high - low > PAXOS_BATCH_MAX) {
		middle = round_down(low + (high - low) / 2, PAXOS_BLOCK_SIZE);
		address = from + middle;
		if (address >= ring->offset + ring->size)
			address -= ring->size;
		/* Batches never wrap, so the sectors after @last may be an unused gap. */
		if (sector_is_since(device, ring, min(address, last), sequence, scratch))
			low = middle;
		else
			high = middle;
	}
	return high;
}
