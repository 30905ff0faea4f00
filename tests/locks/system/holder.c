// SPDX-License-Identifier: GPL-2.0
/*
 * holder INDEX: the command that runs under the lock.  It answers the observer's challenges until
 * it is killed or told to exit, and changes its behavior on request.
 */
#include <err.h>
#include <fcntl.h>
#include <sched.h>
#include <signal.h>
#include <stdbool.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/sysinfo.h>
#include <sys/wait.h>
#include <unistd.h>

#include "board.h"

#define PAUSE_US	4000
#define CHUNK		(1 << 20)
#define HEADROOM	(24 * CHUNK)

static pid_t must_fork(void)
{
	pid_t pid = fork();

	if (pid < 0)
		err(1, "fork");
	return pid;
}

static void continue_in_child(void)
{
	if (must_fork())
		_exit(0);
}

/* Afterwards only its cgroup connects the process with the lock. */
static void daemonize(void)
{
	continue_in_child();
	if (setsid() < 0)
		err(1, "setsid");
	continue_in_child();
	closefrom(0);
}

static void become_real_time(void)
{
	struct sched_param param = { .sched_priority = sched_get_priority_max(SCHED_FIFO) };

	if (sched_setscheduler(0, SCHED_FIFO, &param))
		err(1, "sched_setscheduler");
}

/* Returns false in the parent.  The child ends with its parent. */
static bool start_helper(void)
{
	pid_t parent = getpid();

	if (must_fork())
		return false;
	if (prctl(PR_SET_PDEATHSIG, SIGKILL) || getppid() != parent)
		_exit(1);
	return true;
}

static void allocate_chunk(void)
{
	void *chunk = mmap(NULL, CHUNK, PROT_READ | PROT_WRITE,
			   MAP_PRIVATE | MAP_ANONYMOUS | MAP_POPULATE, -1, 0);

	if (chunk == MAP_FAILED || madvise(chunk, CHUNK, MADV_DONTFORK))
		err(1, "cannot allocate memory");
}

static void run_out_of_memory(void)
{
	if (write(open("/proc/self/oom_score_adj", O_WRONLY), "1000", 4) != 4)
		err(1, "oom_score_adj");
	for (;;)
		allocate_chunk();
}

/* Keep most of the memory, and feed the rest to one victim of the OOM killer after another. */
static void exhaust_memory(struct contender *self)
{
	struct sysinfo info;
	int status;

	while (!sysinfo(&info) && info.freeram * info.mem_unit > HEADROOM)
		allocate_chunk();
	for (;;) {
		if (start_helper())
			run_out_of_memory();
		if (wait(&status) < 0 || !WIFSIGNALED(status))
			errx(1, "the OOM killer did not run");
		self->behavior = MEMORY;
	}
}

/* A child answers from now on, and ignores SIGTERM.  The command waits for the order to exit. */
static void delegate(struct contender *self)
{
	if (!must_fork()) {
		signal(SIGTERM, SIG_IGN);
		return;
	}
	while (!self->must_exit)
		usleep(5 * PAUSE_US);
	self->exited = 1;
	exit(0);
}

/* As pam_systemd does to a command that su has started. */
static void leave_cgroup(void)
{
	if (write(open("/sys/fs/cgroup/cgroup.procs", O_WRONLY), "0", 1) != 1)
		err(1, "cannot leave the cgroup");
}

static void obey(struct contender *self, enum behavior order)
{
	if (order == MEMORY) {
		if (start_helper())
			exhaust_memory(self);
		return;
	}
	if (order == DAEMON)
		daemonize();
	if (order == FIFO)
		become_real_time();
	if (order == STUBBORN)
		signal(SIGTERM, SIG_IGN);
	if (order == LEFTOVER || order == ESCAPED)
		delegate(self);
	if (order == ESCAPED)
		leave_cgroup();
	self->process_group = getpgrp();
	self->behavior = order;
}

int main(int argc, char **argv)
{
	const char *token = getenv("PAXOS_LOCK_TOKEN");
	struct board *board = board_map();
	struct contender *self;
	uint64_t order = 0;

	if (argc != 2 || !token)
		errx(2, "usage: paxosctl lock GROUP NAME -- holder INDEX");
	self = &board->contender[atoi(argv[1])];
	if (setpgid(0, 0))
		err(1, "setpgid");
	self->token = strtoull(token, NULL, 10);
	self->process_group = getpgrp();
	while (!self->must_exit || order == LEFTOVER) {
		self->holder = board->challenge;
		if (order != self->order) {
			order = self->order;
			obey(self, order);
		}
		if (order == FORK_LOOP)
			continue_in_child();
		else if (order != FIFO)
			usleep(PAUSE_US);
	}
	self->exited = 1;
	return 0;
}
