// SPDX-License-Identifier: GPL-2.0
/*
 * Group health: which voters are able to vote on new values, and how many more may fail.
 *
 * Being reachable is not enough.  A voter may need a snapshot, have a full or hung disk, or not
 * hear this node.  Each node reports these conditions in its HELLOs.  Safety depends on none of
 * this.
 *
 * This file owns the replica's @health and @pace, which ticks update, and the peers' one_way
 * fields, which each HELLO updates.  The other functions are queries.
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
		return paxos_diverged(r) ? PAXOS_REASON_HISTORY_DIFFERS :
					   PAXOS_REASON_MEMBERSHIP_CONFLICT;
	if (r->snapshot.needed)
		return PAXOS_REASON_SNAPSHOT_NEEDED;
	if (!r->confirmed)
		return r->settings.join ? PAXOS_REASON_JOIN_FETCHING :
					  PAXOS_REASON_BOOTSTRAP_WAITING;
	if (paxos_disk_hangs(r))
		return PAXOS_REASON_DISK_HUNG;
	if (r->journal.fault)
		return r->journal.fault;
	if (r->journal.low)
		return PAXOS_REASON_JOURNAL_EXHAUSTED;
	return r->space.full ? PAXOS_REASON_JOURNAL_FULL : 0;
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
		if (i != r->self && paxos_in_contact(r, i) && !paxos_is_unreliable(r, i))
			in_contact |= paxos_bit(i);
	return paxos_is_window_majority(r, in_contact);
}

u64 paxos_highest_commit(const struct paxos_replica *r)
{
	u64 commit = r->commit;
	unsigned int i;

	for (i = 0; i < r->members; i++)
		if (r->peer[i].commit > commit && paxos_in_contact(r, i))
			commit = r->peer[i].commit;
	return commit;
}

/* After a start, a pause or a partition, this node cannot tell which slots are recent. */
static bool knows_pace(const struct paxos_replica *r)
{
	return r->pace.next_us && r->now_us < r->pace.next_us + paxos_election_us(r);
}

void paxos_health_tick(struct paxos_replica *r)
{
	struct paxos_pace *pace = &r->pace;
	unsigned int i;
	u64 commit;

	if (r->now_us < pace->next_us)
		return;
	commit = paxos_highest_commit(r);
	for (i = 0; i < PAXOS_PACE_STEPS; i++)
		pace->commit[i] = knows_pace(r) ? pace->commit[i + 1] : commit;
	pace->commit[i] = commit;
	pace->next_us = paxos_health_quorum(r) ?
			r->now_us + paxos_election_us(r) / PAXOS_PACE_STEPS : 0;
}

/*
 * The one test of "caught up": returns 0 if @member has the slots that were chosen an election
 * timeout ago, and otherwise how many it lacks.  The result thus depends on neither the rate nor
 * the distance.  A narrow window is not counted, because a node can vote that far ahead.
 */
u64 paxos_health_lag(const struct paxos_replica *r, unsigned int member)
{
	u64 has = member == r->self ? r->delivered : r->peer[member].commit;
	u64 due = knows_pace(r) ? r->pace.commit[0] : paxos_highest_commit(r);

	return due - port_min(due, has + PAXOS_WINDOW);
}

/* Could member @i vote now, at least on a membership change, which needs little journal space? */
bool paxos_health_works(const struct paxos_replica *r, unsigned int i)
{
	const struct paxos_peer *peer = &r->peer[i];
	u16 impairment = i == r->self ? paxos_health_impairment(r) : peer->summary.impairment;

	if (impairment && impairment != PAXOS_REASON_JOURNAL_FULL)
		return false;
	if (i == r->self)
		return !paxos_removed(r) && !paxos_health_lag(r, i);
	if (!paxos_linked(r, i) || peer->fresh || peer->forgotten)
		return false;
	/* After the verdict of rule 16, a difference is this node's fault. */
	return r->history.diverged ||
	       (!(r->crosscheck.dissenters & paxos_bit(i)) && !paxos_health_lag(r, i));
}

/* Could member @i vote on a new value now? */
bool paxos_health_can_vote(const struct paxos_replica *r, unsigned int i)
{
	const struct paxos_peer *peer = &r->peer[i];

	return paxos_health_works(r, i) &&
	       !(i == r->self ? r->space.full : peer->full || peer->summary.impairment);
}

