// SPDX-License-Identifier: GPL-2.0
/* The conditions of propose: --after, --log and --since. */
#include <errno.h>
#include <inttypes.h>
#include <stdio.h>

#include "../cli/output.h"
#include "../core.h"
#include "barrier.h"
#include "condition.h"
#include "outcome.h"
#include "position.h"
#include "stream.h"

int condition_begin(const struct pipeline *pipeline, const char *option)
{
	struct ipc_status status;
	int code, error = ipc_status(pipeline->ipc, pipeline->group, &status);

	if (error)
		return ipc_fail(pipeline->ipc, error);
	if (status.log_format >= PAXOS_LOG_FORMAT_CHECKED)
		return EXIT_DONE;
	/* A lagging node may not have learned yet that the upgrade is finalized. */
	code = barrier_catch_up(pipeline->ipc, pipeline->group, &status);
	/* An empty log has no format yet, so the module decides later. */
	if (code || !status.delivered || status.log_format >= PAXOS_LOG_FORMAT_CHECKED)
		return code;
	return fail(EXIT_REFUSED, "%s needs log format %u, and this log has format %u: once every member is upgraded, run paxosctl upgrade finalize %s",
		    option, PAXOS_LOG_FORMAT_CHECKED, status.log_format, pipeline->group);
}

/* The generation is read first, so the status describes the log that the values can reach. */
int condition_check_log(struct pipeline *pipeline, const uint8_t id[16])
{
	struct ipc_status status;
	struct ipc_log log;
	int code = EXIT_DONE;
	int error = position_read(pipeline->ipc, pipeline->group, &log) ?:
		    ipc_status(pipeline->ipc, pipeline->group, &status);

	if (error)
		return ipc_fail(pipeline->ipc, error);
	pipeline->generation = log.generation;
	/* Before its first slot, a node has at most its peers' log id. */
	if (!status.lineage.known || !status.delivered)
		code = barrier_catch_up(pipeline->ipc, pipeline->group, &status);
	if (!code && !status.lineage.known)
		code = fail(EXIT_UNHEALTHY, "this node does not know its log id yet: try again");
	return code ?: position_check(&status, id,
				      pipeline->conditional ? pipeline->after : UINT64_MAX);
}

static void on_probed(void *context, const struct flight *flight)
{
	*(struct flight *)context = *flight;
}

/*
 * The module reports a client's failed condition as unknown if it has evicted that client, or has
 * forgotten any that was active after the named slot.  This sends a condition that must fail.  Its
 * value cannot be a line, so a client that is still known gets EEXIST.
 */
static int probe_client(const struct pipeline *pipeline, uint64_t generation, uint64_t since)
{
	char *word = "probe\nof --since";
	struct flight answer;
	struct input input;
	struct pipeline probe = {
		.ipc = pipeline->ipc, .group = pipeline->group, .input = &input,
		.timeout_ms = pipeline->timeout_ms, .generation = generation,
		.client = pipeline->client, .sequence = 1,
		.conditional = true, .after = since, .context = &answer, .done = on_probed,
	};
	int error;

	input_words(&input, &word, 1);
	error = pipeline_run(&probe);
	if (error)
		return ipc_fail(pipeline->ipc, error);
	if (answer.refused)
		return fail(ipc_exit_status(-answer.error), "%s", probe.refusal);
	if (answer.error == EBADSLT || answer.error == EEXIST)
		return EXIT_DONE;
	if (answer.error != ESTALE)
		return fail(EXIT_UNHEALTHY, "nothing was proposed: no majority confirmed in time that the client is still known");
	return fail(EXIT_UNKNOWN,
		    "nothing was proposed: the log may have forgotten what client %" PRIu64
		    " has proposed since slot %" PRIu64 ": " STREAM_USE_NEW_ID,
		    pipeline->client, since);
}

int condition_check_client(struct pipeline *pipeline, uint64_t since)
{
	struct ipc_status status;
	struct ipc_log log;
	int error, code = condition_begin(pipeline, "--since") ?:
			  barrier_catch_up(pipeline->ipc, pipeline->group, &status);

	if (code)
		return code;
	error = position_read(pipeline->ipc, pipeline->group, &log);
	if (error)
		return ipc_fail(pipeline->ipc, error);
	if (!log.has_last_value)
		return fail(EXIT_REFUSED, "--since needs paxos.ko 0.9.0: reload the module");
	if (since > log.chosen)
		return fail(EXIT_MISSING, "the log ends at slot %" PRIu64 ", so --since %" PRIu64
			    " is from another log: " STREAM_USE_NEW_ID, log.chosen, since);
	return log.last_value > since ? probe_client(pipeline, log.generation, since) : EXIT_DONE;
}

/* A script that retries in a loop expects to lose, so --brief prints no message. */
static int report_loser(uint64_t last_slot)
{
	char text[80] = "not appended: the log has no value yet";
	int code = outcome_status(EBADSLT);

	if (last_slot)
		snprintf(text, sizeof(text), "not appended: the last value is in slot %" PRIu64,
			 last_slot);
	if (settings.json) {
		print_json(json_pack("{s:o,s:s,s:I}", "error", error_json(code, text),
				     "outcome", "never", "last_slot", (json_int_t)last_slot));
	} else if (settings.brief) {
		printf("%" PRIu64 "\n", last_slot);
		return code;
	}
	return fail(code, "%s", text);
}

int condition_report(const struct pipeline *pipeline, const struct flight *flight)
{
	if (!pipeline->conditional || flight->refused)
		return EXIT_DONE;
	if (flight->error == EBADSLT)
		return report_loser(flight->slot);
	if (flight->error != ESTALE)
		return EXIT_DONE;
	return fail(outcome_status(ESTALE), "outcome unknown: the log has not reached slot %" PRIu64
		    ", or no longer knows this sequence number of client %" PRIu64
		    "; any next value after that slot is the winner: see paxosctl learn %s; if there is none, use a new client id",
		    pipeline->after, pipeline->client, pipeline->group);
}
