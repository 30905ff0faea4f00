// SPDX-License-Identifier: GPL-2.0
/*
 * Member indices and quorums.
 *
 * The table lists the members of each configuration by node id (rule 13).  This file maps the ids
 * to indices, so that sets of votes and promises are bit masks, and derives the replica's quorums.
 *
 * A node has an index while the newest configuration lists it, while the previous one lists it and
 * the change is incomplete, or while it is being added.  If indices are left, any other node for
 * which the caller has an address gets one too, unless it was removed.  A node that joins or was
 * down for long may have no other way to learn the current members.  Only the votes of a
 * configuration's voters count.  A freed index is cleared from every mask.
 *
 * paxos_members_refresh() runs in any step or flush that changes these conditions, and in replay.
 */
#include "../state/state.h"

/*
 * Discard the votes and promises of @index, and close its feed and its path.  They must not be
 * attributed to the next node or disk that has this index.
 */
static void forget_votes(struct paxos_replica *r, unsigned int index)
{
	u32 others = ~paxos_bit(index);
	unsigned int i;

	for (i = 0; i < paxos_ring_size(r); i++)
		paxos_ring_element(r, i)->votes &= others;
	r->crosscheck.dissenters &= others;
	paxos_prepare_forget_member(r, index);
	paxos_election_forget_member(r, index);
	paxos_deferred_forget_member(r, index);
	paxos_votes_forget_member(r, index);
	paxos_feed_forget_member(r, index);
	paxos_paths_close(&r->paths, index);
}

/* Free @index, and remove all references to it, because another node may get it next. */
static void free_index(struct paxos_replica *r, unsigned int index)
{
	forget_votes(r, index);
	paxos_install_forget_member(r, index);
	paxos_fetch_forget_member(r, index);
	paxos_acceptor_forget_member(r, index);
	if (index != r->self)
		paxos_barrier_forget_member(r, index);
	r->member[index] = (struct paxos_member) {};
	r->peer[index] = (struct paxos_peer) {};
	paxos_history_update(r);
}

static bool config_lists(const struct paxos_config *config, u16 node)
{
	return paxos_config_find(config, node) >= 0;
}

/* Is @index this node, or a member of a configuration that is still needed? */
static bool is_needed(const struct paxos_replica *r, unsigned int index)
{
	u16 node = r->member[index].node;

	if (index == r->self || config_lists(&r->table.newest, node))
		return true;
	/* A removed node is needed until the change is complete. */
	return r->complete < r->table.newest.slot && config_lists(&r->table.older, node);
}

static bool keeps_index(const struct paxos_replica *r, unsigned int index)
{
	u16 node = r->member[index].node;

	return is_needed(r, index) ||
	       (!paxos_table_removed(&r->table, node) &&
		(r->peer[index].reachable || r->change.applicant == node));
}

/*
 * Allocate an index for a member of a configuration.  There are enough indices for all members, so
 * evict a non-member if none is free.
 */
static int alloc_member_index(struct paxos_replica *r, u16 node)
{
	int at = paxos_peer_alloc(r, node);
	unsigned int i;

	for (i = 0; at < 0 && i < r->members; i++) {
		if (is_needed(r, i))
			continue;
		free_index(r, i);
		at = paxos_peer_alloc(r, node);
	}
	return at;
}

/*
 * Discard the session with @index and everything that it reported.  Keep its address, and the order
 * of its HELLOs, so that a delayed one cannot restore the session.
 */
void paxos_members_reset(struct paxos_replica *r, unsigned int index)
{
	forget_votes(r, index);
	r->peer[index] = (struct paxos_peer) {
		.reachable = r->peer[index].reachable, .hello_due = true,
		.order = r->peer[index].order,
	};
}

/* The disk in a configuration is authoritative.  Discard any session with a different disk. */
static void set_disk(struct paxos_replica *r, unsigned int index, const u8 *disk)
{
	struct paxos_member *member = &r->member[index];

	if (index != r->self && member->known && memcmp(member->disk, disk, 16))
		paxos_members_reset(r, index);
	member->known = true;
	memcpy(member->disk, disk, sizeof(member->disk));
}

