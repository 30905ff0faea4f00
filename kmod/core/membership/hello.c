// SPDX-License-Identifier: GPL-2.0
/*
 * Contact: who is there, and with which disk (rule 10).
 *
 * Each start of a node draws a nonce, its session.  A HELLO that names the
 * receiver's session proves that its sender is alive now; from then on each
 * datagram names both sessions, so that one delayed from an earlier life
 * decides nothing.
 *
 * A HELLO also says which disk each id was confirmed to have.  The first disk
 * that shows up for an id is written to the journal and is the only one ever
 * taken for it.  A fresh voter takes part only when every voter has confirmed
 * the very same disks.
 *
 * What a peer once said of itself, durably, it never says less of: its starts, its
 * promise, its commit index, the length of its journal, so that no vote that it gave
 * can be missing.  HELLOs spread what is known of each.  Who does say
 * less is an older image of that disk: it is told so, and votes no more (rule 7).
 * An image that was started often enough says no less; but a disk keeps the sessions
 * of its newest starts, and a HELLO tells its receiver which one of them is known.
 */
#include "../../../include/paxos/version.h"
#include "../format/datagram.h"
#include "../state/state.h"

/*
 * May a datagram of @from be listened to?  Both sessions must be of now.  If
 * they are not, one of us was restarted: say hello.
 */
bool paxos_hello_check_sessions(struct paxos_replica *r, const struct paxos_hdr *hdr, u8 from)
{
	struct paxos_peer *peer = &r->peer[from];

	if (hdr->to_session == r->settings.nonce && hdr->from_session == peer->session)
		return true;
	peer->hello_due = true;
	r->slow_path = true;
	return false;
}

/* The leader that we hear, for those that do not; ourselves if we lead. */
static u64 leader_heard(const struct paxos_replica *r)
{
	int leader = paxos_leader(r);

	if (paxos_leads(r))
		return r->ballot;
	/* We could not relay to it. */
	if (leader >= 0 && r->peer[leader].one_way)
		return 0;
	return r->now_us - r->election.leader_heard_us < paxos_election_us(r) ?
	       r->leader_ballot : 0;
}

/* What may be held against us: nothing that could be lost. */
static void own_watermark(const struct paxos_replica *r, struct paxos_watermark *watermark)
{
	*watermark = (struct paxos_watermark) {
		.known = true,
		.incarnation = r->settings.incarnation,
		.session_tag = paxos_session_tag(r->settings.nonce),
		.promised = r->acceptor.promised.durable,
		.durable = r->journal.commit.durable,
		.written = r->journal.durable_lsn,
	};
	memcpy(watermark->disk, r->settings.disk, sizeof(watermark->disk));
}

/* A confirmation counts when it is durable. */
static bool confirmed_durably(const struct paxos_replica *r, unsigned int i)
{
	return i != r->self && r->member[i].node && r->member[i].known &&
	       paxos_is_durable(r, r->peer[i].disk_lsn);
}

/* Not while we join: then we know nothing of it. */
static void put_config_digest(const struct paxos_replica *r, struct paxos_writer *writer)
{
	struct paxos_config_digest own;
	struct paxos_watermark watermark;

	paxos_config_digest_of(&r->table, r->settings.node, &own);
	paxos_config_digest_encode(&own, &watermark);
	if (own.known)
		paxos_writer_disk(writer, r->settings.node, &watermark);
}

/* Which disk each of the members @members was confirmed to have, as far as there is room. */
static void put_disks(const struct paxos_replica *r, struct paxos_writer *writer, u8 to,
		      u32 members)
{
	struct paxos_watermark watermark;
	unsigned int i;

	for (i = 0; i < r->members; i++) {
		if (!(members & paxos_bit(i)) || !confirmed_durably(r, i))
			continue;
		watermark = r->peer[i].watermark;
		/* It is told of the life that we met ourselves: hearsay may be of an image. */
		if (i == to && r->peer[i].session && !r->peer[i].forgotten) {
			watermark.incarnation = r->peer[i].incarnation;
			watermark.session_tag = paxos_session_tag(r->peer[i].session);
		}
		watermark.known = true;
		memcpy(watermark.disk, r->member[i].disk, sizeof(watermark.disk));
		paxos_writer_disk(writer, r->member[i].node, &watermark);
	}
}

