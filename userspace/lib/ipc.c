// SPDX-License-Identifier: LGPL-2.1-only
/*
 * The netlink connection: one socket per process, requests, acknowledgements,
 * dumps and errors.
 *
 * libnl builds messages and attributes.  The receiving side is our own, since
 * libnl's folds errnos together (ESTALE and EAGAIN must be told apart here),
 * drops extack messages, and expects answers in the order of the requests.
 */
#include <arpa/inet.h>
#include <errno.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include <linux/filter.h>
#include <linux/genetlink.h>
#include <netlink/genl/ctrl.h>
#include <netlink/genl/family.h>
#include <netlink/genl/genl.h>

#include "clock.h"
#include "wire.h"

#define ERRNO_MAX 4095
#define SEND_BUFFER_BYTES (1 << 20)
#define RECEIVE_BUFFER_BYTES (4 << 20)
#define NO_MEMORY_PAUSE_US 10000

/* Asks for large buffers; those without the right get what the system allows. */
static void set_buffers(int fd)
{
	int send = SEND_BUFFER_BYTES, receive = RECEIVE_BUFFER_BYTES;

	if (setsockopt(fd, SOL_SOCKET, SO_SNDBUFFORCE, &send, sizeof(send)))
		setsockopt(fd, SOL_SOCKET, SO_SNDBUF, &send, sizeof(send));
	if (setsockopt(fd, SOL_SOCKET, SO_RCVBUFFORCE, &receive, sizeof(receive)))
		setsockopt(fd, SOL_SOCKET, SO_RCVBUF, &receive, sizeof(receive));
}

static struct nl_sock *open_socket(void)
{
	struct nl_sock *socket = nl_socket_alloc();
	int on = 1, fd;

	if (!socket)
		return NULL;
	if (genl_connect(socket)) {
		nl_socket_free(socket);
		return NULL;
	}
	fd = nl_socket_get_fd(socket);
	set_buffers(fd);
	setsockopt(fd, SOL_NETLINK, NETLINK_EXT_ACK, &on, sizeof(on));
	setsockopt(fd, SOL_NETLINK, NETLINK_CAP_ACK, &on, sizeof(on));
	return socket;
}

static int no_family(int error, char problem[IPC_PROBLEM_MAX])
{
	if (error == -NLE_OBJ_NOTFOUND) {
		ipc_explain_no_module(problem);
		return -ENOPKG;
	}
	snprintf(problem, IPC_PROBLEM_MAX, "cannot find the netlink family 'paxos': %s",
		 nl_geterror(error));
	return -EPROTO;
}

struct ipc *ipc_open(int *error, char problem[IPC_PROBLEM_MAX])
{
	struct ipc *ipc = calloc(1, sizeof(*ipc));

	if (ipc)
		ipc->buffer = malloc(IPC_BUFFER_BYTES);
	if (ipc && ipc->buffer)
		ipc->socket = open_socket();
	if (!ipc || !ipc->socket) {
		*error = errno ? -errno : -ENOMEM;
		snprintf(problem, IPC_PROBLEM_MAX, "cannot open a generic netlink socket: %s",
			 strerror(-*error));
		goto err_free;
	}
	ipc->fd = nl_socket_get_fd(ipc->socket);
	ipc->port = nl_socket_get_local_port(ipc->socket);
	ipc->family = genl_ctrl_resolve(ipc->socket, PAXOS_GENL_NAME);
	if (ipc->family < 0) {
		*error = no_family(ipc->family, problem);
		goto err_free;
	}
	return ipc;

err_free:
	ipc_free(ipc);
	return NULL;
}

/*
 * Returns the id of the family, or 0.  This lists all families, because a request by name would
 * load a module that was just removed.
 */
static int find_family(void)
{
	struct nl_sock *socket = open_socket();
	struct genl_family *family = NULL;
	struct nl_cache *families = NULL;
	int id;

	if (socket && !genl_ctrl_alloc_cache(socket, &families))
		family = genl_ctrl_search_by_name(families, PAXOS_GENL_NAME);
	id = family ? genl_family_get_id(family) : 0;
	genl_family_put(family);
	nl_cache_free(families);
	nl_socket_free(socket);
	return id;
}

bool ipc_reconnect(struct ipc *ipc)
{
	int old = ipc->family;

	ipc->family = find_family() ?: old;
	return ipc->family != old;
}

bool ipc_module_loaded(void)
{
	return !access("/sys/module/" PAXOS_GENL_NAME, F_OK) || find_family();
}

void ipc_free(struct ipc *ipc)
{
	if (!ipc)
		return;
	free(ipc->proposals.message);
	nl_socket_free(ipc->events);
	nl_socket_free(ipc->learned);
	nl_socket_free(ipc->socket);
	free(ipc->buffer);
	free(ipc);
}

