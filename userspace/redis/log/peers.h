/* SPDX-License-Identifier: GPL-2.0 */
/*
 * Messages between the servers, outside the log.  They are encrypted with the group's key, and may
 * be lost.  Each message begins with a little-endian magic number, which selects its handler.
 */
#ifndef PAXOS_REDIS_PEERS_H
#define PAXOS_REDIS_PEERS_H

#include "../../lib/ipc.h"

typedef void peers_handler(uint16_t node, const void *message, size_t size);

void peers_listen(uint32_t magic, peers_handler *handler);
/* Sends to every other member if @node is 0. */
void peers_send(uint16_t node, const void *message, size_t size);
bool peers_include(const struct ipc_status *status, long long node);
/* False if every other node is unreachable, or reports that it runs no Redis server. */
bool peers_may_serve(const struct ipc_status *status);
/* A member that never leads, and whose node knows of no Redis server. */
bool peers_is_tie_breaker(const struct ipc_peer *peer);

/* For struct log_events. */
void peers_receive(uint16_t node, const void *message, size_t size);

#endif
