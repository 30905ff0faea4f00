// SPDX-License-Identifier: GPL-2.0
/* Which places are refused for a journal.  Empty files stand in for the block devices. */
#include <errno.h>
#include <fcntl.h>
#include <linux/fs.h>
#include <linux/loop.h>
#include <malloc.h>
#include <stdarg.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/sysmacros.h>
#include <unistd.h>

#include "captured.h"
#include "cli/output.h"
#include "disk/backing.h"
#include "disk/device.h"
#include "disk/dormant.h"
#include "disk/durability.h"
#include "disk/loop.h"
#include "disk/signature.h"
#include "disk/stack.h"
#include "tap.h"

#define COUNT(array) (sizeof(array) / sizeof((array)[0]))
#define MAJOR 240
#define VOLATILE "is stored on zram or in a temporary file"
#define HIDDEN "whose file cannot be opened here"
#define PARTIAL "for only a part of its file"
#define DELETED "whose file was deleted"

/* The first is on the mount under test, the second on ext4, and the others on tmpfs. */
static const char *const files[] = { "journal", "on-disk", "in-memory", "named (deleted)" };

static const struct device {
	const char *name;
	const char *whole;		/* of a partition */
	const char *below;		/* of a mapped device */
	const char *shown;		/* the file of a loop device, according to sysfs */
	const char *attached;		/* its real file or device, if that is another */
	unsigned int offset;
	bool no_node;			/* /dev lacks it */
	bool detached;			/* since sysfs was read */
} devices[] = {
	{ .name = "disk" },
	{ .name = "zram" },
	{ .name = "zram-part", .whole = "zram" },
	{ .name = "lvm-disk", .below = "disk" },
	{ .name = "lvm-zram", .below = "zram" },
	{ .name = "loop", .shown = "on-disk" },
	{ .name = "loop-part", .whole = "loop" },
	{ .name = "loop-offset", .shown = "on-disk", .offset = 4096 },
	{ .name = "loop-memory", .shown = "in-memory" },
	{ .name = "loop-deleted", .shown = "gone (deleted)" },
	{ .name = "loop-named", .shown = "named (deleted)" },
	{ .name = "loop-hidden", .shown = "elsewhere" },
	{ .name = "loop-spaced", .shown = "some where" },
	{ .name = "loop-shadowed", .shown = "on-disk", .attached = "journal" },
	{ .name = "loop-disk", .shown = "disk", .attached = "disk" },
	{ .name = "loop-zram", .shown = "zram", .attached = "zram" },
	{ .name = "loop-no-node", .shown = "in-memory", .no_node = true },
	{ .name = "loop-detached", .shown = "in-memory", .detached = true },
	{ .name = "lvm-loop", .below = "loop", .attached = "on-disk" },
};

static const char *mounted = "ext4 disk rw";
static dev_t mounted_device;
static int file_flags, prepared;

static dev_t number_of(const char *name)
{
	for (size_t i = 0; name && i < COUNT(devices); i++)
		if (!strcmp(devices[i].name, name))
			return makedev(MAJOR, i);
	return 0;
}

static const struct device *device_at(dev_t number)
{
	static const struct device none = { .name = "" };

	return major(number) == MAJOR ? &devices[minor(number)] : &none;
}

static bool is_file(const struct stat *status, const char *name)
{
	struct stat other;

	return !fstatat(AT_FDCWD, name, &other, 0) && status->st_dev == other.st_dev &&
	       status->st_ino == other.st_ino;
}

static int disguise(int result, struct stat *status)
{
	for (size_t i = 0; !result && i < COUNT(devices); i++) {
		if (!is_file(status, devices[i].name))
			continue;
		status->st_mode = S_IFBLK | 0600;
		status->st_rdev = makedev(MAJOR, i);
	}
	return result;
}

int stat(const char *path, struct stat *status)
{
	return disguise(fstatat(AT_FDCWD, path, status, 0), status);
}

int fstat(int fd, struct stat *status)
{
	return disguise(fstatat(fd, "", status, AT_EMPTY_PATH), status);
}

