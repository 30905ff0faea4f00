// SPDX-License-Identifier: LGPL-2.1-only
/*
 * Proposals and their results.  These are the only messages that come by the million, so they
 * are written and read in place: libnl's calls cost more than the kernel's work on them.
 */
#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include <linux/genetlink.h>

#include "wire.h"

#define HEADERS_BYTES (NLMSG_HDRLEN + GENL_HDRLEN)

/* Writes an attribute with its padding, and returns its end. */
static inline unsigned char *put(unsigned char *at, uint16_t type, const void *data, size_t length)
{
	struct nlattr head = { .nla_len = NLA_HDRLEN + length, .nla_type = type };
	unsigned char *end = at + NLA_HDRLEN + NLA_ALIGN(length);

	memset(end - NLA_ALIGNTO, 0, NLA_ALIGNTO);
	memcpy(at, &head, sizeof(head));
	memcpy(at + NLA_HDRLEN, data, length);
	return end;
}

int ipc_propose_begin(struct ipc *ipc, const char *group, size_t bytes)
{
	size_t name = strlen(group), shown = name < PAXOS_NAME_MAX ? name : PAXOS_NAME_MAX;
	size_t length = HEADERS_BYTES + NLA_HDRLEN + NLA_ALIGN(name + 1);

	if (NLA_HDRLEN + name >= UINT16_MAX)
		return -ENOMEM;
	if (length + bytes > ipc->proposals.allocated) {
		unsigned char *message = realloc(ipc->proposals.message, length + bytes);

		if (!message)
			return -ENOMEM;
		ipc->proposals.message = message;
		ipc->proposals.allocated = length + bytes;
	}
	memcpy(ipc->group, group, shown);
	ipc->group[shown] = '\0';
	put(ipc->proposals.message + HEADERS_BYTES, PAXOS_A_GROUP, group, name + 1);
	ipc->proposals.length = length;
	ipc->proposals.limit = length + bytes;
	return 0;
}

bool ipc_propose_full(struct ipc *ipc, size_t length)
{
	return ipc->proposals.length + length + IPC_PROPOSAL_OVERHEAD > ipc->proposals.limit;
}

/* Takes less than IPC_PROPOSAL_OVERHEAD. */
static void put_number(struct ipc *ipc, uint16_t type, uint64_t number)
{
	unsigned char *start = ipc->proposals.message + ipc->proposals.length;

	ipc->proposals.length += put(start, type, &number, sizeof(number)) - start;
}

void ipc_propose_generation(struct ipc *ipc, uint64_t generation)
{
	put_number(ipc, PAXOS_A_GENERATION, generation);
}

void ipc_propose_stream(struct ipc *ipc, uint64_t stream)
{
	put_number(ipc, PAXOS_A_STREAM, stream);
}

/* There is room: ipc_propose_full() was asked. */
void ipc_propose_add(struct ipc *ipc, const struct ipc_proposal *proposal)
{
	unsigned char *start = ipc->proposals.message + ipc->proposals.length;
	struct nlattr nest = { .nla_type = PAXOS_A_PROPOSAL | NLA_F_NESTED };
	unsigned char *at = start + NLA_HDRLEN;

	if (ipc_propose_full(ipc, proposal->length) ||
	    proposal->length > UINT16_MAX - IPC_PROPOSAL_OVERHEAD)
		__builtin_trap();
	at = put(at, PAXOS_PROPOSAL_A_VALUE, proposal->value, proposal->length);
	at = put(at, PAXOS_PROPOSAL_A_COOKIE, &proposal->cookie, sizeof(uint64_t));
	at = put(at, PAXOS_PROPOSAL_A_TIMEOUT_MS, &proposal->timeout_ms, sizeof(uint32_t));
	if (proposal->client)
		at = put(at, PAXOS_PROPOSAL_A_CLIENT, &proposal->client, sizeof(uint64_t));
	if (proposal->client || proposal->sequence)
		at = put(at, PAXOS_PROPOSAL_A_SEQUENCE, &proposal->sequence, sizeof(uint64_t));
	if (proposal->ordered)
		at = put(at, PAXOS_PROPOSAL_A_ORDERED, "", 0);
	if (proposal->conditional)
		at = put(at, PAXOS_PROPOSAL_A_AFTER, &proposal->after, sizeof(uint64_t));
	nest.nla_len = at - start;
	memcpy(start, &nest, sizeof(nest));
	ipc->proposals.length += at - start;
}

int ipc_propose_send(struct ipc *ipc, uint32_t *sequence)
{
	struct nlmsghdr *header = (struct nlmsghdr *)ipc->proposals.message;

	*header = (struct nlmsghdr) {
		.nlmsg_len = ipc->proposals.length,
		.nlmsg_type = ipc->family,
		.nlmsg_flags = NLM_F_REQUEST,
		.nlmsg_seq = ++ipc->sequence,
		.nlmsg_pid = ipc->port,
	};
	*(struct genlmsghdr *)NLMSG_DATA(header) = (struct genlmsghdr) {
		.cmd = PAXOS_CMD_PROPOSE,
		.version = PAXOS_GENL_VERSION,
	};
	return ipc_send_bytes(ipc, header, sequence);
}

