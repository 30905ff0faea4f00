// SPDX-License-Identifier: GPL-2.0
/*
 * Leadership transfer to a voter that has caught up.
 *
 * No ballot changes hands.  The leader holds new values back and sends the successor a TRANSFER.
 * The successor skips the pre-vote, and at once runs a full phase 1 with its own ballot.  If that
 * does not happen in time, the leader resumes.  An administrator can request a transfer on any
 * node, which passes the request to the leader.
 *
 * This file owns r->transfer.  Steps record requests and handle TRANSFER, and the slow path of
 * flush sends the messages and detects the outcome.
 */
#include "../state/state.h"

/* Why @node cannot lead, by this node's information; PAXOS_WHY_NONE if it can. */
static u8 check_target(const struct paxos_replica *r, u16 node)
{
	int at = paxos_replica_member(r, node);

	if (paxos_is_basic(r))
		return PAXOS_WHY_MODE;
	if (at < 0 || !(r->newest.members & paxos_bit(at)))
		return PAXOS_WHY_NOT_MEMBER;
	if (!(r->newest.voters & paxos_bit(at)))
		return PAXOS_WHY_NOT_VOTER;
	if (paxos_never_leads(r, at))
		return PAXOS_WHY_NEVER_LEADS;
	if (at != r->self && (paxos_is_unreliable(r, at) ||
			      r->crosscheck.dissenters & paxos_bit(at) ||
			      paxos_health_lag(r, at)))
		return PAXOS_WHY_BEHIND;
	return PAXOS_WHY_NONE;
}

static void finish_transfer(struct paxos_replica *r, enum paxos_outcome outcome, u8 why,
			    struct paxos_effects *fx)
{
	struct paxos_answer answer = {
		.outcome = outcome,
		.why = why,
		.ballot = outcome == PAXOS_OUTCOME_CHOSEN ? r->leader_ballot : 0,
	};

	paxos_answer(fx, r->transfer.cookie, &answer);
	r->transfer.request_node = 0;
	r->transfer.cookie = 0;
}

/*
 * Add a local request that @node should lead.  It is refused if another one is in progress or @node
 * is unsuitable.  Otherwise paxos_transfer_flush() answers it.
 */
void paxos_transfer_add(struct paxos_replica *r, u16 node, u64 cookie,
			struct paxos_effects *fx)
{
	struct paxos_answer refused = { .outcome = PAXOS_OUTCOME_REFUSED };

	refused.why = r->transfer.request_node ? PAXOS_WHY_BUSY : check_target(r, node);
	if (refused.why) {
		paxos_answer(fx, cookie, &refused);
		return;
	}
	r->transfer.request_node = node;
	r->transfer.cookie = cookie;
	r->transfer.request_first_us = 0;
	r->transfer.request_sent_us = 0;
}

/*
 * Cancel the request with @cookie; false if there is none.  Its outcome is UNKNOWN if it has
 * already been passed to a leader.
 */
bool paxos_transfer_cancel(struct paxos_replica *r, u64 cookie, struct paxos_effects *fx)
{
	if (!r->transfer.request_node || r->transfer.cookie != cookie)
		return false;
	if (r->transfer.request_first_us)
		finish_transfer(r, PAXOS_OUTCOME_UNKNOWN, PAXOS_WHY_NONE, fx);
	else
		finish_transfer(r, PAXOS_OUTCOME_REFUSED, PAXOS_WHY_NO_LEADER, fx);
	return true;
}

/* As leader: begin to hand over to @node, and give up after @limit_us. */
void paxos_transfer_begin(struct paxos_replica *r, u16 node, enum paxos_cause cause, u64 limit_us)
{
	r->transfer.to = node;
	r->transfer.cause = cause;
	r->transfer.until_us = r->now_us + limit_us;
	r->transfer.sent_us = 0;
}

/* As leader: an administrator wants @node to lead. */
static void on_transfer_request(struct paxos_replica *r, u16 node)
{
	if (node == r->settings.node)
		r->succession.pinned = r->ballot;
	else if (!r->transfer.to && !check_target(r, node))
		paxos_transfer_begin(r, node, PAXOS_CAUSE_REQUEST, paxos_election_us(r));
}

