// SPDX-License-Identifier: LGPL-2.1-only
/* The head of an entry.  Anyone who may propose can have written it, so everything is checked. */
#include "entry.h"

void entry_write_head(unsigned char *at, const struct entry_format *format,
		      const struct entry_head *head)
{
	at = write_u32(at, format->magic);
	at = write_u32(at, head->kind);
	at = write_u64(at, head->origin);
	at = write_u64(at, head->number);
	at = write_u64(at, head->clock_ms);
	at = write_u32(at, head->count);
	write_u32(at, head->part);
}

bool entry_read_head(struct reader *reader, const struct entry_format *format,
		     struct entry_head *head)
{
	if (read_u32(reader) != format->magic)
		return false;
	head->kind = read_u32(reader);
	head->origin = read_u64(reader);
	head->number = read_u64(reader);
	head->clock_ms = read_u64(reader);
	head->count = read_u32(reader);
	head->part = read_u32(reader);
	if (head->kind == ENTRY_PART && head->part >= head->count)
		return false;
	return !reader->bad && head->kind && head->kind <= ENTRY_KIND_MAX;
}
