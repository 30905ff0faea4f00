// SPDX-License-Identifier: GPL-2.0
/*
 * Disk: one node's device, byte by byte: superblock copies, and the journal's ring.
 * One write is in flight at a time; a crash leaves any of its sectors on the
 * medium.  The ring was stamped at format: that is done when a part of it is
 * first looked at.
 */
#include <sys/mman.h>

#include "sim.h"

static u8 *images[NODES_MAX];		/* kept from run to run */

static u8 *image_new(void)
{
	u8 *bytes = mmap(NULL, DEVICE_MAX, PROT_READ | PROT_WRITE,
			 MAP_PRIVATE | MAP_ANONYMOUS | MAP_NORESERVE, -1, 0);

	if (bytes == MAP_FAILED)
		abort();
	return bytes;
}

static void copy_image(u8 *to, const u8 *from, const u64 *stamped, u64 size)
{
	u32 i;

	for (i = 0; i < IMAGE_CHUNKS; i++)
		if (stamped[i / 64] >> i % 64 & 1)
			memcpy(to + i * (u64)IMAGE_CHUNK, from + i * (u64)IMAGE_CHUNK, IMAGE_CHUNK);
	memcpy(to, from, PAXOS_RING_OFFSET);
	memcpy(to + size - PAXOS_RING_TAIL, from + size - PAXOS_RING_TAIL, PAXOS_RING_TAIL);
}

void disk_save(const struct disk *disk, struct disk_copy *copy)
{
	if (!copy->image)
		copy->image = image_new();
	copy_image(copy->image, disk->image, disk->stamped, disk->size);
	memcpy(copy->stamped, disk->stamped, sizeof(copy->stamped));
}

void disk_restore(struct disk *disk, const struct disk_copy *copy)
{
	copy_image(disk->image, copy->image, copy->stamped, disk->size);
	memcpy(disk->stamped, copy->stamped, sizeof(copy->stamped));
	disk->cached_bytes = 0;
}

/* ---- the ring's sectors ---- */

void disk_blank(struct disk *disk, u64 address)
{
	struct paxos_sector *sector = (struct paxos_sector *)(disk->image + address);
	const u32 zeros = offsetof(struct paxos_sector, address);
	static u32 crc_of_zeros;

	memset(sector, 0, sizeof(*sector));
	if (!crc_of_zeros)
		crc_of_zeros = port_crc32c(~0u, sector, zeros);
	sector->address = cpu_to_le64(address);
	sector->disk_tag = cpu_to_le32(disk->ring.disk_tag);
	sector->crc = cpu_to_le32(~port_crc32c(crc_of_zeros, &sector->address,
					       offsetof(struct paxos_sector, crc) - zeros));
}

static void stamp_chunk(struct disk *disk, u64 chunk)
{
	u64 end = port_min((chunk + 1) * IMAGE_CHUNK, disk->ring.offset + disk->ring.size);
	u64 at = port_max(chunk * IMAGE_CHUNK, disk->ring.offset);

	disk->stamped[chunk / 64] |= 1ull << chunk % 64;
	for (; at < end; at += PAXOS_SECTOR_SIZE)
		disk_blank(disk, at);
}

/* These @bytes of the ring are about to be read or written. */
void disk_touch(struct disk *disk, u64 address, u64 bytes)
{
	u64 chunk;

	for (chunk = address / IMAGE_CHUNK; chunk * IMAGE_CHUNK < address + bytes; chunk++)
		if (!(disk->stamped[chunk / 64] >> chunk % 64 & 1))
			stamp_chunk(disk, chunk);
}

/* paxos_ring_window() bytes from @offset on; @wrapped has room for them. */
const u8 *disk_window(struct disk *disk, u64 offset, u8 *wrapped)
{
	u64 end = disk->ring.offset + disk->ring.size;
	u32 window = paxos_ring_window(&disk->ring);
	u64 part = port_min(window, end - offset);

	disk_touch(disk, offset, part);
	if (part == window)
		return disk->image + offset;
	disk_touch(disk, disk->ring.offset, window - part);
	memcpy(wrapped, disk->image + offset, part);
	memcpy(wrapped + part, disk->image + disk->ring.offset, window - part);
	return wrapped;
}

