/* SPDX-License-Identifier: GPL-2.0 */
#ifndef PAXOS_REDIS_SAVING_H
#define PAXOS_REDIS_SAVING_H

#include "../../lib/snapshot/space.h"
#include "../server/api.h"

/* Snapshots are made before the log is full, and never in the middle of a slot. */
void saving_open(void);
/* The input of the library's rules, with the current size of the snapshot. */
const struct space *saving_space(void);
/* Why the last attempt to make room in the journal failed; empty if it did not. */
const char *saving_problem(void);
/* NULL, or why no save can free the journal. */
const char *saving_trim_problem(void);
/* The server's last background save failed or was cancelled. */
bool saving_failed(void);

/* For struct log_events. */
void saving_trim_ended(int error, const char *why);

#endif
