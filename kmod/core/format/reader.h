/* SPDX-License-Identifier: GPL-2.0 */
/*
 * A bounds-checked cursor over untrusted bytes.  Decoders advance only through these functions, so
 * they cannot read past the end of their input.
 */
#ifndef _PAXOS_CORE_READER_H
#define _PAXOS_CORE_READER_H

#include "../port.h"

struct paxos_reader {
	const u8 *at;
	size_t left;			/* unread bytes, starting at @at */
};

/*
 * Consume @length bytes and return a pointer to them.  If fewer are left, return NULL and consume
 * nothing.
 */
static inline const u8 *paxos_read(struct paxos_reader *reader, size_t length)
{
	const u8 *at = reader->at;

	if (length > reader->left)
		return NULL;
	reader->at += length;
	reader->left -= length;
	return at;
}

/* Consume @size bytes and copy them into @to.  Returns false if fewer are left. */
static inline bool paxos_read_into(struct paxos_reader *reader, void *to, size_t size)
{
	if (size > reader->left)
		return false;
	memcpy(to, paxos_read(reader, size), size);
	return true;
}

#endif /* _PAXOS_CORE_READER_H */
