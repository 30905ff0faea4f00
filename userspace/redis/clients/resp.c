// SPDX-License-Identifier: GPL-2.0
/*
 * Where commands and answers end.
 */
#include <stdlib.h>
#include <string.h>

#include "resp.h"

#define WORDS_MAX (1 << 20)

/* Bytes of the line at @at, its end included; 0: that is not there yet. */
static size_t line(const char *at, size_t size)
{
	const char *end = memchr(at, '\n', size);

	return end ? end + 1 - at : 0;
}

/* True if the line at @at, of @size bytes, has only a decimal number after its first byte. */
static bool has_length(const char *at, size_t size)
{
	return size > 3 && strspn(at + 1, "0123456789") == size - 3 && at[size - 2] == '\r' &&
	       (at[1] != '0' || size == 4);
}

/* A string behind its line: "$3\r\n" "abc\r\n". */
static size_t string(const char *at, size_t size, struct resp_word *word)
{
	size_t head = line(at, size);
	long length = head ? strtol(at + 1, NULL, 10) : 0;

	if (!head || length < 0)
		return head;
	word->at = at + head;
	word->size = length;
	return size - head < word->size + 2 ? 0 : head + word->size + 2;
}

size_t resp_command(const char *at, size_t size, struct resp_command *command)
{
	size_t done = size ? line(at, size) : 0;

	if (size && *at != '*')
		return RESP_BROKEN;
	if (!done)
		return 0;
	command->count = strtol(at + 1, NULL, 10);
	command->words = at + done;
	if (command->count < 1 || command->count > WORDS_MAX)
		return RESP_BROKEN;
	for (int i = 0; i < command->count; i++) {
		struct resp_word word = { 0 };
		size_t more;

		if (done == size)
			return 0;
		if (at[done] != '$')
			return RESP_BROKEN;
		more = string(at + done, size - done, &word);
		if (!more)
			return 0;
		if (!word.at || !has_length(at + done, word.at - at - done))
			return RESP_BROKEN;
		if (!i)
			command->first = word;
		if (i < 2)
			command->second = i ? word : (struct resp_word){ 0 };
		done += more;
	}
	return done;
}

void resp_put_entry(struct bytes *bytes, const struct resp_command *command, const char *end)
{
	const char *at = command->words;
	struct resp_word word = { 0 };

	bytes_put_u32(bytes, 0);
	bytes_put_u32(bytes, command->count);
	while (at < end) {
		at += string(at, end - at, &word);
		bytes_put_block(bytes, word.at, word.size);
	}
}

size_t resp_element(const char *at, size_t size, size_t *children)
{
	size_t done = size ? line(at, size) : 0;
	struct resp_word word;
	long count;

	*children = 0;
	if (!done)
		return 0;
	if (strchr("$=!", *at))
		return string(at, size, &word);
	count = strchr("*~>%|", *at) ? strtol(at + 1, NULL, 10) : 0;
	/* A map has fields and values.  Attributes are also followed by the reply itself. */
	if (*at == '%' || *at == '|')
		count = 2 * count + (*at == '|');
	*children = count > 0 ? count : 0;
	return done;
}
