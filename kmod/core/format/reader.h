/* SPDX-License-Identifier: GPL-2.0 */
/*
 * Reader: where one stands in bytes that came from outside.  Whoever decodes them moves on
 * by this alone, so nothing is read beyond their end.
 */
#ifndef _PAXOS_CORE_READER_H
#define _PAXOS_CORE_READER_H

#include "../port.h"

struct paxos_reader {
	const u8 *at;
	size_t left;			/* bytes from @at */
};

/* The next @length bytes, where they are; NULL, and nothing moved, if so many are not left. */
static inline const u8 *paxos_read(struct paxos_reader *reader, size_t length)
{
	const u8 *at = reader->at;

	if (length > reader->left)
		return NULL;
	reader->at += length;
	reader->left -= length;
	return at;
}

/* Copy the next @size bytes into @what, of the format that is read; false: too few. */
static inline bool paxos_read_into(struct paxos_reader *reader, void *what, size_t size)
{
	if (size > reader->left)
		return false;
	memcpy(what, paxos_read(reader, size), size);
	return true;
}

#endif /* _PAXOS_CORE_READER_H */
