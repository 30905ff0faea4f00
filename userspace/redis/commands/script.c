// SPDX-License-Identifier: GPL-2.0
/*
 * Scripts, by the SHA-1 of their text.  They are learned where the log runs them, so every host
 * knows the same ones, and they are in the snapshot.
 */
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "../server/host.h"
#include "../server/call.h"
#include "../clients/command.h"
#include "../log/entry.h"
#include "../log/run.h"
#include "script.h"
#include "sha1.h"

#define SCRIPTS_MAX 65536	/* then all are forgotten, and clients bring theirs again */
#define BUCKETS 1024

struct script {
	char name[SHA1_TEXT + 1];
	struct bytes text;
	struct script *next;
};

static struct script *table[BUCKETS];
static unsigned int count;

static struct script **bucket_of(const char *name)
{
	char head[5] = { 0 };

	memcpy(head, name, 4);
	return &table[strtoul(head, NULL, 16) % BUCKETS];
}

static struct script *find(const char *name)
{
	struct script *script = *bucket_of(name);

	while (script && strncasecmp(script->name, name, SHA1_TEXT))
		script = script->next;
	return script;
}

static void forget(void)
{
	for (int i = 0; i < BUCKETS; i++) {
		struct script *script;

		while ((script = table[i])) {
			table[i] = script->next;
			bytes_free(&script->text);
			free(script);
		}
	}
	count = 0;
}

static void learn(const char *text, size_t size)
{
	struct script *script, **bucket;
	char name[SHA1_TEXT + 1];

	sha1(text, size, name);
	if (find(name))
		return;
	if (count == SCRIPTS_MAX)
		forget();
	script = must(calloc(1, sizeof(*script)));
	memcpy(script->name, name, sizeof(name));
	bytes_put(&script->text, text, size);
	bucket = bucket_of(name);
	script->next = *bucket;
	*bucket = script;
	count++;
}

/* A server has one math.random(), which no snapshot holds, and scripts that read draw from. */
static void seed(void)
{
	static uint64_t seeded;
	uint64_t mixed = run.slot * 0x9e3779b97f4a7c15ull + run.clock_ms;

	if (seeded == run.slot)
		return;
	seeded = run.slot;
	mixed = (mixed ^ mixed >> 32) * 0x9e3779b97f4a7c15ull;
	redis.free_reply(call_plain(call_ctx, "EVAL", "Eccl", "math.randomseed(ARGV[1])", "0",
				    (long long)(mixed >> 33)));
}

static void on_function(struct redis_filter *filter)
{
	(void)filter;
	seed();
}

/* EVAL text ... */
static void on_eval(struct redis_filter *filter)
{
	size_t size;
	const char *text;

	if (redis.filter_count(filter) < 3)
		return;
	text = redis.text(redis.filter_get(filter, 1), &size);
	learn(text, size);
	/* To seed costs as much as a short script.  With "load" it may run any other text. */
	if (memmem(text, size, "random", 6) || memmem(text, size, "load", 4))
		seed();
}

/* SCRIPT LOAD text, SCRIPT FLUSH [how] */
static void on_script(struct redis_filter *filter)
{
	int words = redis.filter_count(filter);
	size_t size;
	const char *text;

	if (words > 1 && is_word(redis.filter_get(filter, 1), "flush")) {
		forget();
	} else if (words == 3 && is_word(redis.filter_get(filter, 1), "load")) {
		text = redis.text(redis.filter_get(filter, 2), &size);
		learn(text, size);
	}
}

/* The text that EVAL or EVALSHA names; NULL: nobody knows it. */
static const char *text_of(const struct redis_string *command, const struct redis_string *word,
			   size_t *size)
{
	const char *text = redis.text(word, size);
	struct script *script;

	if (is_word(command, "eval"))
		return text;
	script = *size == SHA1_TEXT ? find(text) : NULL;
	if (!script)
		return NULL;
	*size = script->text.size;
	return (char *)script->text.at;
}

/* In its first line, "#!lua flags=no-writes,allow-oom". */
static bool says(const char *text, size_t size, const char *flag)
{
	const char *end = size > 2 && !memcmp(text, "#!", 2) ? memchr(text, '\n', size) : NULL;

	return end && memmem(text, end - text, flag, strlen(flag));
}

bool script_reads(const struct redis_string *command, const struct redis_string *script)
{
	const char *text;
	size_t size;

	if (is_word(command, "fcall"))
		return true;
	text = text_of(command, script, &size);
	return text && says(text, size, "no-writes");
}

