// SPDX-License-Identifier: GPL-2.0
/*
 * Engine: what runs a group.
 *
 * One thread per group calls run() while there is work.  run() takes the engine
 * lock, brings everything that waits (an ended journal write, requests, peers'
 * addresses, datagrams, time) to the core, carries out what the core says, and
 * prepares the next journal write, which leaves when the lock was given back.
 * Everybody else only marks work and wakes the thread: callers, the socket, the
 * end of a write, a timer.  The thread waits neither for a write to complete nor for
 * memory that only a disk could free; if submitting a write blocks, see watchdog.c.
 *
 * An event that the core has no room for is kept and offered again; to make
 * room, the batch is then written even if nobody else waits for it.
 *
 * Callers are answered after the lock was given back.
 *
 * While the host sleeps, or becomes an image on a disk, the thread is frozen: nothing is
 * promised that the image does not know.  Afterwards it first sees whether the disk is
 * still this node's.
 */
#define pr_fmt(fmt) "paxos: " fmt

#include <linux/freezer.h>
#include <linux/kthread.h>
#include <linux/ktime.h>
#include <linux/math64.h>
#include <linux/rcuwait.h>

#include "../compat.h"
#include "../disk/journal.h"
#include "../group.h"
#include "../status/diagnose.h"
#include "../status/publish.h"
#include "dispatch.h"
#include "engine.h"
#include "priority.h"
#include "receive.h"
#include "step.h"

#define BLOCKED_US	1000u	/* when to try again without being woken */
#define FREEZE_WAIT	HZ	/* how long a host that is to sleep waits for a disk */

/*
 * One write at most ends in a run, and what is told to be left allows for that.  It changes
 * with what is used, and with a trim, which makes room for slots, too.
 */
static void update_journal_space(struct paxos_group *group)
{
	u64 trimmed = paxos_journal_trimmed(group->journal);
	u64 used = paxos_journal_used(group->journal);

	if (used == group->engine.room_used && trimmed == group->engine.room_trimmed)
		return;
	group->engine.room_used = used;
	group->engine.room_trimmed = trimmed;
	group->fx->journal_used = div64_u64(used * 1000, paxos_journal_size(group->journal));
	group->fx->journal_filling = paxos_journal_filling(group->journal);
	group->fx->journal_full = paxos_journal_full(group->journal);
	group->fx->journal_low = paxos_journal_low(group->journal);
	group->fx->journal_stale = paxos_journal_stale(group->journal);
}

/* A journal write has ended: tell the core, and let go what waited for it. */
static void report_written(struct paxos_group *group)
{
	struct paxos_event event;
	u64 durable;

	if (paxos_journal_error(group->journal) && !group->failed) {
		pr_err("group %s: %s\n", group->name, paxos_resumed(&group->resume) ?
		       PAXOS_RESUMED_REASON : "suspended because its journal failed");
		group->failed = true;
		paxos_transmit_drop_held(&group->transmit);
		/* Nothing is written again: a full batch must not keep callers from an answer. */
		paxos_batch_drop(group->batch);
	}
	if (group->failed) {
		event = (struct paxos_event) { .type = PAXOS_EVENT_FAILED };
		if (!group->engine.failure_reported)
			group->engine.failure_reported = paxos_step_event(group, &event);
		return;
	}
	durable = paxos_journal_durable(group->journal);
	if (durable > group->durable) {
		group->durable = durable;
		paxos_transmit_durable(group);
	}
	if (group->durable == group->engine.durable_reported)
		return;
	event = (struct paxos_event) { .type = PAXOS_EVENT_WRITTEN, .lsn = group->durable };
	if (paxos_step_event(group, &event))
		group->engine.durable_reported = event.lsn;
}

/* Report to the core which peers have gained or lost an address.  Rare, so kept out of line. */
static noinline void report_peers(struct paxos_group *group)
{
	struct paxos_peer_changes changes = {};
	struct paxos_event event;
	u32 i;

	paxos_peers_collect(group, &changes);
	for (i = 0; i < changes.count; i++) {
		event = (struct paxos_event) {
			.type = changes.peer[i].reachable ?
				PAXOS_EVENT_REACHABLE : PAXOS_EVENT_UNREACHABLE,
			.node = changes.peer[i].node,
		};
		if (!paxos_step_event(group, &event)) {
			/* The next run collects the remaining changes again. */
			WRITE_ONCE(group->peers.changed, true);
			return;
		}
		paxos_peers_reported(group, changes.peer[i].node, changes.peer[i].reachable);
	}
}

