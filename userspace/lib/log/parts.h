/* SPDX-License-Identifier: LGPL-2.1-only */
/*
 * Reassembly of values that are longer than a slot.  Unfinished values are part of the replicated
 * state: every host drops them at the same slot, and snapshots must include them.
 */
#ifndef PAXOS_LIB_PARTS_H
#define PAXOS_LIB_PARTS_H

#include "entry.h"

struct part {
	unsigned char *data;	/* NULL until it is delivered */
	size_t size;
};

struct unfinished {
	struct unfinished *next;
	uint64_t origin;
	uint64_t number;	/* of the first part */
	uint64_t slot;		/* of the newest part */
	uint32_t count;
	uint32_t missing;
	struct part part[];
};

/* All zeroes is the empty set. */
struct parts {
	struct unfinished *first;
	unsigned int count;
};

void parts_clear(struct parts *parts);
/* These two also serve to load a snapshot.  NULL and false mean that memory ran out. */
struct unfinished *parts_add(struct parts *parts, uint64_t origin, uint64_t number, uint64_t slot,
			     uint32_t count);
/* Ignores an empty or repeated part.  @index must be below the count. */
bool parts_put(struct unfinished *value, uint32_t index, const void *data, size_t size);

/* Stores a part.  If that completes its value, sets @whole, whose data the caller frees. */
int parts_take(struct parts *parts, uint64_t slot, const struct entry_head *head,
	       const struct reader *data, struct part *whole);
/* Drops one value that is too old at @slot, or too many, and identifies it.  False: none is. */
bool parts_drop(struct parts *parts, const struct entry_format *format, uint64_t slot,
		uint64_t *origin, uint64_t *number);

#endif
