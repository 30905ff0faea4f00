// SPDX-License-Identifier: GPL-2.0
/*
 * Cross-checking configurations between nodes: a second line of defense for rule 13.
 *
 * A node whose table lacks a configuration, or has a wrong one, counts the wrong votes.  It cannot
 * detect that from its own disk, but its peers can.  Each HELLO carries a digest: the slots and
 * checksums of the sender's last two configurations, and its last delivered slot.  Two digests are
 * compared as of the last slot that both nodes have delivered, so a node that only lags causes no
 * conflict.
 *
 * A node that is contradicted keeps voting only if its supporters are a majority and outnumber the
 * dissenting voters.  Otherwise it is outvoted.  A single wrong node therefore stops while the
 * others continue.  If the evidence is unclear, all of them stop, because not voting is always
 * safe.  A digest remains valid after its sender goes down.
 *
 * A peer with another history (state/history.c) contradicts this node in the same way.
 *
 * Deduplication also depends on the member list, so an outvoted node delivers nothing more.  It
 * does not replace its table with a peer's either, because its earlier deliveries may be wrong.
 *
 * This file owns struct paxos_crosscheck, which is updated for each HELLO and each tick.
 */
#include "../state/state.h"

/* Checksum of the ids, voter flags and disks.  The order and the addresses do not affect it. */
static u32 config_csum(const struct paxos_config *config)
{
	const struct paxos_config_member *member;
	unsigned int i;
	u32 csum = 0;
	u8 bytes[19];

	for (i = 0; i < config->members; i++) {
		member = &config->member[i];
		bytes[0] = member->node;
		bytes[1] = member->node >> 8;
		bytes[2] = member->voter;
		memcpy(bytes + 3, member->disk, sizeof(member->disk));
		csum += port_crc(bytes, sizeof(bytes));
	}
	return csum;
}

/* Compute the digest of @node's @table.  @out->known is false while the node is joining. */
void paxos_config_digest_of(const struct paxos_table *table, u16 node,
			    struct paxos_config_digest *out)
{
	int at = paxos_config_find(&table->newest, node);

	*out = (struct paxos_config_digest) {
		.known = table->newest.members != 0,
		.voter = at >= 0 && table->newest.member[at].voter,
		.through = table->slot,
		.newest = table->newest.slot,
		.older = table->older.slot,
		.newest_csum = config_csum(&table->newest),
		.older_csum = config_csum(&table->older),
	};
}

/*
 * Get the slot and checksum of the newest configuration chosen at or before @slot.  Returns false
 * if both configurations in the digest are later.
 */
static bool config_as_of(const struct paxos_config_digest *digest, u64 slot, u64 *config, u32 *csum)
{
	bool newest = digest->newest <= slot;

	*config = newest ? digest->newest : digest->older;
	*csum = newest ? digest->newest_csum : digest->older_csum;
	return *config <= slot;
}

/* Do @a and @b contradict each other?  If so, *@slot is the slot of the disputed configuration. */
bool paxos_config_digest_conflicts(const struct paxos_config_digest *a,
				   const struct paxos_config_digest *b, u64 *slot)
{
	u64 common = port_min(a->through, b->through), slot_a, slot_b;
	u32 csum_a, csum_b;

	if (!a->known || !b->known || !config_as_of(a, common, &slot_a, &csum_a) ||
	    !config_as_of(b, common, &slot_b, &csum_b))
		return false;
	*slot = port_max(slot_a, slot_b);
	return slot_a != slot_b || csum_a != csum_b;
}

/* The history takes the place of the disk's UUID.  It is all zeros before log format 6. */
struct wire_history {
	__le32 checksum, milestone;
	__le64 differs;
};

/* A digest is sent as an additional disk item with the sender's id and @known clear. */
void paxos_config_digest_encode(const struct paxos_config_digest *own,
				struct paxos_watermark *watermark)
{
	struct wire_history wire = {
		.checksum = cpu_to_le32(own->history.checksum),
		.milestone = cpu_to_le32(own->history.milestone),
		.differs = cpu_to_le64(own->differs),
	};

	*watermark = (struct paxos_watermark) {
		.session_tag = own->voter,
		.incarnation = own->newest,
		.promised = own->older,
		.durable = own->through,
		.written = own->newest_csum | (u64)own->older_csum << 32,
	};
	memcpy(watermark->disk, &wire, sizeof(wire));
}

/* Extract the digest of node @from from its @hello.  @out->known is false if there is none. */
void paxos_config_digest_decode(const struct paxos_message *hello, u16 from,
				struct paxos_config_digest *out)
{
	struct paxos_cursor cursor = {};
	struct wire_history wire;
	struct paxos_item item;

