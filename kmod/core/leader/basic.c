// SPDX-License-Identifier: GPL-2.0
/*
 * Mode basic: there is no leader, and each node runs both phases for its own values, as in section
 * 2 of Paxos Made Simple.
 *
 * A node with something to propose begins a round.  After phase 1 it has the leader role, and runs
 * phase 2 for the entries that the promises report and for its own proposals.  When all of them are
 * chosen, it announces the commit index and the round ends.
 *
 * A node whose round is preempted by a higher ballot waits for a heartbeat interval, which allows
 * for a round trip and a disk flush, and then for a random time.  The limit of that time doubles
 * with each failure, so one of any number of duelling proposers eventually succeeds.  While the log
 * advances quickly, one of them does, and the limit stays low so that the others get turns too.
 *
 * This file owns r->basic.  Rounds begin and finish in the slow path of flush, and time out on a
 * tick.
 */
#include "../state/state.h"

/* The maximum backoff, in election timeouts. */
#define BACKOFF_TIMEOUTS	4u
/* The maximum backoff while other nodes' rounds succeed, in heartbeat intervals. */
#define BUSY_HEARTBEATS		4u
/* The longest wait for the messages of earlier rounds, in election timeouts. */
#define DRAIN_TIMEOUTS		16u

/* The round made progress, so the next wait can be shorter. */
static void shrink_backoff(struct paxos_replica *r)
{
	r->basic.backoff_us /= 2;
	if (r->basic.backoff_us < paxos_heartbeat_us(r))
		r->basic.backoff_us = 0;
}

/* Is a peer's commit index more than @slots higher?  Those slots can be fetched without a round. */
static bool lags_behind_peer(const struct paxos_replica *r, u32 slots)
{
	unsigned int i;

	for (i = 0; i < r->members; i++)
		if (i != r->self && paxos_in_contact(r, i) && r->peer[i].commit > r->commit + slots)
			return true;
	return false;
}

/*
 * The round failed.  If a window of slots was chosen since the previous failure, the rivals are
 * succeeding, so their backoff is short.  They would preempt the next round just as often after a
 * longer wait, which would only starve this node.  Fewer slots prove nothing, because a duel on a
 * slow link also chooses some.  A node that lags far needs the longer wait too: it cannot store the
 * promises, and does not catch up while it is a candidate.
 */
static void grow_backoff(struct paxos_replica *r)
{
	u64 limit_us = BACKOFF_TIMEOUTS * paxos_election_us(r);

	if (r->commit >= r->basic.aborted_commit + PAXOS_WINDOW &&
	    !lags_behind_peer(r, PAXOS_AHEAD))
		limit_us = port_max(r->basic.backoff_us / 2,
				    BUSY_HEARTBEATS * paxos_heartbeat_us(r));
	r->basic.backoff_us = port_min(port_max(2 * r->basic.backoff_us, paxos_heartbeat_us(r)),
				       limit_us);
}

/* This node is becoming a follower.  If that cuts a round short, delay the next round. */
void paxos_basic_abort_round(struct paxos_replica *r)
{
	if (!r->basic.in_round)
		return;
	r->basic.in_round = false;
	if (r->commit >= r->phase1.first)
		shrink_backoff(r);
	else
		grow_backoff(r);
	r->basic.aborted_commit = r->commit;
	r->basic.next_round_us = r->now_us + paxos_heartbeat_us(r) +
				 ((port_max(r->basic.backoff_us, paxos_heartbeat_us(r)) *
				   (paxos_random(r) & 0xffff)) >> 16);
}

/* Is there an undecided slot that this node accepted, or that a change must fill (rule 13)? */
static bool sees_gap(const struct paxos_replica *r)
{
	const struct paxos_slot *at;
	u64 slot;

	if (r->commit + 1 < paxos_newest_governs(r))
		return true;
	for (slot = r->commit + 1; slot <= r->delivered + paxos_ahead(r); slot++) {
		at = paxos_slot_at(r, slot);
		if (at && at->ballot)
			return true;
	}
	return false;
}

/*
 * The election timer expires when no proposer has been heard for a random one to two election
 * timeouts.  Any node that sees a gap then fills it (row 20).  A stalled round is abandoned,
 * because the nodes that can promise or supply missing slots may have changed.  A round that
 * follows failed ones gets the backoff as extra time, or on a lossy link each round could expire
 * while its promises wait behind those for earlier rounds.
 */
void paxos_basic_tick(struct paxos_replica *r)
{
	if (r->now_us < r->deadline_us + (r->basic.in_round ? r->basic.backoff_us : 0))
		return;
	if (!r->basic.in_round)
		r->basic.gap = !lags_behind_peer(r, 0) && sees_gap(r);
	else if (!paxos_leads(r) || r->now_us - r->moved_us >= 2 * paxos_election_us(r))
		paxos_become_follower(r);
	paxos_election_reset_timer(r);
}