/* Serves mountinfo and fdinfo.  The id of a mount is the index in @files. */
FILE *fopen(const char *path, const char *)
{
	FILE *file = must(fmemopen(NULL, 512, "w+"));
	struct stat status;
	int fd, id = 0;

	if (sscanf(path, "/proc/self/fdinfo/%d", &fd) != 1) {
		fprintf(file, "0 9 %u:%u / /srv rw - %s\n1 9 0:31 / / rw - ext4 disk rw\n"
			"2 9 0:32 / /tmp rw - tmpfs none rw\n3 9 0:33 / /run rw - tmpfs none rw\n",
			major(mounted_device), minor(mounted_device), mounted);
	} else if (!fstat(fd, &status)) {
		for (size_t i = 0; i < COUNT(files); i++)
			id = is_file(&status, files[i]) ? (int)i : id;
		fprintf(file, "pos:\t0\nmnt_id:\t%d\n", id);
	}
	rewind(file);
	return file;
}

/* A partition and a mapped device both pass this request on to the loop device. */
static int get_loop_status(const struct device *device, struct loop_info64 *info)
{
	struct stat file = { 0 };

	if (device->whole)
		device = device_at(number_of(device->whole));
	if (device->detached || !(device->attached ?: device->shown))
		return -1;
	stat(device->attached ?: device->shown, &file);
	*info = (struct loop_info64) {
		.lo_device = file.st_dev, .lo_inode = file.st_ino, .lo_rdevice = file.st_rdev,
		.lo_offset = device->offset,
	};
	return 0;
}

/* C libraries disagree about the type of the request. */
int fake_ioctl(int fd, unsigned int request, ...) __asm__("ioctl");

int fake_ioctl(int fd, unsigned int request, ...)
{
	struct stat status;
	va_list list;
	void *value;

	va_start(list, request);
	value = va_arg(list, void *);
	va_end(list);
	errno = ENOTTY;
	if (request == LOOP_GET_STATUS64)
		return fstat(fd, &status) ?: get_loop_status(device_at(status.st_rdev), value);
	if (request == FS_IOC_GETFLAGS)
		*(int *)value = file_flags;
	else if (request == BLKSSZGET)
		*(int *)value = 512;
	else if (request == BLKGETSIZE64)
		*(uint64_t *)value = 64 << 20;
	else
		return -1;
	return 0;
}

bool stack_attribute(dev_t device, const char *, char *value, size_t size)
{
	snprintf(value, size, "%s", device_at(device)->shown ?: "");
	return *value;
}

dev_t stack_whole_disk(dev_t device)
{
	return number_of(device_at(device)->whole) ?: device;
}

bool stack_is_zram(dev_t disk)
{
	return disk == number_of("zram");
}

int stack_open(dev_t disk)
{
	return device_at(disk)->no_node ? -1 : open(device_at(disk)->name, O_RDONLY);
}

bool stack_all_below(dev_t disk, bool (*test)(dev_t device))
{
	return device_at(disk)->below && test(number_of(device_at(disk)->below));
}

int backing_check_alias(const char *, dev_t)
{
	return EXIT_DONE;
}

int signature_find_foreign(int, char found[SIGNATURE_TEXT_MAX])
{
	found[0] = '\0';
	return 0;
}

int dormant_settle(const char *, int, uint64_t)
{
	return EXIT_DONE;
}

void loop_prepare_file(int file)
{
	prepared = file;
}

static uint64_t open_descriptors(void)
{
	uint64_t mask = 0;

	for (int fd = 0; fd < 64; fd++)
		mask |= (uint64_t)(fcntl(fd, F_GETFD) >= 0) << fd;
	return mask;
}

/* @text NULL: nothing. */
static bool was_printed(const char *text)
{
	if (text ? !!strstr(printed, text) : !printed[0])
		return true;
	printf("# printed: %s\n", printed);
	return false;
}

/* @risk NULL: @path is accepted. */
static bool is_judged(const char *path, const char *risk)
{
	uint64_t before = open_descriptors();
	int code;

	capture();
	code = durability_require(path, "use a disk");
	release();
	return was_printed(risk) && code == (risk ? EXIT_REFUSED : EXIT_DONE) &&
	       (!risk || was_printed("; use a disk")) && open_descriptors() == before;
}

/* Each case runs with and without standard input, since 0 is a valid descriptor too. */
static bool is_always_judged(const char *path, const char *risk)
{
	bool right = is_judged(path, risk);

	close(STDIN_FILENO);
	right &= is_judged(path, risk);
	return open("journal", O_RDONLY) == STDIN_FILENO && right;
}

