// SPDX-License-Identifier: LGPL-2.1-only
/* Changes to the replicated state: applying a slot, and restoring a snapshot. */
#include <errno.h>
#include <inttypes.h>
#include <unistd.h>

#include "../clock.h"
#include "machine.h"

#define UNFINISHED_HEAD_BYTES 28

const struct entry_format machine_format = {
	.magic = 0x314c5850,	/* "PXL1" */
	.parts_max = (PAXOS_SUBMIT_MAX + sizeof(uint32_t) + ENTRY_ROOM - 1) / ENTRY_ROOM,
	.unfinished_max = 32,
};

bool replica_apply_value(struct paxos *paxos, uint32_t left, const void *value, size_t size,
			 void *request)
{
	uint64_t slot = paxos->replica.applied;

	if (paxos->fatal || stored_has(paxos, slot, left))
		return false;
	reporter_advance(&paxos->reporter, slot - 1);
	stored_begin_change(paxos, slot, left, paxos->replica.used || !left);
	paxos->options.apply(paxos->options.user, value, size, request);
	paxos->stored.change.slot = 0;
	return !paxos->fatal;
}

static void apply_values(struct paxos *paxos, struct batch *batch)
{
	for (uint32_t i = 0; i < batch->count; i++) {
		void *request = batch_request(batch, i);
		size_t size;
		const char *value = read_block(&batch->values, &size);
		bool applied;

		paxos->replica.used = true;
		applied = replica_apply_value(paxos, batch->count - 1 - i, value, size, request);
		if (batch->sent)
			machine_done(paxos, request, applied ? 0 : -ETIMEDOUT,
				     paxos->fatal ? paxos->fatal_text :
						    "the application's storage is ahead of the log");
	}
}

/* Returns true if the import's state has to be restored.  The storage may have it already. */
static bool needs_restore(struct paxos *paxos, uint64_t slot, struct batch *batch)
{
	struct batch copy = *batch;
	struct backup backup;

	if (!paxos->replica.used && stored_has(paxos, slot, 0) && import_decode(&copy, &backup)) {
		paxos->replica.used = true;
		parts_clear(&paxos->replica.parts);
	}
	return import_apply(paxos, slot, batch);
}

int replica_apply(void *context, uint64_t slot, const void *value, size_t size)
{
	struct paxos *paxos = context;
	struct replica *replica = &paxos->replica;
	struct batch batch;
	int error;

	if (slot <= replica->applied)
		return 0;
	fingerprint_note(paxos, slot, value, size);
	reporter_applying(&paxos->reporter, slot, 0);
	error = batch_open(&batch, &paxos->outbox, &replica->parts, slot, value, size);
	if (error) {
		machine_fail(paxos, error, "cannot apply slot %" PRIu64 ": %s", slot,
			     error == -EPROTO ? "it requires a newer libpaxos" : strerror(-error));
	} else if (batch.head.kind == ENTRY_IMPORT && needs_restore(paxos, slot, &batch)) {
		error = -EINPROGRESS;
	} else if (batch.head.kind != ENTRY_IMPORT && stored_is_importing(paxos, slot)) {
		error = machine_fail(paxos, -EINVAL,
				     "the storage has only a part of a backup: move it aside, and import the backup again");
	} else {
		replica->applied = slot;
		paxos->skipped += batch.foreign;
		replica->applying = true;
		if (batch.head.kind != ENTRY_IMPORT)
			apply_values(paxos, &batch);
		replica->applying = false;
		if (!stored_is_ahead(paxos))
			marker_apply(paxos, slot, &batch);
		error = paxos->fatal;
	}
	batch_close(&batch);
	return error;
}

static int put(int fd, uint64_t *offset, const void *data, size_t size)
{
	*offset += size;
	return snap_write(fd, data, size, *offset - size);
}

