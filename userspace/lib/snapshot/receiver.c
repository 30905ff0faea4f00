// SPDX-License-Identifier: LGPL-2.1-only
/*
 * Fetches a snapshot and its tail from a peer.
 *
 * Chunks are written straight to their files, and the contiguous prefix is verified as it grows,
 * so memory does not depend on the size.  The tail grows while writes continue.  The transfer ends
 * when it overlaps the sender's log, and only then replaces the local snapshot.  If the peer offers
 * the snapshot that is already here, only the missing bytes are fetched.
 */
#include <errno.h>
#include <stdio.h>

#include "../clock.h"
#include "receiver.h"

#define ASK_US (SESSION_TICK_MS * 1000 / 2)	/* between requests for an offer */
#define OFFER_US 1000000	/* until another peer is asked */
#define RETRY_US 500000		/* after a failed transfer; doubles with each failure */
#define RETRY_DOUBLINGS 5
#define TIMEOUT_MIN_US 200000
#define TIMEOUT_FIRST_US 1000000
#define TIMEOUT_MAX_US (TRANSFER_STALL_US / 2)

void receiver_open(struct receiver *receiver, struct session *session, struct store *store,
		   const struct ipc_status *status)
{
	*receiver = (struct receiver){
		.session = session,
		.store = store,
		.status = status,
		/* Replies to an earlier process must not match. */
		.serial = now_us() << 8,
		.incoming = store_blank(store),
	};
}

static uint64_t request_from(struct receiver *receiver, uint16_t node,
			     struct transfer_message message)
{
	unsigned char head[TRANSFER_HEAD_BYTES];

	message.serial = ++receiver->serial;
	transfer_encode(&message, head);
	session_send(receiver->session, node, head, sizeof(head));
	return message.serial;
}

static uint64_t request(struct receiver *receiver, struct transfer_message message)
{
	return request_from(receiver, receiver->peer.node, message);
}

static void ask_to_replace(struct receiver *receiver, uint16_t node, uint64_t id)
{
	request_from(receiver, node,
		     (struct transfer_message){ .type = TRANSFER_DAMAGED, .id = id });
}

void receiver_complain(struct receiver *receiver, uint64_t id)
{
	if (receiver->source)
		ask_to_replace(receiver, receiver->source, id);
}

void receiver_refuse(struct receiver *receiver, uint64_t id, uint64_t pause_us)
{
	receiver->refused = id;
	if (pause_us)
		receiver->retry_us = now_us() + pause_us;
}

void receiver_repeat(struct receiver *receiver)
{
	receiver->turn--;
}

/* Everything before this offset has arrived. */
static uint64_t contiguous(const struct receiver *receiver)
{
	uint64_t offset = receiver->next;

	for (unsigned int i = 0; i < RECEIVER_WINDOW; i++)
		if (receiver->read[i].end && receiver->read[i].offset < offset)
			offset = receiver->read[i].offset;
	return offset;
}

/* Keeps the data, in case the next offer is of the same snapshot. */
static void leave_peer(struct receiver *receiver, uint64_t pause_us)
{
	receiver->next = contiguous(receiver);
	memset(receiver->read, 0, sizeof(receiver->read));
	receiver->peer = (struct receiver_peer){ 0 };
	receiver->retry_us = now_us() + pause_us;
}

static void drop_data(struct receiver *receiver)
{
	store_discard(receiver->store, &receiver->incoming, STORE_FETCHING);
	if (receiver->target == &receiver->store->current)
		snap_truncate(receiver->target, receiver->store->durable);
	receiver->target = NULL;
}

static void fail(struct receiver *receiver, const char *why)
{
	snprintf(receiver->problem, sizeof(receiver->problem),
		 "cannot use the snapshot of node %u: %s", receiver->peer.node, why);
	request(receiver, (struct transfer_message){ .type = TRANSFER_DONE });
	leave_peer(receiver, (uint64_t)RETRY_US << receiver->failures);
	receiver->failures += receiver->failures < RETRY_DOUBLINGS;
	drop_data(receiver);
}

void receiver_stop(struct receiver *receiver)
{
	if (!receiver->active)
		return;
	if (receiver->peer.node)
		request(receiver, (struct transfer_message){ .type = TRANSFER_DONE });
	leave_peer(receiver, 0);
	drop_data(receiver);
	receiver->failures = 0;
	receiver->active = false;
	receiver->problem[0] = '\0';
}

