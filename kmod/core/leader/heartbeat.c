// SPDX-License-Identifier: GPL-2.0
/*
 * Heartbeats, their acknowledgments, and commit notices.
 *
 * A heartbeat keeps the followers from campaigning and carries the commit index.  The
 * acknowledgments show that a majority still follows the leader, which election.c and barrier.c
 * rely on.  A commit notice is a HEARTBEAT with PAXOS_FLAG_QUIET, and is not acknowledged.
 *
 * This file owns r->heartbeat, and records the acknowledgments in r->peer.  Periodic heartbeats are
 * sent on a tick, and commit notices from flush.
 */
#include "../state/state.h"

/* This node has become leader.  Its first heartbeat is due at once. */
void paxos_heartbeat_begin(struct paxos_replica *r)
{
	unsigned int i;

	r->commit_sent = 0;
	r->heartbeat.delayed_from = ~0ull;
	r->heartbeat.origins_notified = r->commit;
	r->heartbeat.sent_us = 0;
	r->heartbeat.learners_due_us = 0;
	for (i = 0; i < r->members; i++) {
		r->peer[i].acked_us = r->now_us;
		r->peer[i].acked = 0;
	}
}

/* Follow the sender and learn from its commit index, or send a NACK if its ballot is too low. */
void paxos_on_heartbeat(struct paxos_replica *r, const struct paxos_message *m, u8 from,
			struct paxos_effects *fx)
{
	struct paxos_message ack = {
		.type = PAXOS_HEARTBEAT_ACK,
		.ballot = m->ballot,
		.slot = r->journal.commit.durable,
		.number = m->number,
		.echo = m->echo,
		.index = fx->journal_used,
		.count = fx->journal_free_mib,
		.flags = paxos_full_flag(fx),
	};

	/* A learner with a source gets no ACCEPTs, so it has not promised its leader's ballot. */
	if (r->source.node && m->ballot < r->leader_ballot)
		return;
	if (m->ballot < paxos_promised(r)) {
		paxos_nack(r, from, m->ballot, fx);
		return;
	}
	paxos_follow_leader(r, m->ballot);
	paxos_pipeline_follow(r, m);
	r->space.group_full = m->flags & PAXOS_FLAG_FULL;
	if (m->slot)
		paxos_peer_on_trim_report(r, from, m->slot - 1);
	paxos_learner_commit_index(r, m->ballot, m->commit);
	ack.commit = r->commit;
	if (fx->batch->urgent || !paxos_is_durable(r, r->journal.awaited_lsn))
		ack.flags |= PAXOS_FLAG_WRITING;
	if (paxos_may_vote(r) && !(m->flags & PAXOS_FLAG_QUIET))
		paxos_send(fx, paxos_bit(from), 0, &ack);
}

void paxos_on_heartbeat_ack(struct paxos_replica *r, const struct paxos_message *m, u8 from)
{
	struct paxos_peer *peer = &r->peer[from];

	/* The echo is this node's send time, so a time in the future is invalid. */
	if (!paxos_leads(r) || m->ballot != r->ballot || m->echo > r->now_us)
		return;
	paxos_peer_on_space_report(r, m, from);
	peer->acked_us = port_max(peer->acked_us, m->echo);
	if (m->number <= r->heartbeat.number)
		peer->acked = port_max(peer->acked, m->number);
	peer->rtt_us = port_min(r->now_us - m->echo, (u64)~0u);
	if (!(m->flags & PAXOS_FLAG_WRITING))
		peer->idle_us = port_max(peer->idle_us, m->echo);
}

/*
 * Send a HEARTBEAT to the members @to.  If @quiet, it is a commit notice.  That gets no reply, so
 * its echo field carries the durable LSN instead of the time.
 */
static void send_heartbeat(struct paxos_replica *r, struct paxos_effects *fx, u32 to, bool quiet)
{
	struct paxos_message m = {
		.type = PAXOS_HEARTBEAT,
		.ballot = r->ballot,
		.slot = r->trim + 1,
		.commit = r->commit,
		.number = r->heartbeat.number,
		.echo = quiet ? r->journal.durable_lsn : r->now_us,
		.count = r->pipeline.slots,
		.flags = (quiet ? PAXOS_FLAG_QUIET : 0) |
			 (r->space.group_full ? PAXOS_FLAG_FULL : 0),
	};

	if (!(paxos_feed_live(r) & ~to))
		r->commit_sent = r->commit;
	paxos_send(fx, to, 0, &m);
}

/*
 * Send the other members a heartbeat with a new number, which they acknowledge.  The learners with
 * a source get only about four per election timeout, however many the barriers need.
 */
void paxos_heartbeat_send(struct paxos_replica *r, struct paxos_effects *fx)
{
	u32 to = r->other_members & ~paxos_fed_elsewhere(r);

	if (to != r->other_members &&
	    r->now_us + paxos_heartbeat_us(r) / 2 >= r->heartbeat.learners_due_us) {
		r->heartbeat.learners_due_us = r->now_us + paxos_election_us(r) / 4;
		to = r->other_members;
	}
	r->heartbeat.sent_us = r->now_us;
	r->heartbeat.number++;
	send_heartbeat(r, fx, to, false);
}

