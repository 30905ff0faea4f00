// SPDX-License-Identifier: GPL-2.0
/*
 * The callbacks of asynchronous proposals and barriers, and their cancellation.
 *
 * A call waits in its group's registry until one task takes its callback: either the task that
 * completes the request, or one that cancels it.  The request itself stays with the engine, and is
 * freed when it is completed.  A cancellation therefore waits only for callbacks that are running,
 * and never for the engine, a peer or a disk.
 *
 * callers_limit() in api.c bounds the number of calls, and with it each scan under the lock.
 */
#define pr_fmt(fmt) "paxos: " fmt

#include <linux/module.h>
#include <linux/sched.h>

#include "../include/linux/paxos.h"
#include "group.h"
#include "unload.h"

/* A callback that has been taken.  It is on the stack of the task that runs it. */
struct run {
	struct list_head node;		/* in paxos_calls.running */
	struct paxos_callback callback;
	struct task_struct *task;
};

/* Selects all callbacks of @module if that is set, and otherwise as paxos_cancel() does. */
struct cancel {
	struct list_head node;		/* in paxos_calls.cancels */
	const struct module *module;
	paxos_done_fn done;
	void *ctx;
};

void paxos_calls_init(struct paxos_calls *calls)
{
	spin_lock_init(&calls->lock);
	INIT_LIST_HEAD(&calls->waiting);
	INIT_LIST_HEAD(&calls->running);
	INIT_LIST_HEAD(&calls->cancels);
	init_waitqueue_head(&calls->returned);
}

static bool belongs_to(const void *object, const struct module *module)
{
	const struct paxos_callback *callback = object;

	return callback->owner == module || paxos_within(callback->done, module);
}

static bool selects(const struct cancel *cancel, const struct paxos_callback *callback)
{
	if (cancel->module)
		return belongs_to(callback, cancel->module);
	return callback->done == cancel->done && (!cancel->ctx || callback->ctx == cancel->ctx);
}

static bool is_refused(struct paxos_calls *calls, const struct paxos_callback *callback)
{
	const struct cancel *cancel;

	list_for_each_entry(cancel, &calls->cancels, node)
		if (selects(cancel, callback))
			return true;
	return paxos_unloading(belongs_to, callback);
}

static bool has_waiting(struct paxos_calls *calls, paxos_done_fn done)
{
	const struct paxos_call *call;

	list_for_each_entry_reverse(call, &calls->waiting, node)
		if (call->callback.done == done)
			return true;
	return false;
}

/*
 * Queue @requests, which holds the request of @call, and register the callback.  One lock covers
 * both, so that a cancellation never takes a call whose submission then fails.  With
 * @only_first, fail if the callback function already has a request.  Any context.
 */
int paxos_calls_add(struct paxos_call *call, struct list_head *requests, bool only_first)
{
	struct paxos_calls *calls = &call->group->calls;
	unsigned long flags;
	int err;

	spin_lock_irqsave(&calls->lock, flags);
	if (is_refused(calls, &call->callback))
		err = -ENODEV;
	else if (only_first && has_waiting(calls, call->callback.done))
		err = -ENOBUFS;
	else
		err = paxos_queue_add(&call->group->queue, requests);
	if (!err)
		list_add_tail(&call->node, &calls->waiting);
	spin_unlock_irqrestore(&calls->lock, flags);
	return err;
}

/* The caller holds the lock.  Once it unlocks, the completion of the request may free @call. */
static void begin_run(struct paxos_calls *calls, struct paxos_call *call, struct run *run)
{
	list_del_init(&call->node);
	run->callback = call->callback;
	run->task = current;
	list_add(&run->node, &calls->running);
}

static void end_run(struct paxos_calls *calls, struct run *run)
{
	/* A module whose init has failed is freed as soon as @run is off the list. */
	module_put(run->callback.owner);
	spin_lock_irq(&calls->lock);
	list_del(&run->node);
	if (!list_empty(&calls->cancels))
		wake_up_all(&calls->returned);
	spin_unlock_irq(&calls->lock);
}

/* Pass the outcome of @call to its callback, unless a cancellation has taken that. */
void paxos_calls_answer(struct paxos_call *call)
{
	struct paxos_calls *calls = &call->group->calls;
	struct run run;

	spin_lock_irq(&calls->lock);
	if (list_empty(&call->node)) {
		spin_unlock_irq(&calls->lock);
		return;
	}
	begin_run(calls, call, &run);
	spin_unlock_irq(&calls->lock);
	run.callback.done(run.callback.ctx, call->request.error, call->request.slot);
	end_run(calls, &run);
}