static void test_mounts(void)
{
	static const struct {
		const char *name, *device, *mount, *risk;
	} cases[] = {
		{ "a file on a disk is accepted", "disk", "ext4 disk rw", NULL },
		{ "so is one that only deserves a warning", NULL, "nfs4 host:/ rw", NULL },
		{ "tmpfs is refused", NULL, "tmpfs none rw", "(tmpfs) that keeps files in memory" },
		{ "so is a volatile overlay", NULL, "overlay none rw,volatile", "ignores fsync" },
		{ "so is zram", "zram", "ext4 zram rw", VOLATILE },
		{ "and a partition of it", "zram-part", "ext4 none rw", VOLATILE },
		{ "and a volume on it", "lvm-zram", "ext4 none rw", VOLATILE },
		{ "a volume on a disk is accepted", "lvm-disk", "ext4 none rw", NULL },
		{ "Btrfs is judged by its source", NULL, "btrfs zr\\141m rw", VOLATILE },
		{ "other types are not", "disk", "ext4 zram rw", NULL },
		{ "nor is Btrfs if its source is absent", "zram", "btrfs absent rw", VOLATILE },
		{ "an incomplete line of mountinfo is ignored", "zram", "btrfs", NULL },
		{ "an image on a disk is accepted", "loop", "ext4 none rw", NULL },
		{ "so is a volume in such an image", "lvm-loop", "ext4 none rw", NULL },
		{ "an image in memory is refused", "loop-memory", "ext4 none rw", VOLATILE },
		{ "so is a deleted image", "loop-deleted", "ext4 none rw", VOLATILE },
		{ "and a loop device on zram", "loop-zram", "ext4 none rw", VOLATILE },
		{ "a loop device on a disk is accepted", "loop-disk", "ext4 none rw", NULL },
		{ "so is an image that cannot be opened", "loop-hidden", "ext4 none rw", NULL },
		{ "and a loop device that cannot", "loop-no-node", "ext4 none rw", NULL },
		{ "and one that has just been detached", "loop-detached", "ext4 none rw", NULL },
	};

	for (size_t i = 0; i < COUNT(cases); i++) {
		mounted = cases[i].mount;
		mounted_device = number_of(cases[i].device);
		tap_ok(is_always_judged("journal", cases[i].risk), cases[i].name);
	}
	mounted_device = 0;
}

/* The allocator counts its cached blocks as used, so only growth over many calls is a leak. */
static void test_memory(void)
{
	const size_t rounds = 64;
	size_t before = 0;
	bool right = true;

	mounted = "ext4 none rw";
	mounted_device = number_of("loop");
	for (size_t i = 0; i < 2 * rounds; i++) {
		if (i == rounds)
			before = mallinfo2().uordblks;
		right &= is_judged("journal", NULL) && is_judged("loop", NULL);
	}
	tap_ok(right && mallinfo2().uordblks < before + rounds * 16, "a check keeps no memory");
	mounted_device = 0;
}

static void test_paths(void)
{
	mounted = "tmpfs none rw";
	tap_ok(is_judged("new", "in memory"), "a new file is judged by its directory");
	tap_ok(is_judged("aa/b/c/new", "in memory"), "or by the nearest one that exists");
	tap_ok(!mkdir("sub", 0700) && !symlink("../on-disk", "sub/link") &&
	       is_judged("sub/link", NULL) && is_judged("sub/link/new", NULL) &&
	       !unlink("sub/link") && !rmdir("sub"), "a link is judged by its target");
	tap_ok(is_judged("/dev/paxos-absent/disk", NULL), "an absent device is left to the caller");
	tap_ok(is_judged(".", NULL), "so is a directory");
	mounted = "ext4 disk rw";
	tap_ok(is_judged("/tmp/paxos-absent.img", "below /tmp") && !symlink("/tmp", "link") &&
	       is_judged("link/paxos-absent/kv.img", "below /tmp") && !unlink("link"),
	       "/tmp is refused even on ext4, and through a link");
	tap_ok(is_judged("/paxos-absent.img", NULL), "other directories are not");
}

