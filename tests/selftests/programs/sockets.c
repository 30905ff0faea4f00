// SPDX-License-Identifier: GPL-2.0
/*
 * Many ordinary clients in one process, for bounds.sh and fairness.sh.
 *
 *	sockets MODE GROUP N [COUNT [BYTES]]
 *
 * opens N sockets.  Values have BYTES bytes.  The modes are:
 *
 *	idle		each socket completes one barrier.  Print the mean time of COUNT commits
 *			on another socket, in nanoseconds
 *	listen		the same, but each socket joins "learned" and never reads.  Fails unless
 *			a further listener is notified of the last commit
 *	leave		each socket queues COUNT values.  Print the microseconds that closing takes
 *	commit		each socket queues COUNT values.  Wait for all results
 *	confirm		the same with barriers.  Print the milliseconds that they take
 *	streams		like "commit", but each socket is an ordered stream with a new client id
 *	ids		the same for the last socket.  Each value of the others has a new client id
 *	values, barriers, claims
 *			each socket queues COUNT requests, or stops at ENOBUFS.  Print the number
 *			of queued requests and the longest refusal in microseconds; then sleep
 *	stragglers	like "values", but each value shares its message with 15 that time out
 */
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/random.h>
#include <sys/socket.h>
#include <time.h>
#include <unistd.h>

#include <linux/paxos.h>

#include "raw.h"

#define TIMEOUT_MS	600000
#define BATCH_MAX	64	/* small values in one message */
#define SHORT_LIVED	15

static const char *mode, *group;
static char value[PAXOS_VALUE_MAX + 1];
static unsigned int sockets, count, bytes;
static uint64_t last_slot, refusal_ns;
static int *fds;

static bool is_mode(const char *name)
{
	return !strcmp(mode, name);
}

static uint64_t now_ns(void)
{
	struct timespec now;

	clock_gettime(CLOCK_MONOTONIC, &now);
	return now.tv_sec * 1000000000ull + now.tv_nsec;
}

static void note_slot(uint64_t cookie, uint64_t slot, void *context)
{
	(void)cookie;
	(void)context;
	last_slot = slot;
}

static void await_results(unsigned int results)
{
	struct raw_results state = {
		.unanswered = results, .acknowledged = true, .take = note_slot,
	};

	raw_await_results(&state);
}

static void begin(uint8_t command)
{
	uint32_t timeout_ms = TIMEOUT_MS;

	raw_begin(raw_family, 0, command, PAXOS_GENL_VERSION);
	raw_put_string(PAXOS_A_GROUP, group);
	if (command != PAXOS_CMD_PROPOSE)
		raw_put(PAXOS_A_TIMEOUT_MS, &timeout_ms, sizeof(timeout_ms));
}

/* Add the next value of the current socket, in the modes with client ids. */
static void put_client_value(uint64_t cookie)
{
	bool ordered = is_mode("streams") || raw_fd == fds[sockets - 1];
	static uint64_t client, sequence;
	struct nlattr *nest;

	if (!client && getrandom(&client, sizeof(client), 0) < 0)
		raw_die("getrandom");
	if (!ordered || !(sequence % count))
		client++;
	nest = raw_put(PAXOS_A_PROPOSAL | NLA_F_NESTED, NULL, 0);
	raw_put(PAXOS_PROPOSAL_A_VALUE, value, bytes);
	raw_put_u64(PAXOS_PROPOSAL_A_COOKIE, cookie);
	raw_put_u64(PAXOS_PROPOSAL_A_CLIENT, client);
	raw_put_u64(PAXOS_PROPOSAL_A_SEQUENCE, ordered ? sequence++ % count + 1 : 1);
	if (ordered)
		raw_put(PAXOS_PROPOSAL_A_ORDERED, NULL, 0);
	raw_end_nest(nest);
}

static bool has_clients(void)
{
	return is_mode("streams") || is_mode("ids");
}

/* Build a message with at most @most of the mode's requests, and return their number. */
static unsigned int build(unsigned int most)
{
	unsigned int batch = bytes > 64 || is_mode("stragglers") ? 1 : BATCH_MAX;

	if (is_mode("barriers") || is_mode("confirm")) {
		begin(PAXOS_CMD_BARRIER);
		return 1;
	}
	if (is_mode("claims")) {
		begin(PAXOS_CMD_CLAIM_SET);
		raw_put_string(PAXOS_A_CLAIM, "sockets");
		raw_put_u64(PAXOS_A_SLOT, ++last_slot);
		return 1;
	}
	begin(PAXOS_CMD_PROPOSE);
	for (unsigned int i = 0; is_mode("stragglers") && i < SHORT_LIVED; i++)
		raw_put_proposal(value, 0, 1);
	batch = batch < most ? batch : most;
	for (unsigned int i = 0; i < batch; i++) {
		if (has_clients())
			put_client_value(i);
		else
			raw_put_proposal(value, i, TIMEOUT_MS);
	}
	return batch;
}

