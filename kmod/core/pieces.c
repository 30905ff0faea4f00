// SPDX-License-Identifier: GPL-2.0
/*
 * Pieces: kept by the sender, gathered by the receiver.  What comes in is a
 * peer's: every index and length is checked before a byte is copied.  Pure.
 */
#include "pieces.h"

#define NEVER_US		(~0ull)

/* @memory: PAXOS_PIECES_MEMORY bytes that stay as long as @pieces does. */
void paxos_pieces_init(struct paxos_pieces *pieces, u8 *memory)
{
	memset(pieces, 0, sizeof(*pieces));
	pieces->memory = memory;
	pieces->next_us = NEVER_US;
}

/* Nothing is gathered any more. */
void paxos_pieces_exit(struct paxos_pieces *pieces)
{
	u32 i;

	for (i = 0; i < PAXOS_ASSEMBLIES; i++)
		paxos_buf_put(pieces->assembly[i].buf);
}

/*
 * Keep a copy of a body that is being sent, in place of the one kept longest, which it may be
 * itself; nothing if it is too long.
 */
void paxos_pieces_keep(struct paxos_pieces *pieces, const struct paxos_sent *body)
{
	u8 *memory = pieces->memory + pieces->next_sent * PAXOS_PIECES_STRIDE;
	struct paxos_sent *sent = &pieces->sent[pieces->next_sent];

	if (body->length > PAXOS_MESSAGE_MAX)
		return;
	pieces->next_sent = (pieces->next_sent + 1) % PAXOS_PIECES_SENT;
	*sent = *body;
	sent->body = memory;
	if (body->body != memory)
		memcpy(memory, body->body, body->length);
}

/* The body @message that was sent to @member among others; NULL: kept no more. */
struct paxos_sent *paxos_pieces_find(struct paxos_pieces *pieces, u32 message, u32 member)
{
	struct paxos_sent *sent;
	u32 i;

	if (!message)
		return NULL;
	for (i = 0; i < PAXOS_PIECES_SENT; i++) {
		sent = &pieces->sent[i];
		if (sent->message == message)
			return sent->to & (1u << member) ? sent : NULL;
	}
	return NULL;
}

/* One that was handed out goes first, then the oldest. */
static struct paxos_assembly *assembly_victim(struct paxos_pieces *pieces)
{
	struct paxos_assembly *best = &pieces->assembly[0], *a;
	u32 i;

	for (i = 0; i < PAXOS_ASSEMBLIES; i++) {
		a = &pieces->assembly[i];
		if (!a->session)
			return a;
		if (a->whole != best->whole ? a->whole : a->order < best->order)
			best = a;
	}
	return best;
}

static bool is_for(const struct paxos_assembly *a, u32 member, const struct paxos_head *head)
{
	return a->session == head->from_session && a->member == member &&
	       a->message == head->message && a->key == head->key;
}

/* Pieces of one body come one after the other. */
static struct paxos_assembly *assembly_find(struct paxos_pieces *pieces, u32 member,
					    const struct paxos_head *head)
{
	u32 i;

	if (is_for(&pieces->assembly[pieces->recent], member, head))
		return &pieces->assembly[pieces->recent];
	for (i = 0; i < PAXOS_ASSEMBLIES; i++)
		if (is_for(&pieces->assembly[i], member, head))
			return &pieces->assembly[i];
	return NULL;
}

/*
 * Gather the body of which a piece with @head came from @member, which paxos_pieces_take() found
 * to be the first, in @body: paxos_pieces_room() bytes that @buf keeps, which is ours from now on.
 */
void paxos_pieces_begin(struct paxos_pieces *pieces, u32 member, const struct paxos_head *head,
			struct paxos_buf *buf, u8 *body)
{
	struct paxos_assembly *a = assembly_victim(pieces);

	paxos_buf_put(a->buf);
	*a = (struct paxos_assembly) {
		.session = head->from_session,
		.member = member,
		.message = head->message,
		.key = head->key,
		.type = head->type,
		.pieces = head->pieces,
		.size = head->size,
		.order = ++pieces->order,
		.body = body,
		.buf = buf,
	};
	pieces->recent = a - pieces->assembly;
}

static bool piece_sensible(const struct paxos_head *head, u32 length)
{
	bool last = head->piece == head->pieces - 1;
	u32 size = head->size;

	/* A body of the greatest length makes no more pieces of that size. */
	return head->from_session && head->message && size && head->pieces >= 2 &&
	       head->pieces <= PAXOS_PIECES_MAX && head->piece < head->pieces &&
	       (head->pieces - 1) * size < PAXOS_MESSAGE_MAX &&
	       (last ? length && length <= size : length == size) &&
	       head->piece * size + length <= PAXOS_MESSAGE_MAX;
}

static u32 all_pieces(u16 pieces)
{
	return pieces >= 32 ? ~0u : (1u << pieces) - 1;
}

