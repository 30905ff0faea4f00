// SPDX-License-Identifier: GPL-2.0
/*
 * Updates: the queue, its packing into batches, and applying each batch once and in order.
 *
 * The log may reorder and repeat proposals.  Each batch therefore names its predecessor, and is
 * skipped unless that is its writer's last one.  The writer sees this too, and goes back.
 */
#include "sm.h"

/* While this many batches are in flight, only a full one is added. */
#define BATCHES_EAGER	4u
#define RAW_FLIGHT_MAX	1024u
#define LENGTH_BYTES	2u

static_assert(PAXOS_UPDATE_MAX + LENGTH_BYTES <= SM_PART_BYTES, "an update fits a batch");

/* ---- the queue ---- */

static void ring_write(u8 *ring, u64 position, const void *data, u32 length)
{
	u32 at = position % PAXOS_QUEUE_BYTES, head = port_min(length, PAXOS_QUEUE_BYTES - at);

	memcpy(ring + at, data, head);
	if (head < length)
		memcpy(ring, (const u8 *)data + head, length - head);
}

static void ring_read(const u8 *ring, u64 position, u8 *data, u32 length)
{
	u32 at = position % PAXOS_QUEUE_BYTES, head = port_min(length, PAXOS_QUEUE_BYTES - at);

	memcpy(data, ring + at, head);
	if (head < length)
		memcpy(data + head, ring, length - head);
}

/* The position after the update at @position. */
static u64 ring_next(const u8 *ring, u64 position)
{
	return position + LENGTH_BYTES + ring[position % PAXOS_QUEUE_BYTES] +
	       (ring[(position + 1) % PAXOS_QUEUE_BYTES] << 8);
}

/* Queue an update.  See paxos_machine_submit() for the errors. */
int sm_submit(struct sm_shared *shared, const void *value, size_t length)
{
	if (!length || !value)
		return -EINVAL;
	if (length > PAXOS_UPDATE_MAX)
		return -EMSGSIZE;
	if (shared->refusal)
		return shared->refusal;
	if (shared->end + LENGTH_BYTES + length - shared->start > PAXOS_QUEUE_BYTES)
		return -ENOBUFS;
	shared->ring[shared->end++ % PAXOS_QUEUE_BYTES] = length;
	shared->ring[shared->end++ % PAXOS_QUEUE_BYTES] = length >> 8;
	ring_write(shared->ring, shared->end, value, length);
	shared->end += length;
	return 0;
}

static void acknowledge(struct sm *sm, u64 position)
{
	struct sm_updates *u = &sm->updates;

	for (; u->acked < position; u->acknowledged++)
		u->acked = ring_next(sm->shared.ring, u->acked);
	u->sent = port_max(u->sent, u->acked);
}

/* ---- the writers ---- */

/* The index of @node, or SM_WRITERS. */
static u32 find_writer(const struct sm_writers *writers, u16 node)
{
	u32 i = 0;

	while (i < SM_WRITERS && le16_to_cpu(writers->node[i]) != node)
		i++;
	return i;
}

static __le64 last_id(const struct sm_writers *writers, u16 node)
{
	u32 i = find_writer(writers, node);

	return i < SM_WRITERS ? writers->id[i] : writers->evicted;
}

/* A node's last id never returns to an earlier value, not even when the node is evicted. */
static void set_last_id(struct sm_writers *writers, u16 node, __le64 id)
{
	u32 i = find_writer(writers, node);

	if (i == SM_WRITERS)
		writers->evicted = writers->id[--i];
	for (; i; i--) {
		writers->id[i] = writers->id[i - 1];
		writers->node[i] = writers->node[i - 1];
	}
	writers->id[0] = id;
	writers->node[0] = cpu_to_le16(node);
}

static bool takes_effect(const struct sm_writers *writers, const struct sm_header *header)
{
	return header->after == last_id(writers, le16_to_cpu(header->index));
}

/* Advance @writers past the batch in @slot.  The result does not depend on the caller's state. */
void sm_updates_replay(struct sm_writers *writers, const struct sm_header *header, u64 slot)
{
	if (!takes_effect(writers, header))
		return;
	set_last_id(writers, le16_to_cpu(header->index), header->id);
	writers->history = cpu_to_le64(sm_mix(le64_to_cpu(writers->history ^ header->id)) + slot);
}

/* The end of this machine's unacknowledged batch with @id, or 0 if it has none. */
static u64 own_position(const struct sm *sm, __le64 id)
{
	u64 position = le64_to_cpu(id) - sm->updates.nonce;

	return position > sm->updates.acked && position <= sm->updates.doubt ? position : 0;
}

/* ---- applying ---- */

static u32 length_at(const u8 *data)
{
	return data[0] | data[1] << 8;
}

bool sm_updates_are_valid(const u8 *data, u32 length)
{
	u32 at = 0;

	while (at + LENGTH_BYTES <= length && length_at(data + at))
		at += LENGTH_BYTES + length_at(data + at);
	return at == length;
}

