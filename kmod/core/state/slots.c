// SPDX-License-Identifier: GPL-2.0
/*
 * Slots: a ring in memory around what is delivered, PAXOS_AHEAD slots above it
 * and PAXOS_BEHIND below, and the journal's records of what happens to them.
 *
 * A place in the ring is taken over only when its old slot is delivered and its
 * record is durable: from then on the journal alone answers for it.
 */
#include "state.h"

static void forget_report(struct paxos_slot *slot)
{
	paxos_entry_clear(&slot->report);
	slot->report_ballot = 0;
}

/* Slot @slot, brought to memory if need be; NULL if there is no room for it. */
struct paxos_slot *paxos_slot_alloc(struct paxos_replica *r, u64 slot)
{
	struct paxos_slot *at = &r->slot[slot & (PAXOS_SLOTS - 1)];

	if (!slot || at->slot == slot)
		return slot ? at : NULL;
	/* Rule 6: of what is trimmed nothing is known here, and nothing begun anew. */
	if (slot <= r->trim || slot > r->delivered + PAXOS_AHEAD ||
	    slot + PAXOS_BEHIND <= r->delivered)
		return NULL;
	if (at->slot > slot || !paxos_is_durable(r, at->lsn))
		return NULL;
	paxos_buf_put(at->entry.value.buf);
	if (at->report_ballot)
		forget_report(at);
	memset(at, 0, offsetof(struct paxos_slot, report_ballot));
	at->slot = slot;
	return at;
}

/* Is @last out of reach only until this node has delivered, or its disk has caught up? */
bool paxos_slots_blocked(const struct paxos_replica *r, u64 last)
{
	const struct paxos_slot *at = &r->slot[last & (PAXOS_SLOTS - 1)];

	if (r->failed || r->crosscheck.outvoted)
		return false;
	if (last > r->delivered + PAXOS_AHEAD)
		return r->delivered < r->commit;
	return at->slot < last && !paxos_is_durable(r, at->lsn);
}

/* What a promise says of @slot, which is accepted or chosen; the entry is borrowed. */
void paxos_slot_report(const struct paxos_slot *slot, struct paxos_item *item)
{
	*item = (struct paxos_item) {
		.slot = slot->slot,
		.ballot = port_max(slot->ballot, slot->learned),
	};
	/* Rule 9: a lost value counts as accepted; that it was chosen helps nobody. */
	if (slot->faulty) {
		item->flags = PAXOS_ITEM_FAULTY;
		return;
	}
	item->flags = slot->chosen ? PAXOS_ITEM_CHOSEN : 0;
	item->entry = slot->entry;
}

/* A new ballot begins: what promises for earlier ones said counts no more (rule 4). */
void paxos_slots_forget_reports(struct paxos_replica *r)
{
	u32 i;

	for (i = 0; i < PAXOS_SLOTS; i++) {
		forget_report(&r->slot[i]);
		r->slot[i].votes = 0;
		r->slot[i].proposed = false;
	}
}

void paxos_slots_clear(struct paxos_replica *r)
{
	u32 i;

	for (i = 0; i < PAXOS_SLOTS; i++) {
		paxos_entry_clear(&r->slot[i].entry);
		paxos_entry_clear(&r->slot[i].report);
	}
}

/*
 * The journal says how far the log is chosen before it says more of any slot,
 * so that replay moves on just as the node did.
 */
void paxos_record_commit(struct paxos_replica *r, struct paxos_effects *fx)
{
	static const struct paxos_entry none;

	if (r->journal.commit.value == r->commit)
		return;
	paxos_batch_add(fx->batch, PAXOS_RECORD_CHOSEN, r->commit, 0, &none);
	paxos_note_commit_recorded(r, r->commit, fx->batch->sequence);
}

/* The journal has @entry from now on, whatever becomes of it. */
void paxos_note_log_format(struct paxos_replica *r, const struct paxos_entry *entry)
{
	if (entry->type == PAXOS_ENTRY_FORMAT)
		r->journal.log_format = port_max((u64)r->journal.log_format, entry->id.sequence);
}

/*
 * The newest version that the journal names with its next batch, for the shell: it marks the
 * disk with it before.  A module that does not know it would take the journal for damaged.
 */
u8 paxos_replica_log_format(const struct paxos_replica *r)
{
	return port_max(r->table.log_format, r->journal.log_format);
}

static void record_slot(struct paxos_replica *r, struct paxos_effects *fx,
			struct paxos_slot *slot, u16 type, u64 ballot)
{
	paxos_record_commit(r, fx);
	paxos_batch_add(fx->batch, type, slot->slot, ballot, &slot->entry);
	paxos_note_log_format(r, &slot->entry);
	slot->lsn = fx->batch->sequence;
}

/* Append that this node accepted @slot's entry at its ballot; it wants to be durable. */
void paxos_record_accepted(struct paxos_replica *r, struct paxos_effects *fx,
			   struct paxos_slot *slot)
{
	record_slot(r, fx, slot, PAXOS_RECORD_ACCEPTED, slot->ballot);
	fx->batch->urgent = true;
}

/* Append that @slot's entry is known to be chosen. */
void paxos_record_learned(struct paxos_replica *r, struct paxos_effects *fx,
			  struct paxos_slot *slot)
{
	record_slot(r, fx, slot, PAXOS_RECORD_LEARNED, slot->learned);
	fx->batch->urgent = true;
}
