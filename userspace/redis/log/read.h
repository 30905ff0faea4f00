/* SPDX-License-Identifier: GPL-2.0 */
#ifndef PAXOS_REDIS_READ_H
#define PAXOS_REDIS_READ_H

#include <stdint.h>

#include "../clients/client.h"

/* The module argument "reads local".  A connection can override it: see session.h. */
extern bool read_local;

/*
 * Linearizable reads: what any host has answered before, they see.  All that come in one turn of
 * the event loop, and while a barrier is asked for, share the next.
 */
int read_add(struct redis_ctx *ctx, struct redis_string **argv, int argc);
/* The same for the read-only transaction of @client. */
void read_add_transaction(struct client *client);
/* Asks for a barrier if reads wait for one: at the end of each turn. */
void read_flush(void);
/* The log may have changed: reads that have passed their barrier need a new one. */
void read_again(void);
/* Runs those whose slot was executed. */
void read_all(void);
/* Whether a read waits for a slot to be applied. */
bool read_awaits_slot(void);
/* Fails those reads. */
void read_refuse_granted(const char *why);
/* Fails all reads. */
void read_refuse_waiting(const char *why);
/* Fails the reads that wait for the expiry of a key. */
void read_expiry_failed(void);

/* For struct log_events. */
void read_granted(uint64_t slot);
void read_denied(const char *why);
void read_interrupted(void);

#endif
