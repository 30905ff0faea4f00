/* SPDX-License-Identifier: GPL-2.0 */
#ifndef PAXOSCTL_UNFINISHED_H
#define PAXOSCTL_UNFINISHED_H

#include <jansson.h>
#include <stdio.h>

#include "../../lib/ipc.h"

/* A member that accepts two keys, preferably this node; 0: none is known. */
uint16_t unfinished_rotation(const struct ipc_status *status);
/* A node that join has yet to promote, preferably this node; 0: none is known. */
uint16_t unfinished_join(const struct ipc_status *status);

/* Writes each finding as a part that begins with "; ". */
void unfinished_list(const struct ipc_status *status, FILE *file);
void unfinished_advise(json_t *list, const struct ipc_status *status);

#endif
