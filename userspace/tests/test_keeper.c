// SPDX-License-Identifier: GPL-2.0
/*
 * What the keeper of a lock asks of the kernel for --min-hold, a standby and a move.  It runs in a
 * child process with a virtual clock.  The device, the waiter and the command are fakes.
 */
#include <errno.h>
#include <signal.h>
#include <stdarg.h>
#include <sys/ioctl.h>
#include <sys/mman.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include "application/table.h"
#include "config/marker.h"
#include "fake_clock.h"
#include "line.h"
#include "lock/floating.h"
#include "lock/guard.h"
#include "lock/keeper.h"
#include "lock/process.h"
#include "tap.h"

#pragma GCC diagnostic ignored "-Wunused-parameter"

#define EVENTS_MAX 1024
#define SECOND 1000000ull
#define EVENT_US (2 * SECOND)	/* a standby or a move begins */
#define EXIT_US (4 * SECOND)	/* the command exits by itself */

static struct scene {
	bool standby, move;
} scene;

static struct lock_request request;
static struct lock_report report;
static struct lock_attempt attempt = { .request = &request, .report = &report, .device = -1 };
static uint32_t fed_ms;
static bool terminated;
static char *events;		/* shared with the child */

#define note(...) snprintf(events + strlen(events), EVENTS_MAX - strlen(events), __VA_ARGS__)

int guard_start(struct lock_attempt *unused) { return EXIT_DONE; }
int lock_cgroup_enter(const struct lock_cgroup *cgroup, int fd) { return EXIT_DONE; }
int process_detach(const char *name, const int *keep, size_t count) { return 0; }
int process_open(pid_t pid) { return memfd_create("pidfd", 0); }
bool process_has_exited(int pidfd) { return terminated || fake_clock.us >= EXIT_US; }
bool cgroup_await_empty(int fd, int timeout_ms) { return process_has_exited(-1); }
bool marker_exists(const struct marker *) { return scene.standby && fake_clock.us >= EVENT_US; }
int note_post(const char *group, const char *lock, enum note_kind kind, uint16_t to) { return -1; }

/* A service manager ends the keeper's wait for --min-hold at once. */
int sigtimedwait(const sigset_t *set, siginfo_t *info, const struct timespec *pause)
{
	return SIGTERM;
}

void guard_warn(const char *format, ...)
{
	char text[256];
	va_list list;

	va_start(list, format);
	vsnprintf(text, sizeof(text), format, list);
	va_end(list);
	note("%s; ", text);
}

int floating_prepare(struct floating *floating, const struct floating_list *list, const char *group)
{
	*floating = (struct floating) { .list = list };
	memset(floating->fd, -1, sizeof(floating->fd));
	return EXIT_DONE;
}

int lock_queue_read(int device, struct lock_queue *queue)
{
	static const struct paxos_lock_detail rows[] = {
		{ .entry = { "a", 1, 6000, 1, PAXOS_LOCK_FIRST } },
		{ .entry = { "a", 2, 6000, 2, 0 } },
		{ .entry = { "a~to.2", 3, 0, 3, PAXOS_LOCK_NOTE | PAXOS_LOCK_ADMIN } },
		{ .entry = { "a~accept", 4, 0, 2, PAXOS_LOCK_NOTE } },
	};

	queue->head = (struct paxos_lock_table) {
		.count = scene.move && fake_clock.us >= EVENT_US ? 4 : 2, .node = 1,
	};
	memcpy(queue->row, rows, sizeof(rows));
	return 0;
}

int lock_table_open(const char *group, int *device, struct lock_queue *queue)
{
	*device = memfd_create("table", 0);
	return lock_queue_read(*device, queue);
}

/* The waiter gets the lock as soon as it may queue.  Returns false if it had no message. */
static bool run_waiter(void)
{
	int message;

	if (recv(attempt.keeper, &message, sizeof(message), MSG_DONTWAIT) <= 0)
		return false;
	if (message == KEEPER_FIT)
		send(attempt.keeper, &(int) { KEEPER_GRANTED }, sizeof(int), 0);
	else
		note("%s; ", message ? strerror(message) : "start");
	return true;
}

/* The command starts as soon as the keeper has answered, before its next call to the kernel. */
ssize_t send(int fd, const void *message, size_t size, int flags)
{
	ssize_t sent = write(fd, message, size);

	if (fd != attempt.keeper && *(const int *)message != KEEPER_FIT)
		run_waiter();
	return sent;
}

void process_poll(struct pollfd *fds, size_t count, uint64_t due_us)
{
	if (!run_waiter() && !terminated)
		fake_clock.us += SECOND;
	if (fake_clock.us > EXIT_US)
		abort();
}

static int serve(unsigned long command, uint32_t value)
{
	switch (command) {
	case PAXOS_LOCK_LINGER:
		note("linger %u; ", value / 1000);
		return 0;
	case PAXOS_LOCK_FEED:
		fed_ms = value;
		return 0;
	case PAXOS_LOCK_SIGNAL:
		if (value == SIGTERM) {
			note("stop within %u; ", fed_ms / 1000);
			terminated = true;
		}
		return !value && process_has_exited(-1) ? ESRCH : 0;
	case PAXOS_LOCK_NETDEV:
		return EPERM;
	}
	return ENOTTY;
}

int ioctl(int fd, unsigned long command, ...)
{
	va_list list;
	int error;

	va_start(list, command);
	error = serve(command, *va_arg(list, uint32_t *));
	va_end(list);
	if (error)
		errno = error;
	return error ? -1 : 0;
}

static int keep(const struct args *args)
{
	int code = lock_parse(args, &request) ?: lock_choose_lease(&request, 3000);

	request.node = 1;
	attempt.cgroup.command = -1;
	return code ?: keeper_start(&attempt);
}

static void check(const char *name, const char *line, const char *expected)
{
	static const struct command lock = {
		"lock", keep, .arguments = "", .options = lock_options,
	};
	int status;

	*events = '\0';
	fflush(stdout);
	if (!fork())
		_exit(line_run(&lock, line));
	wait(&status);
	tap_ok(!status && !strcmp(events, expected), name);
	if (status || strcmp(events, expected))
		printf("# status %d, events: %s\n", status, events);
}

/* Times in @expected are seconds.  The further arguments set the scene. */
#define CASE(name, options, expected, ...) \
	(scene = (struct scene) { __VA_ARGS__ }, check(name, "g a " options " -- sh", expected))

#define MOVABLE "--movable --min-hold 60 --stop-timeout 20"
#define GIVES_UP(why) "linger 60; start; linger 0; giving up lock a: " why "; stop within 20; "

int main(void)
{
	events = mmap(NULL, EVENTS_MAX, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
	CASE("the kernel learns of --min-hold before the command starts", "--min-hold 60",
	     "linger 60; start; linger 56; ");
	CASE("a command that outlasts it leaves no rest", "--min-hold 3",
	     "linger 3; start; linger 0; ");
	CASE("a hold may exceed an hour", "--min-hold 7200", "linger 7200; start; linger 7196; ");
	CASE("a standby ends --min-hold, and stops the command", MOVABLE,
	     GIVES_UP("this host is on standby"), .standby = true);
	CASE("so does a move", MOVABLE, GIVES_UP("it is being moved to another node"),
	     .move = true);
	CASE("neither affects a lock that is not movable", "--min-hold 60",
	     "linger 60; start; linger 56; ", .standby = true, .move = true);
	CASE("if its address cannot be tied to the lock, nothing starts or lingers",
	     "--min-hold 60 --address 192.0.2.1", "Operation not permitted; ");
	return tap_done();
}
