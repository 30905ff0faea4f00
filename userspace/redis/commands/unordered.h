/* SPDX-License-Identifier: GPL-2.0 */
#ifndef PAXOS_REDIS_UNORDERED_H
#define PAXOS_REDIS_UNORDERED_H

#include "../server/api.h"

/*
 * Sets and hashes have no order, and each server has one of its own.  Where that would show in the
 * data, the log's commands see them sorted, and choose from them by a hash.
 */
void unordered_open(void);

#endif
