// SPDX-License-Identifier: GPL-2.0
/*
 * Repair: fetching and rewriting the values of delivered slots that are corrupt here (rule 9).
 */
#include "../state/state.h"

/* The first place in the list that is not below @slot. */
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

/* Is the value of @slot lost here, whether or not it is delivered? */
bool paxos_replica_lost(const struct paxos_replica *r, u64 slot)
{
	const struct paxos_slot *at = paxos_slot_at(r, slot);

	return paxos_repair_is_queued(r, slot) || (at && at->entry.type && at->faulty);
}

/* Is a value lost in any slot through @through? */
bool paxos_repair_any(const struct paxos_replica *r, u64 through)
{
	return r->repair.count && r->repair.slot[0] <= through;
}

/* What @member told of @slot, if that holds us up: our next one, or the first to be repaired. */
static struct paxos_loss_report *loss_report_for(struct paxos_replica *r, u64 slot, u8 member)
{
	if (slot == r->commit + 1)
		return &r->peer[member].loss[0];
	if (r->repair.count && slot == r->repair.slot[0])
		return &r->peer[member].loss[1];
	return NULL;
}

/* A peer that was asked for @slot has lost its value, too. */
void paxos_faulty_on_report(struct paxos_replica *r, u64 slot, u8 from)
{
	struct paxos_loss_report *lost = loss_report_for(r, slot, from);

	if (!lost)
		return;
	if (lost->slot != slot)
		lost->since_us = r->now_us;
	lost->slot = slot;
	lost->last_us = r->now_us;
}

/* Has @member lost the value of @slot, and fetched it from nobody for a while? */
bool paxos_faulty_at_peer(struct paxos_replica *r, u64 slot, u8 member)
{
	const struct paxos_loss_report *lost = loss_report_for(r, slot, member);

	return lost && lost->slot == slot &&
	       lost->last_us - lost->since_us >= paxos_election_us(r);
}

/*
 * The value of a delivered slot is lost here, and is to be fetched.  False if there
 * are more of them than that can be called repair: rule 7.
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

/* Replay: a later record of a delivered slot has its value. */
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
 * The value that was chosen in a delivered slot, at @ballot.  If it is lost here it
 * is written again, and the shell is told again; false if there is no room for that.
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
	/* The next one may be asked for at once. */
	r->repair.sent_us = 0;
	return true;
}

/* The shell could not read a value that is still in memory. */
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
 * How many slots lack a value that this node once had, delivered or not; *@first is
 * the first of them, 0 if there is none.
 */
u64 paxos_replica_damaged(const struct paxos_replica *r, u64 *first)
{
	u64 slot = r->delivered + PAXOS_AHEAD, count = r->repair.count;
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

/* The next peer in contact that has @slot; -1: none. */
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

/* Ask one peer for one slot; when all were asked, it is the next slot's turn. */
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

/* One at a time, and what is missing at the end of the log comes first. */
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
