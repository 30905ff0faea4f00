// SPDX-License-Identifier: GPL-2.0
/*
 * Priority: raises the engine threads above ordinary tasks, within a CPU budget.
 *
 * Every commit waits for several engines, so an engine should not wait for a CPU.  However,
 * anyone who can send datagrams to it decides how much work it has.  The engines on one CPU
 * therefore share a budget of CPU time.  While they exceed it, for whatever reason, they compete
 * like ordinary tasks.  The budget is per CPU so that more groups do not get a larger share.
 *
 * The two nice values are ones that an administrator is unlikely to choose.  A thread that has
 * any other value, or another scheduling policy, is left alone.
 */
#include <linux/jiffies.h>
#include <linux/minmax.h>
#include <linux/percpu.h>
#include <linux/sched.h>

#include "priority.h"

#define NICE_RAISED	(-19)
#define NICE_THROTTLED	1

#define PERIOD		(HZ / 20)
#define BUDGET_NS	((u64)PERIOD * TICK_NSEC * 2 / 3)

struct budget {
	unsigned long start;		/* of the period, in jiffies */
	u64 used_ns;			/* in this period, plus the excess of the previous one */
};

static DEFINE_PER_CPU(struct budget, budgets);

/* Charge @ns to this CPU's budget.  Return true if some of the budget is left. */
static bool charge_budget(u64 ns)
{
	struct budget *budget = get_cpu_ptr(&budgets);
	unsigned long now = jiffies, age = now - budget->start;
	bool left;

	if (age >= PERIOD) {
		budget->used_ns = age >= 2 * PERIOD ? 0 :
				  clamp(budget->used_ns, BUDGET_NS, 2 * BUDGET_NS) - BUDGET_NS;
		budget->start = now;
	}
	budget->used_ns += ns;
	left = budget->used_ns < BUDGET_NS;
	put_cpu_ptr(&budgets);
	return left;
}

void paxos_priority_init(struct paxos_priority *priority)
{
	priority->charged_ns = 0;
	set_user_nice(current, NICE_RAISED);
}

/* Call this before each unit of work.  The scheduler updates the CPU time at least every tick. */
void paxos_priority_update(struct paxos_priority *priority)
{
	u64 runtime_ns = READ_ONCE(current->se.sum_exec_runtime);
	bool left = charge_budget(runtime_ns - priority->charged_ns);

	priority->charged_ns = runtime_ns;
	if (task_nice(current) == (left ? NICE_THROTTLED : NICE_RAISED) &&
	    current->policy == SCHED_NORMAL)
		set_user_nice(current, left ? NICE_RAISED : NICE_THROTTLED);
}