/* Ask the core to repair the slots that readers of the log found corrupt (rule 9).  Also rare. */
static noinline void report_lost_slots(struct paxos_group *group)
{
	struct paxos_event event = { .type = PAXOS_EVENT_REPAIR };

	while (paxos_diskwork_take_lost(&group->diskwork, &event.slot)) {
		if (!paxos_step_event(group, &event)) {
			paxos_diskwork_add_lost(&group->diskwork, event.slot);
			return;
		}
	}
}

/* Prepare the next write; true if it makes room. */
static bool prepare_write(struct paxos_group *group)
{
	struct paxos_batch *batch = group->batch;
	bool forced = group->blocked && batch->records;
	u8 log_format = paxos_replica_log_format(group->replica);
	struct paxos_hard_state hard_state;

	if (group->failed || !(batch->urgent || forced) || paxos_journal_busy(group->journal) ||
	    paxos_diskwork_hold(&group->diskwork))
		return false;
	paxos_diskwork_set_format(group, log_format);
	if (!paxos_journal_has_format(group->journal, log_format))
		return false;
	paxos_replica_hard_state(group->replica, &hard_state);
	group->engine.write = paxos_journal_prepare(group->journal, batch, &hard_state);
	/* Without memory for the write, a later run tries again. */
	return group->engine.write && group->blocked;
}

static void step_tick(struct paxos_group *group)
{
	struct paxos_event event = { .type = PAXOS_EVENT_TICK };

	paxos_diagnose_late(group, group->now_us - paxos_replica_next_us(group->replica));
	paxos_step_event(group, &event);
}

static bool run_replica(struct paxos_group *group)
{
	struct paxos_paths *paths = group->transmit.paths;
	bool more;

	update_journal_space(group);
	report_written(group);
	paxos_claims_complete(group);
	if (READ_ONCE(group->peers.changed))
		report_peers(group);
	if (READ_ONCE(group->diskwork.lost_count))
		report_lost_slots(group);
	if (group->failed || paxos_queue_next_us(&group->queue) <= group->now_us)
		paxos_dispatch_due(group);
	paxos_dispatch_take(group);
	more = paxos_receive(group);
	/* Unread ACKs would look like loss, but a flood must not stop the timers either. */
	if (group->now_us - (more ? BLOCKED_US : 0) >= paxos_paths_next_us(paths))
		paxos_paths_expire(paths, group->now_us);
	if (paths->work)
		paxos_transmit_due(group);
	if (group->now_us >= paxos_replica_next_us(group->replica))
		step_tick(group);
	more |= paxos_step_flush(group);
	more |= paxos_serve_send(group, group->engine.delivered_bytes);
	group->engine.delivered_bytes = 0;
	/* Delivering slots makes room for the bulk messages that wait. */
	more |= paths->arrived && group->engine.announce;
	more |= prepare_write(group);
	return more;
}

/* When to run again if nobody wakes the engine. */
static u64 next_run_us(struct paxos_group *group)
{
	u64 next = paxos_queue_next_us(&group->queue);

	if (group->phase != PAXOS_PHASE_RUNNING)
		return next;
	next = min(next, paxos_replica_next_us(group->replica));
	next = min(next, paxos_replica_flush_us(group->replica));
	next = min(next, paxos_paths_next_us(group->transmit.paths));
	next = min(next, group->now_us + (u64)group->heartbeat_ms * USEC_PER_MSEC);
	if (!group->viewed)
		next = min(next, group->published.viewed_us + PAXOS_PUBLISH_MAX_US);
	return group->blocked ? max(next, group->now_us + BLOCKED_US) : next;
}

