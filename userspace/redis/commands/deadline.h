/* SPDX-License-Identifier: GPL-2.0 */
#ifndef PAXOS_REDIS_DEADLINE_H
#define PAXOS_REDIS_DEADLINE_H

#include <stdint.h>

#include "../server/api.h"
#include "../server/bytes.h"
#include "hash.h"

/*
 * Redis deletes a key when its own clock says so, which would be another moment on each host.  So
 * a deadline is stored DEADLINE_SHIFT later than meant: Redis keeps, moves and copies it with its
 * key, and never acts on it.  The key goes when the log says so.  Fields of hashes: the same.
 */
#define DEADLINE_SHIFT (1ll << 45)	/* ms: 1115 years */

/* What Redis is to store for @at (ms since 1970); 0: nothing of the kind, let Redis judge it. */
int64_t deadline_stored(int64_t at);
/* The command under way gives @key a time that is over: it goes when that is done. */
void deadline_is_over(const struct redis_string *key);
/* The command is done.  Since rules 4, so is each call of a script, and @database is ignored. */
void deadline_settle(int database);

/* The stored time of a key, or of its @field if that is not NULL.  0 if there is none. */
int64_t deadline_of(struct redis_ctx *ctx, struct redis_string *key, struct redis_string *field);

/* An OPERATION_EXPIRE. */
void deadline_expire(struct reader *reader);
/* An OPERATION_EXPIRE_FIELDS. */
void deadline_expire_fields(struct reader *reader);

#endif
