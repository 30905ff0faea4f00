// SPDX-License-Identifier: GPL-2.0
/*
 * paxosctl --batch: many commands, one process and one netlink socket.
 *
 * Each line is a command without the tool's name, quoted as in a shell (words.c).  A byte-order
 * mark and CRLF line endings are accepted.  The batch stops at the first failure unless --force is
 * given, which is not passed on to the commands.  A command that was not read completely never
 * runs.  The reader's state is in struct batch.
 */
#include <errno.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include <linux/paxos.h>

#include "commands.h"
#include "cli/output.h"
#include "cli/words.h"

/* Twice the space that WORDS_MAX values of the maximum size need. */
#define COMMAND_BYTES_MAX (2 * WORDS_MAX * PAXOS_VALUE_MAX)

struct batch {
	FILE *file;
	unsigned int lines;	/* read so far */
	bool ended;		/* nothing more can be read, even with --force */
	char *command;		/* COMMAND_BYTES_MAX bytes and a NUL */
	size_t length;
};

static int run_line(char *line)
{
	char *word[WORDS_MAX + 2] = { "paxosctl" };
	int count = words_split(line, word + 1, WORDS_MAX);

	if (count == -EINVAL)
		return fail(EXIT_USAGE, "unterminated quote");
	if (count == -ENOTSUP)
		return fail(EXIT_USAGE, "shell syntax is not supported: write one command per line, and quote any ; & | < or > in a value");
	if (count < 0)
		return fail(EXIT_USAGE, "more than %d arguments", WORDS_MAX);
	return count ? command_line(count + 1, word, true) : EXIT_DONE;
}

/* Appends the next line, with its newline, to the command.  Returns an exit status. */
static int read_line(struct batch *batch)
{
	char *line = batch->command + batch->length, *end = line, *cr;
	const char *limit = batch->command + COMMAND_BYTES_MAX;
	bool first = !batch->lines++;
	int byte = 0;

	while (byte != '\n' && end < limit && (byte = getc_unlocked(batch->file)) != EOF)
		*end++ = byte;
	*end = '\0';
	batch->ended = byte != '\n' || end == limit;
	if (ferror(batch->file))
		return fail(EXIT_USAGE, "cannot read the batch: %s", strerror(errno));
	if (line + strlen(line) < end || !strncmp(line, "\xff\xfe", 2) ||
	    !strncmp(line, "\xfe\xff", 2))
		return fail(EXIT_USAGE, "the file is binary or UTF-16: save it as UTF-8");
	if (end == limit)
		return fail(EXIT_USAGE, "the command is longer than %u MiB",
			    COMMAND_BYTES_MAX >> 20);
	cr = strchr(line, '\r');
	if (first && batch->ended && cr && cr[1])
		return fail(EXIT_USAGE, "the lines end in bare carriage returns: convert them to newlines");
	if (first && !strncmp(line, "\xef\xbb\xbf", 3))
		memmove(line, line + 3, end - line - 2);
	batch->length += strlen(line);
	return EXIT_DONE;
}

/* Reads a line and its continuation lines.  Returns an exit status. */
static int read_command(struct batch *batch)
{
	struct words_state state = { 0 };

	batch->length = 0;
	for (bool continued = false;; continued = true) {
		char *line = batch->command + batch->length, *backslash;
		int code = read_line(batch);

		if (code)
			return code;
		if (continued && !*line)
			return fail(EXIT_USAGE, "the last line ends in a backslash: the command is incomplete");
		backslash = words_find_continuation(line, &state);
		if (!backslash)
			return EXIT_DONE;
		batch->length = backslash - batch->command;
	}
}

static int run_lines(FILE *file, const char *path, bool keep_going)
{
	struct batch batch = { .file = file, .command = must(malloc(COMMAND_BYTES_MAX + 1)) };
	struct settings outer = settings;
	char context[PATH_MAX + 16];
	int code = EXIT_DONE;

	outer.batch_on_stdin = file == stdin && !isatty(STDIN_FILENO);
	while (!batch.ended && (keep_going || !code)) {
		int status;

		snprintf(context, sizeof(context), "%s:%u: ", path, batch.lines + 1);
		output_context(context);
		settings = outer;
		status = output_flush(read_command(&batch) ?: run_line(batch.command));
		if (!code)
			code = status;
	}
	output_context(NULL);
	settings = outer;
	free(batch.command);
	return code;
}

int batch_run(const char *path, bool keep_going)
{
	bool standard = !strcmp(path, "-");
	FILE *file = standard ? stdin : fopen(path, "re");
	int code;

	if (!file)
		return fail(errno == ENOENT ? EXIT_MISSING : EXIT_USAGE, "cannot open %s: %s",
			    path, strerror(errno));
	code = run_lines(file, standard ? "standard input" : path, keep_going);
	if (!standard)
		fclose(file);
	return code;
}
