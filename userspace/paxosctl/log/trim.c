// SPDX-License-Identifier: GPL-2.0
/*
 * paxosctl trim and snapshot-installed: what an application that keeps its own
 * snapshots tells the node.  The first gives room back, the second lets a node
 * learn on that was behind every peer's trim point.
 */
#include <errno.h>
#include <inttypes.h>
#include <stdio.h>

#include "../health/guard.h"
#include "../commands.h"
#include "../cli/output.h"
#include "../health/queued.h"
#include "claim.h"

static int slot_words(const struct args *args, uint64_t *slot)
{
	int code = args_words(args, 2, 2);

	if (!code && !parse_u64(args->word[1], 1, INT64_MAX, slot))
		code = args_fail(args, "'%s' is not a slot number", args->word[1]);
	return code;
}

static const struct option_row trim_options[] = {
	{ "all", .help = "also ask the other running nodes to trim" },
	{ 0 },
};

/* A state machine's trim is meant for all members, but waits only for the reachable ones. */
static void warn_of_untrimmed(struct ipc *ipc, const char *group, uint64_t slot)
{
	struct ipc_status status;

	if (ipc_status(ipc, group, &status) || status.kernel != PAXOS_KERNEL_MACHINE)
		return;
	for (unsigned int i = 0; i < status.peers; i++)
		if (status.peer[i].member && status.peer[i].trim < slot)
			warning("node %u has not confirmed the trim, so it may still restore an older checkpoint; see its status, then repeat this command",
				status.peer[i].node);
}

static int trim_run(const struct args *args)
{
	struct ipc_result result;
	struct queued queued;
	uint64_t slot;
	int error, code = slot_words(args, &slot);
	struct ipc *ipc = code ? NULL : ipc_get(&code);

	if (!ipc)
		return code;
	queued_start(&queued, ipc, args->word[0], PAXOS_TIMEOUT_DEFAULT_MS);
	code = args->force ? EXIT_DONE : guard_trim(&queued, slot);
	if (code)
		return code;
	error = ipc_trim(ipc, queued.group, slot, args_has(args, "all"), queued.timeout_ms);
	code = queued_end(&queued, error, &result);
	if (!code || code == queued_status(ETIMEDOUT))
		warn_of_untrimmed(ipc, queued.group, slot);
	if (code)
		return code;
	if (settings.json)
		print_json(json_pack("{s:s,s:I,s:I}", "group", queued.group,
				     "trimmed", (json_int_t)result.slot,
				     "first", (json_int_t)result.slot + 1));
	else if (settings.brief)
		printf("%" PRIu64 "\n", result.slot);
	else
		printf("group %s: trimmed through slot %" PRIu64 "%s\n", queued.group, result.slot,
		       args_has(args, "all") ?
		       "; the reachable peers were also asked to trim" : "");
	claims_warn(ipc, queued.group, result.slot);
	return EXIT_DONE;
}

static int snapshot_installed_run(const struct args *args)
{
	struct ipc_result result;
	struct queued queued;
	uint64_t slot;
	int error, code = slot_words(args, &slot);
	struct ipc *ipc = code ? NULL : ipc_get(&code);

	if (!ipc)
		return code;
	queued_start(&queued, ipc, args->word[0], PAXOS_TIMEOUT_DEFAULT_MS);
	code = args->force ? EXIT_DONE : guard_discard(&queued, slot);
	if (code)
		return code;
	error = ipc_snapshot_installed(ipc, queued.group, slot, queued.timeout_ms);
	code = queued_end(&queued, error, &result);
	if (code)
		return code;
	if (settings.json)
		print_json(json_pack("{s:s,s:I,s:I}", "group", queued.group,
				     "installed", (json_int_t)result.slot,
				     "first", (json_int_t)result.slot + 1));
	else if (!settings.brief)
		printf("group %s: learning resumes from slot %" PRIu64 "\n", queued.group,
		       result.slot + 1);
	return EXIT_DONE;
}

COMMAND(trim, "trim", trim_run, CATEGORY_SPACE, "GROUP SLOT",
	"discard the log through SLOT on this node", .example = "kv 5000", .options = trim_options,
	.notes = "This cannot be undone, so save the application's state through SLOT first. A "
		 "kernel state machine first writes a checkpoint, and all nodes trim to that.",
	.changes = true, .force = "discard slots that a claim or a tie-breaker keeps");
COMMAND(snapshot_installed, "snapshot-installed", snapshot_installed_run, CATEGORY_SPACE,
	"GROUP SLOT", "resume learning after installing a snapshot through SLOT",
	.example = "kv 5000", .changes = true,
	.notes = "The node skips the slots through SLOT, so the application on this host must "
		 "already have their state.",
	.force = "discard slots that libpaxos or Redis has not saved");
