// SPDX-License-Identifier: GPL-2.0
#include <poll.h>
#include <sys/mman.h>
#include <sys/stat.h>

#include "lockdev.h"

#define OUTCOME_TIMEOUT_MS	120000

int must(int result, const char *what)
{
	if (result < 0)
		err(1, "%s", what);
	return result;
}

void *lockdev_shared(size_t size)
{
	void *pages = mmap(NULL, size, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);

	if (pages == MAP_FAILED)
		err(1, "mmap");
	return pages;
}

int lockdev_call(int device, unsigned long command, void *argument)
{
	int result = ioctl(device, command, argument);

	return result < 0 ? -errno : result;
}

int lockdev_group_call(int device, unsigned long command, const char *group)
{
	struct paxos_lock_group argument = {};

	snprintf(argument.name, sizeof(argument.name), "%s", group);
	return lockdev_call(device, command, &argument);
}

int lockdev_open(void)
{
	return must(open(PAXOS_LOCK_DEVICE, O_RDWR), PAXOS_LOCK_DEVICE);
}

int lockdev_select(void)
{
	int device = lockdev_open();

	must(lockdev_group_call(device, PAXOS_LOCK_SELECT, LOCKDEV_GROUP), "select");
	return device;
}

struct paxos_lock_table lockdev_table(int device)
{
	struct paxos_lock_table table = {};

	must(lockdev_call(device, PAXOS_LOCK_LIST, &table), "list");
	return table;
}

struct paxos_lock_status lockdev_status(int device)
{
	struct paxos_lock_status status;

	must(lockdev_call(device, PAXOS_LOCK_STATUS, &status), "status");
	return status;
}

struct paxos_lock_status lockdev_outcome(int device)
{
	struct pollfd decided = { .fd = device, .events = POLLPRI };

	if (!must(poll(&decided, 1, OUTCOME_TIMEOUT_MS), "poll"))
		errx(1, "the request is still in state %u", lockdev_status(device).state);
	return lockdev_status(device);
}

struct paxos_lock_acquire lockdev_request(int device, int cgroup, const char *name)
{
	struct paxos_lock_acquire request = {
		.cgroup = cgroup,
		.lease_ms = lockdev_table(device).lease_min_ms,
		.margin_ms = PAXOS_LOCK_MARGIN_DEFAULT_MS,
	};

	snprintf(request.name, sizeof(request.name), "%s", name);
	return request;
}

static const char *cgroup_of(pid_t pid)
{
	static char name[32];

	snprintf(name, sizeof(name), "child.%d", pid);
	return name;
}

pid_t lockdev_fork(int *cgroup)
{
	pid_t child;
	int procs;

	fflush(stdout);
	child = must(fork(), "fork");
	if (child)
		return child;
	must(mkdir(cgroup_of(getpid()), 0755), "mkdir");
	*cgroup = must(open(cgroup_of(getpid()), O_RDONLY | O_DIRECTORY), "cgroup");
	procs = must(openat(*cgroup, "cgroup.procs", O_WRONLY), "cgroup.procs");
	must(write(procs, "0", 1), "cgroup.procs");
	close(procs);
	return 0;
}

int lockdev_wait(pid_t child)
{
	int status;

	must(waitpid(child, &status, 0), "waitpid");
	/* Newer kernels remove a task from its cgroup only after its last context switch. */
	for (int tries = 0; rmdir(cgroup_of(child)); tries++) {
		if (errno != EBUSY || tries == 1000)
			err(1, "rmdir");
		usleep(10000);
	}
	return WIFEXITED(status) ? WEXITSTATUS(status) : 128 + WTERMSIG(status);
}
