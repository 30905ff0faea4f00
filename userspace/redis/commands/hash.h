/* SPDX-License-Identifier: GPL-2.0 */
#ifndef PAXOS_REDIS_HASH_H
#define PAXOS_REDIS_HASH_H

#include <stdint.h>

#include "../server/api.h"
#include "../server/bytes.h"

/* Fields of one hash that share a deadline, and so go together.  The strings are its own. */
struct hash_fields {
	struct redis_string *key;
	int64_t stored;		/* the deadline as Redis has it */
	size_t count;
	struct redis_string *names[];
};

/* This server tells modules the deadlines of fields; if not, nothing else here may be called. */
static inline bool hash_has_deadlines(void)
{
	return redis.hash_first_deadline;
}

/* REDIS_NO_EXPIRE also if there is no such field, or no hash. */
int64_t hash_deadline(struct redis_key *key, struct redis_string *name);
/* True if @key is a hash and any of its fields has a deadline. */
bool hash_expires(struct redis_ctx *ctx, struct redis_string *key);

/* With @room for names, and none yet. */
struct hash_fields *hash_make(const struct redis_string *key, int64_t stored, size_t room);
void hash_free(struct hash_fields *fields);
/* All of @key that have a deadline, the earliest first; the caller frees them.  NULL: none. */
struct hash_fields **hash_all(struct redis_ctx *ctx, struct redis_string *key, size_t *count);

enum hash_which {
	HASH_WITH_DEADLINE,	/* that of the hash_fields */
	HASH_OTHERS,
};

/* Leaves out all names but @which, as the hash is now; returns how many stay. */
size_t hash_keep(struct redis_ctx *ctx, struct hash_fields *fields, enum hash_which which);
/* Both take them out of their hash: subscribers hear "hdel" of one, "hexpired" of the other. */
void hash_delete(struct redis_ctx *ctx, struct hash_fields *fields);
void hash_expire(struct redis_ctx *ctx, struct hash_fields *fields);

/* NULL: they are not whole. */
struct hash_fields *hash_read(struct reader *reader);

#endif
