// SPDX-License-Identifier: GPL-2.0
/*
 * Decides whether a command may be executed from the log.
 *
 * During execution, a refusal and its text may depend only on the table and the entry's profile,
 * because a script can catch the error and store it.
 */
#include <limits.h>
#include <string.h>

#include "../clients/access.h"
#include "../log/profile.h"
#include "../log/rules.h"
#include "../log/run.h"
#include "../server/call.h"
#include "payload.h"
#include "review.h"
#include "verdicts.h"

#define ALLOW "if it is deterministic, add the module arguments \"allow %s\""
#define DATABASE_RANGE "ERR DB index is out of range"

struct review {
	const struct command *command;
	struct redis_filter *filter;	/* if executing */
	struct redis_string **argv;	/* on the client's host */
	int argc;
	const struct profile *profile;
	unsigned int rules;
};

/* The entry's last command, for review_reply(). */
static const struct command *executed;

static struct redis_string *argument(const struct review *review, int at)
{
	return review->filter ? redis.filter_get(review->filter, at) : review->argv[at];
}

static bool has_nul(const struct redis_string *word)
{
	size_t size;
	const char *text = redis.text(word, &size);

	return memchr(text, '\0', size);
}

static void stop_without(const char *name)
{
	run_stop("uses %.64s, which this server lacks: give it the same version, modules and rename-command settings as the other hosts",
		 name);
}

static const char *check_database(const struct review *review, int at)
{
	long long number;

	if (at >= review->argc || redis.to_integer(argument(review, at), &number) || number < 0 ||
	    number > INT_MAX)
		return NULL;
	if (!review->filter && number >= profile_databases)
		return NULL;
	if (number >= review->profile->databases)
		return DATABASE_RANGE;
	if (number >= profile_databases)
		run_stop("uses database %lld: raise this server's \"databases\" setting", number);
	return NULL;
}

/* Earlier rules treat what was reviewed for rules 3 like any other unreviewed name. */
static bool is_for_later_rules(const struct review *review, const char *name)
{
	return review->rules < 3 && command_optional(name) >= VERDICTS_OF_RULES_3;
}

static bool is_new_in_rules_6(const char *name)
{
	return command_optional(name) >= VERDICTS_OF_RULES_6 ||
	       names_has(verdicts_unsafe_since_6, name);
}

static bool is_offered(const struct review *review, const char *name)
{
	const struct profile *profile = review->profile;

	return names_find(profile->names, profile->size, name, strlen(name)) ||
	       (!is_for_later_rules(review, name) && profile_has(profile, name));
}

/* During execution, the text must be that of modules which lack rules 3. */
static const char *not_reviewed(const struct review *review, const char *kind, const char *name)
{
	if (!review->filter && (is_for_later_rules(review, name) || is_new_in_rules_6(name)))
		return formatted("ERR paxos: %s%s requires rules %d: " RULES_ADVICE, kind, name,
				 is_new_in_rules_6(name) ? 6 : 3);
	return formatted("ERR paxos: %s%s has not been reviewed for replication: " ALLOW,
			 kind, name, name);
}

/*
 * Checks an option that Redis 7.0 lacks, or any argument in an option's place that the table lacks.
 * Clears *@suffix if these rules have no verdict for the option.
 */
