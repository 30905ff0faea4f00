// SPDX-License-Identifier: GPL-2.0
/*
 * Journal renewal: reclaiming space when there is nothing to trim.
 *
 * Elections use journal space, and in mode basic so does each barrier.  A trim frees only the space
 * before the slots that it keeps, and there is nothing to trim if no slot was chosen since the last
 * trim.  The node then writes one batch with the base table and all entries above the trim point.
 * That batch holds everything that was promised and accepted, so replay can begin there.  If the
 * entries do not fit in one batch, they must be chosen first.
 *
 * Renewal runs on a tick, and has no state of its own.
 */
#include "../state/state.h"

/* Returns slot number @slot if the journal holds an entry for it, or else NULL. */
static struct paxos_slot *recorded_slot(struct paxos_replica *r, u64 slot)
{
	struct paxos_slot *at = paxos_slot_at(r, slot);

	return at && (at->ballot || at->learned) ? at : NULL;
}

/* Do the table and all entries fit in the batch?  False while a corrupt value awaits repair. */
static bool fits_one_batch(struct paxos_replica *r, const struct paxos_effects *fx)
{
	u32 records = PAXOS_STEP_RECORDS + PAXOS_MEMBERS_MAX;
	u32 bytes = PAXOS_STEP_BYTES + PAXOS_TABLE_SIZE_MAX +
		    PAXOS_MEMBERS_MAX * sizeof(r->settings.disk);
	struct paxos_slot *at;
	u64 slot;

	for (slot = r->trim + 1; slot <= r->trim + PAXOS_SLOTS; slot++) {
		at = recorded_slot(r, slot);
		if (!at)
			continue;
		if (at->faulty)
			return false;
		records++;
		bytes += at->entry.value.length;
	}
	return paxos_batch_has_room(fx->batch, records, bytes);
}

/* Renew the journal if the caller reports that as worthwhile and all chosen slots are trimmed. */
void paxos_renew_tick(struct paxos_replica *r, struct paxos_effects *fx)
{
	struct paxos_slot *at;
	u64 slot;

	if (!fx->journal_renew_due || !r->trim || r->commit != r->trim || r->forgotten ||
	    !paxos_is_durable(r, r->snapshot.base_lsn) || r->snapshot.cookie)
		return;
	if (!fits_one_batch(r, fx)) {
		/*
		 * Mode basic: other nodes' rounds may skip these slots and keep resetting the gap
		 * timer, so request a round.
		 */
		paxos_basic_want_round(r);
		return;
	}
	paxos_replica_rewrite_base(r, fx);
	for (slot = r->trim + 1; slot <= r->trim + PAXOS_SLOTS; slot++) {
		at = recorded_slot(r, slot);
		if (at && at->learned)
			paxos_record_learned(r, fx, at);
		else if (at)
			paxos_record_accepted(r, fx, at);
	}
	fx->batch->self_contained = true;
	/* Report the same trim point to the caller again once this batch is durable. */
	r->snapshot.trim_reported = r->trim - 1;
}
