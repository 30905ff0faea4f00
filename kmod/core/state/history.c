// SPDX-License-Identifier: GPL-2.0
/*
 * The history: finding the peers that have delivered other entries than this node (rule 16).
 *
 * Busy nodes are rarely at the same slot, so each node remembers its recent checksums, and those at
 * *milestones*, which reach much further back.  A fork begins where restored nodes have started, so
 * it keeps those of the first slots after its start too.  It compares a peer's sample as soon as it
 * has delivered that slot.  A node that is too far behind for those checksums fetches its own last
 * value again, and compares that.  membership/crosscheck.c decides which side continues.
 *
 * This file owns @r->history and the @history of each peer.  It runs for each delivered slot, HELLO
 * and tick.
 */
#include "state.h"

static u32 milestone_index(u64 slot)
{
	return slot / PAXOS_HISTORY_STEP % PAXOS_HISTORY_MILESTONES;
}

/* The table has advanced by one slot. */
void paxos_history_note(struct paxos_replica *r)
{
	u32 checksum = r->table.history >> 32 ?: 1;
	u64 slot = r->table.slot;

	if (r->table.log_format < PAXOS_LOG_FORMAT_CHECKED)
		return;
	r->history.recent[slot % PAXOS_HISTORY_RECENT] = checksum;
	if (!r->restoring && slot - r->history.started < PAXOS_HISTORY_RECENT)
		r->history.early[slot - r->history.started] = checksum;
	if (!(slot % PAXOS_HISTORY_STEP))
		r->history.milestone[milestone_index(slot)] = checksum;
}

/* The table was replaced by a later one, so the checksums of the skipped slots are unknown. */
void paxos_history_jump(struct paxos_replica *r)
{
	memset(r->history.recent, 0, sizeof(r->history.recent));
	memset(r->history.early, 0, sizeof(r->history.early));
	r->history.value_slot = 0;
	memset(r->history.milestone, 0, sizeof(r->history.milestone));
	paxos_history_note(r);
}

/* This node's checksum through @slot; 0: unknown. */
static u32 checksum_at(const struct paxos_replica *r, u64 slot)
{
	u64 age = r->table.slot - slot, early = slot - r->history.started;

	if (age < PAXOS_HISTORY_RECENT)
		return r->history.recent[slot % PAXOS_HISTORY_RECENT];
	if (early < PAXOS_HISTORY_RECENT && r->history.early[early])
		return r->history.early[early];
	if (slot % PAXOS_HISTORY_STEP || age >= PAXOS_HISTORY_STEP * PAXOS_HISTORY_MILESTONES)
		return 0;
	return r->history.milestone[milestone_index(slot)];
}

static u64 last_milestone(u64 slot)
{
	return slot - slot % PAXOS_HISTORY_STEP;
}

struct paxos_history_sample paxos_history_own(const struct paxos_replica *r)
{
	return (struct paxos_history_sample) {
		.slot = r->table.slot,
		.checksum = checksum_at(r, r->table.slot),
		.milestone = checksum_at(r, last_milestone(r->table.slot)),
	};
}

/* A difference carries over to all later slots, unless a snapshot replaces one of the logs. */
static void compare_at(struct paxos_replica *r, struct paxos_peer *peer, u64 slot, u32 checksum)
{
	u64 *found = &peer->history.found;
	u32 own = checksum_at(r, slot);

	if (!own)
		return;
	if (own != checksum && (!*found || slot < *found)) {
		*found = slot;
		peer->hello_due = true;
	} else if (own == checksum && slot >= *found) {
		*found = 0;
	}
}

/* A peer without a checksum for its own last slot has an older format there, which differs too. */
static void compare(struct paxos_replica *r, struct paxos_peer *peer,
		    const struct paxos_history_sample *sample)
{
	if (sample->milestone)
		compare_at(r, peer, last_milestone(sample->slot), sample->milestone);
	compare_at(r, peer, sample->slot, sample->checksum);
}

