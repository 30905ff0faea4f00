// SPDX-License-Identifier: GPL-2.0
/*
 * Announcements of delivered slots, at a cost to commits that does not depend on the listeners.
 * This file owns struct paxos_announcer.
 *
 * Any process may join the multicast group "learned", and each multicast visits every listener.
 * Netlink does not reveal their number, so the multicasts are timed.  While they are cheap, the
 * engine sends them at once.  Otherwise a work item sends them, and pauses in between so that it
 * uses little CPU time.  An announcement covers all earlier slots, so listeners miss nothing.
 */
#include <linux/jiffies.h>
#include <linux/ktime.h>
#include <linux/sched.h>
#include <net/net_namespace.h>

#include "../group.h"
#include "family.h"

#define CHEAP_NS	(50 * NSEC_PER_USEC)
#define PAUSE_FACTOR	20u		/* length of a pause, relative to a multicast */
#define PAUSE_MAX	(HZ / 4)

/* Send the multicast, and return an upper bound on its CPU time. */
static u64 send_timed(struct net *net, const char *name, u64 slot)
{
	u64 runtime_ns = READ_ONCE(current->se.sum_exec_runtime);
	unsigned long switches = READ_ONCE(current->nivcsw);
	u64 ns = ktime_get_ns();

	paxos_nl_announce(net, name, slot);
	ns = ktime_get_ns() - ns;
	/* Do not count the time of a listener that preempted this task. */
	if (READ_ONCE(current->nivcsw) != switches)
		ns = min(ns, READ_ONCE(current->se.sum_exec_runtime) - runtime_ns);
	return ns;
}

static void note_sent(struct paxos_announcer *announcer, u64 took_ns)
{
	announcer->took_ns[1] = announcer->took_ns[0];
	announcer->took_ns[0] = took_ns;
	announcer->sent = jiffies;
}

/* A single slow multicast may be due to an interrupt or to the hypervisor. */
static u64 cost_ns(const struct paxos_announcer *announcer)
{
	return min(announcer->took_ns[0], announcer->took_ns[1]);
}

static void defer(struct paxos_announcer *announcer)
{
	unsigned long pause = min_t(u64, PAUSE_FACTOR * cost_ns(announcer) / TICK_NSEC, PAUSE_MAX);
	unsigned long age = jiffies - announcer->sent;

	announcer->deferred = true;
	queue_delayed_work(paxos_workqueue, &announcer->work, age < pause ? pause - age : 0);
}

static void announce_work(struct work_struct *work)
{
	struct paxos_group *group = container_of(work, struct paxos_group, announcer.work.work);
	struct paxos_announcer *announcer = &group->announcer;
	u64 slot, took_ns = 0;
	struct net *net;

	mutex_lock(&group->lock);
	net = group->net ? maybe_get_net(group->net) : NULL;
	slot = announcer->slot;
	announcer->slot = 0;
	mutex_unlock(&group->lock);
	if (net) {
		took_ns = send_timed(net, group->name, slot);
		put_net(net);
	}
	mutex_lock(&group->lock);
	note_sent(announcer, took_ns);
	announcer->deferred = false;
	if (announcer->slot)
		defer(announcer);
	mutex_unlock(&group->lock);
}

void paxos_announcer_init(struct paxos_announcer *announcer)
{
	INIT_DELAYED_WORK(&announcer->work, announce_work);
}

/* The engine thread must have stopped, and the engine lock must not be held. */
void paxos_announcer_stop(struct paxos_announcer *announcer)
{
	cancel_delayed_work_sync(&announcer->work);
}

/* Announce that the slots through @slot were delivered.  Needs the engine lock and group->net. */
void paxos_announce(struct paxos_group *group, u64 slot)
{
	struct paxos_announcer *announcer = &group->announcer;

	if (!genl_has_listeners(&paxos_family, group->net, PAXOS_MULTICAST_LEARNED))
		return;
	if (!announcer->deferred && cost_ns(announcer) <= CHEAP_NS) {
		note_sent(announcer, send_timed(group->net, group->name, slot));
		return;
	}
	announcer->slot = slot;
	if (!announcer->deferred)
		defer(announcer);
}
