// SPDX-License-Identifier: GPL-2.0
/*
 * The new host's side of kmod/core/format/join.h.  It sends from a temporary port to the members'
 * own, and matches answers by their random challenges.
 */
#include <endian.h>
#include <errno.h>
#include <poll.h>
#include <sodium.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>
#include <sys/random.h>
#include <unistd.h>

#include "../cli/output.h"
#include "roster.h"

#define STRAGGLER_MS 300	/* for the others, after an answer from a node with a quorum */
#define RESEND_MS 250

/* One request, sent to several addresses. */
struct call {
	const uint8_t *secret;
	struct paxos_join_request request;	/* its challenge is that of the first address */
	unsigned int count;
	union address to[ROSTER_SEEDS_MAX];
	bool answered[ROSTER_SEEDS_MAX];
	struct paxos_join_answer answer[ROSTER_SEEDS_MAX];
	int fd[2];				/* for IPv4 and IPv6; -1 if there is none */
};

/* As derive_secret() in kmod/net/seal.c, with a cluster UUID of zeros. */
void roster_set_key(struct roster *roster, const uint8_t key[PAXOS_KEY_SIZE])
{
	const uint8_t nonce[crypto_stream_xchacha20_NONCEBYTES] = PAXOS_JOIN_PURPOSE;

	memset(roster->secret, 0, sizeof(roster->secret));
	crypto_stream_xchacha20_xor_ic(roster->secret, roster->secret, sizeof(roster->secret),
				       nonce, 1, key);
}

static void add_unique(union address *list, unsigned int *count, const union address *address)
{
	for (unsigned int i = 0; i < *count; i++)
		if (address_equal(&list[i], address))
			return;
	if (address->family && *count < ROSTER_SEEDS_MAX)
		list[(*count)++] = *address;
}

void roster_add_seed(struct roster *roster, const union address *address)
{
	add_unique(roster->seed, &roster->seeds, address);
}

void roster_add_peers(struct roster *roster, const struct conf *conf)
{
	for (unsigned int i = 0; i < conf->peers; i++) {
		roster_add_seed(roster, &conf->peer[i].address);
		roster_add_seed(roster, &conf->peer[i].second);
	}
}

static union address address_of(const struct paxos_join_address *wire)
{
	union address address = {};

	if (wire->family == 4) {
		address.v4.sin_family = AF_INET;
		memcpy(&address.v4.sin_addr, wire->address, sizeof(address.v4.sin_addr));
	} else if (wire->family == 6) {
		address.v6.sin6_family = AF_INET6;
		memcpy(&address.v6.sin6_addr, wire->address, sizeof(address.v6.sin6_addr));
	}
	address.v4.sin_port = htons(le16toh(wire->port));
	return address;
}

static void draw(void *bytes, size_t length)
{
	must(getrandom(bytes, length, 0) == (ssize_t)length ? bytes : NULL);
}

