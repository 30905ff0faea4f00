// SPDX-License-Identifier: GPL-2.0
/* The attributes that libpaxos sends and reads in calls that the kernel answers at once. */
#include <errno.h>
#include <malloc.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include <netlink/genl/genl.h>

#include "paxos/version.h"
#include "../lib/wire.h"
#include "tap.h"

#define FAMILY 42
#define ABSENT (-1)

static struct ipc ipc = { .family = FAMILY };

/* The other end of the socket pair. */
static struct {
	int fd;
	unsigned int groups;
	uint32_t version;
	bool keep_copy;
	struct nlmsghdr request[64];		/* the last one, with its payload */
	struct nlattr *attr[PAXOS_A_MAX + 1];	/* of @request */
} kernel;

static void reply(struct nl_msg *message)
{
	if (send(kernel.fd, nlmsg_hdr(message), nlmsg_hdr(message)->nlmsg_len, 0) < 0)
		exit(1);
	nlmsg_free(message);
}

static void reply_status(void)
{
	struct nl_msg *message = nlmsg_alloc();
	struct nlattr *nest;

	genlmsg_put(message, 0, kernel.request->nlmsg_seq, FAMILY, 0, 0, PAXOS_CMD_STATUS, 1);
	nla_put_string(message, PAXOS_A_GROUP, "kv");
	nest = nla_nest_start(message, PAXOS_A_STATUS);
	nla_put_u32(message, PAXOS_STATUS_A_VERSION, kernel.version);
	nla_put_u8(message, PAXOS_STATUS_A_KEEP_COPY, kernel.keep_copy);
	nla_nest_end(message, nest);
	reply(message);
}

static void reply_success(int type)
{
	struct nl_msg *message = nlmsg_alloc();

	nlmsg_put(message, 0, kernel.request->nlmsg_seq, type, sizeof(struct nlmsgerr), 0);
	reply(message);
}

/* Each request is answered with the status of each group, which most calls ignore. */
ssize_t sendto(int, const void *request, size_t size, int, const struct sockaddr *, socklen_t)
{
	if (size > sizeof(kernel.request))
		exit(1);
	memcpy(kernel.request, request, size);
	nlmsg_parse(kernel.request, GENL_HDRLEN, kernel.attr, PAXOS_A_MAX, NULL);
	for (unsigned int i = 0; i < kernel.groups; i++)
		reply_status();
	reply_success(kernel.request->nlmsg_flags & NLM_F_DUMP ? NLMSG_DONE : NLMSG_ERROR);
	return size;
}

static int sent_keep_copy(void)
{
	struct nlattr *attr = kernel.attr[PAXOS_A_KEEP_COPY];

	return attr ? nla_get_u8(attr) : ABSENT;
}

static void test_copy_rule(void)
{
	static const struct {
		const char *name;
		uint8_t rule;
		int added, reloaded;
	} cases[] = {
		{ "single-copy = allow is sent at a start and a reload", IPC_COPY_ALLOW, 0, 0 },
		{ "so is single-copy = refuse", IPC_COPY_REFUSE, 1, 1 },
		{ "without the setting, only a reload sends the module's default", 0, ABSENT, 1 },
	};
	static struct ipc_status status;

	kernel.groups = 1;
	kernel.version = PAXOS_VERSION_CODE;
	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		struct ipc_group_add add = {
			.name = "kv", .device = "disk", .copy_rule = cases[i].rule,
		};
		struct ipc_group group;

		tap_ok(!ipc_group_add(&ipc, &add, &group) && sent_keep_copy() == cases[i].added &&
		       !ipc_group_set(&ipc, &add) && sent_keep_copy() == cases[i].reloaded,
		       cases[i].name);
	}
	tap_ok(!ipc_status(&ipc, "kv", &status) && status.copy_rule == IPC_COPY_ALLOW,
	       "a node that keeps no copy has single-copy = allow");
	kernel.keep_copy = true;
	tap_ok(!ipc_status(&ipc, "kv", &status) && status.copy_rule == IPC_COPY_REFUSE,
	       "one that keeps a copy has single-copy = refuse");
}

/* Returns the number of groups, or an error. */
static int list_statuses(unsigned int groups, uint32_t version)
{
	struct ipc_status *list;
	unsigned int count;
	int error;

	kernel.groups = groups;
	kernel.version = version;
	error = ipc_status_list(&ipc, &list, &count);
	if (error)
		return error;
	free(list);
	return count;
}

static size_t allocated(void)
{
	struct mallinfo2 heap = mallinfo2();

	return heap.uordblks + heap.hblkhd;
}

static void test_status_list(void)
{
	size_t before;

	tap_ok(list_statuses(0, PAXOS_VERSION_CODE) == 0, "a host may have no groups");
	tap_ok(list_statuses(2, PAXOS_VERSION_MIN_CODE) == 2,
	       "the groups of the oldest supported module are listed");
	before = allocated();
	tap_ok(list_statuses(2, PAXOS_VERSION_MIN_CODE - 1) == -EOPNOTSUPP,
	       "those of an older module are not");
	tap_ok(allocated() < before + sizeof(struct ipc_status), "and their list is freed");
}

/* Returns the slot in the condition that is sent for @proposal. */
static int64_t sent_condition(const struct ipc_proposal *proposal)
{
	struct nlattr *nest, *after;
	uint32_t sequence;

	if (ipc_propose_begin(&ipc, "kv", 256))
		exit(1);
	ipc_propose_add(&ipc, proposal);
	if (ipc_propose_send(&ipc, &sequence))
		exit(1);
	nest = kernel.attr[PAXOS_A_PROPOSAL];
	after = nla_find(nla_data(nest), nla_len(nest), PAXOS_PROPOSAL_A_AFTER);
	return after ? (int64_t)nla_get_u64(after) : ABSENT;
}

static void test_conditions(void)
{
	struct ipc_proposal proposal = { .value = "a", .length = 1 };

	tap_ok(sent_condition(&proposal) == ABSENT, "a plain proposal has no condition");
	proposal.conditional = true;
	tap_ok(sent_condition(&proposal) == 0, "a proposal can require an empty log");
	proposal.after = 90413;
	tap_ok(sent_condition(&proposal) == 90413, "or a last value in a given slot");
}

static void test_duplicate(void)
{
	struct nl_msg *message = nlmsg_alloc();
	struct nlattr *nest = nla_nest_start(message, PAXOS_A_RESULT);
	struct ipc_result result = { 0 };

	nla_put_u32(message, PAXOS_RESULT_A_ERROR, EALREADY);
	nla_put_u64(message, PAXOS_RESULT_A_SEQUENCE, 7);
	nla_put_u64(message, PAXOS_RESULT_A_CHECKSUM, 0x123456789a);
	nla_nest_end(message, nest);
	ipc_decode_result(nest, &result);
	nlmsg_free(message);
	tap_ok(result.error == EALREADY && result.newest == 7 && result.checksum == 0x123456789a,
	       "the result of a duplicate has the newest sequence number and the checksum");
}

int main(void)
{
	int end[2];

	ipc.buffer = malloc(IPC_BUFFER_BYTES);
	if (!ipc.buffer || socketpair(AF_UNIX, SOCK_SEQPACKET, 0, end))
		return 1;
	ipc.fd = end[0];
	kernel.fd = end[1];
	test_copy_rule();
	test_status_list();
	test_conditions();
	test_duplicate();
	return tap_done();
}
