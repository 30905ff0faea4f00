// SPDX-License-Identifier: GPL-2.0
/*
 * Surveys one journal for salvage.  Unlike replay, a survey continues after batches that parity
 * cannot rebuild (gaps).  It records where each slot's newest entry is, and whether this disk
 * proves that entry chosen.
 *
 * A LEARNED record is such a proof.  So is an ACCEPTED record that a commit index covers, but only
 * if no gap lies between the two: a lost batch may have replaced the entry.
 *
 * One intact superblock copy is enough.  It may be out of date, so its trim point, promise and
 * start of replay are only lower bounds, which the batches raise.
 *
 * The device is only read, and only the core decodes it.  Values stay on the disk, so the memory
 * use depends on the number of slots, which paxos_ring_slots() limits.
 */
#include <stdlib.h>
#include <string.h>

#include "../inspect/reader.h"
#include "../disk/holder.h"
#include "survey.h"
#include "../../../kmod/core/format/ballot.h"

struct survey_reader {
	struct ring_reader ring;
	struct paxos_batch_view view;	/* the batch in @ring.scratch, if .address is not 0 */
	struct paxos_table table;
};

/* Returns @array, which has @count elements, with space for one more. */
static void *grow(void *array, uint32_t count, size_t size)
{
	return count & (count - 1) ? array : must(reallocarray(array, count ? 2 * count : 1, size));
}

/* Returns paxos_ring_window() bytes from device offset @offset on.  A failed read is only a gap. */
static const u8 *window_at(struct survey *disk, uint64_t offset)
{
	const u8 *at;

	reader_window(&disk->reader->ring, offset, &at);
	return at;
}

static bool parse_at(struct survey *disk, uint64_t offset)
{
	struct survey_reader *reader = disk->reader;

	if (paxos_batch_parse(&disk->seen->ring, window_at(disk, offset), PAXOS_LARGE_BATCH_MAX,
			      offset, reader->ring.scratch, &reader->view))
		return true;
	reader->view.address = 0;
	return false;
}

/* Like parse_at(), for batch @sequence, which is rebuilt if necessary. */
static bool rebuild_at(struct survey *disk, uint64_t offset, uint64_t sequence)
{
	struct survey_reader *reader = disk->reader;

	if (paxos_rebuild_parse(&reader->ring.rebuild, window_at(disk, offset), offset, sequence,
				0, reader->ring.scratch, &reader->view) &&
	    reader->view.sequence == sequence)
		return true;
	reader->view.address = 0;
	return false;
}

static struct survey_position position_of(const struct paxos_batch_view *view, u32 index)
{
	return (struct survey_position) { view->sequence, view->address / PAXOS_BLOCK_SIZE, index };
}

static uint64_t fingerprint(const struct paxos_batch_view *view, u32 index,
			    const struct paxos_entry *entry)
{
	return ((uint64_t)paxos_entry_mark(entry) << 32 | le32_to_cpu(view->tags[index].crc)) ^
	       paxos_mix(entry->condition);
}

static struct survey_entry *place_of(const struct survey *disk, uint64_t slot)
{
	return &disk->entry[slot & (disk->capacity - 1)];
}

const struct survey_entry *survey_entry(const struct survey *disk, uint64_t slot)
{
	return place_of(disk, slot)->slot == slot ? place_of(disk, slot) : NULL;
}

static void note_gap(struct survey *disk, uint64_t promised)
{
	disk->gap = grow(disk->gap, disk->gaps, sizeof(*disk->gap));
	disk->gap[disk->gaps++] = (struct survey_mark) { disk->commit, promised };
	disk->last_before_gap = port_max(disk->last, disk->commit);
	disk->ends_in_gap = true;
}

static void note_member(struct survey *disk, uint16_t node, const uint8_t uuid[16])
{
	static const uint8_t none[16];
	uint32_t i = 0;

	disk->has_company |= node != disk->node;
	if (!memcmp(uuid, none, sizeof(none)))
		return;
	while (i < disk->members && disk->member[i].node != node)
		i++;
	if (i == disk->members)
		disk->member = grow(disk->member, disk->members++, sizeof(*disk->member));
	disk->member[i].node = node;
	memcpy(disk->member[i].disk, uuid, sizeof(none));
}

