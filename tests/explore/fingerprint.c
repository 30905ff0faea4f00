// SPDX-License-Identifier: GPL-2.0
/*
 * The search merges the states of a node that have the same fingerprint.  The fingerprint covers
 * every byte of the node except for the fields that are cleared here, so a new field counts by
 * default.  A field may be cleared only if it cannot affect what the search observes; audit.c
 * tests that.
 */
#include "explore.h"

#define CLEAR(field)	memset(&(field), 0, sizeof(field))

/* The number of a message without the fields that only reach cleared fields of its receiver. */
u16 fingerprint_message(u16 number)
{
	const struct message *message = message_at(number);
	union {
		struct paxos_wire_body fields;
		u8 bytes[BODY_MAX];
	} copy;
	struct paxos_wire_body *body = &copy.fields;

	memcpy(&copy, message->body, message->length);
	switch (message->type) {
	case PAXOS_ACCEPT:
		body->number = 0;	/* an LSN */
		break;
	case PAXOS_ACCEPTED:
		body->number = 0;	/* an LSN */
		if (!(le16_to_cpu(body->flags) & PAXOS_FLAG_DIRECT))
			body->commit = 0;
		break;
	case PAXOS_PROMISE:
		body->echo = 0;		/* an LSN */
		if (le16_to_cpu(body->count) == 1)
			body->number = cpu_to_le64(1);	/* only a split promise needs it */
		break;
	case PAXOS_HEARTBEAT:
		body->echo = 0;		/* an LSN or the time */
		break;
	case PAXOS_HEARTBEAT_ACK:
		body->echo = 0;		/* the time */
		body->commit = 0;
		body->flags &= ~cpu_to_le16(PAXOS_FLAG_WRITING);
		if (!budget.events[EVENT_CHANGE])
			body->slot = 0;	/* the durable commit index */
		break;
	case PAXOS_PREPARE:
	case PAXOS_LEARNT:
	case PAXOS_TRIMMED:
	case PAXOS_BARRIER_ANSWER:
	case PAXOS_READ:
	case PAXOS_READ_ACK:
		body->commit = 0;
		break;
	}
	return intern_message(message->from, message->to, message->type, &copy, message->length);
}

/* Only ticks read these, and there are no ticks. */
static void clear_timers(struct paxos_replica *r)
{
	CLEAR(r->random);
	CLEAR(r->deadline_us);
	CLEAR(r->awaits_voters);
	CLEAR(r->election.leader_heard_us);
	CLEAR(r->phase1.sent_us);
	CLEAR(r->heartbeat.sent_us);
	CLEAR(r->heartbeat.delayed_from);
	CLEAR(r->heartbeat.delayed_us);
	CLEAR(r->heartbeat.proposed);
	CLEAR(r->heartbeat.proposed_us);
	CLEAR(r->journal.waiting_us);
	CLEAR(r->pending.delivered_us);
	CLEAR(r->barriers.answered_us);
	CLEAR(r->snapshot.trimmed_us);
	CLEAR(r->basic.backoff_us);
	r->basic.next_round_us = r->basic.next_round_us > NOW_US;
}

/* An LSN matters only as the number of writes that must still end before it is durable. */
static void reduce_lsn(u64 *lsn, u64 durable)
{
	*lsn -= port_min(*lsn, durable);
}

static void reduce_lsns(struct paxos_replica *r, u64 durable)
{
	reduce_lsn(&r->acceptor.promised.lsn, durable);
	reduce_lsn(&r->acceptor.promise.lsn, durable);
	reduce_lsn(&r->phase1.ballot_lsn, durable);
	reduce_lsn(&r->journal.commit.lsn, durable);
	reduce_lsn(&r->journal.commit.previous_lsn, durable);
	reduce_lsn(&r->snapshot.base_lsn, durable);
	for (u32 i = 0; i < PAXOS_WIDE_SLOTS; i++)
		reduce_lsn(&r->slot[i].lsn, durable);
	CLEAR(r->journal.durable_lsn);
	CLEAR(r->journal.awaited_lsn);
	if (!r->journal.commit.previous_lsn)
		CLEAR(r->journal.commit.previous);
	/* Only HELLOs report the durable promise. */
	CLEAR(r->acceptor.promised.durable);
	CLEAR(r->acceptor.promised.previous);
	CLEAR(r->acceptor.promised.previous_lsn);
}

