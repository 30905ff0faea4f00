// SPDX-License-Identifier: GPL-2.0
/*
 * Starting a group: replays the journal into the replica, begins a new incarnation, and hands the
 * replica to the engine thread.
 *
 * This runs in group->start_work, so that "group add" does not wait for it and the engine thread
 * can time out requests meanwhile.  Until begin_running(), only that work item uses the replica,
 * the batch and the effects.  If the start fails, the group remains until it is deleted, and its
 * status shows the reason.
 */
#define pr_fmt(fmt) "paxos: " fmt

#include <linux/ktime.h>
#include <linux/printk.h>
#include <linux/random.h>
#include <linux/sched/mm.h>
#include <linux/slab.h>

#include "../disk/journal.h"
#include "../group.h"
#include "engine.h"

/* Stop the group without running its replica, and publish and log the reason. */
static void fail_start(struct paxos_group *group, enum paxos_reason code, const char *why, int err)
{
	u8 state = code == PAXOS_REASON_STATE_LOST ? PAXOS_STATE_FORGOTTEN : PAXOS_STATE_SUSPENDED;
	struct paxos_published *published = &group->published;

	spin_lock(&published->lock);
	published->stopped_state = state;
	published->reason_code = code;
	if (state == PAXOS_STATE_FORGOTTEN)
		scnprintf(published->reason, sizeof(published->reason),
			  "%s: replace the node, or salvage if no quorum remains", why);
	else if (err)
		scnprintf(published->reason, sizeof(published->reason), "%s: error %d", why, -err);
	else
		strscpy(published->reason, why, sizeof(published->reason));
	spin_unlock(&published->lock);
	pr_err("group %s: %s\n", group->name, published->reason);
	mutex_lock(&group->lock);
	group->phase = PAXOS_PHASE_STOPPED;
	mutex_unlock(&group->lock);
	paxos_engine_wake(group);
}

static void init_settings(struct paxos_group *group, struct paxos_settings *settings)
{
	do
		group->nonce = get_random_u64();
	while (!group->nonce);
	*settings = (struct paxos_settings) {
		.mode = group->mode,
		.learn = group->learn,
		.nonce = group->nonce,
		.seed = get_random_u64(),
		.heartbeat_ms = group->heartbeat_ms,
		.election_ms = group->election_ms,
		.priority = READ_ONCE(group->leadership.priority),
	};
	/* paxos_journal_begin() makes the incarnation durable before the replica starts. */
	paxos_restore_settings(paxos_journal_super(group->journal), settings);
	paxos_keys_set_session(group->keys, settings->node, group->nonce);
}

/* Returns false if there is no memory. */
static bool init_replica(struct paxos_group *group)
{
	struct paxos_settings *settings = kmalloc(sizeof(*settings), GFP_KERNEL);

	if (!settings)
		return false;
	init_settings(group, settings);
	paxos_replica_init(group->replica, settings);
	kfree(settings);
	return true;
}

/* Hand the replica to the engine thread.  Returns false if the replayed state is inconsistent. */
static bool begin_running(struct paxos_group *group)
{
	bool started;

	mutex_lock(&group->lock);
	group->durable = paxos_journal_durable(group->journal);
	group->engine.durable_reported = group->durable;
	group->now_us = ktime_to_us(ktime_get());
	started = paxos_replica_start(group->replica, group->now_us);
	if (started)
		group->phase = PAXOS_PHASE_RUNNING;
	mutex_unlock(&group->lock);
	return started;
}

void paxos_engine_start(struct paxos_group *group)
{
	unsigned int noio = memalloc_noio_save();
	const char *why = NULL;
	int err;

	if (!init_replica(group)) {
		fail_start(group, PAXOS_REASON_START_FAILED,
			   "out of memory; restart the group", -ENOMEM);
		goto out;
	}
	err = paxos_backing_start(&group->backing, group->journal, group->container.confined);
	if (err) {
		fail_start(group, PAXOS_REASON_START_FAILED, "cannot read or flush the file", err);
		goto out;
	}
	paxos_journal_set_election(group->journal, group->election_ms);
	/* Rule 7: if replay finds that state was lost, the intact slots stay readable here. */
	err = paxos_journal_replay(group->journal, group->replica, group->fx, group->log,
				   &group->progress, &group->stop, &why);
	paxos_effects_reset(group->fx);
	if (err == -EINTR)
		goto out;
	/* Rule 7: begin the new incarnation only if replay found no damage. */
	if (!err) {
		err = paxos_journal_begin(group->journal, group->nonce);
		why = "cannot write the superblocks";
	}
	if (!err) {
		err = paxos_backing_confirm(&group->backing, group->journal);
		why = "the loop device does not show what was written to the backing file";
	}
	if (paxos_resumed(&group->resume))
		fail_start(group, PAXOS_REASON_VM_RESTORED, PAXOS_RESUMED_REASON, 0);
	else if (err == -EUCLEAN)
		fail_start(group, PAXOS_REASON_STATE_LOST, why ?: "the journal is corrupt", 0);
	else if (err == -EPROTONOSUPPORT)
		fail_start(group, PAXOS_REASON_START_FAILED, why, 0);
	else if (err)
		fail_start(group, PAXOS_REASON_START_FAILED, why ?: "cannot read the journal", err);
	else if (!begin_running(group))
		fail_start(group, PAXOS_REASON_START_FAILED, "the journal is inconsistent", 0);
	paxos_engine_wake(group);
out:
	memalloc_noio_restore(noio);
}