static bool read_for_rebuild(void *source, u64 address, u8 *to)
{
	struct disk *disk = source;
	u32 span = paxos_ring_span(&disk->ring, address);

	disk_touch(disk, address, span);
	memcpy(to, disk->image + address, span);
	return true;
}

/* What rebuilds the batches of @disk.  It is valid until the next call. */
struct paxos_rebuild *disk_rebuild(struct disk *disk)
{
	static struct paxos_rebuild rebuild = { .read = read_for_rebuild };
	static u64 sectors[PAXOS_LARGE_BATCH_MAX / sizeof(u64)];

	rebuild.sectors = (u8 *)sectors;
	rebuild.ring = &disk->ring;
	rebuild.source = disk;
	rebuild.oldest = le64_to_cpu(disk->super.start_sequence);
	return &rebuild;
}

/* Bytes from one place in the ring to another one, all of it if they are the same. */
static u64 ring_distance(const struct disk *disk, u64 from, u64 to)
{
	return to > from ? to - from : to + disk->ring.size - from;
}

/* The first batch that is needed when all through @slot is in a table after it. */
static u32 first_kept(const struct disk *disk, u64 slot, u32 end)
{
	u32 keep = 0;

	while (keep < end && disk->laid[keep].highest <= slot)
		keep++;
	for (; end > keep; end--)
		if (disk->laid[end].whole && disk->laid[end].table <= slot)
			return end;
	return keep;
}

/* As paxos_journal_value_bytes(). */
u64 disk_value_bytes(const struct disk *disk)
{
	u64 bytes = 0;
	u32 i;

	for (i = 0; i < disk->laids; i++)
		bytes += disk->laid[i].holds_value ? disk->laid[i].bytes : 0;
	return bytes;
}

/* The lowest trim point that frees at least @bytes, or else the highest slot in the ring. */
u64 disk_trim_point(const struct disk *disk, u64 bytes)
{
	const struct laid *laid = disk->laid;
	u64 highest = 0;

	for (; laid < disk->laid + disk->laids &&
	     paxos_ring_distance(&disk->ring, disk->laid[0].address, laid->address) < bytes; laid++)
		highest = port_max(highest, laid->highest);
	return highest;
}

/* Is a trim to @slot worth its table, in a ring that is low? */
bool disk_worth(const struct disk *disk, u64 slot, bool all)
{
	u32 keep;

	if (!paxos_ring_low(&disk->ring, disk->used) ||
	    (all && disk->ring.size - disk->used >= 3 * PAXOS_BATCH_MAX))
		return true;
	keep = disk->laids ? first_kept(disk, slot, disk->laids - 1) : 0;
	return keep && ring_distance(disk, disk->laid[0].address, disk->laid[keep].address) >=
		       PAXOS_RING_WORTH;
}

/* ---- superblocks ---- */

static struct paxos_super *super_at(struct disk *disk, u32 copy)
{
	return (struct paxos_super *)(disk->image + paxos_super_offset(copy, disk->size));
}

static void write_copy(struct disk *disk, const struct paxos_super *super, u32 copy)
{
	*super_at(disk, copy) = *super;
	paxos_super_seal(super_at(disk, copy), copy, disk->size);
}

/* Power fails while the copy is written. */
static void tear_copy(struct sim *sim, struct disk *disk, const struct paxos_super *super,
		      u32 copy)
{
	struct paxos_super whole = *super;
	u32 at;

	fault_did(FAULT_TORN_SUPER);
	paxos_super_seal(&whole, copy, disk->size);
	for (at = 0; at < sizeof(whole); at += PAXOS_SECTOR_SIZE)
		if (sim_below(sim, 2))
			memcpy((u8 *)super_at(disk, copy) + at, (u8 *)&whole + at,
			       PAXOS_SECTOR_SIZE);
}

