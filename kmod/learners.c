// SPDX-License-Identifier: GPL-2.0
/*
 * Kernel learners, declared in include/linux/paxos.h.
 *
 * Each learner is a work item on "paxos_callbacks" or "paxos_storage", which the engine queues
 * when slots are delivered or its need for a snapshot changes.  It reads the log from its own
 * position, and passes one slot at a time to its callbacks with no lock held.  The group keeps only
 * the list of its learners.
 *
 * A learner holds group->readers only during each read.  The teardown of a group therefore waits
 * for reads but not for callbacks, and the learner's next read fails with -ESHUTDOWN.
 *
 * A learner's @group is set from a successful start until it is stopped.  It leaves the list when
 * it has ended, so that a caller who then frees it without stopping it only leaks the group.
 */
#define pr_fmt(fmt) "paxos: " fmt

#include <linux/sched.h>

#include "../include/linux/paxos.h"
#include "disk/log.h"
#include "engine/priority.h"
#include "group.h"
#include "learners.h"
#include "unload.h"

#define SLOTS_PER_RUN	64u		/* maximum slots in one run of the work item */
#define RETRY_DELAY	(HZ / 20)	/* delay before a slot is retried after -EAGAIN */
#define CALLBACK_WAIT	(HZ / 10)	/* for a callback that may be waiting for this task */

/* Keeps paxos_learn_resume() from queuing a learner that is not started, or was cancelled. */
static DEFINE_RAW_SPINLOCK(resume_lock);

static void learn_work(struct work_struct *work);

void paxos_learners_init(struct paxos_learners *learners)
{
	spin_lock_init(&learners->lock);
	INIT_LIST_HEAD(&learners->list);
}

static void wake_learner(struct paxos_learner *learner)
{
	mod_delayed_work(learner->queue, &learner->work, 0);
}

/* Run all learners, because there may be news for them.  Process context. */
void paxos_learners_wake(struct paxos_group *group)
{
	struct paxos_learners *learners = &group->learners;
	struct paxos_learner *learner;

	spin_lock(&learners->lock);
	list_for_each_entry(learner, &learners->list, node)
		wake_learner(learner);
	spin_unlock(&learners->lock);
}

/* The group is being deleted.  Refuse new learners, and wake the others so that they stop. */
void paxos_learners_close(struct paxos_group *group)
{
	spin_lock(&group->learners.lock);
	group->learners.closed = true;
	spin_unlock(&group->learners.lock);
	paxos_learners_wake(group);
}

/*
 * Read @slot into @chosen.  Return 0, PAXOS_NOT_YET if the slot is not delivered yet, or -errno.
 * After -ESTALE the slot is trimmed, and *@first is the oldest retained slot.
 */
int paxos_learners_read(struct paxos_group *group, u64 slot, struct paxos_chosen *chosen,
			u64 *first)
{
	int err;

	down_read(&group->readers);
	if (group->gone) {
		err = -ESHUTDOWN;
		goto unlock;
	}
	err = PAXOS_NOT_YET;
	*first = paxos_log_first(group->log);
	if (READ_ONCE(group->published.phase) == PAXOS_PHASE_STARTING ||
	    (slot > paxos_log_delivered(group->log) && slot >= *first))
		goto unlock;
	err = paxos_log_learn(group->log, &group->pins, slot, chosen);
	*first = paxos_log_first(group->log);
	if (err == -ENOENT)
		err = -ESTALE;
	/* Retry later: the value is being repaired from peers (rule 9), or memory is short. */
	if (err == -EBADMSG || err == -EUCLEAN || err == -ENOMEM)
		err = -EAGAIN;
unlock:
	up_read(&group->readers);
	return err;
}

static int deliver_slot(struct paxos_learner *learner, const struct paxos_chosen *chosen)
{
	const struct paxos_entry *entry = &chosen->entry;
	struct paxos_learned learned = {
		.slot = chosen->slot,
		.ballot = chosen->ballot,
		.origin = entry->id.origin,
		.type = chosen->type,
	};

	if (chosen->type == PAXOS_ENTRY_VALUE) {
		learned.value = entry->value.data;
		learned.length = entry->value.length;
	}
	return learner->ops->value(learner->ctx, &learned);
}

/* A callback's positive result would deliver the same slot forever. */
static int as_errno(int result)
{
	return result > 0 ? -EINVAL : result;
}

/* The slot that a snapshot must reach, if @learner has a callback for that; or 0. */
static u64 snapshot_needed(struct paxos_learner *learner)
{
	struct paxos_published *published = &learner->group->published;
	u64 slot;

	if (!learner->ops->snapshot_needed)
		return 0;
	spin_lock(&published->lock);
	slot = published->phase == PAXOS_PHASE_RUNNING ? published->view.snapshot : 0;
	spin_unlock(&published->lock);
	return slot;
}

