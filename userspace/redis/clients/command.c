// SPDX-License-Identifier: GPL-2.0
/*
 * What is done with each command.
 *
 * The table in verdicts.c classifies the commands that it knows.  For those of later versions and
 * of other modules, the server's own read and write flags decide.
 */
#include <ctype.h>
#include <stdio.h>
#include <string.h>
#include <strings.h>

#include "../server/call.h"
#include "../server/renamed.h"
#include "command.h"
#include "../commands/script.h"
#include "../commands/verdicts.h"

#define SLOTS 4096		/* a power of two, several times the commands that there are */

static struct command table[SLOTS];

/* The server has a write command that the table cannot find by its name. */
static bool hidden_writes;

/* Under rules 1, scripts are refused these and the commands that the server calls random. */
#define RULES_1_DIFFER "memory xinfo pubsub latency slowlog object"

static struct command *look(const char *name, size_t size, bool add)
{
	unsigned int at = 5381;

	if (size >= sizeof(table[0].name) || memchr(name, '\0', size))
		return NULL;
	for (size_t i = 0; i < size; i++)
		at = at * 33 + tolower((unsigned char)name[i]);
	for (;; at++) {
		struct command *command = &table[at % SLOTS];

		if (!strncasecmp(command->name, name, size) && !command->name[size] && size)
			return command;
		if (command->name[0])
			continue;
		if (!add)
			return NULL;
		for (size_t i = 0; i < size; i++)
			command->name[i] = tolower((unsigned char)name[i]);
		return command;
	}
}

struct command *command_find(const struct redis_string *name)
{
	size_t size;
	const char *text = redis.text(name, &size);

	return look(text, size, false);
}

struct command *command_look(const char *name, size_t size)
{
	return look(name, size, false);
}

bool command_joins(const struct command *command)
{
	return command && !command->waits_for && !command->runs_others && !command->pack &&
	       (command->class == COMMAND_WRITE || command->class == COMMAND_READ);
}

bool command_consumes(const struct command *command)
{
	return command->consumes || command->runs_others || command->foreign;
}

bool command_fits(const struct command *command, int words)
{
	return command->words < 0 ? words >= -command->words : words == command->words;
}

bool command_may_grow(const struct command *command, const struct redis_string *first)
{
	if (!strcmp(command->name, "xgroup"))
		return first && (is_word(first, "create") || is_word(first, "createconsumer"));
	if (strcmp(command->name, "function"))
		return command->grows;
	return first && (is_word(first, "load") || is_word(first, "restore"));
}

bool command_may_write(const struct command *command, const struct redis_string *name,
		       const struct redis_string *first)
{
	/* To load a script changes no data. */
	return command->class == COMMAND_WRITE && strcmp(command->name, "script") &&
	       !(command->runs_others && first && script_reads(name, first));
}

struct command *command_named(const char *name)
{
	return look(name, strlen(name), true);
}

/* One that has parts has few flags, but they do. */
static bool has_flag_or_part(struct redis_reply *command, const char *flag)
{
	struct redis_reply *parts = redis.reply_element(command, 9);
	bool has = reply_has(redis.reply_element(command, 2), flag);

	for (size_t i = 0; i < redis.reply_length(parts) && !has; i++)
		has = reply_has(redis.reply_element(redis.reply_element(parts, i), 2), flag);
	return has;
}

int command_optional(const char *name)
{
	for (int i = 0; verdicts_optional[i]; i++)
		if (names_has(verdicts_optional[i], name))
			return i;
	return -1;
}

char command_option(const struct command *command, const char *option)
{
	size_t size = strlen(option);

	for (const char *at = command->verdict->options ?: ""; *at;) {
		size_t length = strcspn(at, ": ");

		if (length == size && at[0] != '.' && !strncasecmp(at, option, size))
			return at[length] == ':' ? at[length + 1] : '0';
		at += strcspn(at, " ");
		at += *at == ' ';
	}
	return 0;
}

bool command_option_name(char name[COMMAND_NAME_MAX], const struct command *command,
			 const char *option)
{
	if (snprintf(name, COMMAND_NAME_MAX, "%s:%.*s", command->name, COMMAND_NAME_MAX,
		     option) >= COMMAND_NAME_MAX)
		return false;
	for (char *at = name; *at; at++)
		*at = tolower((unsigned char)*at);
	return true;
}

bool command_is_unreviewed(const struct command *command, unsigned int rules)
{
	const struct command_verdict *verdict = command->verdict;

	return verdict ? verdict->kind == UNSAFE || verdict->rules > rules : command->foreign;
}

bool command_is_required(const struct command *command)
{
	return command->verdict && command->verdict->kind <= ADAPTED && !command->optional;
}

bool command_is_usable(const struct command *command)
{
	return !command->absent && command->class != COMMAND_REFUSED;
}

