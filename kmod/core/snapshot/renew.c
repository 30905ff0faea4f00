// SPDX-License-Identifier: GPL-2.0
/*
 * Journal renewal: reclaiming space when there is nothing to trim.
 *
 * Ballots use journal space even if they choose nothing.  A trim frees only the space before the
 * slots that it keeps, and there is nothing to trim if no slot was chosen since the last trim.
 * The node then writes one batch with the base table and all entries above the trim point.
 * That batch holds everything that was promised and accepted, so replay can begin there.  If the
 * entries do not fit in one batch, they must be chosen first.
 *
 * An application may be unable to trim until a value is chosen, and an outage can outlast the
 * journal.  When space is scarce, that batch therefore also takes the chosen slots above the trim
 * point, if they are all in memory and fit (rule 6).
 *
 * Renewal runs on a tick, and has no state of its own.
 */
#include "../state/state.h"

/*
 * Do the table and all entries fit in the batch?  False if a chosen slot has left the memory, and
 * while a corrupt value awaits repair.
 */
static bool fits_one_batch(struct paxos_replica *r, const struct paxos_effects *fx)
{
	u32 records = PAXOS_STEP_RECORDS + PAXOS_MEMBERS_MAX;
	u32 bytes = PAXOS_STEP_BYTES + PAXOS_MEMBERS_MAX * sizeof(r->settings.disk);
	struct paxos_slot *at;
	u64 slot;

	for (slot = r->trim + 1; slot <= r->delivered + paxos_ahead(r); slot++) {
		at = paxos_slot_recorded(r, slot);
		if (!at && slot <= r->commit)
			return false;
		if (!at)
			continue;
		if (at->faulty)
			return false;
		records++;
		bytes += at->entry.value.length;
	}
	/* The last record of the table is durable, so its buffer is free. */
	return paxos_batch_has_room(fx->batch, records, bytes) &&
	       paxos_batch_has_room(fx->batch, records, bytes +
				    paxos_table_encode(&r->snapshot.base, r->snapshot.encoded));
}

/*
 * Replay must find the chosen slots before any record that depends on them: a commit index, a later
 * slot, or a PEER record of a member that they add.  The commit index is repeated because peers may
 * have been told that it is durable (rule 10).
 */
static void rewrite_chosen(struct paxos_replica *r, struct paxos_effects *fx)
{
	static const struct paxos_entry none;
	struct paxos_slot *at;
	u64 slot;

	for (slot = r->trim + 1; slot <= r->commit; slot++) {
		at = paxos_slot_at(r, slot);
		paxos_batch_add(fx->batch, PAXOS_RECORD_LEARNED, slot, at->learned ?: at->ballot,
				&at->entry);
	}
	paxos_batch_add(fx->batch, PAXOS_RECORD_CHOSEN, r->commit, 0, &none);
	paxos_note_commit_recorded(r, r->commit, fx->batch->sequence);
}

/* Renew the journal if the caller reports that as worthwhile. */
void paxos_renew_tick(struct paxos_replica *r, struct paxos_effects *fx)
{
	bool scarce = fx->journal_scarce || fx->journal_rations;
	bool chosen = r->commit != r->trim;
	struct paxos_slot *at;
	u64 slot;

	if (!fx->journal_renew_due || !r->trim || (chosen && !scarce) || r->forgotten ||
	    !paxos_is_durable(r, r->snapshot.base_lsn) || r->snapshot.cookie)
		return;
	if (!fits_one_batch(r, fx)) {
		/*
		 * Mode basic: other nodes' rounds may skip these slots and keep resetting the gap
		 * timer, so request a round.
		 */
		if (!chosen)
			paxos_basic_want_round(r);
		return;
	}
	/* The chosen slots must begin the batch, so have its present records written first. */
	if (chosen && fx->batch->records) {
		fx->batch->urgent = true;
		return;
	}
	if (chosen)
		rewrite_chosen(r, fx);
	paxos_replica_rewrite_base(r, fx);
	for (slot = r->commit + 1; slot <= r->delivered + paxos_ahead(r); slot++) {
		at = paxos_slot_recorded(r, slot);
		if (at && at->learned)
			paxos_record_learned(r, fx, at);
		else if (at)
			paxos_record_accepted(r, fx, at);
	}
	fx->batch->self_contained = true;
	/* Report the same trim point to the caller again once this batch is durable. */
	r->snapshot.trim_reported = r->trim - 1;
}
