// SPDX-License-Identifier: GPL-2.0
/*
 * Preloaded into a server, to give it a host of its own: the file BOOT_ID has the boot id, and the
 * monotonic clock began when the real one showed BOOT_S seconds.
 */
#define _GNU_SOURCE
#undef _FORTIFY_SOURCE
#include <dlfcn.h>
#include <fcntl.h>
#include <stdarg.h>
#include <stdlib.h>
#include <string.h>
#include <sys/syscall.h>
#include <sys/timerfd.h>
#include <unistd.h>

static int (*next_gettime)(clockid_t clock, struct timespec *now);
static char *boot_id;
static long boot_s;

__attribute__((constructor)) static void boot(void)
{
	next_gettime = dlsym(RTLD_NEXT, "clock_gettime");
	boot_id = strdup(getenv("BOOT_ID"));
	boot_s = atol(getenv("BOOT_S"));
}

int open(const char *path, int flags, ...)
{
	va_list arguments;
	mode_t mode;

	va_start(arguments, flags);
	mode = flags & O_CREAT || (flags & O_TMPFILE) == O_TMPFILE ? va_arg(arguments, mode_t) : 0;
	va_end(arguments);
	if (!strcmp(path, "/proc/sys/kernel/random/boot_id"))
		path = boot_id;
	return openat(AT_FDCWD, path, flags, mode);
}

int open64(const char *path, int flags, ...) __attribute__((alias("open")));

/* The allocator calls this before the constructor has run. */
int clock_gettime(clockid_t clock, struct timespec *now)
{
	int error = next_gettime ? next_gettime(clock, now) :
				   syscall(SYS_clock_gettime, clock, now);

	if (clock == CLOCK_MONOTONIC)
		now->tv_sec -= boot_s;
	return error;
}

int timerfd_settime(int fd, int flags, const struct itimerspec *wanted, struct itimerspec *old)
{
	struct itimerspec time = *wanted;

	if (flags & TFD_TIMER_ABSTIME && (time.it_value.tv_sec || time.it_value.tv_nsec))
		time.it_value.tv_sec += boot_s;
	return syscall(SYS_timerfd_settime, fd, flags, &time, old);
}

/* Valkey 9.1 binds a module directly to the C library, which would bypass the functions above. */
void *dlopen(const char *path, int flags)
{
	void *(*real)(const char *path, int flags) = dlsym(RTLD_NEXT, "dlopen");

	return real(path, flags & ~RTLD_DEEPBIND);
}
