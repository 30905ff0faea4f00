/* SPDX-License-Identifier: GPL-2.0 */
/*
 * The length of a turn.  Wherever proposals compete for slots, their sources take turns: the
 * callers of one node (../backlog.c), and the members at the leader (consensus/turns.c).
 */
#ifndef _PAXOS_CORE_TURN_H
#define _PAXOS_CORE_TURN_H

#include "port.h"

/* The window has 256 slots and 1 MiB, so this many bytes take as much of it as one slot. */
#define PAXOS_WEIGHT_BYTES	4096u
/* With this weight for each turn, one window has room for a turn of every member. */
#define PAXOS_TURN_WEIGHT	8u

/* The part of the window that a value of @length bytes takes, in slots. */
static inline u32 paxos_weight(u32 length)
{
	return 1 + length / PAXOS_WEIGHT_BYTES;
}

#endif /* _PAXOS_CORE_TURN_H */
