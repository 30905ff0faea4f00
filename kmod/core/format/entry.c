// SPDX-License-Identifier: GPL-2.0
/*
 * The wire encoding of entries: a struct paxos_entry_hdr followed by the value.  This file has no
 * state and may be called from any context.
 */
#include "entry.h"

static struct paxos_entry_hdr make_entry_hdr(const struct paxos_entry *entry)
{
	return (struct paxos_entry_hdr) {
		.type = entry->type,
		.flags = paxos_entry_flags(entry),
		.origin = cpu_to_le16(entry->id.origin),
		.length = cpu_to_le32(entry->value.length),
		.incarnation = cpu_to_le64(entry->id.incarnation),
		.nonce = cpu_to_le64(entry->id.nonce),
		.sequence = cpu_to_le64(entry->id.sequence),
	};
}

/*
 * A nonzero 32-bit fingerprint of the proposal in @entry.  It covers only the header, so it can be
 * computed even if the value is lost.
 */
u32 paxos_entry_mark(const struct paxos_entry *entry)
{
	struct paxos_entry_hdr hdr = make_entry_hdr(entry);

	return port_crc(&hdr, sizeof(hdr)) ?: 1;
}

/* Encode @entry into @out, which must hold paxos_entry_size() bytes. */
void paxos_entry_encode(u8 *out, const struct paxos_entry *entry)
{
	struct paxos_packed_entry *packed = (struct paxos_packed_entry *)out;

	packed->hdr = make_entry_hdr(entry);
	if (entry->value.length)
		memcpy(out + sizeof(*packed), entry->value.data, entry->value.length);
}

/* Decode an entry like paxos_entry_read(), and also return false if it is invalid. */
bool paxos_entry_decode(struct paxos_entry *entry, const u8 *data, u32 length,
			struct paxos_buf *buf)
{
	struct paxos_reader reader = { .at = data, .left = length };

	return paxos_entry_read(entry, &reader, buf) && paxos_entry_valid(entry);
}
