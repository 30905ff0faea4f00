/* SPDX-License-Identifier: GPL-2.0 */
/*
 * Messages: what nodes say to each other, and how it looks on the wire.
 *
 * A datagram is a head and (a piece of) a body: datagram.h.  A body is the same
 * fixed fields for every type, then items of the one kind that the type has.  All
 * little-endian.  The head is made per destination, the body once for all.
 *
 *	type		ballot	slot	commit	number	echo	items
 *	HELLO		promise	durable	commit	incarn.	leader	disks (own first; agreement.c)
 *	REFUSED		-	-	-	reason	-	-
 *	PREVOTE		wanted	-	commit	-	-	-
 *	PREVOTE_YES	wanted	-	-	-	-	-
 *	PREPARE		ballot	first	commit	-	-	-
 *	PROMISE		ballot	first	commit	answer	-	entries (index of count)
 *	NACK		promise	-	-	refused	-	-
 *	ACCEPT		ballot	-	commit	durable	-	entries (durable: batches)
 *	ACCEPTED	ballot	-	commit	-	-	ranges
 *	HEARTBEAT	ballot	first	commit	seq	time	- (QUIET: batches durable, no time)
 *	HEARTBEAT_ACK	ballot	durable	commit	seq	time	-
 *	FORWARD		-	-	-	-	-	entries (slot: epoch; clients.c)
 *	LEARN		-	from	-	count	-	- (or PAXOS_LEARN_ALL)
 *	LEARNT		-	last	commit	-	-	entries (last: the end of it)
 *	TRIMMED		refused	point	commit	all	-	- (all: trim through it, too)
 *	BARRIER		-	-	-	number	-	-
 *	BARRIER_ANSWER	ballot	slot	commit	number	-	-
 *	TRANSFER	ballot	node	commit	number	-	-
 *	TABLE_WANTED	-	slot	-	-	-	-
 *	TABLE		-	slot	commit	oldest	-	bytes (index of count; 0: refused)
 *	MISSING		-	-	-	message	-	- (slot: which pieces; pieces.h)
 *	ACK		has no body: it only carries acknowledgments (datagram.h)
 *	CHANNEL		-	offset	-	message	length	bytes (name, then data; channel.c)
 */
#ifndef _PAXOS_CORE_MESSAGE_H
#define _PAXOS_CORE_MESSAGE_H

#include "entry.h"

/*
 * Each type: its number on the wire, its name for people, what its items are, and whether it
 * must name a valid ballot.
 */
#define PAXOS_MESSAGES(type)								\
	type(PAXOS_HELLO,		 1, "hello",		ITEM_DISK,	false)	\
	type(PAXOS_REFUSED,		 2, "refused",		ITEM_NONE,	false)	\
	type(PAXOS_PREVOTE,		 3, "prevote",		ITEM_NONE,	true)	\
	type(PAXOS_PREVOTE_YES,		 4, "prevote-yes",	ITEM_NONE,	true)	\
	type(PAXOS_PREPARE,		 5, "prepare",		ITEM_NONE,	true)	\
	type(PAXOS_PROMISE,		 6, "promise",		ITEM_ENTRY,	true)	\
	type(PAXOS_NACK,		 7, "nack",		ITEM_NONE,	true)	\
	type(PAXOS_ACCEPT,		 8, "accept",		ITEM_ENTRY,	true)	\
	type(PAXOS_ACCEPTED,		 9, "accepted",		ITEM_RANGE,	true)	\
	type(PAXOS_HEARTBEAT,		10, "heartbeat",	ITEM_NONE,	true)	\
	type(PAXOS_HEARTBEAT_ACK,	11, "heartbeat-ack",	ITEM_NONE,	true)	\
	type(PAXOS_FORWARD,		12, "forward",		ITEM_ENTRY,	false)	\
	type(PAXOS_LEARN,		13, "learn",		ITEM_NONE,	false)	\
	type(PAXOS_LEARNT,		14, "learnt",		ITEM_ENTRY,	false)	\
	type(PAXOS_TRIMMED,		15, "trimmed",		ITEM_NONE,	false)	\
	type(PAXOS_BARRIER,		16, "barrier",		ITEM_NONE,	false)	\
	type(PAXOS_BARRIER_ANSWER,	17, "barrier-answer",	ITEM_NONE,	true)	\
	type(PAXOS_TRANSFER,		18, "transfer",		ITEM_NONE,	false)	\
	type(PAXOS_TABLE_WANTED,	19, "table-wanted",	ITEM_NONE,	false)	\
	type(PAXOS_TABLE,		20, "table",		ITEM_BYTES,	false)	\
	type(PAXOS_MISSING,		21, "missing",		ITEM_NONE,	false)	\
	type(PAXOS_ACK,			22, "ack",		ITEM_NONE,	false)	\
	type(PAXOS_CHANNEL,		23, "channel",		ITEM_BYTES,	false)

