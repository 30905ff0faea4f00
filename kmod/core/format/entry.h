/* SPDX-License-Identifier: GPL-2.0 */
/*
 * Entries, which are the contents of slots: a value, a no-op or a configuration, with the id of its
 * proposal (rule 8).
 */
#ifndef _PAXOS_CORE_ENTRY_H
#define _PAXOS_CORE_ENTRY_H

#include "../port.h"
#include "reader.h"

#include "../../../include/paxos/disk.h"
#include "../../../include/uapi/linux/paxos.h"

/* Maximum number of nodes that have a member index: the members, and one that is being added. */
#define PAXOS_MEMBERS_MAX	(PAXOS_NODES_MAX + 1)

static inline u32 paxos_bit(unsigned int member)
{
	return 1u << member;
}

/* Highest valid slot.  No log grows this long, and sums of higher slot numbers could overflow. */
#define PAXOS_SLOT_LIMIT	0x4000000000000000ull

/*
 * A value: @length bytes at @data, inside the reference-counted buffer @buf.  Code that stores a
 * value in its own structure must take a reference to the buffer.
 */
struct paxos_value {
	struct paxos_buf *buf;
	const u8 *data;
	u32 length;
	u32 crc;			/* from the record's tag, even without @data; 0: none */
};

/* The nonzero checksum of @value, which may be lost (rule 14). */
static inline u32 paxos_value_checksum(const struct paxos_value *value)
{
	if (value->crc || !value->data)
		return value->crc ?: 1;
	return port_crc(value->data, value->length) ?: 1;
}

/*
 * The identity of a proposal: its proposer and a sequence number.  The proposer is either one
 * incarnation of a node, identified by @origin, @incarnation and @nonce, or a client, which may
 * submit through any node.
 */
struct paxos_proposal_id {
	u64 incarnation;		/* incarnation of @origin, or the nonzero client id */
	u64 nonce;			/* session of @origin; 0 for a client */
	u64 sequence;			/* counts from 1 */
	u16 origin;			/* node where the proposal was submitted */
	bool client;			/* the proposer is a client */
};

struct paxos_entry {
	struct paxos_proposal_id id;
	struct paxos_value value;
	u8 type;			/* enum paxos_entry_type; 0: no entry */
	bool ordered;			/* see paxos_table_is_early() */
	u64 condition : 48;		/* 1 + the slot that it names (rule 15); 0: none */
};

static inline u8 paxos_entry_flags(const struct paxos_entry *entry)
{
	return entry->id.client * PAXOS_ENTRY_CLIENT | entry->ordered * PAXOS_ENTRY_ORDERED |
	       (entry->condition ? PAXOS_ENTRY_CONDITIONAL : 0);
}

/* The slot that a conditional @entry names; 0 for any other entry. */
static inline u64 paxos_entry_after(const struct paxos_entry *entry)
{
	return entry->condition ? (u64)entry->condition - 1 : 0;
}

/* Make @entry conditional on a slot in its encoded form.  Returns false if that is too high. */
static inline bool paxos_entry_read_after(struct paxos_entry *entry, __le16 high, __le32 low)
{
	u64 after = (u64)le16_to_cpu(high) << 32 | le32_to_cpu(low);

	entry->condition = after + 1;
	return after <= PAXOS_AFTER_MAX;
}

static inline bool paxos_id_equal(const struct paxos_proposal_id *a,
				  const struct paxos_proposal_id *b)
{
	return a->client == b->client && (a->client || a->origin == b->origin) &&
	       a->incarnation == b->incarnation &&
	       a->nonce == b->nonce && a->sequence == b->sequence;
}

/*
 * Rule 3: true if @a and @b are the same entry.  A lost value has no data (rule 9), so its length
 * and checksum are compared.  A client may have submitted two values with one id.
 */
static inline bool paxos_entry_equal(const struct paxos_entry *a, const struct paxos_entry *b)
{
	return a->type == b->type && paxos_id_equal(&a->id, &b->id) &&
	       a->id.origin == b->id.origin && a->ordered == b->ordered &&
	       a->condition == b->condition && a->value.length == b->value.length &&
	       (a->value.data && b->value.data ?
		!memcmp(a->value.data, b->value.data, a->value.length) :
		paxos_value_checksum(&a->value) == paxos_value_checksum(&b->value));
}

