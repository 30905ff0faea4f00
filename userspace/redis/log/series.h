/* SPDX-License-Identifier: GPL-2.0 */
/* Only servers of one release series, such as Redis 7.0, execute the group's entries. */
#ifndef PAXOS_REDIS_SERIES_H
#define PAXOS_REDIS_SERIES_H

#include "../clients/client.h"
#include "../server/bytes.h"

/* The replicated state. */
extern struct series {
	uint32_t group;		/* as version_series() returns it; 0 before rules 4 */
	uint64_t since;		/* the slot that selected it */
	uint64_t written;	/* the last slot with an operation other than a switch */
} series;

void series_open(void);
/* False if this server must not apply the entry.  It then stops following the log. */
bool series_admits(uint64_t slot, const void *value, size_t size);
/* Precedes each operation but a switch.  False if every host must skip it. */
bool series_begin(uint32_t operation);
/* Proposes OPERATION_SWITCH.  @client may be NULL. */
void series_propose(struct client *client, uint32_t to);
void series_run_switch(struct client *client, uint32_t operation, struct reader *reader);

/* Executes the entries of any series, up to a forced switch.  The log ends at @through. */
void series_force(uint64_t through);
bool series_forcing(void);

/* True while the next entry is not for this server. */
bool series_stopped(void);
/* That entry is a forced switch, so this host may have the only data with the original results. */
bool series_overruled(void);
/* While it is stopped, the slot of the earliest snapshot that is worth fetching; or 0. */
uint64_t series_floor(void);
/* NULL, or why this host stands by instead of serving. */
const char *series_reason(void);

#endif