enum paxos_message_type {
#define PAXOS_MESSAGE_NUMBER(type, number, ...)	type = number,
	PAXOS_MESSAGES(PAXOS_MESSAGE_NUMBER)
	PAXOS_MESSAGE_TYPES
};

/* message.flags */
#define PAXOS_FLAG_RETRY	0x1	/* FORWARD: may have come before */
#define PAXOS_FLAG_QUIET	0x2	/* HEARTBEAT: wants no answer */
#define PAXOS_FLAG_FRESH	0x4	/* HELLO, REFUSED: the sender is not confirmed yet */
#define PAXOS_FLAG_FORGOTTEN	0x8	/* HELLO: the sender votes no more (rule 7) */
#define PAXOS_FLAG_RELAYED	0x10	/* FORWARD: came through a peer; goes no further */
#define PAXOS_FLAG_FULL		0x40	/* little room for new values; HEARTBEAT: at no majority */
#define PAXOS_FLAG_COMPLETE	0x20	/* REFUSED: as removed, and that change is complete */
#define PAXOS_FLAG_WRITING	0x80	/* HEARTBEAT_ACK: the sender waits for its disk */

/* As the count of a LEARN: also the slots that are chosen or proposed later (feed.c). */
#define PAXOS_LEARN_ALL		(~0ull)

/* item.flags */
#define PAXOS_ITEM_CHOSEN	0x1	/* PROMISE: known to be chosen */
#define PAXOS_ITEM_FAULTY	0x2

/* Why a HELLO was refused: number of REFUSED.  Users see enum paxos_refusal, the same numbers. */
#define PAXOS_REFUSED_DISK	1	/* that id is another disk's */
#define PAXOS_REFUSED_UNKNOWN	2	/* that id is not in the configuration */
#define PAXOS_REFUSED_STALE	3	/* it once said more: a restored image (rule 10) */
#define PAXOS_REFUSED_REMOVED	4	/* that id was removed */

/* What a node is known to have said of itself, durably: it never says less again. */
struct paxos_watermark {
	bool known;			/* @disk is confirmed */
	u8 disk[16];
	u64 incarnation;
	u32 session_tag;		/* paxos_session_tag() of that start's session; 0: not known */
	u64 promised;			/* ballot */
	u64 durable;			/* commit index */
	u64 written;			/* batches of its journal */
};

/* What tells two starts of one number apart, but by a chance of 2^-32. */
static inline u32 paxos_session_tag(u64 session)
{
	return (u32)session ?: 1;
}

struct paxos_wire_body {
	__le64 ballot;
	__le64 slot;
	__le64 commit;
	__le64 number;
	__le64 echo;
	__le16 index;
	__le16 count;
	__le16 flags;
	__le16 items;
};

/* Entry item: this, then struct paxos_entry_hdr and the value. */
struct paxos_wire_entry {
	__le64 slot;
	__le64 ballot;
	__le32 flags;
	__le32 mark;			/* FAULTY: paxos_entry_mark() of it; 0: not known */
};

struct paxos_wire_range {
	__le64 first;
	__le64 count;
};

/* What the sender knows of a node, or says of itself: durably (rule 10). */
struct paxos_wire_disk {
	__le16 node;
	__u8 known;			/* 1: @disk is confirmed */
	__u8 reserved;
	__le32 session_tag;		/* of @incarnation; 0: not known */
	__u8 disk[16];
	__le64 incarnation;
	__le64 promised;		/* ballot */
	__le64 durable;			/* slot */
	__le64 written;			/* batch */
};

