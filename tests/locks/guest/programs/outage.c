// SPDX-License-Identifier: GPL-2.0
/*
 * outage [-u] PERIOD_MS SECONDS ADDRESS...: an HTTP client that measures outages.
 *
 * In each period it opens a new connection to each address, whatever became of the earlier ones.
 * The page is one digit, which names the server.  With -u, an address is probed only until a second
 * server has answered for a while.  The result is one line for each address:
 *
 *	FIRST_SERVER LAST_SERVER LONGEST_GAP FIRST_ANSWER LAST_ANSWERED_REQUEST
 *
 * The times are milliseconds of CLOCK_MONOTONIC.  All five are 0 if nobody has answered.
 */
#include <arpa/inet.h>
#include <err.h>
#include <poll.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

#define TARGETS		4
#define ATTEMPTS	32	/* for each address; the oldest is abandoned */
#define SETTLE_MS	200
#define REQUEST		"GET / HTTP/1.0\r\n\r\n"

static struct target {
	struct sockaddr_in address;
	int first_server, last_server;
	long gap, first, last, last_request, moved;
	bool done;
} targets[TARGETS];

static struct pollfd sockets[TARGETS * ATTEMPTS];
static long began[TARGETS * ATTEMPTS];

static long now_ms(void)
{
	struct timespec now;

	clock_gettime(CLOCK_MONOTONIC, &now);
	return now.tv_sec * 1000 + now.tv_nsec / 1000000;
}

static void end_attempt(int slot)
{
	if (sockets[slot].fd >= 0)
		close(sockets[slot].fd);
	sockets[slot].fd = -1;
}

static void begin_attempt(int slot)
{
	const struct target *target = &targets[slot / ATTEMPTS];
	struct linger no_time_wait = { 1, 0 };
	int fd = socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK, 0);

	if (fd < 0 || setsockopt(fd, SOL_SOCKET, SO_LINGER, &no_time_wait, sizeof(no_time_wait)))
		err(1, "socket");
	end_attempt(slot);
	sockets[slot] = (struct pollfd) { fd, POLLOUT, 0 };
	began[slot] = now_ms();
	/* A failure shows in poll(). */
	connect(fd, (const void *)&target->address, sizeof(target->address));
}

static void note_gap(struct target *target, long now)
{
	if (target->last && now - target->last > target->gap)
		target->gap = now - target->last;
}

static void credit(int slot, int server)
{
	struct target *target = &targets[slot / ATTEMPTS];
	long now = now_ms();

	note_gap(target, now);
	if (!target->first) {
		target->first = now;
		target->first_server = server;
	}
	if (server != target->first_server && !target->moved)
		target->moved = now;
	target->last_server = server;
	target->last = now;
	target->last_request = began[slot];
}

static void continue_attempt(int slot)
{
	struct pollfd *attempt = &sockets[slot];
	char reply[1024];
	ssize_t size;

	if (attempt->revents == POLLOUT &&
	    send(attempt->fd, REQUEST, strlen(REQUEST), MSG_NOSIGNAL) > 0) {
		attempt->events = POLLIN;
		return;
	}
	size = recv(attempt->fd, reply, sizeof(reply), 0);
	if (size > 16 && !memcmp(reply, "HTTP/1.1 200", 12))
		credit(slot, reply[size - 1] - '0');
	end_attempt(slot);
}

static void serve_until(long end, int slots)
{
	for (long now; (now = now_ms()) < end;) {
		poll(sockets, slots, end - now);
		for (int slot = 0; slot < slots; slot++)
			if (sockets[slot].fd >= 0 && sockets[slot].revents)
				continue_attempt(slot);
	}
}

int main(int argc, char **argv)
{
	bool until_moved = argc > 1 && !strcmp(argv[1], "-u");
	int count = argc - until_moved - 3, active = count;
	long period, end;

	argv += until_moved;
	if (count < 1 || count > TARGETS)
		errx(2, "usage: outage [-u] PERIOD_MS SECONDS ADDRESS...");
	period = atoi(argv[1]);
	end = now_ms() + atof(argv[2]) * 1000;
	for (int slot = 0; slot < TARGETS * ATTEMPTS; slot++)
		sockets[slot].fd = -1;
	for (int i = 0; i < count; i++)
		targets[i].address = (struct sockaddr_in) {
			AF_INET, htons(80), { inet_addr(argv[3 + i]) }, { 0 }
		};
	for (int round = 0; active; round++) {
		long now = now_ms();

		for (int i = 0; i < count; i++) {
			struct target *target = &targets[i];

			if (target->done)
				continue;
			target->done = now >= end || (until_moved && target->moved &&
						      now >= target->moved + SETTLE_MS);
			active -= target->done;
			note_gap(target, now);
			if (!target->done)
				begin_attempt(i * ATTEMPTS + round % ATTEMPTS);
		}
		serve_until(now + period, count * ATTEMPTS);
	}
	for (const struct target *t = targets; t < targets + count; t++)
		printf("%d %d %ld %ld %ld\n", t->first_server, t->last_server, t->gap, t->first,
		       t->last_request);
	return 0;
}
