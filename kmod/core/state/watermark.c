// SPDX-License-Identifier: GPL-2.0
/*
 * Claims: what is known of a peer's lives outlives our own (rule 10).
 *
 * Were it kept in memory alone, all would have to do no more than start again at
 * once for an image of one of their disks to be taken for it.  So the journal says of
 * each peer which life of it was the last that is known, and what it had promised and
 * known by then.  A record is written when a new life is met, and with each table,
 * behind which replay may begin.  Nobody waits for it: a claim that is lost refuses
 * nobody.
 */
#include "state.h"

/*
 * A life of @peer, its @incarnation'th, has said so much.  What earlier lives said
 * is kept apart: of it, no HELLO of this life may fall short.
 */
void paxos_watermark_raise(struct paxos_peer *peer, const struct paxos_watermark *reported)
{
	struct paxos_watermark *watermark = &peer->watermark;

	if (reported->incarnation > watermark->incarnation) {
		peer->settled_promised = watermark->promised;
		peer->settled_durable = watermark->durable;
		peer->settled_written = watermark->written;
		watermark->incarnation = reported->incarnation;
		watermark->session_tag = reported->session_tag;
	} else if (reported->incarnation == watermark->incarnation) {
		watermark->session_tag = watermark->session_tag ?: reported->session_tag;
	} else if (reported->incarnation < watermark->incarnation) {
		peer->settled_promised = port_max(peer->settled_promised, reported->promised);
		peer->settled_durable = port_max(peer->settled_durable, reported->durable);
		peer->settled_written = port_max(peer->settled_written, reported->written);
	}
	watermark->promised = port_max(watermark->promised, reported->promised);
	watermark->durable = port_max(watermark->durable, reported->durable);
	watermark->written = port_max(watermark->written, reported->written);
}

/* What a message tells of what is durable at its sender, by the time that it left. */
void paxos_watermark_on_message(struct paxos_replica *r, const struct paxos_message *m, u8 from)
{
	struct paxos_peer *peer = &r->peer[from];
	struct paxos_watermark reported = { .incarnation = peer->incarnation };

	if (peer->forgotten)
		return;
	switch (m->type) {
	case PAXOS_PROMISE:
		reported.promised = m->ballot;
		reported.written = m->echo;
		break;
	case PAXOS_ACCEPTED:
		reported.promised = m->ballot;
		reported.written = m->number;
		break;
	case PAXOS_PREPARE:
		reported.promised = m->ballot;
		break;
	/* A leader's own votes are in its journal, too; older modules do not say how far it is. */
	case PAXOS_ACCEPT:
		reported.promised = m->ballot;
		reported.written = m->number;
		break;
	case PAXOS_HEARTBEAT:
		if (m->flags & PAXOS_FLAG_QUIET && paxos_peer_log_format(r, from) > 1)
			reported.written = m->echo;
		break;
	case PAXOS_HEARTBEAT_ACK:
		reported.durable = m->slot;
		break;
	default:
		return;
	}
	paxos_watermark_raise(peer, &reported);
}

/* The record that confirms @member's disk, with what is known of it. */
void paxos_watermark_record(struct paxos_replica *r, struct paxos_effects *fx, u8 member)
{
	struct paxos_peer *peer = &r->peer[member];
	const struct paxos_watermark *watermark = &peer->watermark;
	struct paxos_record record = {
		.type = PAXOS_RECORD_PEER,
		.slot = r->member[member].node,
		.ballot = watermark->promised,
		.entry.id = {
			.incarnation = watermark->incarnation,
			.nonce = watermark->session_tag,
			.sequence = watermark->durable,
		},
	};

	memcpy(record.disk, r->member[member].disk, sizeof(record.disk));
	paxos_batch_append(fx->batch, &record);
	peer->recorded_incarnation = watermark->incarnation;
	peer->recorded_tag = watermark->session_tag;
}

static bool is_kept(const struct paxos_replica *r, u8 member)
{
	return member != r->self && r->member[member].known &&
	       (r->newest.members | r->older.members) & paxos_bit(member);
}

/* @member was met, in a life that the journal does not know yet. */
void paxos_watermark_record_new(struct paxos_replica *r, struct paxos_effects *fx, u8 member)
{
	const struct paxos_peer *peer = &r->peer[member];

	if (!is_kept(r, member) || peer->forgotten || fx->journal_full ||
	    (peer->recorded_incarnation == peer->watermark.incarnation &&
	     peer->recorded_tag == peer->watermark.session_tag))
		return;
	/* Replay finds the id in the configuration by then. */
	paxos_record_commit(r, fx);
	paxos_watermark_record(r, fx, member);
	fx->batch->urgent = true;
}

/* A table is written: what stands before it may go. */
void paxos_watermark_record_all(struct paxos_replica *r, struct paxos_effects *fx)
{
	unsigned int i;

	for (i = 0; i < r->members; i++)
		if (is_kept(r, i))
			paxos_watermark_record(r, fx, i);
}

/* What the journal says of @member is as good as if it were said now. */
void paxos_watermark_restore(struct paxos_replica *r, const struct paxos_record *record, u8 member)
{
	const struct paxos_proposal_id *session_tag = &record->entry.id;
	struct paxos_peer *peer = &r->peer[member];
	struct paxos_watermark reported = {
		.incarnation = session_tag->incarnation,
		.session_tag = session_tag->nonce,
		.promised = record->ballot,
		.durable = session_tag->sequence,
	};

	paxos_watermark_raise(peer, &reported);
	peer->recorded_incarnation = peer->watermark.incarnation;
	peer->recorded_tag = peer->watermark.session_tag;
}
