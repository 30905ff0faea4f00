// SPDX-License-Identifier: GPL-2.0
/*
 * Bytes that grow, and a reader that does not read past them.
 */
#include <endian.h>
#include <stdlib.h>
#include <string.h>

#include "bytes.h"
#include "host.h"

void bytes_put(struct bytes *bytes, const void *from, size_t size)
{
	if (!size)
		return;
	if (bytes->size + size > bytes->room) {
		bytes->room = 2 * (bytes->size + size) + 192;
		bytes->at = must(realloc(bytes->at, bytes->room));
	}
	memcpy(bytes->at + bytes->size, from, size);
	bytes->size += size;
}

void bytes_put_u32(struct bytes *bytes, uint32_t value)
{
	value = htole32(value);
	bytes_put(bytes, &value, sizeof(value));
}

void bytes_put_u64(struct bytes *bytes, uint64_t value)
{
	value = htole64(value);
	bytes_put(bytes, &value, sizeof(value));
}

void bytes_put_block(struct bytes *bytes, const void *from, size_t size)
{
	bytes_put_u32(bytes, size);
	bytes_put(bytes, from, size);
}

void bytes_free(struct bytes *bytes)
{
	free(bytes->at);
	memset(bytes, 0, sizeof(*bytes));
}

const char *read_bytes(struct reader *reader, size_t size)
{
	const unsigned char *at = reader->at;

	if (reader->bad || size > reader->left) {
		reader->bad = true;
		return NULL;
	}
	reader->at += size;
	reader->left -= size;
	return (const char *)at;
}

uint32_t read_u32(struct reader *reader)
{
	const char *at = read_bytes(reader, sizeof(uint32_t));
	uint32_t value = 0;

	if (at)
		memcpy(&value, at, sizeof(value));
	return le32toh(value);
}

uint64_t read_u64(struct reader *reader)
{
	const char *at = read_bytes(reader, sizeof(uint64_t));
	uint64_t value = 0;

	if (at)
		memcpy(&value, at, sizeof(value));
	return le64toh(value);
}

const char *read_block(struct reader *reader, size_t *size)
{
	*size = read_u32(reader);
	return read_bytes(reader, *size);
}
