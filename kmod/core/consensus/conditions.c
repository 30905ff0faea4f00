// SPDX-License-Identifier: GPL-2.0
/*
 * Conditional proposals that have not been issued (rule 15).  They wait here instead of in
 * pending.c, so that they delay no other value.
 *
 * A proposal is issued only while it names the last value that this node knows, and only if the
 * node has no other attempt in flight for that slot.  The others are refused without a slot.  This
 * node may lag, so each refusal first waits until the node has delivered the slot of a barrier that
 * began after the proposal arrived.  The reported last value was then current at some time during
 * the call.  One barrier serves all proposals that were waiting when it began.
 *
 * This file owns @r->conditions, to which pending.c appends.  leader/barrier.c runs its barriers.
 */
#include "../state/state.h"

/* Remove the elements whose type was cleared.  The others keep their order. */
static void close_gaps(struct paxos_conditions *c)
{
	u32 informed = 0, covered = 0, kept = 0, i;

	for (i = 0; i < c->count; i++) {
		if (!c->waiting[i].type)
			continue;
		c->waiting[kept++] = c->waiting[i];
		informed += i < c->informed;
		covered += i < c->covered;
	}
	c->count = kept;
	c->informed = informed;
	c->covered = covered;
	c->next = 0;
}

/* Withdraw the proposal @cookie.  Returns false if it does not wait here. */
bool paxos_conditions_cancel(struct paxos_replica *r, u64 cookie, struct paxos_effects *fx)
{
	struct paxos_conditions *c = &r->conditions;
	struct paxos_waiting *w;

	for (w = c->waiting; w < c->waiting + c->count; w++) {
		if (w->cookie != cookie)
			continue;
		paxos_answer_unsent(fx, w, PAXOS_OUTCOME_WITHDRAWN);
		paxos_pending_drop(r, w);
		close_gaps(c);
		return true;
	}
	return false;
}

/* ---- attempts ---- */

/* pending.c has issued the proposal @r->conditions.next, and taken over its value. */
void paxos_conditions_issued(struct paxos_replica *r)
{
	struct paxos_conditions *c = &r->conditions;
	struct paxos_waiting *w = &c->waiting[c->next - 1];

	c->attempt = w->condition;
	c->attempts++;
	w->type = 0;
	close_gaps(c);
}

/* The outstanding proposal @o is being released. */
void paxos_conditions_released(struct paxos_replica *r, const struct paxos_outstanding *o)
{
	r->conditions.attempts--;
	if (r->conditions.attempt == o->entry.condition)
		r->conditions.attempt = 0;
}

/*
 * An entry with the client id and the condition of @o has lost.  It may belong to an earlier call,
 * and its slot may be old, so the answer to @o needs a barrier too.
 */
void paxos_conditions_lost(struct paxos_replica *r, const struct paxos_outstanding *o)
{
	r->conditions.waiting[r->conditions.count++] = (struct paxos_waiting) {
		.value = o->entry.value,
		.cookie = o->cookie,
		.client = o->entry.id.incarnation,
		.sequence = o->entry.id.sequence,
		.epoch = o->epoch,
		.type = PAXOS_ENTRY_VALUE,
		.condition = o->entry.condition,
	};
	paxos_buf_get(o->entry.value.buf);
	r->pending.waiting_bytes += o->entry.value.length;
}

/* ---- barriers ---- */

bool paxos_conditions_want_barrier(const struct paxos_replica *r)
{
	const struct paxos_conditions *c = &r->conditions;

	return c->informed == c->covered && c->covered < c->count;
}

void paxos_conditions_barrier_begins(struct paxos_replica *r, u64 number)
{
	r->conditions.covered = r->conditions.count;
	r->conditions.barrier = number;
	r->conditions.barrier_slot = PAXOS_SLOT_LIMIT;
}

/* Does any proposal still wait for the barrier @number? */
bool paxos_conditions_await(const struct paxos_replica *r, u64 number)
{
	return r->conditions.barrier == number && r->conditions.informed < r->conditions.covered;
}

/* The log's format is unknown until slot 1 is delivered. */
void paxos_conditions_barrier_ends(struct paxos_replica *r, u64 slot)
{
	r->conditions.barrier_slot = port_max(slot, 1ull);
}

/* ---- flush ---- */

static bool has_conditions(const struct paxos_replica *r)
{
	return r->table.log_format >= PAXOS_LOG_FORMAT_CHECKED;
}

static bool may_win(const struct paxos_replica *r, const struct paxos_waiting *w)
{
	return has_conditions(r) && w->condition == r->table.last_value + 1;
}

/* Answer @w and return true, unless it should wait.  @informed: its barrier's slot is delivered. */
static bool try_answer(struct paxos_replica *r, const struct paxos_waiting *w, bool informed,
		       struct paxos_effects *fx)
{
	struct paxos_answer old = { .outcome = PAXOS_OUTCOME_REFUSED,
				    .why = PAXOS_WHY_NOT_FINALIZED };

	if (!paxos_pending_allowed(r)) {
		paxos_answer_unsent(fx, w, PAXOS_OUTCOME_WITHDRAWN);
		return true;
	}
	if (!informed)
		return false;
	/* The retry of a winner gets the winner's slot. */
	if (w->client && paxos_answer_if_settled(r, w, fx))
		return true;
	if (!has_conditions(r))
		paxos_answer(fx, w->cookie, &old);
	else if (!may_win(r, w))
		paxos_answer_lost(r, fx, w->cookie, w->client, w->condition);
	else if (w->condition != r->conditions.attempt && paxos_pending_lacks_space(r, fx))
		paxos_pending_refuse_full(r, w, fx);
	else
		return false;
	return true;
}

/* Answer the proposals that need no slot, and choose the one to issue.  Called after deliveries. */
void paxos_conditions_flush(struct paxos_replica *r, struct paxos_effects *fx)
{
	struct paxos_conditions *c = &r->conditions;
	bool answered = false;
	u32 i;

	if (r->delivered >= c->barrier_slot)
		c->informed = c->covered;
	for (i = 0; i < c->count && fx->answers < PAXOS_ANSWERS_MAX; i++) {
		if (!try_answer(r, &c->waiting[i], i < c->informed, fx))
			continue;
		paxos_pending_drop(r, &c->waiting[i]);
		answered = true;
	}
	if (answered)
		close_gaps(c);
	c->next = 0;
	if (c->attempt == r->table.last_value + 1 || paxos_pending_lacks_space(r, fx))
		return;
	for (i = 0; i < c->count && !c->next; i++)
		c->next = may_win(r, &c->waiting[i]) ? i + 1 : 0;
}
