/* SPDX-License-Identifier: GPL-2.0 */
#ifndef PAXOS_REDIS_DUPLICATE_H
#define PAXOS_REDIS_DUPLICATE_H

#include "api.h"

/* Registers the module with the server.  False if it is already loaded: this is a duplicate. */
bool duplicate_register(struct redis_ctx *ctx, struct redis_string **argv, int argc);
/* The result of loading a duplicate: success at startup, and failure for MODULE LOAD. */
int duplicate_load(struct redis_ctx *ctx, struct redis_string **argv, int argc);
/* Removes the duplicates, so that CONFIG REWRITE does not add a line for each. */
void duplicate_unload(struct redis_ctx *ctx);

#endif
