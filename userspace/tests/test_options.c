// SPDX-License-Identifier: GPL-2.0
/* Durations, and the help of every command.  See also released-options. */
#include <string.h>

#include "captured.h"
#include "commands.h"
#include "line.h"
#include "tap.h"

/* Returns the milliseconds that @text means, or -1. */
static int duration(const char *placeholder, const char *text)
{
#define OPTIONS_OF struct settings
	const struct option_row row = { "t", placeholder, AS_TIME(timeout_ms, 1, 86400000) };
	struct value value;

	return value_parse(&value, &row, text, &settings) ? settings.timeout_ms : -1;
}

static void test_durations(void)
{
	static const struct {
		const char *text;
		int as_seconds, as_ms;
	} cases[] = {
		{ "2", 2000, 2 }, { ".25", 250, -1 }, { "5ms", 5, 5 }, { "2.01 S", 2010, 2010 },
		{ "1.5m", 90000, 90000 }, { "1min", 60000, 60000 }, { "2h", 7200000, 7200000 },
		{ "1d", 86400000, 86400000 }, { "25h", -1, -1 }, { "0", -1, -1 }, { "-1", -1, -1 },
		{ "s", -1, -1 }, { "nan", -1, -1 }, { "1m30s", -1, -1 }, { "", -1, -1 },
	};

	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++)
		tap_ok(duration("SECONDS", cases[i].text) == cases[i].as_seconds &&
		       duration("MS", cases[i].text) == cases[i].as_ms, cases[i].text);
}

static bool has_help(const struct command *command)
{
	bool good;

	capture();
	help_overview(true);
	help_describe(command);
	release();
	good = strstr(printed, command->summary) && strstr(printed, command->example);
	for (char *line = strtok(printed, "\n"); line; line = strtok(NULL, "\n"))
		good &= strlen(line) <= 80;
	/* Only an alias, which repeats the letter of the previous row, may lack help. */
	for_each_row(command->options)
		good &= !row->name || row->help || (row->letter && row->letter == row[-1].letter);
	return good;
}

/* Replaces a command's code: checks the options, and counts the arguments against the usage. */
static int only_parse(const struct args *args)
{
	void *options = must(calloc(1, 16 << 20));
	int least = 0, most = 0, code = args_store(args, options);
	struct line usage;

	free(options);
	line_split(&usage, args->command->arguments);
	while (most + 1 < usage.count && *usage.word[most + 1] != '(')
		least += *usage.word[++most] != '[';
	return code ?: args_words(args, least, strstr(args->command->arguments, "...") ? 99 : most);
}

int main(void)
{
	const struct command *command;

	for (size_t at = 0; (command = command_at(at)); at++) {
		struct command dry = *command;
		char name[96];

		dry.run = only_parse;
		snprintf(name, sizeof(name), "%s: the help fits, and its example parses", dry.name);
		tap_ok(has_help(command) && !line_run(&dry, dry.example), name);
	}
	test_durations();
	return tap_done();
}