static bool apply_update(struct sm *sm, const u8 *value, u32 length, bool local)
{
	struct paxos_update update = {
		.value = value, .length = length, .slot = sm->next, .local = local,
	};

	if (sm_fail(sm, SM_FAULT_APPLY, sm->ops.apply(sm->ctx, &update)))
		return false;
	sm->changed = sm->next;
	return true;
}

/* Apply the rest of the batch in slot @sm->next.  Returns false after a failure or for a pause. */
bool sm_updates_apply(struct sm *sm, const struct sm_header *header, const u8 *data, u32 length)
{
	struct sm_flight *flight = &sm->flight[SM_LANE_UPDATES];
	u64 own = own_position(sm, header->id);

	if (sm_is_raw(sm))
		return apply_update(sm, data, length, false);
	if (!takes_effect(&sm->writers, header)) {
		/* Its successors will be skipped too, so let them drain, without a pause. */
		if (own && !flight->resume_ms)
			flight->resume_ms = 1;
		return true;
	}
	while (sm->offset < length) {
		if (!apply_update(sm, data + sm->offset + LENGTH_BYTES,
				  length_at(data + sm->offset), own))
			return false;
		sm->offset += LENGTH_BYTES + length_at(data + sm->offset);
		if (sm->offset < length && sm->must_pause && sm->must_pause(sm))
			return false;
	}
	sm->offset = 0;
	sm_updates_replay(&sm->writers, header, sm->next);
	acknowledge(sm, own);
	return true;
}

/* The last id of the node under which this machine writes. */
__le64 sm_updates_last_id(const struct sm *sm)
{
	return last_id(&sm->writers, sm->updates.node);
}

/*
 * Has another machine written under this one's node since its last id was @known?  The node's disk
 * may have moved to another host, after which this host has joined as a new node.
 */
static bool is_succeeded(const struct sm *sm, __le64 known)
{
	__le64 last = sm_updates_last_id(sm);

	return sm->updates.node != sm->view.member[0].node && last != known &&
	       !own_position(sm, last);
}

/*
 * @sm->writers has come from a checkpoint, which may contain updates of this machine.  @known is
 * the result of sm_updates_last_id() before that.
 */
void sm_updates_restored(struct sm *sm, __le64 known)
{
	const struct sm_updates *u = &sm->updates;

	sm->offset = 0;
	if (u->doubt <= u->acked)
		return;
	if ((sm->writers.evicted && find_writer(&sm->writers, u->node) == SM_WRITERS) ||
	    is_succeeded(sm, known))
		sm_fail(sm, SM_FAULT_LOG, -ESTALE);
	else
		acknowledge(sm, own_position(sm, last_id(&sm->writers, u->node)));
}

/* ---- proposing ---- */

/* A raw update is proposed once, and then leaves the queue. */
static bool next_raw(struct sm *sm, struct sm_request *request)
{
	u64 start = sm->updates.sent + LENGTH_BYTES;
	u64 end = ring_next(sm->shared.ring, sm->updates.sent);
	struct sm_header header = { .type = SM_UPDATES };

	if (sm->flight[SM_LANE_UPDATES].count == RAW_FLIGHT_MAX)
		return false;
	ring_read(sm->shared.ring, start, request->value, end - start);
	sm_put_entry(sm, request, &header, end - start);
	acknowledge(sm, end);
	return true;
}

bool sm_updates_next(struct sm *sm, struct sm_request *request)
{
	const struct sm_flight *flight = &sm->flight[SM_LANE_UPDATES];
	struct sm_header header = { .type = SM_UPDATES };
	struct sm_updates *u = &sm->updates;
	const u8 *ring = sm->shared.ring;
	u64 end;

	if (sm_is_settled(sm, SM_LANE_UPDATES))
		u->sent = u->acked;
	if (u->sent == u->end || flight->resume_ms ||
	    u->sent - u->acked >= sm_space_for_updates(sm))
		return false;
	if (sm_is_raw(sm))
		return next_raw(sm, request);
	if (sm_is_contended(sm, SM_LANE_UPDATES) ||
	    (flight->count >= BATCHES_EAGER && u->end - u->sent < SM_PART_BYTES))
		return false;
	/* If the host has a new node, the old id must stay until its batches are acknowledged. */
	if (u->doubt == u->acked)
		u->node = sm->view.member[0].node;
	end = u->sent;
	while (end < u->end && ring_next(ring, end) - u->sent <= SM_PART_BYTES)
		end = ring_next(ring, end);
	header.index = cpu_to_le16(u->node);
	header.after = u->sent == u->acked ? last_id(&sm->writers, u->node) :
					     cpu_to_le64(u->nonce + u->sent);
	header.id = cpu_to_le64(u->nonce + end);
	if (header.after == cpu_to_le64(u->nonce + u->sent))
		header.type = SM_MORE_UPDATES;
	ring_read(ring, u->sent, request->value + sm_header_size(sm, header.type), end - u->sent);
	sm_put_entry(sm, request, &header, end - u->sent);
	u->sent = end;
	u->doubt = port_max(u->doubt, end);
	return true;
}
