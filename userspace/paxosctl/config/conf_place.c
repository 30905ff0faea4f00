// SPDX-License-Identifier: GPL-2.0
/*
 * One configuration file may serve all hosts of a group: which of its nodes is this
 * one, and where are the others?
 *
 * A node is known by its disk.  Before that is formatted, it is the one whose address
 * this host has.  Names of hosts are looked up each time that a group starts or reloads:
 * the kernel gets numbers.
 */
#include <errno.h>
#include <ifaddrs.h>
#include <string.h>
#include <strings.h>
#include <unistd.h>

#include "conf.h"
#include "../disk/device.h"
#include "../cli/output.h"
#include "../cli/text.h"
#include "resolve.h"

static bool same_host(union address a, const union address *b)
{
	if (a.family == AF_INET6)
		a.v6.sin6_port = b->v6.sin6_port;
	else
		a.v4.sin_port = b->v4.sin_port;
	return address_equal(&a, b);
}

/* That of the other addresses: all of a group are of one. */
static sa_family_t wanted_family(const struct conf *conf)
{
	if (conf->add.listen.family)
		return conf->add.listen.family;
	/* This host's own name may have addresses of the other family. */
	for (const struct conf_peer *at = conf->peer; at < conf->peer + conf->peers; at++)
		if (at->address.family && !at->own_family &&
		    (!at->host[0] || !address_is_loopback(&at->address)))
			return at->address.family;
	return AF_UNSPEC;
}

/* Where this node listens is said already: where its own name leads does not matter. */
static bool is_settled(const struct conf *conf, const struct conf_peer *peer)
{
	return conf->add.listen.family && peer->node == conf->node;
}

/* A peer whose name does not resolve is presumed to be on another host. */
static bool spans_hosts(const struct conf *conf)
{
	for (unsigned int i = 0; i < conf->peers; i++)
		if (!is_settled(conf, &conf->peer[i]) &&
		    !address_is_loopback(&conf->peer[i].address))
			return true;
	return false;
}

/* Several nodes on one host need an address to reach each other. */
static bool shares_name(const struct conf *conf, const struct conf_peer *peer)
{
	for (const struct conf_peer *at = conf->peer; at < conf->peer + conf->peers; at++)
		if (at != peer && !strcasecmp(at->host, peer->host))
			return true;
	return false;
}

static void resolve_names(struct conf *conf)
{
	for (unsigned int i = 0; i < conf->peers; i++)
		if (conf->peer[i].host[0] && !is_settled(conf, &conf->peer[i]))
			resolve_peer(&conf->peer[i], wanted_family(conf));
	for (unsigned int i = 0; i < conf->peers; i++)
		if (!shares_name(conf, &conf->peer[i]))
			resolve_reject_own(&conf->peer[i]);
	if (spans_hosts(conf))
		for (unsigned int i = 0; i < conf->peers; i++)
			resolve_reject_loopback(&conf->peer[i]);
}

int conf_require_names(const struct conf *conf)
{
	for (const struct conf_peer *peer = conf->peer; peer < conf->peer + conf->peers; peer++)
		if (peer->error)
			return conf_fail(conf, peer->error, peer->line,
					 "%s; correct /etc/hosts or DNS, or use a numeric address",
					 peer->problem);
	return EXIT_DONE;
}

static bool is_any(const union address *address)
{
	return address->family == AF_INET6 ? IN6_IS_ADDR_UNSPECIFIED(&address->v6.sin6_addr) :
					     !address->v4.sin_addr.s_addr;
}

bool address_is_local(const union address *address)
{
	struct ifaddrs *list;
	bool found = false;

	if (getifaddrs(&list))
		return false;
	for (const struct ifaddrs *at = list; at && !found; at = at->ifa_next) {
		union address own;

		if (!at->ifa_addr || at->ifa_addr->sa_family != address->family)
			continue;
		address_from_socket(&own, at->ifa_addr, 0);
		found = same_host(own, address);
	}
	freeifaddrs(list);
	return found;
}

