// SPDX-License-Identifier: GPL-2.0
/*
 * Handover: gives core/leader/succession.c this node's priority and write latency, and lets a
 * leader hand over before its group is deleted or its host shuts down.  This file owns struct
 * paxos_leadership.
 *
 * The engine thread does the handover.  Only the work item that ends a group and the reboot
 * notifier wait for it, for at most STOP_WAIT.
 */
#define pr_fmt(fmt) "paxos: " fmt

#include <linux/jiffies.h>
#include <linux/ktime.h>
#include <linux/reboot.h>
#include <linux/rtnetlink.h>
#include <net/net_namespace.h>

#include "../group.h"

#define STOP_WAIT	(2 * HZ)

void paxos_handover_init(struct paxos_leadership *leadership, u8 priority, bool never)
{
	leadership->priority = priority;
	leadership->never = never;
	init_completion(&leadership->may_stop);
}

void paxos_handover_set_priority(struct paxos_group *group, u8 priority)
{
	mutex_lock(&group->lock);
	WRITE_ONCE(group->leadership.priority, priority);
	mutex_unlock(&group->lock);
	paxos_engine_wake(group);
}

void paxos_handover_set_never(struct paxos_group *group, bool never)
{
	mutex_lock(&group->lock);
	WRITE_ONCE(group->leadership.never, never);
	mutex_unlock(&group->lock);
	paxos_engine_wake(group);
}

static void report_writes(struct paxos_group *group)
{
	struct paxos_leadership *l = &group->leadership;
	u64 writes = READ_ONCE(group->stats.now.count[PAXOS_STATS_A_WRITES]);
	u64 bytes = READ_ONCE(group->stats.now.count[PAXOS_STATS_A_WRITTEN_BYTES]);
	u64 write_us = READ_ONCE(group->stats.now.write.sum_us);

	paxos_replica_wrote(group->replica, writes - l->writes, bytes - l->bytes,
			    write_us - l->write_us);
	l->writes = writes;
	l->bytes = bytes;
	l->write_us = write_us;
}

static void log_handover(struct paxos_group *group, const struct paxos_handover *handover)
{
	static const char * const because[] = {
		[PAXOS_CAUSE_STOP] = "this node is stopping",
		[PAXOS_CAUSE_FULL] = "this node's journal is full",
		[PAXOS_CAUSE_SLOW] = "this node's disk is much slower than the others",
		[PAXOS_CAUSE_PRIORITY] = "that node has a higher priority",
		[PAXOS_CAUSE_LINKS] = "this node's links are much worse than the others",
		[PAXOS_CAUSE_NEVER] = "this node has leader = never",
		[PAXOS_CAUSE_STALLED] = "this node cannot get its proposals chosen",
		[PAXOS_CAUSE_REMOVED] = "this node is no longer a voter",
	};

	if (handover->number == group->leadership.logged)
		return;
	group->leadership.logged = handover->number;
	pr_info_ratelimited("group %s: handing leadership to node %u because %s\n", group->name,
			    handover->to, because[handover->cause]);
}

/* Called by the engine of a running group, each time that it has published a whole view. */
void paxos_handover_poll(struct paxos_group *group)
{
	const struct paxos_view *view = &group->published.view;

	lockdep_assert_held(&group->lock);
	paxos_replica_set_priority(group->replica, group->leadership.priority);
	paxos_replica_set_never_leads(group->replica, group->leadership.never);
	report_writes(group);
	log_handover(group, &view->handover);
	if (view->may_stop)
		complete_all(&group->leadership.may_stop);
}

/*
 * Tell the core that this node is about to stop.  Returns true if the caller should wait for
 * may_stop.  It should not if the engine has not run for an election timeout, for example because
 * it is frozen or blocked by its disk: the peers no longer follow such a node.
 */
static bool prepare_stop(struct paxos_group *group)
{
	u64 now_us, silent_us = (u64)group->election_ms * USEC_PER_MSEC;
	bool running;

	mutex_lock(&group->lock);
	now_us = ktime_to_us(ktime_get());
	running = group->phase == PAXOS_PHASE_RUNNING && group->net;
	if (running) {
		paxos_replica_prepare_stop(group->replica, now_us);
		paxos_engine_wake(group);
	}
	running &= now_us - group->published.published_us < silent_us;
	mutex_unlock(&group->lock);
	return running;
}

/* Context: may sleep for STOP_WAIT, so never a netlink handler. */
void paxos_handover_before_stop(struct paxos_group *group)
{
	if (prepare_stop(group))
		wait_for_completion_timeout(&group->leadership.may_stop, STOP_WAIT);
}

/* Adds each group of @net that is worth waiting for to @stopping, with a reference. */
static void prepare_groups(struct net *net, struct list_head *stopping)
{
	struct paxos_net *pn = paxos_net(net);
	struct paxos_group *group;

	mutex_lock(&pn->lock);
	list_for_each_entry(group, &pn->groups, list) {
		if (!group->ready || !prepare_stop(group))
			continue;
		kref_get(&group->refs);
		list_add_tail(&group->leadership.shutdown, stopping);
	}
	mutex_unlock(&pn->lock);
}

/* Runs before the devices are shut down.  All groups hand over at once, and share one deadline. */
static int on_shutdown(struct notifier_block *block, unsigned long action, void *data)
{
	struct paxos_group *group, *next;
	unsigned long left = STOP_WAIT;
	LIST_HEAD(stopping);
	struct net *net;

	down_read(&net_rwsem);
	for_each_net(net)
		prepare_groups(net, &stopping);
	up_read(&net_rwsem);
	list_for_each_entry_safe(group, next, &stopping, leadership.shutdown) {
		left = wait_for_completion_timeout(&group->leadership.may_stop, left);
		paxos_group_drop(group);
	}
	return NOTIFY_DONE;
}

/* Early, because other notifiers stop block and network devices. */
static struct notifier_block shutdown_notifier = {
	.notifier_call = on_shutdown,
	.priority = 128,
};

int paxos_handover_register(void)
{
	return register_reboot_notifier(&shutdown_notifier);
}

void paxos_handover_unregister(void)
{
	unregister_reboot_notifier(&shutdown_notifier);
}
