// SPDX-License-Identifier: GPL-2.0
/*
 * View: what the world may know of a replica.
 */
#include "../../include/paxos/version.h"
#include "state/state.h"

static bool peer_up(const struct paxos_replica *r, unsigned int i)
{
	const struct paxos_peer *peer = &r->peer[i];

	if (i == r->self)
		return true;
	return peer->session && peer->heard_us && r->drained_us <=
	       peer->heard_us + paxos_election_us(r) + paxos_heartbeat_us(r);
}

/* Does it know less than it should, by its own word or by what it says of who votes? */
static bool peer_forgot(const struct paxos_replica *r, unsigned int i)
{
	return r->peer[i].forgotten ||
	       (r->crosscheck.dissenters & paxos_bit(i) && !r->crosscheck.outvoted);
}

/* Does it vote, as far as we know? */
static bool votes(const struct paxos_replica *r, unsigned int i)
{
	if (i == r->self)
		return !r->failed && !r->forgotten && !r->crosscheck.outvoted &&
		!r->founder.displaced_by;
	return peer_up(r, i) && !peer_forgot(r, i) && !r->peer[i].one_way &&
	       (r->peer[i].summary.impairment != PAXOS_REASON_SNAPSHOT_NEEDED ||
		r->peer[i].commit + PAXOS_AHEAD > r->commit);
}

static u8 peer_health(const struct paxos_replica *r, unsigned int i)
{
	const struct paxos_peer *peer = &r->peer[i];

	if (i == r->self)
		return r->forgotten ? PAXOS_HEALTH_FORGOTTEN : PAXOS_HEALTH_OK;
	/* Who claimed to be it may have given up. */
	if (peer->refused && r->now_us - peer->refused_us <= 4 * paxos_election_us(r))
		return PAXOS_HEALTH_REFUSED;
	if (!peer_up(r, i))
		return PAXOS_HEALTH_UNREACHABLE;
	if (peer_forgot(r, i))
		return PAXOS_HEALTH_FORGOTTEN;
	/* Followers hear of each other now and then: meanwhile the log may grow a lot. */
	if (paxos_health_lags(r, i))
		return PAXOS_HEALTH_CATCH_UP;
	return PAXOS_HEALTH_OK;
}

/* The oldest slot that this leader has proposed in, and no majority accepted yet. */
static const struct paxos_slot *oldest_open(const struct paxos_replica *r)
{
	struct paxos_slot *slot;

	if (!paxos_leads(r) || r->proposer.next_slot <= r->commit + 1)
		return NULL;
	slot = paxos_slot_at(r, r->commit + 1);
	return slot && slot->proposed ? slot : NULL;
}

void paxos_paths_view(const struct paxos_paths *paths, u32 member, struct paxos_peer_view *view)
{
	const struct paxos_path *path = paxos_reliable(paths, member);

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
	const struct paxos_slot *open = oldest_open(r);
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
		.heard_us = peer->heard_us ? r->now_us - peer->heard_us : 0,
		.rtt_us = peer->rtt_us,
		.used = i == r->self ? r->space.used : peer->used,
		.full = i == r->self ? r->space.full : peer->full,
		.commit = i == r->self ? r->commit : peer->commit,
		.version = i == r->self ? PAXOS_VERSION_CODE : peer->summary.version,
		.known = r->member[i].known,
		.endpoint = r->member[i].endpoint,
	};
	if (v->version)
		v->log_format = i == r->self ?
		PAXOS_LOG_FORMAT : port_min(paxos_peer_log_format(r, i), 255);
	if (v->up)
		v->reason_code = i == r->self ? paxos_health_impairment(r) :
						peer->summary.impairment;
	paxos_paths_view(&r->paths, i, v);
	memcpy(v->disk, r->member[i].disk, sizeof(v->disk));
}

static u8 state_of(const struct paxos_replica *r, const struct paxos_view *v)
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

/* How far a snapshot has to reach, if one is needed; 0: none is. */
static u64 snapshot_of(const struct paxos_replica *r)
{
	u64 first_kept = r->snapshot.needed ? r->snapshot.needed : r->snapshot.needed_for_repair;

	return first_kept ? first_kept - 1 : 0;
}

/* Fill @v; the strings and numbers are copies. */
void paxos_replica_view(const struct paxos_replica *r, struct paxos_view *v)
{
	const struct paxos_slot *open = oldest_open(r);
	unsigned int i;

	*v = (struct paxos_view) {
		.role = r->voters & paxos_bit(r->self) ? r->role : PAXOS_ROLE_LEARNER,
		.leader = r->leader_ballot ? paxos_ballot_node(r->leader_ballot) : 0,
		.ballot = port_max(paxos_promised(r), r->leader_ballot),
		.commit = r->commit,
		.durable = r->journal.commit.durable,
		.delivered = r->delivered,
		.config = r->table.newest.slot,
		.trim = r->trim,
		.trim_asked = r->snapshot.trim_requested,
		.open = open ? open->slot : 0,
		.snapshot = snapshot_of(r),
		.voters = paxos_count(r->newest.voters),
		.need = r->newest.majority,
		.voter = !!(r->newest.voters & paxos_bit(r->self)),
		.damaged = r->repair.count + (paxos_faulty_blocked(r) != 0),
		.log_format = r->table.log_format,
		.peers = r->members,
	};
	for (i = 0; i < r->members; i++) {
		view_peer(r, i, &v->peer[i]);
		v->voters_up += v->peer[i].voter && votes(r, i);
	}
	v->state = state_of(r, v);
	paxos_health_view(r, v);
	paxos_succession_view(r, v);
	paxos_identity_view(r, &v->lineage);
	paxos_reason_view(r, v);
}

/*
 * Bring @v up to date as to how far the log is, which is quick.  False if there is more to
 * say that cannot wait: what callers were just told of, or what may soon be otherwise.
 */
bool paxos_replica_view_advance(const struct paxos_replica *r, struct paxos_view *v)
{
	u16 leader = r->leader_ballot ? paxos_ballot_node(r->leader_ballot) : 0;
	u8 role = r->voters & paxos_bit(r->self) ? r->role : PAXOS_ROLE_LEARNER;

	if (v->state != PAXOS_STATE_OK || v->damaged || r->failed || r->forgotten ||
	    r->crosscheck.outvoted || r->repair.count || v->role != role || v->leader != leader ||
	    v->config != r->table.newest.slot || v->trim != r->trim || v->peers != r->members ||
	    v->log_format != r->table.log_format || !v->lineage.known || r->founder.displaced_by ||
	    r->succession.stopping)
		return false;
	/* The tolerance changes when a new configuration takes effect. */
	if (v->config && v->delivered + 1 < v->config + PAXOS_WINDOW)
		return false;
	v->commit = r->commit;
	v->durable = r->journal.commit.durable;
	v->delivered = r->delivered;
	v->open = v->open > r->commit ? v->open : 0;
	v->peer[r->self].commit = r->commit;
	return true;
}
