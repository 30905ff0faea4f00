// SPDX-License-Identifier: GPL-2.0
/*
 * Tells neighbors where a floating address is, with ARP (RFC 5227) and IPv6 neighbor discovery
 * (RFC 4861).
 *
 * Linux answers ARP requests for all local addresses, but neighbor solicitations only for those of
 * the receiving interface.  An address or a proxy entry on that interface would outlive a killed
 * holder, so the solicitations are answered here.
 */
#include <errno.h>
#include <netinet/icmp6.h>
#include <netinet/if_ether.h>
#include <netpacket/packet.h>
#include <unistd.h>

#include "neighbor.h"

/* Proves that a message has not passed a router. */
#define NDP_HOP_LIMIT 255

union control {
	char bytes[CMSG_SPACE(sizeof(struct in6_pktinfo)) + CMSG_SPACE(sizeof(int))];
	struct cmsghdr alignment;
};

static const struct sockaddr_in6 all_nodes = {
	.sin6_family = AF_INET6,
	.sin6_addr.s6_addr = { 0xff, 0x02, [15] = 1 },
};

int arp_open(void)
{
	return socket(AF_PACKET, SOCK_DGRAM | SOCK_CLOEXEC | SOCK_NONBLOCK, htons(ETH_P_ARP));
}

/* Some devices learn only from requests, and others only from replies. */
void arp_announce(int arp, const struct floating_link *link, const union address *ip)
{
	struct ether_arp message = {
		.ea_hdr = { htons(ARPHRD_ETHER), htons(ETH_P_IP), ETH_ALEN, sizeof(in_addr_t),
			    htons(ARPOP_REQUEST) },
	};
	struct sockaddr_ll to = {
		.sll_family = AF_PACKET,
		.sll_protocol = htons(ETH_P_ARP),
		.sll_ifindex = link->index,
		.sll_halen = ETH_ALEN,
	};

	memset(to.sll_addr, 0xff, ETH_ALEN);
	memcpy(message.arp_sha, link->mac, ETH_ALEN);
	memcpy(message.arp_tpa, &ip->v4.sin_addr, sizeof(message.arp_tpa));
	/* Another owner of @ip replies only to a probe, which has no sender address. */
	sendto(arp, &message, sizeof(message), 0, (struct sockaddr *)&to, sizeof(to));
	memcpy(message.arp_spa, &ip->v4.sin_addr, sizeof(message.arp_spa));
	sendto(arp, &message, sizeof(message), 0, (struct sockaddr *)&to, sizeof(to));
	message.arp_op = htons(ARPOP_REPLY);
	memcpy(message.arp_tha, link->mac, ETH_ALEN);
	sendto(arp, &message, sizeof(message), 0, (struct sockaddr *)&to, sizeof(to));
}

bool arp_receive(int arp, union address *ip, unsigned char mac[ETH_ALEN])
{
	struct ether_arp message = { 0 };
	ssize_t size = recv(arp, &message, sizeof(message), 0);

	ip->family = message.arp_op == htons(ARPOP_REPLY) &&
		     !memcmp(message.arp_tpa, &(in_addr_t) { 0 }, sizeof(in_addr_t)) ? AF_INET : 0;
	memcpy(&ip->v4.sin_addr, message.arp_spa, sizeof(message.arp_spa));
	memcpy(mac, message.arp_sha, ETH_ALEN);
	return size >= 0;
}

static int set_option(int ndp, int option, int value)
{
	return setsockopt(ndp, IPPROTO_IPV6, option, &value, sizeof(value));
}

int ndp_open(void)
{
	int error, ndp = socket(AF_INET6, SOCK_RAW | SOCK_CLOEXEC | SOCK_NONBLOCK, IPPROTO_ICMPV6);
	struct icmp6_filter filter;

	if (ndp < 0)
		return -1;
	ICMP6_FILTER_SETBLOCKALL(&filter);
	ICMP6_FILTER_SETPASS(ND_NEIGHBOR_SOLICIT, &filter);
	if (!setsockopt(ndp, IPPROTO_ICMPV6, ICMP6_FILTER, &filter, sizeof(filter)) &&
	    !set_option(ndp, IPV6_UNICAST_HOPS, NDP_HOP_LIMIT) &&
	    !set_option(ndp, IPV6_MULTICAST_HOPS, NDP_HOP_LIMIT) &&
	    !set_option(ndp, IPV6_MULTICAST_LOOP, false) &&
	    !set_option(ndp, IPV6_RECVHOPLIMIT, true) && !set_option(ndp, IPV6_RECVPKTINFO, true))
		return ndp;
	error = errno;
	close(ndp);
	errno = error;
	return -1;
}