/* Abandon one selected request and take its callback.  Return false if there is none. */
static bool take_next(struct paxos_group *group, const struct cancel *cancel, struct run *run)
{
	struct paxos_calls *calls = &group->calls;
	struct paxos_call *call;
	bool found = false;

	spin_lock_irq(&calls->lock);
	list_for_each_entry(call, &calls->waiting, node) {
		found = selects(cancel, &call->callback);
		if (!found)
			continue;
		/* The next search begins here, so that all of them together take linear time. */
		list_rotate_to_front(&call->node, &calls->waiting);
		paxos_queue_abandon(&group->queue, &call->request);
		begin_run(calls, call, run);
		break;
	}
	spin_unlock_irq(&calls->lock);
	return found;
}

static bool any_runs(struct paxos_calls *calls, const struct cancel *cancel)
{
	const struct run *run;

	list_for_each_entry(run, &calls->running, node)
		if (selects(cancel, &run->callback))
			return true;
	return false;
}

/* Return the number of requests that were cancelled.  The caller holds a reference to @group. */
static unsigned int cancel_and_wait(struct paxos_group *group, struct cancel *cancel)
{
	struct paxos_calls *calls = &group->calls;
	unsigned int count;
	struct run run;

	spin_lock_irq(&calls->lock);
	list_add(&cancel->node, &calls->cancels);
	spin_unlock_irq(&calls->lock);
	for (count = 0; take_next(group, cancel, &run); count++) {
		/* A module that is going has already freed what its callbacks use. */
		if (!cancel->module)
			run.callback.done(run.callback.ctx, -EINTR, 0);
		end_run(calls, &run);
		cond_resched();
	}
	if (count)
		paxos_engine_wake(group);
	spin_lock_irq(&calls->lock);
	wait_event_lock_irq(calls->returned, !any_runs(calls, cancel), calls->lock);
	list_del(&cancel->node);
	spin_unlock_irq(&calls->lock);
	return count;
}

/* Cancel the requests of @module without calling it.  Return their number. */
unsigned int paxos_calls_drop(struct paxos_group *group, const struct module *module)
{
	struct cancel cancel = { .module = module };

	return cancel_and_wait(group, &cancel);
}

/* Is the current task in a paxos_done_fn of any group? */
bool paxos_in_done_fn(void)
{
	struct paxos_group *group = NULL;
	const struct run *run;
	bool found = false;

	while ((group = paxos_group_next(group))) {
		spin_lock_irq(&group->calls.lock);
		list_for_each_entry(run, &group->calls.running, node)
			found |= run->task == current;
		spin_unlock_irq(&group->calls.lock);
	}
	return found;
}

/* Return -EDEADLK if the caller cannot sleep.  Only a debug kernel can detect a held spinlock. */
int paxos_check_sleep(void)
{
	if (unlikely(in_interrupt() || irqs_disabled())) {
		pr_err_ratelimited("%ps may sleep, but was called in atomic context\n",
				   __builtin_return_address(0));
		return -EDEADLK;
	}
	might_sleep();
	return 0;
}

/* Make the selected requests time out now, and leave their callbacks to the engine. */
static void expire(struct paxos_group *group, const struct cancel *cancel)
{
	struct paxos_call *call;

	spin_lock_irq(&group->calls.lock);
	list_for_each_entry(call, &group->calls.waiting, node)
		if (selects(cancel, &call->callback) && !call->request.abandoned)
			paxos_queue_abandon(&group->queue, &call->request);
	spin_unlock_irq(&group->calls.lock);
	paxos_engine_wake(group);
}

/**
 * paxos_cancel - cancel asynchronous proposals and barriers, and wait for their callbacks
 * @group: the group, which may have been deleted; or NULL
 * @done: selects the requests with this callback
 * @ctx: selects only those with this argument; NULL selects all
 *
 * Each selected request that is still unanswered gets its callback with -EINTR, which means that
 * the outcome is unknown: the value may still be chosen.  These callbacks run in the calling task,
 * possibly while the group's thread runs another.  Until this returns, new requests that it would
 * select fail with -ENODEV, so a callback that proposes again cannot prolong it.
 *
 * On return, no selected callback is running or will run again, unless the caller submits more.
 * Stop the timers and learners that submit first.  This waits for no peer and no disk.
 *
 * From a paxos_done_fn, this only makes the selected requests time out now.  Their callbacks run
 * later, with the usual results.
 *
 * Context: process; sleeps.  The caller must hold no lock that @done takes.
 */
void paxos_cancel(struct paxos_group *group, paxos_done_fn done, void *ctx)
{
	struct cancel cancel = { .done = done, .ctx = ctx };

	might_sleep();
	/* A callback may put the caller's reference, and a removed leftover has lost its own. */
	if (!paxos_group_try_hold(group))
		return;
	/* In a callback, calling others could recurse deeply, and waiting could deadlock. */
	if (paxos_in_done_fn())
		expire(group, &cancel);
	else
		cancel_and_wait(group, &cancel);
	paxos_group_drop(group);
}