/* Pass a result of snapshot_needed() to @learner, unless it has that already.  0 or -errno. */
static int report_snapshot(struct paxos_learner *learner, u64 slot)
{
	int err = 0;

	if (slot && slot != learner->snapshot)
		err = as_errno(learner->ops->snapshot_needed(learner->ctx, slot));
	if (!err)
		learner->snapshot = slot;
	return err;
}

/* Process the next slot.  Return 1 if there may be more, 0 if there is none, or -errno. */
static int learn_one(struct paxos_learner *learner)
{
	/* Read this first, so that the slots that were delivered before it are not overtaken. */
	u64 snapshot = snapshot_needed(learner);
	struct paxos_chosen chosen;
	u64 first;
	int err;

	err = paxos_learners_read(learner->group, learner->next, &chosen, &first);
	if (err == PAXOS_NOT_YET)
		return report_snapshot(learner, snapshot);
	/* Only a snapshot can replace a corrupt slot that the peers have trimmed. */
	if (err == -EAGAIN)
		return report_snapshot(learner, snapshot) ?: err;
	if (err == -ESTALE) {
		if (learner->ops->trimmed)
			err = learner->ops->trimmed(learner->ctx, first);
		if (err)
			return as_errno(err);
		learner->next = first;
		return 1;
	}
	if (err)
		return err;
	err = deliver_slot(learner, &chosen);
	paxos_buf_put(chosen.entry.value.buf);
	if (err)
		return as_errno(err);
	learner->next++;
	return 1;
}

static void unlist(struct paxos_learner *learner)
{
	spin_lock(&learner->group->learners.lock);
	list_del_init(&learner->node);
	spin_unlock(&learner->group->learners.lock);
}

/* Return false if @learner had ended already. */
static bool mark_ended(struct paxos_learner *learner)
{
	bool was_running;

	raw_spin_lock_irq(&resume_lock);
	was_running = !learner->ended;
	WRITE_ONCE(learner->ended, true);
	raw_spin_unlock_irq(&resume_lock);
	return was_running;
}

static void learn_work(struct work_struct *work)
{
	struct paxos_learner *learner = container_of(to_delayed_work(work), struct paxos_learner,
						     work);
	unsigned long memory = current->flags;
	struct paxos_work_priority priority;
	int more = 1;
	u32 i;

	if (READ_ONCE(learner->ended))
		return;
	paxos_priority_begin_work(&priority, learner->group->container.confined);
	if (learner->queue == paxos_storage_workqueue)
		paxos_memory_begin(&learner->group->pins);
	for (i = 0; i < SLOTS_PER_RUN && more > 0 && !READ_ONCE(learner->ended); i++)
		more = learn_one(learner);
	if (more > 0) {
		queue_delayed_work(learner->queue, &learner->work, 0);
	} else if (more == -EAGAIN) {
		/* A callback deferred the slot, or the slot is temporarily unreadable. */
		queue_delayed_work(learner->queue, &learner->work, RETRY_DELAY);
	} else if (more < 0 && mark_ended(learner)) {
		if (learner->ops->stopped)
			learner->ops->stopped(learner->ctx, more);
		else
			pr_warn_ratelimited("group %s: learner %ps has stopped with error %d\n",
					    learner->group->name, learner->ops->value, more);
		unlist(learner);
		/* A slot may have queued the work again, and the module notifier cannot find it. */
		cancel_delayed_work(&learner->work);
	}
	paxos_memory_end(memory);
	paxos_priority_end_work(&priority);
}

static bool belongs_to(const void *object, const struct module *module)
{
	const struct paxos_learner *learner = object;
	const struct paxos_learner_ops *ops = learner->ops;

	return paxos_within(learner, module) || paxos_within(ops, module) ||
	       paxos_within(ops->value, module) || paxos_within(ops->trimmed, module) ||
	       paxos_within(ops->stopped, module) || paxos_within(ops->snapshot_needed, module);
}

/* On return, no callback is running or will run again, and @learner is in no list. */
static void silence(struct paxos_learner *learner)
{
	unlist(learner);
	mark_ended(learner);
	cancel_delayed_work_sync(&learner->work);
}

static struct paxos_learner *first_of(struct paxos_learners *learners, const struct module *module)
{
	struct paxos_learner *learner;

	spin_lock(&learners->lock);
	list_for_each_entry(learner, &learners->list, node)
		if (belongs_to(learner, module))
			goto found;
	learner = NULL;
found:
	spin_unlock(&learners->lock);
	return learner;
}

/* End the callbacks of the learners of @module, and move these learners to @silenced. */
void paxos_learners_silence(struct paxos_group *group, const struct module *module,
			    struct list_head *silenced)
{
	struct paxos_learner *learner;

	while ((learner = first_of(&group->learners, module))) {
		silence(learner);
		list_add(&learner->node, silenced);
	}
}

