// SPDX-License-Identifier: GPL-2.0
/*
 * Encoding and decoding of messages.  paxos_message_decode() checks the structure of a received
 * body, including every length, so its items can then be read without further checks.
 *
 * This file has no state and may be called from any context.
 */
#include "ballot.h"
#include "message.h"

enum item_kind { ITEM_NONE, ITEM_ENTRY, ITEM_RANGE, ITEM_DISK, ITEM_BYTES };

static const struct {
	const char *name;
	enum item_kind items;
	bool ballot;			/* the ballot field must be valid */
} types[PAXOS_MESSAGE_TYPES] = {
#define MESSAGE_TYPE(type, number, name, items, ballot) \
	[type] = { name, items, ballot },
	PAXOS_MESSAGES(MESSAGE_TYPE)
};

const char *paxos_message_name(u8 type)
{
	if (type < PAXOS_MESSAGE_TYPES && types[type].name)
		return types[type].name;
	return "unknown";
}

/* True if the items of @type are entries, which may contain values. */
bool paxos_message_has_entries(u8 type)
{
	return type < PAXOS_MESSAGE_TYPES && types[type].items == ITEM_ENTRY;
}

/*
 * True if @type can carry large amounts of data.  Such messages use the bulk lane, so that control
 * messages do not queue behind them.
 */
bool paxos_message_is_bulk(u8 type)
{
	return type == PAXOS_ACCEPT || type == PAXOS_LEARNT || type == PAXOS_FORWARD ||
	       type == PAXOS_PROMISE || type == PAXOS_TABLE || type == PAXOS_CHANNEL;
}

/* True if @type overtakes values in the host's queues.  A SURVEY must measure those queues. */
bool paxos_message_has_priority(u8 type)
{
	return !paxos_message_is_bulk(type) && type != PAXOS_SURVEY;
}

/*
 * True if a path retransmits messages of @type.  The other types set up sessions, measure the
 * link, are repeated anyway or are the path's own feedback.
 */
bool paxos_message_is_tracked(u8 type)
{
	return type != PAXOS_HELLO && type != PAXOS_REFUSED && type != PAXOS_MISSING &&
	       type != PAXOS_ACK && type != PAXOS_SURVEY && type != PAXOS_SURVEY_ACK &&
	       type != PAXOS_REPORT;
}

/* True if the encoded @body is a HEARTBEAT that gets no reply. */
bool paxos_message_is_commit_notice(u8 type, const u8 *body, u32 length)
{
	struct paxos_wire_body wire;

	if (type != PAXOS_HEARTBEAT || length != sizeof(wire))
		return false;
	memcpy(&wire, body, sizeof(wire));
	return le16_to_cpu(wire.flags) & PAXOS_FLAG_QUIET;
}

/* The start of an entry item inside a message, where it may have any alignment. */
#pragma pack(push, 1)
struct packed_item {
	struct paxos_wire_entry wire;
};

#pragma pack(pop)

static inline bool next_entry(struct paxos_reader *reader, struct paxos_buf *buf,
			      struct paxos_item *item)
{
	const struct packed_item *packed = (const void *)paxos_read(reader, sizeof(*packed));
	static const struct paxos_entry none;

	if (!packed)
		return false;
	item->slot = le64_to_cpu(packed->wire.slot);
	item->ballot = le64_to_cpu(packed->wire.ballot);
	item->flags = le16_to_cpu(packed->wire.flags);
	if (item->flags & PAXOS_ITEM_FAULTY) {
		item->mark = le32_to_cpu(packed->wire.mark);
		item->entry = none;
		return true;
	}
	item->mark = 0;
	return paxos_entry_read(&item->entry, reader, buf) &&
	       (!item->entry.condition ||
		paxos_entry_read_after(&item->entry, packed->wire.after_high,
				       packed->wire.after_low));
}

static bool next_range(struct paxos_reader *reader, struct paxos_item *item)
{
	struct paxos_wire_range wire;

	if (!paxos_read_into(reader, &wire, sizeof(wire)))
		return false;
	item->slot = le64_to_cpu(wire.first);
	item->ballot = le64_to_cpu(wire.count);
	/* A vote covers few slots, so reject a range that is very long or wraps. */
	return item->slot && item->ballot && item->ballot <= 1u << 16 &&
	       item->slot + item->ballot > item->slot;
}

