// SPDX-License-Identifier: GPL-2.0
/*
 * Fencing.  At the deadline a timer sends SIGKILL to every thread in the cgroup.  That needs no
 * thread, mutex or memory, so a holder cannot starve it.  A work item then writes to cgroup.kill,
 * which catches a child that was being forked during the sweep.
 *
 * On PREEMPT_RT signals cannot be sent from a hard interrupt.  The timer wakes a thread with the
 * highest real-time priority instead.
 */
#define pr_fmt(fmt) KBUILD_MODNAME ": " fmt

#include <linux/cgroup.h>
#include <linux/file.h>
#include <linux/kthread.h>
#include <linux/reboot.h>
#include <linux/sched/signal.h>
#include <uapi/linux/sched/types.h>

#include "../compat.h"
#include "fence.h"

#define SWEEPS_PER_MARGIN	10
#define OVERDUE_SWEEP_MS	1000

enum {
	FENCE_LET_GO,		/* the descriptor is closed */
	FENCE_FIRED,		/* never cleared: a kill is not taken back */
	FENCE_REPORTED,
	FENCE_OVERDUE,
};

struct workqueue_struct *lock_slow_queue;

/* PREEMPT_RT only. */
static struct {
	struct task_struct *thread;
	atomic_t due;
	struct mutex lock;		/* of @fences */
	struct list_head fences;
} sweeper;

/* The same set of threads that cgroup.kill covers.  It is empty for a threaded cgroup. */
static bool contains(const struct lock_fence *fence, struct task_struct *thread)
{
	return cgroup_is_descendant(task_css_set(thread)->dom_cset->dfl_cgrp, fence->cgroup);
}

static void sweep(struct lock_fence *fence)
{
	atomic64_t *longest = &fence->counters->sweep_max_us;
	struct task_struct *process, *thread;
	ktime_t began = ktime_get();
	s64 took, known;

	rcu_read_lock();
	for_each_process_thread(process, thread)
		if (!(thread->flags & PF_KTHREAD) && contains(fence, thread))
			send_sig(SIGKILL, thread, 1);
	rcu_read_unlock();
	queue_work(lock_slow_queue, &fence->kill_work);
	took = ktime_us_delta(ktime_get(), began);
	known = atomic64_read(longest);
	while (took > known && !atomic64_try_cmpxchg(longest, &known, took))
		;
}

static int run_sweeper(void *unused)
{
	struct lock_fence *fence;

	for (;;) {
		set_current_state(TASK_INTERRUPTIBLE);
		if (kthread_should_stop())
			break;
		if (!atomic_xchg(&sweeper.due, 0)) {
			schedule();
			continue;
		}
		__set_current_state(TASK_RUNNING);
		mutex_lock(&sweeper.lock);
		list_for_each_entry(fence, &sweeper.fences, node)
			if (lock_fence_has_fired(fence) && cgroup_is_populated(fence->cgroup))
				sweep(fence);
		mutex_unlock(&sweeper.lock);
	}
	__set_current_state(TASK_RUNNING);
	return 0;
}

/* Any context. */
static void fire(struct lock_fence *fence)
{
	if (!test_and_set_bit(FENCE_FIRED, &fence->flags))
		atomic64_inc(&fence->counters->fenced);
	if (!cgroup_is_populated(fence->cgroup))
		return;
	if (IS_ENABLED(CONFIG_PREEMPT_RT)) {
		atomic_xchg(&sweeper.due, 1);
		wake_up_process(sweeper.thread);
	} else {
		sweep(fence);
	}
}

static void kill_work(struct work_struct *work)
{
	struct lock_fence *fence = container_of(work, struct lock_fence, kill_work);
	loff_t position = 0;

	kernel_write(fence->kill, "1", 1, &position);
	if (!test_and_set_bit(FENCE_REPORTED, &fence->flags))
		pr_warn_ratelimited("group %s: lost lock %s; killing its holder\n", fence->group,
				    fence->name);
}

static void report_overdue(struct lock_fence *fence)
{
	if (test_and_set_bit(FENCE_OVERDUE, &fence->flags))
		return;
	if (fence->reset)
		emergency_restart();
	atomic64_inc(&fence->counters->overdue);
	pr_err_ratelimited("group %s: the holder of lock %s has outlived its margin\n",
			   fence->group, fence->name);
}

/* Renewals only move the deadline, so the timer is never cancelled while it is needed. */
static enum hrtimer_restart expire(struct hrtimer *timer)
{
	struct lock_fence *fence = container_of(timer, struct lock_fence, timer);
	u64 deadline = READ_ONCE(fence->deadline_ms), now = lock_now_ms(), next = deadline;

	if (lock_fence_is_over(fence))
		return HRTIMER_NORESTART;
	if (now >= deadline || lock_fence_has_fired(fence)) {
		fire(fence);
		next = min(now + fence->margin_ms / SWEEPS_PER_MARGIN, deadline + fence->margin_ms);
	}
	if (next <= now) {
		report_overdue(fence);
		next = now + OVERDUE_SWEEP_MS;
	}
	hrtimer_set_expires(timer, ms_to_ktime(next));
	return HRTIMER_RESTART;
}

/* The caller serializes calls for one fence.  A deadline in the past kills at once. */
void lock_fence_set(struct lock_fence *fence, u64 deadline_ms)
{
	u64 before = fence->deadline_ms;

	if (deadline_ms == before || lock_fence_has_fired(fence))
		return;
	WRITE_ONCE(fence->deadline_ms, deadline_ms);
	if (!before)
		hrtimer_start(&fence->timer, ms_to_ktime(deadline_ms), HRTIMER_MODE_ABS_HARD);
	else if (deadline_ms < before && !lock_fence_is_over(fence))
		fire(fence);
}

