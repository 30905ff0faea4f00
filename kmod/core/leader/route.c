// SPDX-License-Identifier: GPL-2.0
/*
 * Routes: which followers are a good way to the leader, as a relay (detour.c) or as a learner's
 * source (source.c).
 *
 * Each node reports its round trip to the leader in its HELLOs.  The way through a follower is
 * longer than the direct one by at most twice that time, so a node can judge it without trying it.
 * A round trip shows neither bandwidth nor loss.  For those, a learner relies on the results of the
 * voters' survey, which their HELLOs also carry.  Safety depends on none of this.
 *
 * This file owns r->distance, and runs on a tick.
 */
#include "../state/state.h"

/* The lower of two round trips, where 0 means unknown. */
static u32 lower_us(u32 a_us, u32 b_us)
{
	return a_us && (!b_us || a_us < b_us) ? a_us : b_us;
}

/* Keep the lowest round trip of the last one to two election timeouts, which ignores bursts. */
void paxos_route_tick(struct paxos_replica *r)
{
	struct paxos_distance *d = &r->distance;
	const struct paxos_path *path;
	int leader;

	if (d->ballot != r->leader_ballot)
		*d = (struct paxos_distance) { .ballot = r->leader_ballot };
	leader = paxos_leader(r);
	path = leader < 0 ? NULL : paxos_path_to(&r->paths, leader);
	if (!path)
		return;
	if (r->now_us - d->since_us >= paxos_election_us(r)) {
		d->rtt_us = d->recent_us;
		d->recent_us = 0;
		d->since_us = r->now_us;
	}
	d->recent_us = lower_us(d->recent_us, path->control.rtt.latest_us);
	d->rtt_us = lower_us(d->rtt_us, d->recent_us);
}

static bool is_working_follower(const struct paxos_replica *r, unsigned int i)
{
	return i != r->self && r->voters & paxos_bit(i) &&
	       r->member[i].node != paxos_ballot_node(r->leader_ballot) &&
	       paxos_health_can_vote(r, i) && !r->peer[i].summary.stopping;
}

/* The round trip between the leader and its nearest follower; 0: unknown. */
static u32 nearest_follower_us(const struct paxos_replica *r)
{
	u32 nearest_us = 0, i;

	for (i = 0; i < r->members; i++)
		if (is_working_follower(r, i))
			nearest_us = lower_us(nearest_us, r->peer[i].summary.leader_rtt_us);
	return nearest_us;
}

/*
 * May this node reach the leader through member @via?  Unless @any_length is set, that must not
 * take much longer than the fastest possible commit, which needs the leader's nearest follower.
 */
bool paxos_route_suits(const struct paxos_replica *r, unsigned int via, bool any_length)
{
	u64 added_us = 2ull * r->peer[via].summary.leader_rtt_us;

	if (!is_working_follower(r, via))
		return false;
	if (any_length || !paxos_much_less(r->distance.rtt_us, added_us))
		return true;
	return !paxos_much_less((u64)r->distance.rtt_us + nearest_follower_us(r), added_us);
}

/* Is this node at a remote site with member @via?  Every other route then shares its long link. */
static bool shares_site(const struct paxos_replica *r, unsigned int via)
{
	const struct paxos_path *path = paxos_path_to(&r->paths, via);

	return path && path->control.rtt.min_us &&
	       paxos_much_less(path->control.rtt.min_us, r->distance.rtt_us) &&
	       paxos_much_less(nearest_follower_us(r), r->distance.rtt_us);
}

/*
 * Does the way through follower @via have a faulty link that another way avoids?  That needs a
 * @leader with healthy links to a majority, or else its own link may be the cause.  A voter names
 * only its worst link, so a follower also counts as faulty if it has no healthy majority itself.
 */
bool paxos_route_is_faulty(const struct paxos_replica *r, unsigned int via, unsigned int leader)
{
	const struct paxos_summary *lead = &r->peer[leader].summary, *own = &r->peer[via].summary;

	if (!is_working_follower(r, via) || !lead->reach.cost_us || lead->reach.fault)
		return false;
	return (lead->bad_link.to == r->member[via].node ||
		own->bad_link.to == r->member[leader].node ||
		(own->bad_link.fault && own->reach.fault)) && !shares_site(r, via);
}
