/* SPDX-License-Identifier: GPL-2.0 */
/* Countdowns in snapshots. */
#ifndef PAXOS_REDIS_SAVED_H
#define PAXOS_REDIS_SAVED_H

#include "../server/api.h"

void saved_open(void);
/* Both come before the keys. */
void saved_write(struct redis_io *io);
void saved_read(struct redis_io *io);
/* When a loaded key or field with this stored time ends, by the steady clock. */
int64_t saved_end(int64_t stored);
/* Whether that time is confirmed: see clocks.c. */
bool saved_is_confirmed(int64_t stored);
/* Call this once the keys are loaded. */
void saved_release(void);

#endif
