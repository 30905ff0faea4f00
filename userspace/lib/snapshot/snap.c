// SPDX-License-Identifier: LGPL-2.1-only
/* The formats of snapshots and tails, and their verification in bounded steps. */
#include <errno.h>
#include <fcntl.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <unistd.h>
#include <xxhash.h>

#include <linux/paxos.h>

#include "../log/reader.h"
#include "snap.h"

#define MAGIC "PAXOSLIB"
#define MAGIC_BYTES 8
#define FLAG_USED 1
#define FLAG_VALUES 2
#define FLAG_BLANK 4
#define FLAGS (FLAG_USED | FLAG_VALUES | FLAG_BLANK)
#define SECTION_MAX (1ull << 60)
#define RECORD_HEAD_BYTES 12

static uint64_t header_sum(const unsigned char *bytes)
{
	return XXH64(bytes, SNAP_HEADER_BYTES - sizeof(uint64_t), 0);
}

/* Libraries that know only format 1 can read every snapshot that needs no later flag. */
static uint32_t format_for(uint32_t flags)
{
	return flags & ~FLAG_USED ? 2 : 1;
}

void snap_encode(struct snap_header *header, unsigned char bytes[SNAP_HEADER_BYTES])
{
	unsigned char *at = write_bytes(bytes, MAGIC, MAGIC_BYTES);
	uint32_t flags = (header->used ? FLAG_USED : 0) | (header->values ? FLAG_VALUES : 0) |
			 (header->blank ? FLAG_BLANK : 0);

	at = write_u32(at, format_for(flags));
	at = write_u32(at, flags);
	at = write_bytes(at, header->log, sizeof(header->log));
	at = write_u64(at, header->slot);
	at = write_u64(at, header->parts_size);
	at = write_u64(at, header->data_size);
	at = write_u64(at, header->parts_sum);
	at = write_u64(at, header->data_sum);
	header->id = header_sum(bytes);
	write_u64(at, header->id);
}

int snap_decode(struct snap_header *header, const unsigned char bytes[SNAP_HEADER_BYTES])
{
	struct reader reader = { bytes + MAGIC_BYTES, SNAP_HEADER_BYTES - MAGIC_BYTES, false };
	uint32_t format = read_u32(&reader), flags = read_u32(&reader);

	header->used = flags & FLAG_USED;
	header->values = flags & FLAG_VALUES;
	header->blank = flags & FLAG_BLANK;
	memcpy(header->log, reader.at, sizeof(header->log));
	read_bytes(&reader, sizeof(header->log));
	header->slot = read_u64(&reader);
	header->parts_size = read_u64(&reader);
	header->data_size = read_u64(&reader);
	header->parts_sum = read_u64(&reader);
	header->data_sum = read_u64(&reader);
	header->id = read_u64(&reader);
	if (memcmp(bytes, MAGIC, MAGIC_BYTES) || header->id != header_sum(bytes))
		return -EBADMSG;
	if (format != format_for(flags) || flags & ~FLAGS)
		return -EPROTO;
	if (header->slot > SECTION_MAX || header->parts_size > SECTION_MAX ||
	    header->data_size > SECTION_MAX ||
	    (header->blank && (header->data_size || !header->values)))
		return -EBADMSG;
	return 0;
}

int snap_read_header(struct snap_header *header, int fd)
{
	unsigned char bytes[SNAP_HEADER_BYTES];
	struct stat status;
	int error = snap_read(fd, bytes, sizeof(bytes), 0) ?: snap_decode(header, bytes);

	if (error)
		return error;
	if (fstat(fd, &status))
		return -errno;
	return (uint64_t)status.st_size == snap_size(header) ? 0 : -EBADMSG;
}

int snap_write_header(struct snap *snap)
{
	unsigned char bytes[SNAP_HEADER_BYTES];

	snap_encode(&snap->header, bytes);
	return snap->bare ? 0 : snap_write(snap->fd, bytes, sizeof(bytes), 0);
}

const char *snap_error(int error)
{
	if (error == -EBADMSG)
		return "it is damaged: wrong header, size or checksum";
	if (error == -EPROTO)
		return "it was written by a newer libpaxos: upgrade this host";
	if (error == -EXFULL)
		return "its tail would leave no space for the next snapshot";
	return strerror(-error);
}

int snap_read(int fd, void *data, size_t size, uint64_t offset)
{
	for (size_t done = 0; done < size;) {
		ssize_t count = pread(fd, (char *)data + done, size - done, offset + done);

		if (!count)
			return -EBADMSG;
		if (count < 0 && errno != EINTR)
			return -errno;
		if (count > 0)
			done += count;
	}
	return 0;
}

int snap_write(int fd, const void *data, size_t size, uint64_t offset)
{
	for (size_t done = 0; done < size;) {
		ssize_t count = pwrite(fd, (const char *)data + done, size - done, offset + done);

		if (count < 0 && errno != EINTR)
			return -errno;
		if (count > 0)
			done += count;
	}
	return 0;
}

static size_t next_block(uint64_t at, uint64_t end)
{
	return end - at < SNAP_BUFFER_BYTES ? end - at : SNAP_BUFFER_BYTES;
}

int snap_copy(unsigned char *buffer, int from, uint64_t from_offset, int to, uint64_t to_offset,
	      uint64_t size, uint64_t *done)
{
	for (uint64_t stop = *done + SNAP_STEP_BYTES; *done < size && *done < stop;) {
		size_t block = next_block(*done, size);
		int error = snap_read(from, buffer, block, from_offset + *done) ?:
			    snap_write(to, buffer, block, to_offset + *done);

		if (error)
			return error;
		*done += block;
	}
	return *done < size ? SNAP_MORE : 0;
}

