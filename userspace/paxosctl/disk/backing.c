// SPDX-License-Identifier: GPL-2.0
/*
 * Regular files as devices: locking, creation and allocation.
 *
 * O_EXCL on a loop device does not protect the file behind it, so every user takes flock().
 * That lock belongs to the open file, which the loop driver keeps.  It therefore lasts as long
 * as the group, in all namespaces, and needs no process.  losetup takes no lock, so the
 * attached loop devices are checked too.
 *
 * Formatting writes every block that the module will ever write.  No hole or unwritten extent
 * remains there, so a journal write needs no allocation unless the file system is copy-on-write.
 */
#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <libgen.h>
#include <linux/fs.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/file.h>
#include <sys/ioctl.h>
#include <sys/param.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <unistd.h>

#include "../cli/output.h"
#include "backing.h"
#include "holder.h"
#include "loop.h"
#include "paxos/disk.h"

#define RELEASE_WAIT_MS 1000	/* a closed loop device detaches late if udev is probing it */
#define RELEASE_POLL_MS 10
#define SCAN_BYTES (64u << 10)
#define FALLOCATE_BYTES (128u << 20)

bool backing_is_file(const char *path)
{
	struct stat status;

	return !stat(path, &status) && S_ISREG(status.st_mode);
}

/* Returns 0 or a negative errno. */
static int lock_patiently(int fd, int operation)
{
	for (unsigned int ms = 0; flock(fd, operation | LOCK_NB); ms += RELEASE_POLL_MS) {
		if (errno != EWOULDBLOCK || ms >= RELEASE_WAIT_MS)
			return -errno;
		usleep(RELEASE_POLL_MS * 1000);
	}
	return 0;
}

static int lock_exclusive(const char *path, int fd, uint64_t *size)
{
	int error = lock_patiently(fd, LOCK_EX);
	char device[LOOP_PATH_MAX];
	struct stat status;

	if (error == -EWOULDBLOCK)
		return holder_fail(path, "; stop the paxos group or program that uses it");
	if (error || fstat(fd, &status))
		return fail(EXIT_REFUSED, "cannot lock %s: %s", path,
			    strerror(error ? -error : errno));
	if (!status.st_nlink)
		return fail(EXIT_MISSING, "%s has just been removed", path);
	if (loop_find(&status, device))
		return fail(EXIT_REFUSED,
			    "%s is in use as %s; name that device instead, or run losetup -d %s",
			    path, device, device);
	*size = status.st_size;
	return EXIT_DONE;
}

int backing_open(const char *path, int *fd, uint64_t *size)
{
	int code;

	*fd = open(path, O_RDWR | O_CLOEXEC);
	if (*fd < 0 && errno == EACCES)
		return fail(EXIT_REFUSED, "no permission to read and write %s", path);
	if (*fd < 0)
		return fail(errno == ENOENT ? EXIT_MISSING : EXIT_REFUSED, "cannot open %s: %s",
			    path, strerror(errno));
	code = lock_exclusive(path, *fd, size);
	if (code)
		close(*fd);
	return code;
}

bool backing_lock_shared(int fd)
{
	char device[LOOP_PATH_MAX];
	struct stat status;

	if (lock_patiently(fd, LOCK_SH) == -EWOULDBLOCK)
		return false;
	return fstat(fd, &status) || !loop_find(&status, device);
}

/* Is @path a regular file that stays locked? */
static bool stays_locked(const char *path)
{
	int fd = backing_is_file(path) ? open(path, O_RDONLY | O_CLOEXEC) : -1;
	bool locked = fd >= 0 && lock_patiently(fd, LOCK_SH) == -EWOULDBLOCK;

	if (fd >= 0)
		close(fd);
	return locked;
}

int backing_check_alias(const char *path, dev_t device)
{
	char file[PATH_MAX], other[LOOP_PATH_MAX];
	struct stat status;

	if (!loop_backing_file(device, file) || stat(file, &status) ||
	    loop_find(&status, other) < 2 || !stays_locked(file))
		return EXIT_DONE;
	return fail(EXIT_REFUSED,
		    "%s is backed by %s, which is in use; stop the paxos group or program that uses it",
		    path, file);
}

void backing_await_release(const char *path)
{
	stays_locked(path);
}

