/* SPDX-License-Identifier: GPL-2.0 */
#ifndef PAXOS_REDIS_KEYS_H
#define PAXOS_REDIS_KEYS_H

#include "../server/api.h"

/* Hears of each key that changes, and tells those who have to know. */
void keys_open(struct redis_ctx *ctx);
/* From files, by this process. */
extern uint64_t keys_loaded;
/* What changes is nobody's business. */
extern bool keys_quiet;
/* The caller sets the countdown of each key that changes, and then calls keys_notify_ttl(). */
extern bool keys_get_ttls;

void keys_notify_ttl(struct redis_string *key);

/* Turns notifications off until keys_unmute(), if any of these flags is on.  Calls may nest. */
void keys_mute_if(int enabled);
/* The same, to hide the changes of hashes. */
void keys_mute(void);
void keys_unmute(void);

#endif
