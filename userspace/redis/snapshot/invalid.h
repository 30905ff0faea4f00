/* SPDX-License-Identifier: GPL-2.0 */
#ifndef PAXOS_REDIS_INVALID_H
#define PAXOS_REDIS_INVALID_H

#include "../../lib/ipc.h"

/* The size of a list of node ids, each between two spaces. */
#define INVALID_NODES_BYTES (PAXOS_NODES_MAX * sizeof(" 65535 "))

/* Reads the marker that an earlier process has left. */
void invalid_open(void);
/* Marks the data as invalid, durably if possible.  @trusted lists the allowed sources. */
void invalid_mark(const char *why, uint64_t slot, const char *trusted);
/* NULL if the data is not marked. */
const char *invalid_reason(void);
/* The slot that a replacement must reach; 0 if the data is not marked. */
uint64_t invalid_slot(void);
/* A replacement may come from this node. */
bool invalid_trusts(uint16_t node);
/* Preserves the data, in steps.  True once that is finished, or unnecessary. */
bool invalid_preserve(void);
/* NULL, or why that cannot be done now. */
const char *invalid_obstacle(void);
/* The number of data sets that earlier repairs have kept. */
unsigned int invalid_copies(void);
/* The replacement is durable and loaded. */
void invalid_clear(void);

#endif
