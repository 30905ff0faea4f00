/* SPDX-License-Identifier: GPL-2.0 */
/* Enforces the table of verdicts, on the client's host and again when an entry is executed. */
#ifndef PAXOS_REDIS_REVIEW_H
#define PAXOS_REDIS_REVIEW_H

#include "../clients/command.h"

void review_open(void);

/* The error for a client's command, or NULL.  @queued: it is inside MULTI. */
const char *review_request(struct redis_ctx *ctx, const struct command *command,
			   struct redis_string **argv, int argc, bool queued);
/*
 * For a command of the current entry or of its script.  False: it was replaced by an error.
 * Stops the host if only this host cannot execute it.  @command is NULL if unknown.
 */
bool review_call(struct redis_filter *filter, const struct command *command, bool script);
/* The same for a command that the module substitutes or calls. */
void review_nested(struct redis_filter *filter);
/* NULL, or the error if the operation that is being executed may not use @command. */
const char *review_presence(const struct command *command);
/* Stops the host if @reply to the entry's last command is an error that only this host got. */
void review_reply(struct redis_reply *reply);

/* Replaces the command with an error reply. */
void review_refuse(struct redis_filter *filter, const char *error);
/* The same for a command that scripts may not call. */
void review_refuse_in_script(struct redis_filter *filter);

#endif
