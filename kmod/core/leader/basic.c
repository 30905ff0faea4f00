// SPDX-License-Identifier: GPL-2.0
/*
 * Basic: every node runs both phases for each value of its own.
 *
 * Paxos as in section 2 of Paxos Made Simple, with no leader.  A node that has
 * something to propose begins a round of its own: phase 1, then as "leader" phase
 * 2 of what the promises report and of all that it has to say, until all is
 * chosen; then it tells how far the log is chosen, and the round is over.  Who is
 * refused, for somebody else's round has a higher ballot, waits: at least as long as
 * a round trip and a flush take, and then for a random time, twice as long each
 * time, so that in the end one of any number of duelling proposers gets through.
 */
#include "../state/state.h"

/* Waits grow to this many election timeouts. */
#define BACKOFF_TIMEOUTS	4u

/* Something came of the round: others may be let through a little sooner. */
static void shrink_backoff(struct paxos_replica *r)
{
	r->basic.backoff_us /= 2;
	if (r->basic.backoff_us < paxos_heartbeat_us(r))
		r->basic.backoff_us = 0;
}

static void grow_backoff(struct paxos_replica *r)
{
	r->basic.backoff_us = port_min(port_max(2 * r->basic.backoff_us, paxos_heartbeat_us(r)),
				       BACKOFF_TIMEOUTS * paxos_election_us(r));
}

/* Our round ends before all is chosen; the next one begins some time from now. */
void paxos_basic_refused(struct paxos_replica *r)
{
	if (!r->basic.in_round)
		return;
	r->basic.in_round = false;
	if (r->commit >= r->phase1.first)
		shrink_backoff(r);
	else
		grow_backoff(r);
	r->basic.next_round_us = r->now_us + paxos_heartbeat_us(r) +
		      ((port_max(r->basic.backoff_us, paxos_heartbeat_us(r)) *
			(paxos_random(r) & 0xffff)) >> 16);
}

/* Does any peer know more than we do?  Then we fetch it. */
static bool lags_behind_peer(const struct paxos_replica *r)
{
	unsigned int i;

	for (i = 0; i < r->members; i++)
		if (i != r->self && paxos_in_contact(r, i) && r->peer[i].commit > r->commit)
			return true;
	return false;
}

/* Slots that are accepted here, or must be filled (rule 13), and that nobody finishes? */
static bool sees_gap(const struct paxos_replica *r)
{
	const struct paxos_config *newest = &r->table.newest;
	const struct paxos_slot *at;
	u64 slot;

	if (newest->slot && r->commit + 1 < newest->slot + PAXOS_WINDOW)
		return true;
	for (slot = r->commit + 1; slot <= r->delivered + PAXOS_AHEAD; slot++) {
		at = paxos_slot_at(r, slot);
		if (at && at->ballot)
			return true;
	}
	return false;
}

/*
 * Row 20: whoever sees a gap fills it, if nobody was heard of for a random one to
 * two election timeouts.  And a round that gets nowhere begins anew: who could
 * promise, or serve what we lack, may have changed.
 */
void paxos_basic_tick(struct paxos_replica *r)
{
	if (r->now_us < r->deadline_us)
		return;
	if (!r->basic.in_round)
		r->basic.gap = !lags_behind_peer(r) && sees_gap(r);
	else if (!paxos_leads(r) || r->now_us - r->moved_us >= 2 * paxos_election_us(r))
		paxos_become_follower(r);
	paxos_election_reset_timer(r);
}

/*
 * A barrier waits for the next round: this one takes in nothing more, but what was
 * there when its phase 2 began.
 */
bool paxos_basic_closing(const struct paxos_replica *r)
{
	return paxos_is_basic(r) && r->basic.round_full && paxos_barrier_wanted(r);
}

/* All that this round proposed is chosen, and told. */
static bool round_is_done(const struct paxos_replica *r)
{
	return r->basic.in_round && paxos_leads(r) && r->delivered + 1 == r->proposer.next_slot &&
	       r->phase1.reported_slot < r->proposer.next_slot && r->commit_sent == r->commit &&
	       r->proposer.queue_head == r->proposer.queue_tail &&
	       (paxos_basic_closing(r) || !paxos_pending_any(r));
}

/* The next round, if anything asks for one; or the end of this one. */
void paxos_basic_flush(struct paxos_replica *r, struct paxos_effects *fx)
{
	if (!paxos_is_basic(r))
		return;
	/* All that waited has its slot: what was tried before, too. */
	r->basic.round_full |= paxos_leads(r) && r->proposer.queue_head == r->proposer.queue_tail &&
			 r->now_us < r->pending.retry_us;
	if (round_is_done(r)) {
		shrink_backoff(r);
		r->basic.in_round = false;
		paxos_become_follower(r);
	}
	if (r->basic.in_round || r->now_us < r->basic.next_round_us || !paxos_may_promise(r) ||
	    !r->voters ||
	    !paxos_effects_fit(fx, PAXOS_SMALL_MESSAGE))
		return;
	if (!r->basic.gap && !paxos_barrier_wanted(r) && !paxos_pending_any(r) &&
	    !r->upgrade.announced)
		return;
	/* Rule 10: peers can refuse a stale disk copy before it uses a ballot. */
	if (!paxos_health_quorum(r) || paxos_lags_behind_trim(r))
		return;
	/* Rounds that follow each other keep learner.c's tick from it. */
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