/* The copy that counts is read; those in disk->stale are to be brought to it. */
enum paxos_super_result disk_read_super(struct disk *disk)
{
	static struct paxos_super copy[PAXOS_SUPER_COPIES];
	enum paxos_super_result result;
	unsigned int good, i;

	for (i = 0; i < PAXOS_SUPER_COPIES; i++)
		copy[i] = *super_at(disk, i);
	result = paxos_super_choose(copy, disk->size, &good, &disk->stale);
	if (result != PAXOS_SUPER_GOOD)
		return result;
	disk->super = copy[good];
	disk->noted = disk->super;
	paxos_super_ring(&disk->super, &disk->ring);
	/* The simulator's rings may be smaller than format lets them be. */
	disk->ring.size = port_min(disk->ring.size, disk->ring_size);
	return result;
}

/*
 * disk->draft to all copies, one at a time, each durably.  False: the power
 * failed meanwhile, and any of them may hold it.
 */
bool disk_commit(struct node *node)
{
	struct disk *disk = &node->disk;
	struct sim *sim = node->sim;
	u32 last = sim->faults && !sim->fragile ? sim_below(sim, 32) : ~0u, i;

	disk->draft.sequence = cpu_to_le64(le64_to_cpu(disk->super.sequence) + 1);
	for (i = 0; i < PAXOS_SUPER_COPIES; i++)
		if (disk->stale >> i & 1)
			write_copy(disk, &disk->super, i);
	disk->stale = 0;
	for (i = 0; i < PAXOS_SUPER_COPIES; i++) {
		if (i == last) {
			tear_copy(sim, disk, &disk->draft, i);
			return false;
		}
		write_copy(disk, &disk->draft, i);
	}
	disk->super = disk->draft;
	return true;
}

/* As paxosctl format leaves it; whatever was there before is gone.  @founders 0: --join. */
void disk_format(struct sim *sim, struct disk *disk, u16 node, u32 founders)
{
	u64 uuid[2] = { sim_random(sim), sim_random(sim) };
	struct paxos_super super = {
		.magic = cpu_to_le64(PAXOS_SUPER_MAGIC),
		.version = cpu_to_le32(PAXOS_DISK_VERSION),
		.sequence = cpu_to_le64(1),
		.node = cpu_to_le16(node),
		.state = PAXOS_SUPER_FRESH,
		.ring_offset = cpu_to_le64(PAXOS_RING_OFFSET),
		.start_offset = cpu_to_le64(PAXOS_RING_OFFSET),
		.start_sequence = cpu_to_le64(1),
	};
	u64 ring = port_max(disk->ring_size, (u64)PAXOS_RING_MIN);
	u32 i;

	disk->size = PAXOS_RING_OFFSET + ring + PAXOS_RING_TAIL;
	super.ring_size = cpu_to_le64(ring);
	super.device_size = cpu_to_le64(disk->size);
	memcpy(super.cluster, sim->uuid, sizeof(super.cluster));
	memcpy(super.disk, uuid, sizeof(super.disk));
	for_each_node(i, founders ?: id_bit(node)) {
		super.member[super.members].node = cpu_to_le16(i + 1);
		super.member[super.members++].voter = founders != 0;
	}
	memset(disk->stamped, 0, sizeof(disk->stamped));
	for (i = 0; i < PAXOS_SUPER_COPIES; i++)
		write_copy(disk, &super, i);
	disk->laids = 0;
	disk->cached_bytes = 0;
	if (disk_read_super(disk) != PAXOS_SUPER_GOOD)
		sim_fail(sim, "format: the superblock makes no sense");
}

void disk_init(struct sim *sim, struct node *node, bool joins)
{
	struct disk *disk = &node->disk;

	if (!images[node->index])
		images[node->index] = image_new();
	disk->image = images[node->index];
	disk->cached = malloc(PAXOS_LARGE_BATCH_MAX);
	disk->flight = malloc(sizeof(*disk->flight));
	if (!disk->flight || !disk->cached)
		abort();
	disk->flight->busy = false;
	disk_format(sim, disk, node->id, joins ? 0 : node->file);
}

