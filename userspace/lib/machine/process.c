// SPDX-License-Identifier: LGPL-2.1-only
/* One round of work: the session's events, followed by a step of each ongoing task. */
#include <errno.h>
#include <inttypes.h>
#include <stdio.h>

#include "../clock.h"
#include "machine.h"

#define TICK_US (SESSION_TICK_MS * 1000 / 2)	/* so that every tick of the session has one */
#define IDLE_LOOK_US 1000000
#define LOOK_BYTES (1 << 20)	/* of journal growth between two looks at the status */
#define ROUND_MIN_US (2 * SESSION_TICK_MS * 1000)	/* longer than a round's own wait */
#define ROUNDS_PER_TIMEOUT 8
#define SLOT_BYTES 4096		/* the most that a slot takes beyond its value */

/* The status belongs to the log that the session follows only if no restart came in between. */
void machine_look(struct paxos *paxos)
{
	struct session *session = paxos->session;
	struct view *view = &paxos->view;
	/* The first check adopts the generation, so it has to precede the status. */
	int error = view->valid ? 0 : session_check(session);

	error = error ?: session_status(session, &view->status) ?: session_check(session);
	view->valid = !error;
	view->stale = error == -EIDRM;
	view->read_us = now_us();
	view->growth = 0;
	if (error == -EAGAIN)
		snprintf(view->problem, sizeof(view->problem), "the group is starting");
	else if (error)
		snprintf(view->problem, sizeof(view->problem), "%s", session_error(session, error));
	else if (paxos->recovery.running && recovery_needed(paxos))
		recovery_begin(paxos);
}

/* A new log may have no identity before its first slot. */
static bool identify(struct paxos *paxos)
{
	const struct ipc_lineage *lineage = &paxos->view.status.lineage;

	machine_look(paxos);
	if (paxos->recovery.running &&
	    (!paxos->view.valid || !lineage->known || initial_is_due(paxos)))
		recovery_begin(paxos);
	if (paxos->recovery.running)
		memcpy(paxos->replica.log, lineage->id, sizeof(lineage->id));
	return paxos->recovery.running;
}

static void on_entry(void *context, uint64_t slot, const void *value, size_t size)
{
	struct paxos *paxos = context;

	if (slot == 1 && !identify(paxos))
		return;
	if (!fingerprint_allows(&paxos->fingerprint, slot)) {
		recovery_begin(paxos);
		return;
	}
	paxos->view.growth += SLOT_BYTES + size;
	replica_apply(paxos, slot, value, size);
	save_guard_storage(paxos);
}

static void on_missing(void *context, uint64_t slot)
{
	machine_warn(context, "a salvage could not recover slot %" PRIu64 ", so the state may lack its values",
		     slot);
}

static void on_failed(void *context, uint64_t number, int error, const char *why)
{
	struct paxos *paxos = context;
	char reason[MACHINE_TEXT_MAX], text[MACHINE_TEXT_MAX];

	if (!machine_ready(paxos, reason, sizeof(reason)))
		why = reason;
	outbox_fail(&paxos->outbox, number, error, machine_explain(paxos, error, why, text));
}

void machine_value_failed(void *context, void *request, int error, const char *why)
{
	struct paxos *paxos = context;

	if (request != &paxos->import)
		machine_done(paxos, request, error, why);
	else if (paxos->import.phase == IMPORT_PROPOSED)
		import_end(paxos, error, why);
}

static void on_answered(void *context, enum link_command command, int error, uint64_t slot,
			const char *why)
{
	struct paxos *paxos = context;

	if (command == LINK_BARRIER && paxos->fingerprint.asking)
		fingerprint_answered(paxos, error, slot);
	else if (command == LINK_BARRIER)
		reads_answered(context, error, slot);
	else if (command == LINK_INSTALLED)
		recovery_installed(context, error, slot);
	else
		keeper_answered(context, command, error, slot, why);
}

static void on_trimmed(void *context)
{
	recovery_begin(context);
}

static void on_restarted(void *context)
{
	struct paxos *paxos = context;

	paxos->view.valid = false;
	snprintf(paxos->view.problem, sizeof(paxos->view.problem), "the group was restarted");
	paxos->recovery.wanted = 0;
	paxos->recovery.restarted = true;
	paxos->keeper.trimmed = 0;
	paxos->reporter.due_us = 0;
	reads_restart(&paxos->reads);
	fingerprint_restart(&paxos->fingerprint);
	recovery_begin(paxos);
}

static void on_message(void *context, uint16_t node, const void *data, size_t size)
{
	struct paxos *paxos = context;
	struct transfer_message message;

	if (paxos->fatal || !transfer_decode(&message, data, size) ||
	    turn_take(paxos, node, &message))
		return;
	pace_send(paxos, node, &message);
	receiver_take(&paxos->receiver, node, &message);
}

const struct session_events machine_events = {
	.entry = on_entry,
	.missing = on_missing,
	.chosen = verify_chosen,
	.failed = on_failed,
	.answered = on_answered,
	.trimmed = on_trimmed,
	.restarted = on_restarted,
	.message = on_message,
};

/*
 * Requests make no progress while the program is busy, in a callback or between two rounds.  Only
 * a part of that time counts, so that they still end in a program that is always busy.
 */
