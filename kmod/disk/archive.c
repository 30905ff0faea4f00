// SPDX-License-Identifier: GPL-2.0
/*
 * Archive: old slots, read back from the ring.
 *
 * An index says for each slot in which batch its newest entry stands.  An entry
 * of the index changes only when that batch is durable, so that a reader always
 * finds a whole batch; who may still be waiting for a batch keeps the value in
 * memory until then (log.c).  It covers the slots above the trim point, and moves
 * on with it.
 *
 * The index is written by the end of a journal write, from any context, and by
 * replay; it is read locklessly.  Reading a slot sleeps, and readers take turns:
 * the last batch and some of what follows it stay in memory, so that reading
 * slots in order costs one transfer per 256 KiB.  When room in the ring was freed since,
 * another batch may stand there: then it is read again.
 */
#define pr_fmt(fmt) "paxos: " fmt

#include <linux/mm.h>
#include <linux/printk.h>
#include <linux/slab.h>

#include "../buf.h"
#include "private.h"

static u32 chunks(const struct paxos_archive *archive)
{
	return archive->slots / PAXOS_INDEX_CHUNK;
}

int paxos_archive_open(struct paxos_journal *journal)
{
	struct paxos_archive *archive = &journal->archive;

	mutex_init(&archive->lock);
	mutex_init(&archive->trim_lock);
	archive->base = le64_to_cpu(journal->supers.now.trim);
	archive->highest = archive->base;
	archive->slots = paxos_ring_slots(&journal->ring);
	archive->index = kvcalloc(chunks(archive), sizeof(*archive->index), GFP_KERNEL);
	return archive->index ? 0 : -ENOMEM;
}

void paxos_archive_close(struct paxos_journal *journal)
{
	struct paxos_archive *archive = &journal->archive;
	u32 i;

	paxos_lazy_free(&archive->buffers);
	for (i = 0; archive->index && i < chunks(archive); i++)
		kfree(archive->index[i]);
	kvfree(archive->index);
}

/* The index entry of @slot, or NULL if its chunk is not allocated. */
static u32 *index_of(struct paxos_archive *archive, u64 slot)
{
	/* Pairs with paxos_archive_add_chunk(). */
	u32 *chunk = smp_load_acquire(paxos_archive_chunk(archive, slot));

	return chunk ? &chunk[slot % PAXOS_INDEX_CHUNK] : NULL;
}

int paxos_archive_add_chunk(u32 **place)
{
	u32 *chunk = kcalloc(PAXOS_INDEX_CHUNK, sizeof(*chunk), PAXOS_LAZY_GFP);

	/* Pairs with index_of(). */
	smp_store_release(place, chunk);
	return chunk ? 0 : -ENOMEM;
}

static bool get_buffers(struct paxos_archive *archive)
{
	archive->raw = paxos_lazy_get(&archive->buffers, 2 * PAXOS_BATCH_MAX);
	if (archive->raw)
		archive->scratch = archive->raw + PAXOS_BATCH_MAX;
	return archive->raw;
}

static void forget_batches(struct paxos_archive *archive)
{
	archive->view.sectors = 0;
	archive->raw_bytes = 0;
}

/* Free the chunks that cover no retained slot. */
static void free_chunks(struct paxos_archive *archive)
{
	u64 slot, end;
	u32 **chunk;

	mutex_lock(&archive->trim_lock);
	slot = round_down(archive->base + 1, PAXOS_INDEX_CHUNK);
	end = slot + archive->slots;
	if (archive->highest > archive->base)
		slot = round_down(archive->highest, PAXOS_INDEX_CHUNK) + PAXOS_INDEX_CHUNK;
	for (; slot < end; slot += PAXOS_INDEX_CHUNK) {
		chunk = paxos_archive_chunk(archive, slot);
		if (*chunk) {
			kfree(*chunk);
			*chunk = NULL;
		}
	}
	mutex_unlock(&archive->trim_lock);
}

