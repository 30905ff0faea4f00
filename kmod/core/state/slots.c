// SPDX-License-Identifier: GPL-2.0
/*
 * The ring of slots in memory, and the journal records for changes to them.
 *
 * The ring covers paxos_ahead() slots above the last delivered slot and PAXOS_BEHIND up to it.
 * An element is reused only when its old slot is delivered and that slot's record is durable.
 * Such a slot is released sooner if newer values take PAXOS_MEMORY_BYTES, or if it is trimmed.
 * After that, it can be read only from the journal.
 *
 * These functions run in steps, flushes and replay.  Those that append a record require that the
 * batch has space for it.
 */
#include "state.h"

static port_rare void forget_report(struct paxos_slot *slot)
{
	paxos_entry_clear(&slot->report);
	slot->report_ballot = 0;
}

/* Clear all but the report.  For a single memset() GCC uses REP STOS, which is slow to start. */
static void clear_slot(struct paxos_slot *slot)
{
	size_t half = offsetof(struct paxos_slot, report_ballot) / 2;

	memset(slot, 0, half);
	memset((u8 *)slot + half, 0, half);
}

static void free_slot(struct paxos_slot *slot)
{
	paxos_buf_put(slot->entry.value.buf);
	if (slot->report_ballot)
		forget_report(slot);
	clear_slot(slot);
}

/*
 * Returns slot number @slot, and initializes it if it is not in memory.  Returns NULL if it is
 * trimmed or outside the ring, or if its element cannot be reused yet.
 */
struct paxos_slot *paxos_slot_alloc(struct paxos_replica *r, u64 slot)
{
	struct paxos_slot *at = paxos_ring_element(r, slot);

	port_keep(at);
	if (!slot || at->slot == slot)
		return slot ? at : NULL;
	/* Rule 6: a trimmed or released slot must not be created again: it would appear free. */
	if (slot <= port_max(r->trim, r->released) || slot > r->delivered + paxos_ahead(r) ||
	    slot + PAXOS_BEHIND <= r->delivered)
		return NULL;
	if (at->slot > slot || !paxos_is_durable(r, at->lsn))
		return NULL;
	free_slot(at);
	at->slot = slot;
	return at;
}

/* Returns slot number @slot if it is in memory and the journal has an entry for it, or NULL. */
struct paxos_slot *paxos_slot_recorded(const struct paxos_replica *r, u64 slot)
{
	struct paxos_slot *at = paxos_slot_at(r, slot);

	return at && (at->ballot || at->learned) ? at : NULL;
}

/* The highest slot in the journal above the commit index and at most @limit; 0: there is none. */
u64 paxos_slots_last_recorded(const struct paxos_replica *r, u64 limit)
{
	u64 slot;

	for (slot = port_min(limit, r->delivered + paxos_ahead(r)); slot > r->commit; slot--)
		if (paxos_slot_recorded(r, slot))
			return slot;
	return 0;
}

/* Is the delivered slot @at too old to stay in memory? */
static bool is_surplus(const struct paxos_replica *r, const struct paxos_slot *at)
{
	return at->slot + PAXOS_SLOTS <= r->delivered ||
	       r->delivered_bytes - at->position > PAXOS_MEMORY_BYTES;
}

/* Free the oldest delivered slots that are surplus or at most @through, once they are durable. */
void paxos_slots_release(struct paxos_replica *r, u64 through)
{
	struct paxos_slot *at;

	for (; r->released < r->delivered; r->released++) {
		at = paxos_slot_at(r, r->released + 1);
		if (!at)
			continue;
		if ((at->slot > through && !is_surplus(r, at)) || !paxos_is_durable(r, at->lsn))
			return;
		free_slot(at);
	}
}

/*
 * Is slot @last unavailable only until this node delivers its chosen slots or completes a write?
 * If so, a message for that slot should wait rather than be dropped.
 */
bool paxos_slots_blocked(const struct paxos_replica *r, u64 last)
{
	const struct paxos_slot *at = paxos_ring_element(r, last);

	if (r->failed || r->crosscheck.outvoted)
		return false;
	if (last > r->delivered + paxos_ahead(r))
		return r->delivered < r->commit;
	return at->slot < last && !paxos_is_durable(r, at->lsn);
}

