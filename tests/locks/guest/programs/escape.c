// SPDX-License-Identifier: GPL-2.0
/*
 * Ways in and out of a lock's cgroup that a shell cannot take.  Requests are for lock x.
 *
 *	escape clone CGROUP COMMAND...		create the command directly in CGROUP, and exit
 *	escape withdraw CGROUP COMMAND...	queue a request with CGROUP, withdraw it, and become
 *						the command
 *	escape supervise CGROUP COMMAND...	get the lock with a cgroup below CGROUP, start the
 *						command, move to CGROUP, and sleep
 *	escape reuse PID COMMAND...		create the command with this pid, and exit
 *	escape borrow PID FD			copy a descriptor of that process, print "borrowed",
 *						and sleep
 */
#include <signal.h>
#include <sys/stat.h>
#include <sys/syscall.h>

#include <linux/sched.h>

#include "lockdev.h"

static void become(char **argv)
{
	execvp(argv[0], argv);
	err(1, "%s", argv[0]);
}

static void move_to(int cgroup)
{
	must(write(must(openat(cgroup, "cgroup.procs", O_WRONLY), "open"), "0", 1), "move");
}

static int submit(int device, int cgroup)
{
	struct paxos_lock_acquire request = lockdev_request(device, cgroup, "x");

	return must(lockdev_call(device, PAXOS_LOCK_ACQUIRE, &request), "acquire");
}

static int create(struct clone_args args, char **argv)
{
	args.exit_signal = SIGCHLD;
	if (!must(syscall(SYS_clone3, &args, sizeof(args)), "clone3"))
		become(argv);
	return 0;
}

static void withdraw(int cgroup, char **argv)
{
	int device = lockdev_select();
	unsigned int signal = 0;

	close(submit(device, cgroup));
	while (lockdev_call(device, PAXOS_LOCK_SIGNAL, &signal) != -ESRCH)
		usleep(10000);
	become(argv);
}

static int supervise(int parent, char **argv)
{
	int cgroup, hold, device = lockdev_select();
	char token[24];

	must(mkdirat(parent, "command", 0755), "mkdir");
	cgroup = must(openat(parent, "command", O_RDONLY), "command");
	move_to(cgroup);
	hold = submit(device, cgroup);
	snprintf(token, sizeof(token), "%llu", lockdev_outcome(device).token);
	setenv("PAXOS_LOCK_TOKEN", token, true);
	if (!must(fork(), "fork"))
		become(argv);
	close(hold);
	move_to(parent);
	return pause();
}

static int borrow(pid_t pid, int fd)
{
	int pidfd = must(syscall(SYS_pidfd_open, pid, 0), "pidfd_open");

	must(syscall(SYS_pidfd_getfd, pidfd, fd, 0), "pidfd_getfd");
	puts("borrowed");
	fflush(stdout);
	return pause();
}

int main(int argc, char **argv)
{
	const char *mode = argc > 3 ? argv[1] : "";
	int cgroup = *mode ? open(argv[2], O_RDONLY | O_CLOEXEC) : -1;
	pid_t pid = *mode ? atoi(argv[2]) : 0;

	if (!strcmp(mode, "borrow"))
		return borrow(pid, atoi(argv[3]));
	if (!strcmp(mode, "reuse"))
		return create((struct clone_args) { .set_tid = (size_t)&pid, .set_tid_size = 1 },
			      argv + 3);
	if (!strcmp(mode, "clone"))
		return create((struct clone_args) { .flags = CLONE_INTO_CGROUP, .cgroup = cgroup },
			      argv + 3);
	if (!strcmp(mode, "supervise"))
		return supervise(cgroup, argv + 3);
	if (!strcmp(mode, "withdraw"))
		withdraw(cgroup, argv + 3);
	errx(2, "usage: escape clone|withdraw|supervise|reuse|borrow ...");
}
