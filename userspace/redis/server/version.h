/* SPDX-License-Identifier: GPL-2.0 */
/* Versions of the server, and of the RDB format, which snapshots and DUMP payloads share. */
#ifndef PAXOS_REDIS_VERSION_H
#define PAXOS_REDIS_VERSION_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

/* As redis.server_version() returns it. */
#define VERSION(major, minor, patch) ((major) << 16 | (minor) << 8 | (patch))
#define VERSION_REQUIRED "Redis 7.0.8 or later is required"

struct series_name {
	char text[16];
};

/* This server's product and the first two numbers of its version, in 16 bits. */
uint32_t version_series(void);
/* The same for another version of this server's product. */
uint32_t version_series_of(uint32_t version);
/* Such as "redis-7.0"; empty for 0. */
struct series_name version_series_name(uint32_t series);
/* False if the server is from a later release series than any that was reviewed and tested. */
bool version_is_supported(void);
/* NULL, or why the module must not run in this server.  @allows: see profile_allows(). */
const char *version_refusal(bool (*allows)(const char *name));

/* 0 if it is too short to have one. */
unsigned int version_of_payload(const char *payload, size_t size);
/* The version that this server writes, or 0 if FUNCTION is renamed. */
unsigned int version_of_server(void);
/* Whether a server that writes version @server can read @version. */
bool version_is_readable(unsigned int version, unsigned int server);

#endif
