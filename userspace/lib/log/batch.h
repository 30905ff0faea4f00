/* SPDX-License-Identifier: LGPL-2.1-only */
/* From a delivered slot to the values in it and their requests. */
#ifndef PAXOS_LIB_BATCH_H
#define PAXOS_LIB_BATCH_H

#include "outbox.h"
#include "parts.h"

struct batch {
	struct entry_head head;	/* kind 0: the slot has no head in this format */
	bool foreign;		/* it holds another program's value, or a malformed one */
	uint32_t count;		/* of values to apply */
	struct reader values;	/* read each with read_block(); the lengths are verified */
	struct sent *sent;
	unsigned char *joined;
};

/*
 * Call this for every slot, in order; @value may be NULL.  The host cannot continue after an
 * error: -ENOMEM, or -EPROTO for an entry of a later version.
 */
int batch_open(struct batch *batch, struct outbox *outbox, struct parts *parts, uint64_t slot,
	       const void *value, size_t size);
void batch_close(struct batch *batch);

/* The request of value @index, or NULL if the value is not pending here. */
static inline void *batch_request(const struct batch *batch, uint32_t index)
{
	return batch->sent ? batch->sent->request[index] : NULL;
}

#endif