/* The archive's part of paxos_journal_free_idle(). */
void paxos_archive_free_idle(struct paxos_journal *journal, bool reserve)
{
	struct paxos_archive *archive = &journal->archive;
	u32 i;

	for (i = 0; reserve && i < chunks(archive); i++)
		if (!archive->index[i] && paxos_archive_add_chunk(&archive->index[i]))
			break;
	/* A reader may be waiting for the disk. */
	if (!mutex_trylock(&archive->lock))
		return;
	if (reserve) {
		get_buffers(archive);
	} else {
		if (paxos_lazy_expire(&archive->buffers))
			forget_batches(archive);
		if (!paxos_journal_busy(journal))
			free_chunks(archive);
	}
	mutex_unlock(&archive->lock);
}

/*
 * The newest entries of these @count @slots, which were reserved in the index, are durable in the
 * batch at @address.  One caller at a time, any context.
 */
void paxos_archive_note(struct paxos_journal *journal, const u64 *slots, u32 count, u64 address)
{
	u32 block = (address - journal->ring.offset) / PAXOS_BLOCK_SIZE + 1;
	struct paxos_archive *archive = &journal->archive;
	u64 slot;

	while (count--) {
		slot = *slots++;
		if (slot <= READ_ONCE(archive->base))
			continue;
		/* Pairs with find_newest(): who sees it, sees that its place was freed before. */
		smp_store_release(index_of(archive, slot), block);
		if (slot > archive->highest)
			WRITE_ONCE(archive->highest, slot);
	}
}

/* Slots through @through will not be read any more.  Process context. */
void paxos_archive_trim(struct paxos_journal *journal, u64 through)
{
	struct paxos_archive *archive = &journal->archive;
	u32 *entry;
	u64 slot;

	mutex_lock(&archive->trim_lock);
	slot = min3(through, READ_ONCE(archive->highest), archive->base + archive->slots);
	for (; slot > archive->base; slot--) {
		entry = index_of(archive, slot);
		if (entry)
			WRITE_ONCE(*entry, 0);
	}
	if (through > archive->base)
		/* From here on their places are other slots': paxos_journal_trimmed(). */
		smp_store_release(&archive->base, through);
	mutex_unlock(&archive->trim_lock);
}

/* Is the batch at @address in what was read ahead? */
static bool parse(struct paxos_journal *journal, u64 address)
{
	struct paxos_archive *archive = &journal->archive;
	u32 skip;

	if (address < archive->raw_address ||
	    address >= archive->raw_address + archive->raw_bytes)
		return false;
	skip = address - archive->raw_address;
	return paxos_batch_parse(&journal->ring, archive->raw + skip, archive->raw_bytes - skip,
				 address, archive->scratch, &archive->view);
}

/* What was read before room was freed may be of another batch than stands there. */
static void forget_freed(struct paxos_journal *journal)
{
	struct paxos_archive *archive = &journal->archive;
	/* Pairs with commit_start(). */
	u64 freed = smp_load_acquire(&journal->freed);

	if (archive->freed == freed)
		return;
	archive->freed = freed;
	forget_batches(archive);
}

/**
 * paxos_archive_load() - have the batch at @address parsed, in archive.view
 * @journal: open, its archive locked
 * @address: where a durable batch stands
 * @again: read it from the device, whatever is in memory
 *
 * Return: 0, -EUCLEAN if its header is no longer whole, -ENOMEM, or an error of the device.
 */
int paxos_archive_load(struct paxos_journal *journal, u64 address, bool again)
{
	struct paxos_archive *archive = &journal->archive;
	u64 end = journal->ring.offset + journal->ring.size;
	int err;

	lockdep_assert_held(&archive->lock);
	if (!get_buffers(archive))
		return -ENOMEM;
	forget_freed(journal);
	if (!again && archive->view.sectors && archive->view.address == address)
		return 0;
	archive->view.sectors = 0;
	if (!again && parse(journal, address))
		return 0;
	archive->view.sectors = 0;
	archive->raw_address = address;
	archive->raw_bytes = 0;
	err = paxos_device_salvage(&journal->device, address, archive->raw,
				   min_t(u64, end - address, PAXOS_BATCH_MAX));
	if (err)
		return err;
	archive->raw_bytes = min_t(u64, end - address, PAXOS_BATCH_MAX);
	if (parse(journal, address))
		return 0;
	archive->view.sectors = 0;
	return -EUCLEAN;
}

/* Find it in the batch at @address: -EBADMSG: its value is lost, -EUCLEAN: all of it. */
static int find_at(struct paxos_journal *journal, u64 address, u64 slot, bool again,
		   struct paxos_record *record)
{
	int err;

