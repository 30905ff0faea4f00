/* SPDX-License-Identifier: GPL-2.0 */
#ifndef PAXOSCTL_FILLER_H
#define PAXOSCTL_FILLER_H

#include "../../lib/ipc.h"

/* @value has @size bytes, at least one. */
void filler_first(char *value, size_t size);
void filler_next(char *value, size_t size);

/* Refuses a log that may have other values, unless it is the sandbox's.  Returns an exit status. */
int filler_check_log(struct ipc *ipc, struct ipc_status *status);

#endif
