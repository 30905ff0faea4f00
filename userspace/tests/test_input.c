// SPDX-License-Identifier: GPL-2.0
/* Values from words, lines and whole files. */
#include <errno.h>
#include <string.h>
#include <unistd.h>

#include "log/input.h"
#include "tap.h"

static bool gives(struct input *input, const char *expected)
{
	const void *value;
	size_t length;

	return input_next(input, &value, &length) == INPUT_VALUE && length == strlen(expected) &&
	       !memcmp(value, expected, length);
}

static bool says(struct input *input, enum input_next expected)
{
	const void *value;
	size_t length;

	return input_next(input, &value, &length) == expected;
}

static void put(int fd, const char *text)
{
	if (write(fd, text, strlen(text)) < 0)
		perror("write");
}

static void test_lines(void)
{
	struct input input;
	int end[2];

	if (pipe(end))
		return;
	input_file(&input, end[0], true);
	tap_ok(says(&input, INPUT_WAIT), "lines wait for input");
	put(end[1], "one\n\ntw");
	input_fill(&input);
	tap_ok(gives(&input, "one") && input.line == 1, "whole lines come");
	tap_ok(says(&input, INPUT_WAIT), "a part of a line waits");
	put(end[1], "o\nthree");
	input_fill(&input);
	tap_ok(gives(&input, "two") && input.number == 2 && input.line == 3,
	       "it comes when it is whole, and an empty line counts only as a line");
	close(end[1]);
	tap_ok(says(&input, INPUT_WAIT), "the last may have no newline");
	input_fill(&input);
	tap_ok(gives(&input, "three") && says(&input, INPUT_END), "and comes at the end");
	tap_ok(input.line == 4 && input.consumed == 14,
	       "lines and bytes are counted");
	input_free(&input);
	close(end[0]);
}

static void test_editors(void)
{
	struct input input;
	int end[2];

	if (pipe(end))
		return;
	put(end[1], "\xef\xbb\xbfone\r\n\r\ntwo\rthree\r\n\xef\xbb\xbf\r");
	close(end[1]);
	input_file(&input, end[0], true);
	while (!input.ended)
		input_fill(&input);
	tap_ok(gives(&input, "one") && gives(&input, "two\rthree"),
	       "a mark before the first line and returns at line ends are no part of values");
	tap_ok(gives(&input, "\xef\xbb\xbf\r") && says(&input, INPUT_END) && input.consumed == 25,
	       "elsewhere they are");
	input_free(&input);
	close(end[0]);
	if (pipe(end))
		return;
	put(end[1], "\xff\xfe" "a\n");
	close(end[1]);
	input_file(&input, end[0], true);
	input_fill(&input);
	tap_ok(says(&input, INPUT_END) && input.error == EILSEQ && strstr(input.wrong, "UTF-16"),
	       "lines in UTF-16 are none");
	input_free(&input);
	close(end[0]);
	if (pipe(end))
		return;
	put(end[1], "one\rtwo\r");
	close(end[1]);
	input_file(&input, end[0], true);
	while (!input.ended)
		input_fill(&input);
	tap_ok(says(&input, INPUT_END) && input.error == EILSEQ && strstr(input.wrong, "returns"),
	       "nor are those that end in returns alone");
	input_free(&input);
	close(end[0]);
}

/* The input has only the value @expected, in line @line; or no value, if that is 0. */
static bool has_only(const char *text, size_t size, bool null, const char *expected, uint64_t line)
{
	struct input input;
	bool right;
	int end[2];

	if (pipe(end) || write(end[1], text, size) < 0)
		return false;
	close(end[1]);
	input_file(&input, end[0], true);
	input.null = null;
	input.terminated = true;
	while (!input.ended)
		input_fill(&input);
	right = (!line || gives(&input, expected)) && says(&input, INPUT_END) && !input.error &&
		input.line == line && input.number == !!line;
	input_free(&input);
	close(end[0]);
	return right;
}

#define HAS_ONLY(text, ...) has_only(text, sizeof(text) - 1, __VA_ARGS__)
#define MARK "\xef\xbb\xbf"

static void test_empty_lines(void)
{
	tap_ok(HAS_ONLY("\n\r\n\n", false, NULL, 0), "empty lines alone are no values");
	tap_ok(HAS_ONLY(MARK, false, NULL, 0), "a mark alone is not an incomplete line");
	tap_ok(HAS_ONLY(MARK "\r\n\r\none\r\n\r\n", false, "one", 3),
	       "a first line with only a mark is empty");
	tap_ok(HAS_ONLY("\n" MARK "\n", false, MARK, 2), "a mark in the second line is a value");
	tap_ok(HAS_ONLY("\0\0\r\n\0\0", true, "\r\n", 3), "-z skips only empty values");
}

static void test_whole(void)
{
	struct input input;
	int end[2];

	if (pipe(end))
		return;
	put(end[1], "a\nb\n");
	close(end[1]);
	input_file(&input, end[0], false);
	tap_ok(says(&input, INPUT_WAIT), "a file is awaited to its end");
	while (!input.ended)
		input_fill(&input);
	tap_ok(gives(&input, "a\nb\n") && says(&input, INPUT_END), "a file is one value");
	input_free(&input);
	close(end[0]);
}

int main(void)
{
	char *word[] = { "a", "", "b" };
	struct input input;

	input_words(&input, word, 3);
	tap_ok(gives(&input, "a") && gives(&input, "") && gives(&input, "b") &&
	       says(&input, INPUT_END), "each word is a value");
	test_lines();
	test_editors();
	test_empty_lines();
	test_whole();
	return tap_done();
}
