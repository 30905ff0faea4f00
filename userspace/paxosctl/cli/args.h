/* SPDX-License-Identifier: GPL-2.0 */
#ifndef PAXOSCTL_ARGS_H
#define PAXOSCTL_ARGS_H

#include <stdint.h>

#include "option.h"

#define ARGS_OPTIONS_MAX 32
#define USAGE_MAX 512

struct args;

extern const struct option_row global_options[];

/* The sections of paxosctl --help. */
enum category {
	CATEGORY_LOG, CATEGORY_SANDBOX, CATEGORY_SETUP, CATEGORY_LOCKS, CATEGORY_MONITOR,
	CATEGORY_MEMBERS, CATEGORY_KEYS, CATEGORY_SPACE, CATEGORY_RECOVERY, CATEGORY_STEPS,
	CATEGORY_MANUAL, CATEGORY_HELP, CATEGORIES
};

struct command {
	const char *name;	/* one word, or two: "group add" */
	int (*run)(const struct args *args);
	enum category category;
	const char *arguments;	/* may end with required alternatives, in parentheses */
	const char *summary;
	const char *example;	/* what follows the name */
	const char *notes;	/* may be NULL, like the next two */
	const char *force;	/* the help for --force */
	const struct option_row *options;
	bool changes;		/* a failure to print the result does not fail the command */
};

#define COMMAND(id, ...) const struct command id##_command = { __VA_ARGS__ }

/* What follows the command's name in its usage line. */
const char *command_usage(const struct command *command, char usage[USAGE_MAX]);

/* The command line of one command, taken apart. */
struct args {
	const struct command *command;
	int count;			/* words that are not options */
	char **word;
	int literal;			/* how many of them follow "--" */
	unsigned int options;		/* the command's own options, in order */
	struct {
		const struct option_row *row;
		const char *value;
	} option[ARGS_OPTIONS_MAX];
	const char *batch;		/* --batch FILE */
	bool in_batch;
	bool force;			/* pass it only to the checks that its help names */
	bool help;
	bool version;
};

/*
 * Take the options apart in @argv (whose word 0 is skipped), setting the global
 * ones at once.  @leading: stop at the first word that is no option, and return
 * its index in *@next.  Returns an exit status.
 */
int args_parse(struct args *args, int argc, char **argv, bool leading, int *next);

/* Stores the command's own options in @base, which its rows describe.  Returns an exit status. */
int args_store(const struct args *args, void *base);
/* Was the command's own option @name given? */
bool args_has(const struct args *args, const char *name);

/* Where @argv goes on is not taken apart, but an error may have to be JSON. */
void args_take_json(char **argv);

/* A usage error of @args' command. */
int args_fail(const struct args *args, const char *format, ...)
	__attribute__((format(printf, 2, 3)));

/* Exit status: EXIT_USAGE, with a message, unless @least..@most words are there. */
int args_words(const struct args *args, int least, int most);
/* The same, unless word @at is a node id. */
int args_node(const struct args *args, int at, uint16_t *node);

/* Numbers: false, and *@value unchanged, if @text is not one within the limits. */
bool parse_size(const char *text, uint64_t *bytes);
bool parse_node(const char *text, uint16_t *node);

#endif
