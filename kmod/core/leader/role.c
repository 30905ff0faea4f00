// SPDX-License-Identifier: GPL-2.0
/*
 * Role changes: follower, candidate and leader.
 */
#include "../state/state.h"

/* Neither candidate nor leader any more. */
void paxos_become_follower(struct paxos_replica *r)
{
	paxos_barrier_stop(r);
	paxos_basic_refused(r);
	r->role = PAXOS_ROLE_FOLLOWER;
	r->election.prevote_ballot = 0;
	r->transfer.to = 0;
	if (r->ballot && r->leader_ballot == r->ballot)
		r->leader_ballot = 0;
	paxos_propose_stop(r);
	paxos_election_reset_timer(r);
}

/*
 * A message of the owner of @ballot, which is not below our promise: it leads.  In
 * mode basic it only has its round, and nobody waits for more.
 */
void paxos_follow_leader(struct paxos_replica *r, u64 ballot)
{
	if (r->ballot == ballot)
		return;
	if (r->role != PAXOS_ROLE_FOLLOWER)
		paxos_become_follower(r);
	r->highest_round = port_max(r->highest_round, paxos_ballot_round(ballot));
	if (r->leader_ballot != ballot && !paxos_is_basic(r)) {
		r->leader_ballot = ballot;
		paxos_pending_retry_all(r);
	}
	r->election.leader_heard_us = r->now_us;
	paxos_election_reset_timer(r);
}

/* With a round of our own that was never used (rule 3); 0: they are used up. */
u64 paxos_next_ballot(const struct paxos_replica *r)
{
	u64 round = port_max(r->highest_round, paxos_ballot_round(paxos_promised(r))) + 1;

	return round <= PAXOS_ROUND_LIMIT ? paxos_ballot(round, r->settings.node) : 0;
}

/* Phase 1. */
void paxos_become_candidate(struct paxos_replica *r, struct paxos_effects *fx)
{
	u64 ballot = paxos_next_ballot(r);

	r->election.prevote_ballot = 0;
	if (!ballot)
		return;
	paxos_promise_ballot(r, fx, ballot);
	r->role = PAXOS_ROLE_CANDIDATE;
	r->leader_ballot = 0;
	r->ballot = paxos_promised(r);
	paxos_barrier_on_prepare(r);
	paxos_prepare_begin(r);
	paxos_election_reset_timer(r);
	paxos_prepare_send(r, fx);
}

/* A majority promised: lead.  What to propose first is the proposer's matter. */
void paxos_become_leader(struct paxos_replica *r)
{
	r->role = PAXOS_ROLE_LEADER;
	r->leader_ballot = paxos_is_basic(r) ? 0 : r->ballot;
	paxos_propose_begin(r);
	r->moved_us = r->now_us;
	paxos_heartbeat_begin(r);
	paxos_pending_retry_all(r);
}
