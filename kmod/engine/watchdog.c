// SPDX-License-Identifier: GPL-2.0
/*
 * Watchdog: enforces request timeouts while the engine thread sleeps in the block layer.
 *
 * submit_bio() sleeps for as long as a device's queue is frozen or full.  The engine arms
 * the watchdog around such calls.  If one takes longer than PERIOD, a work item takes over
 * the request queue, and completes requests as they time out.  Disarming waits for that
 * work item, so completion callbacks never run concurrently.
 */
#include <linux/jiffies.h>
#include <linux/ktime.h>

#include "../group.h"
#include "dispatch.h"

#define PERIOD		(HZ / 10)

enum { DISARMED, ARMED, TAKEN_OVER };

static void expire_requests(struct paxos_group *group)
{
	unsigned long memory = paxos_memory_begin(&group->pins);

	mutex_lock(&group->lock);
	group->now_us = ktime_to_us(ktime_get());
	paxos_queue_take(&group->queue);
	while (paxos_dispatch_due(group))
		cond_resched();
	mutex_unlock(&group->lock);
	paxos_requests_complete(&group->queue.done);
	paxos_memory_end(memory);
}

static void watchdog_work(struct work_struct *work)
{
	struct paxos_group *group = container_of(work, struct paxos_group, watchdog.work.work);
	struct paxos_watchdog *watchdog = &group->watchdog;

	if (time_is_before_eq_jiffies(READ_ONCE(watchdog->armed) + PERIOD) &&
	    atomic_cmpxchg(&watchdog->state, ARMED, TAKEN_OVER) != DISARMED)
		expire_requests(group);
	if (atomic_read(&watchdog->state) != DISARMED)
		queue_delayed_work(paxos_diskwork_workqueue, &watchdog->work, PERIOD);
}

void paxos_watchdog_init(struct paxos_watchdog *watchdog)
{
	INIT_DELAYED_WORK(&watchdog->work, watchdog_work);
	atomic_set(&watchdog->state, DISARMED);
}

void paxos_watchdog_arm(struct paxos_watchdog *watchdog)
{
	WRITE_ONCE(watchdog->armed, jiffies);
	atomic_set_release(&watchdog->state, ARMED);
	queue_delayed_work(paxos_diskwork_workqueue, &watchdog->work, PERIOD);
}

/* The timer normally stays pending, which is cheaper than restarting it for every write. */
void paxos_watchdog_disarm(struct paxos_watchdog *watchdog)
{
	if (atomic_xchg(&watchdog->state, DISARMED) == TAKEN_OVER)
		paxos_watchdog_stop(watchdog);
}

void paxos_watchdog_stop(struct paxos_watchdog *watchdog)
{
	cancel_delayed_work_sync(&watchdog->work);
}