/*
 * Describe the accepted or chosen @slot as a PROMISE item.  @item takes no reference to the value.
 */
void paxos_slot_to_item(const struct paxos_slot *slot, struct paxos_item *item)
{
	*item = (struct paxos_item) {
		.slot = slot->slot,
		.ballot = port_max(slot->ballot, slot->learned),
	};
	/*
	 * Rule 9: report a corrupt value as accepted.  CHOSEN would be useless without the value.
	 */
	if (slot->faulty) {
		item->flags = PAXOS_ITEM_FAULTY;
		return;
	}
	item->flags = slot->chosen ? PAXOS_ITEM_CHOSEN : 0;
	item->entry = slot->entry;
}

/* Discard the reports and votes of earlier ballots when a new one begins (rule 4). */
void paxos_slots_forget_reports(struct paxos_replica *r)
{
	struct paxos_slot *at;
	u32 i;

	for (i = 0; i < paxos_ring_size(r); i++) {
		at = paxos_ring_element(r, i);
		forget_report(at);
		at->votes = 0;
		at->proposed = false;
	}
}

/* Release the values of all slots when the replica is destroyed. */
void paxos_slots_clear(struct paxos_replica *r)
{
	u32 i;

	for (i = 0; i < paxos_ring_size(r); i++) {
		paxos_entry_clear(&paxos_ring_element(r, i)->entry);
		paxos_entry_clear(&paxos_ring_element(r, i)->report);
	}
}

/*
 * Append a CHOSEN record if the commit index has advanced.  This precedes each record of a slot, so
 * that replay advances the ring and the table in the same order as the running node.
 */
void paxos_record_commit(struct paxos_replica *r, struct paxos_effects *fx)
{
	static const struct paxos_entry none;

	if (r->journal.commit.value == r->commit)
		return;
	paxos_batch_add(fx->batch, PAXOS_RECORD_CHOSEN, r->commit, 0, &none);
	paxos_note_commit_recorded(r, r->commit, fx->batch->sequence);
}

/*
 * Note the log format that a recorded @entry switches to or needs, whether or not it is ever
 * chosen.  A lagging node can accept an ordered or conditional entry before it sees the switch.
 */
void paxos_note_log_format(struct paxos_replica *r, const struct paxos_entry *entry)
{
	if (entry->type == PAXOS_ENTRY_FORMAT)
		r->journal.log_format = port_max((u64)r->journal.log_format, entry->id.sequence);
	else if (entry->ordered)
		r->journal.log_format = port_max((u32)r->journal.log_format,
						 PAXOS_LOG_FORMAT_ORDER);
	else if (entry->condition)
		r->journal.log_format = port_max((u32)r->journal.log_format,
						 PAXOS_LOG_FORMAT_CHECKED);
}

/*
 * The newest log format in the journal, including the batch being filled.  The caller must mark the
 * disk with this format before it writes that batch.  Otherwise an older module would mistake the
 * journal for corrupt.
 */
u8 paxos_replica_log_format(const struct paxos_replica *r)
{
	return port_max(r->table.log_format, r->journal.log_format);
}

static void record_slot(struct paxos_replica *r, struct paxos_effects *fx,
			struct paxos_slot *slot, u16 type, u64 ballot)
{
	paxos_record_commit(r, fx);
	paxos_note_log_format(r, &slot->entry);
	slot->lsn = fx->batch->sequence;
	fx->batch->urgent = true;
	paxos_batch_add(fx->batch, type, slot->slot, ballot, &slot->entry);
}

/* Append an ACCEPTED record for @slot, and make the batch urgent, because the vote waits for it. */
void paxos_record_accepted(struct paxos_replica *r, struct paxos_effects *fx,
			   struct paxos_slot *slot)
{
	record_slot(r, fx, slot, PAXOS_RECORD_ACCEPTED, slot->ballot);
}

/* Append a LEARNED record for @slot's chosen entry, and make the batch urgent. */
void paxos_record_learned(struct paxos_replica *r, struct paxos_effects *fx,
			  struct paxos_slot *slot)
{
	record_slot(r, fx, slot, PAXOS_RECORD_LEARNED, slot->learned);
}
