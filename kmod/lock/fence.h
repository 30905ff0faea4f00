/* SPDX-License-Identifier: GPL-2.0 */
/* A fence kills a cgroup and a lineage at a deadline, unless the deadline is extended. */
#ifndef _PAXOS_LOCK_FENCE_H
#define _PAXOS_LOCK_FENCE_H

#include <linux/ktime.h>
#include <linux/poll.h>
#include <linux/workqueue.h>

#include "lineage.h"
#include "netdev.h"

struct lock_fence_counters {
	atomic64_t fenced, overdue;
};

struct lock_fence {
	/* Set by the caller before lock_fence_open(). */
	const char *group, *name;		/* for log messages */
	u32 margin_ms;				/* time that killed processes have to exit */
	bool reset;				/* reboot if a process outlives the margin */
	struct lock_fence_counters *counters;
	void (*changed)(struct lock_fence *fence);	/* the cgroup may have become empty */

	struct cgroup *cgroup;
	struct lock_lineage lineage;		/* the caller sets its ended() */
	struct lock_netdev netdev;		/* the caller may open it */
	bool may_follow;			/* the caller may kill any of its descendants */
	struct file *kill, *events;
	poll_table poll;
	wait_queue_head_t *events_head;
	wait_queue_entry_t events_entry;
	struct work_struct kill_work;
	struct list_head armed_node, fired_node;
	u64 deadline_ms;			/* CLOCK_BOOTTIME; 0: not armed */
	u64 due_ms;				/* when the timer must next check it; 0: at once */
	unsigned long flags;			/* FENCE_* bits of fence.c */
};

static inline u64 lock_now_ms(void)
{
	return ktime_to_ms(ktime_get_boottime());
}

int lock_fence_init(void);
void lock_fence_exit(void);
u64 lock_fence_sweep_max_us(void);
int lock_fence_open(struct lock_fence *fence, int cgroup_fd);
void lock_fence_close(struct lock_fence *fence);
void lock_fence_set(struct lock_fence *fence, u64 deadline_ms);
void lock_fence_fd_closed(struct lock_fence *fence);
bool lock_fence_is_over(struct lock_fence *fence);
bool lock_fence_has_fired(const struct lock_fence *fence);
bool lock_fence_fired_on_escape(const struct lock_fence *fence);

#endif /* _PAXOS_LOCK_FENCE_H */
