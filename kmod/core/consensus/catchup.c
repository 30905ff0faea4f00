// SPDX-License-Identifier: GPL-2.0
/*
 * Catch-up: a lagging node fetches chosen slots from a peer, which sends them by a feed (feed.c).
 *
 * It asks the leader first, and for everything: the leader's stream then has no gap.  If that
 * brings no progress, it asks one peer after the other for a bounded range.
 */
#include "../state/state.h"

/* Confirmed or not: what is chosen is what confirms a node, if its peers cannot any more. */
static bool may_learn(const struct paxos_replica *r)
{
	return !r->failed && !r->crosscheck.outvoted && !paxos_joining(r);
}

/*
 * Is this node's own copy what a peer, which lost it, knows to be chosen?  It is if it was
 * accepted at that very ballot (rule 3); or if it is the same proposal, at whatever ballot.
 * Only a client may have proposed two values as one: then the ballot must be above, too.
 */
static bool holds_chosen(const struct paxos_slot *slot, const struct paxos_item *item)
{
	const struct paxos_entry *entry = &slot->entry;

	if (!slot->ballot || slot->learned || slot->faulty)
		return false;
	return slot->ballot == item->ballot ||
	       (item->mark == paxos_entry_mark(entry) &&
		(!entry->id.client || slot->ballot > item->ballot));
}

/* Chosen, but the value rotted at the peer (rule 9): our copy may be the last one. */
static void learn_lost(struct paxos_replica *r, const struct paxos_item *item)
{
	struct paxos_slot *slot = paxos_slot_at(r, item->slot);

	if (slot && holds_chosen(slot, item))
		slot->chosen = true;
}

static void learn_slot(struct paxos_replica *r, const struct paxos_item *item, u8 from,
		       struct paxos_effects *fx)
{
	bool lost = item->flags & PAXOS_ITEM_FAULTY;
	struct paxos_slot *slot;

	if (lost)
		paxos_faulty_on_report(r, item->slot, from);
	if (item->slot <= r->delivered) {
		if (!lost)
			paxos_repair_slot(r, item, fx);
		return;
	}
	if (paxos_accept_decides(r, item->slot)) {
		slot = paxos_slot_at(r, item->slot);
		if (slot && !(r->crosscheck.dissenters & paxos_bit(from)) &&
		    (lost ? holds_chosen(slot, item) :
			    paxos_entry_equal(&slot->entry, &item->entry)))
			paxos_accept_on_chosen(r, item);
		return;
	}
	paxos_prepare_saw_chosen(r, item->ballot);
	if (lost) {
		learn_lost(r, item);
		return;
	}
	slot = paxos_slot_alloc(r, item->slot);
	if (!slot || (slot->chosen && !slot->faulty))
		return;
	slot->chosen = true;
	/* The same ballot means the same value (rule 3): it is on this disk already. */
	if (slot->ballot && slot->ballot == item->ballot && !slot->faulty)
		return;
	paxos_entry_assign(&slot->entry, &item->entry);
	slot->faulty = false;
	slot->learned = item->ballot;
	paxos_record_learned(r, fx, slot);
}

void paxos_on_learnt(struct paxos_replica *r, const struct paxos_message *m, u8 from,
		     struct paxos_effects *fx)
{
	struct paxos_cursor cursor = {};
	struct paxos_item item;

	if (!may_learn(r) || fx->journal_full)
		return;
	while (paxos_message_next(m, &cursor, &item))
		if (paxos_ballot_valid(item.ballot))
			learn_slot(r, &item, from, fx);
	paxos_learner_advance(r);
	/* What stands above a gap is known to be chosen once that is filled (rule 5). */
	if (!r->ballot)
		paxos_learner_commit_index(r, r->learner.heard_ballot, r->learner.heard_commit);
	/* The answer ends here, short of what was asked for. */
	if (m->slot && from == r->fetch.peer)
		r->fetch.through = port_min(r->fetch.through, m->slot);
}

