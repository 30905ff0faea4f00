// SPDX-License-Identifier: GPL-2.0
/*
 * The slot of the log that a script runs in: a number that is the same on all hosts and only grows,
 * whatever becomes of the data.  So it can be the fencing token of a lock.
 */
#include "../clients/command.h"
#include "../log/run.h"
#include "slot.h"

static int answer_slot(struct redis_ctx *ctx, struct redis_string **argv, int argc)
{
	return redis.answer_integer(ctx, run.slot);
}

void slot_open(void)
{
	struct command *command = command_add("paxos.slot", 1, answer_slot, "", 0);

	command->for_scripts = true;
	command->why = "only scripts can call it";
}
