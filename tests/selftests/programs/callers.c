// SPDX-License-Identifier: GPL-2.0
/*
 * Callers who ask for anything: netlink messages of every command, nearly right or not, as a
 * seed draws them.
 *
 *	callers DEVICE SEED COUNT	"COMMAND ASKED ACCEPTED ERROR" for each command: its last error
 *
 * They use, delete and create the group kv on that device.  All addresses that they name are of
 * the loopback, and nothing else may be up: what they tell a group, that sends datagrams to.
 */
#include <arpa/inet.h>
#include <errno.h>
#include <fcntl.h>
#include <ifaddrs.h>
#include <net/if.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include <linux/genetlink.h>
#include <linux/paxos.h>

#include "raw.h"

#define ASKED_MAX	4096u	/* requests whose answer is counted */
#define SOCKET_AGE	3000u	/* requests, about; then what is unanswered goes with it */
#define TOGETHER	32u	/* requests that leave at once, or the way there would cost most */
#define ATTRS_MAX	18u

enum kind {
	GROUP, DEVICE, FD, ADDRESS, FLAG, U8, U16, U32, U64, MS, KEY, KEY_ID, PROPOSAL, DATA, CLAIM,
	REPORT,
};

static const uint8_t kind_of[PAXOS_A_MAX + 1] = {
	[PAXOS_A_GROUP] = GROUP, [PAXOS_A_DEVICE] = DEVICE, [PAXOS_A_DEVICE_FD] = FD,
	[PAXOS_A_LISTEN] = ADDRESS, [PAXOS_A_ADDRESS] = ADDRESS,
	[PAXOS_A_SECOND_ADDRESS] = ADDRESS,
	[PAXOS_A_INSECURE] = FLAG, [PAXOS_A_FORCE] = FLAG, [PAXOS_A_RESET] = FLAG,
	[PAXOS_A_ALL] = FLAG, [PAXOS_A_GID_SNAPSHOTS] = FLAG, [PAXOS_A_EXCLUSIVE] = FLAG,
	[PAXOS_A_MODE] = U8, [PAXOS_A_LEARN] = U8, [PAXOS_A_ROLE] = U8, [PAXOS_A_MEMBER_OP] = U8,
	[PAXOS_A_NODE] = U16, [PAXOS_A_OTHER] = U16, [PAXOS_A_GID] = U32,
	[PAXOS_A_HEARTBEAT_MS] = MS, [PAXOS_A_ELECTION_MS] = MS, [PAXOS_A_TIMEOUT_MS] = MS,
	[PAXOS_A_SLOT] = U64, [PAXOS_A_COUNT] = U64, [PAXOS_A_RETAIN] = U64,
	[PAXOS_A_KEY] = KEY, [PAXOS_A_NEXT_KEY] = KEY, [PAXOS_A_KEY_ID] = KEY_ID,
	[PAXOS_A_PROPOSAL] = PROPOSAL, [PAXOS_A_CLAIM] = CLAIM, [PAXOS_A_PRIORITY] = U8,
	[PAXOS_A_STREAM] = U64,
	[PAXOS_A_GENERATION] = U64, [PAXOS_A_CHANNEL] = GROUP, [PAXOS_A_DATA] = DATA,
	[PAXOS_A_REPORT] = REPORT, [PAXOS_A_GID_NAME] = GROUP, [PAXOS_A_JOINING] = U8,
};

