// SPDX-License-Identifier: GPL-2.0
/*
 * Admission: the bootstrap, and refusing nodes that must not take part (rule 10).
 */
#include "../state/state.h"

/* This node's own disk is known from the start; so is what the superblock lists. */
void paxos_admission_init(struct paxos_replica *r)
{
	r->confirmed = !r->settings.fresh && !r->settings.join;
}

/*
 * Was @node removed by a change that is complete?  Before it is, the others may lack what
 * it knows of the slots that it governs (row 36).
 */
bool paxos_removal_complete(const struct paxos_replica *r, u16 node)
{
	return paxos_table_removed(&r->table, node) &&
	       (r->complete >= r->table.newest.slot ||
		paxos_config_find(&r->table.older, node) < 0);
}

/* It goes back to the very session that spoke: to nobody else does it mean anything. */
static void send_refused(struct paxos_replica *r, struct paxos_effects *fx, u64 why, u16 node)
{
	struct paxos_message m = {
		.type = PAXOS_REFUSED,
		.slot = r->complete,
		.number = why,
		.flags = (paxos_removal_complete(r, node) ? PAXOS_FLAG_COMPLETE : 0) |
			 (r->confirmed ? 0 : PAXOS_FLAG_FRESH),
	};

	paxos_reply(fx, &m);
}

/* Said once for as long as it goes on. */
static bool notice_is_due(const struct paxos_replica *r, u64 last_us)
{
	return !last_us || r->now_us - last_us > 4 * paxos_election_us(r);
}

/* Somebody that claims to be @from, and is not it. */
void paxos_refuse_peer(struct paxos_replica *r, struct paxos_effects *fx, u8 from, u8 why)
{
	struct paxos_peer *peer = &r->peer[from];

	send_refused(r, fx, why, r->member[from].node);
	if (notice_is_due(r, peer->refused_us) || peer->refused_why != why)
		paxos_notice(r, PAXOS_NOTICE_REFUSED, r->member[from].node, 0, why);
	peer->refused = true;
	peer->refused_us = r->now_us;
	peer->refused_why = why;
}

/* Our own log shows that the sender's id was removed (rule 13). */
void paxos_refuse_removed(struct paxos_replica *r, u16 node, struct paxos_effects *fx)
{
	send_refused(r, fx, PAXOS_REFUSED_REMOVED, node);
}

/* Somebody whose id is not in the configuration. */
void paxos_refuse_nonmember(struct paxos_replica *r, const struct paxos_message *hello, u16 node,
			    struct paxos_effects *fx)
{
	/* A removal from this log must not stop the node with that id in another log. */
	u8 why = paxos_table_removed(&r->table, node) && !paxos_identity_foreign(r, hello, node) ?
		 PAXOS_REFUSED_REMOVED : PAXOS_REFUSED_UNKNOWN;

	/* Who joins knows no configuration to refuse by. */
	if (paxos_joining(r))
		return;
	send_refused(r, fx, why, node);
	if (node != r->admission.nonmember || notice_is_due(r, r->admission.nonmember_us))
		paxos_notice(r, PAXOS_NOTICE_REFUSED, node, 0, why);
	r->admission.nonmember = node;
	r->admission.nonmember_us = r->now_us;
}

/* Rule 7: this disk once said what it knows nothing of. */
void paxos_mark_forgotten(struct paxos_replica *r, u16 by)
{
	if (!r->forgotten)
		r->admission.forgotten_by = by;
	r->forgotten = true;
}