static void note_entry(struct survey *disk, u32 index, const struct paxos_record *record)
{
	const struct paxos_batch_view *view = &disk->reader->view;
	uint64_t print = fingerprint(view, index, &record->entry);
	struct survey_entry *at = place_of(disk, record->slot);
	bool learned = record->type == PAXOS_RECORD_LEARNED;
	bool same = at->slot == record->slot && at->fingerprint == print;

	/*
	 * Votes can arrive out of order, and old slots are written again, so not every entry after
	 * a gap is newer than the lost ones.  Wait for a vote in a new slot after a new commit.
	 */
	if (!learned && record->slot > disk->last && disk->commit > disk->last_before_gap)
		disk->ends_in_gap = false;
	disk->last = port_max(disk->last, record->slot);
	disk->promised = port_max(disk->promised, record->ballot);
	disk->elected = port_max(disk->elected, record->ballot);
	disk->has_company |= learned || paxos_ballot_node(record->ballot) != disk->node;
	if (at->slot > record->slot)
		return;
	if (!same) {
		if (at->slot == record->slot && !learned &&
		    (at->chosen || record->ballot < at->ballot))
			return;
		*at = (struct survey_entry) {
			.slot = record->slot, .fingerprint = print, .type = record->entry.type,
			.condition = record->entry.condition,
		};
	}
	if (record->ballot >= at->ballot) {
		at->ballot = record->ballot;
		at->gaps = disk->gaps;
	}
	at->chosen |= learned;
	if (!record->faulty)
		at->copy = position_of(view, index);
}

static void note_commit(struct survey *disk, uint64_t commit)
{
	uint64_t slot = port_min(commit, disk->last);

	for (uint64_t left = disk->capacity; left && slot > disk->commit; left--, slot--) {
		struct survey_entry *at = place_of(disk, slot);

		if (at->slot == slot && at->gaps == disk->gaps)
			at->chosen = true;
	}
	disk->commit = port_max(disk->commit, commit);
}

/* A snapshot may cover entries that were never chosen, so a trim point proves none of them. */
static void note_trim(struct survey *disk, uint64_t trim)
{
	disk->trim = port_max(disk->trim, trim);
	disk->commit = port_max(disk->commit, trim);
}

static void note_table(struct survey *disk, u32 index, const struct paxos_record *record)
{
	struct paxos_table *table = &disk->reader->table;

	if (!paxos_table_decode(table, record->entry.value.data, record->entry.value.length) ||
	    table->slot != record->slot)
		return;
	disk->table = grow(disk->table, disk->tables, sizeof(*disk->table));
	disk->table[disk->tables++] = (struct survey_table) {
		record->slot, position_of(&disk->reader->view, index),
	};
	for (unsigned int i = 0; i < table->newest.members; i++)
		note_member(disk, table->newest.member[i].node, table->newest.member[i].disk);
}

static void note_term(struct survey *disk, uint64_t promised, uint64_t commit)
{
	struct survey_mark *last = disk->terms ? &disk->term[disk->terms - 1] : NULL;

	if (last && commit <= last->commit)
		return;
	if (!last || last->promised != promised)
		disk->term = grow(disk->term, disk->terms++, sizeof(*disk->term));
	disk->term[disk->terms - 1] = (struct survey_mark) { commit, promised };
}

