/* SPDX-License-Identifier: GPL-2.0 */
#ifndef PAXOS_REDIS_ACCESS_H
#define PAXOS_REDIS_ACCESS_H

#include "../server/api.h"
#include "../server/bytes.h"
#include "command.h"

/*
 * Redis asks what a user may do when the user's command comes.  The module does so as well, for
 * what it wraps; and scripts, which run later and on every host, take the rules along.
 */
void access_open(void);
/* Lets all users run the module's wrapper, which asks what else they may do. */
void access_begin(void);
/* True if every user may run every command. */
bool access_is_unlimited(void);
bool access_may_run(struct redis_ctx *ctx, struct redis_string **argv, int argc);
/* The same for the connection @id, which is blocked in that command. */
bool access_may_continue(uint64_t id, struct redis_string **argv, int argc);
/* After a denial: Redis's own error, or NULL if it gave none. */
const char *access_denial(void);

/* Appends a block: the rules of who asks, empty if there are no limits. */
void access_put(struct bytes *bytes, struct redis_ctx *ctx);
/* Those rules are for what scripts call from now on; and no more. */
void access_limit(const char *rules, size_t size);
/* The same, by the rules of the client of @ctx. */
void access_limit_to(struct redis_ctx *ctx);
void access_unlimit(void);
/* Call when the server's commands have changed. */
void access_refresh(void);
/* May a script call this?  Stops the server if it cannot interpret the rules of a log entry. */
bool access_allows(struct redis_filter *filter);
/* A script of the log is about to run.  Stops the server in the same case. */
void access_begin_script(void);
/* A hook has seen a script's permitted call of @original.  Its user need not have the new name. */
void access_allow_rewritten(struct redis_filter *filter, const struct command *original);
/* True if the command @name must be called with the flag C, for which @ctx now has a user. */
bool access_set_lua_user(struct redis_ctx *ctx, const struct redis_string *name);

#endif