/* The leader has named this node as its successor.  It is yielding, so no pre-vote is needed. */
static void take_over(struct paxos_replica *r, const struct paxos_message *m,
		      struct paxos_effects *fx)
{
	if (r->ballot || m->ballot < paxos_promised(r) || m->commit > r->commit + paxos_window(r) ||
	    !paxos_may_lead(r) || paxos_disk_hangs(r) || paxos_space_pause_us(r))
		return;
	r->highest_round = port_max(r->highest_round, paxos_ballot_round(m->ballot));
	paxos_become_follower(r);
	paxos_become_candidate(r, fx);
	if (m->number == PAXOS_CAUSE_REQUEST)
		r->succession.pinned = r->ballot;
}

/*
 * Handle a TRANSFER, whose slot field holds the id of the node that is to lead.  With a ballot, it
 * is that ballot's owner asking this node to take over.  Without one, it is a request to the
 * leader.
 */
void paxos_on_transfer(struct paxos_replica *r, const struct paxos_message *m, u8 from,
		       struct paxos_effects *fx)
{
	if (m->slot > PAXOS_NODE_ID_MAX || paxos_is_basic(r))
		return;
	if (!m->ballot) {
		if (paxos_leads(r))
			on_transfer_request(r, m->slot);
	} else if (m->slot == r->settings.node && paxos_ballot_valid(m->ballot) &&
		   paxos_ballot_node(m->ballot) == r->member[from].node) {
		take_over(r, m, fx);
	}
}

static void send_transfer(struct paxos_replica *r, u8 to, u64 ballot, u16 node,
			  struct paxos_effects *fx)
{
	struct paxos_message m = {
		.type = PAXOS_TRANSFER,
		.ballot = ballot,
		.slot = node,
		.commit = r->commit,
		.number = ballot ? r->transfer.cause : PAXOS_CAUSE_REQUEST,
	};

	paxos_send(fx, paxos_bit(to), 0, &m);
}

/* As leader, while handing over.  New values wait, so a lost TRANSFER is soon repeated. */
static void hand_over(struct paxos_replica *r, struct paxos_effects *fx)
{
	int to = paxos_replica_member(r, r->transfer.to);

	if (to < 0 || r->now_us >= r->transfer.until_us) {
		r->transfer.to = 0;
		r->slow_path = true;
		return;
	}
	if (r->transfer.sent_us && r->now_us - r->transfer.sent_us < paxos_heartbeat_us(r) / 8)
		return;
	r->transfer.sent_us = r->now_us;
	send_transfer(r, to, r->ballot, r->transfer.to, fx);
}

/* Pass the local request to the leader.  It may be lost, so repeat it for an election timeout. */
static void request_transfer(struct paxos_replica *r, struct paxos_effects *fx)
{
	int leader = paxos_leader(r);

	if (leader < 0 || (!paxos_leads(r) && !paxos_in_contact(r, leader)))
		return;
	if (!r->transfer.request_first_us)
		r->transfer.request_first_us = r->now_us;
	else if (r->now_us - r->transfer.request_first_us >= paxos_election_us(r) ||
		 r->now_us - r->transfer.request_sent_us < 2 * paxos_heartbeat_us(r))
		return;
	r->transfer.request_sent_us = r->now_us;
	if (paxos_leads(r))
		on_transfer_request(r, r->transfer.request_node);
	else
		send_transfer(r, leader, 0, r->transfer.request_node, fx);
}

/* How long a local request waits for the outcome.  An election needs several writes. */
static u64 transfer_timeout_us(const struct paxos_replica *r)
{
	return 3 * paxos_election_us(r) + 8 * paxos_latency_of_quorum(r);
}

/* Advance the local request and, as leader, the hand-over in progress. */
void paxos_transfer_flush(struct paxos_replica *r, struct paxos_effects *fx)
{
	if (!paxos_effects_fit(fx, 2 * PAXOS_SMALL_MESSAGE) || fx->answers == PAXOS_ANSWERS_MAX)
		return;
	/* The request is sent even if its target leads already, to pin it against priorities. */
	if (r->transfer.request_node)
		request_transfer(r, fx);
	if (r->transfer.request_node && r->leader_ballot &&
	    paxos_ballot_node(r->leader_ballot) == r->transfer.request_node)
		finish_transfer(r, PAXOS_OUTCOME_CHOSEN, PAXOS_WHY_NONE, fx);
	else if (r->transfer.request_node && r->transfer.request_first_us &&
		 r->now_us - r->transfer.request_first_us >= transfer_timeout_us(r))
		finish_transfer(r, PAXOS_OUTCOME_UNKNOWN, PAXOS_WHY_NONE, fx);
	if (r->transfer.to)
		hand_over(r, fx);
}
