/* SPDX-License-Identifier: GPL-2.0 */
/* The address that this host offers to a Sentinel client. */
#ifndef PAXOS_REDIS_ADDRESS_H
#define PAXOS_REDIS_ADDRESS_H

#include <stdbool.h>

#include "../server/connections.h"

struct offer {
	char host[256];		/* empty if there is no address to offer */
	char port[8];
};

/* From now on, offer the pipeline port wherever it can replace the normal port. */
void address_prefer_pipelines(void);
struct offer address_for(const struct connection *connection);

#endif
