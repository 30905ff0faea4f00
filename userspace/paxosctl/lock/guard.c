// SPDX-License-Identifier: GPL-2.0
/*
 * The guard is a process outside the lock's cgroup that sleeps until the keeper is gone.  If the
 * command still runs then, it has lost its addresses and its checks, so the guard stops it.  The
 * guard also removes the checks' processes and cgroups, which fencing does not reach.
 */
#include <errno.h>
#include <fcntl.h>
#include <string.h>
#include <sys/ioctl.h>
#include <unistd.h>

#include "../cli/output.h"
#include "guard.h"
#include "logger.h"
#include "process.h"

#define CHECK_EXIT_MS 1000

static void stop_command(struct lock_attempt *attempt)
{
	struct paxos_lock_status status = { 0 };
	struct stop *stop = &attempt->stop;

	ioctl(attempt->device, PAXOS_LOCK_STATUS, &status);
	if (status.state != PAXOS_LOCK_HELD || !attempt->report->started || stop_await(stop, 0))
		return;
	attempt->report->stopped = true;
	logger_warn("giving up lock %s: the keeper process was killed", attempt->request->name);
	stop_begin(stop);
	while (!stop_await(stop, stop->kill_us))
		stop_serve(stop);
}

static void remove_checks(const struct lock_attempt *attempt, struct lock_cgroup *cgroups)
{
	for (int i = 0; i < CHECK_ROLES; i++) {
		if (attempt->check_cgroup[i] < 0)
			continue;
		cgroup_kill(cgroups[i].fd);
		cgroup_await_empty(cgroups[i].fd, CHECK_EXIT_MS);
		lock_cgroup_remove(&cgroups[i]);
	}
}

static int spawn(struct lock_attempt *attempt, struct lock_cgroup *cgroups)
{
	int ends[2], result, error;

	if (pipe2(ends, O_CLOEXEC))
		return errno;
	result = process_detach("paxos-guard", (int[]) {
		ends[0], attempt->device, attempt->stop.cgroup, attempt->stop.pidfd,
		cgroups[CHECK_HOST].parent, cgroups[CHECK_HOST].fd,
		cgroups[CHECK_HOLDER].parent, cgroups[CHECK_HOLDER].fd, attempt->logger }, 9);
	error = result < 0 ? errno : 0;
	if (!result) {
		char byte;

		logger_attach(attempt->logger);
		(void)!chdir("/");
		while (read(ends[0], &byte, 1) > 0)
			;
		stop_command(attempt);
		remove_checks(attempt, cgroups);
		_exit(EXIT_DONE);
	}
	close(ends[0]);
	attempt->lifeline = ends[1];
	return error;
}

int guard_start(struct lock_attempt *attempt)
{
	struct lock_cgroup cgroups[CHECK_ROLES];
	int error, code = EXIT_DONE;

	for (int i = 0; i < CHECK_ROLES; i++) {
		cgroups[i] = (struct lock_cgroup) { .parent = -1, .fd = -1 };
		if (code || !attempt->request->checks.command[i])
			continue;
		code = lock_cgroup_create(&cgroups[i], false);
		if (code)
			continue;
		attempt->check_cgroup[i] = cgroups[i].fd;
		close(cgroups[i].command);
		cgroups[i].command = -1;
	}
	error = code ? 0 : spawn(attempt, cgroups);
	for (int i = 0; i < CHECK_ROLES; i++)
		if (attempt->check_cgroup[i] >= 0)
			close(cgroups[i].parent);
	return error ? fail(EXIT_REFUSED, "cannot start the guard process: %s", strerror(error)) :
		       code;
}
