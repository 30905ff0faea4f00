// SPDX-License-Identifier: GPL-2.0
/*
 * The view: a copy of the replica's status, for reporting.
 *
 * The caller builds it between steps.  This file only reads the replica.  state/health.c,
 * leader/, membership/identity.c and reason.c each fill in their own fields.
 */
#include "../../include/paxos/version.h"
#include "state/state.h"

/* Like paxos_in_contact(), but allows one more heartbeat interval, and is true for this node. */
static bool peer_up(const struct paxos_replica *r, unsigned int i)
{
	const struct paxos_peer *peer = &r->peer[i];

	if (i == r->self)
		return true;
	return peer->session && peer->heard_us &&
	       r->drained_us <= paxos_alive_us(peer) + paxos_election_us(r) + paxos_heartbeat_us(r);
}

/* Does member @i report that it lost durable state, or a membership or history that is wrong? */
static bool peer_lost_state(const struct paxos_replica *r, unsigned int i)
{
	return r->peer[i].forgotten || r->peer[i].history.diverged ||
	       (r->crosscheck.dissenters & paxos_bit(i) && !r->crosscheck.outvoted);
}

/* Is member @i able to vote, by this node's information? */
static bool is_voting(const struct paxos_replica *r, unsigned int i)
{
	if (i == r->self)
		return !r->failed && !r->forgotten && !r->crosscheck.outvoted &&
		       !r->founder.displaced_by;
	return peer_up(r, i) && !peer_lost_state(r, i) && !r->peer[i].one_way &&
	       (r->peer[i].summary.impairment != PAXOS_REASON_SNAPSHOT_NEEDED ||
		r->peer[i].commit + paxos_ahead(r) > r->commit);
}

static u8 peer_health(const struct paxos_replica *r, unsigned int i)
{
	const struct paxos_peer *peer = &r->peer[i];

	if (i == r->self)
		return r->forgotten ? PAXOS_HEALTH_FORGOTTEN : PAXOS_HEALTH_OK;
	/* A refusal expires, because the host that used this id may have stopped. */
	if (peer->refused && r->now_us - peer->refused_us <= 4 * paxos_election_us(r))
		return PAXOS_HEALTH_REFUSED;
	if (!peer_up(r, i))
		return PAXOS_HEALTH_UNREACHABLE;
	if (peer_lost_state(r, i))
		return PAXOS_HEALTH_FORGOTTEN;
	if (paxos_health_lag(r, i))
		return PAXOS_HEALTH_CATCH_UP;
	return PAXOS_HEALTH_OK;
}

/* The oldest slot that this leader has proposed in and that is not chosen yet, or NULL. */
static const struct paxos_slot *oldest_undecided(const struct paxos_replica *r)
{
	struct paxos_slot *slot;

	if (!paxos_leads(r) || r->proposer.next_slot <= r->commit + 1)
		return NULL;
	slot = paxos_slot_at(r, r->commit + 1);
	return slot && slot->proposed ? slot : NULL;
}

/* Add the statistics of the path to @member, if it has one. */
void paxos_paths_view(const struct paxos_paths *paths, u32 member, struct paxos_peer_view *view)
{
	const struct paxos_path *path = paxos_path_to(paths, member);

	if (!path)
		return;
	if (path->control.rtt.latest_us)
		view->rtt_us = path->control.rtt.smoothed_us;
	view->window = path->congestion.window;
	view->loss_ppm = path->lost * 1000000u / port_max(path->resolved, 1);
	view->retransmitted = path->retransmitted;
}

static void view_peer(const struct paxos_replica *r, unsigned int i, struct paxos_peer_view *v)
{
	const struct paxos_slot *open = oldest_undecided(r);
	const struct paxos_peer *peer = &r->peer[i];

	*v = (struct paxos_peer_view) {
		.node = r->member[i].node,
		.self = i == r->self,
		.voter = !!(r->newest.voters & paxos_bit(i)),
		.member = !!(r->newest.members & paxos_bit(i)),
		.up = peer_up(r, i),
		.health = peer_health(r, i),
		.accepted = open && open->votes & paxos_bit(i),
		.one_way = peer->one_way,
		.heard = peer->heard_us != 0,
		.silent_us = peer->heard_us ? paxos_quiet_silent_us(r, i) : 0,
		.rtt_us = peer->rtt_us,
		.used = i == r->self ? r->space.used : peer->used,
		.full = i == r->self ? r->space.full : peer->full,
		.commit = i == r->self ? r->commit : peer->commit,
		.durable = paxos_is_unreliable(r, i) ? 0 : peer->watermark.durable,
		.version = i == r->self ? PAXOS_VERSION_CODE : peer->summary.version,
		.mode = peer->summary.mode,
		.learn = peer->summary.learn,
		.known = r->member[i].known,
		.endpoint = r->member[i].endpoint,
	};
	if (!v->up && paxos_refused_for(r, i, PAXOS_REFUSED_VERSION))
		v->version = peer->refused_version;
	else if (v->version)
		v->log_format = i == r->self ? PAXOS_LOG_FORMAT : port_min(peer->log_format, 255);
	if (v->up)
		v->reason_code = i == r->self ? paxos_health_impairment(r) :
						peer->summary.impairment;
	/* The difference remains while that member is down. */
	if (r->history.differing & paxos_bit(i))
		v->reason_code = PAXOS_REASON_HISTORY_DIFFERS;
	paxos_paths_view(&r->paths, i, v);
	memcpy(v->disk, r->member[i].disk, sizeof(v->disk));
}

