/* SPDX-License-Identifier: GPL-2.0 */
#ifndef PAXOS_REDIS_SENTINEL_H
#define PAXOS_REDIS_SENTINEL_H

#include "../server/api.h"

/* Registers SENTINEL, with one service of this @name. */
void sentinel_open(const char *name);

#endif
