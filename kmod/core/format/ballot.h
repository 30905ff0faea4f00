/* SPDX-License-Identifier: GPL-2.0 */
/*
 * Ballots (proposal numbers).  A ballot packs a round into the high 48 bits of a u64 and a node id
 * into the low 16.  Ballots therefore compare as integers, and no two nodes use the same one (Paxos
 * Made Simple, section 2.2). 0 means no ballot.
 */
#ifndef _PAXOS_CORE_BALLOT_H
#define _PAXOS_CORE_BALLOT_H

#include "../port.h"

#define PAXOS_ROUND_BITS	48
#define PAXOS_ROUND_MAX		((1ull << PAXOS_ROUND_BITS) - 1)

/*
 * A round above this limit is refused when a peer sends it.  Counting never reaches the limit, and
 * the margin above it keeps rounds from wrapping.
 */
#define PAXOS_ROUND_LIMIT	(PAXOS_ROUND_MAX - (1ull << 32))

static inline u64 paxos_ballot(u64 round, u16 node)
{
	return (round << 16) | node;
}

static inline u64 paxos_ballot_round(u64 ballot)
{
	return ballot >> 16;
}

static inline u16 paxos_ballot_node(u64 ballot)
{
	return ballot & 0xffff;
}

/* True if a peer may send @ballot: its node and round are nonzero, and the round is in range. */
static inline bool paxos_ballot_valid(u64 ballot)
{
	return paxos_ballot_node(ballot) && paxos_ballot_round(ballot) &&
	       paxos_ballot_round(ballot) <= PAXOS_ROUND_LIMIT;
}

#endif /* _PAXOS_CORE_BALLOT_H */
