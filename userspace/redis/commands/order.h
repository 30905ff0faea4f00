/* SPDX-License-Identifier: GPL-2.0 */
/* Keeps locales, hash order and encodings out of the results of SORT and of sorted sets. */
#ifndef PAXOS_REDIS_ORDER_H
#define PAXOS_REDIS_ORDER_H

#include "../server/api.h"

void order_open(void);
/* Around each operation: SORT ALPHA and Lua's "<" compare bytes, whatever the host's locale. */
void order_begin(void);
void order_end(void);
/* True for SORT without STORE, whose reply can be far larger than the data. */
bool order_only_reads(struct redis_string **argv, int argc);

#endif
