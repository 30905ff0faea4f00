// SPDX-License-Identifier: GPL-2.0
/*
 * Ends endless scripts at the same point on every host.
 *
 * A time limit would differ between hosts, and the module API offers no hook into the interpreter,
 * so the script counts its own steps: a check is inserted at the start of each loop body and each
 * function body.  Once the count is used up every check fails, so pcall() cannot keep a loop alive.
 * No line is added, which preserves the line numbers in errors.
 *
 * The limit and the places of the checks are part of the execution rules.
 */
#include <ctype.h>
#include <string.h>

#include "steps.h"

#define STEPS "100000000"
#define DECLARATION "local __paxos_steps=" STEPS ";"
#define CHECK " __paxos_steps=__paxos_steps-1 if __paxos_steps<0 then _G.error({err=" \
	"'ERR paxos: script stopped after " STEPS " loop iterations and function calls'}) end "

/* If a long bracket such as [==[ opens at @at, returns the end of its string.  Otherwise NULL. */
static const char *skip_long_string(const char *at, const char *end)
{
	size_t level = 0;

	if (at == end || *at++ != '[')
		return NULL;
	for (; at < end && *at == '='; at++)
		level++;
	if (at == end || *at != '[')
		return NULL;
	while ((at = memchr(at, ']', end - at))) {
		const char *signs = ++at;

		while (at < end && *at == '=')
			at++;
		if (at < end && *at == ']' && (size_t)(at - signs) == level)
			return at + 1;
	}
	return end;
}

static const char *skip_comment(const char *at, const char *end)
{
	const char *after = skip_long_string(at, end);

	if (after)
		return after;
	while (at < end && *at != '\n' && *at != '\r')
		at++;
	return at;
}

static const char *skip_quoted(const char *at, const char *end)
{
	char quote = *at++;

	while (at < end && *at != quote)
		at += *at == '\\' && at + 1 < end ? 2 : 1;
	return at < end ? at + 1 : end;
}

static bool is_name(char letter)
{
	return isascii(letter) && (isalnum(letter) || letter == '_');
}

/* Returns the end of the comment, string, word or single character at @at. */
static const char *skip_token(const char *at, const char *end)
{
	if (*at == '-' && at + 1 < end && at[1] == '-')
		return skip_comment(at + 2, end);
	if (*at == '"' || *at == '\'')
		return skip_quoted(at, end);
	if (!is_name(*at))
		return skip_long_string(at, end) ?: at + 1;
	while (at < end && is_name(*at))
		at++;
	return at;
}

static bool token_is(const char *at, const char *end, const char *word)
{
	return (size_t)(end - at) == strlen(word) && !memcmp(at, word, end - at);
}

void steps_limit(const struct bytes *text, struct bytes *limited)
{
	const char *at = (const char *)text->at, *end = at + text->size, *next;
	bool in_parameters = false, changed = false;

	/* The line "#!lua flags=..." must remain the first. */
	next = text->size > 2 && !memcmp(at, "#!", 2) ? memchr(at, '\n', text->size) : NULL;
	if (next) {
		bytes_put(limited, at, next + 1 - at);
		at = next + 1;
	}
	bytes_put(limited, DECLARATION, strlen(DECLARATION));
	for (; at < end; at = next) {
		next = skip_token(at, end);
		bytes_put(limited, at, next - at);
		if (token_is(at, next, "function")) {
			in_parameters = true;
		} else if (token_is(at, next, "do") || token_is(at, next, "repeat") ||
			   (in_parameters && *at == ')')) {
			bytes_put(limited, CHECK, strlen(CHECK));
			in_parameters = false;
			changed = true;
		}
	}
	if (!changed)
		bytes_free(limited);
}
