// SPDX-License-Identifier: GPL-2.0
/*
 * paxosctl barrier: a slot for a linearizable read.
 *
 * Whoever has learned all through the slot has seen every value that was answered
 * before the command was given.
 */
#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "../commands.h"
#include "../cli/output.h"
#include "barrier.h"

#define POLL_US 2000

/* A barrier changes nothing, so its outcome is not unknown if the group stops. */
static int await_barrier(const struct queued *queued, struct ipc_result *result,
			 char problem[QUEUED_PROBLEM_MAX])
{
	int error = ipc_barrier(queued->ipc, queued->group, queued_left_ms(queued));

	error = queued_await(queued, error, result);
	if (error || result->error != ESHUTDOWN)
		return queued_explain(queued, error, result, problem);
	strcpy(problem, "the group was stopped on this node");
	return EXIT_REFUSED;
}

int barrier_pass(const struct queued *queued, struct ipc_status *status,
		 char problem[QUEUED_PROBLEM_MAX])
{
	char reason[STATUS_REASON_MAX];
	struct ipc_result result;
	int error, code = await_barrier(queued, &result, problem);

	if (code)
		return code;
	for (; !(error = ipc_status(queued->ipc, queued->group, status)); usleep(POLL_US)) {
		if (status->delivered >= result.slot)
			return EXIT_DONE;
		if (!queued_is_over(queued) && !(queued->gives_up && queued->gives_up(queued)))
			continue;
		status_reason(queued->ipc, queued->group, ETIMEDOUT, reason);
		snprintf(problem, QUEUED_PROBLEM_MAX,
			 "this node has learned only %" PRIu64 " of %" PRIu64 " slots%s",
			 status->delivered, result.slot, reason);
		return EXIT_UNHEALTHY;
	}
	return queued_explain(queued, error, NULL, problem);
}

int barrier_catch_up(struct ipc *ipc, const char *group, struct ipc_status *status)
{
	char problem[QUEUED_PROBLEM_MAX];
	struct queued queued;
	int code;

	queued_start(&queued, ipc, group, PAXOS_TIMEOUT_DEFAULT_MS);
	code = barrier_pass(&queued, status, problem);
	if (code == EXIT_UNHEALTHY)
		return fail(code, "%s: retry, or use another node", problem);
	return code ? fail(code, "%s", problem) : EXIT_DONE;
}

static void print_barrier(const struct ipc_result *result, uint64_t took_us)
{
	printf("slot %" PRIu64 "  %" PRIu64 ".%03u ms", result->slot, took_us / 1000,
	       (unsigned int)(took_us % 1000));
	if (result->has_last_value && result->last_value)
		printf("  last value in slot %" PRIu64, result->last_value);
	putchar('\n');
}

static int barrier_run(const struct args *args)
{
	char problem[QUEUED_PROBLEM_MAX];
	struct ipc_result result;
	struct queued queued;
	uint64_t took_us;
	int code = args_words(args, 1, 1);
	struct ipc *ipc = code ? NULL : ipc_get(&code);

	if (!ipc)
		return code;
	queued_start(&queued, ipc, args->word[0], PAXOS_TIMEOUT_DEFAULT_MS);
	code = await_barrier(&queued, &result, problem);
	if (code)
		return fail(code, "%s", problem);
	took_us = now_us() - queued.start_us;
	if (settings.json)
		print_json(json_pack("{s:I,s:o,s:I}", "slot", (json_int_t)result.slot,
				     "last_slot", result.has_last_value ?
				     json_integer(result.last_value) : json_null(),
				     "latency_us", (json_int_t)took_us));
	else if (settings.brief)
		printf("%" PRIu64 "\n", result.slot);
	else
		print_barrier(&result, took_us);
	return EXIT_DONE;
}

COMMAND(barrier, "barrier", barrier_run, CATEGORY_LOG, "GROUP",
	"print a slot for a linearizable read", .example = "kv");
