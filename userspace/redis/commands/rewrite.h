/* SPDX-License-Identifier: GPL-2.0 */
#ifndef PAXOS_REDIS_REWRITE_H
#define PAXOS_REDIS_REWRITE_H

#include "../clients/command.h"
#include "../server/call.h"

/* For the filter, in every mode but CALL_NONE and CALL_PLAIN.  @command is NULL if unknown. */
void rewrite(struct redis_filter *filter, const struct command *command, enum call_mode mode);
/* For a rewrite hook: a script of the log has called the command. */
bool rewrite_for_script(void);

#endif
