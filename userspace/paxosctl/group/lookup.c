// SPDX-License-Identifier: GPL-2.0
/*
 * The log has no names, so a host means the members at the address to which it resolves now.
 *
 * The name that status shows comes from a file, which may be outdated.  It can always make a host
 * ambiguous.  By itself, it selects a member only if there is a reason why the addresses differ.
 */
#include <stdlib.h>
#include <string.h>
#include <strings.h>
#include <unistd.h>

#include "../../lib/health.h"
#include "../cli/output.h"
#include "hostname.h"
#include "lookup.h"
#include "../config/resolve.h"
#include "restart.h"

static bool is_same_host(union address a, const union address *b)
{
	a.v4.sin_port = b->v4.sin_port;
	return a.family && address_equal(&a, b);
}

/* @port is 0 for any. */
static bool has_port(const union address *address, in_port_t port)
{
	return !port || ntohs(address->v4.sin_port) == port;
}

static bool is_at(const struct lookup_member *member, const struct conf_peer *host, in_port_t port)
{
	const union address *first = member->address;

	if (host->is_self)
		return member->here && has_port(first, port);
	for (size_t i = 0; i < sizeof(member->address) / sizeof(*first); i++)
		if (is_same_host(host->address, &first[i]) && has_port(&first[i], port))
			return true;
	/* A node that listens on a wildcard is at each address of its host. */
	return member->here && !address_is_host(first) && has_port(first, port) &&
	       host->address.family && address_is_local(&host->address);
}

static bool is_called(const struct lookup_member *member, const struct conf_peer *host,
		      in_port_t port)
{
	return member->name && !strcasecmp(member->name, host->host) &&
	       has_port(member->address, port);
}

/* Has the name of @member died with its host, or moved ahead to the member's new address? */
static bool explains_difference(const struct lookup *lookup, const struct lookup_member *member,
				const struct conf_peer *host)
{
	if (host->error == EXIT_MISSING)
		return !member->up;
	return lookup->destination && is_same_host(host->address, lookup->destination);
}

static int fail_outdated(const struct lookup_member *member, const struct conf_peer *host)
{
	char text[ADDRESS_TEXT_MAX];

	if (host->error)
		return fail(EXIT_USAGE, "%s; if you mean node %u, give its id", host->problem,
			    member->node);
	return fail(EXIT_USAGE, "%s is listed as node %u, but resolves to %s, where that node is not: give an id from paxosctl member list",
		    host->host, member->node, address_print(&host->address, text));
}

static int match_host(struct lookup *lookup, struct conf_peer *host, in_port_t port)
{
	const struct lookup_member *doubtful = NULL;
	unsigned int matches = 0;

	for (unsigned int i = 0; i < lookup->members; i++) {
		struct lookup_member *member = &lookup->member[i];

		member->matches = is_at(member, host, port);
		if (!member->matches && is_called(member, host, port)) {
			member->matches = true;
			if (!explains_difference(lookup, member, host))
				doubtful = member;
		}
		matches += member->matches;
	}
	if (doubtful && matches == 1)
		return fail_outdated(doubtful, host);
	if (!matches && host->error && !host->is_self)
		return fail(EXIT_USAGE, "%s; give a node id from paxosctl member list",
			    host->problem);
	return EXIT_DONE;
}

static int parse_host(const char *text, struct conf_peer *host)
{
	if (conf_parse_address(text, host))
		return EXIT_DONE;
	return fail(EXIT_USAGE, "'%s' is not a node id (1 to %u), a host's name or an address%s",
		    text, PAXOS_NODE_ID_MAX, conf_address_hint(text));
}

/* A cloned host often keeps the name of its original at 127.0.1.1. */
static bool is_own_name(const struct lookup *lookup, const struct conf_peer *host)
{
	size_t length = strcspn(host->host, ".");
	char own[CONF_HOST_MAX + 1] = "";

	for (unsigned int i = 0; i < lookup->members; i++)
		if (lookup->member[i].here && is_called(&lookup->member[i], host, 0))
			return true;
	return !gethostname(own, sizeof(own) - 1) && strcspn(own, ".") == length &&
	       !strncasecmp(own, host->host, length);
}

int lookup_members(struct lookup *lookup, const char *text)
{
	struct conf_peer host = { 0 };
	int code = parse_host(text, &host);
	in_port_t port;

	if (code)
		return code;
	port = host.port ?: ntohs(host.address.v4.sin_port);
	if (host.host[0])
		resolve_for(&host, lookup->listen);
	if (host.is_self && !lookup->joining && !is_own_name(lookup, &host))
		host.is_self = false;
	if (!conf_has_port(text))
		port = host.is_self ? 0 : lookup->port;
	return match_host(lookup, &host, port);
}

/* Behind NAT, only the file has the address at which the others know this node. */
static union address listed_address(const struct ipc_status *status)
{
	struct conf *conf = must(malloc(sizeof(*conf)));
	union address address = {};
	char path[PATH_MAX];

	if (!address_is_host(&status->listen) && restart_find_file(status, path) &&
	    conf_peek(path, conf) && conf_find_peer(conf, status->node))
		address = conf_find_peer(conf, status->node)->address;
	free(conf);
	return address;
}

/* This node is included after its removal, so that the command can be repeated on it. */
static void add_members(struct lookup *lookup, const struct ipc_status *status,
			const struct hostnames *names)
{
	lookup->member[lookup->members++] = (struct lookup_member) {
		.node = status->node, .address = { status->listen, listed_address(status) },
		.name = hostname_of(names, status->node), .here = true, .up = true,
	};
	for (const struct ipc_peer *at = status->peer; at < status->peer + status->peers; at++) {
		struct lookup_member member = {
			.node = at->node, .address = { at->first, at->address, at->second },
			.name = hostname_of(names, at->node), .up = peer_is_up(at),
			.here = at->first.family && address_is_local(&at->first),
		};

		/* A running member shows where it is, and its recorded address may be mistyped. */
		if (!member.up)
			member.address[3] = at->recorded;
		if (at->member)
			lookup->member[lookup->members++] = member;
	}
}

static int choose(const struct lookup *lookup, const char *text, uint16_t *node)
{
	for (unsigned int i = 0; i < lookup->members; i++) {
		const struct lookup_member *member = &lookup->member[i];

		if (member->matches && *node)
			return fail(EXIT_USAGE, "%s can mean node %u or node %u: give an id from paxosctl member list",
				    text, *node, member->node);
		if (member->matches)
			*node = member->node;
	}
	return EXIT_DONE;
}

int lookup_argument(const struct args *args, const union address *destination, bool optional,
		    uint16_t *node)
{
	struct ipc_status status;
	struct lookup lookup = { .listen = &status.listen, .destination = destination };
	const char *text = args->word[1];
	struct conf_peer host = { 0 };
	struct hostnames names;
	struct ipc *ipc;
	int error, code;

	*node = 0;
	if (parse_node(text, node))
		return EXIT_DONE;
	code = parse_host(text, &host);
	ipc = code ? NULL : ipc_get(&code);
	if (!ipc)
		return code;
	error = ipc_status(ipc, args->word[0], &status);
	if (error)
		return ipc_fail(ipc, error);
	hostnames_find(&names, &status);
	add_members(&lookup, &status, &names);
	code = lookup_members(&lookup, text) ?: choose(&lookup, text, node);
	if (code || *node || optional)
		return code;
	return fail(EXIT_MISSING, "no member of group %s is at %s: see paxosctl member list %s",
		    status.group, text, status.group);
}