static bool next_disk(struct paxos_reader *reader, struct paxos_item *item)
{
	struct paxos_wire_disk wire;

	if (!paxos_read_into(reader, &wire, sizeof(wire)))
		return false;
	item->slot = le16_to_cpu(wire.node);
	item->watermark = (struct paxos_watermark) {
		.known = wire.known,
		.session_tag = le32_to_cpu(wire.session_tag),
		.incarnation = le64_to_cpu(wire.incarnation),
		.promised = le64_to_cpu(wire.promised),
		.durable = le64_to_cpu(wire.durable),
		.written = le64_to_cpu(wire.written),
	};
	memcpy(item->watermark.disk, wire.disk, sizeof(wire.disk));
	return item->slot && wire.known <= 1 && item->watermark.durable <= PAXOS_SLOT_LIMIT;
}

static bool next_bytes(struct paxos_reader *reader, struct paxos_item *item)
{
	__le32 wire;

	if (!paxos_read_into(reader, &wire, sizeof(wire)))
		return false;
	item->length = le32_to_cpu(wire);
	item->bytes = paxos_read(reader, item->length);
	return item->bytes;
}

/* Rule 9: these types report an accepted or chosen slot even if its value is lost. */
static bool may_lack_entry(u8 type)
{
	return type == PAXOS_PROMISE || type == PAXOS_LEARNT;
}

static port_rare bool next_non_entry(const struct paxos_message *message,
				     struct paxos_reader *reader, struct paxos_item *item)
{
	*item = (struct paxos_item) {};
	switch (types[message->type].items) {
	case ITEM_RANGE:
		return next_range(reader, item);
	case ITEM_DISK:
		return next_disk(reader, item);
	case ITEM_BYTES:
		return next_bytes(reader, item);
	default:
		return false;
	}
}

/* A FAULTY item has no entry.  Any other entry item must hold a valid one. */
static bool entry_item_valid(u8 type, const struct paxos_item *item)
{
	if (item->flags & PAXOS_ITEM_FAULTY)
		return may_lack_entry(type);
	return paxos_entry_valid(&item->entry);
}

/* Are the items of @message valid entries that fill it exactly? */
static bool entries_valid(const struct paxos_message *message)
{
	struct paxos_reader reader = { .at = message->data, .left = message->length };
	struct paxos_item item;
	u32 left;

	for (left = message->items; left; left--)
		if (!next_entry(&reader, NULL, &item) || !entry_item_valid(message->type, &item))
			return false;
	return !reader.left;
}

/*
 * Decode and validate a complete body of @length bytes.  Returns false if it is malformed.
 * @message points into @data.  The values of its entries record @buf as their buffer, but no
 * reference is taken.
 */
bool paxos_message_decode(struct paxos_message *message, u8 type, const u8 *data, size_t length,
			  struct paxos_buf *buf)
{
	struct paxos_reader reader = { .at = data, .left = length };
	struct paxos_wire_body wire;
	struct paxos_item item;
	u16 i;

	if (!type || type >= PAXOS_MESSAGE_TYPES || length > PAXOS_MESSAGE_MAX ||
	    !paxos_read_into(&reader, &wire, sizeof(wire)))
		return false;
	*message = (struct paxos_message) {
		.type = type,
		.ballot = le64_to_cpu(wire.ballot),
		.slot = le64_to_cpu(wire.slot),
		.commit = le64_to_cpu(wire.commit),
		.number = le64_to_cpu(wire.number),
		.echo = le64_to_cpu(wire.echo),
		.index = le16_to_cpu(wire.index),
		.count = le16_to_cpu(wire.count),
		.flags = le16_to_cpu(wire.flags),
		.items = le16_to_cpu(wire.items),
		.data = reader.at,
		.length = reader.left,
		.buf = buf,
	};
	if (types[type].ballot && !paxos_ballot_valid(message->ballot))
		return false;
	if (message->slot > PAXOS_SLOT_LIMIT || message->commit > PAXOS_SLOT_LIMIT)
		return false;
	if (types[type].items == ITEM_ENTRY)
		return entries_valid(message);
	for (i = 0; i < message->items; i++)
		if (!next_non_entry(message, &reader, &item))
			return false;
	return !reader.left;
}

/* Read the next item of a decoded message into @item.  Returns false after the last one. */
bool paxos_message_next(const struct paxos_message *message, struct paxos_cursor *cursor,
			struct paxos_item *item)
{
	if (cursor->item == message->items)
		return false;
	if (!cursor->item++)
		cursor->rest = (struct paxos_reader) { message->data, message->length };
	if (types[message->type].items != ITEM_ENTRY)
		return next_non_entry(message, &cursor->rest, item);
	/* Entries are the hot path.  next_entry() sets every field, so @item needs no clearing. */
	return next_entry(&cursor->rest, message->buf, item);
}

