/* SPDX-License-Identifier: GPL-2.0 */
/* Limits the time for which the snapshots that a peer requests can block this server. */
#ifndef PAXOS_REDIS_DEMAND_H
#define PAXOS_REDIS_DEMAND_H

#include "../../lib/snapshot/sender.h"

/* False if @request would begin a transfer, and @node has to wait. */
bool demand_admits(uint16_t node, const struct transfer_message *request);
/* The server has worked for the last admitted peer since @began_us. */
void demand_charge(uint64_t began_us);
/* The prepared snapshot is gone, so each peer must be admitted again. */
void demand_reset(void);
/* False if a peer's SYNC has to wait. */
bool demand_admits_sync(void);

#endif
