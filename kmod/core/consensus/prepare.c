// SPDX-License-Identifier: GPL-2.0
/*
 * Phase 1 of the proposer: sending PREPARE and collecting the promises.
 */
#include "../state/state.h"

/* Begin phase 1 for @r->ballot, which this node has just promised. */
void paxos_prepare_begin(struct paxos_replica *r)
{
	unsigned int i;

	r->acceptor.ballot_used = r->ballot;
	r->phase1.ballot_lsn = r->acceptor.promised.lsn;
	r->phase1.promises = 0;
	r->phase1.first = r->commit + 1;
	r->phase1.reported_commit = r->commit;
	r->phase1.reported_slot = 0;
	paxos_slots_forget_reports(r);
	r->phase1.faults = 0;
	for (i = 0; i < r->members; i++)
		r->peer[i].collected = (struct paxos_collected) {};
}

/*
 * What a promise says of one slot; false without room for it.  Phase 2a: the
 * value is the one with the highest ballot among all promises.
 */
static bool merge_report(struct paxos_replica *r, struct paxos_slot *slot,
			 const struct paxos_item *item, u8 member)
{
	u64 ballot = item->flags & PAXOS_ITEM_CHOSEN ? PAXOS_REPORT_CHOSEN : item->ballot;

	if (paxos_at_own_ballot(r, slot))
		return true;
	r->phase1.reported_slot = port_max(r->phase1.reported_slot, slot->slot);
	if (item->flags & PAXOS_ITEM_FAULTY)
		return paxos_faulty_report(r, slot->slot, item->ballot, member);
	if (ballot <= slot->report_ballot)
		return true;
	slot->report_ballot = ballot;
	paxos_entry_assign(&slot->report, &item->entry);
	return true;
}

/* The candidate's own promise, once durable, says what its acceptor holds. */
static bool merge_own_promise(struct paxos_replica *r)
{
	struct paxos_item item;
	struct paxos_slot *at;
	bool complete = true;
	u64 slot;

	paxos_faulty_forget_reports(r, r->self);
	for (slot = r->commit + 1; slot <= r->delivered + PAXOS_AHEAD; slot++) {
		at = paxos_slot_at(r, slot);
		if (!at || !(at->ballot || at->chosen))
			continue;
		paxos_slot_report(at, &item);
		complete &= merge_report(r, at, &item, r->self);
	}
	return complete;
}

/*
 * A promise for all slots from the first on, which tells that all up to @commit is
 * chosen: we propose nothing there, but fetch it.
 */
static void promise_complete(struct paxos_replica *r, u8 member, u64 commit)
{
	r->phase1.promises |= paxos_bit(member);
	r->phase1.reported_commit = port_max(r->phase1.reported_commit, commit);
	if (paxos_leads(r))
		r->proposer.next_slot = port_max(r->proposer.next_slot, commit + 1);
	else if (paxos_is_window_majority(r, r->phase1.promises))
		paxos_become_leader(r);
}

static void send_prepare(struct paxos_replica *r, struct paxos_effects *fx, u32 to, u64 first)
{
	struct paxos_message m = {
		.type = PAXOS_PREPARE,
		.ballot = r->ballot,
		.slot = first,
		.commit = r->commit,
	};

	/* Rule 3: it leaves when our own promise to this ballot is durable. */
	if (paxos_effects_fit(fx, PAXOS_BODY_SIZE))
		paxos_send(fx, to, r->phase1.ballot_lsn, &m);
}

/*
 * Whose promise is of use: voters, of either configuration.  If a value is lost
 * (rule 9) anybody may hold a copy, and acceptors are all.
 */
static u32 missing_promises(const struct paxos_replica *r)
{
	return (r->phase1.faults ? r->other_members : r->voters & r->other_members) &
	       ~r->phase1.promises;
}

/*
 * Ask for promises for all slots that we do not know to be chosen.  Who has begun
 * to answer is asked the same again, so that its fragments add up.
 */
void paxos_prepare_send(struct paxos_replica *r, struct paxos_effects *fx)
{
	u32 wanted = missing_promises(r), remaining = wanted;
	unsigned int i;

	r->phase1.sent_us = r->now_us;
	for (i = 0; i < r->members; i++) {
		if (!(wanted & paxos_bit(i)) || !r->peer[i].collected.number)
			continue;
		send_prepare(r, fx, paxos_bit(i), r->peer[i].collected.first);
		remaining &= ~paxos_bit(i);
	}
	send_prepare(r, fx, remaining, r->commit + 1);
}

/*
 * Begin or go on with the fragments of one answer; false if this is of another,
 * or came already (rule 4).
 */
static bool collect_part(struct paxos_replica *r, const struct paxos_message *m, u8 from)
{
	struct paxos_collected *c = &r->peer[from].collected;
	u64 bit = 1ull << (m->index % 64);

	if (!m->count || m->count > PAXOS_PROMISE_PARTS_MAX || m->index >= m->count ||
	    m->number < c->number)
		return false;
	if (m->number > c->number) {
		*c = (struct paxos_collected) {
			.number = m->number, .first = m->slot, .count = m->count,
		};
		paxos_faulty_forget_reports(r, from);
	}
	if (m->count != c->count || m->slot != c->first || c->part[m->index / 64] & bit)
		return false;
	c->part[m->index / 64] |= bit;
	c->received++;
	return true;
}

