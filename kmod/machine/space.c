// SPDX-License-Identifier: GPL-2.0
/*
 * Journal space: when updates must wait, when a checkpoint is due, and how far a node may trim.
 *
 * The peers' reports are too late for a burst, so the log's cost is counted too.  The cost alone
 * would miss the space that elections use.  README.md lists the thresholds.
 */
#include "../core/format/record.h"
#include "sm.h"

#define MIB		(1024ull * 1024)
#define UNUSABLE	(3 * MIB)	/* of a journal: PAXOS_RING_LOW, and space for elections */
#define STATES		8u		/* that the rest of a journal must hold */

static u64 excess(u64 a, u64 b)
{
	return a - port_min(a, b);
}

static u64 usable(const struct sm_member *member)
{
	return excess(member->size, UNUSABLE);
}

static u64 checkpoint_cost(u32 size)
{
	return size / SM_PART_BYTES * sm_cost(PAXOS_VALUE_MAX) + sm_cost(size % SM_PART_BYTES);
}

/* The size of a device for this machine, with its superblocks, in whole MiB. */
u64 sm_space_needed(const struct sm *sm)
{
	return (STATES * (u64)sm->ops.state_max + UNUSABLE + 2 * MIB - 1) & ~(MIB - 1);
}

/* Begin @view with what the core knows.  The caller adds the journals and the timeout. */
void sm_view_init(struct sm_view *view, const struct paxos_view *node, bool basic)
{
	const struct paxos_peer_view *peer;
	bool full = false;

	memset(view, 0, sizeof(*view));
	view->serves = node->state == PAXOS_STATE_OK &&
		       (node->leader || basic ||
			node->reason_code == PAXOS_REASON_LEADER_UNREACHABLE);
	view->diverged = node->diverged;
	view->damaged = node->damaged;
	view->leader = node->leader;
	view->durable = port_min(node->durable, node->delivered);
	view->commit = node->commit;
	view->members = 1;
	for (peer = node->peer; peer < node->peer + node->peers; peer++) {
		if (!peer->self && !peer->member && !peer->up)
			continue;
		view->member[peer->self ? 0 : view->members++] = (struct sm_member) {
			.node = peer->node, .voter = peer->voter, .up = peer->up || peer->self,
			.listed = peer->member || peer->self,
		};
		full |= peer->self && peer->reason_code == PAXOS_REASON_JOURNAL_EXHAUSTED;
		if (peer->up)
			view->commit = port_max(view->commit, peer->commit);
	}
	/* A node with a full journal fetches nothing, so the core finds no need for a snapshot. */
	view->member[0].needs = full ? port_max(node->snapshot, node->commit + 1) : node->snapshot;
}

static void take_report(struct sm_member *member, const struct paxos_node_report *report)
{
	const struct paxos_reported_claim *claim;

	member->size = report->size;
	member->used = report->used;
	member->trim = report->trim;
	member->needs = report->wanted;
	for (claim = report->claim; claim < report->claim + report->claims; claim++)
		member->runs |= claim->report.presence == PAXOS_PRESENCE_RUNNING &&
				claim->report.ready;
}

/* Add this node's journal, which is trimmed through @trim, and what the peers report. */
void sm_view_journals(struct sm_view *view, const struct paxos_usage *usage, u64 trim,
		      const struct paxos_exchange *exchange, bool raw)
{
	const struct paxos_peer_report *peer;
	u32 i;

	view->raw = raw;
	view->scarce = usage->filling;
	view->member[0].trim = trim;
	view->member[0].size = usage->size;
	view->member[0].used = usage->used;
	for (i = 1; i < view->members; i++) {
		/* A machine with its own format sends no report. */
		view->member[i].runs = raw;
		peer = paxos_exchange_report(exchange, view->member[i].node);
		if (peer)
			take_report(&view->member[i], &peer->report);
	}
}

/* The leader writes a checkpoint first, because its parts need no forwarding. */
static u32 order_of(const struct sm_view *view, const struct sm_member *member)
{
	return member->node == view->leader ? 0 : member->node;
}

