/* SPDX-License-Identifier: GPL-2.0 */
/*
 * Whether clients should use this host.  It is unhealthy as soon as it has a problem, and is then
 * no longer offered.  It is down once the problem has persisted, and then drives its clients away.
 */
#ifndef PAXOS_REDIS_HEALTH_H
#define PAXOS_REDIS_HEALTH_H

#include "../server/api.h"

void health_open(void);
/* NULL, or why this host is unhealthy now.  The text is valid until the next call. */
const char *health_problem(void);
bool health_is_down(void);
/* The last check found a problem that other hosts may not have, or the server is loading. */
bool health_prefers_others(void);
/* Adds the field "health" to INFO paxos. */
void health_info(struct redis_info *info);

#endif