static void put_summary(const struct paxos_replica *r, struct paxos_writer *writer, u16 node,
			bool one_way)
{
	struct paxos_summary summary = {
		.version = PAXOS_VERSION_CODE,
		.impairment = paxos_health_impairment(r),
		.links = paxos_health_links(r),
		.founder_format = r->founder.log_format,
		.one_way = one_way,
		.acknowledges = !r->settings.unacknowledged,
		.quorum = paxos_health_quorum(r),
		.finalize = r->upgrade.announced,
		.seeded = r->table.slot != 0,
	};

	memcpy(summary.seed, r->table.seed, sizeof(summary.seed));
	paxos_succession_report(r, &summary);
	paxos_summary_write(&summary, node, writer);
}

/* Itself, who votes, the summary, the voters of two configurations, the receiver. */
static_assert(PAXOS_BODY_SIZE + (4 + 2 * PAXOS_VOTERS_MAX) * sizeof(struct paxos_wire_disk) <=
	      PAXOS_HELLO_MAX, "what a HELLO must say fits a datagram");

/*
 * One datagram: pieces are taken from those alone who are in contact.  Of a large group only
 * voters and the receiver itself are sure to find room.  @to is the index of @node, or -1 for a
 * reply to the datagram at hand.
 */
static void write_hello(struct paxos_replica *r, struct paxos_effects *fx, u16 node, int to)
{
	struct paxos_message m = { .type = PAXOS_HELLO, .commit = r->commit };
	u32 receiver = to < 0 ? 0 : paxos_bit(to), first = r->voters | receiver;
	struct paxos_writer writer;
	struct paxos_watermark watermark;

	own_watermark(r, &watermark);
	m.number = watermark.incarnation;
	m.ballot = watermark.promised;
	m.slot = watermark.durable;
	m.echo = leader_heard(r);
	m.index = fx->journal_used;
	m.count = PAXOS_LOG_FORMAT;
	m.flags = (r->confirmed ? 0 : PAXOS_FLAG_FRESH) |
		  (r->forgotten ? PAXOS_FLAG_FORGOTTEN : 0) | paxos_full_flag(fx);
	paxos_writer_begin(&writer, paxos_effects_buffer(fx), PAXOS_HELLO_MAX);
	paxos_writer_disk(&writer, r->settings.node, &watermark);
	put_config_digest(r, &writer);
	put_summary(r, &writer, node, receiver && !paxos_in_contact(r, to));
	if (receiver) {
		put_disks(r, &writer, to, first);
		put_disks(r, &writer, to, ~first);
	}
	paxos_send_body(fx, receiver, 0, m.type, paxos_writer_end(&writer, &m));
}

/* Reply to a non-member's HELLO.  The reply names no other disks, so it provokes no such reply. */
void paxos_hello_reply(struct paxos_replica *r, u16 node, struct paxos_effects *fx)
{
	write_hello(r, fx, node, -1);
}

static void send_hello(struct paxos_replica *r, struct paxos_effects *fx, u8 to)
{
	write_hello(r, fx, r->member[to].node, to);
	r->peer[to].hello_sent_us = r->now_us;
	r->peer[to].hello_due = false;
	if (r->peer[to].hello_is_reply)
		r->peer[to].reply_sent_us = r->now_us;
	r->peer[to].hello_is_reply = false;
}

/* What the sender of a HELLO knows of others, of the disks that we know, too. */
static void merge_gossip(struct paxos_replica *r, const struct paxos_message *m, u8 from)
{
	struct paxos_cursor cursor = {};
	struct paxos_item item;
	int of;

	while (paxos_message_next(m, &cursor, &item)) {
		of = paxos_replica_member(r, item.slot);
		if (of < 0 || of == r->self || of == from || r->peer[of].forgotten)
			continue;
		if (!item.watermark.known || !r->member[of].known ||
		    memcmp(item.watermark.disk, r->member[of].disk, 16))
			continue;
		paxos_watermark_raise(&r->peer[of], &item.watermark);
	}
}

/*
 * Rule 10: does this HELLO, which names our session, fall short of what its
 * sender's disk once said?  One that was delayed says no more than it did, but
 * never less than what the lives before it said.
 */
