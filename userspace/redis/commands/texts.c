// SPDX-License-Identifier: GPL-2.0
/*
 * The server's own script cache differs between hosts, so log entries refer to this table instead.
 *
 * Memory is bounded by generations: when the scripts used in the current one reach a limit, all
 * others are dropped and a new generation begins.  SCRIPT FLUSH only hides scripts.  A recent
 * script therefore outlasts a whole generation, and a host can propose its name in place of its
 * text although it cannot know which entries will come first.
 */
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "../log/run.h"
#include "../server/call.h"
#include "../server/host.h"
#include "../snapshot/extra.h"
#include "script.h"
#include "texts.h"

#define GENERATION_SCRIPTS 16384
#define GENERATION_BYTES (16 << 20)
#define RULES_1_SCRIPTS 65536	/* then all are dropped */
#define BUCKETS 4096

enum {
	SAVED_RECENT = 1 << 0,
	SAVED_FLUSHED = 1 << 1,
};

static struct {
	struct script *bucket[BUCKETS];
	size_t count;
	size_t recent, recent_bytes;
} table;

static struct script **bucket_of(const char *name)
{
	char head[5] = { 0 };

	memcpy(head, name, 4);
	return &table.bucket[strtoul(head, NULL, 16) % BUCKETS];
}

/* The first script if @script is NULL. */
static struct script *next_of(const struct script *script)
{
	struct script **bucket = script ? bucket_of(script->name) + 1 : table.bucket;

	if (script && script->next)
		return script->next;
	for (; bucket < table.bucket + BUCKETS; bucket++) {
		if (*bucket)
			return *bucket;
	}
	return NULL;
}

struct script *texts_find(const char *name, size_t size)
{
	struct script *script = size == SHA1_TEXT ? *bucket_of(name) : NULL;

	while (script && strncasecmp(script->name, name, SHA1_TEXT))
		script = script->next;
	return script;
}

/* Begins a new generation, with the recent scripts or with none. */
static void drop(bool all)
{
	for (int i = 0; i < BUCKETS; i++) {
		struct script **link = &table.bucket[i], *script;

		while ((script = *link)) {
			if (script->recent && !all) {
				script->recent = false;
				link = &script->next;
				continue;
			}
			*link = script->next;
			bytes_free(&script->text);
			bytes_free(&script->limited);
			free(script);
			table.count--;
		}
	}
	table.recent = 0;
	table.recent_bytes = 0;
}

/* The settings are named like encode_max_depth and decode_invalid_numbers. */
bool texts_configures(const char *text, size_t size)
{
	static const char *const stems[] = {
		"code_array", "code_invalid", "code_keep", "code_max", "code_number", "code_sparse",
	};

	if (!memmem(text, size, "code_", strlen("code_")))
		return false;
	for (size_t i = 0; i < sizeof(stems) / sizeof(stems[0]); i++)
		if (memmem(text, size, stems[i], strlen(stems[i])))
			return true;
	return false;
}

static struct script *add(const char *text, size_t size, size_t limit)
{
	struct script *script, **bucket;
	char name[SHA1_TEXT + 1];

	sha1(text, size, name);
	script = texts_find(name, SHA1_TEXT);
	if (script)
		return script;
	if (table.count >= limit)
		drop(true);
	script = must(calloc(1, sizeof(*script)));
	memcpy(script->name, name, sizeof(name));
	bytes_put(&script->text, text, size);
	/* With "load" it may run any other text. */
	script->draws = memmem(text, size, "random", 6) || memmem(text, size, "load", 4);
	script->configures = texts_configures(text, size);
	bucket = bucket_of(name);
	script->next = *bucket;
	*bucket = script;
	table.count++;
	return script;
}

static void make_recent(struct script *script)
{
	script->recent = true;
	table.recent++;
	table.recent_bytes += script->text.size;
}

void texts_use(struct script *script)
{
	script->flushed = false;
	if (script->recent || run.rules < 2)
		return;
	if (table.recent >= GENERATION_SCRIPTS || table.recent_bytes >= GENERATION_BYTES) {
		script->recent = true;
		drop(false);
		/* This bounds the server's cache too.  It compiles scripts again as needed. */
		redis.free_reply(call_plain(call_ctx, "SCRIPT", "Ec", "FLUSH"));
	}
	make_recent(script);
}

struct script *texts_learn(const char *text, size_t size)
{
	struct script *script = add(text, size, run.rules < 2 ? RULES_1_SCRIPTS : SIZE_MAX);

	texts_use(script);
	return script;
}

void texts_flush(void)
{
	if (run.rules < 2)
		drop(true);
	for (struct script *script = next_of(NULL); script; script = next_of(script))
		script->flushed = true;
}

bool texts_compile(const struct bytes *text)
{
	struct redis_reply *reply = call_plain(call_ctx, "SCRIPT", "Ecb", "LOAD",
					       text->size ? (char *)text->at : "", text->size);
	bool compiles = redis.reply_type(reply) != REDIS_REPLY_ERROR;

	redis.free_reply(reply);
	return compiles;
}

void script_save(struct redis_io *io)
{
	redis.save_unsigned(io, table.count);
	for (struct script *script = next_of(NULL); script; script = next_of(script))
		redis.save_text(io, (char *)script->text.at, script->text.size);
}

void script_load(struct redis_io *io)
{
	drop(true);
	for (uint64_t left = redis.load_unsigned(io); left; left--) {
		size_t size;
		char *text = redis.load_text(io, &size);

		add(text, size, SIZE_MAX);
		redis.free(text);
	}
}

void script_begin(void)
{
	for (struct script *script = next_of(NULL); script; script = next_of(script)) {
		if (!script->flushed)
			texts_compile(&script->text);
	}
}

static void save_states(struct bytes *bytes)
{
	for (struct script *script = next_of(NULL); script; script = next_of(script)) {
		bytes_put_block(bytes, script->name, SHA1_TEXT);
		bytes_put_u32(bytes, (script->recent ? SAVED_RECENT : 0) |
				     (script->flushed ? SAVED_FLUSHED : 0));
	}
}

/* Follows script_load(). */
static void load_states(struct reader *reader)
{
	while (reader->left && !reader->bad) {
		size_t size;
		const char *name = read_block(reader, &size);
		uint32_t state = read_u32(reader);
		struct script *script = reader->bad ? NULL : texts_find(name, size);

		if (!script)
			continue;
		script->flushed = state & SAVED_FLUSHED;
		if (state & SAVED_RECENT)
			make_recent(script);
	}
}

void texts_open(void)
{
	static struct extra extra = {
		.name = "paxos-scripts", .save = save_states, .load = load_states,
	};

	extra_register(&extra);
}
