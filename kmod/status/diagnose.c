// SPDX-License-Identifier: GPL-2.0
/*
 * Why nothing is chosen: the replica says what it knows of its peers and of its own
 * promises; what is with the disk is the journal's to say; and what takes too long, a
 * write or a slot that no majority accepts, is seen here: the replica only waits.
 *
 * The engine's, under its lock, whenever it publishes; that it does not, a reader sees.
 */
#include <linux/kernel.h>
#include <linux/math64.h>

#include "../core/leader/leader.h"
#include "../disk/journal.h"
#include "../group.h"
#include "diagnose.h"

/* How much room the journal has, as the core was told: enum paxos_room. */
u8 paxos_diagnose_room(const struct paxos_group *group)
{
	if (group->fx->journal_low)
		return PAXOS_ROOM_LOW;
	return group->fx->journal_filling ? PAXOS_ROOM_FULL : PAXOS_ROOM_OK;
}

/* Replace the reason; returns its length. */
__printf(3, 4)
static size_t set_reason(struct paxos_view *view, enum paxos_reason code, const char *format, ...)
{
	va_list args;
	size_t length;

	view->reason_code = code;
	va_start(args, format);
	length = vscnprintf(view->reason, sizeof(view->reason), format, args);
	va_end(args);
	return length;
}

/*
 * This node cannot vote, for a reason that the replica does not know.  @one_way: it does not read
 * its socket either, so it cannot vouch for the other voters.
 */
void paxos_diagnose_cannot_vote(struct paxos_view *view, bool not_receiving)
{
	u32 i;

	view->tolerance -= view->can_vote;
	view->can_vote = false;
	view->safe_to_stop &= !not_receiving;
	for (i = 0; i < view->peers; i++) {
		if (!view->peer[i].self)
			continue;
		view->peer[i].can_vote = false;
		view->peer[i].reason_code = view->reason_code;
	}
}

/* The disk stands before all that the replica knows. */
static void explain_disk(const struct paxos_group *group, struct paxos_view *view)
{
	const char *device = paxos_journal_device(group->journal);
	int err = paxos_journal_error(group->journal);

	if (view->state != PAXOS_STATE_SUSPENDED)
		return;
	if (paxos_resumed(&group->resume))
		set_reason(view, PAXOS_REASON_VM_RESTORED, PAXOS_RESUMED_REASON);
	else if (err == -ESTALE)
		set_reason(view, PAXOS_REASON_DISK_REUSED,
			   "suspended: the node was started from this disk while this host slept; check which host uses %s",
			   device);
	else if (err)
		set_reason(view, PAXOS_REASON_DISK_FAILED,
			   "suspended: a write failed, error %d; restart the group after repairing %s",
			   -err, device);
}

static void explain_room(const struct paxos_group *group, struct paxos_view *view, u8 room)
{
	if ((view->state == PAXOS_STATE_OK || view->state == PAXOS_STATE_NO_QUORUM) &&
	    room == PAXOS_ROOM_LOW)
		set_reason(view, PAXOS_REASON_JOURNAL_EXHAUSTED,
			   "the journal is full, including its reserve: this node does not vote until the log is trimmed");
	if (view->reason[0] || room == PAXOS_ROOM_OK)
		return;
	if (paxos_journal_full(group->journal))
		set_reason(view, PAXOS_REASON_JOURNAL_FULL,
			   "the journal is full: it accepts no new values until the log is trimmed");
	else
		set_reason(view, PAXOS_REASON_JOURNAL_FILLING,
			   "the journal is almost full: it will stop accepting new values unless the log is trimmed");
}

/* Name the claim that keeps retain.c from resolving the present reason. */
static void explain_claim(const struct paxos_group *group, struct paxos_view *view, u8 room)
{
	bool almost = view->reason_code == PAXOS_REASON_JOURNAL_FILLING;
	const struct paxos_super_claim *claim;

	claim = view->reason_code ? paxos_retain_blocker(group) : NULL;
	if (!claim)
		return;
	switch (view->reason_code) {
	case PAXOS_REASON_SNAPSHOT_NEEDED:
		set_reason(view, PAXOS_REASON_SNAPSHOT_NEEDED,
			   "snapshot needed: claim %s needs slots that no reachable peer has; install a snapshot through %llu or later",
			   claim->name, view->snapshot);
		break;
	case PAXOS_REASON_GROUP_FULL:
	case PAXOS_REASON_JOURNAL_FILLING:
	case PAXOS_REASON_JOURNAL_FULL:
	case PAXOS_REASON_JOURNAL_EXHAUSTED:
		if (room != PAXOS_ROOM_OK)
			set_reason(view, PAXOS_REASON_JOURNAL_CLAIMED,
				   "the journal is %s: claim %s prevents trimming past slot %llu",
				   almost ? "almost full" : "full", claim->name,
				   le64_to_cpu(claim->slot));
		break;
	}
}

/* So long is no accident: twice the limit for a hung disk. */
static bool too_long(const struct paxos_group *group, u64 took_us)
{
	return took_us >= 2 * max_t(u64, group->election_ms * USEC_PER_MSEC, PAXOS_HUNG_MIN_US);
}

/* In these a node would vote, or come to, but for its disk. */
static bool needs_disk(const struct paxos_view *view)
{
	return view->state == PAXOS_STATE_OK || view->state == PAXOS_STATE_NO_QUORUM ||
	       view->state == PAXOS_STATE_UNCONFIRMED || view->state == PAXOS_STATE_JOINING;
}

