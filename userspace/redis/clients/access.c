// SPDX-License-Identifier: GPL-2.0
/*
 * What users may do.
 *
 * Each host has users of its own, and the host that a client is at decides.  A script's calls are
 * judged where they run, by the rules as the client's host had them: so all hosts come to the same.
 *
 * Redis checks a call only after the filter has rewritten it, so the filter asks Redis about the
 * original.  Since rules 4, the script also runs as a user with those rules, for the checks that
 * Redis makes inside commands and in acl_check_cmd().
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
#define SLOT_RULE "+paxos.slot"
#define LUA_USER "paxos-lua"
#define CANNOT_PARSE "paxos: denying all commands to a script: cannot parse the ACL rules \"%s\""
#define SPARE_USERS 15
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
	bool has_lua_user;		/* LUA_USER exists, with the rules that were last set */
	bool lua_user_limited;		/* those are made.known */
	bool unlimited;			/* every user may run every command */
	struct redis_string *name;	/* of the user who last ran a script, or NULL */
	struct bytes rules;		/* that user's */
} cache;

/* Whom scripts run for; NULL: they may do all. */
static struct redis_user *limited;
/* The last such user, and the earlier ones, newest first.  Making one takes about a millisecond. */
static struct script_user {
	struct redis_user *user;
	struct bytes rules;
	struct bytes known;	/* @rules without those for unknown commands, and with a NUL */
	char unknown[64];	/* a rule that this server cannot interpret, or empty */
	bool unparsed;		/* the rules are invalid as a whole */
	struct redis_user *runner;	/* may also run what the module substitutes; or NULL */
} made, spare[SPARE_USERS];

/* Redis's own error for the last denial, or empty. */
static char denial[128];

/*
 * Most servers look for the keys without checking the arity, and read past the end of a command
 * that is too short.  They find empty strings there.  Checking the arity first would change the
 * error of other calls, which scripts in existing logs and on older hosts may store.
 */
