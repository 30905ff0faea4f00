/* SPDX-License-Identifier: GPL-2.0 */
#ifndef PAXOS_REDIS_TURN_H
#define PAXOS_REDIS_TURN_H

#include "../server/api.h"

/* At the end of each turn of the event loop all that came in it is sent, together. */
void turn_open(struct redis_ctx *ctx);
/* There is something to send. */
void turn_has_work(void);

#endif