static uint64_t discount_busy_time(struct paxos *paxos)
{
	uint64_t now = now_us(), busy_us = now - paxos->awake_us;
	uint64_t counted_us = paxos->outbox.timeout_us / ROUNDS_PER_TIMEOUT;

	paxos->awake_us = now;
	if (counted_us < ROUND_MIN_US)
		counted_us = ROUND_MIN_US;
	if (busy_us <= counted_us)
		return now;
	busy_us -= counted_us;
	paxos->progress_us = postponed(paxos->progress_us, busy_us, now);
	paxos->reads.advanced_us = postponed(paxos->reads.advanced_us, busy_us, now);
	outbox_postpone(&paxos->outbox, busy_us);
	waiters_postpone(&paxos->reads.fresh, busy_us, now);
	waiters_postpone(&paxos->reads.asked, busy_us, now);
	waiters_postpone(&paxos->reads.granted, busy_us, now);
	waiters_postpone(&paxos->save.waiters, busy_us, now);
	return now;
}

static void expire(struct paxos *paxos)
{
	char reason[MACHINE_TEXT_MAX], text[MACHINE_TEXT_MAX];
	const char *why = reason;

	discount_busy_time(paxos);
	if (machine_ready(paxos, reason, sizeof(reason)))
		why = paxos->view.status.reason[0] ? paxos->view.status.reason : "timed out";
	why = machine_explain(paxos, 0, why, text);
	outbox_refuse_unsent(&paxos->outbox, false, -EHOSTUNREACH, why);
	reads_expire(paxos, why);
	if (paxos->save.phase == SAVE_IDLE || !paxos->view.valid ||
	    !paxos->view.status.lineage.known) {
		bool serving = paxos->recovery.running && paxos->now_us < paxos->sender.busy_us;

		waiters_expire(paxos, &paxos->save.waiters, paxos->progress_us,
			       serving ? -EBUSY : -EHOSTUNREACH,
			       serving ? "a peer is fetching the current snapshot" : why);
	}
	import_expire(paxos, why);
}

static bool is_look_due(const struct paxos *paxos, bool tick)
{
	const struct view *view = &paxos->view;

	if (view->stale || view->growth >= LOOK_BYTES)
		return true;
	if (!tick)
		return false;
	return view->growth || paxos->pending || !machine_serves(paxos) || !view->valid ||
	       view->status.state != PAXOS_STATE_OK || paxos->save.phase != SAVE_IDLE ||
	       view->status.first <= paxos->keeper.trimmed ||
	       paxos->now_us >= view->read_us + IDLE_LOOK_US;
}

/* The log may have changed.  If it still has the awaited import, that is delivered again. */
static void forget_old_log(struct paxos *paxos)
{
	paxos->recovery.restarted = false;
	receiver_stop(&paxos->receiver);
	paxos->import.awaited_slot = 0;
	if (paxos->import.phase == IMPORT_CHOSEN)
		import_end(paxos, -ETIMEDOUT, "the group was restarted");
}

/* The channel is also what keeps a second handle from moving the claim and trimming. */
static bool keeps_channel(struct paxos *paxos)
{
	int error = session_channel_error(paxos->session);

	if (error == -EADDRINUSE)
		machine_fail(paxos, error, "another handle opened the group while it restarted");
	else if (error == -EPERM)
		machine_fail(paxos, error, "the group was restarted without gid-snapshots");
	return !paxos->fatal;
}

static void run_tasks(struct paxos *paxos)
{
	bool tick;

	paxos->now_us = discount_busy_time(paxos);
	tick = paxos->now_us >= paxos->tick_us;
	if (tick)
		paxos->tick_us = paxos->now_us + TICK_US;
	if (is_look_due(paxos, tick))
		machine_look(paxos);
	if (tick && !keeps_channel(paxos))
		return;
	if (paxos->recovery.restarted)
		forget_old_log(paxos);
	if (trash_step(&paxos->trash))
		session_wake(paxos->session);
	save_step(paxos);
	if (paxos->recovery.running && !paxos->store.loaded)
		recovery_begin(paxos);
	if (!paxos->recovery.running)
		recovery_step(paxos);
	else if (fingerprint_check(paxos) == -EAGAIN)
		recovery_begin(paxos);
	verify_step(paxos);
	if (paxos->fatal)
		return;
	import_step(paxos);
	reads_step(paxos);
	if (tick && paxos->pending)
		expire(paxos);
	/* Until then the values stay in the outbox, where a restore does not affect them. */
	if (machine_serves(paxos))
		outbox_flush(&paxos->outbox);
	if (paxos->recovery.running && paxos->view.valid && paxos->directory)
		keeper_step(paxos);
}

/* No request can be added any more. */
static void fail_all(struct paxos *paxos)
{
	const char *why = paxos->fatal_text;

	outbox_refuse_unsent(&paxos->outbox, true, paxos->fatal, why);
	outbox_abandon(&paxos->outbox, why);
	import_end(paxos, paxos->import.phase < IMPORT_PROPOSED ? paxos->fatal : -ETIMEDOUT, why);
	reads_restart(&paxos->reads);
	waiters_complete(paxos, &paxos->reads.fresh, UINT64_MAX, paxos->fatal, why);
	waiters_complete(paxos, &paxos->save.waiters, UINT64_MAX, paxos->fatal, why);
}

void machine_process(struct paxos *paxos, int timeout_ms)
{
	paxos->processing = true;
	paxos->receiving = true;
	if (paxos->pending)
		discount_busy_time(paxos);
	save_guard_storage(paxos);
	if (!paxos->fatal)
		session_process(paxos->session, timeout_ms);
	paxos->receiving = false;
	if (!paxos->fatal && paxos->options.apply)
		run_tasks(paxos);
	else if (!paxos->fatal)
		submitter_step(paxos);
	fingerprint_store(paxos);
	if (paxos->fatal)
		fail_all(paxos);
	else
		machine_report(paxos);
	paxos->processing = false;
}
