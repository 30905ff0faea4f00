// SPDX-License-Identifier: GPL-2.0
/*
 * Retain: trims the log automatically, to keep only the newest slots (the retain setting), or
 * because a user ran "trim --all" on another node.  This file owns struct paxos_retain.
 *
 * Each node trims its own log, by queueing the same request as a user's trim, which is subject to
 * the same checks and waits.  If the values are so large that the journal would fill up before it
 * holds the configured number of slots, about half of its slots are trimmed.
 *
 * With retain, a node that is behind its peers' trim points skips the missing slots, by the same
 * request as an installed snapshot.  Readers see that as a trim.  Neither a trim nor a skip ever
 * passes a claim (claims.c).
 *
 * A node without an application, such as a tie-breaker, has no claim that follows the application's
 * snapshots.  If peers have one, what they have saved takes the place of that claim (reports.c),
 * and the node makes room even without retain.  It then also skips, but only if it never leads: any
 * other node may be a new server, which should not count as a voter before it has the state.
 *
 * While servers are absent, a tie-breaker's log is a necessary copy of each acknowledged value.
 * second_copy_bound() limits every automatic trim for that reason.
 *
 * Runs under the engine lock, except for the completion callback retain_done().
 */
#include <linux/ktime.h>

#include "../disk/journal.h"
#include "../disk/log.h"
#include "../group.h"

/*
 * A trim writes a table and the superblocks, so it is only started for at least 1/TRIM_FRACTION of
 * the retained slots, and at least TRIM_SLOTS_MIN slots.
 */
#define TRIM_FRACTION	8u
#define TRIM_SLOTS_MIN	1024u
#define RETRY_US	USEC_PER_SEC	/* delay after a failed request */
#define SKIP_ELECTIONS	4u		/* timeout of a skip, in election timeouts */
#define SKIPS_MAX	16u		/* most halvings in skip_ahead() */

static void retain_done(struct paxos_request *request)
{
	struct paxos_group *group = container_of(request, struct paxos_group, retain.request);
	u64 heartbeat_us = (u64)group->heartbeat_ms * USEC_PER_MSEC;
	struct paxos_retain *retain = &group->retain;

	/* -ESTALE: the peers have trimmed again, and waiting only widens the gap. */
	if (request->error)
		retain->retry_us = ktime_to_us(ktime_get()) +
				   (request->error == -ESTALE ? heartbeat_us : RETRY_US);
	/* Pairs with in_flight().  After this store, the engine may reuse @request. */
	smp_store_release(&retain->in_flight, false);
	/* A caller of paxos_retain_cancel() may be waiting. */
	paxos_engine_wake(group);
}

static bool in_flight(const struct paxos_retain *retain)
{
	/* Pairs with retain_done(). */
	return smp_load_acquire(&retain->in_flight);
}

/* Without retain, a large journal is trimmed before its usage would cause warnings. */
static bool needs_space(const struct paxos_group *group)
{
	return paxos_journal_trim_due(group->journal) ||
	       (!group->retain.slots && paxos_journal_uses(group->journal, 6));
}

/* The lowest trim point that frees enough space to be worth a table. */
static u64 least_useful_trim(const struct paxos_view *view)
{
	return view->trim + (view->delivered - view->trim) / TRIM_FRACTION;
}

/* About half of the slots.  Little space is left, so prefer a slot whose table takes no reading. */
static u64 half_of_log(const struct paxos_group *group)
{
	const struct paxos_view *view = &group->published.view;
	u64 slots = (view->delivered - view->trim + 1) / 2, half = view->trim + slots;
	u64 kept = paxos_log_kept_table(group->log, half);

	return kept >= half - slots / TRIM_FRACTION ? kept : half;
}

/* The trim point that a nearly full journal needs, at most @bound; 0: none would help. */
static u64 trim_for_space(const struct paxos_group *group, u64 bound)
{
	const struct paxos_view *view = &group->published.view;
	u64 through;

	/* Following a slow claim slot by slot would write more tables than it frees space. */
	if (bound < least_useful_trim(view))
		return 0;
	/* In a low journal, trimming half of the slots may free too little to be accepted. */
	if (paxos_journal_low(group->journal))
		through = min(view->durable, view->delivered);
	else
		through = max(half_of_log(group), paxos_diskwork_checkpoint(&group->diskwork));
	return through > view->trim ? min(through, bound) : 0;
}