static struct call *call_begin(const struct roster *roster, uint8_t op,
			       const struct device_label *disk)
{
	struct call *call = must(calloc(1, sizeof(*call)));

	call->secret = roster->secret;
	call->request.op = op;
	call->request.session = roster->answer.session;
	call->request.ticket = roster->answer.ticket;
	draw(&call->request.challenge, sizeof(call->request.challenge));
	if (disk) {
		call->request.node.node = htole16(disk->node);
		memcpy(call->request.node.disk, disk->disk, sizeof(disk->disk));
	}
	call->fd[0] = socket(AF_INET, SOCK_DGRAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
	call->fd[1] = socket(AF_INET6, SOCK_DGRAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
	return call;
}

static void call_end(struct call *call)
{
	close(call->fd[0]);
	close(call->fd[1]);
	free(call);
}

/* An address that cannot be reached is like one that does not answer. */
static void send_request(const struct call *call, unsigned int at)
{
	struct paxos_join_datagram datagram;
	const union address *to = &call->to[at];
	uint8_t *body = (uint8_t *)&datagram.answer;

	memset(&datagram, 0, sizeof(datagram));
	datagram.magic = htole32(PAXOS_MAGIC_JOIN);
	draw(datagram.nonce, sizeof(datagram.nonce));
	datagram.request = call->request;
	datagram.request.challenge += at;
	crypto_aead_xchacha20poly1305_ietf_encrypt_detached(body, datagram.tag, NULL, body,
							    sizeof(datagram.answer),
							    (uint8_t *)&datagram,
							    PAXOS_JOIN_HDR_SIZE, NULL,
							    datagram.nonce, call->secret);
	sendto(call->fd[to->family == AF_INET6], &datagram, sizeof(datagram), 0, (const void *)to,
	       address_size(to));
}

/* Returns the answer if the next datagram on @fd is a new one. */
static const struct paxos_join_answer *receive(struct call *call, int fd)
{
	struct paxos_join_datagram datagram;
	uint8_t *body = (uint8_t *)&datagram.answer;
	uint64_t at;

	if (recv(fd, &datagram, sizeof(datagram), MSG_TRUNC) != sizeof(datagram) ||
	    datagram.magic != htole32(PAXOS_MAGIC_SPONSOR) ||
	    crypto_aead_xchacha20poly1305_ietf_decrypt_detached(body, NULL, body,
								sizeof(datagram.answer),
								datagram.tag, (uint8_t *)&datagram,
								PAXOS_JOIN_HDR_SIZE, datagram.nonce,
								call->secret))
		return NULL;
	at = datagram.answer.challenge - call->request.challenge;
	if (at >= call->count || call->answered[at] || datagram.answer.members > PAXOS_JOIN_MEMBERS)
		return NULL;
	datagram.answer.error[sizeof(datagram.answer.error) - 1] = '\0';
	call->answered[at] = true;
	call->answer[at] = datagram.answer;
	return &call->answer[at];
}

/* A query also goes to the members that its answers name. */
static void follow(struct call *call, const struct paxos_join_answer *answer)
{
	unsigned int at = call->count;

	for (unsigned int i = 0; i < answer->members; i++) {
		union address address = address_of(&answer->member[i].first);

		add_unique(call->to, &call->count, &address);
	}
	while (at < call->count)
		send_request(call, at++);
}

static void call_run(struct call *call)
{
	uint64_t end_us = now_us() + ROSTER_SILENCE_MS * 1000ull, resend_us = 0;
	struct pollfd ready[] = { { call->fd[0], POLLIN, 0 }, { call->fd[1], POLLIN, 0 } };

	for (unsigned int answers = 0; answers < call->count && now_us() < end_us;) {
		const struct paxos_join_answer *answer;

		if (now_us() >= resend_us) {
			for (unsigned int i = 0; i < call->count; i++)
				if (!call->answered[i])
					send_request(call, i);
			resend_us = now_us() + RESEND_MS * 1000ull;
		}
		if (poll(ready, 2, RESEND_MS / 5) <= 0)
			continue;
		answer = receive(call, call->fd[!ready[0].revents]);
		if (!answer)
			continue;
		answers++;
		if (call->request.profiles)
			continue;
		if (answer->flags & PAXOS_JOIN_EXISTS && call->request.op == PAXOS_JOIN_QUERY)
			follow(call, answer);
		if (answer->flags & PAXOS_JOIN_ABLE)
			end_us = MIN(end_us, now_us() + STRAGGLER_MS * 1000ull);
	}
}

/* Hosts that join at the same time should choose the same sponsor, so that their ids differ. */
static bool is_better(const struct paxos_join_answer *a, const struct paxos_join_answer *b)
{
	if (!(a->flags & b->flags & PAXOS_JOIN_EXISTS))
		return a->flags & PAXOS_JOIN_EXISTS;
	if ((a->flags ^ b->flags) & PAXOS_JOIN_ABLE)
		return a->flags & PAXOS_JOIN_ABLE;
	if (a->config != b->config)
		return le64toh(a->config) > le64toh(b->config);
	return le16toh(a->sponsor) < le16toh(b->sponsor);
}

static bool same_cluster(const struct paxos_join_answer *a, const struct paxos_join_answer *b)
{
	return !memcmp(a->cluster, b->cluster, sizeof(a->cluster));
}

static void merge(struct roster_member *member, const struct paxos_join_answer *answer)
{
	for (unsigned int i = 0; i < answer->members; i++) {
		if (le16toh(answer->member[i].node) != member->node)
			continue;
		if (!member->first.family)
			member->first = address_of(&answer->member[i].first);
		if (!member->second.family)
			member->second = address_of(&answer->member[i].second);
	}
}

/* A node does not know its own addresses.  Another member does, or else it answered at one. */
static void find_addresses(struct roster_member *member, const struct roster *roster,
			   const struct call *call)
{
	uint64_t session = 0;

	merge(member, &roster->answer);
	for (unsigned int i = 0; i < call->count; i++)
		if (same_cluster(&call->answer[i], &roster->answer))
			merge(member, &call->answer[i]);
	for (unsigned int i = 0; i < call->count; i++) {
		if (!same_cluster(&call->answer[i], &roster->answer) ||
		    le16toh(call->answer[i].sponsor) != member->node)
			continue;
		member->twice |= member->answers && session != call->answer[i].session;
		member->answers = true;
		session = call->answer[i].session;
		if (!member->first.family)
			member->first = call->to[i];
	}
}

/* Members may differ in retain, and a tie-breaker's must not make a server discard its log. */
static uint64_t longest_retain(const struct roster *roster, const struct call *call)
{
	uint64_t most = 0;

	for (unsigned int i = 0; i < call->count; i++) {
		if (!call->answered[i] || !same_cluster(&call->answer[i], &roster->answer))
			continue;
		if (!call->answer[i].retain)
			return 0;
		most = MAX(most, le64toh(call->answer[i].retain));
	}
	return most;
}

static int digest(struct roster *roster, const struct call *call)
{
	char one[ADDRESS_TEXT_MAX], other[ADDRESS_TEXT_MAX];

	for (unsigned int i = 0; i < call->count; i++) {
		if (!is_better(&call->answer[i], &roster->answer))
			continue;
		roster->answer = call->answer[i];
		roster->sponsor = call->to[i];
	}
	for (unsigned int i = 0; i < call->count; i++)
		if (call->answer[i].flags & PAXOS_JOIN_ABLE &&
		    !same_cluster(&call->answer[i], &roster->answer))
			return fail(EXIT_REFUSED, "%s and %s belong to two working groups that have the same key: stop the wrong one",
				    address_print(&roster->sponsor, one),
				    address_print(&call->to[i], other));
	for (unsigned int i = 0; i < call->count; i++)
		roster->answered[i] = le16toh(call->answer[i].sponsor);
	roster->retain = longest_retain(roster, call);
	roster->members = roster->answer.members;
	for (unsigned int i = 0; i < roster->members; i++) {
		roster->member[i] = (struct roster_member) {
			.node = le16toh(roster->answer.member[i].node),
			.voter = roster->answer.member[i].voter,
		};
		find_addresses(&roster->member[i], roster, call);
	}
	return EXIT_DONE;
}

int roster_fetch(struct roster *roster, const struct device_label *disk)
{
	struct call *call = call_begin(roster, PAXOS_JOIN_QUERY, disk);
	int code;

	if (call->fd[0] < 0 && call->fd[1] < 0) {
		code = fail(EXIT_REFUSED, "cannot open a UDP socket: %s", strerror(errno));
	} else {
		call->count = roster->seeds;
		memcpy(call->to, roster->seed, sizeof(call->to));
		call_run(call);
		memset(&roster->answer, 0, sizeof(roster->answer));
		code = digest(roster, call);
	}
	call_end(call);
	return code;
}

const struct roster_member *roster_find(const struct roster *roster, uint16_t node)
{
	for (unsigned int i = 0; i < roster->members; i++)
		if (roster->member[i].node == node)
			return &roster->member[i];
	return NULL;
}

/* A member's own answer is the best source, and then the sponsor's, which comes first. */
static void take_profiles(struct roster *roster, const struct paxos_join_answer *answer)
{
	for (unsigned int i = 0; i < answer->members; i++) {
		const struct paxos_profile *profile = &answer->profile[i];
		int at = paxos_profile_index(roster->profile, profile->node);

		if (!roster_find(roster, le16toh(profile->node)) ||
		    (at >= 0 && profile->node != answer->sponsor))
			continue;
		roster->profile[at < 0 ? paxos_profile_index(roster->profile, 0) : at] = *profile;
	}
}

static void take_names(struct roster *roster, const struct call *call, unsigned int at)
{
	const struct paxos_join_names *names = &call->answer[at].names;

	if (!at)
		memcpy(roster->name, names->own, PAXOS_NAME_MAX);
	else if (strncmp(roster->name, names->own, PAXOS_NAME_MAX))
		roster->name[0] = '\0';
	if (names->other_port) {
		roster->namesake = call->to[at];
		roster->namesake.v4.sin_port = htons(le16toh(names->other_port));
	}
}

int roster_fetch_profiles(struct roster *roster, const char *group)
{
	struct call *call = call_begin(roster, PAXOS_JOIN_QUERY, NULL);
	bool answered;

	call->request.profiles = true;
	snprintf(call->request.name, sizeof(call->request.name), "%s", group);
	add_unique(call->to, &call->count, &roster->sponsor);
	for (unsigned int i = 0; i < roster->members; i++)
		if (roster->member[i].answers)
			add_unique(call->to, &call->count, &roster->member[i].first);
	call_run(call);
	memset(roster->profile, 0, sizeof(roster->profile));
	for (unsigned int i = 0; i < call->count; i++) {
		if (!(call->answer[i].flags & PAXOS_JOIN_PROFILES) ||
		    !same_cluster(&call->answer[i], &roster->answer))
			continue;
		take_profiles(roster, &call->answer[i]);
		take_names(roster, call, i);
	}
	answered = call->answered[0] || !call->count;
	call_end(call);
	return answered ? EXIT_DONE :
			  fail(EXIT_UNKNOWN, "a member has stopped answering: repeat this command");
}

/* Ends @call.  Returns true if the sponsor has accepted it, and then stores the answer's id. */
static bool call_sponsor(const struct roster *roster, struct call *call, uint16_t *node)
{
	bool accepted;

	call->to[call->count++] = roster->sponsor;
	call_run(call);
	accepted = call->answer[0].flags & PAXOS_JOIN_ACCEPTED;
	if (accepted && node)
		*node = le16toh(call->answer[0].id);
	call_end(call);
	return accepted;
}

bool roster_reserve(struct roster *roster, uint16_t *node)
{
	return call_sponsor(roster, call_begin(roster, PAXOS_JOIN_RESERVE, NULL), node);
}

bool roster_request_add(struct roster *roster, const struct device_label *disk,
			const union address *address)
{
	struct call *call = call_begin(roster, PAXOS_JOIN_ADD, disk);
	struct paxos_config_node *node = &call->request.node;

	node->family = address->family == AF_INET6 ? 6 : 4;
	node->port = htole16(ntohs(address->v4.sin_port));
	if (address->family == AF_INET6)
		memcpy(node->address, &address->v6.sin6_addr, sizeof(address->v6.sin6_addr));
	else
		memcpy(node->address, &address->v4.sin_addr, sizeof(address->v4.sin_addr));
	return call_sponsor(roster, call, NULL);
}
