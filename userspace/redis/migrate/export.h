/* SPDX-License-Identifier: GPL-2.0 */
/* Sends a client a new snapshot in portable form, as the reply to its SYNC. */
#ifndef PAXOS_REDIS_EXPORT_H
#define PAXOS_REDIS_EXPORT_H

#include "../server/api.h"

/* For a command handler.  Requires output_open(). */
int export_start(struct redis_ctx *ctx);
/* True if an export to this client is in progress. */
bool export_has(uint64_t client);
/* Makes every export in progress fail.  @why must be a constant. */
void export_abort_all(const char *why);
/* True for a minute after an export's save has failed, unless a later save has succeeded. */
bool export_cannot_save(void);

#endif
