// SPDX-License-Identifier: GPL-2.0
/*
 * The command line: global options, the options of one command, and numbers.
 *
 * Options may stand anywhere, before the command, after it and between its
 * words.  All are read before the command runs, so that --json at the very end
 * governs how an error in front of it is printed.
 */
#include <assert.h>
#include <ctype.h>
#include <errno.h>
#include <getopt.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include <linux/paxos.h>

#include "args.h"
#include "output.h"
#include "suggest.h"

#define OPTIONS_SHOWN_MAX 100	/* characters in a usage line; more would bury an error */
#define MERGED_MAX 64		/* global and own options of one command */
#define FIRST_LONG_ID 256	/* lower ids are letters */

#define OPTIONS_OF struct settings
const struct option_row global_options[] = {
	{ "json", NULL, "print results and errors as JSON", 'j', AS_FLAG(json) },
	{ "pretty", NULL, "indent the output of --json", 'p', AS_FLAG(pretty) },
	{ "brief", NULL, "print minimal output for scripts", 'b', AS_FLAG(brief) },
	{ "timeout", "SECONDS", "set the maximum time to wait", 't',
	  AS_TIME(timeout_ms, 1, PAXOS_TIMEOUT_MAX_MS) },
	{ "idempotent", NULL, "succeed if the change is already in effect; propose ignores this",
	  AS_FLAG(idempotent) },
	{ "color", "auto|always|never", "choose when to use color", .implied = "always",
	  AS_CHOICE(color, COLOR_AUTO, COLOR_ALWAYS, COLOR_NEVER) },
#undef OPTIONS_OF
#define OPTIONS_OF struct args
	{ "force", NULL, "override the command's safety check; in a batch, continue after errors",
	  'f', AS_FLAG(force), .in_args = true },
	{ "batch", "FILE|-", "run one command per line", 'B', AS_TEXT(batch), .in_args = true },
	{ "help", NULL, "show this help, or that of COMMAND", 'h', AS_FLAG(help), .in_args = true },
	{ "version", NULL, "show the version", 'V', AS_FLAG(version), .in_args = true },
	{ 0 },
};

/* The rows of a command line, in the form that getopt_long() takes. */
struct grammar {
	struct option names[MERGED_MAX];
	unsigned int count;
	char letters[2 * MERGED_MAX + 3];
	struct {
		const struct option_row *row;
		bool global;
	} by_id[FIRST_LONG_ID + MERGED_MAX];
};

/* A row that repeats a letter is an alias of the first row with that letter. */
static void add_rows(struct grammar *grammar, const struct option_row *table)
{
	for_each_row(table) {
		int id = row->letter ?: FIRST_LONG_ID + (int)grammar->count;
		int takes = row->implied ? optional_argument : !!row->placeholder;

		assert(grammar->count < MERGED_MAX - 1);
		if (row->name)
			grammar->names[grammar->count++] = (struct option) {
				row->name, takes, NULL, id
			};
		if (grammar->by_id[id].row || (!row->name && !row->letter))
			continue;
		grammar->by_id[id].row = row;
		grammar->by_id[id].global = table == global_options;
		if (row->letter)
			sprintf(strchr(grammar->letters, '\0'), takes ? "%c:" : "%c", id);
	}
}

/* Of @known, without the dashes; NULL: none is near. */
static const char *nearest_option(const char *word, const struct option *known)
{
	char name[SUGGEST_TEXT_MAX];
	const char *names[MERGED_MAX];
	size_t count = 0;

	if (strncmp(word, "--", 2))
		return NULL;
	snprintf(name, sizeof(name), "%.*s", (int)strcspn(word + 2, "="), word + 2);
	for (; known->name; known++)
		names[count++] = known->name;
	names[count] = NULL;
	return suggest(name, names);
}

/* Describes @word if it abbreviates several of the @known options. */
static bool describe_ambiguous(char *text, size_t size, const char *word,
			       const struct option *known)
{
	size_t length = strcspn(word, "="), end, found = 0;

	if (strncmp(word, "--", 2) || length == 2)
		return false;
	end = snprintf(text, size, "option %.*s is ambiguous:", (int)length, word);
	for (; known->name && end < size; known++)
		if (!strncmp(known->name, word + 2, length - 2))
			end += snprintf(text + end, size - end, "%s --%s", found++ ? " or" : "",
					known->name);
	return found > 1;
}

static void describe_bad_option(char *text, size_t size, int id, const char *word,
				const struct option *known, const struct command *command)
{
	bool takes_list = command && strstr(command->arguments, "...");
	const struct option *option = known;
	const char *meant = nearest_option(word, known);

	while (option->name && option->val != optopt)
		option++;
	if (id == ':')
		snprintf(text, size, "option %s needs a value", word);
	else if (option->name)
		snprintf(text, size, "option --%s takes no value", option->name);
	else if (optopt)
		snprintf(text, size, "unknown option -%c%s", optopt,
			 takes_list ? " (put -- before a command, or a value with a dash)" : "");
	else if (describe_ambiguous(text, size, word, known))
		return;
	else if (meant)
		snprintf(text, size, "unknown option %s (did you mean --%s?)", word, meant);
	else
		snprintf(text, size, "unknown option %s", word);
}

void args_take_json(char **argv)
{
	for (; *argv; argv++)
		if (!strcmp(*argv, "-j") || !strcmp(*argv, "--json"))
			settings.json = true;
}

