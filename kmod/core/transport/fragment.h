/* SPDX-License-Identifier: GPL-2.0 */
/*
 * Pieces: how a body that does not fit one datagram is fragmented.  inbox.c reassembles it.
 *
 * What gets everywhere is small.  So who sends large bodies to a node tries now and then how large
 * a datagram gets there, as RFC 8899 has it: by a probe that nobody may cut, and that is answered.
 *
 * Pure: time comes in as an argument.
 */
#ifndef _PAXOS_CORE_FRAGMENT_H
#define _PAXOS_CORE_FRAGMENT_H

#include "../format/datagram.h"

#define PAXOS_NEVER		(~0ull)	/* as a time */

#define PAXOS_PROBES		3u	/* of one size without an answer: it does not get there */
#define PAXOS_PROBE_WAIT_US	250000u	/* for an answer */
#define PAXOS_PROBE_INTERVAL_US	1000000u	/* then all sizes are tried again */
#define PAXOS_PMTU_VALID_US		3000000u	/* an answer counts, since a path may change */

/* Numbers of a MISSING that is about a datagram of so many bytes as its slot says. */
#define PAXOS_PROBE		0x100000000ull	/* this one, with its padding: say that it came */
#define PAXOS_PROBE_ACK	0x200000000ull

/* How large the datagrams are that get to a node. */
struct paxos_pmtu {
	u16 size;			/* bytes; 0: no larger ones than everywhere */
	u64 until_us;			/* and from then on, too */
	u16 tried;			/* bytes of a probe that was not answered; 0: none */
	u8 tries;			/* with that size */
	u64 next_us;			/* no probe before */
};

/* Compare 32-bit numbers that wrap around. */
static inline bool paxos_serial_before(u32 a, u32 b)
{
	return (int)(a - b) < 0;
}

/* The mask of the first @count pieces; all 32 bits if there are more. */
static inline u32 paxos_frags_mask(u32 count)
{
	return count >= 32 ? ~0u : (1u << count) - 1;
}

/* How many pieces of @size bytes a body of @length bytes makes. */
static inline u16 paxos_frags_count(u32 length, u32 size)
{
	return (length + size - 1) / size;
}

/* Bytes of piece number @frag of a body of @length bytes. */
static inline u32 paxos_frag_length(u32 length, u32 size, u16 frag)
{
	return port_min(length - frag * size, size);
}

u16 paxos_frag_size(u32 length, u8 format, u32 datagram, u32 nodes);

u16 paxos_pmtu_size(const struct paxos_pmtu *pmtu, u64 now_us);
u16 paxos_pmtu_probe(struct paxos_pmtu *pmtu, u64 now_us);
void paxos_pmtu_confirm(struct paxos_pmtu *pmtu, u64 size, u64 now_us);
void paxos_pmtu_reject(struct paxos_pmtu *pmtu, u64 now_us);
void paxos_pmtu_reset(struct paxos_pmtu *pmtu, u64 now_us);

#endif /* _PAXOS_CORE_FRAGMENT_H */