/* What each command takes besides GROUP; 0 ends it. */
static const uint8_t takes[PAXOS_CMD_MAX + 1][ATTRS_MAX] = {
	[PAXOS_CMD_GROUP_ADD] = {
		PAXOS_A_DEVICE, PAXOS_A_DEVICE_FD, PAXOS_A_LISTEN, PAXOS_A_INSECURE,
		PAXOS_A_HEARTBEAT_MS, PAXOS_A_ELECTION_MS, PAXOS_A_MODE, PAXOS_A_LEARN,
		PAXOS_A_ROLE, PAXOS_A_NODE, PAXOS_A_GID, PAXOS_A_RETAIN, PAXOS_A_GID_SNAPSHOTS,
		PAXOS_A_KEY, PAXOS_A_NEXT_KEY, PAXOS_A_PRIORITY, PAXOS_A_EXCLUSIVE,
		PAXOS_A_GID_NAME,
	},
	[PAXOS_CMD_PEER_ADD] = { PAXOS_A_NODE, PAXOS_A_ADDRESS, PAXOS_A_SECOND_ADDRESS },
	[PAXOS_CMD_PEER_DEL] = { PAXOS_A_NODE },
	[PAXOS_CMD_PROPOSE] = { PAXOS_A_PROPOSAL, PAXOS_A_PROPOSAL, PAXOS_A_PROPOSAL },
	[PAXOS_CMD_LEARN] = { PAXOS_A_SLOT, PAXOS_A_COUNT },
	[PAXOS_CMD_BARRIER] = { PAXOS_A_TIMEOUT_MS },
	[PAXOS_CMD_LEADER_TRANSFER] = { PAXOS_A_NODE, PAXOS_A_TIMEOUT_MS },
	[PAXOS_CMD_MEMBER_CHANGE] = {
		PAXOS_A_MEMBER_OP, PAXOS_A_NODE, PAXOS_A_ADDRESS, PAXOS_A_OTHER, PAXOS_A_FORCE,
		PAXOS_A_TIMEOUT_MS,
	},
	[PAXOS_CMD_TRIM] = { PAXOS_A_SLOT, PAXOS_A_TIMEOUT_MS, PAXOS_A_ALL },
	[PAXOS_CMD_SNAPSHOT_INSTALLED] = { PAXOS_A_SLOT, PAXOS_A_TIMEOUT_MS },
	[PAXOS_CMD_STATS] = { PAXOS_A_RESET },
	[PAXOS_CMD_KEY_ADD] = { PAXOS_A_INSECURE, PAXOS_A_KEY },
	[PAXOS_CMD_KEY_USE] = { PAXOS_A_KEY_ID, PAXOS_A_FORCE },
	[PAXOS_CMD_KEY_DROP] = { PAXOS_A_KEY_ID, PAXOS_A_FORCE },
	[PAXOS_CMD_CLAIM_SET] = { PAXOS_A_CLAIM, PAXOS_A_SLOT, PAXOS_A_TIMEOUT_MS },
	[PAXOS_CMD_CLAIM_DEL] = { PAXOS_A_CLAIM, PAXOS_A_TIMEOUT_MS },
	[PAXOS_CMD_FINALIZE] = { PAXOS_A_TIMEOUT_MS },
	[PAXOS_CMD_GROUP_SET] = { PAXOS_A_RETAIN, PAXOS_A_PRIORITY, PAXOS_A_JOINING, PAXOS_A_NODE },
	[PAXOS_CMD_CHANNEL_OPEN] = { PAXOS_A_CHANNEL },
	[PAXOS_CMD_CHANNEL_SEND] = { PAXOS_A_CHANNEL, PAXOS_A_NODE, PAXOS_A_DATA },
	[PAXOS_CMD_CLAIM_REPORT] = { PAXOS_A_CLAIM, PAXOS_A_REPORT },
};

static const char *device;
static uint64_t random_state;
static uint32_t key_id[2];	/* the last two in replies: only the unused one can be dropped */
static uint8_t command_of[ASKED_MAX];
static unsigned int asked[PAXOS_CMD_MAX + 2], accepted[PAXOS_CMD_MAX + 2];
static int refused[PAXOS_CMD_MAX + 2];

static uint32_t below(uint32_t limit)
{
	random_state ^= random_state << 13;
	random_state ^= random_state >> 7;
	random_state ^= random_state << 17;
	return (random_state * 0x2545f4914f6cdd1dull >> 32) % limit;
}

static struct nlattr *put_address(uint16_t type)
{
	struct sockaddr_in6 six = {
		.sin6_family = AF_INET6, .sin6_port = htons(7400 + below(4)),
		.sin6_addr = IN6ADDR_LOOPBACK_INIT,
	};
	struct sockaddr_in four = {
		.sin_family = AF_INET, .sin_port = htons(below(16) ? 7400 + below(4) : 0),
		.sin_addr.s_addr = htonl(INADDR_LOOPBACK),
	};

	return below(8) ? raw_put(type, &four, sizeof(four)) : raw_put(type, &six, sizeof(six));
}

static struct nlattr *put_number(uint16_t type, size_t size)
{
	uint64_t value = below(8) ? below(8) : below(4) ? below(5000) : ~0ull >> below(64);

	return raw_put(type, &value, size);
}

static struct nlattr *put_key(uint16_t type)
{
	uint8_t key[PAXOS_KEY_SIZE];

	memset(key, below(3), sizeof(key));
	return raw_put(type, key, below(16) ? sizeof(key) : below(sizeof(key)));
}

