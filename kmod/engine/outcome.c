// SPDX-License-Identifier: GPL-2.0
/*
 * Outcome: finishes requests, and translates the core's answers into error codes and messages.
 * include/uapi/linux/paxos.h lists the errors of each command.
 *
 * Requests are finished under the engine lock.  paxos_outcome_text() reads only the request, and
 * needs no lock.
 */
#include <linux/errno.h>
#include <linux/kernel.h>
#include <linux/ktime.h>

#include "../../include/uapi/linux/paxos.h"
#include "../group.h"
#include "../trace.h"
#include "outcome.h"

/* Why a request could not reach a majority in time.  These continue enum paxos_why. */
enum delay {
	DELAY_UNKNOWN = 0x80,
	DELAY_NO_QUORUM,
	DELAY_INACTIVE,
	DELAY_NO_LEADER,
	DELAY_BUSY,
};

/* A log that has not advanced for this many election timeouts is stalled, and not busy. */
#define BUSY_ELECTIONS	3u

/* The error code for a command that was refused for the reason @why (enum paxos_why). */
static int why_error(enum paxos_kind kind, u8 why)
{
	switch (why) {
	case PAXOS_WHY_NOT_MEMBER:
		return kind == PAXOS_KIND_MEMBER ? -ENOENT : -EINVAL;
	case PAXOS_WHY_IS_MEMBER:
		return -EEXIST;
	case PAXOS_WHY_USED_ID:
		return -EKEYREJECTED;
	case PAXOS_WHY_BEHIND:
		return -EAGAIN;
	case PAXOS_WHY_NO_ANSWER:
	case PAXOS_WHY_NO_PEER:
	case PAXOS_WHY_NO_LEADER:
		return -EHOSTUNREACH;
	case PAXOS_WHY_OLDER:
		return -EPROTONOSUPPORT;
	case PAXOS_WHY_MAJORITY:
		return -EPERM;
	case PAXOS_WHY_BUSY:
		return -EBUSY;
	case PAXOS_WHY_OVERTAKEN:
	case PAXOS_WHY_TRIMMED:
	case PAXOS_WHY_SUPERSEDED:
	case PAXOS_WHY_UNCERTAIN:
		return -ESTALE;
	case PAXOS_WHY_NOT_CHOSEN:
		return -ERANGE;
	case PAXOS_WHY_TOO_LITTLE:
		return -ENOSPC;
	case PAXOS_WHY_DAMAGED:
		return -EUCLEAN;
	case PAXOS_WHY_NOT_FINALIZED:
		return -EOPNOTSUPP;
	case PAXOS_WHY_GAP:
		return -ECANCELED;
	case PAXOS_WHY_EARLY:
		return -ENOLINK;
	case PAXOS_WHY_DELIVERED:
		return -EALREADY;
	case PAXOS_WHY_DIFFERENT:
		return -EEXIST;
	case PAXOS_WHY_LOST:
		return -EBADSLT;
	default:
		return -EINVAL;
	}
}

static int withdrawn_error(enum paxos_kind kind, bool failed)
{
	/* These need no quorum, so the cause must be on this node. */
	if (kind == PAXOS_KIND_TRIM || kind == PAXOS_KIND_CLAIM_SET ||
	    kind == PAXOS_KIND_CLAIM_DEL || (kind == PAXOS_KIND_INSTALLED && failed))
		return failed ? -EIO : -ETIMEDOUT;
	return -EHOSTUNREACH;
}

/* Returns 0 or -errno.  @failed is true if this node's journal or its start has failed. */
static int outcome_error(enum paxos_kind kind, enum paxos_outcome outcome, u8 why, bool failed)
{
	switch (outcome) {
	case PAXOS_OUTCOME_CHOSEN:
		return 0;
	case PAXOS_OUTCOME_WITHDRAWN:
		return why ? why_error(kind, why) : withdrawn_error(kind, failed);
	case PAXOS_OUTCOME_FULL:
		return -ENOSPC;
	case PAXOS_OUTCOME_STALE:
		return why ? why_error(kind, why) : -ESTALE;
	case PAXOS_OUTCOME_REFUSED:
		return why_error(kind, why);
	case PAXOS_OUTCOME_UNKNOWN:
		break;
	}
	/* A barrier changes nothing, so its outcome is never unknown. */
	if (kind == PAXOS_KIND_BARRIER)
		return -EHOSTUNREACH;
	return failed ? -EIO : -ETIMEDOUT;
}

/* Did @request have to wait for other values? */
static bool has_backlog(const struct paxos_group *group, const struct paxos_request *request)
{
	u32 proposals = group->queue.proposals.count + group->queue.proposals_given;

	/* A barrier needs no slot, so a single undecided value does not explain its delay. */
	if (request->kind == PAXOS_KIND_BARRIER)
		return proposals > 1;
	return group->published.view.open || proposals > (request->kind == PAXOS_KIND_PROPOSE);
}

