// SPDX-License-Identifier: GPL-2.0
/*
 * maxmemory, which Redis itself has as 0: it would refuse what the log runs, or throw keys away.
 */
#include <stdatomic.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "../server/call.h"
#include "../server/clock.h"
#include "memory.h"

#define LOOK_MS 100		/* between two calls of INFO, which is slow */
#define OUTPUT_LIMIT "client-output-buffer-limit"
/* Like those whose names contain "store", these can add far more than their own size. */
#define AMPLIFYING "bitfield bitop copy georadius georadiusbymember pfmerge sort"

static struct {
	uint64_t limit;
	size_t (*measure)(void);	/* the server's own function, or NULL */
	uint64_t used;			/* according to INFO */
	int64_t looked_ms;		/* 0: never with this limit */

	_Atomic uint64_t output_limit;
} memory;

void memory_limit(uint64_t bytes)
{
	memory.limit = bytes;
	memory.looked_ms = 0;
}

uint64_t memory_limited_to(void)
{
	return memory.limit;
}

static uint64_t in_use(void)
{
	struct redis_reply *reply;
	const char *text;

	if (memory.measure)
		return memory.measure();
	if (memory.looked_ms && clock_steady_ms() - memory.looked_ms < LOOK_MS)
		return memory.used;
	memory.looked_ms = clock_steady_ms();
	reply = call_plain(call_ctx, "INFO", "c", "memory");
	text = reply_contains(reply, "used_memory:");
	memory.used = text ? strtoull(text + strlen("used_memory:"), NULL, 10) : 0;
	call_free(reply);
	return memory.used;
}

bool memory_is_short(void)
{
	return memory.limit && in_use() > memory.limit;
}

bool memory_admits(const struct command *command, struct redis_string **argv, int argc,
		   uint64_t *growth)
{
	bool bits;
	long long offset;

	if (!memory.limit || !command_may_grow(command, argc > 1 ? argv[1] : NULL))
		return true;
	if (strstr(command->name, "store") || names_has(AMPLIFYING, command->name))
		return false;
	bits = !strcmp(command->name, "setbit");
	if ((bits || !strcmp(command->name, "setrange")) && argc > 2 &&
	    !redis.to_integer(argv[2], &offset) && offset > 0)
		*growth += bits ? offset / 8 : offset;
	return *growth <= memory.limit && in_use() <= memory.limit - *growth;
}

uint64_t memory_output_limit(void)
{
	return atomic_load_explicit(&memory.output_limit, memory_order_relaxed);
}

/* The setting begins with "normal HARD SOFT SECONDS". */
static void read_output_limit(void)
{
	char text[64];

	call_setting(OUTPUT_LIMIT, text, sizeof(text));
	memory.output_limit = strtoull(text + strcspn(text, " "), NULL, 10);
}

static void on_config(struct redis_ctx *ctx, struct redis_event event, uint64_t sub, void *data)
{
	const struct redis_config_change *change = data;

	for (uint32_t i = 0; i < change->count; i++)
		if (!strcasecmp(change->names[i], OUTPUT_LIMIT))
			read_output_limit();
}

void memory_open(void)
{
	memory.measure = redis_find_internal("zmalloc_used_memory");
	read_output_limit();
	redis.subscribe_event(call_ctx, (struct redis_event){ REDIS_EVENT_CONFIG, 1 }, on_config);
}
