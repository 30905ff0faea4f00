// SPDX-License-Identifier: GPL-2.0
/*
 * Peers: member indices, and queries on what the peers have reported.
 */
#include "state.h"

/* Index of the member with id @node; -1 if it is not in the configuration. */
int paxos_replica_member(const struct paxos_replica *r, u16 node)
{
	unsigned int i;

	for (i = 0; i < r->members; i++)
		if (node && r->member[i].node == node)
			return i;
	return -1;
}

/*
 * The index of @node, a new one if need be; -1 without a free one.  Those given
 * back are taken again as late as can be: what still waits to be sent names them.
 */
int paxos_peer_alloc(struct paxos_replica *r, u16 node)
{
	int at = paxos_replica_member(r, node);
	unsigned int n, i;

	if (at >= 0)
		return at;
	for (n = 0; n < PAXOS_MEMBERS_MAX; n++) {
		i = (r->next_index + n) % PAXOS_MEMBERS_MAX;
		if (r->member[i].node)
			continue;
		r->next_index = i + 1;
		r->member[i] = (struct paxos_member) { .node = node };
		r->peer[i] = (struct paxos_peer) { .acked_us = r->now_us };
		r->members = port_max(r->members, i + 1);
		return i;
	}
	return -1;
}

/*
 * Is @config of a cluster that this node left with its log, to go on alone?  Its other
 * members are of no account: they do not know this cluster.
 */
bool paxos_predates_salvage(const struct paxos_replica *r, const struct paxos_config *config)
{
	return r->settings.alone && config->slot < r->settings.alone;
}

/* Send every peer a HELLO now. */
void paxos_schedule_hellos(struct paxos_replica *r)
{
	unsigned int i;

	for (i = 0; i < r->members; i++)
		r->peer[i].hello_due = true;
	r->slow_path = true;
}

/* @from reports that the log is chosen through @commit. */
void paxos_peer_on_commit_report(struct paxos_replica *r, u8 from, u64 commit)
{
	struct paxos_peer *peer = &r->peer[from];

	peer->commit = port_max(peer->commit, commit);
	if (commit && commit + PAXOS_WINDOW >= r->commit)
		peer->caught_up_us = r->now_us;
}

/* The newest version that @member knows: a module of version 1 does not say so. */
u16 paxos_peer_log_format(const struct paxos_replica *r, unsigned int member)
{
	return r->peer[member].log_format ?: 1;
}

/* A peer says that it has trimmed slots through @point. */
void paxos_peer_on_trim_report(struct paxos_replica *r, u8 from, u64 point)
{
	r->peer[from].trim = port_max(r->peer[from].trim, point);
}

/*
 * Rule 6 refuses our PREPARE at voters that have trimmed our next slot.  Who needs them for
 * a majority leaves it to them to lead.  But if the others that are here are one, they hold
 * all that was chosen, and wait for nobody: who is ahead may be half dead, and never lead.
 */
bool paxos_lags_behind_trim(const struct paxos_replica *r)
{
	u32 may_promise = paxos_bit(r->self);
	bool refused = false;
	unsigned int i;

	for (i = 0; i < r->members; i++) {
		if (i == r->self || !(r->voters & paxos_bit(i)) || !paxos_in_contact(r, i) ||
		    r->peer[i].forgotten)
			continue;
		if (r->peer[i].trim > r->commit)
			refused = true;
		else
			may_promise |= paxos_bit(i);
	}
	return refused && !paxos_is_window_majority(r, may_promise);
}

/* What @fx's owner says of itself in HELLO, ACCEPTED and HEARTBEAT_ACK. */
u16 paxos_full_flag(const struct paxos_effects *fx)
{
	return fx->journal_filling ? PAXOS_FLAG_FULL : 0;
}

/* One of these came from member @from. */
void paxos_peer_on_space_report(struct paxos_replica *r, const struct paxos_message *m, u8 from)
{
	r->peer[from].full = m->flags & PAXOS_FLAG_FULL;
	if (m->type != PAXOS_ACCEPTED)
		r->peer[from].used = port_min(m->index, 1000);
}

/*
 * No new values of this node's callers?  Where there is no room at all they could not be
 * answered either: what is chosen is not learnt there.
 */
bool paxos_refuses_values(const struct paxos_replica *r, const struct paxos_effects *fx)
{
	return r->space.group_full || fx->journal_full;
}
