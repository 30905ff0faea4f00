// SPDX-License-Identifier: GPL-2.0
/*
 * Checks the ioctls of /dev/paxos-lock on group kv against include/uapi/linux/paxos_lock.h.  The
 * current directory must be a cgroup.
 *
 *	lockcalls attach|detach|select		make that call, and print "ok" or the error's name
 *	lockcalls acquire [OPTION]		the same, for the current directory as the cgroup
 *		reset				with PAXOS_LOCK_RESET
 *		user=ID				as this user and group, on a descriptor bound before
 *		net=FILE			in this network namespace, likewise
 *	lockcalls get NAME			print the table's health, count, tokens or a counter
 *	lockcalls arguments			invalid calls fail with the documented errors
 *	lockcalls netdev			a fence deletes its supervisor's tun device
 *	lockcalls late				also one that is added after the fence has fired
 *	lockcalls endings			a feed, a release and a detach end requests
 *	lockcalls prompt			no grant or release waits for a timer (virtual time)
 *	lockcalls fuzz SEED ROUNDS		random calls fail only with documented errors
 */
#include <grp.h>
#include <net/if.h>
#include <poll.h>
#include <sched.h>
#include <signal.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <time.h>

#include <linux/if_tun.h>

#include "lockdev.h"

#define PAGE		getpagesize()
#define FUZZ_CALLS	200	/* in one round */
#define FUZZ_DEVICES	4
#define PROMPT_MS	40	/* the module's timer has a period of 100 ms */

static const unsigned long commands[] = {
	PAXOS_LOCK_ATTACH, PAXOS_LOCK_DETACH, PAXOS_LOCK_SELECT,
	PAXOS_LOCK_LIST, PAXOS_LOCK_ACQUIRE, PAXOS_LOCK_STATUS,
};

static int failures;

static const char *result_name(int result)
{
	return result < 0 ? strerrorname_np(-result) : "ok";
}

static void expect(int wanted, int result, const char *what)
{
	if (result == wanted)
		return;
	printf("%s: wanted %d, got %d (%s)\n", what, wanted, result, result_name(result));
	failures++;
}

/* Returns an inaccessible page that follows an accessible one. */
static char *guard_page(void)
{
	char *pages = lockdev_shared(2 * PAGE);

	must(mprotect(pages + PAGE, PAGE, PROT_NONE), "mprotect");
	return pages + PAGE;
}

static int events(int device)
{
	struct pollfd ready = { .fd = device, .events = POLLIN | POLLPRI | POLLRDHUP };

	must(poll(&ready, 1, 0), "poll");
	return ready.revents;
}

static int acquire_here(const char *option)
{
	int device = lockdev_select(), cgroup = must(open(".", O_RDONLY), "cgroup");
	struct paxos_lock_acquire request = lockdev_request(device, cgroup, "raw");
	unsigned int id;

	if (!strcmp(option, "reset"))
		request.flags = PAXOS_LOCK_RESET;
	else if (sscanf(option, "user=%u", &id) == 1)
		must(setgroups(0, NULL) ?: setgid(id) ?: setuid(id), option);
	else if (!strncmp(option, "net=", 4))
		must(setns(must(open(option + 4, O_RDONLY), option), CLONE_NEWNET), option);
	else if (*option)
		errx(2, "unknown option %s", option);
	return lockdev_call(device, PAXOS_LOCK_ACQUIRE, &request);
}

static unsigned long long counter(const struct paxos_lock_counters *counters, const char *name)
{
	if (!strcmp(name, "fenced"))
		return counters->fenced;
	if (!strcmp(name, "overdue"))
		return counters->overdue;
	if (!strcmp(name, "evictions"))
		return counters->evictions;
	if (!strcmp(name, "renewal_gap_max_ms"))
		return counters->renewal_gap_max_ms;
	if (!strcmp(name, "sweep_max_us"))
		return counters->sweep_max_us;
	errx(2, "unknown field %s", name);
}

