// SPDX-License-Identifier: GPL-2.0
/*
 * Checkpoints: collecting their parts from the log, restoring one, and writing one.
 *
 * A checkpoint is identified by its base, size and digest, not by its writer.  Its parts may be
 * chosen in any order, and any node with the same bytes may supply the missing ones.
 */
#include "sm.h"

#define PARTS_FLIGHT_MAX	32u
#define TURN_ELECTIONS		2u	/* without a new part, before the next node takes over */

static u32 parts_of(u32 size)
{
	return (size + SM_PART_BYTES - 1) / SM_PART_BYTES;
}

static u32 part_length(u32 size, u32 index)
{
	return port_min(size - index * SM_PART_BYTES, SM_PART_BYTES);
}

/*
 * The parts of different checkpoints must never be mixed.  A CRC would not prevent that, because it
 * is the same for all states of one size that end with a CRC of their own.  This hash is part of
 * the log's format; README.md states the risk of a collision.
 */
u32 sm_digest(const u8 *data, u32 length)
{
	u64 hash = length;
	__le64 word;

	for (; length >= sizeof(word); length -= sizeof(word), data += sizeof(word)) {
		memcpy(&word, data, sizeof(word));
		hash = sm_mix(hash ^ le64_to_cpu(word));
	}
	while (length--)
		hash = sm_mix(hash ^ *data++);
	return sm_mix(hash);
}

static u64 contents_of(const struct sm_checkpoint *checkpoint)
{
	return (u64)checkpoint->size << 32 | checkpoint->digest;
}

static bool supersedes(const struct sm_checkpoint *a, const struct sm_checkpoint *b)
{
	return a->base != b->base ? a->base > b->base : contents_of(a) > contents_of(b);
}

static bool was_seen(const struct sm_checkpoints *c, u32 index)
{
	return c->seen[index / 8] & 1u << index % 8;
}

static void end_partial(struct sm_checkpoints *c)
{
	c->partial = (struct sm_checkpoint) {};
	c->own = c->partial;
	c->differs = false;
	c->due_ms = 0;
	c->start_ms = 0;
	c->error = 0;
}

/* The known checkpoints may not be in the log any more. */
void sm_checkpoints_forget(struct sm *sm)
{
	struct sm_checkpoints *c = &sm->checkpoints;

	end_partial(c);
	c->newest = (struct sm_checkpoint) {};
	c->previous = c->newest;
}

/* ---- reading ---- */

bool sm_part_is_valid(const struct sm_header *header, u32 length)
{
	u32 size = le32_to_cpu(header->size), index = le16_to_cpu(header->index);

	return size <= sizeof(struct sm_writers) + PAXOS_STATE_BYTES_MAX &&
	       index < parts_of(size) && length == part_length(size, index);
}

static bool restore(struct sm *sm, const struct sm_checkpoint *checkpoint)
{
	const u8 *buffer = sm->checkpoints.buffer;
	__le64 known = sm_updates_last_id(sm);
	u32 prefix = sm_prefix(sm);

	if (sm_fail(sm, SM_FAULT_RESTORE,
		    sm->ops.restore(sm->ctx, buffer + prefix, checkpoint->size - prefix)))
		return false;
	memcpy(&sm->writers, buffer, prefix);
	sm->slot = checkpoint->base;
	sm->changed = checkpoint->base;
	sm->cost = checkpoint->cost;
	sm->freed = checkpoint->cost;
	sm->activity = SM_FOLLOWING;
	sm->search_from = 0;
	sm->history.overruled = 0;
	sm_updates_restored(sm, known);
	return true;
}

/*
 * A salvage can change a slot, but keep a later checkpoint.  Decide whether the checkpoint that
 * begins with @part holds other updates than this machine has applied.  Returns false if the slots
 * after its base must first be replayed on its writers.  The part is then read again.
 */