void disk_exit(struct disk *disk)
{
	free(disk->flight);
	free(disk->cached);
	free(disk->laid);
	free(disk->where);
}

/* ---- what stands in the ring ---- */

/* From the first batch that is needed to the next to be written. */
static u64 used(const struct disk *disk)
{
	return ring_distance(disk, disk->laid[0].address, disk->address);
}

/* One batch more is known to stand there. */
void disk_laid(struct disk *disk, const struct laid *laid)
{
	if (disk->laids == disk->laid_room) {
		disk->laid_room = 2 * disk->laid_room + 256;
		disk->laid = realloc(disk->laid, disk->laid_room * sizeof(*disk->laid));
		if (!disk->laid)
			abort();
	}
	disk->laid[disk->laids++] = *laid;
	disk->address = paxos_ring_place(&disk->ring, laid->address + laid->bytes);
	if (disk->address < laid->address)
		fault_did(FAULT_WRAP);
	disk->used = used(disk);
}

/* Is a slot's entry in it? */
bool disk_is_entry(const struct paxos_record *record)
{
	return record->type == PAXOS_RECORD_ACCEPTED || record->type == PAXOS_RECORD_LEARNED;
}

/* Add what @record says to what is known of its batch, and of the node. */
void disk_note(struct disk *disk, struct laid *laid, const struct paxos_record *record)
{
	switch (record->type) {
	case PAXOS_RECORD_ACCEPTED:
	case PAXOS_RECORD_LEARNED:
		laid->highest = port_max(laid->highest, record->slot);
		laid->holds_config |= record->entry.type == PAXOS_ENTRY_CONFIG;
		laid->holds_value |= record->entry.type == PAXOS_ENTRY_VALUE;
		laid->others |= laid->holds_config;
		break;
	case PAXOS_RECORD_TABLE:
		laid->holds_table = true;
		laid->table = record->slot;
		laid->others = true;
		break;
	case PAXOS_RECORD_PEER:
		laid->others = true;
		laid->peers |= 1ull << record->slot;
		paxos_super_note(&disk->noted, record);
		break;
	default:
		paxos_super_note(&disk->noted, record);
	}
}

/* The newest batch with a table, plus one; 0: there is none. */
static u32 newest_table(const struct disk *disk)
{
	u32 at = disk->laids;

	while (at && !disk->laid[at - 1].holds_table)
		at--;
	return at;
}

/* Rule 10: what members are known to have said stands behind the start, if it was there. */
static void check_claims(const struct node *node, u32 keep)
{
	const struct paxos_config *config = paxos_replica_config(node->replica);
	const struct disk *disk = &node->disk;
	u64 gone = 0;
	u32 i;

	for (i = 0; i < keep; i++)
		gone |= disk->laid[i].peers;
	for (; i < disk->laids; i++)
		gone &= ~disk->laid[i].peers;
	for (i = 0; i < config->members; i++)
		if (gone >> config->member[i].node & 1)
			sim_fail(node->sim, "rule 10: n%u drops what it knows of n%u", node->id,
				 config->member[i].node);
}

/* The draft goes to the disk; batches before @keep make room.  False: the power failed. */
static bool commit_start(struct node *node, u32 keep)
{
	struct disk *disk = &node->disk;

	check_claims(node, keep);
	paxos_super_merge_noted(&disk->draft, &disk->noted);
	if (!disk_commit(node))
		return false;
	if (keep) {
		disk->laids -= keep;
		memmove(disk->laid, disk->laid + keep, disk->laids * sizeof(*disk->laid));
		disk->used = used(disk);
	}
	return true;
}

/*
 * The draft names @table, the batch with the table at @slot, and begins as late as that
 * allows.  Returns what is kept.
 */
