// SPDX-License-Identifier: GPL-2.0
/*
 * A script of the log cannot be killed on one host, and the module API cannot undo its writes.
 * SCRIPT KILL therefore reports the script's position, and the administrator restarts every server
 * with an argument that makes it skip that position when it replays the log.
 */
#include <stdio.h>
#include <string.h>

#include "../clients/command.h"
#include "../log/run.h"
#include "../server/call.h"
#include "review.h"
#include "stuck.h"

#define SKIPS_MAX 64

struct position {
	unsigned long long slot;
	unsigned int script;	/* counted from 1 in each slot */
};

static struct {
	struct position current;
	struct position skip[SKIPS_MAX];
	unsigned int skips;
} stuck;

bool stuck_skip(const char *text)
{
	struct position position;
	char rest;

	if (stuck.skips == SKIPS_MAX || text[strspn(text, "0123456789.")] ||
	    sscanf(text, "%llu.%u%c", &position.slot, &position.script, &rest) != 2)
		return false;
	stuck.skip[stuck.skips++] = position;
	return true;
}

void stuck_note(struct redis_filter *filter)
{
	if (stuck.current.slot != run.slot)
		stuck.current = (struct position){ .slot = run.slot };
	stuck.current.script++;
	for (unsigned int i = 0; i < stuck.skips; i++) {
		if (stuck.skip[i].slot != run.slot || stuck.skip[i].script != stuck.current.script)
			continue;
		redis.log(call_ctx, "warning", "paxos: skipped script %llu.%u as configured",
			  stuck.current.slot, stuck.current.script);
		review_refuse(filter, "ERR paxos: the administrator skipped this script");
		return;
	}
}

static int unkillable(struct redis_ctx *ctx, struct redis_string **argv, int argc)
{
	return answer_errorf(ctx,
			     "UNKILLABLE paxos: the script runs on all hosts. If it never ends, restart all servers with the module argument skip-script %llu.%u (see paxos-redis(7))",
			     stuck.current.slot, stuck.current.script);
}

/* SCRIPT KILL or FUNCTION KILL during a script.  A read-only script runs here alone. */
static bool is_kill(struct redis_filter *filter)
{
	if (!call_under_way() || redis.filter_count(filter) != 2 || !filter_has(filter, 1, "kill"))
		return false;
	if (call_mode != CALL_READ)
		filter_rename(filter, "paxos.unkillable");
	return true;
}

void stuck_open(void)
{
	command_named("script")->is_plain = is_kill;
	command_named("function")->is_plain = is_kill;
	command_add("paxos.unkillable", -1, unkillable, "allow-busy deny-script", 0);
}
