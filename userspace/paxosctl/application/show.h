/* SPDX-License-Identifier: GPL-2.0 */
/* The applications in the output of status. */
#ifndef PAXOSCTL_APPLICATION_SHOW_H
#define PAXOSCTL_APPLICATION_SHOW_H

#include <jansson.h>

#include "../../lib/ipc.h"

/* These add nothing for a group without applications. */
void applications_put(json_t *json, const struct ipc_status *status);
void applications_print(const struct ipc_status *status);

#endif