static u8 replica_state(const struct paxos_replica *r, const struct paxos_view *v)
{
	if (r->restoring)
		return PAXOS_STATE_STARTING;
	if (r->failed)
		return PAXOS_STATE_SUSPENDED;
	if (r->forgotten)
		return PAXOS_STATE_FORGOTTEN;
	if (paxos_removed(r))
		return PAXOS_STATE_REMOVED;
	if (r->crosscheck.outvoted || (r->founder.displaced_by && r->confirmed))
		return PAXOS_STATE_SUSPENDED;
	if (r->snapshot.needed || r->snapshot.needed_for_repair)
		return PAXOS_STATE_SNAPSHOT_NEEDED;
	if (!r->confirmed && r->settings.join)
		return PAXOS_STATE_JOINING;
	if (!r->confirmed)
		return PAXOS_STATE_UNCONFIRMED;
	if (v->voters_up < v->need)
		return PAXOS_STATE_NO_QUORUM;
	return PAXOS_STATE_OK;
}

/* The slot that a snapshot must reach; 0: no snapshot is needed. */
static u64 snapshot_slot_needed(const struct paxos_replica *r)
{
	u64 first_kept = r->snapshot.needed ? r->snapshot.needed : r->snapshot.needed_for_repair;

	return first_kept ? first_kept - 1 : 0;
}

/* Has a part of a bulk message from member @i arrived within an election timeout? */
static bool is_sending(const struct paxos_replica *r, unsigned int i)
{
	const struct paxos_path *path = r->paths.path[i];

	return path && path->inbox.protocol_us + paxos_election_us(r) > r->now_us;
}

/* Rule 17: does a value wait, here or on a peer, that this node has yet to store? */
static bool value_waits(const struct paxos_replica *r)
{
	unsigned int i;

	for (i = 0; i < r->members; i++)
		if (r->peer[i].has_value && paxos_in_contact(r, i))
			return true;
	return paxos_pending_has_value(r);
}

/* Fill in all of @v.  It holds no pointers into the replica. */
void paxos_replica_view(const struct paxos_replica *r, struct paxos_view *v)
{
	const struct paxos_slot *open = oldest_undecided(r);
	unsigned int i;

	*v = (struct paxos_view) {
		.role = r->voters & paxos_bit(r->self) ? r->role : PAXOS_ROLE_LEARNER,
		.leader = r->leader_ballot ? paxos_ballot_node(r->leader_ballot) : 0,
		.ballot = port_max(paxos_promised(r), r->leader_ballot),
		.commit = r->commit,
		.durable = r->journal.commit.durable,
		.delivered = r->delivered,
		.last_value = r->table.last_value,
		.trimmed_value = r->snapshot.base.last_value,
		.config = r->table.newest.slot,
		.governs = paxos_newest_governs(r),
		.wide = r->table.widened,
		.pipeline = paxos_replica_pipeline(r),
		.trim = r->trim,
		.trim_requested = r->snapshot.trim_requested,
		.open = open ? open->slot : 0,
		.snapshot = snapshot_slot_needed(r),
		.voters = paxos_count(r->newest.voters),
		.need = r->newest.majority,
		.voter = !!(r->newest.voters & paxos_bit(r->self)),
		.damaged = r->repair.count + (paxos_faulty_blocked(r) != 0),
		.diverged = r->history.diverged,
		.log_format = r->table.log_format,
		.peers = r->members,
	};
	for (i = 0; i < r->members; i++) {
		view_peer(r, i, &v->peer[i]);
		v->voters_up += v->peer[i].voter && is_voting(r, i);
		v->receiving |= v->leader && !paxos_leads(r) && is_sending(r, i);
	}
	v->state = replica_state(r, v);
	/* The commit index is recorded lazily, so a restart can leave chosen values above it. */
	v->blank = v->snapshot && r->commit <= r->trim &&
		   !paxos_slots_last_recorded(r, v->snapshot);
	v->value_waits = v->voters_up >= v->need && value_waits(r);
	paxos_health_view(r, v);
	paxos_succession_view(r, v);
	paxos_survey_view(r, v);
	paxos_identity_view(r, &v->lineage);
	paxos_reason_view(r, v);
}

/*
 * Update only the log positions in @v, which is cheap.  Returns false, with @v unchanged, if the
 * caller must use paxos_replica_view() instead.  That is so after a change that must be visible at
 * once, such as a new leader or trim point, and while the node is not in a steady state.
 */
bool paxos_replica_view_advance(const struct paxos_replica *r, struct paxos_view *v)
{
	u16 leader = r->leader_ballot ? paxos_ballot_node(r->leader_ballot) : 0;
	u8 role = r->voters & paxos_bit(r->self) ? r->role : PAXOS_ROLE_LEARNER;

	if (v->state != PAXOS_STATE_OK || v->damaged || r->failed || r->forgotten ||
	    r->crosscheck.outvoted || r->repair.count || v->role != role || v->leader != leader ||
	    v->config != r->table.newest.slot || v->trim != r->trim || v->peers != r->members ||
	    v->log_format != r->table.log_format || !v->lineage.known || r->founder.displaced_by ||
	    r->succession.stopping || v->wide != !!r->table.widened)
		return false;
	/* The number of tolerated failures changes when a new configuration takes effect. */
	if (v->delivered + 1 < v->governs)
		return false;
	v->commit = r->commit;
	v->durable = r->journal.commit.durable;
	v->delivered = r->delivered;
	v->last_value = r->table.last_value;
	v->pipeline = paxos_replica_pipeline(r);
	v->open = v->open > r->commit ? v->open : 0;
	v->peer[r->self].commit = r->commit;
	return true;
}
