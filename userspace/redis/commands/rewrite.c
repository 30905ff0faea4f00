// SPDX-License-Identifier: GPL-2.0
/* Checks and rewrites the commands that the module runs, and those that its scripts call. */
#include "../clients/access.h"
#include "../clients/denial.h"
#include "../clients/memory.h"
#include "../log/run.h"
#include "../migrate/import.h"
#include "deadline.h"
#include "review.h"
#include "rewrite.h"
#include "verdicts.h"

static bool for_script;

bool rewrite_for_script(void)
{
	return for_script;
}

void rewrite(struct redis_filter *filter, const struct command *command, enum call_mode mode)
{
	static bool wrote;	/* this script, so that it may go on */
	bool script = mode == CALL_SCRIPT;

	/* Rules 1 leave the error for an unknown command to the server. */
	if (run.rules < 2 && command && command->absent && command->verdict &&
	    command->verdict->rules >= 6)
		command = NULL;
	wrote &= script;
	for_script = script;
	if (script && run.rules >= 4)
		deadline_settle(0);
	if (mode != CALL_READ && !review_call(filter, command, script))
		return;
	if (!command || import_excludes(filter, command, mode != CALL_READ))
		return;
	/* Scripts that only read, too: what the module's own commands call nobody judges. */
	if (mode != CALL_ENTRY && command->class == COMMAND_REFUSED && !command->for_scripts) {
		review_refuse_in_script(filter);
		return;
	}
	if (mode != CALL_ENTRY && !access_allows(filter)) {
		denial_log_script(filter);
		review_refuse(filter, access_denial() ?:
			      "NOPERM this user has no permissions to run this command in a script or to access its keys");
		return;
	}
	if (script && run.full && !wrote && command->grows) {
		review_refuse(filter, MEMORY_SHORT);
		return;
	}
	wrote |= script && command->class == COMMAND_WRITE;
	if (script && command->only_clients)
		review_refuse_in_script(filter);
	else if (command->alike && (script || !command->in_scripts))
		command->alike(filter);
	else if (script && command_varies(command, run.rules))
		review_refuse_in_script(filter);
	review_nested(filter);
	if (script)
		access_allow_rewritten(filter, command);
	if (mode == CALL_ENTRY && command->runs_others && !filter_has(filter, 0, "paxos.error"))
		access_begin_script();
}
