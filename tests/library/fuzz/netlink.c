// SPDX-License-Identifier: GPL-2.0
/*
 * Netlink replies, read by the real log/link.c and the client below it.  The Makefile replaces
 * their socket calls with the functions here, so no socket is opened.
 *
 * An input is a byte that selects the call, followed by datagrams as pieces.  An empty datagram is
 * an overrun.  Sequence number 1 stands for that of the last request.
 */
#include <errno.h>
#include <poll.h>
#include <stdlib.h>

#include <netlink/genl/genl.h>
#include <sanitizer/asan_interface.h>

#include "fuzz.h"
#include "log/link.h"
#include "wire.h"

#define FAMILY		33
#define GUARD_BYTES	(64 * KIB)	/* after a datagram; no attribute is longer */

enum call { RECEIVE, STATUS, LEARN, CALL, LISTEN, STATS, MEMBERS, GROUPS, EVENTS, ANSWERS, CALLS };

static struct reader input;
static uint32_t sequence;
static volatile unsigned int sink;

int fake_genl_connect(struct nl_sock *socket)
{
	return 0;
}

int fake_genl_ctrl_resolve(struct nl_sock *socket, const char *name)
{
	return FAMILY;
}

int fake_genl_ctrl_resolve_grp(struct nl_sock *socket, const char *family, const char *name)
{
	return 1;
}

int fake_nl_socket_add_membership(struct nl_sock *socket, int group)
{
	return 0;
}

int fake_setsockopt(int fd, int level, int name, const void *value, socklen_t size)
{
	return 0;
}

int fake_poll(struct pollfd *pollers, nfds_t count, int timeout_ms)
{
	if (!input.left)
		time_us += timeout_ms * MS;
	return input.left > 0;
}

ssize_t fake_sendto(int fd, const struct nlmsghdr *header, size_t size, int flags,
		    const struct sockaddr *to, socklen_t to_size)
{
	require(header->nlmsg_len == size);
	if (genlmsg_hdr((struct nlmsghdr *)header)->cmd != PAXOS_CMD_RESULTS)
		sequence = header->nlmsg_seq;
	return size;
}

ssize_t fake_recvfrom(int fd, unsigned char *buffer, size_t room, int flags, struct sockaddr *from,
		      socklen_t *from_size)
{
	struct nlmsghdr *header = (struct nlmsghdr *)buffer;
	struct reader datagram;

	errno = input.left ? ENOBUFS : EAGAIN;
	datagram = input_piece(&input);
	if (!datagram.left)
		return -1;
	ASAN_UNPOISON_MEMORY_REGION(buffer, datagram.left);
	ASAN_POISON_MEMORY_REGION(buffer + datagram.left, GUARD_BYTES);
	memcpy(buffer, datagram.at, datagram.left);
	for (int left = datagram.left; NLMSG_OK(header, left); header = NLMSG_NEXT(header, left))
		if (header->nlmsg_seq == 1)
			header->nlmsg_seq = sequence;
	return datagram.left;
}

static void touch(const void *data, size_t size)
{
	free(duplicate(data, size));
}

static void on_result(void *context, uint32_t ticket, const struct ipc_result *result)
{
	require(strlen(result->message) < sizeof(result->message));
}

static void on_refused(void *context, uint32_t ticket, int error, const char *why)
{
	require(error < 0 && strlen(why) < IPC_PROBLEM_MAX);
}

static void on_learned(void *context, uint64_t slot)
{
}

static void on_message(void *context, uint16_t node, const void *data, size_t size)
{
	touch(data, size);
}

static int on_head(void *context, const struct ipc_log *log)
{
	return 0;
}

static int on_entry(void *context, const struct ipc_entry *entry)
{
	touch(entry->value, entry->length);
	return 0;
}

static bool on_event(void *context, const struct ipc_event *event)
{
	return strlen(event->reason) + strlen(event->why) + strlen(event->claim) < 400;
}

static void on_answer(void *context, const struct ipc_result *result)
{
	on_result(context, 0, result);
}

