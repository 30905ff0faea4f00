// SPDX-License-Identifier: GPL-2.0
/*
 * A netlink client of the group kv that follows raw-log.md.
 *
 *	ordered stream|client ID SEQUENCE...	propose "ID.SEQUENCE" in order; print the results
 *	ordered burst COUNT			send that many requests before reading any result
 */
#include <errno.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include <linux/paxos.h>

#include "raw.h"

static const struct nlattr *results[PAXOS_INFLIGHT_MAX];
static unsigned int answered;

static void take_result(const struct nlattr *result, void *context)
{
	uint64_t cookie = raw_number(raw_inside(result, PAXOS_RESULT_A_COOKIE));

	(void)context;
	results[cookie] = memcpy(malloc(result->nla_len), result, result->nla_len);
	answered++;
}

static bool take_message(const struct nlmsghdr *header, void *context)
{
	char text[RAW_TEXT_MAX];

	if (header->nlmsg_type != NLMSG_ERROR)
		raw_each(header, PAXOS_A_RESULT, take_result, context);
	else if (raw_error(header, text))
		raw_refused(raw_error(header, text), text);
	return false;
}

/* After an overrun, read until the socket is empty, and then send RESULTS.  Counts the overruns. */
static unsigned int await_results(unsigned int count)
{
	struct pollfd poller = { .fd = raw_fd, .events = POLLIN };
	unsigned int overruns = 0;
	bool overrun = false;

	while (answered < count) {
		if (poll(&poller, 1, overrun ? 0 : 30000) > 0) {
			if (recv(raw_fd, NULL, 0, MSG_PEEK) < 0 && errno == ENOBUFS)
				overrun = ++overruns;
			else
				raw_receive(take_message, NULL);
		} else if (overrun) {
			raw_begin(raw_family, 0, PAXOS_CMD_RESULTS, PAXOS_GENL_VERSION);
			raw_send();
			overrun = false;
		} else {
			raw_refused(ETIMEDOUT, "a result is missing");
		}
	}
	return overruns;
}

static void begin_request(void)
{
	raw_begin(raw_family, 0, PAXOS_CMD_PROPOSE, PAXOS_GENL_VERSION);
	raw_put_string(PAXOS_A_GROUP, "kv");
}

static void burst(unsigned int count)
{
	int bytes = 16384;

	if (setsockopt(raw_fd, SOL_SOCKET, SO_RCVBUF, &bytes, sizeof(bytes)))
		raw_die("setsockopt");
	for (unsigned int i = 0; i < count; i++) {
		begin_request();
		raw_put_proposal("burst", i, 0);
		raw_send();
	}
	sleep(1);
	printf("all results after %s\n", await_results(count) ? "an overrun" : "no overrun");
}

static void propose(bool client, const char *id, int count, char **sequence)
{
	char value[64];

	begin_request();
	if (!client)
		raw_put_u64(PAXOS_A_STREAM, atoll(id));
	for (int i = 0; i < count; i++) {
		struct nlattr *nest = raw_put(PAXOS_A_PROPOSAL | NLA_F_NESTED, NULL, 0);

		raw_put(PAXOS_PROPOSAL_A_VALUE, value,
			snprintf(value, sizeof(value), "%s.%s", id, sequence[i]));
		raw_put_u64(PAXOS_PROPOSAL_A_COOKIE, i);
		raw_put_u64(PAXOS_PROPOSAL_A_SEQUENCE, atoll(sequence[i]));
		if (client) {
			raw_put_u64(PAXOS_PROPOSAL_A_CLIENT, atoll(id));
			raw_put(PAXOS_PROPOSAL_A_ORDERED, NULL, 0);
		}
		raw_end_nest(nest);
	}
	raw_send();
	await_results(count);
	for (int i = 0; i < count; i++) {
		int error = raw_number(raw_inside(results[i], PAXOS_RESULT_A_ERROR));

		printf("%s%s", error ? strerrorname_np(error) : "ok", i + 1 < count ? " " : "\n");
	}
}

int main(int argc, char **argv)
{
	raw_open();
	raw_resolve(NULL);
	if (argc == 3 && !strcmp(argv[1], "burst"))
		burst(atoi(argv[2]));
	else if (argc > 3)
		propose(!strcmp(argv[1], "client"), argv[2], argc - 3, argv + 3);
	else
		return 2;
	return 0;
}
