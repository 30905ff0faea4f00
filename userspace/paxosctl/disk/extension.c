// SPDX-License-Identifier: GPL-2.0
/*
 * Access to the space after a journal's ring while its node runs.
 *
 * The module finds the ring and the last two superblock copies through the first two copies.  It
 * ignores all other space, so a node starts whatever an interruption has left there.  But it
 * suspends itself if its file becomes shorter than it was at the node's start.
 */
#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <string.h>
#include <sys/param.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <sys/un.h>
#include <unistd.h>

#include "../cli/output.h"
#include "backing.h"
#include "device.h"
#include "durability.h"
#include "extension.h"
#include "layout.h"
#include "loop.h"

#define LOCK_PREFIX "\0paxosctl-resize-"
#define HEADROOM_MAX (256u << 20)	/* two of the largest extents of Btrfs */

/*
 * Our stamps would destroy the batches of a second command that finished first.  The running node
 * has the locks of the file or device, so this one is an abstract socket named after the disk.
 */
static int lock_disk(struct extension *extension, const struct paxos_super *super)
{
	struct sockaddr_un address = { .sun_family = AF_UNIX, .sun_path = LOCK_PREFIX };

	memcpy(address.sun_path + sizeof(LOCK_PREFIX) - 1, super->disk, sizeof(super->disk));
	extension->lock = socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0);
	if (extension->lock >= 0 &&
	    !bind(extension->lock, (struct sockaddr *)&address, sizeof(address)))
		return EXIT_DONE;
	return fail(EXIT_REFUSED, "cannot lock %s: %s", extension->path, errno == EADDRINUSE ?
		    "another paxosctl is resizing it; try again later" : strerror(errno));
}

/*
 * A loop device would leave our writes in the file's page cache, where the node's next fsync has
 * to wait for all of them.  It may also report a partial write as complete.
 */
static void bypass_loop_device(struct extension *extension)
{
	struct loop_backing backing;

	if (!loop_examine(extension->journal, O_RDWR, &backing) || backing.file < 0)
		return;
	if (backing.has_offset) {
		close(backing.file);
		return;
	}
	extension->fd = backing.file;
	extension->in_file = true;
}

int extension_open(struct extension *extension, const char *path, const struct paxos_super *super)
{
	int code, fd = open(path, O_RDWR | O_CLOEXEC);
	struct stat status;

	if (fd < 0)
		return fail(EXIT_REFUSED, "cannot open %s: %s", path, strerror(errno));
	*extension = (struct extension) { .path = path, .journal = fd, .fd = fd };
	if (!fstat(fd, &status) && S_ISREG(status.st_mode)) {
		extension->in_file = true;
		extension->length = status.st_size;
	} else {
		bypass_loop_device(extension);
	}
	device_try_direct_io(extension->fd);
	code = lock_disk(extension, super) ?: extension_check(extension, extension->fd, super);
	if (code)
		extension_close(extension);
	return code;
}

/*
 * On a full copy-on-write file system, the node could neither keep running nor start again.  The
 * copy of the log needs space there too, and is at most as large as the old journal.
 */
static int check_headroom(const struct extension *extension, uint64_t old_size, uint64_t size)
{
	uint64_t headroom = MIN(old_size, HEADROOM_MAX);
	struct statvfs space;
	struct stat status;

	if (!durability_is_copy_on_write(extension->fd) || fstatvfs(extension->fd, &space) ||
	    fstat(extension->fd, &status) ||
	    (uint64_t)space.f_bavail * space.f_frsize + MIN(status.st_blocks * 512ull, size) >=
	    size + headroom)
		return EXIT_DONE;
	return fail(EXIT_REFUSED,
		    "cannot allocate %" PRIu64 " MiB for %s and leave the %" PRIu64
		    " MiB that its copy-on-write file system needs for the node's writes; free some space, give a smaller --size, or move the journal",
		    size >> 20, extension->path, headroom >> 20);
}

int extension_allocate(const struct extension *extension, uint64_t start, uint64_t end)
{
	const struct backing file = {
		.path = extension->path, .fd = extension->fd, .size = end, .for_copy = true,
	};

	return check_headroom(extension, start, end) ?: backing_reserve(&file, start);
}

static bool is_same(int fd, int other_fd)
{
	struct stat ours, other;

	if (fstat(fd, &ours) || fstat(other_fd, &other))
		return false;
	if (S_ISBLK(ours.st_mode))
		return ours.st_rdev == other.st_rdev;
	return ours.st_dev == other.st_dev && ours.st_ino == other.st_ino;
}

int extension_check(const struct extension *extension, int fd, const struct paxos_super *super)
{
	struct paxos_super now;

	if ((fd == extension->fd || is_same(extension->journal, fd)) &&
	    super_read(fd, lseek(fd, 0, SEEK_END), &now) &&
	    !memcmp(now.disk, super->disk, sizeof(now.disk)) &&
	    now.device_size == super->device_size && now.ring_size == super->ring_size)
		return EXIT_DONE;
	return fail(EXIT_REFUSED, "%s was replaced or resized meanwhile: repeat the command",
		    extension->path);
}

void extension_release(const struct extension *extension, uint64_t needed, uint64_t min_length)
{
	uint64_t length = needed > min_length ? needed : min_length;
	struct stat status;

	if (!extension->length || fstat(extension->fd, &status))
		return;
	/* If the file system has no holes, the blocks stay until the file can be shortened. */
	backing_fallocate(extension->fd, FALLOC_FL_PUNCH_HOLE | FALLOC_FL_KEEP_SIZE, needed,
			  status.st_size);
	if (length < (uint64_t)status.st_size && ftruncate(extension->fd, length))
		warning("cannot shorten %s: %s", extension->path, strerror(errno));
}

void extension_close(const struct extension *extension)
{
	if (extension->fd != extension->journal)
		close(extension->fd);
	close(extension->journal);
	if (extension->lock >= 0)
		close(extension->lock);
}