/* Compare the awaited sample if this node has reached its slot.  Returns true if so. */
static bool compare_awaited(struct paxos_replica *r, struct paxos_peer *peer)
{
	if (peer->history.awaited.slot > r->table.slot)
		return false;
	compare(r, peer, &peer->history.awaited);
	peer->history.awaited = (struct paxos_history_sample) {};
	return true;
}

/* A newer @sample does not replace an awaited one, or a lagging node might never reach any. */
void paxos_history_on_hello(struct paxos_replica *r, u8 from,
			    const struct paxos_history_sample *sample, u64 reported)
{
	struct paxos_peer *peer = &r->peer[from];

	if (compare_awaited(r, peer) && sample->slot > r->table.slot)
		peer->history.awaited = *sample;
	compare(r, peer, sample);
	peer->history.reported = reported & ~PAXOS_HISTORY_DIVERGED;
	peer->history.diverged = reported & PAXOS_HISTORY_DIVERGED;
}

/* The slot of the difference that a HELLO reports to member @to, which may be -1; 0: none. */
u64 paxos_history_report(const struct paxos_replica *r, int to)
{
	if (r->history.diverged)
		return r->history.diverged | PAXOS_HISTORY_DIVERGED;
	return to >= 0 ? r->peer[to].history.found : 0;
}

/* ---- taking slots or a snapshot from a peer ---- */

/* Its commit index is reported late, so allow for twice the distance. */
static bool is_far_ahead(const struct paxos_replica *r, unsigned int member)
{
	return r->peer[member].commit > r->commit + PAXOS_HISTORY_RECENT / 2;
}

/* The slot that this node must fetch from @member and compare, before any later one; 0: none. */
u64 paxos_history_to_compare(const struct paxos_replica *r, unsigned int member)
{
	const struct paxos_peer *peer = &r->peer[member];

	if (!is_far_ahead(r, member) || peer->history.asked || peer->trim >= r->history.value_slot)
		return 0;
	return r->history.value_slot;
}

/* @member has restarted, perhaps from a restored disk. */
void paxos_history_on_session(struct paxos_replica *r, u8 member)
{
	r->peer[member].history.asked = false;
	r->peer[member].history.matched = false;
}

/* Returns true if the LEARNT @m has that slot.  A value that @from has lost is no evidence. */
bool paxos_history_on_learnt(struct paxos_replica *r, const struct paxos_message *m, u8 from)
{
	u64 slot = paxos_history_to_compare(r, from);
	struct paxos_peer *peer = &r->peer[from];
	struct paxos_cursor cursor = {};
	struct paxos_item item;

	if (!slot || !paxos_message_next(m, &cursor, &item) || item.slot != slot)
		return false;
	peer->history.asked = true;
	if (item.flags & PAXOS_ITEM_FAULTY)
		return true;
	peer->history.matched = paxos_id_equal(&item.entry.id, &r->history.value_id);
	if (!peer->history.matched) {
		peer->history.found = slot;
		peer->hello_due = true;
		paxos_history_update(r);
	}
	return true;
}

/*
 * A snapshot replaces this node's log uncompared.  That is too risky if a peer has another history,
 * or if the others may have been rolled back: they have lost state, and the rest is no quorum.
 */
bool paxos_history_allows_snapshot(const struct paxos_replica *r, unsigned int member)
{
	unsigned int i;

	if (r->peer[member].history.matched)
		return true;
	for (i = 0; r->history.disputing && i < r->members; i++)
		if (r->history.disputing & paxos_bit(i) && paxos_in_contact(r, i))
			return false;
	return !r->peer[member].forgotten || paxos_health_quorum(r);
}

/* In those cases, a node also appends only to a log that can be compared. */
bool paxos_history_allows_learn(const struct paxos_replica *r, unsigned int member)
{
	return !is_far_ahead(r, member) || paxos_history_allows_snapshot(r, member) ||
	       paxos_history_to_compare(r, member);
}

/* ---- the verdict ---- */

/* The replay has ended, so every HELLO that this node accepts is later than its last slot. */
void paxos_history_start(struct paxos_replica *r)
{
	r->history.started = r->table.slot;
	r->history.started_us = r->now_us;
}

