/* SPDX-License-Identifier: GPL-2.0 */
#ifndef PAXOS_REDIS_DEADLINE_H
#define PAXOS_REDIS_DEADLINE_H

#include <stdbool.h>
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
/* The command in @database is done. */
void deadline_settle(int database);

enum deadline_origin {
	DEADLINE_SET,		/* by the entry that is executed */
	DEADLINE_MOVED,		/* from another key */
	DEADLINE_LOADED,
};

/* @key was made, or has another deadline than it had. */
void deadline_of_key(struct redis_ctx *ctx, int database, struct redis_string *key,
		     enum deadline_origin origin);
/* The same for all fields of @key, if it is a hash: it was moved or loaded. */
void deadline_of_hash(struct redis_ctx *ctx, struct redis_string *key, enum deadline_origin origin);
/* The entry that is executed has given @fields their deadline; takes them. */
void deadline_of_fields(int database, struct hash_fields *fields);
/* True if the current entry makes @fields end later than any countdown for their stored time. */
bool deadline_is_extended(int database, const struct hash_fields *fields);
void deadline_flushed(int database);
void deadline_swapped(int first, int second);

/* An OPERATION_EXPIRE. */
void deadline_expire(struct reader *reader);
/* An OPERATION_EXPIRE_FIELDS. */
void deadline_expire_fields(struct reader *reader);
unsigned int deadline_count(void);

/* For snapshots, before their keys. */
void deadline_save(struct redis_io *io);
void deadline_load(struct redis_io *io);

#endif
