// SPDX-License-Identifier: GPL-2.0
/*
 * Waiting for a command that the kernel queued, and what its failure is called.
 *
 * The kernel answers within the timeout that it was given.  Should it stay silent
 * for longer, the tool answers in its place: outcome unknown.
 */
#include <errno.h>
#include <stdio.h>
#include <string.h>

#include "../application/application.h"
#include "../cli/output.h"
#include "queued.h"
#include "verdict.h"

#define GRACE_MS 5000		/* beyond the timeout, for the kernel's answer */
#define MEANWHILE_MS 200

void queued_start(struct queued *queued, struct ipc *ipc, const char *group,
		  uint32_t default_ms)
{
	*queued = (struct queued) {
		.ipc = ipc,
		.group = group,
		.start_us = now_us(),
		.timeout_ms = settings.timeout_ms ? (uint32_t)settings.timeout_ms : default_ms,
	};
}

uint32_t queued_left_ms(const struct queued *queued)
{
	uint64_t passed_ms = (now_us() - queued->start_us) / 1000;

	return passed_ms < queued->timeout_ms ? queued->timeout_ms - passed_ms : 1;
}

bool queued_is_over(const struct queued *queued)
{
	return now_us() - queued->start_us >= queued->timeout_ms * 1000ull;
}

int queued_await(const struct queued *queued, int error, struct ipc_result *result)
{
	uint64_t end_us = queued->start_us + (queued->timeout_ms + GRACE_MS) * 1000ull;
	uint64_t now = now_us();

	if (error)
		return error;
	for (; now < end_us; now = now_us()) {
		error = ipc_await(queued->ipc, result, queued->meanwhile || queued->gives_up ?
							MEANWHILE_MS : (end_us - now) / 1000 + 1);
		if (error != -ETIMEDOUT)
			return error;
		if (queued->meanwhile)
			queued->meanwhile(queued->context);
		if (queued->gives_up && queued->gives_up(queued))
			break;
	}
	memset(result, 0, sizeof(*result));
	result->error = now < end_us ? EHOSTUNREACH : ETIMEDOUT;
	return 0;
}

int queued_status(int error)
{
	switch (error) {
	case 0:
		return EXIT_DONE;
	case ETIMEDOUT:
	case EIO:
	case ESHUTDOWN:
		return EXIT_UNKNOWN;
	case EHOSTUNREACH:
	case ENOSPC:
		return EXIT_UNHEALTHY;
	}
	return ipc_exit_status(-error);
}

static const char *skip_prefix(const char *text, const char *prefix)
{
	return strncmp(text, prefix, strlen(prefix)) ? text : text + strlen(prefix);
}

void status_reason(struct ipc *ipc, const char *group, int error, char text[STATUS_REASON_MAX])
{
	const char *reason;
	struct ipc_status status;
	struct verdict verdict;

	text[0] = '\0';
	if ((error != EHOSTUNREACH && error != ETIMEDOUT && error != ENOSPC) ||
	    ipc_status(ipc, group, &status))
		return;
	/* The caller says that the journal is full, which this warning would contradict. */
	if (error == ENOSPC && status.reason_code == PAXOS_REASON_JOURNAL_FILLING &&
	    !has_application(&status))
		return;
	verdict_of(&status, &verdict);
	reason = skip_prefix(status.reason[0] ? verdict.reason : "", "no quorum: ");
	if (error == ENOSPC)
		reason = skip_prefix(reason, "the journal is almost full: ");
	if (*reason)
		snprintf(text, STATUS_REASON_MAX, " (%.*s)", STATUS_REASON_MAX - 4, reason);
}

/* What stands in for a message that the kernel did not give. */
static const char *error_text(int error)
{
	switch (error) {
	case ETIMEDOUT:
	case EIO:
		return "outcome unknown";
	case EHOSTUNREACH:
		return "no quorum, or this node is busy; nothing was changed";
	case EAGAIN:
		return "the node has not caught up";
	case EBUSY:
		return "another change is in progress";
	case ERANGE:
		return "that slot is not chosen and durable yet";
	case ESTALE:
		return "that slot is trimmed";
	case ENOSPC:
		return "the journal is full until the log is trimmed";
	case ESHUTDOWN:
		return "the group was stopped before it replied: outcome unknown";
	}
	return strerror(error);
}

int queued_explain(const struct queued *queued, int error, const struct ipc_result *result,
		   char problem[QUEUED_PROBLEM_MAX])
{
	char reason[STATUS_REASON_MAX] = "", late[48] = "";
	const char *text;

	if (error) {
		snprintf(problem, QUEUED_PROBLEM_MAX, "%s", ipc_error_text(queued->ipc, error));
		return ipc_exit_status(error);
	}
	if (!result->error)
		return EXIT_DONE;
	text = result->message[0] ? result->message : error_text(result->error);
	if (result->error == ETIMEDOUT)
		snprintf(late, sizeof(late), "timed out after %.*f s: ",
			 queued->timeout_ms < 100 ? 3 : 1, queued->timeout_ms / 1000.0);
	status_reason(queued->ipc, queued->group, result->error, reason);
	snprintf(problem, QUEUED_PROBLEM_MAX, "%s%s%s", late, text, reason);
	return queued_status(result->error);
}

int queued_judge(const struct queued *queued, int error, const struct ipc_result *result)
{
	char problem[QUEUED_PROBLEM_MAX];
	int code = queued_explain(queued, error, result, problem);

	return code ? fail(code, "%s", problem) : EXIT_DONE;
}

int queued_end(const struct queued *queued, int error, struct ipc_result *result)
{
	error = queued_await(queued, error, result);
	return queued_judge(queued, error, result);
}