static const char *check_addition(const struct review *review, const struct redis_string *word,
				  char *suffix)
{
	const struct command *command = review->command;
	bool listed = names_holds(&command->listed, redis.text(word, NULL)), supported;
	char name[COMMAND_NAME_MAX];

	if (!listed && (*suffix || (!command->additions.size && !review->profile->size)))
		return NULL;
	if (has_nul(word) || !command_option_name(name, command, redis.text(word, NULL)))
		return NULL;
	if (is_for_later_rules(review, name))
		*suffix = 0;
	listed &= review->rules >= 6 || !is_new_in_rules_6(name);
	supported = names_holds(&command->additions, name);
	if (is_offered(review, name)) {
		if (!supported)
			stop_without(name);
		return NULL;
	}
	if (*suffix || (listed && command_optional(name) >= VERDICTS_OF_RULES_6) ||
	    (!review->filter && supported && profile_allows(name)))
		return formatted("ERR syntax error: the option %s is not available on every host",
				 name);
	if (listed && review->rules >= 3)
		return formatted("ERR paxos: the option %s is refused: its result could differ between hosts",
				 name);
	/* A server that lacks the option reports an error by itself. */
	return supported ? not_reviewed(review, "the option ", name) : NULL;
}

/* The number of keys in a command with AFTER_KEYS(), or -1. */
static int count_keys(const struct review *review)
{
	int at = -review->command->verdict->first;
	long long keys;

	if (at <= 0 || at >= review->argc || redis.to_integer(argument(review, at), &keys) ||
	    keys < 0 || keys > review->argc)
		return -1;
	return keys;
}

/* How many arguments after the option at @at are its values. */
static int count_values(const struct review *review, int at, char suffix)
{
	const struct redis_string *next = at + 1 < review->argc ? argument(review, at + 1) : NULL;

	switch (suffix) {
	case '*':
		return review->argc;
	case 'd':
		return 1;
	case 'k':
		return count_keys(review);
	case 't':
		if (next && has_nul(next))
			return 0;
		return next && (is_word(next, "=") || is_word(next, "~")) ? 2 : 1;
	}
	return suffix - '0';
}

static const char *check_options(const struct review *review)
{
	const struct command *command = review->command;
	const struct command_verdict *verdict = command->verdict;
	const char *why = NULL;
	int at = verdict->first;
	char suffix = 0;

	/* Without a known syntax, any argument after the key could be a new option. */
	if (!verdict->options) {
		for (at = at ?: 2; at < review->argc && !why; at++)
			why = check_addition(review, argument(review, at), &suffix);
		return why;
	}
	if (at < 0 && count_keys(review) < 0)
		return NULL;
	if (at < 0)
		at = count_keys(review) * (1 + verdict->pairs) + 1 - at;
	for (; at < review->argc && !why; at++) {
		const struct redis_string *word = argument(review, at);

		/* Redis would accept the option, but the rewrite hooks would miss it. */
		if (has_nul(word))
			return formatted("ERR syntax error: an option of %s contains a NUL byte",
					 command->name);
		suffix = command_option(command, redis.text(word, NULL));
		why = check_addition(review, word, &suffix);
		if (!why && suffix == 'd')
			why = check_database(review, at + 1);
		if (suffix)
			at += count_values(review, at, suffix);
		else if (strstr(verdict->options, "..."))
			break;
	}
	return why;
}

static const char *check_arguments(const struct review *review)
{
	const struct command_verdict *verdict = review->command->verdict;
	const char *why = NULL;
	int end = review->argc;
	long long number;

	if (verdict->kind == VARYING)
		return NULL;
	if (!verdict->database)
		return check_options(review);
	if (review->rules >= 6 && verdict->first && verdict->first < end)
		end = verdict->first;
	/* Redis reports a malformed number before one that is out of range, and changes nothing. */
	for (int at = verdict->database; at < end; at++)
		if (redis.to_integer(argument(review, at), &number))
			return NULL;
	for (int at = verdict->database; at < end && !why; at++)
		why = check_database(review, at);
	return why || end == review->argc ? why : check_options(review);
}

/* Whether all hosts have a command of the table. */
static const char *check_presence(const struct command *command, const struct profile *profile)
{
	char removed[COMMAND_NAME_MAX + 1] = "-";
	bool offered = true;

	if (command->optional) {
		offered = profile_has(profile, command->name);
	} else if (!command_is_required(command)) {
		return NULL;
	} else if (profile->size) {
		strcpy(removed + 1, command->name);
		offered = !profile_has(profile, removed);
	}
	if (!offered)
		return formatted("ERR unknown command '%s': it is not available on every host",
				 command->name);
	if (!command_is_usable(command))
		stop_without(command->name);
	return NULL;
}

