/* SPDX-License-Identifier: GPL-2.0 */
#ifndef PAXOS_REDIS_CALL_H
#define PAXOS_REDIS_CALL_H

#include "api.h"
#include "host.h"

/* Redis runs commands for clients, scripts and this module, and the filter sees them all. */
enum call_mode {
	CALL_NONE,		/* a client's own */
	CALL_PLAIN,		/* as it is */
	CALL_READ,		/* a client's read, here and now */
	CALL_ENTRY,		/* of the log: must come to the same on every host */
	CALL_SCRIPT,		/* by a script of the log: the same */
};

extern enum call_mode call_mode;
/* In which this module runs all that is not a client's own. */
extern struct redis_ctx *call_ctx;

void call_open(struct redis_ctx *ctx);

/* A script that runs long lets the event loop turn, but for timers: nothing else may run then. */
static inline bool call_under_way(void)
{
	return call_mode != CALL_NONE;
}

/* Sets @mode for what is called next; returns what it was, to be set again afterwards. */
enum call_mode call_enter(enum call_mode mode);
void call_leave(enum call_mode before);

/* Runs @argv in call_ctx, and takes the strings, not the array.  @format ends with "v". */
struct redis_reply *call_command(enum call_mode mode, const char *format,
				 struct redis_string **argv, int argc);
/* For the filter, first of all: Redis has its own references to the strings of call_command(). */
void call_begun(void);

/* Runs @argv unchanged, in the protocol version of the client of @ctx. */
struct redis_reply *call_argv(struct redis_ctx *ctx, struct redis_string **argv, int argc);
/* The same as a command handler, which sends the reply to the client. */
int call_through(struct redis_ctx *ctx, struct redis_string **argv, int argc);
/* Sends @reply to the client and frees it.  Returns REDIS_OK. */
int call_answer(struct redis_ctx *ctx, struct redis_reply *reply);
#define answer_errorf(ctx, ...) redis.answer_error(ctx, formatted(__VA_ARGS__))
/* Frees @reply.  It may be NULL, which a failed call without the flag E returns. */
void call_free(struct redis_reply *reply);
/* Where @text is in the string or error @reply, which may be NULL.  NULL if it is not there. */
const char *reply_contains(struct redis_reply *reply, const char *text);
/* True if the array @reply has the element @text. */
bool reply_has(struct redis_reply *reply, const char *text);
/* The value after @name in an array of names and values, or NULL. */
struct redis_reply *reply_field(struct redis_reply *reply, const char *name);
#define reply_is_array(reply) (redis.reply_type(reply) == REDIS_REPLY_ARRAY)
#define reply_is_error(reply) (redis.reply_type(reply) == REDIS_REPLY_ERROR)

/* The length of a key, or 0 if its type is not @type.  @mode is for open_key(). */
size_t call_key_length(struct redis_ctx *ctx, struct redis_string *name, int type, int mode);
/* Does not touch the key. */
enum redis_key_type call_key_type(struct redis_ctx *ctx, struct redis_string *name);

/* What CONFIG GET says of @name; empty: nothing. */
void call_setting(const char *name, char *value, size_t size);
/* The same for a numeric setting; 0 if there is none. */
long long call_number(const char *name);
/* CONFIG SET, ignoring errors. */
void call_set(const char *name, const char *value);
/* True if this section of INFO contains @text. */
bool call_info_has(const char *section, const char *text);

/* Some words, plainly; the caller frees the reply. */
#define call_plain(ctx, command, ...) ({ \
	enum call_mode before_ = call_enter(CALL_PLAIN); \
	struct redis_reply *reply_ = redis.call(ctx, command, __VA_ARGS__); \
	call_leave(before_); \
	reply_; \
})

#endif