/* A follower that has yet to trim as far as this node will free its space without help. */
static bool usage_counts(const struct sm_view *view, const struct sm_member *member)
{
	return member->up && (member->trim >= view->member[0].trim || member->node == view->leader);
}

static void note_freed(struct sm *sm, const struct sm_checkpoint *checkpoint)
{
	if (checkpoint->slot && sm->view.member[0].trim >= checkpoint->base)
		sm->freed = checkpoint->cost;
}

/* Take a new @view of the group.  Call this at least once in each election timeout. */
void sm_look(struct sm *sm, const struct sm_view *view)
{
	struct sm_space space = { .interval = sm->space.interval, .limit = PAXOS_STATE_BYTES_MAX };
	const struct sm_member *self = view->member, *member;
	u32 voters = 0, small_voters = 0;
	u64 fullest = 0, stuck = 0, share;

	space.needed = view->requested;
	for (member = self; member < self + view->members; member++) {
		if (!member->listed)
			continue;
		voters += member->voter;
		space.rank += member->up && member->runs &&
			      order_of(view, member) < order_of(view, self);
		if (member->up)
			space.trimmed = port_max(space.trimmed, member->trim);
		if (!member->size)
			continue;
		space.limit = port_min(space.limit, usable(member) / STATES);
		if (usable(member) / STATES < sm->ops.state_max) {
			space.too_small = space.too_small ?: member->node;
			small_voters += member->voter;
			continue;
		}
		if (member->up)
			space.needed = port_max(space.needed, member->needs);
		space.size = port_min(space.size ?: ~0ull, usable(member));
		/* A raw machine's peers trim only while their modules are attached. */
		if (sm_is_raw(sm) ? member != self : !usage_counts(view, member))
			continue;
		share = member->used * 1024 / usable(member);
		fullest = port_max(fullest, share);
		if (member->trim >= self->trim)
			stuck = port_max(stuck, share);
	}
	if (small_voters && 2 * small_voters >= voters)
		space.size = 0;
	space.used = space.size / 1024 * fullest;
	space.stuck = space.size / 1024 * stuck;
	/* Nor do they watch this journal, and a raw checkpoint is too small to be worth a wait. */
	if (sm_is_raw(sm) && space.used >= space.size / 4)
		space.rank = 0;
	sm->space = space;
	sm->view = *view;
	note_freed(sm, &sm->checkpoints.previous);
	note_freed(sm, &sm->checkpoints.newest);
}

/* The space that is in use when trims have @freed that much of the log's cost. */
static u64 used_after(const struct sm *sm, u64 freed)
{
	return port_max(sm->space.used, excess(sm->cost, freed));
}

/* The bytes of updates that this node may have in flight.  The second half is for checkpoints. */
u64 sm_space_for_updates(const struct sm *sm)
{
	return excess(sm->space.size / 2, used_after(sm, sm->freed)) / sm->view.members;
}

bool sm_space_needs_checkpoint(const struct sm *sm)
{
	const struct sm_checkpoint *newest = &sm->checkpoints.newest;
	u64 cost = checkpoint_cost(newest->size), trim = sm->view.member[0].trim;
	const struct sm_space *space = &sm->space;

	if (!space->size)
		return false;
	if (space->needed > newest->base && sm->slot >= space->needed)
		return true;
	/* A raw machine's node may skip anywhere, so a checkpoint may not cover its trim. */
	if (space->trimmed > newest->base && sm->slot >= space->trimmed)
		return true;
	/* The log is trimmed as far as it can be. */
	if (trim >= newest->base && space->stuck >= space->size / 8 * 3)
		return true;
	return excess(sm->cost, newest->cost + cost) >=
	       port_min(space->size / 6, port_max(space->interval, 4 * cost));
}

/* Does this node's journal have space for @size bytes of a checkpoint? */
bool sm_space_fits(const struct sm *sm, u32 size)
{
	const struct sm_member *self = sm->view.member;

	return self->used + checkpoint_cost(size) + PAXOS_RING_LOW <= self->size;
}