bool command_may_be_alias(const struct redis_string *name)
{
	size_t size;
	const char *text = redis.text(name, &size);

	/* Redis compares names only up to a NUL byte. */
	return hidden_writes || memchr(text, '\0', size);
}

bool command_varies(const struct command *command, unsigned int rules)
{
	if (rules < 2)
		return command->differs;
	return command->verdict && command->verdict->rules <= rules &&
	       (command->verdict->kind == ADAPTED || command->verdict->kind == VARYING);
}

void command_list_differences(struct bytes *list)
{
	for (struct command *command = table; command < table + SLOTS; command++) {
		if (command->absent && command_is_required(command)) {
			bytes_put(list, "-", 1);
			names_add(list, command->name);
		} else if ((command->optional || command_is_unreviewed(command, 2)) &&
			   command_is_usable(command)) {
			names_add(list, command->name);
		}
		bytes_put(list, command->additions.at, command->additions.size);
	}
}

void command_list_substitutes(struct bytes *list)
{
	for (struct command *command = table; command < table + SLOTS; command++) {
		bool internal = command->run && command->class == COMMAND_REFUSED &&
				!command->for_scripts;

		if (!internal && (!command->runs_others || command->absent))
			continue;
		bytes_put(list, " +", 2);
		bytes_put(list, command->name, strlen(command->name));
	}
}

void command_list_unreviewed(struct bytes *list)
{
	for (struct command *command = table; command < table + SLOTS; command++) {
		if (command->foreign && !command->absent)
			names_add(list, command->name);
		for (struct names each = names_of(&command->additions); names_next(&each);)
			if (!names_holds(&command->listed, strchr(each.name, ':') + 1))
				names_add(list, each.name);
	}
}

static void classify(struct command *command, struct redis_reply *from)
{
	if (command->verdict)
		command->class = command->verdict->class;
	else if (has_flag_or_part(from, "write"))
		command->class = COMMAND_WRITE;
	else if (has_flag_or_part(from, "readonly"))
		command->class = COMMAND_READ;
	else
		command->class = COMMAND_LOCAL;
}

static void take_command(struct redis_reply *from)
{
	struct redis_reply *flags = redis.reply_element(from, 2);
	struct redis_reply *tips = redis.reply_element(from, 7);
	size_t size;
	const char *name = redis.reply_text(redis.reply_element(from, 0), &size);
	struct command *command = look(name, size, false);

	if (command ? !command->absent : size > 6 && !memcmp(name, "paxos.", 6))
		return;
	/* COMMAND lists a renamed command under its original name. */
	if (size >= sizeof(command->name) || renamed_is(name, size)) {
		hidden_writes |= has_flag_or_part(from, "write") ||
				 (command && command->verdict &&
				  command->verdict->class >= COMMAND_WRITE);
		return;
	}
	command = look(name, size, true);
	command->absent = false;
	command->foreign = !command->verdict;
	command->from_module = reply_has(flags, "module");
	classify(command, from);
	command->words = redis.reply_integer(redis.reply_element(from, 1));
	command->admin = has_flag_or_part(from, "admin");
	command->not_in_scripts = has_flag_or_part(from, "noscript");
	command->readonly = reply_has(flags, "readonly");
	command->grows = reply_has(flags, "denyoom");
	command->differs = reply_has(tips, "nondeterministic_output") ||
			   names_find(RULES_1_DIFFER, strlen(RULES_1_DIFFER), name, size);
}

bool command_other_modules, command_failed;

static void look_for_modules(void)
{
	struct redis_reply *all = call_plain(call_ctx, "MODULE", "c", "LIST");
	static size_t own;	/* this module is listed only after it has loaded */

	command_other_modules = !all || redis.reply_type(all) != REDIS_REPLY_ARRAY ||
				redis.reply_length(all) > own;
	own = 1;
	call_free(all);
}

void command_learn_again(void)
{
	struct redis_reply *all = call_plain(call_ctx, "COMMAND", "");

	for (struct command *command = table; command < table + SLOTS; command++)
		command->absent |= command->foreign && command->from_module;
	for (size_t i = 0; i < redis.reply_length(all); i++)
		take_command(redis.reply_element(all, i));
	redis.free_reply(all);
	look_for_modules();
}

static void take_option(struct command *command, struct redis_reply *from)
{
	char option[COMMAND_NAME_MAX], name[COMMAND_NAME_MAX];
	size_t size;
	const char *text = redis.reply_text(from, &size), *word = option;

	snprintf(option, sizeof(option), "%.*s", (int)size, text);
	if (strchr(option, '|'))
		word = strchr(option, '|') + 1;
	if (command_option_name(name, command, word) &&
	    (!command_option(command, word) || names_holds(&command->listed, word)) &&
	    !names_holds(&command->additions, name))
		names_add(&command->additions, name);
}

