// SPDX-License-Identifier: GPL-2.0
/*
 * Backups.  An input is an image.  Its import restores exactly its data and applies exactly the
 * values that it carries, or has no effect.
 */
#include <stdlib.h>
#include <sys/mman.h>
#include <unistd.h>
#include <xxhash.h>

#include "program.h"

#define HEADER_FLAGS	12
#define FLAG_VALUES	2
#define FLAG_BLANK	4

/* The program's hash after the import of an intact file. */
static uint64_t expected_hash(struct bytes file)
{
	struct reader field = { file.data + HEADER_SIZES, sizeof(uint64_t) };
	struct reader values = { file.data + HEADER_BYTES, read_u64(&field) };
	size_t size = file.size - HEADER_BYTES - values.left;
	uint64_t hash = 0;

	memcpy(&hash, values.at + values.left, smaller(size, sizeof(hash)));
	while (file.data[HEADER_FLAGS] & FLAG_VALUES && values.left) {
		const char *value = read_block(&values, &size);

		require(value);
		hash = XXH64(value, size, hash);
	}
	return hash;
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	int fd = memfd_create("backup", MFD_CLOEXEC);
	struct reader input = { data, size };
	struct program program;
	struct image image;

	make_world(1);
	image = image_build(&input);
	require(write(fd, image.file.data, image.file.size) == image.file.size);
	program_open(&program, &world.host[0]);
	program_started(&program, paxos_import(program.host->paxos, fd, &program));
	close(fd);
	if (program_finish(&program)) {
		require(!program.restores && !program.hash);
		require(!group.chosen && !program.host->error);
	} else {
		require(program.restores == !(image.file.data[HEADER_FLAGS] & FLAG_BLANK));
		require(image.forged || !program.restores || program.restored == image.data_sum);
		require(program.hash == expected_hash(image.file));
	}
	free(image.file.data);
	world_destroy();
	return 0;
}

void make_seeds(void)
{
	for (int i = 0; i < 2; i++) {
		image_seed();
		seed_end();
	}
	/* Format 2, with data and without. */
	for (int blank = 0; blank < 2; blank++) {
		unsigned char mask[HEADER_SIZES] = { [8] = 1 ^ 2 };

		mask[HEADER_FLAGS] = FLAG_VALUES | blank * FLAG_BLANK;
		seed_piece(mask, sizeof(mask));
		seed_piece("\3\0\0\0one\0\0\0\0\3\0\0\0two", 18);
		seed_piece("the state", blank ? 0 : 9);
		seed_end();
	}
}