/* What stands behind @name among the fields of @from. */
static struct redis_reply *field(struct redis_reply *from, const char *name)
{
	for (size_t i = 0; i + 1 < redis.reply_length(from); i += 2) {
		size_t size;
		const char *text = redis.reply_text(redis.reply_element(from, i), &size);

		if (size == strlen(name) && !memcmp(text, name, size))
			return redis.reply_element(from, i + 1);
	}
	return NULL;
}

static bool is_called(struct redis_reply *function, const struct redis_string *name)
{
	size_t size;
	const char *text = redis.reply_text(field(function, "name"), &size);
	struct redis_string *string = redis.string(NULL, text, size);
	bool same = !redis.compare(string, (struct redis_string *)name);

	redis.free_string(NULL, string);
	return same;
}

/* Redis tells flags of functions only with all of them. */
static bool function_says(const struct redis_string *name, const char *flag)
{
	struct redis_reply *all = call_plain(call_ctx, "FUNCTION", "c", "LIST");
	bool found = false;

	for (size_t i = 0; i < redis.reply_length(all); i++) {
		struct redis_reply *functions = field(redis.reply_element(all, i), "functions");

		for (size_t j = 0; j < redis.reply_length(functions); j++) {
			struct redis_reply *function = redis.reply_element(functions, j);

			found |= is_called(function, name) &&
				 command_has_flag(field(function, "flags"), flag);
		}
	}
	redis.free_reply(all);
	return found;
}

enum script_when_full script_when_full(struct redis_string **argv, int argc)
{
	bool function = is_word(argv[0], "fcall"), says_nothing, reads, adds;
	const char *text = NULL;
	size_t size = 0;

	if (argc > 1 && !function)
		text = text_of(argv[0], argv[1], &size);
	says_nothing = !function && (!text || size < 2 || memcmp(text, "#!", 2));
	if (argc < 2 || says_nothing)
		return SCRIPT_ADDS_NOTHING;
	adds = function ? function_says(argv[1], "allow-oom") : says(text, size, "allow-oom");
	reads = function ? function_says(argv[1], "no-writes") : says(text, size, "no-writes");
	if (adds)
		return SCRIPT_MAY_ADD;
	return reads ? SCRIPT_ADDS_NOTHING : SCRIPT_REFUSED;
}

/* EVALSHA name ...: as EVAL text ... */
static bool pack(struct redis_ctx *ctx, struct redis_string **argv, int argc,
		 struct bytes *operation)
{
	struct redis_string **copy;
	struct script *script;
	size_t size;
	const char *name;

	if (argc < 3) {
		entry_put_command(operation, redis.selected_db(ctx), argv, argc);
		return true;
	}
	name = redis.text(argv[1], &size);
	script = size == SHA1_TEXT ? find(name) : NULL;
	if (!script) {
		redis.answer_error(ctx, "NOSCRIPT No matching script. Please use EVAL.");
		return false;
	}
	/* The array is the client's own. */
	copy = must(malloc(argc * sizeof(*copy)));
	memcpy(copy, argv, argc * sizeof(*copy));
	copy[0] = redis.string(NULL, "EVAL", 4);
	copy[1] = redis.string(NULL, (char *)script->text.at, script->text.size);
	entry_put_command(operation, redis.selected_db(ctx), copy, argc);
	redis.free_string(NULL, copy[0]);
	redis.free_string(NULL, copy[1]);
	free(copy);
	return true;
}

void script_save(struct redis_io *io)
{
	redis.save_unsigned(io, count);
	for (int i = 0; i < BUCKETS; i++) {
		for (struct script *script = table[i]; script; script = script->next)
			redis.save_text(io, (char *)script->text.at, script->text.size);
	}
}

void script_load(struct redis_io *io)
{
	forget();
	for (uint64_t left = redis.load_unsigned(io); left; left--) {
		size_t size;
		char *text = redis.load_text(io, &size);

		learn(text, size);
		redis.free(text);
	}
}

void script_begin(void)
{
	for (int i = 0; i < BUCKETS; i++) {
		for (struct script *script = table[i]; script; script = script->next)
			redis.free_reply(call_plain(call_ctx, "SCRIPT", "Ecb", "LOAD",
						    script->text.at, script->text.size));
	}
}

void script_open(void)
{
	static const char *const runs[] = {
		"eval", "evalsha", "eval_ro", "evalsha_ro", "fcall", "fcall_ro",
	};

	for (size_t i = 0; i < sizeof(runs) / sizeof(runs[0]); i++)
		command_named(runs[i])->runs_others = true;
	command_named("eval")->alike = on_eval;
	command_named("fcall")->alike = on_function;
	command_named("script")->alike = on_script;
	command_named("evalsha")->pack = pack;
}
