/* SPDX-License-Identifier: GPL-2.0 */
#ifndef PAXOS_REDIS_OFFER_H
#define PAXOS_REDIS_OFFER_H

#include "../../lib/snapshot/message.h"

/* Answers a peer's request, and ignores other messages. */
void offer_take(uint16_t node, const struct transfer_message *request);
/* Withdraws the snapshot, because the data or the log may have changed. */
void offer_withdraw(void);
/* A peer is reading the snapshot, or has just finished. */
bool offer_serving(void);
/* NULL, or why a peer that waits for a snapshot gets none. */
const char *offer_problem(void);
/* The slots after this one must stay in the log until they are in the tail. */
uint64_t offer_limit(void);

#endif
