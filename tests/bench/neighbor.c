// SPDX-License-Identifier: GPL-2.0
/*
 * Programs that compete with the system under test:
 *
 *	neighbor hog			uses the CPU until it is killed
 *	neighbor source ADDRESS		sends over TCP until the sink exits
 *	neighbor sink WARM_MS MS COUNT	receives, and prints the rate in each of COUNT windows
 */
#include <arpa/inet.h>
#include <poll.h>
#include <string.h>
#include <sys/socket.h>

#include "times.h"

#define PORT 5001

static char buffer[65536];

/* No-ops advance virtual time at almost no cost to the emulator. */
static void hog(void)
{
	for (;;)
		__asm__ volatile(".rept 400; nop; .endr");
}

static void source(const char *address)
{
	struct sockaddr_in to = { .sin_family = AF_INET, .sin_port = htons(PORT) };
	int fd = socket(AF_INET, SOCK_STREAM, 0);

	if (!inet_aton(address, &to.sin_addr) || connect(fd, (struct sockaddr *)&to, sizeof(to)))
		die(address);
	while (send(fd, buffer, sizeof(buffer), MSG_NOSIGNAL) > 0)
		;
}

static double bytes_per_second(int fd, unsigned int ms)
{
	uint64_t start = now_ns(), bytes = 0;

	while (now_ns() - start < ms * 1000000ull) {
		struct pollfd input = { .fd = fd, .events = POLLIN };
		ssize_t got;

		if (poll(&input, 1, 10) <= 0)
			continue;
		got = recv(fd, buffer, sizeof(buffer), MSG_TRUNC);
		if (got <= 0)
			die("the source is gone");
		bytes += got;
	}
	return bytes * 1e9 / (now_ns() - start);
}

static void sink(unsigned int warm_ms, unsigned int ms, unsigned int count)
{
	struct sockaddr_in any = { .sin_family = AF_INET, .sin_port = htons(PORT) };
	int listener = socket(AF_INET, SOCK_STREAM, 0), fd;

	setsockopt(listener, SOL_SOCKET, SO_REUSEADDR, &(int){ 1 }, sizeof(int));
	if (bind(listener, (struct sockaddr *)&any, sizeof(any)) || listen(listener, 1))
		die("listen");
	fd = accept(listener, NULL, NULL);
	if (fd < 0)
		die("accept");
	bytes_per_second(fd, warm_ms);
	while (count--)
		printf("{\"bytes_per_s\":%.0f}\n", bytes_per_second(fd, ms));
}

int main(int argc, char **argv)
{
	if (argc == 2 && !strcmp(argv[1], "hog")) {
		hog();
	} else if (argc == 3 && !strcmp(argv[1], "source")) {
		source(argv[2]);
	} else if (argc == 5 && !strcmp(argv[1], "sink")) {
		sink(atoi(argv[2]), atoi(argv[3]), atoi(argv[4]));
	} else {
		fputs("neighbor hog | source ADDRESS | sink WARM_MS MS COUNT\n", stderr);
		return 2;
	}
	return 0;
}
