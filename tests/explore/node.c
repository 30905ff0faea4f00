// SPDX-License-Identifier: GPL-2.0
/*
 * One node: the real replica and its disk.  node_apply() runs an event until the replica is idle,
 * and reports what the rest of the world can observe.  It also makes the safety checks that
 * concern only one node.
 */
#include "explore.h"

#define SESSION		1
#define CLIENT		1
#define FLUSHES_MAX	100

/* A cookie is one of these, plus the number of the observation that its reply becomes. */
#define COOKIE_PROPOSAL	0x10000
#define COOKIE_BARRIER	0x20000
#define COOKIE_SNAPSHOT	0x30000

/* Of the event that is running. */
static struct node *node;
static struct observations *seen;
static bool out_of_bounds;

static struct paxos_batch batch;
static u8 arena[PAXOS_ARENA_SIZE];
static struct paxos_effects fx = { .arena = arena, .batch = &batch };

static void observe(enum observation_kind kind, u64 slot, u16 number)
{
	if (seen->count == OBSERVATIONS_MAX)
		fatal("an event has too many effects; raise OBSERVATIONS_MAX");
	seen->item[seen->count++] = (struct observation) { kind, slot, number };
}

static void fault(const char *text)
{
	observe(OBSERVED_FAULT, 0, intern_text(text));
}

bool node_core_check_failed(const char *condition)
{
	char text[256];

	snprintf(text, sizeof(text), "core_check(%s) failed", condition);
	fault(text);
	return true;
}

/* ---- effects ---- */

static void transmit(u16 message)
{
	struct paxos_message m = message_fields(message);

	observe(OBSERVED_SEND, 0, message);
	if (m.type == PAXOS_PROMISE && m.slot <= paxos_replica_base(&node->replica)->slot)
		fault("rule 6: the node gave a promise for a slot that it has trimmed");
	if (m.ballot <= node->disk.header.promised)
		return;
	if (m.type == PAXOS_PROMISE || m.type == PAXOS_ACCEPTED)
		fault("rule 1: the node replied before its promise of that ballot was durable");
	if (m.type == PAXOS_PREPARE)
		fault("rule 3: the node sent PREPARE before its ballot was durable");
}

static bool is_direct_vote(const struct paxos_send *send)
{
	struct paxos_message m;

	return send->type == PAXOS_ACCEPTED &&
	       paxos_message_decode(&m, send->type, send->body, send->length, NULL) &&
	       m.flags & PAXOS_FLAG_DIRECT;
}

static void send_message(const struct paxos_send *send)
{
	struct paxos_wire_body barrier;
	const u8 *body = send->body;
	u8 to = send->to;
	u16 message;

	/* EVENT_FEED and EVENT_SNAPSHOT make these requests instead. */
	if (send->type == PAXOS_LEARN || send->type == PAXOS_TABLE_WANTED)
		return;
	if (budget.indirect && is_direct_vote(send))
		return;
	/* A node that may not vote sends such a request. */
	if (budget.indirect && send->type == PAXOS_BARRIER) {
		body = memcpy(&barrier, body, sizeof(barrier));
		barrier.ballot = 0;
	}
	/* HELLOs and timeouts decide which peer is asked, so ask both. */
	if (send->type == PAXOS_BARRIER && budget.relay)
		to = ((1u << NODES) - 1) & ~(1u << node->index);
	message = intern_message(node->index, to, send->type, body, send->length);
	if (send->lsn > node->disk.lsn)
		disk_hold(&node->disk, send->lsn, message);
	else
		transmit(message);
}

