// SPDX-License-Identifier: GPL-2.0
/*
 * The archive reads old slots back from the ring.  It owns the slot index and the streams.
 *
 * The index maps each slot above the trim point to the batch with the slot's newest entry.  An
 * index element changes only when that batch is durable, so a reader always finds a complete
 * batch.  Until then, log.c keeps the value in memory.
 *
 * Replay and the write completion handler, which runs in any context, update the index.  They take
 * no lock to do so.
 *
 * Each reader gets a stream (stream.c) of its own.  Readers have no handle: a read belongs to the
 * stream that returned the preceding slot, so a series of short dumps keeps its read-ahead.  A
 * stream is only a cache, so a wrong choice costs time and nothing else.  The archive's mutex
 * covers the choice and the index lookup, and is never held while waiting for the disk.
 */
#define pr_fmt(fmt) "paxos: " fmt

#include <linux/jiffies.h>
#include <linux/mm.h>
#include <linux/printk.h>
#include <linux/slab.h>

#include "../buf.h"
#include "private.h"

/* A reader that has paused for this long may lose its stream to a new one, in jiffies. */
#define PAUSE		(HZ / 4)

static u32 chunk_count(const struct paxos_archive *archive)
{
	return archive->slots / PAXOS_INDEX_CHUNK;
}

int paxos_archive_open(struct paxos_journal *journal)
{
	struct paxos_archive *archive = &journal->archive;
	u32 i;

	for (i = 0; i < PAXOS_STREAMS; i++)
		paxos_stream_init(&archive->stream[i], journal, !i);
	mutex_init(&archive->lock);
	mutex_init(&archive->trim_lock);
	archive->base = le64_to_cpu(journal->supers.now.trim);
	archive->highest = archive->base;
	archive->start_sequence = le64_to_cpu(journal->supers.now.start_sequence);
	archive->slots = paxos_ring_slots(&journal->ring);
	archive->index = kvcalloc(chunk_count(archive), sizeof(*archive->index), GFP_KERNEL);
	return archive->index ? 0 : -ENOMEM;
}

void paxos_archive_close(struct paxos_journal *journal)
{
	struct paxos_archive *archive = &journal->archive;
	u32 i;

	for (i = 0; i < PAXOS_STREAMS; i++)
		paxos_stream_exit(&archive->stream[i]);
	for (i = 0; archive->index && i < chunk_count(archive); i++)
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

int paxos_archive_add_chunk(u32 **chunkp)
{
	u32 *chunk = kcalloc(PAXOS_INDEX_CHUNK, sizeof(*chunk), PAXOS_LAZY_GFP);

	/* Pairs with index_of(). */
	smp_store_release(chunkp, chunk);
	return chunk ? 0 : -ENOMEM;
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

	for (i = 0; reserve && i < chunk_count(archive); i++)
		if (!archive->index[i] &&
		    (!paxos_has_free_memory() || paxos_archive_add_chunk(&archive->index[i])))
			break;
	mutex_lock(&archive->lock);
	for (i = 0; i < PAXOS_STREAMS; i++)
		if (paxos_stream_free_idle(&archive->stream[i], reserve))
			archive->last[i] = (struct paxos_last_read) { };
	if (!reserve && !paxos_journal_busy(journal))
		free_chunks(archive);
	mutex_unlock(&archive->lock);
}

/*
 * Point the index elements of the @count slots in @slots at the durable batch at @address.  The
 * elements must have been reserved with paxos_archive_reserve().  Any context, but only one
 * caller at a time.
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
		/*
		 * Pairs with look_up(): a reader that sees the new block number also sees the
		 * earlier update of journal->freed that made the block available.
		 */
		smp_store_release(index_of(archive, slot), block);
		if (slot > archive->highest)
			WRITE_ONCE(archive->highest, slot);
	}
}

/* Remove the slots through @through from the index.  Process context. */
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
		/* Pairs with paxos_journal_trimmed().  Later slots may reuse the elements. */
		smp_store_release(&archive->base, through);
	mutex_unlock(&archive->trim_lock);
}

/*
 * Get the entry of @slot from the batch that @stream has parsed.  -EBADMSG means that its value is
 * lost, and -EUCLEAN that the whole record is lost.
 */
static int find_parsed(const struct paxos_stream *stream, u64 slot, struct paxos_record *record)
{
	switch (paxos_batch_entry(stream->view, slot, record)) {
	case PAXOS_READ_INTACT:
		return 0;
	case PAXOS_READ_NO_VALUE:
		return -EBADMSG;
	default:
		return -EUCLEAN;
	}
}