/* Will the leader's word that it is chosen do for @slot? */
static bool is_held(const struct paxos_replica *r, u64 slot)
{
	const struct paxos_slot *at = paxos_slot_at(r, slot);

	return at && !at->faulty &&
	       (at->chosen ||
		(at->ballot && at->ballot == r->learner.heard_ballot && !at->learned));
}

/* How many slots are missing here, from the next one through @target, before one that is not? */
static u64 count_missing(const struct paxos_replica *r, u64 target)
{
	u64 most = port_min(target - r->commit, (u64)PAXOS_LEARN_SLOTS), count = 0;

	while (count < most && !is_held(r, r->commit + 1 + count))
		count++;
	return count;
}

/* Can @member send this node an unbroken stream of LEARNTs and ACCEPTs? */
static bool can_stream(const struct paxos_replica *r, int member)
{
	return member >= 0 && member != r->self && member == paxos_leader(r) &&
	       paxos_reliable(&r->paths, member) && paxos_linked(r, member) && paxos_may_promise(r);
}

/* Bulk messages arrive in order, so one that starts above a missing slot proves a gap. */
static bool has_gap(const struct paxos_replica *r, unsigned int member)
{
	return r->peer[member].stream_slot > r->commit + 1 && !is_held(r, r->commit + 1);
}

/* Has the last LEARN brought nothing so far? */
static bool is_stuck(const struct paxos_replica *r)
{
	return r->fetch.from == r->commit + 1;
}

/* Ask @peer for the slots through @target. */
static void send_learn(struct paxos_replica *r, struct paxos_effects *fx, u8 peer, u64 target)
{
	struct paxos_message m = { .type = PAXOS_LEARN, .slot = r->commit + 1 };
	bool follow = can_stream(r, peer) && !is_stuck(r);
	u64 all = port_max(target, m.slot) - r->commit;
	u64 count = count_missing(r, r->commit + all) ?: port_min(all, PAXOS_LEARN_SLOTS);

	if (!paxos_effects_fit(fx, PAXOS_SMALL_MESSAGE))
		return;
	if (count == PAXOS_LEARN_SLOTS && paxos_reliable(&r->paths, peer) && !is_stuck(r))
		count = all;
	m.number = follow ? PAXOS_LEARN_ALL : count;
	r->fetch = (struct paxos_fetch) {
		.from = m.slot,
		.through = r->commit + count,
		.sent_us = r->now_us,
		.peer = peer,
		.following = follow,
	};
	if (r->peer[peer].commit > r->commit)
		paxos_expect_reply(r, peer);
	paxos_send(fx, paxos_bit(peer), 0, &m);
}

static bool has_next_slot(const struct paxos_replica *r, unsigned int i)
{
	return i != r->self && paxos_in_contact(r, i) && r->peer[i].commit > r->commit &&
	       r->peer[i].trim <= r->commit;
}

/* Whom to ask: the leader, or the next peer after the last that has our next slot; -1: none. */
static int pick_source(const struct paxos_replica *r)
{
	int leader = paxos_leader(r);
	unsigned int n, i;

	if (can_stream(r, leader) && !is_stuck(r) && has_next_slot(r, leader))
		return leader;
	for (n = 1; n <= r->members; n++) {
		i = (r->fetch.peer + n) % r->members;
		/* A peer that does not hear this node is tried only after the others. */
		if (has_next_slot(r, i) && (is_stuck(r) || !r->peer[i].one_way))
			return i;
	}
	for (i = 0; i < r->members; i++)
		if (has_next_slot(r, i))
			return i;
	return -1;
}

/* Is the next slot on its way from @member, over a slow link or to a slow disk? */
static bool is_arriving(const struct paxos_replica *r, int member)
{
	return member >= 0 && paxos_reliable(&r->paths, member) && paxos_linked(r, member) &&
	       paxos_paths_receiving(&r->paths, member) && !has_gap(r, member);
}

