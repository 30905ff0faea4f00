/* SPDX-License-Identifier: GPL-2.0 */
/*
 * The members of a set, hash or sorted set, or the keys of a database, in an order that is the same
 * on all hosts: by hash, then by name.  Results never depend on whether an index was cached.
 */
#ifndef PAXOS_REDIS_INDEX_H
#define PAXOS_REDIS_INDEX_H

#include "../server/api.h"

/* Hashes serve as cursors, and Lua prints numbers with 14 digits. */
#define INDEX_HASH_BITS 44
/* Up to this size it is cheap to read a whole collection. */
#define INDEX_SMALL 128

struct index;

struct member {
	struct member *next;
	uint64_t hash;
	uint32_t size;
	bool chosen;		/* for the caller, who must clear it again */
	char text[];
};

void index_open(void);
/* Call when a database is flushed or swapped. */
void index_forget(void);
/* The number of members of @key, or of keys if it is NULL.  0 if its type is not @type. */
size_t index_size(struct redis_ctx *ctx, struct redis_string *key, enum redis_key_type type);
/* NULL, or an error if some host has renamed a command that an index of @type needs. */
const char *index_refusal(enum redis_key_type type);
/* Needs no refusal, and a nonzero @size from index_size().  Change no data until index_put(). */
struct index *index_get(struct redis_ctx *ctx, struct redis_string *key, enum redis_key_type type,
			size_t size);
void index_put(struct index *index);
/* The first member with at least this hash, and the one after @member.  NULL at the end. */
struct member *index_seek(struct redis_ctx *ctx, struct index *index, uint64_t hash);
struct member *index_next(struct redis_ctx *ctx, struct index *index, struct member *member);

#endif
