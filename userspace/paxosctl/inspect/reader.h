/* SPDX-License-Identifier: GPL-2.0 */
/* Reading the ring of an image, for inspect and salvage: see reader.c. */
#ifndef PAXOSCTL_READER_H
#define PAXOSCTL_READER_H

#include "../core.h"
#include "image.h"

struct ring_reader {
	const struct image *image;
	const struct paxos_ring *ring;
	u8 *window;			/* data that was read ahead */
	uint64_t base;			/* device offset of @window; 0: it is empty */
	size_t filled;			/* bytes in @window */
	size_t ahead;			/* the least size of the next sequential read */
	u8 *scratch;			/* PAXOS_LARGE_BATCH_MAX bytes, for parsing a batch */
	struct paxos_rebuild rebuild;
};

void reader_open(struct ring_reader *reader, const struct image *image,
		 const struct paxos_ring *ring, const struct paxos_super *super);
/* @reader may also be zeroed. */
void reader_close(struct ring_reader *reader);

/*
 * These set *@at to the data from device offset @offset on, which is valid until the next call.
 * Unreadable sectors are marked.  A negative errno means that all of them are unreadable.
 * A window has paxos_ring_window() bytes and wraps at the end of the ring.
 */
int reader_window(struct ring_reader *reader, uint64_t offset, const u8 **at);
int reader_span(struct ring_reader *reader, uint64_t offset, size_t bytes, const u8 **at);

/* Makes the next window come from the device. */
static inline void reader_discard(struct ring_reader *reader)
{
	reader->base = 0;
}

#endif