/* Like find_parsed(), for the batch at @address. */
static int find_at(struct paxos_stream *stream, u64 address, u64 slot, bool reread,
		   struct paxos_record *record)
{
	*record = (struct paxos_record) { };
	return paxos_stream_load(stream, address, reread) ?: find_parsed(stream, slot, record);
}

static bool is_corruption(int err)
{
	return err == -EBADMSG || err == -EUCLEAN;
}

static bool read_for_rebuild(void *source, u64 address, u8 *to)
{
	struct paxos_rebuilder *rebuilder = source;

	return !paxos_device_read_tolerant(rebuilder->device, address, to,
					   paxos_ring_span(&rebuilder->ring, address));
}

/* Prepare @rebuilder to read the device into @sectors, a page-aligned buffer of @bytes. */
void paxos_archive_init_rebuild(struct paxos_journal *journal, struct paxos_rebuilder *rebuilder,
				u8 *sectors, u32 bytes)
{
	struct paxos_rebuild *rebuild = &rebuilder->rebuild;

	rebuilder->device = &journal->device;
	/*
	 * Only two flags can change.  @large is set before any batch that needs it is written, and
	 * readers accept stamps of either value of @scrambled.
	 */
	rebuilder->ring = data_race(journal->ring);
	rebuilder->ring.large &= bytes >= PAXOS_LARGE_BATCH_MAX;
	rebuild->ring = &rebuilder->ring;
	rebuild->read = read_for_rebuild;
	rebuild->source = rebuilder;
	rebuild->sectors = sectors;
	rebuild->oldest = paxos_archive_oldest(&journal->archive);
}

/* The device offset of the batch with the newest entry of @slot; 0: the index has none. */
static u64 look_up(struct paxos_journal *journal, u64 slot)
{
	u32 *index = index_of(&journal->archive, slot);
	/* Pairs with paxos_archive_note(). */
	u32 block = index ? smp_load_acquire(index) : 0;

	lockdep_assert_held(&journal->archive.lock);
	return block ? journal->ring.offset + (block - 1) * (u64)PAXOS_BLOCK_SIZE : 0;
}

/* True if the index no longer has @slot at *@address, which is then updated. */
static bool has_moved(struct paxos_journal *journal, u64 slot, u64 *address)
{
	u64 before = *address;

	mutex_lock(&journal->archive.lock);
	*address = look_up(journal, slot);
	mutex_unlock(&journal->archive.lock);
	return *address != before;
}

/* The stream for a new reader: an abandoned or unused one, or else the least recently used. */
static u32 spare_stream(const struct paxos_archive *archive)
{
	const struct paxos_last_read *last = archive->last;
	u32 oldest = 0, i;

	for (i = 0; i < PAXOS_STREAMS; i++) {
		if (!last[i].slot || time_before(last[i].time + PAUSE, jiffies))
			return i;
		if (last[i].number < last[oldest].number)
			oldest = i;
	}
	return oldest;
}

/* Make stream @i that of the reader of @slot. */
static struct paxos_stream *assign_stream(struct paxos_archive *archive, u32 i, u64 slot,
					  u64 address)
{
	archive->last[i] = (struct paxos_last_read) {
		.slot = slot, .address = address, .number = ++archive->reads, .time = jiffies,
	};
	return &archive->stream[i];
}

/*
 * Choose the stream for reading @slot from the batch at @address.  A reader may read a slot twice.
 * A reader without a stream borrows one that has the batch, and leaves it with its owner.
 */
static struct paxos_stream *choose_stream(struct paxos_archive *archive, u64 slot, u64 address)
{
	const struct paxos_last_read *last = archive->last;
	struct paxos_stream *borrowed = NULL;
	u32 i;

	for (i = 0; i < PAXOS_STREAMS; i++) {
		if (last[i].slot && slot - last[i].slot <= 1)
			return assign_stream(archive, i, slot, address);
		if (last[i].address == address)
			borrowed = &archive->stream[i];
	}
	return borrowed ?: assign_stream(archive, spare_stream(archive), slot, address);
}

/*
 * Read the entry of @slot from the batch at @address.  If that fails and the index has changed,
 * retry: a journal renewal (core/snapshot/renew.c) moves the entry, and another batch may have
 * overwritten its old location.
 */
static int find_newest(struct paxos_stream *stream, u64 address, u64 slot,
		       struct paxos_record *record)
{
	int err, rebuilt;

