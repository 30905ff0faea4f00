// SPDX-License-Identifier: GPL-2.0
/* propose --after: what a conditional value needs, and how a failed condition is reported. */
#include <errno.h>
#include <inttypes.h>
#include <stdio.h>

#include "../cli/output.h"
#include "../core.h"
#include "barrier.h"
#include "condition.h"
#include "outcome.h"

int condition_begin(const struct pipeline *pipeline)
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
	return fail(EXIT_REFUSED, "--after needs log format %u, and this log has format %u: once every member is upgraded, run paxosctl upgrade finalize %s",
		    PAXOS_LOG_FORMAT_CHECKED, status.log_format, pipeline->group);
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
