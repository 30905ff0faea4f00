// SPDX-License-Identifier: LGPL-2.1-only
/* Queued requests, with the results that the uapi header and kmod/engine/outcome.c define. */
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "group.h"

#define PENDING			(-1)
#define CHECKPOINT_SLOTS	4

struct queued {
	struct queued *next;
	struct node *node;
	struct link *link;	/* NULL: nobody waits, but the request may still take effect */
	uint32_t ticket;
	uint64_t due_us, deadline_us;

	struct link_request command;
	char name[PAXOS_NAME_MAX + 1];

	struct ipc_proposal proposal;	/* with a value only if this is a proposal */
	bool admitted;
	uint64_t slot;		/* where this attempt was chosen */
	uint64_t first;		/* where the value is delivered; 0: unknown */
	unsigned char value[];
};

static struct queued *queue;

static struct queued *enqueue(struct node *node, struct link *link, uint32_t ticket,
			      uint32_t timeout_ms, size_t length)
{
	struct queued *request = malloc(sizeof(*request) + length), **at = &queue;

	model_expect(timeout_ms && timeout_ms <= PAXOS_TIMEOUT_MAX_MS);
	if (!request)
		return NULL;
	*request = (struct queued) {
		.node = node,
		.link = link,
		.ticket = ticket,
		.due_us = time_us + group.latency_us,
		.deadline_us = time_us + timeout_ms * MS,
	};
	if (chance(group.faults.slow))
		request->due_us += between(0, chance(100) ? 15 * SECOND : 100 * MS);
	while (*at)
		at = &(*at)->next;
	*at = request;
	return request;
}

int requests_propose(struct node *node, struct link *link, uint32_t ticket,
		     const struct ipc_proposal *proposal)
{
	struct queued *request = enqueue(node, link, ticket, proposal->timeout_ms,
					 proposal->length);

	model_expect(proposal->length && proposal->length <= PAXOS_VALUE_MAX);
	model_expect(proposal->client && proposal->sequence);
	if (!request)
		return -ENOMEM;
	if (group.faults.shuffle && chance(group.faults.shuffle))
		request->due_us += between(0, group.latency_us);
	request->due_us += group.slot_us;
	request->proposal = *proposal;
	request->proposal.value = memcpy(request->value, proposal->value, proposal->length);
	return 0;
}

int requests_command(struct node *node, struct link *link, uint32_t ticket,
		     const struct link_request *command)
{
	struct queued *request = enqueue(node, link, ticket, command->timeout_ms, 0);

	if (!request)
		return -ENOMEM;
	request->command = *command;
	group.trims += command->command == LINK_TRIM;
	if (command->command == LINK_BARRIER)
		request->command.slot = group.chosen;
	if (command->command == LINK_CLAIM)
		snprintf(request->name, sizeof(request->name), "%s", command->name);
	return 0;
}

static void answer(struct queued *request, int error, uint64_t slot)
{
	struct ipc_result result = {
		.cookie = request->proposal.cookie,
		.error = error,
		.slot = slot,
	};

	if (error && !request->proposal.value)
		snprintf(result.message, sizeof(result.message), "kernel: %s", strerror(error));
	if (request->link)
		link_post_result(request->link, request->ticket, &result);
	request->link = NULL;
}

/* Without memory for the slot, the request stays pending. */
static void choose(struct queued *request)
{
	const struct ipc_proposal *proposal = &request->proposal;

	if (clients_delivered(proposal->client, proposal->sequence, &request->first)) {
		if (!group_append(NULL, 0, 0, 0))
			return;
	} else {
		if (!group_append(proposal->value, proposal->length, proposal->client,
				  proposal->sequence))
			return;
		request->first = group.chosen;
	}
	request->slot = group.chosen;
	group.busy_us = group.slot_us ? time_us + group.slot_us : 0;
}

/* These return a positive errno, 0 or PENDING. */

