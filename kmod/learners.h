/* SPDX-License-Identifier: GPL-2.0 */
/* The list of a group's kernel learners, which receive the chosen slots in order. */
#ifndef _PAXOS_LEARNERS_H
#define _PAXOS_LEARNERS_H

#include <linux/list.h>
#include <linux/spinlock.h>

/* A result of paxos_learners_read().  It is positive because a device can return any errno. */
#define PAXOS_NOT_YET	1

struct module;
struct paxos_chosen;
struct paxos_group;

struct paxos_learners {
	spinlock_t lock;		/* protects the rest; process context */
	struct list_head list;		/* of struct paxos_learner */
	bool closed;			/* the group is being deleted: refuse new learners */
};

void paxos_learners_init(struct paxos_learners *learners);
void paxos_learners_wake(struct paxos_group *group);
void paxos_learners_close(struct paxos_group *group);
void paxos_learners_silence(struct paxos_group *group, const struct module *module,
			    struct list_head *silenced);
unsigned int paxos_learners_drop(struct list_head *silenced);
int paxos_learners_read(struct paxos_group *group, u64 slot, struct paxos_chosen *chosen,
			u64 *first);

#endif /* _PAXOS_LEARNERS_H */