	*record = (struct paxos_record) { };
	err = paxos_archive_load(journal, address, again);
	if (err)
		return err;
	switch (paxos_batch_entry(&journal->archive.view, slot, record)) {
	case PAXOS_READ_INTACT:
		return 0;
	case PAXOS_READ_NO_VALUE:
		return -EBADMSG;
	default:
		return -EUCLEAN;
	}
}

static bool is_damage(int err)
{
	return err == -EBADMSG || err == -EUCLEAN;
}

/*
 * Find it where the index says, as often as that changes: a journal that begins anew
 * (core/snapshot/renew.c) has it elsewhere, and its place before may be another batch's.
 */
static int find_newest(struct paxos_journal *journal, u64 slot, struct paxos_record *record)
{
	u32 *index = index_of(&journal->archive, slot), block;
	u64 address;
	int err;

	if (!index)
		return -ENOENT;
	do {
		/* Pairs with paxos_archive_note(). */
		block = smp_load_acquire(index);
		if (!block)		/* trimmed meanwhile */
			return -ENOENT;
		address = journal->ring.offset + (block - 1) * (u64)PAXOS_BLOCK_SIZE;
		err = find_at(journal, address, slot, false, record);
		if (is_damage(err))
			err = find_at(journal, address, slot, true, record);
	} while (is_damage(err) && READ_ONCE(*index) != block);
	return err;
}

/* Give @value memory of its own. */
static int own(struct paxos_value *value)
{
	struct paxos_buf *buf;

	if (!value->data)
		return 0;
	/* Under a lock that a trim needs, and storage may need that: no waiting for memory. */
	buf = paxos_buf_alloc(value->length, GFP_NOIO | __GFP_NORETRY | __GFP_NOWARN);
	if (!buf)
		return -ENOMEM;
	memcpy(buf->data, value->data, value->length);
	value->data = buf->data;
	value->buf = buf;
	return 0;
}

/* @value: is the value wanted whatever it is?  Else only that of a configuration is. */
static int read_entry(struct paxos_journal *journal, u64 slot, bool value,
		      struct paxos_record *record)
{
	struct paxos_archive *archive = &journal->archive;
	int err;

	*record = (struct paxos_record) { };
	if (slot <= paxos_journal_trimmed(journal) || !paxos_archive_reaches(archive, slot))
		return -ENOENT;

	mutex_lock(&archive->lock);
	err = find_newest(journal, slot, record);
	value |= record->entry.type == PAXOS_ENTRY_CONFIG;
	if (!err && value)
		err = own(&record->entry.value);
	mutex_unlock(&archive->lock);
	if (err || !value)
		record->entry.value.data = NULL;
	/* It may have been trimmed meanwhile, and overwritten. */
	if (err == -ENOENT || (err && slot <= paxos_journal_trimmed(journal)))
		return -ENOENT;
	if (is_damage(err) && journal->lost)
		journal->lost(journal->lost_data, slot);
	if (err && err != -ENOMEM)
		pr_err_ratelimited("%s: cannot read slot %llu back: error %d\n", journal->path,
				   slot, err);
	return err;
}

/**
 * paxos_journal_read() - read the newest entry of a slot from the device
 * @journal: open
 * @slot: one whose newest entry is durable
 * @record: set; its entry holds the only reference to its buffer, if any
 *
 * Process context, several callers at once; sleeps.
 *
 * Return: 0; -ENOENT if the journal holds nothing for @slot, or no longer; -EBADMSG if
 * the value is lost, and all else is in @record (rule 9); -EUCLEAN if more is, and nothing
 * is in @record; -ENOMEM; or an error of the device.
 */
int paxos_journal_read(struct paxos_journal *journal, u64 slot, struct paxos_record *record)
{
	return read_entry(journal, slot, true, record);
}

/**
 * paxos_journal_peek() - the same, of whose value only the length is wanted
 * @journal: open
 * @slot: one whose newest entry is durable
 * @record: set; a configuration's value it has, as paxos_journal_read()
 *
 * Return: as paxos_journal_read().
 */
int paxos_journal_peek(struct paxos_journal *journal, u64 slot, struct paxos_record *record)
{
	return read_entry(journal, slot, false, record);
}
