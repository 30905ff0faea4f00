/* SPDX-License-Identifier: LGPL-2.1-only */
/* Questions about a log's identity and claims, answered from a status reply. */
#ifndef PAXOS_LIB_HISTORY_H
#define PAXOS_LIB_HISTORY_H

#include "ipc.h"

enum history_match {
	HISTORY_UNKNOWN,	/* the node does not know the identity of its log yet */
	HISTORY_SAME,		/* the snapshot belongs to this history */
	HISTORY_DIVERGED,	/* it is from an ancestor, but after the last slot in common */
	HISTORY_FOREIGN,	/* it is from an unrelated log */
};

/* True if log @id is part of the history; they agree through slot *@through. */
bool history_shared(const struct ipc_lineage *lineage, const uint8_t id[16], uint64_t *through);
/* Does a snapshot of log @id through @slot belong to the history @lineage? */
enum history_match history_match(const struct ipc_lineage *lineage, const uint8_t id[16],
				 uint64_t slot);

/* These return NULL if there is no such claim. */
const struct ipc_claim *claim_find(const struct ipc_status *status, const char *name);
const struct ipc_claim *claim_lowest(const struct ipc_status *status);
/* A reachable member is able to report its claims, but has not done so yet. */
bool reports_pending(const struct ipc_status *status);

#endif
