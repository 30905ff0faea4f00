/* SPDX-License-Identifier: GPL-2.0 */
/* Probing the addresses of a peer, and choosing between them. */
#ifndef _PAXOS_FAILOVER_H
#define _PAXOS_FAILOVER_H

#include <linux/types.h>

struct paxos_group;

/* The probes of one peer.  Index 0 of the arrays is for its first address, and 1 for its second. */
struct paxos_failover {
	u64 set_round;			/* the last round before the addresses were set */
	u64 heard[2];			/* the round in which the last reply arrived */
	u64 heard_padded[2];		/* the same for replies to padded probes */
	u64 suspect_until[2];		/* it was recently silent while the other answered */
	u64 up_until_us[2];		/* the address counts as working until this time */
	u64 configured_until_us;	/* the same for the configuration's address */
	u64 probed;			/* the round in which the peer last probed this node */
	u8 unanswered;			/* replies at only the configuration's, in a row */
	bool superseded;		/* so many that the configuration's is the first address */
};

/* Under the engine lock. */
void paxos_failover_reconfigured(struct paxos_failover *failover, u64 round);
void paxos_failover_poll(struct paxos_group *group);
void paxos_failover_on_probe(struct paxos_group *group, u16 node, u64 token);
void paxos_failover_on_reply(struct paxos_group *group, u16 node, u64 token);

#endif /* _PAXOS_FAILOVER_H */
