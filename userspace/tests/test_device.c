// SPDX-License-Identifier: GPL-2.0
/*
 * What format refuses to overwrite, on a plain file; and partitions that share blocks with
 * others, as a kernel tells of them.  The source is included: its ioctl() is this one's.
 */
#include <stdarg.h>
#include <sys/ioctl.h>

static int disk_ioctl(int fd, unsigned long request, ...);

#define ioctl disk_ioctl
#include "../paxosctl/disk/device.c"
#undef ioctl

#include "captured.h"
#include "tap.h"

#define DEVICE_SIZE (20 << 20)

static int align_offset;

/* A disk with physical blocks of 4096 bytes. */
static int disk_ioctl(int fd, unsigned long request, ...)
{
	va_list list;
	int *value;

	(void)fd;
	va_start(list, request);
	value = va_arg(list, int *);
	va_end(list);
	*value = request == BLKALIGNOFF ? align_offset : 4096;
	return 0;
}

static bool says(int code, int wanted, const char *text)
{
	bool right = code == wanted && strstr(printed, text);

	if (!right)
		printf("# exit %d, printed: %s\n", code, printed);
	return right;
}

static int signatures(const char *path, int fd)
{
	return check_signatures(path, fd, "--force destroys it");
}

static int check(int (*function)(const char *path, int fd), int fd)
{
	int code;

	capture();
	code = function("/dev/vdb", fd);
	release();
	return code;
}

/* The label of an LVM volume, in its second sector, whose checksum is wrong. */
static void write_label(int fd)
{
	static const char label[512] = "LABELONE\1\0\0\0\0\0\0\0\x12\x34\x56\x78\x20\0\0\0LVM2 001"
				       "0123456789abcdef0123456789abcdef";

	if (pwrite(fd, label, sizeof(label), 512) != sizeof(label))
		perror("pwrite");
}

int main(void)
{
	char path[] = "/tmp/paxosctl-device-XXXXXX";
	int fd = mkstemp(path);

	if (fd < 0 || ftruncate(fd, DEVICE_SIZE))
		return 1;
	unlink(path);
	tap_ok(says(check(device_check_aligned, fd), EXIT_DONE, ""), "a partition that is aligned is taken");
	align_offset = 3584;
	tap_ok(says(check(device_check_aligned, fd), EXIT_REFUSED, "align the partition to 1 MiB"),
	       "one that shares physical blocks with others is refused");
	align_offset = -1;
	tap_ok(says(check(device_check_aligned, fd), EXIT_REFUSED, "align the partition to 1 MiB"),
	       "so is one of which the kernel knows no more");
	tap_ok(says(check(signatures, fd), EXIT_DONE, ""), "an empty device is empty");
	write_label(fd);
	tap_ok(says(check(signatures, fd), EXIT_REFUSED, "/dev/vdb holds LVM2_member; --force"),
	       "a signature counts, even if its checksum is wrong");
	tap_ok(says(check(device_wipe_signatures, fd), EXIT_DONE, "") &&
	       says(check(signatures, fd), EXIT_DONE, ""), "and is taken away with --force");
	close(fd);
	return tap_done();
}
