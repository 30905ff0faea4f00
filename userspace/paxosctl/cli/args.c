// SPDX-License-Identifier: GPL-2.0
/*
 * The command line: global options, the options of one command, and numbers.
 *
 * Options may stand anywhere, before the command, after it and between its
 * words.  All are read before the command runs, so that --json at the very end
 * governs how an error in front of it is printed.
 */
#include <ctype.h>
#include <errno.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include <linux/paxos.h>

#include "args.h"
#include "output.h"
#include "suggest.h"

#define OPTIONS_SHOWN_MAX 160	/* characters, in the message of a usage error */

#define OPTION_COLOR 256
#define OPTION_IDEMPOTENT 257
#define MERGED_MAX (ARGS_OPTIONS_MAX + 16)

const struct option global_options[] = {
	{ "json", no_argument, NULL, 'j' },
	{ "pretty", no_argument, NULL, 'p' },
	{ "brief", no_argument, NULL, 'b' },
	{ "timeout", required_argument, NULL, 't' },
	{ "force", no_argument, NULL, 'f' },
	{ "idempotent", no_argument, NULL, OPTION_IDEMPOTENT },
	{ "batch", required_argument, NULL, 'B' },
	{ "color", optional_argument, NULL, OPTION_COLOR },
	{ "help", no_argument, NULL, 'h' },
	{ "version", no_argument, NULL, 'V' },
	{ 0 },
};

#define GLOBAL_OPTIONS (sizeof(global_options) / sizeof(global_options[0]) - 1)

/* Abbreviations that a release accepted, and that a later option would make ambiguous. */
static const struct {
	const char *command, *abbreviation, *option;
} kept_abbreviations[] = {
	{ "group add", "le", "learn" },
	{ "group add", "lea", "learn" },
	{ "salvage", "f", "force" },
	{ "salvage", "t", "timeout" },
	{ "stats", "t", "timeout" },
};

#define KEPT_ABBREVIATIONS (sizeof(kept_abbreviations) / sizeof(kept_abbreviations[0]))

/* paxosctl lock also knows these options of flock(1), which have no long form here. */
#define FLOCK_LETTERS "eosu"

static bool is_flock(const struct args *args)
{
	return args->command && !strcmp(args->command->name, "lock");
}

static bool set_color(const char *when)
{
	if (!when || !strcmp(when, "always"))
		settings.color = COLOR_ALWAYS;
	else if (!strcmp(when, "auto"))
		settings.color = COLOR_AUTO;
	else if (!strcmp(when, "never"))
		settings.color = COLOR_NEVER;
	else
		return false;
	return true;
}

/* False: @id is no global option.  *@wrong is set if its value is no good. */
static bool global_option(struct args *args, int id, const char *value, const char **wrong)
{
	switch (id) {
	case 'j':
		settings.json = true;
		break;
	case 'p':
		settings.pretty = true;
		break;
	case 'b':
		settings.brief = true;
		break;
	case 'f':
		settings.force = true;
		break;
	case OPTION_IDEMPOTENT:
		settings.idempotent = true;
		break;
	case 't':
		if (!parse_seconds(value, &settings.timeout_ms))
			*wrong = "--timeout expects 0.001 to 3600 seconds";
		break;
	case 'B':
		args->batch = value;
		break;
	case OPTION_COLOR:
		if (!set_color(value))
			*wrong = "--color expects auto, always or never";
		break;
	case 'h':
		args->help = true;
		break;
	case 'V':
		args->version = true;
		break;
	default:
		return false;
	}
	return true;
}

static void merge_options(struct option *merged, const struct option *own)
{
	size_t count = GLOBAL_OPTIONS;

	memcpy(merged, global_options, GLOBAL_OPTIONS * sizeof(*merged));
	for (; own && own->name && count < MERGED_MAX - 1; own++)
		merged[count++] = *own;
	memset(&merged[count], 0, sizeof(merged[count]));
}