/* All of it is there: it is the caller's, and what is left of @a swallows duplicates. */
static void hand_out(struct paxos_assembly *a, struct paxos_whole *whole)
{
	*whole = (struct paxos_whole) {
		.body = a->body,
		.length = (a->pieces - 1) * (u32)a->size + a->last,
		.buf = a->buf,
	};
	a->whole = true;
	a->buf = NULL;
}

/*
 * A piece came from @member, with @length bytes of body at @data.  If it completes its body,
 * *@whole is that.  Each body is handed out once, as long as its assembly is not replaced.
 */
enum paxos_piece paxos_pieces_take(struct paxos_pieces *pieces, u32 member,
				   const struct paxos_head *head, const u8 *data, u32 length,
				   u64 now_us, struct paxos_whole *whole)
{
	bool last = head->piece == head->pieces - 1;
	struct paxos_assembly *a;
	u32 bit;

	if (!piece_sensible(head, length))
		return PAXOS_PIECE_DONE;
	a = assembly_find(pieces, member, head);
	if (!a)
		return PAXOS_PIECE_FIRST;
	pieces->recent = a - pieces->assembly;
	bit = 1u << head->piece;
	if (a->type != head->type || a->pieces != head->pieces || a->size != head->size ||
	    a->whole || a->got & bit)
		return PAXOS_PIECE_DONE;
	memcpy(a->body + head->piece * (u32)head->size, data, length);
	a->got |= bit;
	if (last)
		a->last = length;
	if (a->got == all_pieces(a->pieces)) {
		hand_out(a, whole);
		return PAXOS_PIECE_LAST;
	}
	if (!a->asked && last)
		a->due_us = now_us + PAXOS_PIECES_SOON_US;
	else
		a->due_us = now_us + ((u64)PAXOS_PIECES_WAIT_US << a->asked);
	pieces->next_us = port_min(pieces->next_us, a->due_us);
	return PAXOS_PIECE_DONE;
}

/*
 * Call until false: what has to be asked for now.  Assemblies that were asked
 * for often enough are given up.
 */
bool paxos_pieces_ask(struct paxos_pieces *pieces, u64 now_us, struct paxos_ask *ask)
{
	struct paxos_assembly *a;
	u64 next_us = NEVER_US;
	u32 i;

	if (now_us < pieces->next_us)
		return false;
	for (i = 0; i < PAXOS_ASSEMBLIES; i++) {
		a = &pieces->assembly[i];
		if (!a->session || a->whole)
			continue;
		if (now_us < a->due_us) {
			next_us = port_min(next_us, a->due_us);
			continue;
		}
		if (a->asked == PAXOS_PIECES_ASKS) {
			paxos_buf_put(a->buf);
			*a = (struct paxos_assembly) {};
			continue;
		}
		a->asked++;
		a->due_us = now_us + ((u64)PAXOS_PIECES_WAIT_US << a->asked);
		*ask = (struct paxos_ask) {
			.member = a->member,
			.message = a->message,
			.wanted = all_pieces(a->pieces) & ~a->got,
		};
		return true;
	}
	pieces->next_us = next_us;
	return false;
}

/* What is tried, the largest first: jumbo frames, and Ethernet's. */
static const u16 sizes[] = { PAXOS_DATAGRAM_MAX, 1452 };

/* How large a datagram may be that gets there, as far as is known; 0: no larger than everywhere. */
u16 paxos_way_size(const struct paxos_way *way, u64 now_us)
{
	return now_us < way->until_us ? way->size : 0;
}

/* How large a probe has to be sent now, bytes; 0: none. */
u16 paxos_way_probe(struct paxos_way *way, u64 now_us)
{
	if (now_us < way->next_us)
		return 0;
	if (way->tries == PAXOS_PROBES) {
		paxos_way_closed(way, now_us);
		return paxos_way_probe(way, now_us);
	}
	if (!way->tried)
		way->tried = sizes[0];
	way->tries++;
	way->next_us = now_us + PAXOS_PROBE_WAIT_US;
	return way->tried;
}

/* A probe of @size bytes was answered. */
void paxos_way_passed(struct paxos_way *way, u64 size, u64 now_us)
{
	if (!size || size != way->tried)
		return;
	*way = (struct paxos_way) {
		.size = size,
		.until_us = now_us + PAXOS_WAY_US,
		.next_us = now_us + PAXOS_PROBE_AGAIN_US,
	};
}

/* The size that is tried does not get there: the next smaller one is due, if there is one. */
void paxos_way_closed(struct paxos_way *way, u64 now_us)
{
	u16 tried = way->tried;
	u32 i;

	if (way->size >= tried)
		way->size = 0;
	way->tried = 0;
	way->tries = 0;
	for (i = 0; i < ARRAY_SIZE(sizes) && !way->tried; i++)
		if (sizes[i] < tried)
			way->tried = sizes[i];
	way->next_us = way->tried ? now_us : now_us + PAXOS_PROBE_AGAIN_US;
}

/* What got there does not any more. */
void paxos_way_forget(struct paxos_way *way, u64 now_us)
{
	*way = (struct paxos_way) { .next_us = now_us + PAXOS_PROBE_AGAIN_US };
}
