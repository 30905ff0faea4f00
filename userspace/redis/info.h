/* SPDX-License-Identifier: GPL-2.0 */
#ifndef PAXOS_REDIS_INFO_H
#define PAXOS_REDIS_INFO_H

#include "server/api.h"

/* INFO paxos */
void info_open(void);

#endif
