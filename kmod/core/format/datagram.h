/* SPDX-License-Identifier: GPL-2.0 */
/*
 * Datagrams: a head, a piece of a body, and a tag over both.
 *
 * Format 2 is what nodes speak.  Its datagrams fit every path that carries IPv6, until larger
 * ones are known to get there (pieces.h); the head says how large the pieces are.  The tag is
 * that of a key, which also hides the piece (../seal.c); or, without one, a sum that finds what
 * UDP's does not: two words that changed places, say.
 *
 * What goes to several nodes is made once: a datagram names the session of each, since one that
 * was delayed from an earlier life of a node must decide nothing there.  The first of them stands
 * in the head with its id, the others behind it; who finds its own is meant.
 *
 * Format 1 is for the hosts of a group that are not upgraded yet (core/README.md).  They
 * do not read the words where a node says that it speaks format 2, and where the sum stands
 * then.  Without a key, a HELLO has this format: it may be for a start that nobody knows yet.
 */
#ifndef _PAXOS_CORE_DATAGRAM_H
#define _PAXOS_CORE_DATAGRAM_H

#include "message.h"

#define PAXOS_WIRE_V1		1
#define PAXOS_WIRE_V2		2

#define PAXOS_MAGIC_V1		0x31585050u	/* "PPX1" */
#define PAXOS_MAGIC_V2		0x32585050u	/* "PPX2" */
#define PAXOS_CLUSTER_SHORT	4u	/* bytes of a cluster's id in format 2: they tell strays */

#define PAXOS_DATAGRAM_SIZE	1232u	/* fits any path of IPv6: 1280 - 40 - 8 */
#define PAXOS_DATAGRAM_MAX	8952u	/* fits a jumbo frame, of 9000 */
#define PAXOS_DATAGRAM_MAX_V1	1452u	/* of format 1; fits an Ethernet frame */

struct paxos_wire_hdr {
	__le32 magic;
	__u8 type;
	__u8 frag;			/* 0 .. pieces - 1 */
	__u8 frags;			/* 1: the body is whole */
	__u8 others;			/* nodes that it is for besides @to */
	__le16 from;			/* node ids */
	__le16 to;
	__le16 size;			/* bytes of the body in each piece but the last */
	__le16 stream;			/* @after of struct paxos_hdr, and PAXOS_WIRE_ACK_NOW */
	__le32 key;			/* id of the one that seals this; 0: a sum is all */
	__le32 other_key;		/* one more that the sender takes; the same: no other */
	__le64 from_session;		/* the sender's nonce of this start */
	__le64 to_session;		/* the receiver's, as far as known; else 0 */
	__le64 counter;			/* of the sender's datagrams; these three: the nonce */
	__u8 cluster[PAXOS_CLUSTER_SHORT];
	__le32 message;			/* number of the body, per sender */
};					/* then the others' sessions, the piece, the tag */

#define PAXOS_WIRE_ACK_NOW	0x8000u
#define PAXOS_ACK_WORDS		5u

/*
 * Bytes after an unfragmented body are padding, or acknowledgments: at most one for each receiver.
 * Version 0.1.0 ignores them, and @stream too.
 */
struct paxos_wire_ack {
	__le16 node;			/* whose datagrams these are */
	__le16 delay_us;		/* since the last of them arrived */
	__le32 consumed;		/* number of the last bulk message that was processed */
	struct {
		__le32 index;		/* bit n: counter 32 * @index + n arrived, modulo 2^32 */
		__le32 bits;
	} word[PAXOS_ACK_WORDS];
};

struct paxos_wire_tag {
	__le32 csum;			/* crc32c of the cluster's id and all that is before it */
	__u8 reserved[12];		/* 0 */
};