bool backing_is_copy(const char *path, const char *device)
{
	_Alignas(PAXOS_BLOCK_SIZE) char wanted[SCAN_BYTES], found[SCAN_BYTES];
	/* The module's writes bypass the page cache of a block device. */
	int loop = open(device, O_RDONLY | O_DIRECT | O_CLOEXEC);
	int file = backing_is_file(path) ? open(path, O_RDONLY | O_CLOEXEC) : -1;
	ssize_t count;
	bool same;

	do
		count = read(loop, wanted, sizeof(wanted));
	while (count > 0 && read(file, found, count) == count && !memcmp(wanted, found, count));
	same = !count && !fsync(file);
	close(file);
	close(loop);
	return same;
}

static int find_directory(struct backing *file)
{
	char *copy = must(strdup(file->path));
	int error = realpath(dirname(copy), file->directory) ? 0 : errno;

	free(copy);
	if (!error)
		return EXIT_DONE;
	return fail(error == ENOENT ? EXIT_MISSING : EXIT_REFUSED, "cannot open %s: %s", file->path,
		    strerror(error));
}

bool backing_is_under_dev(const char *directory)
{
	return !strcmp(directory, "/dev") || !strncmp(directory, "/dev/", strlen("/dev/"));
}

/* A path that does not exist may be a mistyped or absent block device. */
static int check_new_path(const struct backing *file)
{
	const char *path = file->path;
	char device[PATH_MAX];
	struct stat status;

	if (!*path || path[strlen(path) - 1] == '/' || !lstat(path, &status))
		return fail(EXIT_MISSING, "cannot open %s: %s", path, strerror(ENOENT));
	if (backing_is_under_dev(file->directory))
		return fail(EXIT_MISSING, "cannot open %s: %s; files are not created under /dev",
			    path, strerror(ENOENT));
	snprintf(device, sizeof(device), "/dev/%s", path);
	if (*path != '/' && *path != '.' && !stat(device, &status) && S_ISBLK(status.st_mode))
		return fail(EXIT_MISSING,
			    "cannot open %s: %s; write %s for the device, or ./%s for a new file",
			    path, strerror(ENOENT), device, path);
	return EXIT_DONE;
}

static int create_file(struct backing *file)
{
	int code = check_new_path(file);

	if (code)
		return code;
	file->origin = BACKING_UNNAMED;
	file->fd = open(file->directory, O_RDWR | O_TMPFILE | O_CLOEXEC, 0600);
	if (file->fd < 0 && errno == EOPNOTSUPP) {
		file->origin = BACKING_NAMED;
		file->fd = open(file->path, O_RDWR | O_CREAT | O_EXCL | O_CLOEXEC, 0600);
	}
	if (file->fd < 0)
		return fail(EXIT_REFUSED, "cannot create %s: %s", file->path, strerror(errno));
	if (!flock(file->fd, LOCK_EX | LOCK_NB))
		return EXIT_DONE;
	return backing_finish(file, fail(EXIT_REFUSED, "cannot lock %s: %s", file->path,
					 strerror(errno)));
}

int backing_begin(struct backing *file, const char *path)
{
	int code;

	*file = (struct backing) { .path = path };
	code = find_directory(file);
	if (code)
		return code;
	if (!backing_is_file(path))
		return create_file(file);
	code = backing_open(path, &file->fd, &file->old_size);
	file->size = file->old_size;
	return code;
}

int backing_check_blank(const struct backing *file)
{
	static const char zeroes[SCAN_BYTES];
	char data[SCAN_BYTES];
	ssize_t count;

	for (off_t at = 0; (at = lseek(file->fd, at, SEEK_DATA)) >= 0; at += count) {
		count = pread(file->fd, data, sizeof(data), at);
		if (!count)
			return EXIT_DONE;
		if (count < 0)
			break;
		if (memcmp(data, zeroes, count))
			return fail(EXIT_REFUSED, "%s contains other data; --force destroys it",
				    file->path);
	}
	if (errno == ENXIO)
		return EXIT_DONE;
	return fail(EXIT_REFUSED, "cannot read %s: %s", file->path, strerror(errno));
}

/*
 * Without copy-on-write, Btrfs has no checksums, and cannot tell which disk of a mirror is stale.
 * A new file may inherit that from its directory.  Only an empty one can change.  If a mount
 * option set the flag, clearing it would only hide that the file has no checksums.
 */
