// SPDX-License-Identifier: GPL-2.0
/*
 * Start of a group: from an open device to a replica that the engine may run.
 *
 * A work item, so that group add does not wait for it, and callers' timeouts,
 * which are the engine's, go on meanwhile.  Until begin_running() the replica,
 * the batch and the effects are this item's alone.  A start that fails leaves
 * the group as it is, with the reason in its status, until it is deleted.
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

/* The replica will never run: say why. */
static void fail_start(struct paxos_group *group, enum paxos_reason code, const char *why, int err)
{
	u8 state = code == PAXOS_REASON_STATE_LOST ? PAXOS_STATE_FORGOTTEN : PAXOS_STATE_SUSPENDED;
	struct paxos_published *published = &group->published;

	spin_lock(&published->lock);
	published->stopped_state = state;
	published->reason_code = code;
	if (state == PAXOS_STATE_FORGOTTEN)
		scnprintf(published->reason, sizeof(published->reason), "%s: replace the node",
			  why);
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
	/* The incarnation is durable before the replica starts: paxos_journal_begin(). */
	paxos_restore_settings(paxos_journal_super(group->journal), settings);
	paxos_keys_begin(group->keys, settings->node, group->nonce);
}

/* False without memory. */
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

/* Replay is done: from here on the replica is the engine's. */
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
	/* Rule 7: what a node that has forgotten still knows can be learned from it, here. */
	err = paxos_journal_replay(group->journal, group->replica, group->fx, group->log,
				   &group->progress, &group->stop, &why);
	paxos_effects_reset(group->fx);
	if (err == -EINTR)
		goto out;
	/* Rule 7: until replay has found no damage, nothing else was written. */
	if (!err) {
		err = paxos_journal_begin(group->journal, group->nonce);
		why = "cannot write the superblocks";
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
