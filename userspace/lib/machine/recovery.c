// SPDX-License-Identifier: LGPL-2.1-only
/*
 * Brings the state to a slot from which the node's log continues.
 *
 * This runs at the start, after a restart of the group, and when the next slot is trimmed.  Each
 * step derives the next action from the node's status and the store, so it can be interrupted at
 * any point.  The node is told about a snapshot only when that is durable here, but before it is
 * restored, because the peers continue to trim during a long restore.
 */
#include <errno.h>
#include <inttypes.h>

#include "../history.h"
#include "machine.h"

void recovery_begin(struct paxos *paxos)
{
	paxos->recovery.running = false;
	paxos->recovery.activity = "checking the log";
	paxos->view.stale = true;
	session_pause(paxos->session);
	session_wake(paxos->session);
}

/* A node also needs a snapshot to replace a corrupt slot, which a handle may have passed. */
bool recovery_needed(const struct paxos *paxos)
{
	return paxos->view.status.snapshot > (paxos->directory ? 0 : paxos->replica.applied);
}

static void advance(struct paxos *paxos, const char *activity)
{
	paxos->recovery.activity = activity;
	machine_progress(paxos);
	session_wake(paxos->session);
}

static void verify_store(struct paxos *paxos)
{
	int result = store_load(&paxos->store);

	if (result == -EBADMSG || (result == -EIO && !snap_verified(&paxos->store.current))) {
		machine_warn(paxos, "renamed %s/%s to " STORE_DAMAGED ": %s", paxos->directory,
			     store_name(&paxos->store), snap_error(result));
		result = store_set_aside(&paxos->store);
	}
	if (result < 0)
		machine_fail(paxos, result, "cannot load %s/%s: %s", paxos->directory,
			     store_name(&paxos->store), snap_error(result));
	advance(paxos, "verifying the snapshot");
}

static const char *mismatch(const struct paxos *paxos, const uint8_t log[16], uint64_t slot)
{
	switch (slot ? history_match(&paxos->view.status.lineage, log, slot) : HISTORY_SAME) {
	case HISTORY_FOREIGN:
		return "belongs to a different log";
	case HISTORY_DIVERGED:
		return "has values that a salvage discarded";
	default:
		return NULL;
	}
}

/* Returns 0 if the snapshot and the state belong to the log. */
static int check_history(struct paxos *paxos)
{
	const struct snap *snap = &paxos->store.current;
	const char *why = mismatch(paxos, snap->header.log, snap->header.slot);
	uint64_t through;

	if (why)
		return machine_fail(paxos, -EXDEV,
				    "%s/" STORE_SNAPSHOT " %s. " ADVICE_SNAPSHOT,
				    paxos->directory, why);
	/* The tail is a copy of the log, so it loses the slots that the salvage discarded. */
	if (snap->end.size && mismatch(paxos, snap->header.log, snap->end.last)) {
		if (!history_shared(&paxos->view.status.lineage, snap->header.log, &through))
			through = 0;
		store_cut(&paxos->store, through);
		advance(paxos, "verifying the snapshot");
		return -EAGAIN;
	}
	why = mismatch(paxos, paxos->replica.log, paxos->replica.applied);
	if (why)
		return machine_fail(paxos, -EXDEV, "the state in memory %s: restart the program",
				    why);
	memcpy(paxos->replica.log, paxos->view.status.lineage.id, sizeof(paxos->replica.log));
	return 0;
}

bool recovery_owns_log(struct paxos *paxos)
{
	const char *why;

	switch (session_check_owner(paxos->session, &paxos->view.status, &why)) {
	case OWNER_OURS:
		return true;
	case OWNER_FOREIGN:
		/* The report of a failure would make that group unhealthy. */
		reporter_close(&paxos->reporter, 0, REPORTER_CLOSED);
		machine_fail(paxos, -EMEDIUMTYPE, "%s", why);
		break;
	case OWNER_READING:
		advance(paxos, why);
		break;
	case OWNER_WAITING:
		paxos->recovery.activity = why;
		break;
	}
	return false;
}

/* Returns false if this host lacks the awaited backup. */
static bool adopt(struct paxos *paxos)
{
	if (!paxos->directory || import_adopt(paxos) == -ENOENT)
		return false;
	advance(paxos, "importing a backup");
	return true;
}

static void fetch(struct paxos *paxos, uint64_t slot)
{
	if (!paxos->directory) {
		machine_fail(paxos, -ESTALE,
			     "slot %" PRIu64 " is only in a snapshot: open the group with a directory, or without apply() to only submit (paxos.Submitter in Python)",
			     slot);
		return;
	}
	if (stored_wake(paxos) || (import_supplies(paxos, slot) && adopt(paxos)))
		return;
	/* After a crash that is normal, and the log has the rest. */
	if (paxos->store.torn && !paxos->receiver.active)
		machine_warn(paxos, "the snapshot's tail in %s is damaged after slot %" PRIu64,
			     paxos->directory, paxos->store.current.end.last);
	paxos->store.torn = false;
	paxos->recovery.activity = "waiting for a snapshot from this program on another host";
	if (receiver_step(&paxos->receiver, slot)) {
		/* Only the tail has grown, and that peer is the one that keeps extending it. */
		if (!paxos->store.trial)
			receiver_repeat(&paxos->receiver);
		paxos->view.stale = true;
		advance(paxos, "restoring the snapshot");
	} else if (paxos->receiver.advanced && !paxos->receiver.problem[0]) {
		machine_progress(paxos);
	}
	paxos->receiver.advanced = false;
}

