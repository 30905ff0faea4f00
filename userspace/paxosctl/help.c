// SPDX-License-Identifier: GPL-2.0
/* Prints the list of commands and the help of one command, from their declarations. */
#include <ctype.h>
#include <string.h>

#include "commands.h"

#define WIDTH 80
#define HELP_COLUMN 26

static const char *const headings[CATEGORIES] = {
	[CATEGORY_LOG] = "Use the log",
	[CATEGORY_SANDBOX] = "Try a cluster on this host",
	[CATEGORY_SETUP] = "Set up, start and stop a node",
	[CATEGORY_LOCKS] = "Use locks",
	[CATEGORY_MONITOR] = "Monitor and measure",
	[CATEGORY_MEMBERS] = "Change the members, the leader or the log format",
	[CATEGORY_KEYS] = "Manage keys",
	[CATEGORY_SPACE] = "Free journal space",
	[CATEGORY_RECOVERY] = "Back up, check and recover",
	[CATEGORY_STEPS] = "Manual steps (create, join, key rotate and recover take them for you)",
	[CATEGORY_MANUAL] = "Run a node without a configuration file",
	[CATEGORY_HELP] = "Get help",
};

static const char *manual_page(const struct command *command)
{
	static const char *const disk[] = { "format", "inspect", "recover", "resize", "salvage" };

	for (size_t i = 0; i < sizeof(disk) / sizeof(*disk); i++)
		if (!strcmp(command->name, disk[i]))
			return "paxosctl-disk";
	return command->category == CATEGORY_LOCKS ? "paxosctl-lock" : "paxosctl";
}

/* Continues a line at @column.  Lines break at spaces outside square brackets. */
static void print_wrapped(int column, int indent, const char *text)
{
	while (*text) {
		int length = *text == '[' ? strcspn(text, "]") : 0;

		length += strcspn(text + length, " ");
		if (column + 1 + length > WIDTH)
			column = printf("\n") - 1;
		column += printf("%*s%.*s", column < indent ? indent - column : !!column, "",
				 length, text);
		text += length + strspn(text + length, " ");
	}
	putchar('\n');
}

static void print_option(const struct option_row *row)
{
	int column = row->letter ? printf("  -%c, ", row->letter) : printf("      ");

	column += printf("--%s", row->name);
	if (row->placeholder)
		column += printf(row->implied ? "[=%s]" : " %s", row->placeholder);
	print_wrapped(column + 2 > HELP_COLUMN ? WIDTH : column, HELP_COLUMN, row->help);
}

static void print_options(const struct option_row *table, const char *force)
{
	bool times = false;

	for_each_row(table) {
		if (row->name && row->help)
			print_option(row);
		times |= row->parse == value_time;
	}
	if (force)
		print_option(&(struct option_row) { "force", NULL, force, .letter = 'f' });
	if (times)
		puts("\nA time may have a unit: ms, s, min, h or d.");
}

static bool is_manual(enum category category)
{
	return category == CATEGORY_STEPS || category == CATEGORY_MANUAL;
}

int help_overview(bool all)
{
	puts("Usage: paxosctl [OPTIONS] COMMAND ...");
	for (enum category category = 0; category < CATEGORIES; category++) {
		if (is_manual(category) && !all)
			continue;
		printf("\n%s:\n", headings[category]);
		for (size_t i = 0; command_at(i); i++)
			if (command_at(i)->category == category)
				printf("  %-19s %s\n", command_at(i)->name, command_at(i)->summary);
	}
	puts("\nOptions (accepted in any position):");
	print_options(global_options, NULL);
	puts("\nExit status: 0 done, 1 usage, 2 refused, 3 timed out (outcome unknown),\n"
	     "4 no quorum, busy, unhealthy or damaged, 5 not found, 6 no kernel module.\n\n"
	     "Run paxosctl help COMMAND for its options and an example.");
	if (!all)
		puts("Run paxosctl help all to list the manual commands too.");
	return 0;
}

int help_describe(const struct command *command)
{
	int column = printf("Usage: paxosctl %s", command->name);
	char usage[USAGE_MAX];

	print_wrapped(column, column + 1, command_usage(command, usage));
	printf("\n%c%s.\n", toupper(*command->summary), command->summary + 1);
	if (command->notes)
		print_wrapped(0, 0, command->notes);
	if (command->options || command->force)
		puts("\nOptions:");
	print_options(command->options, command->force);
	printf("\nExample:\n  paxosctl %s%s%s\n\n", command->name, *command->example ? " " : "",
	       command->example);
	printf("See paxosctl --help for the global options, and %s(8) for details.\n",
	       manual_page(command));
	return 0;
}
