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
	struct copier *copier;		/* the progress; NULL at first */

	/* The results. */
	bool intact;			/* of copy_advance(): it has met no corruption */
	struct paxos_super super;	/* describes the copy; the caller writes it */
	struct inspection seen;		/* of copy_journal(): a replay of the copy */
};

/*
 * Copies the batches as far as they are intact, flushes them, and replays the result, which the
 * caller must check.  Returns 0 or a negative errno; -EFBIG: the new ring is too small, and
 * -EBADMSG: a record is corrupt.
 */
int copy_journal(struct copy *copy);

/*
 * A complete copy in rounds, each of which reads back what it has written.  Before a round, the
 * caller reads the superblock of @copy->from again.  copy_close() must follow.
 *
 * copy_advance() copies what a running node has added, and sets *@bytes to its size.  It leaves
 * corruption and a lack of space to copy_finish(), which needs a stopped node and, in place, an
 * extended device.  The errors are those above, and -EILSEQ: the copy reads back differently.
 */
int copy_advance(struct copy *copy, uint64_t *bytes);
int copy_finish(struct copy *copy);
void copy_close(struct copy *copy);

/* Stamps the ring of @ring_size bytes for the disk of @super. */
int copy_prepare(int fd, const struct paxos_super *super, uint64_t ring_size);

#endif
