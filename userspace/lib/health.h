/* SPDX-License-Identifier: LGPL-2.1-only */
/* Whether a node can serve: the verdict that paxosctl, libpaxos and Redis share. */
#ifndef PAXOS_LIB_HEALTH_H
#define PAXOS_LIB_HEALTH_H

#include "ipc.h"

#define HEALTH_NO_PROGRESS "no-progress"	/* a reason code that the module does not have */

enum health_scope {
	SCOPE_NONE,
	SCOPE_WARNING,		/* the node serves, or is expected to in a moment */
	SCOPE_GROUP,		/* no host can write, but reads may work */
	SCOPE_HOST,		/* this host cannot serve, although others might */
};

struct health {
	enum health_scope scope;
	bool accepts;		/* it serves, and a value needs no election or trim first */
	const char *code;	/* may be NULL */
	char text[PAXOS_REASON_MAX + 1];	/* empty with SCOPE_NONE */
};

struct health health_of(const struct ipc_status *status);

static inline bool health_serves(const struct health *health)
{
	return health->scope <= SCOPE_WARNING;
}

/* The node has had work without progress for too long. */
bool health_is_stalled(const struct ipc_status *status);
/* If the group lacks space now, that may last only until a tie-breaker's next trim. */
bool health_expects_space(const struct ipc_status *status);
/* The node's enum paxos_reason, which is derived if the module gave none; 0: none. */
unsigned int health_reason(const struct ipc_status *status);
/* The last slot that this node has delivered, or that a reachable peer knows to be chosen. */
uint64_t health_log_end(const struct ipc_status *status);
/* The peer is reachable, and its identity is accepted. */
bool peer_is_up(const struct ipc_peer *peer);
/* The number of voters in a majority. */
unsigned int quorum_need(const struct ipc_status *status);

#endif
