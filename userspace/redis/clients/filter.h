/* SPDX-License-Identifier: GPL-2.0 */
#ifndef PAXOS_REDIS_FILTER_H
#define PAXOS_REDIS_FILTER_H

#include "../server/api.h"

/* Sees each command before Redis does. */
void filter_open(void);

#endif