/* One round of everything; true if there is more to do at once. */
static bool run_once(struct paxos_group *group)
{
	bool write, more = false;

	mutex_lock(&group->lock);
	group->now_us = ktime_to_us(ktime_get());
	group->blocked = false;
	group->engine.write = false;
	paxos_queue_take(&group->queue);
	if (group->phase == PAXOS_PHASE_RUNNING) {
		more = run_replica(group);
	} else {
		more = paxos_receive_drop(group);
		paxos_dispatch_due(group);
		if (group->phase == PAXOS_PHASE_STOPPED)
			paxos_dispatch_refuse(group);
	}
	paxos_publish(group);
	paxos_peers_poll(group);
	paxos_retain_poll(group);
	group->engine.wake_us = next_run_us(group);
	write = group->engine.write;
	mutex_unlock(&group->lock);

	if (write) {
		paxos_watchdog_arm(&group->watchdog);
		paxos_journal_submit(group->journal);
		paxos_watchdog_disarm(&group->watchdog);
	}
	if (!list_empty(&group->queue.done))
		paxos_requests_complete(&group->queue.done);
	if (group->channels.first)
		paxos_channels_deliver(group);
	return more;
}

/*
 * The host is about to sleep: what is on its way to the disk arrives before.  In an image it
 * would go on later, over what somebody else has written who started from the disk meanwhile.
 * A device that sleeps already, as a loop device may, keeps nobody from it.
 */
static void wait_for_writes(struct paxos_group *group)
{
	unsigned long end = jiffies + FREEZE_WAIT;

	while ((paxos_journal_busy(group->journal) || paxos_diskwork_writing(&group->diskwork)) &&
	       time_before(jiffies, end))
		schedule_timeout_idle(1);
}

/*
 * The host slept, or was about to: is the disk still this node's?  The host sleeps during no
 * start, and one that is under way is changing what would be looked at.
 */
static void check_disk(struct paxos_group *group)
{
	bool running;

	mutex_lock(&group->lock);
	running = group->phase == PAXOS_PHASE_RUNNING;
	mutex_unlock(&group->lock);
	if (!running)
		return;
	paxos_watchdog_arm(&group->watchdog);
	paxos_journal_wake(group->journal);
	paxos_watchdog_disarm(&group->watchdog);
}

static enum hrtimer_restart alarm_expired(struct hrtimer *timer)
{
	struct paxos_group *group = container_of(timer, struct paxos_group, engine.alarm);

	WRITE_ONCE(group->engine.alarm_us, U64_MAX);
	paxos_engine_wake(group);
	return HRTIMER_NORESTART;
}

/*
 * There is a run when it is time for one.  An alarm that is set to an earlier time stays, since
 * under load the time moves on with each run: one run too many costs less than that.
 */
static void set_alarm(struct paxos_engine *engine)
{
	if (engine->wake_us >= READ_ONCE(engine->alarm_us))
		return;
	WRITE_ONCE(engine->alarm_us, engine->wake_us);
	hrtimer_start(&engine->alarm, ns_to_ktime(engine->wake_us * NSEC_PER_USEC),
		      HRTIMER_MODE_ABS);
}

int paxos_engine_thread(void *data)
{
	struct paxos_group *group = data;
	unsigned long memory = current->flags;
	struct paxos_priority priority;
	bool slept;

	hrtimer_setup(&group->engine.alarm, alarm_expired, CLOCK_MONOTONIC, HRTIMER_MODE_ABS);
	group->engine.alarm_us = U64_MAX;
	paxos_watchdog_init(&group->watchdog);
	paxos_priority_init(&priority);
	slept = paxos_set_freezable();
	while (!kthread_should_stop()) {
		if (freezing(current)) {
			wait_for_writes(group);
			slept |= try_to_freeze();
		}
		paxos_priority_update(&priority);
		paxos_memory_begin(&group->pins);
		paxos_diskwork_free_idle(group);
		if (slept)
			check_disk(group);
		slept = false;
		clear_bit(0, &group->work);
		/* What is marked from here on is seen, or wakes the engine. */
		smp_mb__after_atomic();
		/* What a disk that is quick has written meanwhile, for one. */
		if (run_once(group) || test_bit(0, &group->work)) {
			cond_resched();
			continue;
		}
		set_alarm(&group->engine);
		rcuwait_wait_event(&group->wait, test_bit(0, &group->work) ||
				   kthread_should_stop() || freezing(current), TASK_INTERRUPTIBLE);
	}
	paxos_watchdog_stop(&group->watchdog);
	hrtimer_cancel(&group->engine.alarm);
	paxos_memory_end(memory);
	return 0;
}
