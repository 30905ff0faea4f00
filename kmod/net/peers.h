/* SPDX-License-Identifier: GPL-2.0 */
/*
 * Peers: where other nodes are reached, by node id.  Addresses that users gave, and
 * those that the configuration brought; the users' win, as long as the node answers there.
 * A node that was added or moved while this node was down is also tried at the source address
 * of its HELLOs.
 */
#ifndef _PAXOS_PEERS_H
#define _PAXOS_PEERS_H

#include <linux/spinlock.h>

#include "socket.h"

struct paxos_group;

#define PAXOS_PEERS_MAX		64u	/* ids with an address; more than there are nodes */

/* The core was told that a node is reachable while it had an index (-1: none), or not. */
#define PAXOS_REPORTED_NOTHING	(-2)

/* Where an address came from, in order of preference. */
enum paxos_address_source {
	PAXOS_ADDRESS_GIVEN,		/* a user */
	PAXOS_ADDRESS_CONFIGURED,	/* the configuration */
	PAXOS_ADDRESS_OBSERVED,		/* a HELLO */
	PAXOS_ADDRESS_SOURCES
};

struct paxos_peer_address {
	u16 node;			/* 0: free */
	bool member;			/* the core knows it by index */
	s8 reported;			/* engine: see PAXOS_REPORTED_NOTHING */
	u8 turn;			/* the source that is tried first */
	struct paxos_address from[PAXOS_ADDRESS_SOURCES];	/* family 0: none */
	u64 incarnation, counter;	/* of the HELLO whose address was observed */
};

struct paxos_peers {
	spinlock_t lock;		/* of the rest; process context */
	bool changed;			/* the engine has not seen all of it */
	u64 polled_us;			/* engine: for who does not answer */
	struct paxos_peer_address at[PAXOS_PEERS_MAX];
};

/* The nodes whose reachability has to be reported to the core. */
struct paxos_peer_changes {
	u32 count;
	struct {
		u16 node;
		bool reachable;
	} peer[PAXOS_PEERS_MAX];
};

/* The address that counts; family 0: none. */
static inline const struct paxos_address *paxos_peer_address(const struct paxos_peer_address *peer)
{
	const struct paxos_address *address;
	unsigned int i;

	for (i = 0; i < PAXOS_ADDRESS_SOURCES; i++) {
		address = &peer->from[(peer->turn + i) % PAXOS_ADDRESS_SOURCES];
		if (address->sa.sa_family)
			break;
	}
	return address;
}

/* Anybody. */
int paxos_peers_give(struct paxos_group *group, u16 node, const struct paxos_address *address);
int paxos_peers_take_back(struct paxos_group *group, u16 node);

/* The engine. */
void paxos_peers_configured(struct paxos_group *group);
void paxos_peers_collect(struct paxos_group *group, struct paxos_peer_changes *changes);
void paxos_peers_reported(struct paxos_group *group, u16 node, bool reachable);
void paxos_peers_poll(struct paxos_group *group);
void paxos_peers_introduced(struct paxos_group *group);
void paxos_peers_on_hello(struct paxos_group *group);

#endif /* _PAXOS_PEERS_H */