/* The slot to trim through, at most @bound; 0: no trim is due. */
static u64 trim_through(const struct paxos_group *group, u64 bound)
{
	const struct paxos_view *view = &group->published.view;
	u64 slots = group->retain.slots, through = 0, surplus;

	if (group->exclusive || bound <= view->trim || view->delivered <= view->trim)
		return 0;
	if (view->trim_requested > view->trim && view->trim_requested <= view->delivered)
		through = min(view->trim_requested, bound);
	if (!paxos_retain_makes_room(&group->retain))
		return through;
	surplus = min(slots && view->delivered > slots ? view->delivered - slots : 0, bound);
	if (surplus >= view->trim + max_t(u64, slots / TRIM_FRACTION, TRIM_SLOTS_MIN))
		through = max(through, surplus);
	if ((!through || through < paxos_diskwork_checkpoint(&group->diskwork)) &&
	    needs_space(group))
		through = max(through, trim_for_space(group, bound));
	return through;
}

/* Does this node have to skip ahead, and can it do so without passing @bound? */
static bool skip_due(const struct paxos_group *group, u64 bound)
{
	const struct paxos_view *view = &group->published.view;
	bool tie_breaker = group->retain.saved.servers && READ_ONCE(group->leadership.never);

	return (group->retain.slots || tie_breaker) && view->state == PAXOS_STATE_SNAPSHOT_NEEDED &&
	       view->snapshot > view->commit && view->snapshot <= bound;
}

static void submit_request(struct paxos_group *group, enum paxos_kind kind, u64 through,
			   u32 timeout_ms)
{
	struct paxos_retain *retain = &group->retain;
	LIST_HEAD(requests);

	retain->request = (struct paxos_request) {
		.kind = kind,
		.through = through,
		.timeout_ms = timeout_ms,
		.done = retain_done,
	};
	retain->in_flight = true;
	list_add(&retain->request.list, &requests);
	if (paxos_queue_add(&group->queue, &requests))
		retain->in_flight = false;
	else
		paxos_engine_wake(group);
}

/*
 * The first attempt skips only the slots that no peer has.  Under load the peers may trim
 * again before this node has caught up, so each further attempt halves what is left to fetch.
 */
static void skip_ahead(struct paxos_group *group, u64 bound)
{
	const struct paxos_view *view = &group->published.view;
	u64 end = max(paxos_others_commit(view), view->snapshot), through;
	u32 timeout_ms = SKIP_ELECTIONS * group->election_ms;
	struct paxos_retain *retain = &group->retain;

	if (group->now_us - retain->skip_us >= (u64)timeout_ms * USEC_PER_MSEC)
		retain->skips = 0;
	through = end - ((end - view->snapshot) >> retain->skips);
	retain->skips = min(retain->skips + 1, SKIPS_MAX);
	retain->skip_us = group->now_us;
	submit_request(group, PAXOS_KIND_INSTALLED, min(through, bound), timeout_ms);
}

static u64 bound_of(const struct paxos_super_claim *claim)
{
	return claim ? le64_to_cpu(claim->slot) : U64_MAX;
}

/* The lowest saved slot from @least on.  If there is none, the highest. */
static u64 saved_from(const struct paxos_saved *saved, u64 least)
{
	u64 lowest = U64_MAX, highest = 0;
	u32 i;

	for (i = 0; i < saved->servers; i++) {
		highest = max(highest, saved->slot[i]);
		if (saved->slot[i] >= least)
			lowest = min(lowest, saved->slot[i]);
	}
	return min(lowest, highest);
}

/*
 * The bound that the peers' applications set.  It is the slot of the slowest server, until this
 * node could not go on with that.  It then gives up as few servers as necessary, but never all.
 */
static u64 saved_bound(const struct paxos_group *group)
{
	const struct paxos_view *view = &group->published.view;
	const struct paxos_saved *saved = &group->retain.saved;

	if (saved->unknown)
		return 0;
	if (!saved->servers)
		return U64_MAX;
	if (view->snapshot > view->commit || paxos_journal_low(group->journal))
		return saved_from(saved, U64_MAX);
	if (!needs_space(group))
		return saved_from(saved, 0);
	return saved_from(saved, max(least_useful_trim(view) + 1,
				     paxos_diskwork_checkpoint(&group->diskwork)));
}

static bool is_tie_breaker(const struct paxos_group *group)
{
	const struct paxos_saved *saved = &group->retain.saved;

	return !group->exclusive && !saved->own &&
	       (saved->serving || READ_ONCE(group->leadership.never));
}

/* Tie-breakers must not count on each other's copies. */
static bool is_server(const struct paxos_group *group, u32 i)
{
	const struct paxos_peer_view *peer = &group->published.view.peer[i];
	const struct paxos_saved *saved = &group->retain.saved;

	if (!peer->member || peer->self || (saved->serving && saved->blank & paxos_bit(i)))
		return false;
	return saved->serving & paxos_bit(i) || (peer->voter && !peer->never_leads);
}

/*
 * The view has no role for a peer that has not been heard since this node's start.  Among three
 * voters, a second tie-breaker would leave no tolerance.
 */