	*out = (struct paxos_config_digest) {};
	while (paxos_message_next(hello, &cursor, &item)) {
		if (item.slot != from || item.watermark.known)
			continue;
		memcpy(&wire, item.watermark.disk, sizeof(wire));
		*out = (struct paxos_config_digest) {
			.known = true,
			.voter = item.watermark.session_tag,
			.through = item.watermark.durable,
			.newest = item.watermark.incarnation,
			.older = item.watermark.promised,
			.newest_csum = item.watermark.written,
			.older_csum = item.watermark.written >> 32,
			.history = {
				.slot = item.watermark.durable,
				.checksum = le32_to_cpu(wire.checksum),
				.milestone = le32_to_cpu(wire.milestone),
			},
			.differs = le64_to_cpu(wire.differs),
		};
	}
}

/*
 * Returns the mask of the peers that contradict @own, and sets *@slot to the newest disputed
 * configuration.  A peer that has lost durable state is known to be unreliable, and is ignored.
 */
static u32 find_dissenters(const struct paxos_replica *r, const struct paxos_config_digest *own,
			   u64 *slot)
{
	u32 dissenters = 0;
	unsigned int i;
	u64 disputed;

	*slot = 0;
	for (i = 0; i < r->members; i++) {
		if (i == r->self || r->peer[i].forgotten)
			continue;
		if (r->history.disputing & paxos_bit(i))
			disputed = 0;
		else if (r->history.differing & paxos_bit(i) ||
			 !paxos_config_digest_conflicts(own, &r->peer[i].config_digest, &disputed))
			continue;
		/* A joiner ignores a peer that may belong to a second bootstrap or another log. */
		if (r->settings.join && !r->confirmed &&
		    (r->peer[i].fresh || !paxos_identity_trusts(r, i)))
			continue;
		dissenters |= paxos_bit(i);
		*slot = port_max(*slot, disputed);
	}
	return dissenters;
}

/*
 * The voters that support this node, including itself.  A supporter has a session, and has
 * reached the disputed slots without dissenting.  A peer that sends no digest counts too.  After a
 * difference in the history is found, the peers get an election timeout to report its slot.
 */
static u32 find_supporters(const struct paxos_replica *r)
{
	bool recent = r->now_us - r->history.disputed_us < paxos_election_us(r);
	u32 supporters = paxos_bit(r->self);
	const struct paxos_peer *peer;
	unsigned int i;

	for (i = 0; i < r->members; i++) {
		peer = &r->peer[i];
		if (peer->session && !paxos_is_unreliable(r, i) &&
		    !(r->crosscheck.dissenters & paxos_bit(i)) &&
		    (recent || peer->commit >= r->history.slot) &&
		    (!peer->config_digest.known ||
		     peer->config_digest.through >= r->crosscheck.slot))
			supporters |= paxos_bit(i);
	}
	return supporters & r->newest.voters;
}

static bool is_outvoted(const struct paxos_replica *r)
{
	u32 supporters = find_supporters(r), voters = 0;
	unsigned int i;

	/* An unconfirmed node has never voted, so it is no evidence against a running group. */
	for (i = 0; i < r->members; i++)
		if (r->crosscheck.dissenters & paxos_bit(i) && r->peer[i].config_digest.voter &&
		    !(r->confirmed && r->peer[i].fresh))
			voters |= paxos_bit(i);
	return voters && (!paxos_quorum_has(&r->newest, supporters) ||
			  paxos_count(supporters) <= paxos_count(voters));
}

/*
 * Compare this node's digest with those of its peers, and stop or resume voting and delivery
 * accordingly.
 */
void paxos_crosscheck_update(struct paxos_replica *r)
{
	struct paxos_config_digest own;
	bool outvoted;

	paxos_history_update(r);
	paxos_config_digest_of(&r->table, r->settings.node, &own);
	r->crosscheck.dissenters = find_dissenters(r, &own, &r->crosscheck.slot);
	outvoted = r->history.diverged || (r->crosscheck.dissenters && is_outvoted(r));
	if (outvoted == r->crosscheck.outvoted)
		return;
	r->crosscheck.outvoted = outvoted;
	if (!outvoted) {
		paxos_learner_advance(r);
		paxos_election_reset_timer(r);
		return;
	}
	paxos_notice(r, PAXOS_NOTICE_OUTVOTED, 0,
		     paxos_diverged(r) ? r->history.slot : r->crosscheck.slot, paxos_diverged(r));
	if (r->role != PAXOS_ROLE_FOLLOWER)
		paxos_become_follower(r);
	paxos_acceptor_discard_reply(r);
}