static int write_unfinished(const struct unfinished *value, int fd, uint64_t *offset)
{
	unsigned char head[UNFINISHED_HEAD_BYTES], *at = head;
	int error;

	at = write_u64(at, value->origin);
	at = write_u64(at, value->number);
	at = write_u64(at, value->slot);
	write_u32(at, value->count);
	error = put(fd, offset, head, sizeof(head));
	for (uint32_t i = 0; !error && i < value->count; i++) {
		write_u32(head, value->part[i].size);
		error = put(fd, offset, head, sizeof(uint32_t)) ?:
			put(fd, offset, value->part[i].data, value->part[i].size);
	}
	return error;
}

int replica_create_file(struct paxos *paxos, struct snap *snap, const char *name)
{
	const struct replica *replica = &paxos->replica;
	uint64_t offset = SNAP_HEADER_BYTES;
	int error = store_create(&paxos->store, snap, name);

	for (struct unfinished *value = replica->parts.first; value && !error; value = value->next)
		error = write_unfinished(value, snap->fd, &offset);
	snap->header.used = replica->used;
	snap->header.slot = replica->applied;
	snap->header.parts_size = offset - SNAP_HEADER_BYTES;
	memcpy(snap->header.log, replica->log, sizeof(replica->log));
	return error;
}

/* Reads the next bytes of the snapshot's parts section into the shared buffer. */
static int get(const struct snap *snap, uint64_t *offset, size_t size, struct reader *reader)
{
	if (size > ENTRY_ROOM || size > snap_data_offset(&snap->header) - *offset)
		return -EBADMSG;
	*reader = (struct reader){ .at = snap->buffer, .left = size };
	*offset += size;
	return snap_read(snap->fd, snap->buffer, size, *offset - size);
}

static int read_unfinished(const struct snap *snap, uint64_t *offset, struct parts *parts)
{
	uint64_t origin, number, slot;
	struct unfinished *value;
	struct reader reader;
	uint32_t count;
	int error = get(snap, offset, UNFINISHED_HEAD_BYTES, &reader);

	if (error)
		return error;
	origin = read_u64(&reader);
	number = read_u64(&reader);
	slot = read_u64(&reader);
	count = read_u32(&reader);
	/* The newest value may exceed the limit until the next slot. */
	if (count > machine_format.parts_max || parts->count > machine_format.unfinished_max)
		return -EBADMSG;
	value = parts_add(parts, origin, number, slot, count);
	if (!value)
		return -ENOMEM;
	for (uint32_t i = 0; !error && i < count; i++) {
		error = get(snap, offset, sizeof(uint32_t), &reader) ?:
			get(snap, offset, read_u32(&reader), &reader);
		if (!error && !parts_put(value, i, reader.at, reader.left))
			error = -ENOMEM;
	}
	return error;
}

int replica_read_parts(const struct snap *snap, struct parts *parts)
{
	uint64_t offset = SNAP_HEADER_BYTES;
	int error = 0;

	while (!error && !snap->header.values && offset < snap_data_offset(&snap->header))
		error = read_unfinished(snap, &offset, parts);
	return error;
}

/* A failure leaves the state as it is, so it is not fatal. */
static bool extract(struct paxos *paxos, const struct snap *snap)
{
	struct restore *restore = &paxos->restore;
	int result;

	if (restore->extracting != snap->header.id || !paxos->scratch.name[0])
		scratch_begin(paxos);
	result = scratch_extract(paxos, snap);
	restore->extracting = result == SNAP_MORE ? snap->header.id : 0;
	if (result < 0) {
		scratch_end(paxos);
		restore->retry_us = now_us() + MACHINE_RETRY_US;
		machine_warn(paxos, "cannot copy the snapshot's data in %s: %s", paxos->directory,
			     snap_error(result));
	}
	return !result;
}

