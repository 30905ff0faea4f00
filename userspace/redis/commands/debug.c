// SPDX-License-Identifier: GPL-2.0
/* Refuses the debugging commands that would destroy data. */
#include "../clients/command.h"
#include "../clients/session.h"
#include "../log/entry.h"
#include "debug.h"

/* These empty the databases before they read a file, and do not exit if it is missing. */
static bool keeps_data(struct redis_filter *filter)
{
	if (!filter_has(filter, 1, "reload"))
		return !filter_has(filter, 1, "loadaof");
	return !filter_contains(filter, 2, "nosave") || filter_contains(filter, 2, "noflush");
}

static int refuse_debug(struct redis_ctx *ctx, struct redis_string **argv, int argc)
{
	if (argc > 1 && is_word(argv[1], "reload"))
		return redis.answer_error(ctx,
					  "ERR paxos: DEBUG RELOAD must save first: omit NOSAVE, or restart the server");
	return redis.answer_error(ctx, "ERR paxos: the log replaces the append-only file");
}

/* The user of the Lua debugger expects a rollback, but every host would run the script. */
static bool pack_script(struct redis_ctx *ctx, struct redis_string **argv, int argc,
			struct bytes *operation)
{
	if (argc >= 3 && is_word(argv[1], "debug")) {
		struct session *session = session_make(ctx);

		session->debugs = is_word(argv[2], "yes") || is_word(argv[2], "sync");
		if (session->debugs) {
			redis.answer_error(ctx, DEBUG_NO_SCRIPTS);
			return false;
		}
	}
	return entry_pack(ctx, argv, argc, operation);
}

void debug_open(void)
{
	command_take_over("debug", refuse_debug, keeps_data);
	command_named("script")->pack = pack_script;
}
