/* SPDX-License-Identifier: GPL-2.0 */
/* Detection of hosts whose results or data differ from the others'. */
#ifndef PAXOS_REDIS_CHECK_H
#define PAXOS_REDIS_CHECK_H

#include "../clients/command.h"

#define CHECK_INTERVAL_MS 1000

/* With an interval of 0 this host proposes no checks, but takes part in the others'. */
void check_open(uint64_t interval_ms);
/* Call with the reply of each command of the log.  @command is NULL for plain SETs. */
void check_note(const struct command *command, struct redis_reply *reply);
/* Executes OPERATION_CHECK. */
void check_run(struct reader *operation);

#endif
