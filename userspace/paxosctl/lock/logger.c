// SPDX-License-Identifier: GPL-2.0
/*
 * The logger is a process outside the lock's cgroup that prints the messages of the keeper and the
 * guard.  Writing or closing a file on a hung disk can block a process so that not even fencing
 * ends it, and the keeper would then keep its addresses.
 */
#include <errno.h>
#include <stdarg.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <unistd.h>

#include "../cli/output.h"
#include "logger.h"
#include "process.h"

#define MESSAGE_MAX 512
/* The sender waits this long for an acknowledgment, so that a reason precedes its consequences. */
#define PRINT_WAIT_MS 100

static void serve(int channel, int pidfd)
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
			/* A full pipe or socket would keep this process alive indefinitely. */
			if (poll(&(struct pollfd) { STDERR_FILENO, POLLOUT, 0 }, 1, 0) > 0)
				warning("%.*s", (int)length, text);
			send(channel, "", 1, MSG_NOSIGNAL | MSG_DONTWAIT);
			continue;
		}
		if (fds[1].revents)
			return;
		poll(fds, 2, -1);
	}
}

/* Returns 0 or a positive errno. */
static int spawn(int pidfd, int *logger)
{
	int pair[2], result, error;

	if (socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, pair))
		return errno;
	result = process_detach("paxos-logger", (int[]) { pair[1], pidfd }, 2);
	error = result < 0 ? errno : 0;
	if (!result) {
		(void)!chdir("/");
		serve(pair[1], pidfd);
		_exit(EXIT_DONE);
	}
	close(pair[1]);
	*logger = pair[0];
	return error;
}

int logger_start(int pidfd, int *logger)
{
	int error = spawn(pidfd, logger);

	return error ? fail(EXIT_REFUSED, "cannot start the logger process: %s", strerror(error)) :
		       EXIT_DONE;
}

void logger_attach(int logger)
{
	/* The standard output of a detached process is /dev/null. */
	dup2(logger < 0 ? STDOUT_FILENO : logger, STDERR_FILENO);
	close(logger);
}

void logger_warn(const char *format, ...)
{
	struct pollfd printed = { STDERR_FILENO, POLLIN, 0 };
	char text[MESSAGE_MAX];
	va_list list;

	/* Discard the acknowledgments of earlier messages. */
	while (recv(STDERR_FILENO, text, 1, MSG_DONTWAIT) > 0)
		;
	va_start(list, format);
	vsnprintf(text, sizeof(text), format, list);
	va_end(list);
	if (send(STDERR_FILENO, text, strlen(text), MSG_NOSIGNAL | MSG_DONTWAIT) > 0)
		poll(&printed, 1, PRINT_WAIT_MS);
}
