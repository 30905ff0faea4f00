/* SPDX-License-Identifier: GPL-2.0 */
/* The states in which Redis accepts only some commands. */
#ifndef PAXOS_REDIS_STATE_H
#define PAXOS_REDIS_STATE_H

#include "../server/api.h"

enum state {
	STATE_NORMAL,
	STATE_LOADING,
	STATE_BUSY,		/* a script has exceeded busy-reply-threshold */
};

/* The state that a client's command meets now. */
enum state state_now(void);
/* Would Redis accept this command in @state?  @first is its first argument, or NULL. */
bool state_accepts(enum state state, struct redis_string *name, struct redis_string *first);
/* The error with which Redis rejects the other commands. */
const char *state_error(enum state state);

#endif
