// SPDX-License-Identifier: GPL-2.0
/*
 * Pieces: their size, and the search for the largest datagram that reaches a peer.  Pure.
 */
#include "fragment.h"

/*
 * The size of each piece but the last, for a body of @length bytes in datagrams of @datagram bytes
 * that name @nodes receivers.  The pieces are made equal, so the receiver allocates no more than
 * it needs.
 */
u16 paxos_pieces_size(u32 length, u8 format, u32 datagram, u32 nodes)
{
	u32 others = port_min(nodes - 1, PAXOS_OTHERS_MAX) | 1, pieces;

	if (length <= PAXOS_PIECE_MAX)
		return length;
	if (format != PAXOS_FORMAT_2)
		return PAXOS_PIECE_MAX_1;
	pieces = paxos_pieces_count(length,
				    datagram - PAXOS_AROUND_SIZE - others * PAXOS_OTHER_SIZE);
	return pieces == 1 ? length : (paxos_pieces_count(length, pieces) + 3) & ~3u;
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
