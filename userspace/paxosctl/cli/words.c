// SPDX-License-Identifier: GPL-2.0
/*
 * Splits a command of a batch into arguments, with the quotes, backslashes and comments of a POSIX
 * shell.  Nothing is expanded.  A shell operator, such as ; between two commands, is refused
 * unless it is quoted.  This file has no state.
 */
#include <errno.h>
#include <stddef.h>
#include <string.h>

#include "words.h"

#define SPACE " \t\r\n"
#define OPERATORS ";&|<>"

/* Does @in begin with a backslash that quotes the next character? */
static bool is_escape(const char *in, char quote)
{
	if (in[0] != '\\' || !in[1] || quote == '\'')
		return false;
	return !quote || strchr("$`\"\\", in[1]);
}

/* Takes one word's quotes off in place: 0, with *@rest behind it, or as words_split(). */
static int unquote(char *in, char **rest)
{
	char *out = in;
	char quote = '\0';

	for (; *in; in++) {
		if (quote && *in == quote)
			quote = '\0';
		else if (!quote && (*in == '\'' || *in == '"'))
			quote = *in;
		else if (!quote && strchr(SPACE, *in))
			break;
		else if (!quote && strchr(OPERATORS, *in))
			return -ENOTSUP;
		else if (is_escape(in, quote))
			*out++ = *++in;
		else
			*out++ = *in;
	}
	if (quote)
		return -EINVAL;
	*rest = *in ? in + 1 : in;
	*out = '\0';
	return 0;
}

char *words_find_continuation(char *line, struct words_state *state)
{
	for (; *line; line++) {
		if (state->quote != '\'' && (!strcmp(line, "\\\n") || !strcmp(line, "\\\r\n")))
			return line;
		if (*line == '#' && !state->in_word)
			break;
		state->in_word = state->quote || !strchr(SPACE, *line);
		if (is_escape(line, state->quote))
			line++;
		else if (*line == state->quote)
			state->quote = '\0';
		else if (!state->quote && (*line == '\'' || *line == '"'))
			state->quote = *line;
	}
	return NULL;
}

int words_split(char *line, char **word, int most)
{
	int count = 0, error;

	for (;;) {
		line += strspn(line, SPACE);
		if (!*line || *line == '#')
			return count;
		if (count == most)
			return -E2BIG;
		word[count++] = line;
		error = unquote(line, &line);
		if (error)
			return error;
	}
}
