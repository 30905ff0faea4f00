// SPDX-License-Identifier: LGPL-2.1-only
/*
 * Writes a backup, and reads the values that it carries.
 *
 * The entries after the snapshot are decoded here, as a replica would decode them.  A backup thus
 * holds only complete values, and does not depend on the log that they came from.  It names that
 * log if it lacks no part of an unfinished value, because the log can then continue it.
 */
#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <sys/stat.h>

#include "machine.h"

bool backup_names_log(const struct snap_header *header)
{
	static const uint8_t none[sizeof(header->log)];

	return memcmp(header->log, none, sizeof(none));
}

bool backup_is_outdated(int directory)
{
	struct stat status;

	return !fstatat(directory, STORED_SIGN, &status, 0);
}

int backup_open_tail(struct snap *snap, int directory)
{
	char name[STORE_TAIL_BYTES];

	snap->tail = openat(directory, store_tail_name(name, snap),
			    O_RDONLY | O_CLOEXEC | O_NONBLOCK);
	return snap->tail < 0 && errno != ENOENT ? -errno : 0;
}

/* Visits one value that is too long for the shared buffer. */
static int scan_long(const struct snap *snap, uint64_t *done, size_t size, snap_visitor *visit,
		     void *context)
{
	uint64_t start = *done + sizeof(uint32_t);
	void *value;
	int error;

	if (size > (size_t)machine_format.parts_max * ENTRY_ROOM ||
	    start + size > snap->header.parts_size)
		return -EBADMSG;
	value = malloc(size);
	if (!value)
		return -ENOMEM;
	error = snap_read(snap->fd, value, size, SNAP_HEADER_BYTES + start) ?:
		visit(context, snap->header.slot, value, size);
	free(value);
	*done = start + size;
	return error;
}

int backup_scan(const struct snap *snap, uint64_t *done, snap_visitor *visit, void *context)
{
	uint64_t end = snap->header.values ? snap->header.parts_size : 0;

	for (uint64_t stop = *done + SNAP_STEP_BYTES; *done < end && *done < stop;) {
		struct reader reader = { .at = snap->buffer };
		uint64_t start = *done;
		const char *value;
		size_t size = 0;
		int error;

		reader.left = end - start < SNAP_BUFFER_BYTES ? end - start : SNAP_BUFFER_BYTES;
		error = snap_read(snap->fd, snap->buffer, reader.left, SNAP_HEADER_BYTES + start);
		while (!error && (value = read_block(&reader, &size))) {
			error = visit(context, snap->header.slot, value, size);
			*done += sizeof(uint32_t) + size;
		}
		if (!error && *done == start)
			error = scan_long(snap, done, size, visit, context);
		if (error)
			return error;
	}
	return *done < end ? SNAP_MORE : 0;
}

static int count_value(void *context, uint64_t slot, const void *value, size_t size)
{
	(void)slot;
	(void)value;
	(void)size;
	((struct backup_writer *)context)->values++;
	return 0;
}

/* Takes the unfinished values of a snapshot, or the values that an earlier backup carries. */
static int begin(struct backup_writer *writer)
{
	struct snap *from = &writer->from, *to = &writer->to;
	const struct snap_header *header = &from->header;
	int result;

	if (!from->parts.end)
		snap_rewind(from);
	result = snap_sum(from, snap_data_offset(header));
	if (result || from->parts.value != header->parts_sum)
		return result ?: -EBADMSG;
	if (header->values)
		result = backup_scan(from, &writer->scanned, count_value, writer) ?:
			 snap_copy(to->buffer, from->fd, SNAP_HEADER_BYTES, to->fd,
				   SNAP_HEADER_BYTES, header->parts_size, &to->header.parts_size);
	else
		result = replica_read_parts(from, &writer->parts);
	if (result)
		return result;
	writer->begun = true;
	writer->used = header->used;
	writer->last = header->slot;
	writer->outbox.format = &machine_format;
	return outbox_open(&writer->outbox);
}

int backup_add(void *context, uint64_t slot, const void *value, size_t size)
{
	struct backup_writer *writer = context;
	struct snap_header *header = &writer->to.header;
	struct backup imported;
	struct batch batch;
	int error;

	if (slot <= writer->last)
		return 0;
	error = batch_open(&batch, &writer->outbox, &writer->parts, slot, value, size);
	if (!error && batch.head.kind == ENTRY_IMPORT) {
		if (!writer->used && import_decode(&batch, &imported))
			error = -EINPROGRESS;
	} else if (!error && batch.count) {
		error = snap_write(writer->to.fd, batch.values.at, batch.values.left,
				   snap_data_offset(header));
		header->parts_size += batch.values.left;
		writer->values += batch.count;
		writer->used = true;
	}
	batch_close(&batch);
	if (!error)
		writer->last = slot;
	return error;
}

static int add_record(void *context, uint64_t slot, const void *value, size_t size)
{
	struct backup_writer *writer = context;

	return slot > writer->ceiling ? -ERANGE : backup_add(writer, slot, value, size);
}

int backup_read(struct backup_writer *writer, uint64_t ceiling)
{
	struct snap *from = &writer->from;
	struct stat status;
	int result = writer->begun ? 0 : begin(writer);

	if (result || from->tail < 0)
		return result;
	if (fstat(from->tail, &status))
		return -errno;
	writer->ceiling = ceiling;
	result = snap_scan_tail(from, &from->end, status.st_size, add_record, writer);
	writer->torn = result == -EBADMSG || (!result && from->end.size < (uint64_t)status.st_size);
	return result == -EBADMSG || result == -ERANGE ? 0 : result;
}

int backup_finish(struct backup_writer *writer)
{
	struct snap *from = &writer->from, *to = &writer->to;
	struct snap_header *header = &to->header;
	int copying, result;

	if (!writer->summing) {
		if (writer->used && !writer->parts.count)
			memcpy(header->log, writer->log ?: from->header.log, sizeof(header->log));
		header->used = true;
		header->blank = from->fd < 0 || from->header.blank;
		header->values = header->parts_size || header->blank;
		header->slot = writer->last;
		header->data_size = from->header.data_size;
		header->data_sum = from->header.data_sum;
		snap_rewind(to);
		writer->summing = true;
	}
	copying = snap_copy(to->buffer, from->fd, snap_data_offset(&from->header), to->fd,
			    snap_data_offset(header), header->data_size, &writer->copied);
	if (copying < 0)
		return copying;
	result = snap_sum(to, snap_data_offset(header) + writer->copied) ?: copying;
	if (result)
		return result;
	header->parts_sum = to->parts.value;
	return snap_verified(to) ? snap_write_header(to) : -EBADMSG;
}

void backup_close(struct backup_writer *writer)
{
	parts_clear(&writer->parts);
}
