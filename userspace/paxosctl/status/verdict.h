/* SPDX-License-Identifier: GPL-2.0 */
#ifndef PAXOSCTL_VERDICT_H
#define PAXOSCTL_VERDICT_H

#include "../../lib/ipc.h"

#define VERDICT_NOT_RESTORED "not-restored"	/* a reason code that the module does not have */
#define VERDICT_LOCKS_DETACHED "locks-detached"
#define VERDICT_LOCKS_HALTED "locks-halted"

/*
 * The verdicts of cli/node.h, extended to the node's applications.  Each returns NULL if there
 * is nothing to report; a text is valid until the next call.
 */
/* The node cannot take proposals or, in a lock group, grant locks. */
const char *verdict_unusable(const struct ipc_status *status);
const char *verdict_unready(const struct ipc_status *status);
const char *verdict_trouble(const struct ipc_status *status);
/* The reason code of that trouble. */
const char *verdict_code(const struct ipc_status *status);

/* Slots after @claim were trimmed, so its application cannot rebuild its state from the log. */
bool verdict_unrestored(const struct ipc_status *status, const struct ipc_claim *claim);

#endif
