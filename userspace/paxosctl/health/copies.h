/* SPDX-License-Identifier: GPL-2.0 */
#ifndef PAXOSCTL_COPIES_H
#define PAXOSCTL_COPIES_H

#include <jansson.h>

#include "../../lib/ipc.h"

/* A tie-breaker that keeps every new value, because too few servers have it. */
struct keeper {
	uint16_t node;		/* 0: there is none */
	bool own;		/* it is this node */
	unsigned int percent;	/* of its whole journal that is used */
	bool full;
};

/* Prefers this node. */
struct keeper copies_keeper(const struct ipc_status *status);
/* Appends advice about the second copy.  Returns true if no advice about free space may follow. */
bool copies_advise(json_t *list, const struct ipc_status *status);

#endif
