// SPDX-License-Identifier: GPL-2.0
/* Parses floating addresses, and finds the interfaces of this host on which they are served. */
#include <arpa/inet.h>
#include <net/if_arp.h>
#include <netpacket/packet.h>
#include <stdio.h>
#include <sys/param.h>

#include "../cli/output.h"
#include "interfaces.h"

static bool parse_ip(const char *text, union address *ip)
{
	const struct in6_addr *v6 = &ip->v6.sin6_addr;

	if (inet_pton(AF_INET, text, &ip->v4.sin_addr)) {
		unsigned int first = ntohl(ip->v4.sin_addr.s_addr) >> 24;

		ip->family = AF_INET;
		return first && first != IN_LOOPBACKNET && first < 224;
	}
	ip->family = AF_INET6;
	return inet_pton(AF_INET6, text, &ip->v6.sin6_addr) && !IN6_IS_ADDR_UNSPECIFIED(v6) &&
	       !IN6_IS_ADDR_LOOPBACK(v6) && !IN6_IS_ADDR_MULTICAST(v6) && !IN6_IS_ADDR_V4MAPPED(v6);
}

static bool parse_address(const char *text, struct floating_address *address)
{
	char copy[128], *rest, *ip, *prefix, *keyword, *device;
	uint64_t length;

	if ((size_t)snprintf(copy, sizeof(copy), "%s", text) >= sizeof(copy))
		return false;
	prefix = strtok_r(copy, " ", &rest);
	keyword = strtok_r(NULL, " ", &rest);
	device = strtok_r(NULL, " ", &rest);
	ip = strsep(&prefix, "/");
	if (!ip || !parse_ip(ip, &address->ip) || strtok_r(NULL, " ", &rest))
		return false;
	inet_ntop(address->ip.family, ip_bytes(&address->ip), address->text, sizeof(address->text));
	if (prefix && !parse_u64(prefix, 1, 8 * ip_size(&address->ip), &length))
		return false;
	address->has_subnet = prefix && length < 8 * ip_size(&address->ip);
	if (!keyword)
		return true;
	if (strcmp(keyword, "dev") || !device || strlen(device) >= IF_NAMESIZE ||
	    strpbrk(device, "/:"))
		return false;
	memcpy(address->device, device, strlen(device));
	return true;
}

bool floating_parse(struct value *value)
{
	struct floating_list *list = value->field;
	struct floating_address address = { 0 };

	if (!parse_address(value->text, &address))
		return value_expects(value, "'IP[/PREFIX] [dev INTERFACE]' with a unicast IPv4 or IPv6 address");
	if (address.ip.family == AF_INET6 && IN6_IS_ADDR_LINKLOCAL(&address.ip.v6.sin6_addr))
		return value_refuse(value, "cannot float the link-local address %s", address.text);
	for (unsigned int i = 0; i < list->count; i++)
		if (ip_equal(&list->entry[i].ip, &address.ip))
			return value_refuse(value, "%s is given twice", address.text);
	if (list->count == FLOATING_ADDRESSES_MAX)
		return value_refuse(value, "takes at most %u addresses", FLOATING_ADDRESSES_MAX);
	list->entry[list->count++] = address;
	return true;
}

int interfaces_sysctl(const char *family, const char *interface, const char *name)
{
	char path[96];
	int value = 0;
	FILE *file;

	snprintf(path, sizeof(path), "/proc/sys/net/%s/conf/%s/%s", family, interface, name);
	file = fopen(path, "re");
	if (!file)
		return 0;
	(void)!fscanf(file, "%d", &value);
	fclose(file);
	return value;
}

static bool has_family(const struct ifaddrs *entry, int family)
{
	return entry->ifa_addr && entry->ifa_addr->sa_family == family;
}

static bool has_ip(const struct ifaddrs *entry, const union address *ip)
{
	return has_family(entry, ip->family) && ip_equal((const void *)entry->ifa_addr, ip);
}

static bool subnet_contains(const struct ifaddrs *entry, const union address *ip)
{
	const unsigned char *own, *mask, *bytes = ip_bytes(ip);

	if (!has_family(entry, ip->family) || entry->ifa_flags & (IFF_LOOPBACK | IFF_NOARP))
		return false;
	own = ip_bytes((const void *)entry->ifa_addr);
	mask = ip_bytes((const void *)entry->ifa_netmask);
	for (size_t i = 0; i < ip_size(ip); i++)
		if ((own[i] ^ bytes[i]) & mask[i])
			return false;
	return true;
}

/* IPv4 addresses can have labels such as eth0:1. */
static bool belongs_to(const struct ifaddrs *entry, const char *name)
{
	size_t length = strcspn(entry->ifa_name, ":");

	return length == strlen(name) && !strncmp(entry->ifa_name, name, length);
}

static bool is_in_subnet(const struct ifaddrs *all, const char *name, const union address *ip)
{
	for (const struct ifaddrs *entry = all; entry; entry = entry->ifa_next)
		if (subnet_contains(entry, ip) && belongs_to(entry, name))
			return true;
	return false;
}

/* The list has one entry without an IP address for each interface. */
static bool is_link_of(const struct ifaddrs *all, const struct ifaddrs *entry,
		       const struct floating_address *address)
{
	if (entry->ifa_addr && !has_family(entry, AF_PACKET))
		return false;
	return *address->device ? !strcmp(entry->ifa_name, address->device) :
				  is_in_subnet(all, entry->ifa_name, &address->ip);
}

