// SPDX-License-Identifier: GPL-2.0
/*
 * Renew: a journal that no trim helps.
 *
 * Elections take room in it, and in mode basic each barrier does; a trim gives back what stands
 * before the slots that it keeps.  Where none was chosen since the last trim there is nothing to
 * trim to.  Then the table is written once more, and behind it what is open: all that was promised
 * and accepted stands there, so replay can begin with that batch.  What does not fit into one has
 * to be chosen before.
 */
#include "../state/state.h"

/* Slots behind the trim point of which the journal has something. */
static struct paxos_slot *recorded_slot(struct paxos_replica *r, u64 slot)
{
	struct paxos_slot *at = paxos_slot_at(r, slot);

	return at && (at->ballot || at->learned) ? at : NULL;
}

/* Does one batch take all of it?  What rotted is repaired first. */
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

void paxos_renew_tick(struct paxos_replica *r, struct paxos_effects *fx)
{
	struct paxos_slot *at;
	u64 slot;

	if (!fx->journal_stale || !r->trim || r->commit != r->trim || r->forgotten ||
	    !paxos_is_durable(r, r->snapshot.base_lsn) || r->snapshot.cookie)
		return;
	if (!fits_one_batch(r, fx)) {
		/* In mode basic others' rounds may pass it by, and keep us from one. */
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
	/* The shell is told once more, when it is durable. */
	r->snapshot.trim_reported = r->trim - 1;
}
