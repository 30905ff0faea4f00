/* SPDX-License-Identifier: GPL-2.0 */
#ifndef PAXOSCTL_INPUT_H
#define PAXOSCTL_INPUT_H

#include <stddef.h>
#include <stdint.h>

/* Where the values to propose come from. */
struct input {
	/* The words of the command line, or, ... */
	char **word;
	int words;
	/*
	 * ... if @fd is not -1, a file: its lines, as editors end and mark them on Windows
	 * too, or the whole of it as one value, each byte as it is.
	 */
	int fd;
	bool lines;
	bool terminated;	/* a last line without its ending is an error: ENODATA */
	bool null;		/* the lines end in NUL, and each other byte is kept */

	uint64_t number;	/* values given out so far */
	uint64_t line;		/* the position of the last one, which also counts empty lines */
	uint64_t empty;		/* lines that were skipped */
	char *bytes;		/* read and not yet given out: [start, end) */
	size_t start;
	size_t end;
	size_t scanned;		/* no newline before this */
	uint64_t consumed;	/* bytes given out, with their newlines */
	uint64_t total;		/* bytes to read from a regular file; 0: not known */
	bool ended;		/* nothing more can be read */
	bool cut;		/* the last value filled the buffer, and may be longer */
	int error;		/* errno of a failed read; EILSEQ: these are no lines */
	const char *wrong;	/* with EILSEQ: what they are */
};

enum input_next {
	INPUT_VALUE,
	INPUT_WAIT,	/* nothing yet: poll the fd, then input_fill() */
	INPUT_END,
};

void input_words(struct input *input, char **word, int words);
void input_file(struct input *input, int fd, bool lines);
/*
 * Checks every word, or every line of a regular file, in advance, and returns to the first.
 * Returns the position of the first value that is empty or longer than @most bytes, with its
 * *@length; 0 if there is none, or if the input cannot be read twice.
 */
uint64_t input_find_bad_value(struct input *input, size_t most, size_t *length);
void input_free(struct input *input);

/* Skips empty lines.  The value is valid until the next call about @input. */
enum input_next input_next(struct input *input, const void **value, size_t *length);
/* Reads once from the fd: may wait. */
void input_fill(struct input *input);

#endif
