// SPDX-License-Identifier: GPL-2.0
/*
 * Settings that are the same on all hosts.
 */
#include <ctype.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "../server/host.h"
#include "../server/call.h"
#include "../clients/command.h"
#include "../clients/input.h"
#include "../clients/memory.h"
#include "../clients/request.h"
#include "settings.h"
#include "../stats.h"
#include "../snapshot/extra.h"
#include "../snapshot/source.h"

#define VALUE_MAX 64
#define NO_EVICTION \
	"eviction is not supported, so writes fail with OOM once maxmemory is reached"

/* With what Redis has if nobody says otherwise. */
static struct setting {
	const char *name;
	char value[VALUE_MAX];
} common[] = {
	{ "hll-sparse-max-bytes", "3000" },
	{ "stream-node-max-bytes", "4096" },
	{ "stream-node-max-entries", "100" },
	{ "proto-max-bulk-len", "536870912" },
};

#define SETTINGS (sizeof(common) / sizeof(common[0]))

/* What this module cannot do with. */
static const struct {
	const char *name;
	const char *only;
} fixed[] = {
	{ "appendonly", "no" },
	{ "replicaof", "no one" },
	{ "slaveof", "no one" },
	/* With others scripts would write on some hosts, and be refused on one. */
	{ "min-replicas-to-write", "0" },
	{ "min-slaves-to-write", "0" },
	{ "stop-writes-on-bgsave-error", "no" },
	/* With others a payload would be broken for one host, and another would take it. */
	{ "sanitize-dump-payload", "yes" },
	{ "rdb-version-check", "strict" },
	/* Valkey would keep a key whose expiry time is in the past. */
	{ "import-mode", "no" },
	/* The type of a new bitmap would differ between hosts. */
	{ "bitmap-default-roaring", "no" },
	/* snapshot/parser.c cannot skip a hash that refers to a template. */
	{ "hash-min-template-entries", "0" },
	{ "hash-rdb-load-min-template-entries", "0" },
	/* Redis would delete the snapshot after a SYNC, although the log was trimmed for it. */
	{ "rdb-del-sync-files", "no" },
};

/* These may have any value, but only a restart changes them. */
static const struct {
	const char *name;
	bool for_pipeline_port;
} pinned[] = {
	/* The log would be trimmed for a snapshot that a restart does not find. */
	{ "dir", false },
	{ "dbfilename", false },
	/* The pipeline port reads these once. */
	{ "port", true },
	{ "bind", true },
};

static bool pipeline_port;

static struct setting *find(const struct redis_string *name)
{
	for (size_t i = 0; i < SETTINGS; i++) {
		if (is_word(name, common[i].name))
			return &common[i];
	}
	return NULL;
}

static bool is_fixed(const struct redis_string *name, const struct redis_string *value)
{
	for (size_t i = 0; i < sizeof(fixed) / sizeof(fixed[0]); i++) {
		if (is_word(name, fixed[i].name))
			return !is_word(value, fixed[i].only);
	}
	return is_word(name, "io-threads") && input_refuses_threads(atoll(redis.text(value, NULL)));
}

static bool is_pinned(const struct redis_string *name)
{
	for (size_t i = 0; i < sizeof(pinned) / sizeof(pinned[0]); i++) {
		if (is_word(name, pinned[i].name))
			return pipeline_port || !pinned[i].for_pipeline_port;
	}
	return false;
}

static bool has_value(const struct redis_string *name, const struct redis_string *value)
{
	char current[PATH_MAX];

	call_setting(redis.text(name, NULL), current, sizeof(current));
	return !strcmp(current, redis.text(value, NULL));
}

/* Without a limit, a policy only selects the statistics that OBJECT reports. */
static bool would_evict(uint64_t limit, const char *policy)
{
	return limit && strcasecmp(policy, "noeviction");
}

