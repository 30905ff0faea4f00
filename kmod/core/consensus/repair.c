// SPDX-License-Identifier: GPL-2.0
/*
 * Repair: fetching and rewriting the values of delivered slots that are corrupt here (rule 9).
 *
 * Paxos Made Simple assumes reliable storage, so it has no such step.  A delivered slot is chosen,
 * so any peer's intact copy can replace the corrupt one without a new ballot.
 *
 * This file owns @r->repair and each peer's @loss.  A slot is queued when it is delivered without
 * its value, or when the caller fails to read it.  The flush's slow path requests one slot at a
 * time, and the step for a LEARNT or an ACCEPT rewrites it.
 */
#include "../state/state.h"

/* The index of the first queued slot that is not below @slot. */
static u32 repair_position(const struct paxos_replica *r, u64 slot)
{
	u32 low = 0, high = r->repair.count, middle;

	while (low < high) {
		middle = (low + high) / 2;
		if (r->repair.slot[middle] < slot)
			low = middle + 1;
		else
			high = middle;
	}
	return low;
}

bool paxos_repair_is_queued(const struct paxos_replica *r, u64 slot)
{
	u32 at = repair_position(r, slot);

	return at < r->repair.count && r->repair.slot[at] == slot;
}

/* Is the value of @slot corrupt on this node, whether or not the slot is delivered? */
bool paxos_replica_lost(const struct paxos_replica *r, u64 slot)
{
	const struct paxos_slot *at = paxos_slot_at(r, slot);

	return paxos_repair_is_queued(r, slot) || (at && at->entry.type && at->faulty);
}

/* Is any slot up to and including @through waiting for repair? */
bool paxos_repair_any(const struct paxos_replica *r, u64 through)
{
	return r->repair.count && r->repair.slot[0] <= through;
}

/*
 * Where to record that @member has lost @slot, or NULL.  Only the two slots that block this node
 * are tracked: the one after the commit index, and the first one to be repaired.
 */
static struct paxos_loss_report *loss_report_for(struct paxos_replica *r, u64 slot, u8 member)
{
	if (slot == r->commit + 1)
		return &r->peer[member].loss[0];
	if (r->repair.count && slot == r->repair.slot[0])
		return &r->peer[member].loss[1];
	return NULL;
}

/* Member @from has replied to a LEARN that its copy of @slot is corrupt. */
void paxos_repair_on_loss_report(struct paxos_replica *r, u64 slot, u8 from)
{
	struct paxos_loss_report *lost = loss_report_for(r, slot, from);

	if (!lost)
		return;
	if (lost->slot != slot)
		lost->since_us = r->now_us;
	lost->slot = slot;
	lost->last_us = r->now_us;
}

/* Has @member kept reporting its copy of @slot as corrupt for an election timeout? */
bool paxos_repair_lost_at_peer(struct paxos_replica *r, u64 slot, u8 member)
{
	const struct paxos_loss_report *lost = loss_report_for(r, slot, member);

	return lost && lost->slot == slot &&
	       lost->last_us - lost->since_us >= paxos_election_us(r);
}

/*
 * Queue @slot for repair, unless it is trimmed or undelivered.  Returns false if the queue is full;
 * the node must then be treated as having lost durable state (rule 7).
 */
bool paxos_repair_add(struct paxos_replica *r, u64 slot)
{
	u32 at = repair_position(r, slot);

	if (slot <= r->trim || slot > r->delivered || paxos_repair_is_queued(r, slot))
		return true;
	if (r->repair.count == PAXOS_REPAIRS_MAX)
		return false;
	memmove(&r->repair.slot[at + 1], &r->repair.slot[at],
		(r->repair.count - at) * sizeof(r->repair.slot[0]));
	r->repair.slot[at] = slot;
	r->repair.count++;
	return true;
}

static void remove_repair(struct paxos_replica *r, u64 slot)
{
	u32 at = repair_position(r, slot);

	r->repair.count--;
	memmove(&r->repair.slot[at], &r->repair.slot[at + 1],
		(r->repair.count - at) * sizeof(r->repair.slot[0]));
}

/* During replay: a later record holds the intact value of the delivered @slot. */
void paxos_repair_remove(struct paxos_replica *r, u64 slot)
{
	if (paxos_repair_is_queued(r, slot))
		remove_repair(r, slot);
}

/* The trim point has advanced.  Trimmed slots need no repair. */
void paxos_repair_trim(struct paxos_replica *r)
{
	u32 i, k = 0;

	for (i = 0; i < r->repair.count; i++)
		if (r->repair.slot[i] > r->trim)
			r->repair.slot[k++] = r->repair.slot[i];
	r->repair.count = k;
}

