// SPDX-License-Identifier: GPL-2.0
/*
 * Writes a merged log to a new disk: a table, then a LEARNED record for each slot.
 *
 * The superblocks are written last, after a flush.  An interruption therefore leaves either the
 * whole log or a device that no module accepts.  The merged disks are never written.
 */
#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>
#include <uuid/uuid.h>

#include "../cli/file.h"
#include "../disk/backing.h"
#include "../disk/durability.h"
#include "../disk/layout.h"
#include "rebuild.h"

struct writer {
	struct merge_sink sink;		/* must be first */
	struct merge *merge;
	const char *path;
	bool preview;			/* nothing is written */
	int fd;
	struct paxos_super super;
	struct paxos_ring ring;
	struct paxos_hard_state hard_state;
	uint64_t offset;		/* of the next batch */
	u32 crc;			/* of the previous batch */
	struct paxos_parity parity;	/* of the previous batch */
	struct paxos_batch batch;
	u8 values[PAXOS_LARGE_BATCH_MAX];	/* the payloads of @batch */
	u8 table[PAXOS_TABLE_SIZE_MAX];
	u8 *encoded;			/* PAXOS_LARGE_BATCH_MAX */
};

static int write_failed(const struct writer *writer, int error)
{
	return fail(EXIT_REFUSED, "cannot write %s: %s; the other disks are unchanged",
		    writer->path, strerror(-error));
}

static int too_small(const struct writer *writer)
{
	return fail(EXIT_REFUSED, "%s is too small for the merged log: use a larger device",
		    writer->path);
}

static void start_batch(struct writer *writer, u64 sequence)
{
	u32 span = paxos_ring_span(&writer->ring, writer->offset);

	paxos_batch_start(&writer->batch, sequence);
	writer->batch.parity = &writer->parity;
	writer->batch.extra_sectors = (span - PAXOS_BATCH_MAX) / PAXOS_SECTOR_SIZE;
}

static int write_batch(struct writer *writer)
{
	u32 length = paxos_batch_encode(&writer->batch, &writer->ring, &writer->hard_state,
					writer->offset, writer->crc, writer->encoded, &writer->crc);
	int error = writer->preview ? 0 :
		    write_at(writer->fd, writer->encoded, length, writer->offset);

	writer->offset += length;
	start_batch(writer, writer->batch.sequence + 1);
	if (error)
		return write_failed(writer, error);
	/* The node must be able to elect itself. */
	if (paxos_ring_low(&writer->ring, writer->offset - writer->ring.offset + PAXOS_BATCH_MAX))
		return too_small(writer);
	return EXIT_DONE;
}

static int append(struct writer *writer, u16 type, u64 slot, u64 ballot, struct paxos_entry entry)
{
	struct paxos_batch *batch = &writer->batch;
	int code = paxos_batch_has_room(batch, 1, entry.value.length) ? 0 : write_batch(writer);

	if (entry.value.length)
		entry.value.data = memcpy(writer->values + batch->bytes, entry.value.data,
					  entry.value.length);
	paxos_batch_add(batch, type, slot, ballot, &entry);
	return code;
}

static int put_table(struct merge_sink *sink, const struct paxos_table *table)
{
	struct writer *writer = (struct writer *)sink;
	struct paxos_entry entry = { .value.data = writer->table };

	/* The superblock of an initial voter already describes the empty log. */
	if (!table->slot && !paxos_super_joins(&writer->super) && !writer->merge->table_missing)
		return EXIT_DONE;
	entry.value.length = paxos_table_encode(table, writer->table);
	return append(writer, PAXOS_RECORD_TABLE, table->slot, 0, entry);
}

static int put_entry(struct merge_sink *sink, uint64_t slot, uint64_t ballot,
		     const struct paxos_entry *entry)
{
	return append((struct writer *)sink, PAXOS_RECORD_LEARNED, slot, ballot, *entry);
}

/* The node keeps its id, its claims and its disk UUID, which the log's configurations name. */
static void build_super(struct paxos_super *super, const struct merge *merge,
			const struct layout *layout)
{
	uint8_t cluster[16];

	*super = merge->disk->seen->now;
	super->state = PAXOS_SUPER_OK;
	super->version = cpu_to_le32(merge->version);
	/* A log from large batches takes more space in ordinary ones, and might not fit. */
	for (unsigned int i = 0; i < merge->disks; i++)
		if (merge->disk[i].seen->super->batch_max)
			super->batch_max = cpu_to_le32(PAXOS_LARGE_BATCH_MAX);
	super->promised = cpu_to_le64(merge->promised);
	super->incarnation = cpu_to_le64(port_max(le64_to_cpu(super->incarnation),
						  merge->incarnation));
	super->device_size = cpu_to_le64(layout->device_size);
	super->ring_size = cpu_to_le64(layout->ring_size);
	paxos_super_trim(super, merge->trim, merge->trim ? PAXOS_RING_OFFSET : 0,
			 PAXOS_RING_OFFSET, 1);
	uuid_generate_random(cluster);
	paxos_super_salvage(super, cluster, merge->identical, merge->last);
	/* A missing slot also ends the agreement with every earlier ancestor. */
	for (unsigned int i = 0; i < PAXOS_DISK_ANCESTORS; i++)
		if (le64_to_cpu(super->ancestor[i].through) > merge->identical)
			super->ancestor[i].through = cpu_to_le64(merge->identical);
}