/* A value, and who proposes it as a client of its own; or with more than there may be. */
static struct nlattr *put_proposal(void)
{
	static uint8_t value[PAXOS_VALUE_MAX + 8];
	struct nlattr *nest = raw_put(PAXOS_A_PROPOSAL | (below(32) ? NLA_F_NESTED : 0), NULL, 0);
	uint32_t timeout_ms = 1 + below(50);

	if (below(16))
		raw_put(PAXOS_PROPOSAL_A_VALUE, value, below(128) ? below(100) : below(sizeof(value)));
	if (below(8))
		put_number(PAXOS_PROPOSAL_A_COOKIE, 8);
	if (below(8))
		raw_put(PAXOS_PROPOSAL_A_TIMEOUT_MS, &timeout_ms, sizeof(timeout_ms));
	if (!below(4))
		put_number(1 + below(PAXOS_PROPOSAL_A_MAX + 1), 8);
	if (!below(4))
		put_number(1 + below(PAXOS_PROPOSAL_A_MAX + 1), 8);
	raw_end_nest(nest);
	return nest;
}

/* Its text is unterminated, and may be too long. */
static struct nlattr *put_report(void)
{
	struct nlattr *nest = raw_put(PAXOS_A_REPORT | (below(32) ? NLA_F_NESTED : 0), NULL, 0);
	uint8_t text[2 * PAXOS_REASON_MAX];

	memset(text, below(256), sizeof(text));
	put_number(PAXOS_REPORT_A_APPLIED, 8);
	if (below(2))
		put_number(PAXOS_REPORT_A_UNAPPLIED, 4);
	if (below(2))
		raw_put(PAXOS_REPORT_A_ERROR, text, below(sizeof(text)));
	if (!below(4))
		put_number(1 + below(PAXOS_REPORT_A_MAX + 1), 8);
	raw_end_nest(nest);
	return nest;
}

static struct nlattr *put_right(uint16_t type, int device_fd)
{
	static const char * const names[] = { "kv", "kv", "kv", "kv", "kv", "kv", "b", "", "a b" };
	static const uint8_t data[PAXOS_VALUE_MAX + 8];
	uint32_t number;

	switch (kind_of[type]) {
	case CLAIM:
		if (below(2)) {
			raw_put_string(type, below(2) ? "libpaxos" : "redis");
			return NULL;
		}
		__attribute__((fallthrough));
	case GROUP:
		raw_put_string(type, names[below(sizeof(names) / sizeof(names[0]))]);
		return NULL;
	case DEVICE:
		raw_put_string(type, device);
		return NULL;
	case FD:
		return raw_put(type, &device_fd, sizeof(device_fd));
	case ADDRESS:
		return put_address(type);
	case FLAG:
		return raw_put(type, NULL, 0);
	case U8:
		return put_number(type, 1);
	case U16:
		return put_number(type, 2);
	case U32:
		return put_number(type, 4);
	case U64:
		return put_number(type, 8);
	case MS:
		number = below(16) ? 10 + below(200) : below(~0u);
		return raw_put(type, &number, sizeof(number));
	case KEY:
		return put_key(type);
	case KEY_ID:
		number = below(4) ? key_id[below(2)] : 0;
		return raw_put(type, &number, sizeof(number));
	case DATA:
		return raw_put(type, data, below(32) ? below(100) : sizeof(data) - below(16));
	case REPORT:
		return put_report();
	default:
		return put_proposal();
	}
}

/* One in so many is of another length, or says that it is something else. */
static void put(uint16_t type, int device_fd)
{
	struct nlattr *attr = put_right(type, device_fd);

	if (!attr || kind_of[type] == ADDRESS || below(64))
		return;
	switch (below(3)) {
	case 0:
		attr->nla_len--;
		break;
	case 1:
		attr->nla_len = below(70000);
		break;
	case 2:
		attr->nla_type = below(PAXOS_A_MAX + 2);
		break;
	}
}

/* What a group needs to be there, so that the others have one to talk to. */
static void put_sound_group(int device_fd)
{
	struct sockaddr_in listen = {
		.sin_family = AF_INET, .sin_port = htons(7400),
		.sin_addr.s_addr = htonl(INADDR_LOOPBACK),
	};

	raw_put_string(PAXOS_A_GROUP, "kv");
	raw_put_string(PAXOS_A_DEVICE, device);
	raw_put(PAXOS_A_DEVICE_FD, &device_fd, sizeof(device_fd));
	raw_put(PAXOS_A_LISTEN, &listen, sizeof(listen));
}

static bool is_unclaimed(void)
{
	int fd = open(device, O_RDONLY | O_EXCL | O_CLOEXEC);

	return fd >= 0 && !close(fd);
}

