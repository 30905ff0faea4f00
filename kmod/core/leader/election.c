// SPDX-License-Identifier: GPL-2.0
/*
 * Election: who leads.
 *
 * When the leader has been silent for an election timeout, the followers take turns in the
 * order of succession.c; later attempts come after a random one to two timeouts.  A candidate
 * asks for pre-votes, which change nothing anywhere (Ongaro, 9.6), and only
 * with a majority of them runs phase 1 with a new round.  A leader that hears
 * no majority, or whose disk hangs, steps down.  Safety rests on none of this (rule 12).
 */
#include "../state/state.h"

/* The time that one follower has to itself for its pre-votes and its PREPARE. */
static u64 turn_us(const struct paxos_replica *r)
{
	return paxos_election_us(r) / 4;
}

/* Begin to be patient anew: one to two election timeouts. */
void paxos_election_reset_timer(struct paxos_replica *r)
{
	u64 timeout = paxos_election_us(r);

	/* No 64-bit division in the core: the top bits of a 32-bit product do. */
	r->deadline_us = r->now_us + timeout + ((timeout * (paxos_random(r) & 0xffff)) >> 16);
}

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

static bool is_basic(const struct paxos_replica *r)
{
	return r->settings.mode == PAXOS_MODE_BASIC;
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
	if (r->leader_ballot != ballot && !is_basic(r)) {
		r->leader_ballot = ballot;
		paxos_pending_retry_all(r);
	}
	r->leader_heard_us = r->now_us;
	paxos_election_reset_timer(r);
}