static int take_parts(struct paxos *paxos, const struct snap *snap)
{
	struct replica *replica = &paxos->replica;
	int error;

	/* An import that is the next slot skips no value, but it discards unfinished ones. */
	if (snap->header.slot != replica->applied + 1 ||
	    snap->header.slot != paxos->import.awaited_slot || replica->parts.count)
		outbox_abandon(&paxos->outbox, "this host skipped to a snapshot");
	parts_clear(&replica->parts);
	error = replica_read_parts(snap, &replica->parts);
	if (!error && lseek(snap->fd, snap_data_offset(&snap->header), SEEK_SET) < 0)
		error = -errno;
	if (error)
		return machine_fail(paxos, error, "cannot read %s/" STORE_SNAPSHOT ": %s",
				    paxos->directory, snap_error(error));
	return 0;
}

static uint32_t left_after_data(const struct snap *snap)
{
	return snap->header.values ? UINT32_MAX : 0;
}

static void call_restore(struct paxos *paxos, const struct snap *snap)
{
	const struct paxos_options *options = &paxos->options;
	struct restore *restore = &paxos->restore;
	int result;

	stored_begin_change(paxos, snap->header.slot, left_after_data(snap),
			    snap->header.used && !snap->header.values);
	restore->position = paxos->stored.change;
	restore->phase = RESTORE_RUNNING;
	result = options->restore ? options->restore(options->user, snap->fd) :
				    options->restore_path(options->user, paxos->scratch.path);
	paxos->stored.change.slot = 0;
	if (result != PAXOS_SAVE_LATER || options->restore) {
		restore->phase = RESTORE_ENDED;
		restore->error = result > 0 ? -EIO : result;
	}
}

static int end_restore(struct paxos *paxos)
{
	int error = paxos->restore.error;

	paxos->restore.phase = RESTORE_IDLE;
	scratch_end(paxos);
	trial_end(paxos, error);
	if (error)
		stored_reread(paxos);
	else
		verify_require(paxos);
	return error ?: stored_restored(paxos, &paxos->restore.position);
}

bool replica_is_waiting(struct paxos *paxos)
{
	if (paxos->restore.phase != RESTORE_RUNNING)
		return paxos->now_us < paxos->restore.retry_us;
	machine_progress(paxos);
	return true;
}

/* Whether the application has values from before @slot. */
static bool has_earlier_values(const struct paxos *paxos, uint64_t slot)
{
	return paxos->replica.used || (stored_is_ahead(paxos) && paxos->stored.synced.slot < slot);
}

/* Storage that is as recent as the snapshot is never replaced. */
int replica_restore(struct paxos *paxos)
{
	const struct snap *snap = &paxos->store.current;
	const struct snap_header *header = &snap->header;
	struct restore *restore = &paxos->restore;
	int error;

	if (restore->phase == RESTORE_IDLE) {
		bool needed = !header->blank &&
			      !stored_has(paxos, header->slot, left_after_data(snap));

		if (header->blank && !stored_has(paxos, header->slot, 0) &&
		    has_earlier_values(paxos, header->slot))
			return machine_fail(paxos, -ENOTEMPTY,
					    "the backup in %s needs an empty state: move any storage aside, and restart the program",
					    paxos->directory);
		if (needed && paxos->options.restore_path && !extract(paxos, snap))
			return SNAP_MORE;
		if (needed && !trial_begin(paxos)) {
			scratch_end(paxos);
			return SNAP_MORE;
		}
		if (take_parts(paxos, snap))
			return paxos->fatal;
		if (needed)
			call_restore(paxos, snap);
	}
	if (restore->phase == RESTORE_RUNNING)
		return SNAP_MORE;
	if (restore->phase == RESTORE_ENDED && end_restore(paxos))
		return paxos->fatal ?: SNAP_MORE;
	paxos->trial = (struct trial){ 0 };
	paxos->replica.applied = header->slot;
	/* Until all imported values are applied, a restart has to find the import again. */
	paxos->replica.used = false;
	error = import_replay(paxos, snap);
	paxos->replica.used = header->used;
	return error;
}