/* Build the table that a peer wants for its snapshot, as struct paxos_serve describes. */
static void serve_table(const struct paxos_serve *serve)
{
	struct paxos_table table = *paxos_replica_base(&node->replica);
	static u8 encoded[PAXOS_TABLE_SIZE_MAX], body[PAXOS_MESSAGE_MAX];
	const struct paxos_entry *entry;
	u32 length;

	while (table.slot < serve->from) {
		entry = inside_entry(&node->replica, table.slot + 1);
		if (!entry || !paxos_restore_slot(&table, entry))
			return;
	}
	length = paxos_table_encode(&table, encoded);
	for (u32 i = 0; i < paxos_table_parts(length); i++)
		transmit(intern_message(node->index, 1u << serve->to, PAXOS_TABLE, body,
					paxos_table_part(encoded, length, table.slot, i, body)));
}

/* Every slot of a search fits in memory, so a read of the journal finds nothing more. */
static void serve(const struct paxos_serve *request)
{
	if (request->table)
		serve_table(request);
	else
		paxos_replica_served(&node->replica, request->to, request->from, 0);
}

static void skip(u64 slot)
{
	observe(OBSERVED_SNAPSHOT, slot, 0);
	if (slot != node->snapshot && slot != node->disk.header.trim)
		fault("rule 8: the node continued after a slot that is not the end of its snapshot");
	node->delivered = slot;
}

static void deliver(const struct paxos_chosen *chosen)
{
	u16 entry = intern_entry(&chosen->entry);

	if (chosen->repair) {
		observe(OBSERVED_REPAIR, chosen->slot, entry);
		return;
	}
	observe(chosen->type == PAXOS_ENTRY_NOOP ? OBSERVED_NOOP : OBSERVED_DELIVERY, chosen->slot,
		entry);
	if (chosen->slot != ++node->delivered)
		fault("order: the node delivered a slot out of order");
}

static void reply(const struct paxos_answer *answer)
{
	u16 number = answer->cookie;

	if (answer->why == PAXOS_WHY_LOST)
		observe(OBSERVED_PROPOSAL_LOST, answer->slot, number);
	if (answer->why == PAXOS_WHY_DIFFERENT)
		fault("rule 14: the retry of a value was taken for another value");
	if (answer->outcome != PAXOS_OUTCOME_CHOSEN)
		return;
	if (answer->cookie - number == COOKIE_PROPOSAL)
		observe(OBSERVED_PROPOSAL_DONE, answer->slot, number);
	if (answer->cookie - number == COOKIE_BARRIER)
		observe(OBSERVED_BARRIER_DONE, answer->slot, number);
}

static void append(const struct paxos_record *record)
{
	if (record->type == PAXOS_RECORD_ACCEPTED && record->slot > budget.slots)
		out_of_bounds = true;
	disk_append(&node->disk, record);
}

static void reset_effects(void)
{
	paxos_batch_start(&batch, disk_next_lsn(&node->disk));
	paxos_effects_reset(&fx);
}

static void carry_out(void)
{
	if (fx.skipped)
		skip(fx.skipped);
	for (u32 i = 0; i < fx.chosens; i++)
		deliver(&fx.chosen[i]);
	for (u32 i = 0; i < fx.answers; i++)
		reply(&fx.answer[i]);
	for (u32 i = 0; i < fx.sends; i++)
		send_message(&fx.send[i]);
	for (u32 i = 0; i < fx.serves; i++)
		serve(&fx.serve[i]);
	for (u32 i = 0; i < fx.notices; i++)
		if (fx.notice[i].type == PAXOS_NOTICE_TWO_VALUES)
			fault("rule 3: the node was offered a second value for a slot");
	if (fx.forget)
		fault("rule 7: the node reported lost durable state, but has lost none");
	for (u32 i = 0; i < batch.records; i++)
		append(&batch.record[i]);
	node->disk.next.urgent |= batch.urgent;
	reset_effects();
}

static void flush(void)
{
	carry_out();
	inside_defer_nothing(&node->replica);
	for (u32 i = 0; paxos_replica_flush(&node->replica, NOW_US, &fx); i++) {
		if (i == FLUSHES_MAX)
			fatal("node %u never becomes idle", node->index + 1);
		carry_out();
	}
	carry_out();
}

