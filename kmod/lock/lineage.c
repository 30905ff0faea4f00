// SPDX-License-Identifier: GPL-2.0
/*
 * Follows the processes of each lineage through the tracepoints for fork, exit and cgroup moves.
 *
 * A move is reported afterwards and without its origin, so every process is marked from its birth.
 * The probes can neither fail nor, on PREEMPT_RT, allocate.  The marks are therefore in a table
 * with an entry for each possible pid.  A mark names the innermost lineage of its process.
 *
 * The probes and the fence's timer run in atomic context, so the lock is a raw spinlock.  It is
 * taken before that of the fences.  Without a mark, a fork or an exit never takes it.
 */
#define pr_fmt(fmt) KBUILD_MODNAME ": " fmt

#include <linux/cgroup.h>
#include <linux/sched/signal.h>
#include <linux/tracepoint.h>
#include <linux/vmalloc.h>
#include <linux/xarray.h>
#include <trace/events/cgroup.h>
#include <trace/events/sched.h>

#include "../compat.h"
#include "lineage.h"

#define MARK_ID		0x7fff
/* The process has begun to exit.  Such a mark stays until the pid is reused, so it may be stale. */
#define MARK_EXITED	0x8000

#define END_DELAY_MAX	(HZ / 10)

static struct {
	raw_spinlock_t lock;		/* protects changes to the marks and to the lineages */
	u16 *marks;			/* by thread group id; NULL without tracepoints */
	struct list_head all;		/* outer lineages come before inner ones */
	struct workqueue_struct *queue;
} lineages;

static DEFINE_XARRAY_ALLOC1(lineage_ids);

static u16 mark_of(const struct task_struct *task)
{
	return READ_ONCE(lineages.marks[task->tgid]);
}

static bool is_running_mark(u16 mark)
{
	return mark && !(mark & MARK_EXITED);
}

static void set_mark(const struct task_struct *task, const struct lock_lineage *lineage, u16 flags)
{
	WRITE_ONCE(lineages.marks[task->tgid], lineage ? lineage->id | flags : 0);
}

static struct lock_lineage *find_lineage(u16 mark)
{
	struct lock_lineage *lineage = xa_load(&lineage_ids, mark & MARK_ID);

	lockdep_assert_held(&lineages.lock);
	return lineage && lineage->closed ? lineage->outer : lineage;
}

/* The innermost lineage of @task, or NULL if it has none or has begun to exit. */
static struct lock_lineage *lineage_of(const struct task_struct *task)
{
	u16 mark = mark_of(task);

	return is_running_mark(mark) ? find_lineage(mark) : NULL;
}

/* Is @task in @lineage, or was it when it began to exit? */
static bool has_mark_of(const struct task_struct *task, const struct lock_lineage *lineage)
{
	struct lock_lineage *found;
	unsigned long flags;

	if (!mark_of(task))
		return false;
	raw_spin_lock_irqsave(&lineages.lock, flags);
	found = find_lineage(mark_of(task));
	while (found && found != lineage)
		found = found->outer;
	raw_spin_unlock_irqrestore(&lineages.lock, flags);
	return found;
}

static void inherit_verdict(struct lock_lineage *lineage)
{
	if (lineage->outer && READ_ONCE(lineage->outer->condemned))
		lock_lineage_condemn(lineage);
}

/*
 * Condemn the lineages inside condemned ones.  Users decide how deeply lineages nest, so a sweep
 * must not walk outward from each thread.  Any context.
 */
void lock_lineage_condemn_inner(void)
{
	struct lock_lineage *lineage;
	unsigned long flags;

	if (!lineages.marks)
		return;
	raw_spin_lock_irqsave(&lineages.lock, flags);
	list_for_each_entry(lineage, &lineages.all, node)
		inherit_verdict(lineage);
	raw_spin_unlock_irqrestore(&lineages.lock, flags);
}

/* Is the innermost lineage of @thread condemned?  Any context. */
bool lock_lineage_is_condemned(struct task_struct *thread)
{
	struct lock_lineage *lineage;
	unsigned long flags;
	bool condemned;

	if (!lineages.marks || !is_running_mark(mark_of(thread)))
		return false;
	raw_spin_lock_irqsave(&lineages.lock, flags);
	lineage = lineage_of(thread);
	condemned = lineage && READ_ONCE(lineage->condemned);
	raw_spin_unlock_irqrestore(&lineages.lock, flags);
	return condemned;
}

/* The end of a lineage */

/* A thread gets its exit state after it has closed its files and left its mount namespace. */
static bool has_exiting_thread(const struct lock_lineage *lineage)
{
	struct task_struct *process, *thread;
	bool found = false;

	rcu_read_lock();
	for_each_process(process)
		if (has_mark_of(process, lineage))
			for_each_thread(process, thread)
				found |= READ_ONCE(thread->flags) & PF_EXITING &&
					 !READ_ONCE(thread->exit_state);
	rcu_read_unlock();
	return found;
}

