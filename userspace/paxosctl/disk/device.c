// SPDX-License-Identifier: GPL-2.0
/*
 * Opening the block device or file of a node, and checking it before anything is written: whether
 * it is suitable, whether it is free, and what it holds.
 */
#include <errno.h>
#include <fcntl.h>
#include <linux/blkzoned.h>
#include <linux/fs.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>
#include <unistd.h>

#include "../core.h"
#include "backing.h"
#include "device.h"
#include "dormant.h"
#include "durability.h"
#include "holder.h"
#include "layout.h"
#include "loop.h"
#include "signature.h"
#include "../cli/output.h"
#include "../cli/text.h"
#include "../cli/file.h"

#define REUSED_REMEDY "nothing was written: check the device name, and see Reused disks in paxosctl-disk(8)"

/* Where @device is mounted, for the message; empty if it is not. */
static void find_mount(dev_t device, char *text, size_t size)
{
	unsigned int major, minor;
	char point[256], *line = NULL;
	size_t room = 0;
	FILE *file = fopen("/proc/self/mountinfo", "re");

	text[0] = '\0';
	if (!file)
		return;
	while (getline(&line, &room, file) > 0) {
		if (sscanf(line, "%*u %*u %u:%u %*s %255s", &major, &minor, point) != 3 ||
		    makedev(major, minor) != device)
			continue;
		snprintf(text, size, ": mounted on %s", point);
		break;
	}
	free(line);
	fclose(file);
}

static int open_failed(const char *path, const struct stat *status, int error)
{
	char mount[300];

	if (error == EACCES || error == EPERM)
		return fail(EXIT_REFUSED, "no permission to read and write %s", path);
	if (error == EROFS)
		return fail(EXIT_REFUSED, "%s is read-only: make it writable or use another device",
			    path);
	if (error != EBUSY)
		return fail(EXIT_REFUSED, "cannot open %s: %s", path, strerror(error));
	find_mount(status->st_rdev, mount, sizeof(mount));
	if (mount[0])
		return fail(EXIT_REFUSED, "%s is in use%s; unmount it", path, mount);
	return holder_fail(path, "; unmount it, or stop the paxos group, LVM volume or RAID array that uses it");
}

/* How large it is, and whether the module can write it block by block. */
static int measure(const char *path, int fd, uint64_t *size)
{
	int sector = 0;

	if (ioctl(fd, BLKGETSIZE64, size) || ioctl(fd, BLKSSZGET, &sector))
		return fail(EXIT_REFUSED, "cannot get the size of %s: %s", path, strerror(errno));
	if ((unsigned int)sector > PAXOS_BLOCK_SIZE)
		return fail(EXIT_REFUSED,
			    "the logical block size of %s is %d bytes, above the limit of %u: use another device",
			    path, sector, PAXOS_BLOCK_SIZE);
	return EXIT_DONE;
}

int device_open(const char *path, int *fd, uint64_t *size)
{
	struct stat status;
	char mount[300];
	int code;

	if (stat(path, &status))
		return fail(errno == ENOENT ? EXIT_MISSING : EXIT_REFUSED, "cannot open %s: %s",
			    path, strerror(errno));
	if (S_ISREG(status.st_mode))
		return backing_open(path, fd, size);
	if (!S_ISBLK(status.st_mode))
		return fail(EXIT_REFUSED, "%s is not a block device or a regular file", path);
	find_mount(status.st_rdev, mount, sizeof(mount));
	if (mount[0])
		return open_failed(path, &status, EBUSY);
	*fd = open(path, O_RDWR | O_EXCL | O_CLOEXEC);
	if (*fd < 0)
		return open_failed(path, &status, errno);
	code = backing_check_alias(path, status.st_rdev) ?: measure(path, *fd, size);
	if (code)
		close(*fd);
	return code;
}

/* An overlay accepts the flag even if its upper layer then refuses every transfer. */
void device_try_direct_io(int fd)
{
	_Alignas(PAXOS_BLOCK_SIZE) char block[PAXOS_BLOCK_SIZE];
	int flags = fcntl(fd, F_GETFL);

	if (!fcntl(fd, F_SETFL, flags | O_DIRECT) && pread(fd, block, sizeof(block), 0) < 0 &&
	    errno == EINVAL)
		fcntl(fd, F_SETFL, flags);
}

