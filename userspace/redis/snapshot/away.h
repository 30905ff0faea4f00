/* SPDX-License-Identifier: GPL-2.0 */
#ifndef PAXOS_REDIS_AWAY_H
#define PAXOS_REDIS_AWAY_H

#include "../server/api.h"

void away_open(void);
/* The log does not have what follows here any more: a peer's snapshot is fetched and loaded. */
void away_too_long(void);
/* The next entry is for another series: applies no more, until a snapshot leads past it. */
void away_hold(void);
/* Ends that without a snapshot, if the tail and the log still have the entries. */
void away_continue(void);
/*
 * This host's data is wrong.  From now on it is neither served, nor changed by later entries, nor
 * sent to peers, even after a restart.  It is kept for diagnosis, and replaced by a snapshot at
 * @slot or later from a node in the list @trusted.  May be called while an entry is applied.
 */
void away_replace(const char *why, uint64_t slot, const char *trusted);
/* One of these is under way. */
bool away(void);
/* It has lasted so long that reads should fail instead of waiting. */
bool away_overdue(void);
/* NULL, or what this host is waiting for. */
const char *away_reason(void);
/* Adds the fields about transfers to INFO paxos. */
void away_info(struct redis_info *info);

#endif
