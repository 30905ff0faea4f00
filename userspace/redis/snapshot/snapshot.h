/* SPDX-License-Identifier: GPL-2.0 */
#ifndef PAXOS_REDIS_SNAPSHOT_H
#define PAXOS_REDIS_SNAPSHOT_H

#include <limits.h>

#include "../server/api.h"

#define SNAPSHOT_TYPE "paxos-log"
#define SNAPSHOT_FORMAT 1

/* Redis's own file, with the log and the slot that it was executed to. */
int snapshot_open(struct redis_ctx *ctx);
/* The slot of the durable snapshot with its tail; 0 if there is none, or it is unusable. */
uint64_t snapshot_slot(void);
/*
 * The file lacks the log's current identity.  Until it is saved again, the entries that verify it
 * must stay in the log.
 */
bool snapshot_outdated(void);
/* The file depends on a tail, which a new save would make unnecessary. */
bool snapshot_has_tail(void);
/* The file was durable, and no longer exists. */
bool snapshot_missing(void);
/* Preserves @file, if it exists, under a second name.  False on failure. */
bool snapshot_keep(const char *file);
/* Saves data that is newer than the file under another name.  False on failure. */
bool snapshot_rescue(void);
/* Redis's file in its folder, which is where the server works. */
const char *snapshot_file(void);
/* That name followed by @suffix. */
const char *snapshot_path(char path[PATH_MAX], const char *suffix);
/* Of that file, or 0.  Each save changes it. */
uint64_t snapshot_inode(void);
bool snapshot_sync_directory(void);
/* Makes the file and its name durable.  False on failure. */
bool snapshot_sync(void);
/* Loads that file in place of all data.  Ends the server if it cannot. */
void snapshot_load(void);
/* False if the server has neither DEBUG nor the internal functions that replace it. */
bool snapshot_can_load(void);

#endif
