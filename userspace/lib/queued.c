// SPDX-License-Identifier: LGPL-2.1-only
/*
 * Commands that the kernel queues: it refuses the request at once, or answers with
 * the same sequence number when there is an outcome.  The answer may come in the
 * middle of another exchange.  No acknowledgment is requested, because it would
 * only follow the answer.
 */
#include <errno.h>
#include <string.h>

#include "clock.h"
#include "wire.h"

#define ASK_AGAIN_MS 500	/* for an answer that the receive buffer refused */

void ipc_take_queued(struct ipc *ipc, const struct nlmsghdr *header)
{
	struct nlattr *attr[PAXOS_A_MAX + 1];

	if (!ipc->queued.sequence || header->nlmsg_seq != ipc->queued.sequence)
		return;
	if (header->nlmsg_type == NLMSG_ERROR) {
		ipc->queued.refusal = ipc_take_error(ipc, header);
	} else if (header->nlmsg_type == ipc->family && ipc_attributes(header, attr) &&
		   attr[PAXOS_A_RESULT]) {
		ipc_decode_result(attr[PAXOS_A_RESULT], &ipc->queued.result);
		ipc->queued.answered = true;
	}
}

/* Reads one datagram.  Returns 0, or the error of ipc_receive(). */
static int take_datagram(struct ipc *ipc, int timeout_ms)
{
	struct nlmsghdr *header = (struct nlmsghdr *)ipc->buffer;
	int left = ipc_receive(ipc, ipc->fd, timeout_ms);

	if (left < 0)
		return left;
	for (; nlmsg_ok(header, left); header = nlmsg_next(header, &left))
		ipc_take_queued(ipc, header);
	return 0;
}

int ipc_send_queued(struct ipc *ipc, struct nl_msg *message)
{
	int error;

	memset(&ipc->queued, 0, sizeof(ipc->queued));
	error = ipc_send(ipc, message, &ipc->queued.sequence);
	/* A refusal is in the socket by now.  If it was lost, ipc_await() times out. */
	while ((!error || error == -ENOBUFS) && !ipc->queued.answered && !ipc->queued.refusal)
		error = take_datagram(ipc, 0);
	return ipc->queued.refusal ?: error == -ETIMEDOUT ? 0 : error;
}

int ipc_await(struct ipc *ipc, struct ipc_result *result, int timeout_ms)
{
	uint64_t now = now_us(), end_us = now + timeout_ms * 1000ull;

	while (!ipc->queued.answered) {
		int wait_ms, error;

		now = now_us();
		if (now >= end_us)
			return -ETIMEDOUT;
		wait_ms = (end_us - now + 999) / 1000;
		error = take_datagram(ipc, wait_ms < ASK_AGAIN_MS ? wait_ms : ASK_AGAIN_MS);
		if (error == -ETIMEDOUT || error == -ENOBUFS)
			error = ipc_results_again(ipc);
		if (error)
			return error;
	}
	*result = ipc->queued.result;
	return 0;
}

static int plain_request(struct ipc *ipc, uint8_t command, const char *group, uint32_t timeout_ms)
{
	struct nl_msg *message = ipc_group_request(ipc, command, group, 64);

	if (!message)
		return -ENOMEM;
	NLA_PUT_U32(message, PAXOS_A_TIMEOUT_MS, timeout_ms);
	return ipc_send_queued(ipc, message);

nla_put_failure:
	nlmsg_free(message);
	return -ENOMEM;
}

int ipc_barrier(struct ipc *ipc, const char *group, uint32_t timeout_ms)
{
	return plain_request(ipc, PAXOS_CMD_BARRIER, group, timeout_ms);
}

int ipc_finalize(struct ipc *ipc, const char *group, uint32_t timeout_ms)
{
	return plain_request(ipc, PAXOS_CMD_FINALIZE, group, timeout_ms);
}

