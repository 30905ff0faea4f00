// SPDX-License-Identifier: GPL-2.0
/* A server is refused only if it cannot work, because many work well with a command renamed. */
#include <errno.h>
#include <stdio.h>
#include <string.h>

#include "call.h"
#include "host.h"
#include "names.h"
#include "renamed.h"

#define ADVICE "restrict it with an ACL instead"
#define WARNING "%s is renamed, so %s: " ADVICE

/* divergence/check.c reports the commands that a comparison needs. */
static const struct need {
	const char *names;
	const char *loss;	/* NULL: the module cannot work */
	bool serious;		/* paxosctl status shows it too */
} needs[] = {
	{ "COMMAND CONFIG", NULL, true },
	{ "ACL", "the scripts of this host's clients cannot call any command", true },
	{ "BGSAVE", "only save points and SAVE free the journal or supply a peer", true },
	{ "CLIENT", "this host cannot disconnect all of its clients when it is down", false },
	{ "FUNCTION", "this host cannot load a peer's snapshot", true },
	{ "INFO", "this host does not notice that a save has failed", false },
	{ "KEYS", "SCAN and RANDOMKEY do not work in scripts that may write", false },
	{ "MODULE", "this host cannot tell which modules a snapshot needs", false },
	{ "SAVE", "this host cannot keep unsaved data that does not match the log", false },
};

static char warning[160];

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
			redis.log(call_ctx, "warning", "paxos: " WARNING, each.name, needs[i].loss);
			if (needs[i].serious)
				snprintf(warning, sizeof(warning), WARNING, needs[i].names,
					 needs[i].loss);
		}
	}
	return NULL;
}

const char *renamed_warning(void)
{
	return warning[0] ? warning : NULL;
}
