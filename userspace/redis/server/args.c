// SPDX-License-Identifier: GPL-2.0
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "args.h"
#include "host.h"

struct redis_string *string_from(const char *text)
{
	return redis.string(NULL, text, strlen(text));
}

struct redis_string *string_from_reply(struct redis_reply *reply)
{
	size_t size;
	const char *text = redis.reply_text(reply, &size);

	return redis.string(NULL, text ?: "", text ? size : 0);
}

bool is_word(const struct redis_string *string, const char *word)
{
	size_t size;
	const char *text = redis.text(string, &size);

	return size == strlen(word) && !strncasecmp(text, word, size);
}

void args_add(struct args *args, struct redis_string *string)
{
	if (args->count == args->room) {
		args->room = 2 * args->room + 8;
		args->at = must(realloc(args->at, args->room * sizeof(*args->at)));
	}
	args->at[args->count++] = string;
}

void args_add_copies(struct args *args, struct redis_string **from, size_t count)
{
	for (size_t i = 0; i < count; i++)
		args_add(args, redis.string_copy(NULL, from[i]));
}

void args_free(struct args *args)
{
	for (size_t i = 0; i < args->count; i++)
		redis.free_string(NULL, args->at[i]);
	free(args->at);
}

bool filter_has(struct redis_filter *filter, int at, const char *word)
{
	return at < redis.filter_count(filter) && is_word(redis.filter_get(filter, at), word);
}

bool filter_contains(struct redis_filter *filter, int first, const char *word)
{
	for (int i = first; i < redis.filter_count(filter); i++)
		if (is_word(redis.filter_get(filter, i), word))
			return true;
	return false;
}

struct redis_string **filter_argv(struct redis_filter *filter)
{
	int argc = redis.filter_count(filter);
	struct redis_string **argv = must(malloc(argc * sizeof(*argv)));

	for (int i = 0; i < argc; i++)
		argv[i] = redis.filter_get(filter, i);
	return argv;
}

void filter_prefix(struct redis_filter *filter, const char *name)
{
	redis.filter_insert(filter, 0, string_from(name));
}

void filter_rename(struct redis_filter *filter, const char *name)
{
	redis.filter_replace(filter, 0, string_from(name));
}