static void note_batch(struct survey *disk)
{
	struct paxos_batch_view *view = &disk->reader->view;
	struct paxos_record record;

	/* Treat a corrupt configuration like a corrupt value: another disk may have it. */
	view->trim = PAXOS_SLOT_LIMIT;
	disk->promised = port_max(disk->promised, view->hard_state.promised);
	for (u32 i = 0; i < view->records; i++) {
		uint16_t type = le16_to_cpu(view->tags[i].type);

		if (type == PAXOS_RECORD_TABLE || type == PAXOS_RECORD_CHOSEN)
			note_term(disk, view->hard_state.promised, le64_to_cpu(view->tags[i].slot));
		if (type == PAXOS_RECORD_TABLE)
			note_trim(disk, le64_to_cpu(view->tags[i].slot));
		if (!paxos_batch_record(view, i, NULL, &record)) {
			if (type != PAXOS_RECORD_PEER && type != PAXOS_RECORD_TABLE)
				note_gap(disk, view->hard_state.promised);
			continue;
		}
		paxos_super_note(&disk->seen->now, &record);
		if (type == PAXOS_RECORD_ACCEPTED || type == PAXOS_RECORD_LEARNED)
			note_entry(disk, i, &record);
		else if (type == PAXOS_RECORD_CHOSEN)
			note_commit(disk, record.slot);
		else if (type == PAXOS_RECORD_TABLE)
			note_table(disk, i, &record);
		else if (type == PAXOS_RECORD_PEER)
			note_member(disk, record.slot, record.disk);
		else if (type == PAXOS_RECORD_DIVERGED &&
			 record.slot >= le64_to_cpu(disk->seen->super->alone))
			disk->diverged = record.slot;
	}
	note_trim(disk, view->hard_state.trim);
}

/* The highest batch number in the valid stamps of the block at @offset; false if it has none. */
static bool block_sequence(struct survey *disk, uint64_t offset, uint64_t *sequence)
{
	const struct paxos_sector *sector = (const void *)window_at(disk, offset);
	bool stamped = false;

	*sequence = 0;
	for (u32 i = 0; i < PAXOS_BLOCK_SECTORS; i++) {
		if (paxos_sector_check(&sector[i], &disk->seen->ring, 0,
				       offset + i * PAXOS_SECTOR_SIZE) > PAXOS_STAMP_LATER)
			continue;
		stamped = true;
		*sequence = port_max(*sequence, le64_to_cpu(sector[i].sequence));
	}
	return stamped;
}

/* Where the predecessor of the next intact batch may begin, if it has lost only one block. */
enum start {
	START_BEFORE_STAMPS,	/* the block before the first one with its stamps */
	START_AT_STAMPS,	/* that first one */
	START_LAST_BLOCK,	/* it was a single block, and has left no stamp */
	STARTS,
};

/*
 * The search has found batch @sequence at @offset.  Its parity can restore its predecessor, which
 * may begin at each nonzero offset in @start.  Parses the first of the two that is usable.
 */
static bool resume_at(struct survey *disk, const uint64_t *start, uint64_t offset,
		      uint64_t sequence)
{
	for (unsigned int i = 0; start && i < STARTS; i++)
		if (start[i] && rebuild_at(disk, start[i], sequence - 1))
			return true;
	return rebuild_at(disk, offset, sequence);
}

/*
 * Replay has stopped at damage.  Search for the next batch that can be parsed, until a whole
 * replay window holds only older data.  Returns false if there is none.
 */
static bool skip_damage(struct survey *disk, const struct paxos_replay *replay)
{
	const struct paxos_ring *ring = replay->ring;
	const struct paxos_batch_view *view = &disk->reader->view;
	uint64_t offset = replay->offset, passed = replay->sequence - 1, sequence, older = 0;
	uint64_t start[STARTS] = { 0 };
	bool lost = replay->misdirected >= replay->sequence, several = lost;

	for (uint64_t done = 0; done < ring->size && older < paxos_ring_window(ring);
	     done += PAXOS_BLOCK_SIZE) {
		bool stamped = block_sequence(disk, offset, &sequence);

		if (stamped && sequence < replay->sequence) {
			older += PAXOS_BLOCK_SIZE;
		} else if (parse_at(disk, offset) && view->sequence > passed &&
			   resume_at(disk, view->sequence > replay->sequence ? start : NULL, offset,
				     view->sequence)) {
			/* @passed excludes a value that imitates a header within a lost batch. */
			if (done || view->sequence != replay->sequence || !view->damage)
				note_gap(disk, view->hard_state.promised);
			return true;
		} else if (stamped || !older) {
			lost = true;
			several |= done != 0;
			older = 0;
			if (sequence > passed) {
				passed = sequence;
				start[START_BEFORE_STAMPS] = start[START_LAST_BLOCK];
				start[START_AT_STAMPS] = offset;
			}
		}
		start[START_LAST_BLOCK] = offset;
		offset = paxos_ring_place(ring, offset + PAXOS_BLOCK_SIZE);
	}
	if (lost)
		note_gap(disk, BALLOT_UNKNOWN);
	disk->long_tail = several;
	return false;
}