static const char *check_unreviewed_request(const struct review *review)
{
	const struct command *command = review->command;
	unsigned int node = profile_node_without(command->name);

	/* The administrator chose to load any other module. */
	if (command->class == COMMAND_WRITE && (command->verdict || !command->from_module) &&
	    !profile_allows(command->name))
		return not_reviewed(review, "", command->name);
	if (node)
		return formatted("ERR paxos: %s is not available on every host: node %u lacks it",
				 command->name, node);
	return NULL;
}

const char *review_request(struct redis_ctx *ctx, const struct command *command,
			   struct redis_string **argv, int argc, bool queued)
{
	const struct review review = {
		command, NULL, argv, argc, &profile_offered, rules_version(),
	};

	if (command && command->class == COMMAND_REFUSED)
		return NULL;
	if (command ? command->absent : command_may_be_alias(argv[0]))
		return formatted("ERR unknown command '%.64s'", redis.text(argv[0], NULL));
	/* The filter has checked most commands.  A malformed EXEC must also end the transaction. */
	if (command && command->words && !command_fits(command, argc) && !is_word(argv[0], "exec"))
		return formatted("ERR wrong number of arguments for '%s' command", command->name);
	if (!command || (command->class != COMMAND_WRITE && !queued))
		return NULL;
	if (command->class != COMMAND_OWN &&
	    (uint32_t)redis.selected_db(ctx) >= profile_offered.databases)
		return DATABASE_RANGE ": another host has fewer databases";
	if (command_is_unreviewed(command, review.rules))
		return check_unreviewed_request(&review);
	if (!command->verdict)
		return NULL;
	return check_presence(command, review.profile) ?: check_arguments(&review);
}

static const char *check_unreviewed_call(const struct review *review, bool script)
{
	const struct redis_string *word = argument(review, 0);
	const char *name = redis.text(word, NULL);

	/* The client's host has checked a command that is in the entry itself. */
	if (script && (has_nul(word) || name[0] == '-' || strchr(name, ':') ||
		       !is_offered(review, name)))
		return formatted("ERR Unknown Redis command called from script: %.64s. Unknown commands must exist on every host and be listed in the paxos module's \"allow\" argument",
				 name);
	if (!review->command || review->command->absent)
		stop_without(name);
	return NULL;
}

bool review_call(struct redis_filter *filter, const struct command *command, bool script)
{
	const struct review review = {
		command, filter, NULL, redis.filter_count(filter), &profile_current, run.rules,
	};
	bool unreviewed = !command || command_is_unreviewed(command, run.rules);
	const char *why = NULL;

	if (!script)
		executed = command;
	if (run.rules < 2) {
		if (!script && (!command || ((unreviewed || command->optional) && command->absent)))
			stop_without(redis.text(argument(&review, 0), NULL));
	} else if (unreviewed) {
		why = check_unreviewed_call(&review, script);
	} else if (command->verdict) {
		why = check_presence(command, review.profile) ?: check_arguments(&review);
	}
	if (why)
		review_refuse(filter, why);
	return !why;
}

const char *review_presence(const struct command *command)
{
	return check_presence(command, &profile_current);
}

void review_nested(struct redis_filter *filter)
{
	const struct command *command;
	const char *why;

	if (!profile_current.databases || run.rules < 2 ||
	    (!profile_current.size && !profile_offered.size))
		return;
	command = command_find(redis.filter_get(filter, 0));
	if (!command || !command_is_required(command))
		return;
	why = review_presence(command);
	if (why)
		review_refuse(filter, why);
}

