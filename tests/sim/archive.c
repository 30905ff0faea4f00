// SPDX-License-Identifier: GPL-2.0
/*
 * Archive: old slots, read back from the disk of a node that runs, as kmod/disk/archive.c and
 * kmod/engine/serve.c do: for peers that lag, and for the table at a later slot.  What rotted
 * meanwhile is found here, and brought to the core.
 */
#include "sim.h"

#define SERVE_BODY	(16u << 10)	/* bytes of old slots in one body, about */
#define SAMPLE		32u		/* slots of which one is read */

/* The newest entry of @slot stands in the batch at @address, durably. */
void archive_note(struct disk *disk, u64 slot, u64 address)
{
	u64 room;

	if (slot >= disk->wheres) {
		room = 2 * slot + 256;
		disk->where = realloc(disk->where, room * sizeof(*disk->where));
		if (!disk->where)
			abort();
		memset(disk->where + disk->wheres, 0, (room - disk->wheres) * sizeof(*disk->where));
		disk->wheres = room;
	}
	disk->where[slot] = address;
}

void archive_forget(struct disk *disk)
{
	if (disk->wheres)
		memset(disk->where, 0, disk->wheres * sizeof(*disk->where));
}

/* The batch that was read last: the next slot is often in it, too. */
struct reading {
	u64 address;			/* 0: none */
	bool whole;
	struct paxos_batch_view view;
};

static u8 scratch[PAXOS_LARGE_BATCH_MAX] __attribute__((aligned(8)));

static void read_batch(struct node *node, u64 address, struct reading *reading)
{
	struct disk *disk = &node->disk;

	if (reading->address == address)
		return;
	reading->address = address;
	reading->whole = paxos_rebuild_parse(disk_rebuild(disk), disk->image + address, address,
					     0, 0, scratch, &reading->view) &&
			 reading->view.sequence >= le64_to_cpu(disk->super.start_sequence);
}

/*
 * Is @slot durable, and is there anything to be found?  A disk that nobody harmed says what
 * was written there: a sample of it will do.
 */
static bool must_read(const struct node *node, u64 slot)
{
	return slot < node->disk.wheres && (node->disk.harmed || node->forked || !(slot % SAMPLE));
}

/*
 * What is left of @slot, which was delivered: a value points into memory of @reading.  As
 * long as its newest record is not durable, the node has it in memory.
 */
static enum paxos_read read_slot(struct node *node, u64 slot, struct reading *reading,
				 struct paxos_record *record)
{
	u64 address = must_read(node, slot) ? node->disk.where[slot] : 0;
	enum paxos_read read = PAXOS_READ_LOST;

	*record = (struct paxos_record) {};
	if (address) {
		read_batch(node, address, reading);
		if (reading->whole)
			read = paxos_batch_entry(&reading->view, slot, record);
		if (read != PAXOS_READ_INTACT)
			node->unread = slot;
	}
	if (node->forked)
		return read && record->ballot == node->ballot[slot] ? read : PAXOS_READ_LOST;
	if (!address || (read && record->ballot != node->ballot[slot])) {
		*record = (struct paxos_record) {
			.slot = slot,
			.ballot = node->ballot[slot],
			.entry = node->sim->model.slot[slot].entry,
		};
		read = PAXOS_READ_INTACT;
	}
	return read;
}

/* The table at @slot: of the trim point, and what was delivered since.  NULL: not now. */
const struct paxos_table *archive_table(struct node *node, u64 slot)
{
	static u8 encoded[PAXOS_TABLE_SIZE_MAX];
	static struct paxos_table table;
	struct reading reading = {};
	struct paxos_record record;

	table = *paxos_replica_base(node->replica);
	if (slot < table.slot || slot > node->delivered)
		return NULL;
	while (table.slot < slot) {
		read_slot(node, table.slot + 1, &reading, &record);
		if (!paxos_restore_slot(&table, &record.entry))
			return NULL;
	}
	if (paxos_table_encode(&table, encoded) != paxos_table_size(&table))
		sim_fail(node->sim, "a table does not have its predicted size");
	return &table;
}

