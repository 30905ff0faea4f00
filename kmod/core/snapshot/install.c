// SPDX-License-Identifier: GPL-2.0
/*
 * Installing a snapshot: fetching the table that belongs to it (rule 8).
 *
 * When the application has installed a snapshot through slot T, the replica needs the table at
 * exactly T, from a peer whose commit index is at least T.  It sends TABLE_WANTED to one peer after
 * another.  The table arrives in parts, which are identical on all peers and can therefore be
 * combined.  A node that was formatted to join has no member list, so it fetches the table at slot
 * 0 on its own, without a call from the application.
 *
 * This file owns r->install.  It runs in the steps for PAXOS_EVENT_INSTALLED, TABLE_WANTED and
 * TABLE, and sends its requests from the slow path of flush.
 */
#include "../state/state.h"

static void refuse_install(struct paxos_effects *fx, u64 cookie, u8 why, u64 slot)
{
	struct paxos_answer a = { .outcome = PAXOS_OUTCOME_REFUSED, .why = why, .slot = slot };

	paxos_answer(fx, cookie, &a);
}

static void begin_install(struct paxos_replica *r, u64 slot, u64 cookie)
{
	struct paxos_install *install = &r->install;

	install->slot = slot;
	install->cookie = cookie;
	install->active = true;
	install->peer = r->self;
	install->began_us = r->now_us;
	install->sent_us = 0;
	install->refused = 0;
	install->count = 0;
	install->received = 0;
}

/*
 * The application has installed a snapshot through @slot.  @cookie is answered at once if the
 * request is refused or this node already has those slots, and otherwise when the table is durable.
 */
void paxos_install(struct paxos_replica *r, u64 slot, u64 cookie, struct paxos_effects *fx)
{
	struct paxos_answer done = { .outcome = PAXOS_OUTCOME_CHOSEN, .slot = slot };

	if (r->failed || slot > PAXOS_SLOT_LIMIT)
		refuse_install(fx, cookie, PAXOS_WHY_NOT_CHOSEN, r->commit);
	else if (slot < r->trim)
		refuse_install(fx, cookie, PAXOS_WHY_TRIMMED, r->trim);
	else if (slot <= r->commit && !paxos_joining(r) && !paxos_repair_any(r, slot))
		paxos_answer(fx, cookie, &done);
	else if (r->install.active && r->install.cookie)
		refuse_install(fx, cookie, PAXOS_WHY_BUSY, r->install.slot);
	else
		begin_install(r, slot, cookie);
}

/*
 * Cancel the request with @cookie; false if there is none.  Nothing has changed yet, and a table
 * that arrives later is ignored, so the request is reported as refused.
 */
bool paxos_install_cancel(struct paxos_replica *r, u64 cookie, struct paxos_effects *fx)
{
	if (!cookie || !r->install.active || r->install.cookie != cookie)
		return false;
	refuse_install(fx, cookie, PAXOS_WHY_NO_PEER, 0);
	r->install.active = false;
	return true;
}

/* ---- serving a table ---- */

/*
 * A peer requests the table at a slot.  The caller builds it from the base table and the later
 * entries in the journal (struct paxos_serve).
 */
void paxos_on_table_wanted(struct paxos_replica *r, const struct paxos_message *m, u8 from,
			   struct paxos_effects *fx)
{
	struct paxos_message refusal = {
		.type = PAXOS_TABLE,
		.slot = m->slot,
		.commit = r->commit,
		.number = r->trim,
	};

	/* An outvoted node's table may be wrong, and must not spread. */
	if (paxos_joining(r) || r->crosscheck.outvoted || m->slot > r->delivered)
		return;
	if (m->slot < r->trim)
		paxos_send(fx, paxos_bit(from), 0, &refusal);
	else if (fx->serves < PAXOS_SERVES_MAX)
		fx->serve[fx->serves++] = (struct paxos_serve) {
			.to = from,
			.table = true,
			.from = m->slot,
			.count = m->slot - r->trim,
		};
}

/* The number of TABLE messages that an encoded table of @length bytes needs. */
u32 paxos_table_parts(u32 length)
{
	return length ? (length - 1) / PAXOS_TABLE_PART_SIZE + 1 : 0;
}

/*
 * Write TABLE message @index for the encoded table at @slot to @out, which holds PAXOS_MESSAGE_MAX
 * bytes.  Returns the length of the message.
 */
