// SPDX-License-Identifier: GPL-2.0
/*
 * Lets the server start although its configuration loads this module more than once.
 *
 * CONFIG REWRITE adds a loadmodule line to the main file even if an included file has one, and the
 * server exits if any load fails.  A duplicate therefore succeeds, as an empty module with another
 * name.  It may come from another file, so it cannot rely on the variables of the first load.
 */
#include <string.h>

#include "bytes.h"
#include "call.h"
#include "duplicate.h"

#define MODULE_NAME "paxos"
#define DUPLICATE_NAME MODULE_NAME "-duplicate-%d"

static struct bytes first_arguments;

static void join(struct bytes *line, struct redis_string **argv, int argc)
{
	for (int i = 0; i < argc; i++) {
		const char *word = redis.text(argv[i], NULL);

		bytes_put(line, " ", !!i);
		bytes_put(line, word, strlen(word));
	}
	bytes_put(line, "", 1);
}

bool duplicate_register(struct redis_ctx *ctx, struct redis_string **argv, int argc)
{
	const char *name = MODULE_NAME;
	int duplicates = 0;

	while (redis.is_loaded(name))
		name = formatted(DUPLICATE_NAME, ++duplicates);
	redis.set_attributes(ctx, name, 1, REDIS_API_VERSION);
	if (duplicates)
		return false;
	first_arguments.size = 0;
	join(&first_arguments, argv, argc);
	return true;
}

static bool has_clients(struct redis_ctx *ctx)
{
	struct redis_reply *list = call_plain(ctx, "CLIENT", "c", "LIST");
	bool any = list && redis.reply_length(list);

	call_free(list);
	return any;
}

int duplicate_load(struct redis_ctx *ctx, struct redis_string **argv, int argc)
{
	struct bytes arguments = { 0 };

	if (has_clients(ctx)) {
		redis.log(ctx, "warning",
			  "paxos: the module is already loaded: restart the server to upgrade it or to change its arguments");
		return REDIS_ERR;
	}
	join(&arguments, argv, argc);
	if (!first_arguments.size || strcmp((char *)arguments.at, (char *)first_arguments.at))
		redis.log(ctx, "warning",
			  "paxos: only the first loadmodule line for this module applies: ignoring the line with the arguments \"%s\"",
			  (char *)arguments.at);
	bytes_free(&arguments);
	return REDIS_OK;
}

void duplicate_unload(struct redis_ctx *ctx)
{
	const char *name;

	for (int number = 1; redis.is_loaded(name = formatted(DUPLICATE_NAME, number)); number++)
		redis.free_reply(call_plain(ctx, "MODULE", "Ecc", "UNLOAD", name));
}
