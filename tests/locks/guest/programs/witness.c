// SPDX-License-Identifier: GPL-2.0
/*
 * The command that the lock tests run under a lock.  All nodes share one kernel, so flock(2) can
 * judge mutual exclusion: a witness locks the file "guard" in the current directory, and finds it
 * locked if any process of an earlier witness still exists.
 *
 *	witness run RECORD		run until SIGTERM, then exit with 0
 *	witness once RECORD		exit at once
 *	witness hop RECORD		fork and exit in a loop, so that the pid keeps changing
 *	witness spin RECORD PRIORITY	after SIGUSR1, occupy all CPUs as SCHED_FIFO for a minute
 *	witness threads RECORD COUNT	run with that many sleeping threads
 *	witness alive RECORD		succeed if a process of that witness exists
 *
 * RECORD gets the line "PID TOKEN exclusive|overlap FIRST LAST".  FIRST and LAST are the times at
 * which the witness ran, in milliseconds of CLOCK_BOOTTIME.
 */
#include <err.h>
#include <fcntl.h>
#include <pthread.h>
#include <sched.h>
#include <signal.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/file.h>
#include <time.h>
#include <unistd.h>

#define TICK_US		100000
#define HOP_US		10000
#define SPIN_MS		60000
#define STACK_SIZE	(20 * 1024)

static struct {
	int fd;
	const char *token;
	bool exclusive;
	long first;
} record;

static long now_ms(void)
{
	struct timespec now;

	clock_gettime(CLOCK_BOOTTIME, &now);
	return now.tv_sec * 1000 + now.tv_nsec / 1000000;
}

static void write_record(void)
{
	char line[128];
	int length = snprintf(line, sizeof(line), "%-8d %s %s %ld %ld\n", getpid(), record.token,
			      record.exclusive ? "exclusive" : "overlap", record.first, now_ms());

	if (pwrite(record.fd, line, length, 0) != length)
		err(2, "write");
}

static int open_file(const char *path, int flags)
{
	int fd = open(path, flags, 0666);

	if (fd < 0)
		err(2, "%s", path);
	return fd;
}

static void leave(int signal)
{
	(void)signal;
	_exit(0);
}

static void begin(const char *path)
{
	sigset_t start;

	/* Daemons do this.  Only the cgroup keeps the lock afterwards. */
	close_range(3, ~0U, 0);
	record.first = now_ms();
	record.exclusive = !flock(open_file("guard", O_RDONLY | O_CREAT), LOCK_EX | LOCK_NB);
	record.token = getenv("PAXOS_LOCK_TOKEN") ?: "none";
	record.fd = open_file(path, O_WRONLY | O_CREAT);
	if (flock(record.fd, LOCK_EX))
		err(2, "flock");
	signal(SIGTERM, leave);
	sigemptyset(&start);
	sigaddset(&start, SIGUSR1);
	sigprocmask(SIG_BLOCK, &start, NULL);
}

static void hop(void)
{
	for (;;) {
		write_record();
		usleep(HOP_US);
		if (fork() > 0)
			_exit(0);
		setsid();
	}
}

static void spin(int priority)
{
	struct sched_param param = { .sched_priority = priority };
	long cpu = sysconf(_SC_NPROCESSORS_ONLN) - 1, end;
	sigset_t start;
	cpu_set_t cpus;
	int signal;

	write_record();
	sigprocmask(SIG_BLOCK, NULL, &start);
	sigwait(&start, &signal);
	while (cpu && !fork())
		cpu--;
	CPU_ZERO(&cpus);
	CPU_SET(cpu, &cpus);
	if (sched_setaffinity(0, sizeof(cpus), &cpus))
		err(2, "sched_setaffinity");
	/* Let the other processes reach their CPUs. */
	usleep(TICK_US);
	if (sched_setscheduler(0, SCHED_FIFO, &param))
		err(2, "sched_setscheduler");
	for (end = now_ms() + SPIN_MS; now_ms() < end;)
		write_record();
}

static void *rest(void *unused)
{
	for (;;)
		pause();
	return unused;
}

/* One mapping holds all stacks, because the number of mappings is limited. */
static void start_threads(size_t count)
{
	char *stacks = valloc(count * STACK_SIZE);
	pthread_attr_t attr;
	pthread_t thread;

	pthread_attr_init(&attr);
	for (size_t i = 0; i < count; i++)
		if (!stacks || pthread_attr_setstack(&attr, stacks + i * STACK_SIZE, STACK_SIZE) ||
		    pthread_create(&thread, &attr, rest, NULL))
			errx(2, "cannot create thread %zu", i);
}

static void run(void)
{
	for (;;) {
		write_record();
		usleep(TICK_US);
	}
}

int main(int argc, char **argv)
{
	const char *mode = argc > 2 ? argv[1] : "";

	if (!strcmp(mode, "alive"))
		return !flock(open_file(argv[2], O_RDONLY), LOCK_SH | LOCK_NB);
	if (argc > 2)
		begin(argv[2]);
	if (!strcmp(mode, "run")) {
		run();
	} else if (!strcmp(mode, "once")) {
		write_record();
	} else if (!strcmp(mode, "hop")) {
		hop();
	} else if (!strcmp(mode, "spin") && argc == 4) {
		spin(atoi(argv[3]));
	} else if (!strcmp(mode, "threads") && argc == 4) {
		start_threads(atoi(argv[3]));
		run();
	} else {
		errx(2, "usage: witness run|once|hop|spin|threads|alive RECORD [NUMBER]");
	}
	return 0;
}
