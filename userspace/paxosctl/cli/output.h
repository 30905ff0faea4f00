/* SPDX-License-Identifier: GPL-2.0 */
#ifndef PAXOSCTL_OUTPUT_H
#define PAXOSCTL_OUTPUT_H

#include <jansson.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>

#include "../../lib/clock.h"
#include "connection.h"

enum color_mode {
	COLOR_AUTO,
	COLOR_ALWAYS,
	COLOR_NEVER,
};

/* What the global options say. */
struct settings {
	bool json;
	bool pretty;
	bool brief;
	bool idempotent;	/* a command whose goal already holds succeeds */
	bool batch_on_stdin;	/* standard input holds the commands, so it has no values */
	enum color_mode color;
	int timeout_ms;		/* 0: not given */
};

extern struct settings settings;

/*
 * Text put before the message of each error, such as "FILE:3: "; NULL: none.
 * Returns what stood there before.
 */
const char *output_context(const char *context);

/* Prints an error and returns @code, so that callers can return it in turn. */
int fail(int code, const char *format, ...) __attribute__((format(printf, 2, 3)));

/* Returns @memory, or exits if the allocation failed. */
void *must(void *memory);

/* Prints a warning on standard error; with --json, as {"warning": {"message": ...}}. */
void warning(const char *format, ...) __attribute__((format(printf, 1, 2)));

/*
 * Prints a line and its newline on @stream.  As in errors, warnings and table cells,
 * control characters are escaped, so use this for lines that contain a path or a reason.
 */
void output_line_to(FILE *stream, const char *format, ...) __attribute__((format(printf, 2, 3)));
#define output_line(...) output_line_to(stdout, __VA_ARGS__)

/* Prints a part of a line, escaped in the same way. */
void output_text(const char *text);

/* What fail() prints for @code, as JSON. */
json_t *error_json(int code, const char *message);

/* A JSON string, for paths and the like: if @text is no UTF-8, with \xNN for such bytes. */
json_t *json_text(const char *text);

/* Appends a line of advice to @list. */
void say(json_t *list, const char *format, ...) __attribute__((format(printf, 2, 3)));

/* Prints one JSON object or array on a line of its own (takes the reference). */
void print_json(json_t *json);

/* Everything printed so far is out: exit status, @code if that is one already. */
int output_flush(int code);
/* The same of a command that changed something: that is done, whoever reads of it. */
int output_flush_done(int code);
/*
 * The same of one that prints as things happen.  *@gone: nobody reads on, and nothing more
 * is to be printed; that is no failure.
 */
int output_flush_followed(bool *gone);

enum color {
	COLOR_NONE,
	COLOR_GOOD,
	COLOR_WARN,
	COLOR_BAD,
	COLOR_HEAD,
};

/* A table: cells are added row by row; printed when all widths are known. */

struct table;

struct table *table_new(unsigned int columns);
void table_cell(struct table *table, enum color color, const char *format, ...)
	__attribute__((format(printf, 3, 4)));
void table_print(struct table *table);		/* and frees it */

/* As --color, NO_COLOR and the terminal say. */
bool color_wanted(void);
const char *color_on(enum color color);
const char *color_off(enum color color);

/* Progress on a terminal's standard error; elsewhere nothing is shown. */
struct progress {
	const char *what;
	uint64_t total;		/* 0: not known */
	uint64_t shown_ms;
	bool active;
};

void progress_start(struct progress *progress, const char *what, uint64_t total);
void progress_update(struct progress *progress, uint64_t done, const char *note);
void progress_end(struct progress *progress);

#endif
