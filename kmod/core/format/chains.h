/* SPDX-License-Identifier: GPL-2.0 */
/*
 * Hash chains, which find the elements of an array by a 64-bit key.  The owner of the array keeps
 * two arrays of links: the heads of the chains, and a successor for each element.  A link is an
 * element's index plus 1, and 0 ends a chain, so zeroed arrays are empty.
 *
 * Links are not pointers, so the owner can be copied.  Each chain is in ascending order, so the
 * links depend only on the elements, and not on the order in which they were added and removed.
 */
#ifndef _PAXOS_CORE_CHAINS_H
#define _PAXOS_CORE_CHAINS_H

#include "../port.h"

#define PAXOS_GOLDEN_RATIO	0x9e3779b97f4a7c15ull

/* The head of the chain for @key in the array @heads.  Consecutive keys are spread evenly. */
#define paxos_chain(heads, key)	(&(heads)[paxos_chain_number(key, sizeof(heads) / sizeof(u16))])

static inline u32 paxos_chain_number(u64 key, u32 chains)
{
	return (key * PAXOS_GOLDEN_RATIO >> 32) * chains >> 32;
}

/* The link that leads to element @i, or the one that would if @i were in the chain at @head. */
static inline u16 *paxos_chain_seek(u16 *head, u16 *next, u32 i)
{
	while (*head && *head <= i)
		head = &next[*head - 1];
	return head;
}

/* Add element @i, which is in no chain. */
static inline void paxos_chain_add(u16 *head, u16 *next, u32 i)
{
	u16 *link = paxos_chain_seek(head, next, i);

	next[i] = *link;
	*link = i + 1;
}

/* Remove element @i if it is in the chain at @head. */
static inline void paxos_chain_remove(u16 *head, u16 *next, u32 i)
{
	u16 *link = paxos_chain_seek(head, next, i);

	if (*link != i + 1)
		return;
	*link = next[i];
	next[i] = 0;
}

#endif /* _PAXOS_CORE_CHAINS_H */
