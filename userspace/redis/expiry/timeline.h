/* SPDX-License-Identifier: GPL-2.0 */
/*
 * When this host applied which slots, so that a TTL does not start again when the log is replayed.
 * Times are on the steady clock, and are never earlier than the truth.
 */
#ifndef PAXOS_REDIS_TIMELINE_H
#define PAXOS_REDIS_TIMELINE_H

#include <stdint.h>

void timeline_open(void);
/* Records the current slot.  Call this about once a second while there are expiry times. */
void timeline_note(void);
/* When the current slot was first applied on this host. */
int64_t timeline_applied(void);
/* When the snapshot that is being loaded was saved, or the present if another host saved it. */
int64_t timeline_saved(void);
/* The time recorded in the snapshot that is being written.  Valid after settings_save(). */
int64_t timeline_saving(void);

#endif
