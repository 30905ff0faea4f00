// SPDX-License-Identifier: GPL-2.0
/*
 * Datagrams, made and taken apart.  What comes in is anybody's: nothing of it is told before
 * its length, its fields and its sum are right.  Pure.
 */
#include "datagram.h"
#include "reader.h"

/* Of a head, whose tag is still zeros if it has one, and of what stands behind it. */
static inline struct paxos_wire_tag sum_of(const u8 *cluster, const void *head, size_t size,
					   const u8 *piece, u32 length)
{
	u32 crc = port_crc32c(~0u, cluster, 16);

	crc = port_crc32c(crc, head, size);
	return (struct paxos_wire_tag) {
		.sum = cpu_to_le32(~port_crc32c(crc, piece, length)),
	};
}

static void frame_1(struct paxos_frame *frame, const struct paxos_head *head, const u8 *piece,
		    u32 length)
{
	struct paxos_wire_head_1 *wire = &frame->head_1;

	*wire = (struct paxos_wire_head_1) {
		.magic = cpu_to_le32(PAXOS_MAGIC_1),
		.version = 1,
		.type = head->type,
		.format = cpu_to_le16(PAXOS_FORMAT_2),
		.from = cpu_to_le16(head->from),
		.to = cpu_to_le16(head->to),
		.other_key = cpu_to_le32(head->other_key),
		.from_session = cpu_to_le64(head->from_session),
		.to_session = cpu_to_le64(head->to_session),
		.message = cpu_to_le32(head->message),
		.piece = cpu_to_le16(head->piece),
		.pieces = cpu_to_le16(head->pieces),
	};
	memcpy(wire->cluster, head->cluster, sizeof(wire->cluster));
	wire->tag = sum_of(head->cluster, wire, sizeof(*wire), piece, length);
	frame->head_size = sizeof(*wire);
	frame->tag_size = 0;
}

/* The head of a datagram in format 2; what stands behind it is the caller's. */
void paxos_datagram_head(struct paxos_frame *frame, const struct paxos_head *head)
{
	struct paxos_wire_head *wire = &frame->head;
	u32 others = head->others * PAXOS_OTHER_SIZE;

	*wire = (struct paxos_wire_head) {
		.magic = cpu_to_le32(PAXOS_MAGIC_2),
		.type = head->type,
		.piece = head->piece,
		.pieces = head->pieces,
		.others = head->others,
		.from = cpu_to_le16(head->from),
		.to = cpu_to_le16(head->to),
		.size = cpu_to_le16(head->size),
		.stream = cpu_to_le16(head->after | (head->ack_now ? PAXOS_WIRE_ACK_NOW : 0)),
		.key = cpu_to_le32(head->key),
		.other_key = cpu_to_le32(head->other_key),
		.from_session = cpu_to_le64(head->from_session),
		.to_session = cpu_to_le64(head->to_session),
		.counter = cpu_to_le64(head->counter),
		.message = cpu_to_le32(head->message),
	};
	memcpy(wire->cluster, head->cluster, sizeof(wire->cluster));
	if (others)
		memcpy(frame->other_sessions, head->other_sessions, others);
	frame->head_size = sizeof(*wire) + others;
	frame->tag_size = sizeof(frame->tag);
}

/* What goes around the @length bytes of @piece without a key, in the format that @head says. */
void paxos_datagram_frame(struct paxos_frame *frame, const struct paxos_head *head,
			  const u8 *piece, u32 length)
{
	if (head->format != PAXOS_FORMAT_2) {
		frame_1(frame, head, piece, length);
		return;
	}
	paxos_datagram_head(frame, head);
	frame->tag = sum_of(head->cluster, &frame->head, frame->head_size, piece, length);
}

static bool head_sensible(const struct paxos_head *head)
{
	return head->type && head->type < PAXOS_MESSAGE_TYPES && head->from &&
	       head->from_session && head->pieces && head->pieces <= PAXOS_PIECES_MAX &&
	       head->piece < head->pieces;
}

