/* SPDX-License-Identifier: GPL-2.0 */
#ifndef PAXOS_REDIS_REQUEST_H
#define PAXOS_REDIS_REQUEST_H

#include "../server/api.h"
#include "../server/bytes.h"

/* The commands "paxos" and "paxos.read", which the filter puts before what clients send. */
void request_open(void);
/* May this client run it now, in a batch?  @growth is for memory_admits(). */
bool request_may_join(struct redis_ctx *ctx, struct redis_string **argv, int argc,
		      uint64_t *growth);
/* On its way into the log; the client has its answer later. */
int request_write(struct redis_ctx *ctx, struct redis_string **argv, int argc);
/* The same, of an operation that is made; it is freed. */
void request_send(struct redis_ctx *ctx, struct bytes *operation);

#endif