/* Subnets of one or two addresses have no network or broadcast address. */
static bool is_reserved(const struct ifaddrs *entry, const union address *ip)
{
	const struct sockaddr_in *mask = (const void *)entry->ifa_netmask;
	uint32_t hosts, host;

	if (ip->family != AF_INET || !subnet_contains(entry, ip))
		return false;
	hosts = ~ntohl(mask->sin_addr.s_addr);
	host = ntohl(ip->v4.sin_addr.s_addr) & hosts;
	return hosts > 1 && (!host || host == hosts);
}

#define IGNORES_ARP "%s would not answer ARP requests for %s: set the sysctl arp_ignore to 0 for it and for all"

static bool ignores_arp(const char *name, const union address *ip)
{
	int ignore = MAX(interfaces_sysctl("ipv4", "all", "arp_ignore"),
			 interfaces_sysctl("ipv4", name, "arp_ignore"));

	return ip->family == AF_INET && (ignore == 1 || ignore == 2 || ignore == 8);
}

const char *interfaces_find_foreign(const struct ifaddrs *all, const union address *ip)
{
	size_t length = strlen(FLOATING_DEVICE_PREFIX);

	for (const struct ifaddrs *entry = all; entry; entry = entry->ifa_next)
		if (has_ip(entry, ip) && strncmp(entry->ifa_name, FLOATING_DEVICE_PREFIX, length))
			return entry->ifa_name;
	return NULL;
}

int interfaces_check(const struct ifaddrs *all, const struct floating_address *address)
{
	const union address *ip = &address->ip;
	bool on_link = *address->device || address->has_subnet;
	const char *foreign = interfaces_find_foreign(all, ip);

	if (foreign)
		return fail(EXIT_REFUSED,
			    "%s is already assigned to %s: choose an unused address, or remove it there if it is left over",
			    address->text, foreign);
	for (const struct ifaddrs *entry = all; entry; entry = entry->ifa_next) {
		const char *name = entry->ifa_name;

		if (is_reserved(entry, ip))
			return fail(EXIT_REFUSED, "%s is the network or broadcast address of %s",
				    address->text, name);
		if (!is_link_of(all, entry, address))
			continue;
		on_link = true;
		if (ignores_arp(name, ip))
			return fail(EXIT_REFUSED, IGNORES_ARP, name, address->text);
	}
	if (!on_link)
		warning("%s is not in the subnet of any interface, so clients need a route to it",
			address->text);
	return EXIT_DONE;
}

static void add_link(struct floating_links *links, const struct ifaddrs *entry)
{
	const struct sockaddr_ll *hardware = (const void *)entry->ifa_addr;
	struct floating_link *link;

	if (!hardware || hardware->sll_hatype != ARPHRD_ETHER || links->count == FLOATING_LINKS_MAX)
		return;
	link = &links->entry[links->count++];
	link->index = hardware->sll_ifindex;
	memcpy(link->mac, hardware->sll_addr, ETH_ALEN);
	link->router = interfaces_sysctl("ipv6", entry->ifa_name, "forwarding");
}

bool interfaces_find_links(const struct ifaddrs *all, const struct floating_address *address,
			   struct floating_links *links, char *fault, size_t size)
{
	const struct ifaddrs *broken = NULL;
	const union address *ip = &address->ip;
	bool works = false;

	links->count = 0;
	links->required |= *address->device || address->has_subnet;
	for (const struct ifaddrs *entry = all; entry; entry = entry->ifa_next) {
		if (!is_link_of(all, entry, address))
			continue;
		links->required = true;
		if (!(entry->ifa_flags & IFF_RUNNING) || ignores_arp(entry->ifa_name, ip)) {
			broken = entry;
		} else if (!address->has_subnet || is_in_subnet(all, entry->ifa_name, ip)) {
			works = true;
			add_link(links, entry);
		}
	}
	if (works || !links->required)
		return false;
	if (broken && broken->ifa_flags & IFF_RUNNING)
		snprintf(fault, size, IGNORES_ARP, broken->ifa_name, address->text);
	else if (broken)
		snprintf(fault, size, "%s %s", broken->ifa_name,
			 broken->ifa_flags & IFF_UP ? "has no carrier" : "is down");
	else if (!*address->device)
		snprintf(fault, size, "no interface is in the subnet of %s", address->text);
	else if (if_nametoindex(address->device))
		snprintf(fault, size, "%s is not in the subnet of %s", address->device,
			 address->text);
	else
		snprintf(fault, size, "%s does not exist", address->device);
	return broken;
}

bool interfaces_serve(const struct ifaddrs *all, const char *name, const union address *ip)
{
	for (const struct ifaddrs *entry = all; entry; entry = entry->ifa_next)
		if (has_ip(entry, ip) && belongs_to(entry, name))
			return entry->ifa_flags & IFF_UP;
	return false;
}

bool interfaces_have_mac(const struct ifaddrs *all, const unsigned char mac[ETH_ALEN])
{
	for (const struct ifaddrs *entry = all; entry; entry = entry->ifa_next)
		if (has_family(entry, AF_PACKET) &&
		    !memcmp(((struct sockaddr_ll *)entry->ifa_addr)->sll_addr, mac, ETH_ALEN))
			return true;
	return false;
}