void snap_rewind(struct snap *snap)
{
	const struct snap_header *header = &snap->header;

	snap->parts = (struct snap_sum){ SNAP_HEADER_BYTES, snap_data_offset(header), 0 };
	snap->data = (struct snap_sum){ snap_data_offset(header), snap_size(header), 0 };
	snap->end = (struct snap_mark){ 0, header->slot };
}

/* Each block is hashed with the previous result as its seed. */
static int sum_range(struct snap *snap, struct snap_sum *sum, uint64_t limit)
{
	uint64_t start = sum->at;

	while (sum->at < sum->end) {
		size_t block = next_block(sum->at, sum->end);
		int error;

		if (sum->at + block > limit)
			break;
		if (sum->at - start >= SNAP_STEP_BYTES)
			return SNAP_MORE;
		error = snap_read(snap->fd, snap->buffer, block, snap_position(snap, sum->at));
		if (error)
			return error;
		sum->value = XXH64(snap->buffer, block, sum->value);
		sum->at += block;
		/* Start writeback early, so that the final sync of a new file is short. */
		if (sum->at % SNAP_STEP_BYTES < block && sum->at >= SNAP_STEP_BYTES)
			sync_file_range(snap->fd, (sum->at / SNAP_STEP_BYTES - 1) * SNAP_STEP_BYTES,
					SNAP_STEP_BYTES, SYNC_FILE_RANGE_WRITE);
	}
	return 0;
}

int snap_sum(struct snap *snap, uint64_t limit)
{
	return sum_range(snap, &snap->parts, limit) ?: sum_range(snap, &snap->data, limit);
}

static bool is_summed(const struct snap *snap)
{
	return snap->parts.at == snap->parts.end && snap->data.at == snap->data.end;
}

bool snap_verified(const struct snap *snap)
{
	return snap->fd >= 0 && is_summed(snap) && snap->parts.value == snap->header.parts_sum &&
	       snap->data.value == snap->header.data_sum;
}

int snap_verify(struct snap *snap, uint64_t limit)
{
	return snap_sum(snap, limit) ?: is_summed(snap) && !snap_verified(snap) ? -EBADMSG : 0;
}

/* Returns SNAP_MORE if there was at least one complete record. */
static int scan_records(struct reader *reader, struct snap_mark *mark, snap_visitor *visit,
			void *context)
{
	for (int result = 0;; result = SNAP_MORE) {
		uint64_t sum = read_u64(reader);
		size_t size;
		const char *value = read_block(reader, &size);
		int error;

		if (size > PAXOS_VALUE_MAX || (value && sum != XXH64(value, size, mark->last + 1)))
			return -EBADMSG;
		if (!value)
			return result;
		error = visit ? visit(context, mark->last + 1, size ? value : NULL, size) : 0;
		if (error)
			return error;
		mark->last++;
		mark->size += RECORD_HEAD_BYTES + size;
	}
}

int snap_scan_tail(struct snap *snap, struct snap_mark *mark, uint64_t limit, snap_visitor *visit,
		   void *context)
{
	uint64_t stop = mark->size + SNAP_STEP_BYTES;
	int result = SNAP_MORE;

	while (result == SNAP_MORE && mark->size < stop) {
		struct reader reader = { .at = snap->buffer };

		if (mark->size >= limit)
			return 0;
		reader.left = next_block(mark->size, limit);
		result = snap_read(snap->tail, snap->buffer, reader.left, mark->size) ?:
			 scan_records(&reader, mark, visit, context);
	}
	return result;
}

/* A file system without a fixed size reports no blocks. */
uint64_t snap_free_space(const struct snap *snap)
{
	struct statvfs status;

	if (fstatvfs(snap->tail, &status) || !status.f_blocks)
		return SECTION_MAX;
	return (uint64_t)status.f_bavail * status.f_frsize;
}

bool snap_leaves_room(const struct snap *snap, uint64_t growth)
{
	uint64_t space = snap_free_space(snap);

	return space >= growth + snap_size(&snap->header) && space >= 2 * growth + snap->end.size;
}

void snap_truncate(struct snap *snap, struct snap_mark mark)
{
	snap->end = mark;
	/* If this fails, the next append overwrites the rest. */
	while (ftruncate(snap->tail, mark.size) && errno == EINTR)
		;
}

int snap_append_flush(struct snap_appender *appender)
{
	struct snap *snap = appender->snap;
	uint64_t growth = appender->end.size - snap->end.size;
	int error;

	if (growth && !snap_leaves_room(snap, growth))
		return -EXFULL;
	error = snap_write(snap->tail, snap->buffer, growth, snap->end.size);
	if (error)
		snap_truncate(snap, snap->end);
	else
		snap->end = appender->end;
	return error;
}

int snap_append(struct snap_appender *appender, const void *value, size_t size)
{
	struct snap *snap = appender->snap;
	struct snap_mark *end = &appender->end;
	unsigned char *at;

	if (size > PAXOS_VALUE_MAX)
		return -EMSGSIZE;
	if (end->size - snap->end.size + RECORD_HEAD_BYTES + size > SNAP_BUFFER_BYTES) {
		int error = snap_append_flush(appender);

		if (error)
			return error;
	}
	at = snap->buffer + (end->size - snap->end.size);
	at = write_u64(at, XXH64(size ? value : "", size, end->last + 1));
	write_bytes(write_u32(at, size), value, size);
	end->last++;
	end->size += RECORD_HEAD_BYTES + size;
	return 0;
}

void snap_close(struct snap *snap)
{
	if (snap->fd >= 0)
		close(snap->fd);
	if (snap->tail >= 0)
		close(snap->tail);
	*snap = (struct snap){ .fd = -1, .tail = -1, .bare = snap->bare, .buffer = snap->buffer };
}
