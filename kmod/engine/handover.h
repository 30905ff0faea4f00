/* SPDX-License-Identifier: GPL-2.0 */
/* Handing leadership to another node: the inputs for the core, and waiting before a stop. */
#ifndef _PAXOS_HANDOVER_H
#define _PAXOS_HANDOVER_H

#include <linux/completion.h>
#include <linux/list.h>
#include <linux/types.h>

struct paxos_group;

/* The kernel's side of core/leader/succession.c.  The engine lock protects it. */
struct paxos_leadership {
	u8 priority;			/* also read without the lock */
	bool never;			/* this node must not lead; also read without the lock */
	u64 writes, bytes, write_us;	/* write statistics already reported to the core */
	u32 logged;			/* number of the last handover in the kernel log */
	struct completion may_stop;	/* the core has finished its handover for a stop */
	struct list_head shutdown;	/* on the reboot notifier's list */
};

void paxos_handover_init(struct paxos_leadership *leadership, u8 priority, bool never);
void paxos_handover_set_priority(struct paxos_group *group, u8 priority);
void paxos_handover_set_never(struct paxos_group *group, bool never);
void paxos_handover_poll(struct paxos_group *group);
void paxos_handover_before_stop(struct paxos_group *group);
int paxos_handover_register(void);
void paxos_handover_unregister(void);

#endif /* _PAXOS_HANDOVER_H */