/* No tracepoint reports the end of an exit, so this polls. */
static void end_work(struct work_struct *work)
{
	struct lock_lineage *lineage = container_of(work, struct lock_lineage, end_work.work);

	if (lock_lineage_is_alive(lineage) && has_exiting_thread(lineage)) {
		lineage->end_delay = clamp_val(2 * lineage->end_delay, 1, END_DELAY_MAX);
		queue_delayed_work(lineages.queue, &lineage->end_work, lineage->end_delay);
		return;
	}
	WRITE_ONCE(lineage->alive, false);
	lineage->ended(lineage);
}

static void remove_process(struct lock_lineage *lineage, const struct task_struct *task)
{
	if (lineage->founder == task->tgid)
		lineage->founder = 0;
	if (--lineage->processes)
		return;
	/* The cgroup itself stays populated until its processes have finished exiting. */
	if (!lineage->has_escaped)
		WRITE_ONCE(lineage->alive, false);
	queue_delayed_work(lineages.queue, &lineage->end_work, 0);
}

/* Probes */

static void check_cgroup(struct lock_lineage *lineage, struct cgroup *cgroup)
{
	if (cgroup_is_descendant(cgroup, lineage->cgroup))
		return;
	lineage->has_escaped = true;
	lineage->escaped(lineage);
}

/* The child is in the task list, but has not run yet. */
static void probe_fork(void *unused, struct task_struct *parent, struct task_struct *child)
{
	struct lock_lineage *lineage;
	unsigned long flags;

	if (!thread_group_leader(child))
		return;
	if (!mark_of(parent)) {
		set_mark(child, NULL, 0);
		return;
	}
	rcu_read_lock();
	raw_spin_lock_irqsave(&lineages.lock, flags);
	lineage = lineage_of(parent);
	set_mark(child, lineage, 0);
	for (; lineage; lineage = lineage->outer) {
		lineage->processes++;
		check_cgroup(lineage, task_dfl_cgroup(child));
	}
	raw_spin_unlock_irqrestore(&lineages.lock, flags);
	rcu_read_unlock();
}

/* Several threads may see that none is live any more; the first one changes the mark. */
static void probe_exit(void *unused, PAXOS_EXIT_PROBE_ARGS)
{
	struct lock_lineage *lineage;
	unsigned long flags;

	if (!mark_of(task) || atomic_read(&task->signal->live))
		return;
	raw_spin_lock_irqsave(&lineages.lock, flags);
	lineage = lineage_of(task);
	if (is_running_mark(mark_of(task)))
		set_mark(task, lineage, MARK_EXITED);
	for (; lineage; lineage = lineage->outer)
		remove_process(lineage, task);
	raw_spin_unlock_irqrestore(&lineages.lock, flags);
}

/* The program that made a request may take itself out of it, for example to supervise a child. */
static bool resigns(struct lock_lineage *lineage, struct task_struct *task, struct cgroup *to)
{
	return task->tgid == lineage->founder && same_thread_group(task, current) &&
	       current->self_exec_id == lineage->founder_exec_id &&
	       !cgroup_is_descendant(to, lineage->cgroup);
}

static void probe_move(void *unused, struct cgroup *to, const char *path, struct task_struct *task,
		       bool threadgroup)
{
	struct lock_lineage *lineage;
	unsigned long flags;

	/* If @task is being marked, either this sees the mark or the marker sees the move. */
	raw_spin_lock_irqsave(&lineages.lock, flags);
	lineage = lineage_of(task);
	/* A move in a cgroup v1 hierarchy does not matter. */
	if (lineage && to->root == lineage->cgroup->root) {
		for (; lineage && resigns(lineage, task, to); lineage = lineage->outer)
			remove_process(lineage, task);
		set_mark(task, lineage, 0);
		for (; lineage; lineage = lineage->outer)
			check_cgroup(lineage, to);
	}
	raw_spin_unlock_irqrestore(&lineages.lock, flags);
}

/* Lineages */

/* Make the calling process the founder of @lineage.  It stays in its other lineages. */
int lock_lineage_open(struct lock_lineage *lineage)
{
	int err;

	if (!lineages.marks)
		return 0;
	INIT_DELAYED_WORK(&lineage->end_work, end_work);
	lineage->founder = current->tgid;
	lineage->founder_exec_id = current->self_exec_id;
	lineage->processes = 1;
	err = xa_alloc(&lineage_ids, &lineage->id, lineage, XA_LIMIT(1, MARK_ID), GFP_KERNEL);
	if (err) {
		lineage->id = 0;
		return err == -EBUSY ? -ENOSPC : err;
	}
	raw_spin_lock_irq(&lineages.lock);
	lineage->alive = true;
	lineage->outer = lineage_of(current);
	inherit_verdict(lineage);
	list_add_tail(&lineage->node, &lineages.all);
	set_mark(current, lineage, 0);
	raw_spin_unlock_irq(&lineages.lock);
	return 0;
}