static u32 draft_start(struct disk *disk, u64 slot, u32 table)
{
	u32 keep = first_kept(disk, slot, table);

	paxos_super_trim(&disk->draft, slot, disk->laid[table].address,
			 disk->laid[keep].address, disk->laid[keep].sequence);
	return keep;
}

/*
 * A new incarnation, from which on replay begins as late as it may, unless the core is
 * going to name another table anyway.  False if the power failed meanwhile.
 */
bool disk_new_life(struct node *node)
{
	struct disk *disk = &node->disk;
	u32 table = newest_table(disk), keep = 0;

	disk->draft = disk->super;
	paxos_super_new_incarnation(&disk->draft, node->nonce);
	if (node->trimmed && table && disk->laid[table - 1].table == node->trimmed)
		keep = draft_start(disk, node->trimmed, table - 1);
	return commit_start(node, keep);
}

/* Would it be worth beginning anew?  Sooner than in the kernel, too (PAXOS_RING_RENEW). */
bool disk_is_stale(const struct disk *disk)
{
	return disk->used >= PAXOS_BATCH_MAX + 16 * PAXOS_BLOCK_SIZE &&
	       disk->ring.size - disk->used >= 2 * PAXOS_BATCH_MAX;
}

/* The table at @slot is durable: the superblock says so. */
void disk_trim(struct node *node, u64 slot)
{
	struct disk *disk = &node->disk;
	u32 table = newest_table(disk);

	while (table && !(disk->laid[table - 1].holds_table && disk->laid[table - 1].table == slot))
		table--;
	if (!table)
		sim_fail(node->sim, "the table at slot %llu is not in the journal",
			 (unsigned long long)slot);
	disk->draft = disk->super;
	if (!commit_start(node, draft_start(disk, slot, table - 1))) {
		node_crash(node, "while it was writing its trim point");
		sim_push(node->sim, 1000, HAPPENS_START, node->index, node->life);
		return;
	}
	node->trimmed = slot;
	trace(node->sim, "n%u.%u has trimmed through %llu: %llu KiB are left", node->id, node->life,
	      (unsigned long long)slot, (unsigned long long)disk->used >> 10);
}

/* Rule 7: to the superblock, before all else.  False if the power failed meanwhile. */
bool disk_forget(struct node *node)
{
	struct disk *disk = &node->disk;

	disk->draft = disk->super;
	paxos_super_merge_noted(&disk->draft, &disk->noted);
	disk->draft.state = PAXOS_SUPER_FORGOTTEN;
	return disk_commit(node);
}

/* ---- writing ---- */

static void note_records(struct node *node)
{
	struct flight *flight = node->disk.flight;
	u32 i;

	flight->votes = 0;
	flight->entries = 0;
	flight->commit = 0;
	flight->table = 0;
	flight->pins = 0;
	flight->laid = (struct laid) { .whole = node->batch->self_contained };
	if (node->batch->self_contained)
		fault_did(FAULT_RENEWED);
	for (i = 0; i < node->batch->records; i++) {
		if (disk_is_entry(&node->batch->record[i]))
			flight->entry[flight->entries++] = node->batch->record[i].slot;
		disk_note(&node->disk, &flight->laid, &node->batch->record[i]);
		model_record(node, &node->batch->record[i]);
	}
}

/*
 * After a long write, the superblocks announce large batches if the log format permits them.
 * False if the power failed meanwhile.
 */
bool disk_allow_large(struct node *node)
{
	struct disk *disk = &node->disk;

	if (disk->ring.large || !disk->long_write || node->format < PAXOS_FORMAT_LARGE ||
	    paxos_replica_log_format(node->replica) < PAXOS_FORMAT_LARGE)
		return true;
	disk->draft = disk->super;
	disk->draft.version = cpu_to_le32(PAXOS_FORMAT_LARGE);
	disk->draft.batch_max = cpu_to_le32(PAXOS_LARGE_BATCH_MAX);
	disk->ring.large = disk_commit(node);
	return disk->ring.large;
}