/* Where the kernel gives no text: rights, and a group that goes away meanwhile. */
const char *ipc_error_text(struct ipc *ipc, int error)
{
	if (ipc->message[0])
		return ipc->message;
	switch (error) {
	case -EPERM:
		return "not permitted: needs CAP_NET_ADMIN in this network namespace (run as root)";
	case -ENOENT:
		snprintf(ipc->text, sizeof(ipc->text), "no group %s here: see paxosctl status",
			 ipc->group);
		return ipc->text;
	case -ESHUTDOWN:
		return "the group was stopped during the request";
	case -ENOMEM:
		return "out of memory: nothing was done, try again";
	case -ETIMEDOUT:
		return "the kernel did not answer in time";
	case -EOPNOTSUPP:
		return "the loaded paxos module is too old for this request: stop its groups, "
		       "then load the installed version (modprobe -r paxos; modprobe paxos)";
	}
	return strerror(-error);
}

int ipc_fd(struct ipc *ipc)
{
	return ipc->fd;
}

struct nl_msg *ipc_request(struct ipc *ipc, uint8_t command, int flags, size_t bytes)
{
	struct nl_msg *message = nlmsg_alloc_size(bytes + 128);

	if (!message)
		return NULL;
	if (!genlmsg_put(message, ipc->port, ++ipc->sequence, ipc->family, 0,
			 NLM_F_REQUEST | flags, command, PAXOS_GENL_VERSION)) {
		nlmsg_free(message);
		return NULL;
	}
	return message;
}

int ipc_send_bytes(struct ipc *ipc, const struct nlmsghdr *header, uint32_t *sequence)
{
	static const struct sockaddr_nl kernel = { .nl_family = AF_NETLINK };
	ssize_t sent;

	ipc->message[0] = '\0';
	*sequence = header->nlmsg_seq;
	do {
		sent = sendto(ipc->fd, header, header->nlmsg_len, 0,
			      (const struct sockaddr *)&kernel, sizeof(kernel));
	} while (sent < 0 && errno == EINTR);
	if (sent >= 0)
		return 0;
	/* On receiving, this one says that an answer was lost; here nothing was asked. */
	return errno == ENOBUFS ? -ENOMEM : -errno;
}

int ipc_send(struct ipc *ipc, struct nl_msg *message, uint32_t *sequence)
{
	struct nlmsghdr *header = nlmsg_hdr(message);
	int error = ipc_send_bytes(ipc, header, sequence);

	/* It may have held a key, and up --stay goes on. */
	explicit_bzero(header, header->nlmsg_len);
	nlmsg_free(message);
	return error;
}

int ipc_receive(struct ipc *ipc, int fd, int timeout_ms)
{
	struct pollfd poller = { .fd = fd, .events = POLLIN };
	struct sockaddr_nl sender = { 0 };
	int flags = MSG_TRUNC | (timeout_ms == IPC_WAIT ? 0 : MSG_DONTWAIT);
	socklen_t size = sizeof(sender);
	ssize_t length;
	int ready = 1;

	/* Most often it is there already, and then nothing needs to be waited for. */
	do {
		length = recvfrom(fd, ipc->buffer, IPC_BUFFER_BYTES, flags,
				  (struct sockaddr *)&sender, &size);
		if (length < 0 && errno == EAGAIN)
			ready = timeout_ms > 0 ? poll(&poller, 1, timeout_ms) : 0;
	} while (length < 0 && ready && (errno == EINTR || errno == EAGAIN));
	if (length < 0)
		return ready ? -errno : -ETIMEDOUT;
	if (length > (ssize_t)IPC_BUFFER_BYTES)
		return -EMSGSIZE;
	return sender.nl_pid ? 0 : length;	/* only the kernel may speak */
}

bool ipc_readable(struct ipc *ipc, int timeout_ms)
{
	struct pollfd poller = { .fd = ipc->fd, .events = POLLIN };

	return poll(&poller, 1, timeout_ms) > 0;
}

static void take_message(struct ipc *ipc, const struct nlmsghdr *header, size_t skip)
{
	const struct nlattr *attr;
	size_t payload = nlmsg_datalen(header);

	if (!(header->nlmsg_flags & NLM_F_ACK_TLVS) || payload < skip)
		return;
	attr = nla_find((const struct nlattr *)((const char *)nlmsg_data(header) + skip),
			payload - skip, NLMSGERR_ATTR_MSG);
	if (attr)
		ipc_string(attr, ipc->message, sizeof(ipc->message));
}