/* Pass the processes of the closed @lineage to the next outer one.  It gets no new processes. */
static void remove_marks(const struct lock_lineage *lineage)
{
	struct task_struct *process;

	rcu_read_lock();
	for_each_process(process) {
		if ((mark_of(process) & MARK_ID) != lineage->id)
			continue;
		raw_spin_lock_irq(&lineages.lock);
		if ((mark_of(process) & MARK_ID) == lineage->id)
			set_mark(process, lineage->outer, mark_of(process) & MARK_EXITED);
		raw_spin_unlock_irq(&lineages.lock);
	}
	rcu_read_unlock();
}

/* No callback runs after this.  The lineage may be alive, or may never have been opened. */
void lock_lineage_close(struct lock_lineage *lineage)
{
	struct lock_lineage *other;

	if (!lineage->id)
		return;
	raw_spin_lock_irq(&lineages.lock);
	lineage->closed = true;
	list_for_each_entry(other, &lineages.all, node)
		if (other->outer == lineage)
			other->outer = lineage->outer;
	raw_spin_unlock_irq(&lineages.lock);
	cancel_delayed_work_sync(&lineage->end_work);
	if (lock_lineage_is_alive(lineage))
		remove_marks(lineage);
	WRITE_ONCE(lineage->alive, false);
	xa_erase(&lineage_ids, lineage->id);
	/* This also waits for those that have found the lineage through a stale mark. */
	raw_spin_lock_irq(&lineages.lock);
	list_del(&lineage->node);
	raw_spin_unlock_irq(&lineages.lock);
}

/* Send @signal to the other processes of @lineage, as far as kill(2) would permit the caller. */
int lock_lineage_signal(struct lock_lineage *lineage, unsigned int signal)
{
	struct task_struct *process;

	if (!lineages.marks)
		return -EOPNOTSUPP;
	if (!valid_signal(signal))
		return -EINVAL;
	if (!lock_lineage_is_alive(lineage))
		return -ESRCH;
	if (!signal)
		return 0;
	rcu_read_lock();
	for_each_process(process)
		if (is_running_mark(mark_of(process)) && has_mark_of(process, lineage) &&
		    !same_thread_group(process, current))
			kill_pid(task_pid(process), signal, 0);
	rcu_read_unlock();
	return 0;
}

/* The module */

static struct probe {
	const char *name;
	void *function;
	struct tracepoint *tracepoint;	/* set while the probe is registered */
} probes[] = {
	{ "sched_process_fork", probe_fork },
	{ "sched_process_exit", probe_exit },
	{ "cgroup_attach_task", probe_move },
};

/* These tracepoints are not exported, so they are found by name. */
static void register_probe(struct tracepoint *tracepoint, void *data)
{
	struct probe *probe = data;

	if (!strcmp(tracepoint->name, probe->name) &&
	    !tracepoint_probe_register(tracepoint, probe->function, NULL))
		probe->tracepoint = tracepoint;
}

void lock_lineage_exit(void)
{
	struct probe *probe;

	if (!IS_ENABLED(CONFIG_TRACEPOINTS))
		return;
	for (probe = probes; probe < probes + ARRAY_SIZE(probes); probe++)
		if (probe->tracepoint)
			tracepoint_probe_unregister(probe->tracepoint, probe->function, NULL);
	tracepoint_synchronize_unregister();
	vfree(lineages.marks);
	xa_destroy(&lineage_ids);
}

/* @queue runs the ended() callbacks. */
int lock_lineage_init(struct workqueue_struct *queue)
{
	struct probe *probe;

	check_trace_callback_type_sched_process_fork(probe_fork);
	check_trace_callback_type_sched_process_exit(probe_exit);
	check_trace_callback_type_cgroup_attach_task(probe_move);
	if (!IS_ENABLED(CONFIG_TRACEPOINTS)) {
		pr_warn("this kernel has no tracepoints, so a process that leaves the cgroup of its lock will not be killed\n");
		return 0;
	}
	raw_spin_lock_init(&lineages.lock);
	INIT_LIST_HEAD(&lineages.all);
	lineages.queue = queue;
	lineages.marks = vzalloc(PID_MAX_LIMIT * sizeof(*lineages.marks));
	if (!lineages.marks)
		return -ENOMEM;
	for (probe = probes; probe < probes + ARRAY_SIZE(probes); probe++) {
		for_each_kernel_tracepoint(register_probe, probe);
		if (!probe->tracepoint) {
			pr_err("cannot attach to the tracepoint %s\n", probe->name);
			lock_lineage_exit();
			return -ENODEV;
		}
	}
	return 0;
}
