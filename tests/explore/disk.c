// SPDX-License-Identifier: GPL-2.0
/*
 * The journal of a node, as a list of records.  As in the module, one batch can be in flight
 * while the next one is gathered.  A batch becomes durable as a whole, or is lost in a crash.
 */
#include "explore.h"

/* The LSN of the batch that is being gathered. */
u64 disk_next_lsn(const struct disk *disk)
{
	return disk->lsn + disk->writing + 1;
}

void disk_append(struct disk *disk, const struct paxos_record *record)
{
	/* Only the checks of HELLOs need these. */
	if (record->type == PAXOS_RECORD_PEER)
		return;
	if (disk->next.records == BATCH_MAX)
		fatal("a batch has too many records; raise BATCH_MAX");
	disk->next.record[disk->next.records++] = intern_record(record);
}

/* Keep @message until the batch @lsn is durable.  A second copy would add nothing. */
void disk_hold(struct disk *disk, u64 lsn, u16 message)
{
	struct batch *batch = lsn < disk_next_lsn(disk) ? &disk->in_flight : &disk->next;

	for (u32 i = 0; i < batch->holds; i++)
		if (fingerprint_message(batch->held[i]) == fingerprint_message(message))
			return;
	if (batch->holds == BATCH_MAX)
		fatal("too many messages wait for a write; raise BATCH_MAX");
	batch->held[batch->holds++] = message;
}

void disk_begin_write(struct disk *disk, const struct paxos_replica *r)
{
	paxos_replica_hard_state(r, &disk->next.header);
	disk->in_flight = disk->next;
	disk->next = (struct batch) {};
	disk->writing = true;
}

/* Returns the batch that has become durable. */
struct batch disk_end_write(struct disk *disk)
{
	struct batch batch = disk->in_flight;

	if (disk->records + batch.records > RECORDS_MAX)
		fatal("a journal is full; raise RECORDS_MAX");
	for (u32 i = 0; i < batch.records; i++)
		disk->record[disk->records++] = batch.record[i];
	disk->header = batch.header;
	disk->lsn++;
	disk->in_flight = (struct batch) {};
	disk->writing = false;
	return batch;
}

/* Lose every durable copy of the value of @slot (rule 9).  Returns false if there is none. */
bool disk_corrupt(struct disk *disk, u64 slot)
{
	struct paxos_record record;
	bool found = false;

	for (u32 i = 0; i < disk->records && slot > disk->header.trim; i++) {
		record = *record_at(disk->record[i]);
		if (record.slot != slot || record.entry.type != PAXOS_ENTRY_VALUE || record.faulty)
			continue;
		record.entry.value.crc = paxos_value_checksum(&record.entry.value);
		record.entry.value.data = NULL;
		disk->record[i] = intern_record(&record);
		found = true;
	}
	return found;
}

/* The newest table is the one that the superblock would name. */
static bool restore_table(const struct disk *disk, struct paxos_replica *r)
{
	const struct paxos_record *record;
	struct paxos_table table;

	for (u32 i = disk->records; i--;) {
		record = record_at(disk->record[i]);
		if (record->type == PAXOS_RECORD_TABLE)
			return paxos_table_decode(&table, record->entry.value.data,
						  record->entry.value.length) &&
			       paxos_replica_restore_table(r, &table);
	}
	return true;
}

/* Drop what is not durable, and start the new replica @r from the rest. */
bool disk_recover(struct disk *disk, struct paxos_replica *r, void (*flush)(void))
{
	disk->in_flight = (struct batch) {};
	disk->next = (struct batch) {};
	disk->writing = false;
	if (!paxos_replica_restore(r, &disk->header) || !restore_table(disk, r))
		return false;
	for (u32 i = 0; i < disk->records; i++) {
		if (!paxos_replica_restore_record(r, record_at(disk->record[i])))
			return false;
		flush();
	}
	return paxos_replica_start(r, NOW_US);
}