static bool permits(struct redis_user *user, struct redis_string **argv, int argc)
{
	struct redis_string *padded[PADDED_WORDS];
	static struct redis_string *empty;

	denial[0] = '\0';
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

/*
 * SORT checks its BY and GET patterns while it parses its options.  The surplus arguments then stop
 * it with a syntax error, before it looks at any key.
 */
static bool permits_patterns(struct redis_user *user, struct redis_string **argv, int argc)
{
	static struct redis_ctx *ctx;
	struct redis_reply *reply;
	const char *text;
	size_t size;

	if (argc < 4 || (!is_word(argv[0], "sort") && !is_word(argv[0], "sort_ro")))
		return true;
	ctx = ctx ?: redis.detached_ctx(call_ctx);
	redis.set_user(ctx, user);
	reply = call_plain(ctx, redis.text(argv[0], NULL), "CEvccc", argv + 1, (size_t)argc - 1,
			   "?", "?", "?");
	if (reply_contains(reply, "insufficient ACL")) {
		text = redis.reply_text(reply, &size);
		snprintf(denial, sizeof(denial), "%.*s", (int)size, text);
	}
	call_free(reply);
	return !denial[0];
}

const char *access_denial(void)
{
	return denial[0] ? denial : NULL;
}

/* Frees @name, which may be NULL. */
static bool named_may_run(struct redis_ctx *ctx, struct redis_string *name,
			  struct redis_string **argv, int argc)
{
	struct redis_user *asks;
	bool may;

	if (!name)
		return true;
	asks = redis.user_by_name(name);
	may = asks && permits(asks, argv, argc) && permits_patterns(asks, argv, argc);
	if (asks)
		redis.free_user(asks);
	redis.free_string(ctx, name);
	return may;
}

static bool user_may_run(struct redis_ctx *ctx, struct redis_string **argv, int argc)
{
	return named_may_run(ctx, redis.user_name(ctx), argv, argc);
}

/* set_user_rules() splits its text like a configuration line, so quotation marks need escapes. */
static void put_rule(struct bytes *rules, const char *text, const char *end)
{
	const char *at = text;

	while (at < end && *at != '"' && *at != '\'')
		at++;
	bytes_put(rules, text, at - text);
	if (at == end)
		return;
	bytes_put(rules, "\"", 1);
	for (; at < end && *at != ' '; at++)
		bytes_put(rules, formatted("\\x%02x", (unsigned char)*at), 4);
	bytes_put(rules, "\" ", 2);
}

/* Scripts can call none of the module's commands but PAXOS.SLOT. */
static bool is_module_rule(const char *text, size_t size)
{
	return !strncmp(text, WRAPPER, strlen(WRAPPER)) && text[size - 1] != ')' &&
	       (size != strlen(SLOT_RULE) || memcmp(text, SLOT_RULE, size));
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
		if (*text != '#' && !is_module_rule(text, next - text - !!space) &&
		    strncmp(text, "alldbs ", strlen("alldbs ")))
			put_rule(rules, text, next);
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
	if (!rules->size)
		return;
	bytes_put(rules, "", 1);
	rules->size--;
	if (can_parse((char *)rules->at))
		return;
	redis.log(call_ctx, "warning", CANNOT_PARSE, (char *)rules->at);
	rules->size = 0;
	bytes_put(rules, "off", 3);
}

/* If @line of ACL LIST is that of this user or role, returns its rules.  Else NULL. */
static const char *rules_of(struct redis_reply *line, const char *kind, const char *name,
			    size_t size, const char **end)
{
	size_t length, head = strlen(kind);
	const char *text = redis.reply_text(line, &length);

	*end = text + length;
	if (length <= head + size || memcmp(text, kind, head) || memcmp(text + head, name, size))
		return NULL;
	return text[head + size] == ' ' ? text + head + size + 1 : NULL;
}

/* A role grants what its selectors do.  Its first one is listed without parentheses. */
static void put_role(struct bytes *text, struct redis_reply *all, const char *name, size_t size)
{
	for (size_t i = 0; i < redis.reply_length(all); i++) {
		const char *first, *end, *rest;

		first = rules_of(redis.reply_element(all, i), "role ", name, size, &end);
		if (!first)
			continue;
		rest = memmem(first, end - first, " (", 2) ?: end;
		bytes_put(text, " (", 2);
		bytes_put(text, first, rest - first);
		bytes_put(text, ")", 1);
		bytes_put(text, rest, end - rest);
	}
}

/* Valkey's roles are local to a host, so the final "role=A,B" is replaced with their rules. */
static void take_user(struct bytes *rules, struct redis_reply *all, const char *at, const char *end)
{
	const char *roles = memmem(at, end - at, " role=", strlen(" role=")), *next;
	struct bytes text = { 0 };

	bytes_put(&text, at, (roles ?: end) - at);
	for (at = roles ? roles + strlen(" role=") : end; at < end; at = next + 1) {
		next = memchr(at, ',', end - at) ?: end;
		put_role(&text, all, at, next - at);
	}
	take_rules(rules, (char *)text.at, (char *)text.at + text.size);
	bytes_free(&text);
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

		if (strncmp(line, "user ", strlen("user ")))
			continue;
		take_user(into, all, space + 1, end);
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

bool access_may_continue(uint64_t id, struct redis_string **argv, int argc)
{
	return access_is_unlimited() ||
	       named_may_run(call_ctx, redis.client_user(call_ctx, id), argv, argc);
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

static void make_user(void)
{
	char *rules = (char *)made.known.at;

	if (made.user)
		redis.free_user(made.user);
	if (made.runner)
		redis.free_user(made.runner);
	made.user = redis.create_user("paxos-script");
	made.runner = NULL;
	made.unknown[0] = '\0';
	made.unparsed = false;
	if (redis.set_user_rules(NULL, made.user, rules, NULL) == REDIS_OK)
		return;
	drop_unknown_commands(rules);
	if (made.unknown[0] || redis.set_user_rules(NULL, made.user, rules, NULL) == REDIS_OK)
		return;
	/* Older modules logged rules that no host can parse, and then denied every call. */
	made.unparsed = true;
	redis.log(call_ctx, "warning", CANNOT_PARSE, rules);
}

void access_refresh(void)
{
	made.rules.size = 0;
	for (int i = 0; i < SPARE_USERS; i++)
		spare[i].rules.size = 0;
}

static bool has_rules(const struct script_user *user, const char *rules, size_t size)
{
	return size == user->rules.size && !memcmp(rules, user->rules.at, size);
}

/* Moves the user with these rules to @made.  False if it has to move the oldest one instead. */
static bool recall_user(const char *rules, size_t size)
{
	for (int i = 0; i < SPARE_USERS && !has_rules(&made, rules, size); i++) {
		struct script_user older = spare[i];

		spare[i] = made;
		made = older;
		cache.has_lua_user = false;
	}
	return has_rules(&made, rules, size);
}

void access_limit(const char *rules, size_t size)
{
	limited = NULL;
	if (!size)
		return;
	if (!recall_user(rules, size)) {
		made.rules.size = 0;
		bytes_put(&made.rules, rules, size);
		made.known.size = 0;
		bytes_put(&made.known, rules, size);
		bytes_put(&made.known, "", 1);
		make_user();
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

static bool runs_as_user(void)
{
	return limited && (call_mode == CALL_READ || run.rules >= 4);
}

static void stop_if_unknown(void)
{
	if (made.unknown[0])
		run_stop("has a script with the ACL rule \"%s\", which this server does not support: upgrade this host",
			 made.unknown);
	if (made.unparsed && run.rules >= 4)
		run_stop("has a script with ACL rules that this server cannot parse: upgrade this host");
}

void access_begin_script(void)
{
	if (runs_as_user())
		stop_if_unknown();
}

bool access_allows(struct redis_filter *filter)
{
	int argc = redis.filter_count(filter);
	struct redis_string **argv;
	bool may;

	if (!limited)
		return true;
	if (call_mode != CALL_READ)
		stop_if_unknown();
	argv = filter_argv(filter);
	may = permits(limited, argv, argc) &&
	      (!runs_as_user() || permits_patterns(limited, argv, argc));
	free(argv);
	return may;
}

void access_allow_rewritten(struct redis_filter *filter, const struct command *original)
{
	const struct command *command;

	if (!runs_as_user())
		return;
	command = command_find(redis.filter_get(filter, 0));
	if (command && command != original && command->verdict)
		filter_prefix(filter, "paxos.rewritten");
}

/* paxos.rewritten COMMAND...: runs it without a user. */
static int run_rewritten(struct redis_ctx *ctx, struct redis_string **argv, int argc)
{
	return call_through(ctx, argv + 1, argc - 1);
}

static bool has_named_lua_user(void)
{
	return redis.valkey && redis.server_version() >= VERSION(9, 1, 0);
}

static void add_rules(struct redis_user *user, const char *rules)
{
	redis.set_user_rules(NULL, user, rules, NULL);
}

static struct redis_user *make_runner(void)
{
	struct redis_user *user = redis.create_user(LUA_USER);
	const char *head = has_named_lua_user() ? "alldbs (alldbs ~*" : "(~*";
	struct bytes selector = { 0 };

	bytes_put(&selector, head, strlen(head));
	command_list_substitutes(&selector);
	bytes_put(&selector, ")", 2);
	add_rules(user, (char *)selector.at);
	add_rules(user, (char *)made.known.at);
	bytes_free(&selector);
	return user;
}

/*
 * In Valkey 9.1, acl_check_cmd() looks the script's user up by name, and crashes if there is none.
 * A disabled user gives the same answers on every host, whatever other users the host has.
 */
static void publish_lua_user(bool restricted)
{
	struct redis_string *name;
	struct redis_user *user;

	if (cache.has_lua_user && cache.lua_user_limited == restricted)
		return;
	call_free(call_plain(call_ctx, "ACL", "cccc", "SETUSER", LUA_USER, "reset", "alldbs"));
	name = string_from(LUA_USER);
	user = redis.user_by_name(name);
	if (user) {
		add_rules(user, restricted ? (char *)made.known.at : NO_LIMITS);
		add_rules(user, "off resetpass");
		redis.free_user(user);
	}
	redis.free_string(NULL, name);
	cache.has_lua_user = !cache.timer;
	cache.lua_user_limited = restricted;
}

/* @ctx gets a private user, which ACL DELUSER cannot free. */
bool access_set_lua_user(struct redis_ctx *ctx, const struct redis_string *name)
{
	static struct redis_user *unlimited;
	bool restricted = runs_as_user();
	const struct command *command;

	if (!restricted && !has_named_lua_user())
		return false;
	command = command_find(name);
	if (!command || !command->runs_others)
		return false;
	if (restricted && !made.runner)
		made.runner = make_runner();
	if (!restricted && !unlimited) {
		unlimited = redis.create_user(LUA_USER);
		add_rules(unlimited, "alldbs" NO_LIMITS);
	}
	if (has_named_lua_user())
		publish_lua_user(restricted);
	redis.set_user(ctx, restricted ? made.runner : unlimited);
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
	command_add("paxos.rewritten", -2, run_rewritten, "write no-monitor", 0);
}
