// SPDX-License-Identifier: LGPL-2.1-only
/* Frees large files in steps, unless somebody else can still read them, for example to copy one. */
#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include "trash.h"

#define STEP_BYTES (4 << 20)

/* A write lease is granted only if the file is not open elsewhere. */
bool trash_is_private(int fd)
{
	struct stat status;

	return !fstat(fd, &status) && !status.st_nlink && !fcntl(fd, F_SETLEASE, F_WRLCK) &&
	       !fcntl(fd, F_SETLEASE, F_UNLCK);
}

void trash_take(struct trash *trash, int fd)
{
	if (trash->count < TRASH_FILES)
		trash->fd[trash->count++] = fd;
	else
		close(fd);
}

void trash_hold(struct trash *trash, int directory, const char *name)
{
	struct stat status;
	int fd;

	if (fstatat(directory, name, &status, AT_SYMLINK_NOFOLLOW) || !S_ISREG(status.st_mode) ||
	    status.st_size <= STEP_BYTES)
		return;
	fd = openat(directory, name, O_RDWR | O_NOFOLLOW | O_CLOEXEC);
	if (fd >= 0)
		trash_take(trash, fd);
}

void trash_remove(struct trash *trash, int directory, const char *name)
{
	trash_hold(trash, directory, name);
	unlinkat(directory, name, 0);
}

bool trash_step(struct trash *trash)
{
	struct stat status;
	int fd;

	if (!trash->count)
		return false;
	fd = trash->fd[trash->count - 1];
	if (!trash_is_private(fd) || fstat(fd, &status) || status.st_size <= STEP_BYTES ||
	    ftruncate(fd, status.st_size - STEP_BYTES))
		close(trash->fd[--trash->count]);
	return trash->count;
}

void trash_close(struct trash *trash)
{
	while (trash->count)
		close(trash->fd[--trash->count]);
}