static int print_field(const char *name)
{
	static const char * const healths[] = {
		"current", "stale", "restoring", "foreign", "too-new", "stopped",
	};
	struct paxos_lock_entry entries[PAXOS_LOCK_REQUESTS_MAX];
	struct paxos_lock_table table = {
		.entries = (unsigned long)entries,
		.capacity = COUNT(entries),
	};

	must(lockdev_call(lockdev_select(), PAXOS_LOCK_LIST, &table), "list");
	if (!strcmp(name, "health"))
		puts(healths[table.health]);
	else if (!strcmp(name, "count"))
		printf("%u\n", table.count);
	else if (!strcmp(name, "tokens"))
		for (unsigned int i = 0; i < table.count; i++)
			printf("%llu\n", entries[i].token);
	else
		printf("%llu\n", counter(&table.counters, name));
	return 0;
}

/* Invalid arguments */

static void check_unbound(void)
{
	struct paxos_lock_group unterminated;
	char *guard = guard_page();
	int device = lockdev_open();

	memset(&unterminated, 'k', sizeof(unterminated));
	for (int i = 0; i < 3; i++) {
		expect(-EFAULT, lockdev_call(device, commands[i], guard - 1), "truncated group");
		expect(-EINVAL, lockdev_call(device, commands[i], &unterminated), "long group");
		expect(-ENOENT, lockdev_group_call(device, commands[i], "other"), "unknown group");
		expect(-ENOENT, lockdev_group_call(device, commands[i], ""), "empty group");
		expect(-EBADFD, lockdev_call(device, commands[3 + i], guard - PAGE), "unbound");
	}
	expect(-ENOTTY, lockdev_call(device, PAXOS_LOCK_NETDEV + 1, guard - PAGE), "unknown ioctl");
	expect(POLLERR, events(device), "poll while unbound");
	expect(0, lockdev_group_call(device, PAXOS_LOCK_ATTACH, LOCKDEV_GROUP), "second attach");
}

static void refused(int device, int error, struct paxos_lock_acquire *request, const char *what)
{
	expect(-error, lockdev_call(device, PAXOS_LOCK_ACQUIRE, request), what);
}

/* The valid request is refused after this assignment to one of its fields. */
#define REFUSED(error, ...) do {			\
	struct paxos_lock_acquire bad = valid;		\
							\
	bad.__VA_ARGS__;				\
	refused(device, error, &bad, #__VA_ARGS__);	\
} while (0)

static void check_requests(int device, struct paxos_lock_acquire valid)
{
	int file = must(openat(valid.cgroup, "cgroup.kill", O_WRONLY), "cgroup.kill");
	int directory = must(open("/tmp", O_RDONLY), "/tmp");
	int root = must(open("/sys/fs/cgroup", O_RDONLY), "root cgroup");
	int other;

	must(mkdirat(valid.cgroup, "other", 0755), "mkdir");
	other = must(openat(valid.cgroup, "other", O_RDONLY), "other");
	REFUSED(EINVAL, name[0] = 0);
	REFUSED(EINVAL, name[1] = ' ');
	REFUSED(EINVAL, name[1] = '\n');
	REFUSED(EINVAL, name[1] = 0x7f);
	REFUSED(EINVAL, name[1] = (char)0xe4);
	REFUSED(EINVAL, name[PAXOS_LOCK_NAME_MAX] = 'n');
	REFUSED(EINVAL, flags = PAXOS_LOCK_POST);
	REFUSED(EINVAL, flags = PAXOS_LOCK_POST << 1);
	REFUSED(ERANGE, lease_ms = valid.lease_ms - 1);
	REFUSED(ERANGE, lease_ms = PAXOS_LOCK_TIME_MAX_MS + 1);
	REFUSED(ERANGE, margin_ms = PAXOS_LOCK_MARGIN_MIN_MS - 1);
	REFUSED(ERANGE, margin_ms = PAXOS_LOCK_TIME_MAX_MS + 1);
	REFUSED(ERANGE, margin_ms = -valid.lease_ms);
	REFUSED(EBADF, cgroup = -1);
	REFUSED(EBADF, cgroup = AT_FDCWD);
	REFUSED(EBADF, cgroup = device);
	REFUSED(EBADF, cgroup = file);
	REFUSED(EBADF, cgroup = directory);
	REFUSED(EBADF, cgroup = root);
	REFUSED(ESRCH, cgroup = other);
	must(unlinkat(valid.cgroup, "other", AT_REMOVEDIR), "rmdir");
	REFUSED(EBADF, cgroup = other);
	refused(device, EFAULT, (void *)(guard_page() - 8), "truncated request");
	expect(-ENOENT, lockdev_call(device, PAXOS_LOCK_STATUS, &valid), "status without a request");
}

