// SPDX-License-Identifier: GPL-2.0
/* Formatting regular files, and the file systems that cause a warning. */
#include <errno.h>
#include <signal.h>
#include <sys/file.h>
#include <sys/mman.h>
#include <sys/resource.h>
#include <unistd.h>

#include "../paxosctl/disk/durability.c"

#include "captured.h"
#include "disk/layout.h"
#include "tap.h"

#define OVERHEAD (PAXOS_RING_OFFSET + PAXOS_RING_TAIL)

static const struct layout one_voter = { .cluster = { 1 }, .node = 1, .voters = 1, .voter = { 1 } };
static enum { SUCCEED, FAIL, LOOK } writing;
static bool was_visible;

/* Omits the slow part of formatting. */
int layout_write(int fd, const struct layout *layout, struct progress *progress)
{
	(void)progress;
	if (writing == LOOK)
		was_visible = !access("new", F_OK);
	return writing == FAIL ? -EIO : super_write(fd, layout);
}

static bool overwrite;

static bool format_gives(const char *path, uint64_t size, int wanted, const char *text)
{
	int code;

	capture();
	code = format_disk(path, &one_voter, size, overwrite);
	release();
	if (code == wanted && strstr(printed, text))
		return true;
	printf("# exit %d, printed: %s\n", code, printed);
	return false;
}

static off_t size_of(const char *path)
{
	struct stat status;

	return stat(path, &status) ? -1 : status.st_size;
}

static bool is_private_node(const char *path, off_t size)
{
	struct device_label label;
	struct stat status;

	return !stat(path, &status) && status.st_size == size && (status.st_mode & 0777) == 0600 &&
	       device_label(path, &label);
}

/* A sparse file whose last byte is @last. */
static bool make_file(const char *path, off_t size, char last)
{
	int fd = open(path, O_WRONLY | O_CREAT | O_TRUNC, 0644);

	return pwrite(fd, &last, 1, size - 1) == 1 && !close(fd);
}

static bool has_tmpfile(void)
{
	return !close(open(".", O_RDWR | O_TMPFILE, 0600));
}

static void test_new_files(void)
{
	struct rlimit limit;

	writing = LOOK;
	tap_ok(format_gives("new", PAXOS_RING_MIN, EXIT_DONE, "") &&
	       is_private_node("new", PAXOS_DEVICE_MIN), "a new file has the size and mode 0600");
	tap_ok(was_visible == !has_tmpfile(), "it has no name until it is complete");
	writing = FAIL;
	tap_ok(format_gives("failed", PAXOS_RING_MIN, EXIT_REFUSED, "cannot write") &&
	       size_of("failed") < 0, "a failed write leaves no file");
	writing = SUCCEED;
	signal(SIGXFSZ, SIG_IGN);
	getrlimit(RLIMIT_FSIZE, &limit);
	setrlimit(RLIMIT_FSIZE, &(struct rlimit) { 64 << 20, limit.rlim_max });
	tap_ok(format_gives("failed", 0, EXIT_REFUSED, "cannot allocate 256 MiB") &&
	       size_of("failed") < 0, "nor does a failed allocation of the default size");
	setrlimit(RLIMIT_FSIZE, &limit);
	tap_ok(format_gives("failed", UINT64_MAX, EXIT_REFUSED, "must be smaller"),
	       "a size that would overflow is refused");
	tap_ok(format_gives("absent/new", 0, EXIT_MISSING, "cannot open absent/new"),
	       "a missing directory is not created");
	tap_ok(!symlink("target", "link") && format_gives("link", 0, EXIT_MISSING, "cannot open") &&
	       size_of("target") < 0, "a dangling link is not followed");
}

static void test_existing_files(void)
{
	int fd = open("new", O_RDONLY);

	tap_ok(format_gives("new", 0, EXIT_REFUSED, "holds node 1"), "a node is not overwritten");
	tap_ok(make_file("old", 5, 'x') && format_gives("old", 0, EXIT_REFUSED, "other data") &&
	       size_of("old") == 5, "nor is a small file");
	tap_ok(make_file("old", 20 << 20, 'x') &&
	       format_gives("old", 0, EXIT_REFUSED, "other data"),
	       "nor is data at the end of a sparse file");
	tap_ok(make_file("old", (17 << 20) - 100, 0) && format_gives("old", 0, EXIT_DONE, "") &&
	       is_private_node("old", 17 << 20), "a file of zeroes keeps its size, in whole blocks");
	overwrite = true;
	tap_ok(format_gives("old", 18 << 20, EXIT_DONE, "") &&
	       is_private_node("old", (18 << 20) + OVERHEAD), "--force overwrites and extends");
	tap_ok(!flock(fd, LOCK_SH) && format_gives("new", 0, EXIT_REFUSED, "is in use"),
	       "but not a file that is in use");
	overwrite = false;
	close(fd);
	tap_ok(!device_same("new", "old") && device_same("new", "./new"), "files differ by inode");
	tap_ok(backing_is_under_dev("/dev") && backing_is_under_dev("/dev/mapper") &&
	       !backing_is_under_dev("/devel"), "only /dev and its subdirectories are for devices");
}

static void test_risks(void)
{
	static const struct {
		const char *mount, *risk;
	} cases[] = {
		{ "ext4 /dev/sda1 rw,errors=remount-ro", NULL },
		{ "xfs /dev/nobarrier rw,attr2", NULL },
		{ "ext4 /dev/sda1 rw,barrier=1", NULL },
		{ "ext4 /dev/sda1 rw,nobarrier", no_barriers },
		{ "btrfs /dev/sda1 rw,nobarrier", no_flush },
		{ "f2fs /dev/sda1 rw,fsync_mode=nobarrier,acl", no_flush },
		{ "jfs /dev/sda1 rw", unproven },
		{ "ecryptfs /srv/private rw", unproven },
		{ "orangefs tcp://server/export rw", unproven },
		{ "tmpfs none rw", in_memory },
		{ "nfs4 server:/export rw,vers=4.2", remote },
		{ "fuse.sshfs host: rw", remote },
		{ "fuseblk /dev/sdb1 rw", remote },
		{ "btrfs /dev/sda1 rw", copy_on_write },
		{ "btrfs /dev/sda1 rw,nodatasum,nodatacow", no_checksums },
		{ "overlay overlay rw,upperdir=/,volatile", no_sync },
		{ "overlay overlay rw,upperdir=/,fsync=volatile", no_sync },
		{ "overlay overlay rw,upperdir=/outside/the/container", hidden },
	};
	char line[128];

	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		struct mount mount = { .line = line };

		snprintf(line, sizeof(line), "30 1 0:30 / /srv rw shared:1 - %s\n", cases[i].mount);
		tap_ok(parse_mount(&mount) && mount_risk(&mount, 0) == cases[i].risk,
		       cases[i].mount);
	}
}

/* The mount of a memfd is not in mountinfo, like the root of some chroots. */
static void test_unlisted_mount(void)
{
	int fd = memfd_create("journal", 0);

	capture();
	durability_warn("journal", fd, NULL);
	release();
	tap_ok(strstr(printed, "(unidentified) that is not known to keep"),
	       "a file system that cannot be identified causes a warning");
	close(fd);
}

int main(void)
{
	char directory[] = "/var/tmp/paxosctl-backing-XXXXXX";

	if (!mkdtemp(directory) || chdir(directory))
		return 1;
	test_new_files();
	test_existing_files();
	test_risks();
	test_unlisted_mount();
	tap_ok(!unlink("new") && !unlink("old") && !unlink("link") && !rmdir(directory),
	       "no other file was left behind");
	return tap_done();
}
