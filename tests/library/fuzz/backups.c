// SPDX-License-Identifier: GPL-2.0
/* Backups.  An input is an image.  Its import restores exactly its data, or has no effect. */
#include <stdlib.h>
#include <sys/mman.h>
#include <unistd.h>

#include "program.h"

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
	if (program_finish(&program))
		require(!program.restores && !group.chosen && !program.host->error);
	else
		require(program.restores == 1 &&
			(image.forged || program.restored == image.data_sum));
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
}
