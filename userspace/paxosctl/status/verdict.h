/* SPDX-License-Identifier: GPL-2.0 */
#ifndef PAXOSCTL_VERDICT_H
#define PAXOSCTL_VERDICT_H

#include "../cli/node.h"

#define VERDICT_NOT_RESTORED "not-restored"	/* a reason code that the module does not have */
#define VERDICT_FAILED "application-failed"
#define VERDICT_DIVERGED "application-diverged"
#define VERDICT_LOCKS_DETACHED "locks-detached"
#define VERDICT_LOCKS_HALTED "locks-halted"

/*
 * The verdicts of cli/node.h, extended to the node's applications.  Each returns NULL if there
 * is nothing to report; a text is valid until the next call.
 */
/* The node cannot take proposals or, in a lock group, grant locks. */
const char *verdict_unusable(const struct ipc_status *status);
/* That, or an application on this host has not got its state. */
const char *verdict_unready(const struct ipc_status *status);
const char *verdict_trouble(const struct ipc_status *status);
/* The reason code of that trouble. */
const char *verdict_code(const struct ipc_status *status);
/* The application that the code is about. */
const char *verdict_claim(const struct ipc_status *status);
/* The module's reason, unless that asks for what an application must do; else the trouble. */
const char *verdict_reason(const struct ipc_status *status);

bool verdict_degraded(const struct ipc_status *status);
#define VERDICT_HEALTH_MAX (2 * GROUP_HEALTH_MAX)
const char *verdict_health(const struct ipc_status *status, char text[VERDICT_HEALTH_MAX]);
/* The name of an application whose state would be unavailable without this node. */
const char *verdict_indispensable(const struct ipc_status *status);

/* Slots after @claim were trimmed, so its application cannot rebuild its state from the log. */
bool verdict_unrestored(const struct ipc_status *status, const struct ipc_claim *claim);

#endif