static int probe_failed(const char *path, int error)
{
	return fail(EXIT_REFUSED, "cannot check %s for existing data: %s", path, strerror(-error));
}

static int check_foreign(const char *path, int fd, const char *remedy)
{
	char found[SIGNATURE_TEXT_MAX];
	int error = signature_find_foreign(fd, found);

	if (error)
		return probe_failed(path, error);
	if (!found[0])
		return EXIT_DONE;
	return fail(EXIT_REFUSED, "%s holds %s, so something else may use it; %s", path, found,
		    remedy);
}

int device_check_not_reused(const char *path)
{
	int code, fd = open(path, O_RDONLY | O_CLOEXEC | O_NONBLOCK);

	if (fd < 0)
		return fail(EXIT_REFUSED, "cannot open %s: %s", path, strerror(errno));
	code = check_foreign(path, fd, REUSED_REMEDY);
	close(fd);
	return code;
}

int device_open_block(const char *path, int *fd, int *file)
{
	struct stat status = { 0 };
	uint64_t size;
	int opened, code = device_open(path, &opened, &size);

	if (code)
		return code;
	code = check_foreign(path, opened, REUSED_REMEDY) ?: dormant_settle(path, opened, size);
	if (!code && (fstat(opened, &status) || !S_ISREG(status.st_mode))) {
		*fd = opened;
		*file = durability_open_loop_file(path, opened);
		if (*file >= 0) {
			durability_warn(path, *file, NULL);
			loop_prepare_file(*file);
		}
		return EXIT_DONE;
	}
	if (!code) {
		durability_warn(path, opened, NULL);
		code = loop_attach(path, opened, fd);
	}
	*file = opened;
	if (code)
		close(opened);
	return code;
}

bool device_is_running(const char *path, const char *started_as)
{
	char loop[LOOP_PATH_MAX];
	struct stat file;

	/* A file can be renamed, and another one can take its name. */
	if (!stat(path, &file) && S_ISREG(file.st_mode) && !access("/sys/module/loop", F_OK))
		return loop_find(&file, loop) &&
		       (device_same(path, started_as) || access(started_as, F_OK));
	return device_same(path, started_as);
}

bool device_same(const char *path, const char *other)
{
	struct stat a, b;

	if (stat(path, &a) || stat(other, &b))
		return false;
	if (S_ISREG(a.st_mode) || S_ISREG(b.st_mode))
		return a.st_dev == b.st_dev && a.st_ino == b.st_ino;
	return a.st_rdev == b.st_rdev;
}

static void read_label(const struct paxos_super *super, struct device_label *label)
{
	*label = (struct device_label) {
		.node = le16toh(super->node),
		.ring_size = le64toh(super->ring_size),
		.join = paxos_super_joins(super),
	};
	memcpy(label->cluster, super->cluster, sizeof(label->cluster));
	memcpy(label->disk, super->disk, sizeof(label->disk));
	for (unsigned int i = 0; i < super->members && i < PAXOS_VOTERS_MAX; i++)
		if (super->member[i].voter)
			label->voter[label->voters++] = le16toh(super->member[i].node);
}

bool device_label(const char *path, struct device_label *label)
{
	int fd = open(path, O_RDONLY | O_CLOEXEC | O_NONBLOCK);
	off_t size = fd < 0 ? -1 : lseek(fd, 0, SEEK_END);
	struct paxos_super super;
	bool found = size > 0 && super_read(fd, size, &super);

	if (found)
		read_label(&super, label);
	if (fd >= 0)
		close(fd);
	return found;
}

bool device_is_overwritten(const char *path, const uint8_t cluster[16], uint16_t node,
			   uint64_t incarnation)
{
	_Alignas(PAXOS_BLOCK_SIZE) struct paxos_super super;
	int fd = open(path, O_RDONLY | O_CLOEXEC | O_NONBLOCK);
	unsigned int bad = 0;
	uint64_t size = 0;

	if (fd < 0)
		return false;
	/* The module's writes bypass the page cache of a block device. */
	if (!backing_is_file(path))
		device_try_direct_io(fd);
	/* A start tolerates one bad copy.  The first two give the position of the others. */
	for (unsigned int copy = 0; copy < PAXOS_SUPER_COPIES && bad < 2; copy++) {
		uint64_t offset = paxos_super_offset(copy, size);

		if (pread(fd, &super, sizeof(super), offset) == sizeof(super) &&
		    paxos_super_valid(&super, offset) && le16toh(super.node) == node &&
		    !memcmp(super.cluster, cluster, sizeof(super.cluster)) &&
		    le64toh(super.incarnation) >= incarnation)
			size = le64toh(super.device_size);
		else
			bad++;
	}
	close(fd);
	return bad > 1;
}

