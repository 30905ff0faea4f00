// SPDX-License-Identifier: LGPL-2.1-only
/* The library's log/link.h, connected to a node of the model. */
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/eventfd.h>
#include <unistd.h>

#include "derived.h"
#include "group.h"

#define RECEIVE_MAX	64		/* events per link_receive() */
#define BUFFER_BYTES	(4 * MIB)	/* of messages that a socket holds */

enum event_kind { RESULT, REFUSED, LEARNED, MESSAGE };

struct event {
	struct event *next;
	enum event_kind kind;
	uint32_t ticket;
	struct ipc_result result;
	uint16_t node;
	size_t size;
	unsigned char data[];
};

struct link {
	struct link *next;
	struct node *node;
	bool muted;		/* not subscribed to notifications */
	bool misnamed;		/* no group has its name */
	unsigned int module;
	int fd;			/* -1 until link_fd() */
	uint32_t tickets;
	uint32_t awaited;	/* by link_call(); 0 once @outcome is set */
	struct ipc_result outcome;
	unsigned int learning;	/* depth of link_learn() calls */
	bool receiving;
	size_t bytes;
	struct event *first, *last;
	struct derived_progress progress;
};

static struct link *links;

/* Without memory the event is lost, as it is in the kernel. */
static struct event *post(struct link *link, enum event_kind kind, size_t size)
{
	struct event *event = calloc(1, sizeof(*event) + size);

	if (!event)
		return NULL;
	event->kind = kind;
	event->size = size;
	link->bytes += size;
	if (!link->first && link->fd >= 0)
		eventfd_write(link->fd, 1);
	*(link->first ? &link->last->next : &link->first) = event;
	link->last = event;
	return event;
}

static struct event *take(struct link *link)
{
	struct event *event = link->first;
	eventfd_t count;

	link->first = event->next;
	link->bytes -= event->size;
	if (!link->first && link->fd >= 0)
		eventfd_read(link->fd, &count);
	return event;
}

void link_post_result(struct link *link, uint32_t ticket, const struct ipc_result *result)
{
	struct event *event;

	if (result->error)
		trace("node %u: request %u: %s", link->node->id, ticket, strerror(result->error));
	if (ticket == link->awaited) {
		link->outcome = *result;
		link->awaited = 0;
	} else if (!chance(group.faults.lose_result)) {
		event = post(link, RESULT, 0);
		if (!event)
			return;
		event->ticket = ticket;
		event->result = *result;
	}
}

void link_post_message(struct link *link, uint16_t node, const void *data, size_t size)
{
	struct event *event;

	if (link->bytes + size > BUFFER_BYTES)
		return;
	event = post(link, MESSAGE, size);
	if (!event)
		return;
	event->node = node;
	memcpy(event->data, data, size);
}

void links_post_learned(const struct node *node)
{
	for (struct link *link = links; link; link = link->next) {
		uint64_t slot = node->delivered;
		struct event *event;

		if (link->node != node || link->misnamed || link->muted || link_outdated(link))
			continue;
		if (chance(group.faults.lose_notice))
			slot = chance(500) ? UINT64_MAX : 0;
		event = slot ? post(link, LEARNED, 0) : NULL;
		if (event)
			event->result.slot = slot;
	}
}

bool link_readable(const struct link *link)
{
	return link->first;
}

int link_subscribe(struct link *link, bool on)
{
	link->muted = !on;
	return 0;
}

