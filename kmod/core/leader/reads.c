// SPDX-License-Identifier: GPL-2.0
/*
 * Barriers in mode basic, without a promise and so without a write.
 *
 * The node sends READ to the voters.  Each replies with the highest slot for which it has an entry,
 * or else its commit index.  The node returns its last delivered slot S, once a majority of the
 * voters of config(S + 1) has reported at most S after the call.
 *
 * Proof.  As in barrier.c, it is enough to show that slot S + 1 was not chosen before the call.
 * Otherwise a majority of config(S + 1) had durably accepted an entry there, and one of those
 * voters has replied since.  A node that may vote keeps an accepted entry until its commit index
 * covers the slot (rules 6, 7 and 9), so that voter would have reported at least S + 1.  The node
 * knows config(S + 1), because it has delivered slot S.  The proof uses no clock and no ballot.
 *
 * The reported slots are normally chosen soon, by the round that proposed in them.  If they are
 * not, the node runs a round of its own, which fills them and confirms the barrier (barrier.c).
 *
 * This file owns struct paxos_replies.  barrier.c calls it from the slow path of flush.
 */
#include "../../../include/paxos/version.h"
#include "../state/state.h"

/* The first version that replies to READ. */
#define READ_VERSION	PAXOS_VERSION_CODE_OF(0, 9, 0)

static u64 highest_slot(const struct paxos_replica *r)
{
	return paxos_slots_last_recorded(r, ~0ull) ?: r->commit;
}

/* Rules 7, 10: a node that may not vote may lack an entry that it once accepted. */
void paxos_on_read(struct paxos_replica *r, const struct paxos_message *m, u8 from,
		   struct paxos_effects *fx)
{
	struct paxos_message ack = {
		.type = PAXOS_READ_ACK, .commit = r->commit, .number = m->number,
	};

	if (!paxos_may_vote(r))
		return;
	ack.slot = highest_slot(r);
	paxos_send(fx, paxos_bit(from), 0, &ack);
}

static bool has_majority(const struct paxos_replica *r, const struct paxos_replies *read)
{
	return paxos_is_majority(r, r->delivered + 1, read->replied);
}

/* A report that is not needed could only raise the slot that the barrier waits for. */
static void add_report(struct paxos_replica *r, struct paxos_replies *read, u8 from, u64 slot)
{
	if (read->replied & paxos_bit(from) || has_majority(r, read))
		return;
	read->replied |= paxos_bit(from);
	read->slot = port_max(read->slot, slot);
	read->replied_us = r->now_us;
}

/* The READ was sent after barrier @m->number began, so the reply counts for earlier ones too. */
void paxos_on_read_ack(struct paxos_replica *r, const struct paxos_message *m, u8 from)
{
	u32 left = m->number < r->barriers.next_number ? r->barriers.count : 0;
	struct paxos_barrier *b;

	for (b = r->barriers.pool; left && b < r->barriers.pool + PAXOS_BARRIERS_MAX; b++) {
		left -= b->number != 0;
		if (b->number && b->number <= m->number)
			add_report(r, &b->read, from, m->slot);
	}
}

/* Confirm @b if the reports allow it.  A removed node may not know its voters. */
void paxos_read_confirm(struct paxos_replica *r, struct paxos_barrier *b)
{
	if (b->confirmed || !r->delivered || r->admission.removed)
		return;
	if (paxos_may_vote(r) && r->voters & ~b->read.replied & paxos_bit(r->self))
		add_report(r, &b->read, r->self, highest_slot(r));
	if (!has_majority(r, &b->read) || b->read.slot > r->delivered)
		return;
	b->confirmed = true;
	b->slot = r->delivered;
	b->round = paxos_promised(r);
}

/* The other voters that are in contact.  None if an old one is, because it may be needed. */
static u32 responsive_voters(const struct paxos_replica *r)
{
	u32 voters = 0;
	unsigned int i;

	for (i = 0; i < r->members; i++) {
		if (i == r->self || !(r->voters & paxos_bit(i)) || !paxos_in_contact(r, i))
			continue;
		if (r->peer[i].summary.version < READ_VERSION)
			return 0;
		voters |= paxos_bit(i);
	}
	return voters;
}

/*
 * Does @b need a round?  An empty log needs one for its identity.  A stalled slot first gets the
 * time for a LEARN, because a peer may know that it is chosen.
 */
bool paxos_read_needs_round(const struct paxos_replica *r, const struct paxos_barrier *b)
{
	u64 since_us = port_max(b->read.replied_us, r->moved_us);
	u32 voters = responsive_voters(r) | (paxos_may_vote(r) ? paxos_bit(r->self) : 0);

	if (!r->commit)
		return true;
	if (!has_majority(r, &b->read))
		return !paxos_is_majority(r, r->delivered + 1, voters | b->read.replied);
	return b->read.slot > r->commit && r->now_us - since_us >= 2 * paxos_retry_us(r, -1, 0);
}

/* Send one READ for all barriers that lack replies, and are new or due for a retry. */
void paxos_read_send(struct paxos_replica *r, struct paxos_effects *fx)
{
	struct paxos_message m = { .type = PAXOS_READ, .commit = r->commit };
	u32 to = responsive_voters(r), left = r->barriers.count;
	struct paxos_barrier *b;

	if (!to || !paxos_effects_fit(fx, PAXOS_SMALL_MESSAGE))
		return;
	for (b = r->barriers.pool; left && b < r->barriers.pool + PAXOS_BARRIERS_MAX; b++) {
		left -= b->number != 0;
		if (!b->number || b->confirmed || has_majority(r, &b->read) ||
		    (b->sent_us && r->now_us - b->sent_us < paxos_retry_us(r, -1, 0)))
			continue;
		b->sent_us = r->now_us;
		m.number = port_max(m.number, b->number);
	}
	if (m.number)
		paxos_send(fx, to, 0, &m);
}
