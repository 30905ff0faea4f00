// SPDX-License-Identifier: GPL-2.0
/*
 * Detours: a follower that still hears its leader uses another voter as a relay.
 *
 * It does so when its requests or slots are overdue, whatever the reason, and while the survey
 * shows that the way through the relay is much faster.  The relay does the same as for a node whose
 * link is cut (row 19).  The follower keeps voting on the ACCEPTs that reach it.  Safety depends on
 * none of this.
 *
 * A node whose link is cut has a relay anyway, and tries the next one when it is overdue.
 *
 * This file owns r->detour, and runs on a tick.
 */
#include "../state/state.h"

#define HOLD_TIMEOUTS	5u	/* a detour outlasts its cause by this many election timeouts */
#define CALM_TIMEOUTS	30u	/* without a change of route, after which the backoff ends */
#define STARVED_TIMEOUTS 2u	/* of being overdue, after which a faulty link is tried too */
#define BACKOFF_MAX	4u	/* doublings of the time until a request is overdue */

/* Would values cross both links of the way through @relay much faster than the direct one? */
static bool is_shortcut(const struct paxos_replica *r, unsigned int relay, unsigned int leader)
{
	struct paxos_link_quality direct = paxos_survey_link(r, leader);

	/* The relay's link to the leader is not reported, so the leader's reach stands for it. */
	return direct.fault && r->peer[relay].summary.bad_link.to != r->member[leader].node &&
	       paxos_survey_much_better(paxos_survey_link(r, relay), direct) &&
	       paxos_survey_much_better(paxos_survey_reach(r, leader), direct);
}

/*
 * If all links of this node are bad, a relay would only add to their load.  But any link is better
 * than one that delivers nothing, and the survey's results may be several seconds old.  A long
 * route is also tried after a short one was no help.
 */
static bool may_relay(const struct paxos_replica *r, unsigned int i, unsigned int leader)
{
	bool blocked = r->detour.starved ||
		       paxos_survey_link(r, leader).fault == PAXOS_LINK_SIZE_LIMIT;
	bool justified = blocked || is_shortcut(r, i, leader);

	return paxos_route_suits(r, i, justified || r->detour.backoff) &&
	       r->peer[i].leader_ballot == r->leader_ballot &&
	       (justified || !paxos_survey_link(r, i).fault);
}

/* The next relay in turn, which must be a shortcut unless @any is set; -1: there is none. */
static int next_relay(const struct paxos_replica *r, unsigned int leader, bool any)
{
	unsigned int n, i;

	for (n = 1; n <= r->members; n++) {
		i = (r->detour.relay + n) % r->members;
		if (may_relay(r, i, leader) && (any || is_shortcut(r, i, leader)))
			return i;
	}
	return -1;
}

/* Send requests through @relay from now on, or by the default route if that is -1. */
static void set_route(struct paxos_replica *r, int relay)
{
	struct paxos_detour *d = &r->detour;

	d->active = relay >= 0;
	if (d->active)
		d->relay = relay;
	d->changed_us = r->now_us;
	d->needed_us = r->now_us;
	paxos_fetch_restart(r);
	paxos_schedule_hellos(r);
}

/* Since when proposals, barriers or slots have been awaited, without any of that kind arriving. */
static u64 track_waiting(struct paxos_replica *r)
{
	struct paxos_detour *d = &r->detour;
	u64 since_us;

	if (!r->pending.unanswered)
		d->no_proposal_us = r->now_us;
	if (!r->barriers.count)
		d->no_barrier_us = r->now_us;
	since_us = port_min(port_max(d->no_proposal_us, r->pending.delivered_us),
			    port_max(d->no_barrier_us, r->barriers.answered_us));
	if (r->learner.heard_commit > r->commit)
		since_us = port_min(since_us, port_max(r->learner.behind_us, r->moved_us));
	return port_max(since_us, d->changed_us);
}

/* Enough for a request and one repetition, and for the writes that they wait for. */
static u64 patience_us(const struct paxos_replica *r, unsigned int hop)
{
	return 2 * (paxos_retry_us(r, hop, 0) + paxos_latency_of_quorum(r)) << r->detour.backoff;
}

/* Has this node waited too long for the requests or slots that go through member @hop? */
bool paxos_detour_overdue(struct paxos_replica *r, unsigned int hop)
{
	return r->drained_us >= track_waiting(r) + patience_us(r, hop);
}

/* This learner's source has changed.  End any detour, and give the new route its full time. */
void paxos_detour_restart(struct paxos_replica *r)
{
	set_route(r, -1);
}

/* Without a link to the leader: make paxos_pending_next_hop() skip a relay that is no help. */
static void rotate_relay(struct paxos_replica *r, unsigned int relay)
{
	struct paxos_detour *d = &r->detour;

	d->interrupted |= d->active;
	d->active = false;
	if (!paxos_detour_overdue(r, relay))
		return;
	d->relay = (relay + 1) % r->members;
	if (paxos_pending_next_hop(r) == relay)
		return;
	d->backoff += d->backoff < BACKOFF_MAX;
	set_route(r, -1);
}

void paxos_detour_tick(struct paxos_replica *r)
{
	struct paxos_detour *d = &r->detour;
	int leader = paxos_leader(r), relay = paxos_pending_next_hop(r);
	bool overdue;
	u64 due_us;

	if (relay < 0 || paxos_is_basic(r) || paxos_leads(r) || d->ballot != r->leader_ballot ||
	    paxos_health_impairment(r)) {
		*d = (struct paxos_detour) { .ballot = r->leader_ballot, .changed_us = r->now_us };
		return;
	}
	if (r->now_us - d->changed_us >= CALM_TIMEOUTS * paxos_election_us(r))
		d->backoff = 0;
	if (leader < 0 || !paxos_linked(r, leader)) {
		rotate_relay(r, relay);
		return;
	}
	if (r->source.node)
		return;
	/* A lossy link sometimes seems one-way.  The survey then needs time to measure it again. */
	if (d->interrupted) {
		d->interrupted = false;
		d->active = true;
		d->needed_us = r->now_us;
	}
	due_us = track_waiting(r) + patience_us(r, leader);
	overdue = r->drained_us >= due_us;
	if (!d->active) {
		d->starved = r->drained_us >= due_us + STARVED_TIMEOUTS * paxos_election_us(r);
		relay = next_relay(r, leader, overdue);
		/* If all links turn bad, the survey may notice that on the direct one first. */
		if (relay < 0)
			d->no_relay_us = r->now_us;
		else if (overdue || r->now_us - d->no_relay_us >= paxos_election_us(r))
			set_route(r, relay);
		return;
	}
	if (is_shortcut(r, d->relay, leader))
		d->needed_us = r->now_us;
	/* If the relay is no help, the whole group may be slow, and each change repeats values. */
	d->backoff += overdue && d->backoff < BACKOFF_MAX;
	if (overdue || !may_relay(r, d->relay, leader) ||
	    r->now_us - d->needed_us >= HOLD_TIMEOUTS * paxos_election_us(r))
		set_route(r, -1);
}
