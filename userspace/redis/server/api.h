/* SPDX-License-Identifier: GPL-2.0 */
#ifndef PAXOS_REDIS_API_H
#define PAXOS_REDIS_API_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

/*
 * What this module uses of Redis's module interface, and no more.  Debian has no header of it.
 * Redis hands out its functions by name, so one binary serves Redis 7.0 and later, and Valkey.
 * Each does what the documentation says of RedisModule_NAME; api.c has the names.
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
	REDIS_NOTIFY_GENERIC = 1 << 2,
	REDIS_NOTIFY_LIST = 1 << 4,
	REDIS_NOTIFY_HASH = 1 << 6,
	REDIS_NOTIFY_EXPIRED = 1 << 8,
	REDIS_NOTIFY_LOADED = 1 << 12,
	REDIS_NOTIFY_NEW = 1 << 14,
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
	REDIS_LOOP_BEFORE_SLEEP = 0,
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
	bool valkey;
	int (*set_attributes)(struct redis_ctx *ctx, const char *name, int version, int api);
	int (*create_command)(struct redis_ctx *ctx, const char *name, redis_command command,
			      const char *flags, int first_key, int last_key, int step);
	void *(*create_type)(struct redis_ctx *ctx, const char *name, int version,
			     struct redis_type_methods *methods);
	void *(*register_filter)(struct redis_ctx *ctx, void (*filter)(struct redis_filter *filter),
				 int flags);
	int (*register_info)(struct redis_ctx *ctx, void (*info)(struct redis_info *, int crash));
	int (*subscribe_keys)(struct redis_ctx *ctx, int types,
			      int (*notify)(struct redis_ctx *, int type, const char *event,
					    struct redis_string *key));
	int (*subscribe_event)(struct redis_ctx *ctx, struct redis_event event,
			       void (*notify)(struct redis_ctx *, struct redis_event, uint64_t sub,
					      void *data));

	int (*event_loop_add)(int fd, int mask, void (*ready)(int fd, void *user, int mask),
			      void *user);
	int (*event_loop_del)(int fd, int mask);
	int (*event_loop_one_shot)(void (*run)(void *user), void *user);
	uint64_t (*create_timer)(struct redis_ctx *ctx, long long ms,
				 void (*run)(struct redis_ctx *, void *user), void *user);
	int (*stop_timer)(struct redis_ctx *ctx, uint64_t timer, void **user);
	struct redis_ctx *(*detached_ctx)(struct redis_ctx *ctx);
	void (*log)(struct redis_ctx *ctx, const char *level, const char *format, ...)
		__attribute__((format(printf, 3, 4)));
	/* These count towards used_memory, and abort the server if they fail. */
	void *(*alloc)(size_t size);
	void *(*realloc)(void *memory, size_t size);
	void (*free)(void *memory);
	int (*server_version)(void);

	int (*filter_count)(struct redis_filter *filter);
	struct redis_string *(*filter_get)(struct redis_filter *filter, int at);
	int (*filter_insert)(struct redis_filter *filter, int at, struct redis_string *string);
	int (*filter_replace)(struct redis_filter *filter, int at, struct redis_string *string);
	int (*filter_delete)(struct redis_filter *filter, int at);
	/* NULL in Redis 7.0. */
	unsigned long long (*filter_client)(struct redis_filter *filter);

	struct redis_blocked *(*block_client)(struct redis_ctx *ctx, redis_command reply,
					      redis_command timeout,
					      void (*free)(struct redis_ctx *, void *data),
					      long long timeout_ms);
	int (*unblock_client)(struct redis_blocked *client, void *data);
	void (*on_disconnect)(struct redis_blocked *client,
			      void (*gone)(struct redis_ctx *, struct redis_blocked *));
	void *(*blocked_data)(struct redis_ctx *ctx);
	int (*close_client)(struct redis_ctx *ctx, uint64_t id);
	unsigned long long (*client_id)(struct redis_ctx *ctx);
	int (*client_info)(struct redis_client_info *info, uint64_t id);
	int (*ctx_flags)(struct redis_ctx *ctx);
	int (*selected_db)(struct redis_ctx *ctx);
	int (*select_db)(struct redis_ctx *ctx, int database);

	struct redis_reply *(*call)(struct redis_ctx *ctx, const char *command,
				    const char *format, ...);
	void (*free_reply)(struct redis_reply *reply);
	int (*reply_type)(struct redis_reply *reply);
	size_t (*reply_length)(struct redis_reply *reply);
	struct redis_reply *(*reply_element)(struct redis_reply *reply, size_t at);
	const char *(*reply_text)(struct redis_reply *reply, size_t *size);
	const char *(*reply_protocol)(struct redis_reply *reply, size_t *size);
	long long (*reply_integer)(struct redis_reply *reply);

	int (*answer_reply)(struct redis_ctx *ctx, struct redis_reply *reply);
	int (*answer_error)(struct redis_ctx *ctx, const char *text);
	int (*answer_status)(struct redis_ctx *ctx, const char *text);
	int (*answer_text)(struct redis_ctx *ctx, const char *text, size_t size);
	int (*answer_verbatim)(struct redis_ctx *ctx, const char *text, size_t size);
	int (*answer_integer)(struct redis_ctx *ctx, long long value);
	int (*answer_array)(struct redis_ctx *ctx, long length);
	int (*answer_map)(struct redis_ctx *ctx, long length);
	int (*answer_set)(struct redis_ctx *ctx, long length);
	int (*answer_null)(struct redis_ctx *ctx);
	int (*answer_null_array)(struct redis_ctx *ctx);
	int (*wrong_arity)(struct redis_ctx *ctx);

	struct redis_string *(*string)(struct redis_ctx *ctx, const char *text, size_t size);
	struct redis_string *(*string_copy)(struct redis_ctx *ctx, const struct redis_string *of);
	struct redis_string *(*string_integer)(struct redis_ctx *ctx, long long value);
	void (*retain_string)(struct redis_ctx *ctx, struct redis_string *string);
	void (*free_string)(struct redis_ctx *ctx, struct redis_string *string);
	const char *(*text)(const struct redis_string *string, size_t *size);
	int (*to_integer)(const struct redis_string *string, long long *value);
	int (*compare)(struct redis_string *a, struct redis_string *b);

	struct redis_key *(*open_key)(struct redis_ctx *ctx, struct redis_string *name, int mode);
	void (*close_key)(struct redis_key *key);
	int (*key_type)(struct redis_key *key);
	size_t (*key_length)(struct redis_key *key);
	long long (*key_deadline)(struct redis_key *key);
	int (*set_key_deadline)(struct redis_key *key, long long at);
	int (*unlink_key)(struct redis_key *key);
	int (*notify_key)(struct redis_ctx *ctx, int type, const char *event,
			  struct redis_string *key);
	int (*notified_types)(void);
	int (*publish)(struct redis_ctx *ctx, struct redis_string *channel,
		       struct redis_string *message);
	/* Redis runs a command once more, to be told where among its arguments keys are. */
	int (*wants_keys)(struct redis_ctx *ctx);
	void (*key_at)(struct redis_ctx *ctx, int at);
	int *(*command_keys)(struct redis_ctx *ctx, struct redis_string **argv, int argc,
			     int *count, int **flags);

	struct redis_dict *(*create_dict)(struct redis_ctx *ctx);
	void (*free_dict)(struct redis_ctx *ctx, struct redis_dict *dict);
	void *(*dict_get)(struct redis_dict *dict, void *key, size_t size, int *missing);
	int (*dict_set)(struct redis_dict *dict, void *key, size_t size, void *value);
	int (*dict_delete)(struct redis_dict *dict, void *key, size_t size, void *old);

	struct redis_cursor *(*create_cursor)(void);
	void (*free_cursor)(struct redis_cursor *cursor);
	unsigned long long (*db_size)(struct redis_ctx *ctx);
	int (*scan)(struct redis_ctx *ctx, struct redis_cursor *cursor,
		    void (*found)(struct redis_ctx *, struct redis_string *name, struct redis_key *,
				  void *user), void *user);
	int (*scan_key)(struct redis_key *key, struct redis_cursor *cursor,
			void (*found)(struct redis_key *, struct redis_string *field,
				      struct redis_string *value, void *user), void *user);
	struct redis_string *(*list_get)(struct redis_key *key, long index);
	int (*hash_get)(struct redis_key *key, int flags, ...);
	/* NULL before Redis 8.0, and in Valkey. */
	long long (*hash_first_deadline)(struct redis_key *key);

	struct redis_string *(*user_name)(struct redis_ctx *ctx);
	struct redis_string *(*client_user)(struct redis_ctx *ctx, uint64_t id);
	int (*log_denial)(struct redis_ctx *ctx, struct redis_user *user,
			  struct redis_string *object, enum redis_denial reason);
	struct redis_user *(*user_by_name)(struct redis_string *name);
	struct redis_user *(*create_user)(const char *name);
	void (*free_user)(struct redis_user *user);
	int (*set_user_rules)(struct redis_ctx *ctx, struct redis_user *user, const char *rules,
			      struct redis_string **error);
	int (*may_run)(struct redis_user *user, struct redis_string **argv, int argc);

	int (*info_section)(struct redis_info *info, const char *name);
	int (*info_text)(struct redis_info *info, const char *field, const char *value);
	int (*info_integer)(struct redis_info *info, const char *field, unsigned long long value);

	void (*save_unsigned)(struct redis_io *io, uint64_t value);
	void (*save_text)(struct redis_io *io, const char *text, size_t size);
	uint64_t (*load_unsigned)(struct redis_io *io);
	char *(*load_text)(struct redis_io *io, size_t *size);
};

extern struct redis_api redis;

/* The server's own structure for the client of @ctx.  Only caller.c and input.c may use it. */
static inline void *redis_client_of(struct redis_ctx *ctx)
{
	return ((void **)ctx)[2];
}

/* Finds the functions by the context of OnLoad.  NULL, or the name of one that is not there. */
const char *redis_find_api(struct redis_ctx *ctx);
/* A function outside the module API, or NULL if this server version is not supported. */
void *redis_find_internal(const char *name);

#endif
