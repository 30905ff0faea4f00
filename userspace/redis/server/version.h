/* SPDX-License-Identifier: GPL-2.0 */
/* Versions of the RDB format, which snapshots and DUMP payloads share. */
#ifndef PAXOS_REDIS_VERSION_H
#define PAXOS_REDIS_VERSION_H

#include <stdbool.h>
#include <stddef.h>

/* 0 if it is too short to have one. */
unsigned int version_of_payload(const char *payload, size_t size);
/* The version that this server writes, or 0 if FUNCTION is renamed. */
unsigned int version_of_server(void);
/* Whether a server that writes version @server can read @version. */
bool version_is_readable(unsigned int version, unsigned int server);

#endif
