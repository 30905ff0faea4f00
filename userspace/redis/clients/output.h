/* SPDX-License-Identifier: GPL-2.0 */
/* Streams raw bytes to a blocked client.  Clients are named by id, and may have disconnected. */
#ifndef PAXOS_REDIS_OUTPUT_H
#define PAXOS_REDIS_OUTPUT_H

#include <stddef.h>
#include <stdint.h>

/* False if this server does not support the functions below. */
bool output_open(void);
bool output_is_connected(uint64_t id);
/* The memory that the client's unsent output uses, apart from the server's first small buffer. */
size_t output_pending(uint64_t id);
void output_add(uint64_t id, const void *data, size_t size);

#endif
