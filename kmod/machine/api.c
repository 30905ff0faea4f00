// SPDX-License-Identifier: GPL-2.0
/*
 * The API of include/linux/paxos_machine.h, and the table of open machines.  The table is not part
 * of struct paxos_net, because other modules' pernet operations may run without that.
 */
#define pr_fmt(fmt) "paxos: " fmt

#include <linux/hashtable.h>
#include <linux/random.h>
#include <linux/vmalloc.h>

#include "../group.h"
#include "../unload.h"
#include "driver.h"

static DEFINE_HASHTABLE(machines, 8);
/* Machines that a module has left behind.  A library may still close them for that module. */
static HLIST_HEAD(leftovers);
static DEFINE_SPINLOCK(machines_lock);	/* protects both */

static struct paxos_machine *find_machine(struct net *net, const char *name)
{
	struct paxos_machine *machine;

	hash_for_each_possible(machines, machine, by_net, (unsigned long)net)
		if (machine->net == net && !strcmp(machine->name, name))
			return machine;
	return NULL;
}

/* The group @name can now be found in @net. */
void paxos_machines_announce(struct net *net, const char *name)
{
	struct paxos_machine *machine;

	spin_lock(&machines_lock);
	machine = find_machine(net, name);
	if (machine)
		paxos_driver_wake(machine);
	spin_unlock(&machines_lock);
}

/* @net exits, and another namespace may get its address. */
void paxos_machines_forget(struct net *net)
{
	struct paxos_machine *machine;

	spin_lock(&machines_lock);
	hash_for_each_possible(machines, machine, by_net, (unsigned long)net)
		if (machine->net == net)
			WRITE_ONCE(machine->net, NULL);
	spin_unlock(&machines_lock);
}

static bool belongs_to(const void *object, const struct module *module)
{
	const struct paxos_machine_ops *ops = object;

	return paxos_within(ops->name, module) || paxos_within(ops->apply, module) ||
	       paxos_within(ops->save, module) || paxos_within(ops->restore, module) ||
	       paxos_within(ops->changed, module) || paxos_within(ops->parse, module);
}

/* Return a machine of @module with a new reference, or NULL. */
static struct paxos_machine *get_machine_of(const struct module *module, bool also_silenced)
{
	struct paxos_machine *machine;
	unsigned int i;

	spin_lock(&machines_lock);
	hash_for_each(machines, i, machine, by_net) {
		if (belongs_to(&machine->sm.ops, module) &&
		    (also_silenced || !READ_ONCE(machine->silenced))) {
			kref_get(&machine->refs);
			goto found;
		}
	}
	machine = NULL;
found:
	spin_unlock(&machines_lock);
	return machine;
}

/* End the callbacks of @machine, and refuse further calls.  This may be repeated. */
static void silence(struct paxos_machine *machine)
{
	WRITE_ONCE(machine->closed, true);
	mutex_lock(&machine->mutex);
	paxos_driver_detach(machine);
	WRITE_ONCE(machine->silenced, true);
	mutex_unlock(&machine->mutex);
	spin_lock_irq(&machine->lock);
	machine->sm.shared.refusal = -ECANCELED;
	spin_unlock_irq(&machine->lock);
	wake_up_all(&machine->wait);
}

/* End the callbacks of the machines of @module.  Its other callbacks may still use them. */
void paxos_machines_silence(const struct module *module)
{
	struct paxos_machine *machine;

	while ((machine = get_machine_of(module, false))) {
		silence(machine);
		paxos_driver_put(machine);
	}
}

/* Keep only what a call on the silenced @machine needs, because it may never be closed. */
static void keep_leftover(struct paxos_machine *machine)
{
	spin_lock(&machines_lock);
	hash_del(&machine->by_net);
	hlist_add_head(&machine->by_net, &leftovers);
	spin_unlock(&machines_lock);
	mutex_lock(&machine->mutex);
	vfree(machine->sm.shared.ring);
	machine->sm.shared.ring = NULL;
	mutex_unlock(&machine->mutex);
}

/* Remove the machines of @module, which are silenced.  Return their number. */
unsigned int paxos_machines_drop(const struct module *module)
{
	struct paxos_machine *machine;
	unsigned int count;

	for (count = 0; (machine = get_machine_of(module, true)); count++) {
		keep_leftover(machine);
		paxos_driver_put(machine);
	}
	return count;
}

/* paxos.ko is being unloaded, so no caller is left that could close a leftover. */
void paxos_machines_exit(void)
{
	while (!hlist_empty(&leftovers))
		paxos_machine_close(hlist_entry(leftovers.first, struct paxos_machine, by_net));
}

static struct paxos_machine *alloc_machine(const struct paxos_machine_ops *ops, void *ctx)
{
	/* Padding that save() skips must not leak old memory into the log. */
	gfp_t gfp = GFP_KERNEL_ACCOUNT | __GFP_ZERO;
	u8 *ring = __vmalloc(PAXOS_QUEUE_BYTES + sm_buffer_size(ops), gfp);
	struct paxos_machine *machine = ring ? __vmalloc(sizeof(*machine), gfp) : NULL;

