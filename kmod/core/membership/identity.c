// SPDX-License-Identifier: GPL-2.0
/*
 * Log identity: which log this node holds, and whether another node holds the same one.
 *
 * The cluster UUID comes from a configuration file, so it survives a new bootstrap and does not
 * identify a log.  The no-op in slot 1 therefore carries a random seed, and a log's identity is
 * its cluster UUID XOR that seed.  A log that began in format 1 or 2 has a zero seed.  Salvage
 * changes the cluster UUID, and with it the identity.
 *
 * A founder (an initial voter) that is bootstrapped again on a blank disk does not know the members
 * that were added later, but they keep sending it HELLOs that name its previous disk.  Such a
 * sender is called a rival, and it displaces the founder: the founder stops rather than run a
 * second log (rule 10).  An unconfirmed disk stays displaced until it is reformatted.  A disk that
 * holds a log stays displaced only until a restart, because its log may be the one that the
 * administrator wants to keep.
 *
 * This file owns struct paxos_founder, except for its log format.  It runs at startup, in the step
 * for a message, when the members change, and for the status snapshot.
 */
#include "../state/state.h"

static_assert(PAXOS_ANCESTORS_MAX == PAXOS_DISK_ANCESTORS, "every ancestor can be reported");

/*
 * A node without slots uses its peers' seed if they agree, so that its application can check a
 * snapshot before installing it.  Returns NULL if the seed is unknown.
 */
static const u8 *seed_of(const struct paxos_replica *r)
{
	const struct paxos_summary *summary;
	const u8 *seed = NULL;
	unsigned int i;

	if (r->table.slot)
		return r->table.seed;
	for (i = 0; i < r->members; i++) {
		summary = &r->peer[i].summary;
		if (!summary->seeded || !paxos_in_contact(r, i))
			continue;
		if (seed && memcmp(seed, summary->seed, sizeof(summary->seed)))
			return NULL;
		seed = summary->seed;
	}
	return seed;
}

static void make_id(u8 id[16], const u8 cluster[16], const u8 seed[16])
{
	unsigned int i;

	for (i = 0; i < 16; i++)
		id[i] = cluster[i] ^ seed[i];
}

/* Fill in the identities of this log and its ancestors, if known.  @lineage must be zeroed. */
void paxos_identity_view(const struct paxos_replica *r, struct paxos_lineage *lineage)
{
	const struct paxos_super_ancestor *from = r->settings.ancestor;
	const u8 *seed = seed_of(r);
	unsigned int i;

	if (!seed)
		return;
	lineage->known = true;
	make_id(lineage->id, r->settings.cluster, seed);
	for (i = 0; i < PAXOS_ANCESTORS_MAX && from[i].through; i++) {
		make_id(lineage->ancestor[i].id, from[i].cluster, seed);
		lineage->ancestor[i].through = le64_to_cpu(from[i].through);
	}
	lineage->ancestors = i;
}

/* ---- other nodes ---- */

/* Is @node a present or former member, as far as this node knows the log? */
static bool was_member(const struct paxos_replica *r, u16 node)
{
	return paxos_config_find(&r->table.newest, node) >= 0 ||
	       paxos_table_removed(&r->table, node);
}

/* Does the sender of @hello hold another log, or was it formatted to found one? */
bool paxos_identity_foreign(const struct paxos_replica *r, const struct paxos_message *hello,
			    u16 from)
{
	struct paxos_summary summary;
	struct paxos_config_digest config_digest;

	paxos_summary_read(&summary, r->settings.node, hello);
	if (r->table.slot && summary.seeded && memcmp(summary.seed, r->table.seed, 16))
		return true;
	paxos_config_digest_decode(hello, from, &config_digest);
	return config_digest.voter && !config_digest.newest && !paxos_joining(r) &&
	       !was_member(r, from);
}

/*
 * May an unconfirmed node learn from @member?  It can be in contact with two logs before it
 * holds a slot of either, and must not combine them.  A joiner also distrusts an unconfirmed
 * founder, which has no log yet and whose voter list may be that of a mistaken second bootstrap.
 */
bool paxos_identity_trusts(const struct paxos_replica *r, unsigned int member)
{
	const struct paxos_peer *peer = &r->peer[member];
	const struct paxos_summary *summary = &peer->summary;
	const u8 *seed = seed_of(r);

	if (!summary->seeded)
		return !(paxos_joining(r) && peer->fresh && peer->config_digest.voter);
	return seed && !memcmp(seed, summary->seed, sizeof(summary->seed));
}

/* End the sessions with other logs, which began while this node had no slot. */
void paxos_identity_drop_foreign(struct paxos_replica *r)
{
	unsigned int i;

	for (i = 0; i < r->members; i++)
		if (r->table.slot && !paxos_identity_trusts(r, i))
			paxos_members_reset(r, i);
}

enum named { NAMED_NO_DISK, NAMED_OUR_DISK, NAMED_OTHER_DISK };

