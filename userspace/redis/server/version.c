// SPDX-License-Identifier: GPL-2.0
/* Versions of the RDB format, which snapshots and DUMP payloads share. */
#include "call.h"
#include "version.h"

#define FOOTER_BYTES 10		/* of a payload: the RDB version and a checksum */
#define LAST_SHARED 11		/* after this one, the formats of Redis and Valkey differ */
#define FIRST_VALKEY 80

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
