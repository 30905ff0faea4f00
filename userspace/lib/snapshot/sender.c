// SPDX-License-Identifier: LGPL-2.1-only
/* The sender keeps no state for each receiver, so any number of them can read at once. */
#include <errno.h>

#include "../clock.h"
#include "sender.h"

#define LINGER_US 500000	/* for the next request of another receiver */

static int read_chunk(const struct snap *snap, const struct transfer_message *request,
		      unsigned char *into)
{
	uint64_t size = snap_size(&snap->header), length = request->end - request->offset;

	if (request->id != snap->header.id || request->end <= request->offset ||
	    length > TRANSFER_CHUNK_BYTES || request->end > size + snap->end.size ||
	    (request->offset < size && request->end > size) ||
	    (snap->bare && request->offset < SNAP_HEADER_BYTES))
		return -EINVAL;
	if (request->offset < size)
		return snap_read(snap->fd, into, length, snap_position(snap, request->offset)) ?:
		       (int)length;
	return snap_read(snap->tail, into, length, request->offset - size) ?: (int)length;
}

/* Returns the length of the body, or an error. */
static int fill_body(struct sender *sender, const struct sender_stock *stock,
		     const struct transfer_message *request)
{
	const struct snap *snap = stock->snap;
	struct snap_header header;
	int length;

	if (request->type == TRANSFER_ASK && request->slot > stock->applied)
		return -EAGAIN;
	if (!snap || snap->header.id == sender->damaged ||
	    (request->type == TRANSFER_ASK && request->offset > snap->header.slot)) {
		sender->wanted |= request->type == TRANSFER_ASK;
		return -EAGAIN;
	}
	if (request->type == TRANSFER_ASK) {
		header = snap->header;
		snap_encode(&header, snap->buffer + TRANSFER_HEAD_BYTES);
		return SNAP_HEADER_BYTES;
	}
	length = read_chunk(snap, request, snap->buffer + TRANSFER_HEAD_BYTES);
	if (length == -EBADMSG || length == -EIO)
		sender->damaged = snap->header.id;
	return length;
}

/* Leaves most of this node's log as a margin against trims while the receiver finishes. */
static uint64_t sufficient_slot(const struct sender_stock *stock)
{
	if (stock->applied < stock->first)
		return stock->applied;
	return stock->applied - (stock->applied - stock->first) / 4;
}

void sender_serve(struct sender *sender, struct session *session, const struct sender_stock *stock,
		  uint16_t node, const struct transfer_message *request)
{
	struct transfer_message reply = { .type = TRANSFER_DECLINE, .serial = request->serial };
	const struct snap *snap = stock->snap;
	unsigned char head[TRANSFER_HEAD_BYTES];
	int length;

	if (request->type == TRANSFER_DAMAGED && snap && request->id == snap->header.id)
		sender->damaged = request->id;
	if (request->type == TRANSFER_DONE && sender->busy_us > now_us() + LINGER_US)
		sender->busy_us = now_us() + LINGER_US;
	if (request->type != TRANSFER_ASK && request->type != TRANSFER_READ)
		return;
	length = fill_body(sender, stock, request);
	if (length < 0) {
		transfer_encode(&reply, head);
		session_send(session, node, head, sizeof(head));
		return;
	}
	reply.type = request->type == TRANSFER_ASK ? TRANSFER_OFFER : TRANSFER_DATA;
	reply.id = snap->header.id;
	reply.offset = request->offset;
	reply.end = snap_size(&snap->header) + snap->end.size;
	reply.slot = sufficient_slot(stock);
	if (sender->needed < reply.slot)
		sender->needed = reply.slot;
	if (request->type == TRANSFER_ASK && sender->needed < request->slot)
		sender->needed = request->slot;
	transfer_encode(&reply, snap->buffer);
	session_send(session, node, snap->buffer, TRANSFER_HEAD_BYTES + length);
	sender->busy_us = now_us() + TRANSFER_STALL_US;
}