/* A majority promised: lead.  What to propose first is the proposer's matter. */
void paxos_become_leader(struct paxos_replica *r)
{
	unsigned int i;

	r->role = PAXOS_ROLE_LEADER;
	r->leader_ballot = is_basic(r) ? 0 : r->ballot;
	r->next_slot = port_max(r->commit, r->reported_commit) + 1;
	/* A log without a slot cannot be trimmed; yet barriers take room, too. */
	r->noop_due = !is_basic(r) || (r->next_slot == 1 && !paxos_pending_any(r));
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

/* With a round of our own that was never used (rule 3); 0: they are used up. */
static u64 next_ballot(const struct paxos_replica *r)
{
	u64 round = port_max(r->highest_round, paxos_ballot_round(r->promised)) + 1;

	return round <= PAXOS_ROUND_LIMIT ? paxos_ballot(round, r->settings.node) : 0;
}

/* Phase 1. */
void paxos_become_candidate(struct paxos_replica *r, struct paxos_effects *fx)
{
	u64 ballot = next_ballot(r);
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

static void send_prevotes(struct paxos_replica *r, struct paxos_effects *fx)
{
	struct paxos_message m = {
		.type = PAXOS_PREVOTE,
		.ballot = r->wanted,
		.commit = r->commit,
	};

	paxos_send(fx, r->voters & r->other_members & ~r->prevotes, 0, &m);
}

/* Would a majority have us?  Nobody's state changes by the question. */
static void begin_prevote(struct paxos_replica *r, struct paxos_effects *fx)
{
	u64 ballot = next_ballot(r);

	paxos_become_follower(r);
	if (!ballot)
		return;
	r->role = PAXOS_ROLE_CANDIDATE;
	r->leader_ballot = 0;
	r->wanted = ballot;
	r->prevote_until_us = r->now_us + turn_us(r);
	r->prevotes = paxos_bit(r->self);
	if (paxos_is_window_majority(r, r->prevotes))
		paxos_become_candidate(r, fx);
	else
		send_prevotes(r, fx);
}

static bool hears_leader(const struct paxos_replica *r)
{
	return paxos_leads(r) || (r->leader_ballot &&
				  r->drained_us < r->leader_heard_us + paxos_election_us(r));
}

/* On a thin link, large promises take longer than a timeout.  A new election would start over. */
static bool phase_1_is_moving(const struct paxos_replica *r)
{
	u64 since_us = r->now_us - port_min(r->now_us, paxos_election_us(r) / 2);

	return paxos_acceptor_answering(r, since_us) || paxos_prepare_collecting(r, since_us);
}

void paxos_on_prevote(struct paxos_replica *r, const struct paxos_message *m, u8 from,
		      struct paxos_effects *fx)
{
	struct paxos_message yes = { .type = PAXOS_PREVOTE_YES, .ballot = m->ballot };

	/* Rule 13: who is to go still finishes the old slots with the others. */
	if (!paxos_may_promise(r) || !(r->voters & paxos_bit(r->self)) || paxos_disk_hangs(r) ||
	    hears_leader(r) || phase_1_is_moving(r))
		return;
	if (m->ballot <= r->promised) {
		paxos_nack(r, from, m->ballot, fx);
		return;
	}
	/*
	 * Who lags far would keep all waiting, and whom rule 6 is to refuse gets no
	 * promise; some other voter can lead at once.
	 */
	if (m->commit + PAXOS_WINDOW < r->commit || m->commit < r->trim)
		return;
	paxos_send(fx, paxos_bit(from), 0, &yes);
}

void paxos_on_prevote_yes(struct paxos_replica *r, const struct paxos_message *m, u8 from,
			  struct paxos_effects *fx)
{
	/* There may be no room for it any more. */
	if (!r->wanted || m->ballot != r->wanted || r->low)
		return;
	r->prevotes |= paxos_bit(from);
	if (paxos_is_window_majority(r, r->prevotes))
		paxos_become_candidate(r, fx);
}

/* Our ballot came too late somewhere: give it up; the next is above what we learnt. */
void paxos_on_nack(struct paxos_replica *r, const struct paxos_message *m)
{
	r->highest_round = port_max(r->highest_round, paxos_ballot_round(m->ballot));
	if (!m->number || m->ballot <= m->number)
		return;
	if (m->number == r->ballot || m->number == r->wanted)
		paxos_become_follower(r);
}

void paxos_on_heartbeat(struct paxos_replica *r, const struct paxos_message *m, u8 from,
			struct paxos_effects *fx)
{
	struct paxos_message ack = {
		.type = PAXOS_HEARTBEAT_ACK,
		.ballot = m->ballot,
		.slot = r->durable,
		.number = m->number,
		.echo = m->echo,
		.index = fx->journal_used,
		.flags = paxos_full_flag(fx),
	};

	if (m->ballot < r->promised) {
		paxos_nack(r, from, m->ballot, fx);
		return;
	}
	paxos_follow_leader(r, m->ballot);
	r->no_room = m->flags & PAXOS_FLAG_FULL;
	if (m->slot)
		paxos_peer_on_trim_report(r, from, m->slot - 1);
	paxos_learner_commit_index(r, m->ballot, m->commit);
	ack.commit = r->commit;
	if (fx->batch->urgent || r->awaited_lsn > r->durable_lsn)
		ack.flags |= PAXOS_FLAG_WRITING;
	if (paxos_may_vote(r) && !(m->flags & PAXOS_FLAG_QUIET))
		paxos_send(fx, paxos_bit(from), 0, &ack);
}

void paxos_on_heartbeat_ack(struct paxos_replica *r, const struct paxos_message *m, u8 from)
{
	struct paxos_peer *peer = &r->peer[from];

	/* The echo is a time of ours; who makes one up gains nothing by the future. */
	if (!paxos_leads(r) || m->ballot != r->ballot || m->echo > r->now_us)
		return;
	paxos_peer_on_space_report(r, m, from);
	peer->acked_us = port_max(peer->acked_us, m->echo);
	if (m->number <= r->heartbeat)
		peer->acked = port_max(peer->acked, m->number);
	peer->rtt_us = port_min(r->now_us - m->echo, (u64)~0u);
	if (!(m->flags & PAXOS_FLAG_WRITING))
		peer->idle_us = port_max(peer->idle_us, m->echo);
}

/* A heartbeat to the members @to; quiet: it only carries the commit index, now. */
static void send_heartbeat(struct paxos_replica *r, struct paxos_effects *fx, u32 to, bool quiet)
{
	struct paxos_message m = {
		.type = PAXOS_HEARTBEAT,
		.ballot = r->ballot,
		.slot = r->trim + 1,
		.commit = r->commit,
		.number = r->heartbeat,
		.echo = quiet ? r->durable_lsn : r->now_us,
		.flags = (quiet ? PAXOS_FLAG_QUIET : 0) | (r->no_room ? PAXOS_FLAG_FULL : 0),
	};

	if (!(paxos_feed_live(r) & ~to))
		r->commit_sent = r->commit;
	paxos_send(fx, to, 0, &m);
}

/* One that wants to be acknowledged. */
void paxos_heartbeat_send(struct paxos_replica *r, struct paxos_effects *fx)
{
	r->heartbeat_us = r->now_us;
	r->heartbeat++;
	send_heartbeat(r, fx, r->other_members, false);
}

/* A follower whose next batch is full reads nothing until its write has completed. */
static u64 silence_us(const struct paxos_replica *r, unsigned int member)
{
	return port_min(paxos_election_us(r) + 2ull * paxos_latency_of(r, member),
			paxos_hung_us(r));
}

static bool heard_by_majority(const struct paxos_replica *r)
{
	u32 heard = paxos_bit(r->self);
	unsigned int i;

	for (i = 0; i < r->members; i++)
		if (r->drained_us < r->peer[i].acked_us + silence_us(r, i))
			heard |= paxos_bit(i);
	return paxos_is_window_majority(r, heard);
}

/*
 * We lead above what a promise says is chosen, and fetch the rest; who could
 * serve it may be gone since.  A new phase 1 asks those that are left.
 */
static bool catch_up_stuck(struct paxos_replica *r, const struct paxos_effects *fx)
{
	return r->commit + 1 < r->next_slot && !paxos_accept_decides(r, r->commit + 1) &&
	       !fx->journal_full &&
	       r->now_us - r->moved_us >= 2 * paxos_election_us(r);
}

/* Removed, and the change is complete: the others go on without us. */
static bool removal_took_effect(const struct paxos_replica *r)
{
	return !(r->newest.voters & paxos_bit(r->self)) && r->complete == r->table.newest.slot;
}

static void leader_tick(struct paxos_replica *r, struct paxos_effects *fx)
{
	if (!heard_by_majority(r) || catch_up_stuck(r, fx) || paxos_disk_hangs(r) ||
	    r->low || removal_took_effect(r)) {
		paxos_become_follower(r);
		return;
	}
	if (r->now_us - r->heartbeat_us < paxos_heartbeat_us(r))
		return;
	paxos_heartbeat_send(r, fx);
}

/* The time that phase 1 may spend writing, beyond the half timeout that is always there. */
static u64 disk_allowance_us(const struct paxos_replica *r)
{
	u64 writing_us = PAXOS_PHASE_1_WRITES * paxos_latency_of_quorum(r);

	return writing_us - port_min(writing_us, paxos_election_us(r) / 2);
}

static bool election_is_due(const struct paxos_replica *r)
{
	u64 timeout_us = r->leader_heard_us + paxos_election_us(r);

	/* No node has campaigned since the leader was last heard. */
	if (r->leader_ballot && r->promised <= r->leader_ballot)
		return r->drained_us > timeout_us &&
		       r->drained_us >= timeout_us + paxos_succession_rank(r) * turn_us(r);
	return r->drained_us >= r->deadline_us &&
	       r->drained_us >= r->deadline_us + disk_allowance_us(r);
}

void paxos_election_tick(struct paxos_replica *r, struct paxos_effects *fx)
{
	if (phase_1_is_moving(r))
		paxos_election_reset_timer(r);
	if (is_basic(r)) {
		paxos_basic_tick(r);
		return;
	}
	if (paxos_leads(r)) {
		leader_tick(r, fx);
		return;
	}
	if (r->leader_ballot &&
	    r->drained_us >= r->leader_heard_us + 2 * paxos_election_us(r))
		r->leader_ballot = 0;
	if (!paxos_may_lead(r) || paxos_disk_hangs(r))
		return;
	if (election_is_due(r) && !paxos_lags_behind_trim(r))
		begin_prevote(r, fx);
	/* A voter that heard the leader a little later withholds its pre-vote a little longer. */
	else if (r->wanted && r->now_us < r->prevote_until_us)
		send_prevotes(r, fx);
}

/* Do followers learn from the leader what is chosen, and lack some of it? */
static bool commit_notice_due(const struct paxos_replica *r)
{
	return paxos_leads(r) && r->commit_sent < r->commit &&
	       (is_basic(r) || !paxos_broadcasts(r));
}

/* Whose callers wait for what was chosen since any of them were told? */
static u32 waiting_origins(const struct paxos_replica *r)
{
	u64 slot = port_max(r->commit_sent, r->answered) + 1;
	struct paxos_slot *at;
	u32 origins = 0;
	int origin;

	for (; slot <= r->commit; slot++) {
		at = paxos_slot_at(r, slot);
		origin = at ? paxos_replica_member(r, at->entry.id.origin) : -1;
		if (origin >= 0)
			origins |= paxos_bit(origin);
	}
	return origins & r->other_members;
}

/*
 * A new commit index rides on the next ACCEPT, and if there is none for a while, on a
 * heartbeat.  Who proposed what is chosen hears of it at once; and in mode basic everybody,
 * since the round ends with that.
 */
static void send_commit_notice(struct paxos_replica *r, struct paxos_effects *fx)
{
	if (r->untold != r->commit_sent) {
		r->untold = r->commit_sent;
		r->untold_us = r->now_us;
	}
	if (is_basic(r) || r->now_us - r->untold_us >= PAXOS_COMMIT_NOTICE_US)
		send_heartbeat(r, fx, paxos_feed_live(r) | waiting_origins(r), true);
	else
		send_heartbeat(r, fx, waiting_origins(r), true);
	r->answered = r->commit;
}

void paxos_heartbeat_flush(struct paxos_replica *r, struct paxos_effects *fx)
{
	if (!paxos_leads(r) || !paxos_effects_fit(fx, PAXOS_SMALL_MESSAGE))
		return;
	if (commit_notice_due(r))
		send_commit_notice(r, fx);
}

/* When flush is to tell the followers what is chosen; ~0: they know. */
u64 paxos_heartbeat_notice_us(const struct paxos_replica *r)
{
	return commit_notice_due(r) ? r->untold_us + PAXOS_COMMIT_NOTICE_US : ~0ull;
}
