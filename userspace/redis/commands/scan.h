/* SPDX-License-Identifier: GPL-2.0 */
/* SCAN, SSCAN, HSCAN and ZSCAN for the scripts of the log. */
#ifndef PAXOS_REDIS_SCAN_H
#define PAXOS_REDIS_SCAN_H

#include "../server/api.h"

void scan_open(void);

#endif
