/* SPDX-License-Identifier: GPL-2.0 */
/* A lineage is the process that requested a lock and all its later descendants, in any cgroup. */
#ifndef _PAXOS_LOCK_LINEAGE_H
#define _PAXOS_LOCK_LINEAGE_H

#include <linux/workqueue.h>

struct cgroup;

struct lock_lineage {
	/* Set by the caller before lock_lineage_open(). */
	struct cgroup *cgroup;
	/* A process was moved out of @cgroup, or was created outside it.  Atomic context. */
	void (*escaped)(struct lock_lineage *lineage);
	void (*ended)(struct lock_lineage *lineage);	/* @alive has become false */

	struct list_head node;
	struct lock_lineage *outer;	/* the next lineage that contains this one; never closed */
	struct delayed_work end_work;
	unsigned long end_delay;	/* jiffies until @end_work looks again */
	u64 founder_exec_id;
	pid_t founder;			/* the process that made the request; 0: gone */
	u32 id;				/* 0: never opened */
	unsigned int processes;		/* not yet exiting; includes inner lineages */
	bool alive;			/* a process may still run, or have open files */
	bool has_escaped;
	bool condemned;
	bool closed;
};

/* Once this is false it stays so. */
static inline bool lock_lineage_is_alive(const struct lock_lineage *lineage)
{
	return READ_ONCE(lineage->alive);
}

static inline void lock_lineage_condemn(struct lock_lineage *lineage)
{
	WRITE_ONCE(lineage->condemned, true);
}

int lock_lineage_init(struct workqueue_struct *queue);
void lock_lineage_exit(void);
int lock_lineage_open(struct lock_lineage *lineage);
void lock_lineage_close(struct lock_lineage *lineage);
void lock_lineage_condemn_inner(void);
bool lock_lineage_is_condemned(struct task_struct *thread);
int lock_lineage_signal(struct lock_lineage *lineage, unsigned int signal);

#endif /* _PAXOS_LOCK_LINEAGE_H */
