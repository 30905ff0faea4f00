// SPDX-License-Identifier: GPL-2.0
/*
 * Bytes that grow.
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