/* A peer does not take us for who we say we are. */
void paxos_on_refused(struct paxos_replica *r, const struct paxos_hdr *hdr,
		      const struct paxos_message *m)
{
	if (hdr->to_session != r->settings.nonce)
		return;
	if (notice_is_due(r, r->admission.refused_us) || r->admission.refused_why != m->number)
		paxos_notice(r, PAXOS_NOTICE_REFUSED_US, hdr->from, 0, m->number);
	r->admission.refused_us = r->now_us;
	r->admission.refused_by = hdr->from;
	r->admission.refused_why = m->number;
	r->admission.refused_fresh = m->flags & PAXOS_FLAG_FRESH;
	switch (m->number) {
	case PAXOS_REFUSED_STALE:
		paxos_mark_forgotten(r, hdr->from);
		break;
	case PAXOS_REFUSED_REMOVED:
		r->admission.removed = true;
		r->admission.removal_complete |= (m->flags & PAXOS_FLAG_COMPLETE) != 0;
		paxos_membership_on_report(r, m->slot);
		break;
	}
}

/*
 * Rule 10: does this HELLO confirm, for every voter, the disk that we know?  Who was
 * formatted with other voters may know all of ours, and yet counts votes by its own.
 */
static bool confirms_ours(const struct paxos_replica *r, const struct paxos_message *m, u8 from)
{
	struct paxos_cursor cursor = {};
	struct paxos_item item;
	u32 same = 0;
	int member;

	if (r->crosscheck.dissenters & paxos_bit(from))
		return false;
	while (paxos_message_next(m, &cursor, &item)) {
		member = paxos_replica_member(r, item.slot);
		if (member >= 0 && r->member[member].known && item.watermark.known &&
		    !memcmp(r->member[member].disk, item.watermark.disk, 16))
			same |= paxos_bit(member);
	}
	return (same & r->voters) == r->voters;
}

/*
 * A voter of the first configuration that is confirmed has seen every voter confirm the same
 * disks, us too: some of them may be gone for good before we see so ourselves.
 */
static bool vouches(const struct paxos_replica *r, const struct paxos_message *m, u8 from)
{
	return !(m->flags & PAXOS_FLAG_FRESH) && r->voters & paxos_bit(from) &&
	       !r->table.newest.slot && r->peer[from].confirms_disks;
}

/* Check whether the HELLO @m confirms the disks that this node has recorded. */
void paxos_admission_on_hello(struct paxos_replica *r, const struct paxos_message *m, u8 from)
{
	struct paxos_peer *peer = &r->peer[from];

	peer->confirms_disks = confirms_ours(r, m, from);
	if (vouches(r, m, from)) {
		r->admission.vouched = true;
		r->founder.log_format = r->founder.log_format ?: peer->summary.founder_format;
	}
}

/* Rule 10: all voters have durably confirmed the same disks, and so have we. */
static bool all_agree(const struct paxos_replica *r)
{
	unsigned int i;

	for (i = 0; i < r->members; i++) {
		if (i == r->self || !(r->voters & paxos_bit(i)))
			continue;
		if (!r->admission.vouched && !(r->peer[i].confirms_disks && r->member[i].known))
			return false;
		if (!paxos_is_durable(r, r->peer[i].disk_lsn))
			return false;
	}
	return true;
}

/* A fresh node whose peers all agree writes so; it takes part when that is durable. */
void paxos_admission_written(struct paxos_replica *r, struct paxos_effects *fx)
{
	struct paxos_record record = { .type = PAXOS_RECORD_CONFIRMED };

	if (r->confirmed || r->failed || r->settings.join || r->founder.displaced_by)
		return;
	if (r->admission.confirmed_lsn) {
		if (paxos_is_durable(r, r->admission.confirmed_lsn)) {
			r->confirmed = true;
			paxos_notice(r, PAXOS_NOTICE_CONFIRMED, 0, 0, 0);
			/* A sole founder has already waited while it listened. */
			if (r->other_members)
				paxos_election_reset_timer(r);
		}
		return;
	}
	if (paxos_identity_listens(r) || !all_agree(r) || !paxos_batch_has_room(fx->batch, 1, 0))
		return;
	r->founder.log_format = paxos_founders_log_format(r);
	record.ballot = r->founder.log_format;
	paxos_batch_append(fx->batch, &record);
	fx->batch->urgent = true;
	r->admission.confirmed_lsn = fx->batch->sequence;
}
