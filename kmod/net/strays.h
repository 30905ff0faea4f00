/* SPDX-License-Identifier: GPL-2.0 */
/* Strays: records of unexpected or unsendable datagrams, for the status. */
#ifndef _PAXOS_STRAYS_H
#define _PAXOS_STRAYS_H

#include "../core/effects.h"
#include "socket.h"

struct paxos_group;

/* The number of values in enum paxos_stray_kind, which starts at 1. */
#define PAXOS_STRAY_KINDS	((u32)PAXOS_STRAY_NO_KEY)

/* The number of strays of one kind, and the details of the last one. */
struct paxos_stray {
	u64 count;
	u64 last_us;
	struct paxos_address source;	/* for UNSENT, the destination */
	u16 node;			/* see enum paxos_stray_kind for its meaning; 0: none */
	u8 why;				/* PAXOS_REFUSED_*, or an errno for UNSENT; 0: none */
	u32 key;			/* for NO_KEY, the key id in the datagram */
};

/* Protected by the engine lock.  The copy in struct paxos_published is under that struct's lock. */
struct paxos_strays {
	struct paxos_stray of[PAXOS_STRAY_KINDS];	/* indexed by kind - 1 */
	u64 foreign_us;			/* earliest time to log another cluster's datagram */
};

void paxos_stray(struct paxos_group *group, enum paxos_stray_kind kind, u16 node, u8 why);
void paxos_stray_no_key(struct paxos_group *group, const struct paxos_hdr *hdr);
void paxos_stray_unsent(struct paxos_group *group, const struct paxos_address *to, u16 node,
			int err);
void paxos_stray_refused(struct paxos_group *group, const struct paxos_send *send);
const struct paxos_stray *paxos_stray_of(const struct paxos_strays *strays,
					 enum paxos_stray_kind kind);

#endif /* _PAXOS_STRAYS_H */
