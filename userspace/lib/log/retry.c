// SPDX-License-Identifier: LGPL-2.1-only
/*
 * Exactly-once proposals.
 *
 * A proposal carries a random client id and its number as the sequence, so the kernel delivers it
 * at most once however often it is sent.  It is pending until its entry is delivered or its
 * deadline passes.  It is reported as refused only if no attempt can have left this host.
 */
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/random.h>

#include "../clock.h"
#include "state.h"

static struct proposal *window_end(struct session *session)
{
	return session->retry.proposal + PAXOS_CLIENT_WINDOW;
}

/* Iterates over the window of the enclosing function's session. */
#define for_each_proposal() \
	for (struct proposal *proposal = session->retry.proposal; proposal < window_end(session); \
	     proposal++)

int retry_open(struct session *session)
{
	uint64_t client;

	if (getrandom(&client, sizeof(client), 0) != sizeof(client))
		return -errno;
	session->retry.client = client ?: 1;
	return 0;
}

static void release(struct session *session, struct proposal *proposal)
{
	free(proposal->value);
	*proposal = (struct proposal){ 0 };
	session->retry.count--;
}

static void give_up(struct session *session, struct proposal *proposal)
{
	const struct proposal ended = *proposal;
	const char *why = ended.why[0] ? ended.why : "timed out";
	bool unknown = ended.doubtful || ended.ticket || ended.slot;

	release(session, proposal);
	session->options.events->failed(session->options.context, ended.number,
					unknown ? -ETIMEDOUT : ended.error ?: -EHOSTUNREACH, why);
}

static void note_failure(struct proposal *proposal, int error, const char *why)
{
	proposal->ticket = 0;
	proposal->delayed = true;
	proposal->error = error;
	snprintf(proposal->why, sizeof(proposal->why), "%s", why);
}

static void attempt(struct session *session, struct proposal *proposal)
{
	uint64_t now = now_us(), guard = session_guard(session), left_ms;
	struct ipc_proposal request = {
		.value = proposal->value,
		.length = proposal->size,
		.client = proposal->client,
		.sequence = proposal->number,
	};
	int error;

	if (now >= proposal->deadline_us)
		return;
	left_ms = (proposal->deadline_us - now + 999) / 1000;
	request.timeout_ms = left_ms < PAXOS_TIMEOUT_MAX_MS ? left_ms : PAXOS_TIMEOUT_MAX_MS;
	proposal->guarded = guard;
	error = link_propose(session->link, &request, guard, &proposal->ticket);
	if (error)
		note_failure(proposal, error, link_error(session->link, error));
}

static bool is_due(const struct session *session, const struct proposal *proposal)
{
	return proposal->number && session->follow.active && !proposal->ticket &&
	       !proposal->slot && !proposal->delayed && !proposal->held;
}

void retry_send(struct session *session)
{
	if (!session->retry.count)
		return;
	for_each_proposal() {
		if (!is_due(session, proposal))
			continue;
		/* Without the kernel's guard, a retry could reach a different log. */
		if (proposal->doubtful && !session_guard(session) && session_check(session))
			return;
		attempt(session, proposal);
	}
}

void retry_tick(struct session *session, uint64_t now)
{
	for_each_proposal() {
		uint64_t grace = proposal->ticket ? ANSWER_LOST_US : 0;

		proposal->delayed = false;
		/* A host that is catching up will reach the slot. */
		if (proposal->slot && session->follow.advanced &&
		    proposal->deadline_us < now + ANSWER_LOST_US)
			proposal->deadline_us = now + ANSWER_LOST_US;
		if (proposal->number && now >= proposal->deadline_us + grace)
			give_up(session, proposal);
	}
}

static struct proposal *find(struct session *session, uint32_t ticket)
{
	for_each_proposal()
		if (ticket && proposal->ticket == ticket)
			return proposal;
	return NULL;
}

/* The attempt certainly failed. */
static void refuse(struct session *session, struct proposal *proposal, int error, const char *why,
		   bool transient)
{
	note_failure(proposal, error, why);
	if (!proposal->doubtful && !transient)
		give_up(session, proposal);
}

