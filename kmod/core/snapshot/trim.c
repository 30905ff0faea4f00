// SPDX-License-Identifier: GPL-2.0
/*
 * Trim: slots through the trim point are gone; the table at it is all that is
 * left of them (rules 6, 8).
 *
 * A table goes to the journal as a record.  Either all through its slot was
 * delivered here, or a snapshot took the place of what was not: then the node
 * jumps to it, and the log goes on behind it.
 */
#include "../state/state.h"

static void answer_trim(struct paxos_effects *fx, u64 cookie, enum paxos_outcome outcome, u8 why,
			u64 slot)
{
	struct paxos_answer a = { .outcome = outcome, .why = why, .slot = slot };

	paxos_answer(fx, cookie, &a);
}

/* The table is the one at the trim point from now on; nobody repairs what is below. */
static void set_base(struct paxos_replica *r, const struct paxos_table *table)
{
	r->snapshot.base = *table;
	r->trim = table->slot;
	paxos_repair_trim(r);
	r->snapshot.needed_for_repair = 0;
}

/* Write @r->snapshot.base down; @cookie is answered when that is durable. */
static void record_base(struct paxos_replica *r, u64 cookie, struct paxos_effects *fx)
{
	struct paxos_record record = {
		.type = PAXOS_RECORD_TABLE,
		.slot = r->trim,
		.entry.value = {
			.data = r->snapshot.encoded,
			.length = paxos_table_encode(&r->snapshot.base, r->snapshot.encoded),
		},
	};

	paxos_batch_append(fx->batch, &record);
	paxos_watermark_record_all(r, fx);
	fx->batch->urgent = true;
	r->snapshot.base_lsn = fx->batch->sequence;
	r->snapshot.cookie = cookie;
}

/**
 * paxos_replica_rewrite_base() - write the table at the trim point once more
 * @r: restored
 * @fx: of whose batch it and what must stand behind it become a part
 */
void paxos_replica_rewrite_base(struct paxos_replica *r, struct paxos_effects *fx)
{
	record_base(r, 0, fx);
}

/*
 * Trim to @table's slot; step() has seen to it that the journal has taken the last
 * table in.  Rule 6: at most to what is durably known to be chosen here, and with
 * the table that replays to any later slot (rule 8).
 */
void paxos_trim_to(struct paxos_replica *r, const struct paxos_table *table, u64 cookie,
		   struct paxos_effects *fx)
{
	if (r->failed) {
		answer_trim(fx, cookie, PAXOS_OUTCOME_WITHDRAWN, PAXOS_WHY_NONE, 0);
		return;
	}
	if (table->slot <= r->trim) {
		answer_trim(fx, cookie, PAXOS_OUTCOME_CHOSEN, PAXOS_WHY_NONE, r->trim);
		return;
	}
	if (table->slot > port_min(r->journal.commit.durable, r->delivered)) {
		answer_trim(fx, cookie, PAXOS_OUTCOME_REFUSED, PAXOS_WHY_NOT_CHOSEN,
			    port_min(r->journal.commit.durable, r->delivered));
		return;
	}
	paxos_trim_flush(r, fx);
	set_base(r, table);
	record_base(r, cookie, fx);
}

/* The caller waits no longer for what was written, but is not durable yet. */
bool paxos_trim_cancel(struct paxos_replica *r, u64 cookie, struct paxos_effects *fx)
{
	if (!cookie || r->snapshot.cookie != cookie)
		return false;
	answer_trim(fx, cookie, PAXOS_OUTCOME_UNKNOWN, PAXOS_WHY_NONE, 0);
	r->snapshot.cookie = 0;
	return true;
}

/* ---- a snapshot takes the place of all through its slot ---- */

static void drop_slots(struct paxos_replica *r)
{
	struct paxos_slot *at;
	u32 i;

	for (i = 0; i < PAXOS_SLOTS; i++) {
		at = &r->slot[i];
		if (at->slot > r->trim)
			continue;
		paxos_entry_clear(&at->entry);
		paxos_entry_clear(&at->report);
		*at = (struct paxos_slot) {};
	}
}

/*
 * All through @table's slot is chosen, and is here only as the table.  What was
 * promised stays promised, what was accepted above it stays accepted; below it
 * nobody gets a promise any more (rule 6).
 */
