// SPDX-License-Identifier: LGPL-2.1-only
/*
 * The link to a group, over three netlink sockets.  Everything that arrives asynchronously shares
 * one of them, so a caller needs to poll only that.  The other two are for requests that are
 * answered at once, of which one may be made in the middle of another.
 */
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <netlink/genl/ctrl.h>
#include <netlink/genl/genl.h>

#include "../wire.h"
#include "link.h"

#define RECEIVE_MAX 256		/* datagrams in one link_receive() */

struct link {
	char group[PAXOS_NAME_MAX + 1];
	size_t group_size;
	struct ipc *async, *dump, *call;
	struct ipc *used;	/* by the last request */
	int multicast;		/* of the notifications */
	bool dumping;
};

int link_subscribe(struct link *link, bool on)
{
	int error = on ? nl_socket_add_membership(link->async->socket, link->multicast) :
			 nl_socket_drop_membership(link->async->socket, link->multicast);

	return error ? -EPROTO : 0;
}

static int connect_all(struct link *link, char problem[IPC_PROBLEM_MAX])
{
	struct ipc **sockets[] = { &link->async, &link->dump, &link->call };
	int error = 0;

	for (size_t i = 0; i < sizeof(sockets) / sizeof(*sockets); i++) {
		*sockets[i] = ipc_open(&error, problem);
		if (!*sockets[i])
			return error;
	}
	link->used = link->call;
	link->multicast = genl_ctrl_resolve_grp(link->async->socket, PAXOS_GENL_NAME,
						PAXOS_MCGRP_LEARNED_NAME);
	error = link->multicast < 0 ? -EPROTO : link_subscribe(link, true);
	if (error)
		snprintf(problem, IPC_PROBLEM_MAX, "cannot subscribe to the log's notifications");
	return error;
}

int link_open(struct link **out, const char *group, char problem[IPC_PROBLEM_MAX])
{
	struct link *link;
	int error;

	*out = NULL;
	if (!group[0] || strlen(group) > PAXOS_NAME_MAX) {
		snprintf(problem, IPC_PROBLEM_MAX, "a group name must have 1 to %d bytes",
			 PAXOS_NAME_MAX);
		return -EINVAL;
	}
	link = calloc(1, sizeof(*link));
	if (!link) {
		snprintf(problem, IPC_PROBLEM_MAX, "out of memory");
		return -ENOMEM;
	}
	link->group_size = snprintf(link->group, sizeof(link->group), "%s", group) + 1;
	error = connect_all(link, problem);
	if (error)
		link_close(link);
	else
		*out = link;
	return error;
}

void link_close(struct link *link)
{
	if (!link)
		return;
	ipc_free(link->async);
	ipc_free(link->dump);
	ipc_free(link->call);
	free(link);
}

const char *link_error(struct link *link, int error)
{
	return ipc_error_text(link->used, error);
}

/* A reloaded module has a new netlink family. */
bool link_outdated(struct link *link)
{
	char problem[IPC_PROBLEM_MAX];
	struct ipc_status status;
	int error;
	/* Asking for the family would load a module that the administrator has removed. */
	struct ipc *probe = ipc_module_loaded() ? ipc_open(&error, problem) : NULL;
	bool found = probe && !ipc_status(probe, link->group, &status);

	ipc_free(probe);
	return found && link_status(link, &status);
}

int link_fd(struct link *link)
{
	return ipc_fd(link->async);
}

static void take_event(struct link *link, const struct link_events *events,
		       const struct nlmsghdr *header)
{
	const struct genlmsghdr *generic = NLMSG_DATA(header);
	const char *at = (const char *)generic + GENL_HDRLEN;
	const char *end = (const char *)header + header->nlmsg_len;
	const struct nlattr *attr, *group = NULL, *slot = NULL, *node = NULL, *data = NULL;
	struct ipc_result result;

	while ((attr = ipc_next(&at, end))) {
		switch (attr->nla_type & NLA_TYPE_MASK) {
		case PAXOS_A_RESULT:
			ipc_decode_result(attr, &result);
			events->result(events->context, header->nlmsg_seq, &result);
			break;
		case PAXOS_A_GROUP:
			group = attr;
			break;
		case PAXOS_A_SLOT:
			slot = attr;
			break;
		case PAXOS_A_NODE:
			node = attr;
			break;
		case PAXOS_A_DATA:
			data = attr;
			break;
		}
	}
	if (generic->cmd == PAXOS_CMD_CHANNEL_MESSAGE && data)
		events->message(events->context, ipc_u16(node), nla_data(data), nla_len(data));
	if (generic->cmd == PAXOS_CMD_LEARNED && group &&
	    group->nla_len == NLA_HDRLEN + link->group_size &&
	    !memcmp(group + 1, link->group, link->group_size))
		events->learned(events->context, ipc_u64(slot));
}

static void take_refusal(struct link *link, const struct link_events *events,
			 const struct nlmsghdr *header)
{
	char why[IPC_PROBLEM_MAX];
	int error;

	link->async->message[0] = '\0';
	error = ipc_take_error(link->async, header);
	if (error >= 0)
		return;
	/* A copy, because the callback may make another request. */
	snprintf(why, sizeof(why), "%s", ipc_error_text(link->async, error));
	events->refused(events->context, header->nlmsg_seq, error, why);
}

