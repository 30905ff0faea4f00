// SPDX-License-Identifier: GPL-2.0
/* Versions of the server, and of the RDB format, which snapshots and DUMP payloads share. */
#include <stdio.h>

#include "call.h"
#include "version.h"

#define FOOTER_BYTES 10		/* of a payload: the RDB version and a checksum */
#define LAST_SHARED 11		/* after this one, the formats of Redis and Valkey differ */
#define FIRST_VALKEY 80

/* Before raising these, review the server's new commands, RDB types and internal functions. */
#define NEWEST_REDIS VERSION(8, 12, 255)
#define NEWEST_VALKEY VERSION(9, 2, 255)

bool version_is_supported(void)
{
	return redis.server_version() <= (redis.valkey ? NEWEST_VALKEY : NEWEST_REDIS);
}

bool version_is_comparable(uint32_t version)
{
	return version >> 8 == (uint32_t)redis.server_version() >> 8;
}

/* Redis 7.2.0 to 7.2.4 pass Lua's 100000000 to a command as "1e+8" (redis#13115). */
uint32_t version_series_refine(uint32_t series, uint32_t version)
{
	if (series != VERSION(7, 2, 0) >> 8)
		return series;
	return series | (version < VERSION(7, 2, 5) ? SERIES_EARLY : SERIES_LATE);
}

uint32_t version_series_of(uint32_t version)
{
	return version_series_refine((redis.valkey ? SERIES_VALKEY : 0) | version >> 8, version);
}

uint32_t version_series(void)
{
	static uint32_t own;

	if (!own)
		own = version_series_of(redis.server_version());
	return own;
}

struct series_name version_series_name(uint32_t series)
{
	struct series_name name = { "" };

	if (series)
		snprintf(name.text, sizeof(name.text), "%s-%u.%u%s",
			 series & SERIES_VALKEY ? "valkey" : "redis", series >> 8 & 0x1f,
			 series & 0xff, series & SERIES_EARLY ? "-early" : "");
	return name;
}

/* All hosts execute the same entries, so an entry that crashes a server crashes all of them. */
const char *version_refusal(bool (*allows)(const char *name))
{
	int version = redis.server_version(), newest = redis.valkey ? NEWEST_VALKEY : NEWEST_REDIS;
	struct series_name series = version_series_name(version_series());

	/* Earlier servers lack a function of the API. */
	if (version < VERSION(7, 0, 8))
		return "Redis 7.0.6 and 7.0.7 corrupt memory when a module adds arguments to a script's command (redis#11652): "
		       VERSION_REQUIRED;
	if (version <= newest || allows(series.text))
		return NULL;
	return formatted("this module supports servers up to version %d.%d, and a later one could crash or diverge on every host: upgrade the module, or accept the risk with the module arguments \"allow %s\"",
			 newest >> 16, newest >> 8 & 0xff, series.text);
}

unsigned int version_of_payload(const char *payload, size_t size)
{
	const unsigned char *bytes = (const unsigned char *)payload;

	if (size < FOOTER_BYTES)
		return 0;
	return bytes[size - FOOTER_BYTES] | bytes[size - FOOTER_BYTES + 1] << 8;
}

unsigned int version_of_server(void)
{
	static unsigned int version;
	struct redis_reply *reply;
	const char *payload;
	size_t size;

	if (version)
		return version;
	reply = call_plain(call_ctx, "FUNCTION", "Ec", "DUMP");
	payload = redis.reply_text(reply, &size);
	if (redis.reply_type(reply) == REDIS_REPLY_STRING)
		version = version_of_payload(payload, size);
	redis.free_reply(reply);
	return version;
}

bool version_is_readable(unsigned int version, unsigned int server)
{
	return version <= (server >= FIRST_VALKEY && version < FIRST_VALKEY ? LAST_SHARED : server);
}
