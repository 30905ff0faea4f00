/* SPDX-License-Identifier: GPL-2.0 */
#ifndef PAXOS_REDIS_STATS_H
#define PAXOS_REDIS_STATS_H

#include <stdint.h>

/* Events that Redis does not count, because log entries cause them.  CONFIG RESETSTAT clears it. */
extern struct stats {
	uint64_t expired_keys;
	uint64_t expired_fields;
} stats;

void stats_open(void);

#endif
