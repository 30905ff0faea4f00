// SPDX-License-Identifier: GPL-2.0
/*
 * A client of the channels of group kv, and of its generation guard.
 *
 *	channel open NAME...			open these channels on one socket
 *	channel echo NAME			print "open", then return each message to its sender
 *	channel send NAME NODE SIZE COUNT	print how many messages were queued
 *	channel ping NAME NODE SIZE COUNT	send to an echo, check the replies and print the
 *						milliseconds taken; SIZE 0 varies the size
 *	channel generation [NUMBER]		print the generation, or the result of each guarded
 *						command with NUMBER as its generation
 *
 * An error ends it with the name of the error and the kernel's message.
 */
#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <time.h>

#include <linux/paxos.h>

#include "raw.h"

#define WINDOW	8u	/* messages in flight */

struct ping {
	const char *name;
	uint16_t node;
	uint32_t size, received;
};

static void begin(uint8_t command, uint16_t flags)
{
	raw_begin(raw_family, flags, command, PAXOS_GENL_VERSION);
	raw_put_string(PAXOS_A_GROUP, "kv");
}

struct ack {
	int error;
	char text[RAW_TEXT_MAX];
};

static bool take_ack(const struct nlmsghdr *header, void *context)
{
	struct ack *ack = context;

	if (header->nlmsg_type == NLMSG_ERROR)
		ack->error = raw_error(header, ack->text);
	return header->nlmsg_type == NLMSG_ERROR;
}

static struct ack await_ack(void)
{
	struct ack ack;

	while (!raw_receive(take_ack, &ack))
		;
	return ack;
}

static void open_channel(const char *name)
{
	struct ack ack;

	begin(PAXOS_CMD_CHANNEL_OPEN, NLM_F_ACK);
	raw_put_string(PAXOS_A_CHANNEL, name);
	raw_send();
	ack = await_ack();
	if (ack.error)
		raw_refused(ack.error, ack.text);
}

static void send_data(const char *name, uint16_t node, const void *data, size_t size,
		      uint16_t flags)
{
	begin(PAXOS_CMD_CHANNEL_SEND, flags);
	raw_put_string(PAXOS_A_CHANNEL, name);
	raw_put(PAXOS_A_NODE, &node, sizeof(node));
	raw_put(PAXOS_A_DATA, data, size);
	raw_send();
}

/* The contents of message number @index; *@size is chosen if it is 0. */
static const uint8_t *contents(uint32_t index, uint32_t *size)
{
	static const uint32_t sizes[] = {
		1, 2, 1023, 1025, 4093, 4095, 4096, 4097, 16385, PAXOS_VALUE_MAX - 1,
		PAXOS_VALUE_MAX,
	};
	static uint8_t pattern[PAXOS_VALUE_MAX + 512];

	if (!pattern[1])
		for (size_t i = 0; i < sizeof(pattern); i++)
			pattern[i] = i ^ i >> 8;
	*size = *size ?: sizes[index % (sizeof(sizes) / sizeof(sizes[0]))];
	return pattern + index % 256;
}

/* The data of @header, which must be a message on channel @name. */
static const struct nlattr *data_of(const struct nlmsghdr *header, const char *name)
{
	char text[RAW_TEXT_MAX];

	if (header->nlmsg_type == NLMSG_ERROR)
		raw_refused(raw_error(header, text), text);
	if (*(const uint8_t *)NLMSG_DATA(header) != PAXOS_CMD_CHANNEL_MESSAGE ||
	    header->nlmsg_seq ||
	    strcmp(raw_string(raw_top(header, PAXOS_A_GROUP), text), "kv") ||
	    strcmp(raw_string(raw_top(header, PAXOS_A_CHANNEL), text), name) ||
	    !raw_top(header, PAXOS_A_DATA))
		raw_refused(EPROTO, "unexpected message");
	return raw_top(header, PAXOS_A_DATA);
}

static bool take_and_echo(const struct nlmsghdr *header, void *name)
{
	const struct nlattr *data = data_of(header, name);

	send_data(name, raw_number(raw_top(header, PAXOS_A_NODE)), raw_data(data),
		  raw_size(data), 0);
	return false;
}

static bool take_reply(const struct nlmsghdr *header, void *context)
{
	struct ping *ping = context;
	const struct nlattr *data = data_of(header, ping->name);
	uint32_t size = ping->size;
	const uint8_t *expected = contents(ping->received++, &size);

	if (raw_number(raw_top(header, PAXOS_A_NODE)) != ping->node || raw_size(data) != size ||
	    memcmp(raw_data(data), expected, size))
		raw_refused(EPROTO, "the reply differs from the message");
	return true;
}

static uint64_t now_ms(void)
{
	struct timespec now;

	clock_gettime(CLOCK_MONOTONIC, &now);
	return now.tv_sec * 1000ull + now.tv_nsec / 1000000;
}

