/* SPDX-License-Identifier: LGPL-2.1-only */
/* When to make room in the journal, and how much. */
#ifndef PAXOS_LIB_SPACE_H
#define PAXOS_LIB_SPACE_H

#include "../ipc.h"

/*
 * The slot through which the log should be trimmed now, or 0 if there is enough room.  If no
 * durable snapshot reaches that slot, save one first.  @applied is the program's last slot, and
 * @saved is that of its durable snapshot.
 */
uint64_t space_goal(const struct ipc_status *status, uint64_t applied, uint64_t saved);
/* The slot that should be saved so that a peer can trim, or 0. */
uint64_t space_wanted(const struct ipc_status *status, uint64_t applied, uint64_t saved);
/* The pause after a failed save that took @duration_us, and followed @failures other ones. */
uint64_t space_pause_us(unsigned int failures, uint64_t duration_us);

#endif
