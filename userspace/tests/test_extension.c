// SPDX-License-Identifier: GPL-2.0
/* Where resize writes the space that a journal gains, and what it gives back. */
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/random.h>

#include "../paxosctl/disk/extension.c"

#include "captured.h"
#include "tap.h"

#define MIB (1 << 20)

static struct loop_backing loop;
static bool is_loop, is_copy_on_write;
static enum { FILES, DEVICES, ONE_DEVICE } shown_as;
static uint64_t available;
static int direct;

int fstat(int fd, struct stat *status)
{
	int result = fstatat(fd, "", status, AT_EMPTY_PATH);

	if (!result && shown_as != FILES) {
		status->st_mode = S_IFBLK;
		status->st_rdev = shown_as == ONE_DEVICE ? 1 : status->st_ino;
	}
	return result;
}

/* Fails if nothing is available. */
int fstatvfs(int, struct statvfs *space)
{
	*space = (struct statvfs) { .f_frsize = 4096, .f_bavail = available / 4096 };
	return available ? 0 : -1;
}

bool durability_is_copy_on_write(int)
{
	return is_copy_on_write;
}

void device_try_direct_io(int fd)
{
	direct = fd;
}

bool loop_examine(int, int, struct loop_backing *backing)
{
	*backing = loop;
	return is_loop;
}

/* The descriptor that takes the writes for a block device, which is open as 100. */
static int written(bool attached, struct loop_backing backing)
{
	struct extension extension = { .journal = 100, .fd = 100 };

	is_loop = attached;
	loop = backing;
	bypass_loop_device(&extension);
	return extension.in_file == (extension.fd != 100) ? extension.fd : -1;
}

static void test_loop_devices(void)
{
	tap_ok(written(false, (struct loop_backing) { .file = -1 }) == 100,
	       "a disk is written itself");
	tap_ok(written(true, (struct loop_backing) { .file = 101 }) == 101,
	       "a loop device's file takes its writes");
	tap_ok(written(true, (struct loop_backing) { .file = 0 }) == 0, "even as descriptor 0");
	tap_ok(written(true, (struct loop_backing) { .file = -1 }) == 100,
	       "unless it cannot be opened");
	tap_ok(written(true, (struct loop_backing) { .file = 101, .has_offset = true }) == 100,
	       "or the device has an offset");
}

/* Does a file of 4 MiB, of which 1 MiB is needed, end with this @size and these bytes @used? */
static bool releases(uint64_t length, uint64_t min_length, off_t size, off_t used)
{
	struct extension extension = { .fd = memfd_create("journal", 0), .length = length };
	struct stat status;

	if (fallocate(extension.fd, 0, 0, 4 * MIB))
		return false;
	extension_release(&extension, MIB, min_length);
	return !fstat(extension.fd, &status) && !close(extension.fd) && status.st_size == size &&
	       status.st_blocks * 512 == used;
}

static void test_release(void)
{
	tap_ok(releases(MIB, 0, MIB, MIB), "a file is shortened to the needed size");
	tap_ok(releases(MIB, 2 * MIB, 2 * MIB, MIB), "a longer minimum ends in a hole");
	tap_ok(releases(0, 0, 4 * MIB, 4 * MIB), "the file of a loop device is left alone");
}

static void test_failed_release(void)
{
	struct extension extension = {
		.path = "journal", .fd = memfd_create("journal", MFD_ALLOW_SEALING), .length = MIB,
	};

	if (ftruncate(extension.fd, 2 * MIB) || fcntl(extension.fd, F_ADD_SEALS, F_SEAL_SHRINK))
		abort();
	capture();
	extension_release(&extension, MIB, 0);
	release();
	tap_ok(strstr(printed, "cannot shorten journal"), "a failed truncation causes a warning");
	close(extension.fd);
}

struct journal {
	int fd;
	char path[32];
	struct paxos_super super;
};

/* The lock is named after @disk, which must therefore differ from that of any concurrent run. */
static struct journal new_journal(const uint8_t *disk)
{
	struct layout layout = {
		.device_size = PAXOS_DEVICE_MIN, .ring_size = PAXOS_RING_MIN, .cluster = { 1 },
		.node = 1, .voters = 1, .voter = { 1 },
	};
	struct journal journal = { .fd = memfd_create("journal", 0) };

	if (disk)
		memcpy(layout.disk, disk, sizeof(layout.disk));
	else if (getrandom(layout.disk, sizeof(layout.disk), 0) < 0)
		abort();
	if (ftruncate(journal.fd, layout.device_size) || super_write(journal.fd, &layout) ||
	    !super_read(journal.fd, layout.device_size, &journal.super))
		abort();
	snprintf(journal.path, sizeof(journal.path), "/proc/self/fd/%d", journal.fd);
	return journal;
}

static bool is_open(int fd)
{
	return fcntl(fd, F_GETFD) >= 0;
}

