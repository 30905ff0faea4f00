// SPDX-License-Identifier: GPL-2.0
/*
 * Barrier: a slot S such that every value answered before the call is at or below
 * it, so that who has applied all through S reads nothing stale.
 *
 * The leader takes the highest slot that it proposed in, or that its promises tell
 * of, waits until all up to it is chosen, and then needs, of the voters of
 * config(S + 1), a majority that promised its ballot and one that acknowledged a
 * heartbeat begun after the call.  Why: had slot S + 1 been chosen before the call,
 * then either at a lower ballot, and the promises would tell of it; or at ours, and
 * we would have proposed it; or at a higher one, and of any majority somebody would
 * have refused the heartbeat.  In mode basic there is no leader: a phase 1 begun
 * after the call takes the heartbeat's place.  No clock is trusted.
 *
 * Followers ask the leader; who does not reach it asks a peer that does (row 19).
 */
#include "../state/state.h"

static bool is_own(const struct paxos_replica *r, const struct paxos_barrier *b)
{
	return b->from == r->self;
}

static void free_barrier(struct paxos_replica *r, struct paxos_barrier *b)
{
	*b = (struct paxos_barrier) {};
	r->barriers.count--;
}

static struct paxos_barrier *alloc_barrier(struct paxos_replica *r, u8 from)
{
	u32 i;

	for (i = 0; i < PAXOS_BARRIERS_MAX; i++) {
		if (r->barriers.pool[i].number)
			continue;
		r->barriers.pool[i] = (struct paxos_barrier) {
			.number = r->barriers.next_number++, .from = from,
		};
		r->barriers.count++;
		return &r->barriers.pool[i];
	}
	return NULL;
}

/* From this moment on the leader knows how far the log must be chosen for it. */
static void assign_barrier(struct paxos_replica *r, struct paxos_barrier *b)
{
	if (!paxos_leads(r) || b->assigned || b->confirmed || paxos_is_basic(r))
		return;
	b->assigned = true;
	b->slot = port_max(r->proposer.next_slot - 1, r->commit);
	b->round = r->heartbeat.number + 1;
}

/* A caller of this node; false without room. */
bool paxos_barrier_add(struct paxos_replica *r, u64 cookie, struct paxos_effects *fx)
{
	struct paxos_answer withdrawn = { .outcome = PAXOS_OUTCOME_WITHDRAWN };
	struct paxos_barrier *b;

	if (!paxos_pending_allowed(r)) {
		paxos_answer(fx, cookie, &withdrawn);
		return true;
	}
	b = alloc_barrier(r, r->self);
	if (!b)
		return false;
	b->cookie = cookie;
	assign_barrier(r, b);
	return true;
}

bool paxos_barrier_cancel(struct paxos_replica *r, u64 cookie, struct paxos_effects *fx)
{
	struct paxos_answer withdrawn = { .outcome = PAXOS_OUTCOME_WITHDRAWN };
	u32 left = r->barriers.count;
	struct paxos_barrier *b;

	for (b = r->barriers.pool; left && b < r->barriers.pool + PAXOS_BARRIERS_MAX; b++) {
		left -= b->number != 0;
		if (!b->number || b->cookie != cookie)
			continue;
		paxos_answer(fx, cookie, &withdrawn);
		free_barrier(r, b);
		return true;
	}
	return false;
}

/* Nobody answers to index @from any more. */
void paxos_barrier_forget_member(struct paxos_replica *r, u8 from)
{
	u32 i;

	for (i = 0; i < PAXOS_BARRIERS_MAX; i++)
		if (r->barriers.pool[i].number && r->barriers.pool[i].from == from)
			free_barrier(r, &r->barriers.pool[i]);
}

/* The one that @from, in its present life, asked for as @number; NULL: none. */
static struct paxos_barrier *find_peer_barrier(struct paxos_replica *r, u8 from, u64 number)
{
	struct paxos_barrier *b;
	u32 i;

	for (i = 0; i < PAXOS_BARRIERS_MAX; i++) {
		b = &r->barriers.pool[i];
		if (b->number && b->from == from && b->peer_number == number &&
		    b->session == r->peer[from].session)
			return b;
	}
	return NULL;
}