/* The kernel refuses the source address once it is gone, so a former holder cannot advertise it. */
static void advertise(int ndp, const struct floating_link *link, const struct in6_addr *target,
		      struct sockaddr_in6 to, uint32_t flags)
{
	struct {
		struct nd_neighbor_advert advert;
		struct nd_opt_hdr option;
		unsigned char mac[ETH_ALEN];
	} body = { .advert.nd_na_target = *target, .option = { ND_OPT_TARGET_LINKADDR, 1 } };
	struct in6_pktinfo from = { *target, link->index };
	union control control = {};
	struct iovec data = { &body, sizeof(body) };
	struct msghdr message = {
		.msg_name = &to, .msg_namelen = sizeof(to),
		.msg_iov = &data, .msg_iovlen = 1,
		.msg_control = &control, .msg_controllen = CMSG_SPACE(sizeof(from)),
	};
	struct cmsghdr *header = CMSG_FIRSTHDR(&message);

	body.advert.nd_na_type = ND_NEIGHBOR_ADVERT;
	body.advert.nd_na_flags_reserved = flags | ND_NA_FLAG_OVERRIDE |
					   (link->router ? ND_NA_FLAG_ROUTER : 0);
	memcpy(body.mac, link->mac, ETH_ALEN);
	header->cmsg_level = IPPROTO_IPV6;
	header->cmsg_type = IPV6_PKTINFO;
	header->cmsg_len = CMSG_LEN(sizeof(from));
	memcpy(CMSG_DATA(header), &from, sizeof(from));
	sendmsg(ndp, &message, 0);
}

void ndp_announce(int ndp, const struct floating_link *link, const union address *ip)
{
	struct ipv6_mreq solicited = {
		.ipv6mr_multiaddr.s6_addr = { 0xff, 0x02, [11] = 1, 0xff },
		.ipv6mr_interface = link->index,
	};

	memcpy(&solicited.ipv6mr_multiaddr.s6_addr[13], &ip->v6.sin6_addr.s6_addr[13], 3);
	setsockopt(ndp, IPPROTO_IPV6, IPV6_JOIN_GROUP, &solicited, sizeof(solicited));
	advertise(ndp, link, &ip->v6.sin6_addr, all_nodes, 0);
}

bool ndp_receive(int ndp, struct solicitation *solicitation)
{
	struct in6_pktinfo arrival = { 0 };
	int hops = 0;
	union control control;
	struct nd_neighbor_solicit body;
	struct iovec data = { &body, sizeof(body) };
	struct msghdr message = {
		.msg_name = &solicitation->sender, .msg_namelen = sizeof(solicitation->sender),
		.msg_iov = &data, .msg_iovlen = 1,
		.msg_control = &control, .msg_controllen = sizeof(control),
	};
	ssize_t size = recvmsg(ndp, &message, 0);

	if (size < 0)
		return false;
	for (struct cmsghdr *c = CMSG_FIRSTHDR(&message); c; c = CMSG_NXTHDR(&message, c)) {
		if (c->cmsg_type == IPV6_PKTINFO)
			memcpy(&arrival, CMSG_DATA(c), sizeof(arrival));
		else if (c->cmsg_type == IPV6_HOPLIMIT)
			memcpy(&hops, CMSG_DATA(c), sizeof(hops));
	}
	solicitation->index = arrival.ipi6_ifindex;
	solicitation->target.family = 0;
	if (size == sizeof(body) && hops == NDP_HOP_LIMIT && !body.nd_ns_code) {
		solicitation->target.family = AF_INET6;
		solicitation->target.v6.sin6_addr = body.nd_ns_target;
	}
	return true;
}

/* A sender without an address is checking whether the target is a duplicate. */
void ndp_answer(int ndp, const struct floating_link *link, const struct solicitation *solicitation)
{
	const struct in6_addr *target = &solicitation->target.v6.sin6_addr;

	if (IN6_IS_ADDR_UNSPECIFIED(&solicitation->sender.sin6_addr))
		advertise(ndp, link, target, all_nodes, 0);
	else
		advertise(ndp, link, target, solicitation->sender, ND_NA_FLAG_SOLICITED);
}