static bool is_closed(const struct extension *extension)
{
	return !is_open(extension->fd) && !is_open(extension->journal) && !is_open(extension->lock);
}

/* @problem NULL: it succeeds. */
static bool opens(struct extension *extension, const struct journal *journal, const char *problem)
{
	int code;

	capture();
	code = extension_open(extension, journal->path, &journal->super);
	release();
	return problem ? code == EXIT_REFUSED && strstr(printed, problem) : !code;
}

static void test_open(void)
{
	struct journal journal = new_journal(NULL), other = new_journal(NULL), stale = journal;
	struct extension first, second;

	tap_ok(opens(&first, &journal, NULL) && first.in_file && first.fd == first.journal &&
	       first.length == PAXOS_DEVICE_MIN && direct == first.fd,
	       "a file is written directly");
	tap_ok(opens(&second, &journal, "another paxosctl is resizing it") && is_closed(&second),
	       "a second resize of the same disk is refused");
	tap_ok(opens(&second, &other, NULL), "that of another disk is not");
	extension_close(&second);
	extension_close(&first);
	tap_ok(is_closed(&first), "closing releases the journal and the lock");
	stale.super.ring_size ^= 4096;
	tap_ok(opens(&first, &stale, "resized meanwhile") && is_closed(&first),
	       "a journal that has changed since it was read is refused");
	shown_as = DEVICES;
	is_loop = true;
	loop = (struct loop_backing) { .file = dup(journal.fd) };
	tap_ok(opens(&first, &journal, NULL) && first.in_file && first.fd == loop.file &&
	       !first.length && direct == first.fd, "a loop device is opened along with its file");
	extension_close(&first);
	tap_ok(is_closed(&first), "and both are closed");
	/* The lock would reuse a low descriptor. */
	loop = (struct loop_backing) { .file = fcntl(journal.fd, F_DUPFD, 50), .has_offset = true };
	tap_ok(opens(&first, &journal, NULL) && !first.in_file && !is_open(loop.file),
	       "a file that is not used is closed at once");
	extension_close(&first);
	shown_as = FILES;
	strcpy(journal.path, "/proc/self/fd/absent");
	tap_ok(opens(&first, &journal, "cannot open"), "a missing journal is refused");
}

static bool is_current(const struct extension *extension, int fd, const struct paxos_super *super)
{
	int code;

	capture();
	code = extension_check(extension, fd, super);
	release();
	return !code;
}

static bool is_stale(const struct extension *extension, int fd, const struct paxos_super *super)
{
	return !is_current(extension, fd, super) && strstr(printed, "was replaced or resized");
}

static void test_check(void)
{
	struct journal journal = new_journal(NULL), copy = new_journal(journal.super.disk);
	struct extension extension = { .path = "journal", .journal = journal.fd, .fd = journal.fd };
	struct paxos_super super = journal.super;
	int again = dup(journal.fd);

	tap_ok(is_current(&extension, again, &super), "a file may be opened a second time");
	tap_ok(is_stale(&extension, copy.fd, &super), "a copy of it is refused");
	shown_as = DEVICES;
	tap_ok(is_stale(&extension, copy.fd, &super), "so is a copy of a device");
	shown_as = ONE_DEVICE;
	tap_ok(is_current(&extension, copy.fd, &super), "but a device may have several names");
	shown_as = FILES;
	super.disk[15] ^= 1;
	tap_ok(is_stale(&extension, again, &super), "a reformatted journal is refused");
	super = journal.super;
	super.device_size ^= 4096;
	tap_ok(is_stale(&extension, again, &super), "so is one whose device has grown");
	tap_ok(!ftruncate(again, 0) && is_stale(&extension, again, &journal.super),
	       "and one that was erased");
}

/* Can a file of 1 MiB grow to 3 MiB, if its file system has @bytes available? */
static bool grows(uint64_t bytes)
{
	struct extension extension = { .path = "journal", .fd = memfd_create("journal", 0) };
	off_t size;
	int code;

	if (fallocate(extension.fd, 0, 0, MIB))
		abort();
	available = bytes;
	capture();
	code = extension_allocate(&extension, MIB, 3 * MIB);
	release();
	size = lseek(extension.fd, 0, SEEK_END);
	close(extension.fd);
	if (size != (code ? MIB : 3 * MIB))
		abort();
	return !code;
}

static void test_headroom(void)
{
	tap_ok(grows(2 * MIB), "a journal may fill an ordinary file system");
	is_copy_on_write = true;
	tap_ok(grows(3 * MIB), "with copy-on-write, it leaves as much as its old size");
	tap_ok(!grows(3 * MIB - 4096) && strstr(printed, "3 MiB for journal and leave the 1 MiB"),
	       "one block less is refused");
	tap_ok(grows(0), "unknown free space is no reason to refuse");
}

int main(void)
{
	test_loop_devices();
	test_release();
	test_failed_release();
	test_open();
	test_check();
	test_headroom();
	return tap_done();
}