/*
 * The kernel has forgotten this client, and rejects all of its attempts from now on.  If one was
 * chosen before, it is in the part of the log that this node has already delivered.  Otherwise a
 * new client can propose the value.
 */
static void evicted(struct session *session, struct proposal *proposal)
{
	if (proposal->client == session->retry.client && retry_open(session))
		return;
	proposal->client = session->retry.client;
	proposal->delayed = false;
	proposal->held = true;
	session->follow.unsure = true;
}

void retry_result(struct session *session, uint32_t ticket, const struct ipc_result *result)
{
	struct proposal *proposal = find(session, ticket);

	if (!proposal)
		return;
	if (!result->error) {
		proposal->ticket = 0;
		proposal->slot = result->slot;
		if (session->follow.end < result->slot)
			session->follow.end = result->slot;
		if (session->options.events->chosen)
			session->options.events->chosen(session->options.context, proposal->number,
							result->slot);
		return;
	}
	if (result->error == EHOSTUNREACH || result->error == ENOSPC) {
		refuse(session, proposal, -result->error, result_text(result),
		       session->options.patient);
		return;
	}
	note_failure(proposal, -result->error, result_text(result));
	proposal->doubtful = true;
	if (result->error == ESTALE)
		evicted(session, proposal);
	else if (now_us() >= proposal->deadline_us)
		give_up(session, proposal);
}

void retry_refused(struct session *session, uint32_t ticket, int error, const char *why)
{
	struct proposal *proposal = find(session, ticket);

	/* A program treats a queue that stays full like any other timeout without effect. */
	if (proposal)
		refuse(session, proposal, error == -ENOBUFS ? -EHOSTUNREACH : error, why,
		       error == -ENOBUFS || error == -ENOMEM || error == -EIDRM ||
		       (session->options.patient && error != -EPERM));
}

void retry_lost(struct session *session)
{
	for_each_proposal() {
		proposal->doubtful |= proposal->ticket || proposal->slot;
		proposal->held = proposal->doubtful;
		proposal->ticket = 0;
		proposal->slot = 0;
	}
	session->follow.unsure = true;
}

bool retry_needs_log(const struct session *session)
{
	for (unsigned int i = 0; i < PAXOS_CLIENT_WINDOW; i++)
		if (session->retry.proposal[i].held || session->retry.proposal[i].slot)
			return true;
	return false;
}

void retry_release(struct session *session)
{
	for_each_proposal()
		proposal->held = false;
}

void *retry_take(struct session *session, uint64_t slot, size_t *size)
{
	if (!session->retry.count)
		return NULL;
	for_each_proposal() {
		void *value = proposal->value;

		/* Only the guard proves that the slot belongs to the log that is being followed. */
		if (proposal->slot != slot || !proposal->guarded)
			continue;
		*size = proposal->size;
		proposal->value = NULL;
		release(session, proposal);
		return value;
	}
	return NULL;
}

bool session_has_room(const struct session *session, uint64_t number)
{
	for (unsigned int i = 0; session->retry.count && i < PAXOS_CLIENT_WINDOW; i++) {
		uint64_t pending = session->retry.proposal[i].number;

		if (pending && number >= pending + PAXOS_CLIENT_WINDOW)
			return false;
	}
	return true;
}

bool session_idle(const struct session *session)
{
	return !session->retry.count;
}

void session_propose(struct session *session, uint64_t number, void *value, size_t size,
		     uint64_t deadline_us)
{
	struct proposal *proposal = &session->retry.proposal[number % PAXOS_CLIENT_WINDOW];

	proposal->number = number;
	proposal->client = session->retry.client;
	proposal->value = value;
	proposal->size = size;
	proposal->deadline_us = deadline_us;
	session->retry.count++;
	if (is_due(session, proposal))
		attempt(session, proposal);
}

void session_postpone(struct session *session, uint64_t us, uint64_t limit_us)
{
	for_each_proposal()
		proposal->deadline_us = postponed(proposal->deadline_us, us, limit_us);
}

void session_forget(struct session *session, uint64_t from, uint64_t to)
{
	if (!session->retry.count)
		return;
	for_each_proposal()
		if (proposal->number && proposal->number >= from && proposal->number <= to)
			release(session, proposal);
}