static void jump_to_table(struct paxos_replica *r, const struct paxos_table *table)
{
	set_base(r, table);
	r->table = *table;
	r->snapshot.skipped = table->slot;
	r->commit = table->slot;
	r->delivered = table->slot;
	r->moved_us = r->now_us;
	paxos_fetch_cancel(r);
	r->snapshot.needed = 0;
	drop_slots(r);
	paxos_members_refresh(r);
	paxos_learner_advance(r);
}

/* Rule 8: @table is a peer's, which knew all through its slot to be chosen. */
void paxos_trim_jump(struct paxos_replica *r, const struct paxos_table *table, u64 cookie,
		     struct paxos_effects *fx)
{
	/* What it proposed, or was promised, may lie below. */
	if (r->role != PAXOS_ROLE_FOLLOWER)
		paxos_become_follower(r);
	paxos_trim_flush(r, fx);
	jump_to_table(r, table);
	record_base(r, cookie, fx);
	paxos_note_commit_recorded(r, r->trim, r->snapshot.base_lsn);
	paxos_pending_retry_all(r);
}

/*
 * The same where all through @table's slot was delivered: values that are lost here, and
 * that no peer has, are in the snapshot (rule 9).
 */
void paxos_trim_to_snapshot(struct paxos_replica *r, const struct paxos_table *table, u64 cookie,
			    struct paxos_effects *fx)
{
	paxos_trim_flush(r, fx);
	set_base(r, table);
	record_base(r, cookie, fx);
}

/* ---- a user speaks for all nodes ---- */

/**
 * paxos_replica_trim_all() - have the other nodes trim, too
 * @r: whose own trim is under way
 * @slot: through which one; delivered here
 * @now_us: the time
 *
 * Who is up is told with each heartbeat for a while, since datagrams get lost.
 */
void paxos_replica_trim_all(struct paxos_replica *r, u64 slot, u64 now_us)
{
	r->snapshot.trim_all = port_max(r->snapshot.trim_all, slot);
	r->snapshot.trim_all_us = now_us;
}

/* It is said by a refusal that nobody asked for: nodes of before take it for no more than that. */
static void broadcast_trim_request(struct paxos_replica *r, struct paxos_effects *fx)
{
	struct paxos_message m = {
		.type = PAXOS_TRIMMED,
		.slot = r->trim,
		.commit = r->commit,
		.number = r->snapshot.trim_all,
	};

	if (!r->snapshot.trim_all ||
	    r->now_us - r->snapshot.trim_all_sent_us < paxos_heartbeat_us(r) ||
	    !paxos_effects_fit(fx, PAXOS_SMALL_MESSAGE))
		return;
	r->snapshot.trim_all_sent_us = r->now_us;
	paxos_send(fx, r->other_members, 0, &m);
	if (r->now_us - r->snapshot.trim_all_us >= 2 * paxos_election_us(r))
		r->snapshot.trim_all = 0;
}

/* ---- start ---- */

/*
 * The superblock, or the journal, has a table.  One that is not above what is
 * known here is of a trim, or is read a second time.
 */
bool paxos_trim_restore(struct paxos_replica *r, const struct paxos_table *table)
{
	bool first = !r->table.newest.members;

	if (!r->restoring || r->delivered != r->commit || !table->newest.members)
		return false;
	if (table->slot > r->delivered || first) {
		jump_to_table(r, table);
		paxos_note_commit_restored(r, table->slot);
	} else if (table->slot > r->trim) {
		set_base(r, table);
	}
	return true;
}

bool paxos_trim_restore_record(struct paxos_replica *r, const struct paxos_record *record)
{
	const struct paxos_value *value = &record->entry.value;

	return paxos_table_decode(&r->install.table, value->data, value->length) &&
	       r->install.table.slot == record->slot &&
	       paxos_trim_restore(r, &r->install.table);
}

/* ---- what peers want of it, and what we want of them ---- */

/* Those that promised do not accept: they are here, but no more than that. */
static bool leader_is_stalled(const struct paxos_replica *r)
{
	return paxos_leads(r) && r->now_us - r->moved_us >= 2 * paxos_election_us(r);
}

