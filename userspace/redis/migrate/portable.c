// SPDX-License-Identifier: GPL-2.0
/*
 * A snapshot differs from a plain RDB file in two ways: it has the module's record, which plain
 * Redis rejects, and its expiry times are shifted.  The portable form has real times, and has the
 * record as the value of an ordinary auxiliary field, which plain Redis ignores.  The conversion
 * loses nothing, so a host can also start from a portable file.
 *
 * One parser finds the bytes that change.  A second follows it, and copies the bytes in between.
 */
#include <dlfcn.h>
#include <endian.h>
#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "../commands/deadline.h"
#include "../snapshot/parser.h"
#include "../snapshot/rdb.h"
#include "portable.h"

#define TIME_BYTES 8
#define SHIFTED_END (1ll << 62)		/* later times are stored as they are */
#define LISTPACK_HEADER_BYTES 6
#define LISTPACK_INT64 0xf4
#define LZF_RATIO_MAX 88		/* three bytes can stand for 264 */
#define CORRUPT "the RDB file is corrupt or unreadable"

struct conversion {
	enum portable_direction direction;
	bool valkey;
	const char *error;
	struct parser in, copied;
	uint64_t in_sum, out_sum;
	int out;
	size_t buffered;
	uint8_t buffer[64 << 10];
};

static bool is_going(const struct conversion *job)
{
	return !job->error && !job->in.bad && !job->copied.bad;
}

static void flush(struct conversion *job)
{
	for (size_t done = 0; done < job->buffered && !job->error;) {
		ssize_t count = write(job->out, job->buffer + done, job->buffered - done);

		if (count >= 0)
			done += count;
		else if (errno != EINTR)
			job->error = errno == ENOSPC ? "the disk is full" : "a write failed";
	}
	job->buffered = 0;
}

static void put(struct conversion *job, const void *data, size_t size)
{
	const uint8_t *next = data;

	job->out_sum = parser_checksum(job->out_sum, data, size);
	while (size) {
		size_t room = sizeof(job->buffer) - job->buffered, part = size < room ? size : room;

		memcpy(job->buffer + job->buffered, next, part);
		job->buffered += part;
		next += part;
		size -= part;
		if (job->buffered == sizeof(job->buffer))
			flush(job);
	}
}

static void put_byte(struct conversion *job, uint8_t byte)
{
	put(job, &byte, 1);
}

static void put_length(struct conversion *job, uint64_t length)
{
	uint64_t big = htobe64(length);
	size_t size = length > UINT32_MAX ? 8 : 4;

	put_byte(job, size == 8 ? RDB_LENGTH_64 : RDB_LENGTH_32);
	put(job, (uint8_t *)(&big + 1) - size, size);
}

static void advance(struct conversion *job, uint64_t end, bool keep)
{
	while (job->copied.at < end && is_going(job)) {
		uint64_t size = end - job->copied.at;
		const uint8_t *chunk = parser_chunk(&job->copied, &size);

		job->in_sum = parser_checksum(job->in_sum, chunk, size);
		if (keep)
			put(job, chunk, size);
	}
}

/* Copies the input up to @start and omits it from there to @end.  The caller puts a replacement. */
static void cut(struct conversion *job, uint64_t start, uint64_t end)
{
	advance(job, start, true);
	advance(job, end, false);
}

static void read_bytes_to(struct parser *in, uint8_t *to, uint64_t size)
{
	while (size && !in->bad) {
		uint64_t part = size;
		const uint8_t *chunk = parser_chunk(in, &part);

		memcpy(to, chunk, part);
		to += part;
		size -= part;
	}
}

/* 0 means that there is no expiry time. */
static void shift(const struct conversion *job, uint8_t bytes[TIME_BYTES])
{
	uint64_t time;

	memcpy(&time, bytes, TIME_BYTES);
	time = le64toh(time);
	if (job->direction == TO_PORTABLE && time > DEADLINE_SHIFT && time < SHIFTED_END)
		time -= DEADLINE_SHIFT;
	else if (job->direction == FROM_PORTABLE && time && time < SHIFTED_END - DEADLINE_SHIFT)
		time += DEADLINE_SHIFT;
	time = htole64(time);
	memcpy(bytes, &time, TIME_BYTES);
}

static void convert_time(struct conversion *job)
{
	uint8_t time[TIME_BYTES] = { 0 };
	uint64_t start = job->in.at;

	read_bytes_to(&job->in, time, sizeof(time));
	shift(job, time);
	cut(job, start, job->in.at);
	put(job, time, sizeof(time));
}

static uint8_t *allocate(struct conversion *job, uint64_t size)
{
	uint8_t *memory = size <= SIZE_MAX ? malloc(size ?: 1) : NULL;

	if (!memory)
		job->error = "out of memory";
	return memory;
}

/* Every server has liblzf, which Redis 8.12 replaces with a faster version.  Frees @packed. */
static uint8_t *decompress(struct conversion *job, uint8_t *packed, size_t packed_size, size_t size)
{
	unsigned int (*lzf)(const void *from, size_t from_size, void *to, size_t to_size) =
		dlsym(RTLD_DEFAULT, "lzf_decompress2") ?: dlsym(RTLD_DEFAULT, "lzf_decompress");
	uint8_t *data = allocate(job, size);

	if (!lzf)
		job->error = "this server does not export lzf_decompress";
	else if (data && (!packed_size || lzf(packed, packed_size, data, size) != size))
		job->error = CORRUPT;
	free(packed);
	return data;
}