static bool take_refusal(const struct nlmsghdr *header, void *context)
{
	char text[RAW_TEXT_MAX];
	int *error = context;

	if (header->nlmsg_type != NLMSG_ERROR)
		return false;
	*error = raw_error(header, text);
	if (*error && (*error != ENOBUFS || !strstr(text, "the group has")))
		raw_refused(*error, text);
	return true;
}

/* Queue requests on the current socket until the group refuses one.  Returns their number. */
static unsigned int fill(void)
{
	unsigned int queued = 0;

	while (queued < count) {
		unsigned int batch = build(count - queued);
		uint64_t ns = now_ns();
		int error = 0;

		raw_send();
		while (!error && raw_ready(0))
			raw_receive(take_refusal, &error);
		ns = now_ns() - ns;
		if (error) {
			refusal_ns = ns > refusal_ns ? ns : refusal_ns;
			break;
		}
		queued += batch;
		if (is_mode("stragglers"))
			usleep(1000);
	}
	return queued;
}

static unsigned int fill_all(void)
{
	unsigned int queued = 0;

	for (unsigned int i = 0; i < sockets; i++) {
		raw_fd = fds[i];
		queued += fill();
	}
	return queued;
}

static void complete_all(void)
{
	uint64_t began = now_ns();

	for (unsigned int i = 0; i < sockets; i++) {
		raw_fd = fds[i];
		for (unsigned int queued = 0; queued < count; raw_send())
			queued += build(count - queued);
	}
	for (unsigned int i = 0; i < sockets; i++) {
		raw_fd = fds[i];
		await_results(count);
	}
	printf("%lu\n", (now_ns() - began) / 1000000);
}

static void leave(void)
{
	uint64_t began;

	if (fill_all() != sockets * count)
		raw_refused(ENOBUFS, "not all values were queued");
	began = now_ns();
	for (unsigned int i = 0; i < sockets; i++) {
		close(fds[i]);
		usleep(1);
	}
	printf("%lu\n", (now_ns() - began) / 1000);
}

static void join(uint32_t multicast)
{
	int on = 1;

	if (setsockopt(raw_fd, SOL_NETLINK, NETLINK_NO_ENOBUFS, &on, sizeof(on)) ||
	    setsockopt(raw_fd, SOL_NETLINK, NETLINK_ADD_MEMBERSHIP, &multicast, sizeof(multicast)))
		raw_die("setsockopt");
}

static void commit(unsigned int values)
{
	while (values--) {
		build(1);
		raw_send();
		await_results(1);
	}
}

static bool announces_last_slot(const struct nlmsghdr *header, void *context)
{
	(void)context;
	return raw_number(raw_top(header, PAXOS_A_SLOT)) >= last_slot;
}

/* The committing socket is the oldest, so that a search from the newest visits all the others. */
static void time_commits(int own, uint32_t learned)
{
	uint64_t began;

	raw_fd = own;
	commit(1);
	for (unsigned int i = 0; i < sockets; i++) {
		raw_fd = fds[i];
		if (is_mode("listen")) {
			join(learned);
			continue;
		}
		begin(PAXOS_CMD_BARRIER);
		raw_send();
		await_results(1);
	}
	raw_fd = own;
	commit(10);
	began = now_ns();
	commit(count);
	printf("%lu\n", (now_ns() - began) / count);
	if (!is_mode("listen"))
		return;
	raw_open();
	fds[sockets] = raw_fd;
	raw_resolve(NULL);
	join(learned);
	raw_fd = own;
	commit(3);
	raw_fd = fds[sockets];
	alarm(2);
	while (!raw_receive(announces_last_slot, NULL))
		;
}

int main(int argc, char **argv)
{
	uint32_t learned;
	int own;

	if (argc < 4) {
		fputs("usage: sockets MODE GROUP N [COUNT [BYTES]]\n", stderr);
		return 2;
	}
	mode = argv[1];
	group = argv[2];
	sockets = atoi(argv[3]);
	count = argc > 4 ? atoi(argv[4]) : 1;
	bytes = argc > 5 ? atoi(argv[5]) : 8;
	memset(value, 'x', bytes < PAXOS_VALUE_MAX ? bytes : PAXOS_VALUE_MAX);
	fds = calloc(sockets + 1, sizeof(*fds));
	if (!fds)
		raw_die("calloc");
	raw_open();
	own = raw_fd;
	learned = raw_resolve(PAXOS_MCGRP_LEARNED_NAME);
	for (unsigned int i = 0; i < sockets; i++) {
		raw_open();
		fds[i] = raw_fd;
		/* The first request gives the socket its port id. */
		if (is_mode("listen"))
			raw_resolve(NULL);
	}
	if (is_mode("idle") || is_mode("listen")) {
		time_commits(own, learned);
	} else if (is_mode("commit") || is_mode("confirm") || has_clients()) {
		complete_all();
	} else if (is_mode("leave")) {
		leave();
	} else {
		unsigned int queued = fill_all();

		printf("%u %lu\n", queued, refusal_ns / 1000);
		fflush(stdout);
		pause();
	}
	return 0;
}
