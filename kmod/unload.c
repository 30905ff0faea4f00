// SPDX-License-Identifier: GPL-2.0
/*
 * Removes the requests, learners, state machines and pins that another module leaves behind.
 *
 * Linux frees a module whose init has failed, whatever its reference count.  It first announces
 * MODULE_STATE_GOING, as it does after a module's exit function.  The notifier then takes three
 * steps, because each of the module's callbacks may use any of the module's objects:
 *
 * 1. Refuse new requests, learners and machines of the module.
 * 2. Silence its callbacks, and wait for those that are running.
 * 3. Release its objects.  A library that holds them for the module may release them again.
 */
#define pr_fmt(fmt) "paxos: " fmt

#include <linux/notifier.h>

#include "group.h"
#include "unload.h"

struct going {
	struct list_head node;
	const struct module *module;
};

static LIST_HEAD(going_modules);
static DEFINE_SPINLOCK(going_lock);	/* IRQ-safe */

/*
 * Does @object belong to a module that is being removed?  Call this under the lock of the list that
 * @object is about to join.  The notifier takes that lock later, so it either finds the object or
 * has made this return true.  Any context.
 */
bool paxos_unloading(bool (*belongs_to)(const void *object, const struct module *module),
		     const void *object)
{
	const struct going *going;
	unsigned long flags;
	bool found = false;

	if (likely(list_empty(&going_modules)))
		return false;
	spin_lock_irqsave(&going_lock, flags);
	list_for_each_entry(going, &going_modules, node)
		found |= belongs_to(object, going->module);
	spin_unlock_irqrestore(&going_lock, flags);
	return found;
}

static void remove_leftovers(const struct module *module)
{
	unsigned int requests = 0, learners, machines, pins = 0;
	struct paxos_group *group = NULL;
	LIST_HEAD(silenced);

	/* A machine's callback may stop a learner, and either kind may wait for a request. */
	paxos_machines_silence(module);
	while ((group = paxos_group_next(group)))
		paxos_learners_silence(group, module, &silenced);
	while ((group = paxos_group_next(group)))
		requests += paxos_calls_drop(group, module);

	machines = paxos_machines_drop(module);
	learners = paxos_learners_drop(&silenced);
	while ((group = paxos_group_next(group)))
		pins += paxos_pins_drop(group, module);
	if (requests || learners || machines || pins)
		pr_warn("removed what module %s left behind: requests %u, learners %u, machines %u, pins %u\n",
			module->name, requests, learners, machines, pins);
}

static int on_module(struct notifier_block *block, unsigned long state, void *module)
{
	struct going going = { .module = module };

	if (state != MODULE_STATE_GOING)
		return NOTIFY_DONE;
	spin_lock_irq(&going_lock);
	list_add(&going.node, &going_modules);
	spin_unlock_irq(&going_lock);
	remove_leftovers(module);
	spin_lock_irq(&going_lock);
	list_del(&going.node);
	spin_unlock_irq(&going_lock);
	return NOTIFY_OK;
}

/* It runs early, while the module's tracepoints and static calls still work. */
static struct notifier_block notifier = { .notifier_call = on_module, .priority = INT_MAX };

int paxos_unload_register(void)
{
	return register_module_notifier(&notifier);
}

void paxos_unload_unregister(void)
{
	unregister_module_notifier(&notifier);
}
