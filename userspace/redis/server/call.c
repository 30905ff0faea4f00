// SPDX-License-Identifier: GPL-2.0
/*
 * Commands that the module has Redis run.
 *
 * Redis takes references of its own to the arguments, and stores strings in a compact form only if
 * nobody else has one.  So ours are dropped as soon as it has its own: when the filter is called.
 */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "call.h"

enum call_mode call_mode;
struct redis_ctx *call_ctx;

static struct redis_string **ours;
static int our_count;

void call_open(struct redis_ctx *ctx)
{
	call_ctx = redis.detached_ctx(ctx);
}

enum call_mode call_enter(enum call_mode mode)
{
	enum call_mode before = call_mode;

	call_mode = mode;
	return before;
}

void call_leave(enum call_mode before)
{
	call_mode = before;
}

void call_begun(void)
{
	struct redis_string **strings = ours;

	ours = NULL;
	for (int i = 0; strings && i < our_count; i++)
		redis.free_string(NULL, strings[i]);
}

struct redis_reply *call_command(enum call_mode mode, const char *format,
				 struct redis_string **argv, int argc)
{
	enum call_mode before = call_enter(mode);
	struct redis_reply *reply;

	ours = argv;
	our_count = argc;
	reply = redis.call(call_ctx, redis.text(argv[0], NULL), format, argv + 1, (size_t)argc - 1);
	call_begun();	/* if it came to no call */
	call_leave(before);
	return reply;
}

/* open_key() returns NULL for a missing key, which the other functions take as an empty one. */
size_t call_key_length(struct redis_ctx *ctx, struct redis_string *name, int type, int mode)
{
	struct redis_key *key = redis.open_key(ctx, name, mode);
	size_t length = redis.key_type(key) == type ? redis.key_length(key) : 0;

	redis.close_key(key);
	return length;
}

enum redis_key_type call_key_type(struct redis_ctx *ctx, struct redis_string *name)
{
	struct redis_key *key = redis.open_key(ctx, name, REDIS_READ | REDIS_NO_TOUCH);
	enum redis_key_type type = redis.key_type(key);

	redis.close_key(key);
	return type;
}

void call_setting(const char *name, char *value, size_t size)
{
	struct redis_reply *reply = call_plain(call_ctx, "CONFIG", "cc", "GET", name);
	size_t length;
	const char *text;

	value[0] = '\0';
	if (reply && redis.reply_length(reply) == 2) {
		text = redis.reply_text(redis.reply_element(reply, 1), &length);
		snprintf(value, size, "%.*s", text ? (int)length : 0, text);
	}
	call_free(reply);
}

long long call_number(const char *name)
{
	char text[32];

	call_setting(name, text, sizeof(text));
	return strtoll(text, NULL, 10);
}

void call_set(const char *name, const char *value)
{
	redis.free_reply(call_plain(call_ctx, "CONFIG", "Eccc", "SET", name, value));
}

void call_free(struct redis_reply *reply)
{
	if (reply)
		redis.free_reply(reply);
}

struct redis_reply *call_argv(struct redis_ctx *ctx, struct redis_string **argv, int argc)
{
	return call_plain(ctx, redis.text(argv[0], NULL), "E0v", argv + 1, (size_t)argc - 1);
}

int call_through(struct redis_ctx *ctx, struct redis_string **argv, int argc)
{
	return call_answer(ctx, call_argv(ctx, argv, argc));
}

int call_answer(struct redis_ctx *ctx, struct redis_reply *reply)
{
	redis.answer_reply(ctx, reply);
	redis.free_reply(reply);
	return REDIS_OK;
}

const char *reply_contains(struct redis_reply *reply, const char *text)
{
	size_t size;
	const char *all = reply ? redis.reply_text(reply, &size) : NULL;

	return all ? memmem(all, size, text, strlen(text)) : NULL;
}

/* The position of the first element that is @text, among those at multiples of @step. */
static size_t position_of(struct redis_reply *reply, const char *text, size_t step)
{
	size_t at = 0, size;

	for (; at < redis.reply_length(reply); at += step) {
		const char *element = redis.reply_text(redis.reply_element(reply, at), &size);

		if (element && size == strlen(text) && !memcmp(element, text, size))
			break;
	}
	return at;
}

bool reply_has(struct redis_reply *reply, const char *text)
{
	return position_of(reply, text, 1) < redis.reply_length(reply);
}

struct redis_reply *reply_field(struct redis_reply *reply, const char *name)
{
	return reply_is_array(reply) ? redis.reply_element(reply, position_of(reply, name, 2) + 1) :
				       NULL;
}

bool call_info_has(const char *section, const char *text)
{
	struct redis_reply *reply = call_plain(call_ctx, "INFO", "Ec", section);
	bool found = reply_contains(reply, text);

	redis.free_reply(reply);
	return found;
}