/* Does @peer choose slots with others, too far back to have accepted this node's last one? */
static bool works_far_behind(const struct paxos_replica *r, const struct paxos_peer *peer)
{
	return peer->config_digest.known && !peer->forgotten &&
	       peer->config_digest.through + PAXOS_WIDE_AHEAD < r->history.started &&
	       (peer->leader_ballot || paxos_is_basic(r));
}

/*
 * Peers that were rolled back by thousands of slots have no checksum that this node still knows,
 * and would append its slots to theirs.  But a majority has accepted its last slot, so a majority
 * that is far behind proves a difference, if the newest voters govern that slot.  Returns the peers
 * that must wait for that verdict.
 */
static u32 find_rolled_back(struct paxos_replica *r)
{
	u32 behind = 0, unheard = 0;
	struct paxos_peer *peer;
	unsigned int i;

	if (r->table.log_format < PAXOS_LOG_FORMAT_CHECKED ||
	    paxos_newest_governs(r) > r->history.started)
		return 0;
	for (i = 0; i < r->members; i++) {
		behind |= works_far_behind(r, &r->peer[i]) ? paxos_bit(i) : 0;
		unheard |= i != r->self && !r->peer[i].config_digest.known ? paxos_bit(i) : 0;
	}
	for (i = 0; paxos_quorum_has(&r->newest, behind) && i < r->members; i++) {
		peer = &r->peer[i];
		if (behind & paxos_bit(i) && !peer->history.found) {
			peer->history.found = peer->config_digest.through ?: 1;
			peer->hello_due = true;
		}
	}
	return r->now_us - r->history.started_us < paxos_election_us(r) &&
	       paxos_quorum_has(&r->newest, behind | unheard) ? behind : 0;
}

/* Recompute @r->history.differing.  The log positions of those peers mean nothing here. */
void paxos_history_update(struct paxos_replica *r)
{
	struct paxos_history *history = &r->history;
	u32 disputing = history->disputing;
	struct paxos_peer *peer;
	unsigned int i;
	u64 slot;

	history->ignored = history->diverged ? ~0u : find_rolled_back(r);
	history->differing = 0;
	history->disputing = 0;
	history->slot = history->diverged;
	for (i = 0; i < r->members; i++) {
		peer = &r->peer[i];
		compare_awaited(r, peer);
		slot = port_min(peer->history.found ?: ~0ull, peer->history.reported ?: ~0ull);
		if (slot == ~0ull)
			continue;
		history->differing |= paxos_bit(i);
		peer->commit = 0;
		peer->trim = 0;
		if (peer->history.diverged || peer->forgotten)
			continue;
		history->disputing |= paxos_bit(i);
		history->slot = port_max(history->slot, slot);
	}
	if (history->disputing & ~disputing)
		history->disputed_us = r->now_us;
	history->ignored |= history->differing;
}

/* Append the record that keeps this node stopped, if it needs one.  A trim drops older records. */
void paxos_history_record(struct paxos_replica *r, struct paxos_effects *fx)
{
	static const struct paxos_entry none;

	if (!r->history.diverged)
		return;
	r->journal.log_format = port_max(r->journal.log_format, PAXOS_LOG_FORMAT_CHECKED);
	paxos_batch_add(fx->batch, PAXOS_RECORD_DIVERGED, r->history.diverged, 0, &none);
	fx->batch->urgent = true;
}

/*
 * After a restart, the peers may be too far ahead for a comparison, and a snapshot could then
 * replace the only copy of this node's values.  So the verdict of a majority is made durable.
 */
void paxos_history_tick(struct paxos_replica *r, struct paxos_effects *fx)
{
	if (r->history.diverged ||
	    !paxos_quorum_has(&r->newest, r->history.disputing & r->crosscheck.dissenters))
		return;
	/* A peer may name a later slot, but a salvage must be able to pass this one. */
	r->history.diverged = port_min(r->history.slot, r->table.slot) ?: 1;
	paxos_history_record(r, fx);
}

/* Replay that record.  A later salvage has made this node's log the true one. */
void paxos_history_restore(struct paxos_replica *r, u64 slot)
{
	if (slot >= r->settings.salvage_slot)
		r->history.diverged = slot;
}
