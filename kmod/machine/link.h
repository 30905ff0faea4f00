/* SPDX-License-Identifier: GPL-2.0 */
/* A group's side of its state machine. */
#ifndef _PAXOS_MACHINE_LINK_H
#define _PAXOS_MACHINE_LINK_H

#include <linux/spinlock.h>

#include "view.h"

struct module;
struct net;
struct paxos_group;
struct paxos_machine;
struct paxos_request;

struct paxos_machine_link {
	spinlock_t lock;		/* protects the next three fields */
	struct paxos_machine *machine;	/* or NULL */
	struct sm_view view;		/* only the engine changes it */
	u64 views;			/* counts those changes */

	/* Written by the machine, and read by the engine without a lock. */
	bool works;			/* it follows this log */
	bool eager;			/* it waits for the next slot */
	bool submitted;			/* it has an update for the engine, which clears this */
	u64 trim;			/* see sm_trim_point() */

	/* Under the engine lock. */
	u64 announced;			/* the last slot woken for; the machine also reads this */
	u64 woken_us;
	struct sm_checkpoint awaited;	/* see sm_follow_trims() */
};

/* Under the engine lock. */
void paxos_link_poll(struct paxos_group *group);
bool paxos_link_handles(const struct paxos_group *group, const struct paxos_request *request);
void paxos_link_trim_points(struct paxos_group *group, struct paxos_trimming_input *in);

/* Without the engine lock. */
void paxos_link_submitted(struct paxos_group *group);
void paxos_link_propose(struct paxos_group *group);
void paxos_link_wake(struct paxos_machine_link *link);

/* api.c */
void paxos_machines_announce(struct net *net, const char *name);
void paxos_machines_forget(struct net *net);
void paxos_machines_silence(const struct module *module);
unsigned int paxos_machines_drop(const struct module *module);
void paxos_machines_exit(void);

#endif /* _PAXOS_MACHINE_LINK_H */