	if (!machine) {
		vfree(ring);
		return NULL;
	}
	kref_init(&machine->refs);
	ratelimit_default_init(&machine->errors);
	machine->queue = ops->parse ? paxos_storage_workqueue : paxos_callback_workqueue;
	INIT_WORK(&machine->work, paxos_driver_run);
	init_waitqueue_head(&machine->wait);
	spin_lock_init(&machine->lock);
	INIT_LIST_HEAD(&machine->calls);
	INIT_LIST_HEAD(&machine->answered);
	mutex_init(&machine->mutex);
	sm_init(&machine->sm, ops, ctx, get_random_u64(), ring, ring + PAXOS_QUEUE_BYTES);
	machine->sm.must_pause = paxos_driver_must_pause;
	return machine;
}

/**
 * paxos_machine_open - replicate a state through a group
 * @net: the group's network namespace; no reference is taken
 * @group: the group's name.  It needs the setting `kernel = machine`
 * @ops: copied, except for the text of its name
 * @ctx: passed to each callback.  Its state must be the initial one, which is equal on all hosts
 *
 * The group need not exist.  The machine attaches whenever it runs, and keeps its state and its
 * queue in between.  Callbacks may run before this returns.  Its buffers are allocated at once, so
 * open a machine on demand, and not for every network namespace.
 *
 * Context: process, including pernet operations and notifiers under RTNL; may sleep.
 * Return: the machine, or an ERR_PTR(): -EINVAL: @group is not a valid name, or @ops is incomplete;
 * -EFBIG: @ops->state_max is too large; -EBUSY: the group has a machine; -ENOMEM; -ENODEV: the
 * caller's module has failed to load or has exited, or the built-in paxos.ko is not initialized.
 */
struct paxos_machine *paxos_machine_open(struct net *net, const char *group,
					 const struct paxos_machine_ops *ops, void *ctx)
{
	struct paxos_machine *machine;
	int err = 0;

	if (!net || !group || !paxos_name_valid(group) || !ops || !ops->name || !ops->state_max ||
	    !ops->apply || !ops->save || !ops->restore)
		return ERR_PTR(-EINVAL);
	if (ops->state_max > (ops->parse ? SM_PART_BYTES : PAXOS_STATE_BYTES_MAX))
		return ERR_PTR(-EFBIG);
	if (!paxos_workqueue)
		return ERR_PTR(-ENODEV);
	machine = alloc_machine(ops, ctx);
	if (!machine)
		return ERR_PTR(-ENOMEM);
	machine->net = net;
	strscpy(machine->name, group, sizeof(machine->name));
	spin_lock(&machines_lock);
	if (find_machine(net, group))
		err = -EBUSY;
	else if (paxos_unloading(belongs_to, ops))
		err = -ENODEV;
	else
		hash_add(machines, &machine->by_net, (unsigned long)net);
	spin_unlock(&machines_lock);
	if (err) {
		paxos_driver_put(machine);
		return ERR_PTR(err);
	}
	paxos_driver_wake(machine);
	return machine;
}

/**
 * paxos_machine_submit - queue an update
 * @machine: the machine
 * @value: copied before this returns
 * @length: 1..PAXOS_UPDATE_MAX
 *
 * A machine's updates take effect once each and in the order of these calls, however long the group
 * is unavailable.  An update is durable when any host applies it.  If the machine is closed or the
 * host fails first, the newest updates may be lost, but never one without all that followed it.
 *
 * Context: any; allocates nothing.  On PREEMPT_RT, not from a hard interrupt.
 * Return: 0: the update is queued.  Otherwise it never takes effect: -ENOBUFS: the queue is full;
 * -EINVAL: it is empty; -EMSGSIZE; -EIO: the machine has halted; -EOPNOTSUPP, -ESTALE or -EFBIG:
 * the group cannot be used, as in struct paxos_machine_info.
 */
int paxos_machine_submit(struct paxos_machine *machine, const void *value, size_t length)
{
	unsigned long flags;
	bool idle, wake;
	int err;

	if (IS_ERR_OR_NULL(machine))
		return -EINVAL;
	spin_lock_irqsave(&machine->lock, flags);
	idle = sm_is_idle(&machine->sm);
	err = sm_submit(&machine->sm.shared, value, length);
	wake = !err && !machine->running;
	if (wake && idle && machine->engine) {
		paxos_link_submitted(machine->engine);
		wake = false;
	}
	machine->running |= wake;
	spin_unlock_irqrestore(&machine->lock, flags);
	if (wake)
		paxos_driver_wake(machine);
	return err;
}

