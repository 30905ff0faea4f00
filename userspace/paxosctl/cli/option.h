/* SPDX-License-Identifier: GPL-2.0 */
/* The row that declares an option or a setting, and the types of its value. */
#ifndef PAXOSCTL_OPTION_H
#define PAXOSCTL_OPTION_H

#include <jansson.h>
#include <stddef.h>

#include "../../lib/number.h"

/* One value, while it is parsed or formatted. */
struct value {
	const struct option_row *row;
	const char *text;
	void *base, *field;	/* the structure that the row describes, and the row's member */
	char problem[768];	/* why @text was refused; follows the option's name in an error */
};

/* A table of rows ends with { 0 }. */
struct option_row {
	const char *name;		/* NULL: there is only a letter, or only a setting's key */
	const char *placeholder;	/* NULL: it takes no value */
	const char *help;		/* NULL: an alias, which help and completion omit */
	char letter;
	bool required;
	bool in_args;			/* a global option whose field is in struct args */
	const char *implied;		/* makes the value optional */
	bool (*parse)(struct value *value);	/* NULL: see args_has() */
	size_t offset, size;
	uint64_t least, most;		/* of a duration, in milliseconds */
	uint8_t choices[3];		/* the numbers for the words of @placeholder */

	/* Only for the settings of a group: */
	const char *key;		/* in a file, if it differs from @name */
	const char *json;		/* in the output of config check */
	json_t *(*format)(const struct value *value);
	size_t running;			/* offset in struct ipc_status; 0: it is not compared */
	enum setting_change { CHANGE_RESTART, CHANGE_RELOAD, CHANGE_FORMAT } change;
};

/* Declares the variable "row".  @table may be NULL. */
#define for_each_row(table) \
	for (const struct option_row *row = (table); \
	     row && (row->name || row->letter || row->key); row++)

/* The types of rows: AS(parser, member).  Define OPTIONS_OF as the structure of the members. */
#define AS(parser, ...) .parse = parser, .offset = offsetof(OPTIONS_OF, __VA_ARGS__), \
	.size = sizeof(((OPTIONS_OF *)0)->__VA_ARGS__)
#define AS_FLAG(member) AS(value_flag, member)
#define AS_TEXT(member) AS(value_text, member)
#define AS_CHOICE(member, ...) AS(value_choice, member), .choices = { __VA_ARGS__ }
#define AS_NUMBER(member, from, to) AS(value_number, member), .least = (from), .most = (to)
#define AS_SIZE(member, from) AS(value_size, member), .least = (from)
/* The member is in milliseconds.  A bare number is in seconds, unless the placeholder is MS. */
#define AS_TIME(member, from, to) AS(value_time, member), .least = (from), .most = (to)

bool value_flag(struct value *value);
bool value_text(struct value *value);
bool value_choice(struct value *value);
bool value_number(struct value *value);
bool value_size(struct value *value);
bool value_time(struct value *value);
bool value_gid(struct value *value);

/* Stores @text in the row's member of @base, or sets @value->problem.  Strings are not copied. */
bool value_parse(struct value *value, const struct option_row *row, const char *text, void *base);
/* These set the problem and return false.  The second writes "expects ..., not 'TEXT'". */
bool value_refuse(struct value *value, const char *format, ...)
	__attribute__((format(printf, 2, 3)));
bool value_expects(struct value *value, const char *format, ...)
	__attribute__((format(printf, 2, 3)));

#endif