#define PAXOS_BODY_SIZE		sizeof(struct paxos_wire_body)
#define PAXOS_ITEM_SIZE		(sizeof(struct paxos_wire_entry) + sizeof(struct paxos_entry_hdr))

/* A body: room for one value of the greatest length. */
#define PAXOS_MESSAGE_MAX	(PAXOS_BODY_SIZE + PAXOS_ITEM_SIZE + PAXOS_VALUE_MAX)

#define PAXOS_ITEMS_MAX		0xffffu	/* in one body */

/* A journal batch has room for the records of any body, and some of a step's own. */
#define PAXOS_BODY_ITEMS_MAX	((PAXOS_MESSAGE_MAX - PAXOS_BODY_SIZE) / PAXOS_ITEM_SIZE)
static_assert(PAXOS_BODY_ITEMS_MAX <= PAXOS_BATCH_RECORDS_MAX - 8, "a body's items fit a batch");

static_assert(sizeof(struct paxos_wire_body) == 48, "body is 48 bytes");

#define PAXOS_KEY_NONE		0u	/* the id of the key that is none */

struct paxos_hdr {
	u8 type;
	u8 format;			/* to be sent in; of what came: its sender's newest */
	u8 cluster[16];
	u16 from;
	u16 to;
	u64 from_session;
	u64 to_session;
	u32 message;
	u16 frag;
	u16 frags;
	u16 size;			/* bytes of the body in each piece but the last */
	u16 after;			/* it follows bulk message @message - @after; 0: none */
	bool ack_now;			/* the receiver should not delay its ACK */
	u32 key;			/* that seals the datagram; PAXOS_KEY_NONE: a sum is all */
	u32 other_key;			/* one more that its sender takes; @key: no other */
	u64 counter;			/* of datagrams, per sender */
	u8 others;			/* so many more nodes get the same datagram; */
	const u8 *other_sessions;	/* theirs, as a datagram has them */
};

struct paxos_item {
	u64 slot;			/* range: first; disk: node */
	u64 ballot;			/* range: count */
	u32 flags;
	u32 mark;			/* FAULTY: of the entry whose value is lost; 0: not known */
	union {
		struct paxos_entry entry;	/* borrowed from the message's buffer */
		struct paxos_watermark watermark;	/* disk */
		struct {
			const u8 *bytes;	/* table: this much of it */
			u32 length;
		};
	};
};

struct paxos_message {
	u8 type;
	u64 ballot;
	u64 slot;
	u64 commit;
	u64 number;
	u64 echo;
	u16 index;
	u16 count;
	u16 flags;
	u16 items;
	const u8 *data;			/* the items, checked */
	u32 length;			/* of @data, bytes */
	struct paxos_buf *buf;		/* what @data lies in */
};

/* Where an iteration over a message's items stands; start with zero. */
struct paxos_cursor {
	struct paxos_reader rest;	/* behind the items that were read, if any */
	u16 item;
};

/* Writes a body into memory that the caller owns. */
struct paxos_writer {
	u8 *start;
	u32 room;			/* bytes from @start */
	u32 used;
	u16 items;
};

bool paxos_message_decode(struct paxos_message *message, u8 type, const u8 *data, size_t length,
			  struct paxos_buf *buf);
bool paxos_message_next(const struct paxos_message *message, struct paxos_cursor *cursor,
			struct paxos_item *item);

void paxos_writer_begin(struct paxos_writer *writer, u8 *start, u32 room);
bool paxos_writer_entry(struct paxos_writer *writer, const struct paxos_item *item);
bool paxos_writer_range(struct paxos_writer *writer, u64 first, u64 count);
bool paxos_writer_disk(struct paxos_writer *writer, u16 node,
		       const struct paxos_watermark *watermark);
bool paxos_writer_bytes(struct paxos_writer *writer, const u8 *bytes, u32 length);
u32 paxos_writer_end(struct paxos_writer *writer, const struct paxos_message *fields);

const char *paxos_message_name(u8 type);
bool paxos_message_has_entries(u8 type);
bool paxos_message_is_bulk(u8 type);
bool paxos_message_is_tracked(u8 type);

#endif /* _PAXOS_CORE_MESSAGE_H */
