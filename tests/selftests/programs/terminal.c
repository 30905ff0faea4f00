// SPDX-License-Identifier: GPL-2.0
/*
 * terminal COMMAND...: run the command in a new session on a pseudo-terminal.  Standard input is
 * the keyboard and standard output is the screen.  The terminal hangs up when this program ends.
 */
#include <err.h>
#include <poll.h>
#include <pty.h>
#include <signal.h>
#include <stdbool.h>
#include <unistd.h>

static bool copy(int from, int to)
{
	char bytes[256];
	ssize_t length = read(from, bytes, sizeof(bytes));

	return length > 0 && write(to, bytes, length) == length;
}

int main(int argc, char **argv)
{
	struct pollfd ends[] = { { STDIN_FILENO, POLLIN, 0 }, { -1, POLLIN, 0 } };
	pid_t child;

	if (argc < 2)
		errx(2, "usage: terminal COMMAND...");
	/* A shell starts its background commands with some signals ignored. */
	for (int number = 1; number < NSIG; number++)
		signal(number, SIG_DFL);
	child = forkpty(&ends[1].fd, NULL, NULL, NULL);
	if (!child)
		execvp(argv[1], argv + 1);
	if (child <= 0)
		err(2, "%s", argv[1]);
	while (poll(ends, 2, -1) > 0)
		if (ends[0].revents ? !copy(ends[0].fd, ends[1].fd) :
				      !copy(ends[1].fd, STDOUT_FILENO))
			break;
	return 0;
}
