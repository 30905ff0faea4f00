// SPDX-License-Identifier: GPL-2.0
/*
 * What users may do.
 *
 * Each host has users of its own, and the host that a client is at decides.  A script's calls are
 * judged where they run, by the rules as the client's host had them: so all hosts come to the same.
 */
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "access.h"
#include "../log/run.h"
#include "../server/call.h"
#include "../server/timer.h"
#include "../server/version.h"
#include "command.h"

#define NO_LIMITS " ~* &* +@all"	/* not "%R~*", only to read them */
#define WRAPPER "+paxos"	/* begins both of them */
#define READ_WRAPPER "+paxos.read"
#define LUA_USER "paxos-lua"
#define CANNOT_PARSE "paxos: denying all commands to a script: cannot parse the ACL rules \"%s\""
#define SETTLE_MS 10
#define PADDED_WORDS 16		/* more than any command requires */

/*
 * The filter sees an ACL command before it runs, and its wrapper or a pause can let other
 * permission checks come in between.  Nothing is cached until the command has certainly run.
 */
static struct {
	uint64_t timer;			/* nonzero while an ACL command may be pending */
	bool was_paused;		/* at the timer's previous run */
	bool valid;
	bool has_lua_user;		/* LUA_USER exists, with its original rules */
	bool unlimited;			/* every user may run every command */
	struct redis_string *name;	/* of the user who last ran a script, or NULL */
	struct bytes rules;		/* that user's */
} cache;

/* Whom scripts run for; NULL: they may do all. */
static struct redis_user *limited;
/* The one before, since the same often comes again. */
static struct {
	struct redis_user *user;
	struct bytes rules;
	char unknown[64];	/* a rule that this server cannot interpret, or empty */
} made;

/*
 * Most servers look for the keys without checking the arity, and read past the end of a command
 * that is too short.  They find empty strings there.  Checking the arity first would change the
 * error of other calls, which scripts in existing logs and on older hosts may store.
 */
static bool permits(struct redis_user *user, struct redis_string **argv, int argc)
{
	struct redis_string *padded[PADDED_WORDS];
	static struct redis_string *empty;

	if (argc < PADDED_WORDS) {
		empty = empty ?: string_from("");
		for (int i = 0; i < PADDED_WORDS; i++)
			padded[i] = i < argc ? argv[i] : empty;
		argv = padded;
	}
	errno = 0;
	/* There is no such command or part, or it has other arguments: that Redis says. */
	return redis.may_run(user, argv, argc) == REDIS_OK || errno == ENOENT || errno == EINVAL;
}

static bool user_may_run(struct redis_ctx *ctx, struct redis_string **argv, int argc)
{
	struct redis_string *name = redis.user_name(ctx);
	struct redis_user *asks;
	bool may;

	if (!name)
		return true;
	asks = redis.user_by_name(name);
	may = asks && permits(asks, argv, argc);
	if (asks)
		redis.free_user(asks);
	redis.free_string(ctx, name);
	return may;
}

/* Without passwords, since many can read a log; and without what access_begin() adds. */
static void take_rules(struct bytes *rules, const char *text, const char *end)
{
	size_t size = strlen(NO_LIMITS);

	rules->size = 0;
	while (text < end) {
		const char *space = memchr(text, ' ', end - text);
		const char *next = space ? space + 1 : end;

		/* Valkey 9.1.0 lists its default "alldbs", which earlier servers reject. */
		if (*text != '#' && strncmp(text, WRAPPER, strlen(WRAPPER)) &&
		    strncmp(text, "alldbs ", strlen("alldbs ")))
			bytes_put(rules, text, next - text);
		text = next;
	}
	while (rules->size && rules->at[rules->size - 1] == ' ')
		rules->size--;
	if (rules->size >= size && !memcmp(rules->at + rules->size - size, NO_LIMITS, size))
		rules->size = 0;
}

static bool can_parse(const char *rules)
{
	struct redis_user *user = redis.create_user("paxos-probe");
	bool valid = redis.set_user_rules(NULL, user, rules, NULL) == REDIS_OK;

	redis.free_user(user);
	return valid;
}

/*
 * Redis 7.0 lists a rule such as "+echo|a b" without quotation marks.  Every host would take its
 * second word for a rule of a newer server, and stop.
 */