static void enable_checksums(const struct backing *file)
{
	int flags = 0, directory = open(file->directory, O_RDONLY | O_DIRECTORY | O_CLOEXEC);

	if (directory < 0)
		return;
	if (!ioctl(directory, FS_IOC_GETFLAGS, &flags) && flags & FS_NOCOW_FL &&
	    !ioctl(file->fd, FS_IOC_GETFLAGS, &flags)) {
		flags &= ~FS_NOCOW_FL;
		ioctl(file->fd, FS_IOC_SETFLAGS, &flags);
	}
	close(directory);
}

/* A fallocate() that fails may first fill the file system, which would harm other programs. */
static bool has_space(const struct backing *file)
{
	struct statvfs space;
	struct stat status;

	return fstatvfs(file->fd, &space) || !space.f_blocks || fstat(file->fd, &status) ||
	       (uint64_t)space.f_bfree * space.f_frsize + status.st_blocks * 512ull >= file->size;
}

/* Each call locks the file against the writes of a running node, so it must be short. */
int backing_fallocate(int fd, int mode, uint64_t start, uint64_t end)
{
	for (uint64_t at = start; at < end; at += FALLOCATE_BYTES)
		if (fallocate(fd, mode, at, MIN(end - at, FALLOCATE_BYTES)))
			return -errno;
	return 0;
}

/* Returns 0 or a negative errno. */
static int lengthen(int fd, uint64_t size)
{
	struct stat status;

	return fstat(fd, &status) || ((uint64_t)status.st_size < size && ftruncate(fd, size)) ?
	       -errno : 0;
}

int backing_reserve(const struct backing *file, uint64_t start)
{
	int error = has_space(file) ? backing_fallocate(file->fd, 0, start, file->size) : -ENOSPC;

	if (error == -EOPNOTSUPP)
		error = lengthen(file->fd, file->size);
	if (!error)
		return EXIT_DONE;
	return fail(EXIT_REFUSED,
		    "cannot allocate %" PRIu64 " MiB for %s: %s; free some space, or %s",
		    file->size >> 20, file->path, strerror(-error),
		    file->for_copy ? "name a device or a new file on another file system" :
				     "give a smaller --size");
}

int backing_allocate(struct backing *file, uint64_t ring_size)
{
	uint64_t needed;
	int code;

	if (ring_size >= PAXOS_RING_LIMIT)
		return fail(EXIT_REFUSED, "a journal must be smaller than %" PRIu64 " bytes",
			    (uint64_t)PAXOS_RING_LIMIT);
	if (!ring_size)
		ring_size = file->size < PAXOS_DEVICE_MIN ? BACKING_DEFAULT_RING : PAXOS_RING_MIN;
	needed = PAXOS_RING_OFFSET + ring_size + PAXOS_RING_TAIL;
	if (file->size < needed)
		file->size = needed;
	/* The loop device must end where the file does. */
	file->size = (file->size + PAXOS_BLOCK_SIZE - 1) & ~(uint64_t)(PAXOS_BLOCK_SIZE - 1);
	if (!file->old_size)
		enable_checksums(file);
	code = backing_reserve(file, 0);
	if (code)
		return code;
	/* The log is stored unencrypted. */
	if (fchmod(file->fd, 0600))
		warning("cannot set the mode of %s to 0600: %s", file->path, strerror(errno));
	return EXIT_DONE;
}

/* Returns 0 or a negative errno. */
static int publish(struct backing *file)
{
	char self[32];
	int error, fd;

	snprintf(self, sizeof(self), "/proc/self/fd/%d", file->fd);
	if (file->origin == BACKING_UNNAMED) {
		if (linkat(AT_FDCWD, self, AT_FDCWD, file->path, AT_SYMLINK_FOLLOW))
			return -errno;
		file->origin = BACKING_NAMED;
	}
	fd = open(file->directory, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
	error = fd < 0 || fsync(file->fd) || (fsync(fd) && errno != EINVAL) ? -errno : 0;
	if (fd >= 0)
		close(fd);
	return error;
}

int backing_finish(struct backing *file, int code)
{
	int error = code ? 0 : publish(file);

	if (error)
		code = fail(EXIT_REFUSED, "cannot create %s: %s", file->path, strerror(-error));
	if (code && file->origin == BACKING_NAMED)
		unlink(file->path);
	if (code && file->size != file->old_size && ftruncate(file->fd, file->old_size))
		warning("cannot restore the size of %s: %s", file->path, strerror(errno));
	close(file->fd);
	return code;
}
