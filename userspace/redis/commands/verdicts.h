/* SPDX-License-Identifier: GPL-2.0 */
/* The table of reviewed commands.  command.c loads it, and review.c enforces it. */
#ifndef PAXOS_REDIS_VERDICTS_H
#define PAXOS_REDIS_VERDICTS_H

#include "../clients/command.h"

enum verdict_kind {
	/* The effect and the reply depend only on the arguments and the data. */
	DETERMINISTIC,
	/* The command's rewrite hook makes it deterministic.  Without one, scripts are refused. */
	ADAPTED,
	/* The reply varies between hosts, so scripts are refused. */
	VARYING,
	/* The effect is not known to be deterministic, so the administrator must allow it. */
	UNSAFE,
};

/* As @first: argument @at is the number of keys, and the options follow the keys. */
#define AFTER_KEYS(at) (-(at))

/*
 * @options lists the reviewed options and subcommands.  A suffix says what follows the option:
 *
 *	:1 to :9	that many values
 *	:d		a database number
 *	:k		one value for each key
 *	:t		a stream's trimming threshold, with or without "=" or "~"
 *	:*		only data
 *
 * A final "..." means that data begins at the first argument that is not an option.  An option that
 * came with rules 6 or later is only in verdicts_optional, so that older entries run as before.
 */
struct command_verdict {
	const char *names;
	enum command_class class;
	enum verdict_kind kind;
	const char *why;		/* what it depends on, or why it is refused */
	int first;			/* the first argument that can be an option */
	const char *options;
	int database;			/* the first argument that is a database number, or 0 */
	enum redis_key_type waits_for;
	bool pairs;			/* with AFTER_KEYS(): a value follows each key */
	unsigned int rules;		/* earlier execution rules treat it as unreviewed */
};

/* Ends with a row whose @names is NULL. */
extern const struct command_verdict verdicts[];

/*
 * The reviewed commands and options ("set:ifeq") that Redis 7.0 lacks.  The names in one item are
 * available only together.  The positions are bit numbers in the log, so only append to the list,
 * up to 32 items.  It ends with NULL.  A name can be in several, if servers group it differently.
 */
extern const char *const verdicts_optional[];
/* Rules 2 treat the items from this position on as unreviewed. */
#define VERDICTS_OF_RULES_3 17
/* Rules 5 do not know the items from this position on. */
#define VERDICTS_OF_RULES_6 27

/* The options that are known not to be deterministic.  Rules 5 do not know the second list. */
extern const char *const verdicts_unsafe, *const verdicts_unsafe_since_6;

/* The commands that return data which they remove, apart from those with @waits_for. */
extern const char *const verdicts_consuming;

#endif
