// SPDX-License-Identifier: GPL-2.0
/*
 * Publish: updates the status snapshot (struct paxos_published) at the end of each run of the
 * engine, and then notifies event listeners and learners.
 *
 * Building the whole view is too expensive for every commit.  A run that has only advanced the
 * log therefore updates just the log positions, unless the view is too old.
 *
 * Called by the engine thread, under the engine lock.
 */
#include "../disk/journal.h"
#include "../group.h"
#include "diagnose.h"
#include "events.h"
#include "publish.h"

#define VIEW_US		5000u	/* a run rebuilds a view that is at least this old */
#define LIGHT_VIEW_US	40000u	/* the same, if 1 to LIGHT_SLOTS slots were delivered since */
#define LIGHT_SLOTS	16u

/* Update the node's state, and the time at which it last changed. */
static void publish_state(struct paxos_group *group, struct paxos_published *published)
{
	u8 state = published->stopped_state;

	if (group->phase == PAXOS_PHASE_STARTING)
		state = PAXOS_STATE_STARTING;
	else if (group->phase == PAXOS_PHASE_RUNNING)
		state = published->view.state;
	if (state == published->state)
		return;
	published->state = state;
	published->since_us = group->now_us;
}

/* Try to update only the log positions.  Returns false if the whole view has to be rebuilt. */
static bool advance_view(struct paxos_group *group, struct paxos_published *published)
{
	u64 slots = published->view.delivered - published->viewed_slot;
	u64 age_max_us = VIEW_US;

	/* Under a light load, a run that delays no commit will follow soon. */
	if (group->engine.committing && slots <= LIGHT_SLOTS)
		age_max_us = PAXOS_PUBLISH_MAX_US;
	else if ((slots || group->engine.announce) && slots <= LIGHT_SLOTS)
		age_max_us = LIGHT_VIEW_US;
	return group->phase == PAXOS_PHASE_RUNNING && published->phase == group->phase &&
	       !published->outdated && group->now_us - published->viewed_us < age_max_us &&
	       published->room == paxos_diagnose_room(group) &&
	       paxos_replica_view_advance(group->replica, &published->view);
}

static void publish_all(struct paxos_group *group, struct paxos_published *published)
{
	WRITE_ONCE(published->phase, group->phase);
	if (group->phase == PAXOS_PHASE_RUNNING) {
		paxos_replica_view(group->replica, &published->view);
		published->stalled_ms = paxos_progress_update(group, &published->view);
		paxos_retain_look(group);
		paxos_diagnose_view(group, &published->view);
		published->room = paxos_diagnose_room(group);
		published->filling = paxos_trimming_filling(&group->retain.rules);
		published->disk_idle = paxos_diagnose_disk_idle(group);
		published->overwritten = group->disktest.error == -EMEDIUMTYPE;
		published->trim_due = paxos_journal_uses(group->journal, 4);
		published->single_copy = paxos_trimming_single_copy(&group->retain.rules.in);
		published->copied = paxos_trimming_copied(&group->retain.rules.in);
		published->lacks_space = group->retain.rules.lacks_space;
		published->retained = group->retain.rules.in.values;
	}
	publish_state(group, published);
	published->strays = group->strays;
	published->keys = group->keys->view;
	published->outdated = false;
	published->viewed_us = group->now_us;
	published->viewed_slot = published->view.delivered;
}

void paxos_publish(struct paxos_group *group)
{
	struct paxos_published *published = &group->published;
	bool wake_learners = group->engine.announce;

	spin_lock(&published->lock);
	/* When the phase changes, the replayed slots become readable. */
	wake_learners |= published->phase != group->phase;
	group->viewed = !advance_view(group, published);
	if (group->viewed) {
		u64 snapshot = published->view.snapshot;

		publish_all(group, published);
		wake_learners |= published->view.snapshot != snapshot;
	}
	published->published_us = group->now_us;
	spin_unlock(&published->lock);
	if (group->viewed)
		paxos_events_poll(group);
	if (wake_learners)
		paxos_learners_wake(group);
	/* Anyone may subscribe, and could thereby slow down the owner of an exclusive group. */
	if (group->engine.announce && group->net && !group->exclusive)
		paxos_announce(group, group->engine.announce);
	group->engine.announce = 0;
}