u32 paxos_table_part(const u8 *table, u32 length, u64 slot, u32 index, u8 *out)
{
	u32 offset = index * PAXOS_TABLE_PART_SIZE;
	struct paxos_message m = {
		.type = PAXOS_TABLE,
		.slot = slot,
		.commit = slot,
		.index = index,
		.count = paxos_table_parts(length),
	};
	struct paxos_writer writer;

	paxos_writer_begin(&writer, out, PAXOS_MESSAGE_MAX);
	paxos_writer_bytes(&writer, table + offset,
			   port_min(length - offset, PAXOS_TABLE_PART_SIZE));
	return paxos_writer_end(&writer, &m);
}

/* Like paxos_table_part(), for the refusal of a @slot below this node's trim point @trim. */
u32 paxos_table_refusal(u64 slot, u64 trim, u8 *out)
{
	struct paxos_message m = {
		.type = PAXOS_TABLE,
		.slot = slot,
		.commit = trim,
		.number = trim,
	};
	struct paxos_writer writer;

	paxos_writer_begin(&writer, out, PAXOS_MESSAGE_MAX);
	return paxos_writer_end(&writer, &m);
}

/* ---- fetching a table ---- */

/* Has member @i refused the request, or trimmed beyond its slot? */
static bool peer_refuses(const struct paxos_replica *r, unsigned int i)
{
	return r->install.refused & paxos_bit(i) || r->peer[i].trim > r->install.slot;
}

/*
 * The next peer after the last one asked that may have the table; -1: none.  Unresponsive peers
 * come last.  So do peers whose commit index is exactly the requested slot, because for slot 0 they
 * may be joining too.
 */
static int pick_table_source(const struct paxos_replica *r)
{
	unsigned int n, i;
	int other = -1;

	for (n = 1; n <= r->members; n++) {
		i = (r->install.peer + n) % r->members;
		if (i != r->self && paxos_in_contact(r, i) && !peer_refuses(r, i) &&
		    r->peer[i].commit >= r->install.slot && paxos_history_allows_snapshot(r, i)) {
			if (r->peer[i].commit > r->install.slot && !paxos_is_unresponsive(r, i))
				return i;
			if (other < 0)
				other = i;
		}
	}
	return other;
}

/* The lowest trim point of the refusing peers in contact; 0: there is none. */
static u64 lowest_refusing_trim(const struct paxos_replica *r)
{
	u64 lowest = ~0ull;
	unsigned int i;

	for (i = 0; i < r->members; i++)
		if (i != r->self && paxos_in_contact(r, i) && peer_refuses(r, i))
			lowest = port_min(lowest, r->peer[i].trim);
	return lowest == ~0ull ? 0 : lowest;
}

/*
 * Is the slot beyond the log of every member, although the peers in contact have had time to report
 * it?  A peer that had the slot when it was last heard may return.
 */
static bool is_beyond_log(const struct paxos_replica *r)
{
	bool informed = r->members == 1;
	unsigned int i;

	for (i = 0; i < r->members; i++) {
		if ((i == r->self ? r->commit : r->peer[i].commit) >= r->install.slot)
			return false;
		informed |= i != r->self && paxos_in_contact(r, i);
	}
	return informed && r->drained_us >= r->install.began_us + paxos_election_us(r);
}

/* No peer in contact can supply the table.  Fail the request unless waiting may help. */
static void fail_if_hopeless(struct paxos_replica *r, struct paxos_effects *fx)
{
	struct paxos_install *install = &r->install;
	u64 trim = lowest_refusing_trim(r);

	if (!install->cookie || fx->answers == PAXOS_ANSWERS_MAX)
		return;
	if (trim)
		refuse_install(fx, install->cookie, PAXOS_WHY_TRIMMED, trim);
	else if (is_beyond_log(r))
		refuse_install(fx, install->cookie, PAXOS_WHY_NOT_CHOSEN, r->commit);
	else
		return;
	install->active = false;
}

/* Finish the request if this node has learned all of the snapshot's slots in the meantime. */
static bool finish_if_learned(struct paxos_replica *r, struct paxos_effects *fx)
{
	struct paxos_install *install = &r->install;

	if (install->slot > r->commit || paxos_joining(r) || fx->answers == PAXOS_ANSWERS_MAX ||
	    paxos_repair_any(r, install->slot) || !paxos_trim_ready(r))
		return false;
	install->active = false;
	paxos_install(r, install->slot, install->cookie, fx);
	return true;
}

