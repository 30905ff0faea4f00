// SPDX-License-Identifier: GPL-2.0
#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <malloc.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/eventfd.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <sys/timerfd.h>
#include <unistd.h>

#include "system.h"

struct process *process;

bool system_alive(void)
{
	if (process->fuse && !--process->fuse)
		process->dead = true;
	process->injected |= process->dead;
	return !process->dead;
}

static bool inject(unsigned int odds, int error, const char *call)
{
	if (!chance(odds))
		return false;
	trace("%s: %s fails", strrchr(process->disk.path, '/') + 1, call);
	process->injected = true;
	errno = error;
	return true;
}

static bool file_fails(int error, const char *call)
{
	if (system_alive())
		return inject(process->fail_files, error, call);
	errno = EIO;
	return true;
}

void *system_realloc(void *old, size_t size)
{
	size_t before = old ? malloc_usable_size(old) : 0;
	void *memory = inject(process->fail_memory, ENOMEM, "malloc") ? NULL : realloc(old, size);

	if (memory)
		process->memory += malloc_usable_size(memory) - before;
	process->peak_memory = larger(process->peak_memory, process->memory);
	return memory;
}

void *system_malloc(size_t size)
{
	return system_realloc(NULL, size);
}

void *system_calloc(size_t count, size_t size)
{
	void *memory;

	require(!__builtin_mul_overflow(count, size, &size));
	memory = system_malloc(size);
	return memory ? memset(memory, 0, size) : NULL;
}

char *system_strdup(const char *text)
{
	char *copy = system_malloc(strlen(text) + 1);

	return copy ? strcpy(copy, text) : NULL;
}

void system_free(void *memory)
{
	if (memory)
		process->memory -= malloc_usable_size(memory);
	free(memory);
}

static int opened(int fd)
{
	if (fd >= 0) {
		require(fcntl(fd, F_GETFD) & FD_CLOEXEC);
		process->descriptors++;
	}
	return fd;
}

/* The mode is always 0600. */
int system_openat(int directory, const char *name, int flags, ...)
{
	return file_fails(EMFILE, "open") ? -1 : opened(openat(directory, name, flags, 0600));
}

int system_open(const char *path, int flags, ...)
{
	return system_openat(AT_FDCWD, path, flags);
}

int system_fcntl(int fd, int command, long argument)
{
	if (command != F_DUPFD_CLOEXEC)
		return fcntl(fd, command, argument);
	return file_fails(EMFILE, "dup") ? -1 : opened(fcntl(fd, command, argument));
}

int system_close(int fd)
{
	if (fd == process->timer) {
		process->timer = 0;
		process->timer_us = 0;
	}
	process->descriptors--;
	require(!close(fd));
	return 0;
}

DIR *system_fdopendir(int fd)
{
	return inject(process->fail_memory, ENOMEM, "fdopendir") ? NULL : fdopendir(fd);
}

int system_closedir(DIR *directory)
{
	process->descriptors--;
	return closedir(directory);
}

int system_mkdir(const char *path, mode_t mode)
{
	return file_fails(ENOSPC, "mkdir") ? -1 : mkdir(path, mode);
}

int system_renameat(int from_directory, const char *from, int to_directory, const char *to)
{
	trace("%s: rename %s to %s", strrchr(process->disk.path, '/') + 1, from, to);
	return file_fails(ENOSPC, "rename") ? -1 : renameat(from_directory, from, to_directory, to);
}

int system_unlinkat(int directory, const char *name, int flags)
{
	return file_fails(EIO, "unlink") ? -1 : unlinkat(directory, name, flags);
}

/* A failed read does not make the data unreadable for good, so it is not EIO. */
ssize_t system_pread(int fd, void *data, size_t size, off_t offset)
{
	if (inject(process->fail_files, chance(500) ? EINTR : ENOMEM, "pread"))
		return -1;
	if (size && chance(process->fail_files))
		size = between(1, size);
	time_us += process->read_us;
	return pread(fd, data, size, offset);
}

size_t system_fitting(int fd, size_t size, off_t offset)
{
	struct stat status;
	uint64_t limit;

	if (!process->disk.capacity)
		return size;
	require(!fstat(fd, &status));
	limit = status.st_size + disk_free(&process->disk);
	if (offset + size <= limit)
		return size;
	trace("%s: the disk is full", strrchr(process->disk.path, '/') + 1);
	process->injected = true;
	process->overflows++;
	errno = process->disk.quota ? EDQUOT : ENOSPC;
	return limit - smaller(limit, offset);
}

int system_fstatvfs(int fd, struct statvfs *status)
{
	const struct disk *disk = &process->disk;

	*status = (struct statvfs) {
		.f_frsize = 1,
		.f_blocks = disk->quota ? 0 : disk->capacity,
		.f_bfree = disk_free(disk),
		.f_bavail = disk_free(disk),
	};
	return 0;
}

int system_ftruncate(int fd, off_t size)
{
	return file_fails(EIO, "ftruncate") ? -1 : ftruncate(fd, size);
}

ssize_t system_pwrite(int fd, const void *data, size_t size, off_t offset)
{
	if (file_fails(chance(300) ? EINTR : ENOSPC, "pwrite"))
		return -1;
	size = system_fitting(fd, size, offset);
	if (!size)
		return -1;
	if (size && chance(process->fail_files))
		size = between(1, size);
	process->written += size;
	return pwrite(fd, data, size, offset);
}

int system_fsync(int fd)
{
	if (file_fails(EIO, "fsync"))
		return -1;
	disk_synced(&process->disk, fd);
	return 0;
}

int system_fdatasync(int fd)
{
	return system_fsync(fd);
}

int system_syncfs(int directory)
{
	if (file_fails(EIO, "syncfs"))
		return -1;
	process->disk.linked = true;
	return 0;
}

int system_sync_file_range(int fd, off_t offset, off_t size, unsigned int flags)
{
	return 0;
}

int system_epoll_create1(int flags)
{
	return opened(epoll_create1(flags));
}

int system_timerfd_create(int clock, int flags)
{
	require(clock == CLOCK_MONOTONIC && !process->timer);
	process->timer = opened(eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK));
	return process->timer;
}

int system_timerfd_settime(int fd, int flags, const struct itimerspec *time, struct itimerspec *old)
{
	eventfd_t count;

	require(fd == process->timer && flags == TFD_TIMER_ABSTIME);
	if (!process->timer_us)
		eventfd_read(fd, &count);
	process->timer_us = time->it_value.tv_sec * SECOND + time->it_value.tv_nsec / 1000;
	return 0;
}

void system_run_timer(void)
{
	if (!process->timer_us || time_us < process->timer_us)
		return;
	process->timer_us = 0;
	eventfd_write(process->timer, 1);
}

ssize_t system_getrandom(void *data, size_t size, unsigned int flags)
{
	for (size_t i = 0; i < size; i++)
		((unsigned char *)data)[i] = random_u64();
	return size;
}

int system_clock_gettime(clockid_t clock, struct timespec *now)
{
	uint64_t us = time_us + (clock == CLOCK_REALTIME && process ? process->ahead_us : 0);

	*now = (struct timespec) { us / SECOND, us % SECOND * 1000 };
	return 0;
}
