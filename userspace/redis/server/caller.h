/* SPDX-License-Identifier: GPL-2.0 */
/* Which connection sent the command that the filter is looking at. */
#ifndef PAXOS_REDIS_CALLER_H
#define PAXOS_REDIS_CALLER_H

#include "api.h"

/* The client's id, or 0 for a call by a script or a module. */
uint64_t caller_of(struct redis_filter *filter);
/* Does caller_of() work?  @ctx and @argv are those of a client's running command. */
bool caller_check(struct redis_ctx *ctx, struct redis_string **argv);
/* Call this with the context of each client event. */
void caller_connected(struct redis_ctx *ctx, bool connected);

#endif
