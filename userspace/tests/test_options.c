// SPDX-License-Identifier: GPL-2.0
/*
 * Every abbreviation of an option that the last release accepted keeps its meaning.  If a new
 * option makes this test fail, add the abbreviation to kept_abbreviations in cli/args.c.
 */
#include <string.h>

#include "commands.h"
#include "line.h"
#include "tap.h"

#define GLOBAL "json pretty brief timeout force idempotent batch color help version "

/* The options of each command in that release.  Other commands had only the global options. */
static const struct {
	const char *command, *options;
} released[] = {
	{ "bench", GLOBAL "clients size seconds rate plot " },
	{ "config new", GLOBAL "key-file locks " },
	{ "format", GLOBAL "cluster node voters size join " },
	{ "group add", GLOBAL "device listen insecure heartbeat election mode learn role node gid "
		       "retain gid-snapshots key-file next-key-file priority locks " },
	{ "init", GLOBAL "join size " },
	{ "inspect", GLOBAL "records " },
	{ "learn", GLOBAL "from count follow raw " },
	{ "lock", GLOBAL "nonblock nonblocking nb wait conflict-exit-code no-fork exclusive "
		  "command verbose lease margin reset min-hold address user private-mounts " },
	{ "locks", GLOBAL "watch " },
	{ "monitor", GLOBAL "count " },
	{ "propose", GLOBAL "file lines client seq " },
	{ "sandbox up", GLOBAL "gid size locks " },
	{ "stats", GLOBAL "prometheus reset " },
	{ "status", GLOBAL "check strict " },
	{ "trim", GLOBAL "all " },
	{ "up", GLOBAL "reload stay " },
};

static const char *next_option(const char *options)
{
	return strchr(options, ' ') + 1;
}

static unsigned int count_matches(const char *options, const char *prefix, size_t length)
{
	unsigned int matches = 0;

	for (; *options; options = next_option(options))
		matches += !strncmp(options, prefix, length);
	return matches;
}

/* Describes everything that the first @length bytes of @option set, as an option of @command. */
static void parse(const struct command *command, const char *option, int length, char text[128])
{
	struct args args = { .command = command };
	struct line line;
	int next, code;

	snprintf(text, 128, "--%.*s 1", length, option);
	line_split(&line, text);
	settings = (struct settings) { 0 };
	code = args_parse(&args, line.count, line.word, false, &next);
	snprintf(text, 128, "%d %d %d %d%d%d %d%d%d%d%d %d %d", code, next, args.option[0].id,
		 !!args.batch, args.help, args.version, settings.json, settings.pretty,
		 settings.brief, settings.force, settings.idempotent, settings.color,
		 settings.timeout_ms);
}

static bool keeps_abbreviations(const struct command *command, const char *options)
{
	char whole[128], part[128];
	bool kept = true;

	for (const char *option = options; *option; option = next_option(option)) {
		int length = strcspn(option, " ");

		parse(command, option, length, whole);
		kept &= whole[0] == '0';
		while (--length && count_matches(options, option, length) == 1) {
			parse(command, option, length, part);
			kept &= !strcmp(whole, part);
		}
	}
	return kept;
}

int main(void)
{
	const struct command *command;

	for (size_t at = 0; (command = command_at(at)); at++) {
		const char *options = GLOBAL;

		for (size_t i = 0; i < sizeof(released) / sizeof(released[0]); i++)
			if (!strcmp(released[i].command, command->name))
				options = released[i].options;
		if (command->options)
			tap_ok(keeps_abbreviations(command, options), command->name);
	}
	return tap_done();
}
