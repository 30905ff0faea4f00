/* SPDX-License-Identifier: GPL-2.0 */
/*
 * Redis can reject a command after the filter has seen it, and does not notify modules.  These
 * functions find out, so that the rejection aborts the client's transaction.
 */
#ifndef PAXOS_REDIS_REJECTED_H
#define PAXOS_REDIS_REJECTED_H

#include "command.h"
#include "session.h"

/* Call this first for each command of any client.  @session is that client's, or NULL. */
void rejected_settle(struct session *session);
/* The command of this open transaction goes to a wrapper, which calls rejected_not(). */
void rejected_watch_wrapped(struct session *session);
void rejected_not(struct session *session);
/* The command of this open transaction is left to Redis. */
void rejected_watch_plain(struct session *session, const struct command *command);
/* Redis will reject it in any state: it is unknown, or has the wrong number of arguments. */
bool rejected_as_malformed(struct redis_filter *filter);

#endif
