// SPDX-License-Identifier: GPL-2.0
/*
 * The server's cursors depend on its hash seed and table size.  Here a cursor is a position in the
 * order of index.h, so it is valid on every host and across restarts.
 */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "../clients/command.h"
#include "../log/run.h"
#include "../server/call.h"
#include "index.h"
#include "review.h"
#include "scan.h"

#define DEFAULT_COUNT 10

static const struct kind {
	const char *name;
	enum redis_key_type type;
	const char *value;	/* the command that returns a member's value, if it has one */
} kinds[] = {
	{ "scan", REDIS_KEY_EMPTY, NULL },
	{ "sscan", REDIS_KEY_SET, NULL },
	{ "hscan", REDIS_KEY_HASH, "HGET" },
	{ "zscan", REDIS_KEY_ZSET, "ZSCORE" },
};

#define KINDS (sizeof(kinds) / sizeof(kinds[0]))

struct scan {
	struct kind kind;
	struct redis_string *key, *pattern, *type;	/* each may be NULL */
	uint64_t cursor;
	long long count;
};

/* Matches @letter against the class that follows a "[", and advances *@at past it. */
static bool class_matches(const unsigned char **at, const unsigned char *end, unsigned char letter)
{
	const unsigned char *next = *at;
	bool negated = next < end && *next == '^', found = false;

	for (next += negated; next < end && *next != ']'; next++) {
		if (*next == '\\' && end - next >= 2) {
			found |= *++next == letter;
		} else if (end - next >= 3 && next[1] == '-') {
			found |= (next[0] <= letter && letter <= next[2]) ||
				 (next[2] <= letter && letter <= next[0]);
			next += 2;
		} else {
			found |= *next == letter;
		}
	}
	*at = next + (next < end);
	return found != negated;
}

/* The same for any element of a pattern except "*". */
static bool element_matches(const unsigned char **at, const unsigned char *end,
			    unsigned char letter)
{
	unsigned char first = *(*at)++;

	if (first == '[')
		return class_matches(at, end, letter);
	if (first == '\\' && *at < end)
		return *(*at)++ == letter;
	return first == '?' || first == letter;
}

/* After a mismatch, only the last "*" needs to take another character. */
static bool matches(const struct redis_string *pattern, const struct member *member)
{
	size_t size, done = 0, star_done = 0;
	const unsigned char *at = (const unsigned char *)redis.text(pattern, &size);
	const unsigned char *end = at + size, *star = NULL;

	while (done < member->size) {
		if (at < end && *at == '*') {
			star = ++at;
			star_done = done;
		} else if (at < end && element_matches(&at, end, member->text[done])) {
			done++;
		} else if (star) {
			at = star;
			done = ++star_done;
		} else {
			return false;
		}
	}
	while (at < end && *at == '*')
		at++;
	return at == end;
}

static bool is_wanted(struct redis_ctx *ctx, const struct scan *scan, const struct member *member)
{
	struct redis_reply *reply;
	const char *type;
	size_t size;
	bool same;

	if (scan->pattern && !matches(scan->pattern, member))
		return false;
	if (!scan->type)
		return true;
	reply = call_plain(ctx, "TYPE", "Eb", member->text, (size_t)member->size);
	type = redis.reply_text(reply, &size);
	same = size == strlen(redis.text(scan->type, NULL)) &&
	       !strncasecmp(type, redis.text(scan->type, NULL), size);
	redis.free_reply(reply);
	return same;
}

/* @argv begins at the cursor.  The server has accepted it, unless the key does not exist. */
static void parse(struct scan *scan, struct redis_string **argv, int argc)
{
	scan->cursor = strtoull(redis.text(argv[0], NULL), NULL, 10);
	scan->count = DEFAULT_COUNT;
	for (int i = 1; i < argc; i++) {
		if (is_word(argv[i], "novalues") || is_word(argv[i], "noscores"))
			scan->kind.value = NULL;
		else if (i + 1 < argc && is_word(argv[i], "match"))
			scan->pattern = argv[++i];
		else if (i + 1 < argc && is_word(argv[i], "type"))
			scan->type = argv[++i];
		else if (i + 1 < argc && is_word(argv[i], "count"))
			redis.to_integer(argv[++i], &scan->count);
	}
}

static void answer(struct redis_ctx *ctx, const struct scan *scan, uint64_t cursor,
		   struct member **found, size_t count)
{
	char text[24];

	redis.answer_array(ctx, 2);
	redis.answer_text(ctx, text, sprintf(text, "%llu", (unsigned long long)cursor));
	redis.answer_array(ctx, scan->kind.value ? 2 * count : count);
	for (size_t i = 0; i < count; i++) {
		redis.answer_text(ctx, found[i]->text, found[i]->size);
		if (scan->kind.value)
			call_answer(ctx, call_plain(ctx, scan->kind.value, "Esb", scan->key,
						    found[i]->text, (size_t)found[i]->size));
	}
}

/* Like the server, this returns a small collection in one call. */
static void walk(struct redis_ctx *ctx, const struct scan *scan, size_t size)
{
	struct index *index = index_get(ctx, scan->key, scan->kind.type, size);
	struct member *member = index_seek(ctx, index, scan->cursor);
	long long left = size <= INDEX_SMALL ? INDEX_SMALL : scan->count;
	struct bytes found = { 0 };
	uint64_t last = 0;

	/* A cursor cannot point between members that have the same hash. */
	for (; member && (left-- > 0 || member->hash == last);
	     member = index_next(ctx, index, member)) {
		last = member->hash;
		if (is_wanted(ctx, scan, member))
			bytes_put(&found, &member, sizeof(member));
	}
	answer(ctx, scan, member ? last + 1 : 0, (struct member **)found.at,
	       found.size / sizeof(member));
	bytes_free(&found);
	index_put(index);
}

/* paxos.scan NAME [key] cursor [option]... */
static int run_scan(struct redis_ctx *ctx, struct redis_string **argv, int argc)
{
	struct scan scan = { 0 };
	struct redis_reply *reply;
	const char *why;
	size_t size;
	int cursor;

	for (size_t i = 0; i < KINDS; i++) {
		if (is_word(argv[1], kinds[i].name))
			scan.kind = kinds[i];
	}
	if (!scan.kind.name)
		return redis.wrong_arity(ctx);
	/* The server checks the arguments. */
	reply = call_plain(ctx, scan.kind.name, "Ev", argv + 2, (size_t)argc - 2);
	if (redis.reply_type(reply) == REDIS_REPLY_ERROR)
		return call_answer(ctx, reply);
	redis.free_reply(reply);
	scan.key = scan.kind.type == REDIS_KEY_EMPTY ? NULL : argv[2];
	cursor = scan.key ? 3 : 2;
	parse(&scan, argv + cursor, argc - cursor);
	size = index_size(ctx, scan.key, scan.kind.type);
	why = size ? index_refusal(scan.kind.type) : NULL;
	if (why && run.rules >= 5)
		return redis.answer_error(ctx, why);
	if (size && !why)
		walk(ctx, &scan, size);
	else
		answer(ctx, &scan, 0, NULL, 0);
	return REDIS_OK;
}

static void in_script(struct redis_filter *filter)
{
	if (run.rules < 2)
		review_refuse_in_script(filter);
	else
		filter_prefix(filter, "paxos.scan");
}

void scan_open(void)
{
	command_adapt_in_scripts("scan sscan hscan zscan", in_script);
	command_add("paxos.scan", -2, run_scan, "readonly", 0);
}