/* Stop the @silenced learners.  Return their number. */
unsigned int paxos_learners_drop(struct list_head *silenced)
{
	unsigned int count;

	for (count = 0; !list_empty(silenced); count++)
		paxos_learn_stop(list_first_entry(silenced, struct paxos_learner, node));
	return count;
}

static void set_group(struct paxos_learner *learner, struct paxos_group *group)
{
	raw_spin_lock_irq(&resume_lock);
	learner->group = group;
	raw_spin_unlock_irq(&resume_lock);
}

/**
 * paxos_learn_start - follow the log of a group
 * @group: the group; a reference is held until paxos_learn_stop()
 * @from: the first slot to learn; at least 1
 * @learner: has @ops and @ctx set; owned by paxos.ko until paxos_learn_stop()
 *
 * Context: process.
 * Return: 0; -EINVAL: @from is 0, or there is no value(); -ESHUTDOWN: the group was deleted;
 * -ENODEV: the caller's module has failed to load, or has exited; -EBUSY: @learner needs
 * paxos_learn_stop() first, even if it has ended.
 */
int paxos_learn_start(struct paxos_group *group, u64 from, struct paxos_learner *learner)
{
	struct paxos_learners *learners = &group->learners;
	int err = 0;

	/* The private fields of a learner that has never run may be uninitialized. */
	if (learner->work.work.func != learn_work)
		set_group(learner, NULL);
	if (!group || !from || !learner->ops || !learner->ops->value)
		return -EINVAL;
	if (learner->group)
		return -EBUSY;
	learner->queue = READ_ONCE(group->pins.storage) ? paxos_storage_workqueue :
							  paxos_callback_workqueue;
	learner->next = from;
	learner->snapshot = 0;
	learner->ended = false;
	spin_lock(&learners->lock);
	if (learners->closed) {
		err = -ESHUTDOWN;
	} else if (paxos_unloading(belongs_to, learner)) {
		err = -ENODEV;
	} else {
		INIT_DELAYED_WORK(&learner->work, learn_work);
		kref_get(&group->refs);
		set_group(learner, group);
		list_add_tail(&learner->node, &learners->list);
		wake_learner(learner);
	}
	spin_unlock(&learners->lock);
	return err;
}

/**
 * paxos_learn_resume - immediately repeat a learner's callback that returned -EAGAIN
 * @learner: a learner; nothing happens unless it is running
 *
 * Context: any.
 */
void paxos_learn_resume(struct paxos_learner *learner)
{
	unsigned long flags;

	raw_spin_lock_irqsave(&resume_lock, flags);
	if (learner->group && !READ_ONCE(learner->ended))
		wake_learner(learner);
	raw_spin_unlock_irqrestore(&resume_lock, flags);
}

/* The current work item may have freed itself, so only its address is compared. */
static bool in_any_callback(const struct paxos_learner *stopping)
{
	const struct work_struct *work = current_work();
	bool found = work == &stopping->work.work;
	const struct paxos_learner *learner;
	struct paxos_group *group = NULL;

	while (work && (group = paxos_group_next(group))) {
		spin_lock(&group->learners.lock);
		list_for_each_entry(learner, &group->learners.list, node)
			found |= work == &learner->work.work;
		spin_unlock(&group->learners.lock);
	}
	return found || paxos_in_done_fn();
}

/* Return false if a callback of @learner does not return, perhaps because it awaits the caller. */
static bool end_from_callback(struct paxos_learner *learner)
{
	struct work_struct *work = &learner->work.work;
	unsigned long end = jiffies + (current_work() == work ? 0 : CALLBACK_WAIT);

	pr_err_ratelimited("group %s: learner %ps must not be stopped from a callback\n",
			   learner->group->name, learner->ops->value);
	mark_ended(learner);
	while (work_busy(work) & WORK_BUSY_RUNNING) {
		if (time_is_before_eq_jiffies(end))
			return false;
		schedule_timeout_uninterruptible(1);
	}
	return true;
}

/**
 * paxos_learn_stop - stop a learner
 * @learner: a learner, or NULL; this is needed even after its stopped() callback
 *
 * On return, none of the learner's callbacks is running or will run again.  This waits for a read
 * of the journal that the learner has begun, so it hangs while the disk does.
 *
 * Context: process; sleeps.  Not from a callback of any learner, nor from a paxos_done_fn, for
 * which a callback may be waiting.  Such a call is logged, and ends the callbacks, but the learner
 * stays in use until it is stopped again from elsewhere.
 */
void paxos_learn_stop(struct paxos_learner *learner)
{
	struct paxos_group *group = learner ? learner->group : NULL;

	if (!group || (in_any_callback(learner) && !end_from_callback(learner)))
		return;
	silence(learner);
	set_group(learner, NULL);
	/* paxos_learn_start() must not trust the other fields, if this memory is reused. */
	learner->work.work.func = NULL;
	paxos_group_drop(group);
}