static bool is_stale(const struct paxos_replica *r, const struct paxos_hdr *hdr,
		     const struct paxos_message *m, u64 written, u8 from)
{
	const struct paxos_peer *peer = &r->peer[from];
	const struct paxos_watermark *watermark = &peer->watermark;
	bool other = peer->session && hdr->from_session != peer->session;

	/* It knows that it votes no more; but if the true one is here, it is not it. */
	if (m->flags & PAXOS_FLAG_FORGOTTEN)
		return other && !peer->forgotten && paxos_in_contact(r, from);
	/* A disk never has two lives of one number; a stale copy that was refused is not one. */
	if (m->number < watermark->incarnation ||
	    (other && !peer->forgotten && m->number == peer->incarnation) ||
	    (m->number == watermark->incarnation && watermark->session_tag &&
	     watermark->session_tag != paxos_session_tag(hdr->from_session)))
		return true;
	if (m->number == watermark->incarnation)
		return m->ballot < peer->settled_promised || m->slot < peer->settled_durable ||
		       written < peer->settled_written;
	return m->ballot < watermark->promised || m->slot < watermark->durable ||
	       written < watermark->written;
}

/* Was our start number @incarnation the one of @session_tag, as far as this disk knows? */
static bool is_own_session(const struct paxos_replica *r, u64 incarnation, u32 session_tag)
{
	u64 ours = r->settings.incarnation;
	u32 known;

	if (incarnation >= ours)
		return incarnation == ours && session_tag == paxos_session_tag(r->settings.nonce);
	known = r->settings.session_tag[incarnation % PAXOS_SESSION_TAGS];
	return ours - incarnation >= PAXOS_SESSION_TAGS || !known || known == session_tag;
}

/*
 * Rule 10: does the sender know a start of this very disk that this disk does not? Then
 * it is an image of before that start.  Nobody takes anything of ours before it has told
 * us so: its HELLO is what tells us its session.
 */
static bool proves_rollback(const struct paxos_replica *r, const struct paxos_message *m)
{
	struct paxos_cursor cursor = {};
	struct paxos_item item;

	while (paxos_message_next(m, &cursor, &item))
		if (item.slot == r->settings.node && item.watermark.known &&
		    item.watermark.session_tag &&
		    !memcmp(item.watermark.disk, r->settings.disk, sizeof(item.watermark.disk)))
			return !is_own_session(r, item.watermark.incarnation,
					       item.watermark.session_tag);
	return false;
}

/*
 * The first disk seen under an id becomes the id's disk.  Of one that no
 * configuration lists, that is nothing to be kept.
 */
static void record_disk(struct paxos_replica *r, struct paxos_effects *fx, u8 member,
			const u8 *disk)
{
	struct paxos_member *of = &r->member[member];

	of->known = true;
	memcpy(of->disk, disk, sizeof(of->disk));
	if (!((r->newest.members | r->older.members) & paxos_bit(member)))
		return;
	/* Replay finds the id in the configuration by then. */
	paxos_record_commit(r, fx);
	paxos_watermark_record(r, fx, member);
	fx->batch->urgent = true;
	r->peer[member].disk_lsn = fx->batch->sequence;
}

/*
 * Rule 10: no first voter takes part before all of them know each other's disks.  So one that
 * does, and that we do not know, is of a group that began without us.
 */
static bool began_without_us(const struct paxos_replica *r, const struct paxos_message *m, u8 from)
{
	return !(m->flags & PAXOS_FLAG_FRESH) && !r->member[from].known && !r->confirmed &&
	       !r->settings.join && r->voters & paxos_bit(from);
}

/* The sender is alive: its session is the one that counts from now on. */
static void establish_session(struct paxos_replica *r, const struct paxos_hdr *hdr,
			      const struct paxos_message *m, u8 from)
{
	struct paxos_peer *peer = &r->peer[from];

	peer->hello_session = hdr->from_session;
	peer->hello_incarnation = m->number;
	peer->new_session = false;
	if (peer->session == hdr->from_session)
		return;
	peer->session = hdr->from_session;
	peer->seen_tag[m->number % PAXOS_SESSION_TAGS] = paxos_session_tag(hdr->from_session);
	peer->format = hdr->format;
	peer->incarnation = m->number;
	peer->commit = 0;
	peer->one_way_since_us = 0;
	peer->trim = 0;
	memset(peer->loss, 0, sizeof(peer->loss));
	paxos_install_forget_refusal(r, from);
	peer->stream_slot = 0;
	paxos_feed_end(r, from);
	paxos_summary_read(&peer->summary, r->settings.node, m);
	paxos_paths_connect(&r->paths, from, hdr->format,
			    peer->summary.acknowledges && !r->settings.unacknowledged);
	peer->collected = (struct paxos_collected) {};
	peer->hello_due = true;
}