/* Returns false if the replica has no room for @event. */
static bool step(struct paxos_event event)
{
	event.now_us = NOW_US;
	if (!paxos_replica_step(&node->replica, &event, &fx))
		return false;
	flush();
	return true;
}

/* ---- writes and restarts ---- */

static void begin_write(void)
{
	disk_begin_write(&node->disk, &node->replica);
	reset_effects();
}

static void end_write(void)
{
	u64 promised = node->disk.header.promised;
	struct batch written = disk_end_write(&node->disk);
	const struct paxos_record *record;

	if (written.header.promised < promised)
		fault("rule 2: the node has lowered its durable promise");
	for (u32 i = 0; i < written.records; i++) {
		record = record_at(written.record[i]);
		if (record->type == PAXOS_RECORD_ACCEPTED)
			observe(OBSERVED_VOTE, record->slot, intern_vote(node->index, record));
	}
	for (u32 i = 0; i < written.holds; i++)
		transmit(written.held[i]);
	step((struct paxos_event) { .type = PAXOS_EVENT_WRITTEN, .lsn = node->disk.lsn });
}

/* An idle disk begins an urgent write at once.  Unless @lazy, the write also ends at once. */
static void run_disk(bool lazy)
{
	while (node->disk.writing ? !lazy : node->disk.next.urgent) {
		if (node->disk.writing)
			end_write();
		else
			begin_write();
	}
}

/* Lose everything that is not durable, and start from the disk. */
static void restart(void)
{
	struct paxos_settings settings = {
		.node = node->index + 1,
		.disk = { node->index + 1 },
		.members = NODES,
		.mode = budget.basic ? PAXOS_MODE_BASIC : PAXOS_MODE_MULTI,
		.learn = budget_learn(node->index),
		.incarnation = ++node->incarnation,
		.nonce = SESSION,
		.heartbeat_ms = 100,
		.election_ms = 1000,
	};

	for (u32 i = 0; i < NODES; i++)
		settings.member[i] = (struct paxos_member_settings) {
			.node = i + 1, .voter = true, .known = true, .disk = { i + 1 },
		};
	node->delivered = 0;
	node->snapshot = 0;
	memset(&node->replica, 0, sizeof(node->replica));
	paxos_replica_init(&node->replica, &settings);
	if (!disk_recover(&node->disk, &node->replica, flush))
		fault("recovery: the node cannot start from its journal");
	inside_connect(&node->replica);
}

/* ---- events; each returns false if it is impossible in this state ---- */

static bool receive(u16 message)
{
	struct paxos_message m = message_fields(message);
	struct paxos_hdr header;

	paxos_replica_hdr_from(&node->replica, message_at(message)->from, m.type, &header);
	return step((struct paxos_event) {
		.type = PAXOS_EVENT_MESSAGE, .hdr = &header, .message = &m,
	});
}

/* The two characters of the next value: a1, a2 on node 1, b1 on node 2; x1 for the client. */
u16 node_value_name(const struct node *of, enum event_kind kind)
{
	return kind == EVENT_CLIENT ? VALUE_NAME('x', '1') :
				      VALUE_NAME('a' + of->index, '1' + of->proposals);
}

static bool may_propose(void)
{
	return budget.forward || budget.basic || inside_leads(&node->replica);
}

static bool propose(enum event_kind kind)
{
	u16 name = node_value_name(node, kind);
	u64 after = kind == EVENT_CLIENT ? 0 : paxos_replica_table(&node->replica)->last_value;
	u8 value[] = { name >> 8, name };

	node->proposals += kind == EVENT_PROPOSE;
	return may_propose() && step((struct paxos_event) {
		.type = PAXOS_EVENT_PROPOSE,
		.cookie = COOKIE_PROPOSAL + name,
		.value = { .data = intern_bytes(value, sizeof(value)), .length = sizeof(value) },
		.client = kind == EVENT_CLIENT ? CLIENT : 0,
		.sequence = kind == EVENT_CLIENT,
		.ordered = budget.ordered,
		.condition = budget.conditional ? after + 1 : 0,
	});
}

