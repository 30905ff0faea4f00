/* SPDX-License-Identifier: GPL-2.0 */
#ifndef PAXOS_REDIS_DEBUG_H
#define PAXOS_REDIS_DEBUG_H

void debug_open(void);

#endif