/* Behind, and not moving: ask, or ask somebody else. */
void paxos_catchup_tick(struct paxos_replica *r, struct paxos_effects *fx)
{
	int peer = pick_source(r);
	u64 timeout_us;

	/* A full journal takes nothing in. */
	if (peer < 0 || fx->journal_full || !may_learn(r)) {
		r->fetch.through = 0;
		return;
	}
	timeout_us = paxos_retry_us(r, r->fetch.through ? r->fetch.peer : peer, 0);
	if (r->now_us - port_max(r->moved_us, r->fetch.sent_us) >= timeout_us &&
	    !is_arriving(r, r->fetch.peer) && !is_arriving(r, paxos_leader(r)))
		send_learn(r, fx, peer, r->peer[peer].commit);
}

/*
 * What was asked for has come: go on with the same peer, but not for what the leader's
 * ACCEPTs bring anyway, lest everything came, and were written, twice.
 */
static void continue_fetch(struct paxos_replica *r, struct paxos_effects *fx)
{
	const struct paxos_peer *asked = &r->peer[r->fetch.peer];

	r->fetch.through = 0;
	if (!r->fetch.following && asked->session && asked->commit > r->commit + PAXOS_WINDOW &&
	    asked->trim <= r->commit)
		send_learn(r, fx, r->fetch.peer, asked->commit);
}

/*
 * The leader says that more is chosen, and it did not come: it was lost, or came when
 * there was no room for it.  The log grows meanwhile, so there is little time to wait.
 */
static void fill_gap(struct paxos_replica *r, struct paxos_effects *fx)
{
	u64 delay_us = paxos_heartbeat_us(r) / 16;
	int peer;

	if (r->fetch.through ||
	    r->now_us - port_max(r->moved_us, r->learner.behind_us) < delay_us ||
	    !count_missing(r, r->learner.heard_commit))
		return;
	peer = pick_source(r);
	if (peer >= 0)
		send_learn(r, fx, peer, r->learner.heard_commit);
}

/* A commit notice can overtake the leader's stream, so only a gap in the stream itself counts. */
static void repair_stream(struct paxos_replica *r, struct paxos_effects *fx, u8 leader)
{
	if (has_gap(r, leader) && !is_stuck(r) && r->peer[leader].trim <= r->commit &&
	    (!r->fetch.through || r->fetch.peer == leader))
		send_learn(r, fx, leader, r->peer[leader].commit);
}

/* A new leader delivers nothing until it has the slots that promises report as chosen. */
static void fetch_reported(struct paxos_replica *r, struct paxos_effects *fx)
{
	int peer = r->fetch.through ? -1 : pick_source(r);

	if (peer >= 0)
		send_learn(r, fx, peer, r->peer[peer].commit);
}

void paxos_catchup_flush(struct paxos_replica *r, struct paxos_effects *fx)
{
	int leader;

	if (r->fetch.through && r->commit >= r->fetch.through)
		continue_fetch(r, fx);
	if (fx->journal_full || !may_learn(r))
		return;
	if (paxos_leads(r) && r->phase1.reported_commit > r->commit)
		fetch_reported(r, fx);
	leader = paxos_leader(r);
	if (can_stream(r, leader) && r->peer[leader].stream_slot)
		repair_stream(r, fx, leader);
	else if (r->learner.heard_commit > r->commit)
		fill_gap(r, fx);
}

/* Stop waiting for the reply to the last LEARN. */
void paxos_fetch_cancel(struct paxos_replica *r)
{
	r->fetch.through = 0;
}

void paxos_fetch_forget_member(struct paxos_replica *r, unsigned int member)
{
	if (r->fetch.peer == member)
		paxos_fetch_cancel(r);
}

/* @from has trimmed the requested slots.  Another peer may still have them, so ask at once. */
void paxos_fetch_on_trimmed(struct paxos_replica *r, u8 from)
{
	if (r->fetch.through && r->fetch.peer == from) {
		r->fetch.through = 0;
		r->fetch.sent_us = 0;
	}
}