static void on_refusal(void *context, uint32_t ticket, int error)
{
}

static void read_status(struct link *link)
{
	struct ipc_status status;

	if (link_status(link, &status))
		return;
	require(status.peers <= PAXOS_NODES_MAX && status.claims <= PAXOS_CLAIMS_MAX &&
		status.lineage.ancestors <= PAXOS_ANCESTORS_MAX);
	require(strlen(status.reason) < sizeof(status.reason));
}

static void call_link(struct link *link, enum call call)
{
	const struct link_events events = { NULL, on_result, on_refused, on_learned, on_message };
	const struct link_request request = { .command = LINK_TRIM, .slot = 1, .timeout_ms = 100 };
	const struct ipc_reader reader = { NULL, on_head, on_entry };
	struct ipc_result result;

	if (call == RECEIVE)
		link_receive(link, &events, 1);
	else if (call == STATUS)
		read_status(link);
	else if (call == LEARN)
		link_learn(link, 1, 0, &reader);
	else if (call == CALL)
		link_call(link, &request, &result);
	else
		link_listen(link, "channel");
	sink += strlen(link_error(link, -EIO));
}

static void call_client(struct ipc *ipc, enum call call)
{
	const struct ipc_answers answers = { NULL, on_answer, on_refusal };
	const struct ipc_listener listener = { NULL, on_event };
	struct ipc_group *groups = NULL;
	struct ipc_peer *members = NULL;
	struct ipc_stats stats;
	unsigned int count;
	uint64_t slot;

	if (call == STATS)
		ipc_stats(ipc, "test", false, &stats);
	else if (call == MEMBERS)
		ipc_member_list(ipc, "test", &members, &count, &slot);
	else if (call == GROUPS)
		ipc_group_list(ipc, &groups, &count);
	else if (call == EVENTS)
		ipc_events_read(ipc, &listener, 1);
	else
		ipc_answers(ipc, &answers, 1);
	free(groups);
	free(members);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	char problem[IPC_PROBLEM_MAX];
	static struct link *link;
	static struct ipc *ipc;
	enum call call;
	int error;

	if (!link) {
		ipc = ipc_open(&error, problem);
		require(ipc && !ipc_events_join(ipc) && !link_open(&link, "test", problem));
	}
	input = (struct reader) { .at = data, .left = size };
	call = input_byte(&input) % CALLS;
	if (call < STATS)
		call_link(link, call);
	else
		call_client(ipc, call);
	return 0;
}

/* Every type up to @last, each with a value that suits any integer, address or string. */
static void put_all(struct nl_msg *message, int last)
{
	static const char value[16] = { AF_INET };

	for (int type = 1; type <= last; type++)
		nla_put(message, type, sizeof(value), value);
}

static void put_nest(struct nl_msg *message, int type, int last)
{
	struct nlattr *nest = nla_nest_start(message, type);

	put_all(message, last);
	if (type == PAXOS_A_STATUS && last == PAXOS_STATUS_A_MAX) {
		put_nest(message, PAXOS_STATUS_A_PEER, PAXOS_PEER_A_MAX);
		put_nest(message, PAXOS_STATUS_A_STRAY, PAXOS_STRAY_A_MAX);
		put_nest(message, PAXOS_STATUS_A_REPLAY, PAXOS_REPLAY_A_MAX);
		for (int i = 0; i <= PAXOS_ANCESTORS_MAX; i++)
			put_nest(message, PAXOS_STATUS_A_ANCESTOR, PAXOS_ANCESTOR_A_MAX);
		for (int i = 0; i <= PAXOS_CLAIMS_MAX; i++)
			put_nest(message, PAXOS_STATUS_A_CLAIM, 1);
		for (int i = 0; i < PAXOS_NODES_MAX; i++)
			put_nest(message, PAXOS_STATUS_A_PEER, 0);
	} else if (type == PAXOS_A_STATS && last == PAXOS_STATS_A_MAX) {
		put_nest(message, PAXOS_STATS_A_COMMIT, PAXOS_HISTOGRAM_A_MAX);
	}
	nla_nest_end(message, nest);
}