int args_parse(struct args *args, int argc, char **argv, bool leading, int *next)
{
	struct grammar grammar = { .letters = "+:" };
	struct value value;
	char problem[sizeof(value.problem) + 32] = "";
	int id;

	add_rows(&grammar, global_options);
	add_rows(&grammar, args->command ? args->command->options : NULL);
	for (int i = argc - 1; !leading && i > 0; i--)
		if (!strcmp(argv[i], "--"))
			args->literal = argc - 1 - i;
	opterr = 0;
	optind = 0;
	while ((id = getopt_long(argc, argv, grammar.letters + !leading, grammar.names,
				 NULL)) != -1) {
		const struct option_row *row = grammar.by_id[id].row;

		/* In flock(1), --timeout is --wait, which has a wider range. */
		if (id == 't' && args->command && !strcmp(args->command->name, "lock") &&
		    !value_parse(&value, row, optarg, &settings))
			id = 'w';
		if (!row) {
			if (!*problem)
				describe_bad_option(problem, sizeof(problem), id, argv[optind - 1],
						    grammar.names, args->command);
		} else if (grammar.by_id[id].global) {
			void *base = row->in_args ? (void *)args : &settings;

			if (!value_parse(&value, row, optarg, base))
				snprintf(problem, sizeof(problem), "--%s %s", row->name,
					 value.problem);
		} else if (args->options < ARGS_OPTIONS_MAX) {
			args->option[args->options].row = grammar.by_id[id].row;
			args->option[args->options++].value = optarg;
		} else {
			snprintf(problem, sizeof(problem), "too many options");
		}
	}
	*next = optind;
	if (!*problem)
		return EXIT_DONE;
	if (leading)
		args_take_json(argv + optind);
	return args_fail(args, "%s", problem);
}

bool args_has(const struct args *args, const char *name)
{
	for (unsigned int i = 0; i < args->options; i++)
		if (!strcmp(args->option[i].row->name ?: "", name))
			return true;
	return false;
}

int args_store(const struct args *args, void *base)
{
	struct value value;

	for (unsigned int i = 0; i < args->options; i++) {
		const struct option_row *row = args->option[i].row;

		if (!value_parse(&value, row, args->option[i].value, base))
			return args_fail(args, "-%c%s %s", row->name ? '-' : row->letter,
					 row->name ?: "", value.problem);
	}
	for_each_row(args->command->options)
		if (row->required && !args_has(args, row->name))
			return args_fail(args, "--%s is missing: give %s", row->name, row->help);
	return EXIT_DONE;
}

const char *command_usage(const struct command *command, char usage[USAGE_MAX])
{
	const char *words = command->arguments, *tail = strstr(words, " (") ?: strchr(words, '\0');
	char required[USAGE_MAX / 4] = "", optional[USAGE_MAX / 4] = "", name[32];

	for_each_row(command->options) {
		char *list = row->required ? required : optional;

		snprintf(name, sizeof(name), "--%s", row->name ?: "");
		if (row->name && row->help && !strstr(words, name))
			snprintf(list + strlen(list), sizeof(optional) - strlen(list),
				 row->required ? " %s%s%s" : " [%s%s%s]", name,
				 row->placeholder ? " " : "", row->placeholder ?: "");
	}
	snprintf(usage, USAGE_MAX, "%.*s%s%s%s%s", (int)(tail - words), words, required,
		 strlen(optional) > OPTIONS_SHOWN_MAX ? " [OPTION]..." : optional,
		 command->force ? " [--force]" : "", tail);
	return usage;
}

int args_fail(const struct args *args, const char *format, ...)
{
	char problem[256], usage[USAGE_MAX];
	va_list list;

	va_start(list, format);
	vsnprintf(problem, sizeof(problem), format, list);
	va_end(list);
	if (!args->command)
		return fail(EXIT_USAGE, "%s; see paxosctl --help", problem);
	return fail(EXIT_USAGE, "%s; usage: paxosctl %s %s", problem, args->command->name,
		    command_usage(args->command, usage));
}

int args_words(const struct args *args, int least, int most)
{
	if (args->count < least)
		return args_fail(args, "an argument is missing");
	if (args->count > most)
		return args_fail(args, "too many arguments, starting at '%s'", args->word[most]);
	return EXIT_DONE;
}

int args_node(const struct args *args, int at, uint16_t *node)
{
	if (parse_node(args->word[at], node))
		return EXIT_DONE;
	return args_fail(args, "'%s' is not a node id (1 to %u)", args->word[at],
			 PAXOS_NODE_ID_MAX);
}

bool parse_size(const char *text, uint64_t *bytes)
{
	static const char units[] = "KMGT";
	unsigned long long number;
	unsigned int shift = 0;
	double fraction = 0;
	const char *unit;
	char *end;

	if (*text < '0' || *text > '9')
		return false;
	errno = 0;
	number = strtoull(text, &end, 10);
	if (errno)
		return false;
	if (*end == '.') {
		size_t digits = strspn(end + 1, "0123456789");

		fraction = strtod(end, NULL);
		end += 1 + digits;
		/* Three digits could be a thousands separator, as in 1.024M. */
		if (!digits || digits > 2 || !*end)
			return false;
	}
	if (*end) {
		/* GB is refused, because other tools disagree on whether it is a power of 1000. */
		unit = strchr(units, toupper((unsigned char)*end));
		if (!unit || (end[1] && strcasecmp(end + 1, "iB")))
			return false;
		shift = 10 * (unit - units + 1);
	}
	if (number > UINT64_MAX >> shift)
		return false;
	*bytes = ((uint64_t)number << shift) + (uint64_t)(fraction * (1ull << shift));
	return true;
}

bool parse_node(const char *text, uint16_t *node)
{
	uint64_t number;

	if (!parse_u64(text, 1, PAXOS_NODE_ID_MAX, &number))
		return false;
	*node = number;
	return true;
}