static void run_ping(struct ping *ping, uint32_t count)
{
	struct timeval patience = { .tv_sec = 20 };
	uint64_t began = now_ms();
	uint32_t sent = 0, size;
	const uint8_t *data;

	if (setsockopt(raw_fd, SOL_SOCKET, SO_RCVTIMEO, &patience, sizeof(patience)))
		raw_die("setsockopt");
	open_channel(ping->name);
	while (ping->received < count) {
		while (sent < count && sent - ping->received < WINDOW) {
			size = ping->size;
			data = contents(sent++, &size);
			send_data(ping->name, ping->node, data, size, 0);
		}
		raw_receive(take_reply, ping);
	}
	printf("%" PRIu64 "\n", now_ms() - began);
}

static void run_send(const char *name, uint16_t node, uint32_t size, uint32_t count)
{
	static const uint8_t zeros[PAXOS_VALUE_MAX + 1];
	struct ack ack = {};
	uint32_t sent;

	for (sent = 0; sent < count && !ack.error; sent += !ack.error) {
		send_data(name, node, zeros, size < sizeof(zeros) ? size : sizeof(zeros),
			  NLM_F_ACK);
		ack = await_ack();
	}
	printf("%u queued\n", sent);
	fflush(stdout);
	if (ack.error)
		raw_refused(ack.error, ack.text);
}

static bool take_generation(const struct nlmsghdr *header, void *generation)
{
	char text[RAW_TEXT_MAX];

	if (header->nlmsg_type != raw_family)
		raw_refused(raw_error(header, text), text);
	*(uint64_t *)generation = raw_number(raw_top(header, PAXOS_A_GENERATION));
	return true;
}

static bool take_result(const struct nlmsghdr *header, void *context)
{
	struct ack *ack = context;

	if (!take_ack(header, ack))
		ack->error = raw_number(raw_inside(raw_top(header, PAXOS_A_RESULT),
						   PAXOS_RESULT_A_ERROR));
	return true;
}

static void try_guarded(uint8_t command, uint64_t generation)
{
	struct ack ack;

	begin(command, 0);
	raw_put_u64(PAXOS_A_GENERATION, generation);
	if (command == PAXOS_CMD_PROPOSE)
		raw_put_proposal("guarded", 1, 0);
	else if (command != PAXOS_CMD_BARRIER)
		raw_put_u64(PAXOS_A_SLOT, 1);
	if (command == PAXOS_CMD_CLAIM_SET)
		raw_put_string(PAXOS_A_CLAIM, "guarded");
	raw_send();
	raw_receive(take_result, &ack);
	printf("%s ", ack.error ? strerrorname_np(ack.error) : "ok");
}

static void run_generation(const char *number)
{
	static const uint8_t commands[] = {
		PAXOS_CMD_PROPOSE, PAXOS_CMD_BARRIER, PAXOS_CMD_CLAIM_SET, PAXOS_CMD_TRIM,
		PAXOS_CMD_SNAPSHOT_INSTALLED,
	};
	uint64_t generation = 0;

	if (!number) {
		begin(PAXOS_CMD_LEARN, NLM_F_DUMP);
		raw_send();
		raw_receive(take_generation, &generation);
		printf("%" PRIu64 "\n", generation);
	}
	for (size_t i = 0; number && i < sizeof(commands); i++)
		try_guarded(commands[i], strtoull(number, NULL, 10));
}

int main(int argc, char **argv)
{
	const char *verb = argc > 1 ? argv[1] : "";
	/* The most that an unprivileged process gets by default. */
	int buffer = 212992;

	raw_open();
	raw_resolve(NULL);
	if (setsockopt(raw_fd, SOL_SOCKET, SO_RCVBUF, &buffer, sizeof(buffer)))
		raw_die("setsockopt");
	if (!strcmp(verb, "open")) {
		for (int i = 2; i < argc; i++)
			open_channel(argv[i]);
	} else if (!strcmp(verb, "echo") && argc == 3) {
		open_channel(argv[2]);
		puts("open");
		fflush(stdout);
		for (;;)
			raw_receive(take_and_echo, argv[2]);
	} else if (!strcmp(verb, "send") && argc == 6) {
		run_send(argv[2], atoi(argv[3]), atoi(argv[4]), atoi(argv[5]));
	} else if (!strcmp(verb, "ping") && argc == 6) {
		run_ping(&(struct ping) { argv[2], atoi(argv[3]), atoi(argv[4]), 0 },
			 atoi(argv[5]));
	} else if (!strcmp(verb, "generation") && argc <= 3) {
		run_generation(argv[2]);
	} else {
		fputs("usage: see the top of programs/channel.c\n", stderr);
		return 2;
	}
	return 0;
}
