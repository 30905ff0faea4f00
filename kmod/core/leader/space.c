// SPDX-License-Identifier: GPL-2.0
/*
 * Journal space: whether the group can take new values (kmod/disk/README.md, "A full disk").
 *
 * A node whose journal is filling up sets PAXOS_FLAG_FULL in its regular messages.  It does so some
 * time before it stops accepting values, so the undecided slots still fit on every node.  While no
 * majority has space, each node refuses new local proposals, and those already sent wait.  A leader
 * that has no space itself hands over to another voter (succession.c).
 *
 * An exclusive group can trim only after a checkpoint is chosen, so ballots that choose nothing
 * must leave the space for one.  They are rationed when the journal is more than half full.
 *
 * This file updates r->space on each flush.  A follower copies @group_full in heartbeat.c.
 */
#include "../state/state.h"

#define PAUSE_MAX_MS	(24u * 3600 * 1000)

/* The voters in contact, including this node, whose full flag equals @full. */
static u32 reachable_voters(const struct paxos_replica *r, const struct paxos_effects *fx,
			    bool full)
{
	u32 found = fx->journal_filling == full ? paxos_bit(r->self) : 0;
	unsigned int i;

	for (i = 0; i < r->members; i++)
		if (r->peer[i].full == full && i != r->self && paxos_in_contact(r, i) &&
		    !r->peer[i].forgotten)
			found |= paxos_bit(i);
	return found & r->voters;
}

/* True if some voter is full, and the voters with space are not a majority. */
static bool majority_is_full(const struct paxos_replica *r, const struct paxos_effects *fx)
{
	return reachable_voters(r, fx, true) &&
	       !paxos_is_window_majority(r, reachable_voters(r, fx, false));
}

static void update_group_full(struct paxos_replica *r, struct paxos_effects *fx)
{
	bool before = r->space.group_full;

	r->space.group_full = majority_is_full(r, fx);
	if (before && !r->space.group_full && paxos_leads(r) &&
	    paxos_effects_fit(fx, PAXOS_SMALL_MESSAGE))
		paxos_heartbeat_send(r, fx);
}

/*
 * With n rations left, each ballot lengthens the pause by 1/n, and a chosen value ends it.  The
 * pause is thus at most about 1/n of the outage, and the ballots grow only with its logarithm.
 */
static void ration_ballots(struct paxos_replica *r, const struct paxos_effects *fx)
{
	struct paxos_rationing *s = &r->space.rationing;
	u32 step_ms = (s->pause_ms + r->settings.election_ms) / fx->journal_rations + 1, i;

	if (s->promised && s->promised != paxos_promised(r)) {
		s->pause_ms = port_min(s->pause_ms + step_ms, PAUSE_MAX_MS);
		/* In mode basic, the node with the shortest pause must not get all the rounds. */
		if (!paxos_is_basic(r) || paxos_ballot_node(paxos_promised(r)) == r->settings.node)
			s->ballot_us = r->now_us;
	}
	s->promised = paxos_promised(r);
	for (i = 0; i < fx->chosens; i++)
		if (fx->chosen[i].type == PAXOS_ENTRY_VALUE)
			s->pause_ms = 0;
	/* Once values are chosen on fast disks, a hung leader gets only the usual time again. */
	if (s->ballot_us && !s->pause_ms && paxos_latency_of_quorum(r) < PAXOS_HUNG_MIN_US / 4)
		s->ballot_us = 0;
}

/* For how much longer this node begins no ballot, and grants no pre-vote. */
u64 paxos_space_pause_us(const struct paxos_replica *r)
{
	const struct paxos_rationing *s = &r->space.rationing;
	u64 until_us = s->ballot_us ? s->ballot_us + 1000ull * s->pause_ms : 0;

	return until_us - port_min(until_us, r->now_us);
}

/*
 * A leader, and every node in mode basic, computes @group_full from the voters' reports.  A
 * follower keeps the value from the last heartbeat for as long as it has a leader.
 */
void paxos_space_flush(struct paxos_replica *r, struct paxos_effects *fx)
{
	/* Announce freed space at once, so that proposals resume before the next heartbeat. */
	if (r->space.full && !fx->journal_filling)
		paxos_schedule_hellos(r);
	if (fx->journal_rations)
		ration_ballots(r, fx);
	else if (r->space.rationing.promised)
		r->space.rationing = (struct paxos_rationing) {};
	r->space.used = fx->journal_used;
	r->space.full = fx->journal_filling;
	if (paxos_leads(r) || paxos_is_basic(r))
		update_group_full(r, fx);
	else if (!r->leader_ballot)
		r->space.group_full = false;
}
