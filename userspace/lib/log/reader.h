/* SPDX-License-Identifier: LGPL-2.1-only */
/* Little-endian fields: a bounds-checked reader, and writers for buffers of known size. */
#ifndef PAXOS_LIB_READER_H
#define PAXOS_LIB_READER_H

#include <endian.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

/* Reading past the end yields NULL or 0, and sets @bad. */
struct reader {
	const unsigned char *at;
	size_t left;
	bool bad;
};

static inline const char *read_bytes(struct reader *reader, size_t size)
{
	const unsigned char *at = reader->at;

	if (reader->bad || size > reader->left) {
		reader->bad = true;
		return NULL;
	}
	if (size)
		reader->at += size;
	reader->left -= size;
	return (const char *)at;
}

static inline uint32_t read_u32(struct reader *reader)
{
	const char *at = read_bytes(reader, sizeof(uint32_t));
	uint32_t value = 0;

	if (at)
		memcpy(&value, at, sizeof(value));
	return le32toh(value);
}

static inline uint64_t read_u64(struct reader *reader)
{
	const char *at = read_bytes(reader, sizeof(uint64_t));
	uint64_t value = 0;

	if (at)
		memcpy(&value, at, sizeof(value));
	return le64toh(value);
}

/* A 32-bit length, followed by that many bytes. */
static inline const char *read_block(struct reader *reader, size_t *size)
{
	*size = read_u32(reader);
	return read_bytes(reader, *size);
}

/* The writers return the end of the field. */
static inline unsigned char *write_bytes(unsigned char *at, const void *from, size_t size)
{
	if (size)
		memcpy(at, from, size);
	return at + size;
}

static inline unsigned char *write_u32(unsigned char *at, uint32_t value)
{
	value = htole32(value);
	return write_bytes(at, &value, sizeof(value));
}

static inline unsigned char *write_u64(unsigned char *at, uint64_t value)
{
	value = htole64(value);
	return write_bytes(at, &value, sizeof(value));
}

#endif
