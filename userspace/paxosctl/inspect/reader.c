// SPDX-License-Identifier: GPL-2.0
/*
 * Reads the ring of an image as the module reads its device.  A read that fails is repeated block
 * by block, and each sector of an unreadable block is marked as such.
 */
#include <stdlib.h>

#include "../cli/output.h"
#include "reader.h"

/* The size of the read-ahead; several times PAXOS_LARGE_WINDOW. */
#define WINDOW_BYTES (4u << 20)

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

int reader_window(struct ring_reader *reader, uint64_t offset, const u8 **at)
{
	const struct paxos_ring *ring = reader->ring;
	size_t part = port_min(WINDOW_BYTES, ring->offset + ring->size - offset);
	uint64_t skip = paxos_ring_distance(ring, reader->base, offset);
	int error, wrapped;

	if (reader->base && skip + paxos_ring_window(ring) <= WINDOW_BYTES) {
		*at = reader->window + skip;
		return 0;
	}
	error = read_blocks(reader->image, offset, reader->window, part);
	wrapped = read_blocks(reader->image, ring->offset, reader->window + part,
			      WINDOW_BYTES - part);
	reader->base = offset;
	*at = reader->window;
	return error ?: wrapped;
}

int reader_span(struct ring_reader *reader, uint64_t offset, size_t bytes, const u8 **at)
{
	reader_discard(reader);
	*at = reader->window;
	return read_blocks(reader->image, offset, reader->window, bytes);
}
