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

u32 paxos_dedup_window(const struct paxos_dedup *s)
{
	return s->wide ? PAXOS_WIDE_DEDUP_WINDOW : PAXOS_DEDUP_WINDOW;
}

static bool window_test(const struct paxos_dedup *s, u64 sequence)
{
	u32 at = sequence & (paxos_dedup_window(s) - 1);

	return s->delivered[at / 64] >> (at % 64) & 1;
}

static void window_assign(struct paxos_dedup *s, u64 sequence, bool on)
{
	u32 at = sequence & (paxos_dedup_window(s) - 1);
	u64 bit = 1ull << (at % 64);

	if (on)
		s->delivered[at / 64] |= bit;
	else
		s->delivered[at / 64] &= ~bit;
}

/*
 * Raise @s->through as far as possible.  The sequence numbers below the window count as delivered,
 * because a node issues one only after the one a window lower is delivered.
 */
void paxos_dedup_advance(struct paxos_dedup *s)
{
	s->through = port_max(s->through, s->newest - port_min(s->newest, paxos_dedup_window(s)));
	while (s->through < s->newest && window_test(s, s->through + 1))
		s->through++;
}

/* Switch to the window of log format 6.  What was below the old window counts as delivered. */
void paxos_dedup_widen(struct paxos_dedup *s)
{
	const struct paxos_dedup old = *s;
	u64 sequence;

	s->wide = true;
	memset(s->delivered, 0xff, sizeof(s->delivered));
	for (sequence = s->through + 1; sequence <= s->newest; sequence++)
		window_assign(s, sequence, window_test(&old, sequence));
}

/*
 * True if @id is below the window, is from an older incarnation, or is from a different session
 * with the same incarnation number.
 */
static bool is_superseded(const struct paxos_dedup *s, const struct paxos_proposal_id *id)
{
	if (id->incarnation != s->incarnation)
		return id->incarnation < s->incarnation;
	return id->nonce != s->nonce || id->sequence + paxos_dedup_window(s) <= s->newest;
}

/* True if proposal @id was delivered or can never be delivered. */
bool paxos_dedup_delivered(const struct paxos_dedup *s, const struct paxos_proposal_id *id)
{
	if (is_superseded(s, id))
		return true;
	return id->incarnation == s->incarnation && id->sequence <= s->newest &&
	       window_test(s, id->sequence);
}

/* True if all lower sequence numbers of @id's incarnation were delivered. */
bool paxos_dedup_is_next(const struct paxos_dedup *s, const struct paxos_proposal_id *id)
{
	return id->sequence <= (id->incarnation == s->incarnation ? s->through : 0) + 1;
}

/* The slow path of paxos_dedup_deliver(): there is a gap, or @id is from another session. */
static port_rare bool deliver_slow_path(struct paxos_dedup *s, const struct paxos_proposal_id *id)
{
	if (paxos_dedup_delivered(s, id))
		return false;
	if (id->incarnation != s->incarnation)
		*s = (struct paxos_dedup) {
			.node = s->node,
			.wide = s->wide,
			.incarnation = id->incarnation,
			.nonce = id->nonce,
			.newest = id->sequence - 1,
		};
	if (id->sequence > s->newest + paxos_dedup_window(s))
		s->newest = id->sequence - paxos_dedup_window(s);
	while (s->newest < id->sequence)
		window_assign(s, ++s->newest, false);
	window_assign(s, id->sequence, true);
	paxos_dedup_advance(s);
	return true;
}

/*
 * Record that proposal @id was chosen in the next slot.  Returns true if it is delivered, and false
 * if it becomes a no-op.
 */
bool paxos_dedup_deliver(struct paxos_dedup *s, const struct paxos_proposal_id *id)
{
	if (id->sequence != s->newest + 1 || s->through != s->newest ||
	    id->incarnation != s->incarnation || id->nonce != s->nonce)
		return deliver_slow_path(s, id);
	window_assign(s, ++s->newest, true);
	s->through++;
	return true;
}
