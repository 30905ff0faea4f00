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
u16 paxos_frag_size(u32 length, u8 format, u32 datagram, u32 nodes)
{
	u32 others = port_min(nodes - 1, PAXOS_OTHERS_MAX) | 1, frags;

	if (length <= PAXOS_FRAG_SIZE)
		return length;
	if (format != PAXOS_WIRE_V2)
		return PAXOS_FRAG_SIZE_V1;
	frags = paxos_frags_count(length,
				  datagram - PAXOS_DATAGRAM_OVERHEAD - others * PAXOS_OTHER_SIZE);
	return frags == 1 ? length : (paxos_frags_count(length, frags) + 3) & ~3u;
}

/* What is tried, the largest first: jumbo frames, and Ethernet's. */
static const u16 sizes[] = { PAXOS_DATAGRAM_MAX, 1452 };

/* How large a datagram may be that gets there, as far as is known; 0: no larger than everywhere. */
u16 paxos_pmtu_size(const struct paxos_pmtu *pmtu, u64 now_us)
{
	return now_us < pmtu->until_us ? pmtu->size : 0;
}

/* How large a probe has to be sent now, bytes; 0: none. */
u16 paxos_pmtu_probe(struct paxos_pmtu *pmtu, u64 now_us)
{
	if (now_us < pmtu->next_us)
		return 0;
	if (pmtu->tries == PAXOS_PROBES) {
		paxos_pmtu_reject(pmtu, now_us);
		return paxos_pmtu_probe(pmtu, now_us);
	}
	if (!pmtu->tried)
		pmtu->tried = sizes[0];
	pmtu->tries++;
	pmtu->next_us = now_us + PAXOS_PROBE_WAIT_US;
	return pmtu->tried;
}

/* A probe of @size bytes was answered. */
void paxos_pmtu_confirm(struct paxos_pmtu *pmtu, u64 size, u64 now_us)
{
	if (!size || size != pmtu->tried)
		return;
	*pmtu = (struct paxos_pmtu) {
		.size = size,
		.until_us = now_us + PAXOS_PMTU_VALID_US,
		.next_us = now_us + PAXOS_PROBE_INTERVAL_US,
	};
}

/* The size that is tried does not get there: the next smaller one is due, if there is one. */
void paxos_pmtu_reject(struct paxos_pmtu *pmtu, u64 now_us)
{
	u16 tried = pmtu->tried;
	u32 i;

	if (pmtu->size >= tried)
		pmtu->size = 0;
	pmtu->tried = 0;
	pmtu->tries = 0;
	for (i = 0; i < ARRAY_SIZE(sizes) && !pmtu->tried; i++)
		if (sizes[i] < tried)
			pmtu->tried = sizes[i];
	pmtu->next_us = pmtu->tried ? now_us : now_us + PAXOS_PROBE_INTERVAL_US;
}

/* What got there does not any more. */
void paxos_pmtu_reset(struct paxos_pmtu *pmtu, u64 now_us)
{
	*pmtu = (struct paxos_pmtu) { .next_us = now_us + PAXOS_PROBE_INTERVAL_US };
}
