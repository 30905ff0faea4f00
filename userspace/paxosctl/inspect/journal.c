// SPDX-License-Identifier: GPL-2.0
/*
 * What a start would read of the journal, and what it would come to: the module's
 * own code replays the ring into a replica (kmod/core/restore.c),
 * but nothing is written, and nobody is told what the replica delivers.
 */
#include <errno.h>
#include <string.h>

#include "inspect.h"
#include "reader.h"

/* A device in use may change between two reads: a window is read so often, at most. */
#define TRIES_MAX 5

struct reading {
	struct paxos_restore restore;	/* first, for reading_of() */
	struct inspection *seen;
	inspect_record_fn *show;
	struct ring_reader reader;
	unsigned int tries;		/* reads of the next batch that looked corrupt */
};

static struct reading *reading_of(struct paxos_restore *restore)
{
	return (struct reading *)restore;
}

static void *zeroed(size_t size)
{
	return must(calloc(1, size));
}

static void begin_reading(struct reading *reading, struct inspection *seen,
			  inspect_record_fn *show)
{
	struct paxos_effects *fx = zeroed(sizeof(*fx));

	fx->arena = zeroed(PAXOS_ARENA_SIZE);
	fx->batch = zeroed(sizeof(*fx->batch));
	paxos_batch_start(fx->batch, 0);
	*reading = (struct reading) { .seen = seen, .show = show };
	reader_open(&reading->reader, &seen->image, &seen->ring, seen->super);
	reading->restore = (struct paxos_restore) {
		.replica = zeroed(paxos_replica_size()),
		.fx = fx,
		.ring = &seen->ring,
		.rebuild = &reading->reader.rebuild,
		.scratch = reading->reader.scratch,
		.table = zeroed(sizeof(struct paxos_table)),
	};
}

static void end_reading(struct reading *reading)
{
	struct paxos_restore *restore = &reading->restore;

	paxos_batch_drop(restore->fx->batch);
	paxos_replica_exit(restore->replica);
	reader_close(&reading->reader);
	free(restore->fx->batch);
	free(restore->fx->arena);
	free(restore->fx);
	free(restore->table);
	free(restore->replica);
}

static int read_window(struct paxos_restore *restore, u64 offset, const u8 **at)
{
	return reader_window(&reading_of(restore)->reader, offset, at);
}

static int read_table(struct paxos_restore *restore, u64 offset, u32 bytes, const u8 **at)
{
	return reader_span(&reading_of(restore)->reader, offset, bytes, at);
}

/* What is read ahead of a device in use may be older than what follows. */
static bool retry(struct paxos_restore *restore)
{
	struct reading *reading = reading_of(restore);

	reader_discard(&reading->reader);
	return reading->seen->image.in_use && ++reading->tries < TRIES_MAX;
}

static const struct paxos_batch_header *header_of(const struct paxos_batch_view *view)
{
	return (const void *)((const u8 *)view->tags - offsetof(struct paxos_batch_header, tag));
}

static const char *part_of(const struct paxos_batch_view *view, u32 sector)
{
	u32 head = le32_to_cpu(header_of(view)->header_sectors);

	if (sector < head)
		return "first header copy";
	return sector < view->sectors - head ? "values" : "second header copy";
}

static void note_sectors(struct inspection *seen, const struct paxos_batch_view *view,
			 const u8 *at)
{
	const struct paxos_sector *sector = (const struct paxos_sector *)at;
	bool bad = false;

	for (u32 i = 0; i < view->sectors; i++) {
		uint64_t address = view->address + (uint64_t)i * PAXOS_SECTOR_SIZE;
		enum paxos_stamp stamp = paxos_sector_check(&sector[i], &seen->ring,
							    view->sequence, address);

		if (stamp == PAXOS_STAMP_OURS)
			continue;
		bad = true;
		/* The place is named by who goes over the ring. */
		if (stamp == PAXOS_STAMP_UNREADABLE)
			continue;
		inspect_damage(seen, address, PAXOS_SECTOR_SIZE, view->sequence, "%s: %s%s",
			       part_of(view, i), stamp == PAXOS_STAMP_ELSEWHERE ?
			       "misdirected write" : "no valid stamp",
			       view->rebuilt ? "; can be rebuilt from parity" : "");
	}
	if (!bad && view->faulty)
		inspect_damage(seen, view->address, (uint64_t)view->sectors * PAXOS_SECTOR_SIZE,
			       view->sequence, "values: checksum mismatch");
}

