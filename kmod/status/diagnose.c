// SPDX-License-Identifier: GPL-2.0
/*
 * Diagnose: completes the reason in a group's status.  The core reports the conditions of the
 * protocol and of its peers.  This file adds those that the core cannot see: the state of the disk
 * and the journal, and operations that take too long, such as a write or a slot that no majority
 * accepts.  It owns struct paxos_stall.
 *
 * The engine thread calls it under the engine lock, mostly to publish a view.  A blocked engine
 * cannot report on itself, so readers of the status call paxos_diagnose_silent() and
 * paxos_diagnose_cannot_vote() on their own copy.
 */
#include <linux/kernel.h>
#include <linux/math64.h>

#include "../core/leader/leader.h"
#include "../disk/journal.h"
#include "../group.h"
#include "diagnose.h"

/* The journal's free space as it was last reported to the core, as an enum paxos_room. */
u8 paxos_diagnose_room(const struct paxos_group *group)
{
	if (group->fx->journal_low)
		return PAXOS_ROOM_LOW;
	return group->fx->journal_filling ? PAXOS_ROOM_FULL : PAXOS_ROOM_OK;
}

/* The name of the claim that prevents automatic trimming, or NULL. */
const char *paxos_diagnose_blocking_claim(const struct paxos_group *group)
{
	const struct paxos_super_claim *claim = paxos_claims_lowest(&group->claims);

	return claim && paxos_trimming_obstacle(&group->retain.rules.in) == PAXOS_OBSTACLE_CLAIM ?
	       claim->name : NULL;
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
 * Mark this node in @view as unable to vote, for a reason that the core does not know.  With
 * @not_receiving, the node does not read its socket either, so its view of the other voters is
 * stale and cannot show that stopping is safe.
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

/* The cause of a suspension overrides the core's reason. */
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
	else if (err == PAXOS_BACKING_DELETED)
		set_reason(view, PAXOS_REASON_JOURNAL_DELETED,
			   "suspended: the journal file was deleted; until this node stops, its contents remain in /dev/%pg",
			   paxos_journal_bdev(group->journal));
	else if (err)
		set_reason(view, PAXOS_REASON_DISK_FAILED,
			   "suspended: a write failed, error %d; see dmesg, and restart the group once it can write to %s",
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

/* Is the reason that this node's own journal lacks space? */
static bool lacks_space(const struct paxos_view *view, u8 room)
{
	return room != PAXOS_ROOM_OK && (view->reason_code == PAXOS_REASON_GROUP_FULL ||
					 view->reason_code == PAXOS_REASON_JOURNAL_FILLING ||
					 view->reason_code == PAXOS_REASON_JOURNAL_FULL ||
					 view->reason_code == PAXOS_REASON_JOURNAL_EXHAUSTED);
}

/* Name the claim, here or on the peers, that keeps a trim from resolving the current reason. */
static void explain_claim(const struct paxos_group *group, struct paxos_view *view, u8 room)
{
	const char *full = view->reason_code == PAXOS_REASON_JOURNAL_FILLING ? "almost full" :
									       "full";
	const struct paxos_trimming_input *in = &group->retain.rules.in;
	enum paxos_obstacle obstacle;
	const char *claim;

	/* An exclusive group trims regardless of claims. */
	if (group->exclusive || !view->reason_code)
		return;
	obstacle = paxos_trimming_obstacle(in);
	claim = paxos_diagnose_blocking_claim(group);
	if (claim && view->reason_code == PAXOS_REASON_SNAPSHOT_NEEDED)
		set_reason(view, PAXOS_REASON_SNAPSHOT_NEEDED,
			   "snapshot needed: claim %s needs slots that this node cannot fetch; install a snapshot through %llu or later",
			   claim, view->snapshot);
	else if (view->reason_code == PAXOS_REASON_SNAPSHOT_NEEDED &&
		 obstacle == PAXOS_OBSTACLE_SECOND_COPY)
		set_reason(view, PAXOS_REASON_JOURNAL_SECOND_COPY,
			   "this node cannot skip to its peers' trim point: it keeps slots that too few servers have, because single-copy = refuse");
	else if (view->reason_code == PAXOS_REASON_SNAPSHOT_NEEDED &&
		 obstacle == PAXOS_OBSTACLE_RETAIN)
		set_reason(view, PAXOS_REASON_SNAPSHOT_NEEDED,
			   "snapshot needed: a skip would discard values that retain keeps; back them up, then install a snapshot through %llu or later",
			   view->snapshot);
	else if (claim && lacks_space(view, room))
		set_reason(view, PAXOS_REASON_JOURNAL_CLAIMED,
			   "the journal is %s: claim %s prevents trimming past slot %llu",
			   full, claim, in->claim);
	else if (lacks_space(view, room) && obstacle == PAXOS_OBSTACLE_UNSAVED)
		set_reason(view, PAXOS_REASON_JOURNAL_UNSAVED,
			   "the journal is %s: this node runs no application, and none on a peer has saved its state past slot %llu",
			   full, paxos_trimming_saved(in));
	else if (lacks_space(view, room) && obstacle == PAXOS_OBSTACLE_SECOND_COPY)
		set_reason(view, PAXOS_REASON_JOURNAL_SECOND_COPY,
			   "the journal is %s: it keeps slots that too few servers have, because single-copy = refuse",
			   full);
}

/* Only the owner of an exclusive group can trim or install a snapshot, so do not ask for either. */
static void explain_exclusive(const struct paxos_group *group, struct paxos_view *view)
{
	if (!group->exclusive)
		return;
	if (view->reason_code == PAXOS_REASON_GROUP_FULL)
		set_reason(view, PAXOS_REASON_GROUP_FULL,
			   "no majority has journal space for new values; the module that owns the log must free it");
	else if (view->reason_code == PAXOS_REASON_SNAPSHOT_NEEDED && !paxos_group_has_owner(group))
		set_reason(view, PAXOS_REASON_SNAPSHOT_NEEDED,
			   "snapshot needed: this node will skip to a peer's checkpoint of slot %llu or later",
			   view->snapshot);
	else if (view->reason_code == PAXOS_REASON_SNAPSHOT_NEEDED)
		set_reason(view, PAXOS_REASON_SNAPSHOT_NEEDED,
			   "snapshot needed: the module that owns the log must skip to slot %llu or later",
			   view->snapshot);
}

/*
 * Is @took_us too long to be a transient delay?  The threshold is twice the core's limit for a hung
 * disk.
 */
bool paxos_diagnose_too_long(const struct paxos_group *group, u64 took_us)
{
	return took_us >= 2 * max_t(u64, group->election_ms * USEC_PER_MSEC, PAXOS_HUNG_MIN_US);
}

/* Is the node in a state in which it votes, or would come to vote, if its disk worked? */
static bool needs_disk(const struct paxos_view *view)
{
	return view->state == PAXOS_STATE_OK || view->state == PAXOS_STATE_NO_QUORUM ||
	       view->state == PAXOS_STATE_UNCONFIRMED || view->state == PAXOS_STATE_JOINING;
}

static void explain_test(const struct paxos_group *group, struct paxos_view *view)
{
	if (!group->disktest.error || !needs_disk(view))
		return;
	if (group->disktest.error == -EMEDIUMTYPE)
		set_reason(view, PAXOS_REASON_DISK_FAILED,
			   "a test of the idle disk found overwritten superblocks; this node could not restart from %s",
			   paxos_journal_device(group->journal));
	else
		set_reason(view, PAXOS_REASON_DISK_FAILED,
			   "a test of the idle disk failed, error %d; this node cannot vote until a write succeeds on %s",
			   -group->disktest.error, paxos_journal_device(group->journal));
	paxos_diagnose_cannot_vote(view, false);
}

/* Does no batch wait for the disk?  A hung test or superblock update alone stops no reader. */
bool paxos_diagnose_disk_idle(const struct paxos_group *group)
{
	return !paxos_journal_busy(group->journal) && !group->batch->urgent;
}

/*
 * Report a disk that neither completes nor fails a write, which fail-stop cannot detect.  This
 * overrides the core's reason: a node that waits for its disk neither leads nor votes, so "no
 * leader" would only be a symptom.
 */
static void explain_hang(const struct paxos_group *group, struct paxos_view *view)
{
	u64 waits_us = max(paxos_journal_write_age_us(group->journal, group->now_us),
			   group->disktest.waits_us);

	if (!needs_disk(view) || !paxos_diagnose_too_long(group, waits_us))
		return;
	set_reason(view, PAXOS_REASON_DISK_HUNG,
		   "the disk has not responded for %llu s; this node cannot vote until a write completes on %s",
		   div_u64(waits_us, USEC_PER_SEC), paxos_journal_device(group->journal));
	paxos_diagnose_cannot_vote(view, group->blocked);
}

/* Has this leader's oldest undecided slot been the same for too long?  Updates group->stall. */
static bool slot_is_stalled(struct paxos_group *group, const struct paxos_view *view)
{
	struct paxos_stall *stall = &group->stall;

	if (view->open != stall->slot) {
		stall->slot = view->open;
		stall->since_us = group->now_us;
	}
	return stall->slot && paxos_diagnose_too_long(group, group->now_us - stall->since_us);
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
 * Is this node behind its peers without making progress?  Being behind is normal under load, but
 * the commit index then advances.  If it does not although the peers are up, the messages that
 * carry the slots are being lost.  Updates group->stall.
 */
static bool is_stuck(struct paxos_group *group, const struct paxos_view *view)
{
	struct paxos_stall *stall = &group->stall;

	if (view->commit != stall->commit || paxos_others_commit(view) <= view->commit) {
		stall->commit = view->commit;
		stall->behind_us = group->now_us;
	}
	/* progress.c decides whether the entries are only waiting for a saturated link. */
	stall->behind_us = max(stall->behind_us, group->advance.link_us);
	return view->state == PAXOS_STATE_OK &&
	       paxos_diagnose_too_long(group, group->now_us - stall->behind_us);
}

static void explain_stuck(const struct paxos_group *group, struct paxos_view *view)
{
	set_reason(view, PAXOS_REASON_NOT_CATCHING_UP,
		   "behind, and not catching up for %llu s: this node is at slot %llu, its peers at %llu; check that large datagrams get through",
		   div_u64(group->now_us - group->stall.behind_us, USEC_PER_SEC), view->commit,
		   paxos_others_commit(view));
}

/*
 * The host is reported as too busy once the engine was late LATE_TIMES times, each within LATE_US
 * of the previous one, and until LATE_US after the last.
 */
#define LATE_US		(60 * (u64)USEC_PER_SEC)
#define LATE_TIMES	3u

/*
 * Note that a tick is @late_us overdue.  That counts as late from half an election timeout, at
 * which point the peers are close to considering this node dead.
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
			   "this host is too busy for its timeouts (%llu ms late); raise them on all nodes",
			   div_u64(stall->late_by_us, USEC_PER_MSEC));
}

/*
 * The engine publishes at least once per heartbeat, and last did so @silent_us ago.  If that is too
 * long, fill in @reason and return true.  A typical cause is a device that accepts no requests,
 * which blocks the submission of a write.
 */
bool paxos_diagnose_silent(const struct paxos_group *group, u64 silent_us,
			   char reason[PAXOS_REASON_MAX + 1])
{
	if (!paxos_diagnose_too_long(group, silent_us))
		return false;
	scnprintf(reason, PAXOS_REASON_MAX + 1,
		  "this node has been stalled for %llu s: its disk accepts no requests, or the host is too busy",
		  div_u64(silent_us, USEC_PER_SEC));
	return true;
}

/* In the replica's @view, replace or add the reason where this file knows more. */
void paxos_diagnose_view(struct paxos_group *group, struct paxos_view *view)
{
	lockdep_assert_held(&group->lock);
	explain_disk(group, view);
	explain_room(group, view, paxos_diagnose_room(group));
	explain_claim(group, view, paxos_diagnose_room(group));
	explain_exclusive(group, view);
	explain_test(group, view);
	explain_hang(group, view);
	if (slot_is_stalled(group, view) && !view->reason[0])
		explain_stall(group, view);
	if (is_stuck(group, view) && !view->reason[0])
		explain_stuck(group, view);
	/* A busy host may also be the only cause of a missing leader. */
	if (!view->reason[0] || view->reason_code == PAXOS_REASON_NO_LEADER)
		explain_late(group, view);
	if (!view->reason[0] && paxos_trimming_copies_pile_up(&group->retain.rules.in))
		set_reason(view, PAXOS_REASON_JOURNAL_SECOND_COPY,
			   "the journal is filling up: it keeps slots that too few servers have, and commits stop when it is full");
}
