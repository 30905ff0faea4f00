/* SPDX-License-Identifier: GPL-2.0 */
#ifndef PAXOS_REDIS_SETS_H
#define PAXOS_REDIS_SETS_H

#include "../server/bytes.h"

/*
 * Executes and consumes up to @most SET commands at the front of @reader, and returns how many.
 * Each one's reply is OK.  @reader has a batch's operations, or with @in_exec, bare commands.
 */
uint32_t sets_run(struct reader *reader, uint32_t most, bool in_exec);
/* Consumes a command.  Returns one bit for each form of SET that can be batched, or else 0. */
uint32_t sets_read_form(struct reader *reader);

#endif
