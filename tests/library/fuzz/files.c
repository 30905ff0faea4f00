// SPDX-License-Identifier: GPL-2.0
/*
 * Snapshot and tail files.  An input is an image, a mask for the tail, and the tail's entries as
 * pieces.  restore() must get exactly the image's data, or not be called.
 */
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <xxhash.h>

#include "program.h"

static void write_tail(struct disk *disk, const struct image *image, struct reader *input)
{
	struct reader mask = input_piece(input);
	struct bytes tail = { allocate(12 * input->left) };
	char name[32];

	for (uint64_t slot = image->slot + 1; input->left; slot++) {
		struct reader entry = input_piece(input);
		unsigned char *at = write_u64(tail.data + tail.size,
					      XXH64(entry.at, entry.left, slot));

		at = write_bytes(write_u32(at, entry.left), entry.at, entry.left);
		tail.size = at - tail.data;
	}
	apply_mask(tail.data, tail.size, mask);
	snprintf(name, sizeof(name), "tail-%016" PRIx64, image->id);
	disk_write(disk, name, tail);
	free(tail.data);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	struct reader input = { data, size };
	struct host *host = &world.host[0];
	struct program program;
	struct image image;

	make_world(1);
	image = image_build(&input);
	disk_write(&host->process.disk, "snapshot", image.file);
	write_tail(&host->process.disk, &image, &input);
	program_open(&program, host);
	run_steps(8, MS);
	if (program.restores && !image.forged)
		require(program.restored == image.data_sum);
	/* The library must be able to read back whatever it has accepted. */
	program_started(&program, paxos_snapshot(enter(host), &program));
	if (!program_finish(&program)) {
		uint64_t hash = program.hash;

		program_open(&program, host);
		run_steps(6, MS);
		require(!host->error && program.hash == hash);
	}
	free(image.file.data);
	world_destroy();
	return 0;
}

void make_seeds(void)
{
	static const unsigned char zeroes[40];
	unsigned char entry[64], *at = write_u32(write_bytes(entry, "PXL1", 4), 2);

	at = write_u64(write_u64(write_u64(at, 1), 2), 0);
	at = write_bytes(write_u32(write_u32(at, 2), 1), "cd", 2);
	for (int i = 0; i < 2; i++) {
		image_seed();
		seed_piece(zeroes, sizeof(zeroes));
		seed_piece(NULL, 0);
		seed_piece(entry, at - entry);
		seed_end();
	}
}