/*
 * Our next HELLO is for the sender of this one, unless that is an earlier life: anybody may send
 * again what it once said, and must not come between us and the newest.  As long as its disk is
 * not known, lives of several may be counted: then all that the newest has is the next word.
 */
static void note_hello_session(struct paxos_replica *r, const struct paxos_hdr *hdr,
			       const struct paxos_message *m, u8 from)
{
	struct paxos_peer *peer = &r->peer[from];

	if (m->number < peer->hello_incarnation && (r->member[from].known || peer->hello_due))
		return;
	if (peer->hello_session != hdr->from_session)
		peer->new_session = m->number > peer->watermark.incarnation;
	peer->hello_session = hdr->from_session;
	peer->hello_incarnation = m->number;
}

/*
 * Does @session, which said HELLO, belong to a life of @member that nobody had met by then?  Of
 * any other, that may be said by whoever recorded it.
 */
bool paxos_replica_is_new_session(const struct paxos_replica *r, u32 member, u64 session)
{
	return r->peer[member].new_session && r->peer[member].hello_session == session;
}

/*
 * It does not know us yet, and waits; but anybody may send again what it once said.  So an
 * answer is due at once as seldom as all that is said of our own accord.
 */
static void schedule_reply(struct paxos_replica *r, struct paxos_peer *peer)
{
	peer->hello_due = true;
	peer->hello_is_reply = true;
	if (!peer->reply_sent_us || r->now_us - peer->reply_sent_us >= paxos_heartbeat_us(r) / 8)
		peer->hello_sent_us = 0;
}

/*
 * This node may have met a non-member that was then reformatted, and added by a change that
 * this node missed.  Only a confirmed node is ahead, so its disk is the one that the log names.
 */
static void drop_earlier_disk(struct paxos_replica *r, const struct paxos_message *m, u8 from)
{
	struct paxos_member *member = &r->member[from];
	struct paxos_cursor cursor = {};
	struct paxos_item own;

	if (!member->known || (r->newest.members | r->older.members) & paxos_bit(from) ||
	    !paxos_message_next(m, &cursor, &own) || own.slot != member->node ||
	    !memcmp(member->disk, own.watermark.disk, sizeof(member->disk)) ||
	    !paxos_identity_ahead(r, m, member->node))
		return;
	paxos_members_reset(r, from);
	member->known = false;
}

/* Is this HELLO of a life that we met before the present one: delayed, or sent again? */
static bool is_past_session(const struct paxos_replica *r, const struct paxos_hdr *hdr,
			    const struct paxos_message *m, u8 from)
{
	const struct paxos_peer *peer = &r->peer[from];

	/* An image counts from a lower number: the life that is silent may be the earlier one. */
	if (m->flags & PAXOS_FLAG_FORGOTTEN && !peer->forgotten && !paxos_in_contact(r, from))
		return false;
	return hdr->from_session != peer->session && m->number <= peer->incarnation &&
	       peer->seen_tag[m->number % PAXOS_SESSION_TAGS] ==
	       paxos_session_tag(hdr->from_session);
}