static inline void get(const struct nlattr *attr, void *value, size_t size)
{
	if (attr->nla_len >= NLA_HDRLEN + size)
		memcpy(value, attr + 1, size);
}

/* A success, as the kernel sends it on architectures that need no padding. */
struct success {
	struct nlattr cookie_head;
	uint64_t cookie;
	struct nlattr error_head;
	uint32_t error;
	struct nlattr slot_head;
	uint64_t slot;
	struct nlattr ballot_head;
	uint64_t ballot;
} __attribute__((packed));

static inline bool is_head(struct nlattr head, uint16_t type, size_t size)
{
	const struct nlattr expected = { .nla_len = NLA_HDRLEN + size, .nla_type = type };

	return !memcmp(&head, &expected, sizeof(head));
}

/* False if @nest has any other layout. */
static bool decode_success(const struct nlattr *nest, struct ipc_result *result)
{
	const struct success *success = (const void *)(nest + 1);

	if (nest->nla_len != NLA_HDRLEN + sizeof(*success) ||
	    !is_head(success->cookie_head, PAXOS_RESULT_A_COOKIE, sizeof(uint64_t)) ||
	    !is_head(success->error_head, PAXOS_RESULT_A_ERROR, sizeof(uint32_t)) ||
	    !is_head(success->slot_head, PAXOS_RESULT_A_SLOT, sizeof(uint64_t)) ||
	    !is_head(success->ballot_head, PAXOS_RESULT_A_BALLOT, sizeof(uint64_t)))
		return false;
	result->cookie = success->cookie;
	result->error = success->error;
	result->slot = success->slot;
	result->ballot = success->ballot;
	return true;
}

/* As in decode.c, an attribute that is absent or too short reads as zero. */
void ipc_decode_result(const struct nlattr *nest, struct ipc_result *result)
{
	const char *at = (const char *)(nest + 1), *end = (const char *)nest + nest->nla_len;
	const struct nlattr *attr;

	result->message[0] = '\0';
	result->checksum = 0;
	result->window = 0;
	result->has_last_value = false;
	if (decode_success(nest, result))
		return;
	result->cookie = 0;
	result->error = 0;
	result->slot = 0;
	result->ballot = 0;
	result->newest = 0;
	while ((attr = ipc_next(&at, end))) {
		switch (attr->nla_type & NLA_TYPE_MASK) {
		case PAXOS_RESULT_A_COOKIE:
			get(attr, &result->cookie, sizeof(result->cookie));
			break;
		case PAXOS_RESULT_A_ERROR:
			get(attr, &result->error, sizeof(result->error));
			break;
		case PAXOS_RESULT_A_SLOT:
			get(attr, &result->slot, sizeof(result->slot));
			break;
		case PAXOS_RESULT_A_BALLOT:
			get(attr, &result->ballot, sizeof(result->ballot));
			break;
		case PAXOS_RESULT_A_SEQUENCE:
			get(attr, &result->newest, sizeof(result->newest));
			break;
		case PAXOS_RESULT_A_CHECKSUM:
			get(attr, &result->checksum, sizeof(result->checksum));
			break;
		case PAXOS_RESULT_A_WINDOW:
			get(attr, &result->window, sizeof(result->window));
			break;
		case PAXOS_RESULT_A_LAST_VALUE:
			get(attr, &result->last_value, sizeof(result->last_value));
			result->has_last_value = true;
			break;
		case PAXOS_RESULT_A_MESSAGE:
			ipc_string(attr, result->message, sizeof(result->message));
			break;
		}
	}
}

static void answer_message(struct ipc *ipc, const struct ipc_answers *answers,
			   const struct nlmsghdr *header)
{
	const char *at = (const char *)header + HEADERS_BYTES;
	const char *end = (const char *)header + header->nlmsg_len;
	const struct nlattr *attr;
	struct ipc_result result;

	if (header->nlmsg_type == NLMSG_ERROR) {
		int error = ipc_take_error(ipc, header);

		if (error)
			answers->refused(answers->context, header->nlmsg_seq, error);
		return;
	}
	if (header->nlmsg_type != ipc->family)
		return;
	while ((attr = ipc_next(&at, end))) {
		if ((attr->nla_type & NLA_TYPE_MASK) != PAXOS_A_RESULT)
			continue;
		ipc_decode_result(attr, &result);
		answers->result(answers->context, &result);
	}
}

int ipc_answers(struct ipc *ipc, const struct ipc_answers *answers, int timeout_ms)
{
	int left = ipc_receive(ipc, ipc->fd, timeout_ms);

	while (left >= 0) {
		struct nlmsghdr *header = (struct nlmsghdr *)ipc->buffer;

		for (; ipc_message_ok(header, left); header = NLMSG_NEXT(header, left))
			answer_message(ipc, answers, header);
		if (answers->over && answers->over(answers->context))
			return 0;
		left = ipc_receive(ipc, ipc->fd, 0);
	}
	return left == -ETIMEDOUT ? 0 : left;
}
