// SPDX-License-Identifier: GPL-2.0
/*
 * Answers: what the table says about a proposal that needs no further attempt (rules 11, 14, 15).
 *
 * This file has no state.  Its callers, pending.c and conditions.c, then release the proposal.
 */
#include "../state/state.h"

/*
 * Is @entry another value than the one in slot @first?  All values that end in their own CRC-32C
 * have the same checksum, so the bytes decide while they are in memory.  A leader usually delivers
 * the very buffer that it has proposed.
 */
static bool differs(const struct paxos_replica *r, const struct paxos_entry *entry, u64 first)
{
	const struct paxos_slot *at = paxos_slot_at(r, first);
	const struct paxos_value *value = &entry->value;

	if (!at || !at->chosen || at->faulty || r->table.log_format < PAXOS_LOG_FORMAT_CHECKED)
		return paxos_client_differs(&r->table, entry);
	return at->entry.value.length != value->length ||
	       (at->entry.value.data != value->data &&
		memcmp(at->entry.value.data, value->data, value->length));
}

/*
 * The id of @entry is used up.  A client's id was delivered in slot @first, and if that happened
 * just now, in @chosen.  If @first is 0, it is stale, unless it is ordered and a later one was
 * delivered.  For any other proposal, the table does not show whether it was delivered or
 * superseded, so the outcome is unknown.
 */
void paxos_answer_delivered(const struct paxos_replica *r, struct paxos_effects *fx, u64 cookie,
			    const struct paxos_entry *entry, u64 first,
			    const struct paxos_chosen *chosen)
{
	struct paxos_answer a = { .outcome = PAXOS_OUTCOME_STALE, .why = PAXOS_WHY_SUPERSEDED };
	u64 newest;

	if (!entry->id.client) {
		a = (struct paxos_answer) { .outcome = PAXOS_OUTCOME_UNKNOWN };
	} else if (differs(r, entry, first)) {
		a.outcome = PAXOS_OUTCOME_REFUSED;
		a.why = PAXOS_WHY_DIFFERENT;
		a.slot = first;
	} else if (first) {
		a = (struct paxos_answer) {
			.outcome = PAXOS_OUTCOME_CHOSEN,
			.slot = first,
			.ballot = chosen ? chosen->ballot : 0,
		};
	} else if (entry->ordered) {
		newest = paxos_client_newest(&r->table, entry->id.incarnation);
		if (newest >= PAXOS_CLIENT_WINDOW &&
		    entry->id.sequence <= newest - PAXOS_CLIENT_WINDOW) {
			a.why = PAXOS_WHY_DELIVERED;
			a.slot = newest;
			a.checksum = paxos_client_stream(&r->table, entry->id.incarnation);
		}
	}
	paxos_answer(fx, cookie, &a);
}

/* Answer the client's proposal @w and return true if it was delivered, or never can be. */
bool paxos_answer_if_settled(const struct paxos_replica *r, const struct paxos_waiting *w,
			     struct paxos_effects *fx)
{
	struct paxos_entry entry = {
		.id = { .client = true, .incarnation = w->client, .sequence = w->sequence },
		.value = w->value,
		.ordered = w->ordered,
	};
	u64 first = 0;

	/* A client's sequence number must be from 1 to PAXOS_SLOT_LIMIT. */
	if (w->sequence - 1 < PAXOS_SLOT_LIMIT &&
	    !paxos_table_delivered(&r->table, &entry.id, &first))
		return false;
	paxos_answer_delivered(r, fx, w->cookie, &entry, first, NULL);
	return true;
}

/* Answer a proposal that was never sent.  Another attempt by a client may still be chosen. */
void paxos_answer_unsent(struct paxos_effects *fx, const struct paxos_waiting *w,
			 enum paxos_outcome outcome)
{
	struct paxos_answer a = { .outcome = outcome };

	if (w->client && outcome == PAXOS_OUTCOME_WITHDRAWN)
		a.outcome = PAXOS_OUTCOME_UNKNOWN;
	paxos_answer(fx, w->cookie, &a);
}

/* @condition fails after the last slot that was applied.  @client: the proposal has a client id. */
void paxos_answer_lost(const struct paxos_replica *r, struct paxos_effects *fx, u64 cookie,
		       bool client, u64 condition)
{
	struct paxos_answer a = {
		.outcome = PAXOS_OUTCOME_REFUSED,
		.why = PAXOS_WHY_LOST,
		.slot = r->table.last_value,
	};
	u64 after = condition - 1;

	if (client && (after > r->table.slot || after < r->table.forgotten_through)) {
		a.outcome = PAXOS_OUTCOME_STALE;
		a.why = PAXOS_WHY_UNCERTAIN;
	}
	paxos_answer(fx, cookie, &a);
}