int ipc_take_error(struct ipc *ipc, const struct nlmsghdr *header)
{
	size_t skip = sizeof(int);
	int error;

	if (nlmsg_datalen(header) < (int)sizeof(error))
		return header->nlmsg_type == NLMSG_DONE ? 0 : -EPROTO;
	memcpy(&error, nlmsg_data(header), sizeof(error));
	if (!error)
		return 0;
	if (error > 0 || error < -ERRNO_MAX)
		return -EPROTO;
	if (header->nlmsg_type == NLMSG_ERROR) {
		const struct nlmsgerr *request = nlmsg_data(header);

		if (nlmsg_datalen(header) < (int)sizeof(*request))
			return -EPROTO;
		skip = sizeof(*request);
		if (!(header->nlmsg_flags & NLM_F_CAPPED))
			skip += NLMSG_ALIGN(request->msg.nlmsg_len) - sizeof(request->msg);
	}
	take_message(ipc, header, skip);
	/* The netlink core's reply to an attribute that the module's policy does not list. */
	if (error == -EINVAL && (!strcmp(ipc->message, "Unknown attribute type") ||
				 !strcmp(ipc->message, "Unsupported attribute"))) {
		ipc->message[0] = '\0';
		return -EOPNOTSUPP;
	}
	return error;
}

bool ipc_attributes(const struct nlmsghdr *header, struct nlattr **attr)
{
	return !nlmsg_parse((struct nlmsghdr *)header, GENL_HDRLEN, attr, PAXOS_A_MAX, NULL);
}

/* One request that is being answered. */
struct exchange {
	uint32_t sequence;
	bool dump;
	bool ended;		/* acknowledged, or the dump is done */
	bool interrupted;
	bool later;		/* answered when it is done, not at once */
	bool heard;		/* something of it, in the last look */
	bool lost;		/* the kernel had no memory for what it had to say */
	unsigned int answers;	/* still to come */
	bool answered;		/* all of them came */
	ipc_handler handler;
	void *context;
	int error;
};

static void handle_message(struct ipc *ipc, struct exchange *exchange,
			   const struct nlmsghdr *header)
{
	struct nlattr *attr[PAXOS_A_MAX + 1];

	if (header->nlmsg_seq != exchange->sequence) {
		ipc_take_queued(ipc, header);
		return;
	}
	exchange->heard = true;
	if (header->nlmsg_flags & NLM_F_DUMP_INTR)
		exchange->interrupted = true;
	if (header->nlmsg_type == NLMSG_ERROR || header->nlmsg_type == NLMSG_DONE) {
		int error = ipc_take_error(ipc, header);

		/* The first part of a dump found no memory: it begins with the next. */
		if (exchange->dump && error == -ENOBUFS) {
			exchange->lost = true;
			return;
		}
		if (error)
			exchange->answers = 0;
		if (!exchange->error)
			exchange->error = error;
		exchange->ended = !exchange->dump || error || header->nlmsg_type == NLMSG_DONE;
		return;
	}
	if (header->nlmsg_type != ipc->family || !ipc_attributes(header, attr))
		return;
	if (exchange->answers && !--exchange->answers)
		exchange->answered = true;
	if (exchange->handler && !exchange->error)
		exchange->error = exchange->handler(exchange->context, attr);
}

/*
 * Reads what has come; or, if some of it was lost, has the next part of a dump sent:
 * the kernel makes it when something else was read, which may be lost as well.
 */
static int take_messages(struct ipc *ipc, struct exchange *exchange, int timeout_ms)
{
	struct nlmsghdr *header = (struct nlmsghdr *)ipc->buffer;
	bool asks = exchange->dump && exchange->lost && timeout_ms > IPC_ASK_AGAIN_MS;
	int left = ipc_receive(ipc, ipc->fd, asks ? IPC_ASK_AGAIN_MS : timeout_ms);

	exchange->heard = false;
	if (left == -ENOBUFS || (asks && left == -ETIMEDOUT)) {
		/* Each request fails at once for as long as the kernel lacks memory. */
		if (exchange->dump && exchange->lost)
			usleep(NO_MEMORY_PAUSE_US);
		exchange->lost = true;
		return exchange->dump ? ipc_results_again(ipc) : 0;
	}
	if (left < 0)
		return left;
	for (; nlmsg_ok(header, left); header = nlmsg_next(header, &left))
		handle_message(ipc, exchange, header);
	return 0;
}

/* What was lost may have been the acknowledgment: an answer says as much. */
static bool is_over(const struct exchange *exchange)
{
	return !exchange->answers &&
	       (exchange->ended || (exchange->lost && exchange->answered));
}

static int answer_lost(struct ipc *ipc)
{
	snprintf(ipc->message, sizeof(ipc->message),
		 "the kernel had no memory for its reply: check the outcome before retrying");
	return -ETIMEDOUT;
}

