/* SPDX-License-Identifier: GPL-2.0 */
#ifndef PAXOS_REDIS_BYTES_H
#define PAXOS_REDIS_BYTES_H

#include <stddef.h>
#include <stdint.h>

#include "../../lib/log/reader.h"

/* Bytes that grow.  Numbers are little-endian, as in the log. */
struct bytes {
	unsigned char *at;
	size_t size;
	size_t room;
};

void bytes_put(struct bytes *bytes, const void *from, size_t size);
void bytes_put_u32(struct bytes *bytes, uint32_t value);
void bytes_put_u64(struct bytes *bytes, uint64_t value);
/* A length and so many bytes. */
void bytes_put_block(struct bytes *bytes, const void *from, size_t size);
void bytes_free(struct bytes *bytes);

#endif
