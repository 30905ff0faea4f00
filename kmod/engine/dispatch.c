// SPDX-License-Identifier: GPL-2.0
/*
 * From requests to events of the core, and from its answers to those of callers.
 *
 * The core hears of a trim when its slot is durable here and chores.c has made
 * the table at it: one trim after the other.
 */
#include <linux/kernel.h>

#include "../disk/journal.h"
#include "../disk/log.h"
#include "../group.h"
#include "diskwork.h"
#include "dispatch.h"
#include "outcome.h"
#include "step.h"

/* The core never had it, or has nothing more to say about it. */
static void finish_early(struct paxos_group *group, struct paxos_request *request,
			 enum paxos_outcome outcome, u8 why)
{
	struct paxos_answer answer = { .outcome = outcome, .why = why };

	paxos_outcome_finish(group, request, &answer);
}

/* Its time is over, and the core never had it. */
static void expire_waiting(struct paxos_group *group, struct paxos_request *request)
{
	struct paxos_answer answer = { .outcome = PAXOS_OUTCOME_WITHDRAWN };
	u64 missing = paxos_diskwork_missing_slot(&group->diskwork);

	if (request->kind == PAXOS_KIND_TRIM && missing && missing <= request->through) {
		answer.why = PAXOS_WHY_DAMAGED;
		answer.slot = missing;
		request->checkpoint = paxos_diskwork_checkpoint(&group->diskwork);
	}
	paxos_outcome_finish(group, request, &answer);
}

/*
 * Callers whose time is over: the core says what became of their requests.
 * With a failed journal nobody's wait makes sense any more.
 */
void paxos_dispatch_due(struct paxos_group *group)
{
	u64 until_us = group->failed ? U64_MAX - 1 : group->now_us;
	struct paxos_request *request;
	struct paxos_event event;

	while ((request = paxos_queue_due(&group->queue, until_us))) {
		if (!paxos_request_given(request)) {
			expire_waiting(group, request);
			continue;
		}
		event = (struct paxos_event) {
			.type = PAXOS_EVENT_CANCEL,
			.cookie = request->cookie,
		};
		/* The core may answer at once, or when it knows (rule 11). */
		if (!paxos_step_event(group, &event))
			return;
		request = paxos_queue_find(&group->queue, event.cookie);
		if (!request)
			continue;
		if (request->kind == PAXOS_KIND_PROPOSE)
			paxos_queue_given_up(&group->queue, request);
		else
			finish_early(group, request, PAXOS_OUTCOME_UNKNOWN, PAXOS_WHY_NONE);
	}
}

/* Nothing that waits was ever seen by the core, and nothing will be. */
void paxos_dispatch_refuse(struct paxos_group *group)
{
	struct paxos_request *request, *next;

	list_for_each_entry_safe(request, next, &group->queue.commands, list)
		finish_early(group, request, PAXOS_OUTCOME_WITHDRAWN, PAXOS_WHY_NONE);
	while ((request = paxos_queue_waiting(&group->queue)))
		finish_early(group, request, PAXOS_OUTCOME_WITHDRAWN, PAXOS_WHY_NONE);
}

/* What the core is told of @request; @table: of a trim. */
static __always_inline struct paxos_event request_event(const struct paxos_request *request,
							const struct paxos_table *table)
{
	struct paxos_event event = { .cookie = request->cookie };

	switch (table ? PAXOS_KIND_TRIM : request->kind) {
	case PAXOS_KIND_PROPOSE:
		event.type = PAXOS_EVENT_PROPOSE;
		event.value = (struct paxos_value) {
			.buf = request->value,
			.data = request->data,
			.length = request->length,
		};
		event.client = request->client;
		event.sequence = request->sequence;
		event.epoch = request->epoch;
		break;
	case PAXOS_KIND_BARRIER:
		event.type = PAXOS_EVENT_BARRIER;
		break;
	case PAXOS_KIND_TRANSFER:
		event.type = PAXOS_EVENT_TRANSFER;
		event.node = request->node;
		break;
	case PAXOS_KIND_MEMBER:
		event.type = PAXOS_EVENT_MEMBER;
		event.change = request->change;
		event.change.room = request->value;
		event.change.data = request->value->data;
		break;
	case PAXOS_KIND_TRIM:
		event.type = PAXOS_EVENT_TRIM;
		event.table = table;
		break;
	case PAXOS_KIND_INSTALLED:
		event.type = PAXOS_EVENT_INSTALLED;
		event.slot = request->through;
		break;
	case PAXOS_KIND_FINALIZE:
		event.type = PAXOS_EVENT_FINALIZE;
		break;
	case PAXOS_KIND_CLAIM_SET:
	case PAXOS_KIND_CLAIM_DEL:
		/* Handled by log_claims.c. */
		WARN_ON_ONCE(1);
		break;
	}
	return event;
}

/* Bring @request to the core; false: no room, it waits on. */
static bool step_request(struct paxos_group *group, struct paxos_request *request,
			 const struct paxos_table *table)
{
	struct paxos_event event = request_event(request, table);

	paxos_queue_given(&group->queue, request);
	if (paxos_step_event(group, &event))
		return true;
	paxos_queue_refused(&group->queue, request);
	return false;
}

static void refuse_trim(struct paxos_group *group, struct paxos_request *request, u8 why)
{
	struct paxos_answer answer = {
		.outcome = PAXOS_OUTCOME_REFUSED,
		.why = why,
		.slot = group->published.view.durable,
	};

	paxos_outcome_finish(group, request, &answer);
}

