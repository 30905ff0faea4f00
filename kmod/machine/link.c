// SPDX-License-Identifier: GPL-2.0
/*
 * The engine's duties for a state machine: it keeps the machine's view of the group, wakes the
 * machine, proposes its update if it was idle, and tells retain.c how far the checkpoints let it
 * trim.  The machine has no timer.
 */
#include "../disk/journal.h"
#include "../disk/log.h"
#include "../group.h"
#include "driver.h"

/* Under load, the updates of other hosts are collected for this long, to save context switches. */
#define COLLECT_US	1000u

void paxos_link_wake(struct paxos_machine_link *link)
{
	spin_lock(&link->lock);
	if (link->machine)
		paxos_driver_wake(link->machine);
	spin_unlock(&link->lock);
}

/* Make the engine call paxos_link_propose().  The caller holds the machine's spinlock. */
void paxos_link_submitted(struct paxos_group *group)
{
	WRITE_ONCE(group->link.submitted, true);
	paxos_engine_wake(group);
}

/* Called by the engine if @submitted is set. */
void paxos_link_propose(struct paxos_group *group)
{
	struct paxos_machine_link *link = &group->link;
	struct paxos_machine *machine;

	WRITE_ONCE(link->submitted, false);
	spin_lock(&link->lock);
	machine = link->machine;
	if (machine)
		kref_get(&machine->refs);
	spin_unlock(&link->lock);
	if (!machine)
		return;
	paxos_driver_propose(machine, group);
	paxos_driver_put(machine);
}

/*
 * A user's trim discards nothing itself.  While it is queued, the machines write a checkpoint that
 * covers its slot, and the nodes trim to that.
 */
bool paxos_link_handles(const struct paxos_group *group, const struct paxos_request *request)
{
	return group->kernel == PAXOS_KERNEL_MACHINE && request->kind == PAXOS_KIND_TRIM &&
	       request != &group->retain.request;
}

static u64 requested_trim(const struct paxos_group *group)
{
	const struct paxos_request *request;
	u64 through = 0;

	list_for_each_entry(request, &group->queue.commands, list)
		if (paxos_link_handles(group, request))
			through = max(through, request->through);
	return through;
}

static void update_view(struct paxos_group *group)
{
	struct paxos_machine_link *link = &group->link;
	struct sm_view *view = &link->view;
	struct paxos_usage usage;

	paxos_journal_usage(group->journal, &usage);
	spin_lock(&link->lock);
	sm_view_init(view, &group->published.view, group->mode == PAXOS_MODE_BASIC);
	sm_view_journals(view, &usage, paxos_log_first(group->log) - 1, &group->reports.exchange,
			 group->kernel != PAXOS_KERNEL_MACHINE);
	view->serves &= group->phase == PAXOS_PHASE_RUNNING;
	view->trim_due = group->published.trim_due;
	view->election_ms = group->election_ms;
	view->requested = requested_trim(group);
	view->member[0].node = group->node;
	WRITE_ONCE(link->views, link->views + 1);
	spin_unlock(&link->lock);
}

/*
 * Called at the end of a run, after the time of the next one was set.  Without a machine, only a
 * run that has taken a new view calls this.
 */
void paxos_link_poll(struct paxos_group *group)
{
	u64 delivered = paxos_log_delivered(group->log);
	struct paxos_machine_link *link = &group->link;
	u64 collected_us = link->woken_us + COLLECT_US;
	bool answered = false;

	if (group->phase == PAXOS_PHASE_STARTING)
		return;
	if (group->viewed) {
		update_view(group);
	} else if (delivered == link->announced) {
		return;
	} else if (!READ_ONCE(link->eager)) {
		answered = paxos_driver_is_answered(group);
		if (!answered && group->now_us < collected_us) {
			group->engine.wake_us = min(group->engine.wake_us, collected_us);
			return;
		}
	}
	WRITE_ONCE(link->announced, delivered);
	link->woken_us = group->now_us;
	if (!answered)
		paxos_link_wake(link);
}

/*
 * Until some host has a machine's claim, this may be a raw log that was started with the wrong
 * setting.  A peer's trim point is then not a checkpoint, and only an empty node may skip to it.
 */
static bool may_follow_peers(const struct paxos_group *group, const struct paxos_trimming_input *in)
{
	return group->kernel != PAXOS_KERNEL_MACHINE || in->saved.own ||
	       group->reports.applications || group->published.view.blank;
}

/* Add to @in how far the log's checkpoints let this node trim and skip. */
void paxos_link_trim_points(struct paxos_group *group, struct paxos_trimming_input *in)
{
	struct paxos_machine_link *link = &group->link;
	bool works = READ_ONCE(link->works);
	u64 trim = READ_ONCE(link->trim);

	if (may_follow_peers(group, in)) {
		sm_trim_points(in, &link->awaited, &link->view, works, trim);
	} else {
		in->machine_trim = works ? trim : 0;
		in->machine_skip = 0;
	}
}
