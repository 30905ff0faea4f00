// SPDX-License-Identifier: GPL-2.0
/*
 * Preloaded into a server: its wall clock is wrong by WRONG_S seconds, and an hour earlier while
 * its directory has the file "set-back".  Snapshots are written slowly, so that the times that they
 * contain differ if they are not taken together.
 *
 * The kernel's timeouts still follow the true clock.  If WRONG_S is negative, turn jemalloc's
 * background thread off, because it would never sleep.
 */
#define _GNU_SOURCE
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <time.h>
#include <unistd.h>

int clock_gettime(clockid_t clock, struct timespec *now)
{
	const char *wrong = getenv("WRONG_S");
	int before = errno, error = syscall(SYS_clock_gettime, clock, now);

	if (clock == CLOCK_REALTIME && wrong)
		now->tv_sec += atol(wrong) - (faccessat(AT_FDCWD, "set-back", F_OK, 0) ? 0 : 3600);
	errno = before;
	return error;
}

int gettimeofday(struct timeval *now, void *zone)
{
	struct timespec precise;
	int error = clock_gettime(CLOCK_REALTIME, &precise);

	(void)zone;
	now->tv_sec = precise.tv_sec;
	now->tv_usec = precise.tv_nsec / 1000;
	return error;
}

time_t time(time_t *now)
{
	struct timespec precise;

	clock_gettime(CLOCK_REALTIME, &precise);
	if (now)
		*now = precise.tv_sec;
	return precise.tv_sec;
}

size_t fwrite(const void *data, size_t size, size_t count, FILE *file)
{
	size_t written;

	usleep(2000);
	flockfile(file);
	written = fwrite_unlocked(data, size, count, file);
	funlockfile(file);
	return written;
}