/* Most commands need a group, so it is seldom deleted, and added often while it is missing. */
static uint8_t draw_command(void)
{
	if (!below(32) && is_unclaimed())
		return PAXOS_CMD_GROUP_ADD;
	return below(256) ? PAXOS_CMD_GROUP_DEL + 1 + below(PAXOS_CMD_MAX - 1) :
			    below(8) ? PAXOS_CMD_GROUP_ADD : PAXOS_CMD_GROUP_DEL;
}

static void ask(uint32_t number)
{
	uint8_t command = draw_command();
	bool adds = command == PAXOS_CMD_GROUP_ADD;
	int device_fd = adds ? open(device, O_RDWR | O_EXCL | O_CLOEXEC) : -1;
	static const uint16_t flags[] = { NLM_F_ACK, NLM_F_ACK, NLM_F_ACK, 0, NLM_F_DUMP };
	uint32_t i;

	raw_begin(raw_family, flags[below(5)], command, below(64) ? PAXOS_GENL_VERSION : below(256));
	if (adds && below(4)) {
		put_sound_group(device_fd);
	} else {
		/* GROUP_GET is accepted only without a group. */
		if (below(command == PAXOS_CMD_GROUP_GET ? 2 : 32))
			put(PAXOS_A_GROUP, -1);
		for (i = 0; command <= PAXOS_CMD_MAX && i < ATTRS_MAX && takes[command][i]; i++)
			if (below(4))
				put(takes[command][i], device_fd);
		if (!below(32))
			put(PAXOS_A_GENERATION, -1);
		else if (!below(32))
			put(1 + below(PAXOS_A_MAX), device_fd);
	}
	command_of[number % ASKED_MAX] = command;
	asked[command]++;
	raw_join();
	if (device_fd >= 0) {
		raw_send_together();
		close(device_fd);
	}
}

static void count(const struct nlmsghdr *header)
{
	/* Both begin with the error. */
	bool ends = header->nlmsg_type == NLMSG_ERROR || header->nlmsg_type == NLMSG_DONE;
	uint8_t command = command_of[header->nlmsg_seq % ASKED_MAX];
	int error = ends ? *(const int *)NLMSG_DATA(header) : 0;
	const struct nlattr *id;

	accepted[command] += ends && !error;
	if (error)
		refused[command] = -error;
	if (header->nlmsg_type != raw_family)
		return;
	id = raw_top(header, PAXOS_A_KEY_ID);
	if (id && raw_number(id) != key_id[0]) {
		key_id[1] = key_id[0];
		key_id[0] = raw_number(id);
	}
}

/* What has come by now; what did not fit is lost. */
static void listen_a_while(void)
{
	static char buffer[65536] __attribute__((aligned(8)));
	const struct nlmsghdr *header;
	int left;

	while ((left = recv(raw_fd, buffer, sizeof(buffer), MSG_DONTWAIT)) > 0)
		for (header = (void *)buffer; NLMSG_OK(header, left);
		     header = NLMSG_NEXT(header, left))
			count(header);
}

static void open_another(void)
{
	if (raw_fd)
		close(raw_fd);
	raw_open();
}

/* Is the loopback the only way for a datagram? */
static bool is_alone(void)
{
	struct ifaddrs *first, *at;
	bool alone = true;

	if (getifaddrs(&first))
		return false;
	for (at = first; at; at = at->ifa_next)
		if (at->ifa_flags & IFF_UP && !(at->ifa_flags & IFF_LOOPBACK))
			alone = false;
	freeifaddrs(first);
	return alone;
}

int main(int argc, char **argv)
{
	uint32_t sequence = 1, age = 0;

	if (argc != 4 || !is_alone()) {
		fputs("usage: callers DEVICE SEED COUNT, in a network namespace where only lo is up\n",
		      stderr);
		return 2;
	}
	device = argv[1];
	random_state = strtoull(argv[2], NULL, 10) * 0x9e3779b97f4a7c15ull | 1;
	open_another();
	raw_resolve(NULL);
	for (unsigned long left = strtoul(argv[3], NULL, 10); left; left--) {
		/* The family's id was asked for first. */
		ask(++sequence);
		if (left % TOGETHER != 1)
			continue;
		raw_send_together();
		listen_a_while();
		age += TOGETHER;
		if (age < SOCKET_AGE || below(4))
			continue;
		open_another();
		age = 0;
	}
	listen_a_while();
	for (int i = 1; i <= PAXOS_CMD_MAX; i++)
		printf("%d %u %u %s\n", i, asked[i], accepted[i], strerrorname_np(refused[i]));
	return 0;
}