/* Those of @members that can vote and are not about to stop.  With @full, space is ignored. */
static u32 able_among(const struct paxos_replica *r, u32 members, bool full)
{
	unsigned int i;
	u32 able = 0;

	for (i = 0; i < r->members; i++)
		if (members & paxos_bit(i) && !r->peer[i].summary.stopping &&
		    (full ? paxos_health_works(r, i) : paxos_health_can_vote(r, i)))
			able |= paxos_bit(i);
	return able;
}

static u32 able_voters(const struct paxos_replica *r)
{
	return able_among(r, r->voters, false);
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

/* To how many of the able voters @linked does member @i lack a link? */
static int missing_links(const struct paxos_replica *r, unsigned int i, u32 linked)
{
	int missing = (int)paxos_count(linked & ~paxos_bit(i)) - r->peer[i].summary.links;

	return i == r->self || missing < 0 ? 0 : missing;
}

/* Does member @i report that its link to member @k drops large datagrams? */
static bool drops_values(const struct paxos_replica *r, unsigned int i, unsigned int k)
{
	struct paxos_bad_link link = i == r->self ? r->survey.bad_link :
						    r->peer[i].summary.bad_link;

	return link.fault == PAXOS_LINK_SIZE_LIMIT && link.to == r->member[k].node;
}

/*
 * How many of @able member @i reaches, including itself.  A peer reports only the number of its
 * links to voters, so assume that each link that it lacks is to one of @able, and that a learner
 * that lacks any link lacks the one to @i.
 */
static int reach_of(const struct paxos_replica *r, unsigned int i, u32 able, u32 linked)
{
	int reach = (int)paxos_count(able) - missing_links(r, i, linked);
	u32 learners = i == r->self ? 0 : able & ~r->voters & ~paxos_bit(i);
	unsigned int k;

	for (k = 0; k < r->members; k++)
		reach -= (learners & paxos_bit(k) && missing_links(r, k, linked)) ||
			 (able & paxos_bit(k) && (drops_values(r, i, k) || drops_values(r, k, i)));
	return reach;
}

/*
 * The one test of whether a quorum remains.  Returns how many of the @able ones among @voters may
 * fail while a majority and a possible leader are left; negative if they cannot commit as it is.
 * @linked is able_voters().
 */
static int margin(const struct paxos_replica *r, u32 voters, u32 able, u32 linked)
{
	int need = paxos_count(voters) / 2 + 1, spare, leaders = 0;
	unsigned int i;

	able &= voters;
	spare = (int)paxos_count(able) - need;
	for (i = 0; i < r->members; i++)
		leaders += able & paxos_bit(i) && !paxos_never_leads(r, i) &&
			   reach_of(r, i, able, linked) >= need;
	return spare < leaders ? spare : leaders - 1;
}

/* During a membership change, the older configuration needs a majority too, but no leader. */
static int window_margin(const struct paxos_replica *r, u32 able, u32 linked)
{
	const struct paxos_quorum *next = paxos_quorum_at(r, r->delivered + 1);
	int older = (int)paxos_count(able & next->voters) - next->majority;
	int newest = margin(r, r->newest.voters, able, linked);

	return older < newest ? older : newest;
}

/*
 * Would the group work with @voters as its voters, of which only those in @among count?  Full
 * journals count only in a group that cannot take values anyway, so that it can replace its disks.
 */
bool paxos_health_would_work(const struct paxos_replica *r, u32 voters, u32 among)
{
	u32 able = able_voters(r);
	bool full = window_margin(r, able, able) < 0;

	return margin(r, voters, able_among(r, among, full), able) >= 0;
}

/* Fill in @v's voting and failure tolerance fields. */
void paxos_health_view(const struct paxos_replica *r, struct paxos_view *v)
{
	u32 able = able_voters(r);
	unsigned int i;

	for (i = 0; i < r->members; i++)
		v->peer[i].can_vote = able & r->newest.voters & paxos_bit(i);
	v->can_vote = v->peer[r->self].can_vote;
	v->safe_to_stop = window_margin(r, able & ~paxos_bit(r->self), able) >= 0;
	v->tolerance = r->newest.voters ? window_margin(r, able, able) : 0;
	/* The voters may be connected only through one of them. */
	for (i = 0; i < r->members && v->tolerance > 0; i++)
		if (able & paxos_bit(i) && window_margin(r, able & ~paxos_bit(i), able) < 0)
			v->tolerance = 0;
}
