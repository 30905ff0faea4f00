// SPDX-License-Identifier: GPL-2.0
/*
 * ballast DIRECTORY: a state machine on group "kv" with snapshots of any size.  Their bytes are
 * generated from a hash of the applied values, so the process uses little memory besides the
 * library's.  It reads commands from standard input:
 *
 *	resize MIB	set the size of the snapshots on all hosts
 *	save		save a snapshot, and print "saved"
 *	write MS	submit a value at this interval; 0: stop
 *	show		after a linearizable read, print "state VALUES HASH BYTES"
 *
 * It exits if a request fails, or if any byte of a restored snapshot is wrong.
 */
#include <err.h>
#include <errno.h>
#include <inttypes.h>
#include <libpaxos.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

#define BLOCK_WORDS 8192
#define BLOCK_BYTES (BLOCK_WORDS * sizeof(uint64_t))
#define GOLDEN 0x9e3779b97f4a7c15

struct value {
	uint64_t bytes;		/* the new size, or 0 */
	uint64_t stamp;
	char padding[16000];
};

static struct {
	uint64_t values, hash, bytes;
} state;

static struct paxos *paxos;
static uint64_t block[BLOCK_WORDS];
static char saving, showing;	/* their addresses identify requests */
static int interval_ms;

static int64_t now_ms(void)
{
	struct timespec now;

	clock_gettime(CLOCK_MONOTONIC, &now);
	return now.tv_sec * 1000ll + now.tv_nsec / 1000000;
}

static void check(int result)
{
	if (result < 0)
		errx(1, "%s", paxos_error(paxos));
}

static void apply(void *user, const void *data, size_t length, void *request)
{
	struct value value;

	(void)user;
	(void)request;
	if (length != sizeof(value))
		errx(1, "a value has %zu bytes", length);
	memcpy(&value, data, offsetof(struct value, padding));
	state.values++;
	state.hash = (state.hash ^ state.hash >> 29 ^ value.stamp) * GOLDEN;
	if (value.bytes)
		state.bytes = value.bytes;
}

static int save(void *user, int fd)
{
	uint64_t word = state.hash;

	(void)user;
	if (write(fd, &state, sizeof(state)) != sizeof(state))
		return -EIO;
	for (uint64_t at = 0; at < state.bytes; at += BLOCK_BYTES) {
		for (int i = 0; i < BLOCK_WORDS; i++, word += GOLDEN)
			block[i] = word;
		if (write(fd, block, BLOCK_BYTES) != BLOCK_BYTES)
			return -EIO;
	}
	return 0;
}

static int restore(void *user, int fd)
{
	uint64_t word;

	(void)user;
	if (read(fd, &state, sizeof(state)) != sizeof(state))
		errx(1, "the snapshot is empty");
	word = state.hash;
	for (uint64_t at = 0; at < state.bytes; at += BLOCK_BYTES) {
		uint64_t difference = 0;

		if (read(fd, block, BLOCK_BYTES) != BLOCK_BYTES)
			errx(1, "the snapshot ends after %" PRIu64 " bytes", at);
		for (int i = 0; i < BLOCK_WORDS; i++, word += GOLDEN)
			difference |= block[i] ^ word;
		if (difference)
			errx(1, "the snapshot is wrong after %" PRIu64 " bytes", at);
	}
	if (read(fd, block, 1))
		errx(1, "the snapshot is too long");
	printf("restored %" PRIu64 "\n", state.bytes);
	return 0;
}

static void done(void *user, void *request, int error, const char *message)
{
	(void)user;
	if (error)
		errx(1, "a request failed: %s", message);
	if (request == &saving)
		puts("saved");
	else if (request == &showing)
		printf("state %" PRIu64 " %" PRIx64 " %" PRIu64 "\n", state.values, state.hash,
		       state.bytes);
}

static void submit(uint64_t bytes)
{
	static struct value value;

	value.bytes = bytes;
	value.stamp = now_ms() << 22 | getpid();
	check(paxos_submit(paxos, &value, sizeof(value), NULL));
}

static void run_command(void)
{
	char line[64];

	if (!fgets(line, sizeof(line), stdin))
		exit(0);
	if (!strncmp(line, "resize ", 7))
		submit(strtoull(line + 7, NULL, 10) << 20);
	else if (!strncmp(line, "write ", 6))
		interval_ms = atoi(line + 6);
	else if (!strcmp(line, "save\n"))
		check(paxos_snapshot(paxos, &saving));
	else if (!strcmp(line, "show\n"))
		check(paxos_read(paxos, &showing));
	else
		errx(2, "unknown command: %s", line);
}

int main(int argc, char **argv)
{
	const struct paxos_options options = {
		.size = sizeof(options), .group = "kv", .directory = argv[1],
		.apply = apply, .save = save, .restore = restore, .done = done,
	};
	struct pollfd fds[] = { { .fd = STDIN_FILENO, .events = POLLIN }, { .events = POLLIN } };
	int64_t due_ms = 0;

	if (argc != 2)
		errx(2, "usage: ballast DIRECTORY");
	setvbuf(stdin, NULL, _IONBF, 0);
	setvbuf(stdout, NULL, _IOLBF, 0);
	check(paxos_open(&paxos, &options));
	fds[1].fd = paxos_fd(paxos);
	check(fds[1].fd);
	for (;;) {
		int64_t now = now_ms();

		if (interval_ms && now >= due_ms) {
			submit(0);
			due_ms = now + interval_ms;
		}
		if (poll(fds, 2, interval_ms ? due_ms - now : -1) < 0)
			err(1, "poll");
		if (fds[0].revents)
			run_command();
		if (fds[1].revents)
			check(paxos_process(paxos, 0));
	}
}
