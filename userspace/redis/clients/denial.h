/* SPDX-License-Identifier: GPL-2.0 */
/* Records in ACL LOG the permission checks that the module makes in Redis's place. */
#ifndef PAXOS_REDIS_DENIAL_H
#define PAXOS_REDIS_DENIAL_H

#include "command.h"

/* The client of @ctx was denied this command.  Returns the error for it. */
const char *denial_log(struct redis_ctx *ctx, const struct command *command,
		       struct redis_string **argv, int argc);
/* The same for the connection @id, which is blocked in that command. */
const char *denial_log_blocked(uint64_t id, struct redis_string **argv, int argc);
/* The scripts that run from now on are this client's; 0 if it is on another host. */
void denial_set_client(uint64_t id);
/* A script was denied this command. */
void denial_log_script(struct redis_filter *filter);

#endif
