// SPDX-License-Identifier: LGPL-2.1-only
/*
 * Exactly-once proposals.
 *
 * A proposal carries the random client id of a lane and one of its sequence numbers, so the kernel
 * delivers it at most once however often it is sent.  It is pending until its entry is delivered or
 * its deadline passes.  It is reported as refused only if no attempt can have left this host.
 *
 * The kernel remembers PAXOS_CLIENT_WINDOW sequence numbers of a client, so a wider window needs
 * several lanes.  A lane keeps its id while it is idle, because new ids evict other clients.
 */
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/random.h>

#include "../clock.h"
#include "state.h"

/* Iterates over the proposals of the enclosing function's session.  None may be released. */
#define for_each_proposal() \
	for (struct proposal *proposal = session->retry.first; proposal; proposal = proposal->next)

static int new_client(struct lane *lane)
{
	uint64_t client;

	if (getrandom(&client, sizeof(client), 0) != sizeof(client))
		return -errno;
	lane->client = client ?: 1;
	return 0;
}

int retry_open(struct session *session)
{
	window_reset(&session->retry.window);
	return new_client(session->retry.lane);
}

void retry_close(struct session *session)
{
	session_forget(session, 0, UINT64_MAX);
	free(session->retry.spare);
}

static unsigned int bit_of(uint64_t sequence)
{
	return 1u << sequence % PAXOS_CLIENT_WINDOW;
}

static void release(struct session *session, struct proposal *proposal)
{
	struct retry *retry = &session->retry;
	struct proposal **at = &retry->first, *previous = NULL;

	for (; *at != proposal; at = &previous->next)
		previous = *at;
	*at = proposal->next;
	if (retry->last == proposal)
		retry->last = previous;
	if (retry->round == proposal->number)
		retry->round = 0;
	retry->count--;
	retry->partial -= !proposal->full;
	proposal->lane->pending &= ~bit_of(proposal->sequence);
	free(proposal->value);
	if (retry->spare)
		free(proposal);
	else
		retry->spare = proposal;
}

/*
 * A proposal beyond the first lane's worth may wait in the kernel instead of the outbox.  As it
 * would there, its timeout restarts on progress, until a whole window has overtaken it.
 */
static void restart_timeouts(struct session *session, uint64_t delivered, uint64_t now)
{
	for_each_proposal()
		if (proposal->ahead >= PAXOS_CLIENT_WINDOW &&
		    delivered < proposal->number + PAXOS_INFLIGHT_MAX &&
		    proposal->deadline_us < now + proposal->timeout_us) {
			proposal->deadline_us = now + proposal->timeout_us;
			proposal->extended = true;
		}
}

static void release_delivered(struct session *session, struct proposal *proposal)
{
	struct retry *retry = &session->retry;
	uint64_t now = now_us(), latency_us = now - proposal->proposed_us;

	if (!proposal->ahead && proposal->number == retry->newest)
		window_lone(&retry->window, now, latency_us);
	else if (proposal->number == retry->round)
		window_round(&retry->window, now, latency_us, proposal->ahead + 1);
	restart_timeouts(session, proposal->number, now);
	release(session, proposal);
}

static void give_up(struct session *session, struct proposal *proposal)
{
	const struct proposal ended = *proposal;
	const char *why = ended.why[0] ? ended.why : "timed out";
	bool unknown = ended.doubtful || ended.ticket || ended.slot;

	release(session, proposal);
	window_reset(&session->retry.window);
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
		.sequence = proposal->sequence,
	};
	int error;

	if (now >= proposal->deadline_us)
		return;
	left_ms = (proposal->deadline_us - now + 999) / 1000;
	request.timeout_ms = left_ms < PAXOS_TIMEOUT_MAX_MS ? left_ms : PAXOS_TIMEOUT_MAX_MS;
	proposal->guarded = guard;
	proposal->extended = false;
	error = link_propose(session->link, &request, guard, &proposal->ticket);
	if (error)
		note_failure(proposal, error, link_error(session->link, error));
}

static bool is_due(const struct session *session, const struct proposal *proposal)
{
	return session->follow.active && !proposal->ticket && !proposal->slot &&
	       !proposal->delayed && !proposal->held;
}

void retry_send(struct session *session)
{
	for_each_proposal() {
		if (!is_due(session, proposal))
			continue;
		/* Without the kernel's guard, a retry could reach a different log. */
		if (proposal->doubtful && !session_guard(session) && session_check(session))
			return;
		attempt(session, proposal);
	}
}

