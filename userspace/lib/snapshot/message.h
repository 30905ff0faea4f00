/* SPDX-License-Identifier: LGPL-2.1-only */
/*
 * Messages of a snapshot transfer.  A snapshot and its tail form one sequence of bytes, which the
 * receiver reads by offset.  Every request is idempotent, and only the receiver retransmits.
 */
#ifndef PAXOS_LIB_MESSAGE_H
#define PAXOS_LIB_MESSAGE_H

#include "../log/reader.h"

#define TRANSFER_MAGIC 0x31545850		/* "PXT1" */
#define TRANSFER_HEAD_BYTES 48
#define TRANSFER_CHUNK_BYTES (30u << 10)	/* with its headers, one 32 KiB kernel allocation */
#define TRANSFER_STALL_US 5000000		/* then the receiver tries another peer */

enum transfer_type {
	TRANSFER_ASK = 1,	/* for a state through @slot, whose snapshot reaches @offset */
	TRANSFER_OFFER = 2,	/* @id, @end, @slot and the snapshot's header */
	TRANSFER_DECLINE = 3,	/* the peer has nothing suitable at the moment */
	TRANSFER_READ = 4,	/* @id, and the bytes from @offset to @end */
	TRANSFER_DATA = 5,	/* @id, @offset, @end, @slot and those bytes */
	TRANSFER_DAMAGED = 6,	/* snapshot @id or its tail is unusable, so save another */
	TRANSFER_DONE = 7,	/* the receiver needs nothing more from this peer */
};

struct transfer_message {
	uint32_t type;
	uint64_t serial;	/* of the request, repeated in the reply */
	uint64_t id;
	uint64_t offset;
	uint64_t end;		/* in a reply: the bytes that are available now */
	uint64_t slot;		/* in a reply: from here on, the sender's log is enough */
	struct reader body;
};

/* Writes TRANSFER_HEAD_BYTES. */
void transfer_encode(const struct transfer_message *message, unsigned char *at);
bool transfer_decode(struct transfer_message *message, const void *data, size_t size);

#endif