/* A dump is read to its end even after an error: the socket is used again. */
static int run_exchange(struct ipc *ipc, struct exchange *exchange, int timeout_ms)
{
	uint64_t end_us = now_us() + timeout_ms * 1000ull, now;

	while (!is_over(exchange)) {
		int error;

		now = now_us();
		if (exchange->lost && now >= end_us)
			return answer_lost(ipc);
		error = take_messages(ipc, exchange,
				      now < end_us ? (end_us - now + 999) / 1000 : 0);
		if (exchange->lost && error == -ETIMEDOUT)
			return answer_lost(ipc);
		if (error)
			return error;
		if (exchange->lost && !exchange->later && timeout_ms > IPC_AFTER_LOSS_MS) {
			/* The rest may come, or that was all. */
			timeout_ms = IPC_AFTER_LOSS_MS;
			end_us = now_us() + timeout_ms * 1000ull;
		}
		if (exchange->dump && exchange->heard)	/* it goes on only as we read */
			end_us = now_us() + timeout_ms * 1000ull;
	}
	if (!exchange->error && exchange->interrupted)
		return -EINTR;
	return exchange->error;
}

int ipc_call(struct ipc *ipc, struct nl_msg *message, unsigned int answers, ipc_handler handler,
	     void *context, int timeout_ms)
{
	struct exchange exchange = {
		.answers = answers,
		.later = genlmsg_hdr(nlmsg_hdr(message))->cmd == PAXOS_CMD_GROUP_DEL,
		.handler = handler,
		.context = context,
	};
	int error;

	nlmsg_hdr(message)->nlmsg_flags |= NLM_F_ACK;
	error = ipc_send(ipc, message, &exchange.sequence);
	return error ? error : run_exchange(ipc, &exchange, timeout_ms);
}

int ipc_dump(struct ipc *ipc, struct nl_msg *message, ipc_handler handler, void *context)
{
	struct exchange exchange = {
		.dump = true,
		.handler = handler,
		.context = context,
	};
	int error;

	nlmsg_hdr(message)->nlmsg_flags |= NLM_F_DUMP;
	error = ipc_send(ipc, message, &exchange.sequence);
	return error ? error : run_exchange(ipc, &exchange, IPC_FAMILY_TIMEOUT_MS);
}

int ipc_join(struct ipc *ipc, const char *name, struct nl_sock **socket)
{
	int group = genl_ctrl_resolve_grp(ipc->socket, PAXOS_GENL_NAME, name);

	ipc->message[0] = '\0';
	if (group < 0)
		return -EPROTO;
	if (!*socket)
		*socket = open_socket();
	if (!*socket)
		return -errno;
	return nl_socket_add_membership(*socket, group) ? -EPERM : 0;
}

/*
 * Have the kernel drop the LEARNED multicasts of other groups, so that they wake nobody.  The name
 * is their first attribute, padded with zeros.  A socket filter loads words in network byte order.
 * Without the filter, the socket only gets more messages than it needs.
 */
static void ignore_other_groups(int fd, const char *group)
{
	enum { NAME_AT = NLMSG_HDRLEN + GENL_HDRLEN + NLA_HDRLEN };
	uint32_t name[NLA_ALIGN(PAXOS_NAME_MAX + 1) / sizeof(uint32_t)] = { 0 };
	struct sock_filter code[2 * sizeof(name) / sizeof(*name) + 2], *at = code;
	size_t words = strlen(group) / sizeof(*name) + 1;
	struct sock_fprog program = { .len = 2 * words + 2, .filter = code };

	if (strlen(group) > PAXOS_NAME_MAX)
		return;
	memcpy(name, group, strlen(group));
	for (size_t i = 0; i < words; i++) {
		*at++ = (struct sock_filter)BPF_STMT(BPF_LD | BPF_W | BPF_ABS, NAME_AT + 4 * i);
		*at++ = (struct sock_filter)BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, ntohl(name[i]), 0,
						     2 * (words - i) - 1);
	}
	*at++ = (struct sock_filter)BPF_STMT(BPF_RET | BPF_K, UINT32_MAX);
	*at = (struct sock_filter)BPF_STMT(BPF_RET | BPF_K, 0);
	setsockopt(fd, SOL_SOCKET, SO_ATTACH_FILTER, &program, sizeof(program));
}

int ipc_learned_join(struct ipc *ipc, const char *group)
{
	int error = ipc_join(ipc, PAXOS_MCGRP_LEARNED_NAME, &ipc->learned);

	if (!error)
		ignore_other_groups(ipc_learned_fd(ipc), group);
	return error;
}

int ipc_learned_fd(struct ipc *ipc)
{
	return nl_socket_get_fd(ipc->learned);
}

int ipc_learned_wait(struct ipc *ipc, int timeout_ms)
{
	int fd = ipc_learned_fd(ipc);
	int length = ipc_receive(ipc, fd, timeout_ms);

	/* All that is queued tells the same: read on. */
	while (length >= 0 || length == -ENOBUFS)
		length = ipc_receive(ipc, fd, 0);
	return length == -ETIMEDOUT ? 0 : length;
}