static noinline enum delay find_delay(const struct paxos_group *group,
				      const struct paxos_request *request, u64 now_us)
{
	const struct paxos_view *view = &group->published.view;
	bool backlog = has_backlog(group, request);
	u64 busy_us = (u64)BUSY_ELECTIONS * group->election_ms * USEC_PER_MSEC;

	if (view->state == PAXOS_STATE_NO_QUORUM)
		return DELAY_NO_QUORUM;
	if (view->state != PAXOS_STATE_OK || group->failed)
		return DELAY_INACTIVE;
	if (!view->leader && group->mode != PAXOS_MODE_BASIC)
		return DELAY_NO_LEADER;
	return backlog && now_us < group->advance.log_us + busy_us ? DELAY_BUSY : DELAY_UNKNOWN;
}

static __always_inline void count_proposal(struct paxos_group *group,
					   const struct paxos_request *request,
					   const struct paxos_answer *answer, int error, u64 now_us)
{
	static const enum paxos_stats_attr which[] = {
		[PAXOS_OUTCOME_CHOSEN] = PAXOS_STATS_A_CHOSEN,
		[PAXOS_OUTCOME_UNKNOWN] = PAXOS_STATS_A_UNKNOWN,
		[PAXOS_OUTCOME_WITHDRAWN] = PAXOS_STATS_A_WITHDRAWN,
		[PAXOS_OUTCOME_FULL] = PAXOS_STATS_A_FULL,
		[PAXOS_OUTCOME_STALE] = PAXOS_STATS_A_STALE,
		[PAXOS_OUTCOME_REFUSED] = PAXOS_STATS_A_WITHDRAWN,
	};
	u64 took_us = now_us - request->queued_us;

	trace_paxos_answered(group->name, group->node, answer->slot, took_us, error);
	if (WARN_ON_ONCE(answer->outcome >= ARRAY_SIZE(which)))
		return;
	paxos_stats_add(&group->stats, which[answer->outcome], 1);
	if (answer->outcome == PAXOS_OUTCOME_CHOSEN)
		paxos_histogram_add(&group->stats.now.commit, took_us);
}

/* Is @why a verdict of the log on a proposal?  Such a failure shows that the group works. */
static bool is_verdict(u8 why)
{
	return why == PAXOS_WHY_DELIVERED || why == PAXOS_WHY_DIFFERENT || why == PAXOS_WHY_LOST ||
	       why == PAXOS_WHY_UNCERTAIN;
}

/* @now_us is a fresh reading of the clock, because the run may have begun long ago. */
static __always_inline void finish_at(struct paxos_group *group, struct paxos_request *request,
				      const struct paxos_answer *answer, u64 now_us)
{
	static const struct paxos_answer unknown = { .outcome = PAXOS_OUTCOME_UNKNOWN };
	bool fails = group->failed || group->phase == PAXOS_PHASE_STOPPED;
	int error;

	/* Rule 11: the VM that kept running after the snapshot may have sent the request. */
	if (answer->outcome != PAXOS_OUTCOME_CHOSEN && paxos_resumed(&group->resume)) {
		answer = &unknown;
		fails = true;
	}
	/* Another attempt with the same client and sequence may still be chosen. */
	if (answer->outcome == PAXOS_OUTCOME_WITHDRAWN && request->kind == PAXOS_KIND_PROPOSE &&
	    request->client)
		answer = &unknown;
	error = outcome_error(request->kind, answer->outcome, answer->why, fails);
	if (request->kind == PAXOS_KIND_PROPOSE) {
		count_proposal(group, request, answer, error, now_us);
		paxos_progress_note(&group->advance.proposals, request->queued_us, now_us,
				    error && is_verdict(answer->why) ? 0 : error);
	} else if (request->kind == PAXOS_KIND_BARRIER) {
		request->last_value = answer->last_value;
		paxos_stats_add(&group->stats, PAXOS_STATS_A_BARRIERS, !error);
		paxos_progress_note(&group->advance.barriers, request->queued_us, now_us, error);
	}
	request->why = answer->why;
	if (error == -EHOSTUNREACH && !answer->why)
		request->why = find_delay(group, request, now_us);
	request->slot = answer->slot;
	request->ballot = answer->ballot;
	paxos_queue_finish(&group->queue, request, error);
}

/* Store the result of @request, count it, and move it to the queue's list of finished requests. */
void paxos_outcome_finish(struct paxos_group *group, struct paxos_request *request,
			  const struct paxos_answer *answer)
{
	finish_at(group, request, answer, ktime_to_us(ktime_get()));
}

