/* SPDX-License-Identifier: GPL-2.0 */
#ifndef PAXOS_REDIS_SUBSCRIBERS_H
#define PAXOS_REDIS_SUBSCRIBERS_H

#include "../server/api.h"

/* Makes PUBSUB report the subscriptions of all hosts. */
void subscribers_open(void);

#endif
