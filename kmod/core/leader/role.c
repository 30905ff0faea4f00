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
	r->wanted = 0;
	r->transfer_to = 0;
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
	r->leader_heard_us = r->now_us;
	paxos_election_reset_timer(r);
}

/* With a round of our own that was never used (rule 3); 0: they are used up. */
u64 paxos_next_ballot(const struct paxos_replica *r)
{
	u64 round = port_max(r->highest_round, paxos_ballot_round(r->promised)) + 1;

	return round <= PAXOS_ROUND_LIMIT ? paxos_ballot(round, r->settings.node) : 0;
}

/* Phase 1. */
void paxos_become_candidate(struct paxos_replica *r, struct paxos_effects *fx)
{
	u64 ballot = paxos_next_ballot(r);
	unsigned int i;

	r->wanted = 0;
	if (!ballot)
		return;
	paxos_promise_ballot(r, fx, ballot);
	r->role = PAXOS_ROLE_CANDIDATE;
	r->leader_ballot = 0;
	r->ballot = r->promised;
	r->ballot_used = r->ballot;
	paxos_barrier_on_prepare(r);
	r->ballot_lsn = r->promised_lsn;
	r->promises = 0;
	r->first = r->commit + 1;
	r->reported_commit = r->commit;
	r->reported_slot = 0;
	paxos_slots_forget_reports(r);
	r->faults = 0;
	for (i = 0; i < r->members; i++)
		r->peer[i].collected = (struct paxos_collected) {};
	paxos_election_reset_timer(r);
	paxos_prepare_send(r, fx);
}

/* A majority promised: lead.  What to propose first is the proposer's matter. */
void paxos_become_leader(struct paxos_replica *r)
{
	unsigned int i;

	r->role = PAXOS_ROLE_LEADER;
	r->leader_ballot = paxos_is_basic(r) ? 0 : r->ballot;
	r->next_slot = port_max(r->commit, r->reported_commit) + 1;
	/* A log without a slot cannot be trimmed; yet barriers take room, too. */
	r->noop_due = !paxos_is_basic(r) || (r->next_slot == 1 && !paxos_pending_any(r));
	r->moved_us = r->now_us;
	r->open_bytes = 0;
	r->open_most = PAXOS_OPEN_BYTES_INITIAL;
	r->commit_sent = 0;
	r->untold = ~0ull;
	r->answered = r->commit;
	r->heartbeat_us = 0;
	for (i = 0; i < r->members; i++) {
		r->peer[i].acked_us = r->now_us;
		r->peer[i].acked = 0;
	}
	paxos_pending_retry_all(r);
}
