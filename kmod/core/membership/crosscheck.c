// SPDX-License-Identifier: GPL-2.0
/*
 * Agreement on who votes: a second line of defence for rule 13.
 *
 * A node whose table lacks a configuration, or has another one, counts the wrong votes.
 * Its own disk cannot tell, but its peers can: each HELLO says which configurations its
 * sender knows, by slot and checksum, and through which slot.  Two nodes that know
 * different lengths of the log do not differ for that: what is compared is who governed
 * by the last slot that both know.
 *
 * Who is contradicted votes on only with a majority that is not, and that is more than
 * those who contradict.  So one wrong node stops, and the others go on; in doubt all
 * stop: not to vote is always safe.  What was said of a log stays true, whether its
 * sender is still there or not.
 *
 * Which proposals are delivered depends on who the members are, too.  So who is outvoted
 * delivers nothing more; nor does it take a peer's table in place of its own, since what
 * it delivered before may be wrong.
 */
#include "../state/state.h"

/* Of who votes, and with which disks, in any order; where they are reached is no matter. */
static u32 sum_of(const struct paxos_config *config)
{
	const struct paxos_config_member *member;
	unsigned int i;
	u32 sum = 0;
	u8 bytes[19];

	for (i = 0; i < config->members; i++) {
		member = &config->member[i];
		bytes[0] = member->node;
		bytes[1] = member->node >> 8;
		bytes[2] = member->voter;
		memcpy(bytes + 3, member->disk, sizeof(member->disk));
		sum += port_crc(bytes, sizeof(bytes));
	}
	return sum;
}

/* What @node, whose table this is, has to say; nothing while it joins. */
void paxos_governs_of(const struct paxos_table *table, u16 node, struct paxos_governs *out)
{
	int at = paxos_config_find(&table->newest, node);

	*out = (struct paxos_governs) {
		.known = table->newest.members != 0,
		.voter = at >= 0 && table->newest.member[at].voter,
		.through = table->slot,
		.newest = table->newest.slot,
		.older = table->older.slot,
		.newest_sum = sum_of(&table->newest),
		.older_sum = sum_of(&table->older),
	};
}

/* The newest that @of knew when it knew all through @slot; false: it knows no more. */
static bool as_of(const struct paxos_governs *of, u64 slot, u64 *config, u32 *sum)
{
	bool newest = of->newest <= slot;

	*config = newest ? of->newest : of->older;
	*sum = newest ? of->newest_sum : of->older_sum;
	return *config <= slot;
}

/* Can they not both be right?  @slot: of the configuration that they differ about. */
bool paxos_governs_differ(const struct paxos_governs *a, const struct paxos_governs *b,
			  u64 *slot)
{
	u64 both = port_min(a->through, b->through), of_a, of_b;
	u32 sum_a, sum_b;

	if (!a->known || !b->known || !as_of(a, both, &of_a, &sum_a) ||
	    !as_of(b, both, &of_b, &sum_b))
		return false;
	*slot = port_max(of_a, of_b);
	return of_a != of_b || sum_a != sum_b;
}

/*
 * On the wire it is one more disk of the sender's, which is not confirmed: that means
 * nothing to a node that does not look for it.
 */
void paxos_governs_say(const struct paxos_governs *own, struct paxos_claim *claim)
{
	*claim = (struct paxos_claim) {
		.life = own->voter,
		.incarnation = own->newest,
		.promised = own->older,
		.durable = own->through,
		.written = own->newest_sum | (u64)own->older_sum << 32,
	};
}

void paxos_governs_hear(const struct paxos_message *hello, u16 from, struct paxos_governs *out)
{
	struct paxos_cursor cursor = {};
	struct paxos_item item;

	*out = (struct paxos_governs) {};
	while (paxos_message_next(hello, &cursor, &item))
		if (item.slot == from && !item.claim.known)
			*out = (struct paxos_governs) {
				.known = true,
				.voter = item.claim.life,
				.through = item.claim.durable,
				.newest = item.claim.incarnation,
				.older = item.claim.promised,
				.newest_sum = item.claim.written,
				.older_sum = item.claim.written >> 32,
			};
}

/*
 * Those that contradict @own; @slot: the newest configuration that this is about.  Who has
 * forgotten is known to be wrong, and has no say.
 */
static u32 against(const struct paxos_replica *r, const struct paxos_governs *own, u64 *slot)
{
	u32 differ = 0;
	unsigned int i;
	u64 about;

	*slot = 0;
	for (i = 0; i < r->members; i++) {
		if (i == r->self || r->peer[i].forgotten ||
		    !paxos_governs_differ(own, &r->peer[i].governs, &about))
			continue;
		/* A joiner may have met a second bootstrap, or another log. */
		if (r->settings.join && !r->confirmed &&
		    (r->peer[i].fresh || !paxos_identity_trusts(r, i)))
			continue;
		differ |= paxos_bit(i);
		*slot = port_max(*slot, about);
	}
	return differ;
}

/* Those that were met, and know enough of the log to contradict; or never say anything. */
static u32 in_favour(const struct paxos_replica *r)
{
	u32 with = paxos_bit(r->self);
	const struct paxos_peer *peer;
	unsigned int i;

	for (i = 0; i < r->members; i++) {
		peer = &r->peer[i];
		if (peer->session && !peer->forgotten && !(r->differ & paxos_bit(i)) &&
		    (!peer->governs.known || peer->governs.through >= r->differ_slot))
			with |= paxos_bit(i);
	}
	return with & r->newest.voters;
}

static bool is_outvoted(const struct paxos_replica *r)
{
	u32 with = in_favour(r), voters = 0;
	unsigned int i;

	/* An unconfirmed node has never voted, so it is no evidence against a running group. */
	for (i = 0; i < r->members; i++)
		if (r->differ & paxos_bit(i) && r->peer[i].governs.voter &&
		    !(r->confirmed && r->peer[i].fresh))
			voters |= paxos_bit(i);
	return voters && (!paxos_quorum_has(&r->newest, with) ||
			  paxos_count(with) <= paxos_count(voters));
}

/* Something was heard, or delivered: may our votes still be counted, and may we count? */
void paxos_agreement_look(struct paxos_replica *r)
{
	struct paxos_governs own;
	bool outvoted;

	paxos_governs_of(&r->table, r->settings.node, &own);
	r->differ = against(r, &own, &r->differ_slot);
	outvoted = r->differ && is_outvoted(r);
	if (outvoted == r->outvoted)
		return;
	r->outvoted = outvoted;
	if (!outvoted) {
		paxos_learner_advance(r);
		paxos_election_patience(r);
		return;
	}
	paxos_notice(r, PAXOS_NOTICE_OUTVOTED, 0, r->differ_slot, 0);
	if (r->role != PAXOS_ROLE_FOLLOWER)
		paxos_election_step_down(r);
	paxos_acceptor_release(r);
}
