/* SPDX-License-Identifier: GPL-2.0 */
/* The list of a group's kernel learners, which receive the chosen slots in order. */
#ifndef _PAXOS_LEARNERS_H
#define _PAXOS_LEARNERS_H

#include <linux/list.h>
#include <linux/spinlock.h>

struct paxos_group;

struct paxos_learners {
	spinlock_t lock;		/* protects the rest; process context */
	struct list_head list;		/* of struct paxos_learner */
	bool closed;			/* the group is being deleted: refuse new learners */
};

void paxos_learners_init(struct paxos_learners *learners);
void paxos_learners_wake(struct paxos_group *group);
void paxos_learners_close(struct paxos_group *group);

#endif /* _PAXOS_LEARNERS_H */