/*
 * Where the oldest data is.  An outdated superblock may name a start that has been overwritten
 * since; the oldest batch then follows the newest one.  Replay finds a gap there.
 */
static uint64_t find_start(struct survey *disk)
{
	const struct paxos_super *super = disk->seen->super;
	const struct paxos_ring *ring = &disk->seen->ring;
	uint64_t start = le64_to_cpu(super->start_offset), offset = start;
	uint64_t first = le64_to_cpu(super->start_sequence), newest = 0, sequence;

	if (disk->seen->good)
		return start;
	for (uint64_t done = 0; done < ring->size; done += PAXOS_BLOCK_SIZE) {
		if (block_sequence(disk, offset, &sequence)) {
			/* Without a reuse of the ring, each batch has at least one block. */
			if (!newest && sequence <= first + done / PAXOS_BLOCK_SIZE)
				break;
			if (sequence < newest && sequence >= first)
				return offset;
			newest = port_max(newest, sequence);
		}
		offset = paxos_ring_place(ring, offset + PAXOS_BLOCK_SIZE);
	}
	return start;
}

static int scan(struct survey *disk)
{
	const struct paxos_super *super = disk->seen->super;
	struct paxos_batch_view *view = &disk->reader->view;
	const struct paxos_ring *ring = &disk->seen->ring;
	enum paxos_replay_result result;
	struct paxos_replay replay;

	paxos_replay_start(&replay, ring, find_start(disk), le64_to_cpu(super->start_sequence));
	for (;;) {
		replay.rebuild = &disk->reader->ring.rebuild;
		result = paxos_replay_next(&replay, window_at(disk, replay.offset),
					   disk->reader->ring.scratch, view);
		if (result == PAXOS_REPLAY_DAMAGED && skip_damage(disk, &replay))
			paxos_replay_start(&replay, ring,
					   view->address + view->sectors * PAXOS_SECTOR_SIZE,
					   view->sequence + 1);
		else if (result != PAXOS_REPLAY_BATCH)
			break;
		for (u32 i = 0; i < view->records; i++)
			if (le16_to_cpu(view->tags[i].type) >= PAXOS_RECORD_TYPES)
				return fail(EXIT_REFUSED,
					    "a newer module wrote %s: upgrade paxosctl",
					    disk->seen->image.path);
		note_batch(disk);
	}
	view->address = 0;
	return EXIT_DONE;
}

static int survey(struct survey *disk, const char *path, bool may_be_in_use)
{
	struct inspection *seen = must(calloc(1, sizeof(*seen)));
	const struct paxos_super *super;
	int code;

	*disk = (struct survey) { .seen = seen, .reader = must(calloc(1, sizeof(*disk->reader))) };
	code = image_open(path, &seen->image);
	if (!code && seen->image.in_use && !may_be_in_use)
		code = holder_fail(path, ": stop its group first");
	code = code ?: inspect_super(seen);
	if (code)
		return code;
	if (!seen->readable)
		return fail(EXIT_UNHEALTHY, "%s cannot be salvaged: %s", path, seen->reason);
	super = seen->super;
	/* An outdated superblock may be from before the first large batch. */
	seen->ring.large |= !seen->good;
	reader_open(&disk->reader->ring, &seen->image, &seen->ring, super);
	disk->node = le16_to_cpu(super->node);
	disk->promised = le64_to_cpu(super->promised);
	disk->capacity = paxos_ring_slots(&seen->ring);
	disk->entry = must(calloc(disk->capacity, sizeof(*disk->entry)));
	note_trim(disk, le64_to_cpu(super->trim));
	for (unsigned int i = 0; i < super->members; i++)
		if (super->member[i].known)
			note_member(disk, le16_to_cpu(super->member[i].node),
				    super->member[i].disk);
	code = scan(disk);
	note_member(disk, disk->node, super->disk);
	return code;
}

