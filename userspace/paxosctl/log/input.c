// SPDX-License-Identifier: GPL-2.0
/*
 * Values to propose: words of the command line, a file as one value, or the
 * lines of a file.  Lines are given out as they come, so that a slow pipe does
 * not hold back those before it; bounded by what a message could carry.
 */
#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "input.h"

#define INPUT_BYTES (1u << 20)	/* longest line or file; the kernel takes far less */

void input_words(struct input *input, char **word, int words)
{
	*input = (struct input) { .word = word, .words = words, .fd = -1 };
}

void input_file(struct input *input, int fd, bool lines)
{
	off_t offset = lseek(fd, 0, SEEK_CUR);
	struct stat status;

	*input = (struct input) { .fd = fd, .lines = lines };
	if (offset >= 0 && !fstat(fd, &status) && S_ISREG(status.st_mode) &&
	    status.st_size > offset)
		input->total = status.st_size - offset;
	input->bytes = malloc(INPUT_BYTES);
	if (!input->bytes) {
		input->ended = true;
		input->error = ENOMEM;
	}
}

void input_free(struct input *input)
{
	free(input->bytes);
	input->bytes = NULL;
}

static enum input_next next_word(struct input *input, const void **value, size_t *length)
{
	if (input->number == (uint64_t)input->words)
		return INPUT_END;
	*value = input->word[input->number];
	*length = strlen(*value);
	return INPUT_VALUE;
}

/* Bytes of the mark that some editors put before the first line. */
static size_t mark_length(const struct input *input, const char *line, size_t length)
{
	if (input->number || input->empty || input->null)
		return 0;
	return length >= 3 && !memcmp(line, "\xef\xbb\xbf", 3) ? 3 : 0;
}

/* What others take for lines, and would be one value here; @last: no newline ends it. */
static const char *find_wrong(const struct input *input, const char *line, size_t length, bool last)
{
	if (input->number || input->null)
		return NULL;
	if (length >= 2 && (!memcmp(line, "\xff\xfe", 2) || !memcmp(line, "\xfe\xff", 2)))
		return "are UTF-16: convert them to UTF-8";
	if (last && memchr(line, '\r', length))
		return "end in bare carriage returns: convert them to newlines";
	return NULL;
}

static enum input_next next_line(struct input *input, const void **value, size_t *length)
{
	char *newline = memchr(input->bytes + input->scanned, input->null ? '\0' : '\n',
			       input->end - input->scanned);
	size_t taken, mark;
	char *line;

	if (!newline && !input->ended && input->end - input->start < INPUT_BYTES) {
		input->scanned = input->end;
		return INPUT_WAIT;
	}
	if (!newline && input->start == input->end)
		return INPUT_END;
	input->cut = !newline && !input->ended;
	if (newline) {
		*length = newline - (input->bytes + input->start);
		taken = *length + 1;
	} else {
		*length = input->end - input->start;
		taken = *length;
	}
	line = input->bytes + input->start;
	input->wrong = find_wrong(input, line, *length, !newline);
	if (input->wrong) {
		input->error = EILSEQ;
		return INPUT_END;
	}
	/* A lone carriage return at the end of the input is an empty line too. */
	if ((newline ? *length : *length == 1) && !input->null && line[*length - 1] == '\r')
		--*length;
	mark = mark_length(input, line, *length);
	*length -= mark;
	*value = line + mark;
	if (input->terminated && !newline && input->ended && *length) {
		input->error = ENODATA;
		return INPUT_END;
	}
	input->start += taken;
	input->scanned = input->start;
	input->consumed += taken;
	return INPUT_VALUE;
}

static enum input_next next_filled_line(struct input *input, const void **value, size_t *length)
{
	enum input_next next;

	while ((next = next_line(input, value, length)) == INPUT_VALUE && !*length)
		input->empty++;
	return next;
}

static enum input_next next_whole(struct input *input, const void **value, size_t *length)
{
	if (!input->ended && input->end < INPUT_BYTES)
		return INPUT_WAIT;
	if (input->number)
		return INPUT_END;
	*value = input->bytes;
	*length = input->end;
	input->cut = !input->ended;
	return INPUT_VALUE;
}

enum input_next input_next(struct input *input, const void **value, size_t *length)
{
	enum input_next next;

	if (input->error)
		return INPUT_END;
	if (input->fd < 0)
		next = next_word(input, value, length);
	else if (input->lines)
		next = next_filled_line(input, value, length);
	else
		next = next_whole(input, value, length);
	if (next == INPUT_VALUE)
		input->line = ++input->number + input->empty;
	return next;
}

void input_fill(struct input *input)
{
	ssize_t got;

	if (input->start) {
		memmove(input->bytes, input->bytes + input->start, input->end - input->start);
		input->end -= input->start;
		input->scanned -= input->start;
		input->start = 0;
	}
	got = read(input->fd, input->bytes + input->end, INPUT_BYTES - input->end);
	if (got < 0 && errno != EINTR && errno != EAGAIN) {
		input->error = errno;
		input->ended = true;
	} else if (got == 0) {
		input->ended = true;
	} else if (got > 0) {
		input->end += got;
	}
}

uint64_t input_find_bad_value(struct input *input, size_t most, size_t *length)
{
	off_t offset = input->total ? lseek(input->fd, 0, SEEK_CUR) : 0;
	struct input scan = *input;	/* borrows the empty buffer */
	enum input_next next;
	const void *value;

	if (input->words < 2 && !(input->lines && input->total))
		return 0;
	/* The lines before an incomplete one are still proposed. */
	scan.terminated = false;
	while ((next = input_next(&scan, &value, length)) != INPUT_END) {
		if (next == INPUT_WAIT)
			input_fill(&scan);
		else if (!*length || *length > most)
			break;
	}
	input->cut = scan.cut;
	input->error = input->total && lseek(input->fd, offset, SEEK_SET) < 0 ? errno : scan.error;
	input->wrong = scan.wrong;
	return next == INPUT_VALUE ? scan.line : 0;
}