/* Start a body in the @room bytes at @start.  @room must be at least PAXOS_BODY_SIZE. */
void paxos_writer_begin(struct paxos_writer *writer, u8 *start, u32 room)
{
	*writer = (struct paxos_writer) {
		.start = start,
		.room = room,
		.used = PAXOS_BODY_SIZE,
	};
}

static u8 *writer_reserve(struct paxos_writer *writer, u32 bytes)
{
	u8 *at = writer->start + writer->used;

	if (bytes > writer->room - writer->used || writer->items == PAXOS_ITEMS_MAX)
		return NULL;
	writer->used += bytes;
	writer->items++;
	return at;
}

/*
 * Each of the next four functions appends one item.  If the item does not fit, it returns false and
 * changes nothing.
 */
bool paxos_writer_entry(struct paxos_writer *writer, const struct paxos_item *item)
{
	bool faulty = item->flags & PAXOS_ITEM_FAULTY;
	u32 size = sizeof(struct packed_item) + (faulty ? 0 : paxos_entry_size(&item->entry));
	struct packed_item *packed = (struct packed_item *)writer_reserve(writer, size);

	if (!packed)
		return false;
	packed->wire = (struct paxos_wire_entry) {
		.slot = cpu_to_le64(item->slot),
		.ballot = cpu_to_le64(item->ballot),
		.flags = cpu_to_le16(item->flags),
	};
	if (faulty) {
		if (item->entry.type)
			packed->wire.mark = cpu_to_le32(paxos_entry_mark(&item->entry));
		return true;
	}
	if (item->entry.condition) {
		packed->wire.after_high = cpu_to_le16(paxos_entry_after(&item->entry) >> 32);
		packed->wire.after_low = cpu_to_le32((u32)paxos_entry_after(&item->entry));
	}
	paxos_entry_encode((u8 *)(packed + 1), &item->entry);
	return true;
}

bool paxos_writer_range(struct paxos_writer *writer, u64 first, u64 count)
{
	struct paxos_wire_range wire = {
		.first = cpu_to_le64(first),
		.count = cpu_to_le64(count),
	};
	u8 *at = writer_reserve(writer, sizeof(wire));

	if (!at)
		return false;
	memcpy(at, &wire, sizeof(wire));
	return true;
}

bool paxos_writer_disk(struct paxos_writer *writer, u16 node,
		       const struct paxos_watermark *watermark)
{
	struct paxos_wire_disk wire = {
		.node = cpu_to_le16(node),
		.known = watermark->known,
		.session_tag = cpu_to_le32(watermark->session_tag),
		.incarnation = cpu_to_le64(watermark->incarnation),
		.promised = cpu_to_le64(watermark->promised),
		.durable = cpu_to_le64(watermark->durable),
		.written = cpu_to_le64(watermark->written),
	};
	u8 *at = writer_reserve(writer, sizeof(wire));

	if (!at)
		return false;
	memcpy(wire.disk, watermark->disk, sizeof(wire.disk));
	memcpy(at, &wire, sizeof(wire));
	return true;
}

bool paxos_writer_bytes(struct paxos_writer *writer, const u8 *bytes, u32 length)
{
	__le32 wire = cpu_to_le32(length);
	u8 *at = writer_reserve(writer, sizeof(wire) + length);

	if (!at)
		return false;
	memcpy(at, &wire, sizeof(wire));
	memcpy(at + sizeof(wire), bytes, length);
	return true;
}

/* Write the fixed fields in front of the items.  Returns the body's length in bytes. */
u32 paxos_writer_end(struct paxos_writer *writer, const struct paxos_message *fields)
{
	struct paxos_wire_body wire = {
		.ballot = cpu_to_le64(fields->ballot),
		.slot = cpu_to_le64(fields->slot),
		.commit = cpu_to_le64(fields->commit),
		.number = cpu_to_le64(fields->number),
		.echo = cpu_to_le64(fields->echo),
		.index = cpu_to_le16(fields->index),
		.count = cpu_to_le16(fields->count),
		.flags = cpu_to_le16(fields->flags),
		.items = cpu_to_le16(writer->items),
	};

	memcpy(writer->start, &wire, sizeof(wire));
	return writer->used;
}
