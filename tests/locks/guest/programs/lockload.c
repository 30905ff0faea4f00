// SPDX-License-Identifier: GPL-2.0
/*
 * Puts load on the locks of group kv, and provokes races.  The current directory must be a cgroup.
 *
 *	lockload fill COUNT		hold COUNT locks, print "held", and sleep
 *	lockload churn COUNT		queue and withdraw COUNT requests for lock x, which is held
 *	lockload flood SECONDS		make and withdraw thousands of requests a second
 *	lockload close ROUNDS FILE	close requests for lock x about when they are granted.  Each
 *					holder appends its token to FILE
 *	lockload detach ROUNDS		detach the group while barriers and releases are in flight
 *	lockload expiry COUNT STEP_MS MARGIN_MS
 *					start COUNT holders whose leases differ by STEP_MS, and
 *					print "held".  After SIGUSR1, check which were killed
 *	lockload rtnl DISK		hold the RTNL lock until this suspended disk is resumed
 */
#include <net/if.h>
#include <poll.h>
#include <signal.h>
#include <sys/file.h>
#include <sys/mman.h>
#include <sys/socket.h>
#include <time.h>

#include "lockdev.h"

#define CHURN_DEPTH	16
#define FLOOD_BURST	64
#define FLOOD_PAUSE_US	10000
#define WITHDRAWN	3	/* an exit status */

struct request {
	int device, hold;
};

static struct request submit(int device, int cgroup, const char *name)
{
	struct paxos_lock_acquire request = lockdev_request(device, cgroup, name);

	return (struct request) {
		.device = device,
		.hold = must(lockdev_call(device, PAXOS_LOCK_ACQUIRE, &request), "acquire"),
	};
}

static void await_grant(int device)
{
	unsigned int state = lockdev_outcome(device).state;

	if (state != PAXOS_LOCK_HELD)
		errx(1, "the request ended in state %u", state);
}

static void announce_held(void)
{
	puts("held");
	fflush(stdout);
}

static int fill(int cgroup, int count)
{
	int devices[count];
	char name[32];

	for (int i = 0; i < count; i++) {
		snprintf(name, sizeof(name), "lock-%d", i);
		devices[i] = submit(lockdev_select(), cgroup, name).device;
	}
	for (int i = 0; i < count; i++)
		await_grant(devices[i]);
	announce_held();
	return pause();
}

static void withdraw_once_queued(struct request request)
{
	struct pollfd changed = { .fd = request.device, .events = POLLIN };

	for (;;) {
		lockdev_table(request.device);
		if (lockdev_status(request.device).state != PAXOS_LOCK_PENDING)
			break;
		if (!must(poll(&changed, 1, 60000), "poll"))
			errx(1, "a request is pending and the table does not change");
	}
	if (lockdev_status(request.device).state != PAXOS_LOCK_QUEUED)
		errx(1, "a request is in state %u", lockdev_status(request.device).state);
	close(request.hold);
	close(request.device);
}

static int churn(int cgroup, int count)
{
	struct request requests[CHURN_DEPTH];

	for (int i = 0; i < count + CHURN_DEPTH; i++) {
		if (i >= CHURN_DEPTH)
			withdraw_once_queued(requests[i % CHURN_DEPTH]);
		if (i < count)
			requests[i % CHURN_DEPTH] = submit(lockdev_select(), cgroup, "x");
	}
	return 0;
}

static int flood(int cgroup, int seconds)
{
	struct request requests[FLOOD_BURST];
	int count = 0;

	for (time_t end = time(NULL) + seconds; time(NULL) < end; count += FLOOD_BURST) {
		for (int i = 0; i < FLOOD_BURST; i++)
			requests[i] = submit(lockdev_select(), cgroup, "x");
		usleep(FLOOD_PAUSE_US);
		for (int i = 0; i < FLOOD_BURST; i++) {
			close(requests[i].hold);
			close(requests[i].device);
		}
	}
	printf("%d requests\n", count);
	return 0;
}

/* A request that was granted must stay exclusive after the close, since its cgroup is not empty. */
static int close_round(int cgroup, int delay_us, const char *path)
{
	struct request request = submit(lockdev_select(), cgroup, "x");
	struct timespec delay = { delay_us / 1000000, delay_us % 1000000 * 1000 };
	struct pollfd decided = { .fd = request.device, .events = POLLPRI };
	struct paxos_lock_status status;
	int file;

	/* A lock is granted only to a process that asks for it. */
	must(ppoll(&decided, 1, &delay, NULL), "poll");
	close(request.hold);
	status = lockdev_outcome(request.device);
	if (status.state == PAXOS_LOCK_RELEASED)
		return WITHDRAWN;
	file = must(open(path, O_WRONLY | O_APPEND | O_CREAT, 0666), path);
	must(flock(file, LOCK_EX | LOCK_NB), "another holder is running");
	dprintf(file, "%llu\n", status.token);
	usleep(delay_us / 4);
	await_grant(request.device);
	return 0;
}

/* The delay grows after a withdrawal and shrinks after a grant, so it stays near the boundary. */
static int race_close(int rounds, const char *path)
{
	int cgroup, delay_us = 100, granted = 0, withdrawn = 0;

	while (granted + withdrawn < rounds || !granted || !withdrawn) {
		pid_t child = lockdev_fork(&cgroup);
		int status;

		if (!child)
			exit(close_round(cgroup, delay_us, path));
		status = lockdev_wait(child);
		if (status && status != WITHDRAWN)
			return status;
		if (status)
			delay_us += granted ? delay_us / 4 + 1 : 3 * delay_us;
		else
			delay_us -= withdrawn ? delay_us / 4 : delay_us - delay_us / 4;
		granted += !status;
		withdrawn += !!status;
		if (delay_us > 30000000 || granted > 10 * rounds)
			errx(1, "no race: %d granted and %d withdrawn", granted, withdrawn);
	}
	printf("%d granted, %d withdrawn\n", granted, withdrawn);
	return 0;
}

