// SPDX-License-Identifier: GPL-2.0
/*
 * maxmemory, which Redis itself has as 0: it would refuse what the log runs, or throw keys away.
 */
#include <stdlib.h>

#include "../server/call.h"
#include "../server/clock.h"
#include "memory.h"

#define LOOK_MS 100		/* between looks at how much is used */

static uint64_t limit;
static int64_t looked;		/* 0: never with this limit */

void memory_limit(uint64_t bytes)
{
	limit = bytes;
	looked = 0;
}

uint64_t memory_limited_to(void)
{
	return limit;
}

bool memory_is_short(void)
{
	static bool is_short;
	int64_t now = clock_steady_ms();
	struct redis_reply *reply;
	const char *text;

	if (!limit)
		return false;
	if (looked && now - looked < LOOK_MS)
		return is_short;
	looked = now;
	reply = call_plain(call_ctx, "INFO", "c", "memory");
	text = reply_contains(reply, "used_memory:");
	is_short = text && strtoull(text + 12, NULL, 10) > limit;
	call_free(reply);
	return is_short;
}
