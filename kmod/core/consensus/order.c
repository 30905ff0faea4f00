// SPDX-License-Identifier: GPL-2.0
/*
 * Ordered proposals at their origin (rule 8).
 *
 * The table alone guarantees their order: a copy that is chosen before its predecessor is
 * delivered is *early*, and becomes a no-op.  This file makes a stream continue after that.  It
 * lists the outstanding ordered proposals, so that pending.c retries them in the order of their
 * issue, and it holds back new ones that would overtake a retry.
 *
 * This file owns @r->pending.order and the @order of each outstanding proposal.  Only pending.c
 * calls it.
 */
#include "../state/state.h"

/* A proposal that is early more often is left to its timer, so that it cannot fill the journal. */
#define PROMPT_RETRIES	3u

/* A link names an outstanding proposal, also after the log was widened; 0 ends the list. */
#define FIRST_CLIENT	(1 + PAXOS_WIDE_DEDUP_WINDOW)

static u16 link_to(struct paxos_replica *r, const struct paxos_outstanding *o)
{
	return o->entry.id.client ? FIRST_CLIENT + (o - r->pending.clients.element) :
				    1 + o->entry.id.sequence % PAXOS_WIDE_DEDUP_WINDOW;
}

static struct paxos_outstanding *follow(struct paxos_replica *r, u16 link)
{
	if (link >= FIRST_CLIENT)
		return &r->pending.clients.element[link - FIRST_CLIENT];
	return link ? paxos_own_at(r, link - 1) : NULL;
}

/* The ordered proposal that was issued after @o, or the oldest one if @o is NULL. */
struct paxos_outstanding *paxos_order_next(struct paxos_replica *r,
					   const struct paxos_outstanding *o)
{
	return follow(r, o ? o->order.next : r->pending.order.first);
}

/* The ordered proposal @o has just been issued. */
void paxos_order_add(struct paxos_replica *r, struct paxos_outstanding *o)
{
	struct paxos_order *order = &r->pending.order;
	struct paxos_outstanding *last = follow(r, order->last);
	u16 link = link_to(r, o);

	o->order.previous = order->last;
	*(last ? &last->order.next : &order->first) = link;
	order->last = link;
}

void paxos_order_remove(struct paxos_replica *r, struct paxos_outstanding *o)
{
	struct paxos_outstanding *previous = follow(r, o->order.previous);
	struct paxos_outstanding *next = follow(r, o->order.next);
	struct paxos_order *order = &r->pending.order;

	*(previous ? &previous->order.next : &order->first) = o->order.next;
	*(next ? &next->order.previous : &order->last) = o->order.previous;
	order->early -= o->order.early > 0;
	o->order = (struct paxos_order_link) {};
}

/*
 * Must a new ordered proposal wait?  It would be early if it were sent before the retry of a
 * predecessor, and so would its successors for as long as the stream lasts.
 */
bool paxos_order_holds(const struct paxos_replica *r)
{
	return r->pending.order.early ||
	       (r->pending.unanswered && r->now_us >= r->pending.retry_us);
}

/*
 * Why the ordered proposal @w must not be issued, or 0.  Without a client id, it is ordered after
 * all that this node has issued, so its own predecessor must be among those.
 */
u8 paxos_order_refusal(const struct paxos_replica *r, const struct paxos_waiting *w)
{
	if (r->table.log_format < PAXOS_LOG_FORMAT_ORDER)
		return PAXOS_WHY_NOT_FINALIZED;
	return w->producer && w->producer->issued + 1 != w->sequence ? PAXOS_WHY_GAP : 0;
}

/* Does @a have the same proposer as @b, and a lower sequence number? */
static bool precedes(const struct paxos_proposal_id *a, const struct paxos_proposal_id *b)
{
	return a->client == b->client && a->incarnation == b->incarnation &&
	       a->sequence < b->sequence;
}

static bool has_predecessor(struct paxos_replica *r, const struct paxos_outstanding *o)
{
	const struct paxos_proposal_id *id = &o->entry.id;

	while ((o = follow(r, o->order.previous)))
		if (precedes(&o->entry.id, id) && o->entry.id.sequence + 1 == id->sequence)
			return true;
	return false;
}

/*
 * A copy of @o was early.  Make @o due for a retry, and also the predecessors that it has
 * overtaken.  Returns false if a retry cannot help, because this node is not retrying the client's
 * previous proposal.  A proposal without a client id always has its predecessors outstanding.
 */
bool paxos_order_early(struct paxos_replica *r, struct paxos_outstanding *o)
{
	struct paxos_outstanding *other;
	u32 i;

	if (o->entry.id.client && !has_predecessor(r, o))
		return false;
	if (o->order.early == PROMPT_RETRIES)
		return true;
	r->pending.order.early += !o->order.early++;
	for (i = 0; i < paxos_outstanding_end(r); i++) {
		other = paxos_outstanding_at(r, i);
		if (other->entry.type && other->sent_us <= o->sent_us &&
		    precedes(&other->entry.id, &o->entry.id))
			other->sent_us = 0;
	}
	o->sent_us = 0;
	r->pending.retry_us = 0;
	return true;
}