/* Lay the node's batch out; the write is in flight from now on. */
void disk_begin(struct node *node, const struct paxos_hard_state *vow)
{
	struct sim *sim = node->sim;
	struct disk *disk = &node->disk;
	struct flight *flight = disk->flight;
	u64 time = sim->config.write_us;

	flight->sequence = node->batch->sequence;
	if (flight->sequence != disk->next_sequence)
		sim_fail(sim, "shell: batch %llu is not the next one",
			 (unsigned long long)flight->sequence);
	/* The kernel fails then, and never overwrites what has not been trimmed. */
	if (disk->ring.size - disk->used < port_max(paxos_batch_size(node->batch), PAXOS_BATCH_MAX))
		sim_fail(sim, "n%u: no table would fit into its ring any more", node->id);
	flight->address = disk->address;
	flight->vow = *vow;
	note_records(node);
	model_gathered(node);
	flight->laid.records = node->batch->records;
	flight->laid.payload = node->batch->bytes;
	if (node->format >= FORMAT_PARITY)
		node->batch->parity = &disk->parity;
	disk->ring.scrambled = paxos_replica_log_format(node->replica) >= PAXOS_FORMAT_SCRAMBLED;
	flight->bytes = paxos_batch_encode(node->batch, &disk->ring, vow, disk->address,
					   disk->previous_crc, flight->data, &flight->crc);
	flight->laid.sequence = flight->sequence;
	flight->laid.address = flight->address;
	flight->laid.bytes = flight->bytes;
	disk->next_sequence++;
	paxos_batch_start(node->batch, disk->next_sequence);
	if (flight->bytes > PAXOS_BATCH_MAX)
		fault_did(FAULT_LARGE);
	/* As in the kernel, only a long write shows how much the disk can take in time. */
	if (disk->ring.large && node->state == NODE_UP && disk->long_write)
		node->batch->extra_sectors =
			paxos_ring_extra(&disk->ring, disk->used, flight->address, flight->bytes,
					 sim_between(sim, 2, 5) * PAXOS_BATCH_MAX);
	disk->long_write = flight->bytes >= PAXOS_BATCH_MAX / 2;
	flight->busy = true;
	time += sim_below(sim, time + 1) + disk->extra_us + node->slow_us;
	if (sim_chance(sim, sim->config.stall_ppm)) {
		fault_did(FAULT_STALLED);
		time += sim_below(sim, port_min(SECOND_US, 4000ull * sim->config.election_ms));
	}
	flight->took_us = time;
	sim_push(sim, time, HAPPENS_WRITTEN, node->index, node->life);
	if (node->doom && !--node->doom)
		sim_push(sim, sim_below(sim, time + 1), HAPPENS_DOOM, node->index, node->life);
	trace(sim, "n%u.%u writes batch %llu: %u bytes, %u votes, promised %llu.%u", node->id,
	      node->life, (unsigned long long)flight->sequence, flight->bytes, flight->votes,
	      (unsigned long long)paxos_ballot_round(vow->promised),
	      paxos_ballot_node(vow->promised));
}

static void put(struct disk *disk, u32 sector)
{
	u64 at = sector * PAXOS_SECTOR_SIZE;

	memcpy(disk->image + disk->flight->address + at, disk->flight->data + at,
	       PAXOS_SECTOR_SIZE);
}

/* Each sector of the write in flight has landed, or not. */
static void tear(struct sim *sim, struct disk *disk)
{
	u32 sectors = disk->flight->bytes / PAXOS_SECTOR_SIZE;
	u32 odds = sim_below(sim, 4), i;

	disk_touch(disk, disk->flight->address, disk->flight->bytes);
	for (i = 0; i < sectors; i++)
		if (odds == 3 || (odds && sim_chance(sim, odds == 1 ? 200000 : 850000)))
			put(disk, i);
}

