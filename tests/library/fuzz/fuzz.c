// SPDX-License-Identifier: GPL-2.0
#include <stdio.h>
#include <stdlib.h>

#include "fuzz.h"

static FILE *seed;

int LLVMFuzzerInitialize(int *count, char ***arguments)
{
	snprintf(test_name, sizeof(test_name), "%s", **arguments);
	tracing = getenv("TRACE");
	if (getenv("SEEDS"))
		make_seeds();
	return 0;
}

void seed_bytes(const void *data, size_t size)
{
	static unsigned int seeds;
	char path[4096];

	if (!seed) {
		snprintf(path, sizeof(path), "%s/seed-%u", getenv("SEEDS"), ++seeds);
		seed = fopen(path, "w");
	}
	require(seed && (!size || fwrite(data, size, 1, seed) == 1));
}

void seed_byte(uint8_t byte)
{
	seed_bytes(&byte, 1);
}

void seed_piece(const void *data, size_t size)
{
	require(size <= UINT16_MAX);
	seed_byte(size & 0xff);
	seed_byte(size >> 8);
	seed_bytes(data, size);
}

void seed_end(void)
{
	require(!fclose(seed));
	seed = NULL;
}

uint8_t input_byte(struct reader *input)
{
	return input->left ? *read_bytes(input, 1) : 0;
}

struct reader input_piece(struct reader *input)
{
	size_t size = input_byte(input);
	struct reader piece;

	size |= input_byte(input) << 8;
	piece = (struct reader) { .at = input->at, .left = smaller(size, input->left) };
	read_bytes(input, piece.left);
	return piece;
}