int conf_check_listen(const struct conf *conf)
{
	const union address *listen = &conf->add.listen;
	int error, fd = socket(listen->family, SOCK_DGRAM | SOCK_CLOEXEC, 0), on = 1;
	char text[ADDRESS_TEXT_MAX];

	if (fd >= 0 && listen->family == AF_INET6)
		setsockopt(fd, IPPROTO_IPV6, IPV6_V6ONLY, &on, sizeof(on));
	error = fd < 0 || bind(fd, (const void *)listen, address_size(listen)) ? errno : 0;
	if (fd >= 0)
		close(fd);
	address_print(listen, text);
	/* This socket cannot bind an address that is in a VRF, but the module can. */
	if (error == EADDRNOTAVAIL && !address_is_local(listen))
		return conf_fail(conf, EXIT_REFUSED, conf->line[SETTING(listen)],
				 "%s is not an address of this host; behind NAT, set listen = %s:%u in [group]",
				 text, listen->family == AF_INET6 ? "[::]" : "0.0.0.0",
				 ntohs(listen->v4.sin_port));
	if (error == EADDRINUSE)
		return conf_fail(conf, EXIT_REFUSED, conf->line[SETTING(listen)],
				 "cannot listen on %s: %s; each group on a host needs its own port, as in HOST:%u",
				 text, strerror(error),
				 ntohs(listen->v4.sin_port) % UINT16_MAX + 1);
	if (error == EAFNOSUPPORT)
		return conf_fail(conf, EXIT_REFUSED, conf->line[SETTING(listen)],
				 "cannot listen on %s: %s", text, strerror(error));
	return EXIT_DONE;
}

/* The only node whose name is this host's own, or 0. */
static uint16_t find_by_name(const struct conf *conf)
{
	uint16_t node = 0;

	for (unsigned int i = 0; i < conf->peers; i++) {
		if (conf->peer[i].is_self && node)
			return 0;
		if (conf->peer[i].is_self)
			node = conf->peer[i].node;
	}
	return node;
}

/* Of a disk that is not formatted yet; no node if none is here, or several are. */
static void find_by_address(struct conf *conf)
{
	const union address *listen = &conf->add.listen;
	uint16_t node = 0;
	unsigned int found = 0;

	for (unsigned int i = 0; i < conf->peers; i++) {
		const union address *address = &conf->peer[i].address;

		/* A local peer at another port is another node on this host. */
		if (conf->node && listen->family && address->v4.sin_port != listen->v4.sin_port)
			continue;
		if (listen->family && !is_any(listen) ? address_equal(address, listen) :
		    address_is_local(address) || address_is_local(&conf->peer[i].second)) {
			node = conf->peer[i].node;
			found++;
		}
	}
	if (!found)
		node = find_by_name(conf);
	if (found > 1 || !node)
		return;
	conf->node = node;
	conf->known = CONF_BY_ADDRESS;
}

void conf_identify(struct conf *conf)
{
	conf->node = 0;
	resolve_names(conf);
	/* Other hosts may join a single one, unless it is explicitly confined to loopback. */
	if (conf->peers == 1 && !strstr(conf->peer->host, "localhost") &&
	    !address_is_loopback(&conf->add.listen))
		resolve_reject_loopback(conf->peer);
	find_by_address(conf);
}

/* A disk of another cluster says nothing of this one. */
static bool is_other_cluster(const struct conf *conf)
{
	return conf->disk.node && conf->line[SETTING(cluster)] &&
	       memcmp(conf->disk.cluster, conf->add.cluster, sizeof(conf->add.cluster));
}

bool conf_owns_disk(const struct conf *conf)
{
	return conf->disk.node && !is_other_cluster(conf);
}

int conf_check_cluster(const struct conf *conf)
{
	char cluster[UUID_TEXT_MAX];

	if (!is_other_cluster(conf))
		return EXIT_DONE;
	return conf_fail(conf, EXIT_REFUSED, conf->line[SETTING(cluster)],
			 "%s holds node %u of another cluster, %s", conf->device, conf->disk.node,
			 text_uuid(conf->disk.cluster, cluster));
}

static void find_node(struct conf *conf, uint16_t running)
{
	if (!running || conf->renumber)
		device_label(conf->device, &conf->disk);
	conf->node = running;
	conf->known = CONF_BY_GROUP;
	if (!conf->node && conf_owns_disk(conf)) {
		conf->node = conf->disk.node;
		conf->known = CONF_BY_DISK;
	}
	if (!conf->node || (conf->renumber && conf->add.node)) {
		conf->node = conf->add.node;
		conf->known = conf->node ? CONF_BY_FILE : CONF_UNKNOWN;
	}
}

/*
 * Is @public translated to the listen address?  The file has to name its node, because a file
 * copied from another host, or the wrong disk, would look the same.
 */
static bool is_behind_nat(const struct conf *conf, const union address *public)
{
	return conf->add.node == conf->node && !address_is_local(public);
}