/*
 * A disk that neither writes nor fails: fail-stop sees nothing of that.  It stands before
 * what the replica says: who waits for its disk neither leads nor votes, so that "no
 * leader" is but what comes of it.
 */
static void explain_hang(const struct paxos_group *group, struct paxos_view *view)
{
	u64 waits_us = paxos_journal_waits_us(group->journal, group->now_us);

	if (!needs_disk(view) || !too_long(group, waits_us))
		return;
	set_reason(view, PAXOS_REASON_DISK_HUNG,
		   "the disk has not responded for %llu s; this node cannot vote until a write completes on %s",
		   div_u64(waits_us, USEC_PER_SEC), paxos_journal_device(group->journal));
	paxos_diagnose_cannot_vote(view, group->blocked);
}

/* Is the oldest slot that this leader proposed in the same for so long that all is not well? */
static bool slot_is_stalled(struct paxos_group *group, const struct paxos_view *view)
{
	struct paxos_stall *stall = &group->stall;

	if (view->open != stall->slot) {
		stall->slot = view->open;
		stall->since_us = group->now_us;
	}
	return stall->slot && too_long(group, group->now_us - stall->since_us);
}

/* "slot 7: proposed 12 s ago, accepted by 1 of 3 voters; not by 2, 3: see their status" */
static void explain_stall(const struct paxos_group *group, struct paxos_view *view)
{
	u64 since_s = div_u64(group->now_us - group->stall.since_us, USEC_PER_SEC);
	size_t size = sizeof(view->reason), used;
	const char *between = "; not by ";
	u32 i, accepted = 0;

	for (i = 0; i < view->peers; i++)
		accepted += view->peer[i].voter && view->peer[i].accepted;
	used = set_reason(view, PAXOS_REASON_SLOT_STALLED,
			  "slot %llu: proposed %llu s ago, accepted by %u of %u voters", view->open,
			  since_s, accepted, view->voters);
	for (i = 0; i < view->peers; i++) {
		if (!view->peer[i].voter || view->peer[i].accepted)
			continue;
		used += scnprintf(view->reason + used, size - used, "%s%u", between,
				  view->peer[i].node);
		between = ", ";
	}
	scnprintf(view->reason + used, size - used, ": see their status");
}

/*
 * Under load others are ahead all the time, and slots come all the time.  Here none does,
 * though they are heard: what brings it gets lost.
 */
static bool is_stuck(struct paxos_group *group, const struct paxos_view *view)
{
	struct paxos_stall *stall = &group->stall;

	if (view->commit != stall->commit || paxos_others_commit(view) <= view->commit) {
		stall->commit = view->commit;
		stall->behind_us = group->now_us;
	}
	return view->state == PAXOS_STATE_OK && too_long(group, group->now_us - stall->behind_us);
}

static void explain_stuck(const struct paxos_group *group, struct paxos_view *view)
{
	set_reason(view, PAXOS_REASON_NOT_CATCHING_UP,
		   "behind, and not catching up for %llu s: this node is at slot %llu, its peers at %llu; check that large datagrams get through",
		   div_u64(group->now_us - group->stall.behind_us, USEC_PER_SEC), view->commit,
		   paxos_others_commit(view));
}

/* For so long it counts that the engine was late; and so often it is no accident. */
#define LATE_US		(60 * (u64)USEC_PER_SEC)
#define LATE_TIMES	3u

/*
 * The engine should have looked at the time @late_us ago.  With half an election timeout the
 * others all but take this node for dead.
 */
void paxos_diagnose_late(struct paxos_group *group, u64 late_us)
{
	struct paxos_stall *stall = &group->stall;

	if (late_us < (u64)group->election_ms * USEC_PER_MSEC / 2)
		return;
	if (group->now_us - stall->late_us > LATE_US)
		stall->late = 0;
	stall->late++;
	stall->late_us = group->now_us;
	stall->late_by_us = late_us;
}

static void explain_late(const struct paxos_group *group, struct paxos_view *view)
{
	const struct paxos_stall *stall = &group->stall;

	if (stall->late >= LATE_TIMES && group->now_us - stall->late_us <= LATE_US)
		set_reason(view, PAXOS_REASON_HOST_BUSY,
			   "this host is too busy for its timeouts (%llu ms late); increase --heartbeat and --election on all nodes",
			   div_u64(stall->late_by_us, USEC_PER_MSEC));
}

/*
 * The engine, which publishes once a heartbeat, has not done so for @silent_us: @reason says
 * it if that is too long.  To submit a write waits where a device takes no requests.
 */
bool paxos_diagnose_silent(const struct paxos_group *group, u64 silent_us,
			   char reason[PAXOS_REASON_MAX + 1])
{
	if (!too_long(group, silent_us))
		return false;
	scnprintf(reason, PAXOS_REASON_MAX + 1,
		  "this node has been stalled for %llu s: its disk accepts no requests, or the host is too busy",
		  div_u64(silent_us, USEC_PER_SEC));
	return true;
}

void paxos_diagnose_view(struct paxos_group *group, struct paxos_view *view)
{
	lockdep_assert_held(&group->lock);
	paxos_replica_view(group->replica, view);
	explain_disk(group, view);
	explain_room(group, view, paxos_diagnose_room(group));
	explain_claim(group, view, paxos_diagnose_room(group));
	explain_hang(group, view);
	if (slot_is_stalled(group, view) && !view->reason[0])
		explain_stall(group, view);
	if (is_stuck(group, view) && !view->reason[0])
		explain_stuck(group, view);
	/* And if there is no leader, that may be all there is to it. */
	if (!view->reason[0] || view->reason_code == PAXOS_REASON_NO_LEADER)
		explain_late(group, view);
}