/* A peer asks, perhaps not for the first time. */
void paxos_on_barrier(struct paxos_replica *r, const struct paxos_message *m, u8 from)
{
	bool relayed = m->flags & PAXOS_FLAG_RELAYED;
	struct paxos_barrier *b;

	if (paxos_is_basic(r) || (relayed && !paxos_leads(r)))
		return;
	b = find_peer_barrier(r, from, m->number);
	if (!b)
		b = alloc_barrier(r, from);
	if (!b)
		return;
	b->relayed = relayed;
	b->peer_number = m->number;
	b->session = r->peer[from].session;
	b->requested_us = r->now_us;
	assign_barrier(r, b);
}

/*
 * The leader's answer to a request that was sent after barrier m->number began.  It is therefore
 * valid for all earlier barriers too, and one request serves a whole batch.
 */
void paxos_on_barrier_answer(struct paxos_replica *r, const struct paxos_message *m, u8 from,
			     struct paxos_effects *fx)
{
	u32 left = m->number < r->barriers.next_number ? r->barriers.count : 0;
	struct paxos_barrier *b;

	for (b = r->barriers.pool; left && b < r->barriers.pool + PAXOS_BARRIERS_MAX; b++) {
		left -= b->number != 0;
		if (!b->number || b->number > m->number || !b->sent_us || b->confirmed)
			continue;
		b->confirmed = true;
		b->slot = m->slot;
		b->round = m->ballot;
	}
}

/* ---- the leader, or, in mode basic, whose round it is ---- */

/* Those that acknowledged heartbeat @round; a leader always agrees with itself. */
static u32 acked_members(const struct paxos_replica *r, u64 round)
{
	u32 mask = paxos_bit(r->self);
	unsigned int i;

	for (i = 0; i < r->members; i++)
		if (r->peer[i].acked >= round)
			mask |= paxos_bit(i);
	return mask;
}

/*
 * Late promises may tell of slots that were chosen before the call, so they count as
 * long as it is not confirmed (rows 35, 37).
 */
static void confirm_barrier(struct paxos_replica *r, struct paxos_barrier *b)
{
	if (!b->assigned || b->confirmed || !paxos_leads(r))
		return;
	b->slot = port_max(b->slot, port_max(r->phase1.reported_slot, r->phase1.reported_commit));
	/* config(S + 1) is known when all up to S is delivered. */
	if (r->delivered < b->slot || !paxos_is_majority(r, b->slot + 1, r->phase1.promises))
		return;
	if (paxos_is_basic(r) ? b->round != r->ballot :
			  !paxos_is_majority(r, b->slot + 1, acked_members(r, b->round)))
		return;
	b->confirmed = true;
	b->round = r->ballot;
}

/* Mode basic: does any caller wait for a phase 1 to begin? */
bool paxos_barrier_wanted(const struct paxos_replica *r)
{
	u32 left = r->barriers.count;
	const struct paxos_barrier *b;

	for (b = r->barriers.pool; left && b < r->barriers.pool + PAXOS_BARRIERS_MAX; b++) {
		if (b->number && !b->assigned)
			return true;
		left -= b->number != 0;
	}
	return false;
}

/* Mode basic: a phase 1 begins, after all the calls that were made so far. */
void paxos_barrier_on_prepare(struct paxos_replica *r)
{
	struct paxos_barrier *b;

	if (!paxos_is_basic(r))
		return;
	for (b = r->barriers.pool; b < r->barriers.pool + PAXOS_BARRIERS_MAX; b++) {
		if (!b->number || b->confirmed)
			continue;
		b->assigned = true;
		b->slot = r->commit;
		b->round = r->ballot;
	}
}

/*
 * Our ballot ends: what it has confirmed stands, peers ask again whoever leads then,
 * and so do we.
 */
void paxos_barrier_stop(struct paxos_replica *r)
{
	struct paxos_barrier *b;

	for (b = r->barriers.pool; b < r->barriers.pool + PAXOS_BARRIERS_MAX; b++) {
		if (!b->number)
			continue;
		confirm_barrier(r, b);
		if (b->confirmed)
			continue;
		if (is_own(r, b))
			b->assigned = false;
		else
			free_barrier(r, b);
	}
}

/* ---- flush ---- */

/* False: no room. */
static bool answer_barrier(struct paxos_replica *r, struct paxos_barrier *b,
			   struct paxos_effects *fx)
{
	struct paxos_answer own = {
		.outcome = PAXOS_OUTCOME_CHOSEN, .slot = b->slot, .ballot = b->round,
	};
	struct paxos_message m = {
		.type = PAXOS_BARRIER_ANSWER,
		.ballot = b->round,
		.slot = b->slot,
		.commit = r->commit,
		.number = b->peer_number,
	};

