// SPDX-License-Identifier: GPL-2.0
/*
 * The address of paxosctl lock --address.  It is assigned to a non-persistent tun device, so the
 * kernel removes it when the owner is killed.  Linux answers ARP for it on the real interfaces.
 */
#include <arpa/inet.h>
#include <errno.h>
#include <fcntl.h>
#include <ifaddrs.h>
#include <netinet/if_ether.h>
#include <netpacket/packet.h>
#include <stdio.h>
#include <string.h>
#include <sys/ioctl.h>
#include <unistd.h>

#include "../cli/modprobe.h"
#include "../cli/output.h"
#include "floating.h"

#include <linux/if_tun.h>

#define TUN_DEVICE "/dev/net/tun"
#define DEVICE_PREFIX "paxoslock"

static in_addr_t ipv4(const struct sockaddr *address)
{
	return ((const struct sockaddr_in *)address)->sin_addr.s_addr;
}

static bool is_ipv4(const struct ifaddrs *entry)
{
	return entry->ifa_addr && entry->ifa_addr->sa_family == AF_INET;
}

static bool is_on_link(const struct ifaddrs *entry, struct in_addr address)
{
	return is_ipv4(entry) && !(entry->ifa_flags & (IFF_LOOPBACK | IFF_NOARP)) &&
	       !((ipv4(entry->ifa_addr) ^ address.s_addr) & ipv4(entry->ifa_netmask));
}

/* Subnets of one or two addresses have no network or broadcast address. */
static bool is_reserved(const struct ifaddrs *entry, struct in_addr address)
{
	uint32_t hosts = ~ntohl(ipv4(entry->ifa_netmask)), host = ntohl(address.s_addr) & hosts;

	return hosts > 1 && (!host || host == hosts);
}

static int read_arp_ignore(const char *interface)
{
	char path[64];
	int value = 0;
	FILE *file;

	snprintf(path, sizeof(path), "/proc/sys/net/ipv4/conf/%s/arp_ignore", interface);
	file = fopen(path, "re");
	if (!file)
		return 0;
	if (fscanf(file, "%d", &value) != 1)
		value = 0;
	fclose(file);
	return value;
}

static int check_interface(const struct ifaddrs *entry, struct in_addr address)
{
	const char *name = entry->ifa_name;
	int all, own, ignore;

	/* The current holder may be on this host. */
	if (is_ipv4(entry) && ipv4(entry->ifa_addr) == address.s_addr &&
	    strncmp(name, DEVICE_PREFIX, strlen(DEVICE_PREFIX)))
		return fail(EXIT_REFUSED, "%s is already assigned to %s: remove it there first",
			    inet_ntoa(address), name);
	if (!is_on_link(entry, address))
		return EXIT_DONE;
	if (is_reserved(entry, address))
		return fail(EXIT_REFUSED, "%s is the network or broadcast address of %s",
			    inet_ntoa(address), name);
	all = read_arp_ignore("all");
	own = read_arp_ignore(name);
	ignore = all > own ? all : own;
	if (ignore == 1 || ignore == 2 || ignore == 8)
		return fail(EXIT_REFUSED,
			    "%s would not answer ARP requests for %s: set the sysctl arp_ignore to 0 for it and for all",
			    name, inet_ntoa(address));
	return EXIT_DONE;
}

static int check_address(struct in_addr address)
{
	struct ifaddrs *list;
	bool on_link = false;
	int code = EXIT_DONE;

	if (getifaddrs(&list))
		return fail(EXIT_REFUSED, "cannot list the network interfaces: %s",
			    strerror(errno));
	for (const struct ifaddrs *entry = list; !code && entry; entry = entry->ifa_next) {
		code = check_interface(entry, address);
		on_link |= is_on_link(entry, address);
	}
	freeifaddrs(list);
	if (!code && !on_link)
		warning("%s is not in the subnet of any interface, so clients need a route to it",
			inet_ntoa(address));
	return code;
}

