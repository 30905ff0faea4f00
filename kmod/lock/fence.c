// SPDX-License-Identifier: GPL-2.0
/*
 * Fencing.  At a deadline, a timer sends SIGKILL to every thread in the cgroup or in the lineage.
 * That needs no thread, mutex or memory, so a holder cannot starve it.  A work item then writes to
 * cgroup.kill, which catches a child that was being forked during the sweep.  Outside the cgroup,
 * such a child causes another sweep.
 *
 * A sweep visits every thread on the host.  All fences share one timer, and a sweep covers all that
 * have fired, so that many holders need only one sweep.  A deadline that passes during a sweep is
 * handled after it.
 *
 * The timer runs in hard interrupt context, so a raw spinlock protects the lists of fences.  On
 * PREEMPT_RT signals cannot be sent from a hard interrupt.  The timer wakes a thread with the
 * highest real-time priority instead.  The lock_fence_*() functions are called in process context.
 */
#define pr_fmt(fmt) KBUILD_MODNAME ": " fmt

#include <linux/capability.h>
#include <linux/cgroup.h>
#include <linux/file.h>
#include <linux/kthread.h>
#include <linux/rculist.h>
#include <linux/reboot.h>
#include <linux/sched/signal.h>
#include <uapi/linux/sched/types.h>

#include "../compat.h"
#include "fence.h"

#define SWEEPS_PER_MARGIN	10
#define SWEEP_PERIOD_MAX_MS	1000

/* Bits of lock_fence.flags.  None of them is ever cleared. */
enum {
	FENCE_FD_CLOSED,	/* the descriptor is closed */
	FENCE_OVER,		/* the descriptor is closed, and nothing is left to kill */
	FENCE_FIRED,		/* the deadline has passed */
	FENCE_ESCAPE,		/* it fired early, because a process left the cgroup */
	FENCE_KILLED,		/* it has found a process to kill */
	/* Seen empty after firing; a later process is killed, but is not overdue. */
	FENCE_EMPTIED,
	FENCE_REPORTED,		/* the loss of the lock was logged */
	FENCE_OVERDUE,		/* a process has outlived the margin */
	FENCE_OVERDUE_REPORTED,	/* FENCE_OVERDUE was logged */
};

static struct {
	/* Protects the lists, the deadlines and the timer's expiry. */
	raw_spinlock_t lock;
	struct list_head armed;
	struct list_head fired;		/* a subset of @armed; also read under RCU */
	struct hrtimer timer;
	/*
	 * A separate queue: lock_fence_close() flushes kill_work from another work item, and a
	 * queue has only one rescuer.
	 */
	struct workqueue_struct *kill_queue;
	struct task_struct *sweeper;	/* PREEMPT_RT only */
	atomic_t sweep_due;
	u64 sweep_max_us;
} fences;

/* The innermost cgroup whose cgroup.kill covers @thread.  It is never a threaded cgroup. */
static struct cgroup *domain_of(struct task_struct *thread)
{
	return task_css_set(thread)->dom_cset->dfl_cgrp;
}

/*
 * cgroup_is_populated() adds three counters without their lock, so a single reading can miss a
 * process that is moving.
 */
static bool is_populated(const struct lock_fence *fence)
{
	if (lock_lineage_is_alive(&fence->lineage))
		return true;
	/* A lineage can end while its last process is still exiting in the cgroup. */
	smp_rmb();
	/* The second reading makes up for a race with a move. */
	if (data_race(cgroup_is_populated(fence->cgroup)))
		return true;
	/* Keeps the two readings apart. */
	smp_rmb();
	/* Likewise, the first makes up for a race here. */
	return data_race(cgroup_is_populated(fence->cgroup));
}

/*
 * *@spared caches the last cgroup that no fired fence covered, because consecutive threads are
 * usually in the same cgroup.
 */
static bool in_fenced_cgroup(struct task_struct *thread, struct cgroup **spared)
{
	struct cgroup *cgroup = domain_of(thread);
	struct lock_fence *fence;

	if (cgroup == *spared)
		return false;
	list_for_each_entry_rcu(fence, &fences.fired, fired_node)
		if (cgroup_is_descendant(cgroup, fence->cgroup) &&
		    !test_bit(FENCE_OVER, &fence->flags))
			return true;
	*spared = cgroup;
	return false;
}

