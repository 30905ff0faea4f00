// SPDX-License-Identifier: GPL-2.0
/* What sysfs shows of a block device, and of the devices below it. */
#include <fcntl.h>
#include <glob.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>
#include <unistd.h>

#include "../cli/file.h"
#include "stack.h"

#define SYSFS_PATH_MAX 96

static const char *sysfs_path(dev_t device, const char *name, char path[SYSFS_PATH_MAX])
{
	snprintf(path, SYSFS_PATH_MAX, "/sys/dev/block/%u:%u/%s", major(device), minor(device),
		 name);
	return path;
}

bool stack_attribute(dev_t device, const char *name, char *value, size_t size)
{
	char path[SYSFS_PATH_MAX];

	return file_read_line(sysfs_path(device, name, path), value, size);
}

/* The device number in the attribute @path, or 0. */
static dev_t read_number(const char *path)
{
	unsigned int major, minor;
	char text[32];

	if (!file_read_line(path, text, sizeof(text)) || sscanf(text, "%u:%u", &major, &minor) != 2)
		return 0;
	return makedev(major, minor);
}

dev_t stack_whole_disk(dev_t device)
{
	char path[SYSFS_PATH_MAX];

	if (access(sysfs_path(device, "partition", path), F_OK))
		return device;
	return read_number(sysfs_path(device, "../dev", path));
}

/* Such as "sda", or an empty string.  It may point into @directory. */
static const char *kernel_name(dev_t disk, char directory[PATH_MAX])
{
	char path[SYSFS_PATH_MAX];

	return realpath(sysfs_path(disk, "", path), directory) ? strrchr(directory, '/') + 1 : "";
}

bool stack_is_zram(dev_t disk)
{
	char directory[PATH_MAX];

	return !strncmp(kernel_name(disk, directory), "zram", strlen("zram"));
}

int stack_open(dev_t disk)
{
	char directory[PATH_MAX], path[sizeof("/dev/") + NAME_MAX];
	struct stat status;

	snprintf(path, sizeof(path), "/dev/%.*s", NAME_MAX, kernel_name(disk, directory));
	if (stat(path, &status) || status.st_rdev != disk)
		return -1;
	return open(path, O_RDONLY | O_NONBLOCK | O_CLOEXEC);
}

bool stack_all_below(dev_t disk, bool (*test)(dev_t device))
{
	char pattern[SYSFS_PATH_MAX];
	bool all = true;
	glob_t list;

	if (glob(sysfs_path(disk, "slaves/*/dev", pattern), 0, NULL, &list))
		return false;
	for (size_t i = 0; all && i < list.gl_pathc; i++)
		all = test(read_number(list.gl_pathv[i]));
	globfree(&list);
	return all;
}