/* Another process may attach and detach at the same time, so the calls may fail in these ways. */
static void tolerate(int result, int error, const char *what)
{
	if (result != -error)
		must(result, what);
}

static int request_briefly(int cgroup, int delay_us)
{
	int device = lockdev_open();
	int result = lockdev_group_call(device, PAXOS_LOCK_SELECT, LOCKDEV_GROUP);
	struct paxos_lock_acquire request;

	tolerate(result, ENXIO, "select");
	if (result)
		return 0;
	request = lockdev_request(device, cgroup, "x");
	tolerate(lockdev_call(device, PAXOS_LOCK_ACQUIRE, &request), ESHUTDOWN, "acquire");
	return usleep(delay_us);
}

/* Attaching starts a barrier, and so does a request that is first in its queue. */
static int race_detach(int rounds)
{
	int cgroup, result, detached = 0, device = lockdev_open();

	srandom(getpid());
	for (int round = 0; round < rounds; round++) {
		int delay_us = random() % (1 << random() % 17);
		pid_t child;

		result = lockdev_group_call(device, PAXOS_LOCK_ATTACH, LOCKDEV_GROUP);
		tolerate(result, EBUSY, "attach");
		if (round % 4 == 3) {
			child = lockdev_fork(&cgroup);
			if (!child)
				exit(request_briefly(cgroup, delay_us));
			if (lockdev_wait(child))
				return 1;
		} else {
			usleep(delay_us);
		}
		result = lockdev_group_call(device, PAXOS_LOCK_DETACH, LOCKDEV_GROUP);
		tolerate(result, EBUSY, "detach");
		detached += !result;
	}
	printf("%d of %d detached\n", detached, rounds);
	return !detached;
}

/* The parent keeps the device's descriptor, which reports the state but keeps nothing alive. */
static pid_t start_holder(int device, int number, int extra_lease_ms, int margin_ms)
{
	struct paxos_lock_acquire request;
	int cgroup;
	char name[32];
	pid_t child = lockdev_fork(&cgroup);

	if (child)
		return child;
	snprintf(name, sizeof(name), "expiry-%d", number);
	request = lockdev_request(device, cgroup, name);
	request.lease_ms += extra_lease_ms;
	request.margin_ms = margin_ms;
	must(lockdev_call(device, PAXOS_LOCK_ACQUIRE, &request), "acquire");
	exit(pause());
}

/* A holder must have been killed if and only if it is reported as fenced, and be counted once. */
static int race_expiry(int count, int step_ms, int margin_ms)
{
	int devices[count], device = lockdev_select(), fenced = 0, signal;
	unsigned long long before = lockdev_table(device).counters.fenced;
	pid_t children[count];
	sigset_t resume;

	sigemptyset(&resume);
	sigaddset(&resume, SIGUSR1);
	sigprocmask(SIG_BLOCK, &resume, NULL);
	for (int i = 0; i < count; i++) {
		devices[i] = lockdev_select();
		children[i] = start_holder(devices[i], i, i * step_ms, margin_ms);
	}
	for (int i = 0; i < count; i++)
		await_grant(devices[i]);
	announce_held();
	sigwait(&resume, &signal);
	for (int i = 0; i < count; i++) {
		unsigned int state = lockdev_status(devices[i]).state;
		int status;

		kill(children[i], SIGTERM);
		status = lockdev_wait(children[i]);
		if (!(state == PAXOS_LOCK_HELD && status == 128 + SIGTERM) &&
		    !(state == PAXOS_LOCK_FENCED && status == 128 + SIGKILL))
			errx(1, "holder %d was in state %u, and ended with %d", i, state, status);
		fenced += state == PAXOS_LOCK_FENCED;
	}
	printf("fenced %d\n", fenced);
	if (lockdev_table(device).counters.fenced - before != (unsigned int)fenced)
		errx(1, "the counter is %llu, and was %llu", lockdev_table(device).counters.fenced,
		     before);
	return 0;
}

/* The kernel holds the lock while it fills the buffer, whose page it must first read. */
static int hold_rtnl(const char *disk)
{
	struct ifconf list = { .ifc_len = getpagesize() };

	list.ifc_buf = mmap(NULL, list.ifc_len, PROT_READ | PROT_WRITE, MAP_PRIVATE,
			    must(open(disk, O_RDONLY), disk), 0);
	return must(ioctl(socket(AF_INET, SOCK_DGRAM, 0), SIOCGIFCONF, &list), "SIOCGIFCONF");
}

int main(int argc, char **argv)
{
	const char *mode = argc > 2 ? argv[1] : "";
	int cgroup, count = argc > 2 ? atoi(argv[2]) : 0;
	pid_t child;

	if (!strcmp(mode, "close") && argc == 4)
		return race_close(count, argv[3]);
	if (!strcmp(mode, "detach"))
		return race_detach(count);
	if (!strcmp(mode, "expiry") && argc == 5)
		return race_expiry(count, atoi(argv[3]), atoi(argv[4]));
	if (!strcmp(mode, "rtnl"))
		return hold_rtnl(argv[2]);
	child = lockdev_fork(&cgroup);
	if (child)
		return lockdev_wait(child);
	if (!strcmp(mode, "fill"))
		return fill(cgroup, count);
	if (!strcmp(mode, "churn"))
		return churn(cgroup, count);
	if (!strcmp(mode, "flood"))
		return flood(cgroup, count);
	errx(2, "usage: lockload fill|churn|flood|close|detach|expiry|rtnl ...");
}
