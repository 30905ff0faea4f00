/* SPDX-License-Identifier: GPL-2.0 */
/* The fast path for single IPv4 datagrams, and its route cache. */
#ifndef _PAXOS_DIRECT_H
#define _PAXOS_DIRECT_H

#include <linux/in.h>
#include <linux/types.h>
#include <linux/uio.h>

struct dst_entry;
struct sock;

/* Entries in the cache.  Two destinations that hash to the same entry evict each other's route. */
#define PAXOS_ROUTES_MAX	64u

/* The cached route to one destination address and port. */
struct paxos_route {
	__be32 to, from;
	__be16 port;
	u16 id;				/* IP ID of the next datagram, needed if it is fragmented */
	unsigned long expires;		/* jiffies */
	struct dst_entry *route;	/* holds a reference; NULL: the entry is empty */
};

struct paxos_routes {
	struct paxos_route at[PAXOS_ROUTES_MAX];
};

int paxos_direct_send(struct paxos_routes *routes, struct sock *sk, const struct sockaddr_in *to,
		      const struct kvec *parts, size_t count, size_t length);
void paxos_routes_flush(struct paxos_routes *routes);

#endif /* _PAXOS_DIRECT_H */