static void seed_message(struct nl_msg *message)
{
	seed_piece(nlmsg_hdr(message), nlmsg_hdr(message)->nlmsg_len);
	nlmsg_free(message);
}

static void seed_last(int type, int error)
{
	struct nl_msg *message = nlmsg_alloc();
	struct nlmsgerr body = { .error = error };

	nlmsg_put(message, 0, 1, type, 0, error ? NLM_F_ACK_TLVS | NLM_F_CAPPED : 0);
	nlmsg_append(message, &body, type == NLMSG_DONE ? sizeof(int) : sizeof(body),
		     NLMSG_ALIGNTO);
	if (error)
		nla_put_string(message, NLMSGERR_ATTR_MSG, "Unknown attribute type");
	seed_message(message);
}

static void seed_short_error(int error)
{
	struct nl_msg *message = nlmsg_alloc();

	nlmsg_put(message, 0, 1, NLMSG_ERROR, 0, 0);
	nlmsg_append(message, &error, sizeof(error), NLMSG_ALIGNTO);
	seed_byte(RECEIVE);
	seed_message(message);
	seed_end();
}

void make_seeds(void)
{
	static const struct {
		enum call call;
		int command, nest, last, end;
	} seeds[] = {
		{ RECEIVE, PAXOS_CMD_PROPOSE, PAXOS_A_RESULT, PAXOS_RESULT_A_MAX, NLMSG_ERROR },
		{ RECEIVE, PAXOS_CMD_LEARNED, PAXOS_A_SLOT, 1, NLMSG_ERROR },
		{ RECEIVE, PAXOS_CMD_CHANNEL_MESSAGE, PAXOS_A_DATA, 1, NLMSG_ERROR },
		{ STATUS, PAXOS_CMD_STATUS, PAXOS_A_STATUS, PAXOS_STATUS_A_MAX, NLMSG_ERROR },
		{ LEARN, PAXOS_CMD_LEARN, PAXOS_A_GENERATION, 1, NLMSG_DONE },
		{ LEARN, PAXOS_CMD_LEARN, PAXOS_A_ENTRY, PAXOS_ENTRY_A_MAX, NLMSG_DONE },
		{ CALL, PAXOS_CMD_TRIM, PAXOS_A_RESULT, PAXOS_RESULT_A_MAX, NLMSG_ERROR },
		{ LISTEN, PAXOS_CMD_CHANNEL_OPEN, PAXOS_A_CHANNEL, 0, NLMSG_ERROR },
		{ STATS, PAXOS_CMD_STATS, PAXOS_A_STATS, PAXOS_STATS_A_MAX, NLMSG_ERROR },
		{ MEMBERS, PAXOS_CMD_MEMBER_GET, PAXOS_A_PEER, PAXOS_PEER_A_MAX, NLMSG_DONE },
		{ GROUPS, PAXOS_CMD_GROUP_GET, PAXOS_A_LISTEN, 2, NLMSG_DONE },
		{ EVENTS, PAXOS_CMD_EVENT, PAXOS_A_EVENT, PAXOS_EVENT_A_MAX, NLMSG_DONE },
		{ ANSWERS, PAXOS_CMD_PROPOSE, PAXOS_A_RESULT, PAXOS_RESULT_A_MAX, NLMSG_ERROR },
	};

	for (size_t i = 0; i < 2 * COUNT(seeds); i++) {
		struct nl_msg *message = nlmsg_alloc_size(16 * KIB);

		genlmsg_put(message, 0, 1, FAMILY, 0, 0, seeds[i / 2].command, PAXOS_GENL_VERSION);
		nla_put_string(message, PAXOS_A_GROUP, "test");
		put_nest(message, seeds[i / 2].nest, seeds[i / 2].last);
		seed_byte(seeds[i / 2].call);
		seed_message(message);
		seed_last(seeds[i / 2].end, i % 2 ? -EINVAL : 0);
		seed_end();
	}
	seed_short_error(-EINVAL);
	seed_short_error(INT32_MIN);
}