void paxos_on_trimmed(struct paxos_replica *r, const struct paxos_message *m, u8 from)
{
	paxos_peer_on_trim_report(r, from, m->slot);
	if (m->number) {
		if (m->number <= m->commit)
			r->snapshot.trim_requested = port_max(r->snapshot.trim_requested,
							      m->number);
		return;
	}
	r->peer[from].unanswered_us = 0;
	/* What it began to promise it cannot go on with: it is asked anew. */
	if (m->ballot && m->ballot == r->ballot && !(r->phase1.promises & paxos_bit(from)))
		paxos_prepare_discard_parts(r, from);
	/* We lag too far to lead: catch up; that voter may lead meanwhile. */
	if (m->ballot && m->ballot == r->ballot && m->slot > r->commit &&
	    r->voters & paxos_bit(from) &&
	    (paxos_lags_behind_trim(r) || leader_is_stalled(r)))
		paxos_become_follower(r);
	paxos_fetch_on_trimmed(r, from);
}

/*
 * The first slot that any peer in contact that knows @slot to be chosen still has, if
 * none of them has @slot; else 0.  One that talks, but does not answer, has nothing for us:
 * its disk may hang for good.  What peers have lost, those that are away may have: a voter
 * waits for them as long as they are a majority.  (Who joins knows too little to tell.)
 */
static u64 first_available_slot(struct paxos_replica *r, u64 slot)
{
	u32 here = paxos_bit(r->self);
	u64 lowest = ~0ull;
	bool lost = false;
	unsigned int i;

	for (i = 0; i < r->members; i++) {
		if (i == r->self || !paxos_in_contact(r, i))
			continue;
		here |= paxos_bit(i);
		if (r->peer[i].commit < slot)
			continue;
		if (r->peer[i].trim >= slot)
			lowest = port_min(lowest, r->peer[i].trim);
		else if (paxos_faulty_at_peer(r, slot, i))
			lost = true;
		else if (!paxos_is_unresponsive(r, i))
			return 0;
	}
	if (lost && r->voters & paxos_bit(r->self) && !paxos_is_window_majority(r, here))
		return 0;
	return (lost ? slot : lowest) + 1;
}

/*
 * Nobody has our next slot, or a value that is lost here.  The one keeps us behind; with
 * the other we vote and lead like anybody else.  It is told once, and again if a snapshot
 * through what was told would not be enough any more.
 */
void paxos_trim_tick(struct paxos_replica *r, struct paxos_effects *fx)
{
	u64 needed = first_available_slot(r, r->commit + 1);
	u64 repair = r->repair.count ? first_available_slot(r, r->repair.slot[0]) : 0;

	if ((needed && (!r->snapshot.needed || r->commit + 1 >= r->snapshot.needed_reported)) ||
	    (repair && (!r->snapshot.needed_for_repair ||
			r->repair.slot[0] >= r->snapshot.needed_reported))) {
		r->snapshot.needed_reported = needed ?: repair;
		paxos_notice(r, PAXOS_NOTICE_SNAPSHOT_NEEDED, 0, r->snapshot.needed_reported, 0);
	}
	r->snapshot.needed = needed;
	r->snapshot.needed_for_repair = repair;
	broadcast_trim_request(r, fx);
}

void paxos_trim_flush(struct paxos_replica *r, struct paxos_effects *fx)
{
	if (!r->snapshot.cookie || !paxos_is_durable(r, r->snapshot.base_lsn) ||
	    fx->answers == PAXOS_ANSWERS_MAX)
		return;
	answer_trim(fx, r->snapshot.cookie, PAXOS_OUTCOME_CHOSEN, PAXOS_WHY_NONE, r->trim);
	r->snapshot.cookie = 0;
}

/* Pass a snapshot, and a trim point that has become durable, to the caller: each once. */
void paxos_trim_report(struct paxos_replica *r, struct paxos_effects *fx)
{
	fx->skipped = r->snapshot.skipped;
	r->snapshot.skipped = 0;
	if (!r->restoring && r->trim > r->snapshot.trim_reported &&
	    paxos_is_durable(r, r->snapshot.base_lsn)) {
		fx->trimmed = r->trim;
		r->snapshot.trim_reported = r->trim;
	}
}