static bool may_be_tie_breaker(const struct paxos_group *group, u32 i)
{
	const struct paxos_view *view = &group->published.view;

	return view->voters > 3 && !view->peer[i].heard &&
	       !(group->retain.saved.serving & paxos_bit(i));
}

struct copies {
	u32 servers;
	u64 enough;		/* enough of them have the log, or a snapshot, through this slot */
	u64 any;		/* one of them has */
};

/*
 * A slot needs one more copy than the failures that the voters tolerate, or a copy on every server
 * if there are fewer, but at least two.  The servers' reports are late, so with @assume one that
 * keeps up counts as having every slot.
 */
static struct copies count_copies(const struct paxos_group *group, bool assume)
{
	const struct paxos_view *view = &group->published.view;
	u64 highest[(PAXOS_VOTERS_MAX + 1) / 2] = {}, has;	/* in descending order */
	struct copies copies = {};
	u32 i, k, needed;

	for (i = 0; i < view->peers; i++) {
		if (!is_server(group, i))
			continue;
		has = assume && view->peer[i].can_vote ? U64_MAX : view->peer[i].durable;
		if (!assume && may_be_tie_breaker(group, i))
			has = 0;
		for (k = ARRAY_SIZE(highest) - 1; k; k--)
			highest[k] = max(highest[k], min(highest[k - 1], has));
		highest[0] = max(highest[0], has);
		copies.servers++;
	}
	needed = min_t(u32, (view->voters + 1) / 2, copies.servers);
	copies.enough = highest[max(needed, 2u) - 1];
	copies.any = highest[0];
	return copies;
}

/*
 * On a raw log, leader = never may only fix the leader.  Two voters, however, are what the removal
 * of a server leaves.
 */
static bool only_fixes_leader(const struct paxos_group *group)
{
	return !group->retain.saved.serving && group->published.view.voters != 2 &&
	       count_copies(group, true).servers < 2;
}

/* A full learner would stop no commits, but only its own readers and its promotion. */
static bool refuses_single_copy(const struct paxos_group *group)
{
	return READ_ONCE(group->retain.keep_copy) && group->published.view.voter &&
	       is_tie_breaker(group) && !only_fixes_leader(group);
}

/*
 * A tie-breaker keeps the slots that too few servers have.  With single-copy = allow, it does so
 * until only an eighth of its space is left for the values that arrive during a trim.  It then
 * gives up the fewest that are worth it.
 */
static u64 second_copy_bound(const struct paxos_group *group)
{
	struct copies copies;
	u64 least;

	if (!is_tie_breaker(group))
		return U64_MAX;
	copies = count_copies(group, false);
	if (refuses_single_copy(group))
		return copies.enough;
	/* For a low journal, see trim_for_space(). */
	if (!copies.servers || paxos_journal_low(group->journal))
		return U64_MAX;
	/* A sole server needs no second copy, but a majority of tie-breakers can outrun it. */
	if (copies.servers == 1)
		return copies.any;
	if (!paxos_journal_uses(group->journal, 7))
		return copies.enough;
	least = max(least_useful_trim(&group->published.view) + 1,
		    paxos_diskwork_checkpoint(&group->diskwork));
	return max(copies.enough, least);
}

/* Does single-copy = refuse prevent a trim that is due? */
bool paxos_retain_keeps_copy(const struct paxos_group *group)
{
	return refuses_single_copy(group) && trim_through(group, U64_MAX) &&
	       !trim_through(group, second_copy_bound(group));
}

/* Do the slots that single-copy = refuse keeps take about a quarter of the space for values? */
bool paxos_retain_copies_pile_up(const struct paxos_group *group)
{
	const struct paxos_view *view = &group->published.view;
	u64 copied;

	if (!refuses_single_copy(group))
		return false;
	copied = max(count_copies(group, true).enough, view->trim);
	return view->delivered > copied &&
	       (view->delivered - copied) * paxos_journal_fullness(group->journal) >=
	       (view->delivered - view->trim) * 1000 / 4;
}

/* How many slots has this tie-breaker trimmed although too few servers have them? */
u64 paxos_retain_single_copy(const struct paxos_group *group)
{
	const struct paxos_view *view = &group->published.view;

	if (!is_tie_breaker(group) || only_fixes_leader(group))
		return 0;
	return view->trim - min(count_copies(group, true).enough, view->trim);
}

/*
 * Is an automatic trim about to free space?  The peers trim at about the same time, so their trims
 * and reports get an election timeout after this node's own, unless that has failed.
 */
bool paxos_retain_trimming(struct paxos_group *group)
{
	struct paxos_retain *retain = &group->retain;

	if (in_flight(retain))
		retain->trimming_us = retain->request.kind == PAXOS_KIND_TRIM ? group->now_us : 0;
	else if (retain->request.error)
		retain->trimming_us = 0;
	return retain->trimming_us &&
	       group->now_us - retain->trimming_us < (u64)group->election_ms * USEC_PER_MSEC;
}

