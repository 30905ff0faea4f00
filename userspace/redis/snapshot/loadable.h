/* SPDX-License-Identifier: GPL-2.0 */
#ifndef PAXOS_REDIS_LOADABLE_H
#define PAXOS_REDIS_LOADABLE_H

#include "rdb.h"

void loadable_open(void);
/* NULL if this server reads the file's RDB version, or why it does not. */
const char *loadable_version(const struct rdb *rdb);
/* NULL if this server can load the file that rdb_scan() has read, or why it cannot. */
const char *loadable(const struct rdb *rdb);

#endif