/* Copy @from to @to.  Takes a reference to the new value's buffer and drops the old one. */
static inline void paxos_entry_assign(struct paxos_entry *to, const struct paxos_entry *from)
{
	struct paxos_buf *old = to->value.buf;

	if (from->value.buf)
		paxos_buf_get(from->value.buf);
	*to = *from;
	if (old)
		paxos_buf_put(old);
}

static inline void paxos_entry_clear(struct paxos_entry *entry)
{
	static const struct paxos_entry none;

	paxos_entry_assign(entry, &none);
}

/* Size of @entry on the wire, in bytes. */
static inline u32 paxos_entry_size(const struct paxos_entry *entry)
{
	return sizeof(struct paxos_entry_hdr) + entry->value.length;
}

/* ---- decoding, inline because one datagram holds many entries ---- */

/* An entry's header inside a message, where it may have any alignment. */
#pragma pack(push, 1)
struct paxos_packed_entry {
	struct paxos_entry_hdr hdr;
};

#pragma pack(pop)

/* Check that the fields of @entry are consistent.  The value's bytes are not examined. */
static inline bool paxos_entry_valid(const struct paxos_entry *entry)
{
	const struct paxos_proposal_id *id = &entry->id;
	u32 length = entry->value.length;

	if (!id->origin || (entry->ordered && entry->type != PAXOS_ENTRY_VALUE))
		return false;
	if (entry->condition && (entry->ordered || entry->type != PAXOS_ENTRY_VALUE))
		return false;
	/* A client proposes only values, and has a nonzero id and no nonce. */
	if (id->client && (entry->type != PAXOS_ENTRY_VALUE || !id->incarnation || id->nonce))
		return false;
	/* Sequence numbers count from 1 and never exceed 2^62. */
	if (entry->type == PAXOS_ENTRY_VALUE || entry->type == PAXOS_ENTRY_CONFIG)
		return length && length <= PAXOS_VALUE_MAX && id->sequence - 1 < 1ull << 62;
	/* A FORMAT entry is a no-op whose sequence field holds the new log format. */
	if (entry->type == PAXOS_ENTRY_FORMAT)
		return !length && id->sequence >= 2 && id->sequence <= PAXOS_LOG_FORMAT;
	return entry->type == PAXOS_ENTRY_NOOP && !length;
}

/*
 * Decode the next entry from @reader.  The value is not copied: it points into @buf, and no
 * reference is taken.  Returns false if the input is too short or has an unknown flag.
 * paxos_entry_valid() makes the remaining checks.  The header lacks the slot that a conditional
 * entry names, so the caller must add that with paxos_entry_read_after().
 */
static inline bool paxos_entry_read(struct paxos_entry *entry, struct paxos_reader *reader,
				    struct paxos_buf *buf)
{
	const struct paxos_packed_entry *packed = (const void *)paxos_read(reader, sizeof(*packed));
	const u8 *data;
	u32 value;

	if (!packed || packed->hdr.flags & ~PAXOS_ENTRY_FLAGS)
		return false;
	value = le32_to_cpu(packed->hdr.length);
	data = paxos_read(reader, value);
	if (!data)
		return false;
	entry->value.buf = value ? buf : NULL;
	entry->value.data = value ? data : NULL;
	entry->value.length = value;
	entry->value.crc = 0;
	entry->id.incarnation = le64_to_cpu(packed->hdr.incarnation);
	entry->id.nonce = le64_to_cpu(packed->hdr.nonce);
	entry->id.sequence = le64_to_cpu(packed->hdr.sequence);
	entry->id.origin = le16_to_cpu(packed->hdr.origin);
	entry->id.client = packed->hdr.flags & PAXOS_ENTRY_CLIENT;
	entry->ordered = packed->hdr.flags & PAXOS_ENTRY_ORDERED;
	entry->condition = !!(packed->hdr.flags & PAXOS_ENTRY_CONDITIONAL);
	entry->type = packed->hdr.type;
	return true;
}

u32 paxos_entry_mark(const struct paxos_entry *entry);
void paxos_entry_encode(u8 *out, const struct paxos_entry *entry);
bool paxos_entry_decode(struct paxos_entry *entry, const u8 *data, u32 length,
			struct paxos_buf *buf);

#endif /* _PAXOS_CORE_ENTRY_H */