/*
 * True if the round must take no new proposals, so that it ends and a waiting barrier gets its
 * phase 1.  The proposals that were waiting when phase 2 began are still served.
 */
bool paxos_basic_closing(const struct paxos_replica *r)
{
	return paxos_is_basic(r) && r->basic.round_full && paxos_barrier_wanted(r);
}

/* Is everything that this round proposed delivered and announced, with nothing left to propose? */
static bool round_is_done(const struct paxos_replica *r)
{
	return r->basic.in_round && paxos_leads(r) && r->delivered + 1 == r->proposer.next_slot &&
	       r->phase1.reported_slot < r->proposer.next_slot && r->commit_sent == r->commit &&
	       (paxos_basic_closing(r) || (!r->turns.members && !paxos_pending_any(r)));
}

/*
 * Has another node run a round within the backoff time?  Large promises on a thin link make a round
 * longer than any fixed backoff.  A rival that has finished phase 1 counts only while a slot is
 * undecided, because a round may decide nothing.
 */
static bool rival_is_active(const struct paxos_replica *r)
{
	u64 promised_us = r->acceptor.promise.sent_us, led_us = r->election.leader_heard_us;

	return r->now_us < port_max(promised_us, led_us) + r->basic.backoff_us &&
	       (promised_us > led_us || sees_gap(r));
}

/*
 * Are messages of earlier rounds still in transit on the paths to a majority?  On a lossy link they
 * can outlast any backoff, and a new round would wait behind them.
 */
static bool earlier_rounds_in_transit(const struct paxos_replica *r)
{
	const struct paxos_path *path;
	u32 clear = 0;
	unsigned int i;

	for (i = 0; i < r->members; i++) {
		path = paxos_path_to(&r->paths, i);
		if (!path || !paxos_linked(r, i) ||
		    (!path->congestion.in_flight && !paxos_paths_receiving(&r->paths, i)))
			clear |= paxos_bit(i);
	}
	return !paxos_is_window_majority(r, clear);
}

/*
 * After repeated failures, let the earlier rounds finish.  They have done so once a slot is chosen,
 * and the paths may then stay busy with the values of other nodes.  The wait is limited, because
 * other traffic can keep the paths busy too.
 */
static bool await_earlier_rounds(struct paxos_replica *r)
{
	if (r->basic.backoff_us < paxos_election_us(r) || r->commit >= r->phase1.first ||
	    !(rival_is_active(r) || earlier_rounds_in_transit(r)))
		return false;
	if (!r->basic.drain_until_us)
		r->basic.drain_until_us = r->now_us + DRAIN_TIMEOUTS * paxos_election_us(r);
	return r->now_us < r->basic.drain_until_us;
}

/* End the current round if it is done, and begin a new one if there is work for it. */
void paxos_basic_flush(struct paxos_replica *r, struct paxos_effects *fx)
{
	if (!paxos_is_basic(r))
		return;
	/* Every waiting proposal has a slot, including those from earlier rounds. */
	r->basic.round_full |= paxos_leads(r) && !r->turns.members &&
			       r->now_us < r->pending.retry_us;
	if (round_is_done(r)) {
		shrink_backoff(r);
		r->basic.in_round = false;
		paxos_become_follower(r);
	}
	if (r->basic.in_round || r->now_us < r->basic.next_round_us || !paxos_may_promise(r) ||
	    !r->voters || !paxos_effects_fit(fx, PAXOS_SMALL_MESSAGE) || paxos_space_pause_us(r))
		return;
	if (!r->basic.gap && !paxos_barrier_wanted(r) && !paxos_pending_any(r) &&
	    !r->upgrade.announced)
		return;
	/* Rule 10: peers can refuse a stale disk copy before it uses a ballot. */
	if (!paxos_health_quorum(r) || paxos_lags_behind_trim(r) || await_earlier_rounds(r))
		return;
	r->basic.drain_until_us = 0;
	/* Back-to-back rounds keep paxos_learner_tick() from recording the commit index. */
	if (paxos_batch_has_room(fx->batch, 1, 0))
		paxos_record_commit(r, fx);
	paxos_become_candidate(r, fx);
	r->basic.in_round = r->ballot != 0;
	r->basic.round_full = false;
	r->basic.gap = false;
}

/* Begin no round before @until_us. */
void paxos_basic_delay(struct paxos_replica *r, u64 until_us)
{
	r->basic.next_round_us = until_us;
}

/* Run a round even if this node has no proposal, to finish the undecided slots. */
void paxos_basic_want_round(struct paxos_replica *r)
{
	r->basic.gap = true;
}
