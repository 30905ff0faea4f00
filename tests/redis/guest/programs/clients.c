// SPDX-License-Identifier: GPL-2.0
/*
 * clients ADDRESS PORT COUNT SECONDS SEED: so many clients ask a Redis for random things, each one
 * after the other, for so long or until SIGTERM.  They print what they asked and were told
 * (history.h), with the number of the pair of keys before it.  Every PAIR_MS there is a new pair,
 * so that no history gets long.
 *
 * All clients of all hosts change pairs together, by the clock that they share.
 */
#include <arpa/inet.h>
#include <pthread.h>
#include <signal.h>
#include <stdbool.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/time.h>
#include <time.h>
#include <unistd.h>

#include "dial.h"
#include "history.h"

#define PAIR_MS 2000
#define PAUSE_US 10000		/* between questions, at most twice that */
#define PATIENCE_S 20		/* for an answer */

enum answer {
	ANSWER_NONE,		/* nobody knows */
	ANSWER_ERROR,		/* nothing was done */
	ANSWER_VALUE,
};

static struct sockaddr_in server = { .sin_family = AF_INET };
static int64_t end_ns;
static volatile sig_atomic_t ended;

static void end(int signal)
{
	(void)signal;
	ended = 1;
}

static int64_t now_ns(void)
{
	struct timespec now;

	clock_gettime(CLOCK_MONOTONIC, &now);
	return now.tv_sec * 1000000000ll + now.tv_nsec;
}

static FILE *open_redis(void)
{
	const struct timeval patience = { .tv_sec = PATIENCE_S };
	int fd = dial(&server);

	if (fd < 0)
		return NULL;
	setsockopt(fd, SOL_SOCKET, SO_RCVTIMEO, &patience, sizeof(patience));
	return fdopen(fd, "r+");
}

/* One answer; of an array, the last two numbers in it. */
static enum answer read_answer(FILE *from, long long *value)
{
	char line[512];
	long long number;

	if (!fgets(line, sizeof(line), from))
		return ANSWER_NONE;
	number = atoll(line + 1);
	switch (line[0]) {
	case '-':
		return strncmp(line, "-UNKNOWN", 8) ? ANSWER_ERROR : ANSWER_NONE;
	case '+':
		return ANSWER_VALUE;
	case ':':
		value[0] = number;
		return ANSWER_VALUE;
	case '$':
		if (number >= 0 && !fgets(line, sizeof(line), from))
			return ANSWER_NONE;
		value[0] = number < 0 ? -1 : atoll(line);
		return ANSWER_VALUE;
	case '*':
		if (number != 2 || read_answer(from, value) != ANSWER_VALUE)
			return ANSWER_NONE;
		return read_answer(from, value + 1);
	}
	return ANSWER_NONE;
}

static enum answer ask(FILE *redis, int64_t pair, struct operation *what)
{
	long long value[2] = { 0 };
	enum answer answer;
	int answers = 1;

	switch (what->kind) {
	case KIND_SET:
		fprintf(redis, "SET p%lld:%d %lld\r\n", (long long)pair, what->key, what->value);
		break;
	case KIND_GET:
		fprintf(redis, "GET p%lld:%d\r\n", (long long)pair, what->key);
		break;
	case KIND_INCR:
		fprintf(redis, "INCR p%lld:%d\r\n", (long long)pair, what->key);
		break;
	case KIND_BOTH:
		fprintf(redis, "MULTI\r\nINCR p%lld:%d\r\nGET p%lld:%d\r\nEXEC\r\n",
			(long long)pair, what->key, (long long)pair, !what->key);
		answers = 4;
		break;
	}
	fflush(redis);
	do {
		answer = read_answer(redis, value);
	} while (answer == ANSWER_VALUE && --answers);
	/* What else was sent has answers as well. */
	if (answer == ANSWER_ERROR && answers > 1)
		return ANSWER_NONE;
	what->result = value[0];
	if (what->kind == KIND_BOTH)
		what->value = value[1];
	return answer;
}

static void *client(void *number)
{
	static const char kinds[] = { KIND_SET, KIND_GET, KIND_GET, KIND_INCR, KIND_BOTH };
	unsigned int seed = (uintptr_t)number;
	FILE *redis = NULL;

	while (!ended && now_ns() < end_ns) {
		struct operation what = { 0 };
		enum answer answer;
		int64_t pair;

		usleep(PAUSE_US + rand_r(&seed) % PAUSE_US);
		if (!redis)
			redis = open_redis();
		if (!redis)
			continue;
		what.begin = now_ns();
		pair = what.begin / (PAIR_MS * 1000000ll);
		what.kind = kinds[rand_r(&seed) % sizeof(kinds)];
		what.key = rand_r(&seed) % KEYS;
		what.value = rand_r(&seed) % 1000000 * 1000ll;
		answer = ask(redis, pair, &what);
		what.end = answer == ANSWER_NONE ? OPEN_END : now_ns();
		if (answer == ANSWER_NONE) {
			fclose(redis);
			redis = NULL;
		}
		if (answer == ANSWER_ERROR)
			continue;
		flockfile(stdout);
		printf("%lld ", (long long)pair);
		write_operation(stdout, &what);
		funlockfile(stdout);
	}
	return NULL;
}

int main(int argc, char **argv)
{
	struct sigaction action = { .sa_handler = end };
	int count = argc == 6 ? atoi(argv[3]) : 0;
	pthread_t thread[64];
	sigset_t ends;

	if (count < 1 || count > 64 || inet_pton(AF_INET, argv[1], &server.sin_addr) != 1)
		return 1;
	server.sin_port = htons(atoi(argv[2]));
	end_ns = now_ns() + atoi(argv[4]) * 1000000000ll;
	signal(SIGPIPE, SIG_IGN);
	sigaction(SIGTERM, &action, NULL);
	/* This thread takes it: the others wait for answers. */
	sigemptyset(&ends);
	sigaddset(&ends, SIGTERM);
	pthread_sigmask(SIG_BLOCK, &ends, NULL);
	for (int i = 0; i < count; i++)
		pthread_create(&thread[i], NULL, client, (void *)(uintptr_t)(atoi(argv[5]) + i));
	pthread_sigmask(SIG_UNBLOCK, &ends, NULL);
	for (int i = 0; i < count; i++)
		pthread_join(thread[i], NULL);
	return 0;
}