static int setup_failed(const char *what)
{
	return fail(EXIT_REFUSED, "--address cannot %s: %s%s", what, strerror(errno),
		    errno == EPERM || errno == EACCES ?
		    "; it needs CAP_NET_ADMIN and CAP_NET_RAW" : "");
}

static int open_descriptors(struct floating *floating)
{
	struct ifreq request = { .ifr_name = DEVICE_PREFIX "%d", .ifr_flags = IFF_TUN };

	floating->packet = socket(AF_PACKET, SOCK_DGRAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
	if (floating->packet < 0)
		return setup_failed("open a packet socket");
	if (access(TUN_DEVICE, F_OK))
		try_modprobe("tun");
	floating->tun = open(TUN_DEVICE, O_RDWR | O_CLOEXEC);
	if (floating->tun < 0)
		return setup_failed("open " TUN_DEVICE);
	if (ioctl(floating->tun, TUNSETIFF, &request))
		return setup_failed("create a tun device");
	return EXIT_DONE;
}

int floating_prepare(struct floating *floating, struct in_addr address)
{
	int code;

	*floating = (struct floating) { .address = address, .tun = -1, .packet = -1 };
	code = check_address(address) ?: open_descriptors(floating);
	if (code)
		floating_close(floating);
	return code;
}

/* The device is point-to-point, so the prefix length is 32.  Packet sockets take these ioctls. */
int floating_assign(const struct floating *floating)
{
	struct sockaddr_in address = { .sin_family = AF_INET, .sin_addr = floating->address };
	struct ifreq request = { 0 };

	/* Look the name up again, in case the device was renamed. */
	if (ioctl(floating->tun, TUNGETIFF, &request))
		return errno;
	memcpy(&request.ifr_addr, &address, sizeof(address));
	if (ioctl(floating->packet, SIOCSIFADDR, &request) ||
	    ioctl(floating->packet, SIOCGIFFLAGS, &request))
		return errno;
	request.ifr_flags |= IFF_UP;
	return ioctl(floating->packet, SIOCSIFFLAGS, &request) ? errno : 0;
}

static void announce_on(const struct floating *floating, const char *interface)
{
	struct ether_arp arp = {
		.ea_hdr = { htons(ARPHRD_ETHER), htons(ETH_P_IP), ETH_ALEN, sizeof(in_addr_t),
			    htons(ARPOP_REQUEST) },
	};
	struct sockaddr_ll to = {
		.sll_family = AF_PACKET,
		.sll_protocol = htons(ETH_P_ARP),
		.sll_ifindex = if_nametoindex(interface),
		.sll_halen = ETH_ALEN,
	};
	struct ifreq request = { 0 };

	snprintf(request.ifr_name, sizeof(request.ifr_name), "%s", interface);
	if (ioctl(floating->packet, SIOCGIFHWADDR, &request) ||
	    request.ifr_hwaddr.sa_family != ARPHRD_ETHER)
		return;
	memset(to.sll_addr, 0xff, ETH_ALEN);
	memcpy(arp.arp_sha, request.ifr_hwaddr.sa_data, ETH_ALEN);
	memcpy(arp.arp_spa, &floating->address, sizeof(arp.arp_spa));
	memcpy(arp.arp_tpa, &floating->address, sizeof(arp.arp_tpa));
	sendto(floating->packet, &arp, sizeof(arp), 0, (struct sockaddr *)&to, sizeof(to));
}

/* The interfaces may have changed while the request was waiting. */
void floating_announce(const struct floating *floating)
{
	struct ifaddrs *list;

	if (getifaddrs(&list))
		return;
	for (const struct ifaddrs *entry = list; entry; entry = entry->ifa_next)
		if (is_on_link(entry, floating->address))
			announce_on(floating, entry->ifa_name);
	freeifaddrs(list);
}

void floating_close(struct floating *floating)
{
	if (floating->tun >= 0)
		close(floating->tun);
	if (floating->packet >= 0)
		close(floating->packet);
	floating->tun = -1;
	floating->packet = -1;
}