/* The table has one entry. */
static void check_list(int device, const struct paxos_lock_acquire *request)
{
	char *guard = guard_page();
	struct paxos_lock_entry *entry = (struct paxos_lock_entry *)guard - 1;
	struct paxos_lock_table table = { .entries = (unsigned long)guard };

	expect(-EFAULT, lockdev_call(device, PAXOS_LOCK_LIST, guard - 1), "truncated table");
	expect(0, lockdev_call(device, PAXOS_LOCK_LIST, &table), "list without capacity");
	expect(1, table.count, "count");
	table.capacity = ~0U;
	expect(-EFAULT, lockdev_call(device, PAXOS_LOCK_LIST, &table), "inaccessible entries");
	table.entries = (unsigned long)entry;
	expect(0, lockdev_call(device, PAXOS_LOCK_LIST, &table), "list with the largest capacity");
	expect(0, strcmp(entry->name, request->name), "name");
	expect(lockdev_status(device).token, entry->token, "token");
	expect(request->lease_ms + request->margin_ms, entry->term_ms, "term");
	expect(table.node, entry->node, "node");
	expect(PAXOS_LOCK_FIRST, entry->flags, "flags");
}

static void check_note_fields(int device, struct paxos_lock_acquire valid)
{
	REFUSED(EINVAL, cgroup = 1);
	REFUSED(EINVAL, lease_ms = 1);
	REFUSED(EINVAL, margin_ms = 1);
}

/* The table has one entry, which is this process's holder.  A note is added to it. */
static void check_note(const struct paxos_lock_acquire *held)
{
	struct paxos_lock_acquire note = { .name = "note", .flags = PAXOS_LOCK_POST };
	struct paxos_lock_detail *rows = (struct paxos_lock_detail *)guard_page() - 2;
	struct paxos_lock_table table = { .entries = (unsigned long)rows, .capacity = 2 };
	struct pollfd change = { .fd = lockdev_select(), .events = POLLIN };
	unsigned int ms = PAXOS_LOCK_TIME_MAX_MS + 1;
	int device = change.fd;

	check_note_fields(device, note);
	expect(-ENOENT, lockdev_call(device, PAXOS_LOCK_LINGER, &ms), "linger without a request");
	expect(-ENOENT, lockdev_call(device, PAXOS_LOCK_FEED, &ms), "feed without a request");
	must(lockdev_call(device, PAXOS_LOCK_ACQUIRE, &note), "post");
	expect(-ERANGE, lockdev_call(device, PAXOS_LOCK_FEED, &ms), "feed too long");
	expect(-ERANGE, lockdev_call(device, PAXOS_LOCK_FEED, &(unsigned int) { 0 }), "feed 0");
	expect(-EFAULT, lockdev_call(device, PAXOS_LOCK_LINGER, guard_page() - 1), "truncated time");
	while (!must(lockdev_call(device, PAXOS_LOCK_DESCRIBE, &table), "describe") &&
	       table.count < 2)
		poll(&change, 1, -1);
	ms = PAXOS_LOCK_TIME_MAX_MS;
	expect(-ENOENT, lockdev_call(device, PAXOS_LOCK_LINGER, &ms), "linger with a note");
	expect(-ENOENT, lockdev_call(device, PAXOS_LOCK_FEED, &ms), "feed a note");
	expect(-ENOENT, lockdev_call(device, PAXOS_LOCK_NETDEV, &ms), "device for a note");
	expect(PAXOS_LOCK_QUEUED, lockdev_status(device).state, "state of a note");
	expect(PAXOS_LOCK_NOTE | PAXOS_LOCK_ADMIN, rows[1].entry.flags, "flags of a note");
	expect(getpid(), rows[0].pid, "pid");
	expect(true, rows[0].left_ms && rows[0].left_ms <= held->lease_ms, "rest of the lease");
	expect(true, rows[0].age_ms >= rows[1].age_ms, "ages");
	expect(1, lockdev_table(device).count, "count without notes");
}

