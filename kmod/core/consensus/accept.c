// SPDX-License-Identifier: GPL-2.0
/*
 * Phase 2 of the proposer: building ACCEPTs, counting the votes, and resending.
 */
#include "../state/state.h"

/*
 * Rule 5: may @slot not be learnt from others?  Our commit index vouches for what
 * was accepted at our ballot.  So what we have proposed, or may propose anew, is
 * ours to decide; and a candidate does not know yet what it will be.  Slots that
 * promises said are chosen we shall not propose in; and what we learn before we
 * get to what they reported is what we shall propose.
 */
bool paxos_accept_decides(struct paxos_replica *r, u64 slot)
{
	struct paxos_slot *at = paxos_slot_at(r, slot);

	return r->ballot && (!paxos_leads(r) || (at && paxos_at_own_ballot(r, at)) ||
			     slot >= port_max(r->proposer.next_slot, r->phase1.reported_slot + 1));
}

static void chosen_by_votes(struct paxos_replica *r, struct paxos_slot *slot)
{
	slot->proposed = false;
	slot->chosen = true;
	r->proposer.open_bytes -= port_min(r->proposer.open_bytes, (u64)slot->entry.value.length);
	r->proposer.open_limit = port_min(r->proposer.open_limit + slot->entry.value.length,
					  (u64)PAXOS_OPEN_BYTES);
}

/* One vote per member for our ballot in one slot; it is chosen with a majority. */
static void count_vote(struct paxos_replica *r, struct paxos_slot *slot, u8 member)
{
	slot->votes |= paxos_bit(member);
	if (!paxos_is_majority(r, slot->slot, slot->votes))
		return;
	r->deferred.fastest = slot->votes;
	chosen_by_votes(r, slot);
}

static struct paxos_slot *open_slot(struct paxos_replica *r, u64 slot)
{
	struct paxos_slot *at = paxos_slot_at(r, slot);

	return at && at->proposed && at->ballot == r->ballot ? at : NULL;
}

/*
 * A peer knows @item to be chosen, and it is what we hold in that slot: if we proposed it
 * there, we need not wait for votes that got lost on their way here.  What a higher ballot
 * chose is not for ours to vouch for (paxos_prepare_saw_chosen()).
 */
void paxos_accept_on_chosen(struct paxos_replica *r, const struct paxos_item *item)
{
	struct paxos_slot *at = paxos_leads(r) ? open_slot(r, item->slot) : NULL;

	if (at && item->ballot <= r->ballot)
		chosen_by_votes(r, at);
}

void paxos_on_accepted(struct paxos_replica *r, const struct paxos_message *m, u8 from)
{
	struct paxos_cursor cursor = {};
	struct paxos_item item;
	struct paxos_slot *at;
	u64 slot, last;

	/* Whose vote counts in which slot, its configuration says (rule 13). */
	if (!paxos_leads(r) || m->ballot != r->ballot) {
		paxos_learner_on_accepted(r, m, from);
		return;
	}
	paxos_peer_on_space_report(r, m, from);
	/* It follows: under load the answers to heartbeats may wait behind many of these. */
	r->peer[from].acked_us = r->now_us;
	while (paxos_message_next(m, &cursor, &item)) {
		slot = port_max(item.slot, r->commit + 1);
		last = port_min(item.slot + item.ballot, paxos_open_end(r));
		for (; slot < last; slot++) {
			at = open_slot(r, slot);
			if (at)
				count_vote(r, at, from);
		}
	}
	paxos_learner_advance(r);
}

/* Rule 1: the leader's own votes count once they are durable. */
void paxos_accept_written(struct paxos_replica *r)
{
	struct paxos_slot *at;
	u64 slot;

	if (!paxos_leads(r))
		return;
	for (slot = r->commit + 1; slot < paxos_open_end(r); slot++) {
		at = open_slot(r, slot);
		if (at && paxos_is_durable(r, at->lsn))
			count_vote(r, at, r->self);
	}
	paxos_learner_advance(r);
}