/* Finish the requests that @count answers are for, except those that have timed out already. */
void paxos_outcome_answers(struct paxos_group *group, const struct paxos_answer *answer, u32 count)
{
	u64 now_us = ktime_to_us(ktime_get());
	u16 window = paxos_replica_pipeline(group->replica);
	struct paxos_request *request;

	for (; count; count--, answer++) {
		request = paxos_queue_find(&group->queue, answer->cookie);
		if (!request)
			continue;
		if (request->kind == PAXOS_KIND_PROPOSE)
			request->window = window;
		finish_at(group, request, answer, now_us);
	}
}

/* The node that a refusal is about. */
static u16 refused_node(const struct paxos_request *request)
{
	const struct paxos_change *change = &request->change;

	if (request->kind != PAXOS_KIND_MEMBER)
		return request->node;
	return change->op == PAXOS_MEMBER_REPLACE && request->why != PAXOS_WHY_NOT_VOTER ?
	       change->other : change->node;
}

__printf(2, 3)
static void set_text(char *text, const char *format, ...)
{
	va_list args;

	va_start(args, format);
	vscnprintf(text, PAXOS_MESSAGE_TEXT_MAX + 1, format, args);
	va_end(args);
}

/* The message for a command that has a reason in @request->why. */
static void why_text(const struct paxos_request *request, char *text)
{
	switch (request->why) {
	case PAXOS_WHY_NOT_MEMBER:
		set_text(text, "no such member: see paxosctl member list");
		break;
	case PAXOS_WHY_IS_MEMBER:
		set_text(text,
			 "node %u is already a member; to change its address, use member move",
			 refused_node(request));
		break;
	case PAXOS_WHY_NOT_VOTER:
		set_text(text, "node %u is not a voter", refused_node(request));
		break;
	case PAXOS_WHY_NEVER_LEADS:
		set_text(text, "node %u has leader = never; choose another voter",
			 refused_node(request));
		break;
	case PAXOS_WHY_IS_VOTER:
		set_text(text, "node %u is already a voter", refused_node(request));
		break;
	case PAXOS_WHY_USED_ID:
		set_text(text, "node id %u was used before; format the disk with a new id",
			 refused_node(request));
		break;
	case PAXOS_WHY_BEHIND:
		set_text(text,
			 "node %u has not caught up or cannot vote; see paxosctl status on that node",
			 refused_node(request));
		break;
	case PAXOS_WHY_NO_ANSWER:
		set_text(text,
			 "node %u does not respond; start it at that address, as paxosctl join does",
			 refused_node(request));
		break;
	case PAXOS_WHY_OLDER:
		set_text(text,
			 "node %u runs a module that is too old for this group; upgrade it first",
			 refused_node(request));
		break;
	case PAXOS_WHY_NOT_JOINING:
		set_text(text,
			 "node %u was formatted without --join; reformat that node with --join",
			 refused_node(request));
		break;
	case PAXOS_WHY_MAJORITY:
		set_text(text,
			 "no working majority or possible leader would remain; use --force to proceed");
		break;
	case PAXOS_WHY_BUSY:
		set_text(text, "another change is in progress; try again when it is complete");
		break;
	case PAXOS_WHY_OVERTAKEN:
		set_text(text, "another change came first; check paxosctl member list and retry");
		break;
	case PAXOS_WHY_TOO_MANY:
		set_text(text, "limit reached: at most %u nodes, %u voters and %u removed nodes",
			 PAXOS_NODES_MAX, PAXOS_VOTERS_MAX, PAXOS_REMOVED_MAX);
		break;
	case PAXOS_WHY_LAST_VOTER:
		set_text(text, "node %u is the last voter", refused_node(request));
		break;
	case PAXOS_WHY_NOT_CHOSEN:
		set_text(text, "slot %llu is not chosen and durable %s", request->through,
			 request->kind == PAXOS_KIND_TRIM ? "here yet" : "on any reachable peer");
		break;
	case PAXOS_WHY_TRIMMED:
		set_text(text, "trimmed at every peer: install a snapshot of slot %llu or later",
			 request->slot);
		break;
	case PAXOS_WHY_TOO_LITTLE:
		set_text(text, "the journal is full: trim more slots, at most through slot %llu",
			 request->slot);
		break;
	case PAXOS_WHY_DAMAGED:
		set_text(text, "a slot is corrupt; await repair, or trim through %llu or later",
			 request->checkpoint);
		break;
	case PAXOS_WHY_NO_PEER:
		set_text(text, "no reachable peer can serve slot %llu", request->through);
		break;
	case PAXOS_WHY_NO_LEADER:
		set_text(text, "no leader is known: see the reason in paxosctl status");
		break;
	case PAXOS_WHY_MODE:
		set_text(text, "there is no leader in mode basic");
		break;
	case PAXOS_WHY_SUPERSEDED:
		set_text(text,
			 "the sequence is too old or the client was evicted: outcome unknown");
		break;
	case PAXOS_WHY_NOT_FINALIZED:
		set_text(text, "%s: run paxosctl upgrade finalize",
			 request->ordered ? "order needs log format 5" :
					    "a condition needs log format 6");
		break;
	case PAXOS_WHY_DIFFERENT:
		set_text(text, "the client has used sequence %llu for another value",
			 request->sequence);
		break;
	case PAXOS_WHY_LOST:
		if (request->slot)
			set_text(text, "not appended: the last value is in slot %llu",
				 request->slot);
		else
			set_text(text, "not appended: the log has no value yet");
		break;
	case PAXOS_WHY_UNCERTAIN:
		set_text(text, "the condition failed, but another attempt may win or have won");
		break;
	case PAXOS_WHY_GAP:
		set_text(text,
			 "the stream's previous value was not sent, so this one is withdrawn");
		break;
	case PAXOS_WHY_EARLY:
		set_text(text, "the client's previous value is not in the log: outcome unknown");
		break;
	case PAXOS_WHY_DELIVERED:
		set_text(text, "already chosen; the client's newest sequence is %llu",
			 request->slot);
		break;
	default:
		set_text(text, "refused for reason %u; see paxosctl status", request->why);
		break;
	}
}