static void note_live(struct inspection *seen, const struct paxos_batch_view *view)
{
	uint64_t block = (view->address - seen->ring.offset) / PAXOS_BLOCK_SIZE;

	for (u32 i = 0; i < view->sectors / PAXOS_BLOCK_SECTORS; i++, block++)
		seen->live[block / 8] |= 1u << block % 8;
}

static void note_fault(struct inspection *seen, const struct paxos_batch_view *view,
		       const struct paxos_record *record)
{
	struct fault *fault = seen->fault, *end = fault + seen->faults;

	while (fault < end && fault->slot != record->slot)
		fault++;
	if (fault == seen->fault + FAULTS_MAX) {
		seen->faults_more++;
		return;
	}
	seen->faults += fault == end;
	*fault = (struct fault) {
		.slot = record->slot, .ballot = record->ballot, .batch = view->sequence,
	};
}

static void note_record(struct inspection *seen, const struct paxos_batch_view *view,
			const struct paxos_record *record)
{
	bool accepted = record->type == PAXOS_RECORD_ACCEPTED;

	seen->records[record->type]++;
	paxos_super_note(&seen->now, record);
	if (record->type == PAXOS_RECORD_CHOSEN)
		seen->chosen = port_max(seen->chosen, record->slot);
	if (record->type == PAXOS_RECORD_DIVERGED)
		seen->diverged = record->slot;
	if (!accepted && record->type != PAXOS_RECORD_LEARNED)
		return;
	if (accepted)
		seen->accepted = port_max(seen->accepted, record->slot);
	else
		seen->learned = port_max(seen->learned, record->slot);
	if (!seen->slot_first || record->slot < seen->slot_first)
		seen->slot_first = record->slot;
	seen->slot_last = port_max(seen->slot_last, record->slot);
	if (record->faulty)
		note_fault(seen, view, record);
}

static int see_record(struct paxos_restore *restore, const struct paxos_batch_view *view,
		      const struct paxos_record *record, bool consistent)
{
	struct reading *reading = reading_of(restore);

	(void)consistent;
	note_record(reading->seen, view, record);
	if (reading->show)
		reading->show(view, record);
	return 0;
}

static int see_batch(struct paxos_restore *restore, struct paxos_batch_view *view, const u8 *at)
{
	struct reading *reading = reading_of(restore);
	struct inspection *seen = reading->seen;

	/* The node may have written the batch after this part of the window was read. */
	if (view->rebuilt && seen->image.in_use) {
		reader_discard(&reading->reader);
		reader_window(&reading->reader, view->address, &at);
	}
	reading->tries = 0;
	seen->batches++;
	seen->faulty += view->faulty;
	note_sectors(seen, view, at);
	note_live(seen, view);
	return 0;
}