int ipc_leader_transfer(struct ipc *ipc, const char *group, uint16_t node, uint32_t timeout_ms)
{
	struct nl_msg *message = ipc_group_request(ipc, PAXOS_CMD_LEADER_TRANSFER, group, 64);

	if (!message)
		return -ENOMEM;
	NLA_PUT_U16(message, PAXOS_A_NODE, node);
	NLA_PUT_U32(message, PAXOS_A_TIMEOUT_MS, timeout_ms);
	return ipc_send_queued(ipc, message);

nla_put_failure:
	nlmsg_free(message);
	return -ENOMEM;
}

int ipc_member_change(struct ipc *ipc, const struct ipc_member_change *change)
{
	struct nl_msg *message = ipc_group_request(ipc, PAXOS_CMD_MEMBER_CHANGE, change->group,
						   128);

	if (!message)
		return -ENOMEM;
	NLA_PUT_U8(message, PAXOS_A_MEMBER_OP, change->op);
	NLA_PUT_U16(message, PAXOS_A_NODE, change->node);
	if (change->other)
		NLA_PUT_U16(message, PAXOS_A_OTHER, change->other);
	if (change->address.family &&
	    ipc_put_address(message, PAXOS_A_ADDRESS, &change->address))
		goto nla_put_failure;
	if (change->force)
		NLA_PUT_FLAG(message, PAXOS_A_FORCE);
	NLA_PUT_U32(message, PAXOS_A_TIMEOUT_MS, change->timeout_ms);
	return ipc_send_queued(ipc, message);

nla_put_failure:
	nlmsg_free(message);
	return -ENOMEM;
}

static int slot_request(struct ipc *ipc, uint8_t command, const char *group, uint64_t slot,
			bool all, uint32_t timeout_ms)
{
	struct nl_msg *message = ipc_group_request(ipc, command, group, 64);

	if (!message)
		return -ENOMEM;
	NLA_PUT_U64(message, PAXOS_A_SLOT, slot);
	NLA_PUT_U32(message, PAXOS_A_TIMEOUT_MS, timeout_ms);
	if (all)
		NLA_PUT_FLAG(message, PAXOS_A_ALL);
	return ipc_send_queued(ipc, message);

nla_put_failure:
	nlmsg_free(message);
	return -ENOMEM;
}

int ipc_trim(struct ipc *ipc, const char *group, uint64_t slot, bool all, uint32_t timeout_ms)
{
	return slot_request(ipc, PAXOS_CMD_TRIM, group, slot, all, timeout_ms);
}

int ipc_snapshot_installed(struct ipc *ipc, const char *group, uint64_t slot,
			   uint32_t timeout_ms)
{
	return slot_request(ipc, PAXOS_CMD_SNAPSHOT_INSTALLED, group, slot, false, timeout_ms);
}

static int claim_request(struct ipc *ipc, uint8_t command, const char *group, const char *name,
			 uint64_t slot, uint32_t timeout_ms)
{
	struct nl_msg *message = ipc_group_request(ipc, command, group, strlen(name) + 64);

	if (!message || nla_put_string(message, PAXOS_A_CLAIM, name) ||
	    nla_put_u32(message, PAXOS_A_TIMEOUT_MS, timeout_ms) ||
	    (command == PAXOS_CMD_CLAIM_SET && nla_put_u64(message, PAXOS_A_SLOT, slot))) {
		nlmsg_free(message);
		return -ENOMEM;
	}
	return ipc_send_queued(ipc, message);
}

int ipc_claim_set(struct ipc *ipc, const char *group, const char *name, uint64_t slot,
		  uint32_t timeout_ms)
{
	return claim_request(ipc, PAXOS_CMD_CLAIM_SET, group, name, slot, timeout_ms);
}

int ipc_claim_del(struct ipc *ipc, const char *group, const char *name, uint32_t timeout_ms)
{
	return claim_request(ipc, PAXOS_CMD_CLAIM_DEL, group, name, 0, timeout_ms);
}
