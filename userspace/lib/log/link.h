/* SPDX-License-Identifier: LGPL-2.1-only */
/*
 * The link to one group in the kernel.  This is the library's only access to netlink, and tests
 * replace it.  Functions return 0 or a negative errno, which link_error() describes.
 *
 * A request that has a nonzero generation is refused with -EIDRM if the group was restarted since
 * a LEARN reported that generation.
 */
#ifndef PAXOS_LIB_LINK_H
#define PAXOS_LIB_LINK_H

#include "../ipc.h"

struct link;

enum link_command {
	LINK_BARRIER,
	LINK_TRIM,
	LINK_INSTALLED,
	LINK_CLAIM,
	LINK_COMMANDS,
};

struct link_request {
	enum link_command command;
	const char *name;	/* of the claim */
	uint64_t slot;
	uint32_t timeout_ms;
	uint64_t generation;
};

/* Callbacks may call every function except link_receive(), link_listen() and link_close(). */
struct link_events {
	void *context;
	/* The outcome of the request with @ticket.  It may be lost. */
	void (*result)(void *context, uint32_t ticket, const struct ipc_result *result);
	/* The kernel did not queue that request. */
	void (*refused)(void *context, uint32_t ticket, int error, const char *why);
	/* Slots through @slot can be learned; UINT64_MAX: notifications were lost. */
	void (*learned)(void *context, uint64_t slot);
	/* A message from the channel. */
	void (*message)(void *context, uint16_t node, const void *data, size_t size);
	/* A hint that one event is expected, so that it is not worth looking for more. */
	bool single;
};

/* Does not check that @group exists. */
int link_open(struct link **link, const char *group, char problem[IPC_PROBLEM_MAX]);
void link_close(struct link *link);
const char *link_error(struct link *link, int error);
/* True if the kernel module was reloaded, so that only a new link can reach the group. */
bool link_outdated(struct link *link);

/* Turns the learned() events of a link on or off.  They are on at first. */
int link_subscribe(struct link *link, bool on);

/* Readable when link_receive() has work. */
int link_fd(struct link *link);
/* Waits for at most @timeout_ms, then reports a bounded number of events.  1: more remain. */
int link_receive(struct link *link, const struct link_events *events, int timeout_ms);

/* These do not wait.  A ticket is never 0. */
int link_propose(struct link *link, const struct ipc_proposal *proposal, uint64_t generation,
		 uint32_t *ticket);
int link_request(struct link *link, const struct link_request *request, uint32_t *ticket);
/* Waits for the outcome. */
int link_call(struct link *link, const struct link_request *request, struct ipc_result *result);

int link_status(struct link *link, struct ipc_status *status);
/* As ipc_claim_report(): it does not wait. */
int link_report(struct link *link, const char *name, const struct ipc_report *report,
		uint64_t generation);
/* As ipc_learn().  A callback of @reader may call it once more. */
int link_learn(struct link *link, uint64_t from, uint64_t count, const struct ipc_reader *reader);

/*
 * Opens @channel until the group stops, and may discard the events that are waiting.
 * -EADDRINUSE: another link on this node has it.
 */
int link_listen(struct link *link, const char *channel);
/* At most PAXOS_VALUE_MAX bytes.  Messages may be lost, duplicated or reordered. */
int link_send(struct link *link, const char *channel, uint16_t node, const void *data, size_t size);

#endif
