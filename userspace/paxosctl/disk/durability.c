// SPDX-License-Identifier: GPL-2.0
/* File systems on which a flushed write can be lost, or an overwrite can run out of space. */
#include <endian.h>
#include <fcntl.h>
#include <fnmatch.h>
#include <linux/btrfs_tree.h>
#include <linux/fs.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/stat.h>
#include <unistd.h>

#include "../cli/mountinfo.h"
#include "../cli/output.h"
#include "durability.h"
#include "layout.h"

#define OVERLAY_DEPTH_MAX 2
#define USE_OTHER "; for data that matters, use a block device, or a file on ext4 or XFS"

struct mount {
	char *line;		/* of mountinfo; the others point into it */
	char *type;
	char *options;
};

static const char in_memory[] = "keeps files in memory, so a reboot loses the node";
static const char remote[] = "may acknowledge a flush before the data is on a disk";
static const char no_flush[] =
	"is mounted without flushes, so a power failure can lose acknowledged values";
static const char copy_on_write[] =
	"is copy-on-write, so the node stops if the file system fills up";
static const char no_checksums[] =
	"is mounted without checksums, so a mirror can return stale data and lose values; "
	"a file that is created under this option never gets them";
static const char hidden[] = "does not show whether its upper layer is durable";
static const char unproven[] = "is not known to keep flushed writes through a power failure";

/* A type that is not listed is unproven. */
static const struct {
	const char *pattern;
	const char *risk;
} types[] = {
	{ "ext[234]", NULL }, { "xfs", NULL },
	{ "*tmpfs", in_memory }, { "ramfs", in_memory }, { "rootfs", in_memory },
	{ "nfs*", remote }, { "cifs", remote }, { "smb3", remote }, { "9p", remote },
	{ "ceph", remote }, { "afs", remote }, { "lustre", remote }, { "vboxsf", remote },
	{ "virtiofs", remote }, { "fuse*", remote },
	{ "btrfs", copy_on_write }, { "bcachefs", copy_on_write }, { "zfs", copy_on_write },
	{ "nilfs2", copy_on_write },
};

static const char *const unsafe_options[] = {
	"nobarrier", "barrier=0", "barrier=none", "fsync_mode=nobarrier", "volatile",
	"fsync=volatile",
};

/* A line ends with " - TYPE SOURCE OPTIONS". */
static bool parse_mount(struct mount *mount)
{
	char *rest = strstr(mount->line, " - ");

	if (!rest)
		return false;
	rest += strlen(" - ");
	mount->type = strsep(&rest, " ");
	strsep(&rest, " ");
	mount->options = strsep(&rest, "\n");
	return mount->options;
}

/* The id of the mount that @fd is on, or -1.  musl's statx() does not report it. */
static int mount_id_of(int fd)
{
	char text[64];
	int id = -1;
	FILE *file;

	snprintf(text, sizeof(text), "/proc/self/fdinfo/%d", fd);
	file = fopen(text, "re");
	if (!file)
		return -1;
	while (id < 0 && fgets(text, sizeof(text), file))
		if (!strncmp(text, "mnt_id:", strlen("mnt_id:")))
			id = atoi(text + strlen("mnt_id:"));
	fclose(file);
	return id;
}

/* The caller frees @mount->line. */
static bool find_mount_of(int fd, struct mount *mount)
{
	int id = mount_id_of(fd);
	FILE *file = id < 0 ? NULL : fopen("/proc/self/mountinfo", "re");
	bool found = false;
	size_t size = 0;

	if (!file)
		return false;
	while (!found && getline(&mount->line, &size, file) > 0)
		found = atoi(mount->line) == id;
	fclose(file);
	return found && parse_mount(mount);
}

static bool find_mount_at(const char *path, struct mount *mount)
{
	int fd = open(path, O_PATH | O_CLOEXEC);
	bool found;

	if (fd < 0)
		return false;
	found = find_mount_of(fd, mount);
	close(fd);
	return found;
}

/* NULL: the file system is known to be durable.  @depth counts the overlays above @mount. */
static const char *mount_risk(struct mount *mount, unsigned int depth)
{
	char *option, *upper = NULL;

	while ((option = strsep(&mount->options, ","))) {
		for (size_t i = 0; i < sizeof(unsafe_options) / sizeof(unsafe_options[0]); i++)
			if (!strcmp(option, unsafe_options[i]))
				return no_flush;
		if (!strcmp(option, "nodatasum"))
			return no_checksums;
		if (!strncmp(option, "upperdir=", strlen("upperdir=")))
			upper = mountinfo_unescape(option + strlen("upperdir="));
	}
	if (!strcmp(mount->type, "overlay")) {
		struct mount below = { 0 };
		const char *risk = hidden;

		if (upper && *upper == '/' && depth < OVERLAY_DEPTH_MAX &&
		    find_mount_at(upper, &below))
			risk = mount_risk(&below, depth + 1);
		free(below.line);
		return risk;
	}
	for (size_t i = 0; i < sizeof(types) / sizeof(types[0]); i++)
		if (!fnmatch(types[i].pattern, mount->type, 0))
			return types[i].risk;
	return unproven;
}

static bool lacks_checksums(int fd)
{
	int flags = 0;

	return !ioctl(fd, FS_IOC_GETFLAGS, &flags) && flags & FS_NOCOW_FL;
}

/*
 * Does the node write blocks that all have the same CRC-32C (struct paxos_sector)?  A disk gets its
 * group's log format only after its first start.
 */
static bool has_uniform_checksums(int fd, uint64_t size, const struct paxos_super *source)
{
	struct paxos_super super;

	if (source)
		super = *source;
	else
		super_read(fd, size, &super);
	return super.incarnation && le32toh(super.version) < PAXOS_FORMAT_SCRAMBLED;
}

static bool is_crc32c_on_several_disks(int fd)
{
	struct btrfs_ioctl_fs_info_args info = { .flags = BTRFS_FS_INFO_FLAG_CSUM_INFO };

	return !ioctl(fd, BTRFS_IOC_FS_INFO, &info) && info.num_devices > 1 &&
	       info.csum_type == BTRFS_CSUM_TYPE_CRC32;
}

void durability_warn(const char *path, int fd, const struct paxos_super *source)
{
	static dev_t warned;
	struct mount mount = { 0 };
	const char *risk = unproven;
	struct stat status;

	if (fstat(fd, &status) || status.st_dev == warned)
		return;
	if (find_mount_of(fd, &mount))
		risk = mount_risk(&mount, 0);
	if (risk == copy_on_write && lacks_checksums(fd)) {
		warning("%s has no checksums (chattr +C), so a mirror can return stale data and lose acknowledged values; once the module is newer than 0.5.0, move it to a new file with 'paxosctl resize GROUP NEW_FILE', but replace the node instead if a disk of the mirror has ever been absent",
			path);
	} else if (risk == copy_on_write && is_crc32c_on_several_disks(fd) &&
		   has_uniform_checksums(fd, status.st_size, source)) {
		warning("%s is on a Btrfs of several disks with the checksum crc32c, which cannot detect a stale block of a journal before log format 5, so a mirror can lose acknowledged values; unless the group is still forming, upgrade all hosts and run 'paxosctl upgrade finalize GROUP', and replace the node if a disk of the mirror is absent before then",
			path);
	} else if (risk) {
		warning("%s is on a file system (%s) that %s" USE_OTHER, path,
			mount.type ?: "unidentified", risk);
		warned = status.st_dev;
	}
	free(mount.line);
}