void paxos_accepts_close(struct paxos_replica *r, struct paxos_effects *fx, struct paxos_accepts *a)
{
	struct paxos_message m = {
		.type = PAXOS_ACCEPT,
		.ballot = r->ballot,
		.commit = r->commit,
		.number = r->journal.durable_lsn,
	};

	if (!a->open)
		return;
	a->open = false;
	/* The commit index rides along (rule 5: see paxos_on_learnt()). */
	if (!(paxos_feed_live(r) & ~a->to))
		r->commit_sent = r->commit;
	/* A node alone accepts by itself. */
	if (a->to)
		paxos_send_body(fx, a->to, 0, m.type, paxos_writer_end(&a->writer, &m));
}

static bool accepts_full(const struct paxos_accepts *a, const struct paxos_slot *slot)
{
	u32 size = sizeof(struct paxos_wire_entry) + paxos_entry_size(&slot->entry);

	return a->writer.items == PAXOS_BODY_SLOTS || a->writer.used + size > PAXOS_BODY_TARGET;
}

void paxos_accepts_add(struct paxos_replica *r, struct paxos_effects *fx, struct paxos_accepts *a,
		       const struct paxos_slot *slot, u32 to)
{
	struct paxos_item item = {
		.slot = slot->slot,
		.ballot = slot->ballot,
		.entry = slot->entry,
	};

	if (a->open && (a->to != to || accepts_full(a, slot)))
		paxos_accepts_close(r, fx, a);
	if (!a->open) {
		paxos_writer_begin(&a->writer, paxos_effects_buffer(fx), PAXOS_MESSAGE_MAX);
		a->open = true;
		a->to = to;
	}
	core_check(r, paxos_writer_entry(&a->writer, &item));
}

/* Send the members @to one ACCEPT with our proposals from @from on.  Returns the next slot. */
u64 paxos_accept_replay(struct paxos_replica *r, struct paxos_effects *fx, u32 to, u64 from)
{
	struct paxos_accepts a = {};
	struct paxos_slot *at;

	for (; from < paxos_open_end(r); from++) {
		at = paxos_slot_at(r, from);
		if (!at || !paxos_at_own_ballot(r, at) || at->faulty || !(to & ~at->votes))
			continue;
		if (a.open && accepts_full(&a, at))
			break;
		paxos_accepts_add(r, fx, &a, at, to);
	}
	paxos_accepts_close(r, fx, &a);
	return from < paxos_open_end(r) ? from : r->proposer.next_slot;
}

/* Send @to the commit index in order with its other bulk messages: in an empty ACCEPT. */
void paxos_accept_announce(struct paxos_replica *r, struct paxos_effects *fx, u8 to)
{
	struct paxos_accepts a = { .to = paxos_bit(to), .open = true };

	paxos_writer_begin(&a.writer, paxos_effects_buffer(fx), PAXOS_MESSAGE_MAX);
	paxos_accepts_close(r, fx, &a);
}

/* The voters that should be asked again to accept @at. */
static u32 overdue_voters(const struct paxos_replica *r, const struct paxos_slot *at)
{
	u32 members = r->voters & r->other_members & ~at->votes;
	unsigned int i;

	for (i = 0; i < r->members; i++)
		if (members & paxos_bit(i) && !paxos_retry_accept(r, i, at))
			members &= ~paxos_bit(i);
	return members;
}

/* Phase 2a again for slots that lack votes (retry.c).  Oldest slots first. */
static void resend_open(struct paxos_replica *r, struct paxos_effects *fx)
{
	struct paxos_accepts a = {};
	struct paxos_slot *at;
	u32 sent = 0, bytes = 0, most = 0, to;
	u64 slot;

	for (slot = r->commit + 1; slot < paxos_open_end(r); slot++) {
		at = open_slot(r, slot);
		to = at ? overdue_voters(r, at) : 0;
		if (!to)
			continue;
		if (!sent)
			most = paxos_resend_bytes(r->commit, &r->proposer.resent_commit);
		if (sent == PAXOS_RESENDS_MAX || bytes >= most ||
		    !paxos_effects_fit(fx, 2 * PAXOS_MESSAGE_MAX))
			break;
		at->sent_us = r->now_us;
		at->resent += at->resent < PAXOS_DOUBLINGS_MAX;
		paxos_accepts_add(r, fx, &a, at, to);
		bytes += at->entry.value.length;
		sent++;
	}
	paxos_accepts_close(r, fx, &a);
}

void paxos_accept_tick(struct paxos_replica *r, struct paxos_effects *fx)
{
	if (paxos_leads(r))
		resend_open(r, fx);
}
