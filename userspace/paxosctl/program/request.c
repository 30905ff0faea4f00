// SPDX-License-Identifier: GPL-2.0
/* Finds the programs that run on libpaxos, and sends them requests through the log. */
#include <errno.h>
#include <poll.h>

#include "../cli/output.h"
#include "../log/outcome.h"
#include "request.h"

#define PAUSE_MS 20
#define ASK_AGAIN_MS 500	/* for a result that the receive buffer refused */
#define GRACE_MS 5000		/* beyond the timeout, for the kernel's result */

static bool find(const struct ipc_status *status, const char *name, struct application *app)
{
	*app = (struct application){ 0 };
	while (application_next(status, app))
		if (!strcmp(app->name, name))
			return true;
	app->replicas = 0;
	return false;
}

bool program_find(const struct ipc_status *status, struct application *program)
{
	return find(status, "libpaxos", program);
}

int program_check(const struct queued *queued, struct ipc_status *status, const char *redis)
{
	int error = ipc_status(queued->ipc, queued->group, status);
	struct application app;

	if (error)
		return ipc_fail(queued->ipc, error);
	if (find(status, "redis", &app))
		return fail(EXIT_REFUSED, "group %s runs Redis: %s", queued->group, redis);
	if (status->kernel == PAXOS_KERNEL_MACHINE)
		return fail(EXIT_REFUSED,
			    "group %s runs a kernel state machine, not libpaxos: its state is in the log, so paxosctl backup GROUP FILE is a complete backup",
			    queued->group);
	if (log_is_reserved(status) || !program_find(status, &app))
		return fail(EXIT_REFUSED,
			    "group %s has no program that uses libpaxos with a directory: see libpaxos(3)",
			    queued->group);
	return EXIT_DONE;
}

struct proposal {
	uint64_t cookie;
	uint32_t sequence;
	bool ended;
	int refusal;
	struct ipc_result result;
};

static void on_result(void *context, const struct ipc_result *result)
{
	struct proposal *proposal = context;

	if (result->cookie != proposal->cookie)
		return;
	proposal->result = *result;
	proposal->ended = true;
}

static void on_refused(void *context, uint32_t sequence, int error)
{
	struct proposal *proposal = context;

	if (sequence != proposal->sequence)
		return;
	proposal->refusal = error;
	proposal->ended = true;
}

static int await_result(struct ipc *ipc, struct proposal *proposal, uint32_t timeout_ms)
{
	const struct ipc_answers answers = { proposal, on_result, on_refused, NULL };
	uint64_t end_us = now_us() + (timeout_ms + GRACE_MS) * 1000ull;
	int error = 0;

	while (!error && !proposal->ended && now_us() < end_us) {
		error = ipc_answers(ipc, &answers, ASK_AGAIN_MS);
		if (!proposal->ended && (!error || error == -ENOBUFS))
			error = ipc_results_again(ipc);
	}
	return proposal->ended ? proposal->refusal : error;
}

int program_ask(const struct queued *queued, enum marker_request request, uint16_t node,
		uint64_t *slot)
{
	/* The other commands of a batch count their cookies from 1. */
	struct proposal proposal = { .cookie = ~now_us(), .result.error = ETIMEDOUT };
	uint32_t left_ms = queued_left_ms(queued);
	unsigned char entry[ENTRY_HEAD_BYTES];
	const struct ipc_proposal marker = {
		.value = entry,
		.length = sizeof(entry),
		.cookie = proposal.cookie,
		.timeout_ms = settings.timeout_ms ? left_ms : PAXOS_TIMEOUT_DEFAULT_MS,
	};
	char text[160], reason[STATUS_REASON_MAX];
	int error = ipc_propose_begin(queued->ipc, queued->group,
				      sizeof(entry) + IPC_PROPOSAL_OVERHEAD);

	marker_write(entry, request, node, left_ms);
	if (!error)
		ipc_propose_add(queued->ipc, &marker);
	error = error ?: ipc_propose_send(queued->ipc, &proposal.sequence) ?:
		await_result(queued->ipc, &proposal, marker.timeout_ms);
	if (error)
		return ipc_fail(queued->ipc, error);
	*slot = proposal.result.slot;
	error = proposal.result.error;
	if (!error)
		return EXIT_DONE;
	outcome_text(error, proposal.result.message, marker.timeout_ms, text, sizeof(text));
	status_reason(queued->ipc, queued->group, error, reason);
	return fail(outcome_status(error), "cannot put the request into the log: %s%s",
		    error == ENOSPC ? "the journal is full" : text, reason);
}

bool program_pause(const struct queued *queued)
{
	if (queued_is_over(queued))
		return false;
	poll(NULL, 0, PAUSE_MS);
	return true;
}
