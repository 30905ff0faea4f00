// SPDX-License-Identifier: GPL-2.0
/*
 * load ADDRESS PORT count KEY		INCR, one after the other
 * load ADDRESS PORT put KEY NAME	RPUSH of NAME.1, NAME.2 ...
 * load ADDRESS PORT take KEY		BLPOP
 * load ADDRESS PORT lock KEY MS	SET NX PX MS, and never given back
 *
 * until SIGTERM, also when the server dies and comes back.  A line for each that was answered: its
 * number, the element, or of a lock that it got when it asked and when it was told, in us; "?"
 * before it, or alone, if nobody knows whether it was done.
 */
#include <arpa/inet.h>
#include <errno.h>
#include <signal.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

#include "dial.h"

#define PAUSE_US 50000		/* after an error, and between locks */
#define PACE_US 10000		/* between others: servers that start want the processor, too */

static volatile sig_atomic_t ended;

static void end(int signal)
{
	(void)signal;
	ended = 1;
}

static uint64_t now_us(void)
{
	struct timespec now;

	clock_gettime(CLOCK_MONOTONIC, &now);
	return now.tv_sec * 1000000ull + now.tv_nsec / 1000;
}

/* An answer that is whole: one line, or "*2", and two strings of two lines each. */
static int is_whole(const char *answer)
{
	int lines = answer[0] == '*' && answer[1] == '2' ? 5 : 1;

	while (lines && (answer = strchr(answer, '\n'))) {
		answer++;
		lines--;
	}
	return !lines;
}

/* The first byte of the answer; 0: none came.  What is under way when all ends is awaited. */
static char ask(int fd, const char *request, char answer[512])
{
	size_t held = 0;

	if (write(fd, request, strlen(request)) != (ssize_t)strlen(request))
		return 0;
	do {
		ssize_t more = read(fd, answer + held, 511 - held);

		if (more < 0 && errno == EINTR)
			continue;
		if (more <= 0)
			return 0;
		held += more;
		answer[held] = '\0';
	} while (!held || !is_whole(answer));
	return answer[0];
}

/* The last line of an answer. */
static const char *last_line(char *answer)
{
	char *last = answer;

	for (char *line = strtok(answer, "\r\n"); line; line = strtok(NULL, "\r\n"))
		last = line;
	return last;
}

enum kind { COUNT, PUT, TAKE, LOCK, KINDS };

static const struct {
	const char *name;
	int words;
	const char *request;		/* of the key, and what else is in it */
} kinds[KINDS] = {
	[COUNT] = { "count", 5, "INCR %s\r\n" },
	[PUT] = { "put", 6, "RPUSH %s %s\r\n" },
	[TAKE] = { "take", 5, "BLPOP %s 1\r\n" },
	[LOCK] = { "lock", 6, "SET %s held NX PX %s\r\n" },
};

static enum kind kind_of(int argc, char **argv)
{
	enum kind kind = COUNT;

	while (kind < KINDS && (argc != kinds[kind].words || strcmp(argv[3], kinds[kind].name)))
		kind++;
	return kind;
}

/* @name: what was put; @asked_us: when. */
static void tell(enum kind kind, char *answer, const char *name, uint64_t asked_us)
{
	if (kind == PUT)
		puts(name);
	else if (kind == COUNT)
		puts(last_line(answer) + 1);
	else if (kind == TAKE && answer[1] == '2')
		puts(last_line(answer));
	else if (kind == LOCK && answer[0] == '+')
		printf("%llu %llu\n", (unsigned long long)asked_us, (unsigned long long)now_us());
}

static void work(const struct sockaddr_in *server, enum kind kind, char **words)
{
	char request[256], answer[512], name[128] = "";
	int fd = -1;

	for (unsigned long number = 1; !ended; number++) {
		uint64_t asked_us;

		if (kind == PUT)
			snprintf(name, sizeof(name), "%s.%lu", words[1], number);
		snprintf(request, sizeof(request), kinds[kind].request, words[0],
			 kind == PUT ? name : words[1]);
		while (fd < 0 && !ended) {
			fd = dial(server);
			if (fd < 0)
				usleep(PAUSE_US);
		}
		if (fd < 0)
			break;
		asked_us = now_us();
		switch (ask(fd, request, answer)) {
		case 0:
			printf("?%s\n", name);
			close(fd);
			fd = -1;
			break;
		case '-':
			if (!strncmp(answer, "-UNKNOWN", 8))
				printf("?%s\n", name);
			usleep(PAUSE_US);
			break;
		default:
			tell(kind, answer, name, asked_us);
		}
		usleep(kind == LOCK ? PAUSE_US : PACE_US);
	}
}

int main(int argc, char **argv)
{
	struct sigaction action = { .sa_handler = end };
	struct sockaddr_in server = { .sin_family = AF_INET };
	enum kind kind = kind_of(argc, argv);

	if (kind == KINDS || inet_pton(AF_INET, argv[1], &server.sin_addr) != 1)
		return 1;
	server.sin_port = htons(atoi(argv[2]));
	signal(SIGPIPE, SIG_IGN);
	sigaction(SIGTERM, &action, NULL);
	setvbuf(stdout, NULL, _IOLBF, 0);
	work(&server, kind, argv + 4);
	return 0;
}
