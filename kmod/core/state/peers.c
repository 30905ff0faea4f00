// SPDX-License-Identifier: GPL-2.0
/*
 * Looking up and allocating member indices, and tracking the commit index, trim point and journal
 * space that each peer reports in its messages.  Any step or flush may call these functions.
 * membership/members.c frees the indices.
 */
#include "state.h"

/* Returns the index of @node, or -1 if it has none.  A non-member can have an index too. */
int paxos_replica_member(const struct paxos_replica *r, u16 node)
{
	unsigned int i;

	for (i = 0; i < r->members; i++)
		if (node && r->member[i].node == node)
			return i;
	return -1;
}

/*
 * Returns the index of @node, allocating one if necessary; -1 if none is free.  Freed indices are
 * reused as late as possible, because messages that are still queued may refer to them.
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
 * Was @config chosen before this disk was salvaged?  Its other members are then ignored, because
 * they belong to the old cluster.
 */
bool paxos_predates_salvage(const struct paxos_replica *r, const struct paxos_config *config)
{
	return r->settings.salvage_slot && config->slot < r->settings.salvage_slot;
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
	r->peer[from].commit = port_max(r->peer[from].commit, commit);
}

/* @from reports that it has trimmed the slots through @point. */
void paxos_peer_on_trim_report(struct paxos_replica *r, u8 from, u64 point)
{
	r->peer[from].trim = port_max(r->peer[from].trim, point);
}

/*
 * Should this node leave leadership to others because it lags behind their trim points?  A voter
 * that has trimmed this node's next slot refuses its PREPARE (rule 6).
 *
 * Returns false if the remaining voters in contact form a majority.  They hold every chosen value,
 * and must not wait for the voter that is ahead, which may be unable to lead.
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

/* The flag that reports a nearly full journal in HELLO, ACCEPTED and HEARTBEAT_ACK. */
u16 paxos_full_flag(const struct paxos_effects *fx)
{
	return fx->journal_filling ? PAXOS_FLAG_FULL : 0;
}

/* Store the journal usage from a HELLO, ACCEPTED or HEARTBEAT_ACK. */
void paxos_peer_on_space_report(struct paxos_replica *r, const struct paxos_message *m, u8 from)
{
	r->peer[from].full = m->flags & PAXOS_FLAG_FULL;
	if (m->type != PAXOS_ACCEPTED)
		r->peer[from].used = port_min(m->index, 1000);
	if (m->type == PAXOS_HELLO)
		r->peer[from].has_value = m->flags & PAXOS_FLAG_VALUE;
	else
		r->peer[from].free_mib = m->count;
}

/*
 * Must new values be refused for lack of space, in the group or on this node?  With a full journal
 * this node cannot learn chosen values, so it could not answer a proposal.
 */
bool paxos_refuses_values(const struct paxos_replica *r, const struct paxos_effects *fx)
{
	return r->space.group_full || fx->journal_full;
}
