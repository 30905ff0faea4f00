// SPDX-License-Identifier: GPL-2.0
/*
 * The guard is a process outside the lock's cgroup.  It prints the keeper's messages, because a log
 * on a hung disk blocks its writer.  When the keeper is gone, it asks a command that still runs to
 * stop, and removes the checks' processes and cgroups.  Fencing does not depend on the guard.
 */
#include <errno.h>
#include <stdarg.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <unistd.h>

#include "../cli/output.h"
#include "guard.h"
#include "process.h"

#define CHECK_EXIT_MS 1000
#define MESSAGE_MAX 512
/* The keeper waits this long for an acknowledgment, so that a reason precedes its consequences. */
#define PRINT_WAIT_MS 100

void guard_warn(const char *format, ...)
{
	char text[MESSAGE_MAX];
	va_list list;

	/* Discard the acknowledgments of earlier messages. */
	while (recv(STDERR_FILENO, text, 1, MSG_DONTWAIT) > 0)
		;
	va_start(list, format);
	vsnprintf(text, sizeof(text), format, list);
	va_end(list);
	if (send(STDERR_FILENO, text, strlen(text), MSG_NOSIGNAL | MSG_DONTWAIT) > 0)
		poll(&(struct pollfd) { STDERR_FILENO, POLLIN, 0 }, 1, PRINT_WAIT_MS);
}

/* A full pipe or socket would keep this process alive indefinitely. */
static bool can_print(void)
{
	return poll(&(struct pollfd) { STDERR_FILENO, POLLOUT, 0 }, 1, 0) > 0;
}

/* Returns when the keeper is gone. */
static void print_messages(int channel, int pidfd)
{
	struct pollfd fds[] = { { channel, POLLIN, 0 }, { -1, POLLIN, 0 } };
	char text[MESSAGE_MAX];
	struct stat status;
	ssize_t length;

	/* The reader of a pipe must not wait for this process after the command has exited. */
	if (!fstat(STDERR_FILENO, &status) && S_ISFIFO(status.st_mode))
		fds[1].fd = pidfd;
	while ((length = recv(channel, text, sizeof(text), MSG_DONTWAIT))) {
		if (length > 0) {
			if (can_print())
				warning("%.*s", (int)length, text);
			send(channel, "", 1, MSG_NOSIGNAL | MSG_DONTWAIT);
			continue;
		}
		if (fds[1].revents) {
			dup2(STDOUT_FILENO, STDERR_FILENO);
			fds[1].fd = -1;
		}
		poll(fds, 2, -1);
	}
}

/* A command without its keeper has lost its addresses and its checks. */
static void stop_orphan(struct lock_attempt *attempt)
{
	struct lock_report *report = attempt->report;

	if (!report->started || report->stopping || stop_await(&attempt->stop, 0) ||
	    lock_read_status(attempt->device).state != PAXOS_LOCK_HELD)
		return;
	report->stopping = true;
	report->stopped = true;
	stop_begin(&attempt->stop, lock_stop_ms(attempt->request));
	if (can_print())
		warning("giving up lock %s: the keeper process was killed", attempt->request->name);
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

	if (socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, ends))
		return errno;
	result = process_detach("paxos-guard", (int[]) {
		ends[0], attempt->device, attempt->stop.cgroup, attempt->stop.pidfd,
		cgroups[CHECK_HOST].parent, cgroups[CHECK_HOST].fd,
		cgroups[CHECK_HOLDER].parent, cgroups[CHECK_HOLDER].fd }, 8);
	error = result < 0 ? errno : 0;
	if (!result) {
		(void)!chdir("/");
		print_messages(ends[0], attempt->stop.pidfd);
		stop_orphan(attempt);
		remove_checks(attempt, cgroups);
		_exit(EXIT_DONE);
	}
	close(ends[0]);
	attempt->guard = ends[1];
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
