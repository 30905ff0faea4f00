// SPDX-License-Identifier: LGPL-2.1-only
/* Changes to the replicated state: applying a slot, and restoring a snapshot. */
#include <errno.h>
#include <inttypes.h>
#include <unistd.h>

#include "machine.h"

#define UNFINISHED_HEAD_BYTES 28

const struct entry_format machine_format = {
	.magic = 0x314c5850,	/* "PXL1" */
	.parts_max = (PAXOS_SUBMIT_MAX + sizeof(uint32_t) + ENTRY_ROOM - 1) / ENTRY_ROOM,
	.unfinished_max = 32,
};

static void apply_values(struct paxos *paxos, struct batch *batch)
{
	for (uint32_t i = 0; i < batch->count; i++) {
		void *request = batch_request(batch, i);
		size_t size;
		const char *value = read_block(&batch->values, &size);

		paxos->replica.used = true;
		if (!paxos->fatal)
			paxos->options.apply(paxos->options.user, value, size, request);
		if (batch->sent)
			machine_done(paxos, request, paxos->fatal ? -ETIMEDOUT : 0,
				     paxos->fatal_text);
	}
}

int replica_apply(void *context, uint64_t slot, const void *value, size_t size)
{
	struct paxos *paxos = context;
	struct replica *replica = &paxos->replica;
	struct batch batch;
	int error;

	if (slot <= replica->applied)
		return 0;
	reporter_applying(&paxos->reporter, slot);
	error = batch_open(&batch, &paxos->outbox, &replica->parts, slot, value, size);
	if (error) {
		machine_fail(paxos, error, "cannot apply slot %" PRIu64 ": %s", slot,
			     error == -EPROTO ? "it requires a newer libpaxos" : strerror(-error));
	} else if (batch.head.kind == ENTRY_IMPORT && import_apply(paxos, slot, &batch)) {
		error = -EINPROGRESS;
	} else {
		replica->applied = slot;
		paxos->skipped += batch.foreign;
		replica->applying = true;
		if (batch.head.kind != ENTRY_IMPORT)
			apply_values(paxos, &batch);
		replica->applying = false;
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

int replica_write_parts(const struct replica *replica, int fd, uint64_t *size)
{
	uint64_t offset = SNAP_HEADER_BYTES;
	int error = 0;

	for (struct unfinished *value = replica->parts.first; value && !error; value = value->next)
		error = write_unfinished(value, fd, &offset);
	*size = offset - SNAP_HEADER_BYTES;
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

int replica_restore(struct paxos *paxos)
{
	const struct snap *snap = &paxos->store.current;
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
	error = snap->header.blank ? 0 : paxos->options.restore(paxos->options.user, snap->fd);
	if (error)
		return machine_fail(paxos, error < 0 ? error : -EIO,
				    "the application could not restore %s/" STORE_SNAPSHOT ": %s",
				    paxos->directory, strerror(error < 0 ? -error : EIO));
	replica->applied = snap->header.slot;
	replica->used = snap->header.used;
	return import_replay(paxos, snap);
}
