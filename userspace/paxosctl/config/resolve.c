// SPDX-License-Identifier: GPL-2.0
/*
 * Host names of peers.  The kernel takes numeric addresses only.
 *
 * A failed lookup is recorded rather than printed, because the caller decides whether it
 * is fatal: the name of a dead peer must not keep a surviving node from starting.
 */
#include <netdb.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>

#include "../cli/output.h"
#include "resolve.h"

void address_from_socket(union address *address, const struct sockaddr *from, in_port_t port)
{
	memset(address, 0, sizeof(*address));
	if (from->sa_family == AF_INET6) {
		memcpy(&address->v6, from, sizeof(address->v6));
		address->v6.sin6_port = htons(port);
	} else {
		memcpy(&address->v4, from, sizeof(address->v4));
		address->v4.sin_port = htons(port);
	}
}

__attribute__((format(printf, 3, 4)))
static void reject(struct conf_peer *peer, int code, const char *format, ...)
{
	va_list list;

	va_start(list, format);
	vsnprintf(peer->problem, sizeof(peer->problem), format, list);
	va_end(list);
	peer->error = code;
	memset(&peer->address, 0, sizeof(peer->address));
}

/* Tries IPv4 before IPv6 whatever this host prefers, so that all hosts choose alike. */
static int query(const char *host, sa_family_t family, struct addrinfo **list)
{
	struct addrinfo hints = { .ai_family = family ?: AF_INET, .ai_socktype = SOCK_DGRAM };
	int error = getaddrinfo(host, NULL, &hints, list);

	if (family || (error != EAI_NONAME && error != EAI_NODATA))
		return error;
	hints.ai_family = AF_INET6;
	return getaddrinfo(host, NULL, &hints, list);
}

/* Debian's /etc/hosts maps the host's own name to 127.0.1.1, so prefer any other address. */
static void choose(struct conf_peer *peer, const struct addrinfo *list)
{
	char one[ADDRESS_TEXT_MAX], two[ADDRESS_TEXT_MAX];
	union address found;

	for (const struct addrinfo *at = list; at; at = at->ai_next) {
		address_from_socket(&peer->address, at->ai_addr, peer->port);
		if (!address_is_loopback(&peer->address))
			break;
	}
	address_print(&peer->address, one);
	if (!address_is_host(&peer->address))
		reject(peer, EXIT_USAGE, "%s resolves to %s, which is not a unicast address",
		       peer->host, one);
	for (; list && !peer->error; list = list->ai_next) {
		address_from_socket(&found, list->ai_addr, peer->port);
		if (address_is_loopback(&found) == address_is_loopback(&peer->address) &&
		    !address_equal(&found, &peer->address))
			reject(peer, EXIT_USAGE, "%s has several addresses (%s and %s)", peer->host,
			       one, address_print(&found, two));
	}
}

void resolve_peer(struct conf_peer *peer, sa_family_t family)
{
	struct addrinfo *list;
	int error = query(peer->host, family, &list);

	peer->may_resolve = error == EAI_AGAIN;
	if (error) {
		reject(peer, EXIT_MISSING, "cannot resolve %s: %s", peer->host,
		       gai_strerror(error));
		return;
	}
	peer->error = EXIT_DONE;
	choose(peer, list);
	freeaddrinfo(list);
}

void resolve_reject_loopback(struct conf_peer *peer)
{
	char text[ADDRESS_TEXT_MAX];

	if (!peer->host[0] || !address_is_loopback(&peer->address))
		return;
	peer->is_self = !strstr(peer->host, "localhost");
	reject(peer, EXIT_USAGE, "%s resolves to %s, which other hosts cannot reach", peer->host,
	       address_print(&peer->address, text));
}

void resolve_for(struct conf_peer *peer, const union address *listen)
{
	resolve_peer(peer, listen->family);
	if (!address_is_loopback(listen))
		resolve_reject_loopback(peer);
}

int resolve_argument(const struct args *args, int at, union address *address)
{
	const char *text = args->word[at];
	struct conf_peer peer = { 0 };
	char room[ADDRESS_INPUT_MAX];
	struct ipc_status status;
	struct ipc *ipc;
	int error, code;

	if (address_parse(address_with_port(text, room), address))
		return EXIT_DONE;
	if (!conf_parse_address(text, &peer))
		return args_fail(args, "'%s' is not an address: use " ADDRESS_FORMS "%s", text,
				 conf_address_hint(text));
	ipc = ipc_get(&code);
	if (!ipc)
		return code;
	error = ipc_status(ipc, args->word[0], &status);
	if (error)
		return ipc_fail(ipc, error);
	resolve_for(&peer, &status.listen);
	*address = peer.address;
	return peer.error ? fail(EXIT_USAGE, "%s; use a numeric address", peer.problem) : EXIT_DONE;
}
