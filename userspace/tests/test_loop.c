// SPDX-License-Identifier: GPL-2.0
/* Attaching and finding loop devices.  The source is included, so that it sees a fake driver. */
#include <errno.h>
#include <fcntl.h>
#include <glob.h>
#include <linux/loop.h>
#include <linux/magic.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <sys/vfs.h>
#include <unistd.h>

#include "captured.h"
#include "cli/file.h"
#include "tap.h"

/* The driver has only loop7. */
static struct driver {
	int open_error;
	bool detached;
	struct stat attached;
	const char *shown;		/* its file according to sysfs; NULL: none */
	const char *cache;		/* queue/write_cache; NULL: it cannot be read */
	bool cache_fixed;
	long file_system;
	bool synced, dropped;		/* the file's page cache */
} driver;

static int cache_attribute;

static int fake_open(const char *path)
{
	if (!strcmp(path, "/sys/block/loop7/queue/write_cache"))
		return driver.cache_fixed ? -1 : dup(cache_attribute);
	errno = driver.open_error;
	return errno ? -1 : memfd_create("device", 0);
}

static int fake_ioctl(unsigned long request, void *value, ...)
{
	struct loop_info64 *info = value;

	if (request != LOOP_GET_STATUS64)
		return request == LOOP_CTL_GET_FREE ? 7 : 0;
	*info = (struct loop_info64) {
		.lo_device = driver.attached.st_dev, .lo_inode = driver.attached.st_ino,
	};
	return driver.detached ? -1 : 0;
}

static int fake_glob(glob_t *list)
{
	static char *path = "/sys/block/loop7/loop/backing_file";

	*list = (glob_t) { .gl_pathc = 1, .gl_pathv = &path };
	return 0;
}

bool file_read_line(const char *path, char *line, size_t size)
{
	const char *text = strstr(path, "write_cache") ? driver.cache : driver.shown;

	snprintf(line, size, "%s", text ?: "");
	return text;
}

static int fake_fadvise(int advice)
{
	driver.dropped = driver.synced && advice == POSIX_FADV_DONTNEED;
	return 0;
}

#define access(path, mode) 0
#define fdatasync(fd) ((void)(fd), driver.synced = true)
#define fstatfs(fd, system) ((system)->f_type = driver.file_system, 0)
#define glob(pattern, flags, handler, list) fake_glob(list)
#define globfree(list) ((void)(list))
#define ioctl(fd, request, ...) fake_ioctl(request, ##__VA_ARGS__, NULL)
#define open(path, flags) ((void)(flags), fake_open(path))
#define posix_fadvise(fd, start, length, advice) fake_fadvise(advice)
#include "../paxosctl/disk/loop.c"
#undef open

static void test_find(void)
{
	char device[LOOP_PATH_MAX];
	struct stat file;

	stat(".", &file);
	driver = (struct driver) { .attached = file };
	tap_ok(loop_find(&file, device) == 1 && !strcmp(device, "/dev/loop7"),
	       "the loop device of a file is found");
	driver.detached = true;
	tap_ok(!loop_find(&file, device), "unless it has just been detached");
	driver = (struct driver) { .attached = file, .shown = "." };
	driver.attached.st_ino++;
	tap_ok(!loop_find(&file, device), "another file of the same name does not count");
	driver.attached = file;
	driver.attached.st_dev++;
	tap_ok(!loop_find(&file, device), "nor does the same inode of another file system");
	driver.open_error = EACCES;
	tap_ok(loop_find(&file, device) == 1, "without access to the device, sysfs decides");
	driver.shown = "/proc";
	tap_ok(!loop_find(&file, device), "it may name another file");
	driver.shown = NULL;
	tap_ok(!loop_find(&file, device), "or none");
	driver = (struct driver) { .open_error = ENXIO, .shown = "." };
	tap_ok(!loop_find(&file, device), "a device that is being detached does not count");
}

static int attach(int file)
{
	int code, fd;

	capture();
	code = loop_attach("journal", file, &fd);
	release();
	if (!code)
		close(fd);
	return code;
}

static bool is_locked(int file)
{
	struct flock lock = { .l_type = F_WRLCK };

	return !fcntl(file, F_GETLK, &lock) && lock.l_type == F_RDLCK;
}

static void test_attach(void)
{
	int file = memfd_create("journal", 0);
	char written[32] = "";

	cache_attribute = memfd_create("write_cache", 0);
	driver = (struct driver) { .cache = "write back", .cache_fixed = true };
	tap_ok(!attach(file), "a device that passes flushes on is used as it is");
	tap_ok(driver.dropped, "the file's page cache is written and dropped");
	tap_ok(!is_locked(file), "most file systems need no lock against defragmentation");
	driver.file_system = EXT4_SUPER_MAGIC;
	tap_ok(!attach(file) && is_locked(file), "ext4 does");
	driver.cache = NULL;
	tap_ok(!attach(file), "sysfs is not required");
	driver.cache = "write through";
	tap_ok(attach(file) == EXIT_REFUSED && strstr(printed, "loop7 would not pass flushes on"),
	       "a device that drops flushes is refused");
	driver.cache_fixed = false;
	tap_ok(!attach(file) && pread(cache_attribute, written, sizeof(written) - 1, 0) > 0 &&
	       !strcmp(written, "write back"), "unless its setting can be changed");
}

int main(void)
{
	test_find();
	test_attach();
	return tap_done();
}
