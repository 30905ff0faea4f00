/* SPDX-License-Identifier: GPL-2.0 */
/* Limits the data that an outage can take from clients whose replies are never delivered. */
#ifndef PAXOS_REDIS_CONSUMERS_H
#define PAXOS_REDIS_CONSUMERS_H

#include "../server/bytes.h"
#include "client.h"

/* Like write_add().  If @operation @consumes, it may be held back or refused instead. */
void consumers_submit(struct client *client, struct bytes *operation, bool consumes);
/* The client's operation has been applied, or has failed. */
void consumers_done(struct client *client);
/* Refuses the operations that are held back, except those of blocking commands. */
void consumers_refuse_held(const char *why);
/* A connection has ended while its request was waiting for the log.  For any thread. */
void consumers_note_hangup(void);
/* Proposes or refuses the held operations: at the end of each event-loop iteration. */
void consumers_flush(void);

#endif