/* Copies @options to @all, and adds the kept abbreviations of @command as exact names. */
static void add_abbreviations(struct option *all, const struct option *options,
			      const struct command *command)
{
	for (; options->name; options++) {
		*all++ = *options;
		for (size_t i = 0; command && i < KEPT_ABBREVIATIONS; i++) {
			if (strcmp(kept_abbreviations[i].command, command->name) ||
			    strcmp(kept_abbreviations[i].option, options->name))
				continue;
			*all = *options;
			all++->name = kept_abbreviations[i].abbreviation;
		}
	}
	*all = *options;
}

/* The getopt string for @options: an option whose id is a letter has that as its short form. */
static void list_letters(char *letters, const struct option *options, bool leading)
{
	letters = stpcpy(letters, leading ? "+:" : ":");
	for (; options->name; options++) {
		if (options->val >= OPTION_COLOR)
			continue;
		*letters++ = options->val;
		if (options->has_arg)
			*letters++ = ':';
	}
	*letters = '\0';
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
				const struct option *known)
{
	const struct option *option = known;
	const char *meant;

	while (option->name && option->val != optopt)
		option++;
	if (id == ':')
		snprintf(text, size, "option %s needs a value", word);
	else if (option->name)
		snprintf(text, size, "option --%s takes no value", option->name);
	else if (optopt)
		snprintf(text, size, "unknown option -%c", optopt);
	else if (describe_ambiguous(text, size, word, known))
		return;
	else if ((meant = nearest_option(word, known)))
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
	struct option merged[MERGED_MAX], all[MERGED_MAX + KEPT_ABBREVIATIONS];
	const char *wrong = NULL;
	char problem[128], letters[2 * MERGED_MAX + 3 + sizeof(FLOCK_LETTERS)];
	int id, ms;

	merge_options(merged, args->command ? args->command->options : NULL);
	add_abbreviations(all, merged, args->command);
	list_letters(letters, merged, leading);
	if (is_flock(args))
		strcat(letters, FLOCK_LETTERS);
	for (int i = argc - 1; !leading && i > 0; i--)
		if (!strcmp(argv[i], "--"))
			args->literal = argc - 1 - i;
	opterr = 0;
	optind = 0;
	while ((id = getopt_long(argc, argv, letters, all, NULL)) != -1) {
		/* In flock(1), --timeout is --wait, which has a wider range. */
		if (id == 't' && is_flock(args) && !parse_seconds(optarg, &ms))
			id = 'w';
		if (global_option(args, id, optarg, &wrong))
			continue;
		if (id == '?' || id == ':') {
			if (!wrong)
				describe_bad_option(problem, sizeof(problem), id,
						    argv[optind - 1], merged);
			wrong = wrong ? wrong : problem;
		} else if (args->options < ARGS_OPTIONS_MAX) {
			args->option[args->options].id = id;
			args->option[args->options++].value = optarg;
		} else {
			wrong = "too many options";
		}
	}
	*next = optind;
	if (!wrong)
		return EXIT_DONE;
	if (leading)
		args_take_json(argv + optind);
	return args_fail(args, "%s", wrong);
}

int args_fail(const struct args *args, const char *format, ...)
{
	const char *usage, *first, *last;
	char problem[256];
	va_list list;

	va_start(list, format);
	vsnprintf(problem, sizeof(problem), format, list);
	va_end(list);
	if (!args->command)
		return fail(EXIT_USAGE, "%s; see paxosctl --help", problem);
	usage = args->command->usage;
	first = strchr(usage, '[');
	last = strrchr(usage, ']');
	/* A long list of options would bury the problem. */
	if (first && last - first > OPTIONS_SHOWN_MAX)
		return fail(EXIT_USAGE, "%s; usage: paxosctl %s %.*s[OPTION]...%s", problem,
			    args->command->name, (int)(first - usage), usage, last + 1);
	return fail(EXIT_USAGE, "%s; usage: paxosctl %s %s", problem, args->command->name, usage);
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

bool parse_seconds(const char *text, int *value_ms)
{
	double seconds;
	char *end;

	if ((*text < '0' || *text > '9') && *text != '.')
		return false;
	seconds = strtod(text, &end);
	if (end == text || *end || !(seconds >= 0.001) ||
	    !(seconds * 1000 <= PAXOS_TIMEOUT_MAX_MS))
		return false;
	*value_ms = (int)(seconds * 1000 + 0.5);
	return true;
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
