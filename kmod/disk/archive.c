// SPDX-License-Identifier: GPL-2.0
/*
 * The archive reads old slots back from the ring.  It owns the slot index and a read cache.
 *
 * The index maps each slot above the trim point to the batch with the slot's newest entry.  An
 * index element changes only when that batch is durable, so a reader always finds a complete
 * batch.  Until then, log.c keeps the value in memory.
 *
 * Replay and the write completion handler, which runs in any context, update the index.  They take
 * no lock to do so.  Reading a slot sleeps, and the archive's mutex serializes the readers.  The
 * last batch read and the data after it stay cached, so reading slots in order costs one transfer
 * per 256 KiB.  Freeing ring space invalidates the cache, because a new batch may then be written
 * to a cached address.  The cache may also hold space that was already free, and a block on the
 * device may be stale, so a batch from before the start of the journal is never accepted.
 *
 * A damaged batch is rebuilt in the cache (core/format/parity.c).  Only replay writes it back,
 * because here its space could be freed and reused during the write.
 */
#define pr_fmt(fmt) "paxos: " fmt

#include <linux/mm.h>
#include <linux/printk.h>
#include <linux/slab.h>

#include "../buf.h"
#include "private.h"

static u32 chunk_count(const struct paxos_archive *archive)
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
	archive->start_sequence = le64_to_cpu(journal->supers.now.start_sequence);
	archive->slots = paxos_ring_slots(&journal->ring);
	archive->index = kvcalloc(chunk_count(archive), sizeof(*archive->index), GFP_KERNEL);
	return archive->index ? 0 : -ENOMEM;
}