	if (fx->answers == PAXOS_ANSWERS_MAX || !paxos_effects_fit(fx, PAXOS_SMALL_MESSAGE))
		return false;
	if (is_own(r, b))
		paxos_answer(fx, b->cookie, &own);
	else if (r->peer[b->from].session == b->session)
		paxos_send(fx, paxos_bit(b->from), 0, &m);
	free_barrier(r, b);
	return true;
}

/* Should @b be sent to @next_hop, which is the leader or a peer that reaches it? */
static bool request_is_due(const struct paxos_replica *r, const struct paxos_barrier *b,
			   int next_hop)
{
	return next_hop >= 0 && next_hop != b->from && !b->relayed &&
	       (!b->sent_us || b->sent_ballot != r->leader_ballot ||
		r->now_us - b->sent_us >= paxos_retry_us(r, next_hop, 0));
}

/* One request covers every barrier through @number; 0: none is due. */
static void send_barrier(struct paxos_effects *fx, int next_hop, u64 number, u16 flags)
{
	struct paxos_message m = { .type = PAXOS_BARRIER, .number = number, .flags = flags };

	if (number)
		paxos_send(fx, paxos_bit(next_hop), 0, &m);
}

/* Ask for this node's barriers, and separately for those that it relays. */
static void send_due_barriers(struct paxos_replica *r, int next_hop, struct paxos_effects *fx)
{
	u64 own = 0, relayed = 0, *newest;
	u32 left = r->barriers.count;
	struct paxos_barrier *b;

	if (next_hop < 0 || !paxos_effects_fit(fx, PAXOS_SMALL_MESSAGE))
		return;
	for (b = r->barriers.pool; left && b < r->barriers.pool + PAXOS_BARRIERS_MAX; b++) {
		left -= b->number != 0;
		if (!b->number || b->assigned || b->confirmed || !request_is_due(r, b, next_hop))
			continue;
		b->sent_us = r->now_us;
		b->sent_ballot = r->leader_ballot;
		newest = is_own(r, b) ? &own : &relayed;
		*newest = port_max(*newest, b->number);
	}
	send_barrier(fx, next_hop, own, 0);
	send_barrier(fx, next_hop, relayed, PAXOS_FLAG_RELAYED);
}

/* A peer that asks no more has its answer, or gave up. */
static bool has_expired(const struct paxos_replica *r, const struct paxos_barrier *b)
{
	return !is_own(r, b) && r->now_us - b->requested_us > 2 * paxos_election_us(r);
}

/* Rule 7: who has forgotten tells peers nothing that it confirmed, and asks for nothing. */
static void abandon_barriers(struct paxos_replica *r, struct paxos_effects *fx)
{
	struct paxos_answer withdrawn = { .outcome = PAXOS_OUTCOME_WITHDRAWN };
	struct paxos_barrier *b;

	for (b = r->barriers.pool; r->barriers.count &&
	     b < r->barriers.pool + PAXOS_BARRIERS_MAX; b++) {
		if (!b->number)
			continue;
		if (fx->answers == PAXOS_ANSWERS_MAX)
			return;
		if (is_own(r, b))
			paxos_answer(fx, b->cookie, &withdrawn);
		free_barrier(r, b);
	}
}

void paxos_barrier_flush(struct paxos_replica *r, struct paxos_effects *fx)
{
	u32 left = r->barriers.count;
	struct paxos_barrier *b;
	bool need_heartbeat = false;

	if (r->forgotten || r->founder.displaced_by) {
		abandon_barriers(r, fx);
		return;
	}
	for (b = r->barriers.pool; left && b < r->barriers.pool + PAXOS_BARRIERS_MAX; b++) {
		if (!b->number)
			continue;
		left--;
		if (has_expired(r, b)) {
			free_barrier(r, b);
			continue;
		}
		assign_barrier(r, b);
		confirm_barrier(r, b);
		if (b->confirmed && !answer_barrier(r, b, fx))
			return;
		need_heartbeat |= b->number && b->assigned && b->round > r->heartbeat.number;
	}
	/* In mode basic nobody asks anybody. */
	if (r->barriers.count && !paxos_is_basic(r) && !paxos_leads(r))
		send_due_barriers(r, paxos_pending_next_hop(r), fx);
	if (need_heartbeat && paxos_leads(r) && !paxos_is_basic(r) &&
	    paxos_effects_fit(fx, PAXOS_SMALL_MESSAGE))
		paxos_heartbeat_send(r, fx);
}