static bool compare(struct sm *sm, const u8 *part, u64 base)
{
	struct sm_checkpoints *c = &sm->checkpoints;
	struct sm_history *history = &sm->history;

	if (history->part != sm->next) {
		/* A checkpoint after a confirmed barrier is newer than any salvage. */
		if (sm->confirmed.began_ms) {
			c->differs = false;
			return true;
		}
		memcpy(&history->writers, part, sizeof(history->writers));
		history->part = sm->next;
		if (base < sm->slot) {
			sm->activity = SM_COMPARING;
			sm->next = base + 1;
			return false;
		}
	}
	c->differs = history->writers.history != sm->writers.history;
	history->part = 0;
	return true;
}

/*
 * A node that starts at @base cannot know of an older checkpoint, so that must not affect the
 * result.  Raw machines compare no checkpoints, and also ignore one that overlaps the newest.
 */
static bool is_outdated(const struct sm *sm, u64 base)
{
	const struct sm_checkpoint *newest = &sm->checkpoints.newest;

	return sm_is_raw(sm) ? base < newest->slot : base <= newest->base;
}

/* @writer has added a part.  Several machines may have begun at once, and only one continues. */
static void compete(struct sm *sm, u32 writer)
{
	struct sm_checkpoints *c = &sm->checkpoints;

	if (supersedes(&c->own, &c->partial) && !sm_checkpoint_waits(sm))
		return;
	c->won = writer == (u32)sm->updates.nonce && !supersedes(&c->partial, &c->own) &&
		 !supersedes(&c->own, &c->partial);
	if (!c->won)
		c->own = (struct sm_checkpoint) {};
}

/*
 * Process the part in slot @sm->next.  Returns false after an error.
 *
 * All parts of a checkpoint, and of any that supersedes it, follow its base.  A node whose log
 * begins there thus reaches the same conclusion as the node that trimmed it.
 */
bool sm_part_apply(struct sm *sm, const struct sm_header *header, const u8 *data, u32 length)
{
	const struct sm_checkpoint *of = &(struct sm_checkpoint) {
		.base = le64_to_cpu(header->base),
		.cost = le64_to_cpu(header->cost),
		.size = le32_to_cpu(header->size),
		.digest = le32_to_cpu(header->digest),
	};
	struct sm_checkpoints *c = &sm->checkpoints;
	u32 index = le16_to_cpu(header->index);

	if (of->base >= sm->next || is_outdated(sm, of->base) || of->base + 1 < sm->search_from ||
	    of->size < sm_prefix(sm) || supersedes(&c->partial, of))
		return true;
	if (sm_is_restoring(sm) && sm_is_too_large(sm, of))
		return !sm_fail(sm, SM_FAULT_LOG, -EOVERFLOW);
	if (!index && !sm_is_restoring(sm) && !sm_is_raw(sm) &&
	    (supersedes(of, &c->partial) || !was_seen(c, 0)) && !compare(sm, data, of->base))
		return true;
	if (supersedes(of, &c->partial)) {
		c->partial = *of;
		c->missing = parts_of(of->size);
		memset(c->seen, 0, sizeof(c->seen));
	}
	if (!was_seen(c, index)) {
		compete(sm, le32_to_cpu(header->writer));
		c->seen[index / 8] |= 1u << index % 8;
		c->missing--;
		c->due_ms = 0;
		if (sm_is_restoring(sm))
			memcpy(c->buffer + index * SM_PART_BYTES, data, length);
	}
	if (c->missing || (sm_is_restoring(sm) && sm_digest(c->buffer, of->size) != of->digest))
		return true;
	if (sm_is_restoring(sm) && !restore(sm, &c->partial))
		return false;
	/* Other hosts will begin with this checkpoint, so it overrules the slots before it. */
	if (c->differs) {
		sm->history.overruled = sm->next;
		sm->slot = of->base;
		sm_search(sm, SM_OVERRULED, of->base + 1);
		return true;
	}
	c->previous = c->newest;
	c->newest = c->partial;
	c->newest.slot = sm->next;
	end_partial(c);
	return true;
}