/* Send TABLE_WANTED to the next peer if none was asked yet, or the last refused or timed out. */
void paxos_install_flush(struct paxos_replica *r, struct paxos_effects *fx)
{
	struct paxos_message m = { .type = PAXOS_TABLE_WANTED };
	struct paxos_install *install = &r->install;
	int peer;

	if (paxos_joining(r) && !install->active)
		begin_install(r, 0, 0);
	if (install->active && finish_if_learned(r, fx))
		return;
	/* The peer has to read its journal, so allow it an election timeout. */
	if (!install->active ||
	    (install->sent_us && !peer_refuses(r, install->peer) &&
	     r->now_us - install->sent_us < paxos_election_us(r)))
		return;
	peer = pick_table_source(r);
	if (peer < 0) {
		fail_if_hopeless(r, fx);
		return;
	}
	if (!paxos_effects_fit(fx, PAXOS_SMALL_MESSAGE))
		return;
	install->peer = peer;
	install->sent_us = r->now_us;
	paxos_expect_reply(r, peer);
	m.slot = install->slot;
	paxos_send(fx, paxos_bit(peer), 0, &m);
}

/* Store one part; false if its index or length is invalid.  A new part count starts over. */
static bool store_part(struct paxos_install *install, const struct paxos_message *m,
		       const struct paxos_item *part)
{
	bool last = m->index + 1 == m->count;

	if (m->count > PAXOS_TABLE_PARTS || m->index >= m->count || !part->length ||
	    (last ? part->length > PAXOS_TABLE_PART_SIZE : part->length != PAXOS_TABLE_PART_SIZE))
		return false;
	if (install->count != m->count) {
		install->count = m->count;
		install->received = 0;
		memset(install->length, 0, sizeof(install->length));
	}
	install->received += !install->length[m->index];
	install->length[m->index] = part->length;
	memcpy(install->data + m->index * PAXOS_TABLE_PART_SIZE, part->bytes, part->length);
	return true;
}

/* Decode the complete table.  Returns false if it is invalid or belongs to another slot. */
static bool decode_table(struct paxos_install *install)
{
	u32 length = (install->count - 1) * PAXOS_TABLE_PART_SIZE +
		     install->length[install->count - 1];

	return paxos_table_decode(&install->table, install->data, length) &&
	       install->table.slot == install->slot;
}

/* Handle one part of a table, or a refusal, which has no parts.  Adopt the table when complete. */
void paxos_on_table(struct paxos_replica *r, const struct paxos_message *m, u8 from,
		    struct paxos_effects *fx)
{
	struct paxos_install *install = &r->install;
	struct paxos_cursor cursor = {};
	struct paxos_item part;

	r->peer[from].unanswered_us = 0;
	/* Rule 8: the table must be at exactly this slot, which its sender knows to be chosen. */
	if (!install->active || m->slot != install->slot || m->commit < m->slot)
		return;
	if (!m->count) {
		paxos_peer_on_trim_report(r, from, m->number);
		install->refused |= paxos_bit(from);
		return;
	}
	if (!paxos_message_next(m, &cursor, &part) || !store_part(install, m, &part) ||
	    install->received < install->count)
		return;
	if (!decode_table(install)) {
		install->refused |= paxos_bit(from);
		install->count = 0;
		return;
	}
	/* If the slot is chosen but not delivered yet, leave the request to a later flush. */
	if (finish_if_learned(r, fx) ||
	    (install->slot > r->delivered && install->slot <= r->commit && !paxos_joining(r)))
		return;
	install->active = false;
	if (install->slot > r->delivered || paxos_joining(r))
		paxos_trim_jump(r, &install->table, install->cookie, fx);
	else if (install->slot > r->trim)
		paxos_trim_to_snapshot(r, &install->table, install->cookie, fx);
	else
		paxos_install(r, install->slot, install->cookie, fx);
}

/* @member has restarted, so it may now serve the table that it refused. */
void paxos_install_forget_refusal(struct paxos_replica *r, unsigned int member)
{
	r->install.refused &= ~paxos_bit(member);
}

/* Index @member is being released.  If it was asked for the table, ask another peer at once. */
void paxos_install_forget_member(struct paxos_replica *r, unsigned int member)
{
	paxos_install_forget_refusal(r, member);
	if (r->install.peer == member)
		r->install.sent_us = 0;
}
