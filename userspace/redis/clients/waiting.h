/* SPDX-License-Identifier: GPL-2.0 */
#ifndef PAXOS_REDIS_WAITING_H
#define PAXOS_REDIS_WAITING_H

#include "client.h"
#include "command.h"

/*
 * Clients whose command waits until there is something for it: BLPOP and its kind.  The log has
 * attempts; between them the client waits on its host, for a change of its keys.
 */
void waiting_open(void);
/* @client, whose @operation is on its way into the log, would wait. */
void waiting_begin(struct client *client, const struct command *command,
		   struct redis_string **argv, int argc, const struct bytes *operation);
/* True: there was nothing for @client, which waits on; @reply is freed. */
bool waiting_on(struct client *client, struct redis_reply *reply);
/* Before each attempt.  True: the user has lost a permission, and @client now has the error. */
bool waiting_refuse_if_revoked(struct client *client);
/* @client has its answer. */
void waiting_end(struct waiter *waiter);

void waiting_key(int database, struct redis_string *key);
void waiting_all_keys(void);
/* Those for whom there may be something try again: at the end of each turn. */
void waiting_flush(void);
unsigned int waiting_count(void);
/* Is the client with this id in a blocking command? */
bool waiting_has(uint64_t id);

#endif