static int begin(struct receiver *receiver, const struct snap_header *header)
{
	struct store *store = receiver->store;
	struct snap *snap = &receiver->incoming;
	int error;

	if (receiver->target && receiver->target->header.id == header->id)
		return 0;
	drop_data(receiver);
	if (store->current.fd >= 0 && store->current.header.id == header->id) {
		receiver->target = &store->current;
		receiver->next = snap_size(header) + store->current.end.size;
		return 0;
	}
	receiver->target = snap;
	receiver->next = SNAP_HEADER_BYTES;
	error = store_create(store, snap, STORE_FETCHING);
	if (error)
		return error;
	snap->header = *header;
	snap_rewind(snap);
	return snap_write_header(snap) ?: store_open_tail(store, snap);
}

static int take_offer(struct receiver *receiver, const struct transfer_message *reply)
{
	const struct ipc_lineage *lineage = &receiver->status->lineage;
	struct snap_header header;
	int error = reply->body.left == SNAP_HEADER_BYTES ? snap_decode(&header, reply->body.at) :
							    -EBADMSG;

	if (error)
		return error;
	if (!lineage->known || memcmp(header.log, lineage->id, sizeof(header.log)))
		return -EXDEV;
	if (header.id == receiver->refused)
		return -ENOEXEC;
	if (header.slot < receiver->terms.floor)
		return -EAGAIN;
	if (receiver->peer.offered && header.id != receiver->target->header.id)
		return -EAGAIN;
	receiver->peer.offered = true;
	return begin(receiver, &header);
}

static void measure(struct receiver_peer *peer, uint64_t delay_us)
{
	uint64_t timeout = (3 * peer->timeout_us + 3 * delay_us) / 4;

	if (timeout < TIMEOUT_MIN_US)
		timeout = TIMEOUT_MIN_US;
	peer->timeout_us = timeout < TIMEOUT_MAX_US ? timeout : TIMEOUT_MAX_US;
}

static bool is_lack_of_space(int error)
{
	return error == -EXFULL || error == -ENOSPC || error == -EDQUOT;
}

/* As in snap_leaves_room(), but the files that the snapshot replaces count as free space. */
static int write_tail(struct receiver *receiver, const struct reader *body, uint64_t offset)
{
	const struct snap *snap = receiver->target, *old = &receiver->store->current;
	uint64_t space = snap_free_space(snap);
	int error = -EXFULL;

	if (snap != old)
		space += snap_size(&old->header) + old->end.size;
	if (space >= offset + 2 * body->left)
		error = snap_write(snap->tail, body->at, body->left, offset);
	/* A newer snapshot needs a shorter tail. */
	if (is_lack_of_space(error))
		ask_to_replace(receiver, receiver->peer.node, snap->header.id);
	return error;
}

static int take_data(struct receiver *receiver, const struct transfer_message *reply)
{
	struct snap *snap = receiver->target;
	uint64_t size = snap_size(&snap->header), offset = reply->offset;

	for (unsigned int i = 0; i < RECEIVER_WINDOW; i++) {
		struct receiver_read *read = &receiver->read[i];

		if (!read->end || offset != read->offset || reply->body.left != read->end - offset)
			continue;
		if (reply->serial == read->serial)
			measure(&receiver->peer, now_us() - read->sent_us);
		*read = (struct receiver_read){ 0 };
		receiver->advanced = true;
		if (offset >= size)
			return write_tail(receiver, &reply->body, offset - size);
		return snap_write(snap->fd, reply->body.at, reply->body.left,
				  snap_position(snap, offset));
	}
	return 0;
}

static const char *describe(int error)
{
	if (error == -ENOEXEC)
		return "the application could not restore it";
	return error == -EXDEV ? "it belongs to a different log" : snap_error(error);
}

void receiver_take(struct receiver *receiver, uint16_t node, const struct transfer_message *reply)
{
	struct receiver_peer *peer = &receiver->peer;
	int error;

	if (!peer->node || node != peer->node || reply->serial < peer->serial ||
	    reply->serial > receiver->serial)
		return;
	if (reply->type == TRANSFER_DECLINE)
		error = -EAGAIN;
	else if (reply->type == TRANSFER_OFFER)
		error = take_offer(receiver, reply);
	else if (reply->type == TRANSFER_DATA && peer->offered &&
		 reply->id == receiver->target->header.id)
		error = take_data(receiver, reply);
	else
		return;
	if (error == -EAGAIN) {
		leave_peer(receiver, ASK_US);
	} else if (error) {
		receiver->full = is_lack_of_space(error);
		fail(receiver, describe(error));
	} else {
		/* A peer that answers but has nothing new counts as stalled. */
		if (reply->type == TRANSFER_DATA || reply->end > peer->available)
			peer->heard_us = now_us();
		peer->available = reply->end;
		peer->sufficient = reply->slot;
	}
}