void review_reply(struct redis_reply *reply)
{
	/* The client's host has tried each payload and library. */
	static const char *const local[] = {
		"OOM ", "BUSY ", "LOADING ", "MISCONF ", "NOREPLICAS ", "READONLY ",
		"ERR DUMP payload version", "ERR Bad data format",
	};
	const char *text;
	size_t size;

	/* Scripts and other modules can return any error. */
	if (!reply || redis.reply_type(reply) != REDIS_REPLY_ERROR || !executed ||
	    !executed->verdict || executed->runs_others)
		return;
	text = redis.reply_text(reply, &size);
	if (run.rules >= 2 && !strcmp(executed->name, "function") && payload_timed_out(reply))
		run_stop("has a function library that this host was too slow to load: restart it");
	for (size_t i = 0; i < sizeof(local) / sizeof(local[0]); i++)
		if (size >= strlen(local[i]) && !memcmp(text, local[i], strlen(local[i])))
			run_stop("has a %s command that failed on this host only (%.*s): check that this server is as new as the others",
				 executed->name, size < 200 ? (int)size : 200, text);
}

void review_refuse(struct redis_filter *filter, const char *text)
{
	filter_prefix(filter, "paxos.error");
	redis.filter_insert(filter, 1, string_from(text));
}

static int answer_error(struct redis_ctx *ctx, struct redis_string **argv, int argc)
{
	return redis.answer_error(ctx, redis.text(argv[1], NULL));
}

/* A script can store the text of an error, so rules 1 keep the words of module 0.1.0. */
static const char *released_reason(const char *name)
{
	if (!strncmp(name, "paxos.", strlen("paxos.")))
		return "it is the module's own";
	if (!strcmp(name, "bgrewriteaof"))
		return "there is no append-only file: the log is one";
	if (names_has("replicaof slaveof migrate failover cluster psync restore-asking", name))
		return "the log does that: all hosts have all of the data";
	return "it would come to something else on each host";
}

void review_refuse_in_script(struct redis_filter *filter)
{
	const struct command *command = command_find(redis.filter_get(filter, 0));
	bool depends = !command->why && command->verdict && command->verdict->why;
	const char *why = depends ? command->verdict->why :
				    command->why ?: "its result could differ between hosts";

	if (run.rules < 2 && call_mode != CALL_READ)
		why = formatted("ERR paxos: in a script this is refused: %s",
				released_reason(command->name));
	else
		why = formatted("ERR paxos: command not allowed in a script: %s: %s%s",
				command->name, depends ? "its result depends on " : "", why);
	review_refuse(filter, why);
}

/* PAXOS.UNREVIEWED: this server's commands and options that the table does not cover. */
static int list_unreviewed(struct redis_ctx *ctx, struct redis_string **argv, int argc)
{
	struct bytes list = { 0 };
	long count = 0;

	command_list_unreviewed(&list);
	redis.answer_array(ctx, REDIS_POSTPONED_LENGTH);
	for (struct names each = names_of(&list); names_next(&each); count++)
		redis.answer_text(ctx, each.name, strlen(each.name));
	redis.set_array_length(ctx, count);
	bytes_free(&list);
	return REDIS_OK;
}

static void on_module(struct redis_ctx *ctx, struct redis_event event, uint64_t sub, void *data)
{
	command_learn_again();
	profile_refresh();
	access_refresh();
}

void review_open(void)
{
	struct command *list = command_add("paxos.unreviewed", 1, list_unreviewed,
					   "admin deny-script", 0);

	list->class = COMMAND_LOCAL;
	list->admin = true;
	command_add("paxos.error", -2, answer_error, "allow-loading no-monitor", 0);
	/* A script that calls a command of an earlier module must get that module's error. */
	command_reserve("paxos.refused paxos.forbidden paxos.full paxos.skipped");
	profile_open();
	redis.subscribe_event(call_ctx, (struct redis_event){ REDIS_EVENT_MODULE, 1 }, on_module);
}