static void sweep(void)
{
	struct task_struct *process, *thread;
	ktime_t began = ktime_get();
	struct cgroup *spared = NULL;
	u64 took;

	lock_lineage_condemn_inner();
	rcu_read_lock();
	for_each_process_thread(process, thread)
		if (!(READ_ONCE(thread->flags) & PF_KTHREAD) &&
		    (in_fenced_cgroup(thread, &spared) || lock_lineage_is_condemned(thread)))
			send_sig(SIGKILL, thread, 1);
	rcu_read_unlock();
	took = ktime_us_delta(ktime_get(), began);
	if (took > READ_ONCE(fences.sweep_max_us))
		WRITE_ONCE(fences.sweep_max_us, took);
}

u64 lock_fence_sweep_max_us(void)
{
	return READ_ONCE(fences.sweep_max_us);
}

static int run_sweeper(void *unused)
{
	for (;;) {
		set_current_state(TASK_INTERRUPTIBLE);
		if (kthread_should_stop())
			break;
		if (!atomic_xchg(&fences.sweep_due, 0)) {
			schedule();
			continue;
		}
		__set_current_state(TASK_RUNNING);
		sweep();
	}
	__set_current_state(TASK_RUNNING);
	return 0;
}

static void report_kill(const struct lock_fence *fence)
{
	if (lock_fence_fired_on_escape(fence))
		pr_warn_ratelimited("group %s: a process left the cgroup of lock %s, which was requested without CAP_KILL; killing its holder\n",
				    fence->group, fence->name);
	else
		pr_warn_ratelimited("group %s: lost lock %s; killing its holder\n", fence->group,
				    fence->name);
}

static void kill_work(struct work_struct *work)
{
	struct lock_fence *fence = container_of(work, struct lock_fence, kill_work);
	loff_t position = 0;

	if (!test_bit(FENCE_OVER, &fence->flags))
		kernel_write(fence->kill, "1", 1, &position);
	if (!test_and_set_bit(FENCE_REPORTED, &fence->flags))
		report_kill(fence);
	if (test_bit(FENCE_OVERDUE, &fence->flags) &&
	    !test_and_set_bit(FENCE_OVERDUE_REPORTED, &fence->flags))
		pr_err_ratelimited("group %s: the holder of lock %s has outlived its margin\n",
				   fence->group, fence->name);
}

/* Once this is true it stays so, even if another process enters the cgroup. */
static bool is_over(struct lock_fence *fence)
{
	lockdep_assert_held(&fences.lock);
	if (test_bit(FENCE_OVER, &fence->flags))
		return true;
	if (!test_bit(FENCE_FD_CLOSED, &fence->flags) ||
	    (fence->deadline_ms && is_populated(fence)))
		return false;
	set_bit(FENCE_OVER, &fence->flags);
	return true;
}

static void fire(struct lock_fence *fence)
{
	lockdep_assert_held(&fences.lock);
	if (test_and_set_bit(FENCE_FIRED, &fence->flags))
		return;
	list_add_rcu(&fence->fired_node, &fences.fired);
	lock_lineage_condemn(&fence->lineage);
	/* Even if nothing is left to kill: the device's owner need not be one of the holders. */
	lock_netdev_delete(&fence->netdev);
}

/*
 * Returns true if the fence needs a sweep now.  A fence that has fired is examined even if it is
 * not due, because each sweep for another fence postpones its @due_ms.
 */
static bool check_fence(struct lock_fence *fence, u64 now)
{
	bool due = now >= fence->due_ms;

	if ((!due && !lock_fence_has_fired(fence)) || is_over(fence))
		return false;
	fire(fence);
	fence->due_ms = fence->due_ms ?: now;
	if (!is_populated(fence)) {
		set_bit(FENCE_EMPTIED, &fence->flags);
		return false;
	}
	if (!test_and_set_bit(FENCE_KILLED, &fence->flags))
		atomic64_inc(&fence->counters->fenced);
	if (now >= fence->deadline_ms + fence->margin_ms &&
	    !test_bit(FENCE_EMPTIED, &fence->flags) &&
	    !test_and_set_bit(FENCE_OVERDUE, &fence->flags)) {
		if (fence->reset)
			emergency_restart();
		atomic64_inc(&fence->counters->overdue);
	}
	queue_work(fences.kill_queue, &fence->kill_work);
	return due;
}