/* A node with two addresses has one socket for both, so it listens on the wildcard address. */
static int listen_on_both(struct conf *conf, bool explicit)
{
	const struct conf_peer *own = &conf->own;
	union address *listen = &conf->add.listen;
	in_port_t port = listen->v4.sin_port;
	sa_family_t family = listen->family;

	if (explicit && !is_any(listen) && address_is_local(&own->second))
		return conf_fail(conf, EXIT_USAGE, conf->line[SETTING(listen)],
				 "this node has a second address (line %u), so it must listen on all addresses: remove listen",
				 own->second_line);
	if (explicit)
		return EXIT_DONE;
	if (own->second.v4.sin_port != port)
		return conf_fail(conf, EXIT_USAGE, own->second_line,
				 "both addresses of node %u must have the same port, %u", own->node,
				 ntohs(port));
	/* On the wrong host, or before its addresses exist, bind() must still fail. */
	if (!address_is_local(listen) && !address_is_local(&own->second))
		return EXIT_DONE;
	memset(listen, 0, sizeof(*listen));
	listen->family = family;
	listen->v4.sin_port = port;
	return EXIT_DONE;
}

/* If disks have changed names, the node id that the disk supplied is the cause of an error. */
static const char *node_source(const struct conf *conf)
{
	if (conf->known != CONF_BY_DISK)
		return "";
	return "; the device belongs to that node, so check whether the disks have changed names";
}

/* This node's own section says where the others reach it, and so where it listens. */
static int take_own(struct conf *conf, unsigned int at)
{
	const struct conf_peer own = conf->peer[at];
	union address *listen = &conf->add.listen;
	bool explicit = listen->family;
	char text[ADDRESS_TEXT_MAX];

	/* Only the other hosts know which of this host's addresses its name stands for. */
	if (!listen->family && own.is_self && !own.second.family) {
		listen->family = wanted_family(conf) ?: AF_INET;
		listen->v4.sin_port = htons(own.port);
		conf->line[SETTING(listen)] = own.line;
	}
	if (!listen->family && own.error && !own.second.family)
		return conf_fail(conf, own.error, own.line,
				 "%s; this node needs its own address: correct /etc/hosts or DNS, or set listen = 0.0.0.0:%u in [group]",
				 own.problem, own.port);
	conf->own = own;
	/* In a file that all hosts share, [group] can only give the default. */
	if (own.priority_line) {
		conf->add.priority = own.priority;
		conf->line[SETTING(priority)] = own.priority_line;
	}
	if (own.leader_line) {
		conf->add.never_lead = own.never_lead;
		conf->line[SETTING(never_lead)] = own.leader_line;
	}
	if (!listen->family) {
		*listen = own.error ? own.second : own.address;
		conf->line[SETTING(listen)] = own.line;
	} else if (own.address.family && !address_equal(listen, &own.address) &&
		   !is_any(listen) && !is_behind_nat(conf, &own.address)) {
		return conf_fail(conf, EXIT_USAGE, own.line,
				 "node %u is this node, which listens on %s (line %u): make the two addresses agree%s%s",
				 own.node, address_print(listen, text), conf->line[SETTING(listen)],
				 conf->add.node ? "" : " or, behind NAT, add node = ID to [group]",
				 node_source(conf));
	}
	memmove(&conf->peer[at], &conf->peer[at + 1],
		(--conf->peers - at) * sizeof(conf->peer[0]));
	return own.second.family ? listen_on_both(conf, explicit) : EXIT_DONE;
}

/* The file no longer mentions the disk's node, so it may list this host under another id. */
static bool may_have_new_id(const struct conf *conf)
{
	return conf->renumber && !conf->add.node && !conf_find_peer(conf, conf->node);
}

int conf_place(struct conf *conf, uint16_t node)
{
	const struct conf_peer *own;
	int code = EXIT_DONE;

	find_node(conf, node);
	resolve_names(conf);
	if (!conf->node || may_have_new_id(conf))
		find_by_address(conf);
	own = conf_find_peer(conf, conf->node);
	if (own)
		code = take_own(conf, own - conf->peer);
	else if (!conf->node)
		code = conf_require_names(conf);
	else if (!conf->add.listen.family)
		code = conf_fail(conf, EXIT_USAGE, 0,
				 "this node (node %u) has no address: add a [peer %u] section, or set listen in [group]%s",
				 conf->node, conf->node, node_source(conf));
	return code ? code : conf_check(conf);
}