int link_receive(struct link *link, const struct link_events *events, int timeout_ms)
{
	struct ipc *ipc = link->async;

	if (timeout_ms && !ipc_readable(ipc, timeout_ms))
		return 0;
	for (unsigned int i = 0; i < RECEIVE_MAX; i++) {
		struct nlmsghdr *header = (struct nlmsghdr *)ipc->buffer;
		int left = ipc_receive(ipc, ipc->fd, 0);

		if (left == -ENOBUFS)
			ipc->overrun = true;
		else if (left < 0 && left != -ETIMEDOUT)
			return left;
		/* The kernel sends nothing to an overrun socket until it has been drained. */
		if (left == -ETIMEDOUT && ipc->overrun) {
			ipc->overrun = false;
			events->learned(events->context, UINT64_MAX);
			ipc_results_again(ipc);
		} else if (left == -ETIMEDOUT) {
			return 0;
		}
		for (; ipc_message_ok(header, left); header = NLMSG_NEXT(header, left)) {
			if (header->nlmsg_type == NLMSG_ERROR)
				take_refusal(link, events, header);
			else if (header->nlmsg_type == ipc->family &&
				 header->nlmsg_len >= NLMSG_HDRLEN + GENL_HDRLEN)
				take_event(link, events, header);
		}
		if (events->single && !ipc->overrun)
			break;
	}
	return 1;
}

/* Tickets are sequence numbers, and 0 is that of notifications. */
static struct ipc *use_async(struct link *link)
{
	if (link->async->sequence == UINT32_MAX)
		link->async->sequence = 0;
	link->used = link->async;
	return link->async;
}

int link_propose(struct link *link, const struct ipc_proposal *proposal, uint64_t generation,
		 uint32_t *ticket)
{
	struct ipc *ipc = use_async(link);
	int error = ipc_propose_begin(ipc, link->group,
				      proposal->length + 2 * IPC_PROPOSAL_OVERHEAD);

	if (error)
		return error;
	if (generation)
		ipc_propose_generation(ipc, generation);
	ipc_propose_add(ipc, proposal);
	return ipc_propose_send(ipc, ticket);
}

static struct nl_msg *build_request(struct link *link, struct ipc *ipc,
				    const struct link_request *request)
{
	static const uint8_t commands[] = {
		[LINK_BARRIER] = PAXOS_CMD_BARRIER,
		[LINK_TRIM] = PAXOS_CMD_TRIM,
		[LINK_INSTALLED] = PAXOS_CMD_SNAPSHOT_INSTALLED,
		[LINK_CLAIM] = PAXOS_CMD_CLAIM_SET,
	};
	enum link_command command = request->command;
	struct nl_msg *message = ipc_group_request(ipc, commands[command], link->group, 128);

	if (!message || nla_put_u32(message, PAXOS_A_TIMEOUT_MS, request->timeout_ms) ||
	    (command != LINK_BARRIER && nla_put_u64(message, PAXOS_A_SLOT, request->slot)) ||
	    (command == LINK_CLAIM && nla_put_string(message, PAXOS_A_CLAIM, request->name)) ||
	    (request->generation &&
	     nla_put_u64(message, PAXOS_A_GENERATION, request->generation))) {
		nlmsg_free(message);
		return NULL;
	}
	return message;
}

int link_request(struct link *link, const struct link_request *request, uint32_t *ticket)
{
	struct nl_msg *message = build_request(link, use_async(link), request);

	return message ? ipc_send(link->async, message, ticket) : -ENOMEM;
}

int link_call(struct link *link, const struct link_request *request, struct ipc_result *result)
{
	struct nl_msg *message = build_request(link, link->call, request);

	link->used = link->call;
	if (!message)
		return -ENOMEM;
	return ipc_send_queued(link->call, message) ?:
	       ipc_await(link->call, result, request->timeout_ms + IPC_AFTER_LOSS_MS);
}

int link_status(struct link *link, struct ipc_status *status)
{
	link->used = link->call;
	return ipc_status(link->call, link->group, status);
}

int link_report(struct link *link, const char *name, const struct ipc_report *report,
		uint64_t generation)
{
	link->used = link->call;
	return ipc_claim_report(link->call, link->group, name, report, generation);
}

int link_learn(struct link *link, uint64_t from, uint64_t count, const struct ipc_reader *reader)
{
	bool nested = link->dumping;
	struct ipc *ipc = nested ? link->call : link->dump;
	int error;

	link->dumping = true;
	error = ipc_learn(ipc, link->group, from, count, reader);
	link->dumping = nested;
	link->used = ipc;
	return error;
}

static struct nl_msg *channel_request(struct link *link, uint8_t command, const char *channel,
				      size_t size)
{
	struct nl_msg *message = ipc_group_request(use_async(link), command, link->group,
						   size + 128);

	if (message && nla_put_string(message, PAXOS_A_CHANNEL, channel)) {
		nlmsg_free(message);
		return NULL;
	}
	return message;
}

int link_listen(struct link *link, const char *channel)
{
	struct nl_msg *message = channel_request(link, PAXOS_CMD_CHANNEL_OPEN, channel, 0);

	return message ? ipc_call(link->async, message, 0, NULL, NULL, IPC_AFTER_LOSS_MS) : -ENOMEM;
}

int link_send(struct link *link, const char *channel, uint16_t node, const void *data, size_t size)
{
	struct nl_msg *message = channel_request(link, PAXOS_CMD_CHANNEL_SEND, channel, size);
	uint32_t ticket;

	if (!message || nla_put_u16(message, PAXOS_A_NODE, node) ||
	    nla_put(message, PAXOS_A_DATA, size, data)) {
		nlmsg_free(message);
		return -ENOMEM;
	}
	return ipc_send(link->async, message, &ticket);
}
