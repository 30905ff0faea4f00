/* SPDX-License-Identifier: LGPL-2.1-only */
/*
 * A salvage replaces each slot that it cannot recover with a no-op that has this origin and ballot.
 * No other no-op has both, because a no-op's ballot is at least the first one of its origin.
 */
#ifndef _PAXOS_LOST_H
#define _PAXOS_LOST_H

#ifndef __KERNEL__
#include <stdbool.h>
#endif

#include "../uapi/linux/paxos.h"

#define PAXOS_LOST_ORIGIN	PAXOS_NODE_ID_MAX
#define PAXOS_LOST_BALLOT	0x10001	/* round 1 of node 1 */

static inline bool paxos_slot_is_lost(__u8 type, __u16 origin, __u64 ballot)
{
	return type == PAXOS_ENTRY_NOOP && origin == PAXOS_LOST_ORIGIN &&
	       ballot == PAXOS_LOST_BALLOT;
}

#endif /* _PAXOS_LOST_H */
