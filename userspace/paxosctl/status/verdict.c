// SPDX-License-Identifier: GPL-2.0
/*
 * Whether a node is ready and healthy, including its applications.  The module does not judge
 * these: an application that has lost its state moves its claim below the trim point, and the
 * node keeps voting.
 */
#include <stdio.h>

#include "../../lib/history.h"
#include "../../lib/names.h"
#include "../cli/node.h"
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

const char *verdict_unready(const struct ipc_status *status)
{
	return node_unready(status) ?: unrestored(status);
}

const char *verdict_trouble(const struct ipc_status *status)
{
	return node_trouble(status) ?: unrestored(status);
}

const char *verdict_code(const struct ipc_status *status)
{
	if (node_reason(status))
		return name_of_reason(node_reason(status));
	return !node_trouble(status) && unrestored(status) ? VERDICT_NOT_RESTORED : NULL;
}
