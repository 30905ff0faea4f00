// SPDX-License-Identifier: GPL-2.0
/* Supplies libpaxos's reporter with this server's slot, readiness and last error. */
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "../../lib/clock.h"
#include "../../lib/log/reporter.h"
#include "../clients/input.h"
#include "../divergence/vote.h"
#include "../log/log.h"
#include "../log/reached.h"
#include "../log/rules.h"
#include "../log/run.h"
#include "../server/renamed.h"
#include "../server/timer.h"
#include "../snapshot/away.h"
#include "../snapshot/guard.h"
#include "../snapshot/offer.h"
#include "../snapshot/saving.h"
#include "report.h"

static struct reporter reporter;
static pid_t server;
static bool started;		/* the server has reached its event loop */

static const char *find_warning(void)
{
	if (saving_problem()[0])
		return saving_problem();
	return saving_trim_problem() ?: rules_warning() ?: input_problem() ?: renamed_warning();
}

void report_update(void)
{
	const char *why = away_reason() ?: guard_reason();
	struct ipc_report report = {
		.applied = run.slot,
		.ready = !why && log_following() && run.slot >= log_ready_slot(),
		.digest_slot = vote_dispute().slot,
		.digest = vote_dispute().digest,
	};

	why = offer_problem() ?: why ?: find_warning();
	/* In a restart loop, the report keeps naming the fatal entry during each long load. */
	if (!started && reporter.inherited[0])
		why = NULL;
	snprintf(report.error, sizeof(report.error), "%s", why ?: "");
	reporter_update(&reporter, &report, now_us());
}

/* paxosctl may advise skipping an operation that a report names. */
void report_applying(uint64_t slot, uint32_t operation)
{
	if (!reporter.suspect)
		return;
	if (operation)
		reached_suspect(slot, operation);
	if (!operation || slot > reached_slot())
		reporter_applying(&reporter, slot, operation);
}

void report_applied(void)
{
	reached_note(run.slot);
	if (reporter_slot(reporter.sent.error) == run.slot)
		report_update();
}

void report_fatal(uint64_t applied, const char *why)
{
	if (getpid() == server)
		reporter_close(&reporter, applied, why);
}

/* A load that fails is reported by trial.c. */
static void on_exit_of_server(void)
{
	if (getpid() == server)
		reached_close();
	if (away())
		return;
	report_fatal(run.slot, started ? REPORTER_CLOSED :
		     "the server exited before it had loaded its data: see its log");
}

static void note_start(struct redis_ctx *ctx, void *user)
{
	started = true;
}

const char *report_explain_full(const char *why)
{
	static char text[220];
	struct log_status status;

	log_status(&status);
	if (reporter_blame(&status.kernel, LOG_CLAIM_NAME, saving_problem(), text, sizeof(text)))
		return text;
	return why;
}

void report_open(void)
{
	struct log_status status;

	log_status(&status);
	reporter_open(&reporter, log_session(), &status.kernel, LOG_CLAIM_NAME);
	/* The previous report must not pass for that of this server while it loads its data. */
	report_update();
	server = getpid();
	atexit(on_exit_of_server);
	timer_start(0, note_start, NULL);
}
