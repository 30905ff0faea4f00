// SPDX-License-Identifier: GPL-2.0
/*
 * An entry cannot be withdrawn from the log, a script cannot be killed on one host, and the module
 * API cannot undo writes.  A server therefore reports the position at which it is stuck, and the
 * administrator restarts every server with an argument that makes it skip that position.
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
	enum stuck_unit unit;
	unsigned long long slot;
	unsigned int number;	/* counted from 1 in each slot */
};

static struct {
	struct position script;	/* the current one */
	struct position skip[SKIPS_MAX];
	unsigned int skips;
} stuck;

bool stuck_skip(enum stuck_unit unit, const char *text)
{
	struct position position = { .unit = unit };
	char rest;

	if (stuck.skips == SKIPS_MAX || text[strspn(text, "0123456789.")] ||
	    sscanf(text, "%llu.%u%c", &position.slot, &position.number, &rest) != 2)
		return false;
	stuck.skip[stuck.skips++] = position;
	return true;
}

static uint32_t next_skip(enum stuck_unit unit, uint32_t number)
{
	uint32_t next = UINT32_MAX;

	for (const struct position *skip = stuck.skip; skip < stuck.skip + stuck.skips; skip++)
		if (skip->unit == unit && skip->slot == run.slot && skip->number >= number &&
		    skip->number < next)
			next = skip->number;
	return next;
}

uint32_t stuck_next_operation(uint32_t number)
{
	return next_skip(STUCK_OPERATION, number);
}

void stuck_note(struct redis_filter *filter)
{
	if (stuck.script.slot != run.slot)
		stuck.script = (struct position){ .slot = run.slot };
	stuck.script.number++;
	if (next_skip(STUCK_SCRIPT, stuck.script.number) != stuck.script.number)
		return;
	redis.log(call_ctx, "warning", "paxos: skipped script %llu.%u as configured",
		  stuck.script.slot, stuck.script.number);
	review_refuse(filter, "ERR paxos: the administrator skipped this script");
}

static int unkillable(struct redis_ctx *ctx, struct redis_string **argv, int argc)
{
	return answer_errorf(ctx,
			     "UNKILLABLE paxos: the script runs on all hosts. If it never ends, restart all servers with the module argument skip-script %llu.%u (see paxos-redis(7))",
			     stuck.script.slot, stuck.script.number);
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
