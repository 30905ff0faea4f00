// SPDX-License-Identifier: GPL-2.0
/*
 * Corrects the fields of INFO that are wrong because the module does Redis's work.  The module API
 * can only add sections, so this file edits the text of the reply.
 */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "clients/command.h"
#include "clients/memory.h"
#include "commands/deadline.h"
#include "failover/health.h"
#include "server/call.h"
#include "stats.h"

#define VALUE_MAX 32

struct stats stats;

static void put_number(char *value, uint64_t number)
{
	snprintf(value, VALUE_MAX, "%llu", (unsigned long long)number);
}

static void fix_maxmemory(char *value)
{
	put_number(value, memory_limited_to());
}

static void fix_maxmemory_human(char *value)
{
	const char *unit = "BKMGTP";
	double size = memory_limited_to();

	for (; size >= 1024 && unit[1]; unit++)
		size /= 1024;
	snprintf(value, VALUE_MAX, "%.*f%c", *unit == 'B' ? 0 : 2, size, *unit);
}

/* No key is ever evicted, whatever the configuration says. */
static void fix_policy(char *value)
{
	snprintf(value, VALUE_MAX, "noeviction");
}

static void fix_expired_keys(char *value)
{
	put_number(value, stats.expired_keys);
}

static void fix_expired_fields(char *value)
{
	put_number(value, stats.expired_fields);
}

static void fix_average_ttl(char *value)
{
	long long shifted = strtoll(value, NULL, 10);

	put_number(value, shifted > DEADLINE_SHIFT ? shifted - DEADLINE_SHIFT : 0);
}

static void fix_role(char *value)
{
	if (health_is_down())
		snprintf(value, VALUE_MAX, "down");
}

/* Each label includes the character that precedes it. */
static const struct correction {
	const char *label;
	void (*fix)(char *value);
} corrections[] = {
	{ "\nmaxmemory:", fix_maxmemory },
	{ "\nmaxmemory_human:", fix_maxmemory_human },
	{ "\nmaxmemory_policy:", fix_policy },
	{ "\nexpired_keys:", fix_expired_keys },
	{ "\nexpired_subkeys:", fix_expired_fields },
	{ ",avg_ttl=", fix_average_ttl },
	{ "\nrole:", fix_role },
};

static const struct correction *correction_at(const char *at, const char *end)
{
	if (*at != '\n' && *at != ',')
		return NULL;
	for (size_t i = 0; i < sizeof(corrections) / sizeof(corrections[0]); i++) {
		size_t length = strlen(corrections[i].label);

		if (length < (size_t)(end - at) && !memcmp(at, corrections[i].label, length))
			return &corrections[i];
	}
	return NULL;
}

static void correct(struct bytes *result, const char *text, const char *end)
{
	for (const char *at = text; at < end; at++) {
		const struct correction *correction = correction_at(at, end);
		char value[VALUE_MAX];

		if (!correction)
			continue;
		at += strlen(correction->label);
		bytes_put(result, text, at - text);
		/* Every line ends with CR LF. */
		text = at + strcspn(at, ",\r");
		snprintf(value, sizeof(value), "%.*s", (int)(text - at), at);
		correction->fix(value);
		bytes_put(result, value, strlen(value));
		at = text - 1;
	}
	bytes_put(result, text, end - text);
}

static int info(struct redis_ctx *ctx, struct redis_string **argv, int argc)
{
	struct redis_reply *reply = call_plain(ctx, "INFO", "Ev", argv + 1, (size_t)argc - 1);
	struct bytes result = { 0 };
	size_t size;
	const char *text = redis.reply_text(reply, &size);

	if (redis.reply_type(reply) != REDIS_REPLY_STRING)
		return call_answer(ctx, reply);
	correct(&result, text, text + size);
	redis.answer_verbatim(ctx, size ? (char *)result.at : "", result.size);
	bytes_free(&result);
	redis.free_reply(reply);
	return REDIS_OK;
}

/* The module makes no calls of its own in the middle of a script or of loading. */
static bool cannot_call(struct redis_filter *filter)
{
	return call_under_way() || redis.ctx_flags(call_ctx) & REDIS_CTX_LOADING;
}

void stats_open(void)
{
	struct command *command = command_named("info");

	command->is_plain = cannot_call;
	command->handle = info;
}