struct paxos_wire_hdr_v1 {
	__le32 magic;
	__u8 version;			/* 1 */
	__u8 type;
	__le16 format;			/* the newest that the sender speaks; 0: this one */
	__u8 cluster[16];
	__le16 from;
	__le16 to;
	__le32 other_key;		/* if @format is 2: as above; else 0 */
	__le64 from_session;
	__le64 to_session;
	__le64 reserved2;
	struct paxos_wire_tag tag;	/* if @format is 2: summed with zeros here; else 0 */
	__le32 message;
	__le16 frag;
	__le16 frags;
};					/* then the piece */

#define PAXOS_HDR_SIZE		sizeof(struct paxos_wire_hdr)
#define PAXOS_TAG_SIZE		sizeof(struct paxos_wire_tag)

/* Bytes of a body in a datagram that gets everywhere, for one node or two. */
#define PAXOS_DATAGRAM_OVERHEAD	(PAXOS_HDR_SIZE + PAXOS_TAG_SIZE)
#define PAXOS_FRAG_SIZE		(PAXOS_DATAGRAM_SIZE - PAXOS_DATAGRAM_OVERHEAD - PAXOS_OTHER_SIZE)
#define PAXOS_FRAG_SIZE_V1	(PAXOS_DATAGRAM_MAX_V1 - sizeof(struct paxos_wire_hdr_v1))
#define PAXOS_FRAGS_MAX	32u	/* of one body: bits of a word */
#define PAXOS_OTHERS_MAX	(PAXOS_VOTERS_MAX - 2)	/* besides the sender and the first */
#define PAXOS_OTHER_SIZE	sizeof(__le64)	/* a session */
#define PAXOS_HELLO_MAX		(PAXOS_DATAGRAM_SIZE - sizeof(struct paxos_wire_hdr_v1))

static_assert(sizeof(struct paxos_wire_hdr) == 56, "head is 56 bytes");
static_assert(offsetof(struct paxos_wire_hdr, counter) ==
	      offsetof(struct paxos_wire_hdr, from_session) + 16, "the nonce is in one piece");
static_assert(sizeof(struct paxos_wire_tag) == 16, "tag is 16 bytes");
static_assert(sizeof(struct paxos_wire_hdr_v1) == 80, "head of format 1 is 80 bytes");
static_assert(PAXOS_FRAGS_MAX * (PAXOS_FRAG_SIZE - (PAXOS_OTHERS_MAX - 1) * PAXOS_OTHER_SIZE) >=
	      PAXOS_MESSAGE_MAX, "a body fits its pieces");

/* What goes around a piece. */
struct paxos_frame {
	union {
		struct {
			struct paxos_wire_hdr hdr;
			__le64 other_sessions[PAXOS_OTHERS_MAX];
		};
		struct paxos_wire_hdr_v1 hdr_v1;
	};
	struct paxos_wire_tag tag;
	u32 hdr_size;
	u32 tag_size;
};

/* A datagram that came, taken apart where it lies. */
struct paxos_datagram {
	struct paxos_hdr hdr;
	u8 format;			/* that it came in */
	const u8 *frag;			/* right behind the head and the others' sessions */
	u32 length;			/* of @frag, bytes */
	u32 trailer;			/* bytes after it: see struct paxos_wire_ack */
};

/* Why a datagram is not listened to. */
enum paxos_dropped {
	PAXOS_DROPPED_NONE,
	PAXOS_DROPPED_MALFORMED,	/* none of ours, or of another version */
	PAXOS_DROPPED_FOREIGN,		/* another cluster's */
	PAXOS_DROPPED_CORRUPT,		/* it is not what was sent */
	PAXOS_DROPPED_SEALED,		/* only its key tells; anybody may have written its head */
	PAXOS_DROPPED_NO_KEY,		/* and that key, or the lack of one, is not taken here */
};

void paxos_datagram_hdr(struct paxos_frame *frame, const struct paxos_hdr *hdr);
void paxos_datagram_frame(struct paxos_frame *frame, const struct paxos_hdr *hdr,
			  const u8 *frag, u32 length);
enum paxos_dropped paxos_datagram_open(struct paxos_datagram *datagram, const u8 *data,
				       size_t length, const u8 *cluster);

#endif /* _PAXOS_CORE_DATAGRAM_H */
