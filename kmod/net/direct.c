// SPDX-License-Identifier: GPL-2.0
/*
 * A fast path that builds a single IPv4 datagram in a linear skb and passes it to the IP layer.
 *
 * For each datagram, sendmsg() looks up a route and gathers the payload page by page.  For a small
 * datagram that costs as much as the rest of the send path.  This file caches a route for each
 * destination in struct paxos_routes, as a connected socket does for its only destination.  All
 * special cases are left to sendmsg(): IPv6, broadcast, a full send buffer, and hosts with cgroup
 * BPF programs that check destination addresses.
 *
 * Sending requires the engine lock.  The cache is emptied when the socket is closed.
 */
#include <linux/bpf-cgroup.h>
#include <linux/ip.h>
#include <linux/netdevice.h>
#include <linux/random.h>
#include <linux/skbuff.h>
#include <linux/udp.h>
#include <net/dst.h>
#include <net/ip.h>
#include <net/route.h>
#include <net/sock.h>
#include <net/udp.h>

#include "../compat.h"
#include "direct.h"

/* A multipath route stays valid when its gateway dies; only a new lookup avoids the gateway. */
#define ROUTE_LIFETIME	HZ

/* Return the cache entry for @to.  The addresses in a group mostly differ in their low bits. */
static struct paxos_route *cache_entry(struct paxos_routes *routes, const struct sockaddr_in *to)
{
	return &routes->at[(ntohl(to->sin_addr.s_addr) + ntohs(to->sin_port)) % PAXOS_ROUTES_MAX];
}

static void release_route(struct paxos_route *entry)
{
	dst_release(entry->route);
	entry->route = NULL;
}

/* Release all routes.  Call this before closing the socket, because its namespace may then exit. */
void paxos_routes_flush(struct paxos_routes *routes)
{
	u32 i;

	for (i = 0; i < PAXOS_ROUTES_MAX; i++)
		release_route(&routes->at[i]);
}

/* Look up and cache the route to @to.  Return false if there is no unicast route. */
static bool lookup_route(struct sock *sk, struct paxos_route *entry, const struct sockaddr_in *to)
{
	const struct inet_sock *inet = inet_sk(sk);
	struct rtable *route;
	struct flowi4 flow;

	release_route(entry);
	route = ip_route_output_ports(sock_net(sk), &flow, sk, to->sin_addr.s_addr,
				      inet->inet_saddr, to->sin_port, inet->inet_sport,
				      IPPROTO_UDP, 0, sk->sk_bound_dev_if);
	if (IS_ERR(route))
		return false;
	if (route->rt_flags & (RTCF_BROADCAST | RTCF_MULTICAST)) {
		ip_rt_put(route);
		return false;
	}
	entry->to = to->sin_addr.s_addr;
	entry->port = to->sin_port;
	entry->from = flow.saddr;
	entry->id = get_random_u32();
	entry->expires = jiffies + ROUTE_LIFETIME;
	entry->route = &route->dst;
	return true;
}

static bool route_is_valid(const struct paxos_route *entry, const struct sockaddr_in *to)
{
	return entry->route && entry->to == to->sin_addr.s_addr && entry->port == to->sin_port &&
	       time_before(jiffies, entry->expires) && dst_check(entry->route, 0);
}

/*
 * Allocate an skb for @length bytes of payload, with headroom for all headers.  Return NULL if the
 * send buffer is full or the allocation fails.
 */
static struct sk_buff *alloc_datagram(struct sock *sk, const struct dst_entry *route, size_t length)
{
	size_t headroom = route->header_len + sizeof(struct iphdr) + sizeof(struct udphdr);
	struct sk_buff *skb;

	rcu_read_lock();
	headroom += LL_RESERVED_SPACE(route->dev);
	rcu_read_unlock();
	skb = sock_wmalloc(sk, headroom + length + route->trailer_len, 0,
			   sk->sk_allocation | __GFP_NORETRY | __GFP_NOWARN);
	if (skb)
		skb_reserve(skb, headroom);
	return skb;
}

static void put_udp_header(struct sk_buff *skb, const struct sock *sk,
			   const struct paxos_route *entry)
{
	struct udphdr *udp = skb_push(skb, sizeof(*udp));

	skb_reset_transport_header(skb);
	*udp = (struct udphdr) {
		.source = inet_sk(sk)->inet_sport,
		.dest = entry->port,
		.len = htons(skb->len),
	};
	udp_set_csum(false, skb, entry->from, entry->to, skb->len);
}

/* DF is not set, so that routers may fragment the datagram.  See paxos_socket_open(). */
static void put_ip_header(struct sk_buff *skb, struct paxos_route *entry)
{
	struct iphdr *ip = skb_push(skb, sizeof(*ip));

	skb_reset_network_header(skb);
	*ip = (struct iphdr) {
		.version = 4,
		.ihl = sizeof(*ip) / 4,
		.id = htons(entry->id++),
		.ttl = ip4_dst_hoplimit(entry->route),
		.protocol = IPPROTO_UDP,
		.saddr = entry->from,
		.daddr = entry->to,
	};
}

/*
 * Send @count @parts, with @length bytes in total, as one datagram.  Return @length, -errno, or 0
 * if the caller must use sendmsg() instead.
 */
int paxos_direct_send(struct paxos_routes *routes, struct sock *sk, const struct sockaddr_in *to,
		      const struct kvec *parts, size_t count, size_t length)
{
	struct paxos_route *entry = cache_entry(routes, to);
	struct sk_buff *skb;
	size_t i;
	int err;

	if (paxos_udp4_sendmsg_has_bpf() ||
	    (!route_is_valid(entry, to) && !lookup_route(sk, entry, to)))
		return 0;
	skb = alloc_datagram(sk, entry->route, length);
	if (!skb)
		return 0;
	for (i = 0; i < count; i++)
		skb_put_data(skb, parts[i].iov_base, parts[i].iov_len);
	put_udp_header(skb, sk, entry);
	put_ip_header(skb, entry);
	skb_dst_set(skb, dst_clone(entry->route));
	skb->priority = READ_ONCE(sk->sk_priority);
	skb->mark = READ_ONCE(sk->sk_mark);
	SNMP_INC_STATS(sock_net(sk)->mib.udp_statistics, UDP_MIB_OUTDATAGRAMS);
	err = ip_local_out(sock_net(sk), sk, skb);
	/* A positive value is a NET_XMIT_* code of the qdisc.  Treat it as loss in the network. */
	return err < 0 ? err : length;
}