/* Discard the incomplete promise of @member, so that the next PREPARE asks for a new one. */
void paxos_prepare_discard_parts(struct paxos_replica *r, unsigned int member)
{
	r->peer[member].collected = (struct paxos_collected) {};
	paxos_faulty_forget_reports(r, member);
}

void paxos_prepare_forget_member(struct paxos_replica *r, unsigned int member)
{
	r->phase1.promises &= ~paxos_bit(member);
	paxos_faulty_forget_reports(r, member);
}

/*
 * Something is known to have been chosen at @ballot.  If we proposed it again at a lower
 * one, that would be taken for the one that chose it, and copies of ballots in between for
 * what was chosen (holds_chosen() in catchup.c).  So ballots of ours are above it.
 */
void paxos_prepare_saw_chosen(struct paxos_replica *r, u64 ballot)
{
	r->highest_round = port_max(r->highest_round, paxos_ballot_round(ballot));
	if (r->ballot && r->ballot < ballot)
		paxos_become_follower(r);
}

/* Merge what a fragment reports; false if some of it is out of our reach as yet. */
static bool merge_part(struct paxos_replica *r, const struct paxos_message *m, u8 from)
{
	struct paxos_cursor cursor = {};
	struct paxos_slot *slot;
	struct paxos_item item;

	while (paxos_message_next(m, &cursor, &item)) {
		if (item.slot <= r->commit)
			continue;
		if (!(item.flags & PAXOS_ITEM_CHOSEN) && !paxos_ballot_valid(item.ballot))
			continue;
		if (item.flags & PAXOS_ITEM_CHOSEN && paxos_ballot_valid(item.ballot))
			paxos_prepare_saw_chosen(r, item.ballot);
		if (!r->ballot)
			return false;
		slot = paxos_slot_alloc(r, item.slot);
		if (!slot || !merge_report(r, slot, &item, from))
			return false;
	}
	return true;
}

/*
 * Rule 4: a promise for another ballot, or another question, is ignored.  It has
 * to cover all slots that we may still propose in.
 */
static bool promise_fits(const struct paxos_replica *r, const struct paxos_message *m, u8 from)
{
	return r->role != PAXOS_ROLE_FOLLOWER && r->ballot && m->ballot == r->ballot &&
	       m->slot && m->slot <= r->commit + 1 && !(r->phase1.promises & paxos_bit(from));
}

/* As candidate: has part of a promise that is still incomplete arrived after @since_us? */
bool paxos_prepare_collecting(const struct paxos_replica *r, u64 since_us)
{
	u32 wanted = r->role == PAXOS_ROLE_CANDIDATE && r->ballot ? missing_promises(r) : 0;
	const struct paxos_path *path;
	unsigned int i;

	for (i = 0; i < r->members; i++) {
		path = wanted & paxos_bit(i) ? paxos_reliable(&r->paths, i) : NULL;
		if (path && path->inbox.protocol_us > since_us &&
		    (r->peer[i].collected.number || paxos_paths_receiving(&r->paths, i)))
			return true;
	}
	return false;
}

/*
 * Rule 13: promises may come, and count, long after we began to lead: of new
 * voters, or of those that were away.
 */
void paxos_on_promise(struct paxos_replica *r, const struct paxos_message *m, u8 from)
{
	struct paxos_collected *c = &r->peer[from].collected;
	bool full;

	if (!promise_fits(r, m, from) || !collect_part(r, m, from))
		return;
	if (!merge_part(r, m, from)) {
		full = r->phase1.faults == PAXOS_FAULTS_MAX;
		paxos_prepare_discard_parts(r, from);
		/*
		 * Out of reach: we lag too far to lead, and a candidate learns
		 * nothing (rule 5).  So catch up first; somebody else may lead
		 * meanwhile.  A leader asks again later.
		 */
		if (!paxos_leads(r) && !full)
			paxos_become_follower(r);
		return;
	}
	/* A candidate keeps its round while fragments still arrive. */
	if (!paxos_leads(r))
		r->deadline_us = port_max(r->deadline_us, r->now_us + paxos_election_us(r));
	if (c->received == c->count)
		promise_complete(r, from, m->commit);
}

/* Rule 1: the candidate's own promise counts once it is durable. */
void paxos_prepare_written(struct paxos_replica *r)
{
	if (r->role == PAXOS_ROLE_CANDIDATE && r->ballot &&
	    paxos_is_durable(r, r->phase1.ballot_lsn) &&
	    !(r->phase1.promises & paxos_bit(r->self)) && merge_own_promise(r))
		promise_complete(r, r->self, r->commit);
}

void paxos_prepare_tick(struct paxos_replica *r, struct paxos_effects *fx)
{
	if (r->ballot && paxos_is_durable(r, r->phase1.ballot_lsn) && missing_promises(r) &&
	    r->now_us - r->phase1.sent_us >= paxos_heartbeat_us(r))
		paxos_prepare_send(r, fx);
}
