/* SPDX-License-Identifier: GPL-2.0 */
/* Versions of the server, and of the RDB format, which snapshots and DUMP payloads share. */
#ifndef PAXOS_REDIS_VERSION_H
#define PAXOS_REDIS_VERSION_H

#include <stddef.h>
#include <stdint.h>

/* As redis.server_version() returns it. */
#define VERSION(major, minor, patch) ((major) << 16 | (minor) << 8 | (patch))
#define VERSION_REQUIRED "Redis 7.0.8 or later is required"

#define SERIES_VALKEY 0x8000
/* Since rules 5, Redis 7.2 is two series.  Without either flag, its number stands for both. */
#define SERIES_EARLY 0x4000
#define SERIES_LATE 0x2000

/* The series @number as operations of these @rules name it. */
static inline uint32_t version_series_in(unsigned int rules, uint32_t number)
{
	return rules >= 5 ? number : number & ~(SERIES_EARLY | SERIES_LATE);
}

/* They are equal, or one includes the other. */
static inline bool version_series_match(uint32_t a, uint32_t b)
{
	return a == b || a == version_series_in(4, b) || b == version_series_in(4, a);
}

struct series_name {
	char text[24];
};

/* This server's product, the first two numbers of its version and those flags, in 16 bits. */
uint32_t version_series(void);
/* The same for another version of this server's product. */
uint32_t version_series_of(uint32_t version);
/* The same for a server with @version, whose @series is known as rules 4 name it. */
uint32_t version_series_refine(uint32_t series, uint32_t version);
/* Such as "redis-7.0"; empty for 0. */
struct series_name version_series_name(uint32_t series);
/* True if @version differs from this server's at most in its third number. */
bool version_is_comparable(uint32_t version);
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