static void select_peer(struct receiver *receiver, uint64_t now)
{
	const struct ipc_status *status = receiver->status;

	for (unsigned int i = 0; i < status->peers; i++) {
		const struct ipc_peer *peer = &status->peer[receiver->turn++ % status->peers];

		if (peer->health != PAXOS_HEALTH_OK && peer->health != PAXOS_HEALTH_CATCH_UP)
			continue;
		if (receiver->terms.trusted && !receiver->terms.trusted(peer->node))
			continue;
		receiver->peer = (struct receiver_peer){
			.node = peer->node,
			.serial = receiver->serial + 1,
			.heard_us = now,
			.timeout_us = TIMEOUT_FIRST_US,
		};
		return;
	}
}

/* Returns false if there is nothing to read. */
static bool send_reads(struct receiver *receiver, uint64_t now)
{
	struct receiver_peer *peer = &receiver->peer;
	uint64_t size = snap_size(&receiver->target->header);
	bool reading = false, repeated = false;

	for (unsigned int i = 0; i < RECEIVER_WINDOW; i++) {
		struct receiver_read *read = &receiver->read[i];
		uint64_t end = receiver->next < size ? size : peer->available;

		if (!read->end && receiver->next >= end)
			continue;
		reading = true;
		if (!read->end) {
			read->offset = receiver->next;
			read->end = end - read->offset < TRANSFER_CHUNK_BYTES ?
				    end : read->offset + TRANSFER_CHUNK_BYTES;
			receiver->next = read->end;
		} else if (now - read->sent_us < peer->timeout_us) {
			continue;
		} else {
			repeated = true;
		}
		read->sent_us = now;
		read->serial = request(receiver, (struct transfer_message){
			.type = TRANSFER_READ,
			.id = receiver->target->header.id,
			.offset = read->offset,
			.end = read->end,
		});
	}
	if (repeated)
		measure(peer, peer->timeout_us);
	return reading;
}

static int verify(struct receiver *receiver)
{
	struct snap *snap = receiver->target;
	uint64_t size = snap_size(&snap->header), limit = contiguous(receiver);
	uint64_t available = receiver->peer.available;
	int result = snap_verify(snap, limit) ?:
		     snap_scan_tail(snap, &snap->end, limit > size ? limit - size : 0, NULL, NULL);

	/* A peer offers only whole records, so one that extends further has a damaged length. */
	return !result && limit >= available && size + snap->end.size < available ? -EBADMSG :
										    result;
}

static int commit(struct receiver *receiver)
{
	struct snap *snap = receiver->target;

	receiver->source = receiver->peer.node;
	if (snap != &receiver->incoming)
		return store_sync(receiver->store);
	if (receiver->terms.trial)
		return store_commit_trial(receiver->store, snap, STORE_FETCHING);
	return store_commit(receiver->store, snap, STORE_FETCHING);
}

/* Returns true if the transfer is complete. */
static bool check(struct receiver *receiver, uint64_t slot)
{
	struct snap *snap = receiver->target;
	int result = verify(receiver), verdict = 0;
	const char *why = NULL;

	if (result == SNAP_MORE)
		session_wake(receiver->session);
	/* The tail continues to arrive during the inspection. */
	if (result >= 0 && receiver->terms.inspect)
		verdict = receiver->terms.inspect(snap, contiguous(receiver), &why);
	if (verdict < 0)
		result = verdict;
	if (result == -EBADMSG)
		ask_to_replace(receiver, receiver->peer.node, snap->header.id);
	if (result >= 0) {
		if (verdict || !snap_verified(snap) || snap->end.last < slot ||
		    snap->end.last < receiver->peer.sufficient)
			return false;
		result = commit(receiver);
	}
	if (result)
		fail(receiver, why ?: snap_error(result));
	else
		receiver_stop(receiver);
	return !result;
}

bool receiver_step(struct receiver *receiver, uint64_t slot)
{
	struct receiver_peer *peer = &receiver->peer;
	uint64_t now;

	receiver->active = true;
	if (peer->offered && check(receiver, slot))
		return true;
	now = now_us();
	if (peer->node && now - peer->heard_us >= (peer->offered ? TRANSFER_STALL_US : OFFER_US))
		leave_peer(receiver, 0);
	if (!peer->node && now >= receiver->retry_us)
		select_peer(receiver, now);
	if (!peer->node || (peer->offered && send_reads(receiver, now)))
		return false;
	if (!peer->asked_us || now - peer->asked_us >= ASK_US) {
		peer->asked_us = now;
		request(receiver, (struct transfer_message){
			.type = TRANSFER_ASK,
			.offset = receiver->terms.floor,
			.slot = peer->offered ? 0 : slot,
		});
	}
	return false;
}

uint64_t receiver_bytes(const struct receiver *receiver)
{
	return receiver->target ? contiguous(receiver) : 0;
}

unsigned int receiver_percent(const struct receiver *receiver)
{
	uint64_t done = contiguous(receiver), all = receiver->peer.available;

	return done < all ? done / (all / 100 + 1) : 99;
}
