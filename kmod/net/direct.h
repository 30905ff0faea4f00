/* SPDX-License-Identifier: GPL-2.0 */
/* Direct: small IPv4 datagrams, on routes that are kept. */
#ifndef _PAXOS_DIRECT_H
#define _PAXOS_DIRECT_H

#include <linux/in.h>
#include <linux/types.h>
#include <linux/uio.h>

struct dst_entry;
struct sock;

/* Two addresses may want the same place: then each looks for its route again. */
#define PAXOS_PATHS	64u

/* How an address is reached. */
struct paxos_route {
	__be32 to, from;
	__be16 port;
	u16 id;				/* of the next datagram, should somebody cut it */
	unsigned long expires;		/* jiffies */
	struct dst_entry *route;	/* NULL: not known */
};

struct paxos_routes {
	struct paxos_route at[PAXOS_PATHS];
};

int paxos_direct_send(struct paxos_routes *paths, struct sock *sk, const struct sockaddr_in *to,
		      const struct kvec *parts, size_t count, size_t length);
void paxos_routes_forget(struct paxos_routes *paths);

#endif /* _PAXOS_DIRECT_H */
