// SPDX-License-Identifier: GPL-2.0
/*
 * The one way in which paxosctl stops a locked command: SIGTERM, and SIGKILL after a grace period.
 * The kernel releases the lock when the processes are gone, so a slow stop is never unsafe.
 */
#include <fcntl.h>
#include <signal.h>
#include <sys/ioctl.h>
#include <unistd.h>

#include <linux/paxos_lock.h>

#include "../../lib/clock.h"
#include "cgroup.h"
#include "process.h"
#include "stop.h"

/* A child that is being forked can miss a signal, so SIGKILL is repeated. */
#define KILL_AGAIN_US 100000

static bool signal_lineage(const struct stop *stop, uint32_t number)
{
	return !ioctl(stop->device, PAXOS_LOCK_SIGNAL, &number);
}

/* Without lineages, as with an older module, only the first process is known. */
static void signal_all(const struct stop *stop, int number)
{
	if (!signal_lineage(stop, number))
		process_signal(stop->pidfd, number);
}

void stop_begin(struct stop *stop)
{
	stop->begun = true;
	stop->kill_us = now_us() + stop->grace_ms * 1000;
	signal_all(stop, SIGTERM);
	signal_all(stop, SIGCONT);
}

void stop_serve(struct stop *stop)
{
	if (!stop->begun || now_us() < stop->kill_us)
		return;
	cgroup_kill(stop->cgroup);
	signal_all(stop, SIGKILL);
	stop->kill_us = now_us() + KILL_AGAIN_US;
}

int stop_open_events(const struct stop *stop)
{
	return openat(stop->cgroup, "cgroup.events", O_RDONLY | O_CLOEXEC);
}

bool stop_watch(const struct stop *stop, int events, struct pollfd fds[STOP_FDS])
{
	char byte;

	/* Reading the file rearms poll(). */
	(void)!pread(events, &byte, 1, 0);
	fds[0] = (struct pollfd) { cgroup_await_empty(stop->cgroup, 0) ? -1 : events, POLLPRI, 0 };
	fds[1] = (struct pollfd) { process_has_exited(stop->pidfd) ? -1 : stop->pidfd, POLLIN, 0 };
	fds[2] = (struct pollfd) { signal_lineage(stop, 0) ? stop->device : -1, POLLRDHUP, 0 };
	return fds[0].fd < 0 && fds[1].fd < 0 && fds[2].fd < 0;
}

bool stop_await(const struct stop *stop, uint64_t due_us)
{
	int events = stop_open_events(stop);
	struct pollfd fds[STOP_FDS];
	bool complete;

	while (!(complete = stop_watch(stop, events, fds)) && now_us() < due_us)
		process_poll(fds, STOP_FDS, due_us);
	close(events);
	return complete;
}