/* Bytes, as Redis reads them: 100mb, 1g. */
static bool parse_memory(const char *text, uint64_t *bytes)
{
	static const struct {
		const char *name;
		uint64_t bytes;
	} units[] = {
		{ "", 1 }, { "b", 1 }, { "k", 1000 }, { "kb", 1 << 10 }, { "m", 1000000 },
		{ "mb", 1 << 20 }, { "g", 1000000000 }, { "gb", 1 << 30 },
	};
	char *end;

	*bytes = strtoull(text, &end, 10);
	for (size_t i = 0; isdigit(*text) && i < sizeof(units) / sizeof(units[0]); i++) {
		if (strcasecmp(end, units[i].name))
			continue;
		*bytes *= units[i].bytes;
		return true;
	}
	return false;
}

static int run_here(struct redis_ctx *ctx, struct redis_string **argv, int argc)
{
	struct redis_reply *reply = call_plain(ctx, "CONFIG", "E0v", argv + 1, (size_t)argc - 1);
	bool done = redis.reply_type(reply) != REDIS_REPLY_ERROR;

	call_answer(ctx, reply);
	return done ? REDIS_OK : REDIS_ERR;
}

/* This host's own settings: Redis gets a maxmemory of 0 in place of any that it would take. */
static int set_here(struct redis_ctx *ctx, struct redis_string **argv, int argc)
{
	struct redis_string **words = must(malloc(argc * sizeof(*words)));
	struct redis_string *none = string_from("0");
	uint64_t limit = memory_limited_to();
	char policy[VALUE_MAX];
	bool warned;

	call_setting("maxmemory-policy", policy, sizeof(policy));
	warned = would_evict(limit, policy);
	memcpy(words, argv, argc * sizeof(*words));
	for (int i = 2; i + 1 < argc; i += 2) {
		if (is_word(argv[i], "maxmemory") &&
		    parse_memory(redis.text(argv[i + 1], NULL), &limit))
			words[i + 1] = none;
		if (is_word(argv[i], "maxmemory-policy"))
			snprintf(policy, sizeof(policy), "%s", redis.text(argv[i + 1], NULL));
	}
	/* A server that started with such a policy must still be able to change its limit. */
	if (would_evict(limit, policy) && !warned)
		redis.answer_error(ctx, "ERR paxos: maxmemory requires maxmemory-policy noeviction: "
				   NO_EVICTION);
	else if (run_here(ctx, words, argc) == REDIS_OK)
		memory_limit(limit);
	redis.free_string(NULL, none);
	free(words);
	return REDIS_OK;
}

/* CONFIG SET name value ...: for all hosts, or for this one. */
static int set(struct redis_ctx *ctx, struct redis_string **argv, int argc)
{
	int shared = 0;

	for (int i = 2; i + 1 < argc; i += 2) {
		if (is_fixed(argv[i], argv[i + 1]) ||
		    (is_pinned(argv[i]) && !has_value(argv[i], argv[i + 1])))
			return answer_errorf(ctx,
					     "ERR paxos: %s cannot be changed while the module is loaded: see Configuration in paxos-redis(7)",
					     redis.text(argv[i], NULL));
		shared += !!find(argv[i]);
	}
	if (!shared)
		return set_here(ctx, argv, argc);
	if (shared != argc / 2 - 1)
		return redis.answer_error(ctx,
					  "ERR paxos: group-wide and local options need separate CONFIG SET commands");
	return request_write(ctx, argv, argc);
}

static void set_memory(uint64_t bytes)
{
	redis.free_reply(call_plain(call_ctx, "CONFIG", "Eccl", "SET", "maxmemory",
				    (long long)bytes));
}

/* CONFIG GET pattern ...: Redis does not know how much memory there may be. */
static int get(struct redis_ctx *ctx, struct redis_string **argv, int argc)
{
	struct redis_reply *reply = call_plain(ctx, "CONFIG", "Ev", argv + 1, (size_t)argc - 1);
	size_t length = redis.reply_length(reply);
	bool memory = false;

	if (redis.reply_type(reply) != REDIS_REPLY_ARRAY)
		return call_answer(ctx, reply);
	redis.answer_map(ctx, length / 2);
	for (size_t i = 0; i < length; i++) {
		size_t size;
		const char *text = redis.reply_text(redis.reply_element(reply, i), &size);
		char limit[32];

		if (memory) {
			size = snprintf(limit, sizeof(limit), "%llu",
					(unsigned long long)memory_limited_to());
			text = limit;
		}
		redis.answer_text(ctx, text, size);
		memory = !(i % 2) && size == 9 && !memcmp(text, "maxmemory", size);
	}
	redis.free_reply(reply);
	return REDIS_OK;
}

