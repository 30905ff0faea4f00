/* SPDX-License-Identifier: GPL-2.0 */
/* Priority: raises the engine threads above ordinary tasks, within a CPU budget. */
#ifndef _PAXOS_PRIORITY_H
#define _PAXOS_PRIORITY_H

#include <linux/types.h>

struct paxos_container;

struct paxos_priority {
	u64 charged_ns;			/* CPU time of the thread that has been accounted for */
	unsigned long charged_at;	/* when that was, in jiffies */
	u64 ahead_ns;			/* recent CPU time beyond that of a light load */
	atomic_t *busy;			/* the per-CPU count that includes this engine, or NULL */
	int nice;			/* the value that priority.c set last */
	bool fixed;			/* never change it */
};

/* All act on the calling thread, which owns @priority. */
void paxos_priority_init(struct paxos_priority *priority, const struct paxos_container *container);
void paxos_priority_exit(struct paxos_priority *priority);
void paxos_priority_update(struct paxos_priority *priority);

#endif /* _PAXOS_PRIORITY_H */
