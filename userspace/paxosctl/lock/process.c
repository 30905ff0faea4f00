// SPDX-License-Identifier: GPL-2.0
/* Process handling for the background processes that accompany a locked command. */
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <paths.h>
#include <signal.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include "../../lib/clock.h"
#include "process.h"

void process_fill_streams(int flags)
{
	int fd;

	do
		fd = open(_PATH_DEVNULL, O_RDWR | flags);
	while (fd >= 0 && fd <= STDERR_FILENO);
	close(fd);
}

void process_close_others(const int *keep, size_t count)
{
	int last = STDERR_FILENO;

	for (size_t i = 0; i < count; i++)
		last = keep[i] > last ? keep[i] : last;
	for (int fd = 0; fd < last; fd++) {
		bool kept = fd == STDERR_FILENO;

		for (size_t i = 0; i < count; i++)
			kept |= fd == keep[i];
		if (!kept)
			close(fd);
	}
	/* musl has no closefrom().  A seccomp filter may refuse the system call. */
	if (syscall(SYS_close_range, last + 1, ~0u, 0))
		for (long fd = sysconf(_SC_OPEN_MAX) - 1; fd > last; fd--)
			close(fd);
	process_fill_streams(0);
}

int process_detach(const char *name, const int *keep, size_t count)
{
	pid_t child = fork();
	int status = 0;
	sigset_t all;

	if (child < 0)
		return -1;
	if (child) {
		waitpid(child, &status, 0);
		errno = WIFEXITED(status) ? WEXITSTATUS(status) : EINTR;
		return status ? -1 : 1;
	}
	sigfillset(&all);
	sigprocmask(SIG_SETMASK, &all, NULL);
	signal(SIGCHLD, SIG_DFL);
	setsid();
	child = fork();
	if (child)
		_exit(child < 0 ? errno : 0);
	prctl(PR_SET_NAME, name);
	/* Neither a reader of the command's output nor an outer lock must wait for this process. */
	process_close_others(keep, count);
	return 0;
}

int process_open(pid_t pid)
{
	return syscall(SYS_pidfd_open, pid, 0);
}

bool process_has_exited(int pidfd)
{
	struct pollfd exited = { pidfd, POLLIN, 0 };

	return pidfd < 0 || poll(&exited, 1, 0) > 0;
}

void process_poll(struct pollfd *fds, size_t count, uint64_t due_us)
{
	uint64_t now = now_us(), left_ms = due_us > now ? (due_us - now - 1) / 1000 + 1 : 0;

	poll(fds, count, due_us == UINT64_MAX ? -1 : (int)earlier(left_ms, INT_MAX));
}