/* Which disk does a confirmed sender know under this node's id? */
static enum named disk_named_in(const struct paxos_replica *r, const struct paxos_message *hello)
{
	struct paxos_cursor cursor = {};
	struct paxos_item item;

	if (hello->flags & PAXOS_FLAG_FRESH)
		return NAMED_NO_DISK;
	while (paxos_message_next(hello, &cursor, &item))
		if (item.slot == r->settings.node && item.watermark.known)
			return memcmp(item.watermark.disk, r->settings.disk, 16) ?
				NAMED_OTHER_DISK : NAMED_OUR_DISK;
	return NAMED_NO_DISK;
}

/* Does the sender of @hello know a membership change of this log that this node missed? */
bool paxos_identity_ahead(const struct paxos_replica *r, const struct paxos_message *hello,
			  u16 from)
{
	struct paxos_config_digest own, config_digest;
	u64 slot;

	paxos_config_digest_decode(hello, from, &config_digest);
	if (config_digest.newest <= r->table.slot || paxos_table_removed(&r->table, from))
		return false;
	paxos_config_digest_of(&r->table, r->settings.node, &own);
	return disk_named_in(r, hello) == NAMED_OUR_DISK &&
	       !paxos_identity_foreign(r, hello, from) &&
	       !paxos_config_digest_conflicts(&own, &config_digest, &slot);
}

/* ---- a founder on a blank disk ---- */

static bool is_sole_voter(const struct paxos_replica *r)
{
	return r->voters == paxos_bit(r->self);
}

/*
 * At startup, wait one election timeout for HELLOs from an existing group.  Mode basic needs an
 * explicit delay of its first round; in mode multi, leader/election.c waits.
 */
void paxos_identity_start(struct paxos_replica *r)
{
	r->founder.listen_until_us = r->now_us + paxos_election_us(r);
	if (!r->settings.join && (!r->confirmed || is_sole_voter(r)))
		paxos_basic_delay(r, r->founder.listen_until_us);
}

/*
 * Is a sole founder still waiting for HELLOs from an existing group?  It needs no peer's
 * confirmation, so nothing else would delay a second bootstrap.
 */
bool paxos_identity_is_listening(const struct paxos_replica *r)
{
	return is_sole_voter(r) && r->drained_us < r->founder.listen_until_us;
}

static void mark_displaced(struct paxos_replica *r, u16 by)
{
	r->founder.displaced_by = by;
	paxos_notice(r, PAXOS_NOTICE_REFUSED_US, by, 0, PAXOS_REFUSED_DISK);
}

/*
 * Record the displacement as a PEER record for the non-member @node.  Before the bootstrap, no
 * other PEER record can name a non-member.
 */
static void record_rival(struct paxos_effects *fx, u16 node)
{
	struct paxos_record record = { .type = PAXOS_RECORD_PEER, .slot = node };

	paxos_batch_append(fx->batch, &record);
	fx->batch->urgent = true;
}

/*
 * Replay found a PEER record for the non-member @node.  Before the bootstrap, only record_rival()
 * writes one.
 */
void paxos_identity_restore(struct paxos_replica *r, u16 node)
{
	if (!r->confirmed && !r->settings.join && !r->commit)
		r->founder.displaced_by = node;
}

/*
 * Handle a HELLO from a non-member that knows another disk under this founder's id; returns
 * false for any other HELLO.
 *
 * That alone stops a bootstrap.  A running log needs more evidence, because the HELLO may be a
 * replay: this node replies, and stops when the reply is refused.  A group of several voters
 * does not stop for the remains of an old group that has no quorum.
 */
bool paxos_identity_on_rival(struct paxos_replica *r, const struct paxos_message *hello, u16 from,
			     struct paxos_effects *fx)
{
	struct paxos_summary summary;

	if (r->settings.join || was_member(r, from) || disk_named_in(r, hello) != NAMED_OTHER_DISK)
		return false;
	paxos_summary_read(&summary, r->settings.node, hello);
	if (!r->confirmed) {
		mark_displaced(r, from);
		record_rival(fx, from);
	} else if (summary.quorum || is_sole_voter(r)) {
		r->founder.challenged = true;
		paxos_hello_reply(r, from, fx);
	} else {
		paxos_refuse_nonmember(r, hello, from, fx);
	}
	return true;
}

/*
 * Stop this founder if a rival refuses the reply from paxos_identity_on_rival().  A refusal that
 * names this node's session cannot be a replay.
 */
void paxos_identity_on_refused(struct paxos_replica *r, const struct paxos_hdr *hdr,
			       const struct paxos_message *m)
{
	if (r->founder.challenged && hdr->to_session == r->settings.nonce &&
	    m->number == PAXOS_REFUSED_DISK && !(m->flags & PAXOS_FLAG_FRESH) &&
	    !was_member(r, hdr->from))
		mark_displaced(r, hdr->from);
}
