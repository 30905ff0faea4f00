// SPDX-License-Identifier: GPL-2.0
/*
 * Phase 2a of the proposer: deciding which entry to propose in each slot.
 *
 * This follows sections 2.2 and 3 of Paxos Made Simple.  A new leader first proposes the entries
 * that the promises reported (prepare.c), and fills the gaps between them with no-ops.  It then
 * proposes new values, at most a window (the paper's alpha) beyond the last delivered slot.
 * accept.c builds the ACCEPTs, and counts the votes for each slot and ballot (rule 4).
 *
 * Unlike in the paper, a leader in mode multi proposes one more no-op before any new value, so that
 * its ballot decides a slot even if the group is idle.  It also limits the bytes and slots of its
 * undecided values (pipeline.c).
 *
 * This file owns @r->proposer.  Proposals are made only in the flush, so that the values of many
 * steps share one ACCEPT and one journal write.
 */
#include "../state/state.h"

/* Phase 1 has succeeded.  Begin after the slots that are known or reported to be chosen. */
void paxos_propose_begin(struct paxos_replica *r)
{
	r->proposer.next_slot = port_max(r->commit, r->phase1.reported_commit) + 1;
	/* Mode basic needs the no-op only in an empty log, which has no identity yet. */
	r->proposer.noop_due = !paxos_is_basic(r) ||
			       (r->proposer.next_slot == 1 && !paxos_pending_any(r));
	r->proposer.open_bytes = 0;
	r->proposer.open_limit = PAXOS_OPEN_BYTES_INITIAL;
}

/*
 * Do the batch and the effects have room to propose @entry?  Room for one more step is left in the
 * batch, so that a heartbeat does not have to wait for the disk.
 */
static bool can_fit_slot(const struct paxos_effects *fx, const struct paxos_entry *entry)
{
	return paxos_batch_has_room(fx->batch, 2 + PAXOS_STEP_RECORDS,
				    entry->value.length + PAXOS_STEP_BYTES) &&
	       paxos_effects_fit(fx, 2 * PAXOS_MESSAGE_MAX);
}

/*
 * Phase 2a: propose @entry in @slot, which must be the next slot.  This node's own acceptor accepts
 * it at once (phase 2b), and that vote counts when it is durable.  Requires can_fit_slot().
 */
static bool propose_in(struct paxos_replica *r, struct paxos_effects *fx, struct paxos_accepts *a,
		       struct paxos_slot *slot, const struct paxos_entry *entry)
{
	if (!core_check(r, !slot->chosen || paxos_entry_equal(&slot->entry, entry)))
		return false;
	paxos_entry_assign(&slot->entry, entry);
	slot->faulty = false;
	slot->ballot = r->ballot;
	slot->vote_ballot = r->ballot;
	slot->votes = 0;
	/* A slot that is known to be chosen is sent again, but needs no votes. */
	slot->proposed = !slot->chosen;
	slot->sent_us = r->now_us;
	slot->resent = 0;
	if (slot->proposed)
		r->proposer.open_bytes += entry->value.length;
	r->proposer.next_slot++;
	paxos_record_accepted(r, fx, slot);
	paxos_accepts_add(r, fx, a, slot, paxos_feed_live(r) & ~r->deferred.members);
	return true;
}

/* Propose @entry in the next slot.  Returns false if there is no room for it. */
static bool propose_entry(struct paxos_replica *r, struct paxos_effects *fx,
			  struct paxos_accepts *a, const struct paxos_entry *entry)
{
	struct paxos_slot *slot = paxos_slot_alloc(r, r->proposer.next_slot);

	return slot && can_fit_slot(fx, entry) && propose_in(r, fx, a, slot, entry);
}

/*
 * Is the reported entry a membership change that was undecided when this node was salvaged?  Its
 * requester no longer exists, and the change might remove the only survivor.
 */
static bool is_abandoned_config(const struct paxos_replica *r, const struct paxos_slot *at)
{
	return at->report.type == PAXOS_ENTRY_CONFIG && at->slot < r->settings.salvage_slot;
}

/*
 * The entry that phase 2a requires for @slot: the chosen one if it is known, or else the reported
 * one with the highest ballot.  A free slot gets a no-op, so that the log has no gap.
 */
static struct paxos_entry recovered_entry(struct paxos_replica *r, u64 slot)
{
	struct paxos_slot *at = paxos_slot_at(r, slot);

	if (at && at->chosen && !at->faulty)
		return at->entry;
	return at && at->report_ballot && !is_abandoned_config(r, at) ? at->report : paxos_noop(r);
}

/*
 * May the leader propose in its next slot?  The slot must be in the window, which is also the alpha
 * of rule 13, so its configuration is known.  A majority of that configuration must have promised.
 * promise_counts() has checked that each of those promises covers the slot.
 */