int link_open(struct link **result, const char *name, char problem[IPC_PROBLEM_MAX])
{
	bool misnamed = false;
	struct node *node = embedder_node(name, &misnamed);
	struct link *link;

	if (!name[0] || strlen(name) > PAXOS_NAME_MAX) {
		snprintf(problem, IPC_PROBLEM_MAX, "a group name must have 1 to %d bytes",
			 PAXOS_NAME_MAX);
		return -EINVAL;
	}
	if (!node) {
		snprintf(problem, IPC_PROBLEM_MAX,
			 "%s is not a test group, and libpaxos-testing reaches no others", name);
		return -ENOENT;
	}
	if (node->unloaded) {
		snprintf(problem, IPC_PROBLEM_MAX, "the paxos module is not loaded");
		return -ENOPKG;
	}
	link = embedder_allocate(sizeof(*link));
	if (!link) {
		snprintf(problem, IPC_PROBLEM_MAX, "out of memory");
		return -ENOMEM;
	}
	link->node = node;
	link->misnamed = misnamed;
	link->module = link->node->module;
	link->fd = -1;
	link->next = links;
	links = link;
	*result = link;
	return 0;
}

void link_close(struct link *link)
{
	struct link **at = &links;

	if (!link)
		return;
	model_expect(!link->receiving && !link->learning);
	while (*at != link)
		at = &(*at)->next;
	*at = link->next;
	while (link->first)
		free(take(link));
	requests_disown(link);
	if (link->node->listener == link)
		link->node->listener = NULL;
	if (link->fd >= 0)
		close(link->fd);
	embedder_free(link);
}

const char *link_error(struct link *link, int error)
{
	return error == -ENOENT && !node_active(link->node) ? "the node is stopped" :
							      strerror(-error);
}

bool link_outdated(struct link *link)
{
	return link->module != link->node->module;
}

int link_fd(struct link *link)
{
	if (link->fd < 0)
		link->fd = eventfd(!!link->first, EFD_NONBLOCK | EFD_CLOEXEC);
	return link->fd;
}

static void report(const struct link_events *events, const struct event *event)
{
	switch (event->kind) {
	case RESULT:
		events->result(events->context, event->ticket, &event->result);
		break;
	case REFUSED:
		events->refused(events->context, event->ticket, event->result.error,
				strerror(-event->result.error));
		break;
	case LEARNED:
		events->learned(events->context, event->result.slot);
		break;
	case MESSAGE:
		events->message(events->context, event->node, event->data, event->size);
		break;
	}
}

int link_receive(struct link *link, const struct link_events *events, int timeout_ms)
{
	uint64_t end_us = time_us + timeout_ms * MS;
	bool single = false;

	model_expect(timeout_ms >= 0 && !link->receiving && !link->learning);
	while (!link->first && time_us < end_us)
		embedder_wait();
	link->receiving = true;
	for (int i = 0; i < RECEIVE_MAX && link->first && !single; i++) {
		struct event *event = take(link);

		report(events, event);
		free(event);
		single = events->single;
	}
	link->receiving = false;
	return single || link->first;
}

/* The errors that every request can get. */
static int reach_group(struct link *link, uint64_t generation)
{
	if (!embedder_alive() || link->misnamed || link_outdated(link) || !link->node->running)
		return -ENOENT;
	if (chance(group.faults.refuse)) {
		embedder_injected();
		return -ENOMEM;
	}
	return generation && generation != link->node->generation ? -EIDRM : 0;
}

static int admit(struct link *link, uint64_t generation)
{
	int error = reach_group(link, generation);

	if (!error && (group.faults.queue_full || requests_pending(link) >= PAXOS_INFLIGHT_MAX))
		return -ENOBUFS;
	return error;
}

/* Only an error of sendmsg() is returned; the kernel's refusal arrives later. */
static int refuse(struct link *link, uint32_t ticket, int error)
{
	struct event *event;

	if (error == -ENOMEM && chance(500))
		return error;
	event = post(link, REFUSED, 0);
	if (!event)
		return error;
	event->ticket = ticket;
	event->result.error = error;
	return 0;
}

int link_propose(struct link *link, const struct ipc_proposal *proposal, uint64_t generation,
		 uint32_t *ticket)
{
	int error = admit(link, generation);

	*ticket = ++link->tickets;
	trace("node %u: request %u: propose %zu bytes as %lx/%lu: %d", link->node->id, *ticket,
	      proposal->length, proposal->client, proposal->sequence, error);
	error = error ?: requests_propose(link->node, link, *ticket, proposal);
	return error ? refuse(link, *ticket, error) : 0;
}

