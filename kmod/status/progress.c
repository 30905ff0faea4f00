// SPDX-License-Identifier: GPL-2.0
/*
 * Progress: measures for how long this node has had work without progress, whatever the cause.  A
 * program can thus judge the node from a single status (userspace/lib/health.c).
 *
 * The log must advance while anything waits for it.  That is not enough, because it also advances
 * on a node whose own requests are lost, so failed proposals and barriers are measured too.
 *
 * Runs in the engine thread, under the engine lock.
 */
#include <linux/math64.h>

#include "../group.h"

/* Clients avoid a node that has failed them, so no request may come to show its recovery. */
#define FORGET_ELECTIONS	10u
/* If requests still fail after this many new leaders, another one is no reason to expect better. */
#define LEADERS_MAX		2u
/* Entries that keep arriving may be mere repetitions, so they count as progress only this long. */
#define RECEIVING_ELECTIONS	6u

static bool refuses_values(const struct paxos_group *group, const struct paxos_view *view)
{
	return view->reason_code == PAXOS_REASON_GROUP_FULL || group->fx->journal_low;
}

/* A node that cannot hear the leader works through a relay. */
static bool awaits_leader(const struct paxos_group *group, const struct paxos_view *view)
{
	return !view->leader && group->mode != PAXOS_MODE_BASIC &&
	       view->reason_code != PAXOS_REASON_LEADER_UNREACHABLE;
}

static bool has_work(const struct paxos_group *group, const struct paxos_view *view)
{
	return group->queue.proposals.count || group->queue.proposals_given || view->open ||
	       max(view->commit, paxos_others_commit(view)) > view->delivered ||
	       view->reason_code == PAXOS_REASON_SLOT_STALLED || awaits_leader(group, view);
}

static u64 elections_us(const struct paxos_group *group, u32 count)
{
	return count * max_t(u64, group->election_ms, MSEC_PER_SEC) * USEC_PER_MSEC;
}

/* On saturated links, the next slot can queue behind other entries for several seconds. */
static bool awaits_link(const struct paxos_group *group, const struct paxos_view *view)
{
	return view->receiving && !group->fx->journal_filling && !refuses_values(group, view) &&
	       group->now_us - group->advance.log_us < elections_us(group, RECEIVING_ELECTIONS);
}

static u64 failing_us(const struct paxos_group *group, struct paxos_failures *failures,
		      bool pending, bool reset)
{
	u64 forget_us = elections_us(group, FORGET_ELECTIONS);

	if (reset && failures->leaders <= LEADERS_MAX) {
		failures->waited_us = 0;
		failures->counted_us = group->now_us;
	} else if (!pending && group->now_us > failures->counted_us + forget_us) {
		failures->waited_us = 0;
		failures->leaders = 0;
	}
	return failures->waited_us;
}

/* Take the replica's new @view, and return the value of PAXOS_STATUS_A_STALLED_MS. */
u32 paxos_progress_update(struct paxos_group *group, const struct paxos_view *view)
{
	struct paxos_progress *progress = &group->advance;
	const struct paxos_queue *queue = &group->queue;
	bool inactive = view->state != PAXOS_STATE_OK || !progress->log_us;
	bool waits = view->delivered == progress->delivered && has_work(group, view);
	/* Earlier failures say nothing about a new leader, or the time after a known fault. */
	bool reset = inactive || view->leader != progress->leader ||
		     (progress->troubled && !view->reason_code);
	u64 stalled_us;

	if (inactive || !(waits || refuses_values(group, view)))
		progress->log_us = group->now_us;
	else if (awaits_link(group, view))
		progress->link_us = group->now_us;
	if (inactive) {
		progress->proposals.leaders = 0;
		progress->barriers.leaders = 0;
	} else if (view->leader && view->leader != progress->leader) {
		progress->proposals.leaders++;
		progress->barriers.leaders++;
	}
	progress->delivered = view->delivered;
	progress->leader = view->leader;
	progress->troubled = view->reason_code;
	stalled_us = max3(group->now_us - max(progress->log_us, progress->link_us),
			  failing_us(group, &progress->proposals, queue->proposals_given, reset),
			  failing_us(group, &progress->barriers, queue->barriers_given, reset));
	return min_t(u64, div_u64(stalled_us, USEC_PER_MSEC), U32_MAX);
}
