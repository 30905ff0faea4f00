// SPDX-License-Identifier: GPL-2.0
/*
 * Creates and replaces private files atomically and durably.  Where a new file can have no name at
 * first, a kill leaves nothing behind.
 */
#include <errno.h>
#include <fcntl.h>
#include <libgen.h>
#include <linux/fs.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

#include "output.h"
#include "file.h"

#define DESCRIPTORS "/proc/self/fd"

bool file_read_line(const char *path, char *line, size_t size)
{
	FILE *file = fopen(path, "re");
	bool found = file && fgets(line, size, file);

	if (file)
		fclose(file);
	if (found)
		line[strcspn(line, "\n")] = '\0';
	return found;
}

int write_at(int fd, const void *bytes, size_t length, uint64_t offset)
{
	while (length) {
		ssize_t written = pwrite(fd, bytes, length, offset);

		if (written < 0 && errno == EINTR)
			continue;
		if (written <= 0)
			return written ? -errno : -EIO;
		bytes = (const char *)bytes + written;
		length -= written;
		offset += written;
	}
	return 0;
}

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

static int open_directory(const char *path)
{
	char copy[PATH_MAX];

	snprintf(copy, sizeof(copy), "%s", path);
	return open(dirname(copy), O_RDONLY | O_DIRECTORY | O_CLOEXEC);
}

int target_open(struct target *target, const char *path)
{
	struct stat status;

	target->path = path;
	if (!lstat(path, &status))
		return -EEXIST;
	if (errno != ENOENT || !path[0])
		return -errno;
	target->directory = open_directory(path);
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

static int sync_directory(const char *path)
{
	int error, fd = open_directory(path);

	if (fd < 0)
		return -errno;
	error = fsync(fd) && errno != EINVAL ? -errno : 0;
	close(fd);
	return error;
}

static int report(const char *verb, const char *path, int error)
{
	if (!error)
		return EXIT_DONE;
	return fail(error == -ENOENT ? EXIT_MISSING : EXIT_REFUSED, "cannot %s %s: %s", verb, path,
		    strerror(-error));
}

static int create(const char *path, const void *bytes, size_t length, const struct stat *like)
{
	struct target target = { .directory = -1, .fd = -1 };
	int error = target_open(&target, path) ?: write_at(target.fd, bytes, length, 0);

	if (!error && like && (fchown(target.fd, like->st_uid, like->st_gid) ||
			       fchmod(target.fd, like->st_mode & 0777)))
		error = -errno;
	error = error ?: target_commit(&target);
	target_close(&target);
	return error;
}

int file_create(const char *path, const void *bytes, size_t length)
{
	return report("create", path, create(path, bytes, length, NULL));
}

int file_replace(const char *path, const void *bytes, size_t length)
{
	char real[PATH_MAX], next[PATH_MAX + sizeof(".partial")];
	struct stat old;

	if (!realpath(path, real) || stat(real, &old))
		return file_create(path, bytes, length);
	if (!S_ISREG(old.st_mode))
		return fail(EXIT_REFUSED, "cannot replace %s: it is not a regular file", path);
	/* The name is fixed, so that a repetition removes what an interruption has left. */
	snprintf(next, sizeof(next), "%s.partial", real);
	unlink(next);
	return report("write", path, create(next, bytes, length, &old)) ?: file_rename(next, real);
}

int file_rename(const char *from, const char *to)
{
	return report("replace", to, rename(from, to) ? -errno : sync_directory(to));
}

int file_sync(const char *path)
{
	int fd = open(path, O_RDONLY | O_CLOEXEC);
	int error = fd < 0 || (fsync(fd) && errno != EINVAL) ? -errno : sync_directory(path);

	if (fd >= 0)
		close(fd);
	return report("sync", path, error);
}

int file_remove(const char *path)
{
	return report("remove", path,
		      unlink(path) && errno != ENOENT ? -errno : sync_directory(path));
}
