/* SPDX-License-Identifier: GPL-2.0 */
#ifndef PAXOSCTL_VERDICT_H
#define PAXOSCTL_VERDICT_H

#include "../cli/node.h"

#define VERDICT_TEXT_MAX (4 * PAXOS_REASON_MAX)

/* The verdict of lib/health.h, extended to applications and locks.  An empty text means none. */
struct verdict {
	/* Why the node cannot take proposals at once or, in a lock group, grant locks. */
	char unusable[VERDICT_TEXT_MAX];
	/* That, or why an application on this host does not work. */
	char unready[VERDICT_TEXT_MAX];
	/* Why this host needs attention. */
	char trouble[VERDICT_TEXT_MAX];
	/* The module's reason, unless that asks for what an application must do; else @trouble. */
	char reason[VERDICT_TEXT_MAX];
	const char *code;	/* of @trouble, or NULL */
	const char *claim;	/* the application that @code is about, or NULL */
	bool can_serve;		/* @trouble is at most a warning */
	bool degraded;
	bool cannot_restart;	/* @trouble is from verdict_check_restart() */
	char summary[2 * GROUP_HEALTH_MAX];	/* of all voters and their applications */
};

/* @verdict points into @status. */
void verdict_of(const struct ipc_status *status, struct verdict *verdict);
/* Adds the slow check of the files that a restart needs. */
void verdict_check_restart(const struct ipc_status *status, struct verdict *verdict);

/*
 * Why an application needs this node to stay up, or NULL.  The text is valid until the next call.
 * Only reports that are less than @age_ms old show that another host could take over.
 */
const char *verdict_indispensable(const struct ipc_status *status, uint64_t age_ms);

/* The address from which another cluster is sending to this recovered node, or NULL. */
const union address *verdict_old_member(const struct ipc_status *status);

/* Slots after @claim were trimmed, so its application cannot rebuild its state from the log. */
bool verdict_unrestored(const struct ipc_status *status, const struct ipc_claim *claim);

#endif
