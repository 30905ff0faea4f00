/* SPDX-License-Identifier: GPL-2.0 */
#ifndef PAXOS_REDIS_TRACKING_H
#define PAXOS_REDIS_TRACKING_H

#include "../server/args.h"

/*
 * Clients that cache what they read (CLIENT TRACKING).  Redis remembers the keys of a read that it
 * runs for them, and tells them of changes from then on.  So they read here, at once, and not after
 * a barrier; and Redis asks the module, which runs the read, for the keys.
 */
void tracking_open(void);
/* The flags of struct redis_client_info. */
uint64_t tracking_flags(uint64_t id);
bool tracking_client(struct redis_ctx *ctx);
/* @argv is what the wrapper has behind its name. */
void tracking_read(struct redis_ctx *ctx, struct redis_string **argv, int argc);
/* Another command comes: what Redis asks before it has run is not about this one. */
void tracking_forget(void);
int tracking_tell_keys(struct redis_ctx *ctx, struct redis_string **argv);

/* Adds the keys of a command that is queued in a transaction. */
void tracking_collect(struct args *keys, struct redis_string **argv, int argc);
/* True if tracking_answered() must follow the reply to this client's script or EXEC. */
bool tracking_is_deferred(struct redis_ctx *ctx);
/* That command began in @database, and saw the data as of @slot or later. */
void tracking_answered(struct redis_ctx *ctx, struct redis_string **argv, int argc, int database,
		       uint64_t slot);

#endif
