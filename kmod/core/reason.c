// SPDX-License-Identifier: GPL-2.0
/*
 * Reasons: why this node does not take part, or why nothing is chosen.  Each has a stable code
 * for programs and a text for people.  paxos_replica_view() calls this file last, and it only
 * reads the replica.
 *
 * paxosctl matches the phrase "no quorum: ", which must not change.
 */
#include "state/state.h"

/* Append to the reason text, truncating it if necessary. */
#define append(view, ...) do {							\
	char *text_ = (view)->reason;						\
	size_t used_ = strlen(text_);						\
										\
	snprintf(text_ + used_, PAXOS_REASON_MAX + 1 - used_, __VA_ARGS__);	\
} while (0)

/* Append @label and the ids of @members, unless there are none. */
static void append_nodes(struct paxos_view *v, const char *label, u32 members)
{
	unsigned int i;

	for (i = 0; i < v->peers; i++) {
		if (!(members & paxos_bit(i)))
			continue;
		append(v, "%s%u", label, v->peer[i].node);
		label = ", ";
	}
}

/* Each function below writes the text and returns the code, or returns 0 if it does not apply. */

static u16 explain_id_in_use(const struct paxos_replica *r, struct paxos_view *v, u16 by)
{
	append(v, "node %u refused this node: another disk has its id %u", by, r->settings.node);
	return PAXOS_REASON_ID_IN_USE;
}

static u16 explain_join_required(struct paxos_view *v, u16 by)
{
	append(v,
	       "bootstrap: node %u belongs to a group that began without this node; reformat this node with --join",
	       by);
	return PAXOS_REASON_JOIN_REQUIRED;
}

static u16 explain_mismatch(struct paxos_view *v, u16 node)
{
	append(v,
	       "bootstrap: node %u was formatted with a different voter list; reformat the node whose list is wrong",
	       node);
	return PAXOS_REASON_BOOTSTRAP_MISMATCH;
}

static u16 explain_stopped(const struct paxos_replica *r, struct paxos_view *v)
{
	if (r->failed) {
		append(v, "suspended: the disk or an internal check failed; see the kernel log");
	} else if (r->forgotten) {
		if (r->admission.forgotten_by)
			append(v, "forgotten: node %u knows a later state of this disk",
			       r->admission.forgotten_by);
		else
			append(v, "forgotten: this disk has lost durable state");
		append(v, "; replace it, or recover the group if no quorum remains");
	} else if (paxos_removed(r)) {
		append(v,
		       "removed: node %u was removed, and its id cannot be reused; stop this node",
		       r->settings.node);
		return PAXOS_REASON_REMOVED;
	} else if (r->founder.displaced_by) {
		return explain_id_in_use(r, v, r->founder.displaced_by);
	} else if (paxos_diverged(r)) {
		append(v,
		       "suspended: this log differs from others by slot %llu; save it first, because it may have the only copy of some values",
		       (unsigned long long)r->history.slot);
		append_nodes(v, "; differing nodes: ", r->history.differing);
	} else if (r->crosscheck.outvoted) {
		append_nodes(v, "suspended: nodes ", r->crosscheck.dissenters);
		append(v, " know other members since slot %llu; compare `member list` on each node",
		       (unsigned long long)r->crosscheck.slot);
		if (!r->confirmed && !r->settings.join)
			return PAXOS_REASON_BOOTSTRAP_MISMATCH;
	} else {
		return 0;
	}
	return paxos_health_impairment(r);
}

static u16 explain_refused(const struct paxos_replica *r, struct paxos_view *v)
{
	u16 own = r->settings.node, by = r->admission.refused_by;

	if (!r->admission.refused_us ||
	    r->now_us - r->admission.refused_us >= 4 * paxos_election_us(r))
		return 0;
	/* A confirmed node ignores a refusal by a non-member or by a blank disk. */
	if (r->confirmed &&
	    (r->admission.refused_fresh || paxos_config_find(&r->table.newest, by) < 0))
		return 0;
	if (r->admission.refused_why == PAXOS_REFUSED_DISK)
		return explain_id_in_use(r, v, by);
	/* A lagging peer may not know yet that this node was added. */
	if (r->admission.refused_why != PAXOS_REFUSED_UNKNOWN || (r->settings.join && r->confirmed))
		return 0;
	if (r->settings.join) {
		append(v, "joining: waiting to be added as node %u", own);
		return PAXOS_REASON_JOIN_WAITING;
	}
	append(v, "node %u refused this node: its configuration has no node %u", by, own);
	if (r->confirmed)
		return PAXOS_REASON_NOT_MEMBER;
	return r->admission.refused_fresh ? PAXOS_REASON_BOOTSTRAP_MISMATCH :
					    PAXOS_REASON_JOIN_REQUIRED;
}