/* This process is the founder of the lineage, so it is spared. */
static void check_signal(int device)
{
	unsigned int signal = SIGTERM;
	int status, other = lockdev_select();
	pid_t child = must(fork(), "fork");

	if (!child)
		_exit(pause());
	expect(-ENOENT, lockdev_call(other, PAXOS_LOCK_SIGNAL, &signal), "signal without a request");
	expect(-EFAULT, lockdev_call(device, PAXOS_LOCK_SIGNAL, guard_page() - 1), "truncated signal");
	must(lockdev_call(device, PAXOS_LOCK_SIGNAL, &signal), "signal");
	must(waitpid(child, &status, 0), "waitpid");
	expect(SIGTERM, status, "status of the signalled child");
	signal = -1;
	expect(-EINVAL, lockdev_call(device, PAXOS_LOCK_SIGNAL, &signal), "bad signal");
}

static int check_arguments(int cgroup)
{
	int hold, device = lockdev_select();
	struct paxos_lock_acquire request = lockdev_request(device, cgroup, "");

	memset(request.name, '~', PAXOS_LOCK_NAME_MAX);
	check_unbound();
	check_requests(device, request);
	expect(0, events(device), "poll after refused requests");
	expect(-EALREADY, lockdev_group_call(device, PAXOS_LOCK_SELECT, LOCKDEV_GROUP), "rebinding");
	hold = must(lockdev_call(device, PAXOS_LOCK_ACQUIRE, &request), "acquire");
	expect(FD_CLOEXEC, fcntl(hold, F_GETFD), "descriptor flags");
	expect(PAXOS_LOCK_HELD, lockdev_outcome(device).state, "outcome");
	expect(POLLIN | POLLPRI, events(device), "poll after the grant");
	expect(-EALREADY, lockdev_call(device, PAXOS_LOCK_ACQUIRE, &request), "second request");
	expect(-EFAULT, lockdev_call(device, PAXOS_LOCK_STATUS, guard_page() - 1), "truncated status");
	expect(-EBUSY, lockdev_group_call(device, PAXOS_LOCK_DETACH, LOCKDEV_GROUP), "detach");
	check_list(device, &request);
	expect(POLLPRI, events(device), "poll after the list");
	check_signal(device);
	check_note(&request);
	return !!failures;
}

/* A @pid of 0 is the caller.  AT_FDCWD is the parent of the lock's cgroup. */
static void move_to(int cgroup, pid_t pid)
{
	int procs = must(openat(cgroup, "cgroup.procs", O_WRONLY), "cgroup.procs");

	must(dprintf(procs, "%d", pid), "move");
	close(procs);
}

static unsigned int add_tun(const char *name)
{
	struct ifreq request = { .ifr_flags = IFF_TUN };

	strcpy(request.ifr_name, name);
	must(ioctl(must(open("/dev/net/tun", O_RDWR), "tun"), TUNSETIFF, &request), name);
	return if_nametoindex(name);
}

/* This process leaves the cgroup, as a supervisor does, so the fence finds nothing to kill. */
static int check_netdev(int cgroup)
{
	unsigned int own = add_tun("own"), other = add_tun("other"), ms = 1;
	unsigned int loopback = if_nametoindex("lo");
	int device = lockdev_select();
	struct paxos_lock_acquire request = lockdev_request(device, cgroup, "netdev");

	must(lockdev_call(device, PAXOS_LOCK_ACQUIRE, &request), "acquire");
	expect(PAXOS_LOCK_HELD, lockdev_outcome(device).state, "outcome");
	must(seteuid(65534), "seteuid");
	expect(-EPERM, lockdev_call(device, PAXOS_LOCK_NETDEV, &other), "without CAP_NET_ADMIN");
	must(seteuid(0), "seteuid");
	expect(-ENODEV, lockdev_call(device, PAXOS_LOCK_NETDEV, &loopback), "another kind");
	expect(-ENODEV, lockdev_call(device, PAXOS_LOCK_NETDEV, &(int) { -1 }), "no device");
	expect(0, lockdev_call(device, PAXOS_LOCK_NETDEV, &own), "tun device");
	expect(-EALREADY, lockdev_call(device, PAXOS_LOCK_NETDEV, &other), "second device");
	move_to(AT_FDCWD, 0);
	must(lockdev_call(device, PAXOS_LOCK_FEED, &ms), "feed");
	for (int tries = 0; if_nametoindex("own") && tries < 1000; tries++)
		usleep(10000);
	expect(0, if_nametoindex("own"), "index of the lock's device");
	expect(other, if_nametoindex("other"), "index of another device");
	expect(PAXOS_LOCK_UNFED, lockdev_status(device).flags, "flags");
	expect(-ENOENT, lockdev_call(device, PAXOS_LOCK_FEED, &ms), "feed after the deadline");
	return !!failures;
}