static enum paxos_dropped open_1(struct paxos_datagram *datagram, struct paxos_reader *reader,
				 const u8 *cluster)
{
	struct paxos_head *head = &datagram->head;
	struct paxos_wire_tag tag = {}, came;
	struct paxos_wire_head_1 wire;
	u16 format;

	if (reader->left > PAXOS_DATAGRAM_MAX_1 ||
	    !paxos_read_into(reader, &wire, sizeof(wire)) || wire.version != 1)
		return PAXOS_DROPPED_MALFORMED;
	format = le16_to_cpu(wire.format);
	*head = (struct paxos_head) {
		.type = wire.type,
		.format = format >= PAXOS_FORMAT_2 ? PAXOS_FORMAT_2 : PAXOS_FORMAT_1,
		.from = le16_to_cpu(wire.from),
		.to = le16_to_cpu(wire.to),
		.other_key = le32_to_cpu(wire.other_key),
		.from_session = le64_to_cpu(wire.from_session),
		.to_session = le64_to_cpu(wire.to_session),
		.message = le32_to_cpu(wire.message),
		.piece = le16_to_cpu(wire.piece),
		.pieces = le16_to_cpu(wire.pieces),
		.size = PAXOS_PIECE_MAX_1,
	};
	memcpy(head->cluster, wire.cluster, sizeof(head->cluster));
	datagram->format = PAXOS_FORMAT_1;
	datagram->length = reader->left;
	datagram->piece = paxos_read(reader, reader->left);
	if (!head_sensible(head))
		return PAXOS_DROPPED_MALFORMED;
	if (memcmp(wire.cluster, cluster, sizeof(wire.cluster)))
		return PAXOS_DROPPED_FOREIGN;
	came = wire.tag;
	memset(&wire.tag, 0, sizeof(wire.tag));
	/* A sum without a format is one whose format was lost on the way. */
	if (head->format == PAXOS_FORMAT_2)
		tag = sum_of(cluster, &wire, sizeof(wire), datagram->piece, datagram->length);
	return memcmp(&tag, &came, sizeof(tag)) ? PAXOS_DROPPED_BROKEN : PAXOS_DROPPED_NOT;
}

static enum paxos_dropped open_2(struct paxos_datagram *datagram, struct paxos_reader *reader,
				 const u8 *cluster)
{
	struct paxos_head *head = &datagram->head;
	struct paxos_wire_tag came, tag;
	struct paxos_wire_head wire;
	const u8 *others;

	if (!paxos_read_into(reader, &wire, sizeof(wire)) || wire.others > PAXOS_OTHERS_MAX)
		return PAXOS_DROPPED_MALFORMED;
	others = paxos_read(reader, wire.others * PAXOS_OTHER_SIZE);
	if (!others || reader->left < sizeof(tag))
		return PAXOS_DROPPED_MALFORMED;
	datagram->format = PAXOS_FORMAT_2;
	datagram->length = reader->left - sizeof(tag);
	datagram->piece = paxos_read(reader, datagram->length);
	paxos_read_into(reader, &came, sizeof(came));
	head->type = wire.type;
	head->format = PAXOS_FORMAT_2;
	head->from = le16_to_cpu(wire.from);
	head->to = le16_to_cpu(wire.to);
	head->from_session = le64_to_cpu(wire.from_session);
	head->to_session = le64_to_cpu(wire.to_session);
	head->message = le32_to_cpu(wire.message);
	head->piece = wire.piece;
	head->pieces = wire.pieces;
	head->size = le16_to_cpu(wire.size);
	head->after = le16_to_cpu(wire.stream) & ~PAXOS_WIRE_ACK_NOW;
	head->ack_now = le16_to_cpu(wire.stream) & PAXOS_WIRE_ACK_NOW;
	head->key = le32_to_cpu(wire.key);
	head->other_key = le32_to_cpu(wire.other_key);
	head->counter = le64_to_cpu(wire.counter);
	head->others = wire.others;
	head->other_sessions = others;
	memcpy(head->cluster, cluster, sizeof(head->cluster));
	if (!head_sensible(head))
		return PAXOS_DROPPED_MALFORMED;
	if (memcmp(wire.cluster, cluster, sizeof(wire.cluster)))
		return PAXOS_DROPPED_FOREIGN;
	if (head->key != PAXOS_KEY_NONE)
		return PAXOS_DROPPED_SEALED;
	/* The piece is right behind the others. */
	tag = sum_of(cluster, &wire, sizeof(wire), others,
		     wire.others * PAXOS_OTHER_SIZE + datagram->length);
	return memcmp(&tag, &came, sizeof(tag)) ? PAXOS_DROPPED_BROKEN : PAXOS_DROPPED_NOT;
}

/*
 * Take the @length bytes of @data apart, which came to a node of @cluster.  Only if it was
 * not dropped, or is sealed, does @datagram say anything.
 */
enum paxos_dropped paxos_datagram_open(struct paxos_datagram *datagram, const u8 *data,
				       size_t length, const u8 *cluster)
{
	struct paxos_reader reader = { .at = data, .left = length }, first = reader;
	__le32 magic;

	if (length > PAXOS_DATAGRAM_MAX || !paxos_read_into(&first, &magic, sizeof(magic)))
		return PAXOS_DROPPED_MALFORMED;
	switch (le32_to_cpu(magic)) {
	case PAXOS_MAGIC_1:
		return open_1(datagram, &reader, cluster);
	case PAXOS_MAGIC_2:
		return open_2(datagram, &reader, cluster);
	}
	return PAXOS_DROPPED_MALFORMED;
}