static u16 explain_joining(const struct paxos_replica *r, struct paxos_view *v)
{
	bool contact = false, behind = paxos_joining(r);
	unsigned int i;

	for (i = 0; i < r->members; i++) {
		if (!paxos_in_contact(r, i))
			continue;
		contact = true;
		behind |= r->peer[i].commit > r->commit;
	}
	if (!contact) {
		append(v, "joining: no member replies to node %u; check the peer addresses",
		       r->settings.node);
		return PAXOS_REASON_JOIN_NO_CONTACT;
	}
	if (behind) {
		append(v, "joining: fetching the log");
		return PAXOS_REASON_JOIN_FETCHING;
	}
	append(v, "joining: caught up, and waiting to be added as node %u", r->settings.node);
	return PAXOS_REASON_JOIN_WAITING;
}

static u16 explain_bootstrap(const struct paxos_replica *r, struct paxos_view *v)
{
	u32 absent = 0, waiting = 0;
	unsigned int i;

	for (i = 0; i < r->members; i++) {
		if (i == r->self || !(r->voters & paxos_bit(i)))
			continue;
		if (r->crosscheck.dissenters & paxos_bit(i))
			return explain_mismatch(v, r->member[i].node);
		if (paxos_refused_for(r, i, PAXOS_REFUSED_UNKNOWN))
			return explain_join_required(v, r->member[i].node);
		if (r->peer[i].confirms_disks)
			continue;
		waiting |= paxos_bit(i);
		if (!paxos_in_contact(r, i))
			absent |= paxos_bit(i);
	}
	if (absent)
		append_nodes(v, "bootstrap: every initial voter must be running; missing: ",
			     absent);
	else if (waiting)
		append_nodes(v, "bootstrap: these voters have not confirmed all disks yet: ",
			     waiting);
	else if (paxos_identity_is_listening(r))
		append(v, "bootstrap: listening for an existing group with this cluster UUID");
	else
		append(v, "bootstrap: recording that all voters are confirmed");
	return PAXOS_REASON_BOOTSTRAP_WAITING;
}

static u16 explain_unconfirmed(const struct paxos_replica *r, struct paxos_view *v)
{
	if (r->confirmed)
		return 0;
	return r->settings.join ? explain_joining(r, v) : explain_bootstrap(r, v);
}

/* Rule 9: the log cannot pass a slot whose value no reachable node has. */
static u16 explain_corrupt(const struct paxos_replica *r, struct paxos_view *v)
{
	unsigned long long slot = paxos_faulty_blocked(r);

	if (!slot)
		return 0;
	append(v,
	       "slot %llu: its value is corrupt on every node that replied; waiting for the others",
	       slot);
	return PAXOS_REASON_VALUE_CORRUPT;
}

static u16 explain_snapshot(const struct paxos_replica *r, struct paxos_view *v)
{
	if (r->snapshot.needed && r->snapshot.blocked)
		append(v, "snapshot needed: the journal has no space for slot %llu",
		       (unsigned long long)r->commit + 1);
	else if (r->snapshot.needed)
		append(v, "snapshot needed: no reachable peer still has slot %llu",
		       (unsigned long long)r->commit + 1);
	else
		append(v,
		       "snapshot needed: slot %llu is corrupt here, and no reachable peer has it",
		       (unsigned long long)r->repair.slot[0]);
	append(v, "; install one through %llu or later", (unsigned long long)v->snapshot);
	return r->snapshot.needed ? PAXOS_REASON_SNAPSHOT_NEEDED : PAXOS_REASON_SNAPSHOT_FOR_REPAIR;
}

static u16 explain_no_quorum(const struct paxos_replica *r, struct paxos_view *v)
{
	u32 unreachable = 0, forgotten = 0, behind = 0;
	unsigned int i;

	if (v->state != PAXOS_STATE_NO_QUORUM)
		return 0;
	for (i = 0; i < v->peers; i++) {
		if (!v->peer[i].voter)
			continue;
		if (!v->peer[i].up || r->peer[i].one_way)
			unreachable |= paxos_bit(i);
		else if (v->peer[i].health == PAXOS_HEALTH_FORGOTTEN)
			forgotten |= paxos_bit(i);
		else if (v->peer[i].reason_code == PAXOS_REASON_SNAPSHOT_NEEDED)
			behind |= paxos_bit(i);
	}
	append(v, "no quorum: %u of %u voters up, need %u", v->voters_up, v->voters, v->need);
	append_nodes(v, "; unreachable: ", unreachable);
	append_nodes(v, "; forgotten: ", forgotten);
	append_nodes(v, "; snapshot needed: ", behind);
	return PAXOS_REASON_NO_QUORUM;
}

static u16 explain_group_full(const struct paxos_replica *r, struct paxos_view *v)
{
	unsigned int i;
	u32 full = 0, tie_breakers = 0;

	if (!r->space.group_full)
		return 0;
	for (i = 0; i < v->peers; i++) {
		full |= v->peer[i].voter && v->peer[i].full ? paxos_bit(i) : 0;
		tie_breakers |= v->peer[i].never_leads ? paxos_bit(i) : 0;
	}
	append(v, "no majority has journal space for new values");
	append_nodes(v, ": trim on each of ", full & ~tie_breakers);
	/* A tie-breaker may be full because it holds a necessary copy. */
	append_nodes(v, "; see the status on each of ", full & tie_breakers);
	return PAXOS_REASON_GROUP_FULL;
}