void lock_fence_let_go(struct lock_fence *fence)
{
	set_bit(FENCE_LET_GO, &fence->flags);
}

/* Is there nothing left to kill?  A task leaves its cgroup after it has closed its files. */
bool lock_fence_is_over(const struct lock_fence *fence)
{
	return test_bit(FENCE_LET_GO, &fence->flags) &&
	       (!READ_ONCE(fence->deadline_ms) || !cgroup_is_populated(fence->cgroup));
}

bool lock_fence_has_fired(const struct lock_fence *fence)
{
	return test_bit(FENCE_FIRED, &fence->flags);
}

static int events_changed(wait_queue_entry_t *entry, unsigned int mode, int sync, void *key)
{
	struct lock_fence *fence = container_of(entry, struct lock_fence, events_entry);

	fence->changed(fence);
	return 0;
}

static void events_watch(struct file *file, wait_queue_head_t *head, poll_table *poll)
{
	struct lock_fence *fence = container_of(poll, struct lock_fence, poll);

	fence->events_head = head;
	init_waitqueue_func_entry(&fence->events_entry, events_changed);
	add_wait_queue(head, &fence->events_entry);
}

/* Opens with the caller's credentials, and refuses a file that was mounted over the cgroup's. */
static int open_file(struct file *directory, const char *name, int flags, struct file **result)
{
	struct file *file = file_open_root(&directory->f_path, name, flags | O_NONBLOCK, 0);

	if (IS_ERR(file))
		return PTR_ERR(file) == -ENOENT ? -EBADF : PTR_ERR(file);
	*result = file;
	return file->f_path.mnt == directory->f_path.mnt &&
	       file->f_path.dentry->d_parent == directory->f_path.dentry ? 0 : -EBADF;
}

static int open_cgroup(struct lock_fence *fence, int fd)
{
	struct file *directory = fget(fd);
	struct cgroup *cgroup;
	int err = -EBADF;

	if (!directory)
		return -EBADF;
	cgroup = cgroup_get_from_fd(fd);
	if (!IS_ERR(cgroup))
		fence->cgroup = cgroup;
	/* Another thread may have replaced the descriptor between the two lookups. */
	if (fence->cgroup && file_inode(directory)->i_private == cgroup->kn)
		err = open_file(directory, "cgroup.kill", O_WRONLY, &fence->kill) ?:
		      open_file(directory, "cgroup.events", O_RDONLY, &fence->events);
	fput(directory);
	return err;
}

/*
 * The caller must be in the cgroup, and must be able to kill it.  Call lock_fence_close() even if
 * this fails.
 */
int lock_fence_open(struct lock_fence *fence, int cgroup_fd)
{
	loff_t position = 0;
	bool inside;
	int err;

	hrtimer_setup(&fence->timer, expire, CLOCK_BOOTTIME, HRTIMER_MODE_ABS_HARD);
	INIT_WORK(&fence->kill_work, kill_work);
	INIT_LIST_HEAD(&fence->node);
	err = open_cgroup(fence, cgroup_fd);
	if (err)
		return err;
	/* Some permissions are checked only by a write.  This one is out of range if it passes. */
	if (kernel_write(fence->kill, "0", 1, &position) != -ERANGE)
		return -EACCES;
	rcu_read_lock();
	inside = contains(fence, current);
	rcu_read_unlock();
	if (!inside)
		return -ESRCH;
	init_poll_funcptr(&fence->poll, events_watch);
	vfs_poll(fence->events, &fence->poll);
	if (IS_ENABLED(CONFIG_PREEMPT_RT)) {
		mutex_lock(&sweeper.lock);
		list_add(&fence->node, &sweeper.fences);
		mutex_unlock(&sweeper.lock);
	}
	return 0;
}

/* May wait for cgroup_mutex. */
void lock_fence_close(struct lock_fence *fence)
{
	hrtimer_cancel(&fence->timer);
	if (IS_ENABLED(CONFIG_PREEMPT_RT)) {
		mutex_lock(&sweeper.lock);
		list_del(&fence->node);
		mutex_unlock(&sweeper.lock);
	}
	cancel_work_sync(&fence->kill_work);
	if (fence->events_head)
		remove_wait_queue(fence->events_head, &fence->events_entry);
	if (fence->events)
		fput(fence->events);
	if (fence->kill)
		fput(fence->kill);
	if (fence->cgroup)
		cgroup_put(fence->cgroup);
}

static int start_sweeper(void)
{
	struct sched_attr attr = { .sched_policy = SCHED_FIFO, .sched_priority = MAX_RT_PRIO - 1 };
	int err;

	mutex_init(&sweeper.lock);
	INIT_LIST_HEAD(&sweeper.fences);
	sweeper.thread = kthread_run(run_sweeper, NULL, "paxos_fence");
	if (IS_ERR(sweeper.thread))
		return PTR_ERR(sweeper.thread);
	err = sched_setattr_nocheck(sweeper.thread, &attr);
	if (err)
		kthread_stop(sweeper.thread);
	return err;
}

int lock_fence_init(void)
{
	int err;

	lock_slow_queue = alloc_workqueue("paxos_lock_slow",
					  WQ_UNBOUND | WQ_HIGHPRI | WQ_MEM_RECLAIM, 0);
	if (!lock_slow_queue)
		return -ENOMEM;
	err = IS_ENABLED(CONFIG_PREEMPT_RT) ? start_sweeper() : 0;
	if (err)
		destroy_workqueue(lock_slow_queue);
	return err;
}

void lock_fence_exit(void)
{
	destroy_workqueue(lock_slow_queue);
	if (IS_ENABLED(CONFIG_PREEMPT_RT))
		kthread_stop(sweeper.thread);
}