/*
 * The slot through which this node may trim.  The newest checkpoint is used only if the space is
 * needed, so that a peer that lags a little can still catch up.
 */
u64 sm_trim_point(const struct sm *sm)
{
	const struct sm_checkpoints *c = &sm->checkpoints;
	bool due = sm->view.trim_due || sm->space.needed > sm->view.member[0].trim ||
		   used_after(sm, c->previous.cost) >= sm->space.size / 4;
	u64 durable = sm->view.durable;

	if (sm_is_halted(sm))
		return 0;
	if (due && c->newest.slot && durable >= c->newest.slot)
		return c->newest.base;
	if (c->previous.slot && durable >= c->previous.slot)
		return c->previous.base;
	/*
	 * The journal can reclaim space during an outage only in a log that has been trimmed
	 * before, so trim slot 1, which holds no entry.  All of the log must have been read, since
	 * it may be foreign.
	 */
	if (sm->view.trim_due && durable && sm->slot >= durable)
		return 1;
	return 0;
}

/*
 * The same for a node without a working machine, such as a tie-breaker.  Any peer's trim point is
 * the base of a chosen checkpoint.  Unless space is scarce, the node first waits until it has that
 * checkpoint itself.  @awaited keeps the state between calls, and is zeroed at first.
 */
u64 sm_follow_trims(struct sm_checkpoint *awaited, const struct sm_view *view)
{
	u64 trim = 0;
	u32 i;

	for (i = 1; i < view->members; i++)
		if (view->member[i].trim <= view->durable)
			trim = port_max(trim, view->member[i].trim);
	if (view->scarce)
		return trim;
	if (awaited->base <= view->member[0].trim)
		*awaited = (struct sm_checkpoint) { .base = trim, .slot = view->commit };
	return view->durable >= awaited->slot ? awaited->base : 0;
}

/*
 * Must this node follow its peers' trims although it has a working machine?  A machine that is too
 * slow then restores a checkpoint, and its node keeps voting.  The leader cannot wait until space
 * is scarce, because all updates stop when half of its journal is used.
 */
bool sm_must_follow(const struct sm_view *view)
{
	const struct sm_member *self = view->member;

	return view->scarce || (self->node == view->leader && self->used >= usable(self) / 8 * 3);
}

/* Have this node and all members that are up trimmed through @slot? */
bool sm_all_have_trimmed(const struct sm_view *view, u64 slot)
{
	const struct sm_member *member;

	for (member = view->member; member < view->member + view->members; member++)
		if (member->listed && member->up && member->trim < slot)
			return false;
	return view->members;
}

/*
 * The slot that a node which needs a snapshot may skip to, or 0.  @trim is how far it may trim.
 * The needed slot itself may be a corrupt one, after which no checkpoint begins.
 */
u64 sm_skip_point(const struct sm_view *view, u64 trim)
{
	u64 needs = view->member[0].needs;
	u32 i;

	for (i = 1; i < view->members; i++)
		if (view->member[i].up)
			trim = port_max(trim, view->member[i].trim);
	return needs && trim >= needs ? trim : 0;
}

/*
 * Add to @in how far the log's checkpoints let this node trim and skip.  If it has a machine that
 * @works, that allows a trim through @trim.  For @awaited, see sm_follow_trims().
 */
void sm_trim_points(struct paxos_trimming_input *in, struct sm_checkpoint *awaited,
		    const struct sm_view *view, bool works, u64 trim)
{
	in->machine_trim = works ? trim : 0;
	if (view->raw) {
		/* The peers write a checkpoint when they see that none covers this trim point. */
		in->machine_skip = works ? in->snapshot ?: sm_skip_point(view, 0) : 0;
		return;
	}
	if (!works || sm_must_follow(view))
		in->machine_trim = port_max(in->machine_trim, sm_follow_trims(awaited, view));
	in->machine_skip = sm_skip_point(view, in->machine_trim);
}