static bool may_propose(struct paxos_replica *r, const struct paxos_effects *fx)
{
	return r->proposer.next_slot <= r->delivered + paxos_window(r) &&
	       r->proposer.open_bytes < r->proposer.open_limit &&
	       (r->proposer.open_bytes < PAXOS_OPEN_BYTES || paxos_pipeline_admits_bytes(r, fx)) &&
	       paxos_is_majority(r, r->proposer.next_slot, r->phase1.promises) &&
	       paxos_faulty_allows(r, r->proposer.next_slot);
}

/*
 * Propose in the slots that earlier ballots left undecided, and then the no-op that begins this
 * ballot.  Returns true when all of that is done, so that new values may follow.
 */
static bool propose_recovered(struct paxos_replica *r, struct paxos_effects *fx,
			      struct paxos_accepts *a)
{
	struct paxos_entry entry;

	while (r->proposer.next_slot <= r->phase1.reported_slot || r->proposer.noop_due) {
		if (!may_propose(r, fx))
			return false;
		entry = recovered_entry(r, r->proposer.next_slot);
		if (!propose_entry(r, fx, a, &entry))
			return false;
		/* The first slot after the reported ones holds this ballot's no-op. */
		if (r->proposer.next_slot > r->phase1.reported_slot + 1)
			r->proposer.noop_due = false;
	}
	return true;
}

/*
 * Is journal space too short for an entry of @type?  Only values are refused; other entries may use
 * the reserve (disk/README.md, "A full disk").
 */
static bool lacks_space(const struct paxos_replica *r, const struct paxos_effects *fx, u8 type)
{
	return type == PAXOS_ENTRY_VALUE && paxos_refuses_values(r, fx);
}

/* A CONFIG gets a slot only if the last change is complete and no other CONFIG has one. */
static bool may_admit_config(struct paxos_replica *r, const struct paxos_entry *entry)
{
	struct paxos_slot *at;
	u64 slot;

	if (entry->type != PAXOS_ENTRY_CONFIG)
		return true;
	if (r->complete < r->table.newest.slot)
		return false;
	for (slot = r->delivered + 1; slot < r->proposer.next_slot; slot++) {
		at = paxos_slot_at(r, slot);
		if (at && at->entry.type == PAXOS_ENTRY_CONFIG)
			return false;
	}
	return true;
}

/* May a proposal be given the next slot (rules 8, 13)? */
static bool may_admit(struct paxos_replica *r, const struct paxos_entry *entry, u64 epoch)
{
	if (!entry->id.client)
		return may_admit_config(r, entry);
	epoch = paxos_clients_convert(&r->pending.old_filter, entry->id.incarnation, epoch);
	return paxos_clients_admit(&r->table, &entry->id, epoch);
}

/* The retry of an ordered entry is queued even if the entry is chosen (forward.c). */
static bool is_needless_retry(const struct paxos_replica *r, const struct paxos_entry *entry)
{
	u64 first;

	return entry->ordered && paxos_table_delivered(&r->table, &entry->id, &first);
}

/* Propose or drop @queued, the oldest proposal of @member.  Returns false if there is no room. */
static bool propose_queued(struct paxos_replica *r, struct paxos_effects *fx,
			   struct paxos_accepts *a, unsigned int member,
			   const struct paxos_queued *queued)
{
	const struct paxos_entry *entry = &queued->entry;

	/* A proposal that may not have a slot is dropped, and its origin retries it. */
	if (!lacks_space(r, fx, entry->type) && may_admit(r, entry, queued->epoch) &&
	    !is_needless_retry(r, entry) && !propose_entry(r, fx, a, entry))
		return false;
	paxos_turns_charge(r, entry->value.length);
	paxos_turns_remove(r, member);
	return true;
}

/*
 * Propose the oldest waiting local proposal.  It is issued only when a slot is available, so that
 * it can be withdrawn until then.  Returns true if one was issued, even if it was not admitted.
 * Requires can_fit_slot() for a value of any length.
 */
static bool propose_own(struct paxos_replica *r, struct paxos_effects *fx, struct paxos_accepts *a)
{
	struct paxos_outstanding *own;
	struct paxos_slot *slot;

	if (lacks_space(r, fx, paxos_pending_next(r)))
		return false;
	slot = paxos_slot_alloc(r, r->proposer.next_slot);
	own = slot ? paxos_pending_issue(r, fx) : NULL;
	if (!own || !may_admit(r, &own->entry, own->epoch))
		return own;
	paxos_turns_charge(r, own->entry.value.length);
	return propose_in(r, fx, a, slot, &own->entry);
}

/*
 * Propose for the member whose turn it is.  A member keeps its turn while the batch has no room for
 * its value, because smaller values of other members could otherwise overtake it forever.
 */
static bool propose_in_turn(struct paxos_replica *r, struct paxos_effects *fx,
			    struct paxos_accepts *a)
{
	static const struct paxos_entry largest = { .value.length = PAXOS_VALUE_MAX };
	u32 ready = r->turns.members | (paxos_pending_next(r) ? paxos_bit(r->self) : 0);
	const struct paxos_queued *queued;
	unsigned int member;