static bool change_voters(void)
{
	struct paxos_config config = { .members = NODES };
	u8 data[PAXOS_CONFIG_SIZE_MAX];
	struct paxos_value value = { .data = data };

	for (u32 i = 0; i < NODES; i++)
		config.member[i] = (struct paxos_config_member) {
			.node = i + 1, .voter = budget_new_voters() >> i & 1,
		};
	value.length = paxos_config_encode(&config, 0, data);
	intern_value(&value);
	return may_propose() && inside_propose_config(&node->replica, value, &fx);
}

/* Through the last delivered slot, after the commit index has been written. */
static bool trim(void)
{
	struct paxos_table table;

	if (node->delivered < FIRST_SLOT ||
	    node->delivered <= paxos_replica_base(&node->replica)->slot)
		return false;
	inside_record_commit(&node->replica, &fx);
	batch.urgent = true;
	carry_out();
	run_disk(false);
	table = *paxos_replica_table(&node->replica);
	return step((struct paxos_event) { .type = PAXOS_EVENT_TRIM, .table = &table });
}

/* The replica would ask its peers for the table one after the other; ask both at once. */
static bool install_snapshot(u64 slot)
{
	struct paxos_wire_body request = { .slot = cpu_to_le64(slot) };
	u8 peers = ((1u << NODES) - 1) & ~(1u << node->index);

	if (slot <= node->delivered || node->snapshot > node->delivered)
		return false;
	node->snapshot = slot;
	inside_peers_know(&node->replica, slot);
	transmit(intern_message(node->index, peers, PAXOS_TABLE_WANTED, &request, sizeof(request)));
	return step((struct paxos_event) {
		.type = PAXOS_EVENT_INSTALLED, .cookie = COOKIE_SNAPSHOT, .slot = slot,
	});
}

static bool run(struct event event)
{
	switch (event.kind) {
	case EVENT_CAMPAIGN:
		return inside_campaign(&node->replica, &fx);
	case EVENT_PROPOSE:
	case EVENT_CLIENT:
		return propose(event.kind);
	case EVENT_HEARTBEAT:
		return inside_heartbeat(&node->replica, &fx);
	case EVENT_FEED:
		inside_feed(&node->replica, flush);
		return true;
	case EVENT_BARRIER:
		return step((struct paxos_event) {
			.type = PAXOS_EVENT_BARRIER, .cookie = COOKIE_BARRIER + event.argument,
		});
	case EVENT_CRASH:
		restart();
		return true;
	case EVENT_CORRUPT:
		if (!disk_corrupt(&node->disk, event.argument))
			return false;
		restart();
		return true;
	case EVENT_TRIM:
		return trim();
	case EVENT_SNAPSHOT:
		return install_snapshot(event.argument);
	case EVENT_CHANGE:
		return change_voters();
	case EVENT_WIDEN:
		return inside_widen(&node->replica);
	case EVENT_FILL:
		inside_want_noop(&node->replica);
		return true;
	case EVENT_WRITE:
		if (!node->disk.writing)
			return false;
		end_write();
		return true;
	default:
		return receive(event.argument);
	}
}

/* Unless the result is OUTCOME_DONE, @target is unusable afterwards. */
enum outcome node_apply(struct node *target, struct event event, struct observations *out)
{
	node = target;
	seen = out;
	seen->count = 0;
	out_of_bounds = false;
	reset_effects();
	if (!run(event))
		return OUTCOME_IMPOSSIBLE;
	flush();
	run_disk(budget.lazy);
	/* Each copy of a BARRIER request can begin a barrier, and a heartbeat, without end. */
	if (inside_barriers(&node->replica) > budget.events[EVENT_BARRIER])
		out_of_bounds = true;
	return out_of_bounds ? OUTCOME_OUT_OF_BOUNDS : OUTCOME_DONE;
}