static void deny_if_ambiguous(struct bytes *rules)
{
	if (!rules->size || !memchr(rules->at, '|', rules->size))
		return;
	bytes_put(rules, "", 1);
	rules->size--;
	if (can_parse((char *)rules->at))
		return;
	redis.log(call_ctx, "warning", CANNOT_PARSE, (char *)rules->at);
	rules->size = 0;
	bytes_put(rules, "off", 3);
}

/* Fills the cache from ACL LIST, which has a line "user NAME RULE..." for each user. */
static void look_up(void)
{
	struct redis_reply *all = call_plain(call_ctx, "ACL", "c", "LIST");
	size_t size = 0, length;
	const char *name = cache.name ? redis.text(cache.name, &size) : "";
	struct bytes rules = { 0 };

	cache.valid = !cache.timer;
	cache.unlimited = all;
	/* A user who has been deleted may do nothing. */
	cache.rules.size = 0;
	bytes_put(&cache.rules, "off", 3);
	for (size_t i = 0; all && i < redis.reply_length(all); i++) {
		const char *line = redis.reply_text(redis.reply_element(all, i), &length);
		const char *user = line + strlen("user "), *end = line + length;
		const char *space = memchr(user, ' ', end - user);
		bool named = space == user + size && !memcmp(user, name, size);
		struct bytes *into = named ? &cache.rules : &rules;

		take_rules(into, space + 1, end);
		cache.unlimited &= !into->size;
	}
	deny_if_ambiguous(&cache.rules);
	bytes_free(&rules);
	call_free(all);
}

static bool user_may(struct redis_ctx *ctx, const char *name, int argc)
{
	struct redis_string *argv[] = { string_from(name), string_from("") };
	bool may = user_may_run(ctx, argv, argc);

	redis.free_string(NULL, argv[0]);
	redis.free_string(NULL, argv[1]);
	return may;
}

/*
 * Redis 7.0 cannot add a module's command to an ACL category, so "+@all -@admin" would allow the
 * administrative ones.  Only +@all grants an internal command; without it, the user has this
 * command by name.  PFSELFTEST stands for @admin, because nobody grants or renames it by itself.
 */
static bool lacks_admin_rights(struct redis_ctx *ctx, const struct command *command)
{
	return command && command->admin && !strncmp(command->name, "paxos.", strlen("paxos.")) &&
	       user_may(ctx, "paxos.error", 2) && !user_may(ctx, "pfselftest", 1);
}

bool access_is_unlimited(void)
{
	if (!cache.valid && !cache.timer)
		look_up();
	return cache.valid && cache.unlimited;
}

bool access_may_run(struct redis_ctx *ctx, struct redis_string **argv, int argc)
{
	return access_is_unlimited() ||
	       (user_may_run(ctx, argv, argc) && !lacks_admin_rights(ctx, command_find(argv[0])));
}

void access_put(struct bytes *bytes, struct redis_ctx *ctx)
{
	struct redis_string *name = redis.user_name(ctx);

	if (!name) {
		bytes_put_u32(bytes, 0);
		return;
	}
	if (!cache.valid || !cache.name || redis.compare(cache.name, name)) {
		if (cache.name)
			redis.free_string(NULL, cache.name);
		cache.name = redis.string_copy(NULL, name);
		look_up();
	}
	redis.free_string(ctx, name);
	bytes_put_block(bytes, cache.rules.at, cache.rules.size);
}

/*
 * Another server wrote @text.  Its rules for commands that this server lacks are overwritten with
 * spaces, because review.c deals with calls of those.  Any other unknown rule is recorded.
 */
static void drop_unknown_commands(char *text)
{
	bool in_argument = false;

	for (size_t size; *(text += strspn(text, " ()")); text += size) {
		char after;

		size = strcspn(text, " ");
		if (strchr("~%&", *text))
			continue;
		size -= text[size - 1] == ')';
		after = text[size];
		text[size] = '\0';
		if (!can_parse(text)) {
			/* Older modules logged what deny_if_ambiguous() replaces. */
			if (in_argument && !strchr("+-", *text) && text[-1] != '(')
				return;
			if (strchr("+-", *text) && text[1] != '@')
				memset(text, ' ', size);
			else
				snprintf(made.unknown, sizeof(made.unknown), "%s", text);
		}
		in_argument = strchr(text, '|');
		text[size] = after;
	}
}