static struct proposal *find_expired(struct session *session, uint64_t now)
{
	for_each_proposal()
		if (now >= proposal->deadline_us + (proposal->ticket ? ANSWER_LOST_US : 0))
			return proposal;
	return NULL;
}

void retry_tick(struct session *session, uint64_t now)
{
	struct retry *retry = &session->retry;
	struct proposal *expired;

	/* A window that is too wide never fills, and has to be measured all the same. */
	if (retry->window.lanes > 1 && retry->count > PAXOS_CLIENT_WINDOW && !retry->round)
		retry->round = retry->last->number;
	for_each_proposal() {
		proposal->delayed = false;
		/* A host that is catching up will reach the slot. */
		if (proposal->slot && session->follow.advanced &&
		    proposal->deadline_us < now + ANSWER_LOST_US)
			proposal->deadline_us = now + ANSWER_LOST_US;
	}
	/* The event may release other proposals, so each search starts from the first. */
	while ((expired = find_expired(session, now)))
		give_up(session, expired);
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
	if (proposal->client == proposal->lane->client && new_client(proposal->lane))
		return;
	proposal->client = proposal->lane->client;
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
		       session->options.patient ||
		       (result->error == ENOSPC ? session->expects_space : proposal->extended));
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
	for_each_proposal()
		if (proposal->held || proposal->slot)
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
	for_each_proposal() {
		void *value = proposal->value;

		/* Only the guard proves that the slot belongs to the log that is being followed. */
		if (proposal->slot != slot || !proposal->guarded)
			continue;
		*size = proposal->size;
		proposal->value = NULL;
		release_delivered(session, proposal);
		return value;
	}
	return NULL;
}

/* The first lane whose next sequence number leaves its pending ones in the kernel's window. */
static struct lane *free_lane(struct retry *retry)
{
	if (retry->count >= retry->window.lanes * PAXOS_CLIENT_WINDOW)
		return NULL;
	for (struct lane *lane = retry->lane; lane < retry->lane + retry->window.lanes; lane++)
		if (!(lane->pending & bit_of(lane->sequence + 1)))
			return lane;
	return NULL;
}

bool session_make_room(struct session *session, bool full)
{
	struct retry *retry = &session->retry;
	struct lane *lane;

	if ((retry->window.probing && retry->count) ||
	    (!full && retry->partial == PAXOS_CLIENT_WINDOW))
		return false;
	lane = free_lane(retry);
	if (!lane) {
		if (full && !retry->round)
			retry->round = retry->last->number;
		return false;
	}
	if (!retry->spare)
		retry->spare = malloc(sizeof(*retry->spare));
	return retry->spare && (lane->client || !new_client(lane));
}

void session_propose(struct session *session, uint64_t number, void *value, size_t size, bool full,
		     uint64_t deadline_us)
{
	struct retry *retry = &session->retry;
	struct proposal *proposal = retry->spare;
	struct lane *lane = free_lane(retry);
	uint64_t now = now_us();

	*proposal = (struct proposal){
		.number = number,
		.lane = lane,
		.client = lane->client,
		.sequence = ++lane->sequence,
		.value = value,
		.size = size,
		.proposed_us = now,
		.deadline_us = deadline_us,
		.timeout_us = deadline_us > now ? deadline_us - now : 0,
		.ahead = retry->count,
		.full = full,
	};
	lane->pending |= bit_of(proposal->sequence);
	*(retry->last ? &retry->last->next : &retry->first) = proposal;
	retry->last = proposal;
	retry->spare = NULL;
	retry->newest = number;
	retry->count++;
	retry->partial += !full;
	if (is_due(session, proposal))
		attempt(session, proposal);
}

void session_postpone(struct session *session, uint64_t us, uint64_t limit_us)
{
	for_each_proposal()
		proposal->deadline_us = postponed(proposal->deadline_us, us, limit_us);
}

static struct proposal *find_between(struct session *session, uint64_t from, uint64_t to)
{
	for_each_proposal()
		if (proposal->number >= from)
			return proposal->number <= to ? proposal : NULL;
	return NULL;
}

void session_delivered(struct session *session, uint64_t number)
{
	struct proposal *proposal = find_between(session, number, number);

	if (proposal)
		release_delivered(session, proposal);
}

void session_forget(struct session *session, uint64_t from, uint64_t to)
{
	struct proposal *proposal;

	while ((proposal = find_between(session, from, to)))
		release(session, proposal);
}