/* Replay the journal, and note what the kernel log would say.  False: a start would fail. */
static bool replay(struct reading *reading)
{
	static const struct paxos_restore_ops ops = {
		.window = read_window,
		.table = read_table,
		.retry = retry,
		.batch = see_batch,
		.own_value = buf_own_value,
		.record = see_record,
	};
	struct paxos_restore *restore = &reading->restore;
	struct inspection *seen = reading->seen;

	seen->tail = PAXOS_REPLAY_DAMAGED;
	switch (paxos_restore_run(restore, seen->super, &ops)) {
	case PAXOS_RESTORE_END:
		seen->tail = PAXOS_REPLAY_END;
		break;
	case PAXOS_RESTORE_TORN:
		seen->tail = PAXOS_REPLAY_TORN;
		break;
	case PAXOS_RESTORE_CORRUPT:
		inspect_damage(seen, restore->address, PAXOS_SECTOR_SIZE, restore->sequence, "%s",
			       restore->at.damage);
		inspect_outcome(seen, OUTCOME_FORGOTTEN, "%s", restore->at.damage);
		break;
	case PAXOS_RESTORE_UNREADABLE:
		inspect_outcome(seen, OUTCOME_SUSPENDED,
				"a required part of the journal cannot be read: %s",
				restore->at.damage);
		break;
	case PAXOS_RESTORE_NEWER:
		inspect_outcome(seen, OUTCOME_SUSPENDED, "%s", restore->at.damage);
		break;
	case PAXOS_RESTORE_FAILED:
		inspect_damage(seen, restore->address, PAXOS_BLOCK_SIZE, 0,
			       "the journal cannot be read: %s", strerror(-restore->error));
		inspect_outcome(seen, OUTCOME_SUSPENDED, "the journal cannot be read: error %d",
				-restore->error);
		break;
	}
	seen->bytes = restore->bytes;
	return seen->tail != PAXOS_REPLAY_DAMAGED;
}

/* All was read: could the node run on it, and what would it lack? */
static void judge(struct reading *reading)
{
	struct inspection *seen = reading->seen;

	for (unsigned int i = 0; i < seen->faults; i++) {
		struct fault *fault = &seen->fault[i];

		fault->repaired = !paxos_replica_lost(reading->restore.replica, fault->slot);
		seen->lost += !fault->repaired;
	}
	seen->lost += seen->faults_more;
	if (seen->now.state == PAXOS_SUPER_FORGOTTEN)
		inspect_outcome(seen, OUTCOME_FORGOTTEN,
				"this disk has lost durable state");
	else if (!paxos_replica_start(reading->restore.replica, 0))
		inspect_outcome(seen, OUTCOME_SUSPENDED, "the journal is inconsistent");
	else if (seen->lost)
		inspect_outcome(seen, OUTCOME_REPAIR, "%llu corrupt values will be repaired from peers",
				(unsigned long long)seen->lost);
}

static void take_over(struct reading *reading)
{
	const struct paxos_table *table = paxos_replica_table(reading->restore.replica);
	struct inspection *seen = reading->seen;
	struct paxos_view *view = zeroed(sizeof(*view));

	paxos_replica_view(reading->restore.replica, view);
	seen->state = view->state;
	seen->voters = view->voters;
	seen->is_voter = view->voter;
	for (unsigned int i = 0; i < view->peers; i++)
		if (view->peer[i].node == le16_to_cpu(seen->super->node))
			seen->endpoint = view->peer[i].endpoint;
	seen->log_format = view->log_format;
	seen->lineage = view->lineage;
	seen->vow = reading->restore.hard_state;
	seen->delivered = view->delivered;
	seen->trim = view->trim;
	seen->last_value = table->log_format >= PAXOS_LOG_FORMAT_CHECKED ? table->last_value : 0;
	seen->widened = table->widened;
	seen->history = table->history;
	/* A salvage cancels the record. */
	if (view->reason_code != PAXOS_REASON_HISTORY_DIFFERS)
		seen->diverged = 0;
	seen->next = reading->restore.at.sequence;
	seen->end = reading->restore.at.offset;
	free(view);
}

void inspect_journal(struct inspection *seen, inspect_record_fn *show)
{
	struct paxos_settings node = {
		.mode = PAXOS_MODE_MULTI, .learn = PAXOS_LEARN_LEADER, .nonce = 1,
		.heartbeat_ms = PAXOS_HEARTBEAT_DEFAULT_MS,
		.election_ms = PAXOS_ELECTION_DEFAULT_MS,
	};
	struct reading reading;

	begin_reading(&reading, seen, show);
	paxos_restore_settings(seen->super, &node);
	paxos_replica_init(reading.restore.replica, &node);
	seen->live = zeroed(seen->ring.size / PAXOS_BLOCK_SIZE / 8 + 1);
	if (replay(&reading))
		judge(&reading);
	take_over(&reading);
	end_reading(&reading);
}
