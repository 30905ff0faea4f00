// SPDX-License-Identifier: GPL-2.0
/* Asks the server which commands it accepts while it loads data or runs a slow script. */
#include <stdio.h>

#include "../server/call.h"
#include "state.h"

enum state state_now(void)
{
	int flags = redis.ctx_flags(NULL);

	if (flags & REDIS_CTX_LOADING)
		return STATE_LOADING;
	return flags & REDIS_CTX_LUA ? STATE_BUSY : STATE_NORMAL;
}

bool state_accepts(enum state state, struct redis_string *name, struct redis_string *first)
{
	struct redis_reply *reply, *found;
	char subcommand[128];
	bool accepts;

	if (state == STATE_NORMAL)
		return true;
	snprintf(subcommand, sizeof(subcommand), "%.60s|%.60s", redis.text(name, NULL),
		 first ? redis.text(first, NULL) : "");
	reply = call_plain(call_ctx, "COMMAND", "ccs", "INFO", subcommand, name);
	if (!reply)
		return false;
	found = redis.reply_element(reply, 0);
	if (redis.reply_type(found) != REDIS_REPLY_ARRAY)
		found = redis.reply_element(reply, 1);
	accepts = redis.reply_type(found) == REDIS_REPLY_ARRAY &&
		  reply_has(redis.reply_element(found, 2),
			    state == STATE_BUSY ? "allow_busy" : "loading");
	redis.free_reply(reply);
	return accepts;
}

const char *state_error(enum state state)
{
	if (state == STATE_LOADING)
		return "LOADING Redis is loading the dataset in memory";
	return "BUSY Redis is busy running a script. "
	       "You can only call SCRIPT KILL or SHUTDOWN NOSAVE.";
}
