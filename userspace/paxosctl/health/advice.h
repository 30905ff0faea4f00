/* SPDX-License-Identifier: GPL-2.0 */
/* The advice of status that concerns applications.  Each function appends lines to @list. */
#ifndef PAXOSCTL_APPLICATION_ADVICE_H
#define PAXOSCTL_APPLICATION_ADVICE_H

#include <jansson.h>

#include "../../lib/ipc.h"

/* About applications that are stopped, have failed, lack the state or differ. */
void applications_advise(json_t *list, const struct ipc_status *status);
/* How to free this node's journal. */
void applications_advise_room(json_t *list, const struct ipc_status *status);
/* How this node gets the snapshot that it needs. */
void applications_advise_snapshot(json_t *list, const struct ipc_status *status);
/* What to keep when this node's disk is replaced or salvaged. */
void applications_advise_keep(json_t *list, const struct ipc_status *status);

#endif
