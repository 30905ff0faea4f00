// SPDX-License-Identifier: GPL-2.0
/* A server is refused only if it cannot work, because many work well with a command renamed. */
#include <errno.h>
#include <string.h>

#include "call.h"
#include "host.h"
#include "names.h"
#include "renamed.h"

#define ADVICE "restrict it with an ACL instead"

/* divergence/check.c reports the commands that a comparison needs. */
static const struct need {
	const char *names;
	const char *loss;	/* NULL: the module cannot work */
} needs[] = {
	{ "COMMAND CONFIG", NULL },
	{ "ACL", "the scripts of this host's clients cannot call any command" },
	{ "BGSAVE", "only save points and SAVE free the journal or make a snapshot for a peer" },
	{ "CLIENT", "this host cannot disconnect all of its clients when it is down" },
	{ "FUNCTION", "this host cannot load a peer's snapshot" },
	{ "INFO", "this host does not notice that a save has failed" },
	{ "KEYS", "a script's SCAN finds nothing, and its RANDOMKEY fails" },
	{ "MODULE", "this host cannot tell which modules a snapshot needs" },
	{ "SAVE", "this host cannot keep a copy of unsaved data that does not match the log" },
};

bool renamed_is(const char *name, size_t size)
{
	struct redis_string *word = redis.string(NULL, name, size);
	int count, *keys;
	bool renamed;

	errno = 0;
	keys = redis.command_keys(call_ctx, &word, 1, &count, NULL);
	renamed = !keys && errno == ENOENT;
	redis.free(keys);
	redis.free_string(NULL, word);
	return renamed;
}

const char *renamed_check(void)
{
	for (size_t i = 0; i < sizeof(needs) / sizeof(*needs); i++) {
		for (struct names each = names_in(needs[i].names); names_next(&each);) {
			if (!renamed_is(each.name, strlen(each.name)))
				continue;
			if (!needs[i].loss)
				return formatted("%s must not be renamed: " ADVICE, each.name);
			redis.log(call_ctx, "warning", "paxos: %s is renamed, so %s: " ADVICE,
				  each.name, needs[i].loss);
		}
	}
	return NULL;
}
