/* SPDX-License-Identifier: GPL-2.0 */
/* The versions of the other servers, and the decision to switch the group to another series. */
#ifndef PAXOS_REDIS_SWITCH_H
#define PAXOS_REDIS_SWITCH_H

#include "../../lib/ipc.h"

void switch_open(void);
/* Tells the peers this server's version and position. */
void switch_announce(void);
/*
 * A slot after @slot of which a running peer can supply a snapshot: that of a switch to this
 * server's series, or else one that frees the journal.  0 if there is none.
 */
uint64_t switch_slot_after(uint64_t slot);
/* Modules that announce nothing reveal their server's version number in divergence checks. */
void switch_note_version(uint16_t node, uint32_t version);
/* A peer last known to have another series under @rules, and is @running if asked; or 0. */
unsigned int switch_node_of_other_series(unsigned int rules, bool running);
/* A member whose server was last known to have another version, even in its last digit; or 0. */
unsigned int switch_node_of_other_version(void);
/* True if the peer @node is known to have no server that could supply a snapshot now. */
bool switch_lacks_data(const struct ipc_status *status, uint16_t node);

#endif
