// SPDX-License-Identifier: GPL-2.0
/* Reading sysfs.  The source is included, so that its paths lead into a temporary directory. */
#include <fcntl.h>
#include <ftw.h>
#include <glob.h>
#include <limits.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

#include "cli/file.h"
#include "tap.h"

static unsigned int lists;	/* from glob(), and not yet freed */

static const char *relative(const char *path)
{
	return path + (*path == '/');
}

/* The size of a file in dev/ is its device number. */
static int fake_stat(const char *path, struct stat *status)
{
	if (stat(relative(path), status))
		return -1;
	status->st_rdev = status->st_size;
	return 0;
}

static int fake_glob(const char *pattern, int flags, glob_t *list)
{
	int error = glob(relative(pattern), flags, NULL, list);

	lists += !error;
	return error;
}

#define access(path, mode) access(relative(path), mode)
#define file_read_line(path, line, size) file_read_line(relative(path), line, size)
#define glob(pattern, flags, handler, list) fake_glob(pattern, flags, list)
#define globfree(list) (lists--, globfree(list))
#define open(path, flags) open(relative(path), flags)
#define realpath(path, resolved) realpath(relative(path), resolved)
#define stat(path, status) fake_stat(path, status)
#include "../paxosctl/disk/stack.c"

#define DISK makedev(8, 0)
#define PARTITION makedev(8, 1)
#define ZRAM makedev(252, 0)
#define RAID makedev(9, 0)
#define ABSENT makedev(8, 99)

static void put(const char *directory, const char *name, const char *text)
{
	char path[128];
	FILE *file;

	snprintf(path, sizeof(path), "%s/%s", directory, name);
	file = fopen(path, "w");
	if (!file || fputs(text, file) < 0 || fclose(file))
		abort();
}

static void add_device(const char *directory, const char *number)
{
	char target[64], link[64];

	snprintf(target, sizeof(target), "../../../%s", directory);
	snprintf(link, sizeof(link), "sys/dev/block/%s", number);
	if (mkdir(directory, 0700) || symlink(target, link))
		abort();
	put(directory, "dev", number);
}

static void build_tree(void)
{
	if (mkdir("dev", 0700) || mkdir("sys", 0700) || mkdir("sys/dev", 0700) ||
	    mkdir("sys/dev/block", 0700))
		abort();
	add_device("sys/sda", "8:0");
	add_device("sys/sda/sda1", "8:1");
	add_device("sys/zram0", "252:0");
	add_device("sys/md0", "9:0");
	put("sys/sda/sda1", "partition", "1\n");
	put("dev", "sda", "");
	put("dev", "zram0", "");
	if (truncate("dev/sda", DISK) || mkdir("sys/md0/slaves", 0700) ||
	    symlink("../../sda/sda1", "sys/md0/slaves/sda1") ||
	    symlink("../../zram0", "sys/md0/slaves/zram0"))
		abort();
}

static bool is_member(dev_t device)
{
	return device == PARTITION || device == ZRAM;
}

static bool is_partition(dev_t device)
{
	return device == PARTITION;
}

static int remove_entry(const char *path, const struct stat *, int, struct FTW *)
{
	return remove(path);
}

int main(void)
{
	char directory[] = "/tmp/paxosctl-stack-XXXXXX", text[16];

	if (!mkdtemp(directory) || chdir(directory))
		return 1;
	build_tree();
	tap_ok(stack_attribute(PARTITION, "partition", text, sizeof(text)) && !strcmp(text, "1"),
	       "an attribute is read without its newline");
	tap_ok(stack_whole_disk(PARTITION) == DISK, "a partition belongs to its disk");
	tap_ok(stack_whole_disk(DISK) == DISK && stack_whole_disk(ABSENT) == ABSENT,
	       "any other device is whole");
	tap_ok(stack_is_zram(ZRAM) && !stack_is_zram(DISK) && !stack_is_zram(ABSENT),
	       "zram is known by its name");
	tap_ok(!close(stack_open(DISK)), "a disk is opened by the kernel's name for it");
	tap_ok(stack_open(RAID) == -1, "unless /dev lacks that name");
	tap_ok(stack_open(ZRAM) == -1, "or has another device under it");
	tap_ok(stack_all_below(RAID, is_member), "a test may hold for all members of an array");
	tap_ok(!stack_all_below(RAID, is_partition) && !stack_all_below(RAID, stack_is_zram),
	       "either member alone is not enough");
	tap_ok(!stack_all_below(DISK, is_member), "nothing is below a disk");
	tap_ok(!lists, "the lists of members are freed");
	put("sys/sda", "dev", "8\n");
	tap_ok(!stack_whole_disk(PARTITION), "an incomplete device number is not used");
	nftw(directory, remove_entry, 8, FTW_DEPTH | FTW_PHYS);
	return tap_done();
}