/* These decide when and where LEARN and TABLE_WANTED are sent, which events do instead. */
static void clear_requests(struct paxos_replica *r)
{
	CLEAR(r->fetch);
	CLEAR(r->learner.behind_us);
	CLEAR(r->repair.turn);
	CLEAR(r->repair.peer);
	CLEAR(r->repair.sent_us);
	CLEAR(r->install.peer);
	CLEAR(r->install.began_us);
	CLEAR(r->install.sent_us);
	if (!r->feeds.active)
		CLEAR(r->feeds);
}

static void reduce_peer(struct paxos_peer *peer)
{
	u64 durable = budget.events[EVENT_CHANGE] ? peer->watermark.durable : 0;

	/* For HELLOs, except that the durable commit index completes a change. */
	CLEAR(peer->watermark);
	peer->watermark.durable = durable;
	/* For timeouts, and for choosing the peer that gets a request. */
	CLEAR(peer->commit);
	CLEAR(peer->stream_slot);
	CLEAR(peer->loss);
	CLEAR(peer->unanswered_us);
	CLEAR(peer->acked_us);
	CLEAR(peer->idle_us);
	CLEAR(peer->requested_us);
	CLEAR(peer->rtt_us);
	/* A promise of one part is complete on arrival. */
	if (peer->collected.count <= 1)
		CLEAR(peer->collected);
}

/* The next campaign or election sets these before they are read. */
static void clear_ended_ballot(struct paxos_replica *r)
{
	if (!r->ballot) {
		CLEAR(r->phase1.first);
		CLEAR(r->phase1.held);
		CLEAR(r->phase1.ballot_lsn);
		CLEAR(r->phase1.reported_commit);
		CLEAR(r->phase1.reported_slot);
		CLEAR(r->phase1.faults);
	}
	if (!paxos_leads(r)) {
		CLEAR(r->proposer.next_slot);
		CLEAR(r->commit_sent);
		CLEAR(r->heartbeat.origins_notified);
		for (u32 i = 0; i < NODES; i++)
			CLEAR(r->peer[i].acked);
	}
	if (!paxos_leads(r) || budget.indirect)
		CLEAR(r->votes.own);
}

/* Can a follower ever be sent votes? */
static bool followers_count(const struct paxos_replica *r)
{
	return paxos_broadcasts(r) || !(budget.indirect || budget.basic);
}

/*
 * A follower's count matters only while it can decide the slot.  The follower adds its own vote
 * again with each vote that arrives.
 */
static bool count_matters(const struct paxos_replica *r, const struct paxos_slot *slot)
{
	return followers_count(r) && !slot->chosen && slot->vote_ballot >= slot->ballot &&
	       slot->votes & ~paxos_bit(r->self);
}

/* These positions matter only while they are above the commit index. */
static void reduce_votes(struct paxos_replica *r)
{
	if (r->votes.highest <= r->commit)
		CLEAR(r->votes.highest);
	if (r->votes.own.durable <= r->commit)
		CLEAR(r->votes.own.durable);
	if (r->votes.own.disclosed <= r->commit || !budget.events[EVENT_BARRIER])
		CLEAR(r->votes.own.disclosed);
	if (!r->votes.own.readers) {
		CLEAR(r->votes.own.awaited);
		CLEAR(r->votes.own.reported);
	}
}

static void reduce_slot(const struct paxos_replica *r, struct paxos_slot *slot)
{
	if (slot->slot <= r->delivered || (!r->ballot && !count_matters(r, slot))) {
		CLEAR(slot->votes);
		CLEAR(slot->vote_ballot);
	}
	if (slot->slot <= r->delivered || !r->ballot)
		CLEAR(slot->proposed);
	if (!r->ballot || slot->slot < r->proposer.next_slot) {
		CLEAR(slot->report_ballot);
		CLEAR(slot->report);
	}
	CLEAR(slot->sent_us);
	CLEAR(slot->position);
	intern_value(&slot->entry.value);
	intern_value(&slot->report.value);
}

