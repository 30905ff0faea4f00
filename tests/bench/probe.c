// SPDX-License-Identifier: GPL-2.0
/*
 * Floors, as processes have them:
 *
 *	probe write COUNT DEVICE	4 KiB, durable
 *	probe wake COUNT		another process, and be woken by it
 *	probe mark			for the profiler: here a window ends
 */
#include <fcntl.h>
#include <signal.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/eventfd.h>
#include <unistd.h>

#include "mark.h"
#include "times.h"

#define BLOCK 4096

static void measure(void (*once)(void *ctx), void *ctx, unsigned int count)
{
	uint64_t *ns = calloc(count, sizeof(*ns)), start = now_ns(), begin;

	if (!ns)
		die("memory");
	for (unsigned int i = 0; i < count; i++) {
		begin = now_ns();
		once(ctx);
		ns[i] = now_ns() - begin;
	}
	print_times(ns, count, now_ns() - start);
	free(ns);
}

struct disk {
	int fd;
	void *block;
};

static void one_write(void *ctx)
{
	struct disk *disk = ctx;

	if (pwrite(disk->fd, disk->block, BLOCK, 0) != BLOCK)
		die("pwrite");
}

static void one_wake(void *ctx)
{
	int *events = ctx;

	eventfd_write(events[0], 1);
	eventfd_read(events[1], &(eventfd_t){ 0 });
}

static void wake(unsigned int count)
{
	int events[2] = { eventfd(0, 0), eventfd(0, 0) };
	pid_t child = fork();

	if (child < 0)
		die("fork");
	while (!child) {
		eventfd_read(events[0], &(eventfd_t){ 0 });
		eventfd_write(events[1], 1);
	}
	measure(one_wake, events, count);
	kill(child, SIGKILL);
}

int main(int argc, char **argv)
{
	const char *what = argc > 1 ? argv[1] : "";
	unsigned int count = argc > 2 ? strtoul(argv[2], NULL, 10) : 0;

	if (!strcmp(what, "write") && count && argc == 4) {
		struct disk disk = { .fd = open(argv[3], O_RDWR | O_DIRECT | O_DSYNC),
				     .block = aligned_alloc(BLOCK, BLOCK) };

		if (disk.fd < 0 || !disk.block)
			die(argv[3]);
		memset(disk.block, 1, BLOCK);
		measure(one_write, &disk, count);
	} else if (!strcmp(what, "wake") && count) {
		wake(count);
	} else if (!strcmp(what, "mark")) {
		bench_mark();
	} else {
		fputs("probe write COUNT DEVICE | wake COUNT | mark\n", stderr);
		return 2;
	}
	return 0;
}
