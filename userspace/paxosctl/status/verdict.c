// SPDX-License-Identifier: GPL-2.0
/*
 * Whether a node is ready and healthy, including its applications.  The module does not judge
 * these: an application that has lost its state moves its claim below the trim point, and the
 * node keeps voting.
 */
#include <errno.h>
#include <stdio.h>

#include "../../lib/history.h"
#include "../../lib/names.h"
#include "../cli/node.h"
#include "../lock/table.h"
#include "verdict.h"

bool verdict_unrestored(const struct ipc_status *status, const struct ipc_claim *claim)
{
	return claim->slot + 1 < status->first;
}

static const char *unrestored(const struct ipc_status *status)
{
	const struct ipc_claim *claim = claim_lowest(status);
	static char text[PAXOS_REASON_MAX + 1];

	if (!claim || !verdict_unrestored(status, claim))
		return NULL;
	snprintf(text, sizeof(text), "application '%s' has not restored its state", claim->name);
	return text;
}

struct finding {
	const char *text, *code;
	bool passing;		/* it needs no attention */
};

static struct finding examine_locks(const struct ipc_status *status)
{
	static char text[2 * PAXOS_REASON_MAX];
	struct lock_table table;
	int error;

	if (!status->locks)
		return (struct finding) { 0 };
	error = lock_table_peek(status->group, &table);
	if (error == -ENXIO)
		return (struct finding) { "the group is not attached to paxos_lock: run paxosctl up",
					  VERDICT_LOCKS_DETACHED, false };
	if (error || table.head.health == PAXOS_LOCK_CURRENT)
		return (struct finding) { 0 };
	if (!lock_health_halted(table.head.health))
		return (struct finding) { lock_health_text(table.head.health), NULL, true };
	snprintf(text, sizeof(text), "the lock table has halted: %s",
		 lock_health_text(table.head.health));
	return (struct finding) { text, VERDICT_LOCKS_HALTED, false };
}

const char *verdict_unusable(const struct ipc_status *status)
{
	return node_unready(status) ?: examine_locks(status).text;
}

const char *verdict_unready(const struct ipc_status *status)
{
	return verdict_unusable(status) ?: unrestored(status);
}

const char *verdict_trouble(const struct ipc_status *status)
{
	struct finding locks = examine_locks(status);

	return node_trouble(status) ?: unrestored(status) ?: (locks.passing ? NULL : locks.text);
}

const char *verdict_code(const struct ipc_status *status)
{
	if (node_reason(status))
		return name_of_reason(node_reason(status));
	if (node_trouble(status))
		return NULL;
	return unrestored(status) ? VERDICT_NOT_RESTORED : examine_locks(status).code;
}