void recovery_installed(struct paxos *paxos, int error, uint64_t slot)
{
	paxos->recovery.wanted = error == -ESTALE ? slot : 0;
	paxos->recovery.retry_us = paxos->tick_us;
	paxos->view.stale = true;
}

/* The node cannot continue without a snapshot through slot @needed. */
static void help_node(struct paxos *paxos, uint64_t needed)
{
	uint64_t durable = machine_saved(paxos);

	if (durable < needed && paxos->directory && paxos->replica.applied >= needed) {
		receiver_stop(&paxos->receiver);
		paxos->recovery.activity = "saving a snapshot";
		if (paxos->options.sync)
			stored_advance(paxos, needed);
		else
			save_begin(paxos);
	} else if (durable < needed) {
		fetch(paxos, needed);
	} else if (paxos->now_us >= paxos->recovery.retry_us) {
		receiver_stop(&paxos->receiver);
		paxos->recovery.activity = "installing the snapshot";
		session_request(paxos->session, LINK_INSTALLED,
				fingerprint_skip_point(&paxos->fingerprint, needed, durable),
				MACHINE_COMMAND_MS);
	}
}

static void catch_up(struct paxos *paxos)
{
	struct recovery *recovery = &paxos->recovery;
	struct snap *snap = &paxos->store.current;
	int result;

	receiver_stop(&paxos->receiver);
	if (recovery->replay_id != snap->header.id || recovery->replay.last < snap->header.slot) {
		recovery->replay_id = snap->header.id;
		recovery->replay = (struct snap_mark){ 0, snap->header.slot };
	}
	if (paxos->replica.applied < snap->header.slot) {
		result = replica_restore(paxos);
	} else {
		result = snap_scan_tail(snap, &recovery->replay, snap->end.size, replica_apply,
					paxos);
		if (!result && paxos->replica.applied < snap->end.last)
			result = -EBADMSG;
	}
	if (result < 0 && result != -EINPROGRESS)
		machine_fail(paxos, result, "cannot read the snapshot's tail in %s: %s",
			     paxos->directory, snap_error(result));
	paxos->view.stale = true;
	advance(paxos, "restoring the snapshot");
}

static void await_import(struct paxos *paxos)
{
	if (!adopt(paxos) && paxos->import.awaited_slot)
		fetch(paxos, paxos->import.awaited_slot);
}

static void resume(struct paxos *paxos)
{
	const struct ipc_status *status = &paxos->view.status;

	receiver_stop(&paxos->receiver);
	/* Automatic trimming could discard values before they are in a snapshot. */
	if (paxos->directory && status->retain && !claim_find(status, MACHINE_NAME)) {
		paxos->recovery.activity = "waiting for the claim on the log";
		return;
	}
	paxos->recovery.running = true;
	paxos->recovery.wanted = 0;
	paxos->recovery.ready_slot = health_log_end(status);
	session_follow(paxos->session, paxos->replica.applied);
}

static void prepare_empty_state(struct paxos *paxos)
{
	initial_begin(paxos);
	if (paxos->initial.phase == INITIAL_BACKGROUND)
		resume(paxos);
}

void recovery_step(struct paxos *paxos)
{
	const struct ipc_status *status = &paxos->view.status;
	const struct replica *replica = &paxos->replica;
	const struct snap *snap = &paxos->store.current;
	uint64_t awaited = paxos->import.awaited_slot, wanted = paxos->recovery.wanted;

	if (replica_is_waiting(paxos))
		return;
	if (paxos->restore.phase == RESTORE_ENDED) {
		catch_up(paxos);
		return;
	}
	if (!paxos->store.loaded) {
		verify_store(paxos);
		return;
	}
	if (!paxos->view.valid || paxos->save.phase != SAVE_IDLE ||
	    session_requesting(paxos->session, LINK_INSTALLED))
		return;
	if (!status->lineage.known && (replica->applied || snap->end.last || status->snapshot)) {
		paxos->recovery.activity = "waiting for the identity of the log";
		return;
	}
	if (stored_check(paxos) || check_history(paxos) || fingerprint_check(paxos))
		return;
	/* Any state has just been shown to come from this log. */
	if (!replica->applied && !machine_saved(paxos) && !recovery_owns_log(paxos))
		return;
	keeper_claim(paxos);
	if (trial_needs_peer(paxos)) {
		if (paxos->store.loaded)
			fetch(paxos, paxos->store.durable.last);
		return;
	}
	if (paxos->fatal)
		return;
	if (recovery_needed(paxos))
		help_node(paxos, wanted > status->snapshot ? wanted : status->snapshot);
	else if (fingerprint_waits(paxos))
		paxos->recovery.activity = FINGERPRINT_WAITING;
	else if (awaited > replica->applied && awaited > snap->header.slot)
		await_import(paxos);
	else if (replica->applied < paxos->store.durable.last)
		catch_up(paxos);
	else if (replica->applied + 1 < status->first)
		fetch(paxos, status->first - 1);
	else if (initial_is_due(paxos))
		prepare_empty_state(paxos);
	else
		resume(paxos);
}
