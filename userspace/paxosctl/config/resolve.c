// SPDX-License-Identifier: GPL-2.0
/*
 * Host names of peers.  The kernel takes numeric addresses only.
 *
 * A failed lookup is recorded rather than printed, because the caller decides whether it
 * is fatal: the name of a dead peer must not keep a surviving node from starting.
 */
#include <ifaddrs.h>
#include <netdb.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>
#include <strings.h>
#include <unistd.h>

#include "../cli/output.h"
#include "resolve.h"

#define SYSTEMD_NO_ADDRESS 0x7f000002	/* 127.0.0.2: its answer while the host has no address */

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

/* The names for which systemd's resolvers answer with this host's current addresses. */
static bool is_host_name(const char *name)
{
	char own[CONF_HOST_MAX + 1] = "";
	size_t label = strcspn(name, ".");

	if (gethostname(own, sizeof(own) - 1) || strcspn(own, ".") != label ||
	    strncasecmp(own, name, label) || !strncasecmp(own, "localhost", strlen("localhost")))
		return false;
	return !name[label] || !strcasecmp(name + label, ".local") || !strcasecmp(name, own);
}

/* An answer may lack the interface of a link-local address. */
static bool same_address(const struct sockaddr *a, const struct sockaddr *b)
{
	union address one, other;

	address_from_socket(&one, a, 0);
	address_from_socket(&other, b, 0);
	one.v6.sin6_scope_id = other.v6.sin6_scope_id;
	return address_equal(&one, &other);
}

static bool is_external(const struct sockaddr *socket)
{
	union address address;

	if (!socket || (socket->sa_family != AF_INET && socket->sa_family != AF_INET6))
		return false;
	address_from_socket(&address, socket, 0);
	return !address_is_loopback(&address);
}

struct overlap {
	bool foreign;	/* the answer has an address that this host lacks */
	bool partial;	/* this host has an address that the answer lacks */
};

/* Compares an answer with this host's addresses, apart from loopback. */
static struct overlap compare_with_host(const struct addrinfo *list)
{
	struct overlap overlap = { 0 };
	struct ifaddrs *interfaces;

	if (getifaddrs(&interfaces))
		return (struct overlap) { .foreign = true };
	for (const struct addrinfo *at = list; at; at = at->ai_next) {
		bool found = !is_external(at->ai_addr);

		for (const struct ifaddrs *own = interfaces; own && !found; own = own->ifa_next)
			found = is_external(own->ifa_addr) &&
				same_address(own->ifa_addr, at->ai_addr);
		overlap.foreign |= !found;
	}
	for (const struct ifaddrs *own = interfaces; own; own = own->ifa_next) {
		bool found = !is_external(own->ifa_addr);

		for (const struct addrinfo *at = list; at && !found; at = at->ai_next)
			found = same_address(own->ifa_addr, at->ai_addr);
		overlap.partial |= !found;
	}
	freeifaddrs(interfaces);
	return overlap;
}

/* IPv4 comes first whatever this host prefers, so that all hosts choose the same family. */
static sa_family_t preferred_family(const struct addrinfo *list)
{
	for (; list; list = list->ai_next)
		if (list->ai_family == AF_INET)
			return AF_INET;
	return AF_INET6;
}

/* Debian's /etc/hosts maps the host's own name to 127.0.1.1, so prefer any other address. */
static void choose(struct conf_peer *peer, const struct addrinfo *list, sa_family_t family)
{
	char one[ADDRESS_TEXT_MAX], two[ADDRESS_TEXT_MAX];
	union address found;

	memset(&peer->address, 0, sizeof(peer->address));
	for (const struct addrinfo *at = list; at; at = at->ai_next) {
		if (at->ai_family != family)
			continue;
		address_from_socket(&peer->address, at->ai_addr, peer->port);
		if (!address_is_loopback(&peer->address))
			break;
	}
	address_print(&peer->address, one);
	if (!peer->address.family)
		reject(peer, EXIT_MISSING, "%s has no IPv%d address", peer->host,
		       family == AF_INET ? 4 : 6);
	else if (!address_is_host(&peer->address))
		reject(peer, EXIT_USAGE, "%s resolves to %s, which is not a unicast address",
		       peer->host, one);
	for (; list && !peer->error; list = list->ai_next) {
		address_from_socket(&found, list->ai_addr, peer->port);
		if (found.family == family &&
		    address_is_loopback(&found) == address_is_loopback(&peer->address) &&
		    !address_equal(&found, &peer->address))
			reject(peer, EXIT_USAGE, "%s has several addresses (%s and %s)", peer->host,
			       one, address_print(&found, two));
	}
}

/*
 * Unless /etc/hosts lists it, systemd resolves the host's name to all addresses that the host has
 * at the moment.  Such an answer identifies the host, but not the address that its peers use.
 * A fixed record never has the link-local addresses, which tells the two apart.
 */
static void examine_own_name(struct conf_peer *peer, const struct addrinfo *list)
{
	struct overlap overlap = compare_with_host(list);
	bool fixed_loopback = !peer->error && address_is_loopback(&peer->address) &&
			      peer->address.v4.sin_addr.s_addr != htonl(SYSTEMD_NO_ADDRESS);

	if (overlap.foreign || fixed_loopback)
		return;
	if (peer->error || !overlap.partial)
		peer->own_family = preferred_family(list);
	if (peer->error)
		peer->is_self = true;
}

void resolve_peer(struct conf_peer *peer, sa_family_t family)
{
	bool own = is_host_name(peer->host);
	const struct addrinfo hints = {
		.ai_family = own ? AF_UNSPEC : family, .ai_socktype = SOCK_DGRAM,
	};
	struct addrinfo *list;
	int error = getaddrinfo(peer->host, NULL, &hints, &list);

	peer->may_resolve = error == EAI_AGAIN;
	peer->own_family = 0;
	if (error) {
		reject(peer, EXIT_MISSING, "cannot resolve %s: %s", peer->host,
		       gai_strerror(error));
		return;
	}
	peer->error = EXIT_DONE;
	choose(peer, list, family ?: preferred_family(list));
	if (own)
		examine_own_name(peer, list);
	freeaddrinfo(list);
}

void resolve_reject_own(struct conf_peer *peer)
{
	if (!peer->own_family || peer->error)
		return;
	peer->is_self = true;
	reject(peer, EXIT_USAGE, "%s resolves to whichever addresses this host has", peer->host);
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
