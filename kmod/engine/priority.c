// SPDX-License-Identifier: GPL-2.0
/*
 * Priority: raises the engine threads and callbacks above ordinary tasks, within a CPU budget.
 *
 * Every commit waits for several engines, so an engine should not wait for a CPU.  However,
 * anyone who can send datagrams to it decides how much work it has.  The engines on one CPU
 * therefore share a budget of CPU time.  While they exceed it, for whatever reason, they compete
 * like ordinary tasks.  The budget is per CPU, and the nice value rises with the number of busy
 * engines on the CPU, so that more groups do not get a larger share.  An engine that uses almost no
 * CPU time, such as that of a lock group, is not throttled for the load of the others.
 *
 * The nice values are ones that an administrator is unlikely to choose.  A thread that was given
 * any other value, or another scheduling policy, is left alone.  So is the thread of a container.
 *
 * The callbacks of other modules run in workers of high priority, and can take any time.  They have
 * a smaller budget of their own, so that they starve neither the host nor the engines.  The writer
 * of a journal in a file needs none, because it only does what its engine has submitted.
 */
#include <linux/atomic.h>
#include <linux/jiffies.h>
#include <linux/ktime.h>
#include <linux/log2.h>
#include <linux/minmax.h>
#include <linux/percpu.h>
#include <linux/sched.h>

#include "../compat.h"
#include "../container.h"
#include "priority.h"

#define NICE_RAISED	(-19)

/*
 * Callbacks with much to do run below the engines, because preempting those splits their batches.
 * Short runs keep the worker's nice value, since changing it would cost about as much as they do.
 */
#define NICE_LONG_WORK	(-15)
#define LONG_WORK_NS	(20 * NSEC_PER_USEC)

/*
 * The EEVDF scheduler lets a running task finish its time slice, whatever the nice values, unless
 * the waking task has a shorter one.  The default is at least 700 us.
 */
#define SLICE_NS	(300 * NSEC_PER_USEC)

/* For up to 2, 4, 8... busy engines.  Together they then weigh about as much as two tasks. */
static const s8 nice_throttled[] = { 1, 4, 7, 11, 13, 16, 18 };

#define PERIOD		(HZ / 20)
#define BUDGET_NS	((u64)PERIOD * TICK_NSEC * 2 / 3)
#define WORK_BUDGET_NS	((u64)PERIOD * TICK_NSEC / 6)

/*
 * An engine is busy while it is more than BUSY_NS ahead of 0.5% of a CPU.  PAXOS_GROUPS_MAX engines
 * that are not busy therefore use less than half of the budget.
 */
#define LIGHT_NS	(TICK_NSEC / 200)	/* per jiffy */
#define BUSY_NS		(2 * NSEC_PER_MSEC)
#define AHEAD_MAX_NS	(4 * BUSY_NS)

struct budget {
	unsigned long start;		/* of the period, in jiffies */
	u64 used_ns;			/* in this period, plus the excess of the previous one */
	atomic_t busy;			/* busy engines that last ran on this CPU */
};

static DEFINE_PER_CPU(struct budget, budgets);
static DEFINE_PER_CPU(struct budget, work_budgets);
static DEFINE_PER_CPU(bool, last_work_was_long);

/* Charge @ns to this CPU's @budget of @limit_ns.  Return true if some of it is left. */
static bool charge_budget(struct budget *budget, u64 limit_ns, u64 ns, unsigned long now)
{
	unsigned long age = now - budget->start;

	if (age >= PERIOD) {
		budget->used_ns = age >= 2 * PERIOD ? 0 :
				  clamp(budget->used_ns, limit_ns, 2 * limit_ns) - limit_ns;
		budget->start = now;
	}
	budget->used_ns += ns;
	return budget->used_ns < limit_ns;
}

/* Charge @ns to the engine itself.  Return true if it is busy. */
static bool charge_engine(struct paxos_priority *priority, u64 ns, unsigned long now)
{
	u64 allowed_ns = (u64)(now - priority->charged_at) * LIGHT_NS;

	priority->charged_at = now;
	priority->ahead_ns -= min(priority->ahead_ns, allowed_ns);
	priority->ahead_ns = min_t(u64, priority->ahead_ns + ns, AHEAD_MAX_NS);
	return priority->ahead_ns > BUSY_NS;
}

/* Count the engine in @busy from now on; NULL: nowhere. */
static void count_busy(struct paxos_priority *priority, atomic_t *busy)
{
	if (priority->busy == busy)
		return;
	if (priority->busy)
		atomic_dec(priority->busy);
	if (busy)
		atomic_inc(busy);
	priority->busy = busy;
}

static int throttled_nice(u32 engines)
{
	u32 step = order_base_2(max(engines, 2u)) - 1;

	return nice_throttled[min_t(u32, step, ARRAY_SIZE(nice_throttled) - 1)];
}

void paxos_priority_init(struct paxos_priority *priority, const struct paxos_container *container)
{
	*priority = (struct paxos_priority) {
		.charged_at = jiffies,
		.nice = container->confined ? container->nice : NICE_RAISED,
		.fixed = container->confined,
	};
	set_user_nice(current, priority->nice);
	if (!priority->fixed)
		paxos_set_time_slice(SLICE_NS);
}

void paxos_priority_exit(struct paxos_priority *priority)
{
	count_busy(priority, NULL);
}

/* Call this before each unit of work.  The scheduler updates the CPU time at least every tick. */
void paxos_priority_update(struct paxos_priority *priority)
{
	u64 ns = READ_ONCE(current->se.sum_exec_runtime) - priority->charged_ns;
	int nice = NICE_RAISED, was = task_nice(current);
	unsigned long now = jiffies;
	struct budget *budget;

	if (priority->fixed)
		return;
	priority->charged_ns += ns;
	budget = get_cpu_ptr(&budgets);
	count_busy(priority, charge_engine(priority, ns, now) ? &budget->busy : NULL);
	if (!charge_budget(budget, BUDGET_NS, ns, now) && priority->busy)
		nice = throttled_nice(atomic_read(&budget->busy));
	put_cpu_ptr(&budgets);
	if (nice != was && (was == priority->nice || was == NICE_RAISED) &&
	    current->policy == SCHED_NORMAL) {
		set_user_nice(current, nice);
		priority->nice = nice;
	}
}

static bool charge_work(u64 ns)
{
	bool left = charge_budget(get_cpu_ptr(&work_budgets), WORK_BUDGET_NS, ns, jiffies);

	put_cpu_ptr(&work_budgets);
	return left;
}

/* This run gets ordinary priority if its group is @confined, or if the budget is used up. */
void paxos_priority_begin_work(struct paxos_work_priority *priority, bool confined)
{
	priority->nice = task_nice(current);
	priority->raised = !confined && charge_work(0);
	if (!priority->raised)
		set_user_nice(current, 0);
	else if (this_cpu_read(last_work_was_long))
		set_user_nice(current, NICE_LONG_WORK);
	priority->began_ns = ktime_get_ns();
}

/* This charges the elapsed time, because the CPU time of a short run is not accounted for yet. */
void paxos_priority_end_work(const struct paxos_work_priority *priority)
{
	u64 ns = ktime_get_ns() - priority->began_ns;

	this_cpu_write(last_work_was_long, ns > LONG_WORK_NS);
	if (priority->raised)
		charge_work(ns);
	set_user_nice(current, priority->nice);
}