int survey_open(struct survey *disk, const char *path)
{
	return survey(disk, path, false);
}

int survey_peek(struct survey *disk, const char *path)
{
	return survey(disk, path, true);
}

void survey_close(struct survey *disk)
{
	image_close(&disk->seen->image);
	reader_close(&disk->reader->ring);
	free(disk->reader);
	free(disk->seen);
	free(disk->entry);
	free(disk->term);
	free(disk->gap);
	free(disk->table);
	free(disk->member);
}

/* How many of the @count marks have a commit index below @slot? */
static uint32_t marks_below(const struct survey_mark *mark, uint32_t count, uint64_t slot)
{
	uint32_t low = 0;

	while (low < count) {
		uint32_t middle = low + (count - low) / 2;

		if (mark[middle].commit < slot)
			low = middle + 1;
		else
			count = middle;
	}
	return low;
}

/* Only the votes from before the node knew the slot to be chosen matter. */
uint64_t survey_hidden_ballot(const struct survey *disk, uint64_t slot)
{
	const struct survey_entry *at = survey_entry(disk, slot);
	uint32_t gaps = marks_below(disk->gap, disk->gaps, slot);
	uint32_t term = marks_below(disk->term, disk->terms, slot);

	if (slot <= disk->trim)
		return term < disk->terms ? disk->term[term].promised : BALLOT_UNKNOWN;
	return gaps > (at ? at->gaps : 0) ? disk->gap[gaps - 1].promised : 0;
}

static bool read_record(struct survey *disk, const struct survey_position *at,
			struct paxos_record *record)
{
	const struct paxos_batch_view *view = &disk->reader->view;
	uint64_t offset = (uint64_t)at->block * PAXOS_BLOCK_SIZE;

	return (view->address == offset || rebuild_at(disk, offset, at->sequence)) &&
	       at->index < view->records &&
	       paxos_batch_record(view, at->index, NULL, record) == PAXOS_READ_INTACT;
}

bool survey_read_entry(struct survey *disk, const struct survey_entry *at,
		       struct paxos_entry *entry)
{
	struct paxos_record record;

	if (!read_record(disk, &at->copy, &record))
		return false;
	*entry = record.entry;
	return fingerprint(&disk->reader->view, at->copy.index, entry) == at->fingerprint;
}

bool survey_read_table(struct survey *disk, const struct survey_table *at,
		       struct paxos_table *table)
{
	struct paxos_record record;

	return read_record(disk, &at->copy, &record) &&
	       paxos_table_decode(table, record.entry.value.data, record.entry.value.length) &&
	       table->slot == at->slot;
}

bool survey_table_at(struct survey *disk, uint64_t slot, struct paxos_table *table)
{
	for (uint32_t i = 0; i < disk->tables; i++)
		if (disk->table[i].slot == slot && survey_read_table(disk, &disk->table[i], table))
			return true;
	return false;
}

void survey_first_table(const struct survey *disk, bool alone, struct paxos_table *table)
{
	const struct paxos_super *super = disk->seen->super;
	struct paxos_config config = { 0 };

	for (unsigned int i = 0; i < super->members; i++)
		if (!alone || super->member[i].node == super->node)
			config.member[config.members++] = (struct paxos_config_member) {
				.node = le16_to_cpu(super->member[i].node),
				.voter = alone || super->member[i].voter,
			};
	paxos_table_first(table, &config);
}
