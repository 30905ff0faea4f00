// SPDX-License-Identifier: GPL-2.0
/*
 * How the tool speaks: errors, JSON, tables, colour and progress.
 *
 * Everything that a command prints goes through here or through stdio on
 * standard output; errors and progress go to standard error.
 */
#include <errno.h>
#include <poll.h>
#include <signal.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdio_ext.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

#include "output.h"
#include "text.h"

#define PROGRESS_EVERY_MS 100
#define PROGRESS_WIDTH 30
#define REAL_DIGITS 9
#define LINE_MAX_BYTES (512 + 2 * SHELL_TEXT_MAX)

struct settings settings;

static const char *error_context;

const char *output_context(const char *context)
{
	const char *outer = error_context;

	error_context = context;
	return outer;
}

json_t *error_json(int code, const char *message)
{
	return json_pack("{s:i,s:o}", "code", code, "message", json_text(message));
}

json_t *json_text(const char *text)
{
	json_t *json = json_string(text);
	char *escaped, *end;

	if (json)
		return json;
	escaped = end = must(malloc(4 * strlen(text) + 1));
	for (; *text; text++)
		end += sprintf(end, *text & 0x80 ? "\\x%02x" : "%c", (unsigned char)*text);
	json = json_string(escaped);
	free(escaped);
	return json;
}

/* Prints an error with exit status *@code, or a warning if @code is NULL. */
static void report(const int *code, const char *format, va_list list)
{
	char message[1024];
	size_t length = 0;
	json_t *json;

	if (error_context)
		length = snprintf(message, sizeof(message) / 2, "%s", error_context);
	if (length >= sizeof(message) / 2)
		length = sizeof(message) / 2 - 1;
	vsnprintf(message + length, sizeof(message) - length, format, list);

	fflush(stdout);
	if (!settings.json) {
		char *escaped = must(text_escape(message));

		fprintf(stderr, "paxosctl: %s%s\n", code ? "" : "warning: ", escaped);
		free(escaped);
		return;
	}
	json = code ? json_pack("{s:o}", "error", error_json(*code, message)) :
		      json_pack("{s:{s:o}}", "warning", "message", json_text(message));
	json_dumpf(json, stderr, settings.pretty ? JSON_INDENT(2) : JSON_COMPACT);
	fputc('\n', stderr);
	json_decref(json);
}

int fail(int code, const char *format, ...)
{
	va_list list;

	va_start(list, format);
	report(&code, format, list);
	va_end(list);
	return code;
}

void warning(const char *format, ...)
{
	va_list list;

	va_start(list, format);
	report(NULL, format, list);
	va_end(list);
}

static char *format_escaped(const char *format, va_list list)
{
	char *text, *escaped;

	if (vasprintf(&text, format, list) < 0)
		text = NULL;
	escaped = must(text_escape(must(text)));
	free(text);
	return escaped;
}

void output_line_to(FILE *stream, const char *format, ...)
{
	va_list list;
	char *text;

	va_start(list, format);
	text = format_escaped(format, list);
	va_end(list);
	fprintf(stream, "%s\n", text);
	free(text);
}

void output_text(const char *text)
{
	char *escaped = must(text_escape(text));

	fputs(escaped, stdout);
	free(escaped);
}

void say(json_t *list, const char *format, ...)
{
	char line[LINE_MAX_BYTES];
	va_list arguments;

	va_start(arguments, format);
	vsnprintf(line, sizeof(line), format, arguments);
	va_end(arguments);
	json_array_append_new(list, json_text(line));
}

void print_json(json_t *json)
{
	size_t flags = settings.pretty ? JSON_INDENT(2) : JSON_COMPACT;

	json_dumpf(json, stdout, flags | JSON_REAL_PRECISION(REAL_DIGITS));
	fputc('\n', stdout);
	json_decref(json);
}

/* 0, or why what was printed is lost: an errno. */
static int flush_error(void)
{
	int error;

	if (!fflush(stdout) && !ferror(stdout))
		return 0;
	error = errno ? errno : EIO;
	__fpurge(stdout);
	clearerr(stdout);
	return error;
}

int output_flush(int code)
{
	int error = flush_error();

	return !error || code ? code : fail(EXIT_REFUSED, "cannot write standard output: %s",
					    strerror(error));
}

