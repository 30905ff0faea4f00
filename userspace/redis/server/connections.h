/* SPDX-License-Identifier: GPL-2.0 */
/* The server's connections, from CLIENT LIST: the module API cannot enumerate them. */
#ifndef PAXOS_REDIS_CONNECTIONS_H
#define PAXOS_REDIS_CONNECTIONS_H

#include <stdint.h>

struct connection {
	uint64_t id;
	int fd;			/* -1 if it has none */
	char local[128];	/* the address that the client reached, as in [::1]:6379 */
	char flags[32];
	char command[32];	/* the last one */
};

/* Visits the connection with this @id, or all of them if it is 0. */
void connections_visit(uint64_t id, void (*visit)(const struct connection *connection, void *user),
		       void *user);

#endif
