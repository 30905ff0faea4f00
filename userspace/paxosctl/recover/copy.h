/* SPDX-License-Identifier: GPL-2.0 */
/* Copies a journal into a ring of another size: see copy.c. */
#ifndef PAXOSCTL_COPY_H
#define PAXOSCTL_COPY_H

#include "../inspect/inspect.h"

struct copy {
	const struct inspection *from;	/* its superblock is good */
	struct image to;		/* open for writing; the new ring has its stamps */
	uint64_t ring_size;
	bool in_place;			/* the new ring is an extension of the old one */
	uint64_t through;		/* unless 0, the copy may end once this slot is chosen */

	/* The results. */
	struct paxos_super super;	/* describes the copy; the caller writes it */
	struct inspection seen;		/* a replay of the copy */
};

/*
 * Copies the batches as far as they are intact, flushes them, and replays the result, which the
 * caller must check.  Returns 0 or a negative errno; -EFBIG: the new ring is too small, and
 * -EBADMSG: a record is corrupt.
 */
int copy_journal(struct copy *copy);
/* Stamps the ring of @ring_size bytes for the disk of @super. */
int copy_prepare(int fd, const struct paxos_super *super, uint64_t ring_size);

#endif
