// SPDX-License-Identifier: GPL-2.0
/*
 * Reads the ring of an image as the module reads its device.  A read that fails is repeated block
 * by block, and each sector of an unreadable block is marked as such.
 */
#include <stdlib.h>
#include <string.h>

#include "../cli/output.h"
#include "reader.h"

#define WINDOW_BYTES	(4u << 20)
/* Sequential reads double in size.  A running node's commits may have to wait for a whole read. */
#define READ_MIN	(64u << 10)
#define READ_MAX	(1u << 20)

static_assert(PAXOS_LARGE_WINDOW + READ_MAX <= WINDOW_BYTES, "a window and a read fit");

/* Returns an error only if no block is readable. */
static int read_blocks(const struct image *image, uint64_t offset, u8 *to, size_t bytes)
{
	int error = image_read(image, offset, to, bytes);
	size_t bad = 0;

	for (size_t at = 0; error && at < bytes; at += PAXOS_BLOCK_SIZE) {
		if (!image_read(image, offset + at, to + at, PAXOS_BLOCK_SIZE))
			continue;
		bad += PAXOS_BLOCK_SIZE;
		for (u32 i = 0; i < PAXOS_BLOCK_SIZE; i += PAXOS_SECTOR_SIZE)
			paxos_sector_unreadable((struct paxos_sector *)(to + at + i));
	}
	return bad == bytes ? error : 0;
}

static bool read_for_rebuild(void *source, u64 address, u8 *to)
{
	const struct ring_reader *reader = source;

	return !read_blocks(reader->image, address, to, paxos_ring_span(reader->ring, address));
}

void reader_open(struct ring_reader *reader, const struct image *image,
		 const struct paxos_ring *ring, const struct paxos_super *super)
{
	*reader = (struct ring_reader) {
		.image = image,
		.ring = ring,
		.window = image_buffer(WINDOW_BYTES),
		.scratch = must(calloc(1, PAXOS_LARGE_BATCH_MAX)),
		.rebuild = {
			.ring = ring,
			.read = read_for_rebuild,
			.source = reader,
			.sectors = image_buffer(PAXOS_LARGE_BATCH_MAX),
			.oldest = le64_to_cpu(super->start_sequence),
		},
	};
}

void reader_close(struct ring_reader *reader)
{
	free(reader->rebuild.sectors);
	free(reader->scratch);
	free(reader->window);
}

/* Appends @bytes of the ring to the window.  Returns an error only if no block is readable. */
static int read_more(struct ring_reader *reader, size_t bytes)
{
	const struct paxos_ring *ring = reader->ring;
	uint64_t from = (reader->base - ring->offset + reader->filled) % ring->size;
	size_t part = port_min(bytes, ring->size - from);
	u8 *to = reader->window + reader->filled;
	int error = read_blocks(reader->image, ring->offset + from, to, part);

	if (part < bytes && !read_blocks(reader->image, ring->offset, to + part, bytes - part))
		error = 0;
	reader->filled += bytes;
	return error;
}

int reader_window(struct ring_reader *reader, uint64_t offset, const u8 **at)
{
	uint64_t skip = paxos_ring_distance(reader->ring, reader->base, offset);
	size_t bytes = paxos_ring_window(reader->ring);

	if (!reader->base || skip >= reader->filled) {
		reader->base = offset;
		reader->filled = 0;
		reader->ahead = READ_MIN;
		*at = reader->window;
		return read_more(reader, bytes);
	}
	if (skip + bytes > reader->filled) {
		size_t more = port_max(skip + bytes - reader->filled, reader->ahead);

		if (reader->filled + more > WINDOW_BYTES) {
			reader->base = offset;
			reader->filled -= skip;
			memmove(reader->window, reader->window + skip, reader->filled);
			skip = 0;
		}
		reader->ahead = port_min(2 * reader->ahead, (size_t)READ_MAX);
		/* If this fails, the marks tell the caller, which may not need these blocks. */
		read_more(reader, more);
	}
	*at = reader->window + skip;
	return 0;
}

int reader_span(struct ring_reader *reader, uint64_t offset, size_t bytes, const u8 **at)
{
	reader_discard(reader);
	*at = reader->window;
	return read_blocks(reader->image, offset, reader->window, bytes);
}
