/* SPDX-License-Identifier: GPL-2.0 */
/* Read-ahead of the ring for replay.  Private to the journal. */
#ifndef _PAXOS_AHEAD_H
#define _PAXOS_AHEAD_H

#include <linux/completion.h>

#include "device.h"

/* The size of one read in bytes, large enough for sequential throughput. */
#define PAXOS_AHEAD_READ	SZ_128K
/* The most reads in flight. */
#define PAXOS_AHEAD_READS	(2 * PAXOS_LARGE_WINDOW / PAXOS_AHEAD_READ)

struct paxos_ahead_read {
	struct bio bio;
	struct bio_vec vecs[PAXOS_AHEAD_READ / PAXOS_BLOCK_SIZE];
	struct completion ended;
	u64 offset;			/* device offset of the read */
	u32 bytes;
};

struct paxos_ahead {
	struct paxos_device *device;
	const struct paxos_ring *ring;
	u32 size;			/* the window that replay parses, and as much read-ahead */
	void *memory;			/* @size bytes */
	u8 *mirror;			/* @memory, mapped twice in a row */

	/*
	 * Byte positions, counted from where replay began.  Modulo @size, they are offsets into
	 * the buffer.
	 */
	u64 window;			/* start of the window */
	u64 finished;			/* end of the finished reads */
	u64 submitted;			/* end of the submitted reads */

	u64 offset;			/* device offset of the window */
	u64 next;			/* device offset of the next read to submit */
	int err;			/* first read error; all later windows return it too */

	u32 reads;			/* allocated elements of @read */
	u32 oldest;			/* index in @read of the oldest read in flight */
	u32 in_flight;			/* number of reads in flight */
	struct paxos_ahead_read *read[PAXOS_AHEAD_READS];
};

int paxos_ahead_open(struct paxos_ahead *ahead, struct paxos_device *device,
		     const struct paxos_ring *ring, u64 from);
void paxos_ahead_close(struct paxos_ahead *ahead);
int paxos_ahead_window(struct paxos_ahead *ahead, u64 offset, const u8 **at);

u64 paxos_ahead_measure(struct paxos_device *device, const struct paxos_ring *ring,
			const struct paxos_super *super, u8 *scratch);

#endif /* _PAXOS_AHEAD_H */
