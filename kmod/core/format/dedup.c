// SPDX-License-Identifier: GPL-2.0
/*
 * Exactly-once delivery for the proposals of nodes (rule 8); clients.c handles those of clients.
 *
 * A retried proposal may be chosen in two slots, and only the first is delivered.  The table
 * records a window of sequence numbers for each origin, because proposals that are in flight
 * together may be chosen out of order.  The result depends only on the log.
 *
 * All state is in the caller's struct paxos_table.  It changes only in paxos_table_apply().
 */
#include "table.h"

static bool window_test(const struct paxos_dedup *s, u64 sequence)
{
	u64 at = sequence % PAXOS_DEDUP_WINDOW;

	return s->delivered[at / 64] >> (at % 64) & 1;
}

static void window_assign(struct paxos_dedup *s, u64 sequence, bool on)
{
	u64 at = sequence % PAXOS_DEDUP_WINDOW;
	u64 bit = 1ull << (at % 64);

	if (on)
		s->delivered[at / 64] |= bit;
	else
		s->delivered[at / 64] &= ~bit;
}

/*
 * True if @id is below the window, is from an older incarnation, or is from a different session
 * with the same incarnation number.
 */
static bool is_superseded(const struct paxos_dedup *s, const struct paxos_proposal_id *id)
{
	if (id->incarnation != s->incarnation)
		return id->incarnation < s->incarnation;
	return id->nonce != s->nonce || id->sequence + PAXOS_DEDUP_WINDOW <= s->newest;
}

/* True if proposal @id was delivered or can never be delivered. */
bool paxos_dedup_delivered(const struct paxos_dedup *s, const struct paxos_proposal_id *id)
{
	if (is_superseded(s, id))
		return true;
	return id->incarnation == s->incarnation && id->sequence <= s->newest &&
	       window_test(s, id->sequence);
}

/*
 * True if all lower sequence numbers of @id's incarnation were delivered.  Those below the window
 * were, because a node issues a sequence number only after the one a window lower is delivered.
 */
bool paxos_dedup_is_next(const struct paxos_dedup *s, const struct paxos_proposal_id *id)
{
	u64 at = s->newest < PAXOS_DEDUP_WINDOW ? 1 : s->newest - PAXOS_DEDUP_WINDOW + 1;
	u64 all = ~0ull;
	unsigned int i;

	if (id->incarnation != s->incarnation)
		return id->sequence == 1;
	if (id->sequence > s->newest + 1)
		return false;
	for (i = 0; i < ARRAY_SIZE(s->delivered); i++)
		all &= s->delivered[i];
	if (all == ~0ull)
		return true;
	for (; at < id->sequence; at++)
		if (!window_test(s, at))
			return false;
	return true;
}

/* The slow path of paxos_dedup_deliver(): @id is out of order or from another session. */
static port_rare bool deliver_slow_path(struct paxos_dedup *s, const struct paxos_proposal_id *id)
{
	if (paxos_dedup_delivered(s, id))
		return false;
	if (id->incarnation != s->incarnation)
		*s = (struct paxos_dedup) {
			.node = s->node,
			.incarnation = id->incarnation,
			.nonce = id->nonce,
			.newest = id->sequence - 1,
		};
	if (id->sequence - s->newest > PAXOS_DEDUP_WINDOW && id->sequence > s->newest)
		s->newest = id->sequence - PAXOS_DEDUP_WINDOW;
	while (s->newest < id->sequence)
		window_assign(s, ++s->newest, false);
	window_assign(s, id->sequence, true);
	return true;
}

/*
 * Record that proposal @id was chosen in the next slot.  Returns true if it is delivered, and false
 * if it becomes a no-op.
 */
bool paxos_dedup_deliver(struct paxos_dedup *s, const struct paxos_proposal_id *id)
{
	if (id->sequence != s->newest + 1 || id->incarnation != s->incarnation ||
	    id->nonce != s->nonce)
		return deliver_slow_path(s, id);
	window_assign(s, ++s->newest, true);
	return true;
}