	for (; ready; ready &= ~paxos_bit(member)) {
		member = paxos_turns_choose(r, ready);
		queued = paxos_turns_first(r, member);
		if (queued)
			return propose_queued(r, fx, a, member, queued);
		if (!can_fit_slot(fx, &largest))
			return false;
		if (propose_own(r, fx, a))
			return true;
	}
	return false;
}

/*
 * Rule 13: after a CONFIG, the old configuration's remaining slots are filled with no-ops.  The old
 * members are needed until all of those slots are chosen, which takes longer with large values.
 */
static bool needs_filler(const struct paxos_replica *r)
{
	return r->proposer.next_slot < paxos_newest_governs(r);
}

static bool propose_noop(struct paxos_replica *r, struct paxos_effects *fx, struct paxos_accepts *a)
{
	struct paxos_entry noop = paxos_noop(r);

	return propose_entry(r, fx, a, &noop);
}

/*
 * Fill one slot after the recovered ones.  Returns false if no progress is possible.  A slot can be
 * known to be chosen before the earlier ones are, and must then keep its entry.
 */
static bool propose_next(struct paxos_replica *r, struct paxos_effects *fx, struct paxos_accepts *a)
{
	struct paxos_slot *at = paxos_slot_at(r, r->proposer.next_slot);
	struct paxos_entry entry;

	if (at && at->chosen) {
		entry = recovered_entry(r, r->proposer.next_slot);
		return !lacks_space(r, fx, entry.type) && propose_entry(r, fx, a, &entry);
	}
	if (paxos_noop_raises_format(r))
		return r->proposer.next_slot == r->delivered + 1 && propose_noop(r, fx, a);
	if (needs_filler(r) || paxos_noop_widens(r))
		return propose_noop(r, fx, a);
	return (r->proposer.next_slot <= r->delivered + PAXOS_PIPELINE_MIN ||
		paxos_pipeline_admits_slot(r, fx)) && propose_in_turn(r, fx, a);
}

/* Is there anything to propose in the next slot, whether or not the window allows it? */
bool paxos_propose_has_next(const struct paxos_replica *r)
{
	const struct paxos_slot *at = paxos_slot_at(r, r->proposer.next_slot);

	return r->turns.members || paxos_pending_next(r) ||
	       r->proposer.noop_due || r->proposer.next_slot <= r->phase1.reported_slot ||
	       (at && at->chosen) || needs_filler(r) || paxos_noop_raises_format(r) ||
	       paxos_noop_widens(r);
}

/*
 * With learn broadcast, send this node's own votes (phase 2b) for the slots from @first on, once
 * they are durable.  The ACCEPTED is dropped if there is no room, like any lost datagram.
 */
static void broadcast_own_votes(struct paxos_replica *r, struct paxos_effects *fx, u64 first)
{
	struct paxos_message m = {
		.type = PAXOS_ACCEPTED,
		.ballot = r->ballot,
		.commit = r->commit,
	};
	struct paxos_writer writer;

	if (first == r->proposer.next_slot || !r->other_members ||
	    !paxos_effects_fit(fx, PAXOS_SMALL_MESSAGE))
		return;
	paxos_writer_begin(&writer, paxos_effects_buffer(fx), PAXOS_SMALL_MESSAGE);
	paxos_writer_range(&writer, first, r->proposer.next_slot - first);
	paxos_send_body(fx, r->other_members, fx->batch->sequence, m.type,
			paxos_writer_end(&writer, &m));
}

/* Propose as far as the window allows.  With @hold, stop after propose_recovered(). */
void paxos_propose_flush(struct paxos_replica *r, struct paxos_effects *fx, bool hold)
{
	struct paxos_accepts a = {};
	u64 first;

	if (!paxos_leads(r) || r->failed)
		return;
	/* Skip the slots that have been learned in the meantime. */
	r->proposer.next_slot = port_max(r->proposer.next_slot, r->commit + 1);
	if (r->journal.low || !paxos_propose_has_next(r)) {
		paxos_deferred_flush(r, fx, false);
		return;
	}
	paxos_pipeline_begin(r);
	paxos_deferred_begin(r, fx);
	paxos_feed_backlogged(r);
	first = r->proposer.next_slot;
	if (propose_recovered(r, fx, &a) && !hold)
		while (may_propose(r, fx) && propose_next(r, fx, &a))
			;
	paxos_accepts_close(r, fx, &a);
	paxos_deferred_flush(r, fx, first != r->proposer.next_slot);
	if (paxos_broadcasts(r))
		broadcast_own_votes(r, fx, first);
}

/* Give up this node's ballot.  Queued proposals are dropped, and their origins retry them. */
void paxos_propose_stop(struct paxos_replica *r)
{
	struct paxos_proposer *p = &r->proposer;

	paxos_turns_clear(r);
	r->ballot = 0;
	r->phase1.promises = 0;
	p->open_bytes = 0;
	r->deferred = (struct paxos_deferred) {};
	p->noop_due = false;
	r->pipeline.asked = false;
}