/*
 * An exclusive group is trimmed only to the checkpoints of a state machine, or by its owner.  A
 * peer on which the group is not exclusive could otherwise request a trim.
 */
static void follow_checkpoints(struct paxos_group *group)
{
	u64 through = paxos_link_trim_point(group), skip = paxos_link_skip_point(group);

	if (skip)
		submit_request(group, PAXOS_KIND_INSTALLED, skip,
			       SKIP_ELECTIONS * group->election_ms);
	else if (through > group->published.view.trim)
		submit_request(group, PAXOS_KIND_TRIM, through, PAXOS_TIMEOUT_MAX_MS);
}

/* Queue a trim or a skip if one is due.  Called at the end of each run. */
void paxos_retain_poll(struct paxos_group *group)
{
	const struct paxos_view *view = &group->published.view;
	u64 bound, through;

	lockdep_assert_held(&group->lock);
	if (!group->viewed || group->phase != PAXOS_PHASE_RUNNING || group->failed ||
	    in_flight(&group->retain) || group->now_us < group->retain.retry_us)
		return;
	if (group->exclusive) {
		follow_checkpoints(group);
		return;
	}
	if (view->state == PAXOS_STATE_OK && view->commit >= paxos_others_commit(view))
		group->retain.skips = 0;
	bound = min(bound_of(paxos_claims_lowest(&group->claims)), saved_bound(group));
	through = trim_through(group, min(bound, second_copy_bound(group)));
	if (skip_due(group, bound))
		skip_ahead(group, bound);
	else if (through)
		submit_request(group, PAXOS_KIND_TRIM, through, PAXOS_TIMEOUT_MAX_MS);
}

/* The claim that prevents a trim or a skip which is due, or NULL. */
const struct paxos_super_claim *paxos_retain_blocker(const struct paxos_group *group)
{
	const struct paxos_super_claim *claim = paxos_claims_lowest(&group->claims);

	if (!claim)
		return NULL;
	if (skip_due(group, U64_MAX))
		return skip_due(group, bound_of(claim)) ? NULL : claim;
	return trim_through(group, U64_MAX) && !trim_through(group, bound_of(claim)) ? claim : NULL;
}

/* Is a trim due, but prevented because no peer has saved more than *@saved? */
bool paxos_retain_unsaved(const struct paxos_group *group, u64 *saved)
{
	*saved = saved_from(&group->retain.saved, U64_MAX);
	return group->retain.saved.servers && trim_through(group, U64_MAX) &&
	       !trim_through(group, *saved);
}

/*
 * The slot that a peer should save, so that this node can make room in time; 0: none.  Servers with
 * larger journals would otherwise save too rarely.
 */
u64 paxos_retain_wanted(const struct paxos_group *group)
{
	const struct paxos_view *view = &group->published.view;
	u64 saved = saved_from(&group->retain.saved, U64_MAX);
	u64 half = view->trim + (view->delivered - view->trim + 1) / 2;
	u64 all = min(view->durable, view->delivered);

	if (group->exclusive)
		return view->snapshot;
	if (!group->retain.saved.servers)
		return 0;
	/* As in trim_for_space(). */
	if (paxos_journal_low(group->journal))
		return saved < all ? all : 0;
	if (!paxos_journal_uses(group->journal, 4))
		return 0;
	/* A journal that keeps second copies stays nearly full, so it asks several trims ahead. */
	if (needs_space(group) && saved >= second_copy_bound(group))
		return saved < half ? half : 0;
	return saved > least_useful_trim(view) ? 0 : half;
}

/*
 * If a trim or skip past @slot is in flight, cancel it and return true.  The request may still take
 * effect, so a command that must not overlap it has to wait.  When the request has ended, the
 * engine runs again, and dispatches waiting commands before paxos_retain_poll() starts another.
 */
bool paxos_retain_cancel(struct paxos_group *group, u64 slot)
{
	struct paxos_request *request = &group->retain.request;

	lockdep_assert_held(&group->lock);
	if (!in_flight(&group->retain) || request->through <= slot)
		return false;
	if (!request->abandoned) {
		paxos_queue_abandon(&group->queue, request);
		paxos_engine_wake(group);
	}
	return true;
}

/* Keep @slots slots from now on; 0 disables retain.  Takes the engine lock. */
void paxos_retain_set(struct paxos_group *group, u64 slots)
{
	mutex_lock(&group->lock);
	if (slots != group->retain.slots)
		paxos_retain_cancel(group, 0);
	WRITE_ONCE(group->retain.slots, slots);
	mutex_unlock(&group->lock);
	paxos_engine_wake(group);
}
