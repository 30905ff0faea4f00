// SPDX-License-Identifier: GPL-2.0
/*
 * Converts a disk image to a form that compresses well, and back.
 *
 *	diskpack pack <IMAGE >PACKED
 *	diskpack unpack <PACKED >IMAGE
 *
 * Even the empty sectors of a journal have checksums, which take 170 KiB after xz.  A CRC is
 * linear, so the XOR of two neighbors has only a few values.  For each sector, the packed form has
 * that XOR without its leading zero words, after a byte with the number of the other words.
 *
 * The stored samples have this format, so it must not change.
 */
#include <err.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>

#define WORDS 64

static uint64_t sector[WORDS], change[WORDS];

static void pack(void)
{
	uint64_t next[WORDS];
	size_t length, zeros, i;

	while ((length = fread(next, 1, sizeof(next), stdin)) == sizeof(next)) {
		for (i = 0; i < WORDS; i++) {
			change[i] = sector[i] ^ next[i];
			sector[i] = next[i];
		}
		for (zeros = 0; zeros < WORDS && !change[zeros]; zeros++)
			;
		putchar(WORDS - zeros);
		fwrite(change + zeros, sizeof(*change), WORDS - zeros, stdout);
	}
	if (length)
		errx(1, "the image ends inside a sector");
}

static void unpack(void)
{
	int count, i;

	while ((count = getchar()) != EOF) {
		if (count > WORDS || fread(change, sizeof(*change), count, stdin) != (size_t)count)
			errx(1, "the packed image is damaged");
		for (i = 0; i < count; i++)
			sector[WORDS - count + i] ^= change[i];
		fwrite(sector, sizeof(sector), 1, stdout);
	}
}

int main(int argc, char **argv)
{
	static char input[1 << 16], output[1 << 16];

	setvbuf(stdin, input, _IOFBF, sizeof(input));
	setvbuf(stdout, output, _IOFBF, sizeof(output));
	if (argc == 2 && !strcmp(argv[1], "pack"))
		pack();
	else if (argc == 2 && !strcmp(argv[1], "unpack"))
		unpack();
	else
		errx(2, "usage: diskpack pack|unpack <INPUT >OUTPUT");
	if (ferror(stdin) || ferror(stdout) || fclose(stdout))
		err(1, "cannot copy the image");
	return 0;
}
