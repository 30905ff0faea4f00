/* SPDX-License-Identifier: GPL-2.0 */
#ifndef PAXOS_REDIS_FIELDS_H
#define PAXOS_REDIS_FIELDS_H

#include "../server/api.h"

/* Has HEXPIRE, HTTL and their kind come to the same on every host, if this server lets it. */
void fields_open(void);
/* Shifts the deadlines that a plain Redis gave the fields of @key.  False: not all of them. */
bool fields_shift(struct redis_ctx *ctx, struct redis_string *key);

#endif
