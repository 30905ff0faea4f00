// SPDX-License-Identifier: GPL-2.0
/*
 * The share: how many of its own values a node may hold, from their submission to their delivery.
 *
 * A node's values leave it in FIFO order, and then wait in the leader's queue.  Further values stay
 * with the caller of the core, where their sources can take turns.  The shares have two purposes:
 *
 * - Their sum fits in the leader's queues, so the leader does not have to drop a value.
 * - A share is a few rounds' worth of the node's turns, so a new value waits only that long.
 *
 * Each member gets an equal part of PAXOS_SHARED.  It adds its own entries among the last one to
 * two windows of the log, so that a node which is the only busy one can fill the window in a group
 * of any size.  The sum of the shares is thus at most PAXOS_SHARED and two windows.  It can be more
 * for a moment, because a share that shrinks takes no value back.  In a wide log, each of those
 * windows is as long as the node's pipeline.  That holds for followers as for the leader, because
 * the turns are fair only among the nodes whose share lets them queue values.
 *
 * A learner with a source holds each value for three round trips instead of two, so its entries
 * count one and a half times.  That can add a third window to the sum, which PAXOS_QUEUE_MAX
 * allows for.
 *
 * Agreement does not depend on any of this.  This file owns @r->share.
 */
#include "../state/state.h"

/* The @count slots in @chosen were delivered.  Returns the total length of their values. */
u64 paxos_share_delivered(struct paxos_replica *r, const struct paxos_chosen *chosen, u32 count)
{
	u32 period = paxos_pipeline_slots(r), weight;
	struct paxos_share s = r->share;
	u64 bytes = 0;

	for (; count; count--, chosen++) {
		bytes += chosen->entry.value.length;
		weight = paxos_weight(chosen->entry.value.length);
		if (chosen->entry.id.origin == r->settings.node)
			s.own += weight;
		s.all += weight;
		if (s.all >= period)
			s = (struct paxos_share) { .own_before = s.own * PAXOS_WINDOW / s.all };
	}
	r->share = s;
	return bytes;
}

static u32 share_of(const struct paxos_replica *r)
{
	u32 slots = paxos_pipeline_slots(r);
	/* The pipeline may have narrowed since the last delivery. */
	u32 own = port_min(r->share.own, slots) + r->share.own_before * slots / PAXOS_WINDOW;

	if (paxos_source(r) >= 0)
		own += own / 2;
	return own + PAXOS_SHARED / (paxos_count(r->newest.members) ?: 1);
}

u32 paxos_replica_pipeline(const struct paxos_replica *r)
{
	return port_max(port_min(share_of(r), paxos_pipeline_slots(r)), PAXOS_PIPELINE_MIN);
}

/*
 * Has this node used up its share, so that it takes no further value?  A share of one window allows
 * the bytes of one pipeline (pipeline.c).  Two are enough to keep the pipeline full.
 */
bool paxos_replica_share_used(struct paxos_replica *r)
{
	const struct paxos_pending *p = &r->pending;
	u32 waiting = p->waiting_tail - p->waiting_head + r->conditions.count;
	u32 share = share_of(r);
	u64 bytes = p->waiting_bytes + p->unanswered_bytes;

	if (waiting + r->conditions.attempts >= PAXOS_WAITING_MAX ||
	    waiting + p->unanswered >= share)
		return true;
	share = port_min(share, 2 * PAXOS_WINDOW);
	return !paxos_pipeline_has_room(r, bytes * PAXOS_WINDOW / share);
}
