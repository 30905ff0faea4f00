/* SPDX-License-Identifier: GPL-2.0 */
/* The addresses of other nodes, by node id. */
#ifndef _PAXOS_PEERS_H
#define _PAXOS_PEERS_H

#include <linux/spinlock.h>

#include "failover.h"
#include "socket.h"

struct paxos_change;
struct paxos_group;

#define PAXOS_PEERS_MAX		64u	/* size of the table; more than PAXOS_NODES_MAX */

/* The value of paxos_peer_address.reported while the core has no address on record. */
#define PAXOS_REPORTED_NOTHING	(-2)

/* Where an address came from, in order of preference. */
enum paxos_address_source {
	PAXOS_ADDRESS_GIVEN,		/* set by a user */
	PAXOS_ADDRESS_SECOND,		/* on another network; see failover.c */
	PAXOS_ADDRESS_CONFIGURED,	/* from the configuration */
	PAXOS_ADDRESS_PREVIOUS,		/* it worked, and its successor has not answered yet */
	PAXOS_ADDRESS_OBSERVED,		/* the source address of a HELLO */
	PAXOS_ADDRESS_SOURCES
};

/* The position of a HELLO among all HELLOs of its sender. */
struct paxos_hello_stamp {
	u64 incarnation, counter;
};

struct paxos_peer_address {
	u16 node;			/* 0: the entry is free */
	bool member;			/* the node has had a member index in the core */
	/*
	 * The node's member index when the engine last reported it as reachable (-1 if it had
	 * none), or PAXOS_REPORTED_NOTHING.
	 */
	s8 reported;
	u8 turn;			/* index in @from of the address to try first */
	struct paxos_address from[PAXOS_ADDRESS_SOURCES];	/* family 0: none */
	char interface[PAXOS_ADDRESS_SECOND + 1][IFNAMSIZ];	/* of a user's scoped addresses */
	struct paxos_hello_stamp introduced;	/* see paxos_peers_introduced() */
	/* The newest HELLO that arrived while the node was down, and its source. */
	struct paxos_hello_stamp followed;
	struct paxos_address followed_source;
	u64 followed_until_us;		/* no other address is tried before this time */
	struct paxos_failover failover;
};

struct paxos_peers {
	spinlock_t lock;		/* protects the fields below; process context */
	/* The engine has to call paxos_peers_collect().  It reads and sets this without @lock. */
	bool changed;
	/* When paxos_peers_poll() last checked for unresponsive nodes.  Under the engine lock. */
	u64 polled_us;
	/* The last round of probes, and when the next is due.  Written under the engine lock. */
	u64 round, next_round_us;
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

/* The address in use for @peer.  Its family is 0 if there is none. */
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

static inline bool paxos_peer_has(const struct paxos_peer_address *peer, u8 source)
{
	return peer->from[source].sa.sa_family;
}

static inline bool paxos_peer_has_second(const struct paxos_peer_address *peer)
{
	return paxos_peer_has(peer, PAXOS_ADDRESS_SECOND);
}

/* The source of the address in use. */
static inline u8 paxos_peer_source(const struct paxos_peer_address *peer)
{
	return paxos_peer_address(peer) - peer->from;
}

/* The source of the first address: the user's, unless only the configuration's answers. */
static inline u8 paxos_peer_first(const struct paxos_peer_address *peer)
{
	return paxos_peer_has(peer, PAXOS_ADDRESS_GIVEN) && !peer->failover.superseded ?
	       PAXOS_ADDRESS_GIVEN : PAXOS_ADDRESS_CONFIGURED;
}

bool paxos_address_equal(const struct paxos_address *a, const struct paxos_address *b);

/* Under paxos_peers.lock. */
struct paxos_peer_address *paxos_peers_find(struct paxos_peers *peers, u16 node);
const struct paxos_address *paxos_peer_lasting_address(const struct paxos_peer_address *peer);
bool paxos_peer_is_at_host(const struct paxos_peer_address *peer,
			   const struct paxos_address *address);
void paxos_peers_use(struct paxos_group *group, struct paxos_peer_address *peer, u8 source);

/* Process context; the engine lock is not needed. */
int paxos_peers_set(struct paxos_group *group, u16 node, const struct paxos_address *address,
		    const struct paxos_address *second);
int paxos_peers_unset(struct paxos_group *group, u16 node);
void paxos_peers_attach(struct paxos_group *group, struct paxos_change *change, u8 *data);

/* Under the engine lock. */
void paxos_peers_configured(struct paxos_group *group);
void paxos_peers_collect(struct paxos_group *group, struct paxos_peer_changes *changes);
void paxos_peers_reported(struct paxos_group *group, u16 node, bool reachable);
bool paxos_peers_standby(struct paxos_group *group, u16 node, struct paxos_address *to);
void paxos_peers_poll(struct paxos_group *group);
void paxos_peers_introduced(struct paxos_group *group);
void paxos_peers_on_hello(struct paxos_group *group, int member);

#endif /* _PAXOS_PEERS_H */