/* A leader that was reconfigured may still be in office, but nothing can succeed it. */
static u16 explain_no_candidate(const struct paxos_replica *r, struct paxos_view *v)
{
	u32 never = 0, others = 0, up = 0;
	unsigned int i;

	for (i = 0; i < v->peers; i++) {
		if (v->peer[i].voter && v->peer[i].never_leads)
			never |= paxos_bit(i);
		else if (v->peer[i].voter)
			others |= paxos_bit(i);
		if (v->peer[i].up)
			up |= paxos_bit(i);
	}
	if (!never || others & up || (others && v->leader))
		return 0;
	append_nodes(v, "no reachable voter may lead: leader = never is set on ", never);
	append_nodes(v, "; unreachable: ", others);
	return PAXOS_REASON_NO_CANDIDATE;
}

static u16 explain_rationing(const struct paxos_replica *r, struct paxos_view *v)
{
	u32 pause_ms = r->space.rationing.pause_ms;

	if (v->leader || !paxos_space_pause_us(r) || pause_ms < 2 * r->settings.election_ms + 1000)
		return 0;
	append(v, "ballots keep choosing no value, and are now %u s apart to save journal space",
	       pause_ms / 1000);
	return PAXOS_REASON_NO_LEADER;
}

static u16 explain_no_leader(const struct paxos_replica *r, struct paxos_view *v)
{
	int leader = paxos_leader(r), relay = paxos_pending_next_hop(r);
	u16 other = relay < 0 ? 0 : paxos_ballot_node(r->peer[relay].leader_ballot);
	u64 silent_us = port_max(r->election.leader_heard_us, r->history.started_us);

	if (paxos_is_basic(r))
		return 0;
	if (leader >= 0 && r->peer[leader].one_way) {
		append(v, "the leader, node %u, receives nothing from this node", v->leader);
	} else if (v->leader) {
		return 0;
	} else if (other && other != r->member[relay].node &&
		   r->peer[relay].heard_us >
		   silent_us + paxos_election_us(r) + paxos_heartbeat_us(r)) {
		/* The relay heard the leader after this node last did, or started. */
		append(v, "this node receives nothing from the leader, node %u", other);
	} else {
		append(v, "no leader yet: an election is in progress");
		return PAXOS_REASON_NO_LEADER;
	}
	if (relay >= 0)
		append(v, "; requests are relayed through node %u", r->member[relay].node);
	return PAXOS_REASON_LEADER_UNREACHABLE;
}

static u16 explain_link(struct paxos_view *v, u16 from, const char *to, u8 fault)
{
	static const char * const does[] = {
		[PAXOS_LINK_LOSS] = "loses many datagrams",
		[PAXOS_LINK_DELAY] = "has a long delay",
		[PAXOS_LINK_BANDWIDTH] = "has little bandwidth",
		[PAXOS_LINK_SIZE_LIMIT] = "drops large datagrams",
	};

	append(v, "the link between the leader, node %u, and %s %s", from, to,
	       fault < ARRAY_SIZE(does) ? does[fault] : "is faulty");
	return PAXOS_REASON_BAD_LINK;
}

/* A leader is known, but this node's requests make little or no progress through it. */
static u16 explain_unfit_leader(const struct paxos_replica *r, struct paxos_view *v)
{
	int leader = paxos_leader(r);
	u8 fault;

	if (leader < 0)
		return 0;
	fault = paxos_survey_reach(r, leader).fault;
	/* Thin links are surveyed rarely, so wait until the leader confirms that it is slow. */
	if (fault == PAXOS_LINK_BANDWIDTH && !paxos_latency_slow(r, leader))
		fault = 0;
	if (fault == PAXOS_LINK_SIZE_LIMIT || (fault && paxos_latency_outpaced(r, leader)))
		return explain_link(v, v->leader, "the other voters", fault);
	if (paxos_survey_link(r, leader).fault == PAXOS_LINK_SIZE_LIMIT && paxos_detour(r) < 0)
		return explain_link(v, v->leader, "this node", PAXOS_LINK_SIZE_LIMIT);
	if (!r->peer[leader].summary.stalled)
		return 0;
	append(v, "the leader, node %u, cannot get its proposals chosen: see its status",
	       v->leader);
	return PAXOS_REASON_SLOT_STALLED;
}

/* Fill in the reason; the rest of @v is complete.  The most specific reason wins. */
void paxos_reason_view(const struct paxos_replica *r, struct paxos_view *v)
{
	if (v->state == PAXOS_STATE_STARTING)
		return;
	if (v->state == PAXOS_STATE_SNAPSHOT_NEEDED)
		v->reason_code = explain_corrupt(r, v) ?: explain_snapshot(r, v);
	else
		v->reason_code = explain_stopped(r, v) ?: explain_refused(r, v) ?:
				 explain_unconfirmed(r, v) ?: explain_corrupt(r, v) ?:
				 explain_no_quorum(r, v) ?: explain_group_full(r, v) ?:
				 explain_no_candidate(r, v) ?: explain_rationing(r, v) ?:
				 explain_no_leader(r, v) ?: explain_unfit_leader(r, v);
}