/* ---- old slots, or a table, for who lags: a body at a time ---- */

static struct paxos_buf *short_body(struct paxos_buf *body, u32 length)
{
	body->length = length;
	buf_account.bytes -= PAXOS_MESSAGE_MAX - length;
	return body;
}

static void serve_body(struct node *node, u32 member, u8 type, struct paxos_buf *body)
{
	struct paxos_message message;

	node_read_own(node, type, body, &message);
	model_send(node, &message);
	transport_send(node, 1u << member, &message);
}

/* Returns the bytes that were sent. */
static u32 serve_slots(struct node *node, u32 member, u64 *from, u64 *count)
{
	struct paxos_message fields = { .type = PAXOS_LEARNT, .commit = node->delivered };
	struct paxos_buf *body = buf_new(PAXOS_MESSAGE_MAX);
	struct paxos_writer writer;
	struct paxos_record record;
	struct reading reading = {};

	paxos_writer_begin(&writer, body->data, PAXOS_MESSAGE_MAX);
	for (; *count && *from > node->trimmed && *from <= node->delivered &&
	       writer.used < SERVE_BODY; ++*from, --*count) {
		enum paxos_read read = read_slot(node, *from, &reading, &record);
		struct paxos_item item = {
			.slot = *from,
			.ballot = record.ballot,
			.flags = read == PAXOS_READ_NO_VALUE ? PAXOS_ITEM_FAULTY : 0,
			.entry = record.entry,
		};

		if (read && !paxos_writer_entry(&writer, &item))
			break;
	}
	if (!writer.items)
		*count = 0;
	else
		serve_body(node, member, PAXOS_LEARNT, short_body(body, paxos_writer_end(&writer, &fields)));
	paxos_buf_put(body);
	return writer.used;
}

static void serve_table(struct node *node, u32 member, u64 slot)
{
	static u8 bytes[PAXOS_TABLE_SIZE_MAX];
	const struct paxos_table *table = archive_table(node, slot);
	u32 length = table ? paxos_table_encode(table, bytes) : 0;
	struct paxos_buf *body;
	u32 i = 0;

	/* What it needs is lost here, and being fetched: the peer asks another. */
	if (!table && slot >= paxos_replica_base(node->replica)->slot)
		return;
	do {
		body = buf_new(PAXOS_MESSAGE_MAX);
		if (table)
			short_body(body, paxos_table_part(bytes, length, slot, i, body->data));
		else
			short_body(body, paxos_table_refusal(slot, node->trimmed, body->data));
		serve_body(node, member, PAXOS_TABLE, body);
		paxos_buf_put(body);
	} while (++i < paxos_table_parts(length));
}

void node_serve(struct node *node, u32 to)
{
	struct sim *sim = node->sim;
	u64 *count = &node->serve[to].count;
	int member;
	u32 bytes;

	if (node->state != NODE_UP || !*count)
		return;
	member = paxos_replica_member(node->replica, to + 1);
	if (member < 0 || node->failed) {
		*count = 0;
		return;
	}
	if (node->serve[to].table) {
		serve_table(node, member, node->serve[to].from);
		node->serve[to].first = 0;
	} else {
		bytes = serve_slots(node, member, &node->serve[to].from, count);
		node->serve[to].bytes -= port_min(bytes, node->serve[to].bytes);
	}
	if (*count && node->serve[to].bytes) {
		sim_push(sim, sim_scaled(sim, 50, 5000), HAPPENS_SERVE, node->index,
			 (u64)node->life << 8 | to);
		return;
	}
	/* A peer has one job here, so a read that came during a table was dropped: report both. */
	*count = 0;
	paxos_replica_served(node->replica, member, node->serve[to].first,
			     node->serve[to].from - node->serve[to].first);
	node_run_at(node, sim->now_us + 1);
}