/* ---- writing ---- */

/* Fill the buffer, and begin to write it. */
static int save(struct sm *sm)
{
	struct sm_checkpoint own = { .base = sm->slot, .cost = sm->cost };
	struct sm_checkpoints *c = &sm->checkpoints;
	int length = sm->ops.save(sm->ctx, c->buffer + sm_prefix(sm), sm->slot);
	u32 unwritten;

	/* The callback's -ENOSPC refers to its buffer, and must not be blamed on the journal. */
	if (length < 0 && length != -ENOSPC)
		return length;
	if (length < 0 || length > sm->ops.state_max)
		return -EOVERFLOW;
	memcpy(c->buffer, &sm->writers, sm_prefix(sm));
	own.size = sm_prefix(sm) + length;
	own.digest = sm_digest(c->buffer, own.size);
	unwritten = own.size;
	if (sm->changed <= c->partial.base && contents_of(&own) == contents_of(&c->partial)) {
		own = c->partial;
		unwritten = port_min(own.size, c->missing * SM_PART_BYTES);
	}
	/* An attempt that cannot succeed would take the space for changing the members. */
	if (!sm_space_fits(sm, unwritten))
		return -ENOSPC;
	c->own = own;
	c->won = false;
	c->next = 0;
	/* A save may take longer than a turn, and must not supersede one that has begun since. */
	c->barrier = own.size > SM_PART_BYTES ? sm->reading.number + 1 : 0;
	return 0;
}

/*
 * The nodes take turns.  A barrier from the beginning of this one's turn shows that the group
 * works, and that the others have really written nothing.
 */
static void start_if_due(struct sm *sm, u64 now_ms)
{
	struct sm_checkpoints *c = &sm->checkpoints;
	u64 turns = sm->space.rank + (c->partial.size || c->error), start_ms;

	if (!sm->view.serves || sm->slot < c->newest.slot || !sm_space_needs_checkpoint(sm)) {
		c->due_ms = 0;
		c->start_ms = 0;
		c->error = 0;
		return;
	}
	c->due_ms = c->due_ms ?: now_ms;
	start_ms = c->due_ms + turns * TURN_ELECTIONS * sm->view.election_ms;
	c->start_ms = now_ms >= start_ms ? start_ms : 0;
	if (sm->confirmed.began_ms < start_ms)
		return;
	c->error = save(sm);
	c->due_ms = 0;
}

bool sm_checkpoints_next(struct sm *sm, u64 now_ms, struct sm_request *request)
{
	const struct sm_flight *flight = &sm->flight[SM_LANE_PARTS];
	struct sm_checkpoints *c = &sm->checkpoints;
	struct sm_header header;
	u32 length;

	if (!c->own.size)
		start_if_due(sm, now_ms);
	if (!c->own.size || sm_checkpoint_waits(sm) || flight->resume_ms ||
	    flight->count == PARTS_FLIGHT_MAX)
		return false;
	if (sm_is_settled(sm, SM_LANE_PARTS))
		c->next = 0;
	else if (!c->won || sm_is_contended(sm, SM_LANE_PARTS))
		return false;
	while (!supersedes(&c->own, &c->partial) && was_seen(c, c->next))
		c->next++;
	if (c->next == parts_of(c->own.size))
		return false;
	header = (struct sm_header) {
		.type = SM_PART,
		.index = cpu_to_le16(c->next),
		.size = cpu_to_le32(c->own.size),
		.base = cpu_to_le64(c->own.base),
		.cost = cpu_to_le64(c->own.cost),
		.digest = cpu_to_le32(c->own.digest),
		.writer = cpu_to_le32((u32)sm->updates.nonce),
	};
	length = part_length(c->own.size, c->next);
	memcpy(request->value + sm_header_size(sm, SM_PART), c->buffer + c->next++ * SM_PART_BYTES,
	       length);
	sm_put_entry(sm, request, &header, length);
	return true;
}
