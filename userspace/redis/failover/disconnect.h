/* SPDX-License-Identifier: GPL-2.0 */
/* Closes the connections of a host that is down, so that their clients look for another. */
#ifndef PAXOS_REDIS_DISCONNECT_H
#define PAXOS_REDIS_DISCONNECT_H

#include "../server/api.h"

/* Closes subscribers, clients with a client-side cache, and clients in blocking commands. */
void disconnect_listeners(void);
/*
 * Once for each outage: closes the connections that wait for the log, and marks all the
 * others as stale.  Later connections chose this host although it is down, so they stay open.
 */
void disconnect_requesters(void);
/*
 * A write has succeeded after all, and its client needs its connections in order to continue.
 * This lasts until the next disconnect_requesters().
 */
void disconnect_spare_stale(void);
/* The host is healthy. */
void disconnect_end(void);
/* For a request that needs the log.  True: the connection was stale, and now has an error. */
bool disconnect_if_stale(struct redis_ctx *ctx, bool may_close);

#endif
