/* SPDX-License-Identifier: GPL-2.0 */
/* The address that this host offers to a Sentinel client. */
#ifndef PAXOS_REDIS_ADDRESS_H
#define PAXOS_REDIS_ADDRESS_H

#include "../server/connections.h"

struct offer {
	char host[256];		/* empty if there is no address to offer */
	char port[8];
};

struct offer address_for(const struct connection *connection);

#endif