void paxos_on_hello(struct paxos_replica *r, const struct paxos_hdr *hdr,
		    const struct paxos_message *m, u8 from, struct paxos_effects *fx)
{
	const struct paxos_member *member = &r->member[from];
	struct paxos_peer *peer = &r->peer[from];
	struct paxos_cursor cursor = {};
	struct paxos_item own;

	drop_earlier_disk(r, m, from);
	if (!paxos_message_next(m, &cursor, &own) || own.slot != hdr->from)
		return;
	/* A second host with this id, or a blank disk under an old one. */
	if (member->known && memcmp(member->disk, own.watermark.disk, sizeof(member->disk))) {
		paxos_refuse_peer(r, fx, from, PAXOS_REFUSED_DISK);
		return;
	}
	/*
	 * Of a start of ours it is true whenever it was said; and this HELLO may be the one
	 * that tells us the session by which we are taken.  What we still know we tell.
	 */
	if (proves_rollback(r, m))
		paxos_mark_forgotten(r, hdr->from);
	note_hello_session(r, hdr, m, from);
	if (hdr->to_session != r->settings.nonce) {
		/* This may be old: answer, decide nothing. */
		schedule_reply(r, peer);
		return;
	}
	/* Its disk was not recorded, so earlier sessions may have been another disk's. */
	if (!member->known && peer->session && peer->session != hdr->from_session)
		paxos_members_reset(r, from);
	if (is_past_session(r, hdr, m, from))
		return;
	if (is_stale(r, hdr, m, own.watermark.written, from)) {
		paxos_refuse_peer(r, fx, from, PAXOS_REFUSED_STALE);
		return;
	}
	if (began_without_us(r, m, from)) {
		peer->refused = true;
		peer->refused_us = r->now_us;
		peer->refused_why = PAXOS_REFUSED_UNKNOWN;
		return;
	}
	if (paxos_identity_foreign(r, m, hdr->from)) {
		if (peer->session == hdr->from_session)
			paxos_members_reset(r, from);
		paxos_refuse_peer(r, fx, from, PAXOS_REFUSED_UNKNOWN);
		return;
	}
	establish_session(r, hdr, m, from);
	/* Unless there is another that claims to be it. */
	if (r->now_us - peer->refused_us > paxos_election_us(r))
		peer->refused = false;
	paxos_summary_read(&peer->summary, r->settings.node, m);
	paxos_health_on_report(r, from);
	peer->heard_us = r->now_us;
	paxos_peer_on_commit_report(r, from, m->commit);
	paxos_peer_on_space_report(r, m, from);
	peer->forgotten = m->flags & PAXOS_FLAG_FORGOTTEN;
	peer->fresh = m->flags & PAXOS_FLAG_FRESH;
	peer->log_format = m->count;
	peer->leader_ballot = paxos_ballot_valid(m->echo) ? m->echo : 0;
	paxos_config_digest_decode(m, hdr->from, &peer->config_digest);
	paxos_crosscheck_update(r);
	/* One of two founders with different voter lists will be reformatted. */
	if (!member->known &&
	    (r->confirmed || !peer->fresh || !(r->crosscheck.dissenters & paxos_bit(from))))
		record_disk(r, fx, from, own.watermark.disk);
	paxos_admission_on_hello(r, m, from);
	if (!peer->forgotten)
		paxos_watermark_raise(peer, &(struct paxos_watermark) {
			.incarnation = m->number,
			.session_tag = paxos_session_tag(hdr->from_session),
			.promised = m->ballot,
			.durable = m->slot,
			.written = own.watermark.written,
		});
	paxos_watermark_record_new(r, fx, from);
	merge_gossip(r, m, from);
	if (m->flags & PAXOS_FLAG_FRESH && r->confirmed)
		schedule_reply(r, peer);
}

/*
 * Say hello often to who is not in contact, and, being fresh, to all; else now
 * and then, so that followers, who have nothing to say to each other, know who
 * is up.  Who has gone has nothing more to say.
 */
void paxos_hello_tick(struct paxos_replica *r)
{
	u64 idle_interval_us = paxos_election_us(r) / 4;
	unsigned int i;

	/* More of the log may be known by now. */
	paxos_crosscheck_update(r);
	if (r->admission.removal_complete || r->founder.displaced_by)
		return;
	if (paxos_health_changed(r))
		paxos_schedule_hellos(r);
	for (i = 0; i < r->members; i++) {
		struct paxos_peer *peer = &r->peer[i];
		bool often = !r->confirmed || !paxos_in_contact(r, i);

		if (r->now_us - peer->hello_sent_us >=
		    (often ? 2 * paxos_heartbeat_us(r) : idle_interval_us))
			peer->hello_due = true;
	}
}

/* No more than one HELLO per peer in an eighth of a heartbeat, but for schedule_reply(). */
void paxos_hello_flush(struct paxos_replica *r, struct paxos_effects *fx)
{
	unsigned int i;

	paxos_admission_written(r, fx);
	for (i = 0; i < r->members; i++) {
		struct paxos_peer *peer = &r->peer[i];

		if (!peer->hello_due || !peer->reachable)
			continue;
		if (peer->hello_sent_us &&
		    r->now_us - peer->hello_sent_us < paxos_heartbeat_us(r) / 8) {
			r->slow_path = true;
			continue;
		}
		if (!paxos_effects_fit(fx, PAXOS_SMALL_MESSAGE))
			return;
		send_hello(r, fx, i);
	}
}
