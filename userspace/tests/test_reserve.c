// SPDX-License-Identifier: GPL-2.0
/* Allocating the space of a journal file, with a fake fallocate(). */
#include <errno.h>
#include <fcntl.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

#include "captured.h"
#include "cli/output.h"
#include "disk/backing.h"
#include "tap.h"

#define MIB (1 << 20)

static int refusal;		/* an errno */
static off_t reached, longest;

int fallocate(int, int, off_t offset, off_t length)
{
	errno = length <= 0 || offset != reached ? EINVAL : refusal;
	if (errno)
		return -1;
	reached += length;
	longest = length > longest ? length : longest;
	return 0;
}

static void test_pieces(void)
{
	reached = MIB;
	tap_ok(!backing_fallocate(0, 0, MIB, 257 * MIB) && reached == 257 * MIB &&
	       longest <= 128 * MIB, "a large range is allocated in pieces");
	tap_ok(!backing_fallocate(0, 0, reached, reached), "an empty range is no error");
}

static int reserve(struct backing *file, uint64_t size)
{
	int code;

	file->size = size;
	reached = 0;
	capture();
	code = backing_reserve(file, 0);
	release();
	return code;
}

static void test_refusals(void)
{
	struct backing file = { .path = "journal", .fd = memfd_create("j", MFD_ALLOW_SEALING) };

	refusal = EOPNOTSUPP;
	tap_ok(!reserve(&file, 2 * MIB) && lseek(file.fd, 0, SEEK_END) == 2 * MIB,
	       "without fallocate(), a file is lengthened");
	tap_ok(!reserve(&file, MIB) && lseek(file.fd, 0, SEEK_END) == 2 * MIB,
	       "but never shortened");
	fcntl(file.fd, F_ADD_SEALS, F_SEAL_GROW);
	tap_ok(reserve(&file, 3 * MIB) == EXIT_REFUSED && strstr(printed, strerror(EPERM)),
	       "a file that cannot grow is refused");
	refusal = ENOSPC;
	tap_ok(reserve(&file, MIB) == EXIT_REFUSED && strstr(printed, "give a smaller --size"),
	       "without space, a new journal can be smaller");
	file.for_copy = true;
	tap_ok(reserve(&file, MIB) == EXIT_REFUSED && strstr(printed, "on another file system"),
	       "a copy needs another place");
}

int main(void)
{
	test_pieces();
	test_refusals();
	return tap_done();
}