/*
 * What is chosen is durable before long; but in a journal that is low nothing more is,
 * and each trim must make room for the next.  Why @request cannot be; 0: it can, later
 * if *@wait.
 */
static u8 check_trim(struct paxos_group *group, const struct paxos_request *request, bool *wait)
{
	*wait = request->through > group->published.view.durable ||
		/* The last one is durable, but has not made its room yet. */
		paxos_replica_base(group->replica)->slot > paxos_journal_trimmed(group->journal);
	if (!paxos_journal_low(group->journal))
		return 0;
	if (request->through > group->published.view.durable)
		return PAXOS_WHY_NOT_CHOSEN;
	if (!*wait && !paxos_journal_worth(group->journal, request->through,
					   request->through == group->published.view.durable))
		return PAXOS_WHY_TOO_LITTLE;
	return 0;
}

/* It is done here, or is about to be: now the others. */
static void trim_peers(struct paxos_group *group, const struct paxos_request *request)
{
	if (request->all)
		paxos_replica_trim_all(group->replica, request->through, group->now_us);
}

/* Bring a trim as far as it goes now; false: it waits on. */
static bool dispatch_trim(struct paxos_group *group, struct paxos_request *request)
{
	struct paxos_answer answer = {
		.outcome = PAXOS_OUTCOME_CHOSEN,
		.slot = paxos_replica_base(group->replica)->slot,
	};
	const struct paxos_table *table;
	bool wait;
	u8 why;

	if (request->through <= answer.slot) {
		trim_peers(group, request);
		paxos_outcome_finish(group, request, &answer);
		return true;
	}
	why = request->through > paxos_log_delivered(group->log) ?
	      PAXOS_WHY_NOT_CHOSEN : check_trim(group, request, &wait);
	if (why) {
		refuse_trim(group, request, why);
		return true;
	}
	if (wait)
		return false;
	/* An automatic trim does not wait for a repair: it is retried with a later slot. */
	table = paxos_diskwork_table(group, request->through, request != &group->retain.request);
	if (IS_ERR(table)) {
		paxos_queue_finish(&group->queue, request, PTR_ERR(table));
		return true;
	}
	if (!table || !step_request(group, request, table))
		return false;
	trim_peers(group, request);
	paxos_diskwork_table_done(group);
	return true;
}

/* Does the snapshot cover a corrupt slot, and only slots that were delivered here? */
static bool replaces_corrupt_slot(struct paxos_group *group, const struct paxos_request *request)
{
	u64 first;

	return request->through <= paxos_log_delivered(group->log) &&
	       paxos_replica_damaged(group->replica, &first) && first <= request->through;
}

/*
 * The core fetches a snapshot's table from a peer.  There may be no peer, so a snapshot that
 * only replaces corrupt slots is handled as a trim if the table can be built here.
 * *@builder_free: no earlier request waits for chores.c, which builds one table at a time.
 */
static void dispatch_installed(struct paxos_group *group, struct paxos_request *request,
			       bool *builder_free)
{
	const struct paxos_table *table;
	bool wait;

	/* The core installs one snapshot at a time, and the application's has priority. */
	if (request != &group->retain.request && paxos_retain_cancel(group, 0))
		return;
	if (!*builder_free || !replaces_corrupt_slot(group, request) ||
	    check_trim(group, request, &wait)) {
		step_request(group, request, NULL);
		return;
	}
	table = wait ? NULL : paxos_diskwork_table(group, request->through, false);
	if (IS_ERR(table))
		step_request(group, request, NULL);
	else if (table && step_request(group, request, table))
		paxos_diskwork_table_done(group);
	else
		*builder_free = false;
}

static void dispatch_commands(struct paxos_group *group)
{
	bool barriers = true, trims = true, claims = true, others = true;
	struct paxos_request *request, *next;

	/* Those that wait long, for a disk or a quorum, hold up their own kind only. */
	list_for_each_entry_safe(request, next, &group->queue.commands, list) {
		switch (request->kind) {
		case PAXOS_KIND_TRIM:
			trims = trims && dispatch_trim(group, request);
			break;
		case PAXOS_KIND_INSTALLED:
			dispatch_installed(group, request, &trims);
			break;
		case PAXOS_KIND_CLAIM_SET:
		case PAXOS_KIND_CLAIM_DEL:
			claims = claims && paxos_claims_change(group, request);
			break;
		case PAXOS_KIND_BARRIER:
			barriers = barriers && step_request(group, request, NULL);
			break;
		default:
			others = others && step_request(group, request, NULL);
			break;
		}
	}
}

/* Rule 8: the wait here counts against the life of a proposal (core/format/clients.c). */
static void stamp_waiting(struct paxos_group *group)
{
	const struct paxos_table *table = paxos_replica_table(group->replica);
	struct paxos_request *request;

	list_for_each_entry_reverse(request, &group->queue.waiting, list) {
		if (request->epoch)
			return;
		request->epoch = paxos_clients_stamp(table, request->client, request->sequence);
	}
}

static noinline void dispatch_requests(struct paxos_group *group)
{
	struct paxos_request *request;

	if (group->failed)
		paxos_dispatch_refuse(group);
	dispatch_commands(group);
	while ((request = paxos_queue_waiting(&group->queue)))
		if (!step_request(group, request, NULL))
			break;
	if (request)
		stamp_waiting(group);
}

/* Bring what waits to the core, as far as it has room. */
void paxos_dispatch_take(struct paxos_group *group)
{
	if (!list_empty(&group->queue.waiting) || !list_empty(&group->queue.commands))
		dispatch_requests(group);
}