/* The supervisor was too slow: the fence has fired before it learns of the device. */
static int check_late_netdev(int cgroup)
{
	unsigned int late = add_tun("late"), ms = 1;
	int device = lockdev_select();
	struct paxos_lock_acquire request = lockdev_request(device, cgroup, "late");

	must(lockdev_call(device, PAXOS_LOCK_ACQUIRE, &request), "acquire");
	expect(PAXOS_LOCK_HELD, lockdev_outcome(device).state, "outcome");
	move_to(AT_FDCWD, 0);
	must(lockdev_call(device, PAXOS_LOCK_FEED, &ms), "feed");
	while (lockdev_status(device).state != PAXOS_LOCK_FENCED)
		usleep(1000);
	expect(0, lockdev_call(device, PAXOS_LOCK_NETDEV, &late), "late device");
	for (int tries = 0; if_nametoindex("late") && tries < 1000; tries++)
		usleep(10000);
	expect(0, if_nametoindex("late"), "index of the late device");
	return !!failures;
}

/* The end of a request */

/* Requests lock x with the longest lease and the shortest margin.  Returns the hold descriptor. */
static int request_x(int device, int cgroup)
{
	struct paxos_lock_acquire request = lockdev_request(device, cgroup, "x");

	request.lease_ms = PAXOS_LOCK_TIME_MAX_MS;
	request.margin_ms = PAXOS_LOCK_MARGIN_MIN_MS;
	return lockdev_call(device, PAXOS_LOCK_ACQUIRE, &request);
}

static int call_with(int device, unsigned long command, unsigned int number)
{
	return lockdev_call(device, command, &number);
}

static void await_state(int device, enum paxos_lock_state state)
{
	for (int tries = 0; lockdev_status(device).state != state && tries < 3000; tries++)
		usleep(10000);
	expect(state, lockdev_status(device).state, "awaited state");
}

/* A waiter's feed counts from the grant. */
static void check_fed_waiter(int cgroup)
{
	int first = lockdev_select(), second = lockdev_select();
	int hold = must(request_x(first, cgroup), "acquire"), next;
	struct paxos_lock_detail row;
	struct paxos_lock_table table = { .entries = (unsigned long)&row, .capacity = 1 };

	await_state(first, PAXOS_LOCK_HELD);
	next = must(request_x(second, cgroup), "acquire");
	expect(0, call_with(second, PAXOS_LOCK_FEED, 100), "feed a waiter");
	expect(0, call_with(first, PAXOS_LOCK_SIGNAL, 0), "signal 0");
	move_to(AT_FDCWD, 0);
	usleep(200000);
	expect(-ESRCH, call_with(first, PAXOS_LOCK_SIGNAL, 0), "signal after the lineage's end");
	expect(0, call_with(second, PAXOS_LOCK_FEED, 100), "feed a waiter again");
	await_state(second, PAXOS_LOCK_QUEUED);
	expect(0, lockdev_status(second).flags, "flags of a waiter");
	close(hold);
	await_state(second, PAXOS_LOCK_FENCED);
	expect(PAXOS_LOCK_UNFED, lockdev_status(second).flags, "flags");
	must(lockdev_call(second, PAXOS_LOCK_DESCRIBE, &table), "describe");
	expect(0, row.left_ms, "rest of a fenced holder's lease");
	close(next);
	while (lockdev_table(second).count)
		usleep(10000);
}

