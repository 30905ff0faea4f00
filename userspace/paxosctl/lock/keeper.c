// SPDX-License-Identifier: GPL-2.0
/*
 * The keeper is a process in the lock's cgroup that implements --address and --min-hold.  It owns
 * the address until the command's cgroup is empty, and then keeps the lock's cgroup populated for
 * the rest of the minimum time.  Fencing kills it together with the command.
 */
#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

#include "../cli/output.h"
#include "floating.h"
#include "keeper.h"

struct keeper {
	const struct lock_request *request;
	struct floating floating;
	int channel;
	int command_cgroup;
};

/* Whoever reads the command's output must not wait for the keeper, nor must an outer lock. */
static void close_others(const struct keeper *keeper)
{
	int keep[FLOATING_FDS + 2] = { keeper->channel, keeper->command_cgroup };
	int last = 0;

	memcpy(keep + 2, keeper->floating.fd, sizeof(keeper->floating.fd));
	for (int i = 0; i < FLOATING_FDS + 2; i++)
		last = keep[i] > last ? keep[i] : last;
	for (int fd = 0; fd < last; fd++) {
		bool kept = false;

		for (int i = 0; i < FLOATING_FDS + 2; i++)
			kept |= fd == keep[i];
		if (!kept)
			close(fd);
	}
	/* musl has no closefrom().  A seccomp filter may refuse the system call. */
	if (syscall(SYS_close_range, last + 1, ~0u, 0))
		for (long fd = sysconf(_SC_OPEN_MAX) - 1; fd > last; fd--)
			close(fd);
}

/* Only SIGKILL removes the address early, because the command may need it while it shuts down. */
static void detach(const struct keeper *keeper)
{
	sigset_t all;

	sigfillset(&all);
	sigprocmask(SIG_SETMASK, &all, NULL);
	setsid();
	prctl(PR_SET_NAME, "paxos-keeper");
	close_others(keeper);
	if (chdir("/"))
		_exit(EXIT_REFUSED);
}

static void keep_address(struct keeper *keeper)
{
	struct floating *floating = &keeper->floating;
	int events = openat(keeper->command_cgroup, "cgroup.events", O_RDONLY | O_CLOEXEC);
	struct pollfd fds[] = {
		{ events, POLLPRI, 0 }, { floating->fd[FLOATING_POLL], POLLIN, 0 },
	};
	char byte;

	/* Reading the file rearms poll(). */
	while (pread(events, &byte, 1, 0) > 0 && !cgroup_await_empty(keeper->command_cgroup, 0)) {
		int64_t left_us = floating_due_us(floating) - now_us();

		poll(fds, 2, left_us > 0 ? left_us / 1000 + 1 : 0);
		floating_serve(floating);
	}
	floating_close(floating);
}

/* SIGTERM ends the wait, so that it does not delay a service manager. */
static void sleep_until(uint64_t end_us)
{
	sigset_t term;
	uint64_t now;

	sigemptyset(&term);
	sigaddset(&term, SIGTERM);
	while ((now = now_us()) < end_us) {
		uint64_t left_us = end_us - now;
		struct timespec left = { left_us / 1000000, left_us % 1000000 * 1000 };

		if (sigtimedwait(&term, NULL, &left) == SIGTERM)
			break;
	}
}

static void keep(struct keeper *keeper)
{
	bool has_address = keeper->request->addresses.count;
	uint64_t end_us;
	int error = 0;

	detach(keeper);
	if (send(keeper->channel, &error, sizeof(error), MSG_NOSIGNAL) < 0 ||
	    recv(keeper->channel, &error, sizeof(error), 0) <= 0)
		return;
	end_us = now_us() + keeper->request->min_hold_ms * 1000;
	if (has_address) {
		error = floating_assign(&keeper->floating);
		if (send(keeper->channel, &error, sizeof(error), MSG_NOSIGNAL) < 0 || error)
			return;
		keep_address(keeper);
	}
	sleep_until(end_us);
}

/* Returns the keeper's answer: 0 or a positive errno. */
static int receive(int channel)
{
	int error;

	return recv(channel, &error, sizeof(error), 0) == sizeof(error) ? error : ESRCH;
}

/* Forks twice, so that the command does not inherit a child.  Returns 0 or a positive errno. */
static int spawn(struct keeper *keeper, int *channel)
{
	int pair[2], error;
	pid_t child;

	if (socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, pair))
		return errno;
	keeper->channel = pair[1];
	child = fork();
	if (!child) {
		child = fork();
		error = errno;
		if (!child)
			keep(keeper);
		else if (child < 0)
			send(pair[1], &error, sizeof(error), MSG_NOSIGNAL);
		_exit(EXIT_DONE);
	}
	error = child < 0 ? errno : 0;
	close(pair[1]);
	*channel = pair[0];
	if (error)
		return error;
	waitpid(child, NULL, 0);
	return receive(*channel);
}

int keeper_start(const struct lock_request *request, const struct lock_cgroup *cgroup, int *channel)
{
	struct keeper keeper = {
		.request = request,
		.command_cgroup = cgroup->command,
	};
	int error, code = floating_prepare(&keeper.floating, &request->addresses, request->group);

	*channel = -1;
	if (code || !(request->addresses.count || request->min_hold_ms))
		return code;
	error = spawn(&keeper, channel);
	floating_close(&keeper.floating);
	return error ? fail(EXIT_REFUSED, "cannot start the keeper process: %s", strerror(error)) :
		       EXIT_DONE;
}

int keeper_activate(const struct lock_request *request, int channel)
{
	int error = 0;

	if (channel < 0)
		return EXIT_DONE;
	if (send(channel, &error, sizeof(error), MSG_NOSIGNAL) < 0)
		return fail(EXIT_REFUSED, "the keeper process was killed while waiting for lock %s",
			    request->name);
	error = request->addresses.count ? receive(channel) : 0;
	return error ? fail(EXIT_REFUSED, "cannot assign the addresses: %s", strerror(error)) :
		       EXIT_DONE;
}