static uint64_t largest_old_ring(const struct merge *merge)
{
	uint64_t size = 0;

	for (unsigned int i = 0; i < merge->disks; i++)
		size = port_max(size, port_max(merge->disk[i].seen->ring.size,
					       merge->disk[i].seen->backup_of));
	return size;
}

static bool indexes_all_slots(const struct writer *writer)
{
	return writer->merge->last - writer->merge->trim <= paxos_ring_slots(&writer->ring);
}

/*
 * Formatting a whole device can take hours, so the ring shrinks once the log is written.  It holds
 * as much as the old journals did, and has free space even if they were full.
 */
static void shrink_ring(struct writer *writer)
{
	uint64_t most = writer->ring.size, used = writer->offset - PAXOS_RING_OFFSET;

	writer->ring.size = port_max(largest_old_ring(writer->merge), 2 * used);
	while (!indexes_all_slots(writer))
		writer->ring.size *= 2;
	writer->ring.size = port_min(writer->ring.size, most);
	writer->super.ring_size = cpu_to_le64(writer->ring.size);
}

/* The batches have their own stamps. */
static int format_rest(struct writer *writer)
{
	struct layout layout = { .ring_size = writer->ring.size };
	struct progress progress;
	int error;

	memcpy(layout.disk, writer->super.disk, sizeof(layout.disk));
	progress_start(&progress, "formatting", layout.ring_size);
	error = stamp_rest(writer->fd, &layout, writer->offset - PAXOS_RING_OFFSET, &progress);
	progress_end(&progress);
	return error;
}

static int write_disk(struct writer *writer, uint64_t size)
{
	struct merge *merge = writer->merge;
	struct layout layout = { .device_size = size, .ring_size = layout_ring_size(size) };
	int code, error;

	build_super(&writer->super, merge, &layout);
	paxos_super_ring(&writer->super, &writer->ring);
	if (!layout.ring_size || !indexes_all_slots(writer))
		return too_small(writer);
	device_try_direct_io(writer->fd);

	writer->hard_state = (struct paxos_hard_state) {
		.promised = merge->promised,
		.trim = merge->trim,
		.incarnation = le64_to_cpu(writer->super.incarnation),
	};
	writer->offset = PAXOS_RING_OFFSET;
	start_batch(writer, 1);
	code = merge_run(merge, &writer->sink) ?:
	       append(writer, PAXOS_RECORD_CHOSEN, merge->last, 0, (struct paxos_entry) { 0 }) ?:
	       write_batch(writer);
	if (code || writer->preview)
		return code;
	shrink_ring(writer);
	error = format_rest(writer) ?:
		super_replace(writer->fd, &writer->super, 0, &writer->super, size);
	return error ? write_failed(writer, error) : EXIT_DONE;
}

static int write_file(struct writer *writer)
{
	uint64_t ring_size = largest_old_ring(writer->merge);
	struct backing file;
	int code = backing_begin(&file, writer->path);

	if (code)
		return code;
	writer->fd = file.fd;
	if (file.size)
		code = fail(EXIT_REFUSED, "%s already exists: give the name of a new file",
			    file.path);
	file.for_copy = true;
	code = code ?: backing_allocate(&file, ring_size) ?: write_disk(writer, file.size);
	if (writer->preview) {
		backing_finish(&file, EXIT_REFUSED);	/* discards the file */
		return code;
	}
	if (!code)
		durability_warn(file.path, file.fd, NULL);
	return backing_finish(&file, code);
}

static int write_block_device(struct writer *writer)
{
	const char *path = writer->path;
	uint64_t size;
	int code = device_open(path, &writer->fd, &size);

	if (code)
		return code;
	code = device_check_unzoned(path, writer->fd) ?:
	       device_check_blank(path, writer->fd, size) ?:
	       write_disk(writer, size);
	if (close(writer->fd) && !code)
		code = write_failed(writer, -errno);
	return code;
}

int rebuild_disk(struct merge *merge, const char *path, bool preview)
{
	struct writer *writer = must(calloc(1, sizeof(*writer)));
	int code;

	writer->sink = (struct merge_sink) { put_table, put_entry };
	writer->merge = merge;
	writer->path = path;
	writer->preview = preview;
	writer->encoded = image_buffer(PAXOS_LARGE_BATCH_MAX);
	if (backing_is_file(path) || (access(path, F_OK) && errno == ENOENT))
		code = write_file(writer);
	else
		code = write_block_device(writer);
	free(writer->encoded);
	free(writer);
	return code;
}