static int check_endings(int cgroup)
{
	int hold, device = lockdev_select(), other = lockdev_select();
	/* The lease is short, because the next test has to wait for the eviction. */
	struct paxos_lock_acquire request = lockdev_request(device, cgroup, "x");

	check_fed_waiter(cgroup);
	move_to(cgroup, 0);
	hold = must(lockdev_call(device, PAXOS_LOCK_ACQUIRE, &request), "acquire");
	await_state(device, PAXOS_LOCK_HELD);
	expect(0, call_with(device, PAXOS_LOCK_LINGER, ~0U), "linger for the longest time");
	move_to(AT_FDCWD, 0);
	close(hold);
	await_state(device, PAXOS_LOCK_RELEASED);
	move_to(cgroup, 0);
	expect(PAXOS_LOCK_RELEASED, lockdev_status(device).state, "state with a new process");
	expect(-ENOENT, call_with(device, PAXOS_LOCK_LINGER, 1), "linger after the release");
	expect(1, lockdev_table(other).count, "count while the lock lingers");
	expect(0, lockdev_group_call(other, PAXOS_LOCK_DETACH, LOCKDEV_GROUP), "detach");
	expect(POLLIN, events(other), "poll after the detach");
	expect(1, lockdev_table(other).count, "count after the detach");
	expect(PAXOS_LOCK_STOPPED, lockdev_table(other).health, "health after the detach");
	expect(-ESHUTDOWN, request_x(other, cgroup), "request after the detach");
	expect(hold, dup(other), "lowest free descriptor");
	return !!failures;
}

/* Wake-ups */

static long long now_ms(void)
{
	struct timespec now;

	clock_gettime(CLOCK_MONOTONIC, &now);
	return now.tv_sec * 1000LL + now.tv_nsec / 1000000;
}

/* poll() checks the event again at its timeout, so that must be longer than the limit. */
static void expect_event(int device, short event, const char *what)
{
	struct pollfd ready = { .fd = device, .events = event };
	long long began = now_ms();

	must(poll(&ready, 1, 2 * PROMPT_MS), "poll");
	expect(true, now_ms() - began < PROMPT_MS, what);
}

/* The lock is released when the last of these three ends. */
enum tie { DESCRIPTOR, CGROUP, LINEAGE, TIES };

static void check_release(int cgroup, enum tie last)
{
	int device = lockdev_select(), hold = must(request_x(device, cgroup), "acquire");
	pid_t child = 0;

	expect_event(device, POLLPRI, "prompt grant");
	if (last == LINEAGE) {
		child = must(fork(), "fork");
		if (!child)
			_exit(close(hold) ?: pause());
		move_to(AT_FDCWD, child);
	}
	move_to(AT_FDCWD, 0);
	/* This process has left the lineage, and does not rejoin it. */
	if (last == CGROUP)
		move_to(cgroup, 0);
	if (last != DESCRIPTOR)
		close(hold);
	usleep(PROMPT_MS * 1000 / 2);
	expect(1, lockdev_table(device).count, "count before the release");
	if (last == DESCRIPTOR)
		close(hold);
	else if (last == CGROUP)
		move_to(AT_FDCWD, 0);
	else
		kill(child, SIGKILL);
	expect_event(device, POLLRDHUP, "prompt end of the lineage");
	while (lockdev_table(device).count && !failures)
		expect_event(device, POLLIN, "prompt release");
	move_to(cgroup, 0);
}

static int check_promptness(int cgroup)
{
	for (int i = 0; i < 3 * TIES && !failures; i++)
		check_release(cgroup, i % TIES);
	return !!failures;
}

/* Fuzzing */

static bool is_documented(int result)
{
	static const int errors[] = {
		EALREADY, EBADF, EBADFD, EBUSY, EFAULT, EINVAL, ENOENT, ENOSPC, ENOTTY, ENXIO,
		EPERM, ERANGE, ESHUTDOWN, ESRCH,
	};

	for (size_t i = 0; i < COUNT(errors); i++)
		if (result == -errors[i])
			return true;
	return result >= 0;
}

