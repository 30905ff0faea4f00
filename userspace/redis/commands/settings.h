/* SPDX-License-Identifier: GPL-2.0 */
#ifndef PAXOS_REDIS_SETTINGS_H
#define PAXOS_REDIS_SETTINGS_H

#include "../server/api.h"

/*
 * Settings of the server that change what commands come to.  They are the group's, not the host's:
 * CONFIG SET of them goes through the log, and the snapshot has them.
 *
 * maxmemory is each host's own, and judged by request.c: Redis would fail commands of the log, or
 * throw keys away, where it is full.
 */
void settings_open(void);
/* Gives them to Redis, whatever its file says. */
void settings_begin(bool has_pipeline_port);
void settings_save(struct redis_io *io);
void settings_load(struct redis_io *io);

#endif