static void reduce_promise(struct paxos_promise *promise)
{
	if (!promise->ballot)
		CLEAR(*promise);
	CLEAR(promise->number);
	CLEAR(promise->sent_us);
	for (u32 i = 0; i < PAXOS_WIDE_AHEAD; i++) {
		struct paxos_item *item = &promise->item[i];
		struct paxos_entry entry = item->entry;

		CLEAR(item->watermark);	/* the rest of the union */
		item->entry = entry;
		intern_value(&item->entry.value);
		if (i >= promise->items)
			CLEAR(*item);
	}
}

/* Move the queues' contents to the start of their pool. */
static void reduce_queue(struct paxos_replica *r)
{
	struct paxos_turns old = r->turns;
	u16 link = 0;

	CLEAR(r->turns);
	/* No budget has enough slots to use up a turn, so its weight does not matter. */
	r->turns.turn = old.turn;
	r->turns.members = old.members;
	for (u32 i = 0; i < PAXOS_MEMBERS_MAX; i++) {
		r->turns.queue[i].count = old.queue[i].count;
		for (u16 at = old.queue[i].first; at; at = old.next[at - 1]) {
			r->turns.element[link] = old.element[at - 1];
			intern_value(&r->turns.element[link++].entry.value);
		}
	}
}

static void reduce_conditions(struct paxos_conditions *c)
{
	for (u32 i = 0; i < PAXOS_WAITING_MAX; i++) {
		intern_value(&c->waiting[i].value);
		if (i >= c->count)
			CLEAR(c->waiting[i]);
	}
}

static void reduce_replica(struct paxos_replica *r, u64 durable_lsn)
{
	clear_timers(r);
	reduce_lsns(r, durable_lsn);
	clear_requests(r);
	clear_ended_ballot(r);
	reduce_votes(r);
	for (u32 i = 0; i < NODES; i++)
		reduce_peer(&r->peer[i]);
	for (u32 i = 0; i < PAXOS_WIDE_SLOTS; i++)
		reduce_slot(r, &r->slot[i]);
	for (u32 i = r->phase1.faults; i < PAXOS_FAULTS_MAX; i++)
		CLEAR(r->phase1.fault[i]);
	reduce_promise(&r->acceptor.promise);
	reduce_queue(r);
	reduce_conditions(&r->conditions);
	CLEAR(r->acceptor.replies);
	/* Only HELLOs compare histories. */
	CLEAR(r->history);
	/* Flow control, which values of two bytes never reach, and batching, which is off. */
	CLEAR(r->proposer.open_limit);
	r->pipeline = (struct paxos_pipeline) { .asked = r->pipeline.asked && !r->table.widened };
	CLEAR(r->delivered_bytes);
	CLEAR(r->share);
	CLEAR(r->deferred);
	/* Only a restart or a change depends on the commit index in the journal. */
	if (!budget_restarts() && !budget.events[EVENT_CHANGE]) {
		CLEAR(r->journal.commit.value);
		CLEAR(r->journal.commit.lsn);
		CLEAR(r->journal.commit.previous);
		CLEAR(r->journal.commit.previous_lsn);
		CLEAR(r->journal.commit.durable);
	}
}

static int compare_numbers(const void *a, const void *b)
{
	return *(const u16 *)a - *(const u16 *)b;
}

static void reduce_batch(struct batch *batch)
{
	struct batch all = *batch;

	/* The order of messages does not matter. */
	for (u32 i = 0; i < batch->holds; i++)
		batch->held[i] = fingerprint_message(batch->held[i]);
	qsort(batch->held, batch->holds, sizeof(batch->held[0]), compare_numbers);
	if (budget_restarts())
		return;
	/* Without restarts, a record matters only if it will become a vote. */
	CLEAR(batch->records);
	CLEAR(batch->record);
	for (u32 i = 0; i < all.records; i++)
		if (record_at(all.record[i])->type == PAXOS_RECORD_ACCEPTED)
			batch->record[batch->records++] = all.record[i];
}

static void reduce_disk(struct disk *disk)
{
	CLEAR(disk->lsn);
	reduce_batch(&disk->in_flight);
	reduce_batch(&disk->next);
	if (!budget_restarts()) {
		CLEAR(disk->records);
		CLEAR(disk->record);
	}
}

u64 fingerprint_node(const struct node *node)
{
	struct node copy = *node;

	reduce_replica(&copy.replica, node->disk.lsn);
	reduce_disk(&copy.disk);
	return hash_bytes(0, &copy, sizeof(copy));
}
