/* SPDX-License-Identifier: GPL-2.0 */
#ifndef PAXOS_REDIS_PIPELINES_H
#define PAXOS_REDIS_PIPELINES_H

#include "command.h"

/*
 * A second port for clients that send many commands without waiting for answers.  On the server's
 * own each of them costs a round of the log; here all that has come shares one.  There is none if
 * @port is 0 and it is not @offered to Sentinel clients.  NULL, or what is wrong.
 */
const char *pipelines_open(struct redis_ctx *ctx, int port, bool offered);
/* Is it PAXOS.PIPE, which checks the permissions for each of its commands? */
bool pipelines_is_batch(const struct command *command);
bool pipelines_batch_writes(struct redis_filter *filter);

#endif
