// SPDX-License-Identifier: GPL-2.0
/* Creates a file atomically.  Where it can have no name at first, a kill leaves nothing behind. */
#include <errno.h>
#include <fcntl.h>
#include <libgen.h>
#include <linux/fs.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

#include "target.h"

#define DESCRIPTORS "/proc/self/fd"

static int open_named(struct target *target)
{
	int error;

	if (snprintf(target->temporary, PATH_MAX, "%s.partial-XXXXXX", target->path) >= PATH_MAX)
		errno = ENAMETOOLONG;
	else
		target->fd = mkostemp(target->temporary, O_CLOEXEC);
	error = target->fd < 0 ? -errno : 0;
	if (error)
		target->temporary[0] = '\0';
	return error;
}

int target_open(struct target *target, const char *path)
{
	char copy[PATH_MAX];
	struct stat status;

	target->path = path;
	if (!lstat(path, &status))
		return -EEXIST;
	if (errno != ENOENT || !path[0])
		return -errno;
	snprintf(copy, sizeof(copy), "%s", path);
	target->directory = open(dirname(copy), O_RDONLY | O_DIRECTORY | O_CLOEXEC);
	if (target->directory < 0)
		return -errno;
	if (!access(DESCRIPTORS, X_OK))
		target->fd = openat(target->directory, ".", O_TMPFILE | O_RDWR | O_CLOEXEC, 0600);
	return target->fd < 0 ? open_named(target) : 0;
}

/* Some file systems lack links, and others cannot rename without replacing. */
static int give_name(const struct target *target)
{
	char self[sizeof(DESCRIPTORS) + 16];

	if (!target->temporary[0]) {
		snprintf(self, sizeof(self), DESCRIPTORS "/%d", target->fd);
		return linkat(AT_FDCWD, self, AT_FDCWD, target->path, AT_SYMLINK_FOLLOW);
	}
	/* musl has no wrapper for this call. */
	return syscall(SYS_renameat2, AT_FDCWD, target->temporary, AT_FDCWD, target->path,
		       RENAME_NOREPLACE) && link(target->temporary, target->path);
}

int target_commit(struct target *target)
{
	int error;

	if (fsync(target->fd) || give_name(target))
		return -errno;
	/* The first of these covers the link count. */
	if (!fsync(target->fd) && !fsync(target->directory))
		return 0;
	error = -errno;
	unlink(target->path);
	return error;
}

void target_close(struct target *target)
{
	if (target->fd >= 0)
		close(target->fd);
	if (target->directory >= 0)
		close(target->directory);
	if (target->temporary[0])
		unlink(target->temporary);
}
