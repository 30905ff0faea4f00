/* SPDX-License-Identifier: GPL-2.0 */
#ifndef PAXOS_REDIS_SLOT_H
#define PAXOS_REDIS_SLOT_H

#include "../server/api.h"

/* PAXOS.SLOT, for scripts: the slot that runs them. */
void slot_open(void);

#endif
