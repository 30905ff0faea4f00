// SPDX-License-Identifier: GPL-2.0
/*
 * Group health: which voters are able to vote on new values, and how many more may fail.
 *
 * Being reachable is not enough.  A voter may need a snapshot, have a full or hung disk, or not
 * hear this node.  Each node reports these conditions in its HELLOs.  Safety depends on none of
 * this.
 *
 * This file owns the replica's @health, which each tick updates, and the peers' one_way fields,
 * which each HELLO updates.  The other functions are queries.
 */
#include "state.h"

/* Why this node could not vote on a new value: enum paxos_reason, or 0. */
u16 paxos_health_impairment(const struct paxos_replica *r)
{
	if (r->failed)
		return PAXOS_REASON_INTERNAL_ERROR;
	if (r->forgotten)
		return r->admission.forgotten_by ? PAXOS_REASON_STALE_DISK :
						   PAXOS_REASON_STATE_LOST;
	if (r->founder.displaced_by)
		return PAXOS_REASON_ID_IN_USE;
	if (r->crosscheck.outvoted)
		return PAXOS_REASON_MEMBERSHIP_CONFLICT;
	if (r->snapshot.needed)
		return PAXOS_REASON_SNAPSHOT_NEEDED;
	if (!r->confirmed)
		return r->settings.join ? PAXOS_REASON_JOIN_FETCHING :
					  PAXOS_REASON_BOOTSTRAP_WAITING;
	if (paxos_disk_hangs(r))
		return PAXOS_REASON_DISK_HUNG;
	if (r->journal.low)
		return PAXOS_REASON_JOURNAL_EXHAUSTED;
	return r->space.full ? PAXOS_REASON_JOURNAL_FULL : 0;
}

/* Is @member unable to help even with a membership change, which needs little journal space? */
bool paxos_health_stuck(const struct paxos_replica *r, unsigned int member)
{
	u16 impairment = member == r->self ? paxos_health_impairment(r) :
					     r->peer[member].summary.impairment;

	return impairment == PAXOS_REASON_SNAPSHOT_NEEDED || impairment == PAXOS_REASON_DISK_HUNG ||
	       impairment == PAXOS_REASON_JOURNAL_EXHAUSTED;
}

/*
 * Process the summary in a HELLO from @from, before its heard_us is updated.  The first HELLO after
 * a silence normally reports a one-way link, so that report counts only if it lasts for a
 * heartbeat.
 */
void paxos_health_on_report(struct paxos_replica *r, u8 from)
{
	struct paxos_peer *peer = &r->peer[from];

	if (!peer->summary.one_way)
		peer->one_way_since_us = 0;
	else if (!peer->one_way_since_us || !paxos_in_contact(r, from))
		peer->one_way_since_us = r->now_us;
	peer->one_way = peer->one_way_since_us &&
			r->now_us - peer->one_way_since_us >= paxos_heartbeat_us(r);
}

/* Is this node in contact with a majority of the voters? */
bool paxos_health_quorum(const struct paxos_replica *r)
{
	u32 in_contact = paxos_bit(r->self);
	unsigned int i;

	for (i = 0; i < r->members; i++)
		if (i != r->self && paxos_in_contact(r, i) && !r->peer[i].forgotten)
			in_contact |= paxos_bit(i);
	return paxos_is_window_majority(r, in_contact);
}

/* Has @member been more than a window behind for an election timeout? */
bool paxos_health_lags(const struct paxos_replica *r, unsigned int member)
{
	const struct paxos_peer *peer = &r->peer[member];

	return peer->commit + PAXOS_WINDOW < r->commit &&
	       (!peer->caught_up_us || r->now_us - peer->caught_up_us > paxos_election_us(r));
}

/* Is this node too far behind to vote?  The slot ring holds only PAXOS_AHEAD undelivered slots. */
static bool is_too_far_behind(const struct paxos_replica *r)
{
	unsigned int i;

	for (i = 0; i < r->members; i++)
		if (paxos_in_contact(r, i) && r->peer[i].commit >= r->delivered + PAXOS_AHEAD)
			return true;
	return false;
}

/* Could member @i vote on a new value now? */
bool paxos_health_can_vote(const struct paxos_replica *r, unsigned int i)
{
	const struct paxos_peer *peer = &r->peer[i];

	if (i == r->self)
		return !paxos_health_impairment(r) && !paxos_removed(r) && !is_too_far_behind(r);
	return paxos_linked(r, i) && !peer->summary.impairment && !peer->fresh && !peer->full &&
	       !peer->forgotten && !(r->crosscheck.dissenters & paxos_bit(i)) &&
	       !paxos_health_lags(r, i);
}

static u32 able_voters(const struct paxos_replica *r)
{
	unsigned int i;
	u32 able = 0;

	for (i = 0; i < r->members; i++)
		if (r->voters & paxos_bit(i) && paxos_health_can_vote(r, i))
			able |= paxos_bit(i);
	return able;
}

/* How many other voters could vote for this node's proposals? */
u8 paxos_health_links(const struct paxos_replica *r)
{
	return paxos_count(able_voters(r) & ~paxos_bit(r->self));
}

/* Do the peers need a HELLO now, because this node's health has changed? */
bool paxos_health_changed(struct paxos_replica *r)
{
	u32 before = r->health;

	r->health = paxos_health_impairment(r) << 8 | paxos_health_links(r);
	return r->health != before;
}

/*
 * Could another of the @able voters lead, and still reach a majority if this node stopped?  A
 * peer's link count omits the peer itself, and is assumed to include this node if it is in @able.
 */
static bool has_successor(const struct paxos_replica *r, u32 able)
{
	u32 self = paxos_bit(r->self);
	unsigned int i;

	for (i = 0; i < r->members; i++)
		if (able & ~self & paxos_bit(i) && !paxos_never_leads(r, i) &&
		    r->peer[i].summary.links + !(able & self) >= r->newest.majority)
			return true;
	return false;
}

/* How many of the @able voters may fail before none is left that may lead. */
static int leader_margin(const struct paxos_replica *r, u32 able)
{
	unsigned int i;
	int leaders = 0;

	for (i = 0; i < r->members; i++)
		leaders += able & r->newest.voters & paxos_bit(i) && !paxos_never_leads(r, i);
	return leaders - 1;
}

static int quorum_margin(const struct paxos_quorum *quorum, u32 able)
{
	return (int)paxos_count(able & quorum->voters) - quorum->majority;
}

/*
 * Fill in @v's voting and failure tolerance fields.  During a membership change, both
 * configurations need a majority.
 */
void paxos_health_view(const struct paxos_replica *r, struct paxos_view *v)
{
	const struct paxos_quorum *next = paxos_quorum_at(r, r->delivered + 1);
	u32 self = paxos_bit(r->self), able = able_voters(r);
	unsigned int i;

	for (i = 0; i < r->members; i++)
		v->peer[i].can_vote = able & r->newest.voters & paxos_bit(i);
	v->can_vote = v->peer[r->self].can_vote;
	v->tolerance = port_min(quorum_margin(next, able), quorum_margin(&r->newest, able));
	if (r->newest.voters && leader_margin(r, able) < v->tolerance)
		v->tolerance = leader_margin(r, able);
	v->safe_to_stop = paxos_is_window_majority(r, able & ~self) && has_successor(r, able);
}