static int run_proposal(struct queued *request, uint64_t *slot)
{
	const struct ipc_proposal *proposal = &request->proposal;
	struct node *node = request->node;

	if (!request->admitted) {
		if (!node_active(node))
			return PENDING;
		if (clients_delivered(proposal->client, proposal->sequence, slot) && *slot &&
		    *slot <= node->delivered)
			return 0;
		if (node_refuses_values(node))
			return ENOSPC;
		request->admitted = true;
	}
	if (!request->slot && time_us >= larger(request->due_us, group.busy_us) &&
	    node_can_commit(request->link ? node : NULL))
		choose(request);
	if (!request->slot || (request->link && request->slot > node->delivered))
		return PENDING;
	*slot = request->first;
	return request->first ? 0 : ESTALE;
}

static int run_install(struct node *node, uint64_t through, uint64_t *slot)
{
	uint64_t oldest = UINT64_MAX;

	*slot = larger(through, node->trim);
	if (through < node->trim)
		return ESTALE;
	if (through <= node->delivered && (!node->corrupt || node->corrupt > through))
		return 0;
	for (struct node *peer = group.node; is_node(peer); peer++) {
		if (peer == node || !node_reaches(node, peer) || peer->delivered < through)
			continue;
		if (peer->trim <= through) {
			node_trim(node, through);
			return 0;
		}
		oldest = smaller(oldest, peer->trim);
	}
	*slot = oldest;
	return oldest == UINT64_MAX ? PENDING : ESTALE;
}

static int run_command(struct queued *request, uint64_t *slot)
{
	uint64_t through = request->command.slot;
	struct node *node = request->node;

	if (!node_active(node) || time_us < request->due_us)
		return PENDING;
	switch (request->command.command) {
	case LINK_BARRIER:
		*slot = through;
		return node_has_quorum(node) ? 0 : PENDING;
	case LINK_TRIM:
		*slot = node->durable;
		if (through > node->durable)
			return through > node->delivered ? ERANGE : PENDING;
		/* The table at the trim point can be built only from a later checkpoint. */
		if (node->corrupt && through - node->corrupt < CHECKPOINT_SLOTS)
			return EUCLEAN;
		if (through > node->trim && node->freed != node->trim)
			return PENDING;
		node_trim(node, through);
		*slot = node->trim;
		return 0;
	case LINK_INSTALLED:
		return run_install(node, through, slot);
	case LINK_CLAIM:
		*slot = node->trim;
		return node_claim(node, request->name, through);
	default:
		model_expect(!"unknown command");
		return EOPNOTSUPP;
	}
}

static void drop(struct queued **at)
{
	struct queued *request = *at;

	*at = request->next;
	free(request);
}

/* Answers with an unknown outcome.  True if the request can still take effect. */
static bool give_up(struct queued *request, int error)
{
	answer(request, error, 0);
	return request->admitted && !request->slot && chance(500);
}

/* True if the request remains. */
static bool run(struct queued *request)
{
	enum link_command command = request->command.command;
	bool proposal = request->proposal.value;
	uint64_t slot = 0;
	int result = proposal ? run_proposal(request, &slot) : run_command(request, &slot);

	if (result != PENDING) {
		answer(request, result, slot);
		return false;
	}
	if (time_us < request->deadline_us || (proposal && !request->link))
		return true;
	if (proposal && !request->slot && group.faults.withdraw && chance(group.faults.withdraw)) {
		answer(request, EHOSTUNREACH, 0);
		return false;
	}
	if (!proposal && (command == LINK_BARRIER || command == LINK_INSTALLED))
		return give_up(request, EHOSTUNREACH);
	if (!proposal && chance(500)) {
		request->due_us = 0;
		run_command(request, &slot);
	}
	return give_up(request, ETIMEDOUT);
}

void requests_advance(void)
{
	for (struct queued **at = &queue; *at;)
		if (run(*at))
			at = &(*at)->next;
		else
			drop(at);
}

void requests_stop(const struct node *node)
{
	for (struct queued **at = &queue; *at;)
		if ((*at)->node != node || give_up(*at, ESHUTDOWN))
			at = &(*at)->next;
		else
			drop(at);
}

void requests_disown(const struct link *link)
{
	for (struct queued *request = queue; request; request = request->next)
		if (request->link == link)
			request->link = NULL;
}

unsigned int requests_pending(const struct link *link)
{
	unsigned int count = 0;

	for (const struct queued *request = queue; request; request = request->next)
		count += request->link == link;
	return count;
}

void requests_clear(void)
{
	while (queue)
		drop(&queue);
}
