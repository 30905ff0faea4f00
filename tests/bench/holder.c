// SPDX-License-Identifier: GPL-2.0
/*
 * Times a lock's hand-over.  Both forms print CLOCK_MONOTONIC in microseconds.
 *
 *	holder			print the time and the pid, then run until SIGTERM
 *	holder SIGNAL PID...	signal the processes, and print the time just before that
 */
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <time.h>
#include <unistd.h>

static void leave(int number)
{
	(void)number;
	_exit(0);
}

int main(int argc, char **argv)
{
	struct timespec now;
	long us;

	clock_gettime(CLOCK_MONOTONIC, &now);
	us = now.tv_sec * 1000000 + now.tv_nsec / 1000;
	if (argc == 1) {
		signal(SIGTERM, leave);
		dprintf(STDOUT_FILENO, "%ld %d\n", us, getpid());
		pause();
	}
	for (int i = 2; i < argc; i++)
		if (kill(atoi(argv[i]), atoi(argv[1])))
			return 1;
	/* Leave the only CPU to the hand-over. */
	usleep(100000);
	return printf("%ld\n", us) < 0;
}