/* @map describes a command, a subcommand or an argument, as in COMMAND DOCS. */
static void take_options(struct command *command, struct redis_reply *map)
{
	struct redis_reply *token = reply_field(map, "token");
	struct redis_reply *lists[] = { reply_field(map, "arguments"),
					reply_field(map, "subcommands") };

	if (token)
		take_option(command, token);
	for (int i = 0; i < 2; i++) {
		for (size_t j = 0; lists[i] && j < redis.reply_length(lists[i]); j++) {
			struct redis_reply *part = redis.reply_element(lists[i], j);

			if (reply_is_array(part))
				take_options(command, part);
			else
				take_option(command, part);
		}
	}
}

static void take_documentation(void)
{
	struct redis_reply *all = call_plain(call_ctx, "COMMAND", "c", "DOCS");

	for (size_t i = 0; i + 1 < redis.reply_length(all); i += 2) {
		size_t size;
		const char *name = redis.reply_text(redis.reply_element(all, i), &size);
		struct command *command = look(name, size, false);

		if (command && command->verdict && command->verdict->kind <= ADAPTED)
			take_options(command, redis.reply_element(all, i + 1));
	}
	redis.free_reply(all);
}

static void take_verdict(const struct command_verdict *verdict)
{
	for (struct names each = names_in(verdict->names); names_next(&each);) {
		struct command *command = command_named(each.name);

		command->verdict = verdict;
		command->absent = true;
		command->waits_for = verdict->waits_for;
		command->consumes = verdict->waits_for || names_has(verdicts_consuming, each.name);
		if (verdict->class == COMMAND_REFUSED) {
			command->class = COMMAND_REFUSED;
			command->why = verdict->why;
		}
	}
}

static void take_listed(const char *names)
{
	for (struct names each = names_in(names); names_next(&each);) {
		size_t size = strcspn(each.name, ":");
		struct command *command = look(each.name, size, true);

		if (each.name[size])
			names_add(&command->listed, each.name + size + 1);
		else
			command->optional = true;
	}
}

struct command *command_take_over(const char *name, redis_command handle,
				  bool (*is_plain)(struct redis_filter *filter))
{
	struct command *command = command_named(name);

	command->class = COMMAND_OWN;
	command->handle = handle;
	command->is_plain = is_plain;
	return command;
}

void command_adapt(const char *names, void (*alike)(struct redis_filter *filter))
{
	for (struct names each = names_in(names); names_next(&each);)
		command_named(each.name)->alike = alike;
}

void command_adapt_in_scripts(const char *names, void (*alike)(struct redis_filter *filter))
{
	command_adapt(names, alike);
	for (struct names each = names_in(names); names_next(&each);)
		command_named(each.name)->in_scripts = true;
}

void command_reserve(const char *names)
{
	for (struct names each = names_in(names); names_next(&each);) {
		command_named(each.name)->class = COMMAND_REFUSED;
		command_named(each.name)->why = "it is internal to the module";
	}
}

int command_create(struct redis_ctx *ctx, const char *name, redis_command run, const char *flags,
		   int key)
{
	command_reserve(name);
	command_failed |= redis.create_command(ctx, name, run, flags, key, key, !!key);
	return command_failed;
}

/* Any proposer can put the module's commands into the log, with any arguments. */
static int run_if_fits(struct redis_ctx *ctx, struct redis_string **argv, int argc)
{
	const struct command *command = command_find(argv[0]);

	return command && command_fits(command, argc) ? command->run(ctx, argv, argc) :
							redis.wrong_arity(ctx);
}

struct command *command_add(const char *name, int words, redis_command run, const char *flags,
			    int key)
{
	struct command *command = command_named(name);

	command->words = words;
	command->run = run;
	command_create(call_ctx, name, run_if_fits, flags, key);
	return command;
}

void command_add_admin(const char *name, int words, redis_command handle, redis_command run)
{
	command_add(name, words, run, "admin deny-script", 0)->admin = true;
	command_take_over(name, handle, NULL);
}

void command_add_probe(const char *name, int words, redis_command run)
{
	struct command *command = command_add(name, words, run,
					      "deny-script allow-loading allow-busy", 0);

	command->class = COMMAND_CONNECTION;
	command->why = NULL;
	command->not_in_scripts = true;
}

void command_open(void)
{
	for (const struct command_verdict *verdict = verdicts; verdict->names; verdict++)
		take_verdict(verdict);
	for (const char *const *names = verdicts_optional; *names; names++)
		take_listed(*names);
	take_listed(verdicts_unsafe);
	take_listed(verdicts_unsafe_since_6);
	command_learn_again();
	take_documentation();
}