	while (address) {
		err = find_at(stream, address, slot, false, record);
		if (is_corruption(err))
			err = find_at(stream, address, slot, true, record);
		if (!is_corruption(err))
			return err;
		if (has_moved(stream->journal, slot, &address))
			continue;
		rebuilt = paxos_stream_rebuild(stream, address);
		if (rebuilt != -EUCLEAN)
			err = rebuilt ?: find_parsed(stream, slot, record);
		if (!is_corruption(err) || !has_moved(stream->journal, slot, &address))
			return err;
	}
	return -ENOENT;
}

/* Copy @value out of the stream into a buffer of its own. */
static int copy_value(struct paxos_value *value)
{
	struct paxos_buf *buf;

	if (!value->data)
		return 0;
	/*
	 * Do not wait for memory: trimming may need the lock held here, and storage backed by
	 * this group may need a trim to make progress.
	 */
	buf = paxos_buf_alloc(value->length, GFP_NOIO | __GFP_NORETRY | __GFP_NOWARN);
	if (!buf)
		return -ENOMEM;
	memcpy(buf->data, value->data, value->length);
	value->data = buf->data;
	value->buf = buf;
	return 0;
}

/* Read the entry of @slot.  Unless @value is set, only a configuration's value is returned. */
static int read_through(struct paxos_stream *stream, u64 address, u64 slot, bool value,
			struct paxos_record *record)
{
	int err;

	mutex_lock(&stream->lock);
	err = find_newest(stream, address, slot, record);
	value |= record->entry.type == PAXOS_ENTRY_CONFIG;
	if (!err && value)
		err = copy_value(&record->entry.value);
	mutex_unlock(&stream->lock);
	if (err || !value)
		record->entry.value.data = NULL;
	return err;
}

/* Like read_through(), with the reader's stream.  Reports corruption. */
static int read_entry(struct paxos_journal *journal, u64 slot, bool value,
		      struct paxos_record *record)
{
	struct paxos_archive *archive = &journal->archive;
	struct paxos_stream *stream;
	u64 address;
	int err;

	*record = (struct paxos_record) { };
	if (slot <= paxos_journal_trimmed(journal) || !paxos_archive_reaches(archive, slot))
		return -ENOENT;

	mutex_lock(&archive->lock);
	address = look_up(journal, slot);
	stream = address ? choose_stream(archive, slot, address) : NULL;
	mutex_unlock(&archive->lock);
	if (!stream)
		return -ENOENT;
	err = read_through(stream, address, slot, value, record);
	/* Fall back to the first stream, which a group that backs storage allocates in advance. */
	if (err == -ENOMEM && !stream->essential) {
		mutex_lock(&archive->lock);
		archive->last[stream - archive->stream] = (struct paxos_last_read) { };
		stream = assign_stream(archive, 0, slot, address);
		mutex_unlock(&archive->lock);
		err = read_through(stream, address, slot, value, record);
	}
	/* The slot may have been trimmed and overwritten during the read. */
	if (err == -ENOENT || (err && slot <= paxos_journal_trimmed(journal)))
		return -ENOENT;
	if (is_corruption(err) && journal->lost)
		journal->lost(journal->lost_data, slot);
	if (err && err != -ENOMEM)
		pr_err_ratelimited("%s: cannot read slot %llu back: error %d\n", journal->path,
				   slot, err);
	return err;
}

/**
 * paxos_journal_read() - read the newest entry of a slot from the device
 * @journal: open journal
 * @slot: slot whose newest entry is durable
 * @record: receives the record; its entry holds the only reference to its buffer, if any
 *
 * Process context; sleeps.  Concurrent calls are allowed.
 *
 * Return: 0; -ENOENT if @slot has no record or is trimmed; -EBADMSG if the value is lost, with
 * the rest of @record filled in (rule 9); -EUCLEAN if the whole record is lost, in which case
 * @record must not be used; -ENOMEM; or a device error.
 */
int paxos_journal_read(struct paxos_journal *journal, u64 slot, struct paxos_record *record)
{
	return read_entry(journal, slot, true, record);
}

/**
 * paxos_journal_peek() - read the newest entry of a slot without copying its value
 * @journal: open journal
 * @slot: slot whose newest entry is durable
 * @record: receives the record, with only the length of the value.  A configuration is returned
 *	with its value, as by paxos_journal_read().
 *
 * Return: the same as paxos_journal_read().
 */
int paxos_journal_peek(struct paxos_journal *journal, u64 slot, struct paxos_record *record)
{
	return read_entry(journal, slot, false, record);
}