int device_check_aligned(const char *path, int fd)
{
	unsigned int physical = 0;
	int offset = 0;

	if (ioctl(fd, BLKPBSZGET, &physical) || ioctl(fd, BLKALIGNOFF, &offset) || !offset)
		return EXIT_DONE;
	return fail(EXIT_REFUSED,
		    "%s is not aligned to the physical block size (%u bytes), so a power failure could corrupt adjacent data; align the partition to 1 MiB, or accept the risk with --force",
		    path, physical);
}

int device_check_unzoned(const char *path, int fd)
{
	uint32_t zone_sectors = 0;

	if (ioctl(fd, BLKGETZONESZ, &zone_sectors) || !zone_sectors)
		return EXIT_DONE;
	return fail(EXIT_REFUSED,
		    "%s is a zoned device, but the journal is overwritten in place: use a conventional device",
		    path);
}

static int check_paxos(const char *path, int fd, uint64_t size, const char *remedy)
{
	char cluster[UUID_TEXT_MAX];
	struct paxos_super super;
	int code;

	for (unsigned int copy = 0; copy < PAXOS_SUPER_COPIES; copy++) {
		uint64_t offset = paxos_super_offset(copy, size);

		if (pread(fd, &super, sizeof(super), offset) != sizeof(super) ||
		    le64toh(super.magic) != PAXOS_SUPER_MAGIC)
			continue;
		/* Remains of a journal must not hide the device's present user. */
		code = check_foreign(path, fd, remedy);
		if (code)
			return code;
		if (!paxos_super_valid(&super, offset))
			return fail(EXIT_REFUSED,
				    "%s holds a corrupt paxos superblock; %s", path,
				    remedy);
		return fail(EXIT_REFUSED,
			    "%s holds node %u of paxos cluster %s; %s", path,
			    le16toh(super.node), text_uuid(super.cluster, cluster), remedy);
	}
	return EXIT_DONE;
}

static int check_signatures(const char *path, int fd, const char *remedy)
{
	char found[SIGNATURE_TEXT_MAX];
	int error = signature_find(fd, found);

	if (error)
		return probe_failed(path, error);
	return found[0] ? fail(EXIT_REFUSED, "%s holds %s; %s", path, found, remedy) : EXIT_DONE;
}

int device_check_empty(const char *path, int fd, uint64_t size)
{
	const char *remedy = "--force destroys it";

	return check_paxos(path, fd, size, remedy) ?: check_signatures(path, fd, remedy);
}

int device_check_blank(const char *path, int fd, uint64_t size)
{
	const char *remedy = "use a blank device";

	return check_paxos(path, fd, size, remedy) ?: check_signatures(path, fd, remedy);
}

int device_wipe_signatures(const char *path, int fd)
{
	int error = signature_wipe(fd);

	if (error)
		return fail(EXIT_REFUSED, "cannot wipe the signatures on %s: %s", path,
			    strerror(-error));
	return EXIT_DONE;
}

int device_erase(const char *path)
{
	struct layout layout = { 0 };
	struct stat status;
	int error, fd, code = device_open(path, &fd, &layout.device_size);

	if (code)
		return code;
	/* A new file gets its name only once it is formatted. */
	if (!lstat(path, &status) && S_ISREG(status.st_mode)) {
		code = file_remove(path);
	} else {
		/* A file behind a link stays, and must be blank for the next format. */
		if (backing_is_file(path))
			error = ftruncate(fd, 0) || fsync(fd) ? -errno : 0;
		else
			error = super_wipe(fd, &layout);
		if (error)
			code = fail(EXIT_REFUSED, "cannot write %s: %s", path, strerror(-error));
	}
	close(fd);
	return code;
}