/* Starts from a valid argument, and damages every third.  Arguments end at the guard page. */
static int random_call(int device, int cgroup, char *guard)
{
	unsigned long command = commands[random() % COUNT(commands)];
	size_t size = _IOC_SIZE(command);
	char *argument = memset(guard - size, 0, size);
	bool damage = random() % 3 == 0;

	if (command == PAXOS_LOCK_ACQUIRE)
		*(struct paxos_lock_acquire *)argument = (struct paxos_lock_acquire) {
			.name = { 'a' + random() % 4 },
			.cgroup = cgroup,
			.flags = random() % 2,
			.lease_ms = 60000,
			.margin_ms = 1000,
		};
	else if (command != PAXOS_LOCK_LIST)
		strcpy(argument, LOCKDEV_GROUP);
	for (int bits = damage ? 1 + random() % 3 : 0; bits; bits--)
		argument[random() % size] ^= 1 << random() % 8;
	if (command == PAXOS_LOCK_LIST) {
		struct paxos_lock_table *table = (struct paxos_lock_table *)argument;

		table->entries = (unsigned long)guard - (random() % 2 ? PAGE : random() % 256);
		table->capacity = random() % 2 ? random() % 8 : random();
	}
	if (damage && random() % 4 == 0)
		argument += random() % size;
	if (damage && random() % 4 == 0)
		command = _IOC(random() % 4, PAXOS_LOCK_IOCTL, 0x80 + random() % 8, random() % 256);
	return lockdev_call(device, command, argument);
}

static int fuzz_round(int cgroup, int *requests)
{
	int devices[FUZZ_DEVICES];
	char *guard = guard_page();

	for (int i = 0; i < FUZZ_DEVICES; i++)
		devices[i] = lockdev_open();
	for (int i = 0; i < FUZZ_CALLS; i++) {
		int *device = &devices[random() % FUZZ_DEVICES];
		int result = random_call(*device, cgroup, guard);

		if (!is_documented(result))
			errx(1, "call %d failed with %s", i, result_name(result));
		*requests += result > 0;
		if (random() % 16 == 0)
			usleep(random() % 4000);
		if (result > 0 && random() % 2)
			close(result);
		events(*device);
		if (random() % 24 == 0) {
			close(*device);
			*device = lockdev_open();
		}
	}
	return 0;
}

static int fuzz(int seed, int rounds)
{
	int cgroup, *requests = lockdev_shared(sizeof(*requests));

	for (int round = 0; round < rounds; round++) {
		pid_t child = lockdev_fork(&cgroup);

		srandom(seed * 1000003U + round);
		if (!child)
			exit(fuzz_round(cgroup, requests));
		if (lockdev_wait(child))
			errx(1, "seed %d, round %d failed", seed, round);
	}
	printf("seed %d: %d calls, %d requests accepted\n", seed, rounds * FUZZ_CALLS, *requests);
	return !*requests;
}

int main(int argc, char **argv)
{
	static const char * const names[] = { "attach", "detach", "select" };
	static const struct {
		const char *name;
		int (*run)(int cgroup);
	} checks[] = {
		{ "arguments", check_arguments }, { "netdev", check_netdev },
		{ "late", check_late_netdev }, { "endings", check_endings },
		{ "prompt", check_promptness },
	};
	const char *mode = argc > 1 ? argv[1] : "";
	int cgroup;

	for (size_t i = 0; i < COUNT(names); i++)
		if (!strcmp(mode, names[i]))
			return puts(result_name(lockdev_group_call(lockdev_open(), commands[i],
								   LOCKDEV_GROUP))) < 0;
	if (!strcmp(mode, "acquire"))
		return puts(result_name(acquire_here(argv[2] ?: ""))) < 0;
	if (!strcmp(mode, "get") && argc == 3)
		return print_field(argv[2]);
	for (size_t i = 0; i < COUNT(checks); i++) {
		if (!strcmp(mode, checks[i].name)) {
			pid_t child = lockdev_fork(&cgroup);

			return child ? lockdev_wait(child) : checks[i].run(cgroup);
		}
	}
	if (!strcmp(mode, "fuzz") && argc == 4)
		return fuzz(atoi(argv[2]), atoi(argv[3]));
	errx(2, "usage: see the top of lockcalls.c");
}
