/* SPDX-License-Identifier: GPL-2.0 */
#ifndef PAXOS_REDIS_PAYLOAD_H
#define PAXOS_REDIS_PAYLOAD_H

#include "../server/api.h"

/*
 * RESTORE and FUNCTION RESTORE are tried where the client is before they go into the log.  Redis
 * answers a client whose payload is broken with an error; but where nobody asks, as when it runs
 * the log, it takes that for a broken snapshot, and ends: on all hosts, and at each start again.
 */
void payload_open(void);
/* @reply says that FUNCTION LOAD reached its time limit. */
bool payload_timed_out(struct redis_reply *reply);

#endif