void paxos_archive_close(struct paxos_journal *journal)
{
	struct paxos_archive *archive = &journal->archive;
	u32 i;

	paxos_lazy_free(&archive->buffers);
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

static bool get_buffers(struct paxos_archive *archive)
{
	archive->raw = paxos_lazy_get(&archive->buffers,
				      2 * PAXOS_BATCH_MAX + sizeof(*archive->rebuild));
	if (!archive->raw)
		return false;
	archive->scratch = archive->raw + PAXOS_BATCH_MAX;
	archive->rebuild = (struct paxos_rebuild *)(archive->scratch + PAXOS_BATCH_MAX);
	return true;
}

static void drop_cache(struct paxos_archive *archive)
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

	for (i = 0; reserve && i < chunk_count(archive); i++)
		if (!archive->index[i] && paxos_archive_add_chunk(&archive->index[i]))
			break;
	/* Do not block: a reader may hold the lock while it waits for the disk. */
	if (!mutex_trylock(&archive->lock))
		return;
	if (reserve) {
		get_buffers(archive);
	} else {
		if (paxos_lazy_expire(&archive->buffers))
			drop_cache(archive);
		if (!paxos_journal_busy(journal))
			free_chunks(archive);
	}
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
		 * Pairs with find_newest(): a reader that sees the new block number also sees the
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

/* The sequence number of the journal's first batch.  Those of earlier passes are all lower. */
static u64 oldest_batch(const struct paxos_archive *archive)
{
	/* Pairs with commit_start(). */
	return smp_load_acquire(&archive->start_sequence);
}

/* Parse the batch at @address from the cache.  Return false if it is absent, invalid or old. */
static bool parse_cached(struct paxos_journal *journal, u64 address)
{
	struct paxos_archive *archive = &journal->archive;
	u32 skip;

	if (address < archive->raw_address ||
	    address >= archive->raw_address + archive->raw_bytes)
		return false;
	skip = address - archive->raw_address;
	return paxos_batch_parse(&journal->ring, archive->raw + skip, archive->raw_bytes - skip,
				 address, archive->scratch, &archive->view) &&
	       archive->view.sequence >= oldest_batch(archive);
}

/* Drop the cache if ring space was freed, because cached batches may have been overwritten. */
static void drop_cache_if_freed(struct paxos_journal *journal)
{
	struct paxos_archive *archive = &journal->archive;
	/* Pairs with commit_start(). */
	u64 freed = smp_load_acquire(&journal->freed);

	if (archive->freed == freed)
		return;
	archive->freed = freed;
	drop_cache(archive);
}

/**
 * paxos_archive_load() - parse the batch at @address into archive.view
 * @journal: open journal, with archive.lock held
 * @address: device offset of a durable batch
 * @reread: read the batch from the device even if it is cached
 *
 * Return: 0, -EUCLEAN if the batch header is corrupt, -ENOMEM, or a device error.
 */
int paxos_archive_load(struct paxos_journal *journal, u64 address, bool reread)
{
	struct paxos_archive *archive = &journal->archive;
	u64 end = journal->ring.offset + journal->ring.size;
	int err;

	lockdep_assert_held(&archive->lock);
	if (!get_buffers(archive))
		return -ENOMEM;
	drop_cache_if_freed(journal);
	if (!reread && archive->view.sectors && archive->view.address == address)
		return 0;
	archive->view.sectors = 0;
	if (!reread && parse_cached(journal, address))
		return 0;
	archive->view.sectors = 0;
	archive->raw_address = address;
	archive->raw_bytes = 0;
	err = paxos_device_read_tolerant(&journal->device, address, archive->raw,
					 min_t(u64, end - address, PAXOS_BATCH_MAX));
	if (err)
		return err;
	archive->raw_bytes = min_t(u64, end - address, PAXOS_BATCH_MAX);
	if (parse_cached(journal, address))
		return 0;
	archive->view.sectors = 0;
	return -EUCLEAN;
}

/*
 * Get the entry of @slot from the cached batch.  -EBADMSG means that its value is lost, and
 * -EUCLEAN that the whole record is lost.
 */
static int find_cached(struct paxos_journal *journal, u64 slot, struct paxos_record *record)
{
	switch (paxos_batch_entry(&journal->archive.view, slot, record)) {
	case PAXOS_READ_INTACT:
		return 0;
	case PAXOS_READ_NO_VALUE:
		return -EBADMSG;
	default:
		return -EUCLEAN;
	}
}

/* Like find_cached(), for the batch at @address. */
static int find_at(struct paxos_journal *journal, u64 address, u64 slot, bool reread,
		   struct paxos_record *record)
{
	*record = (struct paxos_record) { };
	return paxos_archive_load(journal, address, reread) ?: find_cached(journal, slot, record);
}

static bool is_corruption(int err)
{
	return err == -EBADMSG || err == -EUCLEAN;
}

static bool read_for_rebuild(void *device, u64 address, u8 *to)
{
	return !paxos_device_read_tolerant(device, address, to, PAXOS_BATCH_MAX);
}

/* Prepare @rebuild to read the device into @sectors, a page-aligned buffer of PAXOS_BATCH_MAX. */
void paxos_archive_init_rebuild(struct paxos_journal *journal, struct paxos_rebuild *rebuild,
				u8 *sectors)
{
	rebuild->ring = &journal->ring;
	rebuild->read = read_for_rebuild;
	rebuild->source = &journal->device;
	rebuild->sectors = sectors;
	rebuild->oldest = oldest_batch(&journal->archive);
}

/* Rebuild the batch at @address in the read cache.  On failure the cache is empty. */
static bool rebuild_cached(struct paxos_journal *journal, u64 address)
{
	struct paxos_archive *archive = &journal->archive;

	paxos_archive_init_rebuild(journal, archive->rebuild, archive->raw);
	if (!paxos_rebuild_batch(archive->rebuild, address, 0, 0, archive->scratch,
				 &archive->view)) {
		drop_cache(archive);
		return false;
	}
	archive->raw_address = address;
	archive->raw_bytes = PAXOS_BATCH_MAX;
	pr_warn_ratelimited("%s: batch %llu at byte %llu is corrupt, and was rebuilt from parity; restart the group to rewrite it\n",
			    journal->path, archive->view.sequence, address);
	return true;
}

/*
 * Read the entry of @slot from the batch that the index points to.  If that fails and the index
 * has changed, retry: a journal renewal (core/snapshot/renew.c) moves the entry, and another
 * batch may have overwritten its old location.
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
		if (is_corruption(err))
			err = find_at(journal, address, slot, true, record);
		if (is_corruption(err) && READ_ONCE(*index) == block &&
		    rebuild_cached(journal, address))
			err = find_cached(journal, slot, record);
	} while (is_corruption(err) && READ_ONCE(*index) != block);
	return err;
}

/* Copy @value out of the read cache into a buffer of its own. */
static int copy_value(struct paxos_value *value)
{
	struct paxos_buf *buf;

	if (!value->data)
		return 0;
	/*
	 * Do not wait for memory: trimming needs the lock held here, and storage backed by this
	 * group may need a trim to make progress.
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
		err = copy_value(&record->entry.value);
	mutex_unlock(&archive->lock);
	if (err || !value)
		record->entry.value.data = NULL;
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
