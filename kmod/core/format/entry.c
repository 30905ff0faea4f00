// SPDX-License-Identifier: GPL-2.0
/*
 * Entries as bytes: the form that they have on the wire.
 */
#include "entry.h"

static struct paxos_entry_hdr head_of(const struct paxos_entry *entry)
{
	return (struct paxos_entry_hdr) {
		.type = entry->type,
		.client = entry->id.client,
		.origin = cpu_to_le16(entry->id.origin),
		.length = cpu_to_le32(entry->value.length),
		.incarnation = cpu_to_le64(entry->id.incarnation),
		.nonce = cpu_to_le64(entry->id.nonce),
		.sequence = cpu_to_le64(entry->id.sequence),
	};
}

/* Which proposal it is, in few bits: of one whose value is lost, too.  Never 0. */
u32 paxos_entry_mark(const struct paxos_entry *entry)
{
	struct paxos_entry_hdr hdr = head_of(entry);

	return port_crc(&hdr, sizeof(hdr)) ?: 1;
}

/* @out has room for paxos_entry_size() bytes. */
void paxos_entry_encode(u8 *out, const struct paxos_entry *entry)
{
	struct paxos_entry_hdr hdr = head_of(entry);

	memcpy(out, &hdr, sizeof(hdr));
	if (entry->value.length)
		memcpy(out + sizeof(hdr), entry->value.data, entry->value.length);
}

/* The same of what has not been looked at yet: false if it makes no sense, either. */
bool paxos_entry_decode(struct paxos_entry *entry, const u8 *data, u32 length,
			struct paxos_buf *buf)
{
	struct paxos_reader reader = { .at = data, .left = length };

	return paxos_entry_read(entry, &reader, buf) && paxos_entry_valid(entry);
}