/*
 * Convert @config to masks.  This allocates the indices, and adopts the disks and addresses in it.
 */
static struct paxos_quorum quorum_of(struct paxos_replica *r, const struct paxos_config *config)
{
	static const u8 none[16];
	const struct paxos_config_member *from;
	struct paxos_quorum quorum = {};
	unsigned int i;
	int at;

	for (i = 0; i < config->members; i++) {
		from = &config->member[i];
		at = alloc_member_index(r, from->node);
		if (!core_check(r, at >= 0))
			return quorum;
		if (at != r->self && memcmp(from->disk, none, sizeof(none)))
			set_disk(r, at, from->disk);
		/* The older configuration comes second, and must not undo a move. */
		if (from->endpoint.family &&
		    (config == &r->table.newest || !r->member[at].endpoint.family))
			r->member[at].endpoint = from->endpoint;
		quorum.members |= paxos_bit(at);
		if (from->voter)
			quorum.voters |= paxos_bit(at);
	}
	if (paxos_predates_salvage(r, config)) {
		quorum.members = paxos_bit(r->self);
		quorum.voters = quorum.members;
	}
	quorum.majority = paxos_count(quorum.voters) / 2 + 1;
	return quorum;
}

/*
 * Rule 10: a configuration that lists this node's id and disk confirms the node, because confirmed
 * voters chose it.  That is how a joiner is confirmed.  It also covers an initial voter that was
 * down while the others finished the bootstrap, some of which may never return.
 */
static bool lists_our_disk(const struct paxos_replica *r, const struct paxos_config *config)
{
	int at = paxos_config_find(config, r->settings.node);

	return at >= 0 && !memcmp(config->member[at].disk, r->settings.disk, 16);
}

/*
 * Recompute the indices and quorums from the table.  Call this when a configuration takes effect or
 * stops governing, when a change becomes complete, or when a non-member no longer needs its index.
 */
void paxos_members_refresh(struct paxos_replica *r)
{
	const struct paxos_table *t = &r->table;
	unsigned int i;

	for (i = 0; i < r->members; i++)
		if (r->member[i].node && !keeps_index(r, i))
			free_index(r, i);
	/* A confirmed node trusts all of its sessions, so do this before confirming it below. */
	paxos_identity_drop_foreign(r);
	r->newest = quorum_of(r, &t->newest);
	r->older = r->newest;
	if (r->complete < t->newest.slot)
		r->older = quorum_of(r, &t->older);
	r->voters = r->newest.voters;
	if (r->delivered + 1 < paxos_newest_governs(r))
		r->voters |= r->older.voters;
	/* A removed node keeps receiving messages until the change is complete. */
	r->other_members = (r->newest.members | r->older.members) & ~paxos_bit(r->self);
	if (lists_our_disk(r, &t->newest) || lists_our_disk(r, &t->older))
		r->confirmed = true;
	r->config_reported = false;
	r->slow_path = true;
}

/* Build the initial configuration from the superblock's members.  A joiner starts with none. */
void paxos_members_init(struct paxos_replica *r)
{
	const struct paxos_settings *settings = &r->settings;
	const struct paxos_member_settings *from;
	struct paxos_config *first = &r->snapshot.base.newest;
	struct paxos_member *member;
	unsigned int i;

	for (i = 0; i < settings->members; i++) {
		from = &settings->member[i];
		member = &r->member[paxos_peer_alloc(r, from->node)];
		member->known = from->known;
		memcpy(member->disk, from->disk, sizeof(member->disk));
		first->member[i] = (struct paxos_config_member) {
			.node = from->node, .voter = from->voter,
		};
	}
	first->members = settings->join ? 0 : settings->members;
	paxos_table_first(&r->table, first);
	paxos_table_first(&r->snapshot.base, &r->table.newest);
	r->self = paxos_peer_alloc(r, settings->node);
	member = &r->member[r->self];
	member->known = true;
	memcpy(member->disk, settings->disk, sizeof(member->disk));
	paxos_members_refresh(r);
}
