// SPDX-License-Identifier: GPL-2.0
/*
 * Members: who is known by index, and which of them make a majority of what.
 *
 * The table says by id who governs which slots (rule 13); here the ids get
 * indices, so that votes and promises are masks.  An id has one while a
 * configuration in force names it, or it may still have to hear of the last
 * change; while it is about to be added; and, as far as there is room, while there
 * is an address for it: who joins, or was away for long, knows no other way to
 * those that can tell who the members are.  Votes are members' alone.  When an
 * index is given back, every mask forgets it.
 */
#include "../state/state.h"

/* What this index has said is not of whom it stands for from now on. */
static void forget_votes(struct paxos_replica *r, unsigned int index)
{
	u32 others = ~paxos_bit(index);
	unsigned int i;

	for (i = 0; i < PAXOS_SLOTS; i++)
		r->slot[i].votes &= others;
	r->crosscheck.dissenters &= others;
	paxos_prepare_forget_member(r, index);
	paxos_election_forget_member(r, index);
	paxos_deferred_forget_member(r, index);
	paxos_feed_end(r, index);
	paxos_paths_close(&r->paths, index);
}

/* Whoever has this index next must not be taken for who had it. */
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
}

/* Does @config name it? */
static bool named_by(const struct paxos_config *config, u16 node)
{
	return paxos_config_find(config, node) >= 0;
}

static bool is_named(const struct paxos_replica *r, unsigned int index)
{
	u16 node = r->member[index].node;

	if (index == r->self || named_by(&r->table.newest, node))
		return true;
	/* The old node may go when the change is complete, not before. */
	return r->complete < r->table.newest.slot && named_by(&r->table.older, node);
}

static bool keeps_index(const struct paxos_replica *r, unsigned int index)
{
	u16 node = r->member[index].node;

	return is_named(r, index) || (!paxos_table_removed(&r->table, node) &&
				      (r->peer[index].reachable || r->change.applicant == node));
}

/* Of who is named: there is room for all of them, if no others have it. */
static int alloc_named(struct paxos_replica *r, u16 node)
{
	int at = paxos_peer_alloc(r, node);
	unsigned int i;

	for (i = 0; at < 0 && i < r->members; i++) {
		if (is_named(r, i))
			continue;
		free_index(r, i);
		at = paxos_peer_alloc(r, node);
	}
	return at;
}

/* Discard the session with @index and everything that it reported, but keep its address. */
void paxos_members_reset(struct paxos_replica *r, unsigned int index)
{
	forget_votes(r, index);
	r->peer[index] = (struct paxos_peer) {
		.reachable = r->peer[index].reachable, .hello_due = true,
	};
}

/* Its disk is the one that the configuration says: whoever spoke from another was not it. */
static void set_disk(struct paxos_replica *r, unsigned int index, const u8 *disk)
{
	struct paxos_member *member = &r->member[index];

	if (index != r->self && member->known && memcmp(member->disk, disk, 16))
		paxos_members_reset(r, index);
	member->known = true;
	memcpy(member->disk, disk, sizeof(member->disk));
}

static struct paxos_quorum quorum_of(struct paxos_replica *r, const struct paxos_config *config)
{
	static const u8 none[16];
	const struct paxos_config_member *from;
	struct paxos_quorum quorum = {};
	unsigned int i;
	int at;

	for (i = 0; i < config->members; i++) {
		from = &config->member[i];
		at = alloc_named(r, from->node);
		if (!core_check(r, at >= 0))
			return quorum;
		if (at != r->self && memcmp(from->disk, none, sizeof(none)))
			set_disk(r, at, from->disk);
		if (from->endpoint.family)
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
 * Rule 10: a configuration that lists our id with our disk was chosen by voters that are
 * confirmed.  A joiner votes from then on; so does a first voter that was away while the
 * others confirmed each other: some of them may be gone for good.
 */
static bool lists_us(const struct paxos_replica *r, const struct paxos_config *config)
{
	int at = paxos_config_find(config, r->settings.node);

	return at >= 0 && !memcmp(config->member[at].disk, r->settings.disk, 16);
}

/*
 * The table's configurations changed, or one of them went out of force, or the
 * last change is known to be complete.
 */
void paxos_members_refresh(struct paxos_replica *r)
{
	const struct paxos_table *t = &r->table;
	unsigned int i;

	for (i = 0; i < r->members; i++)
		if (r->member[i].node && !keeps_index(r, i))
			free_index(r, i);
	/* This node may be confirmed below, and then trusts all of its sessions. */
	paxos_identity_drop_foreign(r);
	r->newest = quorum_of(r, &t->newest);
	r->older = r->newest;
	if (r->complete < t->newest.slot)
		r->older = quorum_of(r, &t->older);
	r->voters = r->newest.voters;
	if (t->newest.slot && r->delivered + 1 < t->newest.slot + PAXOS_WINDOW)
		r->voters |= r->older.voters;
	/* Who was removed hears of it, until the change is complete. */
	r->other_members = (r->newest.members | r->older.members) & ~paxos_bit(r->self);
	if (lists_us(r, &t->newest) || lists_us(r, &t->older))
		r->confirmed = true;
	r->config_reported = false;
	r->slow_path = true;
}

/* The configuration that the superblock names is the first. */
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