int output_flush_done(int code)
{
	int error = flush_error();

	return !error || code ? code : fail(EXIT_DONE, "the command succeeded, but standard output cannot be written: %s",
					    strerror(error));
}

int output_flush_followed(bool *gone)
{
	struct pollfd reader = { .fd = fileno(stdout) };
	int error;

	signal(SIGPIPE, SIG_IGN);
	error = flush_error();
	*gone = error == EPIPE || (poll(&reader, 1, 0) > 0 && reader.revents & (POLLERR | POLLHUP));
	return !error || *gone ? EXIT_DONE : fail(EXIT_REFUSED, "cannot write standard output: %s",
						  strerror(error));
}

void *must(void *memory)
{
	if (!memory) {
		fputs("paxosctl: out of memory\n", stderr);
		exit(EXIT_REFUSED);
	}
	return memory;
}

bool color_wanted(void)
{
	const char *value;

	if (settings.color != COLOR_AUTO)
		return settings.color == COLOR_ALWAYS;
	value = getenv("NO_COLOR");
	if (value && *value)
		return false;
	value = getenv("TERM");
	return isatty(STDOUT_FILENO) && value && strcmp(value, "dumb");
}

const char *color_on(enum color color)
{
	static const char * const code[] = {
		[COLOR_NONE] = "",
		[COLOR_GOOD] = "\033[32m",
		[COLOR_WARN] = "\033[33m",
		[COLOR_BAD] = "\033[31m",
		[COLOR_HEAD] = "\033[1m",
	};

	return color_wanted() ? code[color] : "";
}

const char *color_off(enum color color)
{
	return color != COLOR_NONE && color_wanted() ? "\033[0m" : "";
}

struct cell {
	enum color color;
	char *text;
};

struct table {
	unsigned int columns;
	size_t count;
	struct cell *cell;
	size_t width[];
};

struct table *table_new(unsigned int columns)
{
	struct table *table = must(calloc(1, sizeof(*table) + columns * sizeof(table->width[0])));

	table->columns = columns;
	return table;
}

void table_cell(struct table *table, enum color color, const char *format, ...)
{
	unsigned int column = table->count % table->columns;
	struct cell *cell;
	va_list list;

	table->cell = must(realloc(table->cell, (table->count + 1) * sizeof(*cell)));
	cell = &table->cell[table->count++];
	cell->color = color;
	va_start(list, format);
	cell->text = format_escaped(format, list);
	va_end(list);
	if (strlen(cell->text) > table->width[column])
		table->width[column] = strlen(cell->text);
}

void table_print(struct table *table)
{
	for (size_t i = 0; i < table->count; i++) {
		unsigned int column = i % table->columns;
		bool last = column + 1 == table->columns;
		struct cell *cell = &table->cell[i];
		int pad = last ? 0 : (int)(table->width[column] - strlen(cell->text));

		printf("%s%s%s%*s%s", color_on(cell->color), cell->text,
		       color_off(cell->color), pad, "", last ? "\n" : "  ");
		free(cell->text);
	}
	free(table->cell);
	free(table);
}

void progress_start(struct progress *progress, const char *what, uint64_t total)
{
	*progress = (struct progress) {
		.what = what,
		.total = total,
		.active = isatty(STDERR_FILENO),
	};
}

void progress_update(struct progress *progress, uint64_t done, const char *note)
{
	uint64_t now_ms = now_us() / 1000;
	char bar[PROGRESS_WIDTH + 1];
	unsigned int filled;

	if (!progress->active || now_ms - progress->shown_ms < PROGRESS_EVERY_MS)
		return;
	progress->shown_ms = now_ms;
	if (!progress->total) {
		fprintf(stderr, "\r%s: %s\033[K", progress->what, note);
		return;
	}
	if (done > progress->total)
		done = progress->total;
	filled = done * PROGRESS_WIDTH / progress->total;
	memset(bar, '.', PROGRESS_WIDTH);
	memset(bar, '#', filled);
	bar[PROGRESS_WIDTH] = '\0';
	fprintf(stderr, "\r%s [%s] %3u%%  %s\033[K", progress->what, bar,
		(unsigned int)(done * 100 / progress->total), note);
}

void progress_end(struct progress *progress)
{
	if (progress->active && progress->shown_ms)
		fputs("\r\033[K", stderr);
	progress->active = false;
}
