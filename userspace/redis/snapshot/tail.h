/* SPDX-License-Identifier: GPL-2.0 */
#ifndef PAXOS_REDIS_TAIL_H
#define PAXOS_REDIS_TAIL_H

#include "../../lib/snapshot/snap.h"
#include "../log/log.h"

/* Makes the tail of @snap, which is the file @path, the durable tail.  False on failure. */
bool tail_install(const struct snap *snap, const char *path);
/*
 * After the data was verified: opens the tail if it is needed, and removes it otherwise.  A tail
 * with entries that are not in the log's history is renamed instead.
 */
void tail_verify(const struct log_status *status);
/* Before the server exits without using the tail: warns if that has entries after the data. */
void tail_warn(void);
/* The last slot that data at @slot reaches with the tail. */
uint64_t tail_reach(uint64_t slot);
/* Applies some of the entries after the data, until one of them clears *@proceed. */
void tail_replay(const bool *proceed);
/* Removes the tail if a durable snapshot at @slot makes it unnecessary. */
void tail_release(uint64_t slot);

#endif
