// SPDX-License-Identifier: GPL-2.0
/*
 * An entry cannot be withdrawn from the log, a script cannot be killed on one host, and the module
 * API cannot undo writes.  A server therefore reports the position at which it is stuck, and the
 * administrator restarts every server with an argument that makes it skip that position.
 */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "../../lib/log/skip.h"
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
	unsigned long long last;	/* a range ends with this slot; 0: it is no range */
};

static struct {
	struct position script;	/* the current one */
	struct position skip[SKIPS_MAX];
	unsigned int skips;
} stuck;

static bool parse(const char *name, const char *text, struct position *position)
{
	int length;

	if (sscanf(text, "%llu.%u%n", &position->slot, &position->number, &length) != 2)
		return false;
	/* Stored settings from before rules 4 have no check digits. */
	if (position->unit == STUCK_SCRIPT && !text[length])
		return !text[strspn(text, "0123456789.")];
	if (position->unit == STUCK_OPERATION && text[length] && strchr(text + length + 1, '-'))
		position->last = strtoull(text + length + 1, NULL, 10);
	return !strcmp(text,
		       skip_range(name, position->slot, position->number, position->last).text);
}

bool stuck_skip(enum stuck_unit unit, const char *text)
{
	const char *name = unit == STUCK_SCRIPT ? SKIP_SCRIPT : SKIP_ENTRY;
	struct position position = { .unit = unit };

	if (!parse(name, text, &position)) {
		redis.log(NULL, "warning",
			  "paxos: \"%s %s\" is mistyped or incomplete: copy the whole argument from another host, or from %s",
			  name, text,
			  unit == STUCK_SCRIPT ? "the reply to SCRIPT KILL" : "paxosctl status");
		return false;
	}
	if (stuck.skips == SKIPS_MAX)
		return false;
	stuck.skip[stuck.skips++] = position;
	return true;
}

static uint32_t next_skip(enum stuck_unit unit, uint32_t number)
{
	uint32_t next = UINT32_MAX;

	for (const struct position *skip = stuck.skip; skip < stuck.skip + stuck.skips; skip++) {
		if (skip->unit != unit || run.slot < skip->slot)
			continue;
		if (run.slot == skip->slot && skip->number >= number)
			next = skip->number < next ? skip->number : next;
		else if (run.slot <= skip->last)
			return number;
	}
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
	struct skip_value value = skip_value(SKIP_SCRIPT, stuck.script.slot, stuck.script.number);

	return answer_errorf(ctx,
			     "UNKILLABLE paxos: the script runs on all hosts. If it never ends, restart all servers with the module argument %s %s (see paxos-redis(7))",
			     SKIP_SCRIPT, value.text);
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
