/* SPDX-License-Identifier: GPL-2.0 */
/* Subjects a group that was started in a container to the container's CPU and memory limits. */
#ifndef _PAXOS_CONTAINER_H
#define _PAXOS_CONTAINER_H

#include <linux/types.h>

struct mem_cgroup;
struct task_struct;

/* Constant after paxos_container_init(). */
struct paxos_container {
	bool confined;			/* false: the group belongs to the host */
	int nice;			/* of the process that started the group */
	struct mem_cgroup *memcg;	/* of that process, with a reference; or NULL */
};

/* For the process that starts the group. */
void paxos_container_init(struct paxos_container *container, bool confined);
int paxos_container_adopt(struct task_struct *thread);

void paxos_container_exit(struct paxos_container *container);

/* For kernel threads.  Between these calls, accounted allocations are charged to the container. */
void paxos_container_enter(const struct paxos_container *container);
void paxos_container_leave(void);
gfp_t paxos_container_current_gfp(void);

#endif /* _PAXOS_CONTAINER_H */
