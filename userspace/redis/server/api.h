/* SPDX-License-Identifier: GPL-2.0 */
#ifndef PAXOS_REDIS_API_H
#define PAXOS_REDIS_API_H

#include <stddef.h>
#include <stdint.h>

/*
 * What this module uses of Redis's module interface, and no more.  Debian has no header of it.
 * Redis hands out its functions by name, so one binary serves Redis 7.0 and later, and Valkey.
 * Each does what the documentation says of RedisModule_NAME; see functions.h.
 */
struct redis_ctx;
struct redis_string;
struct redis_reply;
struct redis_key;
struct redis_io;
struct redis_user;
struct redis_blocked;
struct redis_filter;
struct redis_info;
struct redis_cursor;
struct redis_dict;
struct redis_dict_iterator;

enum {
	REDIS_OK = 0,
	REDIS_ERR = 1,
	REDIS_API_VERSION = 1,

	REDIS_READ = 1 << 0,		/* open_key() */
	REDIS_WRITE = 1 << 1,
	REDIS_NO_TOUCH = 1 << 16,
	REDIS_NO_EFFECTS = 1 << 20,
	REDIS_EXPIRED_TOO = 1 << 21,
	/* Leaves no trace, as far as the server supports that, and ignores this host's clock. */
	REDIS_LOOK = REDIS_READ | REDIS_NO_TOUCH | REDIS_NO_EFFECTS | REDIS_EXPIRED_TOO,
	REDIS_NO_EXPIRE = -1,
	REDIS_POSTPONED_LENGTH = -1,	/* answer_array(), until set_array_length() */

	REDIS_HASH_DEADLINE = 1 << 5,	/* hash_get() */

	REDIS_READABLE = 1 << 0,	/* event_loop_add() */

	REDIS_AUX_BEFORE_RDB = 1 << 0,
	REDIS_TYPE_VERSION = 2,		/* of struct redis_type_methods */
};

enum redis_key_type {
	REDIS_KEY_EMPTY = 0,
	REDIS_KEY_STRING = 1,
	REDIS_KEY_LIST = 2,
	REDIS_KEY_HASH = 3,
	REDIS_KEY_SET = 4,
	REDIS_KEY_ZSET = 5,
	REDIS_KEY_STREAM = 7,
};

enum redis_reply_type {
	REDIS_REPLY_STRING = 0,
	REDIS_REPLY_ERROR = 1,
	REDIS_REPLY_INTEGER = 2,
	REDIS_REPLY_ARRAY = 3,
	REDIS_REPLY_NULL = 4,
};

enum redis_denial {
	REDIS_DENIED_COMMAND = 1,
	REDIS_DENIED_KEY = 2,
	REDIS_DENIED_CHANNEL = 3,
};

enum redis_ctx_flags {
	REDIS_CTX_LUA = 1 << 0,
	REDIS_CTX_MULTI = 1 << 1,
	REDIS_CTX_SLAVE = 1 << 3,
	REDIS_CTX_CLUSTER = 1 << 5,
	REDIS_CTX_AOF = 1 << 6,
	REDIS_CTX_LOADING = 1 << 13,
	REDIS_CTX_ACTIVE_CHILD = 1 << 18,
	REDIS_CTX_RESP3 = 1 << 22,
};

enum redis_notify {
	REDIS_NOTIFY_CLIENTS = 3,	/* the flags K and E */
	REDIS_NOTIFY_GENERIC = 1 << 2,
	REDIS_NOTIFY_LIST = 1 << 4,
	REDIS_NOTIFY_HASH = 1 << 6,
	REDIS_NOTIFY_EXPIRED = 1 << 8,
	REDIS_NOTIFY_LOADED = 1 << 12,
	REDIS_NOTIFY_NEW = 1 << 14,
	REDIS_NOTIFY_PATH_HASH = 1 << 15,	/* only on Valkey */
	REDIS_NOTIFY_BITMAP = 1 << 18,		/* only on Redis */
	REDIS_NOTIFY_ARRAY = 1 << 23,
	REDIS_NOTIFY_ALL = 0x7fc | 1 << 13 | REDIS_NOTIFY_ARRAY,	/* but misses, and LOADED */
};

/* Events of the server: their ids, and what of them is used. */
struct redis_event {
	uint64_t id;
	uint64_t version;
};

enum redis_event_id {
	REDIS_EVENT_PERSISTENCE = 1,
	REDIS_EVENT_FLUSH = 2,
	REDIS_EVENT_CLIENT = 4,
	REDIS_EVENT_MODULE = 9,
	REDIS_EVENT_SWAP = 11,
	REDIS_EVENT_LOOP = 15,
	REDIS_EVENT_CONFIG = 16,
};

enum redis_subevent {
	REDIS_PERSISTENCE_ENDED = 3,
	REDIS_FLUSH_ENDED = 1,
	REDIS_CLIENT_DISCONNECTED = 1,
	REDIS_LOOP_AFTER_SLEEP = 1,
};

struct redis_client_info {
	uint64_t version;		/* 1 */
	uint64_t flags;
	uint64_t id;
	char address[46];
	uint16_t port;
	uint16_t database;
};

#define REDIS_CLIENT_TRACKING (1 << 3)	/* of its flags */
#define REDIS_CLIENT_MULTI (1 << 5)

struct redis_flush_info {
	uint64_t version;
	int32_t sync;
	int32_t database;		/* -1: all */
};

struct redis_swap_info {
	uint64_t version;
	int32_t first;
	int32_t second;
};

struct redis_config_change {
	uint64_t version;
	uint32_t count;
	const char **names;
};

struct redis_type_methods {
	uint64_t version;
	void *(*load)(struct redis_io *io, int version);
	void (*save)(struct redis_io *io, void *value);
	void *rewrite, *memory, *digest;
	void (*free)(void *value);
	int (*aux_load)(struct redis_io *io, int version, int when);
	void (*aux_save)(struct redis_io *io, int when);
	int aux_save_triggers;
};

typedef int (*redis_command)(struct redis_ctx *ctx, struct redis_string **argv, int argc);

struct redis_api {
	/* These come first: api.c fills them in by position. */
#define FUNCTION(name, member) member
#include "functions.h"
#undef FUNCTION

	/* NULL in Redis 7.0. */
	unsigned long long (*filter_client)(struct redis_filter *filter);
	/* NULL before Redis 8.0, and in Valkey. */
	long long (*hash_first_deadline)(struct redis_key *key);
	bool valkey;
};

extern struct redis_api redis;

/* The server's own structure for the client of @ctx.  It is for internal functions only. */
static inline void *redis_client_of(struct redis_ctx *ctx)
{
	return ((void **)ctx)[2];
}

/* Finds the functions by the context of OnLoad.  NULL, or the name of one that is not there. */
const char *redis_find_api(struct redis_ctx *ctx);
/* A function outside the module API, or NULL if this server version is not supported. */
void *redis_find_internal(const char *name);

#endif
