/* SPDX-License-Identifier: GPL-2.0 */
#ifndef PAXOS_REDIS_TRACKING_H
#define PAXOS_REDIS_TRACKING_H

#include "../server/api.h"

/*
 * Clients that cache what they read (CLIENT TRACKING).  Redis remembers the keys of a read that it
 * runs for them, and tells them of changes from then on.  So they read here, at once, and not after
 * a barrier; and Redis asks the module, which runs the read, for the keys.
 */
bool tracking_client(struct redis_ctx *ctx);
/* @argv is what the wrapper has behind its name. */
void tracking_read(struct redis_ctx *ctx, struct redis_string **argv, int argc);
/* Another command comes: what Redis asks before it has run is not about this one. */
void tracking_forget(void);
int tracking_tell_keys(struct redis_ctx *ctx);

#endif