/* Return when to check @fence again, if the timer ran from @began until @now. */
static u64 next_check_ms(const struct lock_fence *fence, u64 began, u64 now)
{
	u64 limit = fence->deadline_ms + fence->margin_ms;

	if (began >= limit)
		return now + SWEEP_PERIOD_MAX_MS;
	return min3(now + fence->margin_ms / SWEEPS_PER_MARGIN, now + SWEEP_PERIOD_MAX_MS, limit);
}

static void start_timer(void)
{
	struct lock_fence *fence;
	u64 due = U64_MAX;

	lockdep_assert_held(&fences.lock);
	list_for_each_entry(fence, &fences.armed, armed_node)
		if (!test_bit(FENCE_OVER, &fence->flags))
			due = min(due, fence->due_ms);
	if (due != U64_MAX)
		hrtimer_start(&fences.timer, ms_to_ktime(due), HRTIMER_MODE_ABS_HARD);
}

static enum hrtimer_restart fence_timer(struct hrtimer *timer)
{
	u64 began = lock_now_ms(), now;
	struct lock_fence *fence;
	bool needed = false;

	raw_spin_lock(&fences.lock);
	list_for_each_entry(fence, &fences.armed, armed_node)
		needed |= check_fence(fence, began);
	raw_spin_unlock(&fences.lock);

	if (needed && IS_ENABLED(CONFIG_PREEMPT_RT)) {
		atomic_xchg(&fences.sweep_due, 1);
		wake_up_process(fences.sweeper);
	} else if (needed) {
		sweep();
	}

	now = lock_now_ms();
	raw_spin_lock(&fences.lock);
	/*
	 * A sweep counts for every fence that has fired, so that staggered ones share it, unless a
	 * process has escaped meanwhile.
	 */
	list_for_each_entry(fence, &fences.fired, fired_node)
		if (fence->due_ms && (needed || fence->due_ms <= began))
			fence->due_ms = next_check_ms(fence, began, now);
	start_timer();
	raw_spin_unlock(&fences.lock);
	return HRTIMER_NORESTART;
}

/*
 * Arm @fence or move its deadline.  This has no effect once the fence has fired.  The caller
 * serializes calls for one fence.
 */
void lock_fence_set(struct lock_fence *fence, u64 deadline_ms)
{
	u64 before = READ_ONCE(fence->deadline_ms);
	unsigned long flags;

	if (deadline_ms == before)
		return;
	raw_spin_lock_irqsave(&fences.lock, flags);
	if (!lock_fence_has_fired(fence) && !is_over(fence)) {
		fence->deadline_ms = deadline_ms;
		fence->due_ms = deadline_ms;
		if (!before)
			list_add(&fence->armed_node, &fences.armed);
		/* A renewal leaves the timer alone; it expires early, and is started again. */
		if (!before || deadline_ms < before)
			start_timer();
	}
	raw_spin_unlock_irqrestore(&fences.lock, flags);
}

void lock_fence_fd_closed(struct lock_fence *fence)
{
	set_bit(FENCE_FD_CLOSED, &fence->flags);
}

/*
 * True if the descriptor is closed and nothing is left to kill.  A task leaves its cgroup after it
 * has closed its files.
 */
bool lock_fence_is_over(struct lock_fence *fence)
{
	unsigned long flags;
	bool over;

	if (!test_bit(FENCE_FD_CLOSED, &fence->flags))
		return false;
	raw_spin_lock_irqsave(&fences.lock, flags);
	over = is_over(fence);
	raw_spin_unlock_irqrestore(&fences.lock, flags);
	return over;
}

bool lock_fence_has_fired(const struct lock_fence *fence)
{
	return test_bit(FENCE_FIRED, &fence->flags);
}

bool lock_fence_fired_on_escape(const struct lock_fence *fence)
{
	return test_bit(FENCE_ESCAPE, &fence->flags);
}

/*
 * Outside the cgroup, a process can become one that the caller may not kill.  Unless the caller may
 * kill all its descendants, the fence therefore fires as the process leaves, even before the grant.
 */