/* Does a start on the device @name warn of @risk, and give the module @wanted, or no file? */
static bool starts(const char *name, const char *risk, const char *wanted)
{
	uint64_t before;
	struct stat status;
	int file, fd = open(name, O_RDONLY);
	bool right;

	close(STDIN_FILENO);
	before = open_descriptors();
	capture();
	file = durability_open_loop_file(name, fd);
	release();
	right = wanted ? !fstat(file, &status) && is_file(&status, wanted) &&
			 (fcntl(file, F_GETFL) & O_ACCMODE) == O_RDWR && !close(file) : file == -1;
	right &= was_printed(risk) && open_descriptors() == before;
	close(fd);
	return open("journal", O_RDONLY) == STDIN_FILENO && right;
}

static void test_devices(void)
{
	static const struct {
		const char *name, *device, *risk, *file;
	} cases[] = {
		{ "a disk is accepted", "disk", NULL, NULL },
		{ "zram is refused, but a start only warns", "zram", VOLATILE, NULL },
		{ "the module writes the file of a loop device", "loop", NULL, "on-disk" },
		{ "a volume on a loop is refused", "lvm-loop", "is a volume on a loop", NULL },
		{ "a loop device with an offset is refused", "loop-offset", PARTIAL, NULL },
		{ "so is a partition of a loop device", "loop-part", PARTIAL, NULL },
		{ "and one whose file was deleted", "loop-deleted", DELETED, NULL },
		{ "and one whose file is in another namespace", "loop-hidden", HIDDEN, NULL },
		{ "a space in its name does not mean deletion", "loop-spaced", HIDDEN, NULL },
		{ "another file of the same name is not used", "loop-shadowed", HIDDEN, NULL },
		{ "a loop device on a disk is written itself", "loop-disk", NULL, NULL },
		{ "a loop device on zram is refused", "loop-zram", VOLATILE, NULL },
	};
	struct loop_backing backing;
	int fd = open("loop-named", O_RDONLY);

	for (size_t i = 0; i < COUNT(cases); i++)
		tap_ok(is_always_judged(cases[i].device, cases[i].risk) &&
		       starts(cases[i].device, cases[i].risk, cases[i].file), cases[i].name);
	tap_ok(is_judged("loop-memory", "loop-memory is on a file system (tmpfs)"),
	       "the file of a loop device is judged like any other");
	tap_ok(loop_examine(fd, O_RDONLY, &backing) && !backing.deleted && !close(backing.file),
	       "an existing file may have a name that ends in (deleted)");
	close(fd);
}

static void test_copy_on_write(void)
{
	int fd = open("journal", O_RDONLY);

	tap_ok(!durability_is_copy_on_write(fd), "ext4 overwrites in place");
	mounted = "btrfs disk rw,nodatasum";
	tap_ok(durability_is_copy_on_write(fd), "Btrfs does not, even without checksums");
	mounted = "btrfs disk rw";
	tap_ok(durability_is_copy_on_write(fd), "nor with them");
	file_flags = FS_NOCOW_FL;
	capture();
	durability_warn("journal", fd, NULL);
	release();
	tap_ok(was_printed("journal has no checksums (chattr +C)"), "chattr +C causes a warning");
	close(fd);
}

static void test_start(void)
{
	int code, fd = -1, file = -1;

	capture();
	code = device_open_block("loop-memory", &fd, &file);
	release();
	tap_ok(!code && was_printed("loop-memory is on a file system (tmpfs)"),
	       "a start warns about the file of a loop device");
	tap_ok(prepared == file && !close(file) && !close(fd), "and prepares that file");
}

int main(void)
{
	char directory[] = "/var/tmp/paxosctl-durability-XXXXXX";

	if (!mkdtemp(directory) || chdir(directory))
		return 1;
	for (size_t i = 0; i < COUNT(files); i++)
		close(creat(files[i], 0600));
	for (size_t i = 0; i < COUNT(devices); i++)
		close(creat(devices[i].name, 0600));
	dup2(open("journal", O_RDONLY), STDIN_FILENO);
	test_mounts();
	test_memory();
	test_paths();
	test_devices();
	test_copy_on_write();
	test_start();
	for (size_t i = 0; i < COUNT(files); i++)
		unlink(files[i]);
	for (size_t i = 0; i < COUNT(devices); i++)
		unlink(devices[i].name);
	tap_ok(!rmdir(directory), "the checks create no file");
	return tap_done();
}
