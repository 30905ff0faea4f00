/* SPDX-License-Identifier: GPL-2.0 */
/*
 * Pieces: bodies that do not fit one datagram.
 *
 * A sender keeps its last multi-piece bodies, so that a receiver that lacks
 * some pieces gets just these again (message MISSING).  A receiver gathers
 * pieces into assemblies, each in a buffer that the shell gives, and gets back
 * with the whole body in it.
 *
 * What gets everywhere is small.  So who sends large bodies to a node tries now and then how large
 * a datagram gets there, as RFC 8899 has it: by a probe that nobody may cut, and that is answered.
 *
 * Pure: time comes in as an argument.
 */
#ifndef _PAXOS_CORE_PIECES_H
#define _PAXOS_CORE_PIECES_H

#include "datagram.h"

#define PAXOS_PIECES_SENT	64u	/* bodies kept to be resent */
#define PAXOS_ASSEMBLIES	64u	/* bodies gathered at once */
#define PAXOS_PIECES_ASKS	8u	/* times that missing pieces are asked for */
#define PAXOS_PIECES_SOON_US	2000u	/* from the last piece to the first asking */
#define PAXOS_PIECES_WAIT_US	10000u	/* from any other; doubles with each asking */
#define PAXOS_PROBES		3u	/* of one size without an answer: it does not get there */
#define PAXOS_PROBE_WAIT_US	250000u	/* for an answer */
#define PAXOS_PROBE_AGAIN_US	1000000u	/* then all sizes are tried again */
#define PAXOS_WAY_US		3000000u	/* an answer counts, since a path may change */

/* Numbers of a MISSING that is about a datagram of so many bytes as its slot says. */
#define PAXOS_PROBE		0x100000000ull	/* this one, with its padding: say that it came */
#define PAXOS_PROBE_CAME	0x200000000ull

/* Bytes that paxos_pieces_init() wants. */
#define PAXOS_PIECES_STRIDE	((PAXOS_MESSAGE_MAX + 7) & ~7ul)
#define PAXOS_PIECES_MEMORY	(PAXOS_PIECES_SENT * PAXOS_PIECES_STRIDE)

/* A body that is sent, or was; @message 0: none. */
struct paxos_sent {
	u32 message;
	u32 to;				/* mask of member indices */
	u8 nodes;			/* how many they were: it is cut for so many */
	u32 large;			/* those of them that get datagrams of @size bytes; */
	u16 size;			/* the others get PAXOS_DATAGRAM_SIZE */
	u8 type;
	u32 length;
	const u8 *body;
};

/* How large the datagrams are that get to a node. */
struct paxos_way {
	u16 size;			/* bytes; 0: no larger ones than everywhere */
	u64 until_us;			/* and from then on, too */
	u16 tried;			/* bytes of a probe that was not answered; 0: none */
	u8 tries;			/* with that size */
	u64 next_us;			/* no probe before */
};

struct paxos_assembly {
	u64 session;			/* of the sender; 0: unused */
	u32 member;			/* index of the sender */
	u32 message;
	u32 key;			/* of all its pieces: none vouches for another's */
	u8 type;
	bool whole;			/* handed out: stays to swallow duplicates */
	u16 pieces;
	u16 size;			/* bytes in each but the last */
	u32 got;			/* mask */
	u32 last;			/* bytes of the last piece */
	u8 asked;
	u64 due_us;			/* when to ask, or to give up */
	u64 order;			/* the smallest is the oldest */
	u8 *body;			/* in @buf */
	struct paxos_buf *buf;		/* NULL: handed out */
};

struct paxos_pieces {
	struct paxos_sent sent[PAXOS_PIECES_SENT];
	u8 *memory;			/* PAXOS_PIECES_STRIDE bytes for each of them */
	struct paxos_assembly assembly[PAXOS_ASSEMBLIES];
	u32 next_sent;
	u32 recent;			/* assembly that a piece came for last */
	u64 order;
	u64 next_us;			/* nothing is due before */
};

/* What became of a piece. */
enum paxos_piece {
	PAXOS_PIECE_DONE,		/* it is in its place, or of no use */
	PAXOS_PIECE_FIRST,		/* its body has no room yet: begin one, and take it again */
	PAXOS_PIECE_LAST,		/* its body is whole */
};

/* A whole body, and what it lies in: the caller's. */
struct paxos_whole {
	const u8 *body;
	u32 length;
	struct paxos_buf *buf;
};

/* Pieces to be asked for: MISSING to @member, number = @message, slot = @wanted, a bit each. */
struct paxos_ask {
	u32 member;
	u32 message;
	u32 wanted;
};

/* How many pieces of @size bytes a body of @length bytes makes. */
static inline u16 paxos_pieces_count(u32 length, u32 size)
{
	return (length + size - 1) / size;
}

/* Bytes of piece number @piece of a body of @length bytes. */
static inline u32 paxos_piece_length(u32 length, u32 size, u16 piece)
{
	return port_min(length - piece * size, size);
}

/* Bytes of room that a body wants of which a piece with @head came. */
static inline u32 paxos_pieces_room(const struct paxos_head *head)
{
	return port_min(head->pieces * (u32)head->size, PAXOS_MESSAGE_MAX);
}

void paxos_pieces_init(struct paxos_pieces *pieces, u8 *memory);
void paxos_pieces_exit(struct paxos_pieces *pieces);

void paxos_pieces_keep(struct paxos_pieces *pieces, const struct paxos_sent *body);
struct paxos_sent *paxos_pieces_find(struct paxos_pieces *pieces, u32 message, u32 member);

void paxos_pieces_begin(struct paxos_pieces *pieces, u32 member, const struct paxos_head *head,
			struct paxos_buf *buf, u8 *body);
enum paxos_piece paxos_pieces_take(struct paxos_pieces *pieces, u32 member,
				   const struct paxos_head *head, const u8 *data, u32 length,
				   u64 now_us, struct paxos_whole *whole);
bool paxos_pieces_ask(struct paxos_pieces *pieces, u64 now_us, struct paxos_ask *ask);

u16 paxos_way_size(const struct paxos_way *way, u64 now_us);
u16 paxos_way_probe(struct paxos_way *way, u64 now_us);
void paxos_way_passed(struct paxos_way *way, u64 size, u64 now_us);
void paxos_way_closed(struct paxos_way *way, u64 now_us);
void paxos_way_forget(struct paxos_way *way, u64 now_us);

#endif /* _PAXOS_CORE_PIECES_H */
