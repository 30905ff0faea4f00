/* SPDX-License-Identifier: GPL-2.0 */
#ifndef PAXOSCTL_TAIL_H
#define PAXOSCTL_TAIL_H

#include "../../lib/ipc.h"

/*
 * Sets *@start to the slot at which the last @values values through @status->delivered begin, or
 * to 0 if the log has fewer.  Returns 0, an error of ipc_learn(), or -EIDRM if the group no longer
 * has @generation.
 */
int tail_find(struct ipc *ipc, const struct ipc_status *status, uint64_t generation,
	      uint64_t values, uint64_t *start);

#endif
