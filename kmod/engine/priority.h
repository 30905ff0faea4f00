/* SPDX-License-Identifier: GPL-2.0 */
/* Priority: raises the engine threads and callbacks above ordinary tasks, within a CPU budget. */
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

/* For one run of a work item that calls another module. */
struct paxos_work_priority {
	u64 began_ns;
	int nice;			/* of the worker */
	bool raised;			/* this run has high priority, and is charged for it */
};

/* All act on the calling thread, which owns @priority. */
void paxos_priority_init(struct paxos_priority *priority, const struct paxos_container *container);
void paxos_priority_exit(struct paxos_priority *priority);
void paxos_priority_update(struct paxos_priority *priority);
void paxos_priority_begin_work(struct paxos_work_priority *priority, bool confined);
void paxos_priority_end_work(const struct paxos_work_priority *priority);

#endif /* _PAXOS_PRIORITY_H */
