// SPDX-License-Identifier: GPL-2.0
/* Where resize writes the space that a journal gains, and what it gives back. */
#include <sys/mman.h>

#include "../paxosctl/disk/extension.c"

#include "tap.h"

#define MIB (1 << 20)

static struct loop_backing loop;
static bool is_loop;

bool loop_examine(int, int, struct loop_backing *backing)
{
	*backing = loop;
	return is_loop;
}

/* The descriptor that takes the writes for a block device, which is open as 100. */
static int written(bool attached, struct loop_backing backing)
{
	struct extension extension = { .journal = 100, .fd = 100 };

	is_loop = attached;
	loop = backing;
	bypass_loop_device(&extension);
	return extension.in_file == (extension.fd != 100) ? extension.fd : -1;
}

static void test_loop_devices(void)
{
	tap_ok(written(false, (struct loop_backing) { .file = -1 }) == 100,
	       "a disk is written itself");
	tap_ok(written(true, (struct loop_backing) { .file = 101 }) == 101,
	       "a loop device's file takes its writes");
	tap_ok(written(true, (struct loop_backing) { .file = -1 }) == 100,
	       "unless it cannot be opened");
	tap_ok(written(true, (struct loop_backing) { .file = 101, .has_offset = true }) == 100,
	       "or the device has an offset");
}

/* Does a file of 4 MiB, of which 1 MiB is needed, end with this @size and these bytes @used? */
static bool releases(uint64_t length, uint64_t min_length, off_t size, off_t used)
{
	struct extension extension = { .fd = memfd_create("journal", 0), .length = length };
	struct stat status;

	if (fallocate(extension.fd, 0, 0, 4 * MIB))
		return false;
	extension_release(&extension, MIB, min_length);
	return !fstat(extension.fd, &status) && !close(extension.fd) && status.st_size == size &&
	       status.st_blocks * 512 == used;
}

static void test_release(void)
{
	tap_ok(releases(MIB, 0, MIB, MIB), "a file is shortened to the needed size");
	tap_ok(releases(MIB, 2 * MIB, 2 * MIB, MIB), "a longer minimum ends in a hole");
	tap_ok(releases(0, 0, 4 * MIB, 4 * MIB), "the file of a loop device is left alone");
}

int main(void)
{
	test_loop_devices();
	test_release();
	return tap_done();
}