static void process_escaped(struct lock_lineage *lineage)
{
	struct lock_fence *fence = container_of(lineage, struct lock_fence, lineage);

	raw_spin_lock(&fences.lock);
	if (!fence->may_follow && !lock_fence_has_fired(fence) && !is_over(fence)) {
		if (!fence->deadline_ms)
			list_add(&fence->armed_node, &fences.armed);
		WRITE_ONCE(fence->deadline_ms, lock_now_ms());
		set_bit(FENCE_ESCAPE, &fence->flags);
		fire(fence);
	}
	/* A sweep that is under way may have missed this process. */
	if (lock_fence_has_fired(fence)) {
		fence->due_ms = 0;
		start_timer();
	}
	raw_spin_unlock(&fences.lock);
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

static int check_inside(const struct lock_fence *fence)
{
	bool inside;

	rcu_read_lock();
	inside = cgroup_is_descendant(domain_of(current), fence->cgroup);
	rcu_read_unlock();
	return inside ? 0 : -ESRCH;
}

/*
 * The caller must be in the cgroup, and must be able to kill it.  Call lock_fence_close() even if
 * this fails.
 */
int lock_fence_open(struct lock_fence *fence, int cgroup_fd)
{
	loff_t position = 0;
	int err;

	INIT_WORK(&fence->kill_work, kill_work);
	err = open_cgroup(fence, cgroup_fd);
	if (err)
		return err;
	/* Some permissions are checked only on write.  "0" fails with -ERANGE if they pass. */
	if (kernel_write(fence->kill, "0", 1, &position) != -ERANGE)
		return -EACCES;
	init_poll_funcptr(&fence->poll, events_watch);
	vfs_poll(fence->events, &fence->poll);
	/* Descendants cannot leave the caller's user namespace, except for one below it. */
	fence->may_follow = ns_capable_noaudit(current_user_ns(), CAP_KILL);
	fence->lineage.cgroup = fence->cgroup;
	fence->lineage.escaped = process_escaped;
	/* Moves are reported only once the lineage is open, so check again then. */
	return check_inside(fence) ?: lock_lineage_open(&fence->lineage) ?: check_inside(fence);
}

/* The fence must be over, or must never have been armed.  May wait for cgroup_mutex. */
void lock_fence_close(struct lock_fence *fence)
{
	lock_lineage_close(&fence->lineage);
	raw_spin_lock_irq(&fences.lock);
	if (fence->deadline_ms)
		list_del(&fence->armed_node);
	if (lock_fence_has_fired(fence))
		list_del_rcu(&fence->fired_node);
	raw_spin_unlock_irq(&fences.lock);
	if (lock_fence_has_fired(fence))
		synchronize_rcu();
	flush_work(&fence->kill_work);
	lock_netdev_close(&fence->netdev);
	if (fence->events_head)
		remove_wait_queue(fence->events_head, &fence->events_entry);
	if (fence->events)
		fput(fence->events);
	if (fence->kill)
		fput(fence->kill);
	if (fence->cgroup)
		/* css_put() tests a constant flag, in a word that an rmdir may be changing. */
		data_race((cgroup_put(fence->cgroup), 0));
}

static int start_sweeper(void)
{
	struct sched_attr attr = { .sched_policy = SCHED_FIFO, .sched_priority = MAX_RT_PRIO - 1 };
	int err;

	fences.sweeper = kthread_run(run_sweeper, NULL, "paxos_fence");
	if (IS_ERR(fences.sweeper))
		return PTR_ERR(fences.sweeper);
	err = sched_setattr_nocheck(fences.sweeper, &attr);
	if (err)
		kthread_stop(fences.sweeper);
	return err;
}

int lock_fence_init(void)
{
	int err;

	raw_spin_lock_init(&fences.lock);
	INIT_LIST_HEAD(&fences.armed);
	INIT_LIST_HEAD(&fences.fired);
	hrtimer_setup(&fences.timer, fence_timer, CLOCK_BOOTTIME, HRTIMER_MODE_ABS_HARD);
	fences.kill_queue = alloc_workqueue("paxos_lock_kill",
					    WQ_UNBOUND | WQ_HIGHPRI | WQ_MEM_RECLAIM, 0);
	if (!fences.kill_queue)
		return -ENOMEM;
	err = lock_lineage_init(fences.kill_queue);
	if (err)
		goto destroy_queue;
	err = IS_ENABLED(CONFIG_PREEMPT_RT) ? start_sweeper() : 0;
	if (!err)
		return 0;
	lock_lineage_exit();
destroy_queue:
	destroy_workqueue(fences.kill_queue);
	return err;
}

void lock_fence_exit(void)
{
	destroy_workqueue(fences.kill_queue);
	hrtimer_cancel(&fences.timer);
	if (IS_ENABLED(CONFIG_PREEMPT_RT))
		kthread_stop(fences.sweeper);
	lock_lineage_exit();
}
