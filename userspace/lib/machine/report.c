// SPDX-License-Identifier: LGPL-2.1-only
/* Errors, warnings, readiness, the report to the group, and the completion of requests. */
#include <errno.h>
#include <inttypes.h>
#include <stdarg.h>
#include <stdio.h>

#include "../clock.h"
#include "../log/fork.h"
#include "machine.h"

#define WAITING "waiting until the other hosts have time to compare the state"

int machine_refuse(struct paxos *paxos, int error, const char *format, ...)
{
	va_list arguments;

	va_start(arguments, format);
	vsnprintf(paxos->error, sizeof(paxos->error), format, arguments);
	va_end(arguments);
	return error;
}

int machine_fail(struct paxos *paxos, int error, const char *format, ...)
{
	va_list arguments;

	if (paxos->fatal)
		return error;
	/* That error is reserved for a request whose outcome is unknown. */
	paxos->fatal = error == -ETIMEDOUT ? -EIO : error;
	va_start(arguments, format);
	vsnprintf(paxos->fatal_text, sizeof(paxos->fatal_text), format, arguments);
	va_end(arguments);
	paxos->recovery.running = false;
	/* The claim and its report belong to the handle that has the channel. */
	if (error == -EADDRINUSE)
		paxos->reporter.session = NULL;
	reporter_close(&paxos->reporter, paxos->replica.applied - paxos->replica.applying,
		       paxos->fatal_text);
	if (paxos->session) {
		session_pause(paxos->session);
		session_wake(paxos->session);
	}
	return error;
}

void paxos_abort(struct paxos *paxos, const char *reason)
{
	if (paxos->depth != fork_depth())
		return;
	if (paxos->replica.applying)
		machine_fail(paxos, -ECANCELED, "failed while " REPORTER_APPLYING "%" PRIu64 ": %s",
			     paxos->replica.applied, reason);
	else
		machine_fail(paxos, -ECANCELED, "%s", reason);
}

void machine_warn(struct paxos *paxos, const char *format, ...)
{
	va_list arguments;

	va_start(arguments, format);
	vsnprintf(paxos->warning, sizeof(paxos->warning), format, arguments);
	va_end(arguments);
}

void machine_done(struct paxos *paxos, void *request, int error, const char *why)
{
	char text[MACHINE_TEXT_MAX];

	paxos->pending--;
	if (error) {
		snprintf(text, sizeof(text), "%s%s",
			 error == -ETIMEDOUT ? "the outcome is unknown: " : "", why);
		if (!paxos->outcome || (error == -ETIMEDOUT && paxos->outcome != error)) {
			paxos->outcome = error;
			memcpy(paxos->outcome_text, text, strlen(text) + 1);
		}
	}
	if (paxos->options.done)
		paxos->options.done(paxos->options.user, request, error, error ? text : NULL);
}

void machine_progress(struct paxos *paxos)
{
	if (trial_is_stuck(paxos))
		return;
	paxos->progress_us = now_us();
	paxos->outbox.progress_us = paxos->progress_us;
}

const char *machine_warning(const struct paxos *paxos)
{
	return paxos->warning[0] ? paxos->warning : paxos->verify.warning;
}

static const char *last_problem(const struct paxos *paxos)
{
	return paxos->receiver.problem[0] ? paxos->receiver.problem : machine_warning(paxos);
}

static bool waits_for_peers(const struct paxos *paxos)
{
	return paxos->verify.phase == VERIFY_DUE && paxos->verify.turn.waited;
}

static void describe_recovery(const struct paxos *paxos, char *why, size_t size)
{
	const struct receiver *receiver = &paxos->receiver;
	const char *cause = last_problem(paxos);
	const char *activity = paxos->recovery.activity;
	char transfer[64];

	if (receiver->peer.offered) {
		snprintf(transfer, sizeof(transfer), "fetching a snapshot from node %u: %u%%",
			 receiver->peer.node, receiver_percent(receiver));
		activity = transfer;
	}
	snprintf(why, size, "%s%s%.400s", activity, cause[0] ? "; " : "", cause);
}

bool machine_ready(const struct paxos *paxos, char *why, size_t size)
{
	struct health health = health_of(&paxos->view.status);
	char text[MACHINE_TEXT_MAX];

	if (paxos->fatal)
		snprintf(why, size, "%s", paxos->fatal_text);
	else if (!paxos->view.valid)
		snprintf(why, size, "%s", paxos->view.problem);
	else if (!health_serves(&health) && !paxos->receiver.active)
		snprintf(why, size, "%s", machine_explain(paxos, 0, health.text, text));
	else if (!paxos->recovery.running)
		describe_recovery(paxos, why, size);
	else if (paxos->replica.applied < paxos->recovery.ready_slot)
		snprintf(why, size, "replaying the log: slot %" PRIu64 " of %" PRIu64,
			 paxos->replica.applied, paxos->recovery.ready_slot);
	else if (!paxos->fingerprint.confirmed)
		snprintf(why, size, FINGERPRINT_WAITING);
	else if (paxos->verify.quarantined)
		verify_describe_quarantine(&paxos->verify, why, size);
	else if (waits_for_peers(paxos))
		snprintf(why, size, WAITING);
	else if (!machine_serves(paxos))
		snprintf(why, size, "comparing the state with the other hosts");
	else
		return true;
	return false;
}

/* The kernel's own text asks for a trim, which would discard slots that no snapshot has. */
const char *machine_explain(const struct paxos *paxos, int error, const char *why,
			    char text[MACHINE_TEXT_MAX])
{
	const struct ipc_status *status = &paxos->view.status;
	uint16_t code = paxos->view.valid ? status->reason_code : 0;

	if (error != -ENOSPC && code != PAXOS_REASON_GROUP_FULL &&
	    code != PAXOS_REASON_JOURNAL_FULL && code != PAXOS_REASON_JOURNAL_EXHAUSTED)
		return why;
	if (reporter_blame(status, MACHINE_NAME, paxos->warning, text, MACHINE_TEXT_MAX))
		return text;
	if (!paxos->directory || code == PAXOS_REASON_JOURNAL_CLAIMED)
		return why;
	return "the journal is full until the programs have saved snapshots: see paxosctl status";
}

void machine_report(struct paxos *paxos)
{
	const char *error = last_problem(paxos);
	struct ipc_report report = {
		.applied = paxos->replica.applied,
		.ready = machine_serves(paxos) &&
			 paxos->replica.applied >= paxos->recovery.ready_slot,
	};
	char text[sizeof(report.error)];

	if (!paxos->verify.quarantined) {
		report.digest_slot = paxos->verify.last.slot;
		report.digest = paxos->verify.last.digest;
	} else if (paxos->recovery.running) {
		verify_describe_quarantine(&paxos->verify, text, sizeof(text));
		error = text;
	}
	if (!error[0] && waits_for_peers(paxos))
		error = WAITING;
	memcpy(report.error, error, strnlen(error, sizeof(report.error) - 1));
	reporter_update(&paxos->reporter, &report, paxos->now_us);
}
