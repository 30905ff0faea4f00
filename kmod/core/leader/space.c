// SPDX-License-Identifier: GPL-2.0
/*
 * Fullness: who can take new values (disk/README.md, "A full disk").
 *
 * A node whose journal fills up says so in what it sends anyway, some time before it
 * takes nothing new: what is open by then still fits everywhere.  While no majority has
 * room, new values are refused where they come up, and what has left waits.  A leader
 * that has none itself hands over to a voter that has (succession.c).
 */
#include "../state/state.h"

/* Voters that are there, with room or without. */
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

/* Somebody is full, and so there is no majority with room. */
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
 * Who proposes judges by what it hears of the voters; all others believe the leader's
 * heartbeats, as long as there is one.
 */
void paxos_space_flush(struct paxos_replica *r, struct paxos_effects *fx)
{
	/* After a trim, values are proposed again at once: nobody waits for the next heartbeat. */
	if (r->space.full && !fx->journal_filling)
		paxos_schedule_hellos(r);
	r->space.used = fx->journal_used;
	r->space.full = fx->journal_filling;
	if (paxos_leads(r) || paxos_is_basic(r))
		update_group_full(r, fx);
	else if (!r->leader_ballot)
		r->space.group_full = false;
}
