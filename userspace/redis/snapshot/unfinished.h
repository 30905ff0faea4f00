/* SPDX-License-Identifier: GPL-2.0 */
#ifndef PAXOS_REDIS_UNFINISHED_H
#define PAXOS_REDIS_UNFINISHED_H

#include "../server/api.h"

void unfinished_save(struct redis_io *io);
void unfinished_load(struct redis_io *io);

#endif
