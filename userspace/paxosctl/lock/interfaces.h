/* SPDX-License-Identifier: GPL-2.0 */
#ifndef PAXOSCTL_LOCK_INTERFACES_H
#define PAXOSCTL_LOCK_INTERFACES_H

#include <ifaddrs.h>
#include <net/ethernet.h>
#include <net/if.h>
#include <string.h>

#include "../../lib/address.h"
#include "../cli/args.h"

#define FLOATING_DEVICE_PREFIX "paxoslock"
#define FLOATING_ADDRESSES_MAX 32
#define FLOATING_LINKS_MAX 4

/* One --address. */
struct floating_address {
	union address ip;
	char text[INET6_ADDRSTRLEN];
	char device[IF_NAMESIZE];	/* empty: any interface in whose subnet it is */
	bool has_subnet;		/* it was given with a prefix shorter than the address */
};

struct floating_list {
	unsigned int count;
	struct floating_address entry[FLOATING_ADDRESSES_MAX];
};

struct floating_link {
	int index;
	unsigned char mac[ETH_ALEN];
	bool router;			/* it forwards IPv6 */
};

/* The working Ethernet interfaces on which clients look for an address. */
struct floating_links {
	bool required;			/* clients do not reach the address through a route */
	unsigned int count;
	struct floating_link entry[FLOATING_LINKS_MAX];
};

/* Appends "IP[/PREFIX] [dev INTERFACE]" to a struct floating_list. */
bool floating_parse(struct value *value);

/* @all is the result of getifaddrs(3). */

/* The interface that has @ip although no lock assigned it there, or NULL. */
const char *interfaces_find_foreign(const struct ifaddrs *all, const union address *ip);
/* Refuses an address that cannot work on this host.  Returns an exit status. */
int interfaces_check(const struct ifaddrs *all, const struct floating_address *address);
/* Updates @links.  Without a working one, explains it in @fault; true means that one is broken. */
bool interfaces_find_links(const struct ifaddrs *all, const struct floating_address *address,
			   struct floating_links *links, char *fault, size_t size);
/* Whether the interface @name is up and has the address. */
bool interfaces_serve(const struct ifaddrs *all, const char *name, const union address *ip);
bool interfaces_have_mac(const struct ifaddrs *all, const unsigned char mac[ETH_ALEN]);
/* The value of net.@family.conf.@interface.@name, or 0. */
int interfaces_sysctl(const char *family, const char *interface, const char *name);

static inline const void *ip_bytes(const union address *ip)
{
	return ip->family == AF_INET ? (const void *)&ip->v4.sin_addr : &ip->v6.sin6_addr;
}

static inline size_t ip_size(const union address *ip)
{
	return ip->family == AF_INET ? sizeof(ip->v4.sin_addr) : sizeof(ip->v6.sin6_addr);
}

static inline bool ip_equal(const union address *a, const union address *b)
{
	return a->family == b->family && !memcmp(ip_bytes(a), ip_bytes(b), ip_size(a));
}

#endif
