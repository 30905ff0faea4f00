/* SPDX-License-Identifier: GPL-2.0 */
/* The arguments of commands: single strings, lists of them, and those that a filter sees. */
#ifndef PAXOS_REDIS_ARGS_H
#define PAXOS_REDIS_ARGS_H

#include "api.h"

struct redis_string *string_from(const char *text);
/* Empty if @reply has no text. */
struct redis_string *string_from_reply(struct redis_reply *reply);
/* In whatever letters. */
bool is_word(const struct redis_string *string, const char *word);

/* A growing list, which owns its strings.  All zeros is an empty one. */
struct args {
	struct redis_string **at;
	size_t count, room;
};

void args_add(struct args *args, struct redis_string *string);
void args_add_copies(struct args *args, struct redis_string **from, size_t count);
void args_free(struct args *args);

/* True if argument @at exists and is @word. */
bool filter_has(struct redis_filter *filter, int at, const char *word);
/* True if any argument from @first on is @word. */
bool filter_contains(struct redis_filter *filter, int first, const char *word);
/* The caller frees the array, but not the strings. */
struct redis_string **filter_argv(struct redis_filter *filter);
/* These run the command @name instead.  The first passes it the original name as an argument. */
void filter_prefix(struct redis_filter *filter, const char *name);
void filter_rename(struct redis_filter *filter, const char *name);

#endif
