/* SPDX-License-Identifier: GPL-2.0 */
/* Decides when and from which thread a group's LEARNED multicast is sent. */
#ifndef _PAXOS_ANNOUNCE_H
#define _PAXOS_ANNOUNCE_H

#include <linux/types.h>
#include <linux/workqueue.h>

struct paxos_group;

/* Protected by the engine lock. */
struct paxos_announcer {
	struct delayed_work work;
	bool deferred;			/* @work is queued or running, so only it may send */
	u64 slot;			/* for @work to announce; 0: none */
	u64 took_ns[2];			/* CPU time of the last two multicasts */
	unsigned long sent;		/* when the last one ended, in jiffies */
};

void paxos_announcer_init(struct paxos_announcer *announcer);
void paxos_announcer_stop(struct paxos_announcer *announcer);
void paxos_announce(struct paxos_group *group, u64 slot);

#endif /* _PAXOS_ANNOUNCE_H */