/* The write in flight has come to its end: all of it is durable, or it failed. */
void disk_end(struct node *node)
{
	struct disk *disk = &node->disk;
	struct flight *flight = disk->flight;
	u32 i;

	flight->busy = false;
	disk->ended = true;
	if (node->sim->faults && !node->sim->fragile &&
	    sim_chance(node->sim, node->sim->config.error_ppm)) {
		tear(node->sim, disk);
		fault_did(FAULT_WRITE_ERROR);
		disk->error = true;
		return;
	}
	disk_touch(disk, flight->address, flight->bytes);
	memcpy(disk->image + flight->address, flight->data, flight->bytes);
	disk_laid(disk, &flight->laid);
	for (i = 0; i < flight->entries; i++)
		archive_note(disk, flight->entry[i], flight->address);
	disk->previous_crc = flight->crc;
	model_written(node);
}

/*
 * Of a write in flight any sectors have landed, but only in a cache.  No flush makes them
 * durable, and any later crash may lose them, until they are written again.
 */
void disk_crash(struct node *node)
{
	struct disk *disk = &node->disk;
	struct flight *flight = disk->flight;

	if (disk->cached_bytes && sim_below(node->sim, 2)) {
		fault_did(FAULT_UNFLUSHED);
		memcpy(disk->image + disk->cached_address, disk->cached, disk->cached_bytes);
		/* The start may have found a whole batch there. */
		if (disk->laids && disk->laid[disk->laids - 1].address == disk->cached_address) {
			disk->laids--;
			disk->address = disk->cached_address;
		}
	} else if (flight->busy) {
		disk_touch(disk, flight->address, flight->bytes);
		disk->cached_address = flight->address;
		disk->cached_bytes = flight->bytes;
		memcpy(disk->cached, disk->image + flight->address, flight->bytes);
		fault_did(FAULT_TORN);
		tear(node->sim, disk);
	}
	flight->busy = false;
	disk->ended = false;
	disk->error = false;
}

static bool cache_is_clean(const struct disk *disk)
{
	return !memcmp(disk->cached, disk->image + disk->cached_address, disk->cached_bytes);
}

/* A durable write of a start.  False if the power failed, and only some sectors have landed. */
bool disk_write(struct node *node, u64 address, const u8 *data, u32 bytes)
{
	bool fails = node->sim->faults && !node->sim->fragile && !sim_below(node->sim, 16);
	struct disk *disk = &node->disk;
	u64 end = address + bytes;

	if (address < disk->ring.offset || end > disk->ring.offset + disk->ring.size)
		sim_fail(node->sim, "replay: n%u writes outside its ring", node->id);
	disk_touch(disk, address, bytes);
	for (; address < end; address += PAXOS_SECTOR_SIZE, data += PAXOS_SECTOR_SIZE) {
		if (fails && sim_below(node->sim, 2))
			continue;
		memcpy(disk->image + address, data, PAXOS_SECTOR_SIZE);
		if (address - disk->cached_address < disk->cached_bytes)
			memcpy(disk->cached + (address - disk->cached_address), data,
			       PAXOS_SECTOR_SIZE);
	}
	if (cache_is_clean(disk))
		disk->cached_bytes = 0;
	if (fails)
		fault_did(FAULT_TORN_START);
	return !fails;
}

/* A start has rewritten what it relies on.  Only a damaged block may still differ in the cache. */
void disk_settled(struct node *node)
{
	struct disk *disk = &node->disk;

	if (!disk->harmed && !cache_is_clean(disk))
		sim_fail(node->sim, "rule 1: n%u starts on data that is only in a cache", node->id);
	disk->cached_bytes = 0;
}

/* In words, for the trace. */
const char *disk_state(const struct disk *disk)
{
	static char text[100];

	snprintf(text, sizeof(text), "batch %llu next, %llu of %llu KiB%s%s; ",
		 (unsigned long long)disk->next_sequence, (unsigned long long)disk->used >> 10,
		 (unsigned long long)disk->ring.size >> 10, disk->flight->busy ? ", writing" : "",
		 disk->error ? ", failed" : "");
	return text;
}
