// SPDX-License-Identifier: LGPL-2.1-only
/* The encoding of transfer messages. */
#include "message.h"

void transfer_encode(const struct transfer_message *message, unsigned char *at)
{
	at = write_u32(at, TRANSFER_MAGIC);
	at = write_u32(at, message->type);
	at = write_u64(at, message->serial);
	at = write_u64(at, message->id);
	at = write_u64(at, message->offset);
	at = write_u64(at, message->end);
	write_u64(at, message->slot);
}

bool transfer_decode(struct transfer_message *message, const void *data, size_t size)
{
	struct reader *reader = &message->body;

	*reader = (struct reader){ .at = data, .left = size };
	if (read_u32(reader) != TRANSFER_MAGIC)
		return false;
	message->type = read_u32(reader);
	message->serial = read_u64(reader);
	message->id = read_u64(reader);
	message->offset = read_u64(reader);
	message->end = read_u64(reader);
	message->slot = read_u64(reader);
	return !reader->bad;
}