/* Returns -ETIMEDOUT while the caller should keep waiting. */
static int sync_result(struct paxos_machine *machine, u64 ticket, u64 position)
{
	const struct sm_shared *shared = &machine->sm.shared;
	int err = 0;

	spin_lock_irq(&machine->lock);
	if (shared->confirmed < ticket || shared->start < position)
		err = shared->refusal ?: -ETIMEDOUT;
	spin_unlock_irq(&machine->lock);
	return err;
}

/* Is this a callback of @machine, or a paxos_done_fn in the thread of its group? */
static bool would_wait_for_itself(struct paxos_machine *machine)
{
	bool in_engine;

	spin_lock_irq(&machine->lock);
	in_engine = machine->engine && machine->engine->thread == current;
	spin_unlock_irq(&machine->lock);
	return in_engine || current_work() == &machine->work;
}

/**
 * paxos_machine_sync - wait until the state is current
 * @machine: the machine
 * @timeout: in jiffies; 0 means the default of ten seconds
 *
 * After a success, the state contains every update that any host had applied before the call, so a
 * read is linearizable.  It also contains all that this machine had queued.  Those stay queued
 * after an error, and must not be submitted again.
 *
 * Context: process; sleeps, and a fatal signal ends the wait, but kthread_stop() does not.
 * Not from a callback.
 * Return: 0; -ETIMEDOUT; -EINTR; -ECANCELED: the machine was closed meanwhile; -EDEADLK: called
 * from a callback; -EIO, -EOPNOTSUPP, -ESTALE or -EFBIG, as for paxos_machine_submit().
 */
int paxos_machine_sync(struct paxos_machine *machine, unsigned long timeout)
{
	u64 ticket, position;
	long left;
	int err;

	if (IS_ERR_OR_NULL(machine))
		return -EINVAL;
	if (paxos_check_sleep() || would_wait_for_itself(machine))
		return -EDEADLK;
	left = min_t(unsigned long, timeout, MAX_SCHEDULE_TIMEOUT) ?:
	       msecs_to_jiffies(PAXOS_TIMEOUT_DEFAULT_MS);
	kref_get(&machine->refs);
	spin_lock_irq(&machine->lock);
	ticket = ++machine->sm.shared.wanted;
	position = machine->sm.shared.end;
	spin_unlock_irq(&machine->lock);
	paxos_driver_wake(machine);
	left = wait_event_killable_timeout(machine->wait,
					   sync_result(machine, ticket, position) != -ETIMEDOUT,
					   left);
	err = left < 0 ? -EINTR : sync_result(machine, ticket, position);
	paxos_driver_put(machine);
	return err;
}

/**
 * paxos_machine_info - get the progress of a machine
 * @machine: the machine
 * @info: filled in; the state itself may already be newer
 *
 * Context: as for paxos_machine_submit().
 */
void paxos_machine_info(struct paxos_machine *machine, struct paxos_machine_info *info)
{
	unsigned long flags;

	if (IS_ERR_OR_NULL(machine)) {
		*info = (struct paxos_machine_info) { .error = -EINVAL };
		return;
	}
	spin_lock_irqsave(&machine->lock, flags);
	*info = machine->sm.shared.info;
	spin_unlock_irqrestore(&machine->lock, flags);
}

/* @machine may have been freed, so this only compares its address. */
static bool is_open(const struct paxos_machine *machine)
{
	const struct paxos_machine *other;
	bool found = false;
	unsigned int i;

	spin_lock(&machines_lock);
	hash_for_each(machines, i, other, by_net)
		found |= other == machine;
	hlist_for_each_entry(other, &leftovers, by_net)
		found |= other == machine;
	spin_unlock(&machines_lock);
	return found;
}

/**
 * paxos_machine_close - stop replicating
 * @machine: the machine, NULL or an ERR_PTR().  Only its callbacks may still begin calls on it
 *
 * Queued updates are discarded, and those in flight may still take effect; call
 * paxos_machine_sync() first to keep them.  On return, no callback is running or will run again.
 * This waits for a running callback, but not for a backlog of updates, a peer or a disk.
 *
 * Context: as for paxos_machine_open().  Not from a callback.  Such a call is logged, and ends the
 * callbacks, but the machine stays open until it is closed again from elsewhere.
 */
void paxos_machine_close(struct paxos_machine *machine)
{
	if (IS_ERR_OR_NULL(machine))
		return;
	if (!is_open(machine)) {
		pr_err_ratelimited("%pS has closed a machine twice\n", __builtin_return_address(0));
		return;
	}
	if (current_work() == &machine->work) {
		pr_err_ratelimited("group %s: machine %s must not be closed from its callback\n",
				   machine->name, machine->sm.ops.name);
		WRITE_ONCE(machine->closed, true);
		return;
	}
	silence(machine);
	spin_lock(&machines_lock);
	hash_del(&machine->by_net);
	spin_unlock(&machines_lock);
	paxos_driver_put(machine);
}
