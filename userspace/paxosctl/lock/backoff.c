// SPDX-License-Identifier: GPL-2.0
/*
 * Delays a host whose holders keep failing their checks, so that a service that is broken on all
 * hosts is not passed around at full speed.  A service manager starts a new paxosctl after each
 * failure, so the count is kept in a file, which any user can create and a reboot removes.  Without
 * the file there is no delay.
 */
#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "../../lib/clock.h"
#include "backoff.h"

#define DIRECTORY "/dev/shm"
#define FORGET_US (300 * 1000000ull)
#define DOUBLINGS_MAX 5

struct history {
	uint64_t failures, last_us;
};

static int open_history(const struct lock_request *request, int flags, struct history *history)
{
	char path[PATH_MAX];
	struct stat status;
	int fd;

	*history = (struct history) { 0 };
	snprintf(path, sizeof(path), DIRECTORY "/paxos-lock.%u.%s.%u.%s", geteuid(),
		 request->cluster, request->node, request->name);
	for (char *slash; (slash = strchr(path + sizeof(DIRECTORY), '/'));)
		*slash = ' ';
	fd = open(path, flags | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC, 0600);
	if (fd < 0)
		return -1;
	/* Another user may have created the file. */
	if (fstat(fd, &status) || status.st_uid != geteuid() || status.st_nlink != 1) {
		close(fd);
		return -1;
	}
	if (read(fd, history, sizeof(*history)) != sizeof(*history) ||
	    now_us() - history->last_us > FORGET_US + request->checks.start_ms * 1000)
		history->failures = 0;
	return fd;
}

void backoff_record(const struct lock_request *request)
{
	struct history history;
	int fd = open_history(request, O_RDWR | O_CREAT, &history);

	if (fd < 0)
		return;
	history.failures++;
	history.last_us = now_us();
	(void)!pwrite(fd, &history, sizeof(history), 0);
	close(fd);
}

/* No delay after one failure; then 2, 4, 8, 16 and 32 seconds. */
uint64_t backoff_until_us(const struct lock_request *request)
{
	struct history history;

	close(open_history(request, O_RDONLY, &history));
	if (history.failures < 2)
		return 0;
	return history.last_us + (1000000ull << MIN(history.failures - 1, DOUBLINGS_MAX));
}
