// SPDX-License-Identifier: GPL-2.0
/* The load generator's client of paxos.ko: PROPOSE and BARRIER on one generic netlink socket. */
#include <errno.h>
#include <linux/genetlink.h>
#include <linux/paxos.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include "loadgen.h"

static struct nlmsghdr *message;	/* the last one in the output */
static uint16_t family;
static unsigned int in_flight;

static struct nlattr *first_attribute(struct nlmsghdr *header)
{
	return NLMSG_DATA(header) + GENL_HDRLEN;
}

static struct nlattr *next_attribute(struct nlattr *attribute)
{
	return (void *)attribute + NLA_ALIGN(attribute->nla_len);
}

/* The first attribute of @type from @attribute up to @end, or NULL. */
static struct nlattr *find(struct nlattr *attribute, void *end, int type)
{
	for (; (void *)attribute < end; attribute = next_attribute(attribute))
		if ((attribute->nla_type & NLA_TYPE_MASK) == type)
			return attribute;
	return NULL;
}

static struct nlattr *put(struct connection *connection, int type, const void *data, size_t size)
{
	struct nlattr *attribute = (void *)(connection->out + connection->used);

	*attribute = (struct nlattr){ .nla_len = NLA_HDRLEN + size, .nla_type = type };
	memcpy(attribute + 1, data, size);
	connection->used += NLA_ALIGN(attribute->nla_len);
	message->nlmsg_len += NLA_ALIGN(attribute->nla_len);
	return attribute;
}

static void begin(struct connection *connection, int type, int command, uint32_t sequence)
{
	message = (void *)(connection->out + connection->used);
	*message = (struct nlmsghdr){ .nlmsg_len = NLMSG_HDRLEN + GENL_HDRLEN, .nlmsg_type = type,
				      .nlmsg_flags = NLM_F_REQUEST, .nlmsg_seq = sequence };
	*(struct genlmsghdr *)NLMSG_DATA(message) = (struct genlmsghdr){ command, 1, 0 };
	connection->used += message->nlmsg_len;
}

static void check_accepted(struct nlmsghdr *header)
{
	if (header->nlmsg_type != NLMSG_ERROR)
		return;
	errno = -((struct nlmsgerr *)NLMSG_DATA(header))->error;
	die("paxos.ko refused a request");
}

static void paxos_open(struct connection *connection)
{
	struct nlmsghdr *reply = (void *)connection->in;
	struct nlattr *id;

	connection->fd = socket(AF_NETLINK, SOCK_RAW, NETLINK_GENERIC);
	if (setsockopt(connection->fd, SOL_SOCKET, SO_RCVBUFFORCE, &(int){ 8 << 20 }, sizeof(int)))
		die("netlink socket");
	begin(connection, GENL_ID_CTRL, CTRL_CMD_GETFAMILY, 0);
	put(connection, CTRL_ATTR_FAMILY_NAME, PAXOS_GENL_NAME, sizeof(PAXOS_GENL_NAME));
	flush(connection);
	if (read(connection->fd, connection->in, BUFFER_SIZE) < 0)
		die("read");
	check_accepted(reply);
	id = find(first_attribute(reply), (void *)reply + reply->nlmsg_len, CTRL_ATTR_FAMILY_ID);
	family = *(uint16_t *)(id + 1);
}

/* Proposals that are sent together share one message; each barrier needs its own. */
static bool paxos_request(struct connection *connection, uint32_t id)
{
	struct nlattr *proposal;
	uint64_t cookie = id;

	if (in_flight == PAXOS_INFLIGHT_MAX)
		return false;
	in_flight++;
	if (connection->reads || !connection->used) {
		begin(connection, family, connection->reads ? PAXOS_CMD_BARRIER : PAXOS_CMD_PROPOSE,
		      id);
		put(connection, PAXOS_A_GROUP, connection->group, strlen(connection->group) + 1);
	}
	if (connection->reads)
		return true;
	proposal = put(connection, PAXOS_A_PROPOSAL | NLA_F_NESTED, "", 0);
	put(connection, PAXOS_PROPOSAL_A_VALUE, connection->value, connection->size);
	put(connection, PAXOS_PROPOSAL_A_COOKIE, &cookie, sizeof(cookie));
	if (connection->timeout_ms)
		put(connection, PAXOS_PROPOSAL_A_TIMEOUT_MS, &connection->timeout_ms,
		    sizeof(connection->timeout_ms));
	proposal->nla_len = connection->out + connection->used - (uint8_t *)proposal;
	return true;
}

static void take_result(struct connection *connection, struct nlattr *result, uint32_t sequence,
			uint64_t now)
{
	uint64_t id = sequence;
	uint32_t error = 0;

	for (struct nlattr *a = result + 1; a < next_attribute(result); a = next_attribute(a)) {
		if (a->nla_type == PAXOS_RESULT_A_ERROR)
			memcpy(&error, a + 1, sizeof(error));
		else if (a->nla_type == PAXOS_RESULT_A_COOKIE && !connection->reads)
			memcpy(&id, a + 1, sizeof(id));
	}
	in_flight--;
	if (error && error != ETIMEDOUT)
		fprintf(stderr, "loadgen: %s\n", strerror(error));
	answered(id, !error ? SUCCEEDED : error == ETIMEDOUT ? TIMED_OUT : FAILED, now);
}

static void take_message(struct connection *connection, struct nlmsghdr *header, uint64_t now)
{
	struct nlattr *result = first_attribute(header);
	void *end = (void *)header + header->nlmsg_len;

	check_accepted(header);
	for (; (result = find(result, end, PAXOS_A_RESULT)); result = next_attribute(result))
		take_result(connection, result, header->nlmsg_seq, now);
}

static void paxos_receive(struct connection *connection)
{
	while (in_flight) {
		int size = recv(connection->fd, connection->in, BUFFER_SIZE, MSG_DONTWAIT);
		struct nlmsghdr *header = (void *)connection->in;
		uint64_t now = now_ns();

		if (size < 0 && errno == EAGAIN)
			return;
		if (size < 0)
			die("recv");
		for (; NLMSG_OK(header, size); header = NLMSG_NEXT(header, size))
			take_message(connection, header, now);
	}
}

const struct client paxos_client = { paxos_open, paxos_request, paxos_receive, false };
