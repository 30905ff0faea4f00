// SPDX-License-Identifier: GPL-2.0
/*
 * Groups of containers.  This file owns struct paxos_container, and runs in process context.
 *
 * The root of a user namespace can start a group on any block device that it was given.  Such a
 * group is "confined": its thread runs in the cgroups of the process that started it, at that
 * process's nice value, and its structures and values are charged to that process's memory cgroup.
 * The container can release all of that by stopping the group.
 *
 * The thread and the memory of a group of the host's administrator belong to no cgroup, because the
 * group outlives the session or the unit that started it.  Linux puts the socket of every group
 * into the cgroup of the process that started it, and charges the receive memory there.
 */
#include <linux/cgroup.h>
#include <linux/gfp.h>
#include <linux/memcontrol.h>
#include <linux/sched.h>
#include <linux/sched/mm.h>

#include "container.h"

void paxos_container_init(struct paxos_container *container, bool confined)
{
	if (!confined)
		return;
	container->confined = true;
	container->nice = task_nice(current);
	container->memcg = get_mem_cgroup_from_mm(current->mm);
}

void paxos_container_exit(struct paxos_container *container)
{
	mem_cgroup_put(container->memcg);
}

/* Move @thread into the cgroups of the current task, which keeps them from being removed. */
int paxos_container_adopt(struct task_struct *thread)
{
	return cgroup_attach_task_all(current, thread);
}

/* Not set_active_memcg(), which modules cannot use on all kernels. */
static void charge_to(struct mem_cgroup *memcg)
{
#ifdef CONFIG_MEMCG
	current->active_memcg = memcg;
#endif
}

void paxos_container_enter(const struct paxos_container *container)
{
	charge_to(container->memcg);
}

void paxos_container_leave(void)
{
	charge_to(NULL);
}

/* Return __GFP_ACCOUNT if the current task has entered a container, and 0 otherwise. */
gfp_t paxos_container_current_gfp(void)
{
#ifdef CONFIG_MEMCG
	if (current->active_memcg)
		return __GFP_ACCOUNT;
#endif
	return 0;
}
