/* SPDX-License-Identifier: GPL-2.0 */
#ifndef PAXOS_REDIS_WRITE_H
#define PAXOS_REDIS_WRITE_H

#include "../clients/client.h"
#include "../server/bytes.h"

/* Its requests are of type struct client, or NULL. */
extern struct outbox write_outbox;

/* After log_open().  NULL, or what failed. */
const char *write_open(void);
/* Takes @operation.  @client waits for its result, and may be NULL. */
void write_add(struct client *client, struct bytes *operation);
/* The same, and proposes it at once, even while other writes are refused. */
void write_now(struct client *client, struct bytes *operation);
/* Proposes the queued operations: at the end of each event-loop iteration. */
void write_flush(void);
/* Whether a write waits for the first replay to end. */
bool write_awaits_replay(void);
/* Fails the operations that have not been proposed. */
void write_refuse_unsent(const char *why);
/* Slots will be skipped, so the outcome of every proposed operation is unknown. */
void write_abandon(void);

/* For struct log_events. */
void write_failed(uint64_t number, int error, const char *why);

#endif