static void finalize_text(const struct paxos_request *request, char *text)
{
	if (request->why == PAXOS_WHY_OLDER)
		set_text(text, "node %llu runs an older module; upgrade it first", request->slot);
	else if (request->why == PAXOS_WHY_NO_ANSWER)
		set_text(text,
			 "node %llu is unreachable; start it or remove it first", request->slot);
	else if (request->why == PAXOS_WHY_NOT_MEMBER)
		set_text(text, "this node is not an active member; finalize on another node");
	else
		why_text(request, text);
}

static void delay_text(const struct paxos_request *request, char *text)
{
	const char *cause = "timed out", *effect = "nothing was changed";

	switch (request->why) {
	case DELAY_NO_QUORUM:
		cause = "no quorum";
		break;
	case DELAY_INACTIVE:
		cause = "this node is not active";
		break;
	case DELAY_NO_LEADER:
		cause = "no leader is known";
		break;
	case DELAY_BUSY:
		cause = "this node is busy";
		break;
	}
	if (request->kind == PAXOS_KIND_PROPOSE)
		effect = "the value was never sent and is withdrawn";
	else if (request->kind == PAXOS_KIND_BARRIER)
		effect = "no majority confirmed the barrier in time";
	set_text(text, "%s: %s", cause, effect);
}

/* The message for a command that failed with only an error code. */
static void error_text(const struct paxos_request *request, char *text)
{
	switch (-request->error) {
	case ETIMEDOUT:
		if (request->kind == PAXOS_KIND_TRANSFER)
			set_text(text,
				 "leadership was not transferred in time: see paxosctl leader");
		else if (request->kind == PAXOS_KIND_MEMBER)
			set_text(text, "outcome unknown: see paxosctl member list");
		else
			set_text(text, "timed out; the operation may still complete");
		break;
	case EIO:
		set_text(text, "this node has stopped: see paxosctl status and the kernel log");
		break;
	case ENOSPC:
		if (request->kind == PAXOS_KIND_CLAIM_SET)
			set_text(text, "this node already has %u claims; delete one first",
				 PAXOS_CLAIMS_MAX);
		else
			set_text(text, "the journal is full until the log is trimmed");
		break;
	case ENOMEM:
		set_text(text, "out of memory; nothing was changed, try again");
		break;
	case ESHUTDOWN:
		set_text(text, "the group was stopped on this node");
		break;
	default:
		set_text(text, "operation failed: error %d; see the kernel log", -request->error);
		break;
	}
}

/* The same for a proposal.  Its caller needs to know above all whether it can still be chosen. */
static void proposal_text(const struct paxos_request *request, char *text)
{
	const char *cause = "the proposal failed";

	switch (-request->error) {
	case ENOSPC:
		error_text(request, text);
		return;
	case ETIMEDOUT:
		cause = "timed out";
		break;
	case ESHUTDOWN:
		cause = "the group was stopped on this node";
		break;
	case EIO:
		cause = "this node is suspended";
		break;
	}
	set_text(text, "%s: the value may still be chosen", cause);
}

void paxos_outcome_text(const struct paxos_request *request, char *text)
{
	if (request->kind == PAXOS_KIND_CLAIM_DEL && request->error == -ENOENT)
		set_text(text, "no such claim: %s", request->claim);
	else if (request->why >= DELAY_UNKNOWN)
		delay_text(request, text);
	else if (request->kind == PAXOS_KIND_FINALIZE && request->why)
		finalize_text(request, text);
	else if (request->why)
		why_text(request, text);
	else if (request->kind == PAXOS_KIND_PROPOSE)
		proposal_text(request, text);
	else
		error_text(request, text);
}