/* The caller frees the result, which is valid only if is_going(). */
static uint8_t *read_string(struct conversion *job, uint64_t *size)
{
	struct parser *in = &job->in;
	uint8_t first = parser_number(in, 1), *data;
	bool packed = first == RDB_STRING_LZF;
	uint64_t stored = packed ? parser_length(in) : parser_length_after(in, first);

	*size = packed ? parser_length(in) : stored;
	in->bad |= stored > in->size - in->at || *size / LZF_RATIO_MAX > stored;
	data = in->bad ? NULL : allocate(job, stored);
	if (!data)
		return NULL;
	read_bytes_to(in, data, stored);
	return packed && !in->bad ? decompress(job, data, stored, *size) : data;
}

/* Returns the start of the listpack entry that ends at @end, or 0.  Its size is at its end. */
static size_t entry_before(const uint8_t *listpack, size_t end)
{
	uint64_t size = 0;

	for (unsigned int bits = 0; bits < 35 && end > LISTPACK_HEADER_BYTES; bits += 7) {
		uint8_t byte = listpack[--end];

		size |= (uint64_t)(byte & 0x7f) << bits;
		if (!(byte & 0x80))
			return size && size <= end - LISTPACK_HEADER_BYTES ? end - size : 0;
	}
	return 0;
}

/* Entries come in threes: field, value and expiry time.  A shifted time always has 64 bits. */
static bool shift_listpack(const struct conversion *job, uint8_t *listpack, size_t size)
{
	size_t end = size ? size - 1 : 0;

	for (unsigned int i = 0; end > LISTPACK_HEADER_BYTES; i = (i + 1) % 3) {
		size_t start = entry_before(listpack, end);

		if (!i && start && listpack[start] == LISTPACK_INT64 && end - start > TIME_BYTES)
			shift(job, listpack + start + 1);
		end = start;
	}
	return end == LISTPACK_HEADER_BYTES;
}

static void convert_listpack(struct conversion *job)
{
	uint64_t start = job->in.at, size;
	uint8_t *listpack = read_string(job, &size);

	if (is_going(job) && !shift_listpack(job, listpack, size))
		job->error = CORRUPT;
	if (is_going(job)) {
		cut(job, start, job->in.at);
		put_length(job, size);
		put(job, listpack, size);
	}
	free(listpack);
}

static void wrap_record(struct conversion *job)
{
	uint64_t start = job->in.at;
	bool ours = parser_length(&job->in) == rdb_record_id();

	parser_skip_layout(&job->in, "m");
	if (!ours)
		return;
	cut(job, start - 1, start);
	put_byte(job, RDB_OPCODE_AUX);
	put_byte(job, strlen(RDB_PORTABLE_NAME));
	put(job, RDB_PORTABLE_NAME, strlen(RDB_PORTABLE_NAME));
	put_length(job, job->in.at - start);
}

static void unwrap_record(struct conversion *job)
{
	uint64_t start = job->in.at - 1, size;
	struct rdb_field name;

	parser_string(&job->in, &name);
	if (strcmp(name.text, RDB_PORTABLE_NAME)) {
		parser_skip_layout(&job->in, "s");
		return;
	}
	size = parser_length(&job->in);
	cut(job, start, job->in.at);
	put_byte(job, RDB_OPCODE_MODULE_AUX);
	start = job->in.at;
	parser_skip_element(&job->in, RDB_OPCODE_MODULE_AUX, job->valkey);
	job->in.bad |= job->in.at - start != size;
}

static void convert_element(struct conversion *job, uint8_t type)
{
	if (type == RDB_OPCODE_EXPIRY) {
		convert_time(job);
	} else if (type == RDB_OPCODE_MODULE_AUX && job->direction == TO_PORTABLE) {
		wrap_record(job);
	} else if (type == RDB_OPCODE_AUX && job->direction == FROM_PORTABLE) {
		unwrap_record(job);
	} else if (type == RDB_TYPE_EXPIRING_HASH && !job->valkey) {
		/* The times of the fields are relative to this one. */
		parser_skip_layout(&job->in, "s");
		convert_time(job);
		parser_skip_layout(&job->in, "(nss)");
	} else if (type == RDB_TYPE_EXPIRING_LISTPACK && !job->valkey) {
		parser_skip_layout(&job->in, "s");
		convert_time(job);
		convert_listpack(job);
	} else if (!parser_skip_element(&job->in, type, job->valkey)) {
		job->error = "the RDB file is corrupt, or has a type of a later server version";
	}
}

static void convert(struct conversion *job)
{
	uint64_t sum;
	uint8_t type;

	while ((type = parser_number(&job->in, 1)) != RDB_OPCODE_END && is_going(job)) {
		convert_element(job, type);
		if (job->in.at - job->copied.at >= sizeof(job->buffer))
			advance(job, job->in.at, true);
	}
	advance(job, job->in.at, true);
	if (!is_going(job) || !parser_checksum_is(&job->in, job->in_sum)) {
		job->error = job->error ?: CORRUPT;
		return;
	}
	sum = htole64(job->out_sum);
	put(job, &sum, sizeof(sum));
	flush(job);
}

const char *portable_convert(int from, int to, enum portable_direction direction)
{
	struct conversion job = { .direction = direction, .out = to };
	struct rdb rdb;

	rdb_read_version(from, &rdb);
	if (!rdb.version)
		return CORRUPT;
	job.valkey = rdb.valkey;
	parser_open(&job.in, from, RDB_MAGIC_BYTES);
	parser_open(&job.copied, from, 0);
	convert(&job);
	return job.error;
}