static void make_user(char *rules)
{
	if (made.user)
		redis.free_user(made.user);
	made.user = redis.create_user("paxos-script");
	made.unknown[0] = '\0';
	if (redis.set_user_rules(NULL, made.user, rules, NULL) == REDIS_OK)
		return;
	drop_unknown_commands(rules);
	/* What still fails, such as a pattern with quotation marks, fails on every host. */
	if (!made.unknown[0] && redis.set_user_rules(NULL, made.user, rules, NULL) != REDIS_OK)
		redis.log(call_ctx, "warning", CANNOT_PARSE, rules);
}

void access_refresh(void)
{
	made.rules.size = 0;
}

void access_limit(const char *rules, size_t size)
{
	struct bytes text = { 0 };

	limited = NULL;
	if (!size)
		return;
	if (size != made.rules.size || memcmp(rules, made.rules.at, size)) {
		made.rules.size = 0;
		bytes_put(&made.rules, rules, size);
		bytes_put(&text, rules, size);
		bytes_put(&text, "", 1);
		make_user((char *)text.at);
		bytes_free(&text);
	}
	limited = made.user;
}

void access_limit_to(struct redis_ctx *ctx)
{
	struct bytes block = { 0 };
	const char *rules;
	size_t size;

	access_put(&block, ctx);
	rules = read_block(&(struct reader){ .at = block.at, .left = block.size }, &size);
	access_limit(rules, size);
	bytes_free(&block);
}

void access_unlimit(void)
{
	limited = NULL;
}

bool access_allows(struct redis_filter *filter)
{
	struct redis_string **argv;
	bool may;

	if (!limited)
		return true;
	if (made.unknown[0] && call_mode != CALL_READ)
		run_stop("has a script with the ACL rule \"%s\", which this server does not support: upgrade this host",
			 made.unknown);
	argv = filter_argv(filter);
	may = permits(limited, argv, redis.filter_count(filter));
	free(argv);
	return may;
}

/*
 * In Valkey 9.1, acl_check_cmd() looks the script's user up by name, and crashes if there is none.
 * Other servers permit everything then.  A disabled user without limits gives the same answers,
 * whatever other users this host has.  @ctx gets a private copy, which ACL DELUSER cannot free.
 */
bool access_set_lua_user(struct redis_ctx *ctx, const struct redis_string *name)
{
	static struct redis_user *copy;
	const struct command *command;

	if (!redis.valkey || redis.server_version() < VERSION(9, 1, 0))
		return false;
	command = command_find(name);
	if (!command || !command->runs_others)
		return false;
	if (!copy) {
		copy = redis.create_user(LUA_USER);
		redis.set_user_rules(NULL, copy, "alldbs" NO_LIMITS, NULL);
	}
	if (!cache.has_lua_user)
		call_free(call_plain(call_ctx, "ACL", "ccccccc", "SETUSER", LUA_USER, "reset",
				     "alldbs", "~*", "&*", "+@all"));
	cache.has_lua_user = !cache.timer;
	redis.set_user(ctx, copy);
	return true;
}

void access_begin(void)
{
	struct redis_reply *all = call_plain(call_ctx, "ACL", "c", "USERS");

	for (size_t i = 0; all && i < redis.reply_length(all); i++) {
		size_t size;
		const char *name = redis.reply_text(redis.reply_element(all, i), &size);

		redis.free_reply(call_plain(call_ctx, "ACL", "Ecbcc", "SETUSER", name, size,
					    WRAPPER, READ_WRAPPER));
	}
	call_free(all);
}

static void open_again(void *user)
{
	access_begin();
}

/* The server runs the postponed commands in the iteration in which a pause ends. */
static void settle(struct redis_ctx *ctx, void *user)
{
	bool paused = redis.clients_paused();

	cache.timer = 0;
	if (paused || cache.was_paused)
		timer_restart(&cache.timer, SETTLE_MS, settle);
	cache.was_paused = paused;
}

/* ACL SETUSER name rule..., or another that may change users. */
static void on_acl(struct redis_filter *filter)
{
	int count = redis.filter_count(filter);

	cache.valid = false;
	cache.has_lua_user = false;
	cache.was_paused = redis.clients_paused();
	timer_restart(&cache.timer, SETTLE_MS, settle);
	if (count > 2 && filter_has(filter, 1, "setuser")) {
		redis.filter_insert(filter, count, string_from(WRAPPER));
		redis.filter_insert(filter, count, string_from(READ_WRAPPER));
	} else if (count == 2 && filter_has(filter, 1, "load")) {
		redis.event_loop_one_shot(open_again, NULL);
	}
}

void access_open(void)
{
	command_named("acl")->seen = on_acl;
}