static int start_command(struct link *link, const struct link_request *request)
{
	static const char * const names[] = { "barrier", "trim", "installed", "claim" };
	enum link_command command = request->command;
	int error = admit(link, request->generation);

	if (!error && link->node->forbids_snapshots &&
	    (command == LINK_TRIM || command == LINK_INSTALLED))
		error = -EPERM;
	link->tickets++;
	trace("node %u: request %u: %s %lu: %d", link->node->id, link->tickets, names[command],
	      request->slot, error);
	if (error)
		return error;
	if (command != LINK_BARRIER && request->slot && group.on_release)
		group.on_release(link->node, request->slot);
	return requests_command(link->node, link, link->tickets, request);
}

int link_request(struct link *link, const struct link_request *request, uint32_t *ticket)
{
	int error = start_command(link, request);

	*ticket = link->tickets;
	return error ? refuse(link, *ticket, error) : 0;
}

int link_call(struct link *link, const struct link_request *request, struct ipc_result *result)
{
	int error = start_command(link, request);

	if (error)
		return error;
	for (link->awaited = link->tickets; link->awaited;)
		embedder_wait();
	*result = link->outcome;
	return 0;
}

int link_status(struct link *link, struct ipc_status *status)
{
	int error = reach_group(link, 0);

	if (error)
		return error;
	node_status(link->node, status);
	derive_status(&link->progress, status, time_us);
	return 0;
}

int link_report(struct link *link, const char *name, const struct ipc_report *report,
		uint64_t generation)
{
	int error = reach_group(link, generation);

	if (!error)
		node_report(link->node, report);
	return error;
}

static int learn_entries(struct link *link, uint64_t from, uint64_t last,
			 const struct ipc_reader *reader)
{
	int error = 0;

	for (uint64_t slot = from; slot <= last && !error; slot++) {
		const struct slot *at = &group.log[slot];
		struct ipc_entry entry = {
			.slot = slot,
			.type = at->value ? PAXOS_ENTRY_VALUE : PAXOS_ENTRY_NOOP,
			.value = at->value,
			.length = at->size,
		};

		if (slot == link->node->corrupt)
			return -EAGAIN;
		if (chance(group.faults.refuse / 8))
			return -ENOMEM;
		error = reader->entry(reader->context, &entry);
	}
	return error;
}

int link_learn(struct link *link, uint64_t from, uint64_t count, const struct ipc_reader *reader)
{
	struct node *node = link->node;
	struct ipc_log log = {
		.first = node->freed + 1,
		.chosen = node->delivered,
		.generation = node->generation,
	};
	int error = reach_group(link, 0);
	uint64_t last = node->delivered;

	if (error)
		return error;
	if (!node_active(node))
		return -EAGAIN;
	from = from ?: log.first;
	if (from < log.first)
		return -ESTALE;
	if (count && from <= last && count <= last - from)
		last = from + count - 1;
	node->unnoticed = false;
	link->learning++;
	model_expect(link->learning <= 2);
	error = reader->head(reader->context, &log) ?: learn_entries(link, from, last, reader);
	link->learning--;
	return error;
}

int link_listen(struct link *link, const char *channel)
{
	int error = reach_group(link, 0);

	model_expect(!link->receiving);
	if (error)
		return error;
	if (link->node->forbids_snapshots)
		return -EPERM;
	if (link->node->listener && link->node->listener != link)
		return -EADDRINUSE;
	link->node->listener = link;
	while (link->first)
		free(take(link));
	return 0;
}

int link_send(struct link *link, const char *channel, uint16_t node, const void *data, size_t size)
{
	int error = reach_group(link, 0);

	model_expect(size && size <= PAXOS_VALUE_MAX && node != link->node->id);
	if (!error)
		node_send(link->node, node, data, size);
	return error;
}