/* Is there a new commit index that the followers can learn only from the leader? */
static bool commit_notice_due(const struct paxos_replica *r)
{
	return paxos_leads(r) && r->commit_sent < r->commit &&
	       (paxos_is_basic(r) || !paxos_broadcasts(r));
}

/* The peers that have recently sent requests, and so may be relaying for another node. */
static u32 possible_relays(const struct paxos_replica *r)
{
	unsigned int i;
	u32 relays = 0;

	for (i = 0; i < r->members; i++)
		if (r->now_us < r->peer[i].requested_us + paxos_heartbeat_us(r))
			relays |= paxos_bit(i);
	return relays;
}

/*
 * The peers whose proposals were chosen since the last commit notice, and their relays.  A peer is
 * left out if it learns the slot from this node's vote (consensus/votes.c).
 */
static u32 waiting_origins(const struct paxos_replica *r)
{
	u64 slot = port_max(r->commit_sent, r->heartbeat.origins_notified) + 1;
	struct paxos_slot *at;
	u32 origins = 0;
	int origin;

	for (; slot <= r->commit; slot++) {
		at = paxos_slot_at(r, slot);
		origin = at ? paxos_replica_member(r, at->entry.id.origin) : -1;
		if (origin < 0 || origin == r->self)
			continue;
		if (!(at->votes & paxos_bit(r->self) && paxos_votes_suffice(r, slot, origin)))
			origins |= paxos_bit(origin);
		if (!r->peer[origin].leader_ballot || !paxos_linked(r, origin))
			origins |= possible_relays(r) & ~paxos_bit(origin);
	}
	return origins & r->other_members;
}

/*
 * A value that came after a pause is probably followed by another pause.  Its notice therefore
 * waits only for the remaining votes, whose acknowledgments it carries.
 */
static bool expects_pause(const struct paxos_replica *r)
{
	unsigned int i;

	if (!r->heartbeat.after_pause || r->commit + 1 != r->heartbeat.proposed)
		return false;
	for (i = 0; i < r->members; i++)
		if (paxos_feed_live(r) & paxos_bit(i) &&
		    r->peer[i].acked_us <= r->heartbeat.proposed_us)
			return false;
	return true;
}

/*
 * A new commit index normally travels in the next ACCEPT.  If there is none within
 * PAXOS_COMMIT_NOTICE_US, a commit notice carries it.  The origins of the chosen proposals are
 * notified at once, because their requests are waiting.  In mode basic all members are notified at
 * once, because the round ends with the notice.
 */
static void send_commit_notice(struct paxos_replica *r, struct paxos_effects *fx)
{
	if (r->heartbeat.delayed_from != r->commit_sent) {
		r->heartbeat.delayed_from = r->commit_sent;
		r->heartbeat.delayed_us = r->now_us;
		r->heartbeat.prompt = false;
	}
	if (paxos_is_basic(r) || r->now_us >= paxos_heartbeat_notice_us(r))
		send_heartbeat(r, fx, paxos_feed_live(r) | waiting_origins(r), true);
	else
		send_heartbeat(r, fx, waiting_origins(r), true);
	r->heartbeat.origins_notified = r->commit;
	/* This takes effect in the next flush, so that the local callers are answered first. */
	r->heartbeat.prompt = expects_pause(r);
}

static void note_proposal(struct paxos_replica *r)
{
	struct paxos_heartbeat *h = &r->heartbeat;

	h->after_pause = h->proposed == r->commit + 1 &&
			 r->now_us - r->moved_us >= PAXOS_COMMIT_NOTICE_US;
	h->proposed = r->proposer.next_slot;
	h->proposed_us = r->now_us;
}

void paxos_heartbeat_flush(struct paxos_replica *r, struct paxos_effects *fx)
{
	if (!paxos_leads(r) || !paxos_effects_fit(fx, PAXOS_SMALL_MESSAGE))
		return;
	if (r->heartbeat.proposed != r->proposer.next_slot)
		note_proposal(r);
	/* No ACCEPT tells these learners of a new leader, and they must repeat their requests. */
	if (!r->heartbeat.learners_due_us && r->other_members & paxos_fed_elsewhere(r))
		paxos_heartbeat_send(r, fx);
	else if (commit_notice_due(r))
		send_commit_notice(r, fx);
}

/* When flush must send a delayed commit notice; ~0: none is pending. */
u64 paxos_heartbeat_notice_us(const struct paxos_replica *r)
{
	if (!commit_notice_due(r))
		return ~0ull;
	return r->heartbeat.delayed_us + (r->heartbeat.prompt ? 0 : PAXOS_COMMIT_NOTICE_US);
}