/* CONFIG GET: Redis would answer with a maxmemory that it does not have. */
static bool may_get_memory(const struct redis_string *pattern)
{
	return is_word(pattern, "maxmemory") || strpbrk(redis.text(pattern, NULL), "*?[");
}

static bool is_ours(const struct redis_string *name, const struct redis_string *value)
{
	return is_word(name, "maxmemory") || is_word(name, "maxmemory-policy") || find(name) ||
	       is_fixed(name, value) || is_pinned(name);
}

/* Redis does what has nothing to do with the module. */
static bool is_plain(struct redis_filter *filter)
{
	int count = redis.filter_count(filter);
	bool gets = count > 2 && filter_has(filter, 1, "get");

	if (count == 2 && (filter_has(filter, 1, "rewrite") || filter_has(filter, 1, "resetstat")))
		return false;
	for (int i = 2; gets && i < count; i++) {
		if (may_get_memory(redis.filter_get(filter, i)))
			return false;
	}
	for (int i = 2; !gets && i + 1 < count; i += 2) {
		if (is_ours(redis.filter_get(filter, i), redis.filter_get(filter, i + 1)))
			return false;
	}
	return true;
}

static void take_over_memory(void)
{
	char text[32];
	uint64_t bytes;

	call_setting("maxmemory", text, sizeof(text));
	if (parse_memory(text, &bytes))
		memory_limit(bytes);
	set_memory(0);
}

static int config(struct redis_ctx *ctx, struct redis_string **argv, int argc)
{
	if (argc > 2 && is_word(argv[1], "get"))
		return get(ctx, argv, argc);
	if (argc > 3 && is_word(argv[1], "set"))
		return set(ctx, argv, argc);
	if (argc == 2 && is_word(argv[1], "resetstat"))
		stats = (struct stats){ 0 };
	/* What it writes has to be true when the server starts again. */
	if (argc == 2 && is_word(argv[1], "rewrite"))
		set_memory(memory_limited_to());
	run_here(ctx, argv, argc);
	set_memory(0);
	return REDIS_OK;
}

static void set_common(void)
{
	/* One that this server does not have is of no use to it. */
	for (size_t i = 0; i < SETTINGS; i++)
		call_set(common[i].name, common[i].value);
}

void settings_begin(bool has_pipeline_port)
{
	char policy[VALUE_MAX];

	pipeline_port = has_pipeline_port;
	take_over_memory();
	call_setting("maxmemory-policy", policy, sizeof(policy));
	if (would_evict(memory_limited_to(), policy))
		redis.log(call_ctx, "warning", "paxos: ignoring maxmemory-policy %s: " NO_EVICTION,
			  policy);
	for (size_t i = 0; i < sizeof(fixed) / sizeof(fixed[0]); i++)
		call_set(fixed[i].name, fixed[i].only);
	set_common();
}

void settings_save(struct redis_io *io)
{
	redis.save_unsigned(io, SETTINGS + extra_count() + SOURCE_PAIRS);
	for (size_t i = 0; i < SETTINGS; i++) {
		call_setting(common[i].name, common[i].value, VALUE_MAX);
		redis.save_text(io, common[i].name, strlen(common[i].name));
		redis.save_text(io, common[i].value, strlen(common[i].value));
	}
	extra_save(io);
	source_save(io);
}

void settings_load(struct redis_io *io)
{
	for (uint64_t left = redis.load_unsigned(io); left; left--) {
		size_t size, length;
		char *name = redis.load_text(io, &size), *value = redis.load_text(io, &length);

		for (size_t i = 0; i < SETTINGS; i++) {
			if (size == strlen(common[i].name) &&
			    !memcmp(name, common[i].name, size) && length < VALUE_MAX)
				snprintf(common[i].value, VALUE_MAX, "%.*s", (int)length, value);
		}
		extra_load(name, size, value, length);
		source_load(name, size, value, length);
		redis.free(name);
		redis.free(value);
	}
	extra_load_end();
	set_common();
}

void settings_open(void)
{
	command_take_over("config", config, is_plain);
}
