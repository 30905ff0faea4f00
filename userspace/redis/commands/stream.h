/* SPDX-License-Identifier: GPL-2.0 */
#ifndef PAXOS_REDIS_STREAM_H
#define PAXOS_REDIS_STREAM_H

#include "../server/api.h"

/*
 * Commands of streams that go by a clock: ids that Redis makes, and entries that are claimed when
 * they have been idle for long enough.
 */
void stream_open(void);

#endif