/*
 * @item is the chosen entry of a delivered slot.  If that slot is queued for repair, write the
 * entry to the journal and pass it to the caller again, marked as a repair.  Returns false if the
 * batch or @fx has no room for that.
 */
bool paxos_repair_slot(struct paxos_replica *r, const struct paxos_item *item,
		       struct paxos_effects *fx)
{
	struct paxos_slot *slot = paxos_slot_at(r, item->slot);
	struct paxos_record record = {
		.type = PAXOS_RECORD_LEARNED,
		.slot = item->slot,
		.ballot = item->ballot,
		.entry = item->entry,
	};

	if (!paxos_repair_is_queued(r, item->slot))
		return true;
	if (slot && !paxos_entry_equal(&slot->entry, &item->entry)) {
		paxos_notice(r, PAXOS_NOTICE_TWO_VALUES, 0, item->slot, 0);
		return true;
	}
	if (fx->chosens == PAXOS_CHOSEN_MAX ||
	    !paxos_batch_has_room(fx->batch, 1, item->entry.value.length))
		return false;
	paxos_batch_append(fx->batch, &record);
	fx->batch->urgent = true;
	if (slot) {
		paxos_entry_assign(&slot->entry, &item->entry);
		slot->faulty = false;
		slot->lsn = fx->batch->sequence;
	}
	fx->chosen[fx->chosens++] = (struct paxos_chosen) {
		.slot = item->slot,
		.ballot = item->ballot,
		.type = item->entry.type,
		.entry = item->entry,
		.repair = true,
	};
	remove_repair(r, item->slot);
	paxos_notice(r, PAXOS_NOTICE_REPAIRED, r->settings.node, item->slot, 0);
	/* The next slot may be requested at once. */
	r->repair.sent_us = 0;
	return true;
}

/* Repair @slot without a peer, if the caller failed to read a value that is still in memory. */
static bool repair_from_memory(struct paxos_replica *r, u64 slot, struct paxos_effects *fx)
{
	struct paxos_slot *at = paxos_slot_at(r, slot);
	struct paxos_item item = { .slot = slot };

	if (!at || at->faulty || !at->entry.type)
		return false;
	item.ballot = at->learned ? at->learned : at->ballot;
	item.entry = at->entry;
	return paxos_repair_slot(r, &item, fx);
}

/*
 * Returns the number of slots, delivered or not, whose value is corrupt on this node.  Sets *@first
 * to the lowest of them, or to 0 if there is none.
 */
u64 paxos_replica_damaged(const struct paxos_replica *r, u64 *first)
{
	u64 slot = r->delivered + paxos_ahead(r), count = r->repair.count;
	const struct paxos_slot *at;

	*first = 0;
	for (; slot > r->delivered; slot--) {
		at = paxos_slot_at(r, slot);
		if (!at || !at->faulty)
			continue;
		count++;
		*first = slot;
	}
	if (r->repair.count)
		*first = r->repair.slot[0];
	return count;
}

/* The next peer in turn that is in contact and has @slot; -1 if there is none. */
static int next_holder(const struct paxos_replica *r, u64 slot)
{
	unsigned int n, i;

	for (n = 1; n <= r->members; n++) {
		i = (r->repair.peer + n) % r->members;
		if (i != r->self && paxos_in_contact(r, i) && r->peer[i].commit >= slot &&
		    r->peer[i].trim < slot)
			return i;
	}
	return -1;
}

/* Request @slot from the next peer.  After the last peer, move on to the next queued slot. */
static void send_repair_request(struct paxos_replica *r, u64 slot, struct paxos_effects *fx)
{
	struct paxos_message m = { .type = PAXOS_LEARN, .slot = slot, .number = 1 };
	int peer = next_holder(r, slot);

	r->repair.sent_us = r->now_us;
	if (peer <= r->repair.peer)
		r->repair.turn++;
	if (peer < 0)
		return;
	r->repair.peer = peer;
	paxos_send(fx, paxos_bit(peer), 0, &m);
}

/* Repair one slot at a time.  Catching up has priority, so wait while a fetch is in flight. */
void paxos_repair_flush(struct paxos_replica *r, struct paxos_effects *fx)
{
	u64 slot;

	if (!r->repair.count || r->fetch.through || fx->journal_full ||
	    (r->repair.sent_us && r->now_us - r->repair.sent_us < paxos_heartbeat_us(r) / 2) ||
	    !paxos_effects_fit(fx, PAXOS_SMALL_MESSAGE))
		return;
	slot = r->repair.slot[r->repair.turn % r->repair.count];
	if (!repair_from_memory(r, slot, fx))
		send_repair_request(r, slot, fx);
}
